package teardown

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/cluster/clock"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/display/displaypb"
	"qianma/internal/domain/moment"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/supervise"
	"qianma/services/qianma/internal/province"
)

// Host performs the steps of a closing, in this order. Directory and Remote implement it.
type Host interface {
	// Offer fails if Destroy would refuse the directory's files. It deletes nothing.
	Offer(context.Context) (Offer, error)
	// Freeze has the host's processes refuse uploads.
	Freeze(context.Context, *displaypb.Warrant) error
	// Destroy stops the processes for good, and deletes personal data and keys.
	Destroy(context.Context, *Mandate) (Receipt, error)
	// Sign signs a complete certificate for the carriers whose processes ran here.
	Sign(context.Context, *Certificate) (map[string][]byte, error)
}

// Offer describes a directory before it is destroyed.
type Offer struct {
	Key     string   `json:"key"`
	Closed  bool     `json:"closed"`
	Foreign []string `json:"foreign"` // some of the entries that are not Qianma's
}

const (
	keyFile    = "receipts.key"
	foreignMax = 20
)

// Directory is a data directory of this machine. It is for one goroutine at a time.
type Directory struct {
	province.Layout
	Clock clock.Clock
	// Processes are the processes that run in this directory.
	Processes []topology.Process
	// Restart stops a process, and returns when it has been started again.
	Restart func(ctx context.Context, process string) error
	// Stop stops the directory's processes, and returns when none runs.
	Stop func(context.Context) error
}

// key returns the key that signs this directory's receipts. The first offer creates it, and it never leaves
// the directory.
func (d *Directory) key() (private ed25519.PrivateKey, public string, err error) {
	seed := make([]byte, ed25519.SeedSize)
	found, err := Load(d.Closing(keyFile), &seed)
	if err == nil && !found && !d.IsClosed() {
		rand.Read(seed)
		found, err = true, Save(d.Closing(keyFile), seed)
	}
	if err != nil {
		return nil, "", err
	}
	if !found || len(seed) != ed25519.SeedSize {
		return nil, "", problem.New(problem.NotFound, d.Closing(keyFile)+" is gone or damaged", "once the audit logs have ended, nothing is left to do; before a closing, remove the file")
	}
	private = ed25519.NewKeyFromSeed(seed)
	return private, hex.EncodeToString(private.Public().(ed25519.PublicKey)), nil
}

// Offer implements Host.
func (d *Directory) Offer(context.Context) (Offer, error) {
	inv, err := survey(string(d.Layout), Data)
	if err != nil {
		return Offer{}, err
	}
	_, public, err := d.key()
	return Offer{public, d.IsClosed(), inv.foreign[:min(len(inv.foreign), foreignMax)]}, err
}

// Trust reads the carriers' public keys from this directory.
func (d *Directory) Trust() (Trust, error) {
	return ReadTrust(filepath.Join(d.Secrets(), access.IssuersFile))
}

// nameIn verifies a warrant, and returns this directory's name in it.
func (d *Directory) nameIn(w *displaypb.Warrant) (string, error) {
	trust, err := d.Trust()
	if err != nil {
		return "", err
	}
	if err := trust.verifySignatures("warrant", w.Text(), w.Signatures); err != nil {
		return "", err
	}
	_, public, err := d.key()
	if err != nil {
		return "", err
	}
	i := slices.IndexFunc(w.Hosts, func(h displaypb.ClosingHost) bool { return h.Key == public })
	if i < 0 {
		return "", unproved("the warrant does not name " + string(d.Layout))
	}
	return w.Hosts[i].Name, nil
}

// Freeze implements Host. Restarting a process ensures that no pending request is acknowledged later. Display
// keeps running, so that a preservation order can still be given.
func (d *Directory) Freeze(ctx context.Context, w *displaypb.Warrant) error {
	if _, err := d.nameIn(w); err != nil {
		return err
	}
	if err := d.RefuseClosed(); err != nil {
		return err
	}
	for _, p := range d.Processes {
		if catalog.Of(p.Subsystem).Kind != catalog.Raft || p.Subsystem == catalog.Display {
			continue
		}
		if err := Save(filepath.Join(d.Process(p), topology.FrozenFile), w.Order.ID); err != nil {
			return err
		}
		if err := d.Restart(ctx, p.Name); err != nil {
			return err
		}
	}
	return nil
}

// Destroy implements Host.
func (d *Directory) Destroy(ctx context.Context, m *Mandate) (Receipt, error) {
	name, err := d.nameIn(&m.Warrant)
	if err != nil {
		return Receipt{}, err
	}
	if err := m.checkExported(); err != nil {
		return Receipt{}, err
	}
	if d.IsClosed() {
		err = d.checkMandate(m)
	} else {
		err = Save(d.Mandate(), m)
	}
	if err != nil {
		return Receipt{}, err
	}
	// Use the latest of three clocks, so that a slow clock cannot shorten the retention of the audit logs.
	due := m.Warrant.Order.At.Add(time.Duration(m.Warrant.Order.WaitSeconds) * time.Second)
	from := slices.MaxFunc([]time.Time{d.Clock.Now(), m.At, due}, time.Time.Compare)
	return d.runStep(ctx, Receipt{Host: name, Step: Data, Mandate: m.Digest(), AuditUntil: from.UTC().AddDate(0, 0, m.Warrant.AuditDays)})
}

