package undo

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/api/nucleicapi"
	"qianma/internal/api/vaccineapi"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// retract sends a correction for each row, and prints the outcome.
func (c *Command) retract(ctx context.Context, out *term.Output, p *province.Province, rows []row) error {
	s := &sender{api: p.API("", requestTimeout), subsystem: subsystems[c.Kind], wait: c.Wait, hasOperator: c.By != ""}
	s.api.HTTP = p.Client(&http.Transport{MaxIdleConnsPerHost: workers}, access.Officer)
	defer s.api.HTTP.CloseIdleConnections()
	s.lab = p.API("", requestTimeout)
	s.lab.HTTP = p.Client(&http.Transport{MaxIdleConnsPerHost: workers}, access.Lab)
	defer s.lab.HTTP.CloseIdleConnections()
	for i := range rows {
		rows[i].body.Reason, rows[i].body.Operator = c.Why, c.By
	}
	failed := s.sendAll(ctx, rows)
	left := 0
	for _, n := range failed {
		left += n
	}
	out.Printf("%d of %d %s are retracted\n", len(rows)-left-len(s.waiting), len(rows), c.Kind)
	s.printWarnings(out)
	if left == 0 {
		return nil
	}
	for _, why := range slices.Sorted(maps.Keys(failed)) {
		out.Printf("  %d are left: %s\n", failed[why], why)
	}
	return problem.New(problem.Unavailable, fmt.Sprintf("%d %s are not known to be retracted", left, c.Kind), "see to the reasons above, then run the same command again: it goes on with what is left")
}

// printWarnings reports corrections that are unreplicated, await approval, or may have voided other swabs.
func (s *sender) printWarnings(out *term.Output) {
	fmt.Fprint(out.Err, s.unshared.String())
	showWaiting(out, s.waiting)
	if len(s.extraVoided) > 0 {
		out.Printf("%d people had further swabs under the same label, which are void too; upload those that were right with --set revision=2. The labels: %s\n",
			len(s.extraVoided), strings.Join(slices.Compact(slices.Sorted(slices.Values(s.extraVoided))), " "))
	}
	if len(s.unread) > 0 {
		out.Printf("%d answers could not be read; their people may have lost further swabs under the same label. Look at: %s\n",
			len(s.unread), strings.Join(slices.Compact(slices.Sorted(slices.Values(s.unread))), " "))
	}
}

// showWaiting prints the proposals for the corrections that need a second person's approval.
func showWaiting(out *term.Output, proposals []string) {
	if len(proposals) == 0 {
		return
	}
	out.Printf("for %d the correction waits for a second person; they count until it is approved:\n", len(proposals))
	proposals = slices.Compact(slices.Sorted(slices.Values(proposals))) // a person's rows in one tube share a proposal
	for _, id := range proposals[:min(sampleRows, len(proposals))] {
		out.Printf("  qianma access approve %s\n", id)
	}
	out.Println("upload the fixed file again only after the approvals: until then these rows are duplicates, and are void afterwards")
	out.Println("qianma access waiting lists them all. A lab retracts the results of its own tubes alone, with --pass FILE --by NAME")
}

// sender sends corrections.
type sender struct {
	api         *client.Client
	lab         *client.Client // for findings
	subsystem   string
	wait        time.Duration
	hasOperator bool // --by was given

	mu          sync.Mutex
	waiting     []string // the ids of proposals that await approval
	extraVoided []string // tubes, once for each person who lost more than one swab
	unread      []string // tubes whose receipt could not be read

	unshared strings.Builder // the warning that one carrier alone holds the corrections
}

// workers is the number of concurrent corrections. It is large enough to share disk syncs, and small beside
// the normal load.
const workers = 64

// sendAll retracts the rows concurrently. It returns the number of failures for each message.
func (s *sender) sendAll(ctx context.Context, rows []row) map[string]int {
	failed := map[string]int{}
	var work sync.WaitGroup
	queue := make(chan int)
	for range min(workers, len(rows)) {
		work.Go(func() {
			for i := range queue {
				if err := s.sendOne(ctx, &rows[i], i >= len(rows)-workers); err != nil {
					s.mu.Lock()
					failed[s.failureText(err)]++
					s.mu.Unlock()
				}
			}
		})
	}
	for i := range rows {
		queue <- i
	}
	close(queue)
	work.Wait()
	return failed
}

// failureText describes a failure. If the correction lacks its operator, the text points to --by.
func (s *sender) failureText(err error) string {
	p := problem.From(err)
	doseLacksOperator := p.Code == problem.Invalid && s.subsystem == subsystems["doses"] && !s.hasOperator // doses have one code for all fields
	if p.Code == "invalid_operator" || doseLacksOperator {
		return p.Message + "; say who takes the rows back with --by NAME"
	}
	return p.Message
}

// sendOne retracts a row, preferring the carrier that accepted it. Only the last rows wait for replication,
// because the other carrier receives each log in order.
func (s *sender) sendOne(ctx context.Context, r *row, last bool) error {
	if r.refusal != nil {
		return r.refusal
	}
	ctx, cancel := context.WithTimeout(ctx, s.wait)
	defer cancel()
	api, request := s.api, r.body.request()
	if r.finding != nil {
		api, request = s.lab, nucleicapi.ReportFinding(r.withdrawal()).Request()
	}
	if last {
		request.Path += fmt.Sprintf("?ack=replicated&wait=%dms", (min(s.wait, requestTimeout) / 2).Milliseconds())
	}
	request.Prefer = r.carrier
	res, err := api.Do(ctx, request)
	if err != nil {
		if slices.Contains(alreadyRetractedCodes, problem.From(err).Code) {
			return nil
		}
		return err
	}
	return s.recordResponse(r, res, last)
}

// recordResponse collects from a response what printWarnings reports.
func (s *sender) recordResponse(r *row, res *client.Response, last bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if last && s.unshared.Len() == 0 {
		province.WarnUnshared(&s.unshared, res)
	}
	if _, id, waits := strings.Cut(res.Header.Get("Location"), "proposal="); waits {
		s.waiting = append(s.waiting, id)
		return nil // its approver is shown every swab
	}
	receipt, err := res.Receipt(1)
	if err != nil && r.body.Tube != "" && r.body.Person != "" { // warn now, because another run would skip the row
		s.unread = append(s.unread, r.body.Tube)
	}
	if len(receipt.Rows) > 0 && receipt.Rows[0].Code == "other_swabs_voided" {
		s.extraVoided = append(s.extraVoided, r.body.Tube)
	}
	return err
}

// request returns the correction for vaccine if it names a dose, and otherwise for nucleic.
func (c correction) request() client.Request {
	if c.Fact != "" {
		return vaccineapi.CorrectDose(vaccineapi.Correction{Person: c.Person, Fact: c.Fact, Operator: c.Operator, Reason: c.Reason}).Request()
	}
	body := nucleicapi.Correcting{
		Tube: c.Tube, Person: c.Person, Revision: int(c.Revision), Lab: c.Lab, Outcome: c.Outcome, Status: c.Status,
		SampledAt: c.SampledAt, TestedAt: c.TestedAt, ReportedAt: c.ReportedAt, Operator: c.Operator, Reason: c.Reason,
	}
	if c.Rebind != nil {
		body.Rebind.Person, body.Rebind.SampledAt = c.Rebind.Person, c.Rebind.SampledAt
	}
	return nucleicapi.Correct(body).Request()
}

// alreadyRetractedCodes are the error codes that count as success.
var alreadyRetractedCodes = []problem.Code{"already_corrected", "result_voided"}

// requestTimeout bounds a request to one node.
const requestTimeout = 10 * time.Second
