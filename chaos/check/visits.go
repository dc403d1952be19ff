package check

// Search runs the Visits check. met maps each person who scanned the case's poster to whether the scan was acknowledged.
func Search(met map[string]bool, found []string, failed error) Finding {
	f, listed := Finding{Name: Visits}, map[string]bool{}
	if failed != nil {
		f.found("%v", failed)
		return f
	}
	for _, who := range found {
		if _, there := met[who]; !there || listed[who] {
			f.found("%s is listed twice, or was not there", who)
		}
		listed[who] = true
	}
	for who, acknowledged := range met {
		if f.Looked++; acknowledged && !listed[who] {
			f.found("%s was there, and is not found", who)
		}
	}
	return f
}
