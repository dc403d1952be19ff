package citizens

import (
	"cmp"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/width"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	"qianma/internal/domain/divisions"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
)

var (
	errResidentErased = problem.New(retention.CodeErased, "this person's records were erased, and a register does not restore them",
		"leave the row out; the person can apply again, on a phone or at an office")
	errResidentHome = problem.New(rest.CodeDivisionUnknown, "the home is not in a county of this province",
		"give the code of the county or township; for a whole file, add --division CODE")
	errResidentTwice = rest.Invalid("an earlier row has this document with other details", "check both numbers, and keep one row for each person")
)

// resident is a row of a household register.
type resident struct {
	Reported
	Township string    `json:"township"` // by name, if Division is a county
	Guardian *rest.Who `json:"guardian"`
	Action   action    `json:"action"`
	Deceased bool      `json:"deceased"` // with remove
	Person   string    `json:"person"`   // in place of the document, except in a row that enters somebody
	Entry    string    `json:"entry"`    // the id of the application to undo or restore

	index            int    // in the request
	warning          string // the warning code for a bad optional cell, or ""
	person, guardian identity.Person
	application      *displaypb.CitizenApplied
	isNew            bool // the application is not stored yet
	binds            bool // the guardian is not bound yet
	hadGuardian      bool
	change           change // only in a dry run
}

// Doubtful reports whether the resident's or the guardian's number cannot be right.
func (in *resident) Doubtful() bool { return rest.Doubtful(in.Document) || in.Guardian.Doubtful() }

// register is one request with rows of a household register.
type register struct {
	*Handler
	req         *office.Request
	rows        []office.Row
	firstRowOf  map[identity.Person]*resident // each person's first row that enters them
	changed     []*resident
	selfApplied []*resident // removed people who have an own application in the county

	townships map[string]*townships // by county
}

// addResidents is POST /v1/residents/batch.
func (h *Handler) addResidents(w http.ResponseWriter, r *http.Request) error {
	batch, err := h.readRegister(w, r, h.beforeBinding)
	if err != nil {
		return err
	}
	req := batch.req
	req.Options.HasKey = false // a retry is recognised by its rows, and may have fewer facts than the first attempt
	sent, receipts, err := req.SendAll(batch.rows)
	if err != nil {
		if problem.Is(err, problem.Unknown) {
			batch.audit(", outcome unknown")
		}
		return err
	}
	batch.changed = slices.DeleteFunc(batch.changed, func(in *resident) bool { return sent.Outcomes[in.index].Status == machine.Rejected })
	batch.audit("")
	batch.warnOfOwnApplications(sent.Outcomes)
	if len(receipts) == 0 && slices.ContainsFunc(batch.rows, office.Row.IsDuplicate) {
		receipts = []machine.Receipt{{Level: machine.Committed}}
		if req.Options.Ack == machine.Replicated { // nothing was stored, so the sender has nothing to wait for
			receipts[0].Level = machine.Replicated
		}
	}
	return web.WriteRows(w, receipts, sent.Outcomes, h.Explain)
}

// checkResidents is POST /v1/residents/check.
func (h *Handler) checkResidents(w http.ResponseWriter, r *http.Request) error {
	batch, err := h.readRegister(w, r, nil)
	if err != nil {
		return err
	}
	outcomes, err := batch.req.Try(batch.rows)
	if err != nil {
		return err
	}
	for i, row := range batch.rows {
		if row.IsDuplicate() {
			outcomes[i] = web.Outcome{Status: machine.Duplicate}
		}
	}
	batch.warnOfOwnApplications(outcomes)
	return web.WriteRowsWith(w, outcomes, h.Explain, "changes", batch.changes(outcomes))
}

// readRegister validates and authorizes the rows of a request. beforeBinding is nil in a dry run.
func (h *Handler) readRegister(w http.ResponseWriter, r *http.Request, beforeBinding BeforeBinding) (*register, error) {
	release, err := h.AcquireBulkSlot(r.Context())
	if err != nil {
		return nil, err
	}
	defer release()
	batch := &register{Handler: h, firstRowOf: map[identity.Person]*resident{}, townships: map[string]*townships{}}
	if batch.req, batch.rows, err = office.ReadBatch(h.Office, w, r, office.Interactive, batch.rowOf); err != nil {
		return nil, err
	}
	if err := batch.req.Err(); err != nil {
		return nil, err
	}
	batch.req.Snapshot = h.Open(r.Context())
	defer batch.req.Close()
	batch.cancelRemovalsOfEntered()
	if err := batch.refuseForbidden(); err != nil {
		return nil, err
	}
	for _, in := range batch.changed {
		if beforeBinding == nil {
			in.change = batch.changeOf(in)
		} else if in.binds && in.hadGuardian { // nobody else can have a consent that must end first
			if err := beforeBinding(batch.req, in.person, in.guardian); err != nil {
				return nil, err
			}
		}
	}
	return batch, nil
}

