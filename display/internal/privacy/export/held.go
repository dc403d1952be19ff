package export

import (
	"cmp"
	"encoding/binary"

	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/arrivals"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/outbreak/rounds"
	"qianma/display/internal/outbreak/vehicles"
	"qianma/display/internal/person/consent"
	"qianma/display/internal/person/sessions"
	"qianma/display/internal/restriction/measures"
	"qianma/display/internal/restriction/restrictions"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/stored"
	"qianma/display/internal/task/help"
	"qianma/display/rules"
	"qianma/display/vault"
)

// document is the state of building one Document.
type document struct {
	*gathering
	Document
	id     displaypb.Person
	shard  machine.Reader
	joined bool     // a join may be wrong, so who the person is stays masked
	erased int64    // records up to this time are erased
	acted  []about  // the tasks that the index has, also where what they were about is gone
	own    []string // the numbers and telephones of the person
}

func (g *gathering) open(p identity.Person, joined bool) *document {
	d := &document{gathering: g, id: displaypb.Person(p), shard: g.tx.Reader(displaypb.Person(p)), joined: joined}
	d.erased = retention.ErasedUntil(d.shard, p)
	d.Person, d.ErasedUntil = p.String(), rest.OptionalTime(d.erased)
	return d
}

// add appends an item that is dated at, unless the person's erasure covers that time.
func add[T any](d *document, to *[]T, at int64, one T) {
	if at > d.erased {
		*to = append(*to, one)
	}
}

// unseal decrypts personal details, and masks them under a linked document. It also adds the number and
// telephone to d.own, so that texts which contain them are not withheld.
func (d *document) unseal(p displaypb.Person, keyID string, sealed []byte) vault.Citizen {
	said, err := d.h.Unseal(p, keyID, sealed)
	d.markMissingIf(partDisplay, err != nil)
	d.own = append(d.own, said.Number, said.Phone)
	if d.joined {
		said.Name, said.Number, said.Phone = said.Masked(), identity.MaskNumber(said.Number), ""
	}
	return said
}

func contactOf(at int64, said vault.Citizen, division string) Contact {
	return Contact{At: rest.FormatTime(at), Name: said.Name, Phone: said.Phone, Division: division}
}

// addDisplayRecords adds display's records, except tasks and appeals.
func (d *document) addDisplayRecords() {
	s := d.tx.State(d.id)
	d.addIdentity(s)
	d.addRestrictions(s.Held, "")
	d.addRestrictions(s.Waiting, "list_not_in_force")
	d.addRestrictions(s.TakenOff, "taken_off")
	var others measures.Held
	others.Add(s.Extra)
	for at, f := range others.All() {
		d.addDecision(f, at, "")
	}
	d.addRecord()
	d.addExportedKinds()
	d.addAccess()
	d.addGrants()
	rounds.EachExcuse(d.shard, d.id, func(f *displaypb.RoundExcused) {
		add(d, &d.Excuses, f.At, Excuse{rest.FormatTime(f.At), f.Round.String(), f.Title, f.Source, f.Reason})
	})
	d.Travel = arrivals.Of(d.h.Core, peers.NewBook(d.h.Core), d.tx, !d.joined, identity.Person(d.id))
	d.Vehicles = vehicles.Of(d.h.Core, d.tx, identity.Person(d.id))
	help.Each(d.shard, d.id, func(id displaypb.ID, f *displaypb.HelpRequested) {
		said := d.unseal(d.id, f.KeyID, f.Sealed)
		add(d, &d.Help, f.At, Help{contactOf(f.At, said, f.Division), id.String(), f.Need, f.Urgent, said.Note})
		d.abouts = append(d.abouts, about{id, id.String()})
	})
}

func (d *document) addIdentity(s *rules.State) {
	d.Division = d.h.Residence(d.shard, s, d.id)
	if kind, keyID, sealed, ok := rules.DocumentOf(d.shard, d.id); ok {
		d.Kind, d.Number = kind, d.unseal(d.id, keyID, sealed).Number
	}
	rules.EachApplication(d.shard, d.id, func(f *displaypb.CitizenApplied, _ displaypb.ID) {
		add(d, &d.Applications, f.At, contactOf(f.At, d.unseal(d.id, f.KeyID, f.Sealed), f.Division))
	})
	core.EachContact(d.shard, d.id, func(f *displaypb.ContactListed) {
		add(d, &d.Contacts, f.At, contactOf(f.At, d.unseal(d.id, f.KeyID, f.Sealed), f.Source))
	})
	for _, j := range s.Joins {
		one := Join{Source: j.Source, Parted: j.Parted}
		if !j.Parted {
			one.Other = identity.Person(j.Other).String()
		}
		d.Joins = append(d.Joins, one)
	}
}

