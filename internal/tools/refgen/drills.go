package main

import (
	"cmp"
	"go/ast"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

func writeDrills(p *page, s *source) error {
	if err := writeDrillList(p, s); err != nil {
		return err
	}
	p.paragraph("## Steps\n\nEach entry of `steps` in a [drill file](drill-files.md#write-a-drill) has these fields.")
	if err := writeFields(p, s, "yaml", symbol{"chaos/drill", "Step"}, symbol{"chaos/fault", "Spec"}); err != nil {
		return err
	}
	forms := s.constants[symbol{"chaos/fault", "TargetForms"}]
	p.paragraph("## Targets\n\n```text%s```", s.text(forms.file, forms.value))
	p.paragraph("## Faults")
	p.table("Fault", "What happens")
	for _, fault := range faultsOf(s) {
		p.row(literal(fault[0]), plain(fault[1]))
	}
	p.paragraph("## Objectives")
	return writeFields(p, s, "yaml", symbol{"chaos/report", "Objectives"})
}

// faultsOf returns the name and description of each fault that package fault enters in its catalogue.
func faultsOf(s *source) (faults [][2]string) {
	for _, f := range s.files {
		if f.dir != "chaos/fault" {
			continue
		}
		for node := range ast.Preorder(f.File) {
			values := s.namedValues(f, node)
			name, says := s.text(f, cmp.Or(values["name"], values["kind"])), s.text(f, values["says"])
			if says != "" && says != variable {
				faults = append(faults, [2]string{name, says})
			}
		}
	}
	slices.SortFunc(faults, func(a, b [2]string) int { return cmp.Compare(a[0], b[0]) })
	return faults
}

func writeDrillList(p *page, s *source) error {
	p.paragraph("Run a drill with `qianma drill run NAME`. See [drills](../testing/drills.md). The definitions are in `chaos/drills`.")
	p.table("Drill", "Faults", "What it checks")
	return eachFile(s, "chaos/drills/*.yaml", func(name string, text []byte) error {
		var drill struct {
			Says  string
			Steps []struct{ Fault string }
		}
		if err := yaml.Unmarshal(text, &drill); err != nil {
			return err
		}
		var faults []string
		for _, step := range drill.Steps {
			if step.Fault != "" && !slices.Contains(faults, step.Fault) {
				faults = append(faults, step.Fault)
			}
		}
		p.row(literal(name), strings.Join(faults, ", "), plain(drill.Says))
		return nil
	})
}
