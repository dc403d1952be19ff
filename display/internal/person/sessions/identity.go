package sessions

import (
	"cmp"
	"context"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/person/citizens"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// A person who has signed in shows a code at booths instead of a card. So signing in stores the document, or
// nobody could identify the person after a positive result.

// documentFacts returns a fact with a person's document, unless document is nil or this replica has it.
func (h *Handler) documentFacts(p identity.Person, document *identity.Document) (facts []displaypb.Body) {
	if document == nil {
		return nil
	}
	var isStored bool
	readErr := h.ReadLocal(h.ShardOf(p), func(r machine.Reader) { _, _, _, isStored = rules.DocumentOf(r, displaypb.Person(p)) })
	if isStored && readErr == nil {
		return nil
	}
	if f := h.SealDocument(p, document, h.Now()); f != nil {
		facts = append(facts, f)
	}
	return facts
}

// KeepDocument stores a normalized document that the identity provider names. The phone that then opens a session
// knows only the pseudonym. A failure does not stop the sign-in: the phone still asks the person to apply.
func (h *Handler) KeepDocument(ctx context.Context, document identity.Document) {
	for _, f := range h.documentFacts(h.Hasher.Person(document), &document) {
		if _, err := h.commit(ctx, f); err != nil {
			h.Logger.Warn("the document of a sign-in could not be stored", "error", err)
		}
	}
}

// reportedFacts returns the facts for what is new in a real-name service's report. A name with a home in the
// province is an application. Anything less is stored as contact details, and the phone still asks the person to apply.
func (h *Handler) reportedFacts(ctx context.Context, p identity.Person, in citizens.Reported) ([]displaypb.Body, error) {
	if in.Name == "" && in.Phone == "" {
		return h.documentFacts(p, in.Document), nil
	}
	snap := h.Open(ctx)
	defer snap.Close()
	shard, err := snap.ViewOf(p)
	if err != nil {
		return nil, err
	}
	if in.Name == "" || !citizens.IsHomeInProvince(h.Core, in.Division) {
		facts, err := h.contactFacts(shard, p, in)
		return append(facts, h.documentFacts(p, in.Document)...), err
	}
	if bad := snap.CheckSynthetic(p, in.Document, in.Division); bad != nil {
		return nil, bad
	}
	application, isNew, err := in.Application(h.Core, shard, p, citizens.FromRealName)
	if err != nil {
		return nil, err
	}
	if !isNew { // the person's own application may lack a telephone
		return h.contactFacts(shard, p, in)
	}
	return []displaypb.Body{application}, nil
}

// contactFacts returns a fact with a name and telephone, as if from a list of no office, unless they are known.
func (h *Handler) contactFacts(shard machine.Reader, p identity.Person, in citizens.Reported) ([]displaypb.Body, error) {
	f := &displaypb.ContactListed{Person: displaypb.Person(p), Source: core.NoOffice, At: h.Now()}
	known, err := h.Contact(shard, f.Person, f.Source)
	given := vault.Citizen{Name: cmp.Or(in.Name, known.Name), Phone: cmp.Or(in.Phone, known.Phone)}
	unchanged := given.Name == known.Name && given.Phone == known.Phone
	if err != nil || unchanged {
		return nil, err
	}
	f.KeyID, f.Sealed, err = h.Vault.Seal(p, given)
	return []displaypb.Body{f}, err
}
