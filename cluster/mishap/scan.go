package mishap

// InScan is called by background scans, and normally returns at once. Under a ScanPanic order it panics on the scan's
// goroutine. Under a ScanLoop order it spins, ignoring the scan's context, until the order ends.
func InScan() {
	for k := armed.Load(); k != nil; k = armed.Load() {
		switch f := k.active.Load(); {
		case f != nil && f.scanPanic:
			panic("a drill ordered a panic in a scan")
		case f == nil || !f.scanLoop:
			return
		}
	}
}
