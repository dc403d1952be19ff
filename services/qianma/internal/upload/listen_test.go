package upload

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

const influenza = `{"diseases":[{"id":"influenza","tests":[{"id":"a","codes":["85477-8"],"words":["甲流核酸"],"number":{"unit":"Ct","min":0,"max":50}}]}]}`

const noDiseases = `{"diseases":[]}`

// nucleic is a site that also says its tests, and may be away.
type nucleic struct {
	*site
	flags province.Flags
	tests string
	away  string   // begins the paths that it does not answer
	sent  []string // path and body of each write
}

func newNucleic(t testing.TB, tests string) *nucleic {
	n := &nucleic{site: newSite(t), tests: tests}
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // serve refuses what is cut off
		var away bool
		var tests string
		n.with(func() {
			if away, tests = n.away != "" && strings.HasPrefix(r.URL.Path, n.away), n.tests; !away && len(body) > 0 {
				n.sent = append(n.sent, r.URL.Path+" "+string(body))
			}
		})
		switch {
		case away:
			w.WriteHeader(http.StatusServiceUnavailable)
		case r.URL.Path != "/v1/tests":
			r.Body = io.NopCloser(bytes.NewReader(body))
			n.serve(w, r)
		default:
			fmt.Fprint(w, tests)
		}
	}))
	t.Cleanup(front.Close)
	n.flags = province.Flags{Data: t.TempDir(), Endpoint: []string{"unicom/nucleic=" + front.URL}}
	return n
}

func (n *nucleic) all() (sent string) {
	n.with(func() { sent = strings.Join(n.sent, "\n") })
	return sent
}

func (n *nucleic) held() (rows int) {
	n.with(func() { rows = len(n.rows) })
	return rows
}

// printed may be read while it is written.
type printed struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (p *printed) Write(raw []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.text.Write(raw)
}

func (p *printed) String() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.text.String()
}

func until(t testing.TB, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(2 * time.Minute); !holds(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("never: " + what)
		}
	}
}

// lis is a lab's system with its listener.
type lis struct {
	t    testing.TB
	log  *printed
	at   string
	data string
	stop func()
}

func listen(t testing.TB, c listenCommand) *lis {
	l := &lis{t: t, log: new(printed), data: c.Data}
	c.MLLP, c.Connections, c.SpoolMiB = "127.0.0.1:0", 8, 1024
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- c.Run(ctx, term.New(l.log, l.log)) }()
	l.stop = sync.OnceFunc(func() {
		if cancel(); <-ended != nil {
			t.Error("the listener has failed")
		}
	})
	t.Cleanup(l.stop)
	until(t, "it listens", func() bool {
		l.at = regexp.MustCompile(`127\.0\.0\.1:[0-9]+`).FindString(l.log.String())
		return l.at != ""
	})
	return l
}

// send returns the answers without their headers, as far as there are any.
func (l *lis) send(messages ...string) (answers string) {
	c, err := net.Dial("tcp", l.at)
	if err != nil {
		l.t.Fatal(err)
	}
	defer c.Close()
	in := bufio.NewReader(c)
	for _, m := range messages {
		fmt.Fprint(c, "\x0b"+m+"\x1c\r")
		text, err := in.ReadString(0x1c)
		if err != nil {
			break
		}
		answers += text[strings.Index(text, "\rMSA|")+1 : len(text)-1] // the header's random id may contain "MSA"
	}
	return answers
}

func (l *lis) parcels() []string {
	all, _ := filepath.Glob(filepath.Join(l.data, "spool", inboxDir, "*")) // the pattern is right
	return all
}

func (l *lis) drained() {
	until(l.t, "the spool is empty", func() bool { return len(l.parcels()) == 0 })
}

const resident = "11010519491231002X"

// message has an observation for each "TEST VALUE STATUS".
func message(tube string, observations ...string) string {
	text := "MSH|^~\\&|LIS|L|||20220110130000||ORU^R01|1|P|2.5.1\rPID|1||" + resident + "||张三\rOBR|1||" + tube + "||||20220110080000\r"
	for _, o := range observations {
		f := strings.Fields(o)
		text += "OBX|1|ST|" + f[0] + "||" + f[1] + "||||||" + f[2] + "|||20220110120000\r"
	}
	return text
}

const taken = "MSA|AA|1\r"

