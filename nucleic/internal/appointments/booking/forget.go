package booking

import (
	"bytes"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	pb "qianma/nucleic/internal/appointments/bookingpb"
)

// Dated implements retention.Forgetter. A move is kept at least as long as the booking that it replaced,
// because deleting the move first would revive that booking.
func Dated(raw []byte) (class retention.Class, at int64) {
	f := pb.Decode(raw)
	if q, ok := f.(*pb.Queue); ok {
		return retention.Brief, DayOf(q.At).Start()
	}
	class = machine.Forever
	for _, ref := range refsOf(f) {
		class, at = retention.Brief, max(at, dayIn(ref.ID).Start())
	}
	return class, at
}

// Stays reports whether a Known fact survives a sweep. Preservation orders do not apply, because preserved
// bookings would become a history of a person's movements.
func Stays(t *retention.Terms, raw []byte) bool {
	f := pb.Decode(raw)
	erased := t.ErasedUntil(pb.PersonOf(f))
	return !t.Horizons.Passed(Dated(raw)) && (erased == 0 || timeOf(f) > erased)
}

// Forget undoes the fold of a fact that does not stay.
func Forget(tx machine.Tx, raw []byte) {
	f := pb.Decode(raw)
	if q, ok := f.(*pb.Queue); ok {
		if current, _ := tx.Get(queueKey(q.Site, q.At)); bytes.Equal(current, raw) {
			tx.Delete(queueKey(q.Site, q.At))
		}
	}
	for _, ref := range refsOf(f) {
		updateFacts(tx, ref, raw, false)
	}
}
