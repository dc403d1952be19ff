package node

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"
)

// reserved is a disk of which most is neither used nor free to use.
type reserved struct{ vfs.FS }

func (reserved) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{TotalBytes: 252, UsedBytes: 66, AvailBytes: 24}, nil
}

func TestReservedBlocksDoNotMakeADiskFull(t *testing.T) {
	registry := prometheus.NewRegistry()
	registry.MustRegister(diskCollector{fs: reserved{}})
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]float64{}
	for _, f := range families {
		got[f.GetName()] = f.GetMetric()[0].GetGauge().GetValue()
	}
	if got["qianma_disk_free_bytes"] != 24 || got["qianma_disk_size_bytes"] != 90 {
		t.Errorf("got %v, want 24 of 90 bytes free", got)
	}
}
