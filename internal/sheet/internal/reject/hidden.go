package reject

// Hidden says what becomes of rows that the sender of a file may not have meant: those
// that are hidden, filtered out or struck through, and those of a hidden worksheet.
type Hidden string

const (
	HiddenReject Hidden = ""     // each is rejected, and the sender decides
	HiddenRead   Hidden = "read" // they are rows like the others
	HiddenSkip   Hidden = "skip" // each is omitted
)

// Reject is what becomes of a row that nobody saw; nil: it is read.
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
