//go:build system

package systemtest

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httputil"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
)

var sizedPeople = flag.Int("sized", 100_000, "people of BenchmarkSizes; what takes a request for each person has fewer")

// BenchmarkSizes measures the bytes of each kind of record, at one process of each subsystem and in a backup.
// Each kind gets a new province, so a figure is all that the province stores, divided by the number of records.
func BenchmarkSizes(b *testing.B) {
	http.DefaultTransport.(*http.Transport).MaxIdleConnsPerHost = senders
	n := *sizedPeople
	for _, kind := range []struct {
		name    string
		people  int
		each    int // records of a person
		send    func(*world, []invention)
		hasHeap bool
	}{
		{"pooled", n, 1, swabbing{pool: 10}.send, false},
		{"document", n, 1, swabbing{pool: 10, document: true}.send, false},
		{"name", n, 1, swabbing{pool: 10, document: true, name: true}.send, false},
		{"single", n / 5, 1, swabbing{pool: 1}.send, false},
		{"positive", n / 20, 1, (*world).findPositive, false},
		{"dose", n / 2, 3, (*world).vaccinate, false},
		{"application", n, 1, (*world).uploadRegister, true},
		{"session", n / 5, 1, func(w *world, all []invention) { w.signInAll(all) }, false},
		{"row", n / 2, 1, (*world).restrictAll, true},
		{"lookup", n / 5, 1, (*world).lookUp, false},
		{"look", 500, 1, (*world).lookAtGate, false}, // a gate may make 600 in a minute
		{"opening", n / 20, 1, (*world).openCodes, false},
	} {
		b.Run(kind.name, func(b *testing.B) {
			w := start(b)
			report := func(what string, bytes float64) {
				if each := bytes / float64(kind.people*kind.each); each >= 1 {
					b.ReportMetric(each, what+"-B/op")
				}
			}
			all := invent(kind.people)
			var heapHalfway float64
			if kind.hasHeap { // the first records also cost what a display allocates only once
				kind.send(w, all[:kind.people/2])
				w.equal()
				w.must("down", "--wait", patience.String())
				heapHalfway, all = w.displayHeapAfterStart(), all[kind.people/2:]
			}
			kind.send(w, all)
			w.equal()
			for _, subsystem := range []string{"nucleic", "vaccine", "backbone"} {
				b.ReportMetric(float64(w.peakMiB("unicom", subsystem)), subsystem+"-peak-MiB")
			}
			w.must("backup", w.backups())
			w.must("down", "--wait", patience.String())
			report("backup", 1e6*megabytes(w.backups()))
			w.reportStores(report)
			if kind.hasHeap {
				b.ReportMetric((w.displayHeapAfterStart()-heapHalfway)/float64(len(all)), "display-heap-B/op")
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}

// reportStores measures a stopped province, without its raft logs and JetStream.
func (w *world) reportStores(report func(what string, bytes float64)) {
	for what, glob := range map[string]string{
		"nucleic":    "nucleic-1/replica/shard-*/state-*",
		"vaccine":    "vaccine-1/replica/shard-*/state-*",
		"display":    "display-1/replica/shard-*/state-*",
		"tasks":      "display-1/tasks",
		"codeserver": "codeserver-1/mirror/*/state-*",
		"last-known": "codeserver-1/last-known",
	} {
		stores, _ := filepath.Glob(w.data + "/unicom/unicom-" + glob)
		if len(stores) == 0 {
			w.t.Fatalf("no store is at %s", glob)
		}
		var flushed, compacted float64
		for _, store := range stores {
			flushed += 1e6 * megabytes(store+"/*.sst")
			compacted += w.compactedBytes(store)
		}
		report(what+"-flushed", flushed)
		report(what, compacted)
	}
	// Only a middle store knows how to split its keys, so its tables are measured as it left them.
	report("middlestore", 1e6*megabytes(w.data+"/unicom/unicom-middlestore-1/store/*/*.sst"))
	report("audit", 1e6*megabytes(w.data+"/*/*/audit"))
	report("looks", 1e6*megabytes(w.data+"/unicom/unicom-display-1/looks"))
}

// compactedBytes compacts a copy of a store, with the options that the store has recorded.
func (w *world) compactedBytes(store string) float64 {
	dir := w.t.TempDir()
	files, _ := filepath.Glob(store + "/OPTIONS-*")
	if len(files) == 0 {
		w.t.Fatalf("%s is no store", store)
	}
	recorded, err := os.ReadFile(files[0])
	options := &pebble.Options{Logger: quietPebble{pebble.DefaultLogger}}
	hooks := &pebble.ParseHooks{NewFilterPolicy: func(name string) (pebble.FilterPolicy, error) {
		if name == "none" {
			return pebble.NoFilterPolicy, nil
		}
		return bloom.FilterPolicy(10), nil
	}}
	if err := errors.Join(err, options.Parse(string(recorded), hooks), os.CopyFS(dir, os.DirFS(store))); err != nil {
		w.t.Fatal(err)
	}
	db, err := pebble.Open(dir, options)
	if err != nil {
		w.t.Fatal(err)
	}
	err = db.Compact(w.t.Context(), []byte{0}, []byte{0xff, 0xff}, false)
	size := db.Metrics().Total().TablesSize
	if err := errors.Join(err, db.Close()); err != nil {
		w.t.Fatal(err)
	}
	return float64(size)
}

type quietPebble struct{ pebble.Logger }

func (quietPebble) Infof(string, ...any) {}

var heapAlloc = regexp.MustCompile(`(?m)^# HeapAlloc = (\d+)$`)

// displayHeapAfterStart starts the province, and returns the median of the six displays' live heaps. Their caches
// are then empty.
func (w *world) displayHeapAfterStart() float64 {
	w.up()
	var heaps []float64
	for _, name := range w.processes() {
		if !strings.Contains(name, "display") {
			continue
		}
		url := w.url(name) + "/debug/pprof/heap?gc=1&debug=1"
		w.insist(w.client(), "GET", url, nil, nil) // pools outlast one collection
		found := heapAlloc.FindSubmatch(w.insist(w.client(), "GET", url, nil, nil))
		heap, _ := strconv.ParseFloat(string(found[1]), 64) // it has only digits
		heaps = append(heaps, heap)
	}
	slices.Sort(heaps)
	w.t.Logf("live heaps of the displays: %.0f", heaps)
	return heaps[len(heaps)/2]
}

// insist repeats a request while the province asks for that, and returns the answer's body.
func (w *world) insist(c *http.Client, method, url string, header http.Header, body any) []byte {
	_, answer := w.insistOnResponse(c, method, url, header, body)
	return answer
}

func (w *world) insistOnResponse(c *http.Client, method, url string, header http.Header, body any) (res *http.Response, answer []byte) {
	var raw []byte
	if body != nil {
		raw, _ = json.Marshal(body) // it has only strings and numbers
	}
	eventually(w.t, url+" is served", func() bool {
		req, _ := http.NewRequest(method, url, bytes.NewReader(raw))
		req.Header.Set("Content-Type", "application/json")
		maps.Copy(req.Header, header)
		var err error
		if res, err = c.Do(req); err != nil {
			return false
		}
		defer res.Body.Close()
		answer, err = io.ReadAll(res.Body)
		return err == nil && res.StatusCode != http.StatusTooManyRequests && res.StatusCode != http.StatusServiceUnavailable
	})
	if res.StatusCode != http.StatusOK {
		w.t.Fatalf("%s: %d %s", url, res.StatusCode, answer)
	}
	return res, answer
}

// senders is how many requests are under way at once.
const senders = 64

// inParallel calls do with each number below n.
func (w *world) inParallel(workers, n int, do func(i int)) {
	var all sync.WaitGroup
	for first := range workers {
		all.Go(func() {
			for i := first; i < n && !w.t.Failed(); i += workers {
				do(i)
			}
		})
	}
	if all.Wait(); w.t.Failed() {
		w.t.FailNow()
	}
}

// invention is a person who cannot exist: no county has the code 5299xx.
type invention struct {
	document
	name, phone, home string
}

func invent(n int) []invention {
	surnames := []rune("王李张刘陈杨黄赵吴周徐孙马朱胡郭何高罗龙潘韦石田冉蒙陆安陶")
	given := []rune("伟芳娜敏静丽强磊军洋勇艳杰涛明超秀英霞平刚桂建华志子涵梓轩欣怡雨桐浩然诗一诺黔生苗月亮阿依文国玉兰凤梅红林小金德春海")
	counties := []string{"520102", "520103", "520111", "520112", "520113", "520115", "520121", "520122", "520123", "520181"}
	rng, taken := rand.New(rand.NewPCG(1, 2)), map[string]bool{}
	var all []invention
	for len(all) < n {
		born := time.Date(1940, 1, 1+rng.IntN(80*365), 0, 0, 0, 0, time.UTC)
		d := residentNumbered(fmt.Sprintf("5299%02d%s%03d", rng.IntN(88), born.Format("20060102"), rng.IntN(1000)))
		if taken[d.number] {
			continue
		}
		taken[d.number] = true
		name := string([]rune{anyOf(surnames), anyOf(given), anyOf(given)})
		all = append(all, invention{d, name, fmt.Sprintf("199%08d", rng.IntN(1e8)), anyOf(counties)})
	}
	return all
}

func anyOf[T any](values []T) T { return values[rand.IntN(len(values))] }

// swabbing is a round of tests. Booths send a request for each tube, and labs upload a file.
type swabbing struct {
	pool           int
	document, name bool // that a swab keeps; a swab without a document has a random pseudonym
	positive       bool
	daysAgo        int
}

func (s swabbing) send(w *world, all []invention) {
	const sites = 2000
	morning := time.Now().Add(-time.Duration(24*s.daysAgo+12) * time.Hour)
	outcome := "negative"
	if s.positive {
		outcome = "positive"
	}
	tubes := slices.Collect(slices.Chunk(all, s.pool))
	results := make([]string, len(tubes))
	url := w.url("unicom-nucleic-1") + "/v1/registrations/batch?ack=committed"
	booths := senders
	if s.pool > 1 {
		booths = 16 // raft entries are then about as large as at Guizhou's peak
	}
	w.inParallel(booths, len(tubes), func(i int) {
		tube, site := fmt.Sprintf("GZ%013d", rand.Int64N(1e13)), rand.IntN(sites)
		at := morning.Add(rand.N(time.Hour))
		var rows []map[string]any
		for _, p := range tubes[i] {
			at = at.Add(8*time.Second + rand.N(20*time.Second))
			row := s.identify(p)
			row["tube"], row["pool"], row["sampled_at"] = tube, strconv.Itoa(s.pool), at.Format(time.RFC3339)
			row["site"], row["operator"], row["device"] = fmt.Sprintf("520103-%04d", site), fmt.Sprintf("nurse-%04d", site*7%sites), fmt.Sprintf("pad-%04d", site*13%sites)
			rows = append(rows, row)
		}
		var receipt struct{ Accepted int }
		answer := w.insist(w.client(), "POST", url, nil, map[string]any{"rows": rows})
		if json.Unmarshal(answer, &receipt) != nil || receipt.Accepted != len(rows) {
			w.t.Errorf("a tube was not accepted: %s", answer)
		}
		later := func(hours time.Duration) string {
			return at.Add(hours*time.Hour + rand.N(time.Hour)).Format(time.RFC3339)
		}
		results[i] = fmt.Sprintf("%s,lab-%03d,%s,%s,%s,%s,RT-PCR,rev-%d", tube, site/20, outcome, later(1), later(3), later(4), rand.IntN(30))
	})
	w.uploadAll("results", "tube,lab,outcome,received_at,tested_at,reported_at,method,operator", results)
}

func (s swabbing) identify(p invention) map[string]any {
	if s.name {
		return map[string]any{"channel": "id_card", "document": p.json(), "name": p.name, "phone": p.phone}
	}
	if s.document {
		return map[string]any{"channel": "id_card", "document": p.json()}
	}
	const base32 = "abcdefghijklmnopqrstuvwxyz234567"
	pseudonym := []byte("p_")
	for range 25 {
		pseudonym = append(pseudonym, anyOf([]byte(base32)))
	}
	return map[string]any{"channel": "code", "person": string(pseudonym) + "a"}
}

func (w *world) uploadAll(kind, header string, rows []string, args ...string) (printed string) {
	file := w.tempFile(kind+".csv", header+"\n"+strings.Join(rows, "\n")+"\n")
	return w.must(uploads(kind, file, args...)...)
}

func (w *world) findPositive(all []invention) {
	swabbing{pool: 1, document: true, name: true, positive: true}.send(w, all)
	eventually(w.t, "every positive has a task", func() bool {
		var tasks struct{ Open int }
		return w.tryGet("unicom-display-1", "/v1/tasks?limit=1", &tasks) == nil && tasks.Open == len(all)
	})
}

func (w *world) vaccinate(all []invention) {
	var rows []string
	for dose := 1; dose <= 3; dose++ {
		for _, i := range rand.Perm(len(all)) {
			day := time.Now().AddDate(0, 0, -600+150*dose-rand.IntN(100)).Format(time.DateOnly)
			product, site := []string{"BBIBP-CorV", "CoronaVac"}[i%2], rand.IntN(2000)
			rows = append(rows, fmt.Sprintf("%s,%s,2021%02dB%04d,%d,520103-%04d,%s,nurse-%04d", all[i].number, product, 1+rand.IntN(12), rand.IntN(300), dose, site, day, site*7%2000))
		}
	}
	w.uploadAll("doses", "身份证号,疫苗,批号,剂次,接种点,接种日期,操作员", rows)
}

func (w *world) uploadRegister(all []invention) {
	var rows []string
	for _, p := range all {
		rows = append(rows, strings.Join([]string{p.name, p.number, p.phone, p.home}, ","))
	}
	w.must("upload", "residents", w.tempFile("register.csv", "姓名,身份证号,联系电话,区划代码\n"+strings.Join(rows, "\n")+"\n"))
}

// signInAll returns the pseudonym and the secret of each phone.
func (w *world) signInAll(all []invention) (persons, secrets []string) {
	persons, secrets = make([]string, len(all)), make([]string, len(all))
	url := w.url("unicom-display-1") + "/v1/sessions/verified"
	w.inParallel(senders, len(all), func(i int) {
		secrets[i] = fmt.Sprintf("%016x%016x", rand.Uint64(), rand.Uint64())
		var session struct{ Person string }
		if err := json.Unmarshal(w.insist(w.client(), "POST", url, nil, map[string]any{"document": all[i].json(), "secret": secrets[i]}), &session); err != nil {
			w.t.Error(err)
		}
		persons[i] = session.Person
	})
	return persons, secrets
}

var printedList = regexp.MustCompile(`qianma list approve (\S+)`)

// restrictAll sends and approves lists of close contacts.
func (w *world) restrictAll(all []invention) {
	for part := range slices.Chunk(all, 10_000) {
		var rows []string
		for _, p := range part {
			contact := time.Now().AddDate(0, 0, -1-rand.IntN(5)).Format(time.DateOnly)
			rows = append(rows, fmt.Sprintf("%s,%s,%s,%s,密接,case %d,%s", p.name, p.number, p.phone, p.home, rand.IntN(1000), contact))
		}
		printed := w.uploadAll("restrictions", "姓名,身份证号,联系电话,行政区划代码,人员类别,关联病例,最后接触日期", rows, "--source", "520100", "--reference", fmt.Sprint("GY-", rand.IntN(1e9)))
		w.must("list", "approve", printedList.FindStringSubmatch(printed)[1], "--rows", strconv.Itoa(len(part)))
	}
}

// lookUp has an officer ask for each person's code.
func (w *world) lookUp(all []invention) {
	url := w.url("unicom-display-1") + "/v1/code?person="
	w.inParallel(senders, len(all), func(i int) {
		w.insist(w.client(), "GET", url+swabbing{}.identify(all[i])["person"].(string), nil, nil)
	})
}

// lookAtGate has a gate read each person's ID card.
func (w *world) lookAtGate(all []invention) {
	pass, err := os.ReadFile(filepath.Join(w.data, "secrets", "passes", "gate.pass"))
	if err != nil {
		w.t.Fatal(err)
	}
	header := http.Header{"Authorization": {"Bearer " + strings.TrimSpace(string(pass))}}
	for _, p := range all {
		w.insist(client, "POST", w.url("unicom-display-1")+"/v1/verify", header, map[string]any{"document": p.json(), "place": p.home})
	}
}

// openCodes has people with three doses and two weeks of tests open their codes. Only the last-known copy is
// of interest, and the size of the answer, which BenchmarkConnection of loadtest/internal/prove imitates.
func (w *world) openCodes(all []invention) {
	w.vaccinate(all)
	for daysAgo := 12; daysAgo >= 0; daysAgo -= 2 {
		swabbing{pool: 10, document: true, daysAgo: daysAgo}.send(w, all)
	}
	persons, secrets := w.signInAll(all)
	w.equal()
	url := w.url("unicom-codeserver-1") + "/v1/opening?offline=000000010000000000&person="
	w.inParallel(senders, len(all), func(i int) {
		header := http.Header{"Authorization": {"Device " + persons[i] + "." + secrets[i]}}
		res, body := w.insistOnResponse(client, "GET", url+persons[i], header, nil)
		if i == 0 {
			head, _ := httputil.DumpResponse(res, false)
			w.t.Logf("an opening's answer has a body of %d bytes:\n%s", len(body), head)
		}
	})
}
