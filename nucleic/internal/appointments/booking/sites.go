package booking

import (
	"qianma/cluster/machine"
	pb "qianma/nucleic/internal/appointments/bookingpb"
)

func siteKey(site string) []byte { return key(tableSite, []byte(site)) }

func queueKey(site string, at int64) []byte { return key(tableQueue, bytes16(DayOf(at)), []byte(site)) }

func readOne[F pb.Body](r machine.Reader, key []byte) F {
	raw, _ := r.Get(key)
	f, _ := pb.Decode(raw).(F)
	return f
}

func readAll[F pb.Body](r machine.Reader, prefix []byte) (all []F) {
	scan(r, prefix, nil, func(_, raw []byte) bool {
		if f, ok := pb.Decode(raw).(F); ok {
			all = append(all, f)
		}
		return true
	})
	return all
}

// Site returns the published site with the given id, or nil.
func Site(r machine.Reader, site string) *pb.Site { return readOne[*pb.Site](r, siteKey(site)) }

// Sites returns all published sites, ordered by id.
func Sites(r machine.Reader) []*pb.Site { return readAll[*pb.Site](r, key(tableSite)) }

// Queue returns a site's last report of today, or nil.
func Queue(r machine.Reader, site string, now int64) *pb.Queue {
	return readOne[*pb.Queue](r, queueKey(site, now))
}

// Queues lists the last report of today of each site.
func Queues(r machine.Reader, now int64) []*pb.Queue { return readAll[*pb.Queue](r, queueKey("", now)) }
