package town

import (
	"bytes"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/services/client"
)

const tubesPerRequest = 50

// schedule is when tubes are filled and tested, as times before the rehearsal began.
type schedule struct{ sampled, tested time.Duration }

var (
	roundTimes    = schedule{9 * time.Hour, 6 * time.Hour}
	retestTimes   = schedule{3 * time.Hour, 2 * time.Hour}
	recoveryTimes = schedule{50 * time.Minute, 20 * time.Minute}

	// isolationTimes stand for the days on which a case is retested, and still positive.
	isolationTimes = []schedule{{115 * time.Minute, 105 * time.Minute}, {95 * time.Minute, 85 * time.Minute}, {75 * time.Minute, 65 * time.Minute}}
)

func (r *Rehearsal) ago(d time.Duration) string { return r.began.Add(-d).UTC().Format(time.RFC3339) }

// enrol tells the province of the people whom it knows before the round.
func (r *Rehearsal) enrol(ctx context.Context) error {
	by := func(how enrolment) []*person {
		return filter(r.town.people, func(p *person) bool { return p.enrolment == how })
	}
	for _, county := range []string{commuterCounty, townCounty} {
		r.tally.record(checkAccepted, topic("the register of "+county), r.uploadRegister(ctx, county, firstEdition))
	}

	r.tally.record(checkAccepted, topic("names at sign-in"), forEach(ctx, by(signedIn), func(p *person) error {
		body := object{"document": p.document, "name": p.name, "phone": p.phone, "division": p.home}
		_, err := r.call(ctx, realNameService, displayRequest("/v1/sessions/verified", body), nil)
		return err
	}))

	return forEach(ctx, by(applied), func(p *person) error {
		body := object{"document": p.document, "name": p.name, "phone": p.phone, "division": p.home}
		if p.guardian != nil {
			body["guardian"] = object{"document": p.guardian.document}
		}
		request := displayRequest("/v1/citizens", body)
		request.Prefer = r.carrier(p.index)
		_, err := r.write(ctx, staff(access.Officer, countyOf(p.home), p.index), request, 1, committed)
		return err
	})
}

func (r *Rehearsal) sendSwabs(ctx context.Context, tubes []*tube, times schedule, level ack) error {
	for _, b := range booths {
		filled := filter(tubes, func(t *tube) bool { return t.booth == b })
		if len(filled) == 0 || b.isHospital() { // a hospital's swabs come with their results
			continue
		}
		var err error
		if b == fileBooth && level == replicated { // the uploader always waits for both carriers
			err = r.uploadSwabs(ctx, filled, times)
		} else {
			err = r.postSwabs(ctx, b, filled, times, level)
		}
		if err != nil {
			return fmt.Errorf("the %s: %w", b, err)
		}
		for _, t := range filled {
			t.swabsSent = true
		}
	}
	return nil
}

func (r *Rehearsal) postSwabs(ctx context.Context, b booth, tubes []*tube, times schedule, level ack) error {
	for batch := range slices.Chunk(tubes, tubesPerRequest) {
		if _, err := r.postRows(ctx, unit(access.Booth, b.site()), "/v1/registrations/batch", r.swabRows(batch, times, b.sendsNames()), level); err != nil {
			return err
		}
	}
	return nil
}

func statusOf(err error) int {
	if refusal, ok := errors.AsType[*client.Error](err); ok {
		return refusal.Status
	}
	return 0
}

func (r *Rehearsal) swabRows(tubes []*tube, times schedule, names bool) (rows []object) {
	for _, t := range tubes {
		for _, p := range t.people {
			row := object{"tube": t.barcode, "pool": t.size, "site": t.booth.site(), "sampled_at": r.ago(times.sampled), "document": p.document}
			if t.hasWrongNumber {
				row["document"] = p.document.mistyped()
			}
			if names {
				row["name"], row["phone"] = p.name, p.phone
			}
			if t.booth == offlineBooth {
				row["channel"] = "offline"
			}
			rows = append(rows, row)
		}
	}
	return rows
}

func (r *Rehearsal) uploadSwabs(ctx context.Context, tubes []*tube, times schedule) error {
	kinds := map[string]string{"resident": "身份证", "passport": "护照", "guardian_child": "guardian_child"}
	rows := [][]string{{"试管编号", "混采方式", "采样点", "采样时间", "证件类型", "证件号码", "签发国家", "姓名", "联系电话"}}
	for _, t := range tubes {
		for _, p := range t.people {
			d := p.document
			rows = append(rows, []string{t.barcode, strconv.Itoa(t.size), t.booth.site(), r.ago(times.sampled), kinds[d.Kind], d.Number, d.Country, p.name, p.phone})
		}
	}
	return r.uploadFile(ctx, upload{by: unit(access.Booth, fileBooth.site()), kind: "registrations", rows: rows})
}

