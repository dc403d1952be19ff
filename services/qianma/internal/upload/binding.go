package upload

import (
	"crypto/sha256"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"qianma/cluster/atomicfile"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/upload/enrolment"
)

// Spooled rows are bound to their province, so that rows from a practice run never reach the real province.

// provinceID lists a province's id, its addresses and the digests of its CA certificates. Releases up to 0.6 have no
// id, and then both addresses and CAs are needed: hosts and CAs get replaced, and a proxy's endpoints name no CA. An
// empty list means that the province is unknown.
type provinceID []string

const idPrefix = "id:"

// declared returns the id that the province's endpoints named, or "".
func (id provinceID) declared() string {
	if i := slices.IndexFunc(id, func(part string) bool { return strings.HasPrefix(part, idPrefix) }); i >= 0 {
		return id[i]
	}
	return ""
}

func (d *destination) id() (id provinceID) {
	if d.ID != "" {
		id = append(id, idPrefix+d.ID)
	}
	for _, subsystems := range d.Carriers {
		for _, addresses := range subsystems {
			id = append(id, addresses...)
		}
	}
	for block, rest := pem.Decode([]byte(d.Authority)); block != nil; block, rest = pem.Decode(rest) {
		id = append(id, fmt.Sprintf("ca:%x", sha256.Sum256(block.Bytes)))
	}
	slices.Sort(id)
	return slices.Compact(id)
}

// differsFrom reports whether both provinces are known, and have different ids. Without ids, provinces
// differ if they share neither an address nor a CA.
func (id provinceID) differsFrom(other provinceID) bool {
	if len(id) == 0 || len(other) == 0 {
		return false
	}
	if id.declared() != "" && other.declared() != "" {
		return id.declared() != other.declared()
	}
	return !slices.ContainsFunc(id, func(part string) bool { return slices.Contains(other, part) })
}

// checkProvince refuses the rows in a directory of a spool if they were spooled for another province.
func (c *Config) checkProvince(dir string, recorded provinceID) error {
	if spool := filepath.Dir(dir); recorded == nil && slices.Contains(c.earlierSpools, spool) {
		recorded = provinceBeside(spool)
	}
	if c.moved || !recorded.differsFrom(c.province) {
		return nil
	}
	return problem.New("spooled_elsewhere", "the rows in "+dir+" were spooled for another province, and are not sent",
		"delete that folder if it was for practice; if the province has only changed its addresses, add --moved to resume or listen")
}

// provinceBeside returns the province whose data directory holds a spool, or nil. Release 0.4 recorded no province.
func provinceBeside(spool string) provinceID {
	d, err := readEndpoints(filepath.Join(filepath.Dir(spool), enrolment.EndpointsFile))
	if err != nil {
		return nil
	}
	return d.id()
}

// inboxProvinceFile is beside the inbox, because release 0.4 refuses an unknown file in the inbox.
const inboxProvinceFile = "listener-province.json"

// bindInbox records the listener's province, unless rows for another province are waiting.
func (c *Config) bindInbox(in *inbox) error {
	path := filepath.Join(c.Spool, inboxProvinceFile)
	if !in.isEmpty() && !c.moved {
		var recorded provinceID
		raw, err := os.ReadFile(path)
		if err == nil {
			err = json.Unmarshal(raw, &recorded)
		}
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("%s: %w; if the waiting rows are for this province, add --moved", path, err)
		}
		if err := c.checkProvince(in.dir, recorded); err != nil {
			return err
		}
	}
	raw, _ := json.Marshal(c.province) // it holds only strings
	return atomicfile.Replace(path, raw, 0o600)
}
