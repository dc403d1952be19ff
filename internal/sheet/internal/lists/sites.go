package lists

import (
	"encoding/json"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/internal/schema"
)

// rejectVoidedSite rejects a site that would be omitted as void, because a site that is already published would stay open.
func rejectVoidedSite(row *record.Row) {
	if bad := row.Reject; bad != nil && bad.Code == reject.CodeExcluded {
		bad.Code, bad.Omitted = reject.CodeInDoubt, false
		bad.Message = strings.Replace(bad.Message, "says that the row does not count", "may say that the site is closed", 1)
		bad.Fix = strings.Replace(bad.Fix, "check that this is so", "to close it, write 停用 in a column 是否启用", 1)
	}
}

// siteIDs has the site IDs seen so far in a file. The province detects duplicates only within one request.
type siteIDs map[string]bool

func (seen siteIDs) refuseRepeat(row *record.Row) {
	var sent struct{ Site string }
	if json.Unmarshal(row.JSON, &sent) == nil && seen[sent.Site] {
		row.JSON, row.Reject = nil, &reject.Reject{Row: row.Number, Code: "site_repeated", Message: "an earlier row has this site's id", Fix: "give each site an id of its own, and all its hours in one row"}
	}
	seen[sent.Site] = true
}

// splitCoordinates fills latitude and longitude from a cell with both. In China the longitude is the greater.
func splitCoordinates(k *schema.Kind, values []string) {
	both, lat, lon := &values[k.At(schema.Coordinates)], &values[k.At(schema.Latitude)], &values[k.At(schema.Longitude)]
	if m := parse.TwoNumbers.FindStringSubmatch(celltext.Plain(*both)); m != nil && *lat+*lon == "" {
		if *both, *lat, *lon = "", m[1], m[2]; parse.MatchedFloat(*lat) > parse.MatchedFloat(*lon) {
			*lat, *lon = *lon, *lat
		}
	}
}

type siteRules struct {
	record.CommonRules
	encoder *record.Encoder
	seen    siteIDs
}

// NewSiteRules returns the rules of testing sites.
func NewSiteRules(j *record.Encoder) record.Rules { return &siteRules{encoder: j} }

func (s *siteRules) Begin() { s.seen = siteIDs{} }

func (s *siteRules) Prepare(values []string) *reject.Reject {
	splitCoordinates(s.encoder.Kind, values)
	return nil
}

// Fill does not require opening hours for a site that is closing.
func (s *siteRules) Fill(values []string, column int, preset string) bool {
	s.CommonRules.Fill(values, column, preset)
	lacksHours := s.encoder.Kind.Columns[column].Field == "hours" && values[column] == ""
	return !lacksHours || !mapping.ClosesSite(s.encoder.Kind, values)
}

func (s *siteRules) Review(row *record.Row) {
	rejectVoidedSite(row)
	rejectContradictedDefaults(s.encoder, row)
	s.seen.refuseRepeat(row)
}
