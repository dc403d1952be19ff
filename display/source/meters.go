package source

import "github.com/prometheus/client_golang/prometheus"

// meters are the package's Prometheus counters.
type meters struct {
	answers [LastKnown + 1]prometheus.Counter
	batches prometheus.Counter
	persons prometheus.Counter
	hedges  prometheus.Counter
}

func newMeters(reg prometheus.Registerer) *meters {
	counter := func(name, help string) prometheus.Counter {
		return prometheus.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	}
	answers := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "qianma_display_answers_total", Help: "Codes answered, by where their data came from.",
	}, []string{"source"})
	m := &meters{
		batches: counter("qianma_display_lookups_total", "Calls made for batches of persons."),
		persons: counter("qianma_display_lookup_persons_total", "Persons asked about in them."),
		hedges:  counter("qianma_display_lookup_hedges_total", "Times a second store was asked because the first was slow."),
	}
	for k := range m.answers {
		m.answers[k] = answers.WithLabelValues(Kind(k).String())
	}
	if reg != nil {
		reg.MustRegister(answers, m.batches, m.persons, m.hedges)
	}
	return m
}