// rowOf returns a resident's row. A row that changes nothing repeats the stored application, so that it is a
// duplicate with a receipt, which tells the uploader whether both carriers have it.
func (b *register) rowOf(req *office.Request, in *resident) office.Row {
	if in.Action == enter || in.Action == remove {
		b.dropUnknownCounty(req, in)
	}
	if in.index = req.Index; in.Action != enter {
		return b.amend(req, in)
	}
	if bad := b.validate(req, in); bad != nil {
		return office.Refused(bad)
	}
	if first := b.firstRowOf[in.person]; first != nil {
		if first.Name != in.Name || first.Phone != in.Phone || first.Division != in.Division {
			return office.Refused(errResidentTwice)
		}
		in.application = first.application
	}
	shard := req.Tx.Reader(displaypb.Person(in.person))
	if in.application == nil {
		var err error
		if in.application, in.isNew, err = in.Application(b.Core, shard, in.person, FromRegister); err != nil {
			return office.Refused(problem.From(err))
		}
		b.firstRowOf[in.person] = in
	}
	row := b.RowOf(in.application)
	if in.Guardian != nil {
		record := stored.RecordOf(shard, displaypb.Person(in.person))
		in.binds = !record.WasBound(displaypb.Person(in.guardian)) // a corrected binding must not return with the next edition
		in.hadGuardian = record.Count(stored.TagGuardian) > 0
	}
	if in.binds {
		row.More = []office.Row{b.RowOf(&displaypb.GuardianBound{Person: displaypb.Person(in.person), Guardian: displaypb.Person(in.guardian), At: req.At})}
	}
	if !in.Doubtful() { // a mistyped number matters more
		row.Doubt = in.warning
	}
	if b.firstRowOf[in.person].isNew || in.binds {
		b.changed = append(b.changed, in)
	}
	return row
}

// validate checks a row that enters somebody, and sets its pseudonyms and its Division. An unreadable optional cell
// causes only a warning, and never rejects the row.
func (b *register) validate(req *office.Request, in *resident) (bad *problem.Problem) {
	if in.Person != "" || in.Entry != "" || in.Deceased {
		return errResidentAction
	}
	if in.person, _, bad = b.Identify(&rest.Who{Document: in.Document}); bad != nil {
		return bad
	}
	if in.Guardian != nil {
		if in.guardian, _, bad = b.Identify(in.Guardian); bad != nil {
			in.Guardian, in.warning = nil, rest.CodeGuardianUnread
		}
		// A register may name the head of a household in the head's own row too.
		if in.guardian == in.person || b.Erased(displaypb.Person(in.guardian)) > 0 {
			in.Guardian = nil
		}
	}
	if len(strings.TrimSpace(in.Phone)) > rest.MaxPhone {
		in.Phone, in.warning = shortenPhone(in.Phone), rest.CodePhoneShortened
	}
	if bad := in.Validate(); bad != nil {
		return bad
	}
	if in.Name == "" {
		return rest.Explain(rest.CodeNameOrPhone)
	}
	if in.Division, bad = b.homeOf(req, in); bad != nil {
		return bad
	}
	if b.Erased(displaypb.Person(in.person)) > 0 {
		return errResidentErased
	}
	return req.CheckSynthetic(in.person, in.Document, in.Division)
}

// dropUnknownCounty empties a county that is misspelt or abolished, so that the row gets the clerk's own county.
func (b *register) dropUnknownCounty(req *office.Request, in *resident) {
	callersHome := req.Visit.Home()
	if in.Division == "" || !IsHomeInProvince(b.Core, callersHome) {
		return
	}
	if rules.IsDivision(in.Division) {
		countyIsKnown := IsHomeInProvince(b.Core, core.County(in.Division))
		if countyIsKnown || !roster.SameProvince(in.Division, callersHome) {
			return
		}
	}
	in.Division, in.warning = "", rest.CodeCountyUnknown
}

