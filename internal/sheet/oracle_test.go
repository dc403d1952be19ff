package sheet_test

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

var labFiles = flag.Int("lab-files", 200, "how many files TestAnyLayoutSendsTheTruthOrRejects draws")

var labSeed = flag.Int("lab-seed", 0, "the seed of the first of them")

const drawnTests = `{"diseases":[
{"id":"influenza","name":{"zh":"流感"},"tests":[
 {"id":"a","codes":["85477-8"],"words":["甲流核酸"],"number":{"unit":"Ct","min":0,"max":50}},
 {"id":"b","codes":["85478-6"],"words":["乙流核酸"],"number":{"unit":"Ct","min":0,"max":50}}]},
{"id":"measles","name":{"zh":"麻疹"},"tests":[
 {"id":"rna","codes":["48508-6"],"words":["麻疹核酸"],"number":{"unit":"Ct","min":0,"max":50}},
 {"id":"igm","codes":["35276-5"],"words":["麻疹IgM抗体"]},
 {"id":"igg","codes":["35275-7"],"words":["麻疹IgG抗体"],"number":{"unit":"titre"}}]}]}`

// assay is a test of the lab. Its id is DISEASE/TEST as it is sent, and empty if it must not be.
type assay struct{ id, name, code, measure string }

var assays = []assay{
	{"/", "新冠核酸", "94500-6", "Ct值"}, {"influenza/a", "甲流核酸", "85477-8", "Ct值"}, {"influenza/b", "乙流核酸", "85478-6", "Ct值"},
	{"measles/rna", "麻疹核酸", "48508-6", "Ct值"}, {"measles/igm", "麻疹IgM抗体", "35276-5", ""}, {"measles/igg", "麻疹IgG抗体", "35275-7", "滴度"},
	{"", "RSV核酸", "85479-4", "Ct值"},
}

type reportState struct{ sent, word, hl7 string }

var reportStates = []reportState{{"", "已审核", "F"}, {"corrected", "已更正", "C"}, {"withdrawn", "已撤回", "W"}, {"never", "初步", "P"}, {"never", "未审核", "R"}}

// trueResult is what the lab has found. Without an outcome the test was not run.
type trueResult struct {
	assay
	reportState
	tube, outcome, number string
	doubted               bool // its line has a cell that keeps a negative back
}

// drawnLab is the truth, and the choices with which it is written down.
type drawnLab struct {
	*rand.Rand
	tubes  [][]trueResult // each with the same assays
	quirks []string       // a layout without any is plain
	signs  bool
}

func drawLab(seed int) *drawnLab {
	l := &drawnLab{Rand: rand.New(rand.NewSource(int64(seed)))}
	menu := l.Perm(len(assays))[:1+l.Intn(4)]
	for n := range 1 + l.Intn(2) {
		var tube []trueResult
		state := reportStates[max(0, l.Intn(14)-9)]
		for i, a := range menu {
			r := trueResult{assay: assays[a], reportState: state, tube: fmt.Sprint("T", n+1), outcome: l.oneOf("positive", "positive", "negative", "negative", "inconclusive")}
			switch {
			case i > 0 && l.Intn(8) == 0:
				r.outcome = ""
			case r.outcome == "positive" && r.measure == "Ct值":
				r.number = fmt.Sprintf("%d.%d", 20+l.Intn(19), a+1)
			case r.outcome == "positive" && r.measure != "":
				r.number = "1:160"
			}
			tube = append(tube, r)
		}
		l.tubes = append(l.tubes, tube)
	}
	return l
}

func (l *drawnLab) oneOf(s ...string) string { return s[l.Intn(len(s))] }

// quirk is true for one file in n, which is then no plain one.
func (l *drawnLab) quirk(name string, n int) bool {
	if l.Intn(n) > 0 {
		return false
	}
	l.quirks = append(l.quirks, name)
	return true
}

