package scanpace

import (
	"fmt"
	"sync"
	"time"
)

const (
	idlePercentMin = 20 // with less idle time, requests queue for a processor

	// An interval between two samples is evidence only within these bounds.
	intervalMin = 500 * time.Millisecond
	intervalMax = 30 * time.Second
)

// idleMeter tells from successive samples of /proc/stat whether the host is busy.
type idleMeter struct {
	mu          sync.Mutex
	at          time.Time
	idle, total int64 // clock ticks
	busy        bool
}

var hostIdle idleMeter

// isBusy takes a sample. Without a recent sample to compare with, it assumes a busy host, so a scan starts gently.
func (m *idleMeter) isBusy(stat string, now time.Time) bool {
	var user, nice, system, idle, iowait, irq, softirq, steal int64
	if _, err := fmt.Sscanf(stat, "cpu %d %d %d %d %d %d %d %d", &user, &nice, &system, &idle, &iowait, &irq, &softirq, &steal); err != nil {
		return false
	}
	idle += iowait
	total := user + nice + system + idle + irq + softirq + steal

	m.mu.Lock()
	defer m.mu.Unlock()
	if interval := now.Sub(m.at); interval >= intervalMin {
		m.busy = interval > intervalMax || 100*(idle-m.idle) < idlePercentMin*(total-m.total)
		m.at, m.idle, m.total = now, idle, total
	}
	return m.busy
}
