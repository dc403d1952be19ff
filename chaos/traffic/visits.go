package traffic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"path"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/internal/api/placesapi"
	"qianma/internal/domain/synthetic"
	"qianma/services/client"
)

const (
	visitPace  = 100 * time.Millisecond // of each phone
	visitsEach = 10
	firstGuest = 1_000_000 // the case; the others follow
)

// Visitors scan the posters of two venues at both carriers. One visitor of the first venue later tests positive.
type Visitors struct {
	p            *Probes
	keys         *access.Keys
	http         *http.Client
	posters      []string
	acknowledged sync.Map // pseudonym -> whether a visit at the first venue was acknowledged
}

func (v *Visitors) clientAs(role access.Role, carrier string, persons ...string) *client.Client {
	urls := map[string][]string{}
	for _, p := range v.p.topo.Processes {
		if p.Carrier == carrier {
			urls[p.Subsystem] = append(urls[p.Subsystem], p.Base())
		}
	}
	pass, err := v.keys.Issue(v.p.topo.Province, access.Caller{Principal: "drill-" + role.String(), Roles: access.RolesOf(role), Persons: persons}, time.Now(), 0)
	return &client.Client{Endpoints: client.Endpoints{carrier: urls}, HTTP: v.http, Timeout: operationMax, Pass: func(context.Context, *client.Client) (string, error) { return pass, err }}
}

// try sends a request whose response does not matter.
func try(ctx context.Context, c *client.Client, r request) error {
	_, err := c.Try(ctx, r.Request())
	return err
}

// Visit has rate posters scanned a second until the probes stop. Each phone's access token is issued from secrets.
func (p *Probes) Visit(ctx context.Context, secrets string, rate int) (*Visitors, error) {
	if !p.topo.Runs(catalog.Places) {
		return nil, errors.New("the drill needs a province of qianma up --with places")
	}
	first := p.topo.Carriers[0]
	keys, err := access.OpenKeys(secrets, first)
	if err != nil {
		return nil, err
	}
	v := &Visitors{p: p, keys: keys, http: &http.Client{Transport: p.passes.Transport(&http.Transport{MaxIdleConnsPerHost: rate, IdleConnTimeout: time.Second})}}
	for i := range 2 {
		code, officer := fmt.Sprintf("DRILL-%d-%d", p.startedAt.Unix(), i), v.clientAs(access.Officer, first)
		venue := placesapi.Venue{Division: synthetic.County, Venue: code, Name: "演练（非真实场所）", Kind: "hotel", Until: p.startedAt.AddDate(0, 0, 2).Format(time.DateOnly)}
		addErr := try(ctx, officer, placesapi.AddVenues(placesapi.AddVenuesRequest{Rows: []placesapi.Venue{venue}}))
		got, listErr := placesapi.ListVenues(placesapi.ListVenuesParams{Q: code}).Try(ctx, officer)
		if err := errors.Join(addErr, listErr); err != nil || len(got.Venues) != 1 {
			return nil, errors.Join(errors.New("the drill's venue was not registered"), err)
		}
		v.posters = append(v.posters, got.Venues[0].Poster)
	}
	if !v.scan(first, p.person(firstGuest).String(), 0, 1) {
		return nil, errors.New("the drill's first visit was not taken")
	}
	p.wg.Go(func() { v.arrive(visitsEach * time.Second / time.Duration(rate)) })
	return v, nil
}

// arrive starts phones on a fixed schedule, so that a slow cluster does not reduce the offered load.
func (v *Visitors) arrive(apart time.Duration) {
	for n, began := 1, time.Now(); ; n++ {
		select {
		case <-v.p.ctx.Done():
			return
		case <-time.After(time.Until(began.Add(time.Duration(n) * apart))):
		}
		v.p.wg.Go(func() {
			carriers, who, venue := v.p.topo.Carriers, v.p.person(firstGuest+n).String(), min(n%3, 1)
			if taken := v.scan(carriers[n%len(carriers)], who, venue, visitsEach); venue == 0 {
				v.acknowledged.Store(who, taken)
			}
		})
	}
}

