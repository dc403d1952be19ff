package signin

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"qianma/cluster/problem"
)

// logPace is how often the same cause is logged at most: anybody can begin a sign-in.
const logPace = time.Minute

func (p *Provider) log(cause string, detail error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := p.clock.Elapsed()
	if at, before := p.logged[cause]; p.Log == nil || before && now-at < logPace {
		return
	}
	p.logged[cause] = now
	p.Log.Error("sign-in: "+cause, "error", fmt.Sprintf("%.400v", detail))
}

// configError logs a configuration error, and returns the problem that names it. The details go only to
// the log.
func (p *Provider) configError(what, fix string, details ...error) error {
	p.log(File+": "+what, errors.Join(append(details, errors.New(fix))...))
	return problem.New(problem.Internal, "signing in is not set up rightly ("+File+"): "+what, "for the province's operators: "+fix)
}

// unreachable is the answer where a request to the provider got none.
func (p *Provider) unreachable(err error) error {
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return p.configError("the provider's certificate is of an unknown authority, for another name, or expired", "name its authority in the field authority", err)
	}
	p.log("the provider does not answer", err)
	return errAway
}

// discoveryError is the answer where the provider did not describe itself.
func (p *Provider) discoveryError(err error) error {
	if other, ok := errors.AsType[*oidc.IssuerMismatchError](err); ok {
		return p.configError(fmt.Sprintf("the field issuer is %q, and the provider calls itself %.200q", other.Provided, other.Discovered), "write the issuer exactly so, to the last slash")
	}
	// The library gives a refusal as text, which begins with its status.
	if _, ok := errors.AsType[*url.Error](err); ok || strings.HasPrefix(err.Error(), "5") || strings.HasPrefix(err.Error(), "429") {
		return p.unreachable(err)
	}
	return p.configError("there is no OpenID configuration below the issuer", "correct the field issuer: /.well-known/openid-configuration has to lie below it", err)
}

// causes are the errors of RFC 6749 that are not the user's.
var causes = map[string][2]string{
	"invalid_client":            {"the provider refuses the client or its secret", "correct the fields client and secret"},
	"unauthorized_client":       {"the provider refuses the client's secret, or allows it no authorization codes", "correct the field secret, or allow that flow at the provider"},
	"unsupported_grant_type":    {"the provider takes no authorization codes", "allow that flow at the provider"},
	"unsupported_response_type": {"the provider gives no authorization codes", "allow that flow at the provider"},
	"invalid_scope":             {"the provider refuses a scope", "correct the field scopes"},
	"invalid_request":           {"the provider refuses the request", "compare the fields public and acr with the client at the provider"},
}

// Refusal is the answer where the provider sent an error code.
func (p *Provider) Refusal(code string) error {
	if cause, ok := causes[code]; ok {
		return p.configError(cause[0]+" ("+code+")", cause[1])
	}
	if code == "server_error" || code == "temporarily_unavailable" {
		return p.unreachable(errors.New(code))
	}
	return errNot
}

func (p *Provider) tokenRefusal(e *oauth2.RetrieveError) error {
	switch status := e.Response.StatusCode; {
	case status >= http.StatusInternalServerError:
		return p.unreachable(errors.New(e.Response.Status))
	case status == http.StatusUnauthorized && e.ErrorCode == "":
		return p.Refusal("invalid_client")
	}
	p.log("the provider gives no token for a code", fmt.Errorf("%s, %.64q", e.Response.Status, e.ErrorCode))
	return p.Refusal(e.ErrorCode)
}
