package officer

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/services/qianma/internal/cli/term"
)

type relaxRules struct {
	options
	signerFlags
	ExtraHours int           `help:"How many hours older than usual a negative test may be: 1 to 48." default:"24"`
	For        time.Duration `help:"How long the grace period lasts from now: 12h at most." default:"4h"`
}

// Run publishes the rules in force with a grace period, as the next version.
func (c *relaxRules) Run(ctx context.Context, out *term.Output) error {
	if c.For <= 0 {
		return problem.New(problem.Invalid, "the grace period would have ended already", "write --for 4h; to end a grace period early, use: qianma rules take-back")
	}
	client, err := c.ProvideClient(ctx)
	if err != nil {
		return err
	}
	all, err := client.ruleSets(ctx)
	if err != nil {
		return err
	}
	draft := map[string]any{}
	for _, rs := range all {
		if rs.State != "in_force" {
			continue
		}
		if err := json.Unmarshal(rs.RuleSet, &draft); err != nil {
			return err
		}
	}
	delete(draft, "shorten")
	delete(draft, "takes_back")
	now := time.Now().UTC()
	until := now.Add(c.For).Format(time.RFC3339)
	draft["version"], draft["effective_from"] = latestVersion(all)+1, now.Format(time.RFC3339)
	draft["grace"] = map[string]any{"extra_hours": c.ExtraHours, "until": until}

	body := displayapi.PublishRuleSetRequest{Signers: c.signers()}
	if body.RuleSet, err = json.Marshal(draft); err != nil {
		return err
	}
	return client.decide(ctx, out, displayapi.PublishRuleSet(body), fmt.Sprintf("negative tests count %d hours longer until %s", c.ExtraHours, term.Timestamp(until)))
}
