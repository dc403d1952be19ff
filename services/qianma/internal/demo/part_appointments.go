package demo

import (
	"context"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/api/nucleicapi"
	"qianma/internal/domain/geo"
)

var appointmentsPart = part{
	name:    "appointments",
	summary: "the sites have hours, seats and queues; a family has booked",
	send:    func(ctx context.Context, s *session) error { return s.sendAppointments(ctx) },
}

// listings are in the order of townships. The third is the site of the booth's link, and never closes.
var listings = []struct {
	lat, lon float64
	hours    string
}{
	{26.612, 106.718, "8：30-11：30 14：00-17：00"}, {26.590, 106.719, "周一至周五 9:00-20:00；周末 9:00-18:00"},
	{26.568, 106.724, "24小时"}, {26.566, 106.687, "7:00-22:00"},
	{26.437, 106.674, "上午8点-12点，下午2点-6点"}, {26.420, 106.668, "17:00-21:00"},
	{26.650, 106.615, "24小时"}, {26.638, 106.630, "9:00-17:00（周日休息）"},
}

func (s *session) sendAppointments(ctx context.Context) error {
	var rows []nucleicapi.Listing
	for i, at := range s.sites {
		l := listings[i]
		rows = append(rows, nucleicapi.Listing{Site: at.id, Name: at.name, Division: at.township, Address: townships[i][1] + "社区广场" + invented,
			Hours: l.hours, Seats: 20, Position: &geo.Position{Lat: l.lat, Lon: l.lon, Datum: geo.GCJ02}})
	}
	if _, err := s.as(officer).write(ctx, nucleicapi.PublishSites(nucleicapi.PublishSitesRequest{Rows: rows})); err != nil {
		return err
	}
	for i, at := range s.sites[:4] {
		if _, err := s.as(at.booth()).write(ctx, nucleicapi.ReportQueue(at.id, nucleicapi.Waiting{Minutes: []int{55, 30, 10, 5}[i]})); err != nil {
			return err
		}
	}
	start := s.slot(time.Now())
	return each(ctx, s.sites[7].people[:3], func(ctx context.Context, p *person) error {
		_, err := nucleicapi.Book(nucleicapi.BookingRequest{Document: p.document, Site: s.sites[2].id, Start: timestamp(start)}).Do(ctx, s.as(anyPhone).Client)
		if problem.Is(err, "already_booked") {
			return nil
		}
		return err
	})
}

// slot returns the time of the family's booking. A repeated run keeps the first run's slot, because a new slot could
// fall on another day. Once that slot may be over, slot uses the current time.
func (w *week) slot(now time.Time) time.Time {
	if now.Sub(w.end) < 30*time.Minute {
		now = w.end
	}
	return now.Add(35 * time.Minute).Truncate(30 * time.Minute)
}
