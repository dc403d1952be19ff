package rules

import (
	"bytes"
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/internal/domain/moment"
	pb "qianma/nucleic/nucleicpb"
)

var labelHistories = flag.Uint64("labels", 300, "how many histories of a label to draw")

// Goal: whatever part of a label's past was only counted, reports reach their own people or are answered in words.
// Method: draw what happens to a label, send its rows as they happen and again at any time, and compare with the truth.
func TestALabelsReportsReachTheirOwnPeople(t *testing.T) {
	failures, reached := 0, 0
	for seed := range *labelHistories {
		h := &labelHistory{door: newDoor(t), rnd: rand.New(rand.NewPCG(seed, 47)), enforced: seed%2 == 0}
		h.draw()
		h.play()
		if reached += h.reached; h.fault != "" {
			if failures++; failures <= 5 {
				t.Errorf("seed %d: %s\n%s", seed, h.fault, strings.Join(h.story, "\n"))
			}
		}
	}
	if failures > 0 || reached < int(*labelHistories) {
		t.Errorf("%d histories fail, and %d outcomes have reached their people", failures, reached)
	}
}

var (
	drawnDiseases = []string{pb.COVID19, "flu"}
	drawnLabel    = []byte("TUBE1")
)

const drawnStep = anHour / 12

// labelRow is something that a booth or a lab sends.
type labelRow struct {
	at            int64
	use           int
	disease, name string
	command       []byte
	swab          *pb.Registered
	report        *pb.Resulted // with its true times

	answer machine.Decision // the last that was no duplicate of a row that was taken
	taken  bool
}

type labelHistory struct {
	*door
	rnd      *rand.Rand
	enforced bool
	rows     []*labelRow
	now      int64
	outbreak map[string]*pb.Listed // in force

	positive map[string]bool // by disease and person
	reached  int
	story    []string
	fault    string
}

func (h *labelHistory) oneIn(n int) bool { return h.rnd.IntN(n) == 0 }

func (h *labelHistory) hours(of ...int64) int64 { return of[h.rnd.IntN(len(of))] * anHour }

func (h *labelHistory) someDiseases() []string {
	return [][]string{drawnDiseases[:1], drawnDiseases[1:], drawnDiseases}[h.rnd.IntN(3)]
}

// draw keeps to what times tell apart: a use begins over an hour after the last test, and only
// a result of COVID-19 with its swab ends a use for that disease within 12 hours.
func (h *labelHistory) draw() {
	at := ms(0) + h.rnd.Int64N(24)*anHour
	for use := range 1 + h.rnd.IntN(3) {
		swabbed := h.someDiseases()
		at = h.drawSwabs(use, swabbed, at) + h.hours(1, 2, 5, 20)
		tested, lab := h.someDiseases(), []byte{"LLLM"[h.rnd.IntN(4)]}
		for _, disease := range tested {
			at = h.drawReports(use, disease, lab, at+drawnStep)
		}
		if at += h.hours(2, 3, 8, 14, 30, 5*24, 29*24, 40*24); tested[0] != pb.COVID19 || swabbed[0] != pb.COVID19 {
			at += h.hours(12)
		}
	}
	slices.SortStableFunc(h.rows, func(a, b *labelRow) int { return cmp.Compare(a.at, b.at) })
}

func (h *labelHistory) drawSwabs(use int, diseases []string, at int64) int64 {
	people := 1 + h.rnd.IntN(2)
	pool := []pb.Pool{pb.PoolSingle, pb.PoolFive}[people-1]
	if h.oneIn(3) {
		h.rows = append(h.rows, &labelRow{at: at, use: use, name: fmt.Sprint("opening for ", pool), command: (&pb.TubeOpened{Tube: drawnLabel, Pool: pool, OpenedAt: at}).AppendFact(nil)})
	}
	for i := range people {
		at += drawnStep
		s := &pb.Registered{Tube: drawnLabel, Person: person(10*use + i + 1), Pool: pool, Site: []byte("GY-1"), SampledAt: at, Channel: pb.ChannelCode}
		for _, disease := range diseases {
			h.rows = append(h.rows, drawnSwab(use, disease, s))
		}
	}
	if at += drawnStep; h.oneIn(3) {
		h.rows = append(h.rows, &labelRow{at: at, use: use, name: "seal", command: (&pb.TubeSealed{Tube: drawnLabel, SealedAt: at}).AppendFact(nil)})
	}
	return at
}

