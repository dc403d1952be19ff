package export

import (
	"context"
	"slices"

	"qianma/display/internal/service/rest"
	"qianma/display/internal/service/swabbed"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// SwabDetails is the document, name and telephone that are still kept with a swab.
type SwabDetails struct {
	SampledAt string `json:"sampled_at"`
	Tube      string `json:"tube"`
	Kind      string `json:"kind,omitempty"`
	Number    string `json:"number,omitempty"`
	Name      string `json:"name,omitempty"`
	Phone     string `json:"phone,omitempty"`
}

// addSwabDetails adds the details of the swabs in one page of the history. Nucleic omits erased details.
func (d *document) addSwabDetails(ctx context.Context, page *pb.HistoryResponse) {
	swabs, err := d.h.Swabbed.Read(ctx, swabbed.Queries(identity.Person(d.id), &page.Page.Persons[0], &page.Voided))
	d.markMissingIf(partTests, err != nil)
	for _, swab := range swabs {
		given := swab.Given
		shown := d.show(d.purpose(), vault.Citizen{Name: given.Name, Number: given.Document.Number, Phone: given.Phone})
		details := SwabDetails{
			SampledAt: rest.FormatTime(swab.SampledAt), Tube: swab.Barcode,
			Kind: string(given.Document.Kind), Number: shown.Number, Name: shown.Name, Phone: shown.Phone,
		}
		if !slices.Contains(d.SwabDetails, details) { // both carriers may have stored the swab
			d.SwabDetails = append(d.SwabDetails, details)
		}
	}
}
