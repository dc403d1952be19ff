package vaccinepb

// Home returns the person whose shard holds the fact. A restore into a different number of shards uses it to
// move facts, and rejects any fact for which ok is false.
func (f *Fact) Home() (p Person, ok bool) {
	return f.PersonOf(), f.Given() != nil || f.Correction() != nil
}
