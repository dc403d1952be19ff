package main

import (
	"io/fs"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// purposesFile is the table to which a test holds every route.
const purposesFile = "chaos/internal/privacytest/routes.yaml"

func writePersonalData(p *page, s *source) error {
	text, err := fs.ReadFile(s, purposesFile)
	if err != nil {
		return err
	}
	var table struct {
		Purposes map[string]string
		Routes   map[string]map[string][]string
	}
	if err := yaml.Unmarshal(text, &table); err != nil {
		return err
	}
	routesWith := func(word string) string {
		var all []string
		for _, routes := range table.Routes {
			for route, words := range routes {
				if slices.Contains(words, word) {
					all = append(all, literal(route))
				}
			}
		}
		slices.Sort(all)
		return strings.Join(slices.Compact(all), ", ")
	}
	p.paragraph("A response has a full name, telephone or document number only for one of these purposes, and the [audit log](../operate/personal-data.md#the-audit-log) records it.\n"+
		"A test calls every route as every role, and fails on anything that `%s` does not allow.", purposesFile)
	p.table("Purpose", "Who reads full details", "Routes")
	for _, purpose := range slices.Sorted(maps.Keys(table.Purposes)) {
		p.row(literal(purpose), table.Purposes[purpose], routesWith(purpose))
	}
	p.paragraph("Other callers of those routes get at most a masked name and number. So do the callers of %s.\n"+
		"No other route shows a name. The [route index](api.md) has each route's roles.", routesWith("masked"))
	p.paragraph("Two features that an operator sets up send details to other systems. A [webhook](../operate/webhook.md) gets the telephone for each message.\n" +
		"A province in the [exchange](../features/exchange.md) gets a traveller's document number, encrypted for that province.")
	return nil
}
