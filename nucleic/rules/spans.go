package rules

import (
	"bytes"
	"slices"

	"qianma/nucleic/nucleicpb"
)

// Colours depend on the uses that a middle store computes (middle-store/fold/tubes.go), so nucleic must compute a
// fact's effects from the same uses. chaos/internal/modeltest/labels_test.go compares the two.

// spans returns, in ascending order, the rounded swab times from which uses are computed. It includes the time
// swab unless that is 0, and treats the hidden spans as void.
func (l *history) spans(swab int64, hidden []int64) []int64 {
	at := slices.DeleteFunc(appendSpans(appendSpans(nil, l.swabs), l.revised), func(span int64) bool { return slices.Contains(hidden, span) })
	if swab != 0 {
		at = append(at, nucleicpb.SpanOf(swab))
	}
	slices.Sort(at)
	all := appendSpans(slices.Clone(at), l.voidSwabs)
	slices.Sort(all)
	return nucleicpb.DropWrongScans(slices.Compact(all), func(span int64) bool {
		_, live := slices.BinarySearch(at, span)
		return live
	}, l.reported)
}

// times is the release 0.2 version of spans: the exact times of the swabs that are not void.
func (l *history) times(swab int64) (at []int64) {
	for i := range l.swabs {
		at = append(at, l.swabs[i].SampledAt)
	}
	if swab != 0 {
		at = append(at, swab)
	}
	slices.Sort(at)
	return at
}

// hiddenSpans lists the spans that a void swab shares with other swabs. A middle store knows of such a swab only when it
// answers for its person, or if a fact recalled it. No fact did so before the upgrade, or across a partition.
func (l *history) hiddenSpans() (hidden []int64) {
	swabs, named := slices.Concat(l.swabs, l.revised), l.named()
	for _, void := range l.voidSwabs {
		span, shared, known := nucleicpb.SpanOf(void.SampledAt), false, false
		for i := range swabs {
			if s := &swabs[i]; nucleicpb.SpanOf(s.SampledAt) == span {
				shared, known = true, known || bytes.Equal(s.Person, void.Person) || named[idOf(s)]
			}
		}
		if shared && !known {
			hidden = append(hidden, span)
		}
	}
	return hidden
}

// usesBySwab returns a function that gives the uses as a middle store computes them for one swab's person.
func (l *history) usesBySwab() func(sampledAt int64) []nucleicpb.Use {
	hidden := l.hiddenSpans()
	if len(hidden) == 0 {
		return func(int64) []nucleicpb.Use { return l.uses }
	}
	at := l.spans(0, hidden)
	common := l.usesWith(at)
	return func(sampledAt int64) []nucleicpb.Use {
		i, held := slices.BinarySearch(at, nucleicpb.SpanOf(sampledAt))
		if held {
			return common
		}
		return l.usesWith(slices.Insert(slices.Clone(at), i, nucleicpb.SpanOf(sampledAt)))
	}
}

func appendSpans(dst []int64, swabs []nucleicpb.Registered) []int64 {
	for i := range swabs {
		dst = append(dst, nucleicpb.SpanOf(swabs[i].SampledAt))
	}
	return dst
}

// dropRevised sets aside the swabs whose person has a higher revision within Apart.
func (l *history) dropRevised() {
	revisions := map[[personSize]byte][]swabID{}
	for i := range l.swabs {
		if id := idOf(&l.swabs[i]); id.revision > 1 {
			revisions[id.person] = append(revisions[id.person], id)
		}
	}
	moveSwabs(&l.swabs, &l.revised, func(old nucleicpb.Registered) bool {
		return slices.ContainsFunc(revisions[idOf(&old).person], func(s swabID) bool {
			return s.revision > old.Rev() && !nucleicpb.AtLeastApart(s.sampledAt, old.SampledAt)
		})
	})
}

func moveSwabs(from, to *[]nucleicpb.Registered, moves func(nucleicpb.Registered) bool) {
	for _, s := range *from {
		if moves(s) {
			*to = append(*to, s)
		}
	}
	*from = slices.DeleteFunc(*from, moves)
}
