package loadtest

import (
	"errors"
	"io"

	"qianma/loadtest/internal/crash"
	"qianma/loadtest/province"
	"qianma/loadtest/report"
)

// These exit codes of `qianma load` supplement the four verdicts of a run (package report). They follow sysexits.h,
// so that a usage error, an unreachable province or a fault of the generator cannot be mistaken for a verdict.
const (
	Usage       = 64
	CouldNotRun = crash.Code
)

const exitHelp = `Exit codes: 0 passed; 1 an objective was missed; 2 the ledger is broken (an acknowledged test
was lost, wrong or repeated, or facts were committed that nobody sent); 3 the run is invalid (the generator could
not keep up, or the run was interrupted or stopped); 64 the command line cannot be read; 70 the run could not be made, what came of it
could not be written down, or the generator itself failed. find-max: 2 as soon as any try broke the ledger; 1 when no rate held;
3 when none did because of the generator, or the search was interrupted. compare: 64 for results that cannot be compared.`

const examples = `Examples:

    qianma load booth --rate 2000 --duration 30s    # 2,000 tests a second, all read back
    qianma load find-max booth                      # the highest rate that passes`

// Help returns the extended text for --help.
func (*Command) Help() string { return exitHelp }

// Help returns the extended text for --help.
func (*RunCommand) Help() string { return examples + "\n\n" + profilesHelp() + "\n\n" + exitHelp }

// Help returns the extended text for --help.
func (*FindMaxCommand) Help() string { return profilesHelp() + "\n\n" + exitHelp }

// Outcome is nil for a run that held its objectives, else an error that
// carries the exit code.
func Outcome(res *report.Result) error {
	if res.Code() == report.Held {
		return nil
	}
	return verdictError{res.Code(), res.Profile + ": " + res.Why()}
}

type verdictError struct {
	code int
	text string
}

func (v verdictError) Error() string { return v.text }

// ExitCode returns the process's exit status.
func (v verdictError) ExitCode() int { return v.code }

// usageError is a usage error that is detected only after the command line has been parsed.
type usageError struct{ error }

func (m usageError) Unwrap() error { return m.error }

// ExitCode returns the process's exit status.
func (usageError) ExitCode() int { return Usage }

// runError is an error that prevented a verdict.
type runError struct{ error }

func (f runError) Unwrap() error { return f.error }

// ExitCode returns the process's exit status.
func (runError) ExitCode() int { return CouldNotRun }

// setExitCode is deferred by every command, and gives an exit code to any error that lacks one. It also
// turns a panic into a failure: otherwise Go would exit with status 2, which means a broken ledger.
func setExitCode(w io.Writer, err *error) {
	if why := recover(); why != nil {
		*err = runError{crash.Say(w, why)}
		return
	}
	var coded interface{ ExitCode() int }
	var stranger *province.NoCarrier
	switch {
	case *err == nil || errors.As(*err, &coded):
	case errors.As(*err, &stranger):
		*err = usageError{*err}
	default:
		*err = runError{*err}
	}
}
