package displaytest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"image/png"
	"strings"
	"testing"
	"time"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/qrcode"

	"qianma/display/api"
	"qianma/display/internal/healthcode/gates"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

func (h *Display) Ingest(from *Display, shard int) {
	h.T.Helper()
	if err := h.Proposer.Ingest(shard, from.Proposer.Blocks(shard)); err != nil {
		h.T.Fatal(err)
	}
}

// Unknown checks that every route shows p as yellow for lack of data, and that no such answer is cached.
func (h *Display) Unknown(p identity.Person) {
	h.T.Helper()
	h.Wait()
	a := h.Show(p, "&include=offline")
	if a.Colour != "yellow" || !a.Data.Stale || !strings.Contains(ReasonsOf(a), "restrictions_stale") {
		h.T.Fatalf("%s because %s", a.Colour, ReasonsOf(a))
	}
	if picture := h.Get("/v1/code.png?include=offline&person=" + p.String()); a.OfflineToken != "" || picture.Status != 503 {
		h.T.Error("an answer without data would replace the phone's offline token")
	}
	if !a.Data.Blind {
		h.T.Error("the answer does not say that it lacks data")
	}
	for _, text := range []string{a.Token, Scan(h.T.(*testing.T), h.Get("/v1/code.png?person="+p.String()).Raw)} {
		if v := h.Verify(text); v.Claims.Colour != "yellow" {
			h.T.Errorf("a token says %s", v.Claims.Colour)
		}
	}
	var v gates.Verification
	if err := json.Unmarshal(h.Post("/v1/verify", "", fmt.Sprintf(`{"token":%q,"person":%q}`, a.Token, p)).Raw, &v); err != nil || v.Present.Colour != "yellow" {
		h.T.Errorf("a gate is told %+v, %v", v.Present, err)
	}
	if r := h.Post("/v1/codes/batch", "", fmt.Sprintf(`{"rows":[{"person":%q}]}`, p)); !strings.Contains(string(r.Raw), `"colour":"yellow"`) {
		h.T.Errorf("a group is told %s", r.Raw)
	}
	h.Show(p, "")
	if _, fresh := h.ShowFresh(p); !fresh {
		h.T.Error("the answer is cached")
	}
}

// ApprovedList puts people on a list in force.
func (h *Display) ApprovedList(all ...identity.Person) string {
	list := h.OpenedList("G1")
	h.Post("/v1/lists/rows/batch", "", RowsJSON(list, "", all...))
	h.Accept("/v1/lists/"+list+"/approval", fmt.Sprintf(`{"approver":"n18","rows":%d}`, len(all)))
	return list
}

// Outside returns the nth person who is not in the shard of lists and rule sets.
func (h *Display) Outside(n int) identity.Person {
	for i := 1; ; i++ {
		if h.API.Internals().Core.ShardOf(Somebody(i)) != rules.ListShard {
			if n--; n < 0 {
				return Somebody(i)
			}
		}
	}
}

// Scan decodes a QR code. It tells the decoder that the picture has only the code, because its search misses one in
// fifty.
func Scan(t *testing.T, raw []byte) string {
	t.Helper()
	img, err := png.Decode(bytes.NewReader(raw))
	if err != nil {
		t.Fatal(err)
	}
	bitmap, err := gozxing.NewBinaryBitmapFromImage(img)
	if err != nil {
		t.Fatal(err)
	}
	alone := map[gozxing.DecodeHintType]any{gozxing.DecodeHintType_PURE_BARCODE: true}
	got, err := qrcode.NewQRCodeReader().Decode(bitmap, alone)
	if err != nil {
		t.Fatal(err)
	}
	return got.GetText()
}

// LastKnown polls a code until the last-known copy, which is written lazily, gives the colour. Kill the stores first.
func (h *Display) LastKnown(p identity.Person, colour string) (a api.Answer) {
	h.T.Helper()
	for end := time.Now().Add(time.Minute); a.Data.Source != "last_known" || a.Colour != colour; a = h.Show(p, "") {
		if time.Now().After(end) {
			h.T.Fatalf("the copy never said %s: %s from %s, because %s", colour, a.Colour, a.Data.Source, ReasonsOf(a))
		}
		h.Clock.Advance(time.Millisecond) // an answer is given again for a moment
	}
	h.Wait()
	return a
}

func (h *Display) Join(p, other identity.Person) {
	h.Accept("/v1/joins", fmt.Sprintf(`{"person":%q,"other":{"person":%q},"evidence":"seen","operator":"n17","approver":"n18","source":"520103"}`, p, other))
}
