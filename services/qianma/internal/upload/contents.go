package upload

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
	"qianma/services/qianma/internal/cli/locale"
	"qianma/services/qianma/internal/cli/reading"
)

// senderKinds returns the kinds that can be detected from a file's columns. Swabs come before their results.
func senderKinds() []sheet.Kind {
	return []sheet.Kind{sheet.Kinds["doses"], sheet.Kinds["registrations"], sheet.Kinds["results"]}
}

// contents is what a file holds: one kind, or swabs and their results.
type contents struct {
	kinds []sheet.Kind
	note  string // names a kind that the file also seems to hold, but that is not sent
	// incomplete means that the sender probably intended to send the kind in note, so somebody must look at the file.
	incomplete bool

	joint *jointRejects // shared by the uploads of both kinds
}

// config returns the configuration for uploading one of the kinds.
func (c *contents) config(cfg Config, kind sheet.Kind, find func(string) []Carrier) Config {
	cfg.Kind, cfg.Carriers = kind, find(kind.Subsystem)
	if cfg.Reading.Combined = len(c.kinds) > 1; cfg.Reading.Combined {
		c.joint = cmp.Or(c.joint, new(jointRejects))
		cfg.joint = c.joint
	}
	return cfg
}

func (c contents) title(file string, kind sheet.Kind) string {
	if len(c.kinds) == 1 {
		return file
	}
	return fmt.Sprintf("%s (%s)", file, locale.Text(kind.Name))
}

// label adds the kind and the note to the report on one part of the file. r may be nil.
func (c contents) label(r *Report, kind sheet.Kind) *Report {
	if r == nil {
		return nil
	}
	r.File = c.title(r.File, kind)
	if c.note != "" {
		r.Notes = append(r.Notes, c.note)
	}
	return r
}

// candidate is a kind that a file may hold.
type candidate struct {
	kind    sheet.Kind
	refusal error // why the file cannot be read as this kind; nil if it can
	likely  bool  // the headers or a profile suggest this kind, so the sender's answers may resolve the refusal
}

func candidateFor(path string, kind sheet.Kind, opt sheet.Options, profiles []*profile.Profile) candidate {
	opt = reading.WithProfile(path, kind, opt, profiles)
	f, likely, err := sheet.Probe(path, kind, opt)
	if err == nil {
		err = checkKind(f, kind)
	}
	c := candidate{kind: kind, refusal: err, likely: likely}
	if c.mismatchesProfile() { // a file that only lacks columns may be one half of a layout with both kinds
		change := opt.Profile.Mismatch
		oneColumnRenamed := len(change.Missing) == 1 && len(change.Added) > 0
		c.likely = c.likely || oneColumnRenamed
	}
	return c
}

func (c candidate) mismatchesProfile() bool { return problem.Is(c.refusal, profile.CodeMismatch) }

// detect finds which kinds a file holds. If canAsk is set, it includes kinds that need the sender's answers first.
func detect(path string, cfg *Config, profiles []*profile.Profile, canAsk bool) (found contents, _ error) {
	if cfg.sendsOnlyRegisters() {
		return contents{kinds: []sheet.Kind{sheet.Residents}}, nil
	}
	var all, plausible []candidate
	for _, kind := range senderKinds() {
		c := candidateFor(path, kind, cfg.Reading, profiles)
		if all = append(all, c); c.refusal == nil || c.likely {
			plausible = append(plausible, c)
		}
	}
	for _, c := range plausible {
		switch name := locale.Text(c.kind.Name); {
		case len(plausible) > 1 && !cfg.maySend(c.kind):
			found.note = locale.Sprintf("the file also seems to hold %s, which were not sent: this computer is not enrolled for them", name)
			found.incomplete = found.incomplete || c.kind.Tested()
		case c.refusal == nil, canAsk:
			found.kinds = append(found.kinds, c.kind)
		case c.mismatchesProfile():
			return contents{}, c.refusal
		case c.kind.Name == swabKind.Name && cfg.ownSite() != "" && lacksProfile(path, plausible, cfg, profiles):
			return contents{}, errSwabsUnread(c.refusal)
		default:
			found.note = locale.Sprintf("the file also seems to hold %s, which were not sent; confirm their columns with: qianma upload files FILE", name)
			siteTokens, _ := cfg.tokensFor(registrationsPath) // many labs' exports repeat swabs that a booth has registered
			found.incomplete = found.incomplete || c.kind.Tested() || len(siteTokens) > 0
		}
	}
	switch {
	case len(found.kinds) == 0:
		return lastResort(all, cfg, canAsk)
	case len(found.kinds) > 1 && found.kinds[0].Name == "doses":
		return contents{}, errors.New("it is not clear what it holds; say it with --kind")
	}
	return found, nil
}

