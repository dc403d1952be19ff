package officer

import (
	"cmp"
	"encoding/csv"
	"errors"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
)

// `qianma code check --changed` watches a group locally: the province does not store the group. The previous
// answers are kept beside the table, with masked numbers, and each run is compared with them.

// pendingSuffix marks a file of answers that is still being written.
const pendingSuffix = ".next"

// The columns of a file of answers.
const (
	cellRow = iota
	cellNumber
	cellColour
	cellLevel
	cellBecause
)

var changeHead = []string{"row", "number", "was", "colour", "level", "because", "remark"}

// answersOf reads a file of answers, including its header, keyed by row number. It returns nil if the file
// does not exist.
func answersOf(path string) (map[string][]string, error) {
	f, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	r, out := csv.NewReader(f), map[string][]string{}
	r.FieldsPerRecord = len(answerHead)
	for {
		row, err := r.Read()
		if errors.Is(err, io.EOF) {
			return out, nil
		}
		if err != nil || len(out) == 0 && row[0] != answerHead[0] {
			return nil, problem.New(problem.Invalid, path+" does not hold whole answers of this command", "get whole ones with: qianma code check, without --changed")
		}
		out[row[cellRow]] = row
	}
}

// changes returns the path of the file that lists the changed answers.
func (c *Check) changes() string { return strings.TrimSuffix(c.Out, ".csv") + ".changes.csv" }

// reportChanges writes and prints the differences between before and the answers in the file next. That file
// then replaces the previous answers.
func (c *Check) reportChanges(next string, before map[string][]string, out *term.Output) error {
	now, err := answersOf(next)
	if err != nil {
		return err
	}
	rows, transitions := diffAnswers(before, now)
	changes := c.changes()
	f, err := os.OpenFile(changes, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	if err = errors.Join(writeTable(f, changeHead, rows), f.Close()); err != nil {
		return err // keep the previous answers, so that the next run reports these changes
	}
	if err := os.Rename(next, c.Out); err != nil {
		return err
	}
	out.Printf("%d of %d have changed: %s\n", len(rows), len(now)-1, changes)
	for _, transition := range slices.Sorted(maps.Keys(transitions)) {
		out.Printf("%6d %s\n", transitions[transition], transition)
	}
	return nil
}

// diffAnswers returns a row for each changed answer, and counts the transitions, such as "green -> red".
func diffAnswers(before, after map[string][]string) ([][]string, map[string]int) {
	var rows [][]string
	transitions := map[string]int{}
	for n := 1; n < len(after); n++ {
		current := after[strconv.Itoa(n)]
		if current == nil {
			continue
		}
		previous := before[current[cellRow]]
		if previous == nil || previous[cellNumber] != current[cellNumber] {
			previous = make([]string, len(current)) // a new member
		}
		if previous[cellColour] == current[cellColour] && previous[cellLevel] == current[cellLevel] && previous[cellBecause] == current[cellBecause] {
			continue
		}
		rows = append(rows, []string{current[cellRow], current[cellNumber], previous[cellColour], current[cellColour], current[cellLevel], current[cellBecause], current[len(current)-1]})
		transitions[cmp.Or(previous[cellColour], "new")+" -> "+cmp.Or(current[cellColour], "no answer")]++
	}
	return rows, transitions
}
