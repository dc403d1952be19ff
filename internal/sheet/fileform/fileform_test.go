package fileform

import (
	"bytes"
	"mime/multipart"
	"slices"
	"testing"

	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
)

func form(parts ...string) (contentType string, body []byte) {
	var out bytes.Buffer
	w := multipart.NewWriter(&out)
	for part := range slices.Chunk(parts, 2) {
		_ = w.WriteField(part[0], part[1]) // to memory
	}
	_ = w.Close()
	return w.FormDataContentType(), out.Bytes()
}

func TestAFormBringsAnswersAndThenTheirProfile(t *testing.T) {
	settle := func(parts ...string) (sheet.Options, *profile.Survey) {
		r, err := Parse(form(append(parts, "file", "试管编号,结果,检测时间,报告时间\nT100,阴性,2022-01-10 12:00,2022-01-10 13:00\n")...))
		if err != nil {
			t.Fatal(err)
		}
		opt, survey, err := r.Settle(sheet.Kinds["results"], sheet.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return opt, survey
	}
	if opt, s := settle(); opt.Profile != nil || s.Refusal == "" {
		t.Errorf("without a lab: %+v", s)
	}
	_, answered := settle("answers", `{"set:lab": "L"}`)
	if opt, s := settle("profiles", "["+answered.Profile.String()+"]"); opt.Profile == nil || s.Open {
		t.Errorf("with the profile: %+v", s)
	}
}

func TestBadFormsAreRefused(t *testing.T) {
	for _, parts := range [][]string{
		{}, {"file", "a", "file", "b"}, {"file", "a", "other", ""}, {"file", "a", "answers", "[]"},
		{"file", "a", "profiles", "[null]"}, {"file", "a", "profile", `{"profile": 2}`},
	} {
		if _, err := Parse(form(parts...)); !problem.Is(err, problem.Malformed) && !problem.Is(err, profile.CodeInvalid) {
			t.Errorf("%q: %v", parts, err)
		}
	}
}
