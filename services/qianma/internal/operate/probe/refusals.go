package probe

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/internal/api/displayapi"
	"qianma/services/qianma/internal/province"
)

const (
	refusalSamples = 10
	// sampleEvery spaces the requests out, so that a request does not get the slot that the previous request just
	// freed.
	sampleEvery = 50 * time.Millisecond
	// nothingSeen is the value of the parameter `seen` for a saved code that is based on no data.
	nothingSeen = ".0"
)

// refusedShare estimates the share of phones with a saved code that a carrier refuses for overload. No process
// counts what the proxy refuses, and the probe's other requests have reserved capacity. Without a proxy it returns 0.
func refusedShare(ctx context.Context, p *province.Province, carrier string) float64 {
	origin := proxyOrigin(p, carrier)
	if origin == "" {
		return 0
	}
	ctx, cancel := context.WithTimeout(ctx, requestMax)
	defer cancel()
	request := displayapi.ShowCode(displayapi.ShowCodeParams{Person: NewPerson().String(), Seen: nothingSeen}).Request()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, origin+request.Path, nil)
	if err != nil {
		return 0
	}
	phone, refused := p.Client(nil, access.Citizen), 0
	for range refusalSamples {
		res, err := phone.Do(req)
		if err != nil {
			break // StepCode reports a proxy that does not answer
		}
		_ = res.Body.Close()
		if res.StatusCode == http.StatusTooManyRequests {
			refused++
		}
		clock.Wait(ctx, clock.Real, sampleEvery)
	}
	return float64(refused) / refusalSamples
}

// proxyOrigin returns the origin of a carrier's proxy, or "". Only behind a proxy does a process's URL have a path.
func proxyOrigin(p *province.Province, carrier string) string {
	for _, process := range CodeURLs(p, carrier) {
		if u, err := url.Parse(process); err == nil && u.Path != "" {
			return u.Scheme + "://" + u.Host
		}
	}
	return ""
}
