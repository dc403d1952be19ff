package token

import (
	"fmt"
	"strings"
	"time"
)

// PrefixVehicle opens the code on the sheet of a vehicle pass.
const PrefixVehicle = "QV1:"

// The payload begins with a text, and a token's with a number: neither can be read as the other.
const (
	vehicleClaims  = 9
	vehiclePayload = 160
	vehicleText    = 32
)

// Vehicle is what the QR code on a printed vehicle pass states. It has no colour and no pseudonym.
type Vehicle struct {
	Issuer              string
	Issued, From, Until int64 // Unix seconds
	Pass                [16]byte
	Plate               string
	Origin, Destination string
	Crew                string // the ends of their documents' numbers, with spaces between
}

// SignVehicle returns the text of the QR code that is printed on a vehicle pass.
func SignVehicle(s Signer, v Vehicle) (string, error) {
	pay := appendText(appendHead(nil, majorArray, vehicleClaims), v.Issuer)
	pay = appendBytes(appendInt(appendInt(appendInt(pay, v.Issued), v.From), v.Until), v.Pass[:])
	for _, text := range []string{v.Plate, v.Origin, v.Destination, v.Crew} {
		pay = appendBytes(pay, []byte(text))
	}
	pro := appendProtected(nil, s.Algorithm(), s.KeyID())
	sig, err := s.Sign(appendToSign(nil, pro, pay))
	if err != nil {
		return "", fmt.Errorf("token: sign: %w", err)
	}
	return string(appendBase45([]byte(PrefixVehicle), appendEnvelope(nil, pro, pay, sig))), nil
}

// OpenVehicle decodes a vehicle pass's QR code and verifies its signature, but does not check From or Until.
func OpenVehicle(set *KeySet, text string) (Vehicle, *Refusal) {
	body, ok := strings.CutPrefix(text, PrefixVehicle)
	if !ok || len(text) > maxText {
		return Vehicle{}, refuse(Malformed, "it is no vehicle pass of this system")
	}
	raw, ok := decodeBase45(body)
	r := reader{p: raw, bad: !ok}
	r.head(majorTag, tagSign1, tagSign1)
	r.head(majorArray, 4, 4)
	pro := r.bytes(64)
	r.head(majorMap, 0, 0)
	pay, sig := r.bytes(vehiclePayload), r.bytes(maxSignature)
	algorithm, kid := parseProtected(&r, pro)
	v, ok := parseVehicle(pay)
	if !ok || r.bad || len(r.p) != 0 {
		return Vehicle{}, refuse(Malformed, "its content is damaged")
	}
	key, ok := set.find(kid)
	if !ok || key.Verifier.Algorithm() != algorithm || key.Carrier != v.Issuer || !key.isValidAt(time.Unix(v.Issued, 0)) {
		return Vehicle{}, refuse(UnknownKey, "it was signed with a key that does not count")
	}
	if key.Verifier.Verify(appendToSign(nil, pro, pay), sig) != nil {
		return Vehicle{}, refuse(BadSignature, "its signature does not match its content")
	}
	return v, nil
}

func parseVehicle(payload []byte) (v Vehicle, ok bool) {
	r := reader{p: payload}
	r.head(majorArray, vehicleClaims, vehicleClaims)
	v.Issuer, v.Issued, v.From, v.Until = r.text(maxIssuer), r.int(), r.int(), r.int()
	copy(v.Pass[:], r.bytes(len(v.Pass)))
	for _, text := range []*string{&v.Plate, &v.Origin, &v.Destination, &v.Crew} {
		*text = string(r.bytes(vehicleText))
	}
	return v, !r.bad && len(r.p) == 0
}
