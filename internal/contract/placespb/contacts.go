package placespb

// MethodContacts is served by places. It takes a ContactsRequest, and returns Contacts. Display calls it only if the
// province has a webhook.
const MethodContacts = "places.Contacts"

// ContactsRequest asks for one search that has run since a time, in Unix milliseconds.
type ContactsRequest struct {
	Since int64
	Known map[string]int64 // the runs to skip: Contacts.RanAt by search
}

// Contacts are the people whom a search has found. Search is "" if no search is left.
type Contacts struct {
	Search, Office string
	RanAt          int64
	People         []Person // they may repeat
}