// uploadHospitals has each hospital upload its swabs and results, with no options. The second hospital's swabs are taken half
// an hour later.
func (r *Rehearsal) uploadHospitals(ctx context.Context, tubes []*tube, times schedule) {
	outcomes := map[string]string{positive: "阳性", negative: "阴性"}
	for i, hospital := range []booth{firstHospital, secondHospital} {
		own := filter(tubes, func(t *tube) bool { return t.booth == hospital })
		if len(own) == 0 {
			continue
		}
		site, ownLab := hospital.site(), hospital.site()+"-LAB"
		sampled := r.ago(times.sampled - time.Duration(i)*30*time.Minute)
		rows := [][]string{{"混采方式", "采样点", "采样时间", "姓名", "联系电话", "样本编号", "身份证号", "检测机构", "检测结果", "检测时间", "报告时间"}}
		const sharedFrom, sharedTo = 5, 7 // the columns that both swabs and results have
		for _, t := range own {
			p := t.people[0]
			rows = append(rows, []string{"单管", site, sampled, p.name, p.phone, t.printed, p.document.Number, ownLab, outcomes[t.trueOutcome()], r.ago(times.tested), r.reportedAt(true)})
		}
		clinic, lab := unit(access.Booth, site), unit(access.Lab, ownLab)
		uploads := []upload{{by: lab, site: clinic, kind: "files", rows: rows}}
		if hospital == secondHospital {
			uploads = []upload{{by: clinic, kind: "registrations"}, {by: lab, kind: "results"}}
			for _, row := range rows {
				uploads[0].rows, uploads[1].rows = append(uploads[0].rows, row[:sharedTo]), append(uploads[1].rows, row[sharedFrom:])
			}
		}
		var err error
		for _, u := range uploads {
			err = errors.Join(err, r.uploadFile(ctx, u))
		}
		for _, t := range own {
			err = errors.Join(err, r.learnCode(ctx, lab, t))
			if t.swabsSent, t.reported = true, t.trueOutcome(); t.reported == positive {
				r.reportedPositive[t.barcode] = true
			}
		}
		r.tally.record(checkAccepted, topic("the files of the "+hospital), err)
	}
}

// learnCode asks under which code the province has stored a hospital's specimen.
func (r *Rehearsal) learnCode(ctx context.Context, lab access.Caller, t *tube) error {
	var found struct{ Tubes []struct{ Tube, Site string } }
	_, err := r.call(ctx, lab, client.Request{Subsystem: catalog.Nucleic, Path: "/v1/tubes?printed=" + t.printed}, &found)
	for _, stored := range found.Tubes {
		if stored.Site == t.booth.site() {
			t.barcode = stored.Tube
			return nil
		}
	}
	return errors.Join(err, fmt.Errorf("the lab finds no tube of its site under %s", t.printed))
}

// upload is a table for `qianma upload`.
type upload struct {
	by      access.Caller
	site    access.Caller // sends the swabs, if the table also has results
	kind    string
	rows    [][]string
	answers []string // to the uploader's questions about the layout
}

// uploadFile has `qianma upload` send a table, with a spool of its own.
func (r *Rehearsal) uploadFile(ctx context.Context, u upload) error {
	dir, err := os.MkdirTemp("", "qianma-town-*")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	var table bytes.Buffer
	tableFile := filepath.Join(dir, u.kind+".csv")
	if err := errors.Join(csv.NewWriter(&table).WriteAll(u.rows), os.WriteFile(tableFile, table.Bytes(), 0o600)); err != nil {
		return err
	}
	args := []string{
		"upload", u.kind, tableFile, "--data", r.config.Data, "--spool", filepath.Join(dir, "spool"), "--profiles", filepath.Join(dir, "profiles"),
		"--confirm",
	}
	for flag, caller := range map[string]access.Caller{"pass": u.by, "site-pass": u.site} {
		if caller.Principal == "" {
			continue
		}
		token, err := r.token(caller)
		if err := errors.Join(err, os.WriteFile(filepath.Join(dir, flag), []byte(token), 0o600)); err != nil {
			return err
		}
		args = append(args, "--"+flag, filepath.Join(dir, flag))
	}
	for _, answer := range u.answers {
		args = append(args, "--answer", answer)
	}
	ctx, cancel := context.WithTimeout(ctx, callMax)
	defer cancel()
	if said, err := exec.CommandContext(ctx, r.config.Command, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("qianma upload %s: %w: %.1000s", u.kind, err, bytes.TrimSpace(said))
	}
	return nil
}