// upload gives the rows of a file, and the file of its rejected rows.
func (l *drawnLab) upload(text string, opt sheet.Options) (rows []sheet.Row, again string, err error) {
	f, err := sheet.OpenBytes([]byte(text), sheet.Kinds["results"], opt)
	if err != nil {
		return nil, "", err
	}
	header := f.Summary().Header
	err = f.Each(func(r sheet.Row) error {
		r.Cells = slices.Clone(r.Cells)
		switch rows = append(rows, r); {
		case r.Reject == nil || r.Reject.Omitted:
		case header == nil:
			again += fmt.Sprintf(`%s,"row":1,"code":%q,"message":%q,"fix":"-"}`+"\n", strings.TrimSuffix(r.Cells[0], "}"), r.Reject.Code, r.Reject.Message)
		default:
			again = cmp.Or(again, csvLine(header, "row", "code", "message", "fix")) + csvLine(r.Cells[:len(header)], "1", r.Reject.Code, r.Reject.Message, r.Reject.Fix)
		}
		return nil
	})
	return rows, again, err
}

// compare says how rows differ from the truth. Where they are all of a file, none may be missing.
func (l *drawnLab) compare(rows []sheet.Row, all bool) string {
	truth, sent, rejected := slices.Concat(l.tubes...), map[int]string{}, map[string]string{}
	tube := ""
	for _, row := range rows {
		cells := strings.Join(row.Cells, ",")
		if i := slices.IndexFunc(truth, func(r trueResult) bool { return strings.Contains(cells, r.tube) }); i >= 0 {
			tube = truth[i].tube
		}
		if row.Reject != nil {
			if !row.Reject.Omitted {
				rejected[tube] += cells
			}
			continue
		}
		var got struct{ Tube, Disease, Test, Outcome, Status, Value string }
		err := json.Unmarshal(row.JSON, &got)
		i := slices.IndexFunc(truth, func(r trueResult) bool {
			return r.tube == got.Tube && r.id == got.Disease+"/"+got.Test && r.outcome != ""
		})
		switch {
		case err != nil || i < 0:
			return "a result is made up"
		case got.Status != truth[i].sent:
			return "a status is wrong"
		case got.Status == "withdrawn":
		case got.Outcome != truth[i].outcome:
			return "an outcome is wrong"
		case got.Value != "" && got.Value != truth[i].number:
			return "a number is wrong"
		case got.Outcome == "negative" && truth[i].doubted:
			return "a doubted negative is sent"
		}
		sent[i] = cmp.Or(sent[i], got.Value)
	}
	for i, r := range truth {
		switch number, ok := sent[i]; {
		case !all || r.id == "" || r.outcome == "" || r.sent == "never":
		case !ok && !strings.Contains(rejected[r.tube], l.said(r)) && !strings.Contains(rejected[r.tube], r.name):
			return "a result is lost"
		case l.quirks == nil && (!ok || number != r.number && r.id != "/" && r.sent != "withdrawn"):
			return "a plain layout is not sent whole"
		}
	}
	return ""
}

func TestAnyLayoutSendsTheTruthOrRejects(t *testing.T) {
	p, err := sheet.ParsePublished([]byte(drawnTests))
	if err != nil {
		t.Fatal(err)
	}
	opt := sheet.Options{Published: func() *sheet.Published { return p }}
	shortest, count := map[string]string{}, map[string]int{}
	for seed := *labSeed; seed < *labSeed+*labFiles; seed++ {
		l := drawLab(seed)
		layout, text := l.render()
		rows, again, err := l.upload(text, opt)
		fault, got := l.compare(rows, err == nil || l.quirks == nil), briefly(t, rows)
		if fault == "" && again != "" {
			rows, _, err = l.upload(again, opt)
			fault, layout, got = l.compare(rows, false), layout+", rejected rows", got+"; then "+briefly(t, rows)
		}
		if fault == "" {
			continue
		}
		fault = layout + ": " + fault
		example := fmt.Sprintf("seed %d %v\n%smeans %s (%v)", seed, l.quirks, text, got, err)
		if count[fault]++; count[fault] == 1 || len(example) < len(shortest[fault]) {
			shortest[fault] = example
		}
	}
	for fault, example := range shortest {
		t.Errorf("%s in %d files, as with %s", fault, count[fault], example)
	}
}
