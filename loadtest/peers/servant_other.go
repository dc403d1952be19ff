//go:build !linux

package peers

import "os/exec"

type credential struct{ Uid, Gid uint32 }

func serverUser() (id credential, ok bool, err error) { return id, false, nil }

func runAsServerUser(*exec.Cmd) error { return nil }

func writeBack() {}
