package main

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

func writeDrills(p *page, s *source) error {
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
