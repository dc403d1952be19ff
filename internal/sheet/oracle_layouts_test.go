package sheet_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// labCell has its header, and the one above that where there are two rows of them.
type labCell struct{ group, header, text string }

// labLine is groups of cells that stay together in any order of columns.
type labLine [][]labCell

func csvLine(cells []string, more ...string) string {
	cells = slices.Concat(cells, more)
	for i, cell := range cells {
		if strings.ContainsAny(cell, `,"`) {
			cells[i] = `"` + strings.ReplaceAll(cell, `"`, `""`) + `"`
		}
	}
	return strings.Join(cells, ",") + "\n"
}

func (l *drawnLab) said(r trueResult) string {
	if l.signs {
		return map[string]string{"positive": "+", "negative": "-", "inconclusive": "±"}[r.outcome]
	}
	return map[string]string{"positive": "阳性", "negative": "阴性", "inconclusive": "可疑"}[r.outcome]
}

func (l *drawnLab) inline(r trueResult) string {
	switch {
	case r.number == "" || r.id == "/":
		return l.said(r)
	case r.measure == "Ct值":
		return l.said(r) + "(Ct " + r.number + ")"
	}
	return l.said(r) + " " + r.number
}

func (r trueResult) ct() string {
	if r.measure != "Ct值" {
		return ""
	}
	return r.number
}

func (r trueResult) line(cells ...labCell) labLine {
	return labLine{{{"", "试管编号", r.tube}}, {{"", "检测机构", "L"}, {"", "检测时间", "2022/1/10 12:00"}, {"", "报告时间", "2022/1/10 13:00"}}, {{"", "报告状态", r.word}}, cells}
}

func (r trueResult) long(name, text string, more ...labCell) labLine {
	return r.line(append([]labCell{{"", "检测项目", name}, {"", "结果", text}}, more...)...)
}

// render writes the truth down in one of the ways that labs have.
func (l *drawnLab) render() (layout, text string) {
	layout = l.oneOf("long", "long", "wide", "wide", "wide", "mixed", "HL7", "HL7", "cell")
	numbers := l.oneOf("inline", "named", "named", "after", "before", "shared", "grouped")
	if numbers != "inline" && numbers != "named" || layout == "mixed" || layout == "cell" {
		l.quirks = append(l.quirks, numbers)
	}
	if l.signs = l.quirk("signs", 8); layout == "HL7" {
		return layout, l.message(numbers)
	}
	var lines []labLine
	suffix, note, genes := l.oneOf("", "结果"), layout == "wide" && l.quirk("note", 6), l.quirk("genes", 6)
	header, cell, _ := strings.Cut(l.oneOf("性别=女", "临床诊断=发热", "检验者=王", "患者类型=门诊", "标本状态=合格"), "=")
	for _, tube := range l.tubes {
		first := tube[0]
		switch layout {
		case "long":
			for _, o := range l.observations(tube, numbers, genes) {
				line := o.long(o.label, o.text)
				if numbers == "grouped" {
					line = append(line, []labCell{{"", "Ct值", o.ct()}})
				}
				lines = append(lines, line)
			}
		case "wide":
			line := append(first.line(), l.columns(tube, numbers, suffix, genes)...)
			if note {
				line = append(line, []labCell{{"", "其他", "阳性"}})
			}
			for i := range tube {
				tube[i].doubted = note && slices.ContainsFunc(tube, func(r trueResult) bool { return len(r.id) > 1 && r.outcome != "" })
			}
			lines = append(lines, line)
		case "mixed":
			lines = append(lines, append(first.long(first.name, l.said(first)), l.columns(tube[1:], numbers, suffix, genes)...))
		case "cell":
			var names, words, both []string
			for _, r := range tube {
				if r.outcome != "" {
					names, words, both = append(names, r.name), append(words, l.said(r)), append(both, r.name+l.said(r))
				}
			}
			lines = append(lines, first.long(strings.Join(names, "/"), l.oneOf(strings.Join(words, "/"), strings.Join(both, "；"))))
		}
	}
	for i := range lines {
		lines[i] = append(lines[i], []labCell{{"", header, cell}})
	}
	if l.quirk("repeats", 10) {
		lines = append(lines, lines...)
	}
	if (layout == "long" || slices.Contains([]string{"inline", "named", "shared"}, numbers) && !genes) && l.Intn(4) == 0 {
		return layout + " JSON", labObjects(lines)
	}
	return layout, l.table(lines)
}

