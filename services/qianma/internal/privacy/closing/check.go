package closing

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/display/displaypb"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/privacy/teardown"
	"qianma/services/qianma/internal/province"
)

// check verifies a certificate offline. The keys never come from the certificate, because anybody can sign
// with a key of their own.
func (c *Command) check(out *term.Output) error {
	keys := cmp.Or(c.Keys, filepath.Join(province.Layout(c.Data).Secrets(), access.IssuersFile))
	trust, err := teardown.ReadTrust(keys)
	if err != nil {
		return err
	}
	cert, err := teardown.ReadExact[teardown.Certificate](c.Check)
	if err != nil {
		return err
	}
	if err := trust.Verify(cert); err != nil {
		return err
	}
	var auditReceipts []teardown.Receipt
	for _, file := range c.Ended {
		r, err := teardown.ReadExact[teardown.Receipt](file)
		if err != nil {
			return err
		}
		auditReceipts = append(auditReceipts, *r)
	}
	if len(auditReceipts) > 0 {
		if err := cert.Mandate.VerifyReceipts(teardown.Audit, auditReceipts); err != nil {
			return err
		}
	}
	out.Printf("valid: signed by %s with the keys of %s; no host is missing\n", province.And(province.Carriers), keys)
	describe(out, cert)
	for _, r := range auditReceipts {
		out.Printf("%s deleted its audit logs at %s\n", r.Host, localTime(r.At))
	}
	return nil
}

func localTime(t time.Time) string { return term.Minute(t) }

func describe(out *term.Output, c *teardown.Certificate) {
	m := &c.Mandate
	describeOrder(out, &m.Warrant)
	if m.Doses != nil {
		out.Printf("export: %d doses, SHA-256 %s\n", m.Doses.Rows, m.Doses.SHA256)
	}
	for _, origin := range slices.Sorted(maps.Keys(m.Marks)) {
		if mark := m.Marks[origin]; mark.Seq > 0 {
			out.Printf("last mark of %s: %d facts, %.12s\n", origin, mark.Seq, mark.Digest)
		}
	}
	for _, r := range c.Receipts {
		out.Printf("%s deleted %d files by %s, and keeps its audit logs until %s\n", r.Host, r.Files, localTime(r.At), localTime(r.AuditUntil))
		if r.Foreign > 0 {
			out.Printf("%s %s left %d files or folders that are not Qianma's\n", out.Paint(term.Warn, "exception:"), r.Host, r.Foreign)
		}
	}
	for _, p := range c.Backups {
		out.Printf("%d backups were deleted in %s\n", p.Backups, p.Place)
	}
	if len(c.Backups) == 0 {
		out.Println("no place of backups was named, and no backup deleted")
	}
	describeOutside(out, c.Outside)
	out.Println("the certificate covers Qianma's files in the data directories of these hosts, and the backups counted here; it shows nothing about any other copy")
}

func describeOrder(out *term.Output, w *displaypb.Warrant) {
	o := &w.Order
	out.Printf("%s and %s ordered %s closed, as proposed at %s, with a wait of %s: %q\n", o.Operator, o.Approver, w.Province, localTime(o.At), time.Duration(o.WaitSeconds)*time.Second, o.Reason)
	if o.DosesTo == "" {
		out.Println("doses: destroyed by this order")
	} else {
		out.Printf("doses: for %q, with person.key\n", o.DosesTo)
	}
}

func describeOutside(out *term.Output, all []teardown.Outside) {
	for _, o := range all {
		if o.AttestedBy == "" {
			out.Printf("%s nobody attests %s (%s)\n", out.Paint(term.Warn, "exception:"), o.Subject, o.What)
		} else {
			out.Printf("attested by %q: %s (%s)\n", o.AttestedBy, o.Subject, o.What)
		}
	}
}
