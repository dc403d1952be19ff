package simulated

import (
	"unsafe"

	"qianma/cluster/mishap"
)

func dieAt(point string) { mishap.DieAt(mishap.Point(point)) }

// The host's functions. The disk's functions return a failure as a negative number.

//go:wasmimport sim dial
func hostDial(to string) (conn uint64)

//go:wasmimport sim send
func hostSend(conn uint64, p unsafe.Pointer, n uint32)

//go:wasmimport sim hangup
func hostHangUp(conn uint64)

//go:wasmimport sim answer
func hostAnswer(id uint64, p unsafe.Pointer, n uint32)

// The road between carriers: a failure is below zero.

//go:wasmimport sim publish
func hostPublish(carrier, origin string, last int64, p unsafe.Pointer, n uint32) int64

//go:wasmimport sim published
func hostPublished(origin string) int64

//go:wasmimport sim open
func hostOpen(how uint32, name string) int64

//go:wasmimport sim close
func hostClose(file int64)

//go:wasmimport sim read
func hostRead(file int64, at int64, p unsafe.Pointer, n uint32) int64

//go:wasmimport sim write
func hostWrite(file int64, at int64, p unsafe.Pointer, n uint32) int64

//go:wasmimport sim size
func hostSize(file int64) int64

//go:wasmimport sim syncing
func hostSyncing(file int64) (nanoseconds int64)

//go:wasmimport sim sync
func hostSync(file int64) int64

//go:wasmimport sim change
func hostChange(what uint32, name, other string) int64

//go:wasmimport sim list
func hostList(name string, p unsafe.Pointer, n uint32) int64

//go:wasmimport sim stat
func hostStat(name string) int64
