package restrictions

import (
	"testing"

	"qianma/display/displaypb"
)

func TestPeoplesScopeCoversOnlyWhatLiesInside(t *testing.T) {
	for scopes, want := range map[[2]string]bool{
		{"province", "520103"}: true, {"520000", "province"}: true, {"national", "national"}: true, {"national", "province"}: true,
		{"province", "national"}: false, {"520103", "province"}: false, {"520103", "520102"}: false,
	} {
		if got := coversReport(&displaypb.Restricted{Scope: scopes[0]}, &Input{}, &displaypb.Restricted{Scope: scopes[1]}); got != want {
			t.Errorf("%s covers %s: %v", scopes[0], scopes[1], got)
		}
	}
}
