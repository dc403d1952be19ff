package scan

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"encoding/base64"
	"io"
	"os"
	"strings"
	"testing"

	"filippo.io/age"
	"github.com/cockroachdb/pebble/v2"

	"qianma/cluster/problem"
	"qianma/cluster/seal"
	"qianma/display/displaypb"
	"qianma/services/qianma/internal/cli/term"
)

func verdict(t *testing.T, c *Command, why string, want problem.Code) {
	t.Helper()
	if err := c.Run(t.Context(), term.New(io.Discard, io.Discard)); !problem.Is(err, want) {
		t.Errorf("%s: want %s, got %v", why, want, err)
	}
}

func TestOpensProposals(t *testing.T) {
	c := command(t, person.String())
	key := c.Data + "/secrets/" + contactKey
	write(key, bytes.Repeat([]byte("8"), 64))
	made := displaypb.ProposalMade{Proposal: "q_abc", By: "li"}
	cleared := displaypb.Append(nil, &made)
	made.KeyID, made.Sealed = must(seal.Load(key)).Seal(append(make([]byte, windowBytes), person[:]...), []byte(made.Proposal))
	write(c.Data+"/1.blk", cleared, displaypb.Append(nil, &made), []byte("sum"))
	verdict(t, c, "with the key", CopiesFound)
	succeed(os.Remove(key))
	verdict(t, c, "without it", Incomplete)
	write(c.Data+"/1.blk", cleared)
	succeed(c.Run(t.Context(), term.New(io.Discard, io.Discard)))
}

func TestFindsNumbersAsTheyAreTyped(t *testing.T) {
	const number = "11010519491231002X"
	c := command(t, number)
	for _, typed := range []string{"110105 19491231 002x", "110105-19491231-002×", "１１０１０５１９４９１２３１００２Ｘ", "110105491231002", strings.Join(strings.Split(number, ""), "\x00")} {
		write(c.Data+"/rejected.csv", []byte("7,"+typed+",1\n"))
		verdict(t, c, typed, CopiesFound)
	}
}

func TestTheWrongPlaceIsNotClean(t *testing.T) {
	for why, mistake := range map[string]func(*Command) problem.Code{
		"an empty directory": func(c *Command) problem.Code {
			c.Data, c.PersonKey = t.TempDir(), c.Data+"/secrets/person.key"
			return problem.NotFound
		},
		"backups that are not mounted": func(c *Command) problem.Code {
			write(c.Data+"/ca/backup.key", []byte(must(age.GenerateX25519Identity()).String())) //lint:ignore SA1019 the kind of key that users hold
			c.Backups = []string{t.TempDir()}
			return problem.NotFound
		},
		"a disk without backups": func(c *Command) problem.Code {
			write(c.Data+"/ca/backup.key", []byte(must(age.GenerateX25519Identity()).String())) //lint:ignore SA1019 the kind of key that users hold
			c.Backups = []string{t.TempDir()}
			succeed(os.Mkdir(c.Backups[0]+"/lost+found", 0o700))
			return Incomplete
		},
		"another province's key": func(c *Command) problem.Code {
			c.PersonKey = c.Data + "/other.key"
			write(c.PersonKey, bytes.Repeat([]byte("9"), 64))
			return problem.Conflict
		},
		"the directory of apply": func(c *Command) problem.Code {
			write(c.Data+"/hosts.json", []byte(`[{"name":"u1"}]`))
			return Incomplete
		},
	} {
		c := command(t, "11010519491231002X")
		verdict(t, c, why, mistake(c))
	}
}

func TestFindsNumbersInTheTextsOfFacts(t *testing.T) {
	for _, typed := range []string{"110105 19491231 002X", "110105491231002"} {
		c := command(t, "11010519491231002X")
		store(c.Data, &pebble.Options{}, func(db *pebble.DB) { succeed(db.Set([]byte("k"), []byte("关联病例"+typed), pebble.NoSync)) })
		verdict(t, c, typed, CopiesFound)
	}
}

func TestAMistypedNumberIsNotClean(t *testing.T) {
	verdict(t, command(t, "11010519491231003X"), "a wrong digit", problem.Invalid)
	succeed(command(t, "resident 11010519491231003X\n110105491231002").Run(t.Context(), term.New(io.Discard, io.Discard)))
}

func TestFindsANumberInTheNameOfAFolder(t *testing.T) {
	c := command(t, "11010519491231002X")
	write(c.Data+"/11010519491231002X/photo.jpg", []byte("x"))
	verdict(t, c, "a folder", CopiesFound)
}

func TestASecondNumberOnALineIsRefused(t *testing.T) {
	verdict(t, command(t, "taiwan_permit 01234567 07654321"), "two numbers", problem.Invalid)
}

