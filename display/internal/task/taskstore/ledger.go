package taskstore

import (
	"cmp"
	"math"
)

// Account names the tubes of one division and state. It is stored and counted like a queue.
type Account struct{ Division, State string }

func (a Account) queue() Queue { return Queue{Division: a.Division, Kind: a.State, ledger: true} }

// Entry places a tube in an account.
type Entry struct {
	Account
	Since int64 // orders the account
}

// Balance sums up an account that is not empty.
type Balance struct {
	Entry         // of the oldest tube
	Oldest string // its name
	Tubes  int
	Old    int // tubes from before the time that was given to Balances
}

// Balances sums up the accounts of the wanted divisions. It also returns the number of unread tubes, which are in
// no account. All numbers are of one moment. It costs a seek for each account.
func (s *Store) Balances(wanted func(division string) bool, oldBefore int64) (all []Balance, unread int, err error) {
	err = s.use(func() error {
		unread = s.header.Unread
		for q, c := range s.queues {
			if !q.ledger || !wanted(q.Division) {
				continue
			}
			if err := cmp.Or(s.moveBoundary(q, &c.listed, math.MaxInt64), s.moveBoundary(q, &c.overdue, oldBefore)); err != nil {
				return err
			}
			if c.listed.tasks == 0 {
				continue
			}
			err := scan(s.db, q.prefix(), appendTime(q.prefix(), math.MaxInt64), func(key []byte) bool {
				oldest := Entry{Account{q.Division, q.Kind}, parsePosition(key).Due}
				all = append(all, Balance{Entry: oldest, Oldest: string(afterQueue(key)[positionSize:]), Tubes: c.listed.tasks, Old: c.overdue.tasks})
				return false
			})
			if err != nil {
				return err
			}
		}
		return nil
	})
	return all, unread, err
}
