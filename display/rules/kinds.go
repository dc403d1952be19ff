package rules

import (
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/store/casework"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/internal/domain/identity"
)

// Versions of the rules. Version 0 is that of the first release. Kinds that are declared in
// other packages go on from 6.
const (
	versionJoins   = 1 // joins, partings and discharges; what was overtaken does not count towards MaxRestrictions
	versionLists   = 2 // lists
	versionAppeals = 3 // appeals
	versionTasks   = 4 // leads, and what was done about tasks
	versionNumbers = 5 // documents of people who are restricted
	versionAreas   = 7 // area_refresh and trips in a rule set
	versionGrace   = 8 // grace and validity_in_tokens in a rule set
)

// versionCharacters is the first version under which lengths count characters. Release 0.6 counts bytes under
// every version, but a group has this version only once its leader alone validates, so replicas cannot differ.
const versionCharacters = 6

// codeStillOpen refuses the match of a lead whose restriction was refused.
const codeStillOpen = "task_still_open"

// Table returns the kinds of this package together with those of display's other parts. It panics if one of
// them is declared incompletely, so that the program does not start.
func Table(more ...[]*kinds.Kind) *kinds.Table {
	return machine.MustKinds(common, slices.Concat(append([][]*kinds.Kind{citizenKinds, restrictionKinds, joinKinds, listKinds, appealKinds, taskKinds}, more...)...)...)
}

// own has only this package's kinds.
var own = Table()

// Codes lists every code that a row of this package's kinds can carry.
func Codes() []string { return own.Codes() }

// judged adapts a method of judge to the signature of kinds.Of.Judge.
func judged[F displaypb.Body](method func(*judge, F) (machine.Status, string)) func(*kinds.Command, F) (machine.Status, string) {
	return func(c *kinds.Command, f F) (machine.Status, string) {
		return method(&judge{r: c.Reader, latest: c.Now + Skew.Milliseconds(), id: c.ID, version: c.Version}, f)
	}
}

// common are the refusals that any kind may answer with.
var common = []machine.Refusal{
	{Code: CodeMalformed, Message: "the row is not one of this system's facts", Fix: "send JSON as /openapi.yaml describes it"},
	{Code: CodeUnsupported, Message: "not every process of the province knows this kind of fact yet", Fix: "finish the upgrade of both carriers, then send it again"},
	{Code: CodePerson, Message: "nobody is named", Fix: "send person (p_…) or document"},
	{Code: CodeText, Message: "a text is empty or too long", Fix: "send operators and references of 1 to 64 characters, reasons and evidence of 1 to 300; a restriction needs evidence, a release both reason and evidence"},
	{Code: CodeDivision, Message: "the division is missing, or not a code of GB/T 2260", Fix: "send its 6, 9 or 12 digits, such as 520103"},
	{Code: CodeTime, Message: "a time is in the future or before the epidemic", Fix: "check the date and the clock of the device"},
	{Code: CodePeriod, Message: "the restriction ends before it begins, lasts over a year, or its end is not known", Fix: "send an end after the beginning and within 366 days"},
	{Code: CodeCause, Message: "the reason is not one of those for which a person may be restricted", Fix: "send one of the reasons in /openapi.yaml; there is none for anything but the epidemic"},
	{Code: CodeRule, Message: "the rule set that is named is not known here", Fix: "send the name and version of one that GET /v1/rule-sets shows, or leave both out and have a second person approve"},
	{Code: CodeTwoPeople, Message: "what is done by hand needs a second person", Fix: "send an approver who is not the operator"},
	{Code: CodeNoNames, Message: "a release names the restrictions it lifts, each once, 64 at most", Fix: "send their ids; GET /v1/restrictions shows them"},
	{Code: CodeTooMany, Message: "this person has as many restrictions as one may have", Fix: "release those that no longer hold"},
	{Code: CodeGuardian, Message: "the guardian is nobody, or the child itself", Fix: "send the guardian's own document or pseudonym"},
	{Code: CodeSealed, Message: "the encrypted record has an unknown format", Fix: "send the application through POST /v1/citizens"},
	{Code: CodeListUnknown, Message: "this list is not known here", Fix: "open it with POST /v1/lists; one that was opened at the other carrier a moment ago is on its way"},
}

var citizenKinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.CitizenApplied]{
		About: kinds.Person, Signers: machine.OnePerson, Retention: machine.Forever,
		Lifetime: func(f *displaypb.CitizenApplied) kinds.Lifetime { return kinds.From(f.At) },
		Judge:    judged((*judge).citizen),
		Fold:     foldCitizen,
	}),
	kinds.Declare(kinds.Of[*displaypb.Declared]{
		About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Declarations,
		Lifetime: func(f *displaypb.Declared) kinds.Lifetime { return kinds.From(f.At) },
		Judge:    judged((*judge).declared),
		Fold: func(c kinds.Change, f *displaypb.Declared) {
			stored.Add(c.Tx, f.Person, declaredTag(f), stored.OrderedKey(f.At, c.ID), []byte{stored.DeclaredFlags(f)})
		},
		Refusals: []machine.Refusal{
			{Code: CodeSymptoms, Message: "a symptom is not known, or the temperature cannot be", Fix: "send symptoms from /openapi.yaml and a temperature from 30 to 45 degrees Celsius"},
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.GuardianBound]{
		About: kinds.Person, Signers: machine.OnePerson, Retention: machine.Forever,
		Lifetime: func(f *displaypb.GuardianBound) kinds.Lifetime { return kinds.From(f.At).ErasedWith(f.Guardian) },
		Judge:    judged((*judge).guardian),
		Fold: func(c kinds.Change, f *displaypb.GuardianBound) {
			stored.Add(c.Tx, f.Person, stored.TagGuardian, stored.OrderedKey(f.At, c.ID), f.Guardian[:])
		},
		Summary: decisions.SummarizeBinding,
	}),
	kinds.Declare(kinds.Of[*displaypb.Corrected]{
		About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Declarations,
		Lifetime: func(f *displaypb.Corrected) kinds.Lifetime { return kinds.From(f.At).AsDependent() },
		Mentions: func(f *displaypb.Corrected) kinds.Mentions { return kinds.InTexts(&f.Reason, &f.Operator) },
		Judge:    judged((*judge).corrected),
		Fold:     func(c kinds.Change, f *displaypb.Corrected) { Withdraw(c.Tx, f.Person, f.Target) },
		Summary: func(f *displaypb.Corrected) kinds.Summary {
			return kinds.Summary{Kind: "correction", Reason: f.Reason}
		},
		Refusals: []machine.Refusal{
			{Code: CodeUnknownFact, Message: "the fact to correct is not known here", Fix: "check its id and person; if it was made at the other carrier a moment ago, try again in a minute"},
			{Code: CodeNeedsRelease, Message: "a restriction is not corrected", Fix: "end it with POST /v1/releases, approved by a second person"},
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.Documented]{
		Since: versionNumbers, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.Documented) kinds.Lifetime { return kinds.From(f.At) },
		Judge:    judged((*judge).documented),
		Fold:     foldDocument,
	}),
}

var restrictionKinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.Restricted]{
		About: kinds.Person, Signers: machine.TwoPeople, Retention: retention.Measures,
		Lifetime: func(f *displaypb.Restricted) kinds.Lifetime { return kinds.From(f.At).InForceUntil(f.Until) },
		Mentions: func(f *displaypb.Restricted) kinds.Mentions {
			return kinds.Mentions{Texts: []*string{&f.Evidence}, Words: []*string{&f.FollowsUnder}, Keys: []string{f.Reference}}
		},
		Judge: judged((*judge).restricted),
		Fold: func(c kinds.Change, f *displaypb.Restricted) {
			stored.Add(c.Tx, f.Person, stored.TagRestricted, c.ID[:], c.Fact)
		},
		Approval: decisions.Restriction,
		Summary:  decisions.SummarizeRestriction,
		Refusals: []machine.Refusal{
			{Code: CodeLevel, Message: "the level is not one that can be imposed", Fix: "send yellow, orange, red or purple"},
			{Code: CodeScope, Message: "the scope is not one", Fix: "send national, province or the code of a division"},
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.Released]{
		About: kinds.Person, Signers: machine.TwoPeople, Retention: retention.Measures,
		Lifetime: func(f *displaypb.Released) kinds.Lifetime { return kinds.From(f.At) },
		Mentions: func(f *displaypb.Released) kinds.Mentions {
			return kinds.Mentions{Texts: []*string{&f.Evidence, &f.Reason}, Documents: []*displaypb.Person{&f.Through}}
		},
		Judge:    judged((*judge).released),
		Fold:     decisions.FoldReleased,
		Approval: decisions.Release,
		Summary:  decisions.SummarizeRelease,
		Refusals: []machine.Refusal{
			{Code: CodeNotHereYet, Message: "a restriction that is named is not known here yet", Fix: "nothing needs to be done: the release holds as soon as the restriction arrives; check the id if it never does"},
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.Discharged]{
		Since: versionJoins, About: kinds.Person, Signers: machine.TwoPeople, Retention: retention.Measures,
		Lifetime: func(f *displaypb.Discharged) kinds.Lifetime {
			return kinds.From(f.At).NeededUntil(f.SampledAt + kinds.RecoveryTime)
		},
		Mentions: func(f *displaypb.Discharged) kinds.Mentions {
			return kinds.Mentions{Texts: []*string{&f.Evidence}, Documents: []*displaypb.Person{&f.Through}}
		},
		Judge:    judged((*judge).discharged),
		Fold:     decisions.FoldDischarged,
		Approval: decisions.Discharge,
		Summary:  decisions.SummarizeDischarge,
		Refusals: []machine.Refusal{
			{Code: CodeTest, Message: "the test is not named by a tube and the time of its swab", Fix: "send tube and sampled_at as the tube's registration says them"},
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.RuleSetPublished]{
		About: kinds.Everybody, Signers: machine.TwoPeople, Retention: machine.Forever,
		Judge: judged((*judge).ruleSet),
		Fold: func(c kinds.Change, f *displaypb.RuleSetPublished) {
			c.Tx.Set(stored.RuleSetKey(f.EffectiveFrom, f.Version, c.ID), c.Fact)
		},
		Approval: decisions.RuleSet,
		Summary:  decisions.SummarizeRuleSet,
		Refusals: []machine.Refusal{
			{Code: CodeDocument, Message: "the rule set has faults", Fix: "correct them; GET /v1/rule-sets shows one that is in force"},
			{Code: CodeVersionTaken, Message: "this version is already published with other rules", Fix: "read the rules again, and publish your change of them under the next version"},
		},
	}),
}

var joinKinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.Joined]{
		Since: versionJoins, About: kinds.Person, Signers: machine.TwoPeople, Retention: machine.Forever,
		Lifetime: func(f *displaypb.Joined) kinds.Lifetime { return kinds.From(f.At).ErasedWith(f.Other) },
		Mentions: func(f *displaypb.Joined) kinds.Mentions { return kinds.InTexts(&f.Evidence) },
		Judge:    judged((*judge).joined),
		Fold:     decisions.FoldJoined,
		Approval: decisions.Join,
		Summary:  decisions.SummarizeJoin,
		Refusals: []machine.Refusal{
			{Code: CodeJoin, Message: "a document cannot be linked to itself", Fix: "send two documents of one person"},
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.Parted]{
		Since: versionJoins, About: kinds.Person, Signers: machine.TwoPeople, Retention: machine.Forever,
		Lifetime: func(f *displaypb.Parted) kinds.Lifetime { return kinds.From(f.At).ErasedWith(f.Other) },
		Mentions: func(f *displaypb.Parted) kinds.Mentions { return kinds.InTexts(&f.Evidence) },
		Judge:    judged((*judge).parted),
		Fold:     decisions.FoldParted,
		Approval: decisions.Parting,
		Summary:  decisions.SummarizeParting,
		Refusals: []machine.Refusal{
			{Code: CodeJoinNotHereYet, Message: "a link that the request names is not known here yet", Fix: "nothing needs to be done: the unlinking holds as soon as it arrives"},
		},
	}),
}

var listKinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.ListOpened]{
		Since: versionLists, About: kinds.Everybody, Signers: machine.OnePerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.ListOpened) kinds.Lifetime {
			return kinds.From(f.At).NeededUntil(f.At + kinds.ListTime)
		},
		Mentions: func(f *displaypb.ListOpened) kinds.Mentions {
			return kinds.Mentions{Texts: []*string{&f.Title}, Keys: []string{f.Reference}}
		},
		Judge: judged((*judge).listOpened),
		Fold:  func(c kinds.Change, f *displaypb.ListOpened) { c.SetHead(listKey(c.ID, f, c.ID), f) },
	}),
	kinds.Declare(kinds.Of[*displaypb.Proposed]{
		Since: versionLists, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.Proposed) kinds.Lifetime {
			if r, ok := stored.DecodeRestricted(f.Restriction); ok {
				return kinds.From(f.At).InForceUntil(r.Until)
			}
			return kinds.From(f.At)
		},
		Mentions: func(f *displaypb.Proposed) kinds.Mentions { return kinds.Mentions{Facts: []*[]byte{&f.Restriction}} },
		Judge:    judged((*judge).proposed),
		Fold:     foldProposed,
	}),
	kinds.Declare(kinds.Of[*displaypb.ListApproved]{
		Since: versionLists, About: kinds.Everybody, Signers: machine.SecondPerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.ListApproved) kinds.Lifetime {
			return kinds.From(f.At).NeededUntil(f.At + kinds.ListTime)
		},
		Judge: judged((*judge).listApproved),
		Fold:  func(c kinds.Change, f *displaypb.ListApproved) { c.SetHead(listKey(f.List, f, c.ID), f) },
		Refusals: []machine.Refusal{
			{Code: CodeListWithdrawn, Message: "the list was withdrawn", Fix: "open a new one, under a reference of its own"},
			{Code: CodeListEmpty, Message: "nothing on the list is new", Fix: "there is nothing to approve"},
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.ListWithdrawn]{
		Since: versionLists, About: kinds.Everybody, Signers: machine.TwoPeople, Retention: retention.Measures,
		Lifetime: func(f *displaypb.ListWithdrawn) kinds.Lifetime {
			return kinds.From(f.At).NeededUntil(f.At + kinds.ListTime)
		},
		Mentions: func(f *displaypb.ListWithdrawn) kinds.Mentions { return kinds.InTexts(&f.Evidence, &f.Reason) },
		Judge:    judged((*judge).listWithdrawn),
		Fold:     func(c kinds.Change, f *displaypb.ListWithdrawn) { c.SetHead(listKey(f.List, f, c.ID), f) },
		Approval: &kinds.Approval[*displaypb.ListWithdrawn]{
			Role:   access.Approver,
			Names:  func(f *displaypb.ListWithdrawn) (string, *string) { return f.Operator, &f.Approver },
			Exempt: func(r machine.Reader, f *displaypb.ListWithdrawn) bool { return ListOf(r, f.List).Approved == nil },
			Offices: func(held kinds.Lookup, f *displaypb.ListWithdrawn) []string {
				if l := ListOf(held.Reader(displaypb.Person{}), f.List); l.Opened != nil {
					return []string{l.Opened.Source}
				}
				return []string{kinds.Province}
			},
		},
		Summary: func(f *displaypb.ListWithdrawn) kinds.Summary {
			return kinds.Summary{Kind: "list_withdrawal", Reason: f.Reason, Evidence: f.Evidence, List: f.List.String()}
		},
	}),
}

var appealKinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.Appealed]{
		Since: versionAppeals, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.Appealed) kinds.Lifetime { return kinds.From(f.At) },
		Mentions: func(f *displaypb.Appealed) kinds.Mentions { return kinds.InTexts(&f.Reference, &f.Declarant) },
		Judge:    judged((*judge).appealed),
		Fold: func(c kinds.Change, f *displaypb.Appealed) {
			c.Tx.Set(casework.AppealKey(f.Person, c.ID, f, c.ID), c.Fact)
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.AppealAnswered]{
		Since: versionAppeals, About: kinds.Person, Signers: machine.TwoPeople, Retention: retention.Measures,
		Lifetime: func(f *displaypb.AppealAnswered) kinds.Lifetime { return kinds.From(f.At) },
		Mentions: func(f *displaypb.AppealAnswered) kinds.Mentions { return kinds.InTexts(&f.Reason) },
		Judge:    judged((*judge).appealAnswered),
		Fold: func(c kinds.Change, f *displaypb.AppealAnswered) {
			c.Tx.Set(casework.AppealKey(f.Person, f.Appeal, f, c.ID), c.Fact)
		},
		Approval: &kinds.Approval[*displaypb.AppealAnswered]{
			Role:    access.Approver,
			Names:   func(f *displaypb.AppealAnswered) (string, *string) { return f.Operator, &f.Approver },
			Exempt:  func(_ machine.Reader, f *displaypb.AppealAnswered) bool { return f.Outcome != displaypb.AppealAccepted },
			Offices: func(_ kinds.Lookup, f *displaypb.AppealAnswered) []string { return []string{f.Source} },
			Restore: decisions.ContestAcceptance,
		},
		Summary: func(f *displaypb.AppealAnswered) kinds.Summary {
			return kinds.Summary{Kind: "appeal", Reason: f.Reason, Appeal: f.Appeal.String()}
		},
		Refusals: []machine.Refusal{
			{Code: CodeAppealUnknown, Message: "no such appeal of this person is known here", Fix: "GET /v1/appeals?person=… shows them; one that was made at the other carrier a moment ago is on its way"},
			{Code: CodeAppealClosed, Message: "the appeal has its answer already", Fix: "GET /v1/appeals?person=… shows it; the person may appeal again"},
		},
	}),
}

var taskKinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.Lead]{
		Since: versionTasks, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.Lead) kinds.Lifetime { return kinds.From(f.At) },
		Mentions: func(f *displaypb.Lead) kinds.Mentions { return kinds.Mentions{Keys: []string{f.Reference}} },
		Judge:    judged((*judge).lead),
		Fold: func(c kinds.Change, f *displaypb.Lead) {
			c.Tx.Set(stored.TaskKey(f.List, f, c.ID), c.Fact)
			c.Watcher.Acted(f.List, f.Person)
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.FollowedUp]{
		Since: versionTasks, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Measures,
		Lifetime: func(f *displaypb.FollowedUp) kinds.Lifetime { return kinds.From(f.At).ErasedWith(f.Match) },
		Judge:    judged((*judge).followedUp),
		Fold:     foldFollowedUp,
		Summary: func(f *displaypb.FollowedUp) kinds.Summary {
			return kinds.Summary{Kind: "match", Person: identity.Person(f.Match).String()}
		},
		Depends: codeStillOpen,
		Refusals: []machine.Refusal{
			{Code: CodeTaskUnknown, Message: "no such task is known here", Fix: "send the task as GET /v1/tasks gives it; one that was made at the other carrier a moment ago is on its way"},
			{Code: CodeTaskClosed, Message: "the task is closed: it is known who it is about, or that it leads to nobody", Fix: "a lead that was returned can be handed on to another division"},
			{Code: CodeTaskTaken, Message: "another officer is in charge of this task", Fix: "GET /v1/tasks says who; the claim ends when they hand it on, or a day after they last did something. Under enforce an office above the county can claim it at once, and a colleague once it is overdue and has lain for 15 minutes"},
			{Code: CodeNotInCharge, Message: "only the officer in charge of the task may do this", Fix: "claim the task first"},
			{Code: CodeAct, Message: "this act does not apply to a task of this kind", Fix: "send claimed, handed_on, noted or done; for a lead returned with a reason in place of done"},
			{Code: codeStillOpen, Message: "the restriction was refused, so the task stays open", Fix: "look at why it was refused, then match the lead again"},
		},
	}),
}
