// Package locale words the uploader's messages in Chinese or English. The language belongs to the process, and is
// English until SetChinese is called. A message without a translation stays English.
package locale

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"qianma/cluster/problem"
	"qianma/internal/pages/site"
	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
)

var chinese atomic.Bool

// SetChinese sets the language of the process.
func SetChinese(on bool) { chinese.Store(on) }

// IsChinese reports whether messages are in Chinese.
func IsChinese() bool { return chinese.Load() }

// SystemIsChinese reports whether the environment, or else the operating system, asks for Chinese.
func SystemIsChinese() bool {
	language := cmp.Or(os.Getenv("QIANMA_LANG"), os.Getenv("LC_ALL"), os.Getenv("LC_MESSAGES"), os.Getenv("LANG"), systemLanguage())
	return strings.HasPrefix(strings.ToLower(language), "zh")
}

//go:embed zh.json
var chineseJSON []byte

type catalogue struct {
	Texts map[string]string // by their English text
	Codes map[string]string // by error code; they replace the pages' texts
	Help  map[string]string // by the name of a command, or of a flag with its dashes
}

var zh = sync.OnceValue(func() (c catalogue) {
	if err := json.Unmarshal(chineseJSON, &c); err != nil {
		panic(err) // the file is embedded
	}
	return c
})

// Pick returns the text in the language of the process. An empty translation gives the English text.
func Pick(english, translation string) string {
	if IsChinese() {
		return cmp.Or(translation, english)
	}
	return english
}

// Text translates a message or a format.
func Text(english string) string { return Pick(english, zh().Texts[english]) }

// Sprintf is fmt.Sprintf with a translated format.
func Sprintf(format string, a ...any) string { return fmt.Sprintf(Text(format), a...) }

// Help translates the help of a command or flag.
func Help(name, english string) string { return Pick(english, zh().Help[name]) }

func ofCode(code string) string { return cmp.Or(zh().Codes[code], site.Faults()[code]) }

// Fault returns the message for an error of a row or a request. The Chinese text includes what to do.
func Fault(code, english string) string {
	if !IsChinese() {
		return english
	}
	return cmp.Or(ofCode(code), english)
}

// IncludesFix reports whether the translated message for a code says what to do.
func IncludesFix(code string) bool {
	return IsChinese() && (ofCode(code) != "" || code == string(problem.Invalid))
}

// example matches the values that an English fix suggests for a cell.
var example = regexp.MustCompile(`\p{Han}+|\d{4}-\d\d-\d\d[ \d:]*`)

// Reject returns a copy of a reader's fault whose message is translated. r may be nil.
func Reject(r *sheet.Reject) *sheet.Reject {
	if r == nil || !IsChinese() {
		return r
	}
	translated := *r
	translated.Message = Fault(r.Code, r.Message)
	if r.Code == string(problem.Invalid) && r.Field != "" {
		translated.Message = "缺失或认不出"
		if examples := example.FindAllString(r.Fix, -1); examples != nil {
			translated.Message += "，可以写：" + strings.Join(examples, "、")
		}
	}
	if r.Subject != "" {
		translated.Message = r.Subject + "：" + translated.Message
	}
	return &translated
}

// Notes returns all that the reader says about a file as a whole.
func Notes(s *sheet.Summary) []string {
	notes := s.Told()
	if !IsChinese() {
		return notes
	}
	for i, note := range s.NoteDetails {
		var values []string
		for n, value := range note.Values {
			if note.Code == "profile" {
				value = fieldInProfile.ReplaceAllStringFunc(value, fieldInChinese)
			}
			values = append(values, "$"+strconv.Itoa(n+1), value)
		}
		notes[i] = cmp.Or(strings.NewReplacer(values...).Replace(site.Notes()[note.Code]), notes[i])
	}
	if len(s.Ignored) > 0 {
		notes[len(notes)-1] = "没有读的列：" + strings.Join(s.Ignored, "、")
	}
	return notes
}

// fieldInProfile matches the fields among a profile's values: pool=10, tested_at=reported_at.
var fieldInProfile = regexp.MustCompile(`\w+=|\w+_at\b`)

func fieldInChinese(match string) string {
	field := strings.TrimSuffix(match, "=")
	for _, name := range []string{"registrations", "results", "doses"} {
		kind := sheet.Kinds[name]
		if at := kind.At(field); at >= 0 {
			return kind.Columns[at].Chinese() + match[len(field):]
		}
	}
	return match
}

// Explain words an error, with what to do about it.
func Explain(err error) string {
	if advice := adviceFor(err); advice != "" {
		return advice
	}
	if p, ok := problem.Find(err); ok {
		return Sprintf("%s\n  what to do: %s", p.Message, Text(p.Fix))
	}
	return Text(err.Error())
}

// adviceFor returns the Chinese text for an error, or "".
func adviceFor(err error) string {
	if !IsChinese() {
		return ""
	}
	const confirm = "请打开 qianma-upload，把文件拖进窗口，确认各列的含义。"
	var missing interface{ Columns() []string }
	var rivals interface{ Rivals() []string }
	var file *fs.PathError
	p, isProblem := problem.Find(err)
	switch {
	case errors.As(err, &missing):
		return "没有找到这些列：" + strings.Join(missing.Columns(), "、") + "。" + confirm
	case errors.As(err, &rivals):
		return "不能确定以哪一列为准：" + strings.Join(rivals.Rivals(), "、") + "。" + confirm
	case isProblem && p.Code == profile.CodeMismatch:
		columns := maps.Collect(p.Details)
		return fmt.Sprintf("表格的列变了，文件暂未上报。新增：%s；缺少：%s。%s", cmp.Or(columns["added"], "无"), cmp.Or(columns["missing"], "无"), confirm)
	case isProblem && zh().Codes[string(p.Code)] != "":
		return fmt.Sprintf("%s\n  详情（供技术人员）：%s (%s)", zh().Codes[string(p.Code)], p.Message, p.Code)
	case !isProblem && errors.As(err, &file):
		return fmt.Sprintf("打不开 %s：请核对名称和权限；如果别的程序正在使用它，请先关闭。\n  详情（供技术人员）：%v", file.Path, file.Err)
	}
	return ""
}
