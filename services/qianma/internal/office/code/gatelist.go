package code

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"qianma/cluster/atomicfile"
	"qianma/cluster/problem"
	"qianma/display/token"
	"qianma/internal/api/displayapi"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
	"qianma/services/qianma/internal/cli/document"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// gateList is `qianma code gate-list`.
type gateList struct {
	province.Flags
	Division string `arg:"" help:"Code of the gate's division, such as 520103."`
	Out      string `help:"File for the list. Default: gate-list-DIVISION.json." type:"path" placeholder:"FILE"`
}

// Run fetches the list from the first display that answers.
func (c *gateList) Run(ctx context.Context, out *term.Output) error {
	p, err := c.Find(ctx)
	if err != nil {
		return err
	}
	if c.Out == "" {
		c.Out = "gate-list-" + c.Division + ".json"
	}
	var list json.RawMessage
	if err := displayapi.ShowGateList(displayapi.ShowGateListParams{Division: c.Division}).TryInto(ctx, p.API("", gateLimit), &list); err != nil {
		return err
	}
	return c.save(out, list)
}

// gateLimit bounds the request. It is long because the server pauses while it builds a list, to give codes
// priority.
const gateLimit = time.Minute

// save saves a fetched list. It refuses an expired list, and never replaces a current, complete list with a
// list that may lack positives.
func (c *gateList) save(out *term.Output, raw []byte) error {
	var l token.GateList
	if err := json.Unmarshal(raw, &l); err != nil {
		return err
	}
	if expired(l) {
		return problem.New(problem.Unavailable, "the display's list, as of "+term.Timestamp(l.AsOf)+", has expired by this device's clock; nothing was saved",
			"fetch it again in a minute; if that goes on, check this device's date, then tell the province's operators")
	}
	if l.PositivesUnknown {
		if kept, err := readList(c.Out); err == nil && !kept.PositivesUnknown && kept.Division == l.Division && !expired(kept) {
			return problem.New(problem.Unavailable, "the display does not know all positives at present; "+c.Out+" keeps the list of "+term.Timestamp(kept.AsOf),
				"fetch it again in a minute; if that goes on, save the new list with another --out, and check cards against both")
		}
		out.Println(lacksPositives)
	}
	if err := atomicfile.Replace(c.Out, raw, 0o600); err != nil {
		return err
	}
	out.Printf("%s: %d people of %s as of %s, %d bytes\n", c.Out, l.People, l.Division, term.Timestamp(l.AsOf), len(raw))
	if l.Missing > 0 {
		out.Printf("%d more are restricted there, and nobody knows their documents or their records cannot be read\n", l.Missing)
	}
	out.Println("it counts until the day ends: qianma code gate-check NUMBER --list " + c.Out)
	return nil
}

const lacksPositives = "the list may lack people who tested positive: fetch it again soon"

func expired(l token.GateList) bool {
	day := func(t time.Time) string { return t.In(moment.Zone).Format(time.DateOnly) }
	at, err := time.Parse(time.RFC3339, l.AsOf)
	return err != nil || day(at) < day(time.Now())
}

func readList(file string) (l token.GateList, err error) {
	f, err := os.Open(file)
	if err != nil {
		return l, err
	}
	raw, err := io.ReadAll(io.LimitReader(f, maxList))
	if err = errors.Join(err, f.Close()); err != nil || json.Unmarshal(raw, &l) != nil {
		return l, errors.Join(err, problem.New(problem.Invalid, file+" is not an offline restriction list", "fetch one with: qianma code gate-list DIVISION"))
	}
	return l, nil
}

// gateCheck is `qianma code gate-check`.
type gateCheck struct {
	verifyKeys
	Number string `arg:"" help:"The number of the document."`
	document.KindFlag
	List string `required:"" help:"List that 'qianma code gate-list' has fetched." type:"existingfile" placeholder:"FILE"`
}

// maxList bounds the size of a list. The longest list that a display makes has two million people, and takes about
// 4 MB if each has one document.
const maxList = 32 << 20

// Run verifies the list, and prints whether the document is on it.
func (c *gateCheck) Run(ctx context.Context, out *term.Output) error {
	set, _, err := c.keys(ctx)
	if err != nil {
		return err
	}
	d, anomalies, err := identity.Document{Kind: identity.Kind(c.Document(c.Number, "").Kind), Number: c.Number, Country: "XXX"}.Normalize()
	if err != nil {
		return err
	}
	l, err := readList(c.List)
	if err != nil {
		return err
	}
	var refused *token.Refusal
	if errors.As(l.Verify(set, time.Now()), &refused) {
		return problem.New(problem.Invalid, "the list decides nothing: "+refused.Message, "fetch one with: qianma code gate-list "+l.Division)
	}
	listName := fmt.Sprintf("the list of %s for %s, %s old", term.Timestamp(l.AsOf), l.Division, age(l.AsOf))
	if l.Has(string(d.Kind) + ":" + d.Number) {
		out.Printf("ASK: the number seems to be on %s; so does one in %d of those who are not\n", listName, l.OneIn)
		return nil
	}
	out.Printf("not on %s; that is no green code\n", listName)
	if l.PositivesUnknown {
		out.Println(lacksPositives)
	}
	if anomalies&identity.CheckDigit != 0 {
		out.Println("the number's check digit is wrong: compare it with the card, and check again")
	}
	return nil
}

func age(since string) string {
	at, _ := time.Parse(time.RFC3339, since) // Verify has validated the time
	minutes := int(time.Since(at).Minutes())
	return fmt.Sprintf("%d h %d min", minutes/60, minutes%60)
}
