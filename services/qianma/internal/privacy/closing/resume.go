package closing

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"os"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/internal/api/displayapi"
	"qianma/services/qianma/internal/privacy/teardown"
	"qianma/services/qianma/internal/province"
)

// resume repeats the checks whose result may have changed since a run was interrupted, perhaps days ago.
func (j *job) resume(ctx context.Context) error {
	if j.journal.Mandate == nil {
		return problem.New(problem.Conflict, "the closing has begun, and "+j.dir.Closing(journalFile)+" does not tell of it", "go on from the data directory that it began in")
	}
	if !j.Yes {
		return j.printClosed()
	}
	for _, carrier := range province.Carriers {
		if err := j.checkNoPreservation(ctx, carrier); err != nil {
			return err
		}
	}
	needsExport := j.journal.Mandate.Doses != nil && !j.attested("doses", "the recipient has the export")
	if err := j.amend(ctx, j.places()); err != nil {
		return err
	}
	if needsExport && j.unfinished() { // amend may have found more backups
		if err := j.verifyExport(); err != nil {
			return err
		}
	}
	return j.save()
}

func (j *job) printClosed() error {
	if len(j.Backup)+len(j.Attest)+len(j.Removed) > 0 {
		return problem.New(problem.Invalid, "--backup, --attest and --removed now count only with --yes", "add it")
	}
	if _, err := teardown.ReadExact[teardown.Certificate](j.dir.Closing(certificateFile)); err != nil || j.unfinished() {
		return problem.New(problem.Conflict, "the closing has begun, and is not finished", "go on with qianma close --yes")
	}
	j.out.Println("the province is closed; certificate: " + j.dir.Closing(certificateFile))
	return nil
}

func (j *job) unfinished() bool {
	return len(j.journal.Receipts) < len(j.hosts) || slices.ContainsFunc(j.journal.Places, func(p place) bool { return !p.Destroyed })
}

// checkNoPreservation returns an error if the carrier has a preservation order. An unreachable carrier passes
// only if all hosts of its displays are closed, or if somebody attests that there is no order.
func (j *job) checkNoPreservation(ctx context.Context, carrier string) error {
	c := Command{Flags: j.Flags}
	if j.dir.IsClosed() { // a closed directory no longer supplies endpoints and access tokens by default
		c.Endpoints, c.Pass = j.dir.Endpoints(), cmp.Or(c.Pass, access.PassFile(j.Data, access.Operator))
	}
	var displayHostsLeft []*host
	for _, h := range j.hosts {
		_, done := j.journal.Receipts[h.Name]
		if !done && slices.ContainsFunc(h.Processes, func(p string) bool { return strings.HasPrefix(p, carrier+"-"+catalog.Display+"-") }) {
			displayHostsLeft = append(displayHostsLeft, h)
		}
	}
	if len(displayHostsLeft) == 0 {
		return nil
	}
	var s displaypb.ClosingStatus
	err := c.askDisplay(ctx, carrier, displayapi.ShowClosing().Request(), &s)
	if s.Preserved > 0 {
		return problem.New(codePreserved, "a preservation order was given or proposed at "+carrier+" since the closing began", "hand its records over, then lift it: qianma retention show")
	}
	allClosed := !slices.ContainsFunc(displayHostsLeft, func(h *host) bool { return !h.closed })
	if err == nil || allClosed {
		return nil
	}
	subject := "preservation:" + carrier
	if !j.attested(subject, "no preservation order was given at that carrier, which could not be asked") {
		return problem.Wrap(err, problem.Unavailable, carrier+" cannot be asked for preservation orders: "+problem.From(err).Message,
			"bring its display back, and give an operator's --pass; if it is lost, say who states that there is none: --attest "+subject+"=WHO")
	}
	return nil
}

// verifyExport checks the export's digest. If the export is lost, the remaining stores and backups may have
// the only copy of the doses.
func (j *job) verifyExport() error {
	export, file := j.journal.Mandate.Doses, cmp.Or(j.Doses, j.journal.Doses)
	if err := j.checkOutsideHosts(file); err != nil {
		return err
	}
	sum := sha256.New()
	f, err := os.Open(file)
	if err == nil {
		defer f.Close()
		_, err = io.Copy(sum, f)
	}
	if err != nil || hex.EncodeToString(sum.Sum(nil)) != export.SHA256 {
		return problem.Wrap(err, problem.Conflict, "the export of doses in "+file+" is gone or changed",
			"name it with --doses FILE, or say who has it with --attest doses=WHO; if it is lost, restore a backup into a new directory")
	}
	return nil
}

// attested reports whether --attest names the subject. If so, it records the subject for the certificate.
func (j *job) attested(subject, what string) bool {
	_, ok := j.Attest[subject]
	if ok {
		j.journal.noteOutsideCopy(subject, what)
	}
	return ok
}
