package fault

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"qianma/cluster/catalog"
	"qianma/cluster/pki"
	"qianma/cluster/topology"
	"qianma/internal/admin"
)

// flip flips one bit in a log or state file of a process that is down.
func flip(ctx context.Context, w *admin.World, a Action) error {
	dir, err := stoppedProcessDir(ctx, w, a)
	if err != nil {
		return err
	}
	files, err := storeFiles(dir)
	files = slices.DeleteFunc(files, func(path string) bool { return !parts[a.Path](path) })
	if err != nil || len(files) == 0 {
		return errors.Join(err, fmt.Errorf("%s keeps no file of %q in which a bit could be wrong", a.On, a.Path))
	}
	r := rand.New(rand.NewPCG(a.Seed, 0xf11b))
	return flipIn(files[r.IntN(len(files))], r)
}

// halveStreams imitates a broker that died while creating its streams: it keeps their metadata, which is written first,
// and deletes the metadata's checksum.
func halveStreams(ctx context.Context, w *admin.World, a Action) error {
	dir, err := stoppedProcessDir(ctx, w, a)
	if err != nil {
		return err
	}
	sums, err := filepath.Glob(filepath.Join(dir, "nats", "jetstream", "*", "streams", "*", "meta.sum"))
	if err != nil || len(sums) == 0 {
		return errors.Join(err, fmt.Errorf("%s has no streams", a.On))
	}
	for _, sum := range sums {
		err = errors.Join(err, os.Remove(sum))
	}
	return err
}

// parts maps each part of a process's store to a test of whether a file belongs to that part.
var parts = map[string]func(path string) bool{
	"":      func(string) bool { return true },
	"log":   func(path string) bool { return filepath.Base(filepath.Dir(path)) == "log" },
	"state": func(path string) bool { return strings.HasPrefix(filepath.Base(filepath.Dir(path)), "state") },
}

// fileMin is the minimum size of a file in which a bit is flipped.
const fileMin = 4 << 10

// storeFiles returns the table and log files under a directory.
func storeFiles(dir string) (out []string, err error) {
	err = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		info, err := d.Info()
		if ext := filepath.Ext(path); err == nil && info.Size() >= fileMin && (ext == ".sst" || ext == ".log") {
			out = append(out, path)
		}
		return err
	})
	return out, err
}

func flipIn(path string, r *rand.Rand) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	one := make([]byte, 1)
	at := r.Int64N(info.Size() / 2)
	if _, err := f.ReadAt(one, at); err != nil {
		return err
	}
	one[0] ^= 1 << r.IntN(8)
	_, err = f.WriteAt(one, at)
	return errors.Join(err, f.Sync())
}

// rotate replaces the CA, keeps the old CA trusted, and issues every process a certificate from the new CA.
func rotate(_ context.Context, w *admin.World, _ Action) error {
	authority, err := pki.LoadAuthority(filepath.Join(w.Data, "ca"))
	if err != nil {
		return err
	}
	if err := authority.Rotate(); err != nil {
		return err
	}
	for _, p := range w.Topology.Processes {
		if err := issue(w, authority, p); err != nil {
			return err
		}
	}
	return nil
}

func tlsDir(w *admin.World, p topology.Process) string {
	return filepath.Join(w.Data, p.Carrier, p.Name, "tls")
}

func issue(w *admin.World, authority *pki.Authority, p topology.Process) error {
	host, _, err := net.SplitHostPort(p.HTTP)
	if err != nil {
		return err
	}
	_, err = authority.Issue(tlsDir(w, p), p.Name, host, "127.0.0.1", "localhost")
	return err
}

// expire gives a process an expired certificate.
func expire(_ context.Context, w *admin.World, a Action) error { return reissue(w, a.On, -time.Hour) }

// renew gives a process a valid certificate.
func renew(_ context.Context, w *admin.World, a Action) error { return reissue(w, a.On, 0) }

func reissue(w *admin.World, name string, life time.Duration) error {
	authority, err := pki.LoadAuthority(filepath.Join(w.Data, "ca"))
	if err != nil {
		return err
	}
	p, ok := w.Topology.Find(name)
	if !ok {
		return fmt.Errorf("no process is called %s", name)
	}
	authority.Life = life
	return issue(w, authority, p)
}

// checkCertificates checks that the certificate of one process, or of every process, has not expired.
func checkCertificates(_ context.Context, w *admin.World, a Action) error {
	for _, p := range w.Topology.Processes {
		if a.On != "" && p.Name != a.On {
			continue
		}
		end, err := pki.Expiry(pki.Files{Cert: filepath.Join(tlsDir(w, p), p.Name+".pem")})
		if err != nil {
			return err
		}
		if time.Now().After(end) {
			return fmt.Errorf("the certificate of %s is over since %s", p.Name, end)
		}
	}
	return nil
}

// publish sends bytes to a carrier's broker on the NATS subjects that carry facts.
func publish(_ context.Context, w *admin.World, a Action) error {
	backbones := w.Topology.Select(a.On, "backbone")
	if len(backbones) == 0 {
		return fmt.Errorf("%s has no broker of its own", a.On)
	}
	b := backbones[0]
	dir := tlsDir(w, b)
	files := pki.Files{CA: filepath.Join(w.Data, "ca", "ca.pem"), Cert: filepath.Join(dir, b.Name+".pem"), Key: filepath.Join(dir, b.Name+".key")}
	url, options := "nats://"+b.NATS, []nats.Option{nats.Timeout(5 * time.Second), nats.Name("drill")}
	if _, err := os.Stat(files.Key); err == nil {
		config, err := pki.Client(files)
		if err != nil {
			return err
		}
		url, options = strings.Replace(url, "nats:", "tls:", 1), append(options, nats.Secure(config))
	}
	conn, err := nats.Connect(url, options...)
	if err != nil {
		return err
	}
	defer conn.Close()
	for _, subsystem := range catalog.OfKind(catalog.Raft) {
		if err := conn.Publish("fact."+a.On+"."+subsystem+".0", a.Bytes); err != nil {
			return err
		}
	}
	return conn.FlushTimeout(5 * time.Second)
}