func TestMessagesOutlastAnAbsentProvinceAndARestart(t *testing.T) {
	n := newNucleic(t, influenza)
	command := listenCommand{Flags: n.flags, Site: "S"}
	listen(t, command).stop() // it has learnt the tests
	n.with(func() { n.away = "/" })
	l := listen(t, command)
	if got := l.send(message("T1", "94500-6 阳性 F", "85477-8 阳性 F", "^HIV抗体 阳性 F"), message("T1", "85477-8 阴性 C"), message("T1", "85477-8 阴性 W"), message("T2", "^HIV抗体 阳性 F")); got != strings.Repeat(taken, 4) {
		t.Fatalf("%q", got)
	}
	l.stop()
	in, err := openInbox(filepath.Join(l.data, "spool"), 1)
	if err != nil {
		t.Fatal(err)
	}
	for p := in.take(); p != nil; p = in.take() {
		rows, err := in.rows(p)
		raw, _ := os.ReadFile(filepath.Join(in.dir, p.name))
		if kept := fmt.Sprintf("%+v", rows); err != nil || strings.Contains(kept, "HIV") || strings.Contains(kept, "T2") || strings.Contains(kept, "张三") || bytes.Contains(raw, []byte(resident)) {
			t.Errorf("the spool has %s, %v", kept, err)
		}
	}
	if err := in.put([]sheet.Row{{}}); !errors.Is(err, errInboxFull) || in.close() != nil {
		t.Errorf("a spool that is full: %v", err)
	}
	if log := l.log.String(); !strings.Contains(log, "did not say which tests are published") || strings.Contains(log, "HIV") || strings.Contains(log, resident) {
		t.Error(log)
	}
	n.with(func() { n.away = "" })
	listen(t, command).drained()
	order := regexp.MustCompile(`(?s)^/v1/registrations/batch .*` + resident + `.*/v1/results/batch .*/v1/findings/batch .*"positive".*"corrected".*"withdrawn"`)
	if sent := n.all(); !order.MatchString(sent) || strings.Contains(sent, "T2") || n.held() != 6 {
		t.Errorf("%d rows of:\n%s", n.held(), sent)
	}
}

// The first message may leave in a parcel of its own. The others gather while that parcel is retried.
func TestABacklogOfMessagesIsOneBatch(t *testing.T) {
	const messages = 30
	n := newNucleic(t, influenza)
	n.with(func() { n.away = "/v1/r" })
	l := listen(t, listenCommand{Flags: n.flags, Site: "S"})
	for i := range messages {
		l.send(message(fmt.Sprint("T", i), "94500-6 阴性 F"))
	}
	n.with(func() { n.away = "" })
	l.drained()
	if batches := strings.Count(n.all(), "/v1/results/batch"); batches > 2 || n.held() != 2*messages {
		t.Errorf("%d rows have arrived, the results in %d batches", n.held(), batches)
	}
}

func TestNoAnswerWhileTheTestsAreNotKnown(t *testing.T) {
	n := newNucleic(t, influenza)
	n.away = "/"
	l := listen(t, listenCommand{Flags: n.flags})
	if got := l.send(message("T1", "94500-6 阴性 F"), message("T2", "85477-8 阳性 F")); got != taken {
		t.Errorf("%q", got)
	}
	if got := listen(t, listenCommand{Flags: newNucleic(t, noDiseases).flags}).send(message("T2", "85477-8 阳性 F")); got != taken {
		t.Errorf("with no published disease: %q", got)
	}
}

func TestRefusedRowsOfMessagesAreMended(t *testing.T) {
	n := newNucleic(t, influenza)
	l := listen(t, listenCommand{Flags: n.flags, Lab: "lab-17"})
	faulty := message("T1", "94500-6 阳性 F", "85477-8 阳性(Ct:400) F", "XG07 阳性 F")
	got := l.send(faulty, faulty, message("refuse-me1", "85477-8 阳性 F"), strings.Replace(message("T3"), "ORU^R01", "ADT^A01", 1))
	if !regexp.MustCompile(`^(MSA\|AE\|1\|value_out_of_range\rERR.*segment 5: .*above 50 Ct.*\rERR.*unknown_test.*\r){2}MSA\|AA\|1\rMSA\|AR\|1\|unsupported_message`).MatchString(got) {
		t.Errorf("%q", got)
	}
	l.drained()
	files, _ := filepath.Glob(filepath.Join(l.data, "spool", "rejected", "*-results.rejected.csv"))
	if len(files) != 1 || n.held() != 1 || !strings.Contains(l.log.String(), files[0]) {
		t.Fatal(files, n.held(), l.log)
	}
	raw, _ := os.ReadFile(files[0])
	if bytes.Count(raw, []byte("\n")) != 3 || bytes.Contains(raw, []byte("XG07")) {
		t.Errorf("%s", raw)
	}
	said, err := uploadResults(t, n, write(t, "mended.csv", strings.NewReplacer("400", "40", "refuse-me1", "T2").Replace(string(raw))))
	if err != nil || !strings.Contains(said, "accepted 2 + duplicate 0 + conflict 0 + rejected 0") || strings.Contains(n.all(), `"lab":"L"`) {
		t.Error(said, err, n.all())
	}
}

