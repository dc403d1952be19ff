package status

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"time"

	"qianma/cluster/pki"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// End is what has to be renewed before it ends: of each kind the one that ends
// first. Renewal comes three months ahead by itself.
type End struct {
	What string    `json:"what"` // certificate, authority, token-key, https.pem
	Of   string    `json:"of"`   // who has it
	At   time.Time `json:"at"`
	Days int       `json:"days"` // left, by the time of who has it; negative: it is over
	Late bool      `json:"late"` // it should have been renewed long ago
}

// When an end is late, and when the province is no longer healthy for it.
const (
	lateDays = 60
	badDays  = 14
)

func newEnd(what, of string, at, now time.Time) End {
	left := at.Sub(now)
	days := int(left.Hours() / 24)
	if left < 0 {
		days--
	}
	// Certificates for browsers may last less than lateDays in all.
	late := days < badDays || (days < lateDays && what != pki.HTTPSCert)
	return End{What: what, Of: of, At: at, Days: days, Late: late}
}

// readEnds takes what a process says of its certificate and keys. Its own time
// counts, as it says it beside.
func (p *Process) readEnds(now time.Time) (out []End) {
	var v struct {
		Ends []End `json:"ends"`
	}
	if p.Status == nil || json.Unmarshal(p.Status, &v) != nil {
		return nil
	}
	for _, e := range v.Ends {
		out = append(out, newEnd(e.What, p.Name, e.At, now.Add(p.ahead)))
	}
	return out
}

// strangersEnds are those of servers that are not ours, where their files lie.
func strangersEnds(p *province.Province, now time.Time) (out []End) {
	if p.Data == "" {
		return nil
	}
	l, err := province.At(p.Data)
	if err != nil {
		return nil
	}
	all, _ := l.Strangers() // what cannot be read cannot be told of
	for _, s := range all {
		if at, err := pki.Expiry(s.Files(l)); err == nil {
			out = append(out, newEnd("certificate", s.Name, at, now))
		} else if !os.IsNotExist(err) {
			out = append(out, End{What: "certificate", Of: s.Name + " (cannot be read)", Late: true})
		}
	}
	return out
}

// soonest leaves the first end of each kind, the next one first.
func soonest(all []End) []End {
	slices.SortFunc(all, func(a, b End) int { return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Of, b.Of)) })
	seen := map[string]bool{}
	return slices.DeleteFunc(all, func(e End) bool {
		was := seen[e.What]
		seen[e.What] = true
		return was
	})
}

// when says how long is left.
func (e End) when() string {
	switch {
	case e.Days < 0:
		return "over"
	case e.Days == 0:
		return "today"
	}
	return fmt.Sprintf("%d days", e.Days)
}

func ends(out *term.Output, r Report) []string {
	var rows [][]string
	for _, e := range r.Ends {
		when := e.when()
		if e.Late {
			when = out.Paint(term.Bad, when)
		}
		rows = append(rows, []string{e.What, e.At.Format(time.DateOnly), when, e.Of})
	}
	return out.Lines([]string{"TO BE RENEWED", "ENDS", "LEFT", "FIRST AT"}, rows)
}

// alarm is what the first line says of an end that comes too near.
func alarm(out *term.Output, r Report) string {
	for _, e := range r.Ends {
		if !e.Late {
			continue
		}
		fix := "qianma renew"
		if e.What == pki.HTTPSCert {
			fix = "put a new one and its key into secrets/; with several hosts then qianma apply"
		}
		return "; " + out.Paint(term.Bad, fmt.Sprintf("the %s of %s should have been renewed (left: %s): %s", e.What, e.Of, e.when(), fix))
	}
	return ""
}
