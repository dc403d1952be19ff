package api

import (
	"qianma/display/internal/outbreak/areas"
	"qianma/display/internal/service/listfile"
)

// AreaReader is the reader of POST /v1/areas/file.
type AreaReader = areas.FileReader

// The types that a program needs to implement the file reader of POST /v1/lists/file.
type (
	ListReader  = listfile.Reader
	ListOptions = listfile.Options
	ListFile    = listfile.File
	ListColumn  = listfile.Column
	ListFileRow = listfile.Row
	ListNote    = listfile.Note
	ListText    = listfile.Text
	ListLead    = listfile.Lead
)

// The types that a program needs to serve the files of clinics and schools.
type (
	SenderFiles    = listfile.Senders
	VaccineRequest = listfile.VaccineRequest
)
