package areas

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/rules"
)

const (
	placesMax = 10_000
	countMax  = 100_000 // of one place
	fewAreas  = 10      // a list of at most this many areas may shrink without confirmation

	editionFresh = 2 * day
	editionLife  = 7 * day // then the list lapses, so that trip cards stop marking its cities if uploads cease

	codeEdition  = "edition_invalid"
	codeOutdated = "edition_outdated"
	codeLapsed   = "edition_lapsed"
	codeShrinks  = "edition_shrinks"
)

var editionKind = kinds.Declare(kinds.Of[*displaypb.AreaEdition]{
	Since: rulesVersion, About: kinds.Everybody, Signers: machine.TwoPeople, Retention: machine.Forever,
	Judge: validateEdition, Fold: foldEdition, Summary: summarizeEdition,
	Approval: &kinds.Approval[*displaypb.AreaEdition]{
		Role:    access.Approver,
		Names:   func(f *displaypb.AreaEdition) (string, *string) { return f.Operator, &f.Approver },
		Offices: func(kinds.Lookup, *displaypb.AreaEdition) []string { return []string{kinds.Province} },
	},
	Refusals: []machine.Refusal{
		{Code: codeEdition, Message: "the national list is undated or of the future, has over 10,000 places, or one without its province, city, grade or count", Fix: "send the file as it was published, with qianma upload areas"},
		{Code: codeOutdated, Message: "a newer national list is held", Fix: "send the newest one"},
		{Code: codeLapsed, Message: "the national list is more than seven days old, so none of its areas would count", Fix: "send the newest one"},
		{Code: codeShrinks, Message: "the national list has less than half the areas of the one that is held", Fix: "check that it is of the whole nation, and send it again with confirm (--confirm)"},
	},
})

// editionOf returns the newest national list of risk areas and its id. If there is no list, it returns an empty edition.
func editionOf(r machine.Reader) (*displaypb.AreaEdition, displaypb.ID) {
	raw, ok := r.Get(editionKey)
	if !ok {
		return new(displaypb.AreaEdition), displaypb.ID{}
	}
	f, _ := displaypb.Decode(slices.Clone(raw)) // the fact was validated before it was stored
	return f.(*displaypb.AreaEdition), displaypb.IDOf(raw)
}

// compareEditions orders editions by their publication, and then by their upload.
func compareEditions(a, b *displaypb.AreaEdition) int {
	return cmp.Or(cmp.Compare(a.Published, b.Published), cmp.Compare(a.At, b.At))
}

func foldEdition(c kinds.Change, f *displaypb.AreaEdition) {
	current, currentID := editionOf(c.Tx)
	id := displaypb.IDOf(c.Fact)
	if cmp.Or(compareEditions(f, current), bytes.Compare(id[:], currentID[:])) > 0 {
		c.Tx.Set(editionKey, c.Fact)
		toggleInDigest(c.Tx, currentID)
		toggleInDigest(c.Tx, id)
	}
}

func areasIn(f *displaypb.AreaEdition) (n uint32) {
	for _, p := range f.Places {
		n += p.Count
	}
	return n
}

func isInvalidPlace(p displaypb.EditionPlace) bool {
	switch {
	case !rules.IsDivision(p.Province) || p.Province[provinceDigits:] != "0000":
		return true
	case !isText(p.City, rules.MaxSentence) || rules.Length(p.County) > rules.MaxSentence:
		return true
	case !isGrade(p.Grade) || p.Count == 0 || p.Count > countMax:
		return true
	case p.Division == "": // optional
		return false
	}
	isCityOrCounty := len(p.Division) == 6 && rules.IsDivision(p.Division)
	return !isCityOrCounty || p.Division[:provinceDigits] != p.Province[:provinceDigits]
}

func validateEdition(c *kinds.Command, f *displaypb.AreaEdition) (machine.Status, string) {
	switch current, _ := editionOf(c); {
	case !areValidNames(f.Operator, f.Approver):
		return machine.Rejected, rules.CodeText
	case f.Published <= 0 || f.Published > c.Now+hour:
		return machine.Rejected, codeEdition
	case len(f.Places) > placesMax || slices.ContainsFunc(f.Places, isInvalidPlace):
		return machine.Rejected, codeEdition
	case f.Published == current.Published && slices.Equal(f.Places, current.Places):
		return machine.Duplicate, ""
	case compareEditions(f, current) <= 0:
		return machine.Rejected, codeOutdated
	case !f.Confirmed && areasIn(current) > max(fewAreas, 2*areasIn(f)):
		return machine.Rejected, codeShrinks
	}
	return machine.Accepted, ""
}

// summarizeEdition lists every city, and every description that phones will show, for the approver.
func summarizeEdition(f *displaypb.AreaEdition) kinds.Summary {
	var cities, words []string
	for _, c := range citiesOf(f.Places, nil) {
		cities = append(cities, fmt.Sprint(c.Name, " ", c.High+c.Medium))
	}
	for _, p := range f.Places {
		if p.Words != "" {
			words = append(words, p.County+": "+strings.ReplaceAll(p.Words, "\n", "; "))
		}
	}
	return kinds.Summary{
		Kind: "area_edition", Reference: fmt.Sprint(f.Before, " → ", areasIn(f)), Reason: strings.Join(cities, ", "), Evidence: strings.Join(words, " / "),
		From: kinds.Time(f.Published), Until: kinds.Time(f.Published + editionLife),
	}
}

// Place holds the areas of one grade that a national list has in one county.
type Place struct {
	Province string   `json:"province"` // the province's code
	City     string   `json:"city"`
	County   string   `json:"county"`
	Grade    string   `json:"grade"`
	Count    uint32   `json:"count"`
	Division string   `json:"division,omitempty"` // the county's code, or else the city's; empty if unknown
	Words    []string `json:"words,omitempty"`
}

type editionInput struct {
	office.Signers
	Published web.Time `json:"published"`
	Places    []Place  `json:"places"`
	Confirm   bool     `json:"confirm"`
}

// publish is POST /v1/areas/editions.
func (h handler) publish(req *office.Request, in *editionInput) error {
	if err := in.Sign(req); err != nil {
		return err
	}
	f := &displaypb.AreaEdition{Published: rest.TimeOr(in.Published, 0), Confirmed: in.Confirm, Operator: in.Operator, Approver: in.Approver, At: req.At}
	lapsed := f.Published > 0 && f.Published+editionLife <= req.At
	if lapsed && req.Visit.Covers(kinds.Province) { // other callers are refused later, for their scope
		return h.Explain(codeLapsed)
	}
	for _, p := range in.Places {
		for i := range p.Words {
			p.Words[i] = oneLine(p.Words[i])
		}
		f.Places = append(f.Places, displaypb.EditionPlace{
			Province: p.Province, City: oneLine(p.City), County: oneLine(p.County), Grade: p.Grade, Count: p.Count, Division: p.Division, Words: strings.Join(p.Words, "\n"),
		})
	}
	err := h.ReadNewest(req.Context, shard, func(v machine.View) {
		current, _ := editionOf(v)
		f.Before = areasIn(current)
	})
	if err != nil {
		return err
	}
	return h.submitOne(req, h.RowIn(shard, f))
}
