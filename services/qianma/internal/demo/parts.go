package demo

import "context"

// part is what one capability adds to the demo.
type part struct {
	name    string // stored in the demo's state, so it must never change
	summary string // one line for the terminal

	// send may be interrupted and called again. It must then send the same requests: its
	// times and random numbers come from the week.
	send func(context.Context, *session) error

	promises func(*week) []promise // colours that hold once all parts are sent; may be nil
	links    func(*week) []link    // may be nil

	note func(context.Context, *session) (string, error) // printed after the links; may be nil
}

// parts are sent in this order.
var parts = []part{rulesPart, citizensPart, dosesPart, immunisationsPart, testsPart, casePart, listsPart, appealPart, helpPart, consentsPart, correctionPart, suppliersPart, visitorPart, roundPart, appointmentsPart, areasPart, diseasesPart, tripsPart, visitsPart, vehiclesPart, labsPart, familyPart, backlogPart}
