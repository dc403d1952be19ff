package export

import (
	"context"
	"reflect"

	"qianma/cluster/access"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/privacy/datapolicy"
	"qianma/display/internal/service/disclosure"
	"qianma/internal/domain/identity"
)

// HeldElsewhere returns a function that reports whether display, nucleic or vaccine has records of a person. It
// builds those parts of an export, so that anybody whose export has records can also be erased.
func HeldElsewhere(o *office.Office, bookings AskBookings) datapolicy.Elsewhere {
	h := &handler{Office: o, bookings: bookings}
	return func(ctx context.Context, p identity.Person) (found, sure bool) {
		g := &builder{h: h, snap: h.Open(ctx), tx: h.Begin(ctx), response: disclosure.To(new(access.Visit)), out: new(Copy)}
		defer g.snap.Close()
		d := g.open(p, true)
		d.erased = max(d.erased, h.Erased(d.id))
		d.addDisplayRecords()
		d.addTests(ctx)
		d.addBookings(ctx)
		d.addTasks()
		return d.hasRecords(), g.tx.Close() == nil && len(g.out.Missing) == 0
	}
}

// hasRecords reports whether any slice in d is non-empty. It uses reflection, so new fields are covered
// automatically.
func (d *Document) hasRecords() bool {
	for _, field := range reflect.ValueOf(d).Elem().Fields() {
		if field.Kind() == reflect.Slice && field.Len() > 0 {
			return true
		}
	}
	return false
}
