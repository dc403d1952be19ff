package approvals

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/rules"
)

// legacyLine is a line of Config.LegacyFile: either a proposal, or the decision that ended it. Release 0.2
// wrote these lines, and so did releases 0.3 to 0.6 until their upgrade was finished.
type legacyLine struct {
	ID     string    `json:"id"`
	By     string    `json:"by"`    // the proposer, or the decider without the prefix access.Proven
	At     time.Time `json:"at"`    // when the proposal was made, also in a decision
	Ended  string    `json:"ended"` // "approved" or "withdrawn" in a decision
	Scopes []string  `json:"scopes"`
	Rows   []struct {
		Shard   uint32 `json:"shard"`
		Command []byte `json:"command"`
	} `json:"rows"`
	Reason string `json:"reason"` // of a refusal

	// Refused and Answer are the outcome of an approval's rows, as in ProposalApplied.
	Refused uint32 `json:"refused"`
	Answer  []byte `json:"answer"`
}

// migrate commits the proposals of Config.LegacyFile as facts, and then deletes the file. After an error
// the file stays, and the next call repeats the work.
//
// Ended proposals are migrated too. Each display has its own file, and a display that missed a decision
// would otherwise make that proposal wait again.
func (s *Service) migrate(ctx context.Context) error {
	raw, err := os.ReadFile(s.cfg.LegacyFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	proposals, decisions := parseLegacy(raw)
	var failures []error
	for _, proposal := range proposals {
		if err := s.migrateProposal(ctx, proposal, decisions[proposal.ID]); err != nil {
			failures = append(failures, fmt.Errorf("migrating %s: %w", proposal.ID, err))
		}
	}
	if len(failures) > 0 {
		return errors.Join(failures...)
	}
	for _, suffix := range []string{".new", ".swept", ""} {
		if err := os.Remove(s.cfg.LegacyFile + suffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// parseLegacy returns the proposals of a file, and its decisions by proposal id.
func parseLegacy(raw []byte) (proposals []*legacyLine, decisions map[string]*legacyLine) {
	decisions = map[string]*legacyLine{}
	for text := range bytes.Lines(raw) {
		line := new(legacyLine)
		if json.Unmarshal(text, line) != nil || line.ID == "" {
			continue // a crash cut the line short, so it was never acknowledged
		}
		if line.Ended == "" {
			proposals = append(proposals, line)
		} else {
			decisions[line.ID] = line
		}
	}
	return proposals, decisions
}

// migrateProposal commits those facts of a legacy proposal that Shard lacks. decision may be nil. The facts
// are committed together, so that nobody can approve a withdrawn proposal in between.
func (s *Service) migrateProposal(ctx context.Context, proposal, decision *legacyLine) error {
	var rec *record
	err := s.read(ctx, func(v view) error {
		rec = recordOf(v, proposal.ID)
		return nil
	})
	if err != nil {
		return err
	}
	var facts []displaypb.Body
	version := rec.first
	if rec.made() == nil {
		made := s.legacyMade(proposal)
		facts, version = append(facts, made), displaypb.FactID(displaypb.Append(nil, made))
	}
	undecided := rec.approval == nil && rec.withdrawal == nil
	if decision != nil && undecided {
		facts = append(facts, s.legacyDecided(decision, version)...)
	}
	if len(facts) == 0 {
		return nil
	}
	receipt, first, err := s.commit(ctx, facts...)
	if err != nil || first.Code == retention.CodeExpired {
		return err
	}
	for _, row := range receipt.Rows {
		if row.Status == machine.Rejected {
			return s.rejectionError(row.Code)
		}
	}
	return nil
}

// legacyMade converts a proposal's line to a fact.
func (s *Service) legacyMade(line *legacyLine) *displaypb.ProposalMade {
	content := &displaypb.ProposalContent{Offices: strings.Join(line.Scopes, " ")}
	for _, row := range line.Rows {
		content.Rows = append(content.Rows, displaypb.ProposedRow(row))
	}
	made := &displaypb.ProposalMade{Proposal: line.ID, By: line.By, At: line.At.UnixMilli(), Office: "province"}
	if len(line.Scopes) == 1 && rules.IsDivision(line.Scopes[0]) {
		made.Office = line.Scopes[0]
	}
	made.KeyID, made.Sealed = s.cfg.Vault.SealBytes(line.ID, content.Append(nil))
	return made
}

// legacyDecided converts a decision's line to facts. version is the id of the proposal's ProposalMade.
func (s *Service) legacyDecided(line *legacyLine, version displaypb.ID) []displaypb.Body {
	at, approved := line.At.UnixMilli(), line.Ended == "approved"
	facts := []displaypb.Body{&displaypb.ProposalDecided{
		Proposal: line.ID, Made: version, Approved: approved, By: access.Proven + line.By, At: at, Carrier: s.cfg.Carrier, Reason: line.Reason,
	}}
	if approved { // an approval's line was written after its rows had been committed
		facts = append(facts, &displaypb.ProposalApplied{Proposal: line.ID, At: at, Refused: line.Refused, Answer: line.Answer})
	}
	return facts
}
