// Package certificate is `qianma certificate`. It issues a certificate from the province's CA to an external server,
// such as NATS or etcd, so that the server can take part in the province's mutual TLS.
package certificate

import (
	"fmt"
	"path/filepath"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/province"
)

// Command is `qianma certificate`.
type Command struct {
	province.Flags
	Name string   `arg:"" help:"What the certificate is for, such as nats-1."`
	Host []string `help:"Host name or address it is reached under. Repeatable." default:"127.0.0.1" placeholder:"HOST"`
	Out  string   `help:"Directory to write to." type:"path" required:"" placeholder:"DIR"`
}

// Run issues the certificate. It creates the CA if necessary, because these servers must run before the province does.
func (c *Command) Run() error {
	if filepath.Base(c.Name) != c.Name {
		return problem.New(problem.Invalid, "a certificate cannot be called "+c.Name, "give it a plain name, such as nats-1")
	}
	l, err := province.Make(c.Data)
	if err != nil {
		return err
	}
	f, err := province.Keeper{Layout: l}.Admit(province.ExternalServer{Name: c.Name, Dir: c.Out, Hosts: c.Host})
	if err != nil {
		return err
	}
	fmt.Printf("certificate  %s\nkey          %s\nauthority    %s\n", f.Cert, f.Key, f.CA)
	return nil
}
