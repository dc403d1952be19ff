// Package webhook reads the settings of the gateway to which displays post messages for people.
// It promises that qianma apply accepts exactly the files that a display accepts.
package webhook

import (
	"encoding/json/v2"
	"errors"
	"io/fs"
	"net"
	"net/url"

	webhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"qianma/internal/domain/textfile"
)

// File is the name of the settings among a province's secrets.
const File = "webhook.json"

// minSecretLength is the length of 24 bytes in base64, with their prefix.
const minSecretLength = len("whsec_") + 32

// Gateway is where messages are posted.
type Gateway struct {
	URL     string
	Signers []*webhooks.Webhook // several while a secret is rotated
}

// Load returns nil if there is no such file. Its errors repeat neither the URL nor a secret.
func Load(path string) (*Gateway, error) {
	raw, err := textfile.Read(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var settings struct {
		URL     string   `json:"url"`
		Secrets []string `json:"secrets"`
	}
	if json.Unmarshal(raw, &settings, json.RejectUnknownMembers(true)) != nil || len(settings.Secrets) == 0 {
		return nil, errors.New(File + ` is invalid: write {"url": "https://…", "secrets": ["whsec_…"]}`)
	}
	if !isConfidential(settings.URL) {
		return nil, errors.New(File + " has an invalid url: use https, or http to a loopback address")
	}
	g := &Gateway{URL: settings.URL}
	for _, secret := range settings.Secrets {
		signer, err := webhooks.NewWebhook(secret)
		if err != nil || len(secret) < minSecretLength {
			return nil, errors.New(File + " has an invalid secret: write whsec_ and at least 24 random bytes in base64")
		}
		g.Signers = append(g.Signers, signer)
	}
	return g, nil
}

// isConfidential reports whether requests to an address cross no network unencrypted.
func isConfidential(address string) bool {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" {
		return false
	}
	return u.Scheme == "https" || u.Scheme == "http" && net.ParseIP(u.Hostname()).IsLoopback()
}
