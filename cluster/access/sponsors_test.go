package access

import "testing"

func TestOperatorsThatOnePersonMadeShareASponsor(t *testing.T) {
	h := open(t, Enforce)
	for _, c := range [][2]string{{"li", LocalPrincipal(Operator)}, {"wu", LocalPrincipal(Operator)}, {"second", "li"}, {"third", "li"}, {"fourth", "third"}} {
		line, _, _, err := h.grants.Grant(Wish{Principal: c[0], Roles: []string{"operator"}}, operatorOf(c[1], ""), noon)
		h.take(line, err)
	}
	for pair, want := range map[[2]string]bool{{"li", "wu"}: false, {"wu", "second"}: false, {"second", "@Li"}: true, {"second", "fourth"}: true} {
		if h.grants.shareSponsor(pair[0], pair[1]) != want {
			t.Errorf("%v: want %t", pair, want)
		}
	}
}