func drawnSwab(use int, disease string, s *pb.Registered) *labelRow {
	row := &labelRow{at: s.SampledAt, use: use, disease: disease, name: fmt.Sprintf("swab of %d in %v", s.Person[0], s.Pool), swab: s, command: s.AppendFact(nil)}
	if disease != pb.COVID19 {
		row.command = (&pb.Sampled{Tube: s.Tube, Disease: []byte(disease), Swab: s.Append(nil)}).AppendFact(nil)
	}
	return row
}

// drawReports draws a final report and perhaps its amendment, and returns the time of the last run.
func (h *labelHistory) drawReports(use int, disease string, lab []byte, at int64) int64 {
	add := func(truth, sent pb.Resulted) {
		row := &labelRow{at: truth.ReportedAt, use: use, disease: disease, report: &truth, command: sent.AppendFact(nil)}
		row.name = fmt.Sprintf("%v %v, revision %d of %s, tested %s", sent.Status, sent.Outcome, sent.Revision, lab, drawnTime(sent.TestedAt))
		if disease != pb.COVID19 {
			row.command = (&pb.Found{Disease: []byte(disease), Test: []byte("a"), Result: sent}).AppendFact(nil)
		} else if sent.Status != pb.StatusFinal {
			row.command = (&pb.Amended{Result: sent}).AppendFact(nil)
		}
		h.rows = append(h.rows, row)
	}
	outcomes, i := []pb.Outcome{pb.OutcomePositive, pb.OutcomeNegative}, h.rnd.IntN(3)/2
	r := pb.Resulted{Tube: drawnLabel, Lab: lab, Revision: 1, Outcome: outcomes[i], TestedAt: at, ReportedAt: at + drawnStep}
	add(r, r)
	r.ReportedAt += h.hours(1, 1, 6, 30, 100) + int64(use) + 1
	switch h.rnd.IntN(4) {
	case 0:
		if r.Outcome = outcomes[1-i]; disease == pb.COVID19 && h.oneIn(2) {
			r.Revision++
		} else {
			r.Status = pb.StatusCorrected
		}
		if h.oneIn(3) {
			r.TestedAt = r.ReportedAt - drawnStep
		}
		add(r, r)
	case 1:
		r.Status = pb.StatusWithdrawn
		sent := r
		if disease == pb.COVID19 && h.oneIn(2) {
			sent.TestedAt *= h.rnd.Int64N(2)
			sent.ReportedAt *= h.rnd.Int64N(2)
		}
		add(r, sent)
	}
	return r.TestedAt
}

func drawnTime(at int64) string { return time.UnixMilli(at).In(moment.Zone).Format("01-02 15:04") }

func (h *labelHistory) play() {
	h.now, h.positive = ms(0)-100*retention.Day, map[string]bool{}
	h.outbreak = map[string]*pb.Listed{pb.COVID19: {Disease: []byte(pb.COVID19), Outbreak: []byte("first")}}
	h.commit(fluListed(0, 0)[0])
	h.toggle("flu") // a province that has never listed an outbreak heeds no counts
	for i, row := range h.rows {
		for _, disease := range drawnDiseases {
			if h.oneIn(6) || i == 0 && h.oneIn(2) {
				h.now += h.rnd.Int64N(max(row.at-h.now, 1))
				h.toggle(disease)
			}
		}
		h.now = max(h.now, row.at)
		h.deliver(row)
		for h.oneIn(3) {
			h.deliver(h.rows[h.rnd.IntN(i+1)])
		}
	}
	for _, disease := range drawnDiseases {
		if h.outbreak[disease] == nil {
			h.toggle(disease)
		}
	}
	for _, i := range h.rnd.Perm(len(h.rows))[:h.rnd.IntN(len(h.rows))] {
		h.deliver(h.rows[i])
	}
	for _, reports := range []bool{false, true} {
		for _, row := range h.rows {
			if (row.report != nil) == reports {
				h.deliver(row)
			}
		}
	}
	h.checkEnd()
}

// toggle declares or ends an outbreak.
func (h *labelHistory) toggle(disease string) {
	h.now++
	o := h.outbreak[disease]
	if delete(h.outbreak, disease); o != nil {
		o.Until = h.now
	} else {
		o = &pb.Listed{Disease: []byte(disease), Outbreak: fmt.Append(nil, h.now), From: h.now, Until: h.now + 999*retention.Day}
		h.outbreak[disease] = o
	}
	o.DecidedAt = h.now
	h.commit(o.AppendFact(nil))
	h.tell("%s has an outbreak: %v", disease, o.Until > h.now)
}

func (h *labelHistory) tell(format string, args ...any) {
	if h.fault == "" {
		h.story = append(h.story, drawnTime(h.now)+" "+fmt.Sprintf(format, args...))
	}
}

