package api

import (
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/restriction/appeals"
	"qianma/display/internal/service/caseload"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/countyindex"
	"qianma/display/internal/store/listindex"
	"qianma/display/internal/task/tasks"
	"qianma/internal/domain/identity"
)

// Cache holds the caches and indexes that the parts keep beside the replica. It implements rules.Watcher, and passes each
// change on to them.
type Cache struct {
	changes  core.Changes
	codes    *code.Cache
	activity tasks.Activity
	appeals  caseload.Index[appeals.Appeal]
	help     caseload.Index[*tasks.Task]
	roster   roster.Index
	heads    listindex.Index
	counties countyindex.Index
	touched  core.Backlog[identity.Person] // for the exchange
	toTell   core.Backlog[identity.Person] // for the webhook
}

// NewCache returns a Cache with byte limits for answers and tokens. Zero selects 16 MiB and 64 MiB respectively.
func NewCache(answers, tokens int64) *Cache {
	c := &Cache{codes: code.NewCache(answers, tokens)}
	c.changes.Lists = &c.heads
	return c
}

// Touched implements rules.Watcher.
func (c *Cache) Touched(p displaypb.Person) {
	if p == (displaypb.Person{}) { // a rule set or a list: every answer may change
		c.appeals.Touch(p)
		c.help.Touch(p)
		c.changes.Shared.Add(1)
		c.codes.Clear()
		return
	}
	c.toTell.Add(identity.Person(p))
	c.touchExceptRoster(p)
	c.roster.Touch(identity.Person(p))
}

// FirstRow implements rules.RowWatcher.
func (c *Cache) FirstRow(row *displaypb.Proposed) {
	c.touchExceptRoster(row.Person)
	c.roster.AddFirstRow(row)
}

// DetailsStored implements rules.RowWatcher. The roster indexes no such details.
func (c *Cache) DetailsStored(p displaypb.Person) { c.touchExceptRoster(p) }

func (c *Cache) touchExceptRoster(p displaypb.Person) {
	c.changes.People.Add(1)
	c.codes.Drop(identity.Person(p))
	c.activity.Touch(p)
	c.appeals.Touch(p)
	c.help.Touch(p)
	c.touched.Add(identity.Person(p))
}

// Acted implements rules.Watcher.
func (c *Cache) Acted(about displaypb.ID, p displaypb.Person) { c.activity.Add(about, p) }

// Listed implements kinds.ListWatcher.
func (c *Cache) Listed(list displaypb.ID, opened *displaypb.ListOpened, at int64) {
	c.heads.Note(list, opened, at)
}

// Linked implements rules.DivisionWatcher.
func (c *Cache) Linked(p displaypb.Person, division string) { c.counties.Add(p, division) }

// Replaced implements rules.Watcher.
func (c *Cache) Replaced() {
	c.heads.Replaced()
	c.counties.Replaced()
	c.activity.Forget()
	c.appeals.Touch(displaypb.Person{})
	c.help.Touch(displaypb.Person{})
	c.touched.Lose()
	c.roster.Replaced()
	c.changes.People.Add(1)
	c.changes.Shared.Add(1)
	c.codes.Clear()
}
