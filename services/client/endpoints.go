package client

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"slices"
)

// Endpoints are the base URLs of a province's nodes, by carrier and subsystem.
type Endpoints map[string]map[string][]string

// idleConnectionsMax is how many idle connections to one node are kept. In an overload all callers pause together, and
// every connection that is closed during the pause costs the node another handshake.
const idleConnectionsMax = 1024

// Open returns a client for the province in a file such as endpoints.json, which its operators hand out. The client
// trusts the CA in that file, in addition to this machine's CAs.
func Open(file string) (*Client, error) {
	raw, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var province struct {
		Carriers  Endpoints `json:"carriers"`
		Authority string    `json:"authority"`
	}
	if err := json.Unmarshal(raw, &province); err != nil || len(province.Carriers) == 0 {
		return nil, errors.Join(fmt.Errorf("%s names no endpoints: ask the province's operators for endpoints.json", file), err)
	}
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	if province.Authority != "" && !roots.AppendCertsFromPEM([]byte(province.Authority)) {
		return nil, fmt.Errorf("the authority in %s is no certificate: ask for the file again", file)
	}
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, MaxIdleConnsPerHost: idleConnectionsMax, TLSClientConfig: &tls.Config{RootCAs: roots}}
	return &Client{Endpoints: province.Carriers, HTTP: &http.Client{Transport: transport}}, nil
}

type node struct{ carrier, url string }

// backbone is the one subsystem without an API.
const backbone = "backbone"

// CodeServer is the subsystem to name for codes, gates' checks and booths' lookups. A Client asks the
// code servers, and then the displays, which serve the same routes. A province may have no code servers.
const CodeServer = "codeserver"

// nodes returns the nodes of a subsystem, or of all subsystems if it is empty. first names the carrier whose nodes
// lead the list.
func (e Endpoints) nodes(subsystem, first string) (out []node) {
	var rest []node
	for _, carrier := range slices.Sorted(maps.Keys(e)) {
		list := &rest
		if carrier == first {
			list = &out
		}
		for _, name := range slices.Sorted(maps.Keys(e[carrier])) {
			servesAnyRoute := name != backbone && name != CodeServer
			if name == subsystem || subsystem == "" && servesAnyRoute {
				for _, url := range e[carrier][name] {
					*list = append(*list, node{carrier, url})
				}
			}
		}
	}
	if subsystem == CodeServer {
		rest = append(rest, e.nodes("display", first)...)
	}
	return append(out, rest...)
}
