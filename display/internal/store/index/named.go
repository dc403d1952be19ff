package index

import (
	"slices"
	"strings"

	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/internal/domain/identity"
)

// nobody replaces the pseudonym of an erased document. No document is linked to it.
var nobody = displaypb.Person{15: 1}

// Redact returns an encoded fact without its mentions of erased people. isErased reports whether an identifier
// (see Identifiers) belongs to an erased person. The result keeps the original's ids. A fact without such
// mentions is returned unchanged.
func Redact(fact []byte, isErased func(identifier string) bool) []byte {
	body, err := displaypb.Decode(fact)
	if err != nil {
		return fact
	}
	r := redactor{isErasedIdentifier: isErased}
	r.redactBody(body)
	if !r.changed {
		return fact
	}
	return displaypb.InPlaceOf(fact, body)
}

// redactor removes erased people from a decoded fact, in place.
type redactor struct {
	isErasedIdentifier func(string) bool
	changed            bool
}

func (r *redactor) redactBody(body displaypb.Body) {
	mentions := kinds.MentionsOf(body)
	for _, text := range mentions.Texts {
		r.redactText(text)
	}
	for _, words := range mentions.Words {
		if r.mentionsErased(*words) {
			*words, r.changed = strings.Join(slices.DeleteFunc(strings.Fields(*words), r.mentionsErased), " "), true
		}
	}
	for _, p := range mentions.Documents {
		if r.isErased(*p) {
			*p, r.changed = nobody, true
		}
	}
	for _, inner := range mentions.Facts {
		r.redactFact(inner)
	}
	switch f := body.(type) {
	case *displaypb.Proposed:
		r.redactStatement(&f.Statement)
	case *displaypb.Appealed: // the encrypted text was written by the filer
		if r.isErased(f.Filer) {
			f.Filer, f.KeyID, f.Sealed, r.changed = displaypb.Person{}, "", nil, true
		}
	}
}

func (r *redactor) mentionsErased(text string) bool {
	return slices.ContainsFunc(Identifiers(text), r.isErasedIdentifier)
}

func (r *redactor) isErased(p displaypb.Person) bool {
	return p != displaypb.Person{} && r.isErasedIdentifier(strings.ToUpper(identity.Person(p).String()))
}

// redactText replaces a whole text if it mentions an erased person. It keeps a proposal's id (q_…) at the
// start of the text, because the withdrawal of a list is interpreted by that id.
func (r *redactor) redactText(text *string) {
	if !r.mentionsErased(*text) {
		return
	}
	proposal, _, _ := strings.Cut(*text, " ")
	*text, r.changed = displaypb.Redacted(*text), true
	if strings.HasPrefix(proposal, "q_") && !r.mentionsErased(proposal) {
		*text = proposal + " " + *text
	}
}

func (r *redactor) redactFact(fact *[]byte) {
	if kept := Redact(*fact, r.isErasedIdentifier); !slices.Equal(kept, *fact) {
		*fact, r.changed = kept, true
	}
}

func (r *redactor) redactStatement(encoded *[]byte) {
	var statement displaypb.Statement
	if statement.Decode(*encoded) != nil {
		return
	}
	inner := redactor{isErasedIdentifier: r.isErasedIdentifier}
	inner.redactFact(&statement.Restriction)
	for i := range statement.Others {
		inner.redactText(&statement.Others[i].Evidence)
	}
	if inner.changed {
		*encoded, r.changed = statement.Append(nil), true
	}
}
