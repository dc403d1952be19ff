package main

import (
	"encoding/json"
	"fmt"
	"strings"

	"qianma/internal/domain/divisions"
)

// generated are the scripts that have no source file, by the URLs under which pages list them.
var generated = map[string]func() ([]byte, error){
	"/generated/townships.js": townshipsScript,
	"/generated/cities.js":    citiesScript,
}

// townshipsScript fills TOWNSHIPS of places.js from the table that the servers use.
func townshipsScript() ([]byte, error) {
	const codeLength = 9
	names := map[string]string{}
	for line := range strings.Lines(divisions.Guizhou) {
		if cells := strings.Split(line, ","); len(cells[0]) == codeLength {
			names[cells[0]] = cells[1]
		}
	}
	object, err := json.Marshal(names)
	return fmt.Appendf(nil, `if (typeof OWN_DIVISIONS === "undefined") Object.assign(TOWNSHIPS, %s);`, object), err
}

// citiesScript fills CITIES of places.js with the cities of the other provinces.
func citiesScript() ([]byte, error) {
	const firstProvince, lastProvince = 11, 82
	names := map[string]string{}
	for province := firstProvince; province <= lastProvince; province++ {
		for _, city := range divisions.In(fmt.Sprintf("%d0000", province)) {
			names[city.Code] = city.Name
		}
	}
	object, err := json.Marshal(names)
	return fmt.Appendf(nil, "for (const [code, name] of Object.entries(%s)) if (!PLACES[code.slice(0, 2)]) CITIES[code] = name;", object), err
}
