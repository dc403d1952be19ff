package node

import (
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"
)

var (
	freeDesc = prometheus.NewDesc("qianma_disk_free_bytes", "Bytes that are free on the disk of this process's data.", nil, nil)
	sizeDesc = prometheus.NewDesc("qianma_disk_size_bytes", "Bytes that are used or free on that disk. Reserved blocks do not count, as in the Use% of df.", nil, nil)
)

// diskCollector exports the free space of the disk that a process writes to.
type diskCollector struct {
	fs  vfs.FS
	dir string
}

// Describe implements prometheus.Collector.
func (diskCollector) Describe(ch chan<- *prometheus.Desc) { ch <- freeDesc; ch <- sizeDesc }

// Collect implements prometheus.Collector. It exports nothing if the disk's usage is unavailable.
func (r diskCollector) Collect(ch chan<- prometheus.Metric) {
	if use, err := r.fs.GetDiskUsage(r.dir); err == nil {
		ch <- prometheus.MustNewConstMetric(freeDesc, prometheus.GaugeValue, float64(use.AvailBytes))
		ch <- prometheus.MustNewConstMetric(sizeDesc, prometheus.GaugeValue, float64(use.UsedBytes+use.AvailBytes))
	}
}
