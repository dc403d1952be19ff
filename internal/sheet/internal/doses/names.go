package doses

import (
	"hash/maphash"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

// maxChildren limits the number of people in a file whose names are compared.
const maxChildren = 1 << 20

// childNames finds document numbers that appear under several names, as twins' may. It is complete once hasOtherVaccine has
// read the file, so the first child's doses are rejected too.
type childNames map[uint64]uint64 // hash of the number → hash of the name, or 0 for several names

// nameDots drops the dot between the parts of a name, which keyboards write in many ways.
var nameDots = strings.NewReplacer("·", "", "•", "", "・", "", "･", "", "‧", "", "∙", "", "⋅", "", ".", "")

// checkName rejects a dose of a vaccine other than COVID-19's if its document number appears under several names.
func (d *doseRules) checkName(values []string, v lexicon.Vaccine) *reject.Reject {
	l := &d.meaning.Lexicon
	if l.Catalogue == nil || !l.MetAnother {
		return nil
	}
	cell := func(field string) string {
		return strings.ToUpper(celltext.Solid(celltext.Plain(values[d.meaning.Kind.At(field)])))
	}
	if name := cell(schema.Dropped); isUnstated(name) || celltext.IsDitto(name) || isNewborn(name) {
		return nil
	}
	who := cell("person")
	if cell(parse.DocumentNumber) != "" {
		number, _ := parse.Code(cell(parse.DocumentNumber), nil)
		doc, _, err := parse.Document(values[d.meaning.Kind.At(parse.DocumentKind)], number, cell(parse.DocumentCountry))
		if err != nil { // the row is rejected for this later, unless an option gives the document's kind
			doc.Number = cell(parse.DocumentNumber)
		}
		who = string(doc.Kind) + doc.Country + doc.Number
	}
	key, name := maphash.String(childSeed, who), maphash.String(childSeed, nameDots.Replace(cell(schema.Dropped)))|1
	switch first, known := d.children[key]; {
	case first == name, !known && !v.IsAnother():
	case known:
		if d.children[key] = 0; v.IsAnother() {
			return reject.Hold{Place: "another row", Says: reject.SaysOtherName}.Reject(reject.CodeInDoubt, "",
				"give each child its own number, or write one child's name alike in all rows; "+reject.EmptyCode)
		}
	case len(d.children) == maxChildren:
		return &reject.Reject{Code: reject.CodeInDoubt, Message: "the file has more people than can be compared by name", Fix: "upload the rejected rows as a file of their own"}
	case d.children == nil:
		d.children = childNames{key: name}
	default:
		d.children[key] = name
	}
	return nil
}

// isNewborn reports whether a child is still called by a parent's name, as at its first doses.
func isNewborn(name string) bool {
	return strings.HasSuffix(name, "之子") || strings.HasSuffix(name, "之女")
}

var childSeed = maphash.MakeSeed()
