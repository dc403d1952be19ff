package drill

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/topology"
)

// checkPlainHTTP fails if a display refuses plain HTTP from this machine. The drill's traffic would be
// refused too, so its faults would harm the province and prove nothing. The check sends no access token.
func checkPlainHTTP(ctx context.Context, processes []topology.Process) error {
	client := &http.Client{
		Timeout:       2 * time.Second,
		Transport:     &http.Transport{DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	for _, p := range processes {
		if p.Subsystem != catalog.Display {
			continue
		}
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+p.HTTP+"/", nil)
		if err != nil {
			return err
		}
		res, err := client.Do(req)
		if err != nil {
			continue // the wait for the steady state reports an unreachable process
		}
		_ = res.Body.Close()
		if res.StatusCode == http.StatusTemporaryRedirect {
			return fmt.Errorf("%s refuses plain HTTP from this machine (plain_http): add the machine's address to proxies in province.yaml, and run qianma apply", p.Name)
		}
	}
	return nil
}
