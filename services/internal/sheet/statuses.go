package sheet

import (
	"fmt"

	"qianma/services/internal/sheet/internal/celltext"
	"qianma/services/internal/sheet/internal/hints"
	"qianma/services/internal/sheet/internal/record"
	"qianma/services/internal/sheet/internal/reject"
)

// holdUnansweredStatus rejects a register's row that has a value in a status column about which the sender has said
// nothing. Only the clerk knows which values mean that somebody has died or left.
func (f *File) holdUnansweredStatus(row *record.Row) {
	if row.Reject != nil || f.meaning.Kind.Name != Residents.Name {
		return
	}
	for _, other := range row.Others {
		if cell := celltext.Clean(other.Cell); cell == "" || celltext.IsNothing(cell) || !f.isUnansweredStatus(other.Name) {
			continue
		}
		header := celltext.Clip(other.Name)
		row.RejectWith(&reject.Reject{
			Code: reject.CodeUnconfirmed, Subject: header,
			Message: fmt.Sprintf("the column %q may say who has died or left, and nobody has confirmed what its values mean", header),
			Fix: fmt.Sprintf("see them with --check; then upload the file with --confirm --answer %q, or =remove for somebody who has died or left; if the column says nothing about that, add --ignore %q",
				header+":VALUE=take", header),
		})
		return
	}
}

// isUnansweredStatus reports whether a header is that of a status, and neither the profile nor an option gives it a role.
func (f *File) isUnansweredStatus(header string) bool {
	unanswered, known := f.unansweredStatuses[header]
	if known {
		return unanswered
	}
	inProfile := false
	if p := f.options.Profile; p != nil {
		_, inProfile = p.Columns[header]
	}
	unanswered = !inProfile && !f.meaning.IsSilenced(header) && hints.IsRegisterStatus(header)
	if f.unansweredStatuses == nil || len(f.unansweredStatuses) >= maxKnownHeaders {
		f.unansweredStatuses = map[string]bool{}
	}
	f.unansweredStatuses[header] = unanswered
	return unanswered
}

// maxKnownHeaders bounds File.unansweredStatuses, because each row of JSON can bring new names.
const maxKnownHeaders = 1000
