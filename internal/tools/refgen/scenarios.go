package main

import "strings"

func writeScenarios(p *page, s *source) error {
	p.paragraph("Each scenario states a rule and the expected result of every step. `make test` runs them all.\n" +
		"Where a scenario and a guide disagree, the scenario is right. See [how to read a scenario](tests.md#reading-a-scenario).")
	scenario := func(name string, text []byte) error {
		lines := strings.Split(strings.TrimSpace(string(text)), "\n")
		var rule []string
		for len(lines) > 0 && strings.HasPrefix(lines[0], "# ") {
			rule, lines = append(rule, lines[0][2:]), lines[1:]
		}
		p.paragraph("### %s\n\n%s\n\n```text\n%s\n```", name, strings.Join(rule, "\n"), strings.TrimSpace(strings.Join(lines, "\n")))
		return nil
	}
	p.paragraph("## Tubes and results\n\nThe expected answers follow each line of dashes.")
	if err := eachFile(s, "nucleic/rules/testdata/scripts/*.txt", scenario); err != nil {
		return err
	}
	p.paragraph("## Colours, lists and approvals\n\nThe expected answer, and each code that changes, follow `=>`.")
	return eachFile(s, "chaos/internal/modeltest/testdata/*.txt", scenario)
}
