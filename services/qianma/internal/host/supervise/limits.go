package supervise

import (
	"fmt"
	"log/slog"
	"math"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"qianma/cluster/footprint"
	"qianma/services/qianma/internal/host/cgroup"
)

// confine has the kernel enforce a process's limits, if the supervisor has a cgroup. The other
// limits in this file need no cgroup, so they also hold in a container and in a terminal.
func (k *keeper) confine(c *child) {
	tree := k.s.cfg.Cgroup
	if tree == "" {
		return
	}
	if err := tree.Place(c.PID, k.spec.Name, cgroup.Limits{MemoryBytes: c.memoryLimit, CPUWeight: cpuWeight(k.spec.Nice)}); err != nil {
		k.logEvent(slog.LevelWarn, "runs without the limits of its cgroup: "+err.Error())
	}
}

// cpuWeight converts a niceness to a cgroup weight. Each step lowers the weight by a fifth, as it does for a thread.
func cpuWeight(nice int) int { return int(math.Round(100 * math.Pow(0.8, float64(nice)))) }

// With oomScorePerStep, the OOM killer counts an extra twentieth of the host's memory against a process for each step
// of niceness.
const oomScorePerStep, oomScoreMax = 50, 1000

// renicing serialises changes of niceness, because the kernel limits how often a session's niceness may be set.
var renicing sync.Mutex

// setPriority changes a new process's niceness by steps, as far as the kernel permits. Positive steps also make the OOM
// killer prefer the process.
func setPriority(pid, steps int) {
	if inherited, err := oomScore(pid); err == nil && steps > 0 {
		score := min(inherited+steps*oomScorePerStep, oomScoreMax)
		_ = os.WriteFile(oomScoreFile(pid), []byte(strconv.Itoa(score)), 0)
	}
	renicing.Lock()
	defer renicing.Unlock()
	footprint.GiveWay(pid, steps)
}

func oomScoreFile(pid int) string { return fmt.Sprintf("/proc/%d/oom_score_adj", pid) }

func oomScore(pid int) (int, error) {
	raw, err := os.ReadFile(oomScoreFile(pid))
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(strings.TrimSpace(string(raw)))
}

// anonymousBytes is a process's resident memory without mapped files, which the kernel can drop.
func anonymousBytes(pid int) (int64, error) {
	raw, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
	if err != nil {
		return 0, err
	}
	var size, resident, files int64
	_, err = fmt.Sscan(string(raw), &size, &resident, &files)
	return (resident - files) * int64(os.Getpagesize()), err
}

// enforceMemoryLimit kills a process that is above its limit, before the host runs out of memory.
func (k *keeper) enforceMemoryLimit() {
	k.mu.Lock()
	defer k.mu.Unlock()
	c := k.child
	if c == nil || c.memoryLimit == 0 || k.sample.rss <= c.memoryLimit {
		return
	}
	if used, err := anonymousBytes(c.PID); err == nil && used > c.memoryLimit {
		c.killedFor = fmt.Sprintf("killed for using %d MiB, above its memory limit of %d MiB: raise the setting memory of %s", used>>20, c.memoryLimit>>20, k.spec.Subsystem)
		_ = c.signal(syscall.SIGKILL) // the next tick tries again
	}
}

// HostMiB returns this host's RAM, or 0 if it is unknown.
func HostMiB() int {
	var info syscall.Sysinfo_t
	if syscall.Sysinfo(&info) != nil {
		return 0
	}
	return int(uint64(info.Totalram) * uint64(info.Unit) >> 20)
}
