package restriction_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
)

var tableStories = flag.Int("table-stories", 60, "how many stories TestATableAgreesWithWhatHappened plays")

// Goal: display tells the events of a table apart as they happened, whatever waits meanwhile.
// Method: a seeded story makes up the events of one person, and so needs no rule to recognise them in the
// editions that it sends. The person is restricted while the newest edition tells of an event that nobody has ended.
func TestATableAgreesWithWhatHappened(t *testing.T) {
	for seed := range uint64(*tableStories) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			s := &TableStory{Colour: "green", Enforced: NewEnforced(t), Rand: rand.New(rand.NewPCG(seed, 1)), Documents: []identity.Person{Somebody(1)}}
			s.Counties = OneOf(s, []string{"520103"}, []string{"520103", "520102"})
			defer func() {
				if t.Failed() {
					t.Log("story:", strings.Join(s.Steps, "; "))
				}
			}()
			s.Happen()
			steps := []func(){
				s.Send, s.Send, s.Send, s.Approve, s.Approve, s.Approve, s.Withdraw, s.Happen, s.Reclassify,
				s.Release, s.Appeal, s.Accept, s.Sign, s.Sign, s.Test, s.Join, s.Resend,
			}
			for range 60 {
				s.Later(time.Hour)
				s.Check(steps[s.IntN(len(steps))])
			}
		})
	}
}
