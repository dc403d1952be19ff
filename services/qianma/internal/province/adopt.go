package province

import (
	"os"

	"qianma/cluster/pki"
	"qianma/cluster/topology"
)

// HasKeys reports whether the directory has a province's CA and its key for pseudonyms.
func (l Layout) HasKeys() bool {
	_, caErr := pki.LoadAuthority(l.CA())
	_, keyErr := os.Stat(l.personKey())
	return caErr == nil && keyErr == nil
}

// HasKeysOnly reports whether the directory is a copy of a province's keys, without the province's description.
func (l Layout) HasKeysOnly() bool {
	_, err := os.Stat(l.Topology())
	return err != nil && l.HasKeys() && !l.Restoring()
}

// CertifyOperator issues the client certificate that supervisors require, unless the directory has a valid one.
func (l Layout) CertifyOperator() error {
	_, _, err := Keeper{Layout: l}.certify(l.Operator(), OperatorName, "127.0.0.1")
	return err
}

// Adopt writes the description of a running province into a locked directory that has its keys.
func (l Layout) Adopt(plan Plan, t *topology.Topology, hosts []Host) error {
	for _, dir := range []string{l.CA(), l.Secrets()} { // a copy may have lost its permissions
		if err := os.Chmod(dir, 0o700); err != nil {
			return err
		}
	}
	return (&Home{Layout: l, Plan: plan, Topology: t, site: &Site{Hosts: hosts}}).Commit()
}
