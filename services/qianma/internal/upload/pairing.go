package upload

import (
	"cmp"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/services/internal/sheet"
	"qianma/services/internal/sheet/profile"
)

var swabKind = sheet.Kinds["registrations"]

// ownSite returns the site of a sender that is enrolled both as a site and as a lab, or "".
func (c *Config) ownSite() string {
	siteTokens, _ := c.tokensFor(registrationsPath)
	if c.Tokens.Unit(access.Lab) == "" {
		return ""
	}
	return siteTokens.Unit(access.Booth)
}

// openSwabs opens a file of swabs, in which a new ward may be the sender's own site.
func (c *Config) openSwabs(path string, opt sheet.Options) (*sheet.File, error) {
	siteTokens, role := c.tokensFor(registrationsPath)
	opt.Unit = siteTokens.Unit(role)
	return sheet.Open(path, swabKind, opt)
}

// numbering returns how the file's specimen numbers are sent. The profile of its swabs overrides the file's own profile.
func (c *Config) numbering() (numbering, error) {
	isResults := c.Kind.Name == "results"
	if !isResults && c.Kind.Name != swabKind.Name {
		return numbering{}, nil
	}
	n := numbering{Numbers: c.Reading.Numbers()}
	if c.swabReading != nil {
		n.Numbers = cmp.Or(c.swabReading.Numbers(), n.Numbers)
	}
	if c.Reading.Combined || c.ownSite() != "" {
		n.Numbers = cmp.Or(n.Numbers, numbersUnknown)
	}
	if isResults {
		n.Site = c.ownSite()
	}
	if isResults && n.Numbers == profile.Own && n.Site == "" && !c.Reading.Combined {
		return n, problem.New("site_needed", "the profile says that the specimen numbers are your site's own, and this upload knows no site; nothing was sent",
			"enrol this computer as the site too, or upload swabs and results from one file with: qianma upload files")
	}
	return n, nil
}

// pairing finds the swab in the row of each result, in a file that holds both. It keeps the file's swabs in memory.
type pairing struct {
	numbering
	byLine map[int][]fileSwab
	byTube map[string]fileSwab // the first swab of each tube, for results that stand on lines of their own
}

// fileSwab is a row of the file, read as a swab.
type fileSwab struct {
	number       int
	sheet, tube  string
	registration []byte // nil: the row is rejected or omitted
	omitted      bool
}

// pairing reads the swabs of the file at path. It returns nil unless the file's results have swabs in their rows.
func (c *Config) pairing(path string, n numbering) (*pairing, error) {
	if c.swabReading == nil || !c.Reading.Combined {
		return nil, nil
	}
	p := &pairing{numbering: n, byLine: map[int][]fileSwab{}, byTube: map[string]fileSwab{}}
	f, err := c.openSwabs(path, *c.swabReading)
	if err == nil {
		err = f.Each(p.add)
	}
	if err == nil {
		return p, nil
	}
	if c.ownSite() == "" && n.Numbers != profile.Own { // a lab's export may only repeat some columns of a booth's swabs
		return nil, nil
	}
	return nil, errSwabsUnread(err)
}

func errSwabsUnread(cause error) error {
	return problem.Wrap(cause, "swabs_unread", "the results were not sent, because the swabs in their rows cannot be read",
		"confirm the columns with: qianma upload files FILE; if other sites have registered these tubes, use: qianma upload results FILE")
}

func (p *pairing) add(row sheet.Row) error {
	swab := fileSwab{number: row.Number, sheet: row.Sheet, tube: tubeOf(row.JSON), registration: row.JSON, omitted: row.Reject != nil && row.Reject.Omitted}
	p.byLine[row.Line] = append(p.byLine[row.Line], swab)
	if _, seen := p.byTube[swab.tube]; !seen && swab.registration != nil {
		p.byTube[swab.tube] = swab
	}
	return nil
}

// pair gives a result the swab of its row. If the reader has refused that swab, the result is held back, unless its
// number is known to name one tube in the province. p may be nil.
func (p *pairing) pair(result *sheet.Row) {
	if p == nil || result.JSON == nil {
		return
	}
	swab, found := p.swabOf(result)
	sentByOthers := p.Numbers == profile.Shared || swab.omitted && p.Numbers != profile.Own
	switch {
	case swab.registration != nil:
		result.Registration = swab.registration
	case found && !sentByOthers, !found && p.Numbers == profile.Own && p.Site == "":
		result.RejectWith(swabRejected(result.Number))
	}
}

func (p *pairing) swabOf(result *sheet.Row) (_ fileSwab, found bool) {
	tube, onLine := tubeOf(result.JSON), p.byLine[result.Line]
	isOfRow := func(s fileSwab) bool {
		sameSheet := s.sheet == result.Sheet || s.sheet == "" || result.Sheet == ""
		return sameSheet && (s.tube == tube || s.registration == nil)
	}
	if len(onLine) > 0 { // JSON may have all its rows on one line
		if i := result.Number - onLine[0].number; i >= 0 && i < len(onLine) && isOfRow(onLine[i]) {
			return onLine[i], true
		}
	}
	if i := slices.IndexFunc(onLine, isOfRow); i >= 0 {
		return onLine[i], true
	}
	swab, found := p.byTube[tube]
	return swab, found
}
