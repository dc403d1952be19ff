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

// MethodAuditCopy takes an audit.Batch, and answers with an audit.Position.
const MethodAuditCopy = "audit.Copy"

// MethodLostLog is LostLog's.
const MethodLostLog = "member.lostlog"

// LostLog tells that a process has left the province without handing over its audit log.
type LostLog struct {
	Process string `json:"process"`
	Whole   bool   `json:"whole"` // nobody has a copy
}

// Tell reports whether the process that was told names the gap from now on.
func (l LostLog) Tell(ctx context.Context, c Calls, process string) (noted bool, err error) {
	raw, err := ask(ctx, c, process, MethodLostLog, l)
	return string(raw) == "true", err
}