// homeOf returns the division that a row names, by default the caller's own. It must be in the caller's territory.
func (b *register) homeOf(req *office.Request, in *resident) (string, *problem.Problem) {
	home := cmp.Or(in.Division, req.Visit.Home())
	if !IsHomeInProvince(b.Core, home) {
		return "", errResidentHome
	}
	if _, coded := divisions.Code(in.Division).Township(); in.Township != "" && !coded {
		county := core.County(home)
		if b.townships[county] == nil {
			b.townships[county] = townshipsOf(divisions.Own(), county)
		}
		if township := b.townships[county].codeOf(in.Township); township != "" {
			home = township
		} else {
			in.warning = cmp.Or(in.warning, rest.CodeTownshipUnknown)
		}
	}
	return home, req.Visit.Over(home)
}

// IsHomeInProvince reports whether a division is a county of this province, or lies in such a county.
func IsHomeInProvince(c *core.Core, division string) bool {
	if synthetic.IsDivision(division) {
		return core.NamesCounty(division)
	}
	return residence.IsHome(c, division) && (c.Division == "" || roster.SameProvince(division, c.Division))
}

// telephonePattern matches a telephone number with at least the digits of a landline without its area code.
var telephonePattern = regexp.MustCompile(`\+?[0-9][0-9-]{5,18}[0-9]`)

// shortenPhone returns as many of a cell's telephone numbers as can be stored, without the words between them.
func shortenPhone(cell string) string {
	numbers := telephonePattern.FindAllString(width.Narrow.String(cell), rest.MaxPhone)
	for len(strings.Join(numbers, "/")) > rest.MaxPhone {
		numbers = numbers[:len(numbers)-1]
	}
	return strings.Join(numbers, "/")
}

// refuseForbidden refuses the changes that one officer may not make. That needs several lookups for a person, so
// one evaluation of the batch first finds the few who are restricted.
func (b *register) refuseForbidden() error {
	req := b.req
	coversAll := req.Visit.Caller == nil || req.Visit.Covers(kinds.Province)
	if coversAll && !slices.ContainsFunc(b.changed, (*resident).withdraws) {
		return nil
	}
	people, restricted := make([]identity.Person, len(b.changed)), make([]bool, len(b.changed))
	for i, in := range b.changed {
		people[i] = in.person
	}
	err := b.codes.EvaluateMany(req.Context, people, req.At, func(i int, c *code.Evaluation) {
		c.Judge(req.At, b.Division, "")
		restricted[i] = ColouredSince(req.Tx, people[i], c) != neverRestricted
	})
	if err != nil {
		return err
	}
	for i, in := range b.changed {
		if in.withdraws() {
			if restricted[i] {
				b.rows[in.index] = office.Refused(rest.Explain(rest.CodeResidentRestricted))
			}
			continue
		}
		if err := b.mayEnter(in, restricted[i]); problem.Is(err, problem.ScopeForbidden) {
			b.rows[in.index] = office.Refused(problem.From(err))
		} else if err != nil {
			return err
		}
	}
	b.changed = slices.DeleteFunc(b.changed, func(in *resident) bool { return b.rows[in.index].Problem != nil })
	return nil
}

// mayEnter is MayApplyFor, with a shortcut for the many who are free and have no stated home elsewhere. A
// county may also update its own entry of somebody who is positive in another county.
func (b *register) mayEnter(in *resident, restricted bool) error {
	sources, err := b.req.SourcesAt(in.person, residence.Latest)
	livesElsewhere := sources.IsStated() && !b.req.Visit.Covers(sources.Home("").Division)
	if err != nil || !restricted && !livesElsewhere {
		return err
	}
	home := sources.Home("").Division
	movesNobody := sources.IsOnlyRegistered() && core.County(home) == core.County(in.Division)
	if movesNobody && !in.binds && b.req.Visit.Covers(home) {
		return nil
	}
	return MayApplyFor(b.req, in.person, in.Document)
}

// audit records each change under its person.
func (b *register) audit(remark string) {
	for _, in := range b.changed {
		if in.isNew {
			b.req.Visit.Did("entered from a household register"+remark, in.person)
		}
		if in.withdraws() {
			b.req.Visit.Did(withdrawalReasons[in.Action]+remark, in.person)
		}
		if in.binds {
			b.req.Visit.Did("guardian bound"+remark, in.person, in.guardian)
		}
	}
}
