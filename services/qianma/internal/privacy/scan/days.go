package scan

import (
	"cmp"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"

	"qianma/cluster/catalog"
	"qianma/cluster/topology"
	"qianma/internal/places/daykeys"
	"qianma/services/qianma/internal/privacy/teardown"
	"qianma/services/qianma/internal/province"
)

// addTags adds each person's index tags as targets, for every day key that the data directory still has. It reports
// whether other hosts have more keys, which may decrypt a store, a stream or a backup on this machine.
func (t *targets) addTags(data string) (elsewhere bool, err error) {
	dirs, _ := fs.Glob(os.DirFS(data), "*/*/"+daykeys.Dir) // the pattern is well-formed
	elsewhere = len(dirs) == 0 && runsPlaces(data)
	for _, dir := range dirs {
		keys, _, err := daykeys.Load(filepath.Join(data, dir))
		shared, unread := daykeys.Shared(filepath.Join(data, dir))
		if err = cmp.Or(err, unread); err != nil {
			return false, err
		}
		elsewhere = elsewhere || len(shared) > 0
		t.searched.DayKeys += len(keys)
		for _, k := range keys {
			for line, p := range t.people {
				for _, index := range daykeys.Indexes {
					t.add(line, string(new(k.Tag(index.Of(p)))[:]))
				}
			}
		}
	}
	return elsewhere, nil
}

// unreadTrips reports the trips that were not searched because their keys are not on this machine. It returns nil if a
// closing has left no file that could hold a trip.
func (c *Command) unreadTrips(l province.Layout) []Unread {
	check := "qianma trips keys that the person's days are gone"
	if l.IsClosed() {
		var r teardown.Receipt
		dir := teardown.Directory{Layout: l}
		if _, err := teardown.Load(dir.ReceiptFile(teardown.Data), &r); err == nil && r.Signature != nil && r.Foreign == 0 && len(c.Backups) == 0 {
			return nil
		}
		check = "qianma close --check that every host has destroyed them"
	}
	return []Unread{{c.Data, "trips and visits were not searched, since their keys are not here whole: see with " + check + ", then add --skip-trips"}}
}

func runsPlaces(data string) bool {
	var t topology.Topology
	raw, err := os.ReadFile(province.Layout(data).Topology())
	return err == nil && json.Unmarshal(raw, &t) == nil && t.Runs(catalog.Places)
}
