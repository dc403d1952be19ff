package teardown

import (
	"path"
	"slices"
)

// stores are the files of a process with personal data that its peers have too, and its looks of gates.
var stores = anyOf(`CARRIER/PROCESS/(replica|mirror|store|nats|days|last-known|tasks|outbox|looks|(proposals|access\.records)(\.new|\.swept|\.tmp)?)`)

// Retire deletes the stores of a stopped process that has left the province, where no erasure or
// expiry would reach them. Its audit logs stay.
func Retire(dir, process string) error {
	inv, err := survey(dir, Data)
	if err != nil {
		return err
	}
	inv.toDelete = slices.DeleteFunc(inv.toDelete, func(name string) bool { return !stores().MatchString(name) || path.Base(path.Dir(name)) != process })
	return inv.remove(dir)
}
