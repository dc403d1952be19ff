package office

import (
	"context"

	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/rules"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// The offline list for gates has digests of restricted people's document numbers. Many people on a list never
// applied for a code, so the number from their row is stored, encrypted like the number in an application.

// DocumentFact returns a fact that stores a restricted person's document. It returns nil if doc is nil,
// is already stored, or cannot be stored.
func (s *Snapshot) DocumentFact(p identity.Person, doc *identity.Document) *displaypb.Documented {
	if doc == nil || s.Office.Vault == nil {
		return nil
	}
	v, err := s.ViewOf(p)
	if err != nil {
		return nil
	}
	if _, _, _, alreadyStored := rules.DocumentOf(v, displaypb.Person(p)); alreadyStored {
		return nil
	}
	return s.Office.SealDocument(p, doc, s.At)
}

// SealDocument returns a fact that stores a person's document, or nil if the number cannot be encrypted.
func (o *Office) SealDocument(p identity.Person, doc *identity.Document, at int64) *displaypb.Documented {
	key, sealed, err := o.Vault.Seal(p, vault.Citizen{Number: doc.Number})
	if err != nil {
		return nil
	}
	return &displaypb.Documented{Person: displaypb.Person(p), At: at, DocumentKind: string(doc.Kind), KeyID: key, Sealed: sealed}
}

// CommitDocuments commits the rows' documents. A failure is only logged: the restrictions still apply,
// and the offline list counts their people as missing.
func (o *Office) CommitDocuments(ctx context.Context, rows []Row) {
	var all []intake.Row
	for i := range rows {
		if f := rows[i].Document; f != nil && rows[i].Problem == nil {
			all = append(all, o.RowOf(f).Row)
		}
	}
	if len(all) == 0 {
		return
	}
	if _, _, err := o.Intake.Many(ctx, web.Options{Ack: machine.Committed}, all); err != nil {
		o.Logger.Info("documents of people who are restricted were not kept; gates without a network will not know them", "people", len(all), "error", err)
	}
}
