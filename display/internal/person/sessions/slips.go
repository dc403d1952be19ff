package sessions

import (
	"crypto/rand"
	"fmt"
	"math/big"
	"net/http"
	"strings"

	"golang.org/x/text/width"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/person/citizens"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/internal/domain/identity"
)

// newSlip returns a slip (a sign-in code): sixteen random digits in groups of four, like a bank card's number. A slip has
// 53 bits and lasts a day, so it needs no limit on attempts, which an attacker could use to lock the person out.
func newSlip() (string, error) {
	n, err := rand.Int(rand.Reader, big.NewInt(1e16))
	if err != nil {
		return "", err
	}
	s := fmt.Sprintf("%016d", n)
	return s[:4] + "-" + s[4:8] + "-" + s[8:12] + "-" + s[12:], nil
}

// slipDigest returns the digest under which a slip is stored. It ignores dashes, spaces and character width.
func slipDigest(p identity.Person, typed string) displaypb.ID {
	digits := strings.Join(strings.Fields(strings.ReplaceAll(width.Narrow.String(typed), "-", "")), "")
	return displaypb.IDOf([]byte("qianma slip\n" + p.String() + digits))
}

type slipInput struct {
	Document *identity.Document `json:"document"`
	Operator string             `json:"operator"`
}

// issueSlip is POST /v1/slips. It requires a document, not a pseudonym, because the issuer must have seen
// the document. A slip lets its holder apply in the person's name, so an officer can issue it only for a
// person whose application the officer could enter.
func (h *Handler) issueSlip(req *office.Request, in *slipInput) error {
	p, _, bad := h.Identify(&rest.Who{Document: in.Document})
	if bad != nil {
		return bad
	}
	v, w := req.Visit, req.Writer
	if err := v.Named(&in.Operator); err != nil {
		return err
	}
	if len(in.Operator) > maxOperator {
		return rest.Invalid("the operator is too long", "send a staff number of at most 64 bytes")
	}
	if bad := v.Person(p); bad != nil {
		return bad
	}
	if err := citizens.MayApplyFor(req, p, in.Document); err != nil {
		return err
	}
	if bad := v.CountSignInCode(); bad != nil {
		return bad
	}
	slip, err := newSlip()
	if err != nil {
		return err
	}
	now := h.Now()
	f := &displaypb.SlipIssued{
		Person: displaypb.Person(p), Slip: slipDigest(p, slip), Issuer: v.Caller.Principal, Operator: in.Operator, At: now, Until: now + slipLife.Milliseconds(),
		ByProvince: v.Caller.Roles.Has(access.Officer) && v.Covers(kinds.Province),
	}
	if _, err := h.commit(req.Context, f, h.documentFacts(p, in.Document)...); err != nil {
		return err
	}
	v.Did("issued a slip", p)
	w.Header().Set("Cache-Control", "no-store")
	return web.WriteJSON(w, http.StatusOK, struct {
		Person   string `json:"person"`
		Slip     string `json:"slip"`
		Until    string `json:"until"`
		Doubtful bool   `json:"doubtful,omitzero"`
	}{p.String(), slip, rest.FormatTime(f.Until), rest.Doubtful(in.Document)})
}

const maxOperator = 64

// SignedInBy implements core.Sessions. Ended sessions count too, or an issuer could hide a session by
// signing out.
func (Reader) SignedInBy(tx *core.Tx, issuer string, p identity.Person, at int64) (found bool, err error) {
	r := tx.Reader(displaypb.Person(p))
	var slips []displaypb.ID
	scan(r, key(displaypb.Person(p), keyOpened), func(_ displaypb.ID, fact []byte) bool {
		f, _ := displaypb.Decode(fact)
		if s, ok := f.(*displaypb.SessionOpened); !ok {
			err = core.ErrFilerUnknown
		} else if s.Proof == bySlip && s.At <= at && at < s.Until {
			slips = append(slips, s.Slip)
		}
		return true
	})
	for _, digest := range slips {
		if slip := slipOf(r, displaypb.Person(p), digest); slip == nil {
			err = core.ErrFilerUnknown
		} else if strings.EqualFold(slip.Issuer, issuer) {
			return true, nil
		}
	}
	return false, err
}
