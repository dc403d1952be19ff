// Package record shows everything that is stored about one person, under all their linked documents, as one
// timeline. It writes nothing.
//
// # The record of a person
//
// `GET /v1/record` is for the person, their representatives and officers. It has the code, masked
// documents, 180 days of tests, doses, restrictions, recent declarations and appeals. `whole` is false if
// tests or doses are missing. A release from this record is made under the document that was looked up.
package record
