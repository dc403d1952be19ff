package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"time"

	"github.com/xuri/excelize/v2"
)

const broken = 40 // invalid rows in a spreadsheet

// spreadsheet writes people to a workbook as a county would, including rows with damaged ID numbers.
func (b *bench) spreadsheet(name string, first, n int) (string, error) {
	book, path := excelize.NewFile(), filepath.Join(b.data, name+".xlsx")
	rows := [][]any{{"姓名", "证件类型", "证件号码"}}
	for i := range n {
		no := number(b.people, first+i)
		rows = append(rows, []any{"某某", "身份证", no})
		if i%(n/broken) == 0 && len(rows) <= n+broken {
			rows = append(rows, []any{"某某", "身份证", []string{no[:12], no[:1] + "." + no[1:6] + "E+17", "", no + "1"}[i/(n/broken)%4]})
		}
	}
	for i := range rows {
		if err := book.SetSheetRow("Sheet1", "A"+strconv.Itoa(i+1), &rows[i]); err != nil {
			return "", err
		}
	}
	return path, errors.Join(book.SaveAs(path), book.Close())
}

var waits = regexp.MustCompile(`qianma list approve (\S+) --rows (\d+)`)

func (b *bench) upload(path, reference string, more ...string) (list string, rows int, out string, err error) {
	args := []string{"upload", "restrictions", path, "--source", "529801", "--reference", reference, "--reason", "密接", "--operator", "wang", "--title", "train " + reference}
	out, err = b.command(append(args, more...)...)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == 3 { // the broken rows are rejected
		err = nil
	}
	if m := waits.FindStringSubmatch(out); m != nil {
		list = m[1]
		rows, _ = strconv.Atoi(m[2])
	}
	return list, rows, out, err
}

func approval(list string) string { return "/v1/lists/" + list + "/approval" }

// list measures a county's morning: it puts a spreadsheet in force, uploads it again, and releases 200 people.
func (b *bench) list() error {
	n := b.listed - broken
	first := b.next(n)
	path, err := b.spreadsheet("contacts", first, n)
	if err != nil {
		return err
	}
	began := time.Now()
	list, rows, out, err := b.upload(path, "G1")
	if err != nil || rows != n {
		return errors.Join(err, fmt.Errorf("%d rows wait, and %d are whole:\n%s", rows, n, out))
	}
	uploaded := time.Since(began)
	people := b.ids(first, n)
	approved := time.Now()
	if err := b.doors[0].ask(approval(list), object{"approver": "li", "rows": rows}, nil); err != nil {
		return err
	}
	took, err := b.all(approved, people, always("red"))
	if err != nil {
		return err
	}
	b.say("list", took <= 2*time.Second, "%d rows uploaded in %s; %d displays agree %s after the approval", b.listed, seconds(uploaded), len(b.doors), seconds(took))

	_, rows, out, err = b.upload(path, "G1")
	if err != nil {
		return err
	}
	again, err := b.all(time.Now(), people, always("red"))
	if err != nil {
		return err
	}
	b.say("", rows == 0, "the same file again: %d new rows, the same colours %s later", rows, seconds(again))
	if rows != 0 {
		fmt.Fprintln(os.Stderr, out)
	}

	off := make([]object, 200)
	for i := range off {
		off[i] = object{"person": people[i], "source": "529801", "reference": "G1", "reason": "no contact after all", "evidence": "seat plan", "operator": "wang", "approver": "li"}
	}
	freed := time.Now()
	if err := b.doors[0].send("/v1/releases/batch", off); err != nil {
		return err
	}
	took, err = b.all(freed, people, func(i int) string {
		if i < len(off) {
			return "green"
		}
		return "red"
	})
	b.say("", took <= 2*time.Second, "%d people off in one request: %d displays agree after %s", len(off), len(b.doors), seconds(took))
	return err
}

// crash kills all processes of a carrier in the midst of an upload, and again in the midst of
// the approval.
func (b *bench) crash() error {
	n := b.listed - broken
	first := b.next(n)
	path, err := b.spreadsheet("crash", first, n)
	if err != nil {
		return err
	}
	carrier, other := b.doors[0].carrier, b.doors[len(b.doors)-1]
	type end struct {
		list string
		rows int
		out  string
		err  error
	}
	done := make(chan end, 1)
	go func() {
		var e end
		e.list, e.rows, e.out, e.err = b.upload(path, "G2", "--carrier", carrier, "--workers", "1")
		done <- e
	}()
	at := b.arrived("G2")
	if _, err := b.command("kill", "--carrier", carrier); err != nil {
		return err
	}
	e := <-done
	if e.err != nil || e.rows != n {
		return errors.Join(e.err, fmt.Errorf("%d rows wait, and %d are whole:\n%s", e.rows, n, e.out))
	}
	if _, err := b.command("verify", "--wait", patience.String()); err != nil {
		return err
	}
	asked := make(chan error, 1)
	approved := time.Now()
	go func() { asked <- b.doors[0].ask(approval(e.list), object{"approver": "li", "rows": n}, nil) }()
	if _, err := b.command("kill", "--carrier", carrier); err != nil {
		return err
	}
	answered := <-asked
	if answered != nil { // the outcome is unknown: repeat the request at the other carrier
		for end := time.Now().Add(patience); ; <-time.After(50 * time.Millisecond) {
			if err = other.ask(approval(e.list), object{"approver": "li", "rows": n}, nil); err == nil || time.Now().After(end) {
				break
			}
		}
		if err != nil {
			return err
		}
	}
	took, err := b.all(approved, b.ids(first, n), always("red"))
	if err != nil {
		return err
	}
	out, err := b.command("verify", "--wait", patience.String())
	if err != nil {
		return fmt.Errorf("%w\n%s", err, out)
	}
	b.say("crash", true, "%s killed with %d of %d rows in, and at the approval; all agree after %s", carrier, at, n, seconds(took))
	return nil
}

// arrived waits until some rows of a list are there, and says how many.
func (b *bench) arrived(reference string) int {
	for end := time.Now().Add(patience); time.Now().Before(end); <-time.After(2 * time.Millisecond) {
		var all struct {
			Lists []struct{ List, Reference string }
		}
		_ = b.doors[0].ask("/v1/lists?source=529801&state=waiting", nil, &all)
		for _, l := range all.Lists {
			var one struct{ Rows int }
			if l.Reference == reference && b.doors[0].ask("/v1/lists/"+l.List, nil, &one) == nil && one.Rows > 0 {
				return one.Rows
			}
		}
	}
	return 0
}
