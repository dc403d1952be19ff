package officer

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json/jsontext"
	"fmt"
	"strconv"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/internal/domain/textfile"
	"qianma/services/qianma/internal/cli/term"
)

// Measles is the example of a disease's file.
//
//go:embed measles.json
var Measles []byte

// Disease is `qianma disease`.
type Disease struct {
	Publish publishDisease `cmd:"" help:"Publish a disease's file, or a new version of it. It takes two operators."`
	List    listDiseases   `cmd:"" help:"Show the published diseases."`
	Show    showDisease    `cmd:"" help:"Print the file of a disease, to begin a version with."`
	Example exampleDisease `cmd:"" help:"Print the file of measles, to begin another with."`
}

type publishDisease struct {
	options
	File     string `arg:"" type:"existingfile" help:"The disease: JSON as 'qianma disease example' prints it."`
	DryRun   bool   `help:"Check the file, say whose colour it would change, and publish nothing."`
	Operator string `help:"Who does it; taken from the access token where access is enforced." placeholder:"NAME"`
	Approver string `help:"A second person; where access is enforced, they approve it themselves." placeholder:"NAME"`
}

func (c *publishDisease) Run(ctx context.Context, out *term.Output) error {
	raw, err := textfile.Read(c.File)
	if err != nil {
		return err
	}
	if err := new(jsontext.Value(raw).Clone()).Format(jsontext.AllowDuplicateNames(false)); err != nil {
		return problem.New(problem.Malformed, "the file is not JSON: "+err.Error(), "begin with: qianma disease example")
	}
	client, err := c.ProvideClient(ctx)
	if err != nil {
		return err
	}
	body := displayapi.DiseaseDraft{Disease: raw, Operator: c.Operator, Approver: c.Approver}
	trial, err := displayapi.TryDisease(body).Try(ctx, client.api)
	if err != nil {
		return err
	}
	if trial.Edition > 1 {
		for _, change := range trial.Changes {
			out.Printf("%s: %s → %s\n", change.Path, cmp.Or(change.From, "-"), cmp.Or(change.To, "-"))
		}
	}
	out.Println(strings.Join(trial.WhatIf.Lines(), "\n"))
	done := fmt.Sprintf("%s is published as version %d", trial.Disease, trial.Edition)
	if len(trial.Changes) == 0 {
		done = "the version in force says the same as this file"
	}
	if c.DryRun {
		out.Println("the file has no fault; nothing was published")
		return nil
	}
	return client.decide(ctx, out, displayapi.PublishDisease(body), done)
}

func (o *options) published(ctx context.Context) (displayapi.Diseases, error) {
	client, err := o.ProvideClient(ctx)
	if err != nil {
		return displayapi.Diseases{}, err
	}
	return displayapi.ShowDiseases().Try(ctx, client.api)
}

type listDiseases struct{ options }

func (c *listDiseases) Run(ctx context.Context, out *term.Output) error {
	all, err := c.published(ctx)
	if err != nil {
		return err
	}
	var rows [][]string
	var notes []string
	for _, d := range all.Diseases {
		outbreak := "none"
		if d.Outbreak {
			outbreak = "in force"
		}
		rows = append(rows, []string{d.ID, strconv.Itoa(d.Edition), term.Timestamp(d.PublishedAt), outbreak, d.Name.Zh})
		if d.Contested {
			notes = append(notes, d.ID+": the other carrier published another version during a partition, which does not count; publish what is wanted again")
		}
		if len(d.Ambiguous) > 0 {
			notes = append(notes, d.ID+": another disease has "+strings.Join(d.Ambiguous, ", ")+" too, so they mean neither; publish one of the two without them")
		}
	}
	if all.Stale {
		notes = append(notes, staleWarning)
	}
	out.Table([]string{"DISEASE", "EDITION", "PUBLISHED", "OUTBREAK", "NAME"}, rows)
	for _, note := range notes {
		out.Println(out.Paint(term.Warn, note))
	}
	return nil
}

const staleWarning = "this display is behind: newer decisions may be missing"

type showDisease struct {
	options
	Disease string `arg:"" help:"Its id, such as measles."`
}

func (c *showDisease) Run(ctx context.Context, out *term.Output) error {
	all, err := c.published(ctx)
	if err != nil {
		return err
	}
	for _, d := range all.Diseases {
		if d.ID == c.Disease {
			err := d.File.Indent(jsontext.WithIndent("  "))
			out.Printf("%s\n", d.File)
			return err
		}
	}
	return problem.New(problem.NotFound, "no disease "+strconv.Quote(c.Disease)+" is published", "look at: qianma disease list; COVID-19 is in qianma rules show")
}

type exampleDisease struct{}

func (exampleDisease) Run(out *term.Output) error {
	out.Printf("%s", Measles)
	return nil
}
