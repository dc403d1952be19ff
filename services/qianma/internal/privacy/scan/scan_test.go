package scan

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"
	"github.com/cockroachdb/pebble/v2"
	"github.com/hashicorp/raft"
	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/zstd"

	"qianma/cluster/compaction"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/problem"
	"qianma/cluster/raftlog"
	"qianma/cluster/replica/state"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/internal/domain/identity"
	"qianma/services/qianma/internal/cli/term"
)

var (
	person = identity.Person([]byte("\x91sixteen\xf0bytes\xfb\xff"))
	twin   = identity.Person([]byte("\x91sixteen\xf0bytes\x00\x00"))
	// crowd has the person behind somebody so alike that compression leaves only the difference.
	crowd = slices.Concat(bytes.Repeat(twin[:], 600), person[:], bytes.Repeat(twin[:], 10))
)

func must[T any](v T, err error) T {
	succeed(err)
	return v
}

func succeed(errs ...error) {
	if err := errors.Join(errs...); err != nil {
		panic(err)
	}
}

func write(path string, parts ...[]byte) {
	succeed(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, slices.Concat(parts...), 0o600))
}

func fill(w io.WriteCloser, p []byte) {
	must(w.Write(p))
	succeed(w.Close())
}

func grep(dir string, text []byte) (found bool) {
	succeed(filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		raw, _ := os.ReadFile(path)
		found = found || bytes.Contains(raw, text)
		return err
	}))
	return found
}

func command(t *testing.T, lines string) *Command {
	c := &Command{Data: t.TempDir()}
	c.File = c.Data + "/wanted.txt"
	write(c.File, []byte(lines))
	write(c.Data+"/secrets/person.key", bytes.Repeat([]byte("7"), 64))
	return c
}

// store leaves tables in which the keys that fn writes are neither first nor last.
func store(dir string, o *pebble.Options, fn func(*pebble.DB)) {
	o.DisableWAL, o.DisableAutomaticCompactions = true, true
	db, _, err := compaction.Open(dir, o)
	succeed(err, db.Set([]byte("a"), nil, pebble.NoSync), db.Set([]byte("z"), nil, pebble.NoSync))
	fn(db)
	succeed(db.Flush(), db.Close())
}

// logged leaves a compressed entry that was cut from a raft log, behind one of several blocks.
func logged(dir string) (wal string) {
	s := must(raftlog.Open(raftlog.Config{Dir: dir}))
	g, noise := must(s.Group(0)), make([]byte, 70<<10)
	must(rand.NewChaCha8([32]byte{}).Read(noise))
	head := (&state.Header{Kind: state.KindPropose}).Append(nil)
	for i, payload := range [][]byte{noise, slices.Concat(crowd, noise)} {
		succeed(g.StoreLog(&raft.Log{Index: uint64(i + 1), Data: state.Compress(slices.Concat(head, payload))}))
	}
	succeed(g.DeleteRange(1, 2), s.Close())
	return slices.Max(must(filepath.Glob(dir + "/*.log")))
}

// hidingPlaces put the person into a data directory so that grep finds nothing.
var hidingPlaces = map[string]func(c *Command){
	"an overwritten value": func(c *Command) {
		store(c.Data, &pebble.Options{}, func(db *pebble.DB) {
			succeed(db.Set([]byte("k"), crowd, pebble.NoSync))
			old := db.NewSnapshot()
			succeed(db.Set([]byte("k"), nil, pebble.NoSync), db.Flush(), old.Close())
		})
	},
	"a deleted key of a middle store": func(c *Command) {
		store(c.Data, &pebble.Options{Comparer: tableOptions().Comparers["qianma.middlestore.v1"]}, func(db *pebble.DB) {
			for i := range byte(40) { // keys share their beginnings, sixteen at a time
				succeed(db.Delete(slices.Concat([]byte("p"), twin[:], []byte{i}), pebble.NoSync))
				succeed(db.Delete(slices.Concat([]byte("p"), twin[:14], []byte{0xff, i}), pebble.NoSync))
			}
			succeed(db.Delete(append([]byte("p"), person[:]...), pebble.NoSync))
		})
	},
	"a compressed block": func(c *Command) {
		store(c.Data, &pebble.Options{}, func(db *pebble.DB) {
			succeed(db.Set([]byte("b000100000001"), append([]byte{0x80}, s2.Encode(nil, crowd)...), pebble.NoSync)) //lint:ignore SA1019 S2 is the stored format
		})
	},
	"a raft entry that was cut": func(c *Command) { logged(c.Data) },
	"the raft log of NATS": func(c *Command) {
		message := s2.Encode(nil, crowd) //lint:ignore SA1019 S2 is the stored format
		write(c.Data+"/_js_/S/msgs/1.blk", binary.LittleEndian.AppendUint32([]byte("head"), uint32(len(message)+2)), []byte{0, 13}, message, []byte("sum"))
	},
	"a piece that no backup names": func(c *Command) {
		key, piece := must(age.GenerateX25519Identity()), new(bytes.Buffer) //lint:ignore SA1019 the kind of key that users hold
		fill(must(age.Encrypt(piece, key.Recipient())), must(zstd.NewWriter(nil)).EncodeAll(crowd, nil))
		write(c.Data+"/ca/backup.key", []byte(key.String()))
		write(c.Data+"/backups/pieces/1", piece.Bytes())
		c.Backups = []string{c.Data + "/backups"}
	},
	"a workbook in an archive": func(c *Command) {
		var book, archive, packed bytes.Buffer
		z, w := zip.NewWriter(&book), tar.NewWriter(&archive)
		must(must(z.Create("sheet.xml")).Write(crowd))
		succeed(z.Close(), w.WriteHeader(&tar.Header{Name: "rejected.xlsx", Size: int64(book.Len())}))
		fill(w, book.Bytes())
		fill(gzip.NewWriter(&packed), archive.Bytes())
		write(c.Data+"/old.tgz", packed.Bytes())
	},
	"base64": func(c *Command) {
		write(c.Data+"/proposals", base64.URLEncoding.AppendEncode(nil, append([]byte("x"), person[:]...)))
	},
	"text across two windows": func(c *Command) { write(c.Data+"/big", make([]byte, windowBytes-9), person.Append(nil)) },
	"another disk": func(c *Command) {
		write(c.Data+"-disk/1.blk", person[:])
		succeed(os.Symlink(c.Data+"-disk", c.Data+"/link"), os.Symlink(c.Data, c.Data+"-disk/back"))
	},
}

