// Package vehicles keeps passes for freight: a vehicle, its crew, a route and dates.
//
// Nobody's code is read for a pass before they have agreed to the pass. An ended pass stays ended, and a
// checkpoint's verification writes nothing. The package does not use trips or risk areas, and changes no
// colour.
//
// A pass is an application plus the "acts" of its crew and of the deciding county. For example:
//
//	the driver applies, naming a mate  awaits_crew
//	the mate agrees                    awaits_office
//	the county approves                approved: the pass has a QR code
//	the mate withdraws                 withdrawn: checkpoints now answer "stop"
//
// # Vehicle passes
//
//   - The same plate, crew, route, cargo and dates are one pass, so a repeat neither duplicates nor revives
//     it (`vehicle_ended`). An applicant can have 30 current passes (`too_many_vehicles`).
//   - A document can appear once (`vehicle_crew`). A person under two linked documents agrees for each. An
//     agreement entered by an officer is audited and printed on the pass.
//   - Only the deciding county and higher offices see a pass. The approver cannot have entered it or an
//     agreement, be in or act for the crew, or have issued their sign-in code.
//   - In a table, 途经 and 押运员身份证号 are optional, and crew need resident numbers in their own columns
//     (`row_in_doubt`). Void rows are skipped. For other provinces' counties, only the city is validated.
//   - A star on a trip card does not count against a pass. During a partition, a carrier does not know the
//     other's revocations. Other provinces' passes are not recognised.
//   - The QR code is `QV1:` plus COSE_Sign1 in Base45, signed with the health codes' keys. It has the ID,
//     plate, counties, dates and the last digits of the crew's documents. Missing digits give `ask`.
//   - Plate, route, cargo and reasons are stored encrypted; the deciding county is not. Erasing any crew
//     member deletes the pass, which then gives `ask` even if it had been revoked.
//   - A driver who applies for a pass has thereby agreed to it. If an officer applies, the driver must still agree.
package vehicles
