package healthcode_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/display/token"
	pb "qianma/middle-store/middlestorepb"
)

// provesValidTest applies docs/reference/qr-format.md to a token, some hours after its issue.
func provesValidTest(h *Display, text string, hoursLater int) bool {
	var keys struct {
		ValidityHours int `json:"validity_hours"`
	}
	h.Read(h.Get("/v1/keys"), &keys)
	claims := h.Verify(text).Claims
	if claims.Level != "green" {
		h.T.Errorf("the level is %s", claims.Level)
	}
	if claims.TestValidFor != nil && hoursLater <= *claims.TestValidFor {
		return true
	}
	return *claims.NegativeWithin > 0 && *claims.NegativeWithin+hoursLater <= keys.ValidityHours
}

func TestAnswersAndTokensFollowTheRuleSetsValidity(t *testing.T) {
	for _, rule := range []struct {
		hours int
		from  string
		lag   int    // hours from the swab to the time that counts
		more  string // a further member of the rule set
	}{
		{24, "sampled", 0, ""}, {48, "sampled", 0, ""}, {120, "sampled", 0, ""}, {168, "sampled", 0, ""},
		{48, "reported", 6, `, "validity_in_tokens": true`},
	} {
		t.Run(fmt.Sprint(rule.hours, rule.from), func(t *testing.T) {
			h := NewDisplay(t, 1)
			h.Accept("/v1/rule-sets", RulesJSON(t, 1, Now, `"hours": 72, "counted_from": "sampled"`, fmt.Sprintf(`"hours":%d,"counted_from":%q`, rule.hours, rule.from),
				`"words": {}`, `"words": {}`+rule.more))
			h.Wait()
			p := (&Enforced{Display: h}).PersonOf(MotherID)
			for _, hoursLeft := range []int{-1, 1, 5, 17} {
				age := time.Duration(rule.hours+rule.lag-hoursLeft) * time.Hour
				h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 10, age)}})
				a, valid := h.Show(p, "&include=offline"), hoursLeft > 0
				if want := Now.Add(time.Duration(hoursLeft) * time.Hour).Format(time.RFC3339); a.Nucleic.ValidUntil != want {
					t.Errorf("valid until %s, want %s", a.Nucleic.ValidUntil, want)
				}
				if provesValidTest(h, a.Token, 0) != valid || atGate(h, p).TestValid != valid {
					t.Errorf("%d hours left: a gate disagrees", hoursLeft)
				}
				plain := h.Send("POST", "/plain", "application/x-www-form-urlencoded", "", "kind=resident&number="+MotherID, false).Raw
				if strings.Contains(string(plain), "有效至") != valid {
					t.Errorf("%d hours left: /plain disagrees", hoursLeft)
				}
				for later := 0; later < 24; later += 2 {
					if got := stepsAfter(a, time.Duration(later)); (got == "test_valid") != (later < hoursLeft) {
						t.Errorf("%d hours left: after %d hours the saved steps are %q", hoursLeft, later, got)
					}
					if got := provesValidTest(h, a.OfflineToken, later); got != (later < hoursLeft) {
						t.Errorf("%d hours left: after %d hours the saved token's test is valid: %t", hoursLeft, later, got)
					}
				}
			}
		})
	}
}

func TestATokensLevelIsItsRiskLevelIfTheRuleSetOptsOut(t *testing.T) {
	h, p := NewDisplay(t, 1), Somebody(1)
	h.Accept("/v1/rule-sets", RulesJSON(t, 1, Now, `"hours": 72, "counted_from"`, `"hours": 168, "counted_from"`, `"words": {}`, `"validity_in_tokens": false`))
	h.Wait()
	h.Stores.Know(p, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomeNegative, 10, 150*time.Hour)}})
	claims, err := token.Verify(h.PublishedKeys(), h.Show(p, "").Token, h.Clock.Now())
	if err != nil || claims.Level != 1 || !atGate(h, p).TestValid {
		t.Errorf("level %d, %v", claims.Level, err)
	}
}
