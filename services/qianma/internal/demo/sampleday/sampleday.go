// Package sampleday invents one believable testing day of a province and
// writes it as the CSV files a booth and a lab would export.
//
// Everything follows from (people, seed, day): the same three give the same
// bytes on every machine. Nobody in it can exist (see package synthetic); the document numbers are valid
// by their check digits.
package sampleday

import (
	"bufio"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"

	"qianma/internal/domain/moment"
	"qianma/internal/domain/synthetic"
	"qianma/services/qianma/internal/cli/workbook"
)

// Plan describes the day to invent.
type Plan struct {
	People  int
	Seed    uint64
	Day     time.Time // any moment of the day; times of the files are UTC+8
	GB18030 bool      // as many lab systems export, instead of UTF-8 with a byte order mark
	// Workbooks are written in place of CSV, as booths keep their lists.
	Workbooks bool
}

func (p Plan) extension() string {
	if p.Workbooks {
		return ".xlsx"
	}
	return ".csv"
}

// MaxPeople bounds a plan: a file of this size still opens in an editor.
const MaxPeople = 10_000_000

// Summary counts what was written.
type Summary struct {
	People, Households, Registrations, Tubes, Results, Doses int
	// Missing counts the tubes without a result, and Stray the results of unregistered tubes. Both belong on a
	// worklist. A stray tube may also lack its result, so Results + Missing = Tubes + Stray.
	Missing, Stray int
	Positive       int // tubes
}

// Header names as Chinese lab systems print them; `qianma upload` reads these
// and their English equivalents.
var (
	registrationHeader = []string{"试管编号", "混采方式", "采样点", "证件类型", "证件号码", "签发国家", "姓名", "采样时间", "登记方式", "采样员", "设备"}
	resultHeader       = []string{"试管编号", "检测机构", "版本", "结果", "接收时间", "检测时间", "报告时间", "方法", "审核人"}
	doseHeader         = []string{"证件类型", "证件号码", "签发国家", "姓名", "疫苗", "批号", "剂次", "接种点", "接种日期", "操作员"}
)

// Write invents the day into dir: registrations, results and doses, each in a file.
func Write(dir string, plan Plan) (Summary, error) {
	if plan.People < 1 || plan.People > MaxPeople {
		return Summary{}, fmt.Errorf("people: %d is not between 1 and %d", plan.People, MaxPeople)
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return Summary{}, err
	}
	w := &writer{
		plan:    plan,
		rng:     rand.New(rand.NewPCG(plan.Seed, 0x71616e6d61)),
		morning: morning(plan.Day),
		taken:   make(map[string]struct{}, plan.People),
	}
	if err := w.openTables(dir); err != nil {
		return Summary{}, err
	}
	w.run()
	return w.sum, errors.Join(w.registrations.close(), w.results.close(), w.doses.close())
}

// openTables creates the three files and writes their headers.
func (w *writer) openTables(dir string) error {
	extension := w.plan.extension()
	var registrationsErr, resultsErr, dosesErr error
	w.registrations, registrationsErr = newTable(filepath.Join(dir, "registrations"+extension), registrationHeader, w.plan)
	w.results, resultsErr = newTable(filepath.Join(dir, "results"+extension), resultHeader, w.plan)
	w.doses, dosesErr = newTable(filepath.Join(dir, "doses"+extension), doseHeader, w.plan)
	return errors.Join(registrationsErr, resultsErr, dosesErr)
}

func morning(day time.Time) time.Time {
	y, m, d := day.In(moment.Zone).Date()
	return time.Date(y, m, d, 7, 0, 0, 0, moment.Zone)
}

type writer struct {
	plan                          Plan
	rng                           *rand.Rand
	morning                       time.Time
	registrations, results, doses *table
	sum                           Summary
	tubes                         int
	taken                         map[string]struct{} // document numbers
}

// run writes the whole day. At each site, a queue of households fills one tube after another. A few
// results without a registration follow.
func (w *writer) run() {
	for w.sum.People < w.plan.People {
		site := w.site()
		queue := w.queue(min(400+w.rng.IntN(400), w.plan.People-w.sum.People))
		for len(queue) > 0 {
			queue = w.fillTube(site, queue)
		}
	}
	for range w.plan.People/20_000 + 1 {
		w.writeStrayResult()
	}
}

type site struct {
	id, division string
	booths       int
}

func (w *writer) site() site {
	town := fmt.Sprintf("%s%03d", counties[w.rng.IntN(len(counties))], 1+w.rng.IntN(townshipsPerCounty))
	return site{id: fmt.Sprintf("%s-%02d", town, 1+w.rng.IntN(12)), division: town, booths: 1 + w.rng.IntN(6)}
}

// queue lines up n people of whole households.
func (w *writer) queue(n int) [][]person {
	var homes [][]person
	for n > 0 {
		size := min(n, pick(w.rng, []int{1, 2, 3, 4, 5, 6}, []int{18, 26, 28, 16, 8, 4}))
		home := make([]person, size)
		surname := surnames[w.rng.IntN(len(surnames))]
		for i := range home {
			home[i] = w.uniquePerson(surname, i)
		}
		n -= size
		w.sum.People += size
		w.sum.Households++
		homes = append(homes, home)
	}
	return homes
}

