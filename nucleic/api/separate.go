package api

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	"qianma/cluster/web"
	"qianma/internal/contract/particulars"
	"qianma/internal/domain/identity"
	days "qianma/internal/domain/moment"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// Two specimens share one code if a site reuses an untested number, or if two sites register it at different carriers. A
// result that names its site or patient then moves its specimen to a separate code, and is stored there.

// specimenCode returns the code that only one site's swabs of one day have.
func specimenCode(number []byte, swab *nucleicpb.Registered) []byte {
	day := days.DayOf(swab.SampledAt).Start()
	return []byte(nucleicpb.SiteTube(fmt.Sprint(string(swab.Site), " ", day), string(number)))
}

// number returns the printed number in a claim's code.
func (c claim) number() []byte {
	number, hasSuffix := nucleicpb.NumberOf(string(c.code))
	isSites := hasSuffix && nucleicpb.IsSiteTube(string(c.code), string(c.Site))
	if isSites || hasSuffix && bytes.Equal(c.code, specimenCode([]byte(number), &c.Registered)) {
		return []byte(number)
	}
	return c.code
}

// isPoolMateOf reports whether another swab went into the same tube.
func (c claim) isPoolMateOf(o *nucleicpb.Registered) bool {
	return !c.Pool.Single() && bytes.Equal(o.Site, c.Site) && !nucleicpb.AtLeastApart(o.SampledAt, c.SampledAt)
}

// separation is the move of a specimen to its own code.
type separation struct {
	swabs    []nucleicpb.Registered
	from, to []byte
	lab      []byte
	isDue    bool // if false, the move is made only if the other carrier's swabs cannot be fetched
}

// moveOf plans the move of c's specimen to its own code. It returns nil if the specimen must stay, for example
// because it has a result or another lab has received it.
func (q *query) moveOf(r *report, c claim) *separation {
	if r.finding != nil || !r.result.IsFirst() {
		return nil
	}
	return q.planMove(c, specimenCode(c.number(), &c.Registered), r.result.Lab)
}

func (q *query) planMove(c claim, to, lab []byte) *separation {
	m := &separation{from: c.code, to: to, lab: lab}
	if len(c.label.Found) > 0 || bytes.Equal(m.from, m.to) {
		return nil
	}
	var times []int64
	var staying []nucleicpb.Specimen
	for _, o := range c.label.Swabs {
		switch {
		case o.Void:
			continue
		case o.Disease != nil:
			return nil
		case c.isPoolMateOf(&o.Registered), o.Near(c.Person, c.SampledAt):
			m.swabs = append(m.swabs, o.Registered)
		default:
			staying = append(staying, o)
		}
		times = append(times, o.SampledAt)
	}
	slices.Sort(times)
	uses := nucleicpb.AppendUses(nil, times, c.label.Results)
	if uses[max(0, nucleicpb.UseAt(uses, c.SampledAt))].Verdict.Outcome != nucleicpb.OutcomePending {
		return nil
	}
	isMoving := func(o nucleicpb.Specimen) bool {
		return slices.ContainsFunc(m.swabs, func(s nucleicpb.Registered) bool { return bytes.Equal(s.Person, o.Person) })
	}
	isStranger := func(o nucleicpb.Specimen) bool { return !o.Void && !isMoving(o) && !c.isPoolMateOf(&o.Registered) }
	if slices.ContainsFunc(staying, isMoving) || slices.ContainsFunc(q.label(m.to).Swabs, isStranger) { // a void covers all a person's swabs
		return nil
	}
	isOtherLabs := func(h nucleicpb.LabReceived) bool { return !bytes.Equal(h.Lab, m.lab) }
	if t, held := q.tube(c.code); !held || slices.ContainsFunc(t.Receptions, isOtherLabs) {
		return nil
	}
	return m
}

