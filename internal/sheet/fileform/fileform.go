// Package fileform reads the request of a file route: a bare file, or a form that also brings the sender's
// profiles and answers. It keeps nothing.
package fileform

import (
	"bytes"
	"encoding/json"
	"io"
	"mime"
	"mime/multipart"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
)

// Request is a file with its sender's profiles and answers.
type Request struct {
	File []byte

	isForm   bool
	profiles []*profile.Profile // the one matching the file's layout is used
	named    *profile.Profile   // if set, used whatever the layout
	answers  profile.Answers
}

const (
	maxProfiles = 50
	maxAnswers  = 2000
)

var errForm = problem.New(problem.Malformed, "the form cannot be read",
	"send a part file, and at most one each of: profile; profiles, a JSON list of up to 50; answers, a JSON object of up to 2,000 texts")

// Parse reads a request's body.
func Parse(contentType string, body []byte) (*Request, error) {
	mediaType, params, _ := mime.ParseMediaType(contentType) // a bare file may have any type, or none
	if mediaType != "multipart/form-data" {
		return &Request{File: body}, nil
	}
	r, seen := &Request{isForm: true}, map[string]bool{}
	for form := multipart.NewReader(bytes.NewReader(body), params["boundary"]); ; {
		part, err := form.NextPart()
		if err == io.EOF && seen["file"] { // a wrapped EOF means a truncated form
			return r, nil
		}
		if err != nil || seen[part.FormName()] {
			return nil, errForm
		}
		seen[part.FormName()] = true
		content, err := io.ReadAll(part)
		if err != nil {
			return nil, errForm
		}
		if err := r.take(part.FormName(), content); err != nil {
			return nil, err
		}
	}
}

func (r *Request) take(name string, content []byte) (err error) {
	switch name {
	case "file":
		r.File = content
	case "profile":
		r.named, err = profile.Parse(content)
	case "profiles":
		var list []json.RawMessage
		if json.Unmarshal(content, &list) != nil || len(list) > maxProfiles {
			return errForm
		}
		for _, raw := range list {
			p, err := profile.Parse(raw)
			if err != nil {
				return err
			}
			r.profiles = append(r.profiles, p)
		}
	case "answers":
		if len(content) > profile.MaxBytes || json.Unmarshal(content, &r.answers) != nil || len(r.answers) > maxAnswers {
			return errForm
		}
	default:
		return errForm
	}
	return err
}

// Settle returns the options with the sender's profile, and the survey of a file that came in a form.
// A form with answers, even with none in them, is read with the survey's profile.
func (r *Request) Settle(kind sheet.Kind, opt sheet.Options) (sheet.Options, *profile.Survey, error) {
	if !r.isForm {
		return opt, nil, nil
	}
	if opt.Profile = r.named; r.named == nil {
		opt.Profile = sheet.FindProfileOfBytes(r.File, kind, opt, r.profiles)
	}
	survey, err := sheet.SurveyBytes(r.File, kind, opt, r.answers)
	if survey != nil {
		survey.Refusal = Advice(survey.Refusal)
	}
	if survey != nil && r.answers != nil {
		opt.Profile = survey.Unconfirmed()
	}
	return opt, survey, err
}

// MaySettle reports whether answering the survey may resolve err. The route then responds with the survey and no rows.
func MaySettle(survey *profile.Survey, err error) bool {
	return survey != nil && err != nil && (survey.Refusal != "" || sheet.IsOfHeader(err))
}

// Printable copies cells, replacing control characters and invalid UTF-8, which grow up to sixfold in JSON.
func Printable(cells []string) []string {
	out := make([]string, len(cells))
	for i, cell := range cells {
		out[i] = strings.Map(func(r rune) rune {
			if r < ' ' && r != '\n' {
				return ' '
			}
			return r
		}, cell)
	}
	return out
}
