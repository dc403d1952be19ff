package citizens

import (
	"cmp"
	"context"
	"encoding/binary"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

const (
	codeNoDeclaration = "declaration_unknown"
	codeOnceADay      = "once_a_day"
)

// minWithdrawalInterval is the least time between two withdrawals of one person.
const minWithdrawalInterval = 24 * time.Hour

// repeatWindow is the interval within which an identical declaration counts as a repeat.
const repeatWindow = 10 * time.Minute

// withdrawalKind records that a person has withdrawn a declaration.
var withdrawalKind = kinds.Declare(kinds.Of[*displaypb.DeclarationWithdrawn]{
	Since: 6, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Declarations,
	Lifetime: func(f *displaypb.DeclarationWithdrawn) kinds.Lifetime { return kinds.From(f.At) },
	Judge:    validateWithdrawal,
	Fold: func(c kinds.Change, f *displaypb.DeclarationWithdrawn) {
		c.Tx.Set(withdrawalKey(f.Person, f.At), []byte{1})
		rules.Withdraw(c.Tx, f.Person, f.Declaration)
	},
	Refusals: []machine.Refusal{
		{Code: codeNoDeclaration, Message: "the person has no declaration of symptoms or contact to retract", Fix: "GET /v1/record shows what the colour rests on"},
		{Code: codeOnceADay, Message: "a declaration of this person was retracted within the last 24 hours", Fix: "wait until then, or ask an officer to correct it"},
	},
})

var Kinds = []*kinds.Kind{withdrawalKind, detailKind, datedKind}

// withdrawalKey is 'D', person, time.
func withdrawalKey(p displaypb.Person, at int64) []byte {
	return binary.BigEndian.AppendUint64(append([]byte{stored.SpaceRequest}, p[:]...), uint64(at))
}

// hasRecentWithdrawal reports whether the document has a withdrawal within minWithdrawalInterval of the given time.
func hasRecentWithdrawal(r machine.Reader, p displaypb.Person, at int64) (recent bool) {
	pause := minWithdrawalInterval.Milliseconds()
	r.Scan(withdrawalKey(p, max(0, at-pause+1)), withdrawalKey(p, at+pause), func(_, _ []byte) bool {
		recent = true
		return false
	})
	return recent
}

// isSameRequest reports whether f belongs to the same request as a stored withdrawal. A request's withdrawals share a timestamp.
func isSameRequest(r machine.Reader, f *displaypb.DeclarationWithdrawn) bool {
	_, exists := r.Get(withdrawalKey(f.Person, f.At))
	return exists && f.Declaration != displaypb.ID{}
}

func validateWithdrawal(c *kinds.Command, f *displaypb.DeclarationWithdrawn) (machine.Status, string) {
	if skew := rules.Skew.Milliseconds(); f.At < c.Now-skew || f.At > c.Now+skew {
		return machine.Rejected, rules.CodeTime
	}
	var s rules.State
	s.Read(c.Reader, f.Person)
	switch {
	case hasRecentWithdrawal(c.Reader, f.Person, f.At) && !isSameRequest(c.Reader, f):
		return machine.Rejected, codeOnceADay
	case !slices.Contains(s.Ill, f.Declaration):
		return machine.Rejected, codeNoDeclaration
	}
	return machine.Accepted, ""
}

// withdraw is POST /v1/declarations/withdrawal. It retracts the person's newest declaration of symptoms or contact, under
// any linked document.
func (h *Handler) withdraw(req *office.Request, in *rest.Who) error {
	person, _, bad := h.Identify(in)
	if bad != nil {
		return bad
	}
	if bad := h.ActFor(req.Visit, person); bad != nil {
		return bad
	}
	if req.Visit.Enforced() && core.ByOfficer(req.Visit, person) { // an officer whose access token also has the citizen role
		return errOfficerDeclares
	}
	signIn, err := h.SlipUnder(req.Context, req.Visit, person)
	if err != nil {
		return err
	}
	attempts, err := Attempt(req, person, req.At, func(_ machine.Reader, at int64) bool { return withdrewAt(req, person, at) })
	if err != nil {
		return err
	}
	if attempts.Elsewhere {
		return req.SubmitOne(office.Held())
	}
	rows, err := h.withdrawalRows(req, person, signIn, attempts)
	if err != nil {
		return err
	}
	return h.commitWithdrawals(req, person, signIn, rows)
}

// withdrawalRows returns the row that withdraws the person's newest declaration, followed by a row for each repeat
// of that declaration.
func (h *Handler) withdrawalRows(req *office.Request, person identity.Person, signIn core.Slip, attempts Attempts) ([]office.Row, error) {
	f, at, err := newestWithdrawal(req, person)
	if err != nil {
		return nil, err
	}
	if attempts.First < req.At && at > attempts.First { // a retry must not withdraw a declaration made since the first attempt
		f.Declaration = displaypb.ID{}
	}
	ids := []displaypb.ID{f.Declaration}
	if f.Declaration != (displaypb.ID{}) {
		if ids, err = retractableIDs(req, signIn, f, at); err != nil {
			return nil, err
		}
	}
	var rows []office.Row
	for _, id := range ids {
		rows = append(rows, h.RowOf(&displaypb.DeclarationWithdrawn{Person: f.Person, Declaration: id, At: f.At}))
	}
	return rows, req.Err()
}

// commitWithdrawals commits the first row, and responds with its outcome. It commits the other rows only if the
// first row is newly accepted.
func (h *Handler) commitWithdrawals(req *office.Request, person identity.Person, signIn core.Slip, rows []office.Row) error {
	receipt, err := h.Intake.One(req.Context, req.Options, rows[0].Row)
	if err != nil {
		return err
	}
	accepted := receipt.Rows[0].Status == machine.Accepted
	if repeats := rows[1:]; accepted && !receipt.Replayed && len(repeats) > 0 {
		if _, _, err := h.Intake.Many(context.WithoutCancel(req.Context), web.Options{}, office.IntakeRows(repeats)); err != nil {
			return err
		}
	}
	if accepted {
		req.Visit.Did("declaration withdrawn"+OnDevice(req.Visit, signIn), person)
	}
	return req.WriteOne(receipt)
}

// withdrewAt reports whether any of a person's documents has a withdrawal at exactly the given time.
func withdrewAt(req *office.Request, person identity.Person, at int64) bool {
	return slices.ContainsFunc(req.Documents(person), func(document identity.Person) (exists bool) {
		if v, err := req.ViewOf(document); err == nil {
			_, exists = v.Get(withdrawalKey(displaypb.Person(document), at))
		}
		return exists
	})
}

// newestWithdrawal returns the withdrawal of a person's newest declaration, and the time of that declaration.
// Unexpired declarations take precedence. If a document had a withdrawal within the last day, the fact names that
// document instead, so that its shard rejects the fact or recognises the idempotency key.
func newestWithdrawal(req *office.Request, person identity.Person) (f *displaypb.DeclarationWithdrawn, at int64, err error) {
	f = &displaypb.DeclarationWithdrawn{Person: displaypb.Person(person), At: req.At}
	var rateLimited *displaypb.DeclarationWithdrawn
	chosenActive := false
	for _, document := range req.Documents(person) {
		v, err := req.ViewOf(document)
		if err != nil {
			return nil, 0, err
		}
		if hasRecentWithdrawal(v, displaypb.Person(document), req.At) {
			rateLimited = &displaypb.DeclarationWithdrawn{Person: displaypb.Person(document), At: req.At}
		}
		s := req.StateOf(document)
		for i, d := range s.Declarations[:len(s.Ill)] {
			hours := int((req.At - d.At) / time.Hour.Milliseconds())
			symptomsActive := d.Symptoms && hours < req.RuleSet.Symptoms.Hours
			contactActive := d.Contact && hours < req.RuleSet.Contact.Hours
			active := symptomsActive || contactActive
			preferred := active
			if active == chosenActive {
				preferred = d.At >= at
			}
			if preferred {
				f.Person, f.Declaration = displaypb.Person(document), s.Ill[i]
				at, chosenActive = d.At, active
			}
		}
	}
	return cmp.Or(rateLimited, f), at, nil
}

// repeatsOf returns the times of the earlier declarations that the given declaration repeats, as after a double tap.
func repeatsOf(s *rules.State, id displaypb.ID) map[displaypb.ID]int64 {
	repeats, newest := map[displaypb.ID]int64{}, slices.Index(s.Ill, id)
	for i := range newest {
		d, latest := s.Declarations[i], s.Declarations[newest]
		if d.Symptoms == latest.Symptoms && d.Contact == latest.Contact && latest.At-d.At < repeatWindow.Milliseconds() {
			repeats[s.Ill[i]] = d.At
		}
	}
	return repeats
}
