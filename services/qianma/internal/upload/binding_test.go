package upload

import (
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
)

// publicEndpoints writes an endpoints.json as a province behind a proxy hands it out: without a CA.
func publicEndpoints(t *testing.T, n *nucleic) string {
	_, address, _ := strings.Cut(n.flags.Endpoint[0], "=")
	return write(t, "endpoints.json", fmt.Sprintf(`{"carriers":{"unicom":{"nucleic":[%q]}}}`, address))
}

func TestPracticeRowsDoNotResumeAtAnotherProvince(t *testing.T) {
	for _, release := range []string{"0.4", "0.5"} {
		t.Run(release, func(t *testing.T) {
			practice, live := newNucleic(t, influenza), newNucleic(t, influenza)
			o := options{Flags: Flags{Pass: enrolledFolder(t), Endpoints: publicEndpoints(t, practice)}, Settle: time.Minute}
			if release == "0.4" {
				o.Data = filepath.Dir(o.Endpoints)
				if err := os.CopyFS(filepath.Join(o.Data, "spool"), os.DirFS("testdata/format4")); err != nil {
					t.Fatal(err)
				}
			} else {
				leaveUnfinished(t, o)
			}
			o.Endpoints = publicEndpoints(t, live)
			cfg, find, err := o.config(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			cfg.Tokens = nil
			t.Chdir(t.TempDir())
			homes, _ := cfg.unfinished()
			if _, err := resume(t.Context(), cfg, find, homes[0]); !problem.Is(err, "spooled_elsewhere") || live.held() != 0 {
				t.Fatal(err, live.all())
			}
			cfg.moved = true
			if _, err := resume(t.Context(), cfg, find, homes[0]); live.held() == 0 {
				t.Error("--moved sent nothing:", err)
			}
		})
	}
}

// Goal: the id decides, whatever the addresses: a province that was rebuilt in place is another, and one
// that has moved is the same.
func TestASpoolKnowsItsProvinceByItsID(t *testing.T) {
	named := func(n *nucleic, id string) string {
		_, address, _ := strings.Cut(n.flags.Endpoint[0], "=")
		return write(t, "endpoints.json", fmt.Sprintf(`{"id":%q,"carriers":{"unicom":{"nucleic":[%q]}}}`, id, address))
	}
	inPlace, moved := newNucleic(t, influenza), newNucleic(t, influenza)
	o := options{Flags: Flags{Pass: enrolledFolder(t), Endpoints: named(inPlace, "practice")}, Settle: time.Minute}
	leaveUnfinished(t, o)
	resumeAt := func(endpoints string) error {
		o.Endpoints = endpoints
		cfg, find, err := o.config(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		cfg.Tokens = nil
		homes, _ := cfg.unfinished()
		_, err = resume(t.Context(), cfg, find, homes[0])
		return err
	}
	t.Chdir(t.TempDir())
	if err := resumeAt(named(inPlace, "real")); !problem.Is(err, "spooled_elsewhere") || inPlace.held() != 0 {
		t.Fatal("rebuilt at the same address:", err, inPlace.all())
	}
	if err := resumeAt(named(moved, "practice")); moved.held() == 0 {
		t.Error("the same province at another address:", err)
	}
}

func leaveUnfinished(t *testing.T, o options) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	cfg, _, err := o.config(ended)
	if err == nil {
		cfg.Kind = sheet.Kinds["registrations"]
		_, err = Run(ended, cfg, source(file(t, 3)))
	}
	if !errors.Is(err, ErrSpooled) {
		t.Fatal(err)
	}
}

func TestAListenerKeepsTheRowsOfAnotherProvince(t *testing.T) {
	spool := t.TempDir()
	in, err := openInbox(spool, 1<<20)
	if err == nil {
		err = errors.Join(in.put([]sheet.Row{{JSON: []byte("{}")}}), in.close())
	}
	if err != nil {
		t.Fatal(err)
	}
	put(t, spool, inboxProvinceFile, `["https://practice.example"]`)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	flags := Flags{Data: t.TempDir(), Endpoints: publicEndpoints(t, newNucleic(t, influenza))}
	listen := func(moved bool) error {
		c := listenCommand{Flags: flags, Spool: spool, MLLP: "127.0.0.1:0", SpoolMiB: 1, Connections: 1, Moved: moved}
		return c.Run(ended, term.New(io.Discard, io.Discard))
	}
	if err := listen(false); !problem.Is(err, "spooled_elsewhere") {
		t.Fatal(err)
	}
	if err := errors.Join(listen(true), listen(false)); err != nil {
		t.Error("--moved is needed only once:", err)
	}
}

func TestAnEnrolmentStaysWithItsProvince(t *testing.T) {
	home, other := enrolledFolder(t), publicEndpoints(t, newNucleic(t, influenza))
	put(t, home, "endpoints.json", text(t, publicEndpoints(t, newNucleic(t, influenza))))
	c := enrolCommand{Code: "ABCD-EFGH-IJKL-MNOP", Endpoints: other, Out: home}
	if err := c.Run(t.Context(), term.New(io.Discard, io.Discard)); !problem.Is(err, "enrolled_elsewhere") {
		t.Error(err)
	}
}

func TestAProvinceMayReplaceItsHostsOrItsCA(t *testing.T) {
	id := func(address string, authorities ...string) provinceID {
		d := destination{Carriers: client.Endpoints{"unicom": {"nucleic": {address}}}}
		for _, ca := range authorities {
			d.Authority += string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: []byte(ca)}))
		}
		return d.id()
	}
	before := id("https://a.example", "old")
	for _, same := range []provinceID{id("https://a.example", "new"), id("https://b.example", "new", "old"), nil} {
		if before.differsFrom(same) {
			t.Error(same, "counts as another province")
		}
	}
	if !before.differsFrom(id("https://b.example", "new")) {
		t.Error("another province counts as the same")
	}
}
