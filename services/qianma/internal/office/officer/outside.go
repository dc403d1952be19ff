package officer

import (
	"context"
	"strings"

	"qianma/internal/api/displayapi"
	"qianma/services/qianma/internal/cli/term"
)

// OutsideTest is `qianma outside-test`.
type OutsideTest struct {
	Enter enterTest   `cmd:"" help:"Enter a test of a province that is no peer. It takes two people."`
	List  listEntered `cmd:"" help:"Show a person's entered tests that count."`
	Void  voidEntered `cmd:"" help:"Void an entered test. It takes two people."`
}

type testedPerson struct {
	Who string `arg:"" help:"The person's pseudonym (p_…), or the number of their document."`
	documentFlags
}

type enterTest struct {
	twoPersonFlags
	testedPerson
	Outcome  string `arg:"" enum:"negative,positive" help:"negative or positive."`
	Province string `help:"The province that made the test, such as 440000." required:"" placeholder:"CODE"`
	Pool     uint32 `help:"How many people shared the tube; 1 for a single one." required:"" placeholder:"N"`
	Sampled  string `help:"When the swab was taken." required:"" placeholder:"TIME"`
	Reported string `help:"When the result was reported." required:"" placeholder:"TIME"`
	Evidence string `help:"The lab, and the number of its report. No name." required:"" placeholder:"TEXT"`
}

func (c *enterTest) Run(ctx context.Context, out *term.Output) (err error) {
	body := displayapi.EnterTestRequest{Province: c.Province, Outcome: c.Outcome, Pool: int(c.Pool), Evidence: c.Evidence}
	body.Person, body.Document = c.identify(c.Who)
	body.Signers = c.signers()
	if body.SampledAt, err = timeFlag("--sampled", c.Sampled); err != nil {
		return err
	}
	if body.ReportedAt, err = timeFlag("--reported", c.Reported); err != nil {
		return err
	}
	return c.write(ctx, out, displayapi.EnterTest(body), "the test counts, marked as entered")
}

type voidEntered struct {
	twoPersonFlags
	testedPerson
	Tube     string `arg:"" help:"The test, as 'list' names it."`
	Evidence string `help:"Why it does not count." required:"" placeholder:"TEXT"`
}

// enteredMark is the prefix of an entered test's name. The commands omit it, because it starts a comment in a shell.
const enteredMark = "#"

func (c *voidEntered) Run(ctx context.Context, out *term.Output) error {
	body := displayapi.VoidEnteredTestRequest{Tube: enteredMark + strings.TrimPrefix(c.Tube, enteredMark), Evidence: c.Evidence}
	body.Person, body.Document = c.identify(c.Who)
	body.Signers = c.signers()
	return c.write(ctx, out, displayapi.VoidEnteredTest(body), "the test is void")
}

type listEntered struct {
	options
	testedPerson
}

func (c *listEntered) Run(ctx context.Context, out *term.Output, client *Client) error {
	person, err := c.pseudonym(ctx, client, c.Who)
	if err != nil {
		return err
	}
	record, err := displayapi.ShowRecord(displayapi.ShowRecordParams{Person: person}).Try(ctx, client.api)
	if err != nil {
		return err
	}
	var rows [][]string
	for _, e := range record.Entries {
		if t := e.Test; t.Entered {
			rows = append(rows, []string{strings.TrimPrefix(t.Tube, enteredMark), t.Province, term.Timestamp(e.At), t.TubePool, t.Outcome})
		}
	}
	out.Table([]string{"TEST", "PROVINCE", "SAMPLED", "POOL", "OUTCOME"}, rows)
	return nil
}