// lacksProfile reports whether the file has results whose layout the sender has never confirmed. A sender who has
// confirmed only the results of a layout means to send them without swabs.
func lacksProfile(path string, plausible []candidate, cfg *Config, profiles []*profile.Profile) bool {
	return slices.ContainsFunc(plausible, func(c candidate) bool {
		return c.kind.Tested() && reading.WithProfile(path, c.kind, cfg.Reading, profiles).Profile == nil
	})
}

// sendsOnlyRegisters reports whether the sender is an office, and neither a site nor a lab.
func (c *Config) sendsOnlyRegisters() bool {
	return c.maySend(sheet.Residents) && !slices.ContainsFunc(senderKinds(), c.maySend)
}

func (c *Config) maySend(kind sheet.Kind) bool {
	tokens, role := c.tokensFor(kind.Path)
	return !tokens.Lack(role)
}

// lastResort handles a file that cannot be read as any kind. It chooses the kind of a profile that nearly matches, or
// the only kind that the sender may upload.
func lastResort(all []candidate, cfg *Config, canAsk bool) (contents, error) {
	allowed := slices.DeleteFunc(slices.Clone(all), func(c candidate) bool { return !cfg.maySend(c.kind) })
	for _, c := range allowed {
		switch {
		case !c.mismatchesProfile() && len(allowed) > 1:
		case canAsk:
			return contents{kinds: []sheet.Kind{c.kind}}, nil
		default:
			return contents{}, c.refusal
		}
	}
	var reasons []error
	sameReason := true
	for _, c := range all {
		if c.likely && locale.IsChinese() {
			return contents{}, c.refusal // the other kinds' reasons have no translation
		}
		sameReason = sameReason && fmt.Sprint(c.refusal) == fmt.Sprint(all[0].refusal)
		reasons = append(reasons, fmt.Errorf("as %s: %v", c.kind.Name, c.refusal))
	}
	if sameReason {
		return contents{}, unreadable{all[0].refusal}
	}
	return contents{}, errors.Join(ErrKindUnknown, errors.Join(reasons...))
}

// ErrKindUnknown means that a file's headers do not show what it holds.
var ErrKindUnknown = errors.New("it holds neither registrations nor results nor doses")

// contentsOf returns the command's kind, or what the file's columns say.
func (c *fileCommand) contentsOf(cfg *Config, source Source) (contents, error) {
	if c.kind.Name != "" {
		return contents{kinds: []sheet.Kind{c.kind}}, nil
	}
	if !isRegular(source.Path) {
		return contents{}, problem.New(problem.Invalid, "a pipe can be read only once, so its kind cannot be detected", "use the command registrations, results or doses")
	}
	copied, err := copyToTemp(source)
	if err != nil {
		return contents{}, err
	}
	defer copied.remove()
	profiles, _ := c.Layout.All() // settling the layout reports the error
	found := contents{kinds: []sheet.Kind{swabKind, sheet.Kinds["results"]}}
	if !c.Both {
		if found, err = detect(copied.source, cfg, profiles, true); err != nil {
			return contents{}, err
		}
	}
	if c.answers, err = c.Layout.AnswersByKind(copied.source, found.kinds, cfg.Reading); err != nil {
		return contents{}, err
	}
	return found, nil
}

// distinctiveFields has, for each kind, a field that no other kind has.
var distinctiveFields = map[string]string{"registrations": "pool", "results": "outcome", "doses": "product"}

// checkKind returns an error if a file cannot be of the given kind. A JSON file is checked by its first row.
func checkKind(f *sheet.File, kind sheet.Kind) error {
	errStop := errors.New("enough")
	var mismatch error
	err := f.Each(func(r sheet.Row) error {
		if f.Summary().Header == nil && !slices.ContainsFunc(fieldsOf(&r), func(f field) bool { return f.name == distinctiveFields[kind.Name] }) {
			mismatch = fmt.Errorf("its first row has no %s", distinctiveFields[kind.Name])
		}
		return errStop
	})
	if errors.Is(err, errStop) {
		err = nil
	}
	return errors.Join(err, mismatch)
}
