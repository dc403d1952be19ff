package upload

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/locale"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/cli/term"
)

// addChanges groups a register's rows by the change that each would make. byRow maps row numbers to changes.
func (r *Report) addChanges(rows []sheet.Row, byRow map[int]string) {
	for i := range rows {
		change := byRow[rows[i].Number]
		if change == "" {
			continue
		}
		if r.Changes == nil {
			r.Changes = map[string]*Group{}
		}
		if r.Changes[change] == nil {
			r.Changes[change] = new(Group)
		}
		r.Changes[change].include(&rows[i])
	}
}

// printChanges prints the changes that a register would make, the most serious first.
func (t *reportPrinter) printChanges(r *Report) {
	for _, line := range []struct{ change, format string }{
		{"removed", locale.Text("  removes %d: %s\n")},
		{"taken_over", locale.Text("  takes over %d from another county's register: %s\n")},
		{"changed", locale.Text("  changes %d: %s\n")},
		{"added", locale.Text("  adds %d: %s\n")},
	} {
		if g := r.Changes[line.change]; g != nil {
			t.out.Printf(line.format, g.Count, g.where())
		}
	}
}

// confirmChanges prints the check of a register, and fails unless the clerk agrees to upload it.
func confirmChanges(ctx context.Context, out *term.Output, keyboard io.Reader, checked *Report) error {
	(&reportPrinter{out: out, check: true}).add(checked, nil)
	fmt.Fprint(out.Err, locale.Text("y: make these changes; anything else: send nothing > "))
	line, err := reading.ReadLine(ctx, bufio.NewScanner(keyboard))
	if err != nil || slices.Contains([]string{"y", "是", "确认"}, strings.ToLower(line)) {
		return err
	}
	return problem.New("not_confirmed", "the changes were not confirmed, and nothing was sent", "run the command again")
}
