//go:build system

package systemtest

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// onlyLinksSignIn checks a province that was started without options, and what `qianma up` printed.
func onlyLinksSignIn(t *testing.T, w *world, printed string) {
	status := func(url, pass string) int {
		t.Helper()
		req, err := http.NewRequest(http.MethodGet, url, nil)
		if err != nil {
			t.Fatal(err)
		}
		if pass != "" {
			req.Header.Set("Authorization", "Bearer "+pass)
		}
		res, err := client.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		return res.StatusCode
	}
	office := regexp.MustCompile(`(http://\S+)/office#pass=(\S+)`).FindStringSubmatch(printed)
	if office == nil {
		t.Fatalf("no link signs in to the office:\n%s", printed)
	}
	if got := status(office[1]+"/v1/restricted?division=520103", ""); got != http.StatusUnauthorized {
		t.Errorf("without an access token: %d", got)
	}
	eventually(t, "the link's token opens the list", func() bool { return status(office[1]+"/v1/restricted?division=520103", office[2]) == http.StatusOK })
	if logged, err := os.ReadFile(filepath.Join(w.data, "logs", "supervisor.log.out")); err != nil || strings.Contains(string(logged), "#pass=") {
		t.Errorf("everybody may read the supervisor's output, and it has access tokens: %v", err)
	}
}

// followPrintedLinks goes from the output of `qianma up` to a green code, and with it through the gate.
func (b *browser) followPrintedLinks(w *world, printed string) {
	link := func(page string) string {
		return regexp.MustCompile(`http://[\d.:]+` + page + `#pass=\S+`).FindString(printed)
	}
	known := w.green()
	b.open(link("/"))
	b.holds("the form asks for a number alone", `signIn.enforced() && !$("ask").hidden && $("slipline").hidden && !$("fault").textContent`)
	eval[bool](b, fmt.Sprintf(`$("number").value = %q; document.querySelector("#ask button[type=submit]").click(); true`, known.number))
	b.holds("the code is green", live+` === "green" && !$("picture").hidden`)
	code := b.scanned()

	b.open(link("/gate"))
	b.holds("the gate is signed in", `$("signin").hidden && JSON.parse(localStorage.keys || "{}").keys`)
	eval[bool](b, fmt.Sprintf(`$("text").value = %q; document.querySelector("#ask button[type=submit]").click(); true`, code))
	b.holds("the code passes", `document.body.dataset.colour === "green"`)
}
