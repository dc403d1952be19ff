package sheet_test

import (
	"slices"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

// content is a spreadsheet as LibreOffice writes it: empty cells and rows stand there by
// number, days and long numbers are shown in short, and remarks lie within the cells.
const content = `<?xml version="1.0" encoding="UTF-8"?>
<office:document-content xmlns:office="o" xmlns:table="t" xmlns:text="x" xmlns:style="s"><office:automatic-styles>
<style:style style:name="ta1"><style:table-properties table:display="true"/></style:style>
<style:style style:name="ta2"><style:table-properties table:display="false"/></style:style></office:automatic-styles>
<office:body><office:spreadsheet><table:table table:name="字典" table:style-name="ta2"><table:table-row><table:table-cell><text:p>试管编号</text:p></table:table-cell></table:table-row></table:table>
<table:table table:name="一号台" table:style-name="ta1">
<table:shapes><frame><text-box><text:p>玄黄</text:p></text-box></frame></table:shapes>
<table:table-row table:number-rows-repeated="2"><table:table-cell table:number-columns-repeated="1024"/></table:table-row>
<table:table-row><table:table-cell table:number-columns-repeated="2"/>HEAD</table:table-row>
<table:table-row><table:table-cell table:number-columns-repeated="2"/>
 <table:table-cell office:value-type="float" office:value="522701010000002"><office:annotation><text:p>重扫</text:p></office:annotation><text:p>5.227E+14</text:p></table:table-cell>
 <table:table-cell office:value-type="string" table:number-rows-spanned="2"><text:p>第一<text:s/>实验室</text:p></table:table-cell>
 <table:table-cell office:value-type="string"><text:p>阴性</text:p></table:table-cell>
 <table:table-cell office:value-type="date" office:date-value="2022-01-10T12:00:00"><text:p>12:00</text:p></table:table-cell>
 <table:table-cell office:value-type="date" office:date-value="2022-01-10T13:00:00" table:number-columns-repeated="1"><text:p>22-1-10</text:p></table:table-cell><table:table-cell table:number-columns-repeated="1017"/></table:table-row>
<table:table-row><table:table-cell table:number-columns-repeated="2"/>
 <table:table-cell office:value-type="float" office:value="12"><text:p>00012</text:p></table:table-cell><table:covered-table-cell/>
 <table:table-cell office:value-type="string"><text:p>阳性</text:p></table:table-cell>
 <table:table-cell table:formula="of:=[.F4]"/><table:table-cell office:value-type="date" office:date-value="2022-01-10T13:00:00"/></table:table-row>
<table:table-row table:number-rows-repeated="1048570"><table:table-cell table:number-columns-repeated="1024"/></table:table-row>
</table:table></office:spreadsheet></office:body></office:document-content>`

func TestOpenDocument(t *testing.T) {
	var head strings.Builder
	for _, word := range strings.Split(strings.TrimSpace(resultHead), ",") {
		head.WriteString("<table:table-cell><text:p>" + word + "</text:p></table:table-cell>")
	}
	text := []byte(strings.Replace(content, "HEAD", head.String(), 1))
	flat := []byte(strings.ReplaceAll(string(text), "office:document-content", "office:document"))
	for name, content := range map[string][]byte{"f.ods": packed(t, map[string][]byte{"mimetype": nil, "content.xml": text}), "f.fods": flat} {
		got, s, err := read(t, "results", name, content, sheet.Options{})
		if want := []string{result("522701010000002", "第一 实验室", "negative"), "invalid: tested_at (检测时间): the cell holds a formula without its result"}; err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: %v\n%s", name, err, strings.Join(got, "\n"))
		}
		if s.Rows != 2 || s.Lines != 3 || len(s.Notes) != 2 || !strings.Contains(s.Notes[0], `hidden worksheet "字典"`) || !strings.HasSuffix(s.Notes[1], `: a text box of "一号台", a comment in line 4`) {
			t.Errorf("%s: %+v", name, s)
		}
	}
}
