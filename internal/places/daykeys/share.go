package daykeys

import (
	"crypto/elliptic"
	"crypto/hkdf"
	"crypto/sha256"
	"math/big"
	"slices"
)

// A share is a point on a line through the key: Shamir's scheme for two. Its x comes from the host and the slope
// from the key, so holders agree on the line without a dealer, and a host's processes all have the same point.
// The file has the key's id, x and y.
const (
	xSize, ySize = sha256.Size, 66
	shareSize    = len(ID{}) + xSize + ySize
)

// prime is 2^521 - 1.
var prime = elliptic.P521().Params().P

func number(b []byte) *big.Int { return new(big.Int).SetBytes(b) }

func (k *Key) shareFor(host string) []byte {
	x := sha256.Sum256([]byte(host))
	slope, _ := hkdf.Expand(sha256.New, k.stored, "slope", 2*ySize) // it fails only for a far greater length
	y := number(slope)
	y.Mul(y, number(x[:])).Add(y, number(k.stored)).Mod(y, prime)
	return slices.Concat(k.ID[:], x[:], y.FillBytes(make([]byte, ySize)))
}

func pointOf(share []byte) (x, y *big.Int) {
	return number(share[len(ID{}):][:xSize]), number(share[shareSize-ySize:])
}

// combine reconstructs a key from two shares. It returns nil if both come from one host, or if either is damaged.
func combine(a, b []byte) *Key {
	x1, y1 := pointOf(a)
	x2, y2 := pointOf(b)
	inverse := new(big.Int).ModInverse(new(big.Int).Sub(x2, x1), prime)
	if inverse == nil {
		return nil
	}
	secret := y1.Mul(y1, x2)
	secret.Sub(secret, y2.Mul(y2, x1)).Mul(secret, inverse).Mod(secret, prime)
	if secret.BitLen() > 8*storedSize {
		return nil
	}
	if k := keyOf(secret.FillBytes(make([]byte, storedSize))); k.ID == ID(a) {
		return k
	}
	return nil
}
