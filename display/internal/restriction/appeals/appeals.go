package appeals

import (
	"bytes"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// versionDetails is the version of the rules from which an appeal says what it is against.
const versionDetails = 6

// maxAppealedItems limits the restrictions, tests, links and measures in one appeal, each separately. It is
// half of the ids that a release can hold, because a release also names its restrictions' references.
const maxAppealedItems = rules.MaxNamed / 2

// Kinds declares the fact that holds an appeal's details. Package rules declares appeals and their answers.
var Kinds = []*kinds.Kind{kinds.Declare(kinds.Of[*displaypb.AppealDetailed]{
	Since: versionDetails, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Measures,
	Lifetime: func(f *displaypb.AppealDetailed) kinds.Lifetime { return kinds.From(f.At) },
	Judge:    validateDetail,
	Fold: func(c kinds.Change, f *displaypb.AppealDetailed) {
		key := stored.AppealDetailKey(f.Person, f.Appeal)
		if existing, ok := c.Tx.Get(key); !ok || bytes.Compare(c.Fact, existing) < 0 {
			c.Tx.Set(key, c.Fact)
		}
	},
})}

func validateDetail(c *kinds.Command, f *displaypb.AppealDetailed) (machine.Status, string) {
	if _, exists := c.Get(stored.AppealDetailKey(f.Person, f.Appeal)); exists {
		return machine.Duplicate, ""
	}
	if most := max(len(f.Restrictions), len(f.Tests), len(f.Joins), len(f.Measures)); most == 0 || most > maxAppealedItems {
		return machine.Rejected, rules.CodeNoNames
	}
	if rules.AppealOf(c.Reader, f.Person, f.Appeal) == nil {
		return machine.Rejected, rules.CodeAppealUnknown
	}
	return machine.Accepted, ""
}

// Appeal is a stored appeal, with the list of items that it is against.
type Appeal struct {
	*rules.Appeal
	detail *displaypb.AppealDetailed // nil if the appeal was filed before versionDetails
}

// Each calls fn with each appeal of a document, until fn returns false. The zero document selects all
// appeals in the shard.
func Each(r machine.Reader, document displaypb.Person, fn func(Appeal) bool) {
	rules.EachAppeal(r, document, func(x *rules.Appeal) bool {
		return fn(Appeal{x, stored.AppealDetail(r, x.Fact.Person, x.ID)})
	})
}

// ofPerson returns the appeals of all of a person's linked documents.
func ofPerson(snap *office.Snapshot, p identity.Person) (all []Appeal, err error) {
	for _, document := range snap.Documents(p) {
		v, err := snap.ViewOf(document)
		if err != nil {
			return nil, err
		}
		Each(v, displaypb.Person(document), func(a Appeal) bool {
			all = append(all, a)
			return true
		})
	}
	return all, nil
}

func (a Appeal) person() identity.Person { return identity.Person(a.Fact.Person) }

func (a Appeal) urgent() bool { return a.detail != nil && a.detail.Urgent }

// Due returns the deadline for answering an open appeal, in Unix ms.
func (a Appeal) Due() int64 {
	const countyDigits = 6
	allowed := 48 * time.Hour
	if a.urgent() {
		allowed = time.Hour
	} else if len(a.Division) > countyDigits { // a township or a village
		allowed = 24 * time.Hour
	}
	return a.Since + allowed.Milliseconds()
}

// against returns what was appealed. An old appeal has no stored details: it covers the restriction that
// it names, or else all restrictions that were in force when it was filed.
func (a Appeal) against(snap *office.Snapshot) (*displaypb.AppealDetailed, error) {
	if a.detail != nil {
		return a.detail, nil
	}
	if a.Fact.Restriction != (displaypb.ID{}) {
		return &displaypb.AppealDetailed{Restrictions: []displaypb.ID{a.Fact.Restriction}}, nil
	}
	v, err := snap.ViewOf(a.person())
	if err != nil {
		return nil, err
	}
	stateAtFiling, out := snap.Office.NewState(), new(displaypb.AppealDetailed)
	stateAtFiling.Lists, stateAtFiling.Until = snap.Office.Lists.AsOf(a.Fact.At), a.Fact.At
	stateAtFiling.Read(v, a.Fact.Person)
	for i := range stateAtFiling.Held {
		if h := &stateAtFiling.Held[i]; core.InForce(h, a.Fact.At) {
			out.Restrictions = append(out.Restrictions, h.ID)
		}
	}
	return out, nil
}
