package history

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"qianma/chaos/internal/oracle"
	"qianma/cluster/catalog"
)

// compare checks every person's colour at both carriers against the model. One batch request returns all colours. A
// single code also has reasons and end times, but costs as much as the batch. So it is read only for people whose code
// should have changed and for one more person in turn, unless all is true. Worklists are read after a code has changed.
func (c *client) compare(all bool) error {
	var differences, worklistErrs []error
	for carrier := range Carriers {
		c.model.At(c.step.N, c.province.Now(), carrier)
		group, err := c.group(carrier)
		if err != nil {
			return err
		}
		if all || c.step.duration() > 0 && len(c.model.RuleSets()) > 0 { // rule sets take effect as time passes
			differences = append(differences, c.compareRules(carrier))
		}
		changed := all
		for i, p := range people {
			want := c.model.Code(p)
			changed = changed || !equal(want, c.shown[carrier][p])
			hasTurn := (c.step.N+carrier)%(2*len(people)) == 2*i
			if all || hasTurn || !group[i].is(want) || !equal(want, c.shown[carrier][p]) {
				err = c.comparePhone(carrier, p, want)
			}
			if err == nil && !group[i].is(want) {
				err = fmt.Errorf("%s is %s in a check of the group at %s, and %s in the model", p, group[i].Level, Carriers[carrier], want.Level)
			}
			if err == nil {
				c.shown[carrier][p] = want
			}
			differences, err = append(differences, err), nil
		}
		if c.worklistsDue[carrier] = c.worklistsDue[carrier] || changed; c.worklistsDue[carrier] && errors.Join(differences...) == nil {
			err := c.compareWorklists(carrier)
			if c.worklistsDue[carrier] = err != nil; err != nil {
				worklistErrs = append(worklistErrs, err)
			}
		}
	}
	return cmp.Or(errors.Join(differences...), errors.Join(worklistErrs...))
}

func equal(a, b oracle.Code) bool {
	return a.Level == b.Level && slices.Equal(a.Restrictions, b.Restrictions)
}

// colour holds the fields that every response about a person's code has.
type colour struct{ Colour, Level string }

func (c colour) is(code oracle.Code) bool { return c == colour{code.Colour(), code.Level.String()} }

// group returns the colours of all people, in the order of people.
func (c *client) group(carrier int) ([]colour, error) {
	var rows []object
	for _, p := range people {
		rows = append(rows, object{"person": c.pseudonyms[p]})
	}
	r, err := c.request(carrier, phone, catalog.Display, "/v1/codes/batch", object{"rows": rows})
	var said struct{ Codes []colour }
	if err != nil || json.Unmarshal(r.text, &said) != nil || len(said.Codes) != len(people) {
		return nil, cmp.Or(err, fmt.Errorf("the group has no colours: %s", r.text))
	}
	return said.Codes, nil
}

// comparePhone checks one person's code. The second carrier is asked with a place in the neighbouring county, which must
// change nothing: every restriction of a history holds in the whole province.
func (c *client) comparePhone(carrier int, p oracle.Person, want oracle.Code) error {
	place := ""
	if carrier == 1 {
		place = "&place=" + string(map[oracle.Office]oracle.Office{yunyan: nanming, nanming: yunyan}[homes[p]])
	}
	r, err := c.request(carrier, phone, catalog.Display, "/v1/code?person="+c.pseudonyms[p]+place, nil)
	var shown struct {
		colour
		Reasons []struct {
			Code, Level, Source string
			Until               time.Time
		}
	}
	if err != nil || json.Unmarshal(r.text, &shown) != nil {
		return cmp.Or(err, fmt.Errorf("%s has no code: %s", p, r.text))
	}
	var restrictions []string
	for _, why := range shown.Reasons {
		if source := officeOf(why.Source); slices.Contains(offices, source) {
			restrictions = append(restrictions, oracle.Describe(levelOf(why.Level), why.Code, source, why.Until.Sub(c.province.Now())))
		}
	}
	slices.Sort(restrictions)
	if restrictions = slices.Compact(restrictions); !shown.is(want) || !slices.Equal(restrictions, want.Restrictions) {
		return fmt.Errorf("%s is %s at %s%s, shown %s %q\n  the model has %s %q", p, shown.Level, Carriers[carrier], place, shown.Colour, restrictions, want.Level, want.Restrictions)
	}
	return nil
}

// levelOf returns the level with the given name, or Green for an empty name.
func levelOf(name string) oracle.Level {
	return oracle.Level(max(0, slices.Index(oracle.Levels, name)))
}
