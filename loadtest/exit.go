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
	return verdict{res.Code(), res.Profile + ": " + res.Why()}
}

type verdict struct {
	code int
	text string
}

func (v verdict) Error() string { return v.text }

// ExitCode returns the process's exit status.
func (v verdict) ExitCode() int { return v.code }

// misuse is a usage error that is detected only after the command line has been parsed.
type misuse struct{ error }

func (m misuse) Unwrap() error { return m.error }

// ExitCode returns the process's exit status.
func (misuse) ExitCode() int { return Usage }

// failure is an error that prevented a verdict.
type failure struct{ error }

func (f failure) Unwrap() error { return f.error }

// ExitCode returns the process's exit status.
func (failure) ExitCode() int { return CouldNotRun }

// ending is deferred by every command, and gives an exit code to any error that lacks one. It also
// turns a panic into a failure: otherwise Go would exit with status 2, which means a broken ledger.
func ending(w io.Writer, err *error) {
	if why := recover(); why != nil {
		*err = failure{crash.Say(w, why)}
		return
	}
	var coded interface{ ExitCode() int }
	var stranger *province.NoCarrier
	switch {
	case *err == nil || errors.As(*err, &coded):
	case errors.As(*err, &stranger):
		*err = misuse{*err}
	default:
		*err = failure{*err}
	}
}