func TestFindsWhatGrepDoesNot(t *testing.T) {
	for name, hide := range hidingPlaces {
		t.Run(name, func(t *testing.T) {
			c := command(t, "tube NOBODY-1\n"+person.String())
			if hide(c); grep(c.Data, person[:]) {
				t.Error("grep finds it too")
			}
			if r := must(c.scan(t.Context())); r.count(Copy) != 1 || r.Found[0].Line != 2 || (len(r.Unread) > 0) != (name == "a workbook in an archive") {
				t.Errorf("%+v", r)
			}
		})
	}
}

func TestReadsBehindTheEndOfAReusedLog(t *testing.T) {
	c := command(t, person.String())
	wal := must(os.OpenFile(logged(c.Data), os.O_WRONLY, 0))
	fill(wal, make([]byte, 1000))
	if r := must(c.scan(t.Context())); r.count(Copy) != 1 || len(r.Unread) != 1 {
		t.Errorf("%+v", r)
	}
}

func TestFindsTheBoundsOfRangesAndTables(t *testing.T) {
	c := command(t, person.String())
	store(c.Data, &pebble.Options{}, func(db *pebble.DB) { succeed(db.DeleteRange([]byte("b"), person[:], pebble.NoSync)) })
	if r := must(c.scan(t.Context())); len(r.Found) != 2 || !strings.Contains(r.Found[1].File, "MANIFEST") {
		t.Errorf("%+v", r)
	}
}

func TestOpensTheSpoolsOfEveryBuild(t *testing.T) {
	const number = "X0000005"
	for _, format := range []string{"format2", "format3", "format4"} {
		c := command(t, "passport "+number+" FRA")
		succeed(os.CopyFS(c.Data+"/spool", os.DirFS("../../upload/testdata/"+format)))
		if r := must(c.scan(t.Context())); r.count(Copy) == 0 || len(r.Unread) > 0 || grep(c.Data+"/spool", []byte(number)) {
			t.Errorf("%s: %+v", format, r)
		}
		if os.Remove(c.Data+"/spool/.key") == nil && len(must(c.scan(t.Context())).Unread) == 0 {
			t.Errorf("%s without its key counts as read", format)
		}
	}
}

func TestVerdicts(t *testing.T) {
	c, erasure := command(t, person.String()), retention.Erasure{Until: 1_700_000_000_000, Person: person}
	rows := machinetest.NewMem()
	succeed(retention.Fold(rows, erasure.Fact()))
	store(c.Data+"/state", &pebble.Options{}, func(db *pebble.DB) {
		rows.Scan(nil, nil, func(k, v []byte) bool { return db.Set(append([]byte("u"), k...), v, pebble.NoSync) == nil })
	})
	write(c.Data+"/1.blk", []byte("head"), erasure.Fact())
	for i, decision := range []*displaypb.PersonErased{{Person: [16]byte(person)}, {Person: [16]byte(twin), Others: []displaypb.ID{{1}, {2}, {3}, {4}, {5}, {6}, [16]byte(person)}}} {
		write(fmt.Sprint(c.Data, "/decision", i, ".blk"), displaypb.Append(nil, decision))
	}
	write(c.Data+"/audit/0000000000000000.log", person.Append(nil))
	want := func(code problem.Code, says string) {
		t.Helper()
		var out strings.Builder
		err := c.Run(t.Context(), term.New(&out, io.Discard))
		if (code != "" || err != nil) && !problem.Is(err, code) || !strings.Contains(out.String(), says) || strings.Contains(out.String(), person.String()) {
			t.Errorf("want %q and %q: %v\n%s", code, says, err, &out)
		}
	}
	want("", "Copies: 0, in tombstones: 5, in audit logs: 1. Files not read whole: 0.")
	for name, content := range map[string]string{"9.sst": "cut", "piece": "age-encryption.org/v1", "a.xz": "\xfd7zXZ", "a.gz": "\x1f\x8b\x08"} {
		write(c.Data+"/"+name, []byte(content))
	}
	succeed(os.Symlink("nowhere", c.Data+"/unmounted"))
	want(Incomplete, "Files not read whole: 5.")
	succeed(os.Remove(c.Data + "/9.sst"))
	write(c.Data+"/audit/notes", person[:])
	want(CopiesFound, "Copies: 1,")
	for _, lines := range []string{"# nobody", "tube A1", "p_short", "810000200603125097", "licence 12345678"} {
		write(c.File, []byte(lines))
		want(problem.Invalid, "")
	}
	c.Backups = []string{c.Data + "/none"}
	want(problem.NotFound, "")
}