func (v *Visitors) scan(carrier, who string, venue, times int) (acknowledged bool) {
	ctx, phone, pace, agreed := v.p.ctx, v.clientAs(access.Citizen, carrier, who), time.Tick(visitPace), false
	for range times {
		agreed = agreed || try(ctx, phone, placesapi.SetConsent(placesapi.Consent{Person: who, Purpose: "venues", Agreed: true})) == nil
		if agreed && try(ctx, phone, placesapi.RecordVisit(placesapi.Visit{Person: who, Poster: v.posters[venue]})) == nil {
			acknowledged = true
		}
		<-pace
	}
	return acknowledged
}

// Search returns the visitors of the case's venue, and the people whom a contact search finds. It approves no list.
func (v *Visitors) Search(ctx context.Context) (met map[string]bool, found []string, err error) {
	if v == nil {
		return nil, nil, nil
	}
	defer v.http.CloseIdleConnections()
	ctx, cancel := context.WithTimeout(ctx, finalMax)
	defer cancel()
	met = map[string]bool{}
	for who, taken := range v.acknowledged.Range {
		met[who.(string)] = taken.(bool)
	}
	found, err = v.search(ctx)
	return met, found, err
}

func (v *Visitors) search(ctx context.Context) (found []string, err error) {
	last, sick, tube := v.p.topo.Carriers[len(v.p.topo.Carriers)-1], v.p.person(firstGuest), v.p.tube()
	officer := v.clientAs(access.Officer, last)
	var s placesapi.Search
	ask := func() (err error) {
		s, err = placesapi.RequestSearch(placesapi.RequestSearchRequest{Person: sick.String()}).Try(ctx, officer)
		return err
	}
	if err := ask(); !problem.Is(err, "case_unconfirmed") {
		return nil, fmt.Errorf("as in Mainz, a search without a positive: %v", err)
	}
	_, swabbed := v.clientAs(access.Booth, last).Do(ctx, registration(tube, "1", sick, time.Now()).Request())
	_, tested := v.clientAs(access.Lab, last).Do(ctx, result(tube, "positive", time.Now()).Request())
	if err := errors.Join(swabbed, tested); err != nil {
		return nil, err
	}
	for tick := time.Tick(pace); ask() != nil && ctx.Err() == nil; {
		<-tick
	}
	var got struct {
		List displayapi.ListOpening
		Rows []displayapi.ListRow
	}
	approveErr := try(ctx, v.clientAs(access.Approver, last), placesapi.ApproveSearch(s.Search, placesapi.ApproveSearchRequest{}))
	listErr := placesapi.DraftSearchList(s.Search, placesapi.DraftSearchListRequest{}).TryInto(ctx, officer, &got)
	if err := cmp.Or(approveErr, listErr); err != nil || len(got.Rows) == 0 {
		return nil, cmp.Or(err, errors.New("the search found nobody"))
	}
	for _, row := range got.Rows {
		found = append(found, row.Person)
	}
	return found, v.addStranger(ctx, officer, got.List, got.Rows[0])
}

// addStranger checks that the search's list accepts its own row, and rejects the same row for another person.
func (v *Visitors) addStranger(ctx context.Context, officer *client.Client, list displayapi.ListOpening, row displayapi.ListRow) error {
	opened, err := officer.Do(ctx, displayapi.OpenList(list).Request())
	if err != nil {
		return err
	}
	row.List = path.Base(opened.Header.Get("Location"))
	stranger := row
	stranger.Person = v.p.person(firstGuest - 1).String()
	got, err := displayapi.AddListRows(displayapi.AddListRowsRequest{Rows: []displayapi.ListRow{row, stranger}}).Do(ctx, officer)
	if err != nil || got.Accepted != 1 || got.Rejected != 1 {
		return fmt.Errorf("as in Henan, a row added to a search's list: %d of 2 taken, %v", got.Accepted, err)
	}
	_, err = displayapi.WithdrawList(row.List, displayapi.ListWithdrawal{Reason: drillReason}).Do(ctx, officer)
	return err
}
