package figures

import (
	"encoding/base64"
	"net/http"
	"strings"

	"qianma/cluster/web"
	"qianma/display/internal/service/rest"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// cursors encodes and decodes page cursors. A cursor is the last person of the previous page. Comparing two
// pages that differ by one person would reveal that person's colour. So if access is enforced, cursors are
// encrypted, and a client can neither read nor choose them.
type cursors struct {
	vault  *vault.Vault
	sealed bool
	county string // binds a cursor to one county, whose pages end at other people; "" for the province
}

const (
	cursorName = "cursor of counts"
	// versionSealedCursors is the version of the rules from which every display can decrypt cursors.
	versionSealedCursors = 6
)

var errCursor = rest.Invalid("after is not the next of an earlier answer", "begin without after, and then send each next as it came")

func (h *Handler) cursorsOf(r *http.Request) cursors {
	return cursors{vault: h.Vault, sealed: web.Visit(r).Enforced() && h.Version(0) >= versionSealedCursors}
}

func (c cursors) format(last identity.Person) string {
	if !c.sealed {
		return last.String()
	}
	key, sealed := c.vault.SealBytes(cursorName+c.county, last[:])
	return key + "." + base64.RawURLEncoding.EncodeToString(sealed)
}

func (c cursors) parse(text string) (after identity.Person, err error) {
	key, encoded, isSealed := strings.Cut(text, ".")
	switch {
	case text == "":
		return after, nil
	case !isSealed && !c.sealed:
		return identity.ParsePerson(text)
	}
	raw, err := base64.RawURLEncoding.DecodeString(encoded)
	if err == nil {
		raw, err = c.vault.OpenBytes(cursorName+c.county, key, raw)
	}
	if err != nil || len(raw) != len(after) {
		return after, errCursor
	}
	return identity.Person(raw), nil
}
