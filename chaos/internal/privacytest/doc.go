// Package privacytest tries to read residents' names, telephones and document numbers through every route.
//
// The test plants residents with unmistakable details. Each actor, such as a booth of another county, then gets a
// province of its own, takes every step that it can take without a second person, and calls every route. A detail in
// a response fails the test, unless routes.yaml gives the route a purpose that holds for that actor and that detail.
// The test decides that from what it has planted and done, and imports none of the product's checks.
//
// Nucleic, vaccine, display and a middle store run in this process, so no program may link the package. Places, and
// the routes that every process has, hold no details. They need a row in routes.yaml too, and the system test
// TestEveryRoleMayWhatTheContractsSay searches their responses.
package privacytest
