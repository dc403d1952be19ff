package doctor

import (
	"fmt"
	"os"
	"os/exec"

	"golang.org/x/sys/unix"

	"qianma/cluster/catalog"
	"qianma/services/qianma/internal/host/control"
)

const systemdMin = 243

// systemdVersion returns systemd's version, or 0 if the machine does not run systemd.
func systemdVersion() (version int) {
	if _, err := os.Stat("/run/systemd/system"); err != nil {
		return 0
	}
	output, _ := exec.Command("systemctl", "--version").Output()
	_, _ = fmt.Sscanf(string(output), "systemd %d", &version)
	return version
}

func checkSystemd(version int, levelIfOld string) control.Finding {
	if version < systemdMin {
		return finding("systemd", levelIfOld, fmt.Sprintf("systemd %d is not supported", version), fmt.Sprintf("use a system with %d or later", systemdMin))
	}
	return finding("systemd", control.Fine, fmt.Sprintf("version %d", version), "")
}

// checkPlatform checks that the system lets code servers run at a higher priority, and that its systemd is supported.
func checkPlatform() []control.Finding {
	found := []control.Finding{checkPriority()}
	if version := systemdVersion(); version > 0 {
		found = append(found, checkSystemd(version, control.Note))
	}
	return found
}

func checkPriority() control.Finding {
	nice := catalog.Of(catalog.CodeServer).Nice
	needed := uint64(20 - nice)
	var limit unix.Rlimit
	_ = unix.Getrlimit(unix.RLIMIT_NICE, &limit) // a failure leaves 0
	if limit.Cur < needed && os.Geteuid() != 0 {
		return finding("priority", control.Note, fmt.Sprintf("code servers may not run at niceness %d", nice), fmt.Sprintf("set LimitNICE=%d in the service, or ulimit -e %[1]d without systemd", needed))
	}
	return finding("priority", control.Fine, fmt.Sprintf("code servers may run at niceness %d", nice), "")
}
