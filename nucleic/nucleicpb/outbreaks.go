package nucleicpb

import (
	"bytes"
	"cmp"
	"slices"
	"time"
)

// COVID19 is the disease of Registered, Resulted and Amended.
const COVID19 = "covid-19"

// Grace is how long findings and their swabs outlast an outbreak, and how long before one they may be dated.
const Grace = 30 * 24 * time.Hour

// Replaces reports whether m wins over old, which describes the same document or outbreak.
func (m *Listed) Replaces(old *Listed) bool {
	return cmp.Or(cmp.Compare(m.DecidedAt, old.DecidedAt), cmp.Compare(old.Until, m.Until),
		cmp.Compare(m.From, old.From), bytes.Compare(m.Document, old.Document)) > 0
}

// Outbreaks holds the current version of each outbreak by disease, the earliest first.
type Outbreaks map[string][]Listed

// Add merges an outbreak, in any order. It keeps m's bytes.
func (o Outbreaks) Add(m Listed) {
	all := o[string(m.Disease)]
	if i := slices.IndexFunc(all, func(held Listed) bool { return bytes.Equal(held.Outbreak, m.Outbreak) }); i < 0 {
		all = append(all, m)
	} else if m.Replaces(&all[i]) {
		all[i] = m
	}
	slices.SortFunc(all, func(a, b Listed) int { return cmp.Compare(a.From, b.From) })
	o[string(m.Disease)] = all
}

// InForce reports whether a disease has an outbreak at a time, anywhere. COVID-19 has one until its end is listed.
func (o Outbreaks) InForce(disease string, at int64) bool {
	return disease == COVID19 && len(o[disease]) == 0 ||
		slices.ContainsFunc(o[disease], func(m Listed) bool { return m.From <= at && at < m.Until })
}

// Expiry returns when a finding or swab dated at expires: Grace after at, extended by each outbreak that begins no
// later than the expiry so far, to Grace after that outbreak's end.
func (o Outbreaks) Expiry(disease []byte, at int64) int64 {
	for _, m := range o[string(disease)] {
		if m.From <= at+Grace.Milliseconds() {
			at = max(at, m.Until)
		}
	}
	return at + Grace.Milliseconds()
}

// Counted returns the anonymous form of the finding, which is kept for statistics.
func (m *Found) Counted() *Counted {
	r := &m.Result
	return &Counted{Disease: m.Disease, Test: m.Test, Day: DayOf(r.TestedAt), Outcome: r.Outcome, Status: r.Status, ReportedAt: r.ReportedAt, Digest: m.Digest}
}

// DayOf is the day of a time in China, counted from 1970-01-01.
func DayOf(at int64) uint32 { return uint32(midnight(at)/(24*time.Hour).Milliseconds() + 1) }