func (d *document) addRestrictions(all []rules.Held, state string) {
	for i := range all {
		h := &all[i]
		one := restrictions.AnswerWithTests(h, d.tested, d.snap.At)
		one.State = cmp.Or(state, one.State)
		if namesCase(h.Fact.Cause.String()) {
			d.noteCase(h.Fact.Evidence)
		}
		d.Restrictions = append(d.Restrictions, one)
		d.abouts = append(d.abouts, about{h.ID, one.ID}, about{h.Twin, one.ID})
	}
}

// addRecord adds the entries that a State leaves out once they are withdrawn.
func (d *document) addRecord() {
	const timeSize = 8 // the key of a declaration or guardian is a time, then the fact's id
	rec, lists := stored.RecordOf(d.shard, d.id), map[displaypb.ID]bool{}
	indexed := d.addIndexed(rec)
	for e, left, ok := rec.Next(); ok; e, left, ok = left.Next() {
		at := int64(binary.BigEndian.Uint64(e.Key))
		switch e.Tag {
		case stored.TagIll, stored.TagWell:
			if !indexed[displaypb.ID(e.Key[timeSize:])] {
				add(d, &d.Declarations, at, Declaration{
					At: rest.FormatTime(at), Symptoms: e.Value[0]&stored.FlagSymptoms != 0, Contact: e.Value[0]&stored.FlagContact != 0, Withdrawn: rec.Has(stored.TagWithdrawn, e.Key[timeSize:]),
				})
			}
		case stored.TagGuardian:
			add(d, &d.Guardians, at, Guardian{rest.FormatTime(at), identity.Person(e.Value).String(), rec.Has(stored.TagWithdrawn, e.Key[timeSize:])})
		case stored.TagMatched:
			if list := displaypb.ID(e.Value); !lists[list] {
				lists[list] = true
				d.addLeads(list)
			}
		}
	}
}

// addLeads adds the leads of a list that were matched to the person. It does not filter by d.erased: leads are
// stored by telephone number, so a lead from before an erasure may have been matched afterwards.
func (d *document) addLeads(list displaypb.ID) {
	for shard := range d.h.Proposer.Shards() {
		rules.EachLead(d.tx.Shard(shard), list, func(t *rules.Task) bool {
			if f := t.Lead; t.Match == d.id {
				said := d.unseal(f.Person, f.KeyID, f.Sealed)
				d.Leads = append(d.Leads, Contact{rest.FormatTime(f.At), said.Name, said.Phone, f.Division, said.Note})
				d.addActs(t, list.String())
			}
			return true
		})
	}
}

func (d *document) addAccess() {
	for _, f := range consent.Of(d.tx, identity.Person(d.id)) {
		if f.At > retention.ErasedUntil(d.tx.Reader(f.Person), f.Person) { // a ward may be erased
			add(d, &d.Consents, f.At, Consent{rest.FormatTime(f.At), identity.Person(f.Person).String(), f.Role, f.Holder, rest.OptionalTime(f.Until), f.By, f.Evidence, f.Ended})
		}
	}
	sessions.Each(d.shard, d.id, func(f displaypb.Body, spent bool) {
		switch f := f.(type) {
		case *displaypb.SlipIssued:
			add(d, &d.Slips, f.At, Slip{rest.FormatTime(f.At), f.Issuer, spent})
		case *displaypb.SessionOpened:
			add(d, &d.Sessions, f.At, Session{rest.FormatTime(f.At), rest.FormatTime(f.Until), f.Platform, f.Proof, spent})
		}
	})
}

func (d *document) addGrants() {
	if d.h.grants == nil {
		return
	}
	all, settled := d.h.grants.GrantsNaming(func(person string) bool { return person == d.Person })
	d.markMissingIf(partDisplay, !settled)
	for _, g := range all {
		add(d, &d.Grants, g.At.UnixMilli(), Grant{rest.FormatTime(g.At.UnixMilli()), g.Grant, !g.Live})
	}
}

func (d *document) addTasks() {
	read := map[displaypb.ID]bool{}
	for _, a := range append(d.abouts, d.acted...) {
		if !read[a.id] {
			read[a.id] = true
			d.addActs(rules.TaskOf(d.shard, a.id, d.id), a.name)
		}
	}
}

func (d *document) addActs(t *rules.Task, about string) {
	for _, x := range t.Acts {
		var said vault.Citizen
		if x.KeyID != "" {
			said = d.unseal(x.Person, x.KeyID, x.Sealed)
		}
		d.Tasks = append(d.Tasks, Act{rest.FormatTime(x.At), about, x.Act.String(), x.Operator, said.Note, x.Division})
	}
}
