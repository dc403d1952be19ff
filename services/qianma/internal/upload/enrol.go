package upload

import (
	"cmp"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	"qianma/cluster/atomicfile"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/locale"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/upload/enrolment"
)

// enrolCommand is `qianma upload enrol`.
type enrolCommand struct {
	Code      string `arg:"" help:"The one-time code from the province's operators. A hospital enrols twice: as a site, and as a lab."`
	Endpoints string `help:"The file endpoints.json from the operators; default: in this folder, or beside the program." placeholder:"FILE" type:"path" env:"QIANMA_ENDPOINTS"`
	Out       string `help:"Folder for keys, spool and profiles, which other commands take as --pass; default: qianma in your settings folder." aliases:"pass" placeholder:"DIR" type:"path" env:"QIANMA_PASS"`
}

const enrolTimeout = 10 * time.Second

// Run redeems the code, and keeps the endpoints beside the key.
func (c *enrolCommand) Run(ctx context.Context, out *term.Output) (err error) {
	home := enrolment.Home{Dir: c.Out}
	if filepath.Base(c.Out) == enrolment.PassFile { // QIANMA_PASS may name the token in the folder
		home.Dir = filepath.Dir(c.Out)
	} else if c.Out == "" {
		if home.Dir, err = enrolment.UserHome(); err != nil {
			return err
		}
	}
	kept := filepath.Join(home.Dir, enrolment.EndpointsFile)
	d, err := readEndpoints(cmp.Or(c.Endpoints, findEndpoints(home)))
	if err != nil {
		return err
	}
	if before, err := readEndpoints(kept); err == nil && before.id().differsFrom(d.id()) {
		return problem.New("enrolled_elsewhere", home.Dir+" is enrolled at another province", "name another folder with --out, or delete that folder if it was for practice; if the province has only changed its addresses, replace endpoints.json there")
	}
	token, err := home.Enrol(ctx, d.client(enrolTimeout), c.Code)
	if err != nil {
		return err
	}
	raw, _ := json.MarshalIndent(d, "", "  ") // it holds only strings
	if err := atomicfile.Replace(kept, raw, 0o600); err != nil {
		return err
	}
	for _, role := range token.Roles {
		out.Printf(locale.Text("enrolled as %s %s; keep the folder %s private\n"), locale.Text(role), token.Unit, home.Dir)
	}
	return nil
}

// findEndpoints looks for endpoints.json in the working directory, beside the program, and in the home.
func findEndpoints(home enrolment.Home) string {
	program, _ := os.Executable() // "" leads to the working directory
	for _, dir := range []string{".", filepath.Dir(program), home.Dir} {
		if path := filepath.Join(dir, enrolment.EndpointsFile); exists(path) {
			return path
		}
	}
	return enrolment.EndpointsFile
}
