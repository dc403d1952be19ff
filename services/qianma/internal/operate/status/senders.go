package status

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/internal/api/nucleicapi"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Senders is `qianma senders`.
type Senders struct {
	province.Flags
	Hours  int    `help:"A lab is silent after this many hours without a valid result." default:"24"`
	Top    int    `help:"How many senders with rejections to list." default:"20"`
	Output string `short:"o" help:"text or json." enum:"text,json" default:"text"`
}

// sendersAnswer is a nucleic process's response, and also the command's JSON output.
type sendersAnswer struct {
	Rejected []rejections `json:"rejected"`
	Silent   []silentLab  `json:"silent"`
}

type rejections struct {
	Sender string    `json:"sender"`
	Kind   string    `json:"kind"`
	Code   string    `json:"code"`
	Rows   int       `json:"rows"`
	LastAt time.Time `json:"last_at"`
}

type silentLab struct {
	Lab          string    `json:"lab"`
	LastResultAt time.Time `json:"last_result_at,omitzero"`
}

// Run asks every process of nucleic, because each knows only the rows that it has rejected.
func (c *Senders) Run(ctx context.Context, out *term.Output) error {
	p, err := c.Find(ctx)
	if err != nil {
		return err
	}
	var urls []string
	for _, carrier := range p.Names() {
		urls = append(urls, p.Carriers[carrier][catalog.Nucleic]...)
	}
	ctx, cancel := context.WithTimeout(ctx, insistTimeout)
	defer cancel()
	request := nucleicapi.ListSenders(nucleicapi.ListSendersParams{Hours: c.Hours}).Request()
	answers, errs := make([]sendersAnswer, len(urls)), make([]error, len(urls))
	var wg sync.WaitGroup
	for i, url := range urls {
		wg.Go(func() { errs[i] = client.Call(ctx, p.Client(nil, access.SRE), url, request, &answers[i]) })
	}
	wg.Wait()
	answered := slices.Index(errs, nil)
	if answered < 0 {
		return cmp.Or(append(errs, errNoNucleic)...)
	}
	for i, err := range errs {
		if err != nil {
			fmt.Fprintf(out.Err, "warning: the rejections at %s are left out: %v\n", urls[i], err)
		}
	}
	found := sendersAnswer{mostRejected(answers, c.Top), answers[answered].Silent}
	if c.Output == "json" {
		return out.JSON(found)
	}
	found.print(out, c.Hours)
	return nil
}

var errNoNucleic = problem.New(problem.NotFound, "the endpoints name no process of nucleic", "use the data directory, or an endpoints file that has nucleic")

// mostRejected adds up the rejections of each sender and kind, under the code that has the most rows.
func mostRejected(answers []sendersAnswer, top int) []rejections {
	byCode := map[[3]string]rejections{}
	for _, answer := range answers {
		for _, r := range answer.Rejected {
			key := [3]string{r.Sender, r.Kind, r.Code}
			byCode[key] = r.plus(byCode[key])
		}
	}
	bySender := map[[2]string]rejections{}
	for _, r := range slices.Backward(slices.SortedFunc(maps.Values(byCode), mostRowsFirst)) {
		key := [2]string{r.Sender, r.Kind}
		bySender[key] = r.plus(bySender[key])
	}
	all := slices.SortedFunc(maps.Values(bySender), mostRowsFirst)
	return append([]rejections{}, all[:min(len(all), max(0, top))]...)
}

func (r rejections) plus(other rejections) rejections {
	r.Rows += other.Rows
	if other.LastAt.After(r.LastAt) {
		r.LastAt = other.LastAt
	}
	return r
}

func mostRowsFirst(a, b rejections) int {
	return cmp.Or(b.Rows-a.Rows, strings.Compare(a.Sender, b.Sender), strings.Compare(a.Kind, b.Kind), strings.Compare(a.Code, b.Code))
}

func (a sendersAnswer) print(out *term.Output, hours int) {
	var rejected, silent [][]string
	for _, r := range a.Rejected {
		rejected = append(rejected, []string{r.Sender, r.Kind, fmt.Sprint(r.Rows), r.Code, term.Minute(r.LastAt)})
	}
	for _, lab := range a.Silent {
		last := "none within 30 days"
		if !lab.LastResultAt.IsZero() {
			last = term.Minute(lab.LastResultAt)
		}
		silent = append(silent, []string{lab.Lab, last})
	}
	if rejected == nil {
		out.Println("no row was rejected in the last day, or since the processes last started")
	} else {
		out.Table([]string{"SENDER", "KIND", ">REJECTED IN A DAY", "COMMONEST CODE", "LAST"}, rejected)
	}
	out.Println()
	if silent == nil {
		out.Printf("no lab has been silent for %d hours\n", hours)
	} else {
		out.Table([]string{"SILENT LAB", "LAST VALID RESULT"}, silent)
	}
}
