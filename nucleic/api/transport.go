package api

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// packing is POST /v1/boxes.
type packing struct {
	Box      string   `json:"box"`
	Tubes    []string `json:"tubes"`
	PackedAt web.Time `json:"packed_at"`
	Operator string   `json:"operator"`
}

// packBox packs tubes into a box. Each tube is a separate row, so a wrong barcode does not block the others.
func (a *API) packBox(w http.ResponseWriter, r *http.Request) error {
	var in packing
	o, err := readWrite(r, &in)
	if err != nil {
		return err
	}
	if err := checkTubeCount(len(in.Tubes)); err != nil {
		return err
	}
	if err := web.Visit(r).Named(&in.Operator); err != nil {
		return err
	}
	now := a.now()
	rows, s := make([]row, len(in.Tubes)), new(submission)
	f := nucleicpb.Fact{Kind: nucleicpb.KindBoxed}
	err = a.read(r, func(q *query) error {
		for i, tube := range in.Tubes {
			m := &f.Boxed
			*m = nucleicpb.Boxed{Box: []byte(in.Box), Tube: q.codeAtBooth([]byte(tube)), PackedAt: millisOr(in.PackedAt, now), Operator: []byte(in.Operator), DoorAt: now}
			if rows[i].Problem = cmp.Or(check(&f), q.mayHandle(m.Tube)); rows[i].Problem == nil {
				rows[i] = a.rowIn(s, m.Tube, m)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return a.submit(w, r, o, rows)
}

// checkTubeCount refuses an empty list and one that is too long.
func checkTubeCount(n int) error {
	switch {
	case n == 0:
		return problem.New(problem.Invalid, "there are no tubes in the list", "send at least one")
	case n > MaxRows:
		return problem.New(problem.TooLarge, "there are more than "+strconv.Itoa(MaxRows)+" tubes in the list", "send them in several requests")
	}
	return nil
}

// reception is POST /v1/receptions.
type reception struct {
	Lab        string   `json:"lab"`
	Tubes      []string `json:"tubes"`
	Box        string   `json:"box"`
	ReceivedAt web.Time `json:"received_at"`
	Operator   string   `json:"operator"`
}

// receive records a lab's reception of tubes, or of a whole box.
func (a *API) receive(w http.ResponseWriter, r *http.Request) error {
	var in reception
	o, err := readWrite(r, &in)
	if err != nil {
		return err
	}
	if (in.Box == "") == (len(in.Tubes) == 0) {
		return explain("reception_of_what")
	}
	if bad := newSubmission(r).authorize(in.Lab, "", &in.Operator); bad != nil {
		return bad
	}
	now := a.now()
	f := nucleicpb.Fact{Kind: nucleicpb.KindLabReceived}
	m := &f.LabReceived
	*m = nucleicpb.LabReceived{Lab: []byte(in.Lab), Box: []byte(in.Box), ReceivedAt: millisOr(in.ReceivedAt, now), Operator: []byte(in.Operator), DoorAt: now}
	if in.Box != "" {
		return a.receiveBox(w, r, o, &f)
	}
	if err := checkTubeCount(len(in.Tubes)); err != nil {
		return err
	}
	rows, s := make([]row, len(in.Tubes)), new(submission)
	for i, code := range a.receivedCodes(newSubmission(r), m, in.Tubes) {
		m.Tube = []byte(in.Tubes[i])
		if rows[i].Problem = check(&f); rows[i].Problem == nil {
			m.Tube = code
			rows[i] = a.rowIn(s, m.Tube, m)
		}
	}
	return a.submit(w, r, o, rows)
}

// receivedCodes returns the codes under which a lab's results for some numbers would be stored. A number is
// unchanged if it is ambiguous, or if this process cannot read its data.
func (a *API) receivedCodes(s *submission, m *nucleicpb.LabReceived, numbers []string) [][]byte {
	ownSite := s.ownSite()
	reports := mapSlice(numbers, func(number *string) *report {
		return &report{result: nucleicpb.Resulted{Tube: []byte(*number), Lab: m.Lab, Revision: 1, TestedAt: m.ReceivedAt}, ownSite: ownSite}
	})
	q := a.newQuery(s.ctx)
	q.local = true
	defer q.close()
	q.findCodes(slices.DeleteFunc(slices.Clone(reports), func(r *report) bool { return len(r.result.Tube) > rules.MaxTube }))
	return mapSlice(reports, func(r **report) []byte {
		if (*r).codes != nil {
			if code, bad := q.place(*r); bad == nil {
				return code
			}
		}
		return (*r).result.Tube
	})
}

// receiveBox writes to every shard, because a box's tubes are spread over them. The caller sees one row, which is
// accepted if it was new to any shard.
func (a *API) receiveBox(w http.ResponseWriter, r *http.Request, o web.Options, f *nucleicpb.Fact) error {
	if bad := check(f); bad != nil {
		return bad
	}
	m := &f.LabReceived
	if err := a.read(r, func(q *query) error {
		for shard := range a.proposer.Shards() {
			m.PackedAt = max(m.PackedAt, rules.LastPacked(q.view(shard), m.Box, m.ReceivedAt))
		}
		return nil
	}); err != nil {
		return err
	}
	command := f.Append(nil)
	rows := make([]row, a.proposer.Shards())
	for shard := range rows {
		rows[shard] = row{Shard: shard, Command: command}
	}
	if len(rows) == 1 {
		return a.submitOne(w, r, o, rows[0])
	}
	receipts, outcomes, err := a.intake.Many(r.Context(), o, rows)
	if err != nil {
		return err
	}
	return web.WriteRows(w, receipts, []web.Outcome{mergeOutcomes(outcomes)}, explain)
}

// mergeOutcomes merges the outcomes of one row that was sent to several shards. A rejection by any shard takes
// precedence, then an acceptance by any shard.
func mergeOutcomes(outcomes []web.Outcome) web.Outcome {
	return slices.MinFunc(outcomes, func(a, b web.Outcome) int { return precedence(a.Status) - precedence(b.Status) })
}

func precedence(s machine.Status) int {
	switch s {
	case machine.Rejected:
		return 0
	case machine.Accepted:
		return 1
	}
	return 2
}
