package citizens

import (
	"encoding/binary"
	"slices"
	"time"

	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/kinds"
	"qianma/display/internal/office"
)

// Only the carrier that took a request keeps its idempotency key. Where the newest word counts, a repeat at
// the other would undo what was said since. So the time of such a request is a fact, and its repeats get that.

// keyLife is how long a key means one request.
const keyLife = 24 * time.Hour

var datedKind = kinds.Declare(kinds.Of[*displaypb.RequestDated]{
	Since: 6, About: kinds.Person, Signers: machine.OnePerson, Retention: machine.Forever,
	Judge: func(c *kinds.Command, f *displaypb.RequestDated) (machine.Status, string) {
		if _, held := c.Get(datedKey(f, f.At)); held {
			return machine.Duplicate, ""
		}
		return machine.Accepted, ""
	},
	Fold: func(c kinds.Change, f *displaypb.RequestDated) { c.Tx.Set(datedKey(f, f.At), []byte{1}) },
})

// datedKey is 'D', person, 'r', request, time.
func datedKey(f *displaypb.RequestDated, at int64) []byte {
	return binary.BigEndian.AppendUint64(slices.Concat([]byte{'D'}, f.Person[:], []byte{'r'}, f.Request[:]), uint64(at))
}

// DateOnce is the time that a request about a person got when it first came, at either carrier. A new one gets at.
func DateOnce(req *office.Request, person identity.Person, at int64) (int64, error) {
	o := req.Options
	if !o.HasKey || req.Office.Version(req.Office.ShardOf(person)) < versionMarks {
		return at, nil
	}
	request := slices.Concat(o.Key[:], o.Body[:])
	if c := req.Visit.Caller; c != nil {
		request = append(request, c.Principal...)
	}
	f := &displaypb.RequestDated{Person: displaypb.Person(person), Request: displaypb.IDOf(request), At: at}
	held, err := req.ViewOf(person)
	if err != nil {
		return 0, err
	}
	known, life := false, keyLife.Milliseconds()
	held.Scan(datedKey(f, max(0, at-life)), datedKey(f, at+life), func(key, _ []byte) bool {
		known, at = true, int64(binary.BigEndian.Uint64(key[len(key)-8:]))
		return false
	})
	if !known {
		_, err = req.Office.Intake.One(req.Context, web.Options{}, req.Office.RowOf(f).Row)
	}
	return at, err
}
