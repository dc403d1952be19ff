package sessions

import (
	"encoding/hex"
	"slices"
	"testing"

	"qianma/cluster/machine/machinetest"
	"qianma/display/displaypb"
	"qianma/display/rules"
)

// Goal: carriers that were cut apart, and have each redeemed one slip, agree on one session.
func TestASlipRedeemedAtBothCarriersOpensOneSession(t *testing.T) {
	p, slip := displaypb.Person{1}, displaypb.ID{2}
	facts := []displaypb.Body{
		&displaypb.SlipIssued{Person: p, Slip: slip, At: 1, Until: 100},
		&displaypb.SessionOpened{Person: p, Device: displaypb.ID{9}, Slip: slip, At: 2, Until: 100},
		&displaypb.SessionOpened{Person: p, Device: displaypb.ID{3}, Slip: slip, At: 3, Until: 100},
	}
	for range 2 {
		state, m := machinetest.NewMem(), rules.NewWith(rules.Table(Kinds), nil)
		for _, f := range slices.Concat(facts, facts) {
			if err := m.Fold(state, displaypb.Append(nil, f)); err != nil {
				t.Fatal(err)
			}
		}
		if got := liveSessions(state, p, nil, 50); len(got) != 1 || got[0].At != 2 {
			t.Errorf("the sessions are %v", got)
		}
		slices.Reverse(facts)
	}
}

// Goal: what was stored keeps its meaning. A change of these bytes or digests signs everybody out.
func TestStoredSessionsOpen(t *testing.T) {
	p := displaypb.Person{1}
	d, _ := deviceOf([16]byte(p), "aaaaaaaaaaaaaaaaaaaaaaaaaa")
	slip := slipDigest([16]byte(p), "0412-7730-5518-2096")
	opening := &displaypb.SessionOpened{Person: p, Device: d.id, Proof: bySlip, Slip: slip, Platform: "iPhone", At: 2, Until: 100}
	for stored, f := range map[string]displaypb.Body{
		"e203350a10010000000000000000000000000000001210ebd2beb6922c281b64d34848aee7f3511a0667792d30303122036e313728013064":                                       &displaypb.SlipIssued{Person: p, Slip: slip, Issuer: "gy-001", Operator: "n17", At: 1, Until: 100},
		"e203370a10010000000000000000000000000000001210ebd2beb6922c281b64d34848aee7f3511a0667792d30303122036e3137280130643801":                                   &displaypb.SlipIssued{Person: p, Slip: slip, Issuer: "gy-001", Operator: "n17", At: 1, Until: 100, ByProvince: true},
		"ea03480a10010000000000000000000000000000001210aa4028ae95f6b25fb8aa04d0fe196e171a04736c69702210ebd2beb6922c281b64d34848aee7f3512a066950686f6e6530023864": opening,
		"f2032c0a1001000000000000000000000000000000121027f00b4182a4f702dd5bbe2ad2f73bb11a0477616e672003":                                                         &displaypb.SessionEnded{Person: p, Session: displaypb.IDOf(displaypb.Append(nil, opening)), By: "wang", At: 3},
	} {
		if got := hex.EncodeToString(displaypb.Append(nil, f)); got != stored {
			t.Errorf("%s is %s", stored, got)
		}
	}
}
