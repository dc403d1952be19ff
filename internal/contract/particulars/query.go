package particulars

import "qianma/internal/domain/identity"

// Method is the RPC method that reads particulars. The request is a JSON array of at most MaxQueries of
// Query, and the response is a JSON array of Found.
const Method = "particulars.Find"

// MaxQueries bounds a request.
const MaxQueries = 500

// Query asks for a person's particulars in the records with one barcode. They have no index by person.
type Query struct {
	Person  identity.Person `json:"person"`
	Barcode string          `json:"barcode"`
}

// Found is the particulars of one record.
type Found struct {
	Query
	At     int64  `json:"at"` // of the record, in Unix milliseconds
	Sealed Sealed `json:"sealed"`
}
