package backup

import (
	"encoding/base64"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/province"
)

// Records is a chunk of grants and revocations, one on each line. Processes drop a line only after it expires. So if
// they lack the unexpired line Last, they have lost records, which a backup can detect without decrypting the chunk.
type Records struct {
	Blob
	Last  string    `json:"last"`            // digest of the line that expires last
	Until time.Time `json:"until"`           // that line's expiry
	Grant string    `json:"grant,omitempty"` // that line's grant, whose erasure removes the line early
}

// recordsPerPiece keeps a chunk to about 2 MiB, so that a restore can send it in one call.
const recordsPerPiece = 4096

// copyRecords backs up the processes' access records. It also keeps the last backup's chunks whose records the
// processes lack, as on new disks before a restore.
func (t *backupRun) copyRecords(b, last *Backup, lines map[string]bool) error {
	held, erased := map[string]bool{}, map[string]bool{}
	for line := range lines {
		held[sum([]byte(line))] = true
		if id, erases := grantOf(line); erases {
			erased[id] = true
		}
	}
	for _, r := range last.Records {
		if held[r.Last] || erased[r.Grant] || !r.Until.After(b.Taken) {
			continue
		}
		if !t.reuse.has(r.Blob) {
			return problem.New(problem.Conflict, "the last backup has grants and revocations that no process showed, and its chunks are damaged or under another key",
				"start the hosts that are unreachable, or restore it first; or begin a new folder, and keep this one")
		}
		b.Records = append(b.Records, r)
	}
	if len(b.Records) > 0 {
		t.notes = append(t.notes, "no process showed some grants and revocations of the backup before, which stay in this one: qianma restore gives them back")
		if len(erased) > 0 || b.hasErasures() { // a kept chunk may name an erased person, which cannot be checked without the key
			t.unswept = append(t.unswept, "the grants")
		}
	}
	// A process that is stopped or cut off still has the lines of an erased grant.
	kept := slices.DeleteFunc(slices.Sorted(maps.Keys(lines)), func(line string) bool {
		id, erases := grantOf(line)
		return erased[id] && !erases
	})
	return t.writeRecords(b, kept)
}

// writeRecords stores the lines in chunks, and notes for each chunk the line that expires last.
func (t *backupRun) writeRecords(b *Backup, lines []string) error {
	for part := range slices.Chunk(lines, recordsPerPiece) {
		blob, err := t.f.put([]byte(strings.Join(part, "")), t.to)
		if err != nil {
			return err
		}
		r := Records{Blob: blob}
		for _, line := range part {
			if ends, err := access.PassEnds(strings.TrimSpace(line)); err == nil && ends.After(r.Until) {
				r.Last, r.Until = sum([]byte(line)), ends
				r.Grant, _ = grantOf(line)
			}
		}
		b.Records = append(b.Records, r)
	}
	return nil
}

// grantOf returns the grant that a record refers to, if any, and whether the record erases that grant.
func grantOf(line string) (id string, erases bool) {
	var r struct {
		Grant  string
		Erases bool
	}
	_, rest, _ := strings.Cut(line, ".")
	claims, _, _ := strings.Cut(rest, ".")
	if raw, err := base64.RawURLEncoding.DecodeString(claims); err != nil || json.Unmarshal(raw, &r) != nil {
		return "", false
	}
	return r.Grant, r.Erases
}

// checkSigningKeys rejects a data directory from before a key rotation. A province restored from its backup could
// not verify later revocations, and would admit revoked users.
func checkSigningKeys(l province.Layout, lines map[string]bool) error {
	if len(lines) == 0 {
		return nil
	}
	keys, err := access.OpenKeys(l.Secrets(), "")
	if err != nil {
		return err
	}
	for line := range lines {
		if !keys.Knows(strings.TrimSpace(line)) {
			return problem.New(problem.Conflict, "the province has grants or revocations under a key for passes that this data directory lacks, as an older copy does",
				"copy the files of secrets/ from a host of each carrier into "+l.Secrets()+", and take the backup again")
		}
	}
	return nil
}
