//go:build !race

package privacytest

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"

	"qianma/cluster/access"
	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
	"qianma/nucleic/nucleicpb"
	vaccine "qianma/vaccine/api"
	vaccinerules "qianma/vaccine/rules"
	"qianma/vaccine/vaccinepb"
)

var (
	// codeFields name a thing that access tokens and later requests name too, so they are kept as they are typed.
	// So is a rule set, which two operators publish as a whole.
	codeFields = []string{"site", "lab", "box", "supplier", "community", "group", "backups", "doses_to", "urls", "upload", "rule_set"}
	// barcodeFields are stored as they are typed, and shown so to booths and labs.
	barcodeFields = []string{"tube", "tubes"}

	plantedNumber = regexp.MustCompile(`13\d{4}19650708\d{3}|EZ\d{7}`)
)

// planter types ID numbers where they do not belong, and remembers where each went.
type planter struct {
	*world
	doses    *machinetest.Proposer
	reading  []route
	count    int
	places   map[string]string // by number, without its check digit
	barcodes map[string]bool
	reported map[string]bool
}

func newPlanter(t *testing.T) (p *planter, writing map[string][]route, documentOf map[string]*openapi3.T) {
	p = &planter{world: newWorld(newProvince(t, newSecrets(t))), places: map[string]string{}, barcodes: map[string]bool{}, reported: map[string]bool{}}
	p.doses = p.newLog("vaccine", func(shard int) machine.Machine { return vaccinerules.New(shard) })
	p.servers["vaccine"] = p.newServer(access.Enforce)
	vaccine.New(vaccine.Config{Proposer: p.doses, HistoryFrom: p.display.HistoryFrom, Hasher: p.hasher, Clock: p.clock}).Register(p.servers["vaccine"])
	writing, documentOf = map[string][]route{}, map[string]*openapi3.T{}
	for _, subsystem := range []string{"display", "nucleic", "vaccine", "middlestore"} {
		documentOf[subsystem] = must(openapi3.NewLoader().LoadFromFile("../../../" + documents[subsystem]))
		for _, r := range routesIn(subsystem, documentOf[subsystem]) {
			if r.method == http.MethodGet && strings.HasPrefix(r.path, "/v1/") && r.path != "/v1/code.png" || r.path == "/v1/persons/export" {
				p.reading = append(p.reading, r)
			} else if r.contentType == web.JSON {
				writing[subsystem] = append(writing[subsystem], r)
			}
		}
	}
	return p, writing, documentOf
}

// number returns a new valid number, which is planted in a place.
func (p *planter) number(place string) string {
	p.count++
	number := numberOf(fmt.Sprintf("13%04d", p.count/900), "19650708", p.count%900)
	p.places[number[:17]] = place
	return number
}

// newcomer returns somebody with a passport and a tube that no request has named yet.
func (p *planter) newcomer() *resident {
	p.count++
	number := fmt.Sprintf("EZ%07d", p.count)
	r := &resident{document: object{"kind": "passport", "number": number, "country": "GBR"}, tube: fmt.Sprintf("N%07d", p.count)}
	r.person = p.personOf(r.document)
	return r
}

func (p *planter) personOf(document object) string {
	var resolved struct{ Person string }
	check(json.Unmarshal(p.serve(p.pass(keeper), post("display /v1/persons/resolve", object{"document": document})).Body.Bytes(), &resolved))
	return resolved.Person
}

// search fails the test if a text has a planted number.
func (p *planter) search(where, text string, mayHaveBarcodes bool) {
	for _, at := range plantedNumber.FindAllStringIndex(text, -1) {
		number := text[at[0]:at[1]]
		place := p.places[number]
		isOwnDocument := strings.HasSuffix(text[:at[0]], `"number":"`)
		if place == "" || isOwnDocument || mayHaveBarcodes && p.barcodes[number] || p.reported[place+where] {
			continue
		}
		p.reported[place+where] = true
		p.t.Errorf("%s has the number from %s: %q", where, place, text[max(0, at[0]-30):at[1]])
	}
}

