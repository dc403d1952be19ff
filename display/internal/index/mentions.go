package index

import (
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/width"

	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/display/displaypb"
)

var (
	identifier = regexp.MustCompile(`P_[A-Z2-7]{26}|\d{15,}X?|1[3-9]\d{9}|\b[A-Z]{1,2}\d{7,9}\b`)
	digitGap   = regexp.MustCompile(`(\d)[ -](\d)`)
)

// Identifiers are the resident's numbers, mobile telephones, passports, permits and pseudonyms in a text, in upper case.
func Identifiers(text string) []string {
	if text = width.Narrow.String(text); !mayIdentify(text) {
		return nil
	}
	text = strings.ToUpper(text)
	return slices.Compact(identifier.FindAllString(text+"\n"+digitGap.ReplaceAllString(text, "$1$2"), -1))
}

// mayIdentify spares most texts the expressions.
func mayIdentify(text string) bool {
	digits := 0
	for _, r := range text {
		if '0' <= r && r <= '9' {
			digits++
		}
	}
	return digits >= 7 || strings.Contains(text, "_")
}

// mentioned stands for an identifier in the place of a person.
func mentioned(identifier string) displaypb.Person {
	return displaypb.Person(displaypb.IDOf([]byte("mention " + strings.ToUpper(identifier))))
}

// EachMention calls fn with the measures of a shard, and the decisions about them, that have an identifier.
func EachMention(r machine.Reader, identifier string, fn func(displaypb.Body)) {
	Each(r, mentioned(identifier), func(_ displaypb.ID, _ int64, f displaypb.Body) { fn(f) })
}

// mentionsIn are the identifiers that a fact has beside its person.
func mentionsIn(body displaypb.Body) (all []string) {
	texts := func(texts ...string) {
		for _, text := range texts {
			all = append(all, Identifiers(text)...)
		}
	}
	documents := func(ids ...displaypb.ID) {
		for _, id := range ids {
			if id != (displaypb.ID{}) {
				all = append(all, identity.Person(id).String())
			}
		}
	}
	inner := func(restriction []byte) {
		if f, err := displaypb.Decode(restriction); err == nil {
			all = append(all, mentionsIn(f)...)
		}
	}
	switch f := body.(type) {
	case *displaypb.Restricted:
		texts(f.Evidence, f.Reference, f.FollowsUnder)
	case *displaypb.Proposed:
		inner(f.Restriction)
	case *displaypb.ReadAlone:
		documents(f.Documents...)
		inner(f.Restriction)
	case *displaypb.RowsRevised:
		documents(f.Documents...)
		for _, row := range f.Rows {
			inner(row.Restriction)
		}
	case *displaypb.Released:
		documents(displaypb.ID(f.Through))
		texts(f.Evidence, f.Reason)
	case *displaypb.Discharged:
		documents(displaypb.ID(f.Through))
		texts(f.Evidence)
	case *displaypb.AppealAnswered:
		texts(f.Reason)
	case *displaypb.ListOpened:
		texts(f.Title, f.Reference)
	case *displaypb.ListWithdrawn:
		texts(f.Evidence, f.Reason)
	}
	return all
}
