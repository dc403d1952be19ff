package history

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"time"

	"qianma/chaos/internal/oracle"
	"qianma/cluster/access"
)

// Province is the product under test, with access enforced. Carriers are indexes of Carriers.
type Province interface {
	// Serve answers a request to nucleic or display.
	Serve(carrier int, subsystem string, r *http.Request) (*http.Response, error)
	// Pass issues an access token.
	Pass(access.Caller) (string, error)
	Now() time.Time
	// Settle returns when every fact has reached every replica that it can reach.
	Settle() error
	// Until retries the condition holds until it returns nil. It returns the condition's error when retrying cannot help.
	Until(holds func() error) error

	Advance(time.Duration) error
	Cut(cut bool) error
	Restart(carrier int) error
}

// Failure is a history that ends at the step where the product and the model differ.
type Failure struct {
	Steps   []Step
	Answers []oracle.Answer // the model's answer to each step
	Err     error
}

// Error returns the history as text that Parse can read.
func (f *Failure) Error() string {
	var story strings.Builder
	for i, s := range f.Steps {
		fmt.Fprintf(&story, "%-100s # %v\n", s, f.Answers[i])
	}
	return story.String() + "# " + strings.ReplaceAll(f.Err.Error(), "\n", "\n# ")
}

// Play plays a history, and returns nil if the province agrees with the model throughout. cast selects a distinct set of
// people, so histories with different casts can run in one province, one after another.
func Play(p Province, cast uint64, history []Step) *Failure {
	return play(p, cast, history, false, nil)
}

// PlayWhole is Play for a history that is kept as a test: it fails at a step that the model leaves unspecified.
func PlayWhole(p Province, cast uint64, story []Step) *Failure {
	return play(p, cast, story, true, nil)
}

func play(p Province, cast uint64, history []Step, strict bool, afterStep func(*client)) *Failure {
	f, m := new(Failure), oracle.New(homes)
	c, err := newClient(p, cast, m)
	if f.Err = err; err != nil {
		return f
	}
	for _, s := range history {
		v := verbOf(s.Verb)
		m.At(s.N, p.Now(), s.Carrier)
		before := personStates(m)
		want := s.answer(m)
		if want == oracle.Unspecified && strict {
			f.Err = fmt.Errorf("step %d is not sent: the model does not say what it does", s.N)
			return f
		} else if want == oracle.Unspecified {
			continue
		}
		f.Steps, f.Answers = append(f.Steps, s), append(f.Answers, want)
		if f.Err = c.play(v, s, want, before); f.Err != nil {
			return f
		}
		if afterStep != nil {
			afterStep(c)
		}
	}
	if f.Err = p.Until(func() error { return c.compare(true) }); f.Err != nil {
		return f
	}
	return nil
}

func (c *client) play(v *verb, s Step, want oracle.Answer, before map[oracle.Person]personState) error {
	c.step, c.before = s, before
	c.model.At(s.N, c.model.Now(), s.Carrier) // re-evaluates the rows
	after, approves := personStates(c.model), want == oracle.Done && s.approves()
	var seen []approvalRow
	if approves {
		seen = c.approvalRows(s)
	}
	got := v.send(c, s.Args)
	if c.err != nil {
		return c.err
	}
	if c.answered = got.answer(); c.answered&want == 0 {
		return fmt.Errorf("the answer is %q, the model's %q: %s", got.answer(), want, got.text)
	}
	if id := got.proposal(); id != "" {
		c.proposals[s.N] = proposal{got.subsystem, id}
		if err := c.compareProposal(s.N); err != nil {
			return err
		}
	}
	if err := c.province.Settle(); err != nil {
		return err
	}
	err := c.province.Until(func() error { return c.compare(false) })
	if err == nil && approves {
		err = c.compareApproval(seen, before, after)
	}
	return cmp.Or(err, c.compareAudit(before, after))
}
