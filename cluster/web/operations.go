package web

import (
	"context"
	"errors"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"qianma/cluster/access"
)

// operationsPaths are the paths that the operations listener serves.
var operationsPaths = []string{"/livez", "/readyz", "/metrics", "/debug/pprof/", "/v1/status", "/v1/marks", "/v1/monitor", "/v1/mishaps"}

// profileMax is more than the longest profile in use.
const profileMax = 10 * time.Minute

// operations is the operators' listener for health, metrics, profiles and status. It is separate
// from the public port and its limits. On a Unix socket, permission to open the file replaces a
// pass.
type operations struct {
	net.Listener
	http *http.Server
	done chan struct{} // closed when it has stopped serving; nil before it starts
}

// Socket returns the path of the operations socket in a process's directory, or "" if that path is
// too long for a socket.
func Socket(dir string) string {
	at, err := filepath.Abs(filepath.Join(dir, "operations.sock"))
	if err != nil || len(at) > 100 {
		return ""
	}
	return at
}

// openOperations listens on a Unix socket if at is a path, and otherwise on a TCP address.
func (s *Server) openOperations(at string) (err error) {
	if at == "" {
		return nil
	}
	network, mine := "tcp", isSocket(at)
	if mine {
		network = "unix"
		if err := os.Remove(at); err != nil && !errors.Is(err, os.ErrNotExist) { // left by a process that was killed
			return err
		}
	}
	o := &operations{http: &http.Server{Handler: s.operationsHandler(mine), ReadHeaderTimeout: headerTimeout, WriteTimeout: profileMax, IdleTimeout: idleTimeout, MaxHeaderBytes: maxHeader}}
	if o.Listener, err = net.Listen(network, at); err != nil {
		return err
	}
	if mine {
		if err := os.Chmod(at, 0o600); err != nil {
			return errors.Join(err, o.Close())
		}
	}
	s.operations = o
	return nil
}

func isSocket(at string) bool { return strings.Contains(at, "/") }

// operationsHandler serves only operationsPaths.
func (s *Server) operationsHandler(mine bool) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		known := false
		for _, path := range operationsPaths {
			isBelow := strings.HasSuffix(path, "/") && strings.HasPrefix(r.URL.Path, path)
			known = known || r.URL.Path == path || isBelow
		}
		if !known {
			text(w, http.StatusNotFound, "Only operations are answered here: "+strings.Join(operationsPaths, " ")+"\n")
			return
		}
		if mine {
			r = r.WithContext(context.WithValue(r.Context(), ownSocketKey{}, true))
			r.RemoteAddr = "127.0.0.1:0"
		}
		s.ServeHTTP(w, r)
	})
}

// ownSocketKey marks a request that came through the process's Unix socket.
type ownSocketKey struct{}

// operator is the caller of every request on the process's Unix socket.
var operator = &access.Caller{Principal: "the machine's operator", Roles: access.RolesOf(access.SRE)}

// viaOwnSocket reports whether a request came through the process's Unix socket.
func viaOwnSocket(r *http.Request) bool { return r.Context().Value(ownSocketKey{}) != nil }

func (s *Server) serveOperations() {
	if s.operations != nil {
		done := make(chan struct{})
		s.operations.done = done
		go func() {
			defer close(done)
			if err := s.operations.http.Serve(s.operations.Listener); !errors.Is(err, http.ErrServerClosed) {
				s.cfg.Logger.Error("operations are not answered any more", "error", err)
			}
		}()
	}
}

func (s *Server) closeOperations() error {
	if s.operations == nil {
		return nil
	}
	err := errors.Join(s.operations.http.Close(), ignoreClosed(s.operations.Close()))
	if s.operations.done != nil {
		<-s.operations.done
	}
	return err
}

func ignoreClosed(err error) error {
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}