// ask sends a request and searches its answer. It approves the proposal that the request may make.
func (p *planter) ask(by access.Caller, route string, req request) (accepted bool) {
	response := p.serve(p.pass(by), req)
	holdsTubes := req.subsystem == "nucleic" && (by.Roles.Has(access.Booth) || by.Roles.Has(access.Lab))
	p.search("the answer of "+req.subsystem+" "+route, fmt.Sprint(response.Header())+response.Body.String(), holdsTubes)
	if req.method == http.MethodPost && strings.Contains(response.Header().Get("Location"), "proposal=") {
		p.ask(approver, "POST /v1/approvals", post(req.subsystem+" /v1/approvals", object{"proposal": idsIn(response)["proposal"][0]}))
	}
	return succeeded(response)
}

// read calls the routes that show a person or a tube as an officer, or all routes if nobody is named.
func (p *planter) read(about *resident) {
	for _, r := range p.reading {
		s := &subject{resident: p.residents[0], division: homeCounty, id: "f_k5wq2mzt7hxc4bnr3dvj6yplae"}
		if r.requests(s); len(p.ids[s.idField]) > 0 {
			s.id = p.ids[s.idField][0]
		}
		if about != nil && !s.usesResident {
			continue
		} else if about != nil {
			s.resident = about
		}
		for _, req := range r.requests(s) {
			p.ask(staff("reader", wholeProvince, access.Officer), r.String(), req)
		}
	}
}

func (p *planter) searchStores() {
	for name, log := range map[string]*machinetest.Proposer{"nucleic": p.tubes, "vaccine": p.doses, "display": p.records} {
		for _, block := range log.Blocks(0) {
			p.search("the log of "+name, string(block.Body), true)
		}
		log.State(0).Scan(nil, nil, func(key, value []byte) bool {
			p.search("the state of "+name, string(key)+" "+string(value), true)
			return true
		})
	}
}

// textsIn returns the path to each string of a schema that may hold any text. An empty step enters an array.
func textsIn(schema *openapi3.Schema, path []string) (paths [][]string) {
	if len(path) > 6 {
		return nil
	}
	for _, part := range slices.Concat(schema.AllOf, schema.OneOf, schema.AnyOf) {
		paths = append(paths, textsIn(part.Value, path)...)
	}
	for _, name := range slices.Sorted(maps.Keys(schema.Properties)) {
		if name != "document" && !slices.Contains(codeFields, name) {
			paths = append(paths, textsIn(schema.Properties[name].Value, append(slices.Clip(path), name))...)
		}
	}
	if schema.Items != nil {
		paths = append(paths, textsIn(schema.Items.Value, append(slices.Clip(path), ""))...)
	}
	if schema.Type.Includes("string") && len(schema.Enum) == 0 && schema.Format == "" {
		paths = append(paths, path)
	}
	return paths
}

// with returns a body with a text at a path.
func with(body any, path []string, text string) any {
	if len(path) == 0 {
		return text
	}
	if path[0] == "" {
		elements, _ := body.([]any)
		return []any{with(append(elements, nil)[0], path[1:], text)}
	}
	fields := object{}
	if had, ok := body.(object); ok {
		maps.Copy(fields, had)
	}
	fields[path[0]] = with(fields[path[0]], path[1:], text)
	return fields
}

