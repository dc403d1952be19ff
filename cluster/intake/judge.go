package intake

import (
	"context"
	"errors"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/web"
)

// Judge is a dry run: it returns the outcomes that rows would have if they were committed now, in
// order, and changes nothing. at is the time of validation, in Unix nanoseconds. rules makes the
// subsystem's machine, and view opens a shard.
func Judge(ctx context.Context, rows []Row, at int64, rules func() machine.Machine, view func(ctx context.Context, shard int) (machine.View, error)) ([]web.Outcome, error) {
	outcomes := make([]web.Outcome, len(rows))
	byShard := map[int][]int{}
	for i := range rows {
		if outcomes[i].Problem = rows[i].Problem; rows[i].Problem == nil {
			byShard[rows[i].Shard] = append(byShard[rows[i].Shard], i)
		}
	}
	for shard, places := range byShard {
		v, err := view(ctx, shard)
		if err != nil {
			return nil, err
		}
		tx, m := &scratch{under: v, own: map[string][]byte{}}, rules()
		for _, i := range places {
			var row machine.Row
			if row, err = tx.judge(m, at, rows[i].Command); err != nil {
				break
			}
			row = rows[i].withDoubt(row)
			outcomes[i] = web.Outcome{Status: row.Status, Code: row.Code}
		}
		if err := errors.Join(err, v.Close()); err != nil {
			return nil, err
		}
	}
	return outcomes, nil
}

// scratch is a transaction that is never committed.
type scratch struct {
	under machine.Reader
	own   map[string][]byte // nil: deleted
}

func (s *scratch) judge(m machine.Machine, at int64, command []byte) (machine.Row, error) {
	d := m.Decide(s, at, command)
	if d.Status == machine.Accepted || d.Status == machine.Conflicts {
		if err := m.Fold(s, d.Fact); err != nil {
			return machine.Row{}, err
		}
	}
	return machine.Row{Status: d.Status, Code: d.Code}, nil
}

// Get implements machine.Reader.
func (s *scratch) Get(key []byte) ([]byte, bool) {
	if value, ok := s.own[string(key)]; ok {
		return value, value != nil
	}
	return s.under.Get(key)
}

// Set implements machine.Tx.
func (s *scratch) Set(key, value []byte) { s.own[string(key)] = append([]byte{}, value...) }

// Delete implements machine.Tx.
func (s *scratch) Delete(key []byte) { s.own[string(key)] = nil }

// Scan implements machine.Reader.
func (s *scratch) Scan(start, end []byte, fn func(key, value []byte) bool) {
	var own []string
	for key := range s.own {
		if key >= string(start) && (end == nil || key < string(end)) {
			own = append(own, key)
		}
	}
	slices.Sort(own)
	// before yields the scratch writes up to and including a key of the store.
	before := func(key []byte) (goOn, covered bool) {
		for len(own) > 0 && (key == nil || own[0] <= string(key)) {
			next := own[0]
			own = own[1:]
			if value := s.own[next]; value != nil && !fn([]byte(next), value) {
				return false, false
			}
			covered = key != nil && next == string(key)
		}
		return true, covered
	}
	goOn := true
	s.under.Scan(start, end, func(key, value []byte) bool {
		var covered bool
		if goOn, covered = before(key); goOn && !covered {
			goOn = fn(key, value)
		}
		return goOn
	})
	if goOn {
		before(nil)
	}
}
