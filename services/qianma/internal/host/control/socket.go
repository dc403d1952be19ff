package control

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"syscall"
)

// SocketName is the file of the socket inside a data directory.
const SocketName = "control.sock"

// maxPath is how long a unix socket's path may be on Linux.
const maxPath = 107

// withShortPath calls fn with a path to the file that fits into a socket address. If path is too long, the short path
// goes through /proc/self/fd.
func withShortPath(path string, fn func(path string) error) error {
	if len(path) <= maxPath {
		return fn(path)
	}
	dir, err := os.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	defer dir.Close()
	return fn(fmt.Sprintf("/proc/self/fd/%d/%s", dir.Fd(), filepath.Base(path)))
}

// Listen opens the control socket in the data directory. The caller must hold the supervisor's lock, so any existing
// socket file is stale.
func Listen(data string) (net.Listener, error) {
	var l net.Listener
	err := withShortPath(filepath.Join(data, SocketName), func(path string) error {
		if err := os.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
		u, err := net.ListenUnix("unix", &net.UnixAddr{Name: path, Net: "unix"})
		if err != nil {
			return err
		}
		// The path may go through /proc/self/fd, and is then valid only during this call. The caller must therefore
		// remove the file with Remove.
		u.SetUnlinkOnClose(false)
		l = u
		return os.Chmod(path, 0o600)
	})
	if err != nil && l != nil {
		err = errors.Join(err, l.Close())
	}
	return l, err
}

// Remove deletes the socket file.
func Remove(data string) error {
	err := os.Remove(filepath.Join(data, SocketName))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return err
}

// dial connects to the control socket in the data directory.
func dial(ctx context.Context, data string) (net.Conn, error) {
	var c net.Conn
	err := withShortPath(filepath.Join(data, SocketName), func(path string) (err error) {
		c, err = (&net.Dialer{}).DialContext(ctx, "unix", path)
		return err
	})
	return c, err
}

// isNotListening reports whether err means that no process listens on the socket.
func isNotListening(err error) bool {
	return errors.Is(err, os.ErrNotExist) || errors.Is(err, syscall.ECONNREFUSED)
}
