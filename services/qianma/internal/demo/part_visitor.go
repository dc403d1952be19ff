package demo

import (
	"context"
	"fmt"
	"time"

	"qianma/cluster/access"
	"qianma/internal/api/displayapi"
	"qianma/loadtest/population"
	"qianma/services/client"
)

// visitor returns a person from another province. The county code 129900 does not exist.
func visitor(n int) *person {
	number := fmt.Sprintf("12990019900128%03d", n)
	return &person{document: client.Document{Kind: "resident", Number: number + string(population.CheckDigit([]byte(number)))}}
}

var (
	fromGuangdong     = visitor(1)
	provincialOfficer = caller("demo-provincial-officer", access.Officer, guizhou)
)

var visitorPart = part{
	name:    "visitor",
	summary: "a test of Guangdong, entered from its report; ID " + fromGuangdong.document.Number,
	send: func(ctx context.Context, s *session) error {
		if time.Since(s.end) > 13*24*time.Hour { // the week is too old for an entry
			return nil
		}
		return s.decide(ctx, provincialOfficer, approver, displayapi.EnterTest(displayapi.EnterTestRequest{
			Document: fromGuangdong.document, Province: "440000", Outcome: "negative", Pool: 1, Approver: approver.Principal,
			SampledAt: timestamp(s.at(lastDay, 0)), ReportedAt: timestamp(s.at(lastDay, 6)), Evidence: "广州某医院，报告 17" + invented,
		}))
	},
}