func TestRowsStayUntilBothCarriersHoldThem(t *testing.T) {
	n := newNucleic(t, influenza)
	n.level = levelCommitted
	l := listen(t, listenCommand{Flags: n.flags})
	for i, tube := range []string{"T1", "T2"} { // the first does not hold up the second
		l.send(message("refuse-me1", "94500-6 阴性 F"), message(tube, "94500-6 阴性 F"))
		until(t, "it is committed", func() bool { return n.held() == i+1 })
	}
	if len(l.parcels()) < 2 {
		t.Fatal("rows that one carrier holds have left the spool")
	}
	n.with(func() { n.restore(); n.level, n.sent = levelReplicated, nil })
	if l.drained(); n.held() != 2 || strings.Contains(n.all(), "refuse-me") {
		t.Errorf("%d rows are held again:\n%s", n.held(), n.all())
	}
}

func TestResultsWaitWhileTheSitePassIsRefused(t *testing.T) {
	n := newNucleic(t, influenza)
	n.whole = func(body string) (int, string) {
		if strings.Contains(body, resident) {
			return http.StatusUnauthorized, `{"code":"pass_expired","message":"m","fix":"renew it"}`
		}
		return 0, ""
	}
	l := listen(t, listenCommand{Flags: n.flags, Site: "S"})
	l.send(message("T1", "94500-6 阳性 F"))
	until(t, "the pass is named", func() bool { return strings.Contains(l.log.String(), "renew it") })
	if n.held() != 0 {
		t.Error("the result is sent before its swab")
	}
	n.with(func() { n.whole = nil })
	if l.drained(); n.held() != 2 {
		t.Error("the registration is lost")
	}
}

// testdata/listener1 was written by 0.3, and ends as after a loss of power.
func TestAParcelOfFormat1IsSentAsFarAsItIsWhole(t *testing.T) {
	n := newNucleic(t, influenza)
	if err := os.CopyFS(filepath.Join(n.flags.Data, "spool"), os.DirFS("testdata/listener1")); err != nil {
		t.Fatal(err)
	}
	l := listen(t, listenCommand{Flags: n.flags})
	l.drained()
	paths := regexp.MustCompile(`/v1/[a-z]+`).FindAllString(n.all(), -1)
	if !slices.Equal(paths, []string{"/v1/registrations", "/v1/results", "/v1/findings"}) || !strings.Contains(l.log.String(), ".damaged cannot be read") {
		t.Error(n.all(), l.log)
	}
}

func TestOtherMachinesHaveToBeNamed(t *testing.T) {
	for _, allow := range [][]string{nil, {"lis"}, {"192.0.2.7"}, {"192.0.2.0/24"}} {
		c := listenCommand{MLLP: ":2575", Allow: allow, Connections: 1, SpoolMiB: 1}
		if err := c.Validate(); (err == nil) != (len(allow) > 0 && allow[0] != "lis") {
			t.Errorf("%q: %v", allow, err)
		}
	}
}

func uploadResults(t *testing.T, n *nucleic, path string) (string, error) {
	var said bytes.Buffer
	c := fileCommand{options: options{Flags: n.flags, Settle: time.Minute}, Files: []string{path}, kind: sheet.Kinds["results"]}
	err := c.Run(t.Context(), term.New(&said, &said))
	return said.String(), err
}

func TestAFileAgainSendsWhatIsPublishedSince(t *testing.T) {
	n := newNucleic(t, influenza)
	path := write(t, "day.hl7", message("T1", "94500-6 阴性 F", "85477-8 阳性 F", "^HIV抗体 阳性 F"))
	for _, step := range []struct {
		tests, away, remark string
		want                []string
	}{
		{influenza, "/v1/tests", "", []string{"accepted 1 + duplicate 0 + conflict 0 + rejected 2 =", "tests_unknown"}},
		{noDiseases, "", "", []string{"duplicate 1 + conflict 0 + rejected 0 + omitted 2 ="}},
		{influenza, "", "accepted counted", []string{"omitted 1 =", "results of COVID-19 0 + findings of other diseases 0 + only counted 1"}},
		{influenza, "/v1/tests", "", []string{"omitted 1 =", "findings of other diseases 1 + only counted 0", "did not say which tests are published"}},
	} {
		n.with(func() {
			if n.tests, n.away = step.tests, step.away; step.remark == "" { // a count is no row
				maps.DeleteFunc(n.rows, func(row string, _ int) bool { return strings.Contains(row, "influenza") })
			}
			n.judge = func(row string) string { return map[bool]string{true: step.remark}[strings.Contains(row, "influenza")] }
		})
		said, err := uploadResults(t, n, path)
		if (err != nil) != strings.Contains(said, "rejected 2") || strings.Contains(said, "look at") || slices.ContainsFunc(step.want, func(w string) bool { return !strings.Contains(said, w) }) {
			t.Errorf("%q, %v:\n%s", step.want, err, said)
		}
	}
	if _, err := os.Stat(path + ".doubtful.csv"); !errors.Is(err, fs.ErrNotExist) || n.held() != 2 {
		t.Error(err, n.all())
	}
}

