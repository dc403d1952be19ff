package report

import (
	"fmt"
	"strings"

	"qianma/loadtest/cost"
)

// PartyCPU is the CPU time of each party, in µs for an operation, idle use included.
type PartyCPU struct {
	Servers   float64 `json:"servers"`
	Proxy     float64 `json:"proxy"`
	Generator float64 `json:"generator"`
}

// String leaves out a party that was not metered.
func (p PartyCPU) String() string {
	var parts []string
	add := func(name string, us float64) {
		if us > 0 {
			parts = append(parts, fmt.Sprintf("%s %s µs", name, number(us)))
		}
	}
	add("servers", p.Servers)
	add("proxy", p.Proxy)
	add("generator", p.Generator)
	return strings.Join(parts, ", ")
}

func (r *Result) partyCPU() (p PartyCPU) {
	for _, u := range r.Roles {
		us := max(0, r.CPUOf(u))
		switch u.Role {
		case cost.Generator:
			p.Generator += us
		case cost.Proxy:
			p.Proxy += us
		default:
			p.Servers += us
		}
	}
	return p
}

// pagesText says what the pages of a run sent, and what that cost.
func (r *Result) pagesText(b *strings.Builder) {
	if len(r.Requests) == 0 {
		return
	}
	var routes []string
	for _, route := range sorted(r.Requests) {
		routes = append(routes, count(r.Requests[route])+" "+route)
	}
	fmt.Fprintf(b, "the pages sent %s\n", strings.Join(routes, ", "))
	if u := r.Main().Units; u.Held > 0 {
		fmt.Fprintf(b, "the pages held back %s of %s %s\n", count(u.Held), count(u.Asked), r.Unit)
	}
	if r.Acked > 0 {
		fmt.Fprintf(b, "CPU for each of %s %s: %s\n", count(r.Acked), r.Unit, r.PartyCPU)
	}
	if t := r.Main().Kinds["display"]; t != nil && t.Codes["pass_revoked"] > 0 {
		fmt.Fprintf(b, "some phones have no session: run qianma load signin --people %s first, with the same seed\n", setting(r, "people"))
	}
}
