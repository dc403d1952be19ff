package grid

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"html"
	"io"
	"strings"
)

// EmptyWorkbook is an .xlsx with a header alone. Its columns are formatted as text: a spreadsheet
// would otherwise round a number of 18 digits as it is typed.
func EmptyWorkbook(headers []string) ([]byte, error) {
	const (
		schemas  = "http://schemas.openxmlformats.org/"
		main     = ` xmlns="` + schemas + `spreadsheetml/2006/main"`
		links    = `<Relationships xmlns="` + schemas + `package/2006/relationships">`
		linkType = schemas + "officeDocument/2006/relationships"
		partType = "application/vnd.openxmlformats-officedocument.spreadsheetml."
	)
	var cells strings.Builder
	for _, header := range headers {
		cells.WriteString(`<c s="1" t="inlineStr"><is><t>` + html.EscapeString(header) + `</t></is></c>`)
	}
	var out bytes.Buffer
	archive := zip.NewWriter(&out)
	for _, part := range [][2]string{
		{"[Content_Types].xml", `<Types xmlns="` + schemas + `package/2006/content-types">` +
			`<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>` +
			`<Override PartName="/xl/workbook.xml" ContentType="` + partType + `sheet.main+xml"/>` +
			`<Override PartName="/xl/worksheets/sheet1.xml" ContentType="` + partType + `worksheet+xml"/>` +
			`<Override PartName="/xl/styles.xml" ContentType="` + partType + `styles+xml"/></Types>`},
		{"_rels/.rels", links + `<Relationship Id="rId1" Type="` + linkType + `/officeDocument" Target="xl/workbook.xml"/></Relationships>`},
		{"xl/workbook.xml", `<workbook` + main + ` xmlns:r="` + linkType + `"><sheets><sheet name="Sheet1" sheetId="1" r:id="rId1"/></sheets></workbook>`},
		{"xl/_rels/workbook.xml.rels", links + `<Relationship Id="rId1" Type="` + linkType + `/worksheet" Target="worksheets/sheet1.xml"/>` +
			`<Relationship Id="rId2" Type="` + linkType + `/styles" Target="styles.xml"/></Relationships>`},
		{"xl/styles.xml", `<styleSheet` + main + `><fonts><font><sz val="11"/><name val="宋体"/></font></fonts>` +
			`<fills><fill><patternFill patternType="none"/></fill></fills><borders><border/></borders><cellStyleXfs><xf/></cellStyleXfs>` +
			`<cellXfs><xf numFmtId="0"/><xf numFmtId="49" applyNumberFormat="1"/></cellXfs></styleSheet>`},
		{"xl/worksheets/sheet1.xml", `<worksheet` + main + `><cols><col min="1" max="26" width="22" customWidth="1" style="1"/></cols>` +
			`<sheetData><row r="1">` + cells.String() + `</row></sheetData></worksheet>`},
	} {
		w, err := archive.Create(part[0])
		if err == nil {
			_, err = io.WriteString(w, xml.Header+part[1])
		}
		if err != nil {
			return nil, err
		}
	}
	err := archive.Close()
	return out.Bytes(), err
}