// plantIn sends a route's example with a number at a path, as each caller in turn, until it is accepted.
func (p *planter) plantIn(r route, path []string, form string) (accepted bool) {
	place := fmt.Sprintf("%s of %s %s (%s)", strings.Join(path, "."), r.subsystem, r, form)
	about, number := p.newcomer(), p.number(place)
	s := &subject{resident: about, division: homeCounty}
	if r.requests(s); len(p.ids[s.idField]) > 0 {
		s.id = slices.Max(p.ids[s.idField])
	}
	req, body := r.requests(s)[0], s.fill(r.example)
	if slices.ContainsFunc(path, func(step string) bool { return slices.Contains(barcodeFields, step) }) {
		if form != "valid" { // any other barcode is no ID number
			return false
		}
		p.barcodes[number[:17]], about.tube = true, number
	}
	switch form {
	case "a wrong check digit":
		number = number[:17] + map[bool]string{true: "1", false: "0"}[number[17] == '0']
	case "a trailing digit":
		number += "1"
	case "the row's passport":
		if number = about.document["number"].(string); !strings.Contains(req.body, number) {
			return false
		}
		p.places[number] = place
	}
	req.body = string(must(json.Marshal(with(body, path, number))))
	for _, by := range []access.Caller{booth, lab, keeper, staff("governor", wholeProvince, access.Officer), staff("operator", "", access.Operator), approver, realName, signedInAtProvider(about.person)} {
		if r.admits(by.Roles) && p.ask(by, r.String(), req) {
			if form == "valid" && !strings.HasSuffix(r.path, "/check") {
				p.read(about)
			}
			return true
		}
	}
	return false
}

// Goal: an ID number that is typed into a text is neither stored nor shown.
// Method: each string of each route that takes JSON gets a number of its own, in four forms.
func TestNoTextKeepsAnIDNumber(t *testing.T) {
	t.Parallel()
	p, writing, documentOf := newPlanter(t)
	accepted := map[string]bool{}
	for _, subsystem := range []string{"nucleic", "vaccine", "display"} {
		for _, r := range writing[subsystem] {
			if r.example == nil || strings.HasPrefix(r.path, "/v1/closing") { // which would end the province
				continue
			}
			schema := documentOf[subsystem].Paths.Value(r.path).Post.RequestBody.Value.Content[web.JSON].Schema.Value
			paths := textsIn(schema, nil)
			slices.SortFunc(paths, slices.Compare)
			for _, path := range slices.CompactFunc(paths, slices.Equal) {
				for _, form := range []string{"valid", "a wrong check digit", "a trailing digit", "the row's passport"} {
					if p.plantIn(r, path, form) {
						accepted[subsystem+" "+path[len(path)-1]+": "+form] = true
					}
				}
			}
		}
	}
	p.findTasks()
	p.read(nil)
	p.searchStores()
	for _, want := range []string{
		"nucleic tube: valid", "nucleic operator: valid", "nucleic device: a trailing digit", "nucleic method: valid", "vaccine batch: valid",
		"display reference: a wrong check digit", "display reference: a trailing digit", "display evidence: the row's passport",
	} {
		if !accepted[want] {
			t.Errorf("no request was accepted with %s, so the test proves too little", want)
		}
	}
}

// Goal: the same holds for the facts that machines send, and what a store has from an earlier release is not shown.
func TestNoFactShowsAnIDNumber(t *testing.T) {
	t.Parallel()
	p, _, _ := newPlanter(t)
	facts := func(r *resident, sender string) (swab, result, dose []byte) {
		text := func(field string) []byte { return []byte(p.number(field + " of " + sender)) }
		var person vaccinepb.Person
		copy(person[:], personBytes(r))
		now, tube := p.clock.Now().UnixMilli(), []byte(r.tube)
		registered := nucleicpb.Registered{Tube: tube, Person: person[:], Pool: 1, Site: []byte(homeCounty + "-001"), Division: []byte(homeCounty), SampledAt: now, DoorAt: now, Operator: text("operator"), Device: text("device")}
		resulted := nucleicpb.Resulted{Tube: tube, Lab: []byte("lab-01"), Outcome: nucleicpb.OutcomeNegative, Revision: 1, TestedAt: now, ReportedAt: now, DoorAt: now, Operator: text("operator"), Method: text("method")}
		given := vaccinepb.DoseGiven{Person: person, Product: "CoronaVac", Batch: string(text("batch")), Dose: 1, Site: homeCounty + "-001", Day: 19000, Operator: string(text("operator"))}
		return registered.AppendFact(nil), resulted.AppendFact(nil), given.AppendFact(nil)
	}
	batch := func(subsystem, path string, fact []byte) request {
		return request{subsystem, http.MethodPost, path, web.Facts, string(append(binary.AppendUvarint(nil, uint64(len(fact))), fact...))}
	}

	swab, result, dose := facts(p.newcomer(), "a machine")
	p.plant(booth, batch("nucleic", "/v1/registrations/batch", swab))
	p.plant(lab, batch("nucleic", "/v1/results/batch", result))
	p.plant(booth, batch("vaccine", "/v1/doses/batch", dose))
	p.searchStores()

	earlier := p.newcomer()
	swab, result, dose = facts(earlier, "an earlier release")
	must(p.tubes.Propose(t.Context(), 0, machine.Proposal{Commands: [][]byte{swab, result}}))
	must(p.doses.Propose(t.Context(), 0, machine.Proposal{Commands: [][]byte{dose}}))
	p.read(earlier)
	for by, again := range map[*access.Caller][]request{
		&booth: {batch("nucleic", "/v1/registrations/batch", swab), batch("vaccine", "/v1/doses/batch", dose)},
		&lab:   {batch("nucleic", "/v1/results/batch", result)},
	} {
		for _, req := range again {
			if answer := p.serve(p.pass(*by), req).Body.String(); !strings.Contains(answer, `"conflict":0`) || !strings.Contains(answer, `"rejected":0`) {
				t.Errorf("%s, sent again after the upgrade: %s", req.url, answer)
			}
		}
	}
}

