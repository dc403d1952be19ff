package report

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"qianma/cluster/atomicfile"
	"qianma/loadtest/internal/digits"
)

// RunTable is what one run of `make prove` or of a drill suite measured, in the form that the manual shows.
type RunTable struct {
	Command   string    `json:"command"`
	Commit    string    `json:"commit"`
	Start     time.Time `json:"start"`
	Machine   Machine   `json:"machine"`
	Baselines []float64 `json:"baselines"` // the baseline server's requests a second, each time it was measured
	// Rows has the cells of each goal or drill that was measured, by its name and the column's name.
	Rows map[string]map[string]string `json:"rows"`
}

// Save writes the results beside a run's index.html. Runs that share a directory keep a file each.
func (t RunTable) Save(dir string) error {
	raw, err := json.MarshalIndent(t, "", " ")
	if err != nil {
		return err
	}
	name := "results-" + t.Start.UTC().Format("20060102-150405") + ".json"
	return atomicfile.Replace(filepath.Join(dir, name), append(raw, '\n'), 0o644)
}

// LoadRunTables reads the results in a directory, oldest first.
func LoadRunTables(dir string) ([]RunTable, error) {
	files, _ := fs.Glob(os.DirFS(dir), "results-*.json") // the pattern is valid
	if len(files) == 0 {
		return nil, fmt.Errorf("%s has no results to publish: name the directory with a run's index.html. A run at small scale leaves no results", dir)
	}
	all := make([]RunTable, len(files))
	for i, file := range files {
		raw, err := os.ReadFile(filepath.Join(dir, file))
		if err != nil {
			return nil, err
		}
		if err := json.Unmarshal(raw, &all[i]); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
	}
	return all, nil
}

// source is the line under a table that says where a row comes from.
func (t RunTable) source() string {
	baseline := "not measured"
	if len(t.Baselines) > 0 {
		low, high := int64(slices.Min(t.Baselines)), int64(slices.Max(t.Baselines))
		baseline = digits.Grouped(low)
		if high > low {
			baseline += "–" + digits.Grouped(high)
		}
		baseline += "/s"
	}
	m := t.Machine
	return fmt.Sprintf("`%s` at `%s`: %s (%s), %d GiB, baseline %s", t.Command, t.Commit, Several(int64(m.Cores), "core"), m.CPU, (m.MemoryMiB+512)/1024, baseline)
}

var (
	markedTable = regexp.MustCompile(`(?ms)^<!-- results: ([a-z ]+) -->\n(.*?)^<!-- end -->$`)
	sourceLine  = regexp.MustCompile(`^(\d+)\. (.+)$`)
	hiddenName  = regexp.MustCompile(`<!--(.+?)-->`)
	notInKey    = regexp.MustCompile(`[^a-z0-9]+`)
	cellEscaper = strings.NewReplacer("|", `\|`, "<", `\<`)
)

// rowKey makes a name comparable, whatever its punctuation.
func rowKey(name string) string {
	return strings.Trim(notInKey.ReplaceAllString(strings.ToLower(name), "-"), "-")
}

// Publish writes the results into the marked tables of all pages under a directory, and returns the pages that changed.
//
//	<!-- results: measured verdict -->
//	| goal | wanted | measured | verdict | run |
//	|---|---|---|---|---|
//	| first sign-ins | 1,000/s | not measured | | |
//	<!-- end -->
//
// The page chooses its rows. A row is named by its first cell, or by a comment in that cell. The marker names
// the columns that are filled. Those columns stand before the last column, which numbers the row's run in a
// list under the table. Rows that the run did not measure stay as they are.
//
// No page is changed if a table is malformed, or if no page has a row for one of the results.
func (t RunTable) Publish(manual string) (changed []string, err error) {
	p := publication{source: t.source(), rows: map[string]map[string]string{}, placed: map[string]bool{}}
	for name, cells := range t.Rows {
		p.rows[rowKey(name)] = cells
	}
	pages := map[string]string{}
	err = filepath.WalkDir(manual, func(file string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(file) != ".md" {
			return err
		}
		raw, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		text, err := p.fillPage(string(raw))
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		if text != string(raw) {
			pages[file], changed = text, append(changed, file)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	for name := range t.Rows {
		if !p.placed[rowKey(name)] {
			return nil, fmt.Errorf("no table under %s has a row for %q: add the row, and publish again", manual, name)
		}
	}
	for file, text := range pages {
		if err := atomicfile.Replace(file, []byte(text), 0o644); err != nil {
			return nil, err
		}
	}
	return changed, nil
}

// publication holds the state of publishing one run. Its maps are keyed by rowKey.
type publication struct {
	source string
	rows   map[string]map[string]string
	placed map[string]bool
}

func (p publication) fillPage(text string) (string, error) {
	for _, at := range slices.Backward(markedTable.FindAllStringSubmatchIndex(text, -1)) {
		table, err := p.fillTable(strings.Fields(text[at[2]:at[3]]), text[at[4]:at[5]])
		if err != nil {
			return "", err
		}
		text = text[:at[4]] + table + text[at[5]:]
	}
	return text, nil
}

// fillTable also numbers the runs anew, and drops the runs that no row comes from any more.
func (p publication) fillTable(columns []string, text string) (string, error) {
	const headLines = 2
	lines, oldSources, err := parseTable(text)
	if err != nil {
		return "", err
	}
	var sources []string
	for i := headLines; i < len(lines); i++ {
		cells := splitCells(lines[i])
		last := len(cells) - 1
		if last <= len(columns) {
			return "", fmt.Errorf("the row %q needs a name, %d columns and a run", lines[i], len(columns))
		}
		source := oldSources[cells[last]]
		if key := keyOf(cells[0]); p.rows[key] != nil {
			for j, column := range columns {
				value, known := p.rows[key][column]
				if !known {
					return "", fmt.Errorf("the results of %s have no column %q", key, column)
				}
				cells[last-len(columns)+j] = cellEscaper.Replace(value)
			}
			source, p.placed[key] = p.source, true
		}
		if source == "" {
			continue
		}
		if !slices.Contains(sources, source) {
			sources = append(sources, source)
		}
		cells[last] = strconv.Itoa(slices.Index(sources, source) + 1)
		lines[i] = "| " + strings.Join(cells, " | ") + " |"
	}
	if len(sources) > 0 {
		lines = append(lines, "")
	}
	for i, source := range sources {
		lines = append(lines, fmt.Sprintf("%d. %s", i+1, source))
	}
	return strings.Join(lines, "\n") + "\n", nil
}

// parseTable returns the lines of a marked table, and the runs under the table by their numbers.
func parseTable(text string) (lines []string, sources map[string]string, err error) {
	sources = map[string]string{}
	for line := range strings.SplitSeq(text, "\n") {
		switch m := sourceLine.FindStringSubmatch(line); {
		case m != nil:
			sources[m[1]] = m[2]
		case strings.HasPrefix(line, "|"):
			lines = append(lines, line)
		case line != "":
			return nil, nil, fmt.Errorf("%q is neither a row nor a run: move it outside the markers", line)
		}
	}
	return lines, sources, nil
}

func keyOf(firstCell string) string {
	if m := hiddenName.FindStringSubmatch(firstCell); m != nil {
		return rowKey(m[1])
	}
	return rowKey(firstCell)
}

// splitCells leaves escaped bars in their cells.
func splitCells(line string) (cells []string) {
	start := 1
	for i := start; i < len(line); i++ {
		if line[i] == '|' && line[i-1] != '\\' {
			cells, start = append(cells, strings.TrimSpace(line[start:i])), i+1
		}
	}
	return cells
}
