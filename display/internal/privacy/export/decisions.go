package export

import (
	"cmp"
	"maps"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/person/citizens"
	"qianma/display/internal/privacy/datapolicy"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/index"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// addIndexed adds the facts in the index by person, and returns their ids. The person's record has only the
// effect of these facts, without their details.
func (d *document) addIndexed(rec stored.Record) map[displaypb.ID]bool {
	added := map[displaypb.ID]bool{}
	for shard := range d.h.Proposer.Shards() {
		index.Each(d.tx.Shard(shard), d.id, func(id displaypb.ID, at int64, body displaypb.Body) {
			if added[id] { // a join lies in two shards
				return
			}
			added[id] = true
			switch f := body.(type) {
			case *displaypb.Declared:
				d.addDeclaration(f, at, rec, id)
			case *displaypb.FollowedUp:
				d.actedOn = append(d.actedOn, taskSubject{f.About, f.About.String()})
			case *displaypb.GuardianBound:
				d.Wards = append(d.Wards, Ward{rest.FormatTime(at)})
			default:
				d.addDecision(f, at, "")
			}
		})
	}
	return added
}

func (d *document) addDeclaration(f *displaypb.Declared, at int64, rec stored.Record, id displaypb.ID) {
	if !d.maySeeHistoryAt(at) {
		return
	}
	d.Declarations = append(d.Declarations, Declaration{
		At:          rest.FormatTime(at),
		Symptoms:    f.Symptoms != 0 || f.Temperature >= displaypb.FeverFrom,
		Contact:     f.Contact,
		Which:       citizens.SymptomNames(f.Symptoms),
		Temperature: float64(f.Temperature) / 10,
		Withdrawn:   rec.Has(stored.TagWithdrawn, id[:]),
	})
}

// addExportedKinds adds the facts of every kind that declares an Export.
func (d *document) addExportedKinds() {
	byNumber := func(a, b *kinds.Kind) int { return cmp.Compare(a.Number, b.Number) }
	for _, kind := range slices.SortedFunc(d.h.Kinds.All(), byNumber) {
		facts, _ := kind.Export(d.shard, d.id)
		for _, f := range facts {
			d.addDecision(f, kinds.LifetimeOf(f).At, "")
		}
	}
}

// addOrdersAndProposals adds the preservation orders in force, and the rows of waiting proposals, that name the person.
func (d *document) addOrdersAndProposals(waiting map[string][]displaypb.Body) {
	for _, o := range datapolicy.OrdersInForce(d.tx.Shard(rules.RuleSetShard), d.snap.At) {
		d.addDecision(o.PreservationOrdered, o.At, "")
	}
	for _, id := range slices.Sorted(maps.Keys(waiting)) {
		for _, f := range waiting[id] {
			d.addDecision(f, 0, id)
		}
	}
}

// addDecision adds a fact if it is about the person.
func (d *document) addDecision(f displaypb.Body, at int64, proposal string) {
	k, ok := d.h.Kinds.Lookup(uint8(f.Kind()))
	if !ok {
		return
	}
	s := k.Summarize(f)
	if !slices.Contains(s.People(), identity.Person(d.id)) {
		return
	}
	mayNameCase := namesCase(s.Reason) || s.Kind == "measure" // any cause of a disease may be a contact
	if mayNameCase {
		d.noteCase(s.Evidence)
	}
	if !d.maySeeHistoryAt(at) {
		return
	}
	s.Person, s.Other = "", "" // the other document of a join may be a stranger's
	d.Decisions = append(d.Decisions, Decision{s, rest.OptionalTime(at), proposal})
}
