package api

import (
	"bytes"
	"slices"
	"unicode"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// A specimen is identified by its site, number and day. The first site's swabs are stored under the printed
// number, and another site's under its nucleicpb.SiteTube. Senders keep using the printed number.

// filling is a run of consecutive rows in a request with the same site and tube number.
type filling struct {
	from, to     int // rows
	number, site []byte
	otherDisease bool
}

// placeSwabs moves the swabs and openings of a request to the codes of their specimens.
//
// It reads the local replica, and treats an unreadable replica as empty, because a booth must not wait for a
// quorum. If two sites' swabs still end up under one code, separate splits them later.
func (a *API) placeSwabs(s *submission, rows []row) {
	p := a.newPeeker()
	defer p.release()
	fillings := p.fillingsOf(rows)
	mayMeet := hasSeveralSites(fillings) || hasSeveralSpellings(fillings)
	if len(fillings) <= peekedMax && !mayMeet && p.arePlain(fillings) {
		return
	}
	q := a.newQuery(s.ctx)
	q.local, p.query = true, q
	defer q.close()
	q.prefetchFillings(fillings)
	var placed map[string][]nucleicpb.Specimen // by this request
	if mayMeet {
		placed = map[string][]nucleicpb.Specimen{}
	}
	isPlaced := func(code string) bool { return placed[code] != nil }
	fact := &p.fact
	for i := range fillings {
		f := &fillings[i]
		meetsAnother := mayMeet && slices.ContainsFunc(spellingsOf(string(f.number)), isPlaced)
		isPlain := !meetsAnother && p.isPlain(f)
		if isPlain && placed == nil {
			continue
		}
		for i := f.from; i < f.to; i++ {
			swab, ok := swabIn(fact, &rows[i])
			if !ok {
				continue
			}
			code := f.number
			if !isPlain {
				code = q.codeOfSwab(f, swab, placed)
			}
			if placed != nil {
				placed[string(code)] = append(placed[string(code)], nucleicpb.Specimen{Registered: swab})
			}
			if !bytes.Equal(code, f.number) {
				a.moveSwab(s, &rows[i], fact, code)
			}
		}
	}
}

func hasSeveralSites(fillings []filling) bool {
	for i := range fillings {
		if !bytes.Equal(fillings[i].site, fillings[0].site) {
			return true
		}
	}
	return false
}

// hasSeveralSpellings reports whether two fillings' numbers differ only in letter case.
func hasSeveralSpellings(fillings []filling) bool {
	hasLowerCase := func(f filling) bool { return bytes.ContainsFunc(f.number, unicode.IsLower) }
	if len(fillings) < 2 || !slices.ContainsFunc(fillings, hasLowerCase) {
		return false
	}
	seen := map[string][]byte{}
	for _, f := range fillings {
		upper := string(bytes.ToUpper(f.number))
		if other, ok := seen[upper]; ok && !bytes.Equal(other, f.number) {
			return true
		}
		seen[upper] = f.number
	}
	return false
}

func (f *filling) siteTube() []byte { return nucleicpb.AppendSiteTube(nil, f.site, f.number) }

// fillingsOf returns the fillings of rows. They are valid until p is released.
func (p *peeker) fillingsOf(rows []row) []filling {
	fillings, fact := p.fillings[:0], &p.fact
	for i := range rows {
		swab, ok := swabIn(fact, &rows[i])
		if !ok {
			continue
		}
		last := len(fillings) - 1
		if last < 0 || !bytes.Equal(fillings[last].number, swab.Tube) || !bytes.Equal(fillings[last].site, swab.Site) {
			fillings, last = append(fillings, filling{from: i, number: swab.Tube, site: swab.Site}), last+1
		}
		fillings[last].to = i + 1
		fillings[last].otherDisease = fillings[last].otherDisease || fact.Kind == nucleicpb.KindSampled
	}
	return fillings
}

// swabIn decodes a row into f, and returns its swab. An opening is returned as a swab without a person.
func swabIn(f *nucleicpb.Fact, one *row) (swab nucleicpb.Registered, ok bool) {
	if one.Problem != nil {
		return swab, false
	}
	bare, _ := nucleicpb.CutParticulars(one.Command)
	switch kind, _ := f.Decode(nucleicpb.Unwrap(bare)); kind {
	case nucleicpb.KindRegistered:
		swab = f.Registered
	case nucleicpb.KindSampled:
		swab = f.Sampled.Swab.Registered()
	case nucleicpb.KindTubeOpened:
		swab = nucleicpb.Registered{Tube: f.TubeOpened.Tube, Site: f.TubeOpened.Site, SampledAt: f.TubeOpened.OpenedAt}
	}
	return swab, len(swab.Site) > 0
}

// prefetchFillings prefetches the rows that isPlain reads from remote shards.
func (q *query) prefetchFillings(fillings []filling) {
	if len(fillings) < 2 {
		return
	}
	var codes [][]byte
	for _, f := range fillings {
		codes = append(codes, f.siteTube())
		for _, spelling := range spellingsOf(string(f.number)) {
			codes = append(codes, []byte(spelling))
		}
	}
	q.prefetchCodes(codes, func(ahead machine.Reader, code []byte) {
		if rules.Holds(ahead, code, nil) {
			rules.ReadLabel(ahead, code)
		}
	})
}

// codeOfSwab returns the code of a swab's specimen. placed holds the swabs that this request has put under each code so far.
func (q *query) codeOfSwab(f *filling, swab nucleicpb.Registered, placed map[string][]nucleicpb.Specimen) []byte {
	labelOf := func(code []byte) *nucleicpb.Label {
		label := *q.label(code)
		label.Swabs = slices.Concat(label.Swabs, placed[string(code)])
		return &label
	}
	if f.otherDisease && swab.Pool.Single() { // PlaceWaiting moves no findings, so the swab goes to them
		waiting := patientCode(f.number, swab.Person)
		isItsTest := func(o nucleicpb.Found) bool { return mayBeTestOf(o.Result.TestedAt, swab.SampledAt) }
		if slices.ContainsFunc(q.label(waiting).Found, isItsTest) {
			return waiting
		}
	}
	one, printed := specimen{swab: swab}, f.number
	hasSuffix := nucleicpb.IsSiteTube(string(f.number), string(f.site))
	if number, _ := nucleicpb.NumberOf(string(f.number)); hasSuffix {
		printed = []byte(number)
	}
	for _, spelling := range spellingsOf(string(printed)) {
		if label := labelOf([]byte(spelling)); len(label.Swabs)+len(label.Results) > 0 {
			printed = []byte(spelling)
			break
		}
	}
	moved := specimenCode(printed, &swab)
	isPoolMate := func(o nucleicpb.Specimen) bool {
		return !o.Void && claim{Specimen: &o}.isPoolMateOf(&swab) && !swab.Pool.Single()
	}
	if label := labelOf(moved); one.heldIn(label, true) != nil || slices.ContainsFunc(label.Swabs, isPoolMate) {
		return moved
	}
	if hasSuffix {
		if one.heldIn(labelOf(printed), true) != nil && one.choose(labelOf(printed), labelOf(f.number), true) == printedNumber {
			return printed // see chooseTubes
		}
		return f.number
	}
	own := f.siteTube()
	if label := labelOf(own); len(label.Swabs)+len(label.Results) == 0 { // codesOf looks for suffixes where a spelling is stored
		own = nucleicpb.AppendSiteTube(nil, f.site, printed)
	}
	if one.choose(labelOf(printed), labelOf(own), false) == siteSuffix {
		return own
	}
	return printed
}

// moveSwab changes the tube code of a row. f is the decoded row.
func (a *API) moveSwab(s *submission, one *row, f *nucleicpb.Fact, code []byte) {
	var moved draft
	switch f.Kind {
	case nucleicpb.KindRegistered:
		f.Registered.Tube, moved = code, &f.Registered
	case nucleicpb.KindTubeOpened:
		f.TubeOpened.Tube = code
		*one = a.rowOf(code, &f.TubeOpened)
		return
	default:
		swab := f.Sampled.Swab.Registered()
		swab.Tube = code
		moved = &nucleicpb.Sampled{Tube: code, Disease: f.Sampled.Disease, Swab: swab.Append(nil)}
	}
	_, s.sealed = nucleicpb.CutParticulars(one.Command)
	doubt := one.Doubt
	*one = a.rowIn(s, code, moved)
	one.Doubt, s.sealed = doubt, nil
}

// codeAtBooth returns the code of the tube that the caller's site has last filled under a printed number.
func (q *query) codeAtBooth(number []byte) []byte {
	c := q.visit.Caller
	if c == nil || c.Unit == "" || !c.Roles.Has(access.Booth) {
		return number
	}
	codes := [][]byte{[]byte(nucleicpb.SiteTube(c.Unit, string(number)))}
	for _, spelling := range spellingsOf(string(number))[1:] {
		codes = append(codes, []byte(spelling))
	}
	codes = slices.DeleteFunc(codes, func(code []byte) bool { return !rules.Holds(q.view(q.api.shardOf(code)), code, nil) })
	if len(codes) == 0 {
		return number
	}
	var own []claim
	for _, code := range append(codes, number) {
		label := q.label(code)
		for i := range label.Swabs {
			if string(label.Swabs[i].Site) == c.Unit {
				own = append(own, claim{&label.Swabs[i], code, label})
			}
		}
	}
	if len(own) == 0 {
		return number
	}
	return latest(own).code
}

// codeOfCorrection returns the first code of a correction's number that holds its person, or a result of its lab.
// Live swabs and results take precedence over moved or void ones.
func (q *query) codeOfCorrection(c *nucleicpb.Corrected) []byte {
	codes := q.codesOf(string(c.Tube), true)
	for _, orVoid := range []bool{false, true} {
		isPersons := func(s nucleicpb.Specimen) bool {
			return len(c.Person) > 0 && bytes.Equal(s.Person, c.Person) && (orVoid || !s.Void)
		}
		isLabs := func(r rules.Result) bool {
			return (len(c.Lab) == 0 || bytes.Equal(r.Lab, c.Lab)) && (orVoid || !r.Voided)
		}
		for _, code := range codes {
			if slices.ContainsFunc(q.label(code).Swabs, isPersons) {
				return code
			}
			if len(c.Person) > 0 || nucleicpb.IsHeldCode(string(code)) {
				continue
			}
			if t, held := q.tube(code); held && slices.ContainsFunc(t.Results, isLabs) {
				return code
			}
		}
	}
	return c.Tube
}