func (h *labelHistory) fail(swab *labelRow, disease, what string) {
	h.fault = cmp.Or(h.fault, fmt.Sprintf("%s of person %d: %s", disease, swab.swab.Person[0], what))
}

func (h *labelHistory) commit(command []byte) machine.Decision {
	d := h.m.Decide(h.mem, h.now*int64(time.Millisecond), command)
	if d.Fact = bytes.Clone(d.Fact); d.Fact != nil {
		if err := h.m.Fold(h.mem, d.Fact); err != nil {
			h.t.Fatal(err)
		}
	}
	return d
}

func (h *labelHistory) deliver(row *labelRow) {
	command := row.command
	if h.enforced {
		command = (&pb.Submitted{Fact: command, By: []byte("@a")}).AppendFact(nil)
	}
	d := h.commit(command)
	waits := d.Fact != nil && decoded(d.Fact).Kind == pb.KindProposed || d.Status == machine.Duplicate && d.Code != ""
	if d.Status != machine.Duplicate || !row.taken {
		row.answer = d
	}
	news := !row.taken && d.Status != machine.Rejected && !waits
	row.taken = row.taken || news
	if news || d.Status != machine.Duplicate {
		h.tell("use %d %s %s: %v %s", row.use, row.disease, row.name, d.Status, d.Code)
	}
	if news || d.Fact != nil {
		h.eachOutcome(func(swab *labelRow, disease string, held pb.Verdict) { h.check(row, swab, disease, held) })
	}
}

// eachOutcome visits what the person of each swab holds of each disease.
func (h *labelHistory) eachOutcome(visit func(swab *labelRow, disease string, held pb.Verdict)) {
	l, held := ReadLabel(h.mem, drawnLabel), map[string]pb.Verdict{}
	for _, s := range l.Swabs {
		for _, a := range l.Assays(&s) {
			held[string(a.Disease)+string(s.Person)] = pb.Verdict{Outcome: a.Outcome, ReportedAt: a.ReportedAt}
		}
	}
	if t, ok := ReadTube(h.mem, drawnLabel); ok {
		for _, m := range t.Members {
			held[pb.COVID19+string(m.Person)] = t.Uses[pb.UseAt(t.Uses, m.SampledAt)].Verdict
		}
	}
	for _, row := range h.rows {
		for _, disease := range drawnDiseases {
			if row.swab != nil {
				visit(row, disease, held[disease+string(row.swab.Person)])
			}
		}
	}
}

func (h *labelHistory) reports(use int, disease string) []*labelRow {
	return slices.DeleteFunc(slices.Clone(h.rows), func(r *labelRow) bool { return r.report == nil || r.use != use || r.disease != disease })
}

func (h *labelHistory) check(sent, swab *labelRow, disease string, held pb.Verdict) {
	own, key := h.reports(swab.use, disease), disease+string(swab.swab.Person)
	i := slices.IndexFunc(own, func(r *labelRow) bool {
		return r.report.ReportedAt == held.ReportedAt && r.report.Outcome == held.Outcome
	})
	switch {
	case held.Outcome != pb.OutcomePending && i < 0:
		h.fail(swab, disease, fmt.Sprint("holds another use's ", held.Outcome))
	case i == 0 && len(own) > 1 && own[1].taken:
		h.fail(swab, disease, "an amended report stands")
	case h.positive[key] && held.Outcome != pb.OutcomePositive && !slices.Contains(own, sent):
		h.fail(swab, disease, "another use's row takes the positive away")
	}
	h.positive[key] = held.Outcome == pb.OutcomePositive
}

// checkEnd takes "counted" for an answer only where the row is too old for the outbreak.
func (h *labelHistory) checkEnd() {
	inWords := func(r *labelRow) bool {
		return r.answer.Code != "" && (r.answer.Code != "counted" || r.disease != pb.COVID19 && r.at < h.now-pb.Grace.Milliseconds()+5*retention.Day)
	}
	h.eachOutcome(func(swab *labelRow, disease string, held pb.Verdict) {
		own := h.reports(swab.use, disease)
		if len(own) == 0 {
			return
		}
		switch last := own[len(own)-1]; {
		case last.report.Status == pb.StatusWithdrawn && held.Outcome == pb.OutcomePending:
		case last.report.Status != pb.StatusWithdrawn && held.Outcome == last.report.Outcome:
			h.reached++
		case !inWords(last) && !inWords(swab):
			h.fail(swab, disease, "the last report is lost without a word")
		}
	})
}