// Each sender waits for each acknowledgement, and so for a sync. The time runs until the stand-in holds every row.
func BenchmarkListener(b *testing.B) {
	for _, senders := range []int{1, 4} {
		b.Run(fmt.Sprint("senders=", senders), func(b *testing.B) {
			n := newNucleic(b, influenza)
			l := listen(b, listenCommand{Flags: n.flags, Site: "S"})
			queues := make([][]string, senders)
			for i := range b.N {
				queues[i%senders] = append(queues[i%senders], message(fmt.Sprint("T", 1e6+i), "94500-6^SARS-CoV-2 阴性 F", "85477-8^甲流核酸 阳性(Ct:28.1) F", "^HIV抗体 阴性 F"))
			}
			b.ResetTimer()
			var wg sync.WaitGroup
			for _, messages := range queues {
				wg.Go(func() { l.send(messages...) })
			}
			wg.Wait()
			if l.drained(); n.held() != 4*b.N { // a swab and a result of each disease
				b.Fatal(n.held())
			}
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "messages/s")
		})
	}
}

// The province keeps a swab only for a disease that has an outbreak.
func TestASpecimenIsRegisteredForEachOfItsDiseases(t *testing.T) {
	n := newNucleic(t, strings.Replace(influenza, `[{"id":"influenza"`, `[{"id":"rsv","tests":[{"id":"rna","codes":["85479-4"]}]},{"id":"influenza"`, 1))
	l := listen(t, listenCommand{Flags: n.flags, Site: "S"})
	l.send(message("T1", "85479-4 阴性 F", "85477-8 阳性 F"))
	l.drained()
	if swabs, _, _ := strings.Cut(n.all(), sheet.FindingsPath); !strings.Contains(swabs, "rsv") || !strings.Contains(swabs, "influenza") {
		t.Error(swabs)
	}
}

func TestAnUnlistedSpellingOfAPublishedDiseaseIsRefused(t *testing.T) {
	l := listen(t, listenCommand{Flags: newNucleic(t, strings.Replace(influenza, `"tests"`, `"name":{"zh":"流感"},"tests"`, 1)).flags})
	got := l.send(message("T1", "^甲型流感病毒RNA 阳性 F", "^HIV抗体 阳性 F"))
	if !strings.HasPrefix(got, "MSA|AE|1|unknown_test") || !strings.Contains(got, "甲型流感病毒RNA") || strings.Contains(got+l.log.String(), "HIV") {
		t.Error(got, l.log)
	}
}

func TestEveryOmittedTestIsListedWithoutItsPatient(t *testing.T) {
	l := listen(t, listenCommand{Flags: newNucleic(t, influenza).flags})
	sent := message("T1", "94500-6 阴性 F", "^麻疹核酸 阳性 F", "^鼻病毒核酸 阳性(Ct:21) F", "^腺病毒核酸 未检出 F")
	environment := message("T2", "85477-8 阳性 F") + "SPM|1|||^环境样本\r"
	got := l.send(sent, sent, environment)
	files, _ := filepath.Glob(filepath.Join(l.data, "spool", "rejected", "*-tests.omitted.csv"))
	if got != strings.Repeat(taken, 3) || len(files) == 0 || !strings.Contains(l.log.String(), "POSITIVE results are omitted") {
		t.Fatalf("%q, %q, %s", got, files, l.log)
	}
	raw, _ := os.ReadFile(files[0])
	for text, want := range map[string]int{"麻疹核酸,true": 1, "鼻病毒核酸,true": 1, "腺病毒核酸,false": 1, "85477-8,true": 1, "94500-6": 0, "T1": 0, resident: 0} {
		if strings.Count(string(raw), text) != want {
			t.Errorf("want %q %d times in\n%s", text, want, raw)
		}
	}
}
