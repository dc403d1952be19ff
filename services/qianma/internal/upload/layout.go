package upload

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
	"qianma/services/qianma/internal/cli/locale"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/cli/term"
)

// settle completes the reading options with the profile that matches the layout of the copied file.
func (c *Config) settle(w *work) error {
	if c.settleLayout == nil {
		return nil
	}
	return c.settleLayout(c, w.source)
}

// swabProfileOf returns options with the profile that matches a file of results when the file is read as swabs. It
// returns nil for any other kind of file.
func swabProfileOf(path string, cfg *Config, profiles []*profile.Profile) *sheet.Options {
	if cfg.Kind.Name != "results" {
		return nil
	}
	return &sheet.Options{Profile: sheet.FindProfile(path, swabKind, sheet.Options{}, profiles)}
}

// hasProfiles is false for lists: they are made by hand, differ each time, and have a second approver.
func (c *fileCommand) hasProfiles() bool { return c.kind.Path != sheet.Restrictions.Path }

func (c *fileCommand) settleLayout(ctx context.Context, out *term.Output, cfg *Config, source Source, path string) (sheet.Options, error) {
	if !c.hasProfiles() {
		return cfg.Reading, nil
	}
	layout := c.Layout
	if c.answers != nil {
		layout.Answer = c.answers[cfg.Kind.Name]
	}
	tokens, role := cfg.tokensFor(cfg.Kind.Path)
	layout.NoQuestions = layout.NoQuestions || source.Path == "-"
	return layout.Settle(ctx, out, reading.File{Path: path, Kind: cfg.Kind, Options: cfg.Reading, Unit: tokens.Unit(role), Columns: c.Reading.Columns, Check: c.Check})
}

// mayNeedAnswers reports whether a confirmed profile could make the refused file, or its refused rows, readable.
func mayNeedAnswers(r *Report, err error) bool {
	if r == nil {
		return sheet.IsOfHeader(err)
	}
	return slices.ContainsFunc(r.Groups, func(g Group) bool {
		return g.Code == "row_in_doubt" || g.Code == "unknown_vaccine" || g.Code == "unknown_test"
	})
}

// followProfile reloads the stored HL7 profile, which may have been confirmed since the listener started.
func (l *listener) followProfile(store *reading.Store) error {
	all, err := store.All()
	if err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	stored := l.messages.FindProfile(all)
	if stored.String() == l.cfg.Reading.Profile.String() {
		return nil
	}
	before := l.cfg.Reading.Profile
	l.cfg.Reading.Profile = stored
	if err = l.resetParser(l.tests); err != nil {
		l.cfg.Reading.Profile = before
		return errors.Join(err, l.resetParser(l.tests))
	}
	l.logProfile(store)
	return nil
}

// numbering returns how the listener's specimen numbers are sent. flag overrides the profile.
func (l *listener) numbering(flag string) numbering {
	l.mu.Lock()
	defer l.mu.Unlock()
	return numbering{Numbers: cmp.Or(flag, l.cfg.Reading.Numbers()), Site: cmp.Or(l.site, l.cfg.ownSite())}
}

// logProfile logs which profile messages are read with.
func (l *listener) logProfile(store *reading.Store) {
	if p := l.cfg.Reading.Profile; p != nil {
		l.log.say(locale.Sprintf("messages are read with the profile %s", cmp.Or(p.Name, p.Kind)))
	} else {
		l.log.say(locale.Sprintf("messages are read without a profile: there is none for HL7 in %s", store.Dir()))
	}
}
