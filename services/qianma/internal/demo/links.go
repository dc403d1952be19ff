package demo

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/internal/api/displayapi"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// link is a page as one kind of user opens it.
type link struct {
	title, hint string
	chinese     string // the hint on the Chinese front page
	showsFamily bool   // the phone opens with all of family, and not only its owner
	page        string
	as          access.Caller
	family      []*person // for a phone: its owner, followed by the other people whose codes it may show
}

// phoneLink returns the link to a family's phone. link.resolve later adds the code's colour to the title.
func phoneLink(hint, chinese string, family ...*person) link {
	number := family[0].document.Number
	return link{title: "phone", hint: hint + "; ID " + number, chinese: chinese + "；身份证号 " + number, page: "/", as: caller("demo-phone", access.Citizen, ""), family: family}
}

// allLinks returns the parts' links, phones first, followed by the links to pages that need no data.
func allLinks(w *week, parts []part) []link {
	var phones, others []link
	for _, p := range parts {
		if p.links == nil {
			continue
		}
		for _, l := range p.links(w) {
			if l.family != nil {
				phones = append(phones, l)
			} else {
				others = append(others, l)
			}
		}
	}
	return slices.Concat(phones, others, []link{
		{title: "gate", hint: "scan a phone's code, or type its ID", chinese: "扫手机上的码，或输入身份证号", page: "/gate", as: caller("demo-gate", access.Gate, guiyang)},
		{title: "ops", hint: "both carriers, side by side", chinese: "两个运营商机房的状态", page: "/ops", as: caller("demo-sre", access.SRE, "")},
	})
}

// printLinks prints all links, and adds them to the front page. Links to the same page use different
// displays, because a browser remembers only one user for each page of an address.
func printLinks(ctx context.Context, out *term.Output, s *session, parts []part, front *frontPage) error {
	var displays []string
	for _, carrier := range province.Carriers {
		displays = append(displays, s.base.Endpoints[carrier]["display"]...)
	}
	used := map[string]int{}
	passes := map[string]string{} // one for each user, however many pages they have
	out.Println("")
	for _, l := range allLinks(s.week, parts) {
		url := displays[used[l.page]%len(displays)] + l.page
		used[l.page]++
		if l.family != nil {
			if err := l.resolve(ctx, s); err != nil {
				return err
			}
			url += "?person=" + l.as.Persons[0]
		}
		if l.showsFamily {
			url += "&person=" + strings.Join(l.as.Persons[1:], "&person=")
		}
		holder := l.as.Principal + strings.Join(l.as.Persons, "")
		if passes[holder] == "" {
			pass, err := s.pass(l.as)
			if err != nil {
				return err
			}
			passes[holder] = pass
		}
		url += "#pass=" + passes[holder]
		if l.showsFamily {
			url += "&tails=" + l.tails()
		}
		out.Printf("%s: %s\n  %s\n", out.Paint(term.Bold, l.title), l.hint, url)
		front.Roles = append(front.Roles, role{l.title, l.hint, l.chinese, url})
	}
	return printSlip(ctx, out, s, displays[used["/"]%len(displays)])
}

// printSlip issues and prints a sign-in code. A code works only once, so every run issues a new code.
func printSlip(ctx context.Context, out *term.Output, s *session, origin string) error {
	at := s.sites[7]
	issued, err := displayapi.IssueSlip(displayapi.IssueSlipRequest{Document: at.people[0].document, Operator: nurse}).Do(ctx, s.as(at.booth()).Client)
	if err != nil {
		return fmt.Errorf("the demo's slip: %w", err)
	}
	out.Printf("%s: signs a phone in once; ID %s, slip %s\n  %s/#slip=%[3]s&person=%[5]s\n\n", out.Paint(term.Bold, "slip"), at.people[0].document.Number, issued.Slip, origin, issued.Person)
	return nil
}

// resolve gives a phone's link its people's pseudonyms and its colour.
func (l *link) resolve(ctx context.Context, s *session) error {
	for _, p := range l.family {
		pseudonym, err := s.pseudonym(ctx, p)
		if err != nil {
			return err
		}
		l.as.Persons = append(l.as.Persons, pseudonym)
	}
	codes, err := s.as(anyPhone).codes(ctx, l.family[0])
	if err == nil && !l.showsFamily {
		l.title = codes[0].Colour + " " + l.title
	}
	return err
}

// tails lists the last four characters of the family's documents.
func (l *link) tails() string {
	var tails []string
	for _, p := range l.family {
		tails = append(tails, p.document.Number[len(p.document.Number)-4:])
	}
	return strings.Join(tails, ",")
}
