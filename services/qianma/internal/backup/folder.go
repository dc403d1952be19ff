package backup

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"slices"
	"strings"
	"time"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/backup/reshard"
)

// format is the version of the manifests that this build writes. Format 1 has only facts and their keys.
const format = 2

// Backup is a backup's manifest. It lists the chunks that make up the backup.
type Backup struct {
	Format    int              `json:"format"`
	Province  string           `json:"province"`
	Taken     time.Time        `json:"taken"`
	Shards    map[string]int   `json:"shards"`
	PersonKey string           `json:"person_key"` // digest of the key from which pseudonyms are derived
	Secrets   string           `json:"secrets"`    // the chunk with the files of secrets/
	Origins   map[string]Chain `json:"origins"`
	// Recipients are the public keys to which every chunk is encrypted. Release 0.2 recorded none.
	Recipients []string   `json:"recipients,omitempty"`
	NameKeys   []string   `json:"name_keys,omitempty"` // ids of the keys that may encrypt names in the facts
	Settings   Blob       `json:"settings,omitzero"`
	Records    []Records  `json:"records,omitempty"`
	Audit      []AuditLog `json:"audit,omitempty"`
	Retention  Forgetting `json:"retention,omitzero"`

	cut reshard.Plan // how a restore reshards the facts
}

// Chain is the facts of one origin.
type Chain struct {
	Seq    uint64  `json:"seq"`
	Digest string  `json:"digest"`
	Pieces []Piece `json:"pieces"`
}

// Blob refers to an encrypted file in pieces/.
type Blob struct {
	File  string `json:"file"`  // SHA-256 of its contents
	Bytes int64  `json:"bytes"` // on disk
}

// Piece is a chunk with a consecutive range of an origin's facts.
type Piece struct {
	Blob
	First  uint64 `json:"first"`
	Last   uint64 `json:"last"`
	Prev   string `json:"prev"` // running digest before its first fact
	Digest string `json:"digest"`
	Contents
	// Erasures is a second copy of the chunk's erasures, so that a restore can apply them first.
	Erasures Blob `json:"erasures,omitzero"`
	// Versions caches the range's weight at the replicas that have compacted it. See chooseSources.
	Versions map[string]int64 `json:"versions,omitempty"`
}

func (p *Piece) blobs() []Blob {
	if p.Erasures.File == "" {
		return []Blob{p.Blob}
	}
	return []Blob{p.Blob, p.Erasures}
}

func (c Chain) blobs() (all []Blob) {
	for _, p := range c.Pieces {
		all = append(all, p.blobs()...)
	}
	return all
}

// Facts returns the number of facts in the backup.
func (b *Backup) Facts() (n uint64) {
	for _, c := range b.Origins {
		n += c.Seq
		for _, p := range c.Pieces {
			n -= p.Gone
		}
	}
	return n
}

// blobs returns all chunks that the backup needs.
func (b *Backup) blobs() (all []Blob) {
	if b.Secrets != "" {
		all = append(all, Blob{File: b.Secrets})
	}
	for _, c := range b.Origins {
		all = append(all, c.blobs()...)
	}
	return append(all, b.stateBlobs()...)
}

// stateBlobs returns the chunks with settings, access records and audit logs.
func (b *Backup) stateBlobs() (all []Blob) {
	if b.Settings.File != "" {
		all = append(all, b.Settings)
	}
	for _, l := range b.Audit {
		all = append(all, l.blobs()...)
	}
	for _, r := range b.Records {
		all = append(all, r.Blob)
	}
	return all
}

// manifestFile is the file format of a manifest. The checksum detects truncation and corruption.
type manifestFile struct {
	Sum    string          `json:"sum"`
	Backup json.RawMessage `json:"backup"`
}

const nameFormat = "20060102T150405.000Z"

// folder reads and writes manifests and chunks at a backup location.
type folder struct{ place }

// names returns the names of the backups, oldest first.
func (f folder) names() (all []string, err error) {
	files, err := f.List("")
	for _, entry := range files {
		if name, ok := strings.CutSuffix(entry.name, ".json"); ok && strings.HasSuffix(name, "Z") {
			all = append(all, name)
		}
	}
	slices.Sort(all)
	return all, err
}

// load reads a backup's manifest. An empty name means the newest backup.
func (f folder) load(name string) (*Backup, error) {
	all, err := f.names()
	if err != nil {
		return nil, err
	}
	if name == "" && len(all) > 0 {
		name = all[len(all)-1]
	}
	if !slices.Contains(all, name) {
		return nil, problem.New(problem.NotFound, "there is no backup "+strings.TrimSpace(name+" in "+f.String()), "qianma backup --list FOLDER shows what there is")
	}
	raw, err := f.Read(name + ".json")
	if err != nil {
		return nil, err
	}
	var s manifestFile
	b := new(Backup)
	if json.Unmarshal(raw, &s) != nil || sum(s.Backup) != s.Sum || json.Unmarshal(s.Backup, b) != nil {
		return nil, problem.New(problem.Malformed, "the backup "+name+" is cut short or changed", "use the one before it: qianma backup --list FOLDER")
	}
	if b.Format > format {
		return nil, problem.New(problem.Unsupported, "the backup "+name+" is of a later build", "use that build, or a newer one")
	}
	return b, nil
}

// save writes the manifest, which commits the backup and must come last. The name sorts after all other names, even
// if the clock was set back.
func (f folder) save(b *Backup) (name string, err error) {
	all, err := f.names()
	if err != nil {
		return "", err
	}
	name = b.Taken.UTC().Format(nameFormat)
	for _, other := range all {
		if at, err := time.Parse(nameFormat, other); err == nil && other >= name {
			name = at.Add(time.Millisecond).Format(nameFormat)
		}
	}
	raw, err := json.Marshal(b)
	if err == nil {
		raw, err = json.Marshal(manifestFile{sum(raw), raw})
	}
	if err != nil {
		return "", err
	}
	return name, f.Write(name+".json", raw)
}

func sum(raw []byte) string {
	s := sha256.Sum256(raw)
	return hex.EncodeToString(s[:])
}

// put encrypts a chunk, and writes it with its digest as the name.
func (f folder) put(plain []byte, to recipients) (Blob, error) {
	raw, err := seal(plain, to)
	if err != nil {
		return Blob{}, err
	}
	b := Blob{sum(raw), int64(len(raw))}
	return b, f.Write(pieceName(b.File), raw)
}

// decrypt reads, verifies and decrypts a chunk.
func (f folder) decrypt(name string, keys keyring) ([]byte, error) {
	raw, err := f.get(name)
	if err != nil {
		return nil, err
	}
	return unseal(raw, keys)
}

// get reads a chunk, and verifies that its SHA-256 equals its name.
func (f folder) get(name string) ([]byte, error) {
	raw, err := f.Read(pieceName(name))
	if errors.Is(err, fs.ErrNotExist) || err == nil && sum(raw) != name {
		return nil, problem.Wrap(err, problem.Malformed, "the chunk "+name[:min(12, len(name))]+" is missing, cut short or changed",
			"use another copy of the folder; or, while the province runs, remove "+pieceName(name)+" and take a backup, which copies it again")
	}
	return raw, err
}

// sortedOrigins returns the names of the backup's origins, sorted.
func (b *Backup) sortedOrigins() (out []string) {
	for o := range b.Origins {
		out = append(out, o)
	}
	slices.SortFunc(out, func(x, y string) int { return cmp.Compare(x, y) })
	return out
}
