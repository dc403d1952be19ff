package geo

import (
	"errors"
	"math"
	"testing"
)

var guiyang = Point{26.647, 106.630}

func TestEachDatumComesBackToThePoint(t *testing.T) {
	for name, shown := range map[Datum]Point{"WGS 84": guiyang, "GCJ-02": toGCJ(guiyang), "百度坐标系": toBaidu(toGCJ(guiyang))} {
		if got, err := (Position{shown.Lat, shown.Lon, name}).Point(); err != nil || FromE6(got.E6()) != guiyang {
			t.Errorf("%s is read as %v: %v", name, got, err)
		}
	}
}

func TestShiftsAreTheKnownOnes(t *testing.T) {
	beijing := Point{39.915, 116.404}
	if gcj, baidu := toGCJ(beijing), toBaidu(beijing); gcj.Metres(Point{39.916404, 116.410244}) > 0.1 || baidu.Metres(Point{39.921337, 116.410369}) > 0.1 {
		t.Errorf("%v and %v", gcj, baidu)
	}
	if off := toGCJ(guiyang).Metres(guiyang); math.Abs(off-542) > 5 {
		t.Errorf("GCJ-02 lies %.0f m off at Guiyang", off)
	}
}

func TestSlipsAreRefused(t *testing.T) {
	for p, want := range map[Position]error{{26, 106, ""}: ErrDatum, {106, 26, WGS84}: ErrRange, {math.NaN(), 106, GCJ02}: ErrRange} {
		if _, err := p.Point(); !errors.Is(err, want) {
			t.Errorf("%v: %v", p, err)
		}
	}
	if sea := (Point{20, 108}); sea.MayLieIn("520102") || !guiyang.MayLieIn("520102") {
		t.Error("Guizhou is misplaced")
	}
}
