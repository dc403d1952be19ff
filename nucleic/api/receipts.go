package api

import (
	"context"
	"net/http"
	"strconv"
	"strings"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
)

// A sender keeps its rows until both carriers have them. Facts of an origin are replicated in
// order, so it asks only for its newest receipt of each origin, and may do so with its next rows.

const (
	maxConfirmed = 16              // receipts in one request
	confirmWait  = 2 * time.Second // of GET /v1/receipts
)

var errConfirm = problem.New(problem.Invalid, "the parameter confirm is not a list of 1 to 16 receipts",
	"send the origin and last of each receipt, such as confirm=unicom/nucleic/0/18c2f0a1:420")

// receiptsAPI tells senders the replication level of their earlier receipts.
type receiptsAPI struct {
	proposer machine.Proposer
	carrier  string
}

// confirming lets a write ask for earlier receipts. The write never waits for them.
func (a receiptsAPI) confirming(write web.HandlerFunc) web.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		if !strings.Contains(r.URL.RawQuery, "confirm=") {
			return write(w, r)
		}
		if list := r.URL.Query().Get("confirm"); list != "" {
			if _, err := a.confirm(r.Context(), w, list, 0); err != nil {
				return err
			}
		}
		return write(w, r)
	}
}

// show answers GET /v1/receipts.
func (a receiptsAPI) show(w http.ResponseWriter, r *http.Request) error {
	o, err := web.WriteOptions(r)
	if err != nil {
		return err
	}
	o.Rest()
	levels, err := a.confirm(r.Context(), w, r.URL.Query().Get("confirm"), confirmWait)
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, map[string][]string{"levels": levels})
}

// confirm returns the level of each receipt in a list, and sets them as a header.
func (a receiptsAPI) confirm(ctx context.Context, w http.ResponseWriter, list string, wait time.Duration) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	var levels []string
	for text := range strings.SplitSeq(list, ",") {
		origin, last, ok := parseReceipt(text)
		if !ok || len(levels) == maxConfirmed {
			return nil, errConfirm
		}
		levels = append(levels, a.level(ctx, origin, last).String())
	}
	w.Header().Set("X-Receipt-Levels", strings.Join(levels, ","))
	return levels, nil
}

// level is None for another carrier's receipt: Await asks whether the other carrier has the
// facts, and a carrier always has its own.
func (a receiptsAPI) level(ctx context.Context, origin fact.Origin, last uint64) machine.Level {
	if origin.Carrier != a.carrier || origin.Subsystem != catalog.Nucleic {
		return machine.None
	}
	return a.proposer.Await(ctx, machine.Receipt{Origin: origin.String(), Last: last}, machine.Replicated, time.Time{})
}

// parseReceipt reads ORIGIN:LAST.
func parseReceipt(text string) (origin fact.Origin, last uint64, ok bool) {
	name, number, _ := strings.Cut(text, ":")
	origin, err := fact.ParseOrigin(name)
	if err != nil {
		return origin, 0, false
	}
	last, err = strconv.ParseUint(number, 10, 64)
	return origin, last, err == nil && last > 0
}
