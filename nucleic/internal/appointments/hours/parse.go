package hours

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// MaxText is the longest text in bytes.
const MaxText = 500

const (
	dash     = `[-‐‑–—―−~〜至到]+|to`
	serving  = `(?:开放|采样|采集|检测|服务|工作|营业)`
	weekWord = `(?:周|星期|礼拜)`
	numeral  = `[一二三四五六日天]`
	english  = `(?:mon|tues?|wed(?:nes)?|thu(?:rs?)?|fri|sat(?:ur)?|sun)(?:day)?`
)

// The tokens of a text. All patterns except dayName match only at the start.
var (
	blank      = regexp.MustCompile(`^[\s:]+`)
	heading    = regexp.MustCompile(`^\s*(?:` + serving + `时间|open)`)
	beforeSpan = regexp.MustCompile(`^(?:(?:全天候?|` + serving + `时间|开放|open)[\s:]*)+`)
	afterSpan  = regexp.MustCompile(`^\s*(?:开放|采样|检测|服务|营业)`)
	mark       = regexp.MustCompile(`^(?:(,)|([;。.|])|([、/&和及]|and)|(\()|(\)))`) // in the order of marks
	closed     = regexp.MustCompile(`^(?:(?:不对外|暂停)(?:开放|采样|服务)?|不开放|不采样|休息|停用|已?关闭|closed)`)
	allDay     = regexp.MustCompile(`^(?:(?:7[*x×])?24\s*(?:小时(?:全天候?|\(全天\))?|hours|h)|24/7)`)
	everyDay   = regexp.MustCompile(`^(?:每天|每日|全年(?:无休)?|daily)`)
	namedDays  = regexp.MustCompile(`^(?:(工作日|weekdays)|(周末|双休日|周六[,\s]+周日|weekends?))`)
	dayRange   = regexp.MustCompile(`^(每?` + weekWord + numeral + `|` + english + `)\s*(?:` + dash + `|一` + weekWord + `)\s*(` + weekWord + `?` + numeral + `|` + english + `)`)
	dayList    = regexp.MustCompile(`^(?:每?` + weekWord + numeral + `(?:(?:[、,/]|` + weekWord + `)` + numeral + `|[二三四五六日天])*|` + english + `)`)
	dayName    = regexp.MustCompile(numeral + `|` + english)
)

// These are left out before a text is read: the brackets of "上午(8:00-12:00)", and a last remark that holidays change nothing.
var (
	bracketedSpan = regexp.MustCompile(`(上午|中午|下午|晚上|全天)\s*\((\d[^(),;、]*)\)`)
	holidaysToo   = regexp.MustCompile(`[(,;\s](?:含节假日|节假日(?:不休息?|无休|照常|正常)(?:开放)?)[)。\s]*$`)
)

// The shape of a text has a letter for each part: T is a span, D days, E "every day", and C "closed".
// Punctuation is one of marks, with < and > for brackets.
// For example, "周一至周五 8:00-12:00;周日休息" has the shape "DT;DC".
const (
	marks      = ",;&<>"
	times      = `T(?:[,;&]?T)*`
	openDays   = `(?:D(?:[,&]?D)*E?|E)(?:,?` + times + `|<` + times + `>)`
	listed     = `D(?:&D)*` // a comma may also end a clause: "9:00-17:00 周一至周五，周日休息"
	closedDays = `(?:` + listed + `C|<` + listed + `C>)`
)

// Parse accepts only these shapes.
var (
	daysFirst = regexp.MustCompile(`^(?:C|` + times + `(?:[,;]?` + closedDays + `)*|(?:(?:` + openDays + `|` + closedDays + `)[,;&]?)+)[,;]*$`)
	daysLast  = regexp.MustCompile(`^(?:T` + listed + `|(?:T<` + listed + `>[,;&]?)+` + closedDays + `?)[,;]*$`)
	weekLast  = regexp.MustCompile(`^` + times + `[,;]?(?:[DE]|<[DE]>)[,;]*$`) // if it names all days
)

var errDays = errors.New("it is not clear which hours are for which days; write the days before their hours, and ; between the parts")

// days is a bit set of weekdays. Monday is the lowest bit.
type days uint8

const (
	workdays days = 0b0011111
	weekend  days = 0b1100000
)

// has reports whether the set contains a weekday, where 0 is Monday.
func (set days) has(weekday int) bool { return set&(1<<weekday) != 0 }

// rule gives a set of days their opening hours, or marks them as closed.
type rule struct {
	days   days // 0 if the text names no days, which means every day
	spans  []span
	closed bool
}

func (r *rule) isComplete() bool { return r.closed || len(r.spans) > 0 }

// Parse reads a text such as "周一至周五：8：30一11:30；下午2点-5点". A text that says "不对外" or "closed" is the empty Week.
func Parse(text string) (Week, error) {
	if len(text) > MaxText {
		return nil, fmt.Errorf("they are longer than %d bytes", MaxText)
	}
	text = holidaysToo.ReplaceAllString(strings.ToLower(norm.NFKC.String(text)), "")
	p := parser{rest: bracketedSpan.ReplaceAllString(text, "${1}${2} "), rules: make([]rule, 1)}
	p.take(heading)
	var shape []byte
	for p.take(blank); p.rest != ""; p.take(blank) {
		letter, err := p.step()
		if err != nil {
			return nil, err
		}
		shape = append(shape, letter)
	}
	switch {
	case daysFirst.Match(shape):
		return combine(p.rules)
	case weekLast.Match(shape) && (p.rules[1].days == 0 || p.rules[1].days == workdays|weekend):
		return combine(p.rules[:1])
	case daysLast.Match(shape):
		return combinePairs(p.rules)
	}
	return nil, errDays
}

