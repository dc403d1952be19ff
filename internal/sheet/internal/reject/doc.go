// Package reject says why a row is not sent, and encodes the holds that text outside a row's cells puts on the row. A
// message never quotes a cell, which may hold personal data.
package reject
