// Package town takes an invented town through a round of tests, retests and release, and counts the
// people whom a province misses.
//
// The town knows who is infected, where each person really is, and what its booths and labs have sent. From that alone
// it knows who must be called and stopped, and by which county. It imports no rule of the province, and uses only public
// routes and `qianma upload`. Its requests do not use the generated clients, so that they keep matching the requests of
// existing clients, and so that it can measure an older release.
//
// # Districts
//
// The first district is tested before any fault. Each fault has two more districts. The results of the first arrive just
// before the fault. Their codes are not read in between, because a read would refresh the server's cached copy. The
// second district is tested during the fault.
//
// # Runs
//
// A seed decides households, infections and mistakes. Document numbers, barcodes and the township come
// from the number of the run instead, so a seed can be repeated on the same province.
//
// Reports name people by their position in the town, and never by their document.
package town
