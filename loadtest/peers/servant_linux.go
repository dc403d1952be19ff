package peers

import (
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"strconv"
	"syscall"
)

// serverUser returns the user that servers run as if this process is root. Otherwise ok is
// false, and servers run as the current user.
func serverUser() (id syscall.Credential, ok bool, err error) {
	if os.Geteuid() != 0 {
		return id, false, nil
	}
	u, err := user.Lookup(pgUser)
	if err != nil {
		return id, false, fmt.Errorf("root cannot run PostgreSQL, and its user is missing: %w", err)
	}
	uid, _ := strconv.ParseUint(u.Uid, 10, 32)
	gid, _ := strconv.ParseUint(u.Gid, 10, 32)
	return syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}, true, nil
}

// runAsServerUser makes the command run as the user that serverUser returns.
func runAsServerUser(cmd *exec.Cmd) error {
	id, ok, err := serverUser()
	if err != nil || !ok {
		return err
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &id}
	return nil
}

// writeBack flushes dirty pages to disk. Creating three clusters leaves some hundred
// megabytes to write, which would delay WAL syncs during the run.
func writeBack() { syscall.Sync() }