func personBytes(r *resident) []byte {
	person := must(identity.ParsePerson(r.person))
	return person[:]
}

// Goal: a barcode that is an ID number takes its result. Offices see an alias, which leads to the tube, and the lab
// sees the barcode. Any other barcode of 18 digits is shown as it is.
func TestABarcodeThatIsAnIDNumber(t *testing.T) {
	t.Parallel()
	p, _, _ := newPlanter(t)
	const plain = "520103202209050002"
	printed := p.number("the barcode")
	p.barcodes[printed[:17]] = true
	for _, barcode := range []string{printed, plain} {
		r := p.newcomer()
		r.tube = barcode
		p.swab(r, barcode, "positive")
		p.findTasks()
		p.read(r)
		p.read(nil)

		record := p.serve(p.pass(keeper), get("/v1/record?person="+r.person)).Body.String()
		shown := regexp.MustCompile(`"tube":"([^"]+)"`).FindStringSubmatch(record)
		if shown == nil || !strings.Contains(record, `"positive"`) || (shown[1] == barcode) != (barcode == plain) {
			t.Fatalf("the record of %s: %s", barcode, record)
		}
		for _, path := range []string{"/v1/tubes/", "/v1/tubes?printed="} {
			for by, want := range map[*access.Caller]string{&keeper: shown[1], &lab: barcode} {
				answer := p.serve(p.pass(*by), request{subsystem: "nucleic", method: http.MethodGet, url: path + shown[1]}).Body.String()
				if !strings.Contains(answer, `"tube":"`+want+`"`) {
					t.Errorf("%s%s shows the %s: %s", path, shown[1], by.Principal, answer)
				}
			}
		}
		tasks := p.plant(keeper, get("/v1/tasks?tube="+shown[1]))["task"]
		if len(tasks) == 0 {
			t.Fatalf("%s leads to no task", shown[1])
		}
		p.plant(staff("keeper", wholeProvince, access.Officer), post("display /v1/tasks/batch", rows(object{"task": tasks[0], "act": "claimed"})))
		copied := p.serve(p.pass(signedInAtProvider(r.person)), post("display /v1/persons/export", object{"person": r.person})).Body.String()
		if !strings.Contains(copied, `"about":"`+shown[1]+`"`) {
			t.Errorf("the export of %s: %s", barcode, copied)
		}
		p.clock.Advance(time.Minute)
		p.plant(keeper, post("display /v1/discharges", object{"person": r.person, "tube": shown[1], "evidence": "two negative tests"}))
		if blocks := p.records.Blocks(0); !slices.ContainsFunc(blocks, func(b fact.Block) bool { return bytes.Contains(b.Body, []byte(barcode)) }) {
			t.Errorf("the discharge from %s does not name the tube", shown[1])
		}
		p.read(r)
	}
}
