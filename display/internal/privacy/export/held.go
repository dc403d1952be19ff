package export

import (
	"cmp"
	"encoding/binary"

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
	"qianma/display/internal/service/disclosure"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/stored"
	"qianma/display/internal/task/help"
	"qianma/display/rules"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// document is the state of building one Document.
type document struct {
	*builder
	Document
	id      displaypb.Person
	shard   machine.Reader
	joined  bool          // a linked document: the link may be wrong, so personal details are masked
	erased  int64         // records up to this time are erased
	actedOn []taskSubject // the subjects of the indexed tasks, even if the subject has been deleted
	own     []string      // the numbers and telephones of the person
}

func (g *builder) open(p identity.Person, joined bool) *document {
	d := &document{builder: g, id: displaypb.Person(p), shard: g.tx.Reader(displaypb.Person(p)), joined: joined}
	d.erased = retention.ErasedUntil(d.shard, p)
	d.Person, d.ErasedUntil = p.String(), rest.OptionalTime(d.erased)
	return d
}

// add appends an item that is dated at, unless the person's erasure covers that time.
func add[T any](d *document, to *[]T, at int64, item T) {
	if at > d.erased {
		*to = append(*to, item)
	}
}

// addHistory is like add, but omits an item from a time that the caller may not see. No colour depends on such items.
func addHistory[T any](d *document, to *[]T, at int64, item T) {
	if d.maySeeHistoryAt(at) {
		add(d, to, at, item)
	}
}

// maySeeHistoryAt reports whether the caller may see the person's history at a time.
func (g *builder) maySeeHistoryAt(at int64) bool { return at >= g.asPerson.From() }

// unseal decrypts personal details. They may enter the export only through show or showSent.
func (d *document) unseal(p displaypb.Person, keyID string, sealed []byte) vault.Citizen {
	details, err := d.h.Unseal(p, keyID, sealed)
	d.markMissingIf(partDisplay, err != nil)
	return details
}

// showSent is like show, for details that the caller may have sent themselves.
func (d *document) showSent(sentAt int64, details vault.Citizen) vault.Citizen {
	return d.show(d.purpose().ForSent(sentAt, details), details)
}

// show returns details as the caller may see them. Texts that repeat a disclosed number or telephone are not
// withheld, and texts that repeat a masked name are.
func (d *document) show(why disclosure.Own, details vault.Citizen) vault.Citizen {
	shown := d.response.Disclose(why, identity.Person(d.id), details)
	d.own = append(d.own, shown.Number, shown.Phone)
	if shown != details && !d.joined {
		d.cases = append(d.cases, details.Name)
	}
	return shown
}

// purpose returns the caller's right to see details. Under a linked document it is the zero value, which masks them.
func (d *document) purpose() disclosure.Own {
	if d.joined {
		return disclosure.Own{}
	}
	return d.asPerson
}

func contactOf(at int64, details vault.Citizen, division string) Contact {
	return Contact{At: rest.FormatTime(at), Name: details.Name, Phone: details.Phone, Division: division}
}

// addDisplayRecords adds display's records, except tasks and appeals.
func (d *document) addDisplayRecords() {
	s := d.tx.State(d.id)
	d.addIdentity(s)
	d.addRestrictions(s.Held, "")
	d.addRestrictions(s.Waiting, "list_not_in_force")
	d.addRestrictions(s.TakenOff, "taken_off")
	var otherDiseases measures.Held
	otherDiseases.Add(s.Extra)
	for at, f := range otherDiseases.All() {
		d.addDecision(f, at, "")
	}
	d.addRecord()
	d.addExportedKinds()
	d.addAccess()
	d.addGrants()
	rounds.EachExcuse(d.shard, d.id, func(f *displaypb.RoundExcused) {
		addHistory(d, &d.Excuses, f.At, Excuse{rest.FormatTime(f.At), f.Round.String(), f.Title, f.Source, f.Reason})
	})
	d.Travel = arrivals.Of(d.h.Core, peers.NewBook(d.h.Core), d.tx, arrivals.Reader{From: d.asPerson.From(), Sender: d.sender, Disclose: d.showSent}, identity.Person(d.id))
	d.Vehicles = vehicles.Of(d.h.Core, d.tx, identity.Person(d.id), d.asPerson.From())
	help.Each(d.shard, d.id, func(id displaypb.ID, f *displaypb.HelpRequested) {
		details := d.showSent(f.At, d.unseal(d.id, f.KeyID, f.Sealed))
		addHistory(d, &d.Help, f.At, Help{contactOf(f.At, details, f.Division), id.String(), f.Need, f.Urgent, details.Note})
		d.subjects = append(d.subjects, taskSubject{id, id.String()})
	})
}

// addIdentity adds the document's number, home, applications, listed contact details and links.
func (d *document) addIdentity(s *rules.State) {
	d.Division = residence.Division(d.h.Core, d.shard, s, d.id)
	if kind, keyID, sealed, ok := rules.DocumentOf(d.shard, d.id); ok {
		var storedAt int64 // without an application, the number counts as older than every session
		if application, _, applied := rules.Citizen(d.shard, d.id); applied {
			storedAt = application.At
		}
		d.Kind, d.Number = kind, d.showSent(storedAt, d.unseal(d.id, keyID, sealed)).Number
	}
	rules.EachApplication(d.shard, d.id, func(f *displaypb.CitizenApplied, _ displaypb.ID) {
		add(d, &d.Applications, f.At, contactOf(f.At, d.showSent(f.At, d.unseal(d.id, f.KeyID, f.Sealed)), f.Division))
	})
	core.EachContact(d.shard, d.id, func(f *displaypb.ContactListed) {
		addHistory(d, &d.Contacts, f.At, contactOf(f.At, d.show(d.purpose(), d.unseal(d.id, f.KeyID, f.Sealed)), f.Source))
	})
	for _, j := range s.Joins {
		link := Join{Source: j.Source, Parted: j.Parted}
		if !j.Parted {
			link.Other = identity.Person(j.Other).String()
		}
		d.Joins = append(d.Joins, link)
	}
}

func (d *document) addRestrictions(all []rules.Held, state string) {
	for i := range all {
		h := &all[i]
		answer := restrictions.AnswerWithTests(h, d.tested, d.snap.At)
		answer.State = cmp.Or(state, answer.State)
		if namesCase(h.Fact.Cause.String()) {
			d.noteCase(h.Fact.Evidence)
		}
		if answer, isShown := answer.ShownFrom(d.asPerson.From(), h); isShown {
			d.Restrictions = append(d.Restrictions, answer)
		}
		d.subjects = append(d.subjects, taskSubject{h.ID, answer.ID}, taskSubject{h.Twin, answer.ID})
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
				addHistory(d, &d.Declarations, at, Declaration{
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
			if f := t.Lead; t.Match == d.id && d.maySeeHistoryAt(f.At) {
				details := d.show(d.purpose(), d.unseal(f.Person, f.KeyID, f.Sealed))
				d.Leads = append(d.Leads, Contact{rest.FormatTime(f.At), details.Name, details.Phone, f.Division, details.Note})
				d.addActs(t, list.String())
			}
			return true
		})
	}
}

// addAccess adds consents, sign-in codes and sessions.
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

// addTasks adds the officers' actions on each task. Call it after d.subjects is complete.
func (d *document) addTasks() {
	seen := map[displaypb.ID]bool{}
	for _, subject := range append(d.subjects, d.actedOn...) {
		if !seen[subject.id] {
			seen[subject.id] = true
			d.addActs(rules.TaskOf(d.shard, subject.id, d.id), subject.name)
		}
	}
}

func (d *document) addActs(t *rules.Task, subject string) {
	for _, act := range t.Acts {
		if !d.maySeeHistoryAt(act.At) {
			continue
		}
		var details vault.Citizen
		if act.KeyID != "" {
			details = d.show(d.purpose(), d.unseal(act.Person, act.KeyID, act.Sealed))
		}
		d.Tasks = append(d.Tasks, Act{rest.FormatTime(act.At), subject, act.Act.String(), act.Operator, details.Note, act.Division})
	}
}
