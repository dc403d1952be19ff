package town

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/services/client"
)

// The values of a register's status column.
const (
	present       = "正常"
	died          = "死亡"
	movedAway     = "迁出"
	numberIsWrong = "号码有误"
)

// departure is a row of the town's register that the second version removes. No swab uses its ID number.
type departure struct {
	index    int
	document document
	name     string
	status   string
}

func (d departure) String() string { return fmt.Sprintf("departure %d (%s)", d.index, d.status) }

const peoplePerDeparture = 200

// departures invents at least one row for each status. A mistyped number is derived from a resident's number.
func (c *generator) departures(people []*person) (all []departure) {
	residents := filter(people, func(p *person) bool { return p.role == resident && p.enrolment == registered })
	statuses := []string{died, movedAway, numberIsWrong}
	for i := range len(statuses) + len(people)/peoplePerDeparture {
		born := time.Date(1930, 1, -i, 0, 0, 0, 0, time.UTC) // before every inhabitant
		d := departure{index: i, document: c.card(born), name: c.name(), status: statuses[i%len(statuses)]}
		if d.status == numberIsWrong && i < len(residents) {
			d.document, d.name = residents[i].document.mistyped(), residents[i].name
		}
		all = append(all, d)
	}
	return all
}

type edition bool

const firstEdition, secondEdition edition = false, true

// uploadRegister has a county upload its register.
func (r *Rehearsal) uploadRegister(ctx context.Context, county string, e edition) error {
	home := township(county, r.town.run)
	rows := [][]string{{"姓名", "身份证号", "联系电话", "区划代码", "监护人身份证号", "户籍状态"}}
	for _, p := range filter(r.town.people, func(p *person) bool { return slices.Contains(p.registers, home) }) {
		guardian := ""
		if p.guardian != nil {
			guardian = p.guardian.document.Number
		}
		rows = append(rows, []string{p.name, p.document.Number, p.phone, home, guardian, present})
	}
	answers := []string{"户籍状态:" + present + "=take"}
	var departed []departure
	if county == townCounty {
		departed = r.town.departed
	}
	for _, d := range departed {
		status := present
		if e == secondEdition {
			status, answers = d.status, append(answers, "户籍状态:"+d.status+"=remove")
		}
		rows = append(rows, []string{d.name, d.document.Number, "", home, "", status})
	}
	slices.Sort(answers)
	return r.uploadFile(ctx, upload{by: staff(access.Officer, county, 0), kind: "residents", rows: rows, answers: slices.Compact(answers)})
}

// checkWhoIsDue calls a round in the town and another in the migrants' village, and looks at who is due. The rounds
// open after all swabs so far, so everybody who lives in their area is due.
func (r *Rehearsal) checkWhoIsDue(ctx context.Context) error {
	free := filter(watchedPeople(r.town.tubes), func(p *person) bool { return !p.everRestricted && p.isFree() && p.tube.mistake == noMistake })
	departed := map[departure]string{}
	for _, d := range r.town.departed {
		var err error
		if departed[d], err = r.resolve(ctx, d.document, d.index); err != nil {
			return err
		}
	}
	due, err := r.dueIn(ctx, townCounty)
	if err != nil {
		return err
	}
	for d, pseudonym := range departed {
		r.tally.record(checkRounds, d, errorIf(due[pseudonym], "is due in the town's round"))
	}
	inTownRegister := func(p *person) bool { return slices.Contains(p.registers, township(townCounty, r.town.run)) }
	for _, p := range filter(free, inTownRegister) {
		r.tally.record(checkRounds, p, errorIf(!due[p.pseudonym], "is not due in the town's round"))
	}

	due, err = r.dueIn(ctx, commuterCounty)
	if refusal, ok := errors.AsType[*client.Error](err); ok && refusal.Code == "round_no_outbreak" {
		return nil // the outbreak is confined to the town
	} else if err != nil {
		return err
	}
	for _, p := range filter(free, func(p *person) bool { return p.role == migrant }) {
		if p.isOnlyInVillageRegister() { // both counties are in one prefecture, so a swab in the town is no move
			r.tally.record(checkRounds, p, errorIf(!due[p.pseudonym], "is due in no round"))
		} else {
			r.tally.record(checkRounds, p, errorIf(due[p.pseudonym], "is due in the round of their native village"))
		}
	}
	return nil
}

func errorIf(wrong bool, what string) error {
	if wrong {
		return errors.New(what)
	}
	return nil
}

// dueIn calls a round in a county's township, reads who is due, and ends the round.
func (r *Rehearsal) dueIn(ctx context.Context, county string) (due map[string]bool, err error) {
	officer, now := staff(access.Officer, county, 0), time.Now().UTC()
	title := fmt.Sprint("rehearsal ", r.town.run)
	err = r.decide(ctx, officer, "/v1/rounds", object{
		"title": title, "divisions": []string{township(county, r.town.run)}, "opens": now.Format(time.RFC3339Nano), "closes": now.Add(5 * time.Hour).Format(time.RFC3339),
	})
	if err != nil {
		return nil, err
	}
	var called struct {
		Rounds []struct{ Round, Title string }
	}
	if _, err := r.call(ctx, officer, displayRequest("/v1/rounds", nil), &called); err != nil {
		return nil, err
	}
	i := slices.IndexFunc(called.Rounds, func(round struct{ Round, Title string }) bool { return round.Title == title })
	if i < 0 {
		return nil, errors.New("an approved round is not listed")
	}
	path := "/v1/rounds/" + called.Rounds[i].Round
	defer func() { err = errors.Join(err, r.decide(ctx, officer, path+"/end", object{"reason": evidence})) }()
	for deadline := r.tally.deadline(checkRounds); ; clock.Wait(ctx, clock.Real, time.Second) {
		due, unknown, err := r.readDue(ctx, officer, path)
		if err != nil || unknown == 0 || time.Now().After(deadline) {
			return due, err
		}
	}
}

// readDue returns who is due in a round, and how many people's records the province could not read.
func (r *Rehearsal) readDue(ctx context.Context, officer access.Caller, round string) (due map[string]bool, unknown int, err error) {
	due = map[string]bool{}
	for after := ""; ; {
		var page struct {
			Counts map[string]struct{ Unknown int }
			People []struct{ Person string }
			Next   string
		}
		if _, err := r.call(ctx, officer, displayRequest(round+"/progress?names=true&after="+url.QueryEscape(after), nil), &page); err != nil {
			return nil, 0, err
		}
		for _, p := range page.People {
			due[p.Person] = true
		}
		for _, count := range page.Counts {
			unknown += count.Unknown
		}
		if after = page.Next; after == "" {
			return due, unknown, nil
		}
	}
}
