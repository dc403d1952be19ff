package apply

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"
	"strings"

	"qianma/cluster/access/signin"
	"qianma/cluster/clock"
	"qianma/cluster/problem"
	"qianma/internal/contract/webhook"
	"qianma/internal/domain/textfile"
	"qianma/services/qianma/internal/province"
)

// checkProvider refuses a provider.json that would lock all staff out, and notes its other mistakes.
func (d *draft) checkProvider(l province.Layout) error {
	path := filepath.Join(l.Secrets(), signin.File)
	if err := signin.Check(path); err != nil {
		mistake := problem.From(err)
		if signin.New(path, clock.Real).StaffPolicy().RequireProvider {
			return problem.New(problem.Invalid, "no staff could sign in, so nothing was changed: "+mistake.Message, mistake.Fix)
		}
		d.notes = append(d.notes, "nobody can sign in at the provider: "+mistake.Message+"; "+mistake.Fix)
		return nil
	}
	raw, err := textfile.Read(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	strict := json.NewDecoder(bytes.NewReader(raw))
	strict.DisallowUnknownFields()
	if err := strict.Decode(new(signin.Config)); err != nil {
		d.notes = append(d.notes, signin.File+" has a field without effect: "+strings.TrimPrefix(err.Error(), "json: "))
	}
	return nil
}

// checkWebhook refuses a webhook.json that the displays would refuse.
func checkWebhook(l province.Layout) error {
	if _, err := webhook.Load(filepath.Join(l.Secrets(), webhook.File)); err != nil {
		return problem.New(problem.Invalid, "no message could be sent, so nothing was changed: "+err.Error(), "correct the file, or remove it")
	}
	return nil
}
