package upload

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
)

// partition makes two stand-ins carriers that commit, and never hear of each other.
func partition(first, second *site) {
	first.level, second.level, second.life = levelCommitted, levelCommitted, 1
}

func TestInAPartitionAFileGoesToBothCarriers(t *testing.T) {
	unicom, mobile := newSite(t), newSite(t)
	partition(unicom, mobile)
	got := upload(t, config(t.TempDir(), unicom, mobile), file(t, 1200))
	check(t, got, 1200)
	if got.Accepted != 1200 || len(unicom.rows) != 1200 || len(mobile.rows) != 1200 {
		t.Errorf("%+v; the carriers hold %d and %d rows", got.Totals, len(unicom.rows), len(mobile.rows))
	}
}

func TestRowsThatTheOtherCarrierLacksStayInTheSpool(t *testing.T) {
	const head, times = "tube,lab,outcome,status,tested_at,reported_at\n", ",2022-01-10 12:00,2022-01-10 13:00\n"
	for name, c := range map[string]struct {
		status string
		judge  string
	}{"a withdrawal": {"withdrawn", ""}, "a refusal": {"final", "rejected use_unclear"}} {
		unicom, mobile := newSite(t), newSite(t)
		partition(unicom, mobile)
		mobile.judge = func(row string) string { return map[bool]string{true: c.judge}[strings.Contains(row, "T0002")] }
		cfg := config(t.TempDir(), unicom, mobile)
		cfg.Kind = sheet.Kinds["results"]
		ctx, stop := context.WithCancel(t.Context())
		mobile.after = func(posts int) bool { // the second request shows that the first did not finish the upload
			if posts == 2 {
				stop()
			}
			return false
		}
		_, err := Run(ctx, cfg, source(write(t, "day.csv", head+"T0001,L,positive,final"+times+"T0002,L,negative,"+c.status+times)))
		if stop(); !errors.Is(err, ErrSpooled) || mobile.stored("T0002") != nil || mobile.stored("T0001") == nil {
			t.Errorf("%s: %v; the other carrier holds %v", name, err, mobile.rows)
		}
	}
}

func TestAResultIsCopiedOnlyWhereItsSwabWasAccepted(t *testing.T) {
	for _, swabAnswer := range []string{"unavailable", "rejected tube_full", "conflict tube_shared", ""} {
		unicom, mobile := newSite(t), newSite(t)
		partition(unicom, mobile)
		mobile.judge = func(row string) string { return map[bool]string{true: swabAnswer}[strings.Contains(row, resident)] }
		mobile.whole = func(body string) (int, string) {
			if swabAnswer == "unavailable" && strings.Contains(body, resident) {
				return http.StatusServiceUnavailable, `{"code":"unavailable","message":"m"}`
			}
			return 0, ""
		}
		cfg := combinedConfig(t.TempDir(), unicom, mobile)
		s := newSender(&cfg, cfg.Kind.Path)
		s.setNumbering(&cfg, numbering{Numbers: profile.Shared})
		s.setLevel(levelReplicated)
		row := sheet.Row{Number: 1, JSON: []byte(`{"tube":"T1","outcome":"positive"}`), Registration: []byte(`{"tube":"T1","person":"` + resident + `"}`)}
		for range 2 { // after a failure, the second attempt does not try to copy the swab
			a, err := s.deliver(t.Context(), &batch{key: "k", rows: []sheet.Row{row}})
			if err != nil {
				t.Fatal(err)
			}
			want := swabAnswer == ""
			if copied := mobile.stored("positive") != nil; copied != want || (a.level == levelReplicated) != want {
				t.Errorf("%q: the result is %s, and the other carrier holds %v", swabAnswer, a.level, mobile.stored("tube"))
			}
		}
		s.close()
	}
}

// A withdrawal can reach the other carrier only by replication. It must not keep a later positive from there.
func TestInAPartitionTheListenerSendsToBothCarriers(t *testing.T) {
	unicom, mobile := newNucleic(t, influenza), newNucleic(t, influenza)
	partition(unicom.site, mobile.site)
	flags := unicom.flags
	flags.Endpoint = append(flags.Endpoint, strings.Replace(mobile.flags.Endpoint[0], "unicom", "mobile", 1))
	l := listen(t, listenCommand{Flags: flags, Site: "S", Carrier: "unicom"})
	l.send(message("T1", "94500-6 阳性 W"))
	until(t, "the withdrawal is committed", func() bool { return unicom.stored("withdrawn") != nil })
	l.send(message("T2", "94500-6 阳性 F"))
	until(t, "the other carrier has the swab and the result", func() bool { return len(mobile.stored(`"T2"`)) == 2 && len(l.parcels()) == 1 })
	if rows := mobile.stored("withdrawn"); rows != nil {
		t.Error(rows)
	}
}

// net/http reads the environment once, so the upload runs in a process of its own. Only the proxy knows the province's name.
func TestUploadsGoThroughAForwardProxy(t *testing.T) {
	const province = "http://province.invalid"
	if os.Getenv("QIANMA_TEST_PROXIED") != "" {
		cfg := config(t.TempDir())
		cfg.Carriers, cfg.GiveUp = []Carrier{{Name: "unicom", URLs: []string{province}}}, time.Minute
		check(t, upload(t, cfg, file(t, 10)), 10)
		return
	}
	s := newSite(t)
	proxy := httptest.NewServer(http.HandlerFunc(s.serve))
	defer proxy.Close()
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	cmd.Env = []string{"QIANMA_TEST_PROXIED=1", "HTTP_PROXY=" + proxy.URL, "TMPDIR=" + t.TempDir()}
	if out, err := cmd.CombinedOutput(); err != nil || len(s.stored("tube")) != 10 {
		t.Errorf("%v\n%s", err, out)
	}
}
