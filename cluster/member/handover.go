package member

import "context"

// MethodHandOver is HandOver's.
const MethodHandOver = "member.handover"

// HandOver has a process that is about to leave the province give its audit logs to another, now
// and once more when it stops.
type HandOver struct {
	To      string   `json:"to"`
	Staying []string `json:"staying"` // processes that copy their own logs again
}

// Ask returns when the other process has them.
func (h HandOver) Ask(ctx context.Context, c Calls, process string) error {
	_, err := ask(ctx, c, process, MethodHandOver, h)
	return err
}
