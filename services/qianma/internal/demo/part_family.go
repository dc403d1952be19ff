package demo

import (
	"context"

	"qianma/loadtest/population"
	"qianma/services/client"
)

// A family that shares one phone. They were born on the 28th, as nobody in a site's queue was.
var (
	wife        = relative("杨秀英", "19850328002", phone(7_000_000))
	husband     = relative("陈建国", "19830728001", phone(7_000_001)) // backlogPart restricts him
	grandmother = relative("吴桂兰", "19511128004", "")
)

func relative(name, birthAndSequence, phone string) *person {
	number := noCounty + birthAndSequence
	document := client.Document{Kind: "resident", Number: number + string(population.CheckDigit([]byte(number)))}
	return &person{document: document, name: name, phone: phone, township: townships[0][0]}
}

var familyPart = part{
	name:    "family",
	summary: "three on one phone; the grandmother never applied, and her test has expired",
	send:    sendFamily,
	promises: func(*week) []promise {
		return []promise{{grandmother, "green", "negative_expired"}}
	},
	links: func(*week) []link {
		l := phoneLink("one green, one red, and one without a valid test", "一人绿码，一人红码，一人核酸已过期", wife, husband, grandmother)
		l.title, l.showsFamily = "family", true
		return []link{l}
	},
}

func sendFamily(ctx context.Context, s *session) error {
	at, couple := s.sites[0], []*person{wife, husband}
	earlier, recent := &box{id: "DEMO-FAMILY-1", begun: s.at(1, poolsHour)}, &box{id: "DEMO-FAMILY-2", begun: s.at(lastDay, poolsHour)}
	earlier.add(at, 1, []*person{grandmother}, "negative")
	recent.add(at, poolSize, couple, "negative")
	if err := upload(ctx, s.as(at.booth()).Register, append(earlier.swabs, recent.swabs...)); err != nil {
		return err
	}
	if err := upload(ctx, s.as(at.laboratory()).Report, append(earlier.results, recent.results...)); err != nil {
		return err
	}
	return s.apply(ctx, couple)
}