// mayMeetUnseenSwab reports whether the other carrier may hold another specimen under a claim's code.
// Booths' barcodes are printed for the whole province, and so are trusted to differ.
func (q *query) mayMeetUnseenSwab(c claim) bool {
	return q.api.sync != nil && !q.isBoothTube(c.code)
}

// mayMeetNextSwab reports whether a test was so slow that the site may have used the number again before it. That
// swab would take the result when it arrives. Only a named patient proves that the result is not that swab's.
func (q *query) mayMeetNextSwab(r *report, c claim) bool {
	lastSwab := r.testedBy(q.api.now()) + nucleicpb.Skew.Milliseconds()
	return r.patient != nil && !r.dayOnly && nucleicpb.AtLeastApart(c.SampledAt, lastSwab) && !q.isBoothTube(c.code)
}

// separate commits moves: first the copies with their particulars, then the voids. If it is interrupted in
// between, the result follows the copy, and the swab that is left shows on the list of swabs without a result.
func (a *API) separate(s *submission, moves []*separation) error {
	var copies, voids []row
	var ends []int // of each move's rows
	q, planned := a.newQuery(s.ctx), map[string]bool{}
	for _, m := range moves {
		if planned[string(m.from)+string(m.to)] { // a pool may have a row for each member
			continue
		}
		planned[string(m.from)+string(m.to)] = true
		for _, swab := range m.swabs {
			void := nucleicpb.Corrected{
				Tube: m.from, Person: swab.Person, Revision: swab.Rev(), CorrectedAt: a.now(), DoorAt: a.now(),
				Operator: m.lab, Reason: append([]byte("moved to "), m.to...),
			}
			voids = append(voids, a.rowIn(s, m.from, &void))
			s.sealed = q.fullestParticulars(m.from, &swab)
			swab.Tube, swab.Again, swab.Listed, swab.Recalls, swab.Outlives = m.to, 0, 0, nil, 0
			copies, s.sealed = append(copies, a.rowIn(s, m.to, &swab)), nil
		}
		ends = append(ends, len(copies))
	}
	if err := q.close(); err != nil {
		return err
	}
	copied, err := a.commit(s.ctx, copies)
	if err != nil {
		return err
	}
	var due []row
	start := 0
	for _, end := range ends {
		if !slices.ContainsFunc(copied[start:end], isRejected) {
			due = append(due, voids[start:end]...)
		}
		start = end
	}
	_, err = a.commit(s.ctx, due)
	return err
}

// afterMove returns the tube to which the last specimen of a vacated code has moved, or else t.
func (q *query) afterMove(t *rules.Tube) *rules.Tube {
	if len(t.Members) == 0 || !isVacated(t) {
		return t
	}
	last := slices.MaxFunc(t.Members, func(a, b rules.Member) int { return cmp.Compare(a.SampledAt, b.SampledAt) })
	left := claim{Specimen: &nucleicpb.Specimen{Registered: last.Registered}, code: t.Code}
	if moved, ok := q.wholeTube(specimenCode(left.number(), &last.Registered)); ok {
		return moved
	}
	return t
}

// fullestParticulars returns the encrypted particulars of a swab, or nil. A repeat is stored only if it adds a field.
func (q *query) fullestParticulars(code []byte, swab *nucleicpb.Registered) (sealed particulars.Sealed) {
	asked := particulars.Query{Person: identity.Person(swab.Person), Barcode: string(code)}
	for _, found := range rules.ReadParticulars(q.view(q.api.shardOf(code)), asked) {
		if swab.Near(swab.Person, found.At) && (sealed == nil || found.Sealed.Fields() > sealed.Fields()) {
			sealed = found.Sealed
		}
	}
	return sealed
}

// commit stores rows that the API itself generated.
func (a *API) commit(ctx context.Context, rows []row) ([]web.Outcome, error) {
	if len(rows) == 0 {
		return nil, nil
	}
	_, outcomes, err := a.intake.Many(ctx, web.Options{}, rows)
	return outcomes, err
}

func isRejected(o web.Outcome) bool { return rejectionOf(&o) != nil }
