package appointments

import (
	"strings"
	"unicode"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/domain/geo"
	"qianma/nucleic/internal/appointments/booking"
	pb "qianma/nucleic/internal/appointments/bookingpb"
	"qianma/nucleic/internal/appointments/hours"
)

// maxText is the maximum length of an address or a note, in bytes.
const maxText = 300

// Listing is a row of POST /v1/sites/batch. It replaces everything published about its site.
type Listing struct {
	Site     string        `json:"site"`
	Name     string        `json:"name"`
	Division string        `json:"division"`
	Address  string        `json:"address"`
	Note     string        `json:"note"`
	Hours    string        `json:"hours"`
	State    string        `json:"state"` // "closed" whatever the hours say, else "open" or nothing
	Seats    uint32        `json:"seats"`
	Position *geo.Position `json:"position"`
	Operator string        `json:"operator"`
}

var (
	errName  = problem.New("invalid_name", "the site has no name", "send the name that people know it by")
	errState = problem.New("invalid_state", "state is neither open nor closed", "send one of them, or leave it out")
	errText  = problem.New("invalid_text", "the address or the note is over 300 bytes, or has a control character", "send up to 100 characters on one line")
)

func positionError(why string) *problem.Problem {
	return problem.New("position_unusable", why, "check which column is which; name the datum (--datum): gcj02 for Amap and Tencent, bd09 for Baidu, wgs84 for a receiver")
}

// Fact validates the public details of a site, and returns the fact that publishes them. It does not repeat the
// checks that are made when the site is registered.
func (in *Listing) Fact() (*pb.Site, *problem.Problem) {
	week, err := hours.Parse(in.Hours)
	if in.State == "closed" {
		in.Hours, week, err = "", nil, nil
	}
	switch {
	case in.State != "" && in.State != "open" && in.State != "closed":
		return nil, errState
	case strings.TrimSpace(in.Name) == "":
		return nil, errName
	case !access.IsDivision(in.Division):
		return nil, errDivision
	case max(len(in.Address), len(in.Note)) > maxText || strings.ContainsFunc(in.Address+in.Note, unicode.IsControl):
		return nil, errText
	case in.Seats > booking.MaxSeats:
		return nil, booking.ErrSeats
	case err != nil:
		return nil, problem.New("hours_unreadable", "the hours cannot be read: "+err.Error(),
			"write them like 周一至周五 8:30-12:00 14:00-17:00, 24小时, or 不对外; other words belong in the note")
	}
	s := &pb.Site{Site: in.Site, Name: in.Name, Division: in.Division, Address: in.Address, Note: in.Note,
		Hours: strings.Join(strings.Fields(in.Hours), " "), Week: week, Seats: in.Seats, Operator: in.Operator}
	if in.Position != nil && (in.Position.Lat != 0 || in.Position.Lon != 0) {
		p, err := in.Position.Point()
		if err != nil {
			return nil, positionError(err.Error())
		}
		if !p.MayLieIn(in.Division) {
			return nil, positionError("the position lies outside the province of the site's division")
		}
		s.Lat, s.Lon = p.E6()
	}
	return s, nil
}
