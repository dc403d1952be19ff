package undo

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"qianma/cluster/fact"
	"qianma/display/displaypb"
	"qianma/internal/domain/identity"
	"qianma/internal/sheet/profile"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/province"
)

func TestAnEditionIsWhatItsPeriodEnteredAndRemoved(t *testing.T) {
	from := time.Date(2026, 3, 12, 14, 0, 0, 0, time.UTC)
	e := &edition{picker: picker{from: from, to: from.Add(time.Hour)}, division: "520103", byEntry: map[string]reversal{}}
	e.keepKeys = map[string]bool{residentKey(identity.Person{1}, false): true, residentKey(identity.Person{4}, false): true, residentKey(identity.Person{7}, true): true}
	fold := func(minute time.Duration, body displaypb.Body) displaypb.ID {
		raw := displaypb.Append(nil, body)
		if err := e.fold(fact.Origin{}, from.Add(minute*time.Minute), raw); err != nil {
			t.Fatal(err)
		}
		return displaypb.FactID(raw)
	}
	enter := func(minute time.Duration, person byte, division string) displaypb.ID {
		return fold(minute, &displaypb.CitizenApplied{Person: displaypb.Person{person}, Division: division})
	}
	correct := func(person byte, entry displaypb.ID, reason string) {
		fold(30, &displaypb.Corrected{Person: displaypb.Person{person}, Target: entry, Reason: reason})
	}
	earlier, mistaken := enter(-10, 1, "520103001"), enter(10, 2, "520103001")
	enter(10, 3, "520113")  // another county's
	enter(10, 4, "520103")  // in the fixed file
	enter(100, 5, "520103") // after the period
	correct(1, earlier, removalReason)
	correct(2, mistaken, removalReason)
	correct(6, enter(-10, 6, "520103"), "a wrong application")
	correct(7, enter(-10, 7, "520103"), removalReason) // the fixed file removes the person too
	absent := enter(-10, 8, "520103")
	correct(8, absent, removalReason) // the fixed file lacks the person

	undone, restored := e.reversals(actionUndo), e.reversals(actionRestore)
	if len(undone) != 1 || undone[0].Entry != mistaken.String() || len(restored) != 1 || restored[0].Entry != earlier.String() {
		t.Errorf("undone %v, restored %v", undone, restored)
	}

	e.keepKeys = nil
	correct(8, absent, removalReason)
	if restored := e.reversals(actionRestore); len(restored) != 2 {
		t.Errorf("without --keep, restored %v", restored)
	}
}

// Goal: only a file whose meaning somebody has confirmed brings back a removed person.
// Method: a person was entered and removed, and the kept file has one row about them.
func TestAnUnconfirmedFileBringsNobodyBack(t *testing.T) {
	const number = "11010519491231002X"
	data := t.TempDir()
	key := filepath.Join(province.Layout(data).Secrets(), "person.key")
	confirmed := filepath.Join(data, "profile.json")
	clerks := &profile.Profile{Version: 1, Kind: "residents", Columns: map[string]profile.Column{
		"姓名": {Role: "name"}, "身份证号": {Role: "document.number"},
		"户籍状态": {Role: profile.Watched, Values: map[string]string{"正常": profile.Take, "死亡": profile.Remove}},
	}}
	if err := errors.Join(os.MkdirAll(filepath.Dir(key), 0o700), identity.NewKey(key), os.WriteFile(confirmed, []byte(clerks.String()), 0o600)); err != nil {
		t.Fatal(err)
	}
	hasher, err := identity.LoadHasher(key)
	if err != nil {
		t.Fatal(err)
	}
	who := displaypb.Person(hasher.Person(identity.Document{Kind: identity.Resident, Number: number}))
	entry := displaypb.Append(nil, &displaypb.CitizenApplied{Person: who, Division: "520103"})
	removal := displaypb.Append(nil, &displaypb.Corrected{Person: who, Target: displaypb.FactID(entry), Reason: removalReason})

	for name, c := range map[string]struct {
		header, cell string
		reading      reading.Flags
		want         string // the action that is sent
	}{
		"without the profile":        {"户籍状态", "死亡", reading.Flags{}, ""},
		"with the status ignored":    {"户籍状态", "死亡", reading.Flags{Ignore: []string{"户籍状态"}}, ""},
		"with an unrecognised state": {"类别", "死亡", reading.Flags{}, ""},
		"with the profile overruled": {"户籍状态", "死亡", reading.Flags{Columns: confirmed, Ignore: []string{"户籍状态"}}, ""},
		"confirmed as dead":          {"户籍状态", "死亡", reading.Flags{Columns: confirmed}, actionUndo},
		"confirmed as alive":         {"户籍状态", "正常", reading.Flags{Columns: confirmed}, actionRestore},
	} {
		t.Run(name, func(t *testing.T) {
			command := &Command{Flags: province.Flags{Data: data}, Kind: residentsKind, Reading: c.reading, Keep: []string{filepath.Join(t.TempDir(), "register.csv")}}
			command.Division = "520103"
			if err := os.WriteFile(command.Keep[0], []byte("姓名,身份证号,"+c.header+"\n甲,"+number+","+c.cell+"\n"), 0o600); err != nil {
				t.Fatal(err)
			}
			e, err := command.newEdition(noon, noon.Add(time.Hour))
			if err != nil {
				t.Fatal(err)
			}
			if err := errors.Join(e.fold(fact.Origin{}, noon, entry), e.fold(fact.Origin{}, noon, removal)); err != nil {
				t.Fatal(err)
			}
			if got := e.byEntry[displaypb.FactID(entry).String()].Action; got != c.want {
				t.Errorf("the command sends %q, want %q", got, c.want)
			}
		})
	}
}
