//go:build system

package systemtest

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	goclient "qianma/services/client"
)

// exampleUploads runs the example of docs/clients/api.md, which shares no code with the product.
// The first node that it knows is down.
func exampleUploads(t *testing.T, w *world) {
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("there is no node here")
	}
	raw, err := os.ReadFile(filepath.Join(w.data, "endpoints.json"))
	if err != nil {
		t.Fatal(err)
	}
	down := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	defer down.Close()
	endpoints := w.tempFile("endpoints.json", regexp.MustCompile(`"nucleic":\s*\[`).ReplaceAllString(string(raw), `$0"`+down.URL+`",`))
	device := filepath.Join(t.TempDir(), "device.json")
	example := func(command, argument, want string) {
		t.Helper()
		out, err := exec.CommandContext(t.Context(), "node", "../examples/upload/upload.mjs", endpoints, device, command, argument).CombinedOutput()
		if err != nil || !strings.Contains(string(out), want) {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
	}
	code, _ := w.grant("vendor-js", "--role", "lab", "--unit", "lab-js")
	example("enrol", code, "")
	results := func(from, to int) string {
		var rows []string
		for n := from; n <= to; n++ {
			rows = append(rows, fmt.Sprintf(`{"tube": "JS-%04d", "lab": "lab-js", "outcome": "negative", "tested_at": %[2]q, "reported_at": %[2]q}`, n, time.Now().Format(time.RFC3339)))
		}
		return w.tempFile("rows.json", "["+strings.Join(rows, ",")+"]")
	}
	rows := results(1, 1)
	example("results", rows, "1 accepted, 0 duplicate, 0 rejected: replicated")
	example("results", rows, "0 accepted, 1 duplicate")
	example("results", results(2, 17), "16 accepted, 0 duplicate, 0 rejected: replicated") // has a receipt for each shard
}

// clerkUploadsADay has a hospital's clerk, who reads only Chinese, go from two codes to a watched folder.
// Every command runs in another directory.
func clerkUploadsADay(t *testing.T, w *world) {
	settings, inbox := t.TempDir(), t.TempDir()
	uploader := func(want string, args ...string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), filepath.Join(bin, "qianma-upload"), args...)
		cmd.Dir, cmd.Env = t.TempDir(), []string{"XDG_CONFIG_HOME=" + settings, "LANG=zh_CN.UTF-8"}
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
			t.Fatalf("%s: %v\n%s", args[0], err, out)
		}
	}
	siteCode, _ := w.grant("clerk-site", "--role", "booth", "--unit", "520103-09")
	labCode, _ := w.grant("clerk-lab", "--role", "lab", "--unit", "lab-9")
	uploader("采样点 520103-09", "enrol", siteCode, "--endpoints", filepath.Join(w.data, "endpoints.json"))
	uploader("检测机构 lab-9", "enrol", labCode)
	wantSilent(t, w, "lab-9", true)

	const header = "条码号,姓名,身份证号,混采方式,采样时间,检测机构,检测结果,报告日期,备注\n"
	sampled := time.Now().Add(-3 * time.Hour).In(time.FixedZone("CST", 8*3600))
	row := func(tube string, d document, outcome, remark string) string {
		return fmt.Sprintf("%s,张三,%s,10混1,%s,市第九医院,%s,%s,%s\n", tube, d.number, sampled.Format(time.DateTime), outcome, sampled.Format(time.DateOnly), remark)
	}
	uploader("(检测结果): 已收下 1 ", w.tempFile("周一.csv", header+row("CL-0001", newResident(), "阴性", "")), "--confirm")

	neighbour := newResident()
	tuesday := header + row("CL-0002", newResident(), "阳性", "") + row("CL-0002", neighbour, "阳性", "3栋402")
	if err := os.WriteFile(filepath.Join(inbox, "周二.csv"), []byte(tuesday), 0o600); err != nil {
		t.Fatal(err)
	}
	uploader("new_value", "watch", inbox, "--once", "--quiet", "1ms")
	(&hospital{world: w}).shows(neighbour, "orange")
	wantSilent(t, w, "lab-9", false)
}

// wantSilent asks each carrier, of which at most one has served the lab.
func wantSilent(t *testing.T, w *world, lab string, want bool) {
	t.Helper()
	for _, carrier := range []string{"unicom", "mobile"} {
		api, err := goclient.Open(filepath.Join(w.data, "endpoints.json"))
		if err != nil {
			t.Fatal(err)
		}
		api.Prefer, api.Pass = carrier, goclient.PassFile(filepath.Join(w.data, "secrets", "passes", "officer.pass"))
		type state struct {
			Lab    string `json:"lab"`
			Silent bool   `json:"silent"`
		}
		eventually(t, fmt.Sprintf("%s lists %s with silent=%t", carrier, lab, want), func() bool {
			var answer struct {
				Labs []state `json:"labs"`
			}
			return api.Get(t.Context(), "nucleic", "/v1/labs", &answer) == nil && slices.Contains(answer.Labs, state{lab, want})
		})
	}
}
