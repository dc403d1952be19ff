package officer

// Person is `qianma person`.
type Person struct {
	Export personExport `cmd:"" help:"Write a copy of what is held about a person, with their own pass or their guardian's."`
}
