package codepath

import (
	"time"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/signedin"
	"qianma/display/internal/jobs"
	"qianma/display/internal/outbreak/rounds"
	"qianma/display/internal/person/sessions"
	"qianma/display/internal/service/residence"
)

// UseSessions makes openings look for a session in table before they read the store. It returns the job that fills table.
// The caller must drop a person from table whenever a fact about them is applied. Call it before the first request.
func (p *Path) UseSessions(table *signedin.Table, awaitFolds func()) jobs.Job {
	p.Devices.Table = table
	filler := &signedin.Filler{
		Table: table, Core: p.Core, AwaitFolds: awaitFolds, Sessions: sessions.Unconditional,
		Resident: func(r machine.Reader, person displaypb.Person) signedin.Resident {
			return signedin.Resident{
				HasApplied:  code.HasApplied(r, person),
				Home:        residence.ByApplications(p.Core, r, person),
				HasNoExcuse: !rounds.HasAnyExcuse(r, person),
			}
		},
	}
	alwaysReady := make(chan struct{})
	close(alwaysReady)
	return jobs.Job{
		Name: "read-sessions", Every: time.Second, Hurry: alwaysReady, Share: 0.05, Urgent: true,
		Begin: func() jobs.Step { return filler.Step },
	}
}
