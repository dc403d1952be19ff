package datapolicy

import (
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

const (
	codeUnknown    = "person_unknown"
	codePreserved  = "person_preserved"
	codeRestricted = "person_restricted"
	codeFollowed   = "person_followed"
	codeArrival    = "arrival_open"
	codeUndecided  = "decision_waits"
	codeColoured   = "person_coloured"
	codePending    = "result_awaited"
	codeGranted    = "grant_shared"
	codePaused     = "deletion_paused"
	codeErased     = "person_erased"

	// lastCopyLifetime is the longest time for which a copy of the data may outlive an erasure.
	lastCopyLifetime = 14 * retention.Day
	unlessLater      = ", unless the receipt names a later day"
	fixFollowed      = "ask again when their arrival there has ended; they can end it there themselves"
	// whatStays ends every receipt. It lists everything that is erased, but only examples of what stays.
	whatStays = ". This covers only the province's running hosts and daily backups, and there: the records under the person's documents, " +
		"and their pseudonym or number, as usually written, in the evidence or grounds of other people's measures and appeals, and in titles of lists. " +
		"Anything else stays, such as the audit log, tombstones, nameless swabs and rows, files outside the stores, an unmatched lead, a child's guardian_child document, " +
		"a bare name (as the case of a contact), a telephone, an encrypted note, or the words of a site. " +
		"So does what a preservation order keeps, a number that was neither given nor held, and an appeal from before release 0.3"
)

var erasureKind = kinds.Declare(kinds.Of[*displaypb.PersonErased]{
	Since: version, About: kinds.Everybody, Signers: machine.TwoPeople, Retention: machine.Forever,
	Judge: validateErasure,
	Fold: func(c kinds.Change, f *displaypb.PersonErased) {
		for _, p := range tombstones(f) {
			_ = retention.Fold(c.Tx, retention.Erasure{Until: f.ApprovedAt, Person: p, Measured: f.Measured}.Fact()) // validateErasure has ruled out the errors
			c.Watcher.Touched(displaypb.Person(p))
		}
	},
	Approval: &kinds.Approval[*displaypb.PersonErased]{
		Role:    access.Approver,
		Names:   func(f *displaypb.PersonErased) (string, *string) { return f.Operator, &f.Approver },
		Offices: func(_ kinds.Lookup, f *displaypb.PersonErased) []string { return []string{f.Source} },
	},
	Summary: func(f *displaypb.PersonErased) kinds.Summary {
		return withPerson(kinds.Summary{Kind: "erasure", Source: f.Source}, f.Person, f.Others)
	},
	Refusals: []machine.Refusal{
		{Code: codeUnknown, Message: "no record is held under this document; nothing was erased", Fix: "compare the number and its kind with the document"},
		{Code: codePreserved, Message: "a preservation order covers this person, or everybody's records of some time; nothing was erased", Fix: "ask again when it has ended or is lifted: qianma retention show"},
		{Code: codeRestricted, Message: "a measure on this person is in force or scheduled; nothing was erased", Fix: "ask again when it has ended"},
		{Code: codeFollowed, Message: "another province still follows or checks this person; nothing was erased", Fix: fixFollowed},
		{Code: codeArrival, Message: "another province is still asked about this person, and would go on answering; nothing was erased",
			Fix: "end their arrivals with qianma exchange end, and ask again when they show as ended; five days later if that province sends files or is unreachable"},
		{Code: codeUndecided, Message: "a list or another decision that is about this person, or has their number in a text, waits for its approval; nothing was erased", Fix: "have that approved, refused or withdrawn first"},
		{Code: codeColoured, Message: "a test or a declaration colours this person's code, or will under scheduled rules; nothing was erased", Fix: "ask again when it no longer does"},
		{Code: codePending, Message: "a swab of this person awaits its result; nothing was erased", Fix: "ask again after the result, or once the swab is too old to colour; if the swab is lost, have it voided"},
		{Code: codeGranted, Message: "a grant names this person, and serves other people or roles too; nothing was erased", Fix: fixGranted},
		{Code: codePaused, Message: "deletion is paused: a clock is over two days from the last trusted time, or the policy came from a backup; nothing was erased",
			Fix: `check the clocks, and qianma retention show; if the date is right, have the policy published again, or where there is none the empty one, {"days":{}}`},
		{Code: codeErased, Message: "the person is erased, and the last copy is gone within 14 days of the approval" + unlessLater + whatStays, Fix: "tell the person that day and what stays"},
	},
})

func validateErasure(c *kinds.Command, f *displaypb.PersonErased) (machine.Status, string) {
	refusal, people := validateSigners(c, f.Operator, f.Approver, f.ApprovedAt), documents(f.Person, f.Others)
	switch {
	case refusal != "":
		return machine.Rejected, refusal
	case f.Person == displaypb.Person{} || !areValidLinks(f.Others):
		refusal = rules.CodePerson
	case len(f.Passports) > 1+len(f.Others) || slices.Contains(f.Passports, displaypb.ID{}):
		refusal = rules.CodePerson
	case !rules.IsDivision(f.Source):
		refusal = rules.CodeDivision
	case isPreserved(c, people, c.Now):
		refusal = codePreserved
	}
	return commandStatus(refusal, !slices.ContainsFunc(people, func(p identity.Person) bool { return retention.ErasedUntil(c, p) < f.ApprovedAt }))
}

type eraseInput struct {
	rest.Who
	signers
}

// erase is POST /v1/erasures.
func (h *Handler) erase(req *office.Request, in *eraseInput) (err error) {
	if err := in.sign(req); err != nil {
		return err
	}
	if repeated, err := h.answerRepeat(req); repeated || err != nil {
		return err
	}
	p, _, bad := h.Identify(&in.Who)
	if bad != nil {
		return bad
	}
	f := &displaypb.PersonErased{Person: displaypb.Person(p), Operator: in.Operator, Approver: in.Approver, Source: in.Source, ApprovedAt: req.At}
	if f.Others, err = addResponsibleOffices(req, p, in.Document, in.Source); err != nil {
		return err
	}
	if err := req.InCounty(p, in.Document); err != nil {
		return err
	}
	row := h.RowIn(shard, f)
	if err = h.checkErasure(req.Context, f, in.Document, !row.Awaits()); err != nil {
		req.Visit.Did("asked in vain: erasure", p) // the refusal tells something about the person
		return err
	}
	return h.submit(req, f, req.DocumentFact(p, in.Document)) // the stored number predates the erasure, and is erased too
}