// columns gives each test its own.
func (l *drawnLab) columns(tube []trueResult, numbers, suffix string, genes bool) (line labLine) {
	shared := ""
	for _, r := range tube {
		own, number := labCell{"", r.name + suffix, l.said(r)}, labCell{"", r.measure, r.number}
		switch shared = cmp.Or(shared, r.ct()); {
		case numbers == "inline":
			line = append(line, []labCell{{"", own.header, l.inline(r)}})
		case r.measure == "" || numbers == "shared":
			line = append(line, []labCell{own})
		case numbers == "named":
			line = append(line, []labCell{own}, []labCell{{"", r.name + r.measure, r.number}})
		case numbers == "after":
			line = append(line, []labCell{own, number})
		case numbers == "before":
			line = append(line, []labCell{number, own})
		default:
			line = append(line, []labCell{{r.name, "结果", own.text}, {" ", r.measure, r.number}})
		}
		if genes && r.id == "/" {
			line = append(line, []labCell{{"", "ORF1ab", own.text}, {"", "N基因", own.text}, {"", "内标", "26"}})
		}
	}
	if numbers == "shared" {
		line = append(line, []labCell{{"", "Ct值", shared}})
	}
	return line
}

// labObservation is a line of a long table, or an OBX.
type labObservation struct {
	trueResult
	label, text string
}

func (l *drawnLab) observations(tube []trueResult, numbers string, genes bool) (all []labObservation) {
	var shared []labObservation
	for i := range tube {
		if l.quirk("own status", 20) {
			tube[i].reportState = reportStates[l.Intn(len(reportStates))]
		}
		r := tube[i]
		own, number := labObservation{r, r.name, l.said(r)}, labObservation{r, r.measure, r.number}
		switch {
		case r.outcome == "":
			continue
		case numbers == "inline":
			all = append(all, labObservation{r, r.name, l.inline(r)})
		case r.number == "" || numbers == "grouped":
			all = append(all, own)
		case numbers == "named":
			all = append(all, own, labObservation{r, r.name + r.measure, r.number})
		case numbers == "after":
			all = append(all, own, number)
		case numbers == "before":
			all = append(all, number, own)
		default:
			all, shared = append(all, own), append(shared, number)
		}
		if genes && (r.id == "/" || r.id == "measles/rna") {
			all = append(all, labObservation{r, "N基因", own.text}, labObservation{r, "内标", "阳性"})
		}
	}
	if numbers == "named" {
		l.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	}
	return append(all, shared...)
}

func (l *drawnLab) table(lines []labLine) (text string) {
	order, merged, above := l.Perm(len(lines[0])), l.quirk("merged", 8), ""
	if l.Intn(2) == 0 {
		slices.Sort(order)
	}
	for n, line := range lines {
		var upper, lower, cells []string
		for _, i := range order {
			for _, c := range line[i] {
				if upper = append(upper, strings.TrimSpace(cmp.Or(c.group, c.header))); c.group == "" {
					c.header = ""
				}
				if merged && c.text == above {
					c.text = ""
				}
				lower, cells = append(lower, c.header), append(cells, c.text)
			}
		}
		if n == 0 {
			if text = csvLine(upper); cmp.Or(lower...) != "" {
				text += csvLine(lower)
			}
		}
		text, above = text+csvLine(cells), line[0][0].text
	}
	return text
}

func labObjects(lines []labLine) (text string) {
	for _, line := range lines {
		var fields []string
		for _, c := range slices.Concat(line...) {
			fields = append(fields, fmt.Sprintf("%q:%q", c.header, c.text))
		}
		text += "{" + strings.Join(fields, ",") + "}\n"
	}
	return text
}

func (l *drawnLab) message(numbers string) string {
	text := "MSH|^~\\&|LIS|L|||20220110130000||ORU^R01|1|P|2.5.1\nPID|1\n"
	genes, split, specimens, coded := l.quirk("genes", 6), l.Intn(3) == 0, l.Intn(2) == 0, l.Intn(2) == 0
	for _, tube := range l.tubes {
		size := len(tube)
		if split {
			size = 1
		}
		for results := range slices.Chunk(tube, size) {
			first, order := results[0], "95941-1^panel"
			if first.outcome == "" {
				continue
			} else if split {
				order = first.code + "^" + first.name
			}
			text += "OBR|1||" + first.tube + "|" + order + "|||20220110080000|||||||||||||||20220110130000\n"
			for _, o := range l.observations(results, numbers, genes) {
				name := "^" + o.label
				if coded && o.label == o.name {
					name = o.code + name
				}
				text += "OBX|1|ST|" + name + "||" + o.text + "||||||" + o.hl7 + "|||20220110120000\n" + l.oneOf("", "", "", "NTE|1||已电话通知\n")
			}
			if specimens {
				text += "SPM|1|" + first.tube + "\n"
			}
		}
	}
	return text
}
