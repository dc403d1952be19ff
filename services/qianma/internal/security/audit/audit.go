// Package audit is `qianma audit`. It searches and exports the audit logs, and verifies that they have not
// been altered.
package audit

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/audit"
	"qianma/cluster/catalog"
	"qianma/internal/api/nodeapi"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Command is `qianma audit`.
type Command struct {
	Search searchCommand `cmd:"" help:"Search all audit logs for lookups, decisions and refusals. The search is itself logged."`
	Export exportCommand `cmd:"" help:"Write what was written down at all processes to a file, the oldest first, one JSON object a line."`
	Verify verifyCommand `cmd:"" help:"Check audit logs and their copies for tampering, using the other carrier's records."`
}

type searchCommand struct {
	province.Flags
	Person string        `help:"Who was looked at: a pseudonym." placeholder:"P"`
	By     string        `help:"Who did it: a principal." placeholder:"NAME"`
	Since  time.Duration `help:"How far back." placeholder:"24h"`
	Before time.Time     `help:"Only entries before this time, as the last line of a search gives it." placeholder:"TIME"`
	Limit  int           `help:"Most entries." default:"100"`
	Output string        `short:"o" help:"text or json." enum:"text,json" default:"text"`
}

// Run sends the search to one process, which queries all the others.
func (c *searchCommand) Run(ctx context.Context, out *term.Output) error {
	h, err := open(ctx, c.Flags)
	if err != nil {
		return err
	}
	q := nodeapi.SearchAuditParams{Limit: &c.Limit, Person: c.Person, By: c.By}
	if c.Since > 0 {
		q.From = time.Now().Add(-c.Since).UTC().Format(time.RFC3339)
	}
	if !c.Before.IsZero() {
		q.To = c.Before.Format(time.RFC3339Nano)
	}
	raw, err := h.search(ctx, q)
	if err != nil {
		return err
	}
	return c.show(out, raw)
}

// searcher searches the audit log. It tries the province's processes in turn until a process answers.
type searcher struct{ api *client.Client }

// requestTimeout bounds a request to one process.
const requestTimeout = 10 * time.Second

func open(ctx context.Context, f province.Flags) (*searcher, error) {
	p, err := f.Find(ctx)
	if err != nil {
		return nil, err
	}
	return &searcher{p.API("", requestTimeout, access.Auditor)}, nil
}

// search returns the body of GET /v1/audit.
func (h *searcher) search(ctx context.Context, q nodeapi.SearchAuditParams) ([]byte, error) {
	search := nodeapi.SearchAudit(q)
	if q.Person != "" { // only a display knows which documents are linked
		if res, err := h.api.Try(ctx, search.At(catalog.Display).Request()); err == nil {
			return res.Body, nil
		}
	}
	res, err := h.api.Try(ctx, search.Request())
	if err != nil {
		return nil, err
	}
	return res.Body, nil
}

// answer is the part of GET /v1/audit that commands read.
type answer[E audit.Entry | audit.Line] struct {
	Entries []E         `json:"entries"`
	Next    string      `json:"next"`
	Persons []string    `json:"persons"`
	Missing []audit.Gap `json:"missing"`
}

func (c *searchCommand) show(out *term.Output, raw []byte) error {
	if c.Output == "json" {
		out.Println(string(raw))
		return nil
	}
	var result answer[audit.Entry]
	if err := json.Unmarshal(raw, &result); err != nil {
		return err
	}
	for _, e := range result.Entries {
		fields := []string{term.Time(e.At), e.By, e.Did, e.Person, e.Why}
		if e.Code != "" {
			fields = append(fields, e.Code)
		}
		if e.Address != "" {
			fields = append(fields, "from "+e.Address)
		}
		if e.Count > 1 {
			fields = append(fields, fmt.Sprintf("%d times", e.Count))
		}
		out.Println(strings.Join(strings.Fields(strings.Join(fields, " ")), " "))
	}
	for _, gap := range result.Missing {
		out.Println(describeGap(gap))
	}
	if c.Person != "" && result.Persons == nil {
		out.Println("no display has said which documents are joined to this one: entries under those are missing")
	}
	if result.Next != "" {
		out.Println("the list is cut here; for older entries add: --before " + result.Next)
	}
	return nil
}

func describeGap(g audit.Gap) string {
	local := func(t time.Time) string { return term.Time(t) }
	switch {
	case !g.Before.IsZero() && g.After.IsZero():
		return fmt.Sprintf("%s lost a log before %s, whose copy was not complete: entries are missing", g.Process, local(g.Before))
	case !g.Before.IsZero():
		return fmt.Sprintf("%s lost a log, whose copy was searched: what it wrote from %s to %s, if anything, is missing", g.Process, local(g.After), local(g.Before))
	case g.After.IsZero():
		return g.Process + " does not answer, nor does a complete copy of its log: its entries are missing"
	}
	return fmt.Sprintf("%s does not answer, and its copy was searched: what it wrote after %s, if anything, is missing", g.Process, local(g.After))
}
