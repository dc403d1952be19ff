package main

import (
	"cmp"
	_ "embed"
	"fmt"
	"go/ast"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"qianma/cluster/problem"
	"qianma/internal/alerts"
)

// explanation is one message that comes with a code.
type explanation struct{ message, fix string }

// codeEntry is what the source says about one error or warning code.
type codeEntry struct {
	comment      string // of its constant
	explanations []explanation
}

// maxExplanations is the most messages listed for a code. A general code such as "invalid" has hundreds.
const maxExplanations = 8

var (
	codeForm     = regexp.MustCompile(`^[a-z][a-z0-9_]+$`)
	codeConstant = regexp.MustCompile(`^[cC]ode[A-Z]`)
	// notCodes are values of constants whose names start with "code" in another sense.
	notCodes = []string{"code_answers", "code_colours", "code_system", "codeserver"}
)

// findCodes collects the constants named code…, and every call, literal or map entry that gives a code a message.
func findCodes(s *source) map[string]codeEntry {
	codes := map[string]codeEntry{}
	for id, c := range s.constants {
		code := s.text(c.file, c.value)
		isGeneral := id.dir == "cluster/problem" && c.comment != ""
		if codeForm.MatchString(code) && (isGeneral || codeConstant.MatchString(id.name)) {
			comment := strings.Replace(c.comment, id.name, "This code", 1)
			codes[code] = codeEntry{comment: max(comment, codes[code].comment)} // max: the same in any map order
		}
	}
	for _, f := range s.files {
		for node := range ast.Preorder(f.File) {
			code, e := explanationAt(s, f, node)
			hasWords := strings.Trim(e.message+e.fix, variable+": ") != ""
			if entry := codes[code]; hasWords && codeForm.MatchString(code) && !slices.Contains(entry.explanations, e) {
				entry.explanations = append(entry.explanations, e)
				codes[code] = entry
			}
		}
	}
	for _, word := range notCodes {
		delete(codes, word)
	}
	return codes
}

// explanationAt returns the code and message that a node declares, or empty strings.
func explanationAt(s *source, f *goFile, node ast.Node) (string, explanation) {
	if entry, ok := node.(*ast.KeyValueExpr); ok {
		_, keyIsConstant := s.constants[f.resolve(entry.Key)]
		if pair, ok := entry.Value.(*ast.CompositeLit); ok && keyIsConstant && len(pair.Elts) == 2 {
			if e := (explanation{s.text(f, pair.Elts[0]), s.text(f, pair.Elts[1])}); strings.Contains(e.message, " ") {
				return s.text(f, entry.Key), e
			}
		}
	}
	values := s.namedValues(f, node)
	message := cmp.Or(values["message"], values["text"], values["format"])
	return s.text(f, values["code"]), explanation{s.text(f, message), s.text(f, values["fix"])}
}

// addStatusProblems adds the codes under which `qianma status` lists alerts among its problems.
func addStatusProblems(codes map[string]codeEntry) {
	for _, c := range alerts.Conditions() {
		if c.Problem != "" {
			entry := codes[c.Problem]
			entry.explanations = append(entry.explanations, explanation{c.En.Title, "see the alert " + c.Name})
			codes[c.Problem] = entry
		}
	}
}

func writeCodes(p *page, s *source) error {
	codes := findCodes(s)
	addStatusProblems(codes)
	causes, err := parseCauses(causesFile, codes)
	if err != nil {
		return err
	}
	p.paragraph(`Codes are stable. Messages can change, so do not parse them. "…" stands for a value that is filled in at run time.

A code on an accepted row is a warning: the row was stored. A refused request has HTTP status 422 unless its entry or its route
names another. See [handling errors](../clients/api.md#errors).`)
	for _, code := range slices.Sorted(maps.Keys(codes)) {
		entry := codes[code]
		p.paragraph("## %s", code)
		if status := problem.New(problem.Code(code), "", "").Status(); status != http.StatusUnprocessableEntity {
			p.paragraph("HTTP %d %s.", status, http.StatusText(status))
		}
		writeExplanations(p, entry)
		if cause, ok := causes[code]; ok {
			p.paragraph("%s", strings.TrimSpace(cause))
		}
	}
	return nil
}

func writeExplanations(p *page, entry codeEntry) {
	count := len(entry.explanations)
	tooMany := count > maxExplanations
	switch {
	case entry.comment != "" && (count == 0 || tooMany):
		p.paragraph("Meaning: %s", plain(strings.TrimSpace(entry.comment)))
	case count == 0:
		p.paragraph("The message depends on the request.")
	default:
		p.table("Message", "What to do")
		for _, e := range entry.explanations[:min(count, maxExplanations)] {
			p.row(plain(e.message), plain(e.fix))
		}
		if tooMany {
			p.paragraph("The code also comes with other, similar messages.")
		}
	}
}

//go:embed causes.yaml
var causesFile []byte

// parseCauses reads the written part of the codes' entries. It refuses a cause whose code the source no longer has.
func parseCauses(text []byte, codes map[string]codeEntry) (map[string]string, error) {
	var causes map[string]string
	if err := yaml.Unmarshal(text, &causes); err != nil {
		return nil, fmt.Errorf("causes.yaml: %w", err)
	}
	for code := range causes {
		if _, ok := codes[code]; !ok {
			return nil, fmt.Errorf("causes.yaml explains %s, but the source has no such code", code)
		}
	}
	return causes, nil
}
