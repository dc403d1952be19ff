package december

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/display/token"
	"qianma/internal/domain/divisions"
	"qianma/loadtest/province"
	"qianma/services/client"
)

const (
	// signInCodeEvery is how many phones there are for each that has signed in with a booth's sign-in code.
	signInCodeEvery = 4
	// codesPerBooth is a busy booth's sign-in codes of one hour.
	codesPerBooth = 100
)

// townships are those of Guiyang, where the people of a History live. Synthetic divisions have no rounds.
var townships = sync.OnceValue(func() (codes []string) {
	const cityDigits, countyDigits = 4, 6
	for _, d := range divisions.Own().Within(roundOffice[:cityDigits]) {
		if len(d.Code) > countyDigits {
			codes = append(codes, d.Code)
		}
	}
	return codes
})

func homeOf(person int) string { return townships()[person%len(townships())] }

// named returns a caller with its own access token, instead of the data directory's token for its role.
func (c *City) named(keys *access.Keys, role access.Role, name, address string) caller {
	one := c.as(role, address)
	one.Pass = func(context.Context, *client.Client) (string, error) {
		return keys.Issue(c.endpoints.Province, access.Caller{Principal: name, Roles: access.RolesOf(role)}, time.Now(), 0)
	}
	return one
}

func (c *City) issuer() (*access.Keys, error) {
	return access.OpenKeys(filepath.Join(c.endpoints.Data, "secrets"), "unicom")
}

// SignIn opens the sessions that the profile phone uses, for the first people of the city. A real-name service
// vouches for most of them, and the others get a sign-in code at a booth.
func (c *City) SignIn(ctx context.Context, people int) error {
	keys, errKeys := c.issuer()
	phones, errPhones := province.OpenPhones(c.endpoints)
	if err := errors.Join(errKeys, errPhones); err != nil {
		return err
	}
	requests, ctx := errgroup.WithContext(ctx)
	requests.SetLimit(applicants)
	for person := 0; person < people && ctx.Err() == nil; person++ {
		display, document := c.nth(catalog.Display, person/signInCodeEvery), c.document(person)
		signIn := object{"document": document, "secret": phones.Of(document.Number).Secret}
		requests.Go(func() error {
			if person%signInCodeEvery != 0 {
				_, err := c.named(keys, access.RealName, "load-real-name", display).call(ctx, "/v1/sessions/verified", signIn, nil)
				return err
			}
			booth := c.named(keys, access.Booth, fmt.Sprint("load-booth-", person/signInCodeEvery/codesPerBooth), display)
			var issued struct{ Slip string }
			if _, err := booth.call(ctx, "/v1/slips", object{"document": document}, &issued); err != nil {
				return err
			}
			phone := c.as(access.Citizen, display)
			phone.Pass, signIn["slip"] = nil, issued.Slip
			_, err := phone.call(ctx, "/v1/sessions", signIn, nil)
			return err
		})
	}
	interrupted := context.Cause(ctx)
	if err := requests.Wait(); err != nil {
		return err
	}
	return interrupted
}

// BeginMorning calls a round for the whole city, and declares a risk area in the township of its first person.
func (c *City) BeginMorning(ctx context.Context) error {
	const countyDigits = 6
	now := time.Now().Truncate(time.Second)
	area := object{"source": homeOf(0)[:countyDigits], "division": homeOf(0), "words": "load test", "grade": "high", "from": now, "until": now.Add(48 * time.Hour)}
	return errors.Join(c.CallRound(ctx), decide(ctx, c.staff(access.Officer), c.staff(access.Approver), "/v1/areas", area))
}

// CheckMorning opens the first person's code at a process as the profile phone does. It returns an error unless
// the opening has all the work of a real morning. Call it before booths swab the person.
func (c *City) CheckMorning(ctx context.Context, address string) error {
	phones, errPhones := province.OpenPhones(c.endpoints)
	keys, errKeys := token.LoadKeySet(filepath.Join(c.endpoints.Data, "secrets", token.KeySetFile))
	if err := errors.Join(errPhones, errKeys); err != nil {
		return err
	}
	phone := phones.Of(c.document(0).Number)
	asker := c.as(access.Citizen, address)
	asker.Pass, asker.HTTP = nil, &http.Client{Transport: deviceTransport{c.http.Transport, phone.Credential}}
	var answer struct {
		Rounds  []struct{}
		Area    string `json:"areas_in"`
		Offline string `json:"offline_token"`
	}
	if err := asker.Get(ctx, "", phone.FirstOpening, &answer); err != nil {
		return err
	}
	switch claims, err := token.Open(keys, answer.Offline); {
	case len(answer.Rounds) == 0 || answer.Area == "":
		return errors.New("a code shows no round or no risk area")
	case err != nil:
		return fmt.Errorf("a first opening has no offline token: %w", err)
	case claims.Holder == token.Holder{}:
		return errors.New("the server cannot decrypt the holder that the generator sends")
	}
	return nil
}

// deviceTransport adds a phone's credential, since package client sends only access tokens.
type deviceTransport struct {
	next       http.RoundTripper
	credential string
}

// RoundTrip implements http.RoundTripper.
func (t deviceTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Authorization", "Device "+t.credential)
	return t.next.RoundTrip(r)
}
