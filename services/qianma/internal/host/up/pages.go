package up

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/province"
)

// pages has each kind of user's page, and the role that opens it.
var pages = []struct {
	user, path string
	role       access.Role
}{
	{"a person with a phone", "/", access.Citizen},
	{"a testing site", "/booth", access.Booth},
	{"a site with a spreadsheet", "/upload", access.Booth},
	{"a lab", "/lab", access.Lab},
	{"whoever checks codes", "/gate", access.Gate},
	{"disease control", "/office", access.Officer},
	{"its approver", "/office", access.Approver},
	{"an operator", "/ops", access.SRE},
}

// printPages prints a link to each page, which signs in with an access token of the data directory. Links to the
// same page use different displays, because a browser remembers only one user for each page of an address.
func printPages(out *term.Output, r control.Report, home province.Layout) {
	var displays []string
	for _, p := range r.Processes {
		if p.Subsystem == catalog.Display && p.State == control.Ready {
			displays = append(displays, "http://"+p.HTTP)
		}
	}
	if len(displays) == 0 {
		return
	}
	out.Println("")
	used := map[string]int{}
	for _, page := range pages {
		link := displays[used[page.path]%len(displays)] + page.path
		used[page.path]++
		if pass, err := os.ReadFile(access.PassFile(string(home), page.role)); err == nil {
			link += "#pass=" + strings.TrimSpace(string(pass))
		}
		out.Printf("%s\n  %s\n", out.Paint(term.Bold, "page for "+page.user), link)
	}
	out.Printf("\nA link ends with its access token. Fresh tokens for #pass= are in %s\n", filepath.Join(home.Secrets(), access.PassesDir))
}

// isJournal reports whether f is systemd's journal, which must get no access tokens. Child processes inherit
// JOURNAL_STREAM, so the variable counts only if it names f's device and inode.
func isJournal(f *os.File) bool {
	var stat unix.Stat_t
	return unix.Fstat(int(f.Fd()), &stat) == nil && os.Getenv("JOURNAL_STREAM") == fmt.Sprintf("%d:%d", stat.Dev, stat.Ino)
}
