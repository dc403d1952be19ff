package reject

// Hidden selects how to handle rows that the sender may not have meant to send: rows that are hidden, filtered out, struck
// through, or on a hidden worksheet.
type Hidden string

const (
	HiddenReject Hidden = ""     // each is rejected, and the sender decides
	HiddenRead   Hidden = "read" // they are rows like the others
	HiddenSkip   Hidden = "skip" // each is omitted
)

// Reject returns the Reject for a hidden row, or nil if the row is to be read.
func (h Hidden) Reject(message string) *Reject {
	if h == HiddenRead || message == "" {
		return nil
	}
	why := Reject{Code: codeHidden, Message: message, Cause: Hold{Says: SaysHidden}, Omitted: h == HiddenSkip}
	why.Fix = "if such rows are meant, send the file with --hidden read; if they are not, with --hidden skip"
	if why.Omitted {
		why.Fix = "if such rows are meant, send the file with --hidden read"
	}
	return new(why)
}
