package schema

import (
	"bytes"
	"cmp"
	"embed"
	"encoding/json"
	"slices"
	"strings"
	"sync"

	"qianma/internal/sheet/internal/parse"
)

// Kinds are the files that a watched folder may hold, by name.
var Kinds = map[string]Kind{"registrations": load("registrations"), "results": load("results"), "doses": load("doses")}

// The other kinds of file.
var (
	Restrictions = load("restrictions") // people who are restricted together
	Leads        = load("leads")        // rows of such a list without a usable document
	People       = load("people")       // a group whose codes are asked for
	Pupils       = load("pupils")       // a class whose vaccinations are checked
	Measures     = load("measures")     // people who come under a measure of another disease
	Liftings     = load("liftings")     // people whose measures are to end
	Excuses      = load("excuses")      // people who need not come to a round
	RiskAreas    = load("areas")
	Residents    = load("residents") // a household register
	Sites        = load("sites")
	Venues       = load("venues")
	Stays        = load("stays") // days in cities, from a telephone company
	Passengers   = load("passengers")
	Vehicles     = load("vehicles") // applications for passes; a row's person is the driver
)

//go:embed kinds
var kindFiles embed.FS

// kindFile is a file in the folder kinds. Its fields are those of Kind and Column.
type kindFile struct {
	Name, Subsystem, Path string
	Template              []string
	Columns               []struct {
		Field, Type                     string
		Required, Many, Lenient, Number bool
		Headers, Fallbacks              []string
		StandIns                        []string `json:"stand_ins"`
		SameAs                          string   `json:"same_as"`

		Include     string              // a file whose columns are inserted here
		MoreHeaders map[string][]string `json:"more_headers"` // for those columns, by field
	}
}

// load reads an embedded file. A fault in it is a fault of the build, and panics.
func load(name string) Kind {
	raw, err := kindFiles.ReadFile("kinds/" + name + ".json")
	var file kindFile
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.DisallowUnknownFields()
	if err = cmp.Or(err, decoder.Decode(&file)); err != nil {
		panic("schema " + name + ": " + err.Error())
	}
	kind := Kind{Name: file.Name, Subsystem: file.Subsystem, Path: file.Path, Template: file.Template}
	for _, c := range file.Columns {
		if c.Include != "" {
			for _, included := range load(c.Include).Columns {
				included.Headers = append(included.Headers, c.MoreHeaders[included.Field]...)
				kind.Columns = append(kind.Columns, included)
			}
			continue
		}
		if c.Type != "" && parse.ByType[c.Type] == nil {
			panic("schema " + name + ": unknown type " + c.Type)
		}
		kind.Columns = append(kind.Columns, Column{
			Field: c.Field, Headers: c.Headers, StandIns: c.StandIns, Fallbacks: c.Fallbacks, SameAs: c.SameAs,
			Required: c.Required, Many: c.Many, Lenient: c.Lenient, Number: c.Number, Read: parse.ByType[c.Type],
		})
	}
	return kind
}

// KindFiled finds any kind by the name of its file, as "pupils".
func KindFiled(name string) (Kind, bool) {
	if !slices.Contains(TemplateNames(), name) {
		return Kind{}, false
	}
	return load(name), true
}

// TemplateNames lists the files that describe a kind, and not only columns to include.
var TemplateNames = sync.OnceValue(func() (names []string) {
	files, _ := kindFiles.ReadDir("kinds") // it is embedded
	for _, file := range files {
		if name := strings.TrimSuffix(file.Name(), ".json"); load(name).Name != "" {
			names = append(names, name)
		}
	}
	return names
})
