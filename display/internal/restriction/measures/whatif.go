package measures

import (
	"cmp"
	"context"
	"encoding/json/v2"
	"net/http"
	"slices"
	"time"

	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/approval/preview"
	"qianma/display/internal/disease"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/jobs"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/internal/jsondiff"
)

const whatIfTimeout = 20 * time.Second

// whatIf counts the people whose risk level would change if a draft disease file were in force now.
func (s *Service) whatIf(ctx context.Context, declared *outbreaks.Reading, draft *disease.File) *preview.WhatIf {
	now := s.Now()
	out := &preview.WhatIf{Outbreak: len(ofDisease(declared.InForce(now), draft.ID)) > 0, Turned: []preview.Turn{}}
	if !out.Outbreak {
		return out
	}
	ctx, cancel := context.WithTimeout(ctx, whatIfTimeout)
	defer cancel()
	scan, counts := s.newScan(stored.MeasureTerm), map[preview.Turn]int{}
	err := jobs.Step(scan.step).Finish(ctx)
	if err == nil {
		err = s.codes.EvaluateMany(ctx, scan.sorted(), now, func(_ int, c *code.Evaluation) {
			evaluate := func(draft *disease.File) (colour, level string) {
				s.applyOutbreaks(c, declared, draft, now)
				c.Judge(now, s.Division, "")
				out.Unknown = out.Unknown || c.Verdict.Blind
				return c.Verdict.Colour.String(), c.Verdict.Level.String()
			}
			var change preview.Turn
			change.From, change.FromLevel = evaluate(nil)
			change.To, change.ToLevel = evaluate(draft)
			if change.FromLevel != change.ToLevel {
				counts[change]++
			}
		})
	}
	out.Unknown = out.Unknown || err != nil || !s.isFresh(scan.asOf)
	addTurns(out, counts)
	return out
}

// addTurns adds the counted changes of risk level to out, the most frequent first.
func addTurns(out *preview.WhatIf, counts map[preview.Turn]int) {
	for t, n := range counts {
		t.People = n
		out.Turned = append(out.Turned, t)
	}
	slices.SortFunc(out.Turned, func(a, b preview.Turn) int {
		return cmp.Or(b.People-a.People, cmp.Compare(a.FromLevel, b.FromLevel), cmp.Compare(a.ToLevel, b.ToLevel))
	})
}

// changes returns the differences between two editions of a disease file. It compares tests by id, not by
// position. before is empty for a first edition.
func changes(before, after []byte) []jsondiff.Change {
	all, _ := jsondiff.Changes(withTestsByID(before), withTestsByID(after))
	return all
}

// withTestsByID rewrites a disease file's array of tests as an object, keyed by id.
func withTestsByID(document []byte) []byte {
	file, tests := map[string]any{}, map[string]any{}
	_ = json.Unmarshal(document, &file) // it was checked, or is empty
	list, _ := file["tests"].([]any)
	for _, item := range list {
		test, _ := item.(map[string]any)
		id, _ := test["id"].(string)
		tests[id] = test
		delete(test, "id")
	}
	file["tests"] = tests
	raw, _ := json.Marshal(file) // what was read can be written
	return raw
}

// tryDraft is POST /v1/diseases/what-if. It changes nothing.
func (s *Service) tryDraft(req *office.Request, in *outbreaks.Draft) error {
	file, declared, err := s.drafts.Read(req, in)
	if err != nil {
		return err
	}
	edition := declared.Diseases.NextEdition(file.ID)
	return web.WriteJSON(req.Writer, http.StatusOK, map[string]any{
		"disease": file.ID, "edition": edition, "what_if": s.whatIf(req.Context, declared, file),
		"changes": append([]jsondiff.Change{}, changes(declared.Diseases.Before(file.ID, edition), in.Disease)...),
	})
}

// Detail adds to the preview of a disease file its differences from the previous edition. If the file is
// still the next edition, Detail also adds the changes of colour.
func (s *Service) Detail(lookup kinds.Lookup, fact displaypb.Body, row *preview.Row) {
	f, ok := fact.(*displaypb.DiseasePublished)
	if !ok {
		return
	}
	declared := s.board.In(lookup.Reader(displaypb.Person{}))
	row.Changes = changes(declared.Diseases.Before(f.Disease, f.Edition), f.Document)
	if draft, err := disease.Decode(f.Document); err == nil && f.Edition == declared.Diseases.NextEdition(f.Disease) {
		row.WhatIf = s.whatIf(context.Background(), declared, draft)
	}
}
