package colour

import (
	"bytes"
	"crypto/sha256"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"qianma/internal/domain/divisions"
)

//go:embed guizhou.json
var builtin []byte

// Builtin returns the rule set that applies until another is published. It is version 0, and has always been in force.
func Builtin() *RuleSet {
	rs, err := ParseRuleSet(builtin)
	if err != nil {
		panic("colour: built-in rule set: " + err.Error())
	}
	return rs
}

// ParseRuleSet reads the document of a rule set and reports every fault at
// once. An unknown field is a fault, because partly understood rules could give people the wrong colour.
func ParseRuleSet(document []byte) (*RuleSet, error) {
	if len(document) > MaxRuleSet {
		return nil, fmt.Errorf("the rule set has %d bytes; at most %d", len(document), MaxRuleSet)
	}
	dec := json.NewDecoder(bytes.NewReader(document))
	dec.DisallowUnknownFields()
	rs := new(RuleSet)
	if err := dec.Decode(rs); err != nil {
		return nil, fmt.Errorf("the rule set is not readable: %w", err)
	}
	if _, err := dec.Token(); err != io.EOF {
		return nil, errors.New("the rule set is followed by something else")
	}
	return rs, rs.compile()
}

// compile checks the rule set and prepares it for Evaluate.
func (rs *RuleSet) compile() error {
	c := compiler{rs: rs}
	c.head()
	c.tests()
	c.data()
	c.display()
	c.causes()
	c.words()
	c.offices()
	c.measures()
	c.areaRefresh()
	c.trips()
	c.grace()
	c.digest()
	return errors.Join(c.faults...)
}

type compiler struct {
	rs     *RuleSet
	faults []error
}

func (c *compiler) fault(format string, args ...any) {
	c.faults = append(c.faults, fmt.Errorf(format, args...))
}

func (c *compiler) digest() {
	rules := *c.rs
	rules.Version, rules.EffectiveFrom, rules.TakesBack, rules.Shorten = 0, time.Time{}, "", nil
	document, _ := json.Marshal(&rules) // it was parsed from JSON, so this cannot fail
	c.rs.ready.rules = sha256.Sum256(document)
}

func (c *compiler) head() {
	rs := c.rs
	if !isName(rs.Name) {
		c.fault("name: want 1 to 32 lowercase letters, digits and dashes")
	}
	if rs.TakesBack != "" && !isRef(rs.TakesBack) {
		c.fault("takes_back: want a rule set and its version, such as guizhou@3")
	}
	rs.ready.ref = rs.Name + "@" + strconv.FormatUint(uint64(rs.Version), 10)
	rs.ready.effectiveFrom = rs.EffectiveFrom.UnixMilli()
}

func isName(s string) bool {
	return len(s) <= 32 && consistsOf(s, "abcdefghijklmnopqrstuvwxyz0123456789-")
}

// isRef reports whether s has the form guizhou@3.
func isRef(s string) bool {
	name, version, _ := strings.Cut(s, "@")
	return isName(name) && consistsOf(version, "0123456789")
}

func consistsOf(s, alphabet string) bool { return s != "" && strings.Trim(s, alphabet) == "" }

func (c *compiler) tests() {
	rs, r := c.rs, &c.rs.ready
	r.validity = c.hours("validity", rs.Validity.Hours)
	switch rs.Validity.CountedFrom {
	case FromSampled, FromReceived, FromReported:
	default:
		c.fault("validity.counted_from: want sampled, received or reported")
	}
	r.unproven = c.level("unproven", rs.Unproven)
	r.poolPositive = c.span("pool_positive", rs.PoolPositive, Yellow)
	r.positive = c.span("positive", rs.Positive, Orange)
	r.conflict = c.span("conflict", rs.Conflict, Yellow)
	r.inconclusive = c.span("inconclusive", rs.Inconclusive, Green)
	r.symptoms = c.span("symptoms", rs.Symptoms, Green)
	r.contact = c.span("contact", rs.Contact, Green)
}

func (c *compiler) data() {
	d, r := &c.rs.Data, &c.rs.ready
	if d.FreshSeconds < 1 || d.TrustedSeconds < d.FreshSeconds || d.TrustedSeconds > maxHours*3600 {
		c.fault("data: want 1 <= fresh_seconds <= trusted_seconds")
	}
	r.fresh, r.trusted = d.FreshSeconds*1000, d.TrustedSeconds*1000
	r.blind = c.level("data.blind_level", d.BlindLevel)
	colour, ok := parseColour(d.BlindColour)
	if !ok || r.blind == Green || colour == ShowGreen {
		c.fault("data: blind_level and blind_colour must be stated and must not be green")
	}
	r.blindColour = colour
	c.text("data.blind_word", d.BlindWord)
	c.text("data.stale_mark", d.StaleMark)
}