// checkMandate returns an error unless the directory was closed with the mandate m.
func (d *Directory) checkMandate(m *Mandate) error {
	var own Mandate
	if _, err := Load(d.Mandate(), &own); err != nil || own.Digest() == m.Digest() {
		return err
	}
	return problem.New(problem.Conflict, string(d.Layout)+" was not closed with these marks", "go on from the data directory that the closing began in")
}

// ReceiptFile is where the directory keeps the receipt of a step.
func (d *Directory) ReceiptFile(step Step) string { return d.Closing(string(step) + "-receipt.json") }

// runStep deletes the files of r.Step, and completes the receipt. It saves the counts before deleting, so that
// an interruption cannot lose them. It signs last, so that a signature means that the files are gone.
func (d *Directory) runStep(ctx context.Context, r Receipt) (Receipt, error) {
	dir, file := string(d.Layout), d.ReceiptFile(r.Step)
	if err := d.Stop(ctx); err != nil {
		return r, err
	}
	inv, err := survey(dir, r.Step)
	if err != nil {
		return r, err
	}
	counted, err := Load(file, &r)
	if err == nil && !counted {
		r.Files, r.Bytes, r.Keys = inv.files, inv.bytes, inv.keys
		err = Save(file, r)
	}
	if err != nil {
		return r, err
	}
	if err := inv.remove(dir); err != nil {
		return r, err
	}
	if inv, err = survey(dir, r.Step); err != nil {
		return r, err
	}
	if inv.files > 0 {
		return r, problem.New(problem.Conflict, "something still writes into "+dir, "stop it, such as an upload that watches a folder, and repeat the command")
	}
	upToDate := r.Foreign == len(inv.foreign) || r.Step == Audit
	if r.Signature != nil && upToDate { // an earlier run signed the receipt
		return r, nil
	}
	key, _, err := d.key()
	if err != nil {
		return r, err
	}
	r.At, r.Foreign = d.Clock.Now().UTC(), len(inv.foreign)
	r.Signature = ed25519.Sign(key, r.text())
	return r, Save(file, r)
}

// Sign implements Host.
func (d *Directory) Sign(_ context.Context, c *Certificate) (map[string][]byte, error) {
	if err := errors.Join(d.checkMandate(&c.Mandate), c.Mandate.VerifyReceipts(Data, c.Receipts)); err != nil {
		return nil, err
	}
	signatures := map[string][]byte{}
	for _, p := range d.Processes {
		if signatures[p.Carrier] != nil || catalog.Of(p.Subsystem).Kind == catalog.Transport {
			continue
		}
		keys, err := access.OpenKeys(d.Secrets(), p.Carrier)
		if err == nil {
			signatures[p.Carrier], err = keys.SignStatement(c.text())
		}
		if err != nil {
			return nil, err
		}
	}
	return signatures, nil
}

// EndAudit deletes the audit logs and the remaining keys. No peer is left to check the clock against, so the operator
// must state today's date.
func (d *Directory) EndAudit(ctx context.Context, today string) (Receipt, error) {
	var dataReceipt Receipt
	now := d.Clock.Now().In(moment.Zone)
	switch _, err := Load(d.ReceiptFile(Data), &dataReceipt); {
	case err != nil:
		return Receipt{}, err
	case dataReceipt.Signature == nil:
		return Receipt{}, problem.New(problem.Conflict, string(d.Layout)+" is not closed; nothing was deleted", "finish qianma close first")
	case today != now.Format(time.DateOnly):
		return Receipt{}, problem.New(problem.Invalid, "by this machine's clock today is not "+today+" in China; nothing was deleted", "write the day as YYYY-MM-DD; if it is right, set the clock")
	case now.Before(dataReceipt.AuditUntil):
		return Receipt{}, problem.New(problem.Conflict, "it is too early: the audit logs stay until "+term.Time(dataReceipt.AuditUntil)+"; nothing was deleted", "repeat it then")
	}
	r, err := d.runStep(ctx, Receipt{Host: dataReceipt.Host, Step: Audit, Mandate: dataReceipt.Mandate})
	if err != nil {
		return r, err
	}
	if _, err := os.Readlink(d.Parcel()); err == nil { // without it, systemd starts no supervisor
		if err := os.Remove(d.Parcel()); err != nil {
			return r, err
		}
	}
	return r, ignoreNotExist(os.Remove(d.Closing(keyFile)))
}

// Stopped returns an error while any process of the directory runs, with or without a supervisor.
func Stopped(l province.Layout, t *topology.Topology) error {
	running, err := supervise.Find(province.Configs(l, t))
	for name := range running {
		return problem.New(problem.Conflict, name+" still runs", "stop it, and repeat the command")
	}
	return err
}
