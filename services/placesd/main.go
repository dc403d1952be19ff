// Command placesd is one replica of the places subsystem at one carrier: trips, visits and the keys
// that seal them. No code waits for it. See docs/reference/places.md.
package main

import "qianma/services/internal/daemon"

func main() { daemon.Main("placesd", "the trip card, visits, and who was near a case", open) }
