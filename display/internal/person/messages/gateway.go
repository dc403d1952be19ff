package messages

import (
	"bytes"
	"context"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"

	webhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
)

// File is the name of the webhook's settings among a province's secrets.
const File = "webhook.json"

const (
	connections    = 64
	requestTimeout = 15 * time.Second
	maxReplyBytes  = 64 << 10
	// minSecretLength is the length of 24 bytes in base64, with their prefix.
	minSecretLength = len("whsec_") + 32
)

// gateway is where messages are posted.
type gateway struct {
	url     string
	signers []*webhooks.Webhook // several while a secret is rotated
}

// loadGateway returns nil if there is no such file. Its errors repeat neither the URL nor a secret.
func loadGateway(path string) (*gateway, error) {
	raw, err := os.ReadFile(path)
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
	g := &gateway{url: settings.URL}
	for _, secret := range settings.Secrets {
		signer, err := webhooks.NewWebhook(secret)
		if err != nil || len(secret) < minSecretLength {
			return nil, errors.New(File + " has an invalid secret: write whsec_ and at least 24 random bytes in base64")
		}
		g.signers = append(g.signers, signer)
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

func newClient() *http.Client {
	return &http.Client{
		Timeout:       requestTimeout,
		Transport:     &http.Transport{MaxIdleConnsPerHost: connections, IdleConnTimeout: time.Minute},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// statusError is a response other than 2xx.
type statusError struct {
	status     int
	retryAfter time.Duration
}

func (e *statusError) Error() string { return fmt.Sprintf("status %d", e.status) }

// post makes one attempt.
func (g *gateway) post(ctx context.Context, client *http.Client, id string, body []byte, now time.Time) error {
	var signatures []string
	for _, signer := range g.signers {
		signature, err := signer.Sign(id, now, body)
		if err != nil {
			return err
		}
		signatures = append(signatures, signature)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, g.url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set(webhooks.HeaderWebhookID, id)
	req.Header.Set(webhooks.HeaderWebhookTimestamp, strconv.FormatInt(now.Unix(), 10))
	req.Header.Set(webhooks.HeaderWebhookSignature, strings.Join(signatures, " "))
	resp, err := client.Do(req)
	if err != nil {
		return errors.Unwrap(err) // without the URL, which may hold a credential
	}
	defer resp.Body.Close()
	_, _ = io.CopyN(io.Discard, resp.Body, maxReplyBytes) // so that the connection is reused
	if resp.StatusCode/100 == 2 {
		return nil
	}
	seconds, _ := strconv.ParseInt(resp.Header.Get("Retry-After"), 10, 32)
	return &statusError{resp.StatusCode, time.Duration(seconds) * time.Second}
}
