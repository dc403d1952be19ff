package citizens

import (
	"cmp"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/index"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	"qianma/internal/domain/divisions"
)

// action is what a row of a register does.
type action string

const (
	enter   action = ""
	remove  action = "remove"  // withdraws all entries that the row's county has made for a person
	undo    action = "undo"    // withdraws one entry, so that the previous entry counts again
	restore action = "restore" // brings back one entry that was withdrawn
)

// withdrawalReasons are stored with the corrections. By these texts, qianma upload undo tells a removal from other corrections.
var withdrawalReasons = map[action]string{
	remove: "removed from the household register",
	undo:   "the upload of a household register was undone",
}

// anonymousClerk is the operator of a removal that came without an access token.
const anonymousClerk = "household register"

var errResidentAction = rest.Invalid("the row's action is unknown, or does not go with its other fields",
	"enter a person by document, without an action; send remove with a document or person, and undo or restore also with an entry")

func (in *resident) withdraws() bool { return in.Action == remove || in.Action == undo }

// entry is a stored application. A register can change only applications that came from a register, except after a death.
type entry struct {
	*displaypb.CitizenApplied
	id        displaypb.ID
	withdrawn bool
}

// entriesOf returns a person's applications from registers within a division, the oldest first.
func entriesOf(c *core.Core, r machine.Reader, p displaypb.Person, division string) []entry {
	return slices.DeleteFunc(applicationsOf(r, p, division), func(e entry) bool { return !residence.IsEntry(c, e.CitizenApplied) })
}

// applicationsOf is entriesOf for applications of any origin.
func applicationsOf(r machine.Reader, p displaypb.Person, division string) (entries []entry) {
	record, prefix := stored.RecordOf(r, p), stored.CitizenPrefix(p)
	r.Scan(prefix, stored.After(prefix), func(key, value []byte) bool {
		f, _ := displaypb.Decode(slices.Clone(value))
		if a, ok := f.(*displaypb.CitizenApplied); ok && colour.Within(a.Division, division) {
			id := displaypb.ID(key[len(key)-len(displaypb.ID{}):])
			entries = append(entries, entry{a, id, record.Has(stored.TagWithdrawn, id[:])})
		}
		return true
	})
	return entries
}

// amend returns the row for any action but enter.
func (b *register) amend(req *office.Request, in *resident) office.Row {
	namesEntry := in.Action == undo || in.Action == restore
	if !namesEntry && in.Action != remove || namesEntry != (in.Entry != "") {
		return office.Refused(errResidentAction)
	}
	var bad *problem.Problem
	if in.person, _, bad = b.Identify(&rest.Who{Document: in.Document, Person: in.Person}); bad != nil {
		return office.Refused(bad)
	}
	if in.Division != "" && !rules.IsDivision(in.Division) {
		return office.Refused(rest.Explain(rules.CodeDivision))
	}
	if namesEntry {
		return b.amendEntry(req, in)
	}
	return b.remove(req, in)
}

// remove returns the row that withdraws a person's entries in the row's county. A register does not say where people
// live, so the person's own applications in that county stay, unless the person has died.
func (b *register) remove(req *office.Request, in *resident) office.Row {
	home, bad := b.homeOf(req, in)
	if bad != nil {
		return office.Refused(bad)
	}
	person, county := displaypb.Person(in.person), core.County(home)
	shard := req.Tx.Reader(person)
	entries := entriesOf(b.Core, shard, person, county)
	if in.Deceased {
		entries = applicationsOf(shard, person, county)
	} else if application, _, ok := rules.Citizen(shard, person); ok && core.County(application.Division) == county && !residence.IsEntry(b.Core, application) {
		b.selfApplied = append(b.selfApplied, in)
	}
	if len(entries) == 0 {
		return office.Held()
	}
	unwithdrawn := slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return e.withdrawn })
	if len(unwithdrawn) == 0 {
		return b.withdrawal(req, in, entries[len(entries)-1:])
	}
	current := unwithdrawn[len(unwithdrawn)-1]
	if !in.Deceased && inOtherTownship(current.Division, home) { // the person has moved within the county
		return office.Held()
	}
	if bad := req.Visit.Over(current.Division); bad != nil {
		return office.Refused(bad)
	}
	return b.withdrawal(req, in, unwithdrawn)
}

