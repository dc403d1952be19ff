package upload

import (
	"cmp"
	"errors"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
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

// openSwabs opens a file of swabs. It passes the sender's own site to the reader, because a new ward may belong to it.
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
	if isLab := isResults && c.Tokens.Unit(access.Lab) != ""; isLab || c.Reading.Combined || c.ownSite() != "" {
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

// pairing finds the swab in the row of each result, in a file that holds both.
type pairing struct {
	numbering
	swabs *swabIndex
}

// pairing reads the swabs of a source's copy. It returns nil unless the file's results have swabs in their rows.
// The pairing is valid until w is removed.
func (c *Config) pairing(w *work, n numbering) (*pairing, error) {
	if c.swabReading == nil || !c.Reading.Combined {
		return nil, nil
	}
	f, err := c.openSwabs(w.source, *c.swabReading)
	if err != nil {
		return nil, c.withoutSwabs(n, err)
	}
	if w.swabs, _, err = w.createUnlinked("swabs"); err != nil {
		return nil, err
	}
	swabs, err := indexSwabs(f, w.swabs)
	if cause, isUnreadable := errors.AsType[unreadable](err); isUnreadable {
		return nil, c.withoutSwabs(n, cause.error)
	}
	if err != nil {
		return nil, err
	}
	return &pairing{n, swabs}, nil
}

// withoutSwabs returns nil if a file's results may be sent although its swabs cannot be read.
func (c *Config) withoutSwabs(n numbering, cause error) error {
	if c.ownSite() == "" && n.Numbers != profile.Own { // a lab's export may only repeat some columns of a booth's swabs
		return nil
	}
	return unreadable{errSwabsUnread(cause)}
}

func errSwabsUnread(cause error) error {
	return problem.Wrap(cause, "swabs_unread", "the results were not sent, because the swabs in their rows cannot be read",
		"confirm the columns with: qianma upload files FILE; if other sites have registered these tubes, use: qianma upload results FILE")
}

// pair attaches to a result the swab of its row. If the reader rejected that swab, pair rejects the result too, unless
// its specimen number is known to identify a single tube in the province. p may be nil.
func (p *pairing) pair(result *sheet.Row) (err error) {
	if p == nil || result.JSON == nil {
		return nil
	}
	swab, found := p.swabs.swabOf(result)
	sentByOthers := p.Numbers == profile.Shared || swab.omitted && p.Numbers != profile.Own
	switch {
	case swab.size > 0:
		result.Registration, err = p.swabs.registration(swab)
	case found && !sentByOthers, !found && p.Numbers == profile.Own && p.Site == "":
		holdBack(result, swabRejected(result.Number))
	}
	return err
}