func (c *compiler) display() {
	for l := Green; l <= Purple; l++ {
		d, ok := c.rs.Display[l.String()]
		colour, known := parseColour(d.Colour)
		switch {
		case !ok || !known:
			c.fault("display.%s: want a colour: green, yellow, orange or red", l)
		case l >= Orange && colour < ShowOrange:
			c.fault("display.%s: may not be shown as %s", l, d.Colour)
		case colour == ShowGreen && l > Green && !d.Managed:
			c.fault("display.%s: shown as green, it must say that it is managed", l)
		}
		c.text("display."+l.String(), d.Word)
		c.rs.ready.level[l] = shown{colour, d.Managed, d.Word}
	}
	if len(c.rs.Display) != int(Purple) {
		c.fault("display: want exactly the five levels")
	}
}

func (c *compiler) causes() {
	for cause, d := range c.rs.Restrictions {
		c.span("restrictions."+cause, d, Yellow)
	}
	for cause, h := range c.rs.Shorten {
		if h < 0 || h > maxHours {
			c.fault("shorten.%s: hours must be 0 to %d", cause, maxHours)
		}
	}
}

func (c *compiler) words() {
	for code := range c.rs.Words {
		if _, ok := codeNumber[code]; !ok {
			c.fault("words.%s: no such reason", code)
		}
	}
	for i, code := range codes {
		text, ok := c.rs.Words[code]
		if !ok {
			text = defaultWords[code]
		}
		c.text("words."+string(code), text)
		c.rs.ready.words[i] = [2]template{parseTemplate(text.ZH), parseTemplate(text.EN)}
	}
}

func (c *compiler) hours(name string, h int) int64 {
	if h < 1 || h > maxHours {
		c.fault("%s: hours must be 1 to %d", name, maxHours)
	}
	return int64(h) * hour
}

func (c *compiler) level(name, s string) Level {
	l, ok := ParseLevel(s)
	if !ok {
		c.fault("%s: want green, yellow, orange, red or purple", name)
	}
	return l
}

func (c *compiler) span(name string, d Duration, least Level) span {
	l := c.level(name+".level", d.Level)
	if l < least {
		c.fault("%s.level: at least %s", name, least)
	}
	return span{l, c.hours(name, d.Hours)}
}

func (c *compiler) text(name string, t Text) {
	fits := func(s string) bool { return s != "" && len(s) <= 300 }
	if !fits(t.ZH) || !fits(t.EN) {
		c.fault("%s: want a text of 1 to 300 bytes in zh and in en", name)
	}
}

// validTestDays reports whether days rise strictly, from 1 to at most maxDay.
func validTestDays(days []int) bool {
	previous := 0
	for _, day := range days {
		if day <= previous || day > maxDay {
			return false
		}
		previous = day
	}
	return len(days) <= maxTestDays
}

func (c *compiler) measures() {
	if len(c.rs.Measures) == 0 {
		return
	}
	c.rs.ready.measures = make(map[Code]*Measure, len(c.rs.Measures))
	for _, cause := range slices.Sorted(maps.Keys(c.rs.Measures)) {
		m := c.rs.Measures[cause]
		c.text("measures."+cause+".order", m.Order)
		if !validTestDays(m.TestDays) {
			c.fault("measures.%s.test_days: want days from 1 on, each once and in order", cause)
		}
		if m.HoursApart < 0 || m.HoursApart > maxApart {
			c.fault("measures.%s.hours_apart: want 0 to %d", cause, maxApart)
		}
		c.rs.ready.measures[Code(cause)] = &m
	}
}

func (c *compiler) offices() {
	if len(c.rs.Offices) == 0 {
		return
	}
	c.rs.ready.offices = make(map[string]Office, len(c.rs.Offices))
	for _, division := range slices.Sorted(maps.Keys(c.rs.Offices)) {
		o := c.rs.Offices[division]
		if !IsDivision(division) {
			c.fault("offices.%s: want the code of a division, such as 520103", division)
		}
		c.text("offices."+division+".name", o.Name)
		if digits := strings.Trim(o.Telephone, "+0123456789 -"); digits != "" || len(o.Telephone) < 3 || len(o.Telephone) > maxTelephone {
			c.fault("offices.%s.telephone: want digits, spaces and dashes, such as 0851-12345", division)
		}
		c.rs.ready.offices[divisions.Code(division).Prefix()] = o
	}
}
