package colour

import "slices"

// Outbreaks is what declared outbreaks mean for one person. The zero value is COVID-19 alone.
type Outbreaks struct {
	NoCovid bool     // no COVID-19 outbreak covers the person, so COVID-19 records affect no colour
	None    bool     // no outbreak of any disease covers the person, so missing tests do not matter
	Cut     bool     // like Input.Cut, for the tests of other diseases
	Unasked bool     // those tests may exist, and the last-known copy was written without asking for them
	Reasons []Reason // the reasons that come from other diseases
}

// OtherDisease holds the details of a reason that comes from a disease other than COVID-19.
type OtherDisease struct {
	Disease string
	Cause   string   // as the disease's file names it; "": the reason is no measure
	ID      [16]byte // of the measure
	Tube    string   // of a result
	Office  string   // the office responsible for the measure
	Home    string   // the division by which an outbreak covers the person
}

// The reasons that outbreaks bring. Those of other diseases have codes of their own, so that no program
// takes them for COVID-19's. Rule sets do not word them, and Codes does not list them.
const (
	DiseasePositive   Code = "disease_positive"
	DiseaseRetest     Code = "disease_retest"
	DiseaseMeasure    Code = "disease_measure"
	DiseaseExempt     Code = "disease_exempt"
	DiseaseTestNeeded Code = "disease_test_needed"
	DiseasePending    Code = "disease_pending"
	DiseaseNegative   Code = "disease_negative"
	NothingApplies    Code = "nothing_applies"
)

var (
	nothingApplies = Text{"目前没有适用于您的防疫措施", "No measure applies to you"}
	undisclosed    = Text{"有防疫措施，详情仅本人可见", "A measure applies; only the person is told which"}
)

// Conceal removes from the reasons everything that could reveal a disease other than COVID-19: its name, causes, offices
// and terms. If such reasons affect the colour, one generic reason with their highest level replaces them.
func (v *Verdict) Conceal() {
	worst := slices.IndexFunc(v.Reasons, func(r Reason) bool { return r.Other != nil && r.Level > Green })
	if worst >= 0 {
		v.Reasons[worst] = Reason{Code: Restricted, Level: v.Reasons[worst].Level, Says: &undisclosed}
	}
	v.Reasons = slices.DeleteFunc(v.Reasons, func(r Reason) bool { return r.Other != nil })
}
