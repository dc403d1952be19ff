package history

import (
	"maps"
	"slices"

	"qianma/chaos/internal/oracle"
)

// Division is the province's division code.
const Division = string(oracle.Province)

// Two counties, a township of the first, and their city.
const (
	yunyan   oracle.Office = "520103"
	nanming  oracle.Office = "520102"
	township oracle.Office = "520103001000"
	city     oracle.Office = "520100"
)

var offices = []oracle.Office{yunyan, nanming, township, city}

// officeOf parses a division's code. A township's code has 9 or 12 digits.
func officeOf(code string) oracle.Office {
	if len(code) == 9 {
		code += "000"
	}
	return oracle.Office(code)
}

// homes maps each document to its home county. A name that ends in 2 is a person's second document.
var homes = map[oracle.Person]oracle.Office{"an": yunyan, "an2": yunyan, "bo": yunyan, "cai": nanming, "cai2": nanming, "du": nanming}

var people = slices.Sorted(maps.Keys(homes))

// nobody is the actor of steps that no user performs, such as the passing of time.
const nobody = "-"

// callers holds all callers, by name.
var callers = func() map[string]oracle.Caller {
	all := map[string]oracle.Caller{}
	add := func(name string, office oracle.Office, unit string, roles ...string) {
		all[name] = oracle.Caller{Name: name, Roles: roles, Office: office, Unit: unit}
	}
	for name, office := range map[string]oracle.Office{"yunyan": yunyan, "nanming": nanming, "township": township, "city": city} {
		add("officer-"+name, office, "", "officer")
		add("approver-"+name, office, "", "approver")
	}
	add("chief-yunyan", yunyan, "", "officer", "approver")
	add("booth-yunyan", yunyan, string(yunyan)+"-01", "booth")
	add("booth-nanming", nanming, string(nanming)+"-01", "booth")
	add("lab-1", city, "lab-1", "lab")
	add("lab-2", city, "lab-2", "lab")
	add("rule-service", city, "", "rules")
	add("operator-1", oracle.Province, "", "operator")
	add("operator-2", oracle.Province, "", "operator")
	add("operator-yunyan", yunyan, "", "operator")
	for _, p := range people {
		add(string(p), homes[p], "", "citizen")
	}
	return all
}()

var callerNames = slices.Sorted(maps.Keys(callers))
