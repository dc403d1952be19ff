package history

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"qianma/chaos/internal/oracle"
	"qianma/cluster/catalog"
)

// ErrCalls reports a difference in the tasks for positive people, which a background job maintains.
var ErrCalls = errors.New("the tasks of positives differ")

// compareWorklists checks the province's restricted people and its tasks to call positives against the model's codes.
func (c *client) compareWorklists(carrier int) error {
	restricted, err := c.restricted(carrier)
	var work struct {
		Tasks []struct{ Kind, Person string }
	}
	if err := cmp.Or(err, c.read(carrier, "/v1/tasks?division="+Division, &work)); err != nil {
		return err
	}
	var differences []error
	for _, p := range people {
		var listed []string
		called := false
		for _, d := range c.model.Documents(p) {
			listed = append(listed, restricted[c.pseudonyms[d]]...)
			for _, t := range work.Tasks {
				called = called || t.Person == c.pseudonyms[d] && (t.Kind == "positive" || t.Kind == "pool")
			}
		}
		slices.Sort(listed)
		if listed, want := slices.Compact(listed), c.model.Code(p).Restrictions; !slices.Equal(listed, want) {
			differences = append(differences, fmt.Errorf("%s is among the restricted at %s with %q\n  the model has %q", p, Carriers[carrier], listed, want))
		}
		if want := c.model.IsToBeCalled(p); called != want {
			differences = append(differences, fmt.Errorf("%w: that %s is to be called is %t at %s, and %t in the model", ErrCalls, p, called, Carriers[carrier], want))
		}
	}
	return errors.Join(differences...)
}

// restricted returns the restrictions that offices see, by pseudonym, as oracle.Describe formats them.
func (c *client) restricted(carrier int) (map[string][]string, error) {
	var page struct {
		People []struct {
			Person       string
			Restrictions []struct {
				Reason, Level, Source string
				Until                 time.Time
				ShortenedTo           time.Time `json:"shortened_to"`
			}
		}
	}
	err := c.read(carrier, "/v1/restricted?division="+Division, &page)
	all := map[string][]string{}
	for _, p := range page.People {
		for _, r := range p.Restrictions {
			all[p.Person] = append(all[p.Person], oracle.Describe(levelOf(r.Level), r.Reason, officeOf(r.Source), cmp.Or(r.ShortenedTo, r.Until).Sub(c.province.Now())))
		}
	}
	return all, err
}

// read asks a display as the clerk. Unlike lookUp it can be tried again.
func (c *client) read(carrier int, path string, v any) error {
	r, err := c.request(carrier, clerk, catalog.Display, path, nil)
	if err != nil || r.status != http.StatusOK {
		return cmp.Or(err, fmt.Errorf("GET %s: %s", path, r.text))
	}
	return json.Unmarshal(r.text, v)
}
