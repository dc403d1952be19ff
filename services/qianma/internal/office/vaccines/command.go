// Package vaccines is `qianma vaccines`: a person's vaccinations, a school's entry check, and the
// files of products and schedules.
package vaccines

import (
	"cmp"
	"context"
	"time"

	"qianma/cluster/access"
	"qianma/internal/api/displayapi"
	"qianma/services/client"
	"qianma/services/qianma/internal/province"
	"qianma/vaccine/schedule"
)

// Command is `qianma vaccines`.
type Command struct {
	Show      show      `cmd:"" help:"Show which of a person's doses are valid, and what is due."`
	Check     check     `cmd:"" help:"Answer a school's entry check, from a class list into a workbook."`
	Judge     judge     `cmd:"" help:"Check doses against a schedule, without a province."`
	Misread   misread   `cmd:"" help:"List doses whose Chinese vaccine code was stored as another vaccine, and correct them."`
	Products  products  `cmd:"" help:"List the vaccines that are known, with their codes."`
	Schedules schedules `cmd:"" help:"List the files in force, or print one."`
	Example   example   `cmd:"" help:"Print a second schedule to start from: that of the United States for MMR."`
	Publish   publish   `cmd:"" help:"Put a file of vaccines or a schedule in force. It takes two operators."`
}

type options struct {
	province.Flags
	Carrier string `help:"Ask this carrier first." placeholder:"NAME"`
}

const requestTimeout = time.Minute

func (o *options) client(ctx context.Context, as ...access.Role) (*client.Client, error) {
	p, err := o.Find(ctx)
	if err != nil {
		return nil, err
	}
	api := p.API("", requestTimeout, as...)
	api.Prefer = cmp.Or(o.Carrier, api.Prefer)
	return api, nil
}

// Catalogue fetches the files of vaccines and schedules that are in force.
func Catalogue(ctx context.Context, api *client.Client) (*schedule.Catalogue, error) {
	var listing schedule.Listing
	err := displayapi.ListSchedules().TryInto(ctx, api, &listing)
	return listing.Catalogue(), err
}

func (o *options) catalogue(ctx context.Context) (*schedule.Catalogue, error) {
	api, err := o.client(ctx)
	if err != nil {
		return nil, err
	}
	return Catalogue(ctx, api)
}
