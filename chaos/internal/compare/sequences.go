package compare

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"
)

// SendSequences sends, to an empty province, the examples that succeed only after particular other
// requests. A refusal sets Err.
func (e *Explorer) SendSequences() {
	e.example("display POST /v1/citizens", nil)
	person := e.example("display POST /v1/persons/resolve", nil).find("person")
	for _, sequence := range []func(person string){
		e.signIn, e.runRound, e.callAndDischarge, e.matchLead, e.voidEnteredTest, e.liftMeasures, e.correctRecords, e.arriveFromPeer,
	} {
		sequence(person)
	}
}

func (e *Explorer) signIn(person string) {
	slip := e.example("display POST /v1/slips", nil).find("slip")
	e.example("display POST /v1/sessions", object{"slip": slip})
	e.example("display POST /v1/sessions/passes", object{"owner": person, "person": person})
	e.example("display POST /v1/sessions/verified", object{"secret": "the-secret-of-a-second-phone"})
}

func (e *Explorer) runRound(person string) {
	e.example("display POST /v1/rounds", object{"opens": e.fromNow(time.Hour), "closes": e.fromNow(6 * time.Hour)})
	round := e.example("display GET /v1/rounds", nil).find("rounds.round")
	e.example("display POST /v1/rounds/"+round+"/excuses", rowOf(object{"person": person, "reason": "bedridden"}))
	e.example("display POST /v1/rounds/"+round+"/end", nil)
}

func (e *Explorer) callAndDischarge(person string) {
	e.example("nucleic POST /v1/registrations", object{"pool": 1})
	stored := e.example("nucleic POST /v1/results", object{"outcome": "positive"})
	e.example("nucleic GET /v1/receipts?confirm="+stored.find("receipt.origin")+":"+stored.find("receipt.last"), nil)
	e.example("display POST /v1/tasks/contact", object{"task": e.claim("positive")})
	e.example("display POST /v1/discharges", object{"person": person})
}

func (e *Explorer) claim(kind string) (task string) {
	e.Err = cmp.Or(e.Err, e.recorder.Settle())
	task = e.example("display GET /v1/tasks?kind="+kind, nil).find("tasks.task")
	e.example("display POST /v1/tasks/batch", rowOf(object{"task": task, "act": "claimed"}))
	return task
}

func (e *Explorer) matchLead(string) {
	e.example("display POST /v1/suppliers/names", nil)
	list := strings.TrimPrefix(e.example("display POST /v1/lists", nil).Location, "/v1/lists/")
	e.example("display POST /v1/leads/batch", rowOf(object{"list": list, "phone": "19900000001"}))
	e.example("display POST /v1/suppliers/deliveries/check", object{"list": list})
	e.example("display POST /v1/suppliers/deliveries", object{"list": list})
	e.example("display POST /v1/leads/match", object{"task": e.claim("lead")})
}

func (e *Explorer) voidEnteredTest(person string) {
	e.example("display POST /v1/entered-tests", object{"person": person, "sampled_at": e.fromNow(-time.Hour), "reported_at": e.fromNow(0)})
	tube := e.example("display GET /v1/record?person="+person, nil).find("entries.test.tube")
	e.example("display POST /v1/entered-tests/voids", object{"person": person, "tube": tube})
}

func (e *Explorer) liftMeasures(person string) {
	e.example("display POST /v1/diseases", nil)
	e.example("display POST /v1/outbreaks", nil)
	for _, cause := range []string{"contact", "case"} {
		e.example("display POST /v1/measures", object{"person": person, "cause": cause})
	}
	e.example("display POST /v1/measures/lifts", object{"person": person, "cause": "contact"})
	e.example("display POST /v1/measures/lifts/batch", rowOf(object{"person": person, "disease": "measles", "evidence": "recovered"}))
}

func (e *Explorer) correctRecords(person string) {
	citizen := Caller("citizen")
	citizen.Division, citizen.Persons = "", []string{person}
	e.Send(citizen, "display", http.MethodPost, "/v1/declarations", object{"person": person, "contact": true})
	declaration := e.example("display GET /v1/record?person="+person, nil).find("entries.declaration.id")
	e.example("display POST /v1/corrections", object{"person": person, "fact": declaration})

	e.example("vaccine POST /v1/doses", nil)
	dose := e.example("vaccine GET /v1/persons/"+person+"/doses", nil).find("doses.fact")
	e.example("vaccine POST /v1/corrections", object{"person": person, "fact": dose, "operator": Caller("officer").Principal})
}

func (e *Explorer) arriveFromPeer(person string) {
	own := e.example("display POST /v1/exchange/card", nil)
	key := object{"sign": base64.StdEncoding.EncodeToString([]byte("the public key of some province.")), "encrypt": own.find("keys.encrypt")}
	card, err := json.Marshal(object{"version": 1, "province": "120000", "name": object{"zh": "天津", "en": "Tianjin"}, "telephone": "022-00000000", "keys": []any{key}})
	e.Err = cmp.Or(e.Err, err)
	e.example("display POST /v1/exchange/trust", object{"card": string(card)})
	e.example("display POST /v1/arrivals", nil)
	arrival := e.example("display GET /v1/arrivals?person="+person, nil).find("arrivals.id")
	e.example("display POST /v1/arrivals/end", object{"person": person, "arrival": arrival})
	e.example("display POST /v1/exchange/exports", nil)
	e.example("display POST /v1/exchange/distrust", nil)
}

func (e *Explorer) fromNow(d time.Duration) string {
	return e.recorder.Now().Add(d).Format(time.RFC3339)
}

func rowOf(row object) object { return object{"rows": []any{row}} }

// example sends "SUBSYSTEM METHOD URL" with the route's first example, in which some fields are replaced.
func (e *Explorer) example(request string, replaced object) Answer {
	words := strings.Fields(request)
	subsystem, method, target := words[0], words[1], words[2]
	path, _, _ := strings.Cut(target, "?")
	o, found := e.recorder.API.find(subsystem, method, path)
	if !found {
		e.Err = cmp.Or(e.Err, fmt.Errorf("the older build has no route for %s", request))
		return Answer{}
	}
	var body any
	if b := o.spec.RequestBody; b != nil {
		fields := e.values.adapt("", examplesOf(b.Value.Content["application/json"])[0], 0).(object)
		maps.Copy(fields, replaced)
		body = fields
	}
	role := "officer"
	if roles, _ := o.spec.Extensions["x-roles"].([]any); !slices.Contains(roles, any(role)) && roles[0] != "anyone" {
		role = fmt.Sprint(roles[0])
	}
	answer := e.Send(Caller(role), subsystem, method, target, body)
	if !answer.Accepted() {
		e.Err = cmp.Or(e.Err, fmt.Errorf("%s is refused: %s", request, answer.Body))
	}
	return answer
}

// find returns the first value at a path such as "tasks.task", or "".
func (a Answer) find(path string) string { return findIn(a.decoded(), strings.Split(path, ".")) }

func findIn(value any, path []string) string {
	if len(path) == 0 && value != nil {
		return fmt.Sprint(value)
	}
	switch value := value.(type) {
	case object:
		return findIn(value[path[0]], path[1:])
	case []any:
		for _, item := range value {
			if found := findIn(item, path); found != "" {
				return found
			}
		}
	}
	return ""
}
