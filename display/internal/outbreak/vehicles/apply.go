package vehicles

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/width"

	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/forget"
	"qianma/internal/domain/divisions"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
	"qianma/internal/domain/synthetic"
)

const (
	maxWords = 100
	guizhou  = "520000" // the default if the display has no configured division
)

var (
	plateForm  = regexp.MustCompile(`^[京津冀晋蒙辽吉黑沪苏浙皖闽赣鲁豫鄂湘粤桂琼渝川贵云藏陕甘青宁新][A-Z](?:[A-HJ-NP-Z0-9]{5,6}|[A-HJ-NP-Z0-9]{4}[港澳])$`)
	plateMarks = regexp.MustCompile(`[\s\pZ·•・.-]`)

	errPlate  = problem.New("vehicle_plate", "the plate is a trailer's, or is none", "give that of the lorry or the tractor, as 贵A12345")
	errRoute  = problem.New("vehicle_route", "the route has no end in this province, or an end is too wide or unknown", "give six digits for each end: a county here, as 520103, and a county or city elsewhere")
	errErased = problem.New(retention.CodeErased, "this pass was erased with one of its crew, and is not stored again", "delete the row from your table; a new pass has other dates or another crew")
	errWords  = rest.Invalid("cargo or via has more than 100 characters, or more than one line", "shorten it")
)

// Haul is the vehicle, route and cargo of a pass.
type Haul struct {
	Plate       string `json:"plate"`
	Origin      string `json:"origin"`
	Destination string `json:"destination"`
	Via         string `json:"via,omitempty"`
	Cargo       string `json:"cargo,omitempty"`
}

// sealedDetails is the encrypted part of an application.
type sealedDetails struct {
	Haul
	Numbers []string `json:"numbers"` // of the crew's documents, masked
}

func sealName(id displaypb.ID) string { return "vehicle " + id.String() }

type application struct {
	rest.Who // the driver
	Haul
	author
	Mate       *identity.Document `json:"mate"`
	SecondMate *identity.Document `json:"second_mate"`
	From       string             `json:"from"`
	Until      string             `json:"until"`
}

// Doubtful reports whether any crew member's document number looks wrong. The response then has a warning.
func (in *application) Doubtful() bool {
	return slices.ContainsFunc(in.crew(), func(w rest.Who) bool { return w.Doubtful() })
}

func (in *application) crew() []rest.Who {
	crew := []rest.Who{in.Who}
	for _, mate := range []*identity.Document{in.Mate, in.SecondMate} {
		if mate != nil {
			mate.Kind = cmp.Or(mate.Kind, identity.Resident)
			crew = append(crew, rest.Who{Document: mate})
		}
	}
	return crew
}

// apply is POST /v1/vehicles. A driver's own application counts as their agreement.
func (h handler) apply(req *office.Request, in *application) error {
	row, err := h.rowOf(req, in, false)
	if err != nil {
		return err
	}
	return req.SubmitOne(row)
}

// uploadRow converts a row of POST /v1/vehicles/batch. An upload does not count as any crew member's agreement.
func (h handler) uploadRow(req *office.Request, in *application) office.Row {
	if bad := req.Source(&in.Source); bad != nil {
		return office.Refused(bad)
	}
	row, err := h.rowOf(req, in, true)
	if err != nil {
		return office.Refused(problem.From(err))
	}
	return row
}

// preview is POST /v1/vehicles/check.
func (h handler) preview(w http.ResponseWriter, r *http.Request) error {
	req, rows, err := office.ReadBatch(h.Office, w, r, office.Bulk, h.uploadRow)
	if err != nil {
		return err
	}
	outcomes, err := req.Try(rows)
	if err != nil {
		return err
	}
	return web.WriteRows(w, nil, outcomes, h.Explain)
}

func (h handler) rowOf(req *office.Request, in *application, upload bool) (row office.Row, err error) {
	driver, _, bad := h.Identify(&in.Who)
	if bad == nil && !upload {
		bad = h.ActFor(req.Visit, driver)
	}
	if bad != nil {
		return row, bad
	}
	f, err := h.factOf(req, in)
	if err != nil {
		return row, err
	}
	if upload || in.isOffice(req, driver) {
		f.Operator, err = in.sign(req, f.Office)
	} else {
		f.Member = pass{VehicleApplied: f}.member(driver)
	}
	row = h.RowIn(shard, f)
	row.Location = "/v1/vehicles/office?pass=" + f.Pass.String()
	return row, cmp.Or(err, checkErased(req, f.Pass))
}

