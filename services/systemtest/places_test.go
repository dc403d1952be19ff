//go:build system

package systemtest

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// TestPlacesFromGainToRestore has a province gain the subsystem, and follows one trip.
//
// Goal: no clock destroys its key, and no backup opens it.
func TestPlacesFromGainToRestore(t *testing.T) {
	if testing.Short() {
		t.Skip("it starts a province three times: make places")
	}
	w, d, now := startObserving(t), newResident(), time.Now().UTC().Add(8*time.Hour)
	stays := []string{"upload", "stays", w.tempFile("stays.csv", "身份证号,城市,日期\n"+d.number+",成都,"+now.Format(time.DateOnly)+"\n"), "--source", "hill-mobile"}
	w.refuses("does not run places", stays...)
	w.must("down", "--wait", patience.String())
	w.up("--with", "places")
	w.must(stays...)
	w.must("upload", "venues", w.tempFile("venues.csv", "场所代码,场所名称,场所类型,区县\nA1,小店,超市,云岩区\n"), "--until", now.AddDate(0, 2, 0).Format(time.DateOnly))
	w.says("hill-mobile", "trips", "sources")
	scan := []string{"scan", w.tempFile("wanted.txt", d.number)}
	w.equal()
	w.must("backup", w.backups())

	opens := func() bool { return strings.Contains(fmt.Sprint(w.try(scan...)), "-places-1/replica") }
	w.setClocks(w.processes(), 15)
	eventually(t, "the trip is no longer read", func() bool {
		var got struct{ Overdue int }
		res, err := client.Get(w.url("unicom-places-1") + "/v1/days")
		return err == nil && errors.Join(json.NewDecoder(res.Body).Decode(&got), res.Body.Close()) == nil && got.Overdue >= 14
	})
	if !opens() {
		t.Error("a jump of the clocks has destroyed the key")
	}
	w.must("down", "--wait", patience.String())

	other := newWorld(t)
	restore := []string{"restore", w.backups(), "--key", filepath.Join(w.data, "ca", "backup.key")}
	other.must(restore...)
	other.up()
	other.must(restore...)
	other.saysSoon("小店", "venue", "list")
	if out := other.must("trips", "sources"); strings.Contains(out, "hill-mobile") {
		t.Errorf("a backup opens a trip: %s", out)
	}
	other.must(stays...)
	other.says("hill-mobile", "trips", "sources")
}
