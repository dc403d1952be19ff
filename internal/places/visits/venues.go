package visits

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/synthetic"
	"qianma/internal/places/core"
	"qianma/internal/places/daykeys"
	"qianma/internal/places/factpb"
	"qianma/internal/places/store"
)

const (
	maxMinutes = 720
	maxDays    = 366
	pageSize   = 200
)

// usualMinutes is the assumed length of a visit, by kind of venue. 0 marks a private venue, whose visits stay on the phone.
var usualMinutes = map[string]uint32{
	"shop": 30, "market": 60, "restaurant": 90, "transport": 60, "leisure": 120, "school": 480, "workplace": 480, "hotel": maxMinutes, "other": 60,
	"worship": 0, "clinic": 0, "law_office": 0,
}

// privateNames make a venue private by its name, whatever kind its row gives.
var privateNames = []struct {
	kind string
	name *regexp.Regexp
}{
	{"clinic", regexp.MustCompile(`医院|诊所|门诊|卫生院|卫生室|卫生所|卫生站|卫生中心|卫生服务|医务室|医疗中心|医馆|保健院|戒毒|(?i)\b(hospital|clinic)\b`)},
	{"law_office", regexp.MustCompile(`律师|律所|法律援助|法律服务|(?i)\blaw (office|firm)\b`)},
	{"worship", regexp.MustCompile(`教堂|教会|福音堂|天主堂|礼拜|清真寺|道观|禅院|[寺庙庵]($|[(（])|(?i)\b(church|mosque|temple)\b`)},
}

// simplified covers the characters of privateNames, which a sign may have in their traditional form.
var simplified = strings.NewReplacer(strings.Split("醫医診诊門门衛卫務务療疗館馆師师會会禮礼觀观禪禅廟庙", "")...)

func isPrivate(v *factpb.Venue) bool { return usualMinutes[v.Type] == 0 }

// posterTerms is a venue as it appears in rows, responses and posters.
type posterTerms struct {
	Division string `json:"division"`
	Venue    string `json:"venue"`
	Name     string `json:"name"`
	Kind     string `json:"kind"`
	Minutes  uint32 `json:"minutes"`
	Until    string `json:"until"` // the poster's last day
}

func termsOf(v *factpb.Venue) posterTerms {
	return posterTerms{v.County, v.Code, v.Name, v.Type, v.Minutes, daykeys.DayOf(v.Until - 1).String()}
}

func (t posterTerms) fact() *factpb.Venue {
	last, _ := daykeys.ParseDay(t.Until)
	return &factpb.Venue{County: t.Division[:6], Code: t.Venue, Name: t.Name, Type: t.Kind, Minutes: t.Minutes, Until: (last + 1).Start()}
}

// currentPoster returns a poster's current state, given all facts about its venue. A venue that was ever private stays private.
func currentPoster(history []*factpb.Venue, poster *factpb.Venue) *factpb.Venue {
	current, ended := *poster, false
	for _, v := range history {
		if v.Until == poster.Until {
			if ended = ended || v.Ended; v.At >= current.At {
				current = *v
			}
		}
	}
	if i := slices.IndexFunc(history, isPrivate); i >= 0 {
		current.Type, current.Minutes = history[i].Type, 0
	}
	current.Ended = ended
	return &current
}

// hadEnded reports whether a poster had expired, or been ended by an officer, by the given time.
func hadEnded(history []*factpb.Venue, poster *factpb.Venue, at int64) bool {
	ends := func(end *factpb.Venue) bool { return end.Ended && end.Until == poster.Until && end.At <= at }
	return at >= poster.Until || slices.ContainsFunc(history, ends)
}

// isShared reports whether two venues with different names had one code at the given time, as can happen during a partition.
func isShared(history []*factpb.Venue, at int64) bool {
	names := map[string]bool{}
	for _, v := range history {
		if v.At <= at && !hadEnded(history, v, at) {
			names[v.Name] = true
		}
	}
	return len(names) > 1
}

var (
	errCounty     = problem.New("division_unknown", "division is no county of the province", "write its six digits, as 520103")
	errEnded      = problem.New("poster_ended", "the venue's poster with this last day was ended", "give it another last day, and print it again")
	errCodeTaken  = problem.New("venue_code_taken", "a venue of another name has this code in the county, and their visitors would count as having met", "give it a code of its own; to rename a venue, end its posters first")
	errCorrected  = problem.New("venue_corrected", "a later row has corrected this one, and stays in force", "to go back, give it one minute more or less, or register another last day")
	errRepeated   = problem.New("venue_repeated", "an earlier row of this batch gives the poster another kind or other minutes, and stands", "if this row is the right one, send it without the other")
	errNoVenue    = problem.New(problem.NotFound, "the county has no such poster", "take division, venue and until from GET /v1/venues")
	remarkPrivate = problem.New("diary_only", "by its name or an earlier row it is a place of worship, a clinic or a law office: visits stay on the phones", "if it is none, register it under another code and name")
)

// checkCounty checks that a division is a county in the caller's territory.
func (h Handler) checkCounty(v *access.Visit, division string) error {
	namesCounty := access.IsDivision(division) && division[4:6] != "00"
	known := division == synthetic.County || access.Above(h.Division, division) && v.Knows(division)
	if !namesCounty || !known {
		return errCounty
	}
	if bad := v.Over(division[:6]); bad != nil {
		return bad
	}
	return nil
}

