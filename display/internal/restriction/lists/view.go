package lists

import (
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
)

// Answer is the JSON form of a list.
type Answer struct {
	List        string `json:"list"`
	State       string `json:"state"`
	Source      string `json:"source"`
	Reference   string `json:"reference"`
	Reason      string `json:"reason"`
	Title       string `json:"title,omitempty"`
	Sender      string `json:"sender,omitempty"`
	Territory   string `json:"territory,omitempty"`
	Operator    string `json:"operator"`
	At          string `json:"at"`
	Approver    string `json:"approver,omitempty"`
	ApprovedAt  string `json:"approved_at,omitempty"`
	WithdrawnAt string `json:"withdrawn_at,omitempty"`
	Withdrawn   string `json:"withdrawn_for,omitempty"`
	RefusedBy   string `json:"refused_by,omitempty"`
	HandedFrom  string `json:"handed_from,omitempty"` // a list of another office
	Lapsed      bool   `json:"lapsed,omitempty"`      // it has waited for seven days, and cannot be approved
	// AllHandedOver says that all its people went to other counties: it needs no approval, and is not shown as lapsed.
	AllHandedOver bool `json:"all_handed_over,omitempty"`

	// The remaining fields are set only by GET /v1/lists/{list}. Rows counts the people whose restrictions
	// the list adds or changes, and Known the people for whom nothing changes. Missing counts the people
	// whom an earlier edition restricts and this list omits.
	Rows    *int `json:"rows,omitempty"`
	Known   *int `json:"known,omitempty"`
	Missing *int `json:"missing,omitempty"`
	// Marked counts the people whose level or term exceeds the rule set's.
	Marked int `json:"marked,omitempty"`
	// Staying counts the people who keep a restriction of an earlier edition beside their rows.
	Staying int `json:"staying,omitzero"`
	// EndsByTests counts those of Rows whom tests can free early; the mildest condition takes FewestNegatives.
	EndsByTests     int    `json:"ends_by_tests,omitzero"`
	FewestNegatives uint32 `json:"fewest_negatives,omitzero"`
	// Milder counts the people whose level the approval lowers, or whose term it shortens.
	Milder       int       `json:"milder,omitempty"`
	Ended        int       `json:"ended,omitempty"`         // people in Known whom time, tests or a release have freed
	Renews       bool      `json:"renews,omitempty"`        // see approvals.Lists.Renews
	Late         int       `json:"late,omitempty"`          // people with a row that missed the approval
	TestsUnknown int       `json:"tests_unknown,omitempty"` // people in Rows whom unreadable tests may have freed
	HandedOver   []Related `json:"handed_over,omitempty"`
	AlsoWaiting  []Related `json:"also_waiting,omitempty"` // other pending editions
	Later        []Related `json:"later,omitempty"`        // later approved editions, which survive this list's withdrawal
}

// Related is the short JSON form of a list that an Answer refers to.
type Related struct {
	List          string `json:"list"`
	State         string `json:"state"`
	Source        string `json:"source"`
	Lapsed        bool   `json:"lapsed,omitempty"`
	AllHandedOver bool   `json:"all_handed_over,omitempty"`
	// Refused says that an approver of the list's own office refused it. RefusedBy and Withdrawn are shown
	// only to that office and to the sender.
	Refused   bool   `json:"refused,omitempty"`
	RefusedBy string `json:"refused_by,omitempty"`
	Withdrawn string `json:"withdrawn_for,omitempty"`
}

// listView shows lists to one caller at one moment. It serves one request.
type listView struct {
	visit          *access.Visit
	now            int64
	lists          *core.Lists
	handedOver     map[displaypb.ID][]rules.List // by the list that they came from
	hasPeople      func(displaypb.ID) (bool, error)
	rowsUnreadable bool // hasPeople has failed, and is not called again
}

// newListView returns a view. known must include every list that was handed over by a list to be shown.
// hasPeople reports whether anybody is on a list.
func newListView(visit *access.Visit, now int64, lists *core.Lists, known []rules.List, hasPeople func(displaypb.ID) (bool, error)) *listView {
	v := &listView{visit: visit, now: now, lists: lists, handedOver: map[displaypb.ID][]rules.List{}, hasPeople: hasPeople}
	for _, l := range known {
		if from := l.Opened.Parent; from != (displaypb.ID{}) {
			v.handedOver[from] = append(v.handedOver[from], l)
		}
	}
	return v
}

