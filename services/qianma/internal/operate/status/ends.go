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

// End is the expiry of a certificate or key. Automatic renewal happens three months earlier.
type End struct {
	What string    `json:"what"` // certificate, authority, token-key, https.pem, issued.json
	Of   string    `json:"of"`   // the owning process or server
	At   time.Time `json:"at"`
	Days int       `json:"days"` // days left by the owner's clock; negative after expiry
	Late bool      `json:"late"` // renewal is long overdue

	Error string `json:"error,omitempty"` // why the expiry is unknown; it then counts as due today
}

// With fewer than lateDays left, renewal is overdue. With fewer than badDays, the province is unhealthy.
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
	// A certificate for browsers may have a total lifetime below lateDays.
	late := days < badDays || (days < lateDays && what != pki.HTTPSCert)
	return End{What: what, Of: of, At: at, Days: days, Late: late}
}

// readExpiries returns the expiries in a process's status, measured by that process's clock.
func (p *Process) readExpiries(now time.Time) (out []End) {
	var v struct {
		Ends []End `json:"ends"`
	}
	if p.Status == nil || json.Unmarshal(p.Status, &v) != nil {
		return nil
	}
	for _, e := range v.Ends {
		out = append(out, newEnd(e.What, p.Name, e.At, now.Add(p.clockOffset)))
	}
	return out
}

// externalExpiries returns the expiries of the certificates that the data directory has issued to external servers.
func externalExpiries(p *province.Province, now time.Time) (out []End) {
	if p.Data == "" {
		return nil
	}
	l, err := province.At(p.Data)
	if err != nil {
		return nil
	}
	all, err := l.ExternalServers()
	if err != nil {
		return []End{{What: "issued.json", Of: l.CA(), Late: true, Error: err.Error()}}
	}
	for _, s := range all {
		if at, err := pki.Expiry(s.Files(l)); err == nil {
			out = append(out, newEnd("certificate", s.Name, at, now))
		} else if !os.IsNotExist(err) {
			out = append(out, End{What: "certificate", Of: s.Name, Late: true, Error: err.Error()})
		}
	}
	return out
}

// soonest keeps the earliest expiry of each kind, and all unknown expiries, sorted by date.
func soonest(all []End) []End {
	slices.SortFunc(all, func(a, b End) int { return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Of, b.Of)) })
	seen := map[string]bool{}
	return slices.DeleteFunc(all, func(e End) bool {
		if e.Error != "" {
			return false
		}
		isLater := seen[e.What]
		seen[e.What] = true
		return isLater
	})
}

// timeLeft formats the remaining time.
func (e End) timeLeft() string {
	switch {
	case e.Days < 0:
		return "over"
	case e.Days == 0:
		return "today"
	}
	return fmt.Sprintf("%d days", e.Days)
}

func expiryTable(out *term.Output, r Report) []string {
	var rows [][]string
	for _, e := range r.Ends {
		date, when := e.At.Format(time.DateOnly), e.timeLeft()
		if e.Error != "" {
			date, when = "unknown", "cannot be read"
		}
		if e.Late {
			when = out.Paint(term.Bad, when)
		}
		rows = append(rows, []string{e.What, date, when, e.Of})
	}
	return out.Lines([]string{"TO BE RENEWED", "ENDS", "LEFT", "FIRST AT"}, rows)
}

// expiryWarning returns the headline's warning about the first overdue renewal, or "".
func expiryWarning(out *term.Output, r Report) string {
	for _, e := range r.Ends {
		if !e.Late {
			continue
		}
		if e.Error != "" {
			return "; " + out.Paint(term.Bad, fmt.Sprintf("the %s of %s cannot be read (%s): restore the file or its permissions", e.What, e.Of, e.Error))
		}
		fix := "qianma renew"
		if e.What == pki.HTTPSCert {
			fix = "put a new one and its key into secrets/; with several hosts then qianma apply"
		}
		return "; " + out.Paint(term.Bad, fmt.Sprintf("the %s of %s should have been renewed (left: %s): %s", e.What, e.Of, e.timeLeft(), fix))
	}
	return ""
}
