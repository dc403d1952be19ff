package geo

import (
	"math"
	"strings"
)

// Datum is the geodetic reference system of coordinates.
type Datum string

// The datums.
const (
	WGS84 Datum = "wgs84" // receivers and browsers; CGCS2000 differs by less than a metre
	GCJ02 Datum = "gcj02" // the maps of Amap and Tencent
	BD09  Datum = "bd09"  // the maps of Baidu
)

var (
	datumNames = map[string]Datum{
		"wgs84": WGS84, "gps": WGS84, "cgcs2000": WGS84,
		"gcj02": GCJ02, "高德": GCJ02, "腾讯": GCJ02, "火星": GCJ02,
		"bd09": BD09, "bd09ll": BD09, "百度": BD09,
	}
	datumNoise = strings.NewReplacer("-", "", "_", "", " ", "", "坐标系", "", "坐标", "", "地图", "")
)

// ParseDatum parses a datum's name as people write it. It returns "" for an unknown name.
func ParseDatum(name string) Datum { return datumNames[datumNoise.Replace(strings.ToLower(name))] }

// The Krasovsky ellipsoid, which GCJ-02 is defined on.
const (
	semiMajorAxis = 6378245
	eccentricity2 = 0.00669342162296594323
)

// toGCJ shifts a point by the publicly known approximation of GCJ-02.
func toGCJ(p Point) Point {
	x, y := p.Lon-105, p.Lat-35
	wave := func(metres, halfTurns float64) float64 { return metres * math.Sin(halfTurns*math.Pi) * 2 / 3 }
	both, root := 0.1*x*y+wave(20, 6*x)+wave(20, 2*x), math.Sqrt(math.Abs(x))
	north := both - 100 + 2*x + 3*y + 0.2*y*y + 0.2*root + wave(20, y) + wave(40, y/3) + wave(160, y/12) + wave(320, y/30)
	east := both + 300 + x + 2*y + 0.1*x*x + 0.1*root + wave(20, x) + wave(40, x/3) + wave(150, x/12) + wave(300, x/30)

	const degree = math.Pi / 180
	sin, cos := math.Sincos(p.Lat * degree)
	w := math.Sqrt(1 - eccentricity2*sin*sin)
	meridian, parallel := semiMajorAxis*(1-eccentricity2)/(w*w*w), semiMajorAxis/w*cos
	return Point{p.Lat + north/meridian/degree, p.Lon + east/parallel/degree}
}

// toBaidu shifts GCJ-02 to BD-09.
func toBaidu(p Point) Point {
	const ripple = math.Pi * 3000 / 180
	radius := math.Hypot(p.Lon, p.Lat) + 0.00002*math.Sin(p.Lat*ripple)
	sin, cos := math.Sincos(math.Atan2(p.Lat, p.Lon) + 0.000003*math.Cos(p.Lon*ripple))
	return Point{radius*sin + 0.006, radius*cos + 0.0065}
}

// invert finds the point that a shift moves to the target. Shifts vary slowly, so each step gains two digits.
func invert(shift func(Point) Point, target Point) Point {
	p := target
	for range 4 {
		got := shift(p)
		p = Point{p.Lat + target.Lat - got.Lat, p.Lon + target.Lon - got.Lon}
	}
	return p
}
