package record

import (
	"encoding/json/jsontext"
	"slices"
	"strings"
	"time"

	"qianma/internal/domain/identity"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

// Encoder turns a row's values into JSON for the province, or into a Reject.
type Encoder struct {
	Kind   *schema.Kind
	Zone   *time.Location
	order  []int       // the kind's columns, sorted by field
	Fixed  []string    // for each column, the value of rows that have none
	Last   [][2]string // for each column, the last cell and its parsed value: most cells repeat the cell above
	Unread []int       // for each lenient column, the cells that were left out
	Given  []string    // for each column, the value from Options.Set
	Kept   []int       // for each column, the number of rows that kept a different value
	Empty  []bool      // for each column, whether the last row left it to the options

	Lexicon *lexicon.Lexicon
	Rules   Rules
	aliased []int    // columns in which the sender may have words of their own
	Stated  []string // see KeepStated

	Deferred bool // Encode does nothing, because ResultRows validates the tube's rows together
}

func NewEncoder(m *mapping.Meaning, zone *time.Location) Encoder {
	k := m.Kind
	j := Encoder{Kind: k, Lexicon: &m.Lexicon, Deferred: k.Tested(), Zone: zone, Fixed: m.Fixed, Last: make([][2]string, len(k.Columns)), Unread: make([]int, len(k.Columns)),
		Given: m.Given, Empty: make([]bool, len(k.Columns)), Kept: make([]int, len(k.Columns)), Rules: CommonRules{}}
	for i := range k.Columns {
		if m.Lexicon.Own != nil && slices.Contains(lexicon.AliasedFields, k.Columns[i].Field) {
			j.aliased = append(j.aliased, i)
		}
		if k.Columns[i].Field != schema.Dropped {
			j.order = append(j.order, i)
		}
	}
	slices.SortFunc(j.order, func(a, b int) int { return strings.Compare(k.Columns[a].Field, k.Columns[b].Field) })
	return j
}

// Encode validates cleaned values, indexed by the kind's columns, and returns the row's JSON. It modifies values.
func (j *Encoder) Encode(values []string) ([]byte, *reject.Reject) {
	if j.Deferred {
		return nil, nil
	}
	for _, i := range j.aliased {
		values[i] = j.Lexicon.Term(j.Kind.Columns[i].Field, values[i])
	}
	if bad := j.Rules.Prepare(values); bad != nil {
		return nil, bad
	}
	for i := range j.Kind.Columns {
		c := &j.Kind.Columns[i]
		if schema.StatesNothing(c.Field, values[i]) {
			values[i] = ""
		}
		j.Empty[i] = values[i] == ""
		wanted := j.Rules.Fill(values, i, j.Fixed[i])
		switch {
		case c.Read == nil:
			continue
		case !wanted:
			values[i] = ""
			continue
		case values[i] == "" && c.Required:
			return nil, c.Rejects(reject.Invalid("the cell is empty", c.HowToFill()))
		case values[i] == "":
			continue
		case values[i] == j.Last[i][0]:
			values[i] = j.Last[i][1]
			continue
		case c.Lenient: // the column's parser reports any fault
			values[i] = strings.ToValidUTF8(values[i], "\ufffd")
		case values[i][0] == '#' && celltext.IsError(values[i]):
			return nil, c.Rejects(reject.Invalid("the spreadsheet shows an error in place of the value", "fix its formula, or make the column wider, and export the file again"))
		case values[i][0] == '=':
			return nil, c.Rejects(reject.Invalid("the cell holds a formula without its result", "open the file in a spreadsheet program, save it, and upload it again"))
		case celltext.IsGarbled(values[i]):
			return nil, &reject.Reject{Code: "garbled", Message: c.Called() + ": some characters were lost before the file came here", Fix: "type the cell again, or export the file again as UTF-8",
				Field: c.Field, Subject: c.Chinese()}
		}
		v, err := c.Read(values[i], j.Zone)
		if err != nil && c.Lenient && j.Rules.CanSendWithout(values, i) {
			values[i] = ""
			j.Unread[i]++
			continue
		}
		if err != nil {
			bad := c.Rejects(err)
			if c.Field == "channel" || j.Fixed[i] != "" { // the rows can do without the column
				bad.Fix += "; if the column is about something else, add --ignore HEADER"
			}
			return nil, bad
		}
		j.Last[i] = [2]string{values[i], v}
		values[i] = v
	}
	if field, err := j.parseDocument(values); err != nil {
		return nil, j.Kind.Columns[j.Kind.At(field)].Rejects(err)
	}
	if bad := j.Rules.Validate(values); bad != nil {
		return nil, bad
	}
	for i, given := range j.Given {
		if given != "" && values[i] != "" && values[i] != given && j.Kind.Columns[i].Field != "lab" { // see noteOtherLab
			j.Kept[i]++
		}
	}
	return j.Rules.Extend(j.marshal(values)), nil
}

// parseDocument parses the row's document, unless the row has only this system's person ID. field names the cell that caused an
// error.
func (j *Encoder) parseDocument(values []string) (field string, err error) {
	kind, number, country := j.Kind.At(parse.DocumentKind), j.Kind.At(parse.DocumentNumber), j.Kind.At(parse.DocumentCountry)
	if number < 0 {
		return "", nil
	}
	if values[number] == "" && values[j.Kind.At("person")] != "" {
		values[kind], values[country] = "", ""
		return "", nil
	}
	d, field, err := parse.Document(values[kind], values[number], values[country])
	if err != nil {
		return field, err
	}
	values[kind], values[number], values[country] = string(d.Kind), d.Number, d.Country
	if person := j.Kind.At("person"); values[person] != "" {
		if _, err := identity.ParsePerson(values[person]); err != nil {
			values[person] = "" // the sender's own number for them
		}
	}
	return "", nil
}

// marshal formats the row as JSON for the batch endpoint, with its fields sorted.
func (j *Encoder) marshal(values []string) []byte {
	out := append(make([]byte, 0, 320), '{')
	openObject := ""
	for _, i := range j.order {
		v, c := values[i], &j.Kind.Columns[i]
		if v == "" {
			continue
		}
		outer, field, nested := strings.Cut(c.Field, ".")
		if !nested {
			outer, field = "", c.Field
		}
		if outer != openObject {
			if openObject != "" {
				out = append(out, '}')
			}
			if openObject = outer; outer != "" {
				out = append(Comma(out), '"')
				out = append(append(out, outer...), `":{`...)
			}
		}
		out = append(Comma(out), '"')
		out = append(append(out, field...), `":`...)
		if c.Number {
			out = append(out, v...)
		} else {
			out = Quote(out, v)
		}
	}
	if openObject != "" {
		out = append(out, '}')
	}
	return append(out, '}')
}

func Comma(out []byte) []byte {
	if out[len(out)-1] == '{' {
		return out
	}
	return append(out, ',')
}

// Quote appends a JSON string.
func Quote(out []byte, s string) []byte {
	out, err := jsontext.AppendQuote(out, s)
	if err != nil {
		panic("sheet: a value that is not UTF-8 was not refused") // Encode should have rejected garbled values
	}
	return out
}

// KeepStated saves the raw values of a list's row, since Encode modifies them and stops at the first fault.
func (j *Encoder) KeepStated(values []string) {
	if j.Kind.Name == schema.Restrictions.Name {
		j.Stated = append(j.Stated[:0], values...)
	}
}

func (j *Encoder) UnreadSince(before []int) (fields []string) {
	for c, cells := range j.Unread {
		if cells > before[c] {
			fields = append(fields, j.Kind.Columns[c].Field)
		}
	}
	return fields
}
