package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/internal/api/displayapi"
	"qianma/internal/api/placesapi"
	"qianma/internal/places/daykeys"
	"qianma/services/client"
	"qianma/services/qianma/internal/province"
)

var tripsPart = part{
	name:    "trips",
	summary: "the parent was in Chengdu, which has a star, and in Kunming; no airline has reported",
	send:    sendTrips,
}

const guestTube = "DEMO-GUEST-1"

var visitsPart = part{
	name:    "visits",
	summary: "posters of an inn and a clinic; a guest of the inn waits for a result",
	send:    sendVisits,
	note:    noteVisits,
}

func (w *week) guest() *person { return w.sites[7].people[1] }

func (w *week) date(daysOn int) string {
	return daykeys.DayOf(w.end.AddDate(0, 0, daysOn).UnixMilli()).String()
}

// isOld reports whether the week's last visit would be refused by now.
func (w *week) isOld() bool { return time.Since(w.end) > 11*time.Hour }

func sendTrips(ctx context.Context, s *session) error {
	if len(s.base.Endpoints[province.Carriers[0]][catalog.Places]) == 0 {
		return errors.New("it runs without places: stop it first, with qianma down")
	}
	stays := s.parentStays()
	if s.isOld() {
		return nil
	}
	feeder := func(unit string) user {
		return s.as(access.Caller{Principal: "demo-feeder", Roles: access.RolesOf(access.Feeder), Unit: unit + invented})
	}
	if _, err := feeder("山城电信").write(ctx, placesapi.AddStays(placesapi.AddStaysRequest{Rows: stays})); err != nil {
		return err
	}
	_, err := feeder("山城铁路").write(ctx, placesapi.AddPassengers(placesapi.AddPassengersRequest{Rows: []placesapi.Passenger{
		{Document: s.parent.document, Day: s.date(-8), Means: "rail", Service: "G8631", From: "成都东", To: "贵阳北"},
		{Document: s.guest().document, Day: s.date(0), Means: "rail", Service: "G2883", From: "遵义", To: "贵阳北"},
	}}))
	return err
}

// parentStays returns the city that the parent was in, for each day that places still keeps.
func (w *week) parentStays() (stays []placesapi.Stay) {
	trips := map[int]string{8: "成都", 9: "成都", 11: "昆明"} // by days before the week's end
	for ago := range daykeys.Life {
		expired := daykeys.DayOf(time.Now().UnixMilli()) - daykeys.Life
		if day := w.date(-ago); day > expired.String() {
			stays = append(stays, placesapi.Stay{Document: w.parent.document, Day: day, City: cmp.Or(trips[ago], "贵阳"), Sim: "1500"})
		}
	}
	return stays
}

func (s *session) innPoster(ctx context.Context) (string, error) {
	got, err := placesapi.ListVenues(placesapi.ListVenuesParams{Q: "DEMO-INN"}).Try(ctx, s.as(officer).Client)
	if err != nil || len(got.Venues) == 0 {
		return "", err
	}
	return got.Venues[0].Poster, nil
}

func sendVisits(ctx context.Context, s *session) error {
	venues := []placesapi.Venue{
		{Division: "520111", Venue: "DEMO-INN", Name: "青禾客栈" + invented, Kind: "hotel", Until: s.date(365)},
		{Division: "520111", Venue: "DEMO-CLINIC", Name: "青禾诊所" + invented, Kind: "clinic", Until: s.date(365)},
	}
	if _, err := s.as(officer).write(ctx, placesapi.AddVenues(placesapi.AddVenuesRequest{Rows: venues})); err != nil {
		return err
	}
	if s.isOld() {
		return nil
	}
	if err := s.checkIn(ctx, s.guest()); err != nil {
		return err
	}
	at := s.sites[7]
	return upload(ctx, s.asAt(at, at.booth()).Register, []client.Registration{{Tube: guestTube, Pool: 1, Site: at.id, SampledAt: s.end, Document: s.guest().document, Operator: nurse}})
}

// checkIn records a person's consent and visit to the inn, unless the export of their data already has a visit.
func (s *session) checkIn(ctx context.Context, p *person) error {
	poster, posterErr := s.innPoster(ctx)
	who, err := s.pseudonym(ctx, p)
	if err = cmp.Or(posterErr, err); err != nil {
		return err
	}
	phone := s.as(access.Caller{Principal: "demo-guest", Roles: access.RolesOf(access.Citizen), Persons: []string{who}})
	export, err := displayapi.ExportPerson(displayapi.ExportPersonRequest{Person: who}).Do(ctx, phone.Client)
	if err != nil || export.Documents[0].Places.Visits > 0 {
		return err
	}
	if _, err = phone.write(ctx, placesapi.SetConsent(placesapi.Consent{Person: who, Purpose: "venues", Agreed: true})); err != nil {
		return err
	}
	_, err = phone.write(ctx, placesapi.RecordVisit(placesapi.Visit{Person: who, Poster: poster}))
	return err
}

// innPosterLink returns the URL that opens the inn's poster on the parent's phone, or "" if the poster has expired.
func (s *session) innPosterLink(ctx context.Context) (string, error) {
	poster, err := s.innPoster(ctx)
	if poster == "" {
		return "", err
	}
	return s.base.Endpoints[province.Carriers[0]][catalog.Display][0] + "/#poster=" + poster, nil
}

func noteVisits(ctx context.Context, s *session) (string, error) {
	poster, err := s.innPosterLink(ctx)
	if poster == "" {
		return "", err
	}
	return fmt.Sprintf("To become a contact, answer Yes on the green phone, and open the inn's poster there:\n  %s\n"+
		"Then have the lab report %s positive, and the office search near ID %s.\n\n", poster, guestTube, s.guest().document.Number), nil
}
