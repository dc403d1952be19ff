package mapping

import (
	"encoding/json"
	"slices"
	"strings"

	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/lazyregexp"
)

// Carried holds the options of an upload. They are written into the fix column of each rejected row,
// so that a corrected row is read with the same options when it is uploaded again.
type Carried struct {
	Set     map[string]string `json:"set,omitempty"`     // by a column's first header
	Columns map[string]string `json:"columns,omitempty"` // header mappings, without fixed values
	List    map[string]string `json:"list,omitempty"`    // the description of the rows' list: reason, title, sender
}

var carriedText = lazyregexp.New(`\(read with (\{.*\})\)`)

// maxCarried keeps a file of rejected rows within the limits of a table. A longer mapping has to be named again.
const maxCarried = 4 << 10

// String formats the options for a fix cell. It returns "" if there are none.
func (c Carried) String() string {
	raw, _ := json.Marshal(c) // cannot fail for maps of strings
	switch {
	case len(raw) == len("{}"):
		return ""
	case len(raw) > maxCarried && c.Columns != nil:
		c.Columns = nil
		return c.String()
	}
	return "(read with " + string(raw) + ")"
}

// CarriedIn returns the unparsed options found in a row's cells, or "".
func CarriedIn(cells []string) string {
	for _, cell := range slices.Backward(cells) {
		if strings.Contains(cell, "(read with {") {
			return carriedText.FindString(cell)
		}
	}
	return ""
}

func ParseCarried(text string) (c Carried, err error) {
	if m := carriedText.FindStringSubmatch(text); m != nil && json.Unmarshal([]byte(m[1]), &c) != nil {
		return c, reject.Invalid("the options in the column fix cannot be read: the cell was changed", "restore the cell, or fix the rows in the first file and upload that file again")
	}
	return c, nil
}