// Answer returns l's JSON form, without counts and related lists.
func (v *listView) Answer(l *rules.List) Answer {
	f := l.Opened
	out := Answer{
		List: l.ID.String(), State: v.lists.StateOf(l), Source: f.Source, Reference: f.Reference, Reason: f.Cause.String(), Title: f.Title,
		Sender: f.Sender, Territory: f.Territory, Operator: f.Operator, At: rest.FormatTime(f.At), AllHandedOver: v.allHandedOver(l),
	}
	out.Lapsed = !out.AllHandedOver && hasLapsed(v.visit, l, v.now)
	if l.Approved != nil {
		out.Approver, out.ApprovedAt = l.Approved.Approver, rest.FormatTime(l.Approved.At)
	}
	if l.Withdrawn != nil {
		out.WithdrawnAt, out.Withdrawn = rest.FormatTime(l.Withdrawn.At), l.Withdrawn.Reason
	}
	if approvals.IsRefused(l) {
		out.RefusedBy = l.Withdrawn.Operator
	}
	if f.Parent != (displaypb.ID{}) {
		out.HandedFrom = f.Parent.String()
	}
	return out
}

// Relate adds to out the lists that l handed over, and l's other editions. An edition that handed
// everybody over has no approval of its own, so the handed-over lists decide whether it counts as pending
// or approved.
func (v *listView) Relate(out *Answer, l *rules.List, otherEditions []rules.List) {
	for _, handed := range v.handedOver[l.ID] {
		out.HandedOver = append(out.HandedOver, v.related(&handed))
	}
	for _, other := range otherEditions {
		if other.ID == l.ID || other.Withdrawn != nil || editions.SameOpening(l, &other) { // omit twins: withdrawing a twin would withdraw l too
			continue
		}
		related, deciding := v.related(&other), []rules.List{other}
		if related.AllHandedOver {
			deciding = v.handedOver[other.ID]
		}
		switch {
		case slices.ContainsFunc(deciding, v.isOpen):
			out.AlsoWaiting = append(out.AlsoWaiting, related)
		case other.Opened.At > l.Opened.At && slices.ContainsFunc(deciding, isInForce):
			out.Later = append(out.Later, related)
		}
	}
}

func (v *listView) related(l *rules.List) Related {
	a := v.Answer(l)
	out := Related{List: a.List, State: a.State, Source: a.Source, Lapsed: a.Lapsed, AllHandedOver: a.AllHandedOver}
	out.Refused = a.RefusedBy != "" && l.Withdrawn.List == l.ID // otherwise the sender's list was refused, and took l with it
	if out.Refused && (v.visit.Covers(a.Source) || strings.EqualFold(v.visit.Caller.Principal, strings.TrimLeft(a.Operator, access.Proven))) {
		out.RefusedBy, out.Withdrawn = a.RefusedBy, a.Withdrawn
	}
	return out
}

// Awaited reports whether a list waits for an approver of its office.
func (v *listView) Awaited(l *rules.List) bool { return v.isOpen(*l) && !v.allHandedOver(l) }

// isOpen reports whether a list is undecided, and has not lapsed.
func (v *listView) isOpen(l rules.List) bool { return undecided(&l) && !hasLapsed(v.visit, &l, v.now) }

func undecided(l *rules.List) bool { return l.Approved == nil && l.Withdrawn == nil }

func isInForce(l rules.List) bool { return l.Approved != nil && l.Withdrawn == nil }

// allHandedOver reports whether a pending list has handed all of its people over. If its rows cannot be
// read, the result is false. That hides no pending work, and keeps the listing available while a shard is
// unreachable.
func (v *listView) allHandedOver(l *rules.List) bool {
	if !undecided(l) || len(v.handedOver[l.ID]) == 0 || v.rowsUnreadable {
		return false
	}
	found, err := v.hasPeople(l.ID)
	v.rowsUnreadable = err != nil
	return !found && !v.rowsUnreadable
}

// hasLapsed reports whether a list has waited too long to be approved. Lists lapse only in enforce mode.
func hasLapsed(v *access.Visit, l *rules.List, now int64) bool {
	return v.Enforced() && approvals.Lapsed(l, now)
}