func inOtherTownship(a, b string) bool {
	first, firstNamed := divisions.Code(a).Township()
	second, secondNamed := divisions.Code(b).Township()
	return firstNamed && secondNamed && first != second
}

// withdrawal returns the corrections of some entries as one row. An entry that is withdrawn already gives a
// duplicate with a receipt, which tells the uploader whether both carriers have the withdrawal.
func (b *register) withdrawal(req *office.Request, in *resident, entries []entry) office.Row {
	operator, _ := req.Visit.Operator("")
	var rows []office.Row
	for _, e := range entries {
		rows = append(rows, b.RowOf(&displaypb.Corrected{
			Person: e.Person, Target: e.id, Operator: cmp.Or(operator, anonymousClerk), Reason: withdrawalReasons[in.Action], At: req.At,
		}))
	}
	if !entries[0].withdrawn {
		b.changed = append(b.changed, in)
	}
	rows[0].More = rows[1:]
	return rows[0]
}

// amendEntry returns the row that undoes or restores one entry. It leaves alone an application of any other
// origin, since the sender cannot tell the two apart, unless a register has removed it.
func (b *register) amendEntry(req *office.Request, in *resident) office.Row {
	id, err := displaypb.ParseID(in.Entry)
	if err != nil {
		return office.Refused(rest.Explain(rest.CodeInvalidFact))
	}
	person := displaypb.Person(in.person)
	shard := req.Tx.Reader(person)
	entries := entriesOf(b.Core, shard, person, in.Division)
	if in.Action == restore && wasRemoved(shard, person, id) {
		entries = applicationsOf(shard, person, in.Division)
	}
	i := slices.IndexFunc(entries, func(e entry) bool { return e.id == id })
	if i < 0 {
		return office.Held()
	}
	named := entries[i]
	if bad := req.Visit.Over(named.Division); bad != nil {
		return office.Refused(bad)
	}
	switch {
	case in.Action == undo:
		return b.withdrawal(req, in, entries[i:i+1])
	case !named.withdrawn:
		return office.Held()
	case b.Erased(person) > 0:
		return office.Refused(errResidentErased)
	}
	// A withdrawal is final, so a copy takes the entry's place in time. A repeat makes the same copy.
	restored := *named.CitizenApplied
	restored.At++
	isCopy := func(e entry) bool { return e.At == restored.At && slices.Equal(e.Sealed, restored.Sealed) }
	if in.isNew = !slices.ContainsFunc(entries, isCopy); in.isNew {
		b.changed = append(b.changed, in)
	}
	return b.RowOf(&restored)
}

// wasRemoved reports whether a register's removal has withdrawn an application.
func wasRemoved(r machine.Reader, p displaypb.Person, application displaypb.ID) (removed bool) {
	index.Each(r, p, func(_ displaypb.ID, _ int64, body displaypb.Body) {
		if f, ok := body.(*displaypb.Corrected); ok && f.Target == application && f.Reason == withdrawalReasons[remove] {
			removed = true
		}
	})
	return removed
}

// cancelRemovalsOfEntered cancels the removal of anybody whom another row of the request enters. A register has both rows
// for a person who has moved away and come back.
func (b *register) cancelRemovalsOfEntered() {
	b.changed = slices.DeleteFunc(b.changed, func(in *resident) bool {
		cancelled := in.Action == remove && b.firstRowOf[in.person] != nil
		if cancelled {
			b.rows[in.index] = office.Held()
		}
		return cancelled
	})
}

// warnOfOwnApplications puts a warning on each removal of somebody who has applied in the county. A response lists no
// duplicates, so the row counts as accepted even if the register had no entry to withdraw.
func (b *register) warnOfOwnApplications(outcomes []web.Outcome) {
	for _, in := range b.selfApplied {
		if out := outcomes[in.index]; out.Problem == nil && out.Status != machine.Rejected {
			outcomes[in.index] = web.Outcome{Status: machine.Accepted, Code: rest.CodeOwnApplication}
		}
	}
}
