package desk

import (
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"net/url"

	"qianma/cluster/problem"
)

// keyDigest reads the parameter key of a sign-in; nil: the page brought none.
func keyDigest(text string) ([]byte, error) {
	if text == "" {
		return nil, nil
	}
	digest, err := base64.StdEncoding.DecodeString(text)
	if err != nil || len(digest) != sha256.Size {
		return nil, problem.New(problem.Invalid, "the parameter key is not the SHA-256 of a public key", "send its 32 bytes in base64, or leave it out")
	}
	return digest, nil
}

// failed answers a sign-in that did not succeed. A page that brought a key gets a redirect, and
// says why in its reader's language.
func (b *signInState) failed(w http.ResponseWriter, err error) error {
	if b.Key == nil {
		return err
	}
	return redirect(w, b.To+"#refused="+url.QueryEscape(string(problem.From(err).Code)))
}

// redirectWithPass redirects a browser to its page with the pass. If the page sent a key, it adds the binding
// that renews the pass.
func (d *Desk) redirectWithPass(w http.ResponseWriter, b *signInState, grant, pass string) error {
	to := b.To + "#pass=" + url.QueryEscape(pass)
	if b.Key != nil && grant != "" {
		binding, err := d.Grants.BindAt(grant, b.Key, d.Clock.Now())
		if err != nil {
			return err
		}
		to += "&binding=" + url.QueryEscape(binding)
	}
	return redirect(w, to)
}
