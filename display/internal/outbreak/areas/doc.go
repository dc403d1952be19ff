// Package areas stores risk areas: the areas that the province's offices declare, and the newest national list,
// which the code calls an edition.
//
// An area changes nobody's colour. Every change needs an approver, and a lifted area stays lifted. The package
// holds no personal data, and receives nobody's position. See docs/features/areas.md.
//
// An area's grade is high or medium. A regrade changes the grade or the end, and a lifting ends the area early.
// The revision counts the area's decisions, and each regrade names the revision that it follows:
//
//	decision                              follows  result
//	declare medium until day 7            0        revision 1: medium until day 7
//	carrier A: regrade high until day 7   1        (the carriers are partitioned)
//	carrier B: regrade medium until 10    1        revision 3 after the partition: high until day 10
//	regrade medium until day 8            3        revision 4: medium until day 8
//
// The same division, description and start are one area. Its office, or a higher office, regrades and lifts
// it.
//
//   - The carriers declare different starts during a partition: two areas, regraded separately. Lifting one
//     lifts both, unless the other is a higher office's.
//   - The carriers set different terms during a partition: the higher grade and later end apply until the
//     next regrade. A lifting always wins.
//
// Every write accepts `?preview=true`. Reads are public, carry an `ETag`, say `stale` during a long
// partition, and fail while a display is catching up.
//
// # The national list
//
// The format has `end_update_time`, `highlist` and `middlelist`, as archived by `panghaibin/RiskLevelAPI`.
// Qianma stores counts by county, and descriptions for Guizhou.
//
//   - The latest published list counts. A list with fewer areas than its own total is refused, as is a list
//     over seven days old (`edition_lapsed`).
//   - A list with under half the previous areas needs `--confirm`, unless the previous list had ten or
//     fewer.
//   - Cities are matched by province and name. A municipality, or a county directly under a province,
//     counts as a city. A development zone counts towards its city.
//   - A city in this province has an area if either a local office or the national list says so.
//
// # Phones
//
// A code has `areas_in` while the person's home county has an area. The rule set gives the refresh
// intervals, from 5 to 30 seconds. They are not applied under overload. The defaults are:
//
//	"area_refresh": {"township_seconds": 15, "county_seconds": 20}
//
// On request, a phone compares its position with the shapes locally, if the position is accurate to a
// kilometre. Within a kilometre of an area, it uses the township's interval for up to an hour.
package areas
