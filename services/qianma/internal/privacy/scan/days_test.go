package scan

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"qianma/cluster/clock/clocktest"
	"qianma/cluster/problem"
	"qianma/internal/places/daykeys"
	"qianma/services/qianma/internal/cli/term"
)

func TestTripsWithoutTheirKeysAreNotClean(t *testing.T) {
	at := clocktest.NewManual(time.Date(2022, 9, 5, 0, 0, 0, 0, time.UTC))
	whole, shares, none := command(t, person.String()), command(t, person.String()), command(t, person.String())
	const days = "/unicom/unicom-places-1/" + daykeys.Dir
	other := must(daykeys.Open(daykeys.Config{Dir: shares.Data + days, Clock: at, Host: func() string { return "u1" }}))
	succeed(must(daykeys.Open(daykeys.Config{Dir: whole.Data + days, Clock: at, Peers: func(ctx context.Context, message []byte) [][]byte {
		return [][]byte{must(other.Hear(ctx, message))}
	}})).Provide(t.Context(), 0))
	for _, c := range []*Command{whole, none} {
		write(c.Data+"/topology.json", []byte(`{"processes":[{"subsystem":"places"}]}`))
	}
	verdict(t, shares, "shares", Incomplete)
	verdict(t, none, "keys on other hosts", Incomplete)
	write(none.File, []byte("tube GY00012345"))
	shares.SkipTrips = true
	for _, c := range []*Command{whole, shares, none} {
		succeed(c.Run(t.Context(), term.New(io.Discard, io.Discard)))
	}
}

// A clock that was set ahead destroys no key, so the verdict has to name the command that does.
func TestTripsAreFoundUntilTheirKeysGo(t *testing.T) {
	at, c := clocktest.NewManual(time.Date(2022, 9, 5, 0, 0, 0, 0, time.UTC)), command(t, person.String())
	ring := must(daykeys.Open(daykeys.Config{Dir: c.Data + "/unicom/unicom-places-1/" + daykeys.Dir, Clock: at, Peers: func(context.Context, []byte) [][]byte { return nil }}))
	succeed(ring.Provide(t.Context(), 0))
	today := daykeys.DayOf(at.Now().UnixMilli())
	tag := ring.For(today).Tag(daykeys.Trips.Of(person))
	write(c.Data+"/1.blk", tag[:])
	at.Set(at.Now().AddDate(0, 0, daykeys.Life))
	must(ring.Tend(t.Context()))
	if err := c.Run(t.Context(), term.New(io.Discard, io.Discard)); err == nil || !strings.Contains(problem.From(err).Fix, "trips keys") {
		t.Error("the verdict is", err)
	}
	ring.Confirm(today + daykeys.Life)
	must(ring.Tend(t.Context()))
	succeed(c.Run(t.Context(), term.New(io.Discard, io.Discard)))
}

// A closed province has no keys of days, and no process that qianma trips keys could ask.
func TestTripsOfAClosedProvince(t *testing.T) {
	c := command(t, person.String())
	write(c.Data+"/topology.json", []byte(`{"processes":[{"subsystem":"places"}]}`))
	write(c.Data+"/closing/mandate.json", []byte(`{}`))
	for _, receipt := range []string{`{"files":9}`, `{"foreign":1,"signature":"AAAA"}`} {
		write(c.Data+"/closing/data-receipt.json", []byte(receipt))
		if r := must(c.scan(t.Context())); len(r.Unread) != 1 || !strings.Contains(r.Unread[0].Why, "qianma close --check") {
			t.Errorf("with the receipt %s: %v", receipt, r.Unread)
		}
	}
	write(c.Data+"/closing/data-receipt.json", []byte(`{"signature":"AAAA"}`))
	if err := c.Run(t.Context(), term.New(io.Discard, io.Discard)); err != nil {
		t.Error("after the destruction:", err)
	}
	write(c.Data+"/note.txt", []byte(person.String()))
	if err := c.Run(t.Context(), term.New(io.Discard, io.Discard)); !problem.Is(err, CopiesFound) || strings.Contains(problem.From(err).Fix, "trips keys") {
		t.Error("with a copy:", err)
	}
}

func TestClosedBackupsNeedNoKey(t *testing.T) {
	c := command(t, person.String())
	c.Backups = []string{t.TempDir()}
	write(c.Data+"/closing/mandate.json", []byte(`{}`))
	write(c.Backups[0]+"/CLOSED", []byte("closed"))
	if err := c.Run(t.Context(), term.New(io.Discard, io.Discard)); err != nil {
		t.Error(err)
	}
	write(c.Backups[0]+"/pieces/left", []byte("age-encryption.org/v1\n\xff\x01"))
	verdict(t, c, "a piece that is left", Incomplete)
}