// postRows sends a batch to nucleic. The carriers take turns.
func (r *Rehearsal) postRows(ctx context.Context, by access.Caller, path string, rows []object, level ack) (client.Receipt, error) {
	r.batches++
	request := client.Request{Subsystem: catalog.Nucleic, Path: path, Body: object{"rows": rows}, Prefer: r.carrier(r.batches)}
	return r.write(ctx, by, request, len(rows), level)
}

// reportedAt dates a report. Strays are backdated past their grace period. Other reports are dated now: the province
// ignores a home that was given after a positive report, so backdating would hide faults about commuters.
func (r *Rehearsal) reportedAt(matchesSwabs bool) string {
	const strayAge = 5 * time.Hour
	if !matchesSwabs {
		return r.ago(strayAge)
	}
	return time.Now().UTC().Format(time.RFC3339Nano)
}

// resultRow returns a row for the lab to send, and remembers a positive barcode for checkCounts.
func (r *Rehearsal) resultRow(barcode, status, outcome string, times schedule, reportedAt string) object {
	if outcome == positive {
		r.reportedPositive[barcode] = true
	}
	row := object{"tube": barcode, "lab": labID, "status": status, "tested_at": r.ago(times.tested), "reported_at": reportedAt}
	if outcome != "" {
		row["outcome"] = outcome
	}
	return row
}

// sendResults sends the lab's first reports. The positives go last, so that the gates' deadline counts from their receipt.
func (r *Rehearsal) sendResults(ctx context.Context, tubes []*tube, times schedule, level ack) error {
	r.uploadHospitals(ctx, tubes, times)
	byOutcome := map[string][]*tube{}
	for _, t := range filter(tubes, func(t *tube) bool { return !t.booth.isHospital() }) {
		_, outcome := t.firstReport()
		byOutcome[outcome] = append(byOutcome[outcome], t)
	}
	for batch := range slices.Chunk(slices.Concat(byOutcome[negative], byOutcome[positive]), poolSize*tubesPerRequest) {
		var rows []object
		for _, t := range batch {
			barcode, outcome := t.firstReport()
			rows = append(rows, r.resultRow(barcode, "final", outcome, times, r.reportedAt(t.swabsSent && barcode == t.barcode)))
		}
		receipt, err := r.postRows(ctx, lab, "/v1/results/batch", rows, level)
		if err != nil {
			return fmt.Errorf("the lab: %w", err)
		}
		for i, t := range batch {
			if t.typoSent = t.mistake == mistyped; !t.typoSent {
				_, t.reported = t.firstReport()
			}
			if t.isStray() && receipt.Duplicate == 0 { // duplicates mean that the first receipt was lost
				r.tally.record(checkLabWarned, t, strayWarning(receipt, i))
			}
		}
	}
	return nil
}

func strayWarning(receipt client.Receipt, row int) error {
	for _, outcome := range receipt.Rows {
		if outcome.Row == row && outcome.Code == "positive_without_swab" {
			return nil
		}
	}
	return errors.New("the receipt does not say that a positive result has no swab")
}

// correctMistakes has the offline booth upload its swabs, and the lab correct its reports.
func (r *Rehearsal) correctMistakes(ctx context.Context) error {
	late := filter(r.town.tubes, func(t *tube) bool { return !t.swabsSent })
	if err := r.sendSwabs(ctx, late, roundTimes, replicated); err != nil {
		return err
	}
	var rows []object
	now := r.reportedAt(true)
	for _, t := range r.town.tubes {
		switch t.mistake {
		case mistyped:
			rows = append(rows, r.resultRow(t.typo(), "withdrawn", "", roundTimes, now), r.resultRow(t.barcode, "final", t.trueOutcome(), roundTimes, now))
		case falseNegative, falsePositive:
			rows = append(rows, r.resultRow(t.barcode, "corrected", t.trueOutcome(), roundTimes, now))
		}
		t.reported, t.typoSent = t.trueOutcome(), false
	}
	_, err := r.postRows(ctx, lab, "/v1/results/batch", rows, replicated)
	return err
}
