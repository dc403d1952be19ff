package geo

// boxes has a bounding box, in whole degrees, for each mainland province. They catch typos, and are not borders.
var boxes = map[string]struct{ south, north, west, east float64 }{
	"11": {39, 42, 115, 118}, "12": {38, 41, 116, 119}, "13": {35, 43, 113, 120}, "14": {34, 41, 110, 115}, "15": {37, 54, 97, 127},
	"21": {38, 44, 118, 126}, "22": {40, 47, 121, 132}, "23": {43, 54, 121, 136},
	"31": {30, 32, 120, 124}, "32": {30, 36, 116, 123}, "33": {26, 32, 117, 124}, "34": {29, 35, 114, 120},
	"35": {23, 29, 115, 121}, "36": {24, 31, 113, 119}, "37": {34, 39, 114, 123},
	"41": {31, 37, 110, 117}, "42": {28, 34, 108, 117}, "43": {24, 31, 108, 115},
	"44": {20, 26, 109, 118}, "45": {20, 27, 104, 113}, "46": {3, 21, 108, 118},
	"50": {28, 33, 105, 111}, "51": {25, 35, 97, 109}, "52": {24, 30, 103, 110}, "53": {21, 30, 97, 107}, "54": {26, 37, 78, 100},
	"61": {31, 40, 105, 112}, "62": {32, 43, 92, 109}, "63": {31, 40, 89, 104}, "64": {35, 40, 104, 108}, "65": {34, 50, 73, 97},
}

// MayLieIn reports whether the point is in or near the province of a division code. It is true for an unknown province.
func (p Point) MayLieIn(division string) bool {
	b, known := boxes[division[:min(2, len(division))]]
	return !known || b.south <= p.Lat && p.Lat <= b.north && b.west <= p.Lon && p.Lon <= b.east
}
