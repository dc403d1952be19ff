// Package provincefiles reads the optional files that adapt Qianma to a province. They are stored with
// the secrets, which are delivered to the hosts and backed up. Processes read the files when they start.
package provincefiles

import (
	"errors"
	"io/fs"
	"path/filepath"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/domain/divisions"
	"qianma/internal/domain/textfile"
)

const (
	divisionsFile = "divisions.csv"
	noticeFile    = "privacy-notice.txt"
	filingFile    = "icp-filing.txt"
)

// Names lists the files.
var Names = []string{divisionsFile, noticeFile, filingFile}

// Files holds the files' contents. A field is empty if its file does not exist.
type Files struct {
	Divisions     divisions.Table
	PrivacyNotice string
	ICPFiling     string // the number under which the website is filed
}

// Read validates and returns the files in a folder. division is the province's code, if that is known.
func Read(dir, division string) (f Files, err error) {
	if f.PrivacyNotice, err = readText(dir, noticeFile); err != nil {
		return Files{}, err
	}
	if f.ICPFiling, err = readText(dir, filingFile); err != nil {
		return Files{}, err
	}
	table, err := readText(dir, divisionsFile)
	if err != nil || table == "" {
		return f, err
	}
	if f.Divisions, err = divisions.ParseTable([]byte(asCSV(table))); err != nil {
		return Files{}, problem.New(problem.Malformed, divisionsFile+" is invalid: "+err.Error(), "write a code and a name on each line, such as 430102,芙蓉区")
	}
	if division != "" && !strings.HasPrefix(division, f.Divisions[0].Code) {
		return Files{}, problem.New(problem.Conflict, divisionsFile+" does not describe the province "+division, "correct the file, or the setting division")
	}
	return f, nil
}

// asCSV converts the line ends and separators that spreadsheets also write. No code or name contains them.
func asCSV(table string) string {
	table = strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(table)
	if strings.Contains(table, ",") {
		return table
	}
	return strings.NewReplacer("\t", ",", ";", ",").Replace(table)
}

func readText(dir, name string) (string, error) {
	raw, err := textfile.Read(filepath.Join(dir, name))
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return strings.TrimRight(string(raw), " \r\n"), err
}
