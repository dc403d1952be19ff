package booking

import "qianma/cluster/problem"

// The problems with which Decide rejects a command.
var (
	ErrUnlisted   = refusal("site_unlisted", "this carrier knows no published site of this id", "take an id from GET /v1/sites, or have an officer publish it with qianma upload sites")
	ErrSeats      = refusal("invalid_seats", "seats is not from 0 to 500", "send how many people may book a half hour; 0 for a site that takes no bookings")
	ErrWait       = refusal("invalid_minutes", "minutes is not from 0 to 600", "send how many minutes somebody waits who comes now")
	ErrSlotClosed = refusal("slot_closed", "the site offers no slot that begins then", "take a start from GET /v1/sites/{site}/slots: half hours of today and the next two days")
	ErrSlotFull   = refusal("slot_full", "the slot has no free seat", "take another slot, or come without a booking")
	ErrShareSold  = refusal("share_sold", "this carrier's seats of the slot are sold", "ask the other carrier")
	ErrPaused     = refusal("booking_paused", "this day cannot be booked: the province was restored or its clocks were wrong, and it does not know every seat that it had confirmed", "come without a booking, or take a later day")
	ErrBooked     = refusal("already_booked", "this person has a booking on that day", "move it, by naming it in replaces, or cancel it")
	ErrChanges    = refusal("too_many_changes", "this person has booked that day ten times", "take another day, or come without a booking")
	ErrUnknown    = refusal("booking_unknown", "this person has no such booking here", "look their bookings up; a provisional one may be at the other carrier alone")
	ErrEnded      = refusal("booking_ended", "that booking was moved or has ended; nothing was done", "look this person's bookings up, and change the one that they have now")
	ErrNotOpened  = refusal(problem.Unavailable, "this carrier sells no seats yet: it has not caught up with the other one", "ask the other carrier, or come without a booking")

	errMalformed = refusal(problem.Malformed, "this is no command of appointments", "check that all processes run versions that belong together")
)

var refusals = map[string]*problem.Problem{}

func refusal(code problem.Code, message, fix string) *problem.Problem {
	refusals[string(code)] = problem.New(code, message, fix)
	return refusals[string(code)]
}

// Explain returns the problem for a code, or nil if the code is not from this package.
func Explain(code string) *problem.Problem { return refusals[code] }
