package tasks

import (
	"log/slog"
	"testing"

	"qianma/cluster/clock"
	"qianma/display/displaypb"
	"qianma/display/internal/task/taskstore"
)

// What was done before a survey began is in what it found; what was done since may not be.
func TestActivityIsKeptUntilASurveyHasSeenIt(t *testing.T) {
	var a Activity
	store := taskstore.New(taskstore.Config{Clock: clock.Real, Logger: slog.New(slog.DiscardHandler)})
	defer store.Close()
	h := &Handler{activity: &a, store: store, positives: &follower{store: store}}
	before, during := taskKey{about: displaypb.ID{1}}, taskKey{about: displaypb.ID{2}}
	a.Add(before.about, before.person)
	survey := h.BeginSurvey()
	a.Add(during.about, during.person)
	if !a.has(before) {
		t.Error("forgotten before the survey has ended")
	}
	if survey.Finish(); a.has(before) || !a.has(during) {
		t.Errorf("after the survey: before it %v, during it %v", a.has(before), a.has(during))
	}
	if h.BeginSurvey().Finish(); len(a.recent) != 0 {
		t.Error("kept, although a survey has seen it")
	}
}
