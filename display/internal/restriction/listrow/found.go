package listrow

import (
	"crypto/hmac"
	"reflect"
	"strings"

	"qianma/cluster/problem"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/service/rest"
	"qianma/internal/contract/placespb"
	"qianma/internal/domain/identity"
)

// builtinHoursApart is the interval between a contact's two tests under the built-in rule set, which has no measures.
const builtinHoursApart = 24

var errNotFound = problem.New("not_of_search", "the list of a search takes only the rows that the search gives, unchanged", "make it with qianma search list; other people go on a list of their own")

// CheckFound validates a row whose reference marks it as the result of a contact search. The row must
// carry the search's proof, and have no fields beyond those that the search gave it. Call CheckFound
// before Fill.
//
// If the person was only at the same place and time as a case, CheckFound also sets in.EndsWith to two
// negative tests.
func (in *Input) CheckFound(list *displaypb.ListOpened, hasher *identity.Hasher, rs *colour.RuleSet) *problem.Problem {
	if !strings.HasPrefix(list.Reference, placespb.ReferencePrefix) && !strings.HasPrefix(in.Reference, placespb.ReferencePrefix) {
		return nil
	}
	allowed := Input{List: in.List, LastContact: in.LastContact, Proof: in.Proof}
	allowed.Who, allowed.Reason, allowed.Operator = rest.Who{Person: in.Person}, in.Reason, in.Operator
	proof := hasher.Person(identity.Document{Kind: placespb.ProofKind, Number: placespb.Claim(list.Source, list.Reference, in.Person, in.Reason, in.LastContact.UnixMilli())})
	if !reflect.DeepEqual(*in, allowed) || !hmac.Equal([]byte("p_"+in.Proof), proof.Append(nil)) {
		return errNotFound
	}
	if in.Reason == displaypb.Spacetime.String() {
		in.EndWith(2, hoursBetweenTests(rs))
	}
	return nil
}

// hoursBetweenTests returns the least interval between the two tests that release a contact.
// A published rule set gets no default: two operators approved it as it is written.
func hoursBetweenTests(rs *colour.RuleSet) uint32 {
	if isBuiltin := rs.Version == 0; isBuiltin {
		return builtinHoursApart
	}
	return uint32(rs.Measures[string(colour.Spacetime)].HoursApart)
}
