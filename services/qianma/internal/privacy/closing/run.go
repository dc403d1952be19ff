package closing

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/operate/equal"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/privacy/teardown"
	"qianma/services/qianma/internal/province"
)

const certificateFile = "certificate.json"

// run closes the province. Until a host has begun to destroy data, each run starts over with all checks. After
// that, a run resumes from the journal.
func (j *job) run(ctx context.Context) error {
	if err := j.findHosts(); err != nil {
		return err
	}
	if _, err := teardown.Load(j.dir.Closing(journalFile), &j.journal); err != nil {
		return err
	}
	offerErr := j.gatherOffers(ctx)
	resumed := j.dir.IsClosed() || len(j.journal.Receipts) > 0 || slices.ContainsFunc(j.hosts, func(h *host) bool { return h.closed })
	var err error
	switch {
	case resumed:
		err = j.resume(ctx)
	case offerErr != nil:
		err = offerErr
	default:
		err = j.begin(ctx)
	}
	if err != nil || !j.Yes {
		return wrapProblem("", err, "; this run has deleted nothing")
	}
	if err := j.destroy(ctx, resumed); err != nil {
		return wrapProblem("the closing is not finished, and qianma close --yes goes on with it: ", err, "")
	}
	return j.certify(ctx)
}

func (j *job) gatherOffers(ctx context.Context) error {
	offers := make([]teardown.Offer, len(j.hosts))
	err := eachHost(j.hosts, func(i int, h *host) (err error) {
		offers[i], err = h.Offer(ctx)
		return err
	})
	for i, h := range j.hosts {
		h.Key, h.closed = offers[i].Key, offers[i].Closed
		if len(offers[i].Foreign) > 0 {
			j.out.Printf("%s keeps what is not Qianma's: %q\n", h.Name, offers[i].Foreign)
		}
	}
	return err
}

// begin runs all checks. With --yes, it then obtains the warrant and creates the mandate.
func (j *job) begin(ctx context.Context) error {
	p, err := province.Find(j.Data)
	if err != nil {
		return err
	}
	// A copy of a data directory still leads to the processes of the original.
	if len(j.hosts) == 1 && p.Data != string(j.dir.Layout) {
		return problem.New(problem.Conflict, "the province does not run from "+j.Data, "name its own directory with --data")
	}
	var hosts []displaypb.ClosingHost
	for _, h := range j.hosts {
		hosts = append(hosts, h.ClosingHost)
	}
	w, err := j.warrant(ctx, "", hosts)
	if err != nil {
		return err
	}
	if err := j.openJournal(ctx, &w.Order); err != nil {
		return err
	}
	if err := j.checkExport(&w.Order); err != nil {
		return err
	}
	if _, err := j.waitForEqualMarks(ctx, 0); err != nil {
		return err
	}
	if !j.Yes {
		j.preview(w)
		return nil
	}
	if w, err = j.warrant(ctx, w.Order.ID, hosts); err != nil {
		return err
	}
	j.out.Println("both carriers have signed the warrant; uploads end now")
	return j.createMandate(ctx, w)
}

// createMandate freezes uploads, records the final marks, exports the doses, and saves the mandate.
func (j *job) createMandate(ctx context.Context, w *displaypb.Warrant) (err error) {
	if err := eachHost(j.hosts, func(_ int, h *host) error { return h.Freeze(ctx, w) }); err != nil {
		return err
	}
	m := &teardown.Mandate{Warrant: *w, At: time.Now().UTC()}
	if m.Marks, err = j.waitForEqualMarks(ctx, j.Wait); err != nil {
		return err
	}
	if w.Order.DosesTo != "" {
		if m.Doses, err = j.export(ctx, m); err != nil {
			return wrapProblem("the export of doses: ", err, "")
		}
		j.out.Printf("%d doses are in %s, for %s\n", m.Doses.Rows, j.journal.Doses, w.Order.DosesTo)
	}
	// The export may have taken hours, so check again for unreachable hosts and new preservation orders.
	if err := eachHost(j.hosts, func(_ int, h *host) error { _, err := h.Offer(ctx); return err }); err != nil {
		return err
	}
	if _, err := j.warrant(ctx, w.Order.ID, w.Hosts); err != nil {
		return err
	}
	j.journal.Mandate = m
	return j.save()
}

