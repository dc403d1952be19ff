//go:build system

package systemtest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// identity swabs three people without a phone into a positive pool. A booth without a network names the
// first, a household register has the second, and an officer applies for the third. The register lacks a
// telephone, which the booth adds.
func (b *browser) identity(w *world) {
	const tube, county = "NAMED-0001", "520121"
	visitor, registered, applicant := newResident(), newResident(), newResident()
	register := filepath.Join(b.t.TempDir(), "register.csv")
	rows := "姓名,公民身份号码,联系电话\n坏示例,52990019,\n李示例," + registered.number + ",\n"
	if err := os.WriteFile(register, []byte(rows), 0o600); err != nil {
		b.t.Fatal(err)
	}
	if accepted, _, _, rejected, _ := totals(b.t, w.finishes("upload", "residents", register, "--division", county)); accepted != 1 || rejected != 1 {
		b.t.Fatalf("%d residents were accepted, and %d rejected", accepted, rejected)
	}

	b.signIn(w, w.url("unicom-display-2")+"/office", "clerk-kaiyang", "--role", "officer", "--division", county)
	b.holds("the office is at work", `looked`)
	eval[bool](b, fmt.Sprintf(`(nav.go("person"), $("number").value = %q, find()).then(() => true)`, applicant.number))
	b.holds("the record offers an application", `$("application").open = true`)
	b.look("office-application")
	b.submit("#application form", `ui.t("officeDone")`, "赵示例", "19900000003", "开阳县")

	b.signInBooth(w, w.url("unicom-display-1"), "booth-names")
	b.swab(tube, registered, "both")
	b.holds("the booth knows the resident", fmt.Sprintf(`lookUp(tube.people[0], { document: { kind: "resident", number: %q } }).then(() => (show(), tube.people[0].name))`, registered.number))
	b.holds("the booth asks only for a telephone", `(document.querySelector("#contact details").open = true) && !$("contactName").required`)
	eval[bool](b, `$("contactPhone").value = "19900000002"; $("contactPhone").form.requestSubmit(); true`)
	b.holds("the telephone is on the device", `!$("contactPhone")`)
	b.swab(tube, applicant, "both")
	b.swab(tube, visitor, "both")
	b.offline(true)
	b.holds("the booth offers a form for the stranger", `document.querySelector("#contact details").open = true`)
	b.look("booth-contact")
	eval[bool](b, `$("contactName").value = "张示例"; $("contactPhone").value = "19900000001"; $("contactName").form.requestSubmit(); true`)
	b.holds("the name is on the device", `tube.people[2].name === "张*" && !$("contactName")`)
	b.offline(false)
	b.holds("the name has arrived", `queue.entries.every((e) => e.state === "both") && tube.people.length === 3`)

	now := time.Now().UTC().Format(time.RFC3339)
	w.post("mobile-nucleic-1", "/v1/results", map[string]any{"tube": tube, "lab": "lab-1", "outcome": "positive", "tested_at": now, "reported_at": now}, new(any))
	want := []string{visitor.number + " 张示例 19900000001", registered.number + " 李示例 19900000002", applicant.number + " 赵示例 19900000003"}
	if got := w.contacts(tube, len(want)); !slices.Equal(got, want) {
		b.t.Errorf("the officer in charge learns %q, want %q", got, want)
	}
}

// contacts claims the tasks of a tube, and returns each person's number, name and telephone, sorted.
func (w *world) contacts(tube string, people int) (all []string) {
	w.t.Helper()
	const display = "mobile-display-1"
	var listed struct{ Tasks []struct{ Task string } }
	eventually(w.t, "everybody in the tube has a task", func() bool {
		w.get(display, "/v1/tasks?tube="+tube, &listed)
		return len(listed.Tasks) == people
	})
	for _, one := range listed.Tasks {
		w.post(display, "/v1/tasks/batch", map[string]any{"rows": []map[string]string{{"task": one.Task, "act": "claimed"}}}, new(any))
		var contact struct {
			Name, Phone string
			Document    struct{ Number string }
		}
		w.post(display, "/v1/tasks/contact", map[string]string{"task": one.Task}, &contact)
		all = append(all, contact.Document.Number+" "+contact.Name+" "+contact.Phone)
	}
	slices.Sort(all)
	return all
}
