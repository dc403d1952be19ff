package source

import (
	"context"
	"slices"

	"qianma/cluster/retention"
	pb "qianma/middle-store/middlestorepb"
)

// Immunisations fetches all doses of other vaccines for up to pb.MaxPersons people. The answer is not cached or copied.
func (s *Source) Immunisations(ctx context.Context, persons []pb.PersonID) (out pb.LookupResponse, err error) {
	req := pb.LookupRequest{Persons: persons, Tubes: 1, WholeImmunisations: true}
	_, err = s.inTurn(ctx, "immunisations", pb.MethodLookup, req.Append(nil), func(answer []byte) error {
		if err := out.Decode(answer); err != nil {
			return err
		}
		if len(out.Persons) != len(persons) || slices.ContainsFunc(out.Persons, func(p pb.Person) bool { return !p.HasImmunisations }) {
			return pb.ErrMalformed // as from a store of release 0.2
		}
		return s.cfg.checkFloor(&out)
	})
	if err != nil {
		return out, err
	}
	for i := range out.Persons {
		out.Persons[i].Immunisations = immunisationsAfter(out.Persons[i].Immunisations, s.erasedUntil(persons[i]))
	}
	return out, nil
}

// immunisationsAfter returns the immunisations that remain after an erasure up to the given time.
func immunisationsAfter(all pb.Immunisations, erased int64) pb.Immunisations {
	isErased := func(d pb.Immunisation) bool {
		return retention.Hidden(erased, int64(d.Day)*retention.Day-retention.Day/3, d.Outlives)
	}
	if slices.ContainsFunc(all.Doses, isErased) {
		all.Doses = slices.DeleteFunc(slices.Clone(all.Doses), isErased)
	}
	return all
}
