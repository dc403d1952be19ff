package status

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"qianma/cluster/catalog"
	"qianma/display/displaypb"
	"qianma/internal/api/displayapi"
)

// askClosing asks a display whether the province's closing is ordered.
func (p *Process) askClosing(ctx context.Context, client *http.Client) {
	if p.Subsystem != catalog.Display || !p.Answers || p.late {
		return
	}
	var s displaypb.ClosingStatus
	if code, body, _ := p.get(ctx, client, displayapi.ShowClosing().Request().Path); code == http.StatusOK && json.Unmarshal(body, &s) == nil && s.Order != nil {
		p.closing = &s
	}
}

func closingLine(s *displaypb.ClosingStatus) string {
	line := s.Order.Operator + " and " + s.Order.Approver + " have ordered the province closed: "
	switch {
	case s.Preserved > 0:
		line += "preservation orders keep its data from being destroyed"
	case s.LeftSeconds > 0:
		line += fmt.Sprintf("its data can be destroyed in %s", time.Duration(s.LeftSeconds)*time.Second)
	default:
		line += "the wait is over, and qianma close destroys its data"
	}
	if s.Begun {
		return line + "; the closing has begun"
	}
	return line + "; qianma close --call-off prevents it"
}
