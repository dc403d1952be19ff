//go:build system

package systemtest

import (
	"strings"
	"testing"
)

// Goal: status and /ops both call a drained host drained, and call it down if it stops after its drain has ended.
func TestStatusAndOpsAgreeOnADrain(t *testing.T) {
	w := fourHosts(t)
	b := browse(t)
	b.signIn(w, w.url("mobile-display-1")+"/ops", "sre-1", "--role", "sre")
	const drained, down = `document.querySelector('#causes [data-alert="QianmaDrain"]')`, `document.querySelector('#causes [data-alert="QianmaHostDown"]')`

	w.must("drain", "unicom2")
	if out, err := w.try("status", "--check"); err != nil || !strings.Contains(out, "unicom2 is drained") {
		t.Errorf("status during the drain: %v\n%s", err, out)
	}
	b.holds("/ops shows the drain", drained+" && !"+down)

	w.must("drain", "unicom2", "--undo")
	b.holds("/ops no longer shows the drain", "!"+drained)
	repair := hostDown(t, w)
	b.holds("/ops shows the host as down", down+" && !"+drained)
	if lack := w.statusLacks("QianmaHostDown"); lack != "" {
		t.Errorf("status after the drain: %s", lack)
	}
	repair()
}
