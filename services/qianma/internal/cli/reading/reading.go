// Package reading has the flags of every command that reads tables. They supply values that a file lacks, and
// resolve ambiguous columns.
package reading

import (
	"encoding/json"
	"fmt"
	"strings"

	"golang.org/x/text/encoding/htmlindex"

	"qianma/cluster/problem"
	"qianma/internal/domain/textfile"
	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
)

// Flags are embedded in a command.
type Flags struct {
	Set      []string     `help:"Value of a column that the file lacks, and of its empty cells: pool=10. May be repeated." sep:"none" placeholder:"FIELD=VALUE"`
	Column   []string     `help:"What a header means: 密接身份证号=document. May be repeated." sep:"none" placeholder:"HEADER=FIELD"`
	Ignore   []string     `help:"A header, or the name of a worksheet, that says nothing about the rows. May be repeated." sep:"none" placeholder:"HEADER"`
	Columns  string       `help:"A profile, or a JSON file that says what your own headers mean: {\"样本号\": \"tube\"}." type:"existingfile" placeholder:"FILE"`
	Hidden   sheet.Hidden `help:"Rows and worksheets that are hidden, filtered out or struck through: read them, or skip them; default: each such row is rejected." enum:",read,skip" default:"" placeholder:"read|skip"`
	Encoding string       `help:"Encoding of text files without a byte order mark, such as big5; default: UTF-8 or GB18030." placeholder:"NAME"`
}

// Options converts the flags to reading options, and validates --set against kinds. shared has the values that
// the command's own flags give to fields. Empty values are ignored.
func (f *Flags) Options(shared map[string]string, kinds ...sheet.Kind) (sheet.Options, error) {
	opt := sheet.Options{Columns: map[string]string{}, Hidden: f.Hidden}
	for field, value := range shared {
		if value != "" {
			opt.Columns[field] = "=" + value
		}
	}
	if f.Encoding != "" {
		var err error
		if opt.Encoding, err = htmlindex.Get(f.Encoding); err != nil {
			return opt, problem.New(problem.Invalid, fmt.Sprintf("there is no encoding %q", f.Encoding), "give --encoding a name such as utf-8, gb18030, big5 or utf-16le")
		}
	}
	if err := readColumns(f.Columns, &opt); err != nil {
		return opt, err
	}
	for _, header := range f.Ignore {
		opt.Columns[header] = ""
	}
	if err := readPairs(f.Column, "--column", "HEADER=FIELD", opt.Columns); err != nil {
		return opt, err
	}
	if len(f.Set) == 0 { // leave Set nil, so that it does not affect the upload's identity
		return opt, nil
	}
	opt.Set = map[string]string{}
	if err := readPairs(f.Set, "--set", "FIELD=VALUE", opt.Set); err != nil {
		return opt, err
	}
	return opt, opt.Check(kinds...)
}

// readColumns loads the file of --columns, which is a profile or a map from headers to fields.
func readColumns(path string, opt *sheet.Options) error {
	if path == "" {
		return nil
	}
	raw, err := textfile.Read(path)
	if err != nil {
		return err
	}
	if profile.Is(raw) {
		opt.Profile, err = parseProfile(path, raw)
		return err
	}
	if err := json.Unmarshal(raw, &opt.Columns); err != nil {
		return problem.Wrap(err, problem.Malformed, path+" does not say what columns mean", `write the file's own headers and the fields they hold: {"样本号": "tube", "检验结果": "outcome"}`)
	}
	return nil
}

// readPairs parses the NAME=VALUE pairs of a repeated flag into to. flag and form are used in errors.
func readPairs(pairs []string, flag, form string, to map[string]string) error {
	seen := map[string]bool{}
	for _, pair := range pairs {
		name, value, _ := strings.Cut(strings.Replace(pair, "＝", "=", 1), "=")
		switch name, value = strings.TrimSpace(name), strings.TrimSpace(value); {
		case name == "" || value == "":
			return problem.New(problem.Invalid, flag+" needs a name and a value", "write "+flag+" "+form)
		case seen[name] && to[name] != value:
			return problem.New(problem.Invalid, fmt.Sprintf("%s gives %q two values", flag, name), "leave one")
		}
		seen[name], to[name] = true, value
	}
	return nil
}