// combinePairs gives each span the days that follow it. Closed days at the end must be all the others.
func combinePairs(rules []rule) (Week, error) {
	var pairs []rule
	others := workdays | weekend
	for ; len(rules) >= 2; rules = rules[2:] {
		pairs = append(pairs, rule{days: rules[1].days, spans: rules[0].spans})
		others &^= rules[1].days
	}
	if len(rules) == 1 && rules[0].closed && rules[0].days != others {
		return nil, errDays
	}
	return combine(pairs)
}

type parser struct {
	rest  string
	rules []rule
}

// take consumes a match of pattern from the start of p.rest, and returns its submatches, or nil.
func (p *parser) take(pattern *regexp.Regexp) []string {
	m := pattern.FindStringSubmatch(p.rest)
	if m != nil {
		p.rest = p.rest[len(m[0]):]
	}
	return m
}

// step reads one part, and returns its letter.
func (p *parser) step() (byte, error) {
	if m := p.take(mark); m != nil {
		if m[0] == ")" && !p.rules[len(p.rules)-1].isComplete() { // days in brackets do not apply to later hours
			p.rules = append(p.rules, rule{})
		}
		return marks[slices.Index(m[1:], m[0])], nil
	}
	if p.take(everyDay) != nil {
		p.addDays(0) // "every day" adds no days to "周一至周五每天"
		return 'E', nil
	}
	if named := p.days(); named != 0 {
		p.addDays(named)
		return 'D', nil
	}
	last := &p.rules[len(p.rules)-1]
	if p.take(closed) != nil {
		last.closed = true
		return 'C', nil
	}
	s, err := p.span()
	last.spans = append(last.spans, s)
	p.take(afterSpan)
	return 'T', err
}

// addDays adds days to the last rule. If that rule already has hours or is closed, it starts a new rule.
func (p *parser) addDays(named days) {
	if p.rules[len(p.rules)-1].isComplete() {
		p.rules = append(p.rules, rule{})
	}
	p.rules[len(p.rules)-1].days |= named
}

func (p *parser) span() (span, error) {
	text := p.rest
	p.take(beforeSpan)
	if p.take(allDay) != nil {
		return span{0, day}, nil
	}
	m := p.take(timeRange)
	if m == nil {
		return span{}, fmt.Errorf("%.12q is not understood", text)
	}
	s, ok := spanOf(m[1:])
	if !ok || !clockSign.MatchString(m[0]) {
		return s, fmt.Errorf("%q is no clear span of a 24-hour clock", strings.TrimSpace(m[0]))
	}
	return s, nil
}

func (p *parser) days() (set days) {
	if m := p.take(namedDays); m != nil {
		if m[1] != "" {
			return workdays
		}
		return weekend
	}
	if m := p.take(dayRange); m != nil {
		last := weekday(m[2])
		for d := weekday(m[1]); d != last; d = (d + 1) % 7 {
			set |= 1 << d
		}
		return set | 1<<last
	}
	if m := p.take(dayList); m != nil {
		for _, name := range dayName.FindAllString(m[0], -1) {
			set |= 1 << weekday(name)
		}
	}
	return set
}

// weekday is 0 for Monday. A numeral has three bytes, as the English abbreviation has.
func weekday(text string) int {
	name := dayName.FindString(text)[:3]
	return slices.IndexFunc([]string{"一mon", "二tue", "三wed", "四thu", "五fri", "六sat", "日天sun"}, func(names string) bool { return strings.Contains(names, name) })
}

// combine builds a Week from the rules. It refuses a day that gets hours from two rules, because it is unclear
// whether the second rule adds to the first or replaces it.
func combine(rules []rule) (Week, error) {
	var hours [7][]span
	var given, closedOn days
	for _, r := range rules {
		if r.days == 0 {
			r.days = workdays | weekend
		}
		switch {
		case r.closed:
			closedOn |= r.days
			continue
		case given&r.days != 0:
			return nil, errors.New("a day is given hours twice")
		case !areAscending(r.spans):
			return nil, errors.New("the times of a day overlap, or are not in order")
		}
		given |= r.days
		for d := range hours {
			if r.days.has(d) {
				hours[d] = r.spans
			}
		}
	}
	if given == 0 && closedOn != workdays|weekend {
		return nil, errors.New("they say only when it is closed")
	}
	if given != 0 && given&^closedOn == 0 {
		return nil, errDays
	}
	for d := range hours {
		if closedOn.has(d) {
			hours[d] = nil
		}
	}
	return weekOf(&hours), nil
}

func areAscending(spans []span) bool {
	for i := 1; i < len(spans); i++ {
		if spans[i].from < spans[i-1].to {
			return false
		}
	}
	return true
}
