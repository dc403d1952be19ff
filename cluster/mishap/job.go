package mishap

import (
	"maps"
	"slices"
	"sync/atomic"

	"qianma/cluster/catalog"
)

// Job is a repeated piece of work, such as folding a fact. An Omit order makes a process silently skip every Nth
// piece, as a bug might, to test that a drill's checks notice. The names are stable.
type Job string

// The jobs.
const (
	FoldFact     Job = "fold-fact"
	JudgeFact    Job = "judge-fact"
	PublishFacts Job = "publish-facts"

	ShowRestriction Job = "show-restriction" // display declares it in the catalogue
)

// Jobs describes the effect of skipping each job.
var Jobs = withSubsystems(map[Job]string{
	FoldFact:     "a middle store takes a fact in, its mark moves on, and what it shows lacks the fact",
	JudgeFact:    "a leader calls a new fact a duplicate, and nobody holds it",
	PublishFacts: "facts are noted as published, the broker has not been given them",
})

// withSubsystems adds the jobs that subsystems declare in the catalogue.
func withSubsystems(jobs map[Job]string) map[Job]string {
	for _, s := range catalog.All {
		for name, effect := range s.Omissions {
			jobs[Job(name)] = effect
		}
	}
	return jobs
}

// JobNames returns all jobs, sorted by name.
func JobNames() []Job { return slices.Sorted(maps.Keys(Jobs)) }

// omission counts the pieces of a job, so that every Nth can be skipped.
type omission struct {
	every uint64
	seen  atomic.Uint64
}

// Omitted reports whether the caller must skip this piece of the job. Without an active Order it costs one atomic load.
func (j Job) Omitted() bool {
	k := armed.Load()
	return k != nil && k.omits(j)
}

func (k *Kit) omits(j Job) bool {
	f := k.active.Load()
	if f == nil {
		return false
	}
	o := f.jobs[j]
	return o != nil && o.seen.Add(1)%o.every == 0
}
