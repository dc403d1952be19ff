package nucleicpb

// EveryShard is the Home of a fact that all shards are told.
const EveryShard = -1

// Home is the shard in which the fact lies, given that of a tube or site. A restore into another
// number of shards moves facts by it, and refuses those that are not ok.
func (f *Fact) Home(shardOf func(name []byte) int) (shard int, ok bool) {
	switch f.Kind {
	case KindSiteOpened:
		return shardOf(f.SiteOpened.Site), true
	case KindAppointment:
		return 0, true
	case KindListed, KindCounted: // a count names no tube, and the shard of its tube judges repeats by it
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