// register handles one row of POST /v1/venues/batch.
func (h Handler) register(v *access.Visit, held store.Held, in *posterTerms) (row core.Row, err error) {
	in.Division = cmp.Or(in.Division, v.Home())
	usual, known := usualMinutes[in.Kind]
	last, validDay := daykeys.ParseDay(in.Until)
	switch err := h.checkCounty(v, in.Division); {
	case err != nil:
		return row, err
	case strings.TrimSpace(in.Venue) == "" || strings.TrimSpace(in.Name) == "" || !core.IsText(in.Venue, 40) || !core.IsText(in.Name, 60):
		return row, core.Invalid("venue or name is empty, or too long", "give a code of up to 40 characters, and a name of up to 60")
	case !known || in.Minutes > maxMinutes:
		return row, core.Invalid("the kind is not known, or minutes is over 720", "the kinds are "+strings.Join(slices.Sorted(maps.Keys(usualMinutes)), ", "))
	case !validDay || last < h.Today() || last > h.Today()+maxDays:
		return row, core.Invalid("until is no day of the next 366", "write the poster's last day, as 2022-12-31")
	}
	f := in.fact()
	f.Minutes, f.At = cmp.Or(f.Minutes, usual), h.Now()
	for _, p := range privateNames {
		if !isPrivate(f) && p.name.MatchString(simplified.Replace(strings.TrimSpace(f.Name))) {
			f.Type = p.kind
		}
	}
	history := held.Venue(f.County + f.Code)
	isAnother := func(v *factpb.Venue) bool {
		v = currentPoster(history, v)
		return v.Name != f.Name && !v.Ended && f.At < v.Until
	}
	switch current := currentPoster(history, f); {
	case current.Ended:
		return row, errEnded
	case slices.ContainsFunc(history, isAnother):
		return row, errCodeTaken
	case isPrivate(current) && !isPrivate(f):
		f.Type = current.Type
	}
	if isPrivate(f) {
		if f.Minutes = 0; usual > 0 {
			row.Remark = remarkPrivate
		}
	}
	previous := currentPoster(history, in.fact())
	if !isPrivate(f) && termsOf(previous) != termsOf(f) && slices.ContainsFunc(history, func(old *factpb.Venue) bool { return termsOf(old) == termsOf(f) }) {
		return row, errCorrected
	}
	f.At = max(f.At, previous.At+1) // supersede the earlier row, even if its clock was ahead
	err = v.Named(&f.Operator)
	row.Facts, row.Claims = [][]byte{factpb.Append(nil, f)}, claimsOf(f)
	return row, err
}

// claimsOf ensures that, within a request, a code has one name, and a poster has one kind and length of stay.
func claimsOf(f *factpb.Venue) []core.Claim {
	return []core.Claim{
		{Key: f.County + f.Code, Value: f.Name, Clash: errCodeTaken},
		{Key: fmt.Sprintln(f.County, f.Code, f.Until), Value: fmt.Sprintln(f.Type, f.Minutes), Clash: errRepeated},
	}
}

type endInput struct {
	Division string `json:"division"`
	Venue    string `json:"venue"`
	Until    string `json:"until"`
}

// end is POST /v1/venues/end.
func (h Handler) end(r *http.Request, in *endInput) (core.Written, error) {
	v := web.Visit(r)
	in.Division = cmp.Or(in.Division, v.Home())
	if err := h.checkCounty(v, in.Division); err != nil {
		return core.Written{}, err
	}
	var f *factpb.Venue
	err := h.Read(r.Context(), func(held store.Held) error {
		history := held.Venue(in.Division[:6] + in.Venue)
		i := slices.IndexFunc(history, func(f *factpb.Venue) bool { return termsOf(f).Until == in.Until })
		if i < 0 {
			return errNoVenue
		}
		f = currentPoster(history, history[i])
		f.Ended, f.Operator, f.At = true, "", h.Now()
		return v.Named(&f.Operator)
	})
	if err != nil {
		return core.Written{}, err
	}
	return h.Commit(r, factpb.Append(nil, f))
}

type listedPoster struct {
	posterTerms
	Poster string `json:"poster,omitempty"` // empty once the poster has ended
}

type venuePage struct {
	Venues []listedPoster `json:"venues"`
	Next   string         `json:"next,omitempty"`
}

var trailingZeros = regexp.MustCompile(`(00)+$`)

// showVenues is GET /v1/venues. It counts no visitors.
func (h Handler) showVenues(r *http.Request) (*venuePage, error) {
	q, out := r.URL.Query(), new(venuePage)
	office, err := h.Office(web.Visit(r), q.Get("division"))
	if err != nil {
		return nil, err
	}
	return out, h.Read(r.Context(), func(held store.Held) error {
		var history []*factpb.Venue // of one venue
		prefix := trailingZeros.ReplaceAllString(office[:6], "")
		if after := q.Get("after"); after != "" && !strings.HasPrefix(after, prefix) {
			return core.Invalid("after is not the next of an earlier answer", "begin without it")
		}
		for v := range held.Venues(prefix, q.Get("after")) {
			if len(history) > 0 && history[0].County+history[0].Code != v.County+v.Code {
				if out.Venues, history = append(out.Venues, h.posters(history, q.Get("q"))...), nil; len(out.Venues) >= pageSize {
					out.Next = v.County + v.Code
					break
				}
			}
			history = append(history, v)
		}
		out.Venues = append(out.Venues, h.posters(history, q.Get("q"))...)
		return nil
	})
}

// posters lists one venue's posters whose code equals text, or whose name contains it.
func (h Handler) posters(history []*factpb.Venue, text string) (all []listedPoster) {
	for _, v := range history {
		if v = currentPoster(history, v); v.Code == text || strings.Contains(v.Name, text) {
			one := listedPoster{posterTerms: termsOf(v)}
			if !v.Ended && h.Now() < v.Until {
				one.Poster = h.poster(one.posterTerms)
			}
			all = append(all, one)
		}
	}
	slices.SortFunc(all, func(a, b listedPoster) int { return cmp.Compare(b.Until, a.Until) })
	return slices.Compact(all)
}
