package teardown

import (
	"path"
	"slices"
)

// stores matches a process's files of personal data that its peers also hold, and its records of gate checks (looks).
var stores = anyOf(`CARRIER/PROCESS/(replica|mirror|store|nats|days|last-known|tasks|outbox|looks|(proposals|access\.records)(\.new|\.swept|\.tmp)?)`)

// Retire deletes the stores of a stopped process that has left the province, because erasure and expiry would no longer
// reach them. The process's audit logs stay.
func Retire(dir, process string) error {
	inv, err := survey(dir, Data)
	if err != nil {
		return err
	}
	inv.toDelete = slices.DeleteFunc(inv.toDelete, func(name string) bool { return !stores().MatchString(name) || path.Base(path.Dir(name)) != process })
	return inv.remove(dir)
}