// fillTube moves people from the queue into one tube, and returns the rest of the queue.
func (w *writer) fillTube(s site, queue [][]person) [][]person {
	pool := pick(w.rng, []string{"20", "10", "5", "1", "household"}, []int{55, 30, 4, 5, 6})
	capacity, err := strconv.Atoi(pool)
	if err != nil { // a household's tube
		capacity = len(queue[0])
	}
	tube := w.nextTube(s.division)
	booth := 1 + w.rng.IntN(s.booths)
	at := w.morning.Add(time.Duration(w.rng.IntN(4*3600)) * time.Second)
	for range capacity {
		if len(queue) == 0 {
			break
		}
		at = at.Add(time.Duration(8+w.rng.IntN(20)) * time.Second)
		w.register(tube, pool, s, booth, at, queue[0][0])
		queue[0] = queue[0][1:]
		if len(queue[0]) == 0 {
			queue = queue[1:]
		}
	}
	w.sum.Tubes++
	w.result(tube, at)
	return queue
}

// nextTube returns an unused barcode. It is one digit shorter than a load test's barcodes, so they never collide.
func (w *writer) nextTube(division string) string {
	w.tubes++
	return fmt.Sprintf("%s%s%02d%07d", synthetic.LabelPrefix, division[4:6], w.plan.Seed%100, w.tubes)
}

func (w *writer) register(tube, pool string, s site, booth int, at time.Time, p person) {
	channel := pick(w.rng, []string{"扫码", "身份证", "手工", "离线"}, []int{70, 22, 6, 2})
	w.registrations.row(tube, pool, s.id, p.kind, p.number, p.country, p.name, formatTime(at), channel,
		fmt.Sprintf("op-%s-%d", s.division[:6], booth), fmt.Sprintf("dev-%s-%d", s.id, booth))
	w.sum.Registrations++
	w.writeDoses(s, p)
}

func (w *writer) result(tube string, sampled time.Time) {
	if w.rng.IntN(500) == 0 {
		w.sum.Missing++
		return
	}
	outcome := pick(w.rng, []string{"阴性", "阳性", "可疑", "无效"}, []int{9980, 8, 6, 6})
	if outcome == "阳性" {
		w.sum.Positive++
	}
	received := sampled.Add(time.Duration(40+w.rng.IntN(90)) * time.Minute)
	tested := received.Add(time.Duration(100+w.rng.IntN(120)) * time.Minute)
	reported := tested.Add(time.Duration(5+w.rng.IntN(40)) * time.Minute)
	w.results.row(tube, "lab-"+synthetic.Prefecture, "1", outcome, formatTime(received), formatTime(tested), formatTime(reported), "RT-PCR",
		"rev-"+strconv.Itoa(1+w.rng.IntN(30)))
	w.sum.Results++
}

// writeStrayResult writes a result for a tube that was never registered, as when a booth forgets to record a swab.
func (w *writer) writeStrayResult() {
	w.result(w.nextTube(synthetic.County), w.morning)
	w.sum.Stray++
}

func (w *writer) writeDoses(s site, p person) {
	product := pick(w.rng, []string{"BBIBP-CorV", "CoronaVac", "ZF2001", "Ad5-nCoV"}, []int{45, 38, 14, 3})
	doses := pick(w.rng, []int{0, 1, 2, 3}, []int{8, 5, 30, 57})
	day := w.morning.AddDate(0, -20, -w.rng.IntN(60))
	for n := 1; n <= doses; n++ {
		w.doses.row(p.kind, p.number, p.country, p.name, product, fmt.Sprintf("%s%04d", synthetic.LabelPrefix, w.rng.IntN(4000)),
			strconv.Itoa(n), "vac-"+s.division[:6], day.Format(time.DateOnly), "nurse-"+strconv.Itoa(1+w.rng.IntN(90)))
		day = day.AddDate(0, 0, 25+w.rng.IntN(150))
		w.sum.Doses++
	}
}

func formatTime(t time.Time) string { return t.Format("2006-01-02 15:04:05") }

// pick draws one of the values by their weights.
func pick[T any](rng *rand.Rand, values []T, weights []int) T {
	total := 0
	for _, w := range weights {
		total += w
	}
	n := rng.IntN(total)
	for i, w := range weights {
		if n -= w; n < 0 {
			return values[i]
		}
	}
	return values[len(values)-1]
}

// table is one file, complete on disk once close returns nil.
type table struct {
	file *os.File
	rows interface{ Write(cells []string) error }
	done func() error
	err  error
}

func newTable(path string, header []string, plan Plan) (*table, error) {
	f, err := os.Create(path)
	if err != nil {
		return nil, err
	}
	t := &table{file: f}
	if plan.Workbooks {
		err = t.workbook()
	} else {
		err = t.text(plan.GB18030)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	t.row(header...)
	return t, t.err
}

func (t *table) workbook() error {
	w, err := workbook.New(t.file, "")
	t.rows = w
	t.done = func() error { return w.Close() }
	return err
}

func (t *table) text(gb18030 bool) error {
	buf := bufio.NewWriterSize(t.file, 1<<16)
	end := func() error { return nil }
	out := io.Writer(buf)
	if gb18030 {
		enc := simplifiedchinese.GB18030.NewEncoder().Writer(buf)
		out = enc
		if c, ok := enc.(io.Closer); ok {
			end = c.Close
		}
	} else if _, err := buf.WriteString("\ufeff"); err != nil {
		return err
	}
	w := csv.NewWriter(out)
	t.rows = w
	t.done = func() error {
		w.Flush()
		return errors.Join(w.Error(), end(), buf.Flush(), t.file.Sync(), t.file.Close())
	}
	return nil
}

// row writes one record; close returns the first error.
func (t *table) row(cells ...string) {
	if t.err == nil {
		t.err = t.rows.Write(cells)
	}
}

func (t *table) close() error { return errors.Join(t.err, t.done()) }

// A sample day has as many counties as Guizhou, with about as many townships.
var counties = synthetic.Counties(88)

const townshipsPerCounty = 17
