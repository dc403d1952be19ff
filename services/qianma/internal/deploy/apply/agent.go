package apply

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/operate/doctor"
	"qianma/services/qianma/internal/province"
)

// These scripts run doctor.Agent on a host. A copied program goes into the user's home directory, because hardened
// systems mount /tmp with noexec.
const (
	installedAgentScript = `%s "$(command -v "${QIANMA:-qianma}")" host-check`
	copiedAgentScript    = `set -e; d=$(mktemp -d "$HOME/.qianma-check.XXXXXX" || mktemp -d); trap 'rm -rf "$d"' EXIT; cd "$d"; ` +
		`head -c @SIZE@ >sent; @UNPACK@; %s "$(find "$d" -type f -name qianma -perm -100)" host-check`
)

// unpackScripts extract a package, by its extension, without installing it.
var unpackScripts = map[string]string{".deb": "dpkg-deb -x sent .", ".rpm": "rpm2cpio sent | cpio -id", ".gz": "tar -xzf sent"}

// agent is a running doctor.Agent.
type agent struct {
	ssh     *exec.Cmd
	in      io.WriteCloser
	answers *json.Decoder
}

// agentProgram returns the script that starts an agent on a host, and the file to send first, if any.
func (j *job) agentProgram(h province.Host, facts loginFacts) (script, file string, err error) {
	unpack := "mv sent qianma; chmod 700 qianma"
	switch {
	case facts.hasAgent:
		return installedAgentScript, "", nil
	case facts.arch == runtime.GOARCH:
		if file, err = os.Executable(); err != nil {
			return "", "", err
		}
	default:
		file = j.packageOf(h)
		unpack = unpackScripts[filepath.Ext(file)]
	}
	info, err := os.Stat(file)
	if err != nil {
		return "", "", fmt.Errorf("there is no program for %s here", facts.arch)
	}
	return strings.NewReplacer("@SIZE@", fmt.Sprint(info.Size()), "@UNPACK@", unpack).Replace(copiedAgentScript), file, nil
}

func (j *job) startAgent(ctx context.Context, h province.Host, facts loginFacts) (*agent, error) {
	script, file, err := j.agentProgram(h, facts)
	if err != nil {
		return nil, err
	}
	cmd, err := j.sshCommand(ctx, h, script)
	if err != nil {
		return nil, err
	}
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr, cmd.Start()); err != nil {
		return nil, err
	}
	lines := bufio.NewReader(out)
	a := &agent{ssh: cmd, in: in, answers: json.NewDecoder(lines)}
	if file != "" {
		err = copyFile(in, file)
	}
	for line := ""; err == nil && strings.TrimSpace(line) != doctor.AgentGreeting; {
		line, err = lines.ReadString('\n')
	}
	if err != nil {
		a.close()
		return nil, errors.New(lastLines(stderr.String(), err))
	}
	return a, nil
}

func copyFile(w io.Writer, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(w, f)
	return err
}

func (a *agent) ask(request any) (found []control.Finding, err error) {
	if err = json.NewEncoder(a.in).Encode(request); err == nil {
		err = a.answers.Decode(&found)
	}
	return found, err
}

// close returns when the agent has released the host's ports.
func (a *agent) close() {
	_ = a.in.Close()
	_ = a.ssh.Wait() // only the agent's answers matter, not its exit status
}