// waitForEqualMarks waits up to readyTimeout for all processes to be ready, and returns the marks on which all replicas
// agree.
func (j *job) waitForEqualMarks(ctx context.Context, readyTimeout time.Duration) (map[string]teardown.Mark, error) {
	p, err := province.Find(j.Data)
	if err != nil {
		return nil, err
	}
	if err := retry(ctx, readyTimeout, func() error { return checkHealthy(status.Insist(ctx, p)) }); err != nil {
		return nil, err
	}
	r := equal.Settle(ctx, p, j.Wait)
	if !r.Equal {
		return nil, problem.New(problem.Conflict, "the replicas do not hold the same facts", "qianma verify says what differs")
	}
	marks := map[string]teardown.Mark{}
	for origin, m := range r.Origins {
		marks[origin] = teardown.Mark{Seq: m.Seq, Digest: m.Digest}
	}
	return marks, nil
}

// checkHealthy returns an error if the province may lack facts, or if a process may not obey a freeze.
func checkHealthy(r status.Report) error {
	var unready []string
	for _, p := range r.Processes {
		if !p.Ready || slices.ContainsFunc(p.Shards, func(s status.Shard) bool { return s.Leader == "" }) {
			unready = append(unready, p.Name)
		}
	}
	switch what, fix := r.Incomplete(); {
	case len(unready) > 0:
		return problem.New(problem.Unavailable, "not ready: "+strings.Join(unready, ", "), "bring them back; qianma status says why they are unreachable")
	case r.Supervisor == nil:
		return problem.New(problem.Unavailable, "no supervisor keeps the processes", "start it with qianma up")
	case r.Upgrading:
		return problem.New(problem.Conflict, "an upgrade is not finished", "finish it with qianma upgrade --finish")
	case what != "":
		return problem.New(problem.Conflict, what, fix)
	}
	return nil
}

// destroy deletes the data on the hosts, then the local directory, and finally the backups, when no timer can
// write a new backup. A resumed run continues past a failed host.
func (j *job) destroy(ctx context.Context, resumed bool) error {
	last := len(j.hosts) - 1
	failed := j.destroyHosts(ctx, j.hosts[:last])
	if failed != nil && !resumed {
		return failed
	}
	if err := j.destroyHosts(ctx, j.hosts[last:]); err != nil {
		return err
	}
	for i := range j.journal.Places {
		if p := &j.journal.Places[i]; !p.Destroyed {
			failed = cmp.Or(failed, j.destroyPlace(ctx, p), j.save())
		}
	}
	return failed
}

// destroyPlace deletes a place's backups. It surveys the place again, because another disk may be mounted
// there.
func (j *job) destroyPlace(ctx context.Context, p *place) error {
	n := &j.journal
	found, err := n.Owner.Survey(ctx, p.Place)
	if err != nil {
		return err
	}
	n.notePlace(found)
	if err := n.Owner.Destroy(ctx, p.Place); err != nil {
		return err
	}
	n.noteDeleted(p, found)
	return nil
}

func (j *job) destroyHosts(ctx context.Context, hosts []*host) error {
	receipts := make([]*teardown.Receipt, len(hosts))
	err := eachHost(hosts, func(i int, h *host) error {
		r, err := h.Destroy(ctx, j.journal.Mandate)
		if err == nil {
			receipts[i] = &r
		}
		if _, done := j.journal.Receipts[h.Name]; done && problem.Is(err, control.NotRunning) {
			return nil // the host was switched off after it gave its receipt
		}
		return err
	})
	for _, r := range receipts {
		if r != nil {
			j.journal.Receipts[r.Host] = *r
		}
	}
	return cmp.Or(j.save(), err)
}

// certify has the certificate signed, and saves it. One reachable host of each carrier is enough.
func (j *job) certify(ctx context.Context) error {
	c := j.journal.certificate()
	signatures := make([]map[string][]byte, len(j.hosts))
	signErr := eachHost(j.hosts, func(i int, h *host) (err error) {
		signatures[i], err = h.Sign(ctx, c)
		return err
	})
	c.Signatures = map[string][]byte{}
	for _, s := range signatures {
		maps.Copy(c.Signatures, s)
	}
	trust, err := j.dir.Trust()
	if err == nil {
		err = trust.Verify(c)
	}
	if err != nil {
		return wrapProblem("the data is destroyed, and this run could not have the certificate signed: ", cmp.Or(signErr, err), "")
	}
	if err := teardown.Save(j.dir.Closing(certificateFile), c); err != nil {
		return err
	}
	describe(j.out, c)
	j.out.Println("certificate: " + j.dir.Closing(certificateFile))
	return nil
}

func (j *job) preview(w *displaypb.Warrant) {
	describeOrder(j.out, w)
	for _, h := range j.hosts {
		j.out.Printf("would destroy the data and keys of %s in %s\n", h.Name, h.folder)
	}
	for _, p := range j.journal.Places {
		j.out.Printf("would delete %d backups in %s\n", p.Backups, p.Place)
	}
	describeOutside(j.out, j.journal.Outside)
	j.out.Println("nothing was deleted: --yes does it, and cannot be undone")
}