// checkErased refuses a pass that was erased with a crew member. Otherwise, uploading an old spreadsheet would
// store the person again, and bring the pass back without its revocation.
func checkErased(req *office.Request, id displaypb.ID) error {
	passesShard, err := req.ViewOf(identity.Person{})
	if err == nil && forget.WasErased(passesShard, key(tablePasses, id[:]), id) {
		return errErased
	}
	return err
}

func (h handler) factOf(req *office.Request, in *application) (f *displaypb.VehicleApplied, err error) {
	f = &displaypb.VehicleApplied{At: req.At, From: dayStart(in.From), Until: dayStart(in.Until) + retention.Day}
	if f.Office, err = h.officeOf(req, in.Haul); err != nil {
		return nil, err
	}
	numbers, err := h.crewOf(req, in)
	if err = cmp.Or(in.normalize(), err); err != nil {
		return nil, err
	}
	secret := sealedDetails{Haul: in.Haul}
	f.Crew = slices.SortedFunc(maps.Keys(numbers), func(a, b displaypb.ID) int { return bytes.Compare(a[:], b[:]) })
	for _, p := range f.Crew {
		secret.Numbers = append(secret.Numbers, numbers[p])
	}
	// The id is keyed, so that no plate can be guessed from it. It covers all that the crew and the approver see.
	terms := fmt.Sprintf("%q %v %d %d", []string{in.Plate, in.Origin, in.Destination, in.Via, in.Cargo}, f.Crew, f.From, f.Until)
	f.Pass = displaypb.ID(h.Hasher.Person(identity.Document{Kind: "vehicle", Number: displaypb.IDOf([]byte(terms)).String()}))
	plain, err := json.Marshal(secret)
	f.KeyID, f.Sealed = h.Vault.SealBytes(sealName(f.Pass), plain)
	return f, err
}

// dayStart returns the start of a day in China. For an invalid day it returns 0, which validateApplied refuses.
func dayStart(day string) int64 {
	at, _ := time.ParseInLocation(time.DateOnly, day, moment.Zone)
	return max(at.UnixMilli(), 0)
}

func (in *Haul) normalize() error {
	in.Plate = plateMarks.ReplaceAllString(strings.ToUpper(width.Fold.String(in.Plate)), "")
	if !plateForm.MatchString(in.Plate) {
		return errPlate
	}
	for _, words := range []*string{&in.Via, &in.Cargo} {
		*words = strings.TrimSpace(*words)
		if utf8.RuneCountInString(*words) > maxWords || strings.ContainsFunc(*words, unicode.IsControl) {
			return errWords
		}
	}
	return nil
}

// officeOf returns the deciding county: the origin, or the destination if the origin is in another province.
// An end in another province decides nothing, so its city is enough.
func (h handler) officeOf(req *office.Request, in Haul) (county string, err error) {
	if in.Origin == synthetic.County && in.Destination == synthetic.County {
		return synthetic.County, nil
	}
	for _, routeEnd := range []string{in.Destination, in.Origin} {
		city, known := divisions.CityOf(routeEnd)
		isCounty := core.NamesCounty(routeEnd) || slices.Contains(citiesWithoutCounties, routeEnd)
		isCountyOrCity := isCounty || routeEnd == city.Code && city != divisions.Abroad
		if !known || len(routeEnd) != 6 || !isCountyOrCity {
			return "", errRoute
		}
		if strings.HasPrefix(cmp.Or(h.Division, guizhou), routeEnd[:2]) {
			county = routeEnd
			if !isCounty || req.Recipient(routeEnd) != nil {
				return "", errRoute
			}
		}
	}
	if county == "" {
		return "", errRoute
	}
	return county, nil
}

// citiesWithoutCounties are the cities without counties: Dongguan, Zhongshan, Danzhou and Jiayuguan.
var citiesWithoutCounties = []string{"441900", "442000", "460400", "620200"}

// crewOf maps each crew member's pseudonym to their masked document number.
func (h handler) crewOf(req *office.Request, in *application) (map[displaypb.ID]string, error) {
	crew, numbers := in.crew(), map[displaypb.ID]string{}
	for _, who := range crew {
		p, _, bad := h.Identify(&who)
		if bad != nil {
			return nil, bad
		}
		if bad = req.CheckSynthetic(p, who.Document, in.Origin, in.Destination); bad != nil {
			return nil, bad
		}
		if who.Document != nil {
			doc, _, _ := who.Document.Normalize() // Identify has validated it
			numbers[displaypb.ID(p)] = identity.MaskNumber(doc.Number)
			continue
		}
		reader, err := req.ViewOf(p)
		if err != nil {
			return nil, err
		}
		_, numbers[displaypb.ID(p)] = h.Masked(reader, displaypb.Person(p))
	}
	if len(numbers) < len(crew) {
		return nil, h.Explain(codeCrew)
	}
	return numbers, nil
}
