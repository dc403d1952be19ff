package officer

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/internal/domain/moment"
	"qianma/internal/domain/textfile"
	"qianma/internal/jsondiff"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
)

// Rules is `qianma rules`.
type Rules struct {
	Show     showRules    `cmd:"" help:"Show the rule sets: which is in force, and which are going to be."`
	Compare  compareRules `cmd:"" help:"Say in what two rule sets differ."`
	WhatIf   WhatIf       `cmd:"" help:"Say who would turn from which colour to which under a draft of the rules. Changes nothing."`
	Publish  publishRules `cmd:"" help:"Put a draft in force, at once or from a time on."`
	Relax    relaxRules   `cmd:"" help:"Accept older negative tests for a few hours. Frees nobody who is restricted or positive."`
	TakeBack takeBack     `cmd:"" help:"Revert a mistaken rule set, or cancel a rule set that has not started."`
}

// ruleSet is a rule set as the API returns it.
type ruleSet struct {
	Ref           string          `json:"ref"`
	State         string          `json:"state"`
	EffectiveFrom string          `json:"effective_from"`
	Operator      string          `json:"operator"`
	Approver      string          `json:"approver"`
	Contested     bool            `json:"contested"`
	Without       string          `json:"without"`
	With          string          `json:"with"`
	Revives       string          `json:"revives"`
	RuleSet       json.RawMessage `json:"rule_set"`
}

// standing describes the rule set's state. A rule set that only cancels a scheduled rule set is described as
// such.
func (rs ruleSet) standing(all []ruleSet) string {
	var own struct {
		TakesBack string `json:"takes_back"`
	}
	if rs.State == "past" && json.Unmarshal(rs.RuleSet, &own) == nil &&
		slices.ContainsFunc(all, func(o ruleSet) bool { return o.Ref == own.TakesBack && o.EffectiveFrom == rs.EffectiveFrom }) {
		return "calls off " + own.TakesBack
	}
	if rs.Contested {
		return rs.State + ", contested"
	}
	return rs.State
}

func (c *Client) ruleSets(ctx context.Context) ([]ruleSet, error) {
	var all struct {
		RuleSets []ruleSet `json:"rule_sets"`
	}
	err := displayapi.ShowRuleSets(displayapi.ShowRuleSetsParams{}).TryInto(ctx, c.api, &all)
	return all.RuleSets, err
}

// inForce is the argument that selects the rule set in force.
const inForce = "in-force"

// document returns the rules that name refers to: a file, a rule set's reference, or inForce.
func (c *Client) document(ctx context.Context, name string) (json.RawMessage, error) {
	if raw, err := textfile.Read(name); err == nil {
		return raw, nil
	}
	all, err := c.ruleSets(ctx)
	if err != nil {
		return nil, err
	}
	for _, rs := range all {
		if rs.Ref == name || name == inForce && rs.State == "in_force" {
			return rs.RuleSet, nil
		}
	}
	return nil, problem.New(problem.NotFound, "there is neither a rule set nor a file "+strconv.Quote(name), "look at: qianma rules show")
}

type showRules struct {
	options
	RuleSet string `arg:"" optional:"" help:"Print this one as JSON, to begin a draft with: guizhou@3, or in-force."`
}

func (c *showRules) Run(ctx context.Context, out *term.Output, client *Client) error {
	if c.RuleSet != "" {
		return client.draft(ctx, out, c.RuleSet)
	}
	all, err := client.ruleSets(ctx)
	if err != nil {
		return err
	}
	rows := make([][]string, len(all))
	for i, rs := range all {
		rows[i] = []string{rs.Ref, rs.standing(all), term.Timestamp(rs.EffectiveFrom), rs.Operator, rs.Approver}
	}
	out.Table([]string{"RULE SET", "STATE", "FROM", "OPERATOR", "APPROVER"}, rows)
	for _, rs := range all {
		if rs.Without != "" {
			out.Printf("%s from %s has lost the changes of %s, which the other carrier took back during a cut\n", rs.Ref, term.Timestamp(rs.EffectiveFrom), rs.Without)
		}
		if rs.With != "" {
			out.Printf("%s from %s keeps the changes of the other carrier's %s, published during a cut\n", rs.Ref, term.Timestamp(rs.EffectiveFrom), rs.With)
		}
		if rs.Revives != "" {
			out.Printf("%s\n", out.Paint(term.Warn, rs.Ref+" from "+term.Timestamp(rs.EffectiveFrom)+" has a change of "+rs.Revives+", which was taken back: take it back too, unless that is meant"))
		}
	}
	return nil
}

// draft prints a rule set as the basis for a new draft. It omits the fields that must not carry over.
func (c *Client) draft(ctx context.Context, out *term.Output, name string) error {
	raw, err := c.document(ctx, name)
	if err != nil {
		return err
	}
	draft := map[string]json.RawMessage{}
	if err := json.Unmarshal(raw, &draft); err != nil {
		return err
	}
	delete(draft, "shorten")
	delete(draft, "takes_back")
	if raw, err = json.MarshalIndent(draft, "", "  "); err != nil {
		return err
	}
	out.Printf("%s\n", raw)
	return nil
}

type compareRules struct {
	options
	From string `arg:"" help:"A rule set (guizhou@3), in-force, or a file."`
	To   string `arg:"" help:"Another one."`
}

