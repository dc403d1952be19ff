// Package swabbed reads the document, name and telephone that were given with a person's swabs. Nucleic keeps
// them encrypted, and display stores no copy. The caller decides who may see them.
package swabbed

import (
	"context"
	"encoding/json"
	"slices"

	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/display/internal/service/core"
	"qianma/display/source"
	"qianma/internal/contract/particulars"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// Ask calls particulars.Method at one carrier's nucleic.
type Ask func(ctx context.Context, request []byte) ([]byte, error)

// Reader is safe for concurrent use.
type Reader struct {
	Core     *core.Core
	Carriers []Ask // this carrier first
}

// Swab holds the document, name and telephone that were given with one swab.
type Swab struct {
	particulars.Query
	Given     particulars.Particulars
	SampledAt int64
}

// Read returns what was given with the swabs that the queries name. A middle store can hear of a swab before this
// carrier's nucleic, so the other carrier is asked for whatever is missing. An error means that more may exist:
// Read still returns what it has found.
func (r Reader) Read(ctx context.Context, queries []particulars.Query) (swabs []Swab, err error) {
	for batch := range slices.Chunk(queries, particulars.MaxQueries) {
		found, answered, findErr := r.find(ctx, slices.Clone(batch))
		if findErr != nil {
			err = unavailable(findErr)
		}
		if !answered {
			break
		}
		for _, swab := range found {
			given, decryptErr := r.Core.Vault.OpenParticulars(swab.Person, swab.Sealed)
			if decryptErr != nil {
				err = unavailable(decryptErr)
				continue
			}
			swabs = append(swabs, Swab{Query: swab.Query, Given: given, SampledAt: swab.At})
		}
	}
	return swabs, err
}

func unavailable(cause error) error {
	return problem.Wrap(cause, problem.Unavailable, "the document that was shown for the swab cannot be read now",
		"try again; if it lasts, operations checks that nucleic is running, and that all hosts have the same contact.key")
}

// find asks the carriers in turn, and reports whether any answered. It modifies missing.
//
// Only this carrier's nucleic can say that a swab has no particulars, because the other carrier may not have the
// swab yet. So find fails if something is missing and this carrier did not answer.
func (r Reader) find(ctx context.Context, missing []particulars.Query) (all []particulars.Found, answered bool, ownErr error) {
	for i, ask := range r.Carriers {
		found, err := ask.find(ctx, missing)
		if i == 0 {
			ownErr = err
		}
		if err != nil {
			continue
		}
		all, answered = append(all, found...), true
		has := make(map[particulars.Query]bool, len(found))
		for _, one := range found {
			has[one.Query] = true
		}
		missing = slices.DeleteFunc(missing, func(q particulars.Query) bool { return has[q] })
		if len(missing) == 0 {
			return all, true, nil
		}
	}
	return all, answered, ownErr
}

func (ask Ask) find(ctx context.Context, queries []particulars.Query) (found []particulars.Found, err error) {
	request, err := json.Marshal(queries)
	if err != nil {
		return nil, err
	}
	answer, err := ask(ctx, request)
	if err != nil {
		return nil, err
	}
	err = json.Unmarshal(answer, &found)
	return found, err
}

// particularsRetention is how long after a swab nucleic keeps its particulars at most.
const particularsRetention = 31 * retention.Day

// Recent is Read for all recent swabs of some people, whose tubes it gets from a middle store. It finds
// somebody who showed a code for one swab, and a card for another.
func (r Reader) Recent(ctx context.Context, people []identity.Person) ([]Swab, error) {
	if len(r.Carriers) == 0 {
		return nil, nil
	}
	var queries []particulars.Query
	for batch := range slices.Chunk(people, source.Batch) {
		ids := make([]pb.PersonID, len(batch))
		for i, p := range batch {
			ids[i] = pb.PersonID(p)
		}
		answer, _, err := r.Core.Source.ManyPatiently(ctx, ids, r.Core.Now()-particularsRetention)
		if err != nil {
			return nil, unavailable(err)
		}
		for i, p := range batch {
			queries = append(queries, Queries(p, &answer.Persons[i])...)
		}
	}
	return r.Read(ctx, queries)
}

// Queries returns one query for each barcode in a person's records, of any disease.
func Queries(p identity.Person, records ...*pb.Person) (queries []particulars.Query) {
	add := func(tube string) {
		if q := (particulars.Query{Person: p, Barcode: tube}); !slices.Contains(queries, q) {
			queries = append(queries, q)
		}
	}
	for _, record := range records {
		for i := range record.Tubes {
			add(record.Tubes[i].Tube)
		}
		for i := range record.Assays {
			add(record.Assays[i].Tube)
		}
	}
	return queries
}

// Merge takes each field from the first of one person's swabs that has it.
func Merge(swabs []Swab) (given particulars.Particulars) {
	for i := range swabs {
		given = given.Or(swabs[i].Given)
	}
	return given
}
