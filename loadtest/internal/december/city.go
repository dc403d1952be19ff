// Package december plays the worst day of a wave against a province: everybody is tested, a third
// of the pools are positive, a county is sealed, and the offices are at work. It also uploads the
// ordinary weeks that make a province aged: see History.
//
// A person's fate follows from their index, so any code can be checked without a ledger.
// It assumes the built-in rule set. A City is safe for concurrent use.
package december

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
	"qianma/loadtest/population"
	"qianma/loadtest/province"
	"qianma/services/client"
)

const (
	poolSize      = 10
	positiveEvery = 3 // pools
	sealedEvery   = 8 // people: a million of Guiyang's eight
	sealedCounty  = synthetic.County

	// roundOffice is Guiyang, because an enforcing province has no rounds in synthetic divisions.
	// The progress of a city's round reads everybody, wherever they live.
	roundOffice = "520100"
)

var counties = synthetic.Counties(10)

func isPositive(person int) bool { return person/poolSize%positiveEvery == 0 }
func isSealed(person int) bool   { return person%sealedEvery == 0 }

// colourOf returns a person's expected colour once the day's uploads are done.
func colourOf(person int) string {
	switch {
	case isSealed(person):
		return "red"
	case isPositive(person):
		return "orange"
	}
	return "green"
}

// City is the load generator's population of seed 1, in a province on this machine.
type City struct {
	people    *population.People
	endpoints *province.Endpoints
	hasher    *identity.Hasher
	http      *http.Client
}

// Open reads the endpoints and keys in a data directory.
func Open(data string, people int) (*City, error) {
	e, err := province.LoadEndpoints(data)
	if err != nil {
		return nil, err
	}
	hasher, err := e.Hasher()
	transport := &http.Transport{TLSClientConfig: e.TLS(), MaxIdleConnsPerHost: 64, IdleConnTimeout: 30 * time.Second}
	return &City{population.New(1, uint32(people)), e, hasher, &http.Client{Transport: transport}}, err
}

// Positives is how many people are in positive pools.
func (c *City) Positives() int { return c.count(isPositive) }

// Sealed is how many people live in the sealed county.
func (c *City) Sealed() int { return c.count(isSealed) }

func (c *City) count(is func(person int) bool) (n int) {
	for person := range int(c.people.N) {
		if is(person) {
			n++
		}
	}
	return n
}

func (c *City) document(person int) client.Document {
	return client.Document{Kind: "resident", Number: string(c.people.AppendNumber(nil, uint32(person)))}
}

func (c *City) pseudonym(person int) identity.Person {
	return c.hasher.Person(identity.Document{Kind: identity.Resident, Number: c.document(person).Number})
}

// Addresses lists the processes of a subsystem as host:port.
func (c *City) Addresses(subsystem string) (all []string) {
	carriers, _ := c.endpoints.Pick(nil) // all of them: no error
	for _, carrier := range carriers {
		for _, url := range c.endpoints.Carriers[carrier][subsystem] {
			_, address, _ := strings.Cut(url, "://")
			all = append(all, address)
		}
	}
	return all
}

// nth picks a process of a subsystem round-robin.
func (c *City) nth(subsystem string, n int) string {
	all := c.Addresses(subsystem)
	return all[n%len(all)]
}

type object = map[string]any

// caller asks one process over HTTPS, with the data directory's access token for a role.
type caller struct{ *client.Client }

// patience bounds a request together with its repeats.
const patience = 5 * time.Minute

func (c *City) as(role access.Role, address string) caller {
	return caller{&client.Client{
		Endpoints: client.Endpoints{"any": {"any": {"https://" + address}}},
		Pass:      client.PassFile(access.PassFile(c.endpoints.Data, role)), HTTP: c.http, Timeout: patience,
	}}
}

// staff is a caller at the first display.
func (c *City) staff(role access.Role) caller { return c.as(role, c.nth(catalog.Display, 0)) }

// call repeats a request while its error is temporary, and decodes the answer into out.
func (c caller) call(ctx context.Context, path string, body, out any) (*client.Response, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	res, err := c.Do(ctx, client.Request{Path: path, Body: body})
	if err != nil {
		route, _, _ := strings.Cut(path, "?")
		return nil, fmt.Errorf("%s: %w", route, err)
	}
	return res, res.Decode(out)
}

// Colour asks one process for a person's code, once.
func (c *City) Colour(ctx context.Context, address string, person int) (string, error) {
	var code struct{ Colour string }
	err := c.as(access.Citizen, address).Get(ctx, "", "/v1/code?person="+c.pseudonym(person).String(), &code)
	return code.Colour, err
}

// Tasks returns how many people of positive pools a display has a task for, and whether the
// display reports its data as complete.
func (c *City) Tasks(ctx context.Context, address string) (open int, complete bool, err error) {
	var list struct {
		Open    int
		Unknown bool `json:"positives_unknown"`
	}
	err = c.as(access.Officer, address).Get(ctx, "", "/v1/tasks?kind=pool&limit=1&division="+synthetic.Prefecture, &list)
	return list.Open, err == nil && !list.Unknown, err
}

// GateList asks a display for the sealed county's offline list, once.
func (c *City) GateList(ctx context.Context, address string) (people, bytes int, err error) {
	var list struct {
		People int
		Filter string
	}
	err = c.as(access.Gate, address).Get(ctx, "", "/v1/gate-list?division="+sealedCounty, &list)
	return list.People, len(list.Filter), err
}
