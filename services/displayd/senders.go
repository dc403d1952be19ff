package main

import (
	"encoding/json/jsontext"
	"encoding/json/v2"

	"qianma/cluster/problem"
	"qianma/display/api"
	"qianma/internal/sheet"
	"qianma/internal/sheet/fileform"
	"qianma/internal/sheet/profile"
)

// senderFiles reads the files of clinics and schools, as qianma upload doses and qianma vaccines check do.
type senderFiles struct{}

// vaccineFile is the answer of POST /v1/immunisations/file.
type vaccineFile struct {
	Header      []string        `json:"header"`
	Rows        []vaccineRow    `json:"rows"`
	Notes       []string        `json:"notes"`
	NoteDetails []api.ListNote  `json:"note_details"`
	Survey      *profile.Survey `json:"survey,omitzero"`
}

type vaccineRow struct {
	api.ListFileRow
	Cells   []string          `json:"cells"`
	Warning *fileform.Warning `json:"warning,omitzero"`
}

var errManyRows = problem.New(problem.TooLarge, errLong.Message, "send it in parts, or with the command qianma, which takes files of any length")

func (senderFiles) Template(kind string) ([]byte, error) { return sheet.Template(kind) }

func (senderFiles) ReadVaccines(asked api.VaccineRequest) ([]byte, error) {
	request, err := fileform.Parse(asked.ContentType, asked.Body)
	if err != nil {
		return nil, err
	}
	kind, opt := sheet.Pupils, sheet.Options{Hidden: sheet.Hidden(asked.Hidden)}
	switch asked.Kind {
	case sheet.Residents.Name:
		kind = sheet.Residents
	case "doses":
		kind, opt.Vaccines = sheet.Kinds["doses"], func() *sheet.Catalogue { return asked.Catalogue }
		if asked.Site != "" {
			opt.Columns, opt.Unit = map[string]string{"site": "=" + asked.Site}, asked.Site
		}
	}
	var out vaccineFile
	if opt, out.Survey, err = request.Settle(kind, opt); err != nil {
		return nil, err
	}
	if err := out.read(request.File, kind, opt); fileform.MaySettle(out.Survey, err) {
		out.Rows = nil
	} else if err != nil {
		return nil, fileform.Refusal(err)
	}
	return json.Marshal(out, jsontext.AllowInvalidUTF8(true))
}

func (out *vaccineFile) read(file []byte, kind sheet.Kind, opt sheet.Options) error {
	f, err := sheet.OpenBytes(file, kind, opt)
	if err != nil {
		return err
	}
	size := 0
	err = f.Each(func(r sheet.Row) error {
		r.Cells = fileform.Printable(r.Cells)
		if size += r.Size(); len(out.Rows) == maxRows || size > maxAnswer {
			return errManyRows
		}
		row := api.ListFileRow{Line: r.Line, Sheet: r.Sheet, Row: r.JSON}
		if bad := r.Reject; bad != nil {
			row.Code, row.Message, row.Fix = bad.Code, bad.Message, fileform.Advice(bad.Fix)
			row.Field, row.Subject, row.Omitted = bad.Field, bad.Subject, bad.Omitted
		}
		out.Rows = append(out.Rows, vaccineRow{row, r.Cells, fileform.WarningOf(&r)})
		return nil
	})
	s := f.Summary()
	out.Header, out.Notes = s.Header, fileform.Notes(s.Notes)
	for _, n := range s.NoteDetails {
		out.NoteDetails = append(out.NoteDetails, api.ListNote(n))
	}
	return err
}