func TestFindsANumberInTheNamesOfAnArchive(t *testing.T) {
	const number = "11010519491231002X"
	var zipped, tarred bytes.Buffer
	z, w := zip.NewWriter(&zipped), tar.NewWriter(&tarred)
	must(z.Create(number + ".jpg"))
	succeed(z.Close(), w.WriteHeader(&tar.Header{Name: number + ".jpg"}), w.Close())
	for name, raw := range map[string][]byte{"zip": zipped.Bytes(), "tar": tarred.Bytes()} {
		c := command(t, number)
		write(c.Data+"/cards."+name, raw)
		verdict(t, c, name, CopiesFound)
	}
}

func TestFindsANumberInAProposalOfRelease02(t *testing.T) {
	const number = "11010519491231002X"
	c, row := command(t, number), displaypb.Restricted{Evidence: number}
	write(c.Data+"/proposals", []byte(`{"rows":[{"shard":0,"command":"`+base64.StdEncoding.EncodeToString(displaypb.Append(nil, &row))+`"}]}`))
	verdict(t, c, "in the evidence of a row", CopiesFound)
}

func TestTheVerdictSaysWhatWasSearched(t *testing.T) {
	c := command(t, "11010519491231002X\n"+person.String()+"\ntube GY00012345")
	var out strings.Builder
	succeed(c.Run(t.Context(), term.New(&out, io.Discard)))
	for _, want := range []string{c.Data, "Folders of backups: none.", "Pseudonyms: 2, numbers: 1, tubes: 1, keys of trips and visits: 0."} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is not in %s", want, &out)
		}
	}
}

func TestWhatIsPackedOtherwiseIsNotClean(t *testing.T) {
	for _, head := range []string{"BZh1", "\x04\x22\x4d\x18", "%PDF-1.7", "Salted__", "-----BEGIN AGE ENCRYPTED FILE-----", "\xd0\xcf\x11\xe0"} {
		c := command(t, "11010519491231002X")
		write(c.Data+"/copy", []byte(head))
		verdict(t, c, head, Incomplete)
	}
}

func TestOnlyOwnFormatsAndTextAreReadWhole(t *testing.T) {
	var zipped bytes.Buffer
	z, c := zip.NewWriter(&zipped), command(t, person.String())
	must(z.Create("first"))
	succeed(z.Close())
	text := bytes.Repeat([]byte("黔"), windowBytes)
	write(c.Data+"/notes", text)
	for _, own := range []string{"days/514ce8d64e559839.key", "audit/hashes", "audit-copies/a/0/hashes", "etcd/member/snap/db", "nats/jetstream/$G/streams/IN/msgs/index.db"} {
		write(c.Data+"/"+own, []byte{1, 0xff})
	}
	succeed(c.Run(t.Context(), term.New(io.Discard, io.Discard)))
	for why, raw := range map[string][]byte{"two zips": bytes.Repeat(zipped.Bytes(), 2), "zlib": {0x78, 0x9c}, "a zip after text": append(text, zipped.Bytes()...)} {
		write(c.Data+"/notes", raw)
		verdict(t, c, why, Incomplete)
	}
}

func TestFindsTubesAndPseudonymsInUnmarkedUTF16(t *testing.T) {
	for line, text := range map[string]string{"tube GY00012345": "GY00012345", person.String(): person.String()} {
		c := command(t, line)
		write(c.Data+"/rows.csv", []byte(strings.Join(strings.Split(text, ""), "\x00")))
		verdict(t, c, line, CopiesFound)
	}
}

func TestSearchesWhatPassesForThePaddingOfALog(t *testing.T) {
	for line, raw := range map[string]string{"11010519491231002X": "110105491231002\n", person.String(): string(person[:])} {
		c := command(t, line)
		write(c.Data+"/20221101.log", []byte(raw))
		verdict(t, c, line, CopiesFound)
	}
}

func TestAHostsOwnBinaryFilesAreReadWhole(t *testing.T) {
	c, installed := command(t, person.String()), t.TempDir()+"/displayd"
	write(installed, []byte("\x7fELF\x02\x01"))
	succeed(os.Mkdir(c.Data+"/programs", 0o700), os.Symlink(installed, c.Data+"/programs/unicom-display-1"))
	write(c.Data+"/unicom/unicom-display-1/looks/2022-09-05/07.jsonl.index1", []byte("\x00\x02\xff\x01"))
	succeed(c.Run(t.Context(), term.New(io.Discard, io.Discard)))
	write(c.Data+"/programs/export", []byte("\x00\x02\xff\x01"))
	verdict(t, c, "a file that is no program", Incomplete)
}
