package closing

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/services/qianma/internal/backup"
	"qianma/services/qianma/internal/privacy/teardown"
	"qianma/services/qianma/internal/province"
)

const journalFile = "journal.json"

// journal is the state that a resumed run needs after the processes and keys are gone.
type journal struct {
	Mandate  *teardown.Mandate           `json:"mandate"`
	Doses    string                      `json:"doses"` // the export's file, which a repeated run may replace
	Owner    backup.Owner                `json:"owner"`
	Places   []place                     `json:"places"`
	Deleted  map[string]teardown.Place   `json:"deleted,omitempty"` // what was deleted, by place; Places has the counts from before the deletion
	Outside  []teardown.Outside          `json:"outside"`
	Receipts map[string]teardown.Receipt `json:"receipts"`
}

type place struct {
	backup.Inventory
	Destroyed bool `json:"destroyed"`
}

func (j *job) save() error { return teardown.Save(j.dir.Closing(journalFile), &j.journal) }

// openJournal records the backups, and the copies that the command cannot delete. It keeps the places and
// attestations of an earlier run.
func (j *job) openJournal(ctx context.Context, order *displaypb.ClosingOrder) (err error) {
	n, l := &j.journal, j.dir.Layout
	places := slices.Concat(order.Backups, j.places())
	for _, p := range n.Places {
		places = append(places, p.Place)
	}
	n.Places, n.Receipts = nil, map[string]teardown.Receipt{}
	if n.Owner, err = backup.OwnerOf(l); err != nil {
		return err
	}
	n.noteOutsideCopy("secrets", "copies of person.key, contact.key or the data directory, as in a safe")
	n.noteOutsideCopy("other-backups", "backups at other places, and snapshots of disks")
	recipients, err := backup.Recipients(l)
	if err != nil {
		return err
	}
	n.noteKeys(recipients)
	removed, err := l.Removed()
	if err != nil {
		return err
	}
	n.noteRemoved(removed)
	plan, err := l.ReadPlan()
	if err != nil {
		return err
	}
	for _, carrier := range province.Carriers {
		if len(plan.NATS[carrier]) > 0 {
			n.noteOutsideCopy("nats:"+carrier, "the streams on that carrier's own NATS servers")
		}
	}
	if plan.Traces.To != "" {
		n.noteOutsideCopy("traces", "the spans at the collector")
	}
	return j.amend(ctx, places)
}

// amend adds places of backups to the journal, and applies --removed and --attest.
func (j *job) amend(ctx context.Context, places []string) error {
	n := &j.journal
	for i, p := range n.Places {
		if _, counted := n.Deleted[p.Place]; p.Destroyed && !counted { // an earlier build counted backups only before deleting them
			n.noteDeleted(&n.Places[i], p.Inventory)
		}
	}
	for _, where := range places {
		if err := n.addPlace(ctx, where); err != nil {
			return err
		}
	}
	n.noteRemoved(j.Removed)
	return n.attest(j.Attest)
}

// addPlace surveys a place that is new or was already emptied, and schedules its backups for deletion.
func (n *journal) addPlace(ctx context.Context, where string) error {
	i := slices.IndexFunc(n.Places, func(p place) bool { return p.Place == where })
	if i >= 0 && !n.Places[i].Destroyed {
		return nil
	}
	found, err := n.Owner.Survey(ctx, where)
	if err != nil {
		return err
	}
	if i < 0 {
		n.Places = append(n.Places, place{Inventory: found})
	} else if p := &n.Places[i]; found.Files > 0 { // another disk is mounted there, or a mirror has restored the backups
		p.Backups, p.Files, p.Destroyed = p.Backups+found.Backups, p.Files+found.Files, false
		for k, o := range n.Outside { // earlier attestations do not cover these backups
			if kind, _, _ := strings.Cut(o.Subject, ":"); o.Subject == subjectAt(kind, where) {
				n.Outside[k].AttestedBy = ""
			}
		}
	}
	n.notePlace(found)
	return nil
}

// attest records who attests each subject.
func (n *journal) attest(attestations map[string]string) error {
	var subjects []string
	for _, o := range n.Outside {
		subjects = append(subjects, o.Subject)
	}
	for subject, who := range attestations {
		i := slices.Index(subjects, subject)
		who = strings.ToValidUTF8(strings.TrimSpace(who), "?")
		if i < 0 || who == "" {
			return problem.New(problem.Invalid, "--attest "+subject+" names no subject, or nobody", "write SUBJECT=WHO, with one of: "+strings.Join(subjects, ", "))
		}
		n.Outside[i].AttestedBy = who
	}
	return nil
}

// noteOutsideCopy records a copy that the command cannot delete, unless the subject is already recorded.
func (n *journal) noteOutsideCopy(subject, what string) {
	if !slices.ContainsFunc(n.Outside, func(o teardown.Outside) bool { return o.Subject == subject }) {
		n.Outside = append(n.Outside, teardown.Outside{Subject: subject, What: what})
	}
}

func subjectAt(kind, where string) string { return kind + ":" + strings.ToValidUTF8(where, "?") }

// notePlace records the copies that remain after a place's backups are deleted.
func (n *journal) notePlace(found backup.Inventory) {
	if found.Foreign {
		n.noteOutsideCopy(subjectAt("beside", found.Place), "other files or folders there, which stay and may be copies of backups")
	}
	n.noteKeys(found.Recipients)
	if found.Versioned {
		n.noteOutsideCopy(subjectAt("versions", found.Place), "the deleted backups, which this bucket keeps as older versions")
	}
}

// noteDeleted marks a place as destroyed, and counts the backups that were deleted there.
func (n *journal) noteDeleted(p *place, found backup.Inventory) {
	if n.Deleted == nil {
		n.Deleted = map[string]teardown.Place{}
	}
	before := n.Deleted[p.Place]
	all := teardown.Place{Place: strings.ToValidUTF8(p.Place, "?"), Backups: before.Backups + found.Backups, Files: before.Files + found.Files}
	n.Deleted[p.Place], p.Destroyed = all, true
	if all.Backups < p.Backups {
		n.noteOutsideCopy(subjectAt("missing", p.Place), "backups that were seen there, and whose deletion was not: a disk was changed, or a run was interrupted")
	}
}

func (n *journal) noteKeys(recipients []string) {
	for _, r := range recipients {
		n.noteOutsideCopy(fmt.Sprintf("key:%.4x", sha256.Sum256([]byte(r))), fmt.Sprintf("every copy of the backup key of %.62s", r))
	}
}

func (n *journal) noteRemoved(hosts []string) {
	for _, h := range hosts {
		n.noteOutsideCopy("host:"+strings.ToValidUTF8(h, "?"), "the disks of a host that left the province")
	}
}

func (n *journal) certificate() *teardown.Certificate {
	c := &teardown.Certificate{Format: teardown.Format, Mandate: *n.Mandate, Outside: n.Outside}
	for _, h := range n.Mandate.Warrant.Hosts {
		c.Receipts = append(c.Receipts, n.Receipts[h.Name])
	}
	for _, p := range n.Places {
		c.Backups = append(c.Backups, n.Deleted[p.Place])
	}
	return c
}
