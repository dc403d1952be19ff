package nucleic_test

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/node"
	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
	"qianma/cluster/topology"
	"qianma/internal/domain/identity"
	"qianma/nucleic"
	"qianma/nucleic/internal/appointments/booking"
	pb "qianma/nucleic/internal/appointments/bookingpb"
)

const benchSites, benchBookings = 26_000, 1_000_000

// BenchmarkBookings gives one replica a province's sites and a day's bookings, and reports the CPU
// of each step. The million is proposed in batches; requests are then made behind it, one at a time.
func BenchmarkBookings(b *testing.B) {
	s, tomorrow := openAlone(b), booking.DayOf(time.Now().UnixMilli())+1
	s.until(func(machine.Reader) bool { return s.Replica.Rules(0) > 0 })
	own, _ := s.Replica.Own(0)
	wish := func(n int) *pb.Booked {
		sum := sha256.Sum256(fmt.Append(nil, n))
		return &pb.Booked{Person: pb.Person(sum[:]), Site: fmt.Sprint("S", n*7919%benchSites), Start: tomorrow.Start() + int64(16+sum[20]%20)*booking.SlotLength.Milliseconds()}
	}
	s.measure("site", benchSites, 1000, func(first int) {
		var rows []string
		for n := first; n < first+1000; n++ {
			rows = append(rows, fmt.Sprintf(`{"site":"S%d","name":"社区卫生服务站","division":"5201%02d","hours":"8:00-18:00","seats":20,"position":{"lat":26.5,"lon":106.7,"datum":"gcj02"}}`, n, 1+n%88))
		}
		s.ask("POST", "/v1/sites/batch", `{"rows":[`+strings.Join(rows, ",")+`]}`)
	})
	s.until(func(r machine.Reader) bool { return booking.IsOpened(r, own.Incarnation) })
	s.measure("confirmed", benchBookings, 1000, func(first int) {
		var commands [][]byte
		for n := first; n < first+1000; n++ {
			w := wish(n)
			w.ID = booking.NewID(w.Person, w)
			commands = append(commands, booking.Wrap(&pb.Sale{Booking: *w, Life: own.Incarnation, Shares: 1}))
		}
		if s.commit(commands); first+1000 == benchBookings {
			s.until(func(r machine.Reader) bool { return booking.Unconfirmed(r, 0, booking.Ref{}, 1) == nil })
		}
	})
	s.measure("county", 500, 1, func(n int) { s.ask("GET", fmt.Sprintf("/v1/sites?division=5201%02d", 1+n%88), "") })
	s.measure("slots", 2000, 1, func(n int) { s.ask("GET", "/v1/sites/"+wish(n).Site+"/slots", "") })
	s.measure("request", 2000, 1, func(n int) {
		w := wish(benchBookings + n)
		s.ask("POST", "/v1/bookings", fmt.Sprintf(`{"person":%q,"site":%q,"start":%q}`, identity.Person(w.Person), w.Site, time.UnixMilli(w.Start).Format(time.RFC3339)))
	})
	s.measure("swept", benchBookings, benchBookings, func(int) {
		s.commit(retentiontest.Votes(time.Now().UnixMilli(), retention.Horizons{retention.Brief: (tomorrow + 1).Start()}))
		s.until(func(r machine.Reader) bool {
			return !s.Replica.Status()[0].Swept.IsZero() && booking.OfPerson(r, wish(benchBookings).Person, 0) == nil
		})
	})
}

// alone is a province of one process.
type alone struct {
	*nucleic.Service
	b *testing.B
}

func openAlone(b *testing.B) alone {
	dir, p := b.TempDir(), topology.Process{Name: "unicom-nucleic-1", Carrier: "unicom", Subsystem: "nucleic", Ordinal: 1, Node: free(b), HTTP: free(b)}
	must(b, (&topology.Topology{Province: "test", Carriers: []string{p.Carrier}, Processes: []topology.Process{p}}).Save(filepath.Join(dir, "topology.json")))
	must(b, identity.NewKey(filepath.Join(dir, nucleic.PersonKey)))
	s, err := nucleic.Open(node.Config{Name: p.Name, Carrier: p.Carrier, Subsystem: p.Subsystem, Dir: filepath.Join(dir, p.Name), Listen: p.Node, HTTP: p.HTTP,
		Topology: filepath.Join(dir, "topology.json"), Secrets: dir, Insecure: true, Access: "observe", LogLevel: "error"}, nil)
	must(b, err)
	b.Cleanup(func() { must(b, s.Close()) })
	return alone{s, b}
}

func (s alone) measure(unit string, count, step int, do func(n int)) {
	cpu := func() int64 {
		var u syscall.Rusage
		must(s.b, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
		return u.Utime.Nano() + u.Stime.Nano()
	}
	before := cpu()
	for n := 0; n < count; n += step {
		do(n)
	}
	s.b.ReportMetric(float64(cpu()-before)/1e3/float64(count), "cpu-µs/"+unit)
}

func (s alone) ask(method, path, body string) {
	for ; ; <-time.After(100 * time.Millisecond) {
		w, r := httptest.NewRecorder(), httptest.NewRequest(method, "http://127.0.0.1"+path, strings.NewReader(body))
		r.Header.Set("Content-Type", "application/json")
		if s.Web.ServeHTTP(w, r); w.Code == http.StatusOK {
			return
		} else if w.Code != http.StatusTooManyRequests {
			s.b.Fatalf("%s: %s", path, w.Body)
		}
	}
}

func (s alone) commit(commands [][]byte) {
	receipt, err := s.Replica.Propose(s.b.Context(), booking.Shard, machine.Proposal{Commands: commands})
	must(s.b, err)
	for _, row := range receipt.Rows {
		if row.Status != machine.Accepted {
			s.b.Fatal(row)
		}
	}
}

func (s alone) until(holds func(machine.Reader) bool) {
	for done := false; !done; <-time.After(time.Second) {
		v, err := s.Replica.View(s.b.Context(), booking.Shard, false)
		must(s.b, err)
		done = holds(v)
		must(s.b, v.Close())
	}
}
