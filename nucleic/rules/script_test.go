package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"qianma/cluster/machine"
	"qianma/nucleic/nucleicpb"
)

// Goal: what the rules answer, and what a tube is afterwards, can be read and extended
// without Go. Method: the scripts under testdata/scripts. Each block sends commands to
// one carrier, or looks at what it holds; below the line stands the answer. To accept new
// answers run the test with -rewrite, and read the difference. The commands are those of
// script.command and script.run.
func TestScripts(t *testing.T) {
	datadriven.Walk(t, "testdata/scripts", func(t *testing.T, path string) {
		s := &script{"unicom": {door: newDoor(t)}, "mobile": {door: newDoor(t)}}
		datadriven.RunTest(t, path, s.run)
	})
}

// script is a province of two carriers that a text drives.
type script map[string]*scripted

// scripted is one carrier, and its facts that the other one lacks.
type scripted struct {
	*door
	facts [][]byte
}

// run answers one block: "unicom" or "mobile" with a command a line, "tube CODE", "list
// NAME", or "exchange", by which each carrier takes in what the other has accepted.
func (s *script) run(t *testing.T, d *datadriven.TestData) string {
	unicom, mobile := (*s)["unicom"], (*s)["mobile"]
	switch d.Cmd {
	case "unicom", "mobile":
		var out []string
		for line := range strings.Lines(d.Input) {
			name, args, err := datadriven.ParseLine(line)
			if err != nil {
				d.Fatalf(t, "%v", err)
			}
			out = append(out, (*s)[d.Cmd].send((*s)[d.Cmd].command(t, name, args)))
		}
		return strings.Join(out, "\n")
	case "exchange":
		slices.Reverse(mobile.facts) // the order must not matter
		unicom.fold(t, mobile.facts)
		mobile.fold(t, unicom.facts)
		unicom.facts, mobile.facts = nil, nil
		if key := unicom.mem.Diff(mobile.mem); key != "" {
			return fmt.Sprintf("the carriers differ at %q", key)
		}
		return "both hold the same"
	case "tube":
		return unicom.show(d.CmdArgs[0].Key)
	case "list":
		list, ok := ParseWorklist(d.CmdArgs[0].Key)
		if !ok {
			d.Fatalf(t, "there is no list %s", d.CmdArgs[0].Key)
		}
		return cmp.Or(strings.Join(unicom.listAtSite(list), "\n"), "nothing")
	}
	d.Fatalf(t, "there is no command %s", d.Cmd)
	return ""
}

// command writes one line as a command: person=N, pool=, revision=, outcome=, to=N, and
// sampled= and tested= in hours before noon, where they matter.
func (c *scripted) command(t *testing.T, name string, args []datadriven.CmdArg) []byte {
	a := datadriven.TestData{CmdArgs: args}
	var tube, box, outcome string
	var who, to, count int
	revision, pool, sampled, tested := 1, "10", 5, 2
	for key, to := range map[string]any{"tube": &tube, "box": &box, "outcome": &outcome, "person": &who, "to": &to,
		"count": &count, "revision": &revision, "pool": &pool, "sampled": &sampled, "tested": &tested} {
		a.MaybeScanArgs(t, key, to)
	}
	size, _ := nucleicpb.ParsePool(pool)
	found, _ := nucleicpb.ParseOutcome(outcome)
	switch name {
	case "open":
		return opened(tube, size)
	case "register":
		return reg(tube, who, func(m *nucleicpb.Registered) {
			m.Pool, m.Revision, m.SampledAt = size, uint32(revision), ms(-time.Duration(sampled)*time.Hour)
			if a.HasArg("offline") {
				m.Channel = nucleicpb.ChannelOffline
			}
		})
	case "seal":
		return sealed(tube, uint32(count))
	case "pack":
		return boxed(box, tube)
	case "receive":
		return received(tube, box)
	case "result":
		return res(tube, revision, found, func(m *nucleicpb.Resulted) { m.TestedAt = ms(-time.Duration(tested) * time.Hour) })
	case "void":
		if who == 0 {
			return voidResult(tube, revision, found)
		}
		return voidPerson(tube, who)
	case "rebind":
		return rebindPerson(tube, who, to)
	}
	t.Fatalf("there is no command %s", name)
	return nil
}

// send is the answer to a command, whose fact is folded here and kept for the other.
func (c *scripted) send(command []byte) string {
	d := c.m.Decide(c.mem, noon.UnixNano(), command)
	if d.Status == machine.Accepted || d.Status == machine.Conflicts {
		fact := slices.Clone(d.Fact)
		c.fold(c.t, [][]byte{fact})
		c.facts = append(c.facts, fact)
	}
	return strings.TrimSuffix(d.Status.String()+" "+d.Code, " ")
}

func (c *scripted) fold(t *testing.T, facts [][]byte) {
	for _, f := range facts {
		if err := c.m.Fold(c.mem, f); err != nil {
			t.Fatal(err)
		}
	}
}

// show is what is held of a tube.
func (c *scripted) show(code string) string {
	t, ok := ReadTube(c.mem, []byte(code))
	if !ok {
		return "nothing is held of it"
	}
	out := []string{fmt.Sprintf("pool of %v, %v", t.Pool(), t.Verdict.Outcome)}
	if t.Sealed != nil {
		out = append(out, "sealed")
	}
	voided := map[bool]string{true: " (voided)"}
	for _, m := range t.Members {
		out = append(out, fmt.Sprintf("person %d%s", m.Person[0], voided[!m.Live]))
	}
	for _, r := range t.Results {
		out = append(out, fmt.Sprintf("result %d: %v%s", r.Revision, r.Outcome, voided[r.Voided]))
	}
	for _, name := range ConflictNames(t.Conflicts) {
		out = append(out, "conflict: "+name)
	}
	return strings.Join(out, "\n")
}
