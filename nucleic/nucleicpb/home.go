package nucleicpb

// EveryShard is the Home of a fact that is stored in all shards.
const EveryShard = -1

// Home returns the shard that stores the fact; shardOf returns the shard of a tube or site. A restore into a
// different number of shards uses Home to move facts, and refuses a fact for which ok is false.
func (f *Fact) Home(shardOf func(name []byte) int) (shard int, ok bool) {
	switch f.Kind {
	case KindSiteOpened:
		return shardOf(f.SiteOpened.Site), true
	case KindAppointment:
		return 0, true
	case KindListed, KindCounted: // a Counted names no tube, but its tube's shard needs it to detect duplicates
		return EveryShard, true
	case KindLabReceived:
		if len(f.LabReceived.Box) > 0 {
			return EveryShard, true
		}
		return shardOf(f.Tube()), true
	case KindTubeOpened, KindRegistered, KindTubeSealed, KindBoxed, KindResulted, KindAmended, KindCorrected, KindProposed, KindDecided, KindFound, KindSampled, KindIdentified:
		return shardOf(f.Tube()), true
	}
	return 0, false
}
