package residence

import (
	"bytes"
	"cmp"
	"slices"

	"qianma/cluster/machine"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// IsEntry reports whether an application came from a household register.
func IsEntry(c *core.Core, a *displaypb.CitizenApplied) bool {
	return openDetails(c, a).Origin == vault.RegisterOrigin
}

// openDetails decrypts an application. The result is empty if the key has not arrived.
func openDetails(c *core.Core, a *displaypb.CitizenApplied) (details vault.Citizen) {
	if c.Vault != nil {
		details, _ = c.Vault.Open(a.Person, a.KeyID, a.Sealed)
	}
	return details
}

// EnteredBy returns the newest details that a county's or township's office has entered for a resident, by its
// register or by an application. An office above the counties has no residents of its own.
func EnteredBy(c *core.Core, r machine.Reader, p displaypb.Person, office string) (entered vault.Citizen) {
	if !core.NamesCounty(office) {
		return entered
	}
	rules.EachApplication(r, p, func(a *displaypb.CitizenApplied, _ displaypb.ID) {
		if !colour.Within(a.Division, office) {
			return
		}
		if details := openDetails(c, a); details.IsByOffice() {
			entered = vault.Citizen{Name: details.Name, Phone: details.Phone}
		}
	})
	return entered
}

// Sources holds the stored records of where a person lives. The zero value has none.
type Sources struct {
	applied    Home
	listed     Home
	listEnded  bool   // the restriction that came with listed is over
	registered []Home // the newest entry of each county, the newest first
}

// Of returns the sources of one document at the given time.
func Of(c *core.Core, r machine.Reader, state *rules.State, p displaypb.Person, at int64) Sources {
	return OfDoubting(c, r, state, p, at, "")
}

// OfDoubting is like Of, but ignores the homes in office's county that the county has written itself: in a list's row, a
// register or an officer's application. Callers use it to tell whether the office has restricted an outsider. An empty
// office ignores nothing.
func OfDoubting(c *core.Core, r machine.Reader, state *rules.State, p displaypb.Person, at int64, office string) (s Sources) {
	rules.EachApplication(r, p, func(a *displaypb.CitizenApplied, _ displaypb.ID) {
		isDoubted := inCountyOf(office, a.Division) && openDetails(c, a).IsByOffice()
		if a.At <= at && IsHome(c, a.Division) && !isDoubted {
			s.Add(c, a)
		}
	})
	if s.applied.Division != "" {
		return s
	}
	if row, division := newestListed(c, r, state, at, office); row != nil {
		end := min(row.End(), cmp.Or(row.ReleasedAt, Latest))
		s.listed, s.listEnded = Home{Division: division, Document: identity.Person(p)}, end <= min(at, c.Now())
	}
	return s
}

// inCountyOf reports whether a division lies in an office's county, or in its territory if that is larger.
func inCountyOf(office, division string) bool {
	return office != "" && colour.Within(division, core.County(office))
}

// newestListed returns the newest row with an address, among the restrictions that began by the given time.
func newestListed(c *core.Core, r machine.Reader, s *rules.State, at int64, doubted string) (newest *rules.Held, division string) {
	for i := range s.Held {
		h := &s.Held[i]
		isOlder := newest != nil && h.Fact.At <= newest.Fact.At
		if h.List == (displaypb.ID{}) || isOlder || at != Latest && core.Began(s, h) > at {
			continue
		}
		address := rules.RowDivision(r, h)
		isDoubted := inCountyOf(doubted, h.Fact.Source) && inCountyOf(doubted, address)
		if IsHome(c, address) && !isDoubted {
			newest, division = h, address
		}
	}
	return newest, division
}

// Read returns the sources of all of a person's documents at the given time. The result is the same for each
// linked document: the newest application counts, and the higher document id breaks a tie.
func Read(c *core.Core, read Reader, all Documents, at int64) (s Sources) {
	for document, state := range all {
		ofDocument := Of(c, read(displaypb.Person(document)), state, displaypb.Person(document), at)
		if compareAge(ofDocument.applied, s.applied) > 0 {
			s.applied = ofDocument.applied
		}
		if compareAge(ofDocument.listed, s.listed) > 0 {
			s.listed, s.listEnded = ofDocument.listed, ofDocument.listEnded
		}
		s.addEntries(ofDocument.registered...)
	}
	return s
}

func compareAge(a, b Home) int {
	return cmp.Or(cmp.Compare(a.Since, b.Since), bytes.Compare(a.Document[:], b.Document[:]))
}

// Add adds an application. A document's applications must be added from the oldest to the newest.
func (s *Sources) Add(c *core.Core, a *displaypb.CitizenApplied) {
	home := Home{Division: a.Division, Document: identity.Person(a.Person), Since: a.At}
	if IsEntry(c, a) {
		s.addEntries(home)
	} else {
		s.applied = home
	}
}

// AddLinked adds the sources of a linked document, whose application and list count only if s has neither.
func (s *Sources) AddLinked(linked Sources) {
	if !s.IsStated() && linked.IsStated() {
		s.applied, s.listed, s.listEnded = linked.applied, linked.listed, linked.listEnded
	}
	s.addEntries(linked.registered...)
}

func (s *Sources) addEntries(entries ...Home) {
	for _, entry := range entries {
		if i := s.entryIn(core.County(entry.Division)); i < 0 {
			s.registered = append(s.registered, entry)
		} else if compareAge(entry, s.registered[i]) >= 0 {
			s.registered[i] = entry
		}
	}
	slices.SortFunc(s.registered, func(a, b Home) int { return compareAge(b, a) })
}

// entryIn returns the index of the entry that lies in a division, or -1.
func (s Sources) entryIn(division string) int {
	return slices.IndexFunc(s.registered, func(entry Home) bool { return colour.Within(entry.Division, division) })
}

// IsStated reports whether the person or an office has said where the person lives.
func (s Sources) IsStated() bool {
	listCounts := s.listed.Division != "" && !(s.listEnded && len(s.registered) > 0)
	return s.applied.Division != "" || listCounts
}

// IsOnlyRegistered reports whether the person's home is known from registers alone, so that a swab can change it.
func (s Sources) IsOnlyRegistered() bool { return len(s.registered) > 0 && !s.IsStated() }

// IsRegisteredIn reports whether a register has the person in a division.
func (s Sources) IsRegisteredIn(division string) bool { return s.entryIn(division) >= 0 }

// Home returns the home by the rule in the package comment. metIn is the county or township where the person was met, or
// "".
func (s Sources) Home(metIn string) Home {
	switch {
	case s.applied.Division != "":
		return s.applied
	case s.IsStated():
		return s.entryOr(s.listed.Division, s.listed)
	case metIn != "":
		return s.entryOr(core.County(metIn), Home{Division: metIn})
	case len(s.registered) > 0:
		return s.registered[0]
	}
	return Home{}
}

// entryOr returns the entry that lies in a division, or else home.
func (s Sources) entryOr(division string, home Home) Home {
	if i := s.entryIn(division); i >= 0 {
		return s.registered[i]
	}
	return home
}

// Homes returns every stored home that Home can return, starting with Home(""). The caller must not change it.
func (s Sources) Homes() []Home {
	if s.IsStated() {
		return []Home{s.Home("")}
	}
	return s.registered
}

// Division returns the current home that one document has, or "".
func Division(c *core.Core, r machine.Reader, state *rules.State, p displaypb.Person) string {
	return Of(c, r, state, p, Latest).Home("").Division
}