// Run prints one line for each value that differs.
func (c *compareRules) Run(ctx context.Context, out *term.Output, client *Client) (err error) {
	var documents [2]json.RawMessage
	for i, name := range []string{c.From, c.To} {
		if documents[i], err = client.document(ctx, name); err != nil {
			return err
		}
		if !json.Valid(documents[i]) {
			return problem.New(problem.Malformed, strconv.Quote(name)+" is not JSON", "give a file that 'qianma rules show' has printed")
		}
	}
	changes, err := jsondiff.Changes(documents[0], documents[1])
	if err != nil {
		return err
	}
	if len(changes) == 0 {
		out.Println("they differ in nothing")
		return nil
	}
	rows := make([][]string, len(changes))
	for i, change := range changes {
		rows[i] = []string{change.Path, cmp.Or(change.From, "-"), cmp.Or(change.To, "-")}
	}
	out.Table([]string{"FIELD", "FROM", "TO"}, rows)
	return nil
}

// WhatIf is `qianma rules what-if`.
type WhatIf struct {
	options
	File   string `arg:"" type:"existingfile" help:"A draft of the rules: JSON as 'qianma rules show in-force' prints it."`
	Output string `short:"o" help:"text, json or csv." enum:"text,json,csv" default:"text"`
}

// Run evaluates a draft for everybody, and prints the changes of colour.
func (c *WhatIf) Run(ctx context.Context, out *term.Output, display *Client) error {
	raw, err := textfile.Read(c.File)
	if err != nil {
		return err
	}
	s, err := display.sumPages(ctx, func(after string) client.Request {
		return displayapi.PreviewRuleSet(displayapi.PreviewRuleSetParams{After: after}, displayapi.PreviewRuleSetRequest{RuleSet: raw}).Request()
	})
	if err != nil {
		return err
	}
	return s.print(out, c.Output, 0, []string{"division", "from", "level", "to", "level", "reason", "people"}, func(x *cell) []string {
		return []string{x.Division, x.From, x.FromLevel, x.To, x.ToLevel, x.Reason}
	})
}

// signerFlags name the people and the office that are responsible for a decision.
type signerFlags struct {
	Operator string `help:"Who does it; taken from the access token where access is enforced." placeholder:"NAME"`
	Approver string `help:"A second person; where access is enforced, they approve it themselves." placeholder:"NAME"`
	Source   string `help:"Division that decides; by default from the access token." placeholder:"CODE"`
}

func (s *signerFlags) signers() displayapi.Signers {
	return displayapi.Signers{Operator: s.Operator, Approver: s.Approver, Source: s.Source}
}

type publishRules struct {
	options
	signerFlags
	File string `arg:"" type:"existingfile" help:"The draft: JSON as 'qianma rules show in-force' prints it."`
	From string `help:"When it begins (\"2022-11-11 00:00\"). Default: at once." placeholder:"TIME"`
}

// Run publishes a draft as the next version.
func (c *publishRules) Run(ctx context.Context, out *term.Output, client *Client) error {
	raw, err := textfile.Read(c.File)
	if err != nil {
		return err
	}
	begins := time.Now()
	if c.From != "" {
		if begins, err = moment.Parse(c.From, moment.Zone); err != nil {
			return err
		}
	}
	all, err := client.ruleSets(ctx)
	if err != nil {
		return err
	}
	draft := map[string]json.RawMessage{}
	if err := json.Unmarshal(raw, &draft); err != nil {
		return problem.New(problem.Malformed, "the draft is not JSON", "begin with: qianma rules show in-force")
	}
	version := latestVersion(all)
	if addTestInterval(draft) {
		out.Printf("the draft has no measures.spacetime.hours_apart: using %d hours between a contact's tests\n", defaultHoursApart)
	}
	draft["version"] = json.RawMessage(strconv.Itoa(version + 1))
	draft["effective_from"] = json.RawMessage(strconv.Quote(begins.UTC().Format(time.RFC3339)))
	body := displayapi.PublishRuleSetRequest{Signers: c.signers()}
	if body.RuleSet, err = json.Marshal(draft); err != nil {
		return err
	}
	return client.decide(ctx, out, displayapi.PublishRuleSet(body), fmt.Sprintf("published as version %d, in force from %s on", version+1, term.Timestamp(begins.Format(time.RFC3339))))
}

func latestVersion(all []ruleSet) int {
	version := 0
	for _, rs := range all {
		var known struct{ Version int }
		if json.Unmarshal(rs.RuleSet, &known) == nil {
			version = max(version, known.Version)
		}
	}
	return version
}

type takeBack struct {
	options
	signerFlags
	RuleSet string `arg:"" help:"The rule set: guizhou@3."`
	From    string `help:"Its start as 'qianma rules show' prints it, where the version is contested." placeholder:"TIME"`
}

func (c *takeBack) Run(ctx context.Context, out *term.Output, client *Client) error {
	body := displayapi.RevertRuleSetRequest{RuleSet: c.RuleSet, Signers: c.signers()}
	if c.From != "" {
		all, err := client.ruleSets(ctx)
		if err != nil {
			return err
		}
		at := slices.IndexFunc(all, func(rs ruleSet) bool {
			startForms := []string{term.Timestamp(rs.EffectiveFrom), withoutZone(rs.EffectiveFrom), rs.EffectiveFrom}
			revertible := rs.State == "in_force" || rs.State == "scheduled"
			return rs.Ref == c.RuleSet && slices.Contains(startForms, c.From) && revertible
		})
		if at < 0 {
			return problem.New(problem.NotFound, "no rule set of that version and start is in force or scheduled", "look at: qianma rules show")
		}
		body.EffectiveFrom = all[at].EffectiveFrom
	}
	return client.decide(ctx, out, displayapi.RevertRuleSet(body), "taken back: the rules from before it hold")
}
