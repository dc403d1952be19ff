package loadtest

import (
	"bufio"
	"cmp"
	"fmt"

	"github.com/alecthomas/kong"

	"qianma/internal/domain/identity"
	"qianma/loadtest/population"
	"qianma/loadtest/profiles"
	"qianma/loadtest/province"
)

// PhonesCommand is `qianma load phones`. It prints the display profile's URLs for a third-party
// load generator. It needs the person key, because a code is requested by the person's pseudonym.
type PhonesCommand struct {
	Count     int      `help:"Number of URLs." default:"20000"`
	People    uint32   `help:"Number of people." default:"1000000"`
	Seed      uint64   `help:"The same seed gives the same people." default:"1"`
	Draw      uint64   `help:"The same draw gives the order of a run with that --draw." default:"1"`
	Zipf      float64  `help:"Zipf exponent: how much more often some people refresh than others." default:"1.1"`
	Cold      float64  `help:"Share of requests for people chosen evenly from everybody." default:"0.1"`
	Carriers  []string `help:"Carriers to use; empty: all."`
	Data      string   `help:"Data directory of the province." default:"./data" env:"QIANMA_DATA"`
	Endpoints string   `help:"File with the endpoints of a province elsewhere." aliases:"endpoint"`
}

// Validate is called by kong.
func (c *PhonesCommand) Validate() error {
	var f flagErrors
	f.want(c.Count >= 0, "count", c.Count, notBelow0)
	f.want(c.People >= 1 && c.People <= profiles.MostPeople, "people", c.People, fmt.Sprintf("from 1 to %d", profiles.MostPeople))
	f.want(c.Zipf > 0 && notBelow(c.Zipf, 0), "zipf", c.Zipf, above0)
	f.want(within(c.Cold, 0, 1), "cold", c.Cold, aShare)
	return f.err()
}

// Run prints one URL a line. All of a person's requests go to the same node.
func (c *PhonesCommand) Run(k *kong.Context) (err error) {
	defer setExitCode(k.Stderr, &err)
	from := cmp.Or(c.Endpoints, c.Data)
	e, err := province.LoadEndpoints(from)
	if err != nil {
		return err
	}
	carriers, err := e.Pick(c.Carriers)
	if err != nil {
		return err
	}
	hasher, err := e.Hasher()
	if err != nil {
		return err
	}
	var nodes []string
	for _, carrier := range carriers {
		processes := e.Carriers[carrier]
		nodes = append(nodes, processes[province.CodeSubsystem(processes)]...)
	}
	if len(nodes) == 0 {
		return fmt.Errorf("%s names no display node", from)
	}
	people := population.New(c.Seed, max(1, c.People))
	draw := profiles.Draw(people, c.Draw, 0, c.Zipf, c.Cold)
	out := bufio.NewWriter(k.Stdout)
	for range c.Count {
		person := draw.Next()
		document := identity.Document{Kind: identity.Resident, Number: string(people.AppendNumber(nil, person))}
		node := nodes[population.Mix(0, uint64(person))%uint64(len(nodes))]
		fmt.Fprintf(out, "%s%s\n", node, hasher.Person(document).Append([]byte(province.CodePath)))
	}
	return out.Flush()
}
