package loadtest

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"time"

	"qianma/loadtest/internal/crash"
	"qianma/loadtest/province"
)

// knockMost is the timeout for connecting to an endpoint. A busy server is no slower, because the kernel accepts for it.
const knockMost = 3 * time.Second

// reachable checks that every selected carrier accepts connections in each subsystem that
// the load needs. Otherwise the run would only measure the generator's own timeouts.
func reachable(e *province.Endpoints, carriers, subsystems []string) error {
	picked, err := e.Pick(carriers)
	if err != nil {
		return err
	}
	var absent []error
	for _, c := range picked {
		for _, s := range subsystems {
			bases := e.Carriers[c][s]
			if s == "display" {
				bases = slices.Concat(bases, e.Carriers[c][province.CodeServer])
			}
			if why := dialAny(bases); why != nil {
				absent = append(absent, fmt.Errorf("no %s endpoint of carrier %s answers (%w); is the province up? `qianma status`, `qianma up`", s, c, why))
			}
		}
	}
	return errors.Join(absent...)
}

// dialAny returns nil as soon as any endpoint accepts a connection, and otherwise one of the errors.
func dialAny(bases []string) (why error) {
	heard := make(chan error, len(bases)) // buffered, so that dials that end after the return do not block
	for _, base := range bases {
		go func() {
			defer crash.Guard()
			heard <- dial(base)
		}()
	}
	why = errors.New("it has none")
	for range bases {
		if why = <-heard; why == nil {
			return nil
		}
	}
	return why
}

func dial(base string) error {
	u, err := url.Parse(base)
	if err != nil {
		return err
	}
	conn, err := net.DialTimeout("tcp", net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), u.Scheme)), knockMost)
	if err != nil {
		return err
	}
	return conn.Close()
}
