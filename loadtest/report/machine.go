package report

import (
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"
)

// ThisMachine describes the local machine. The fsync time is measured in dir.
func ThisMachine(dir string) Machine {
	m := Machine{Cores: runtime.NumCPU(), Go: runtime.Version(), OS: runtime.GOOS + "/" + runtime.GOARCH, FsyncUS: measureFsync(dir)}
	m.CPU = fieldValue(read("/proc/cpuinfo"), "model name")
	m.Kernel = strings.TrimSpace(read("/proc/sys/kernel/osrelease"))
	kib, _ := strconv.ParseInt(strings.TrimSuffix(fieldValue(read("/proc/meminfo"), "MemTotal"), " kB"), 10, 64)
	m.MemoryMiB = kib / 1024
	load, _, _ := strings.Cut(read("/proc/loadavg"), " ")
	m.Load1, _ = strconv.ParseFloat(load, 64)
	return m
}

func read(path string) string {
	raw, _ := os.ReadFile(path)
	return string(raw)
}

// fieldValue is the value of the first "name : value" line.
func fieldValue(text, name string) string {
	for line := range strings.Lines(text) {
		if key, value, ok := strings.Cut(line, ":"); ok && strings.TrimSpace(key) == name {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

// measureFsync returns the median time of a small durable write in µs, or 0 if dir is not writable.
func measureFsync(dir string) float64 {
	f, err := os.CreateTemp(dir, ".fsync-*")
	if err != nil {
		return 0
	}
	defer os.Remove(filepath.Clean(f.Name()))
	defer f.Close()
	page := make([]byte, 4096)
	var took []time.Duration
	for range 64 {
		start := time.Now()
		if _, err := f.Write(page); err != nil {
			return 0
		}
		if err := f.Sync(); err != nil {
			return 0
		}
		took = append(took, time.Since(start))
	}
	slices.Sort(took)
	return float64(took[len(took)/2].Nanoseconds()) / 1000
}

// version is stamped by the build.
var version string

// Build names the build that a report measured. Reports of the first release have no version.
func Build(version, commit string) string {
	if version == "" {
		return "commit " + commit
	}
	return "version " + version + ", commit " + commit
}

// Commit is the version this binary was built from, as the build or else the
// toolchain stamped it.
func Commit() string {
	if version != "" {
		return version
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown"
	}
	rev, dirty := "unknown", ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			rev = s.Value[:min(12, len(s.Value))]
		case s.Key == "vcs.modified" && s.Value == "true":
			dirty = "+changes"
		}
	}
	return rev + dirty
}
