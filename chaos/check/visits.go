package check

// Search runs the Visits check. visitors maps each person who scanned the case's poster to whether the scan was
// acknowledged. found is the result of the contact search, and failed its error.
func Search(visitors map[string]bool, found []string, failed error) Finding {
	f, listed := Finding{Name: Visits}, map[string]bool{}
	if failed != nil {
		f.addViolation("%v", failed)
		return f
	}
	for _, who := range found {
		if _, visited := visitors[who]; !visited || listed[who] {
			f.addViolation("%s is listed twice, or was not there", who)
		}
		listed[who] = true
	}
	for who, acknowledged := range visitors {
		if f.Looked++; acknowledged && !listed[who] {
			f.addViolation("%s was there, and is not found", who)
		}
	}
	return f
}
