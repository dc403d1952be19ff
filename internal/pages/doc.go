// Package pages holds the web pages.
//
// The folder site has the HTML, the styles and the classic scripts, which share one global scope.
// The folder src has TypeScript modules. `make pages` compiles both into the folder bundled, which is
// committed and embedded, so no server compiles JavaScript.
//
// The bundles run on browsers back to iOS 12 and Android WebView 64. Older browsers are offered /plain.
//
// # The booth's scans
//
//   - A resident number of 18 or 15 digits, a permit, a passport's two lines, a phone's code for testing or
//     a paper card: the person goes into the open tube.
//   - The open tube has had no swab for six hours: the tube must be scanned again.
//   - Text that could be a document number, whole or mistyped: the scan is refused and the tube stays open. The button "It
//     is a tube" stores the first two characters and the pattern of letters and digits as a barcode format.
//   - Any other 4 to 32 letters, digits or hyphens: a tube opens. Leaving a partly filled tube requires a
//     second scan.
//   - An unsealed tube of the last 24 hours: the tube opens with its people.
//   - A person's second swab of the day: the page warns at once if this device took the first swab. It
//     marks the row if another device of the site took it, or if the person used another credential.
//   - One person is twice in a tube, by code and by card or through a fix: the second row is refused at
//     upload. Deleting it leaves the first row.
//   - A scan over an hour after the tube's first swab: the swab gets the time of the scan, with a warning.
//   - A box's barcode: the ticked tubes are sealed and packed. This device's tubes start ticked, except an
//     open tube with room. A barcode that looks like a tube's requires a second scan.
//   - A dose number that the person already has: the dose is held back. Delete it, or send it again to keep
//     both doses.
//
// # The booth's changes to a tube
//
// Today's tubes lists up to 1,000 tubes of the site, or the device's tubes when offline. The page reloads a
// tube when this view opens, when somebody in the tube is scanned again, and when a change arrives too
// late.
//
//   - A finished, uploaded tube is changed: the change requires a network, unless this view has listed the
//     tube since. Without one the page says so at once.
//   - Undo: reverses the last action, which its label names, and then earlier ones: up to 100 in the last hour.
//     For a change that waits for approval, it withdraws the change. It stops at a seal, box or dose that was
//     sent. Sending a refused row again is not undone.
//   - Fix: waits for one scan. A misread number does not end it. A tube's barcode, any other action or two
//     minutes do.
//   - A swab is taken out: it stays in the tube's list, and Put back registers it again with its sampling
//     time, also after the seal. The device keeps its document number for an hour. Later, Put back is offered only
//     if the device has the pseudonym.
//   - The open tube's size is changed: each row is voided and registered again with its sampling time.
//   - A change waits for approval: the person is still counted in the tube, marked as waiting. The page
//     asks for the decision every ten minutes and when the view opens.
//   - The person is scanned again while the change waits: the scan does not undo the change. Withdraw the
//     change on the device that made it.
//   - A change is refused, withdrawn or expired: it becomes a refused row.
//   - An officer or another device gave the swab to somebody else: the row says so, and drops the number's
//     digits. A change names the person whom the row showed, so it cannot affect the new person unnoticed.
//   - A person was taken out elsewhere: the page warns. A scan puts the person back with the original
//     sampling time, so the tube's result reaches them.
//   - That scan is on another device, with another credential, or in an emptied tube: the row is refused
//     with `registration_voided`, whose `details` have `sampled_at`, `pool` and the next `revision`. The
//     page asks whether this is the original swab.
//   - A repeated scan without a network: it is sent later, and refused if its row was voided.
//   - An earlier result of the barcode may refer to the swab: the swab is stored as a conflict. The page
//     offers to take it out.
//
// # The booth's uploads
//
//   - A row is refused: it stays on the page until it is fixed, moved, resent or deleted. If a carrier may
//     have it from an earlier attempt, deleting or fixing it also voids it there.
//   - A tube has several writes: they are sent in order.
//   - Rows of several tubes are due: they go in one batch of up to 200 rows. The page has one such request in
//     flight, and a scan does not shorten the pause after a refusal or a timeout.
//   - A batch gets no response: it is sent again with the rows that have become due since. An unchanged batch
//     keeps its idempotency key.
//   - A batch contains duplicates: the page reads its tubes. Rows that are not there, and rejected rows, are
//     sent again one by one.
//   - Rows are at one carrier: the next registration asks whether they are replicated. If none follows, the
//     page asks `GET /v1/receipts`. After a failover, it sends the rows to the other carrier.
//   - A lookup's response says that the server is busy: the page skips lookups for 30 seconds. The pause
//     doubles each time, up to two minutes.
//   - The page reaches nucleic at another origin, without the proxy: each registration that asks for
//     receipts has a new URL, and so costs a CORS preflight.
//   - Several tabs are open: only the newest tab takes scans and sends rows.
//   - A row is uploaded: for 24 hours the device keeps the masked name, whether the code was red, the
//     number's last four characters and 16 bits of its hash. It also keeps the pseudonym once it has read
//     the site's list.
//
// A quiet booth sends each row five seconds after its scan. From ten scans in five minutes, the page sends a tube's
// first row alone, to validate the barcode, and the other rows together. While a server says that it is busy, each
// tube is one request. Waiting rows are sent early if scanning pauses or the user switches to another app.
//
// # The lab's views
//
//   - Report: a file has at most 10,000 rows. The preview counts outcomes, and names each tube that is not
//     negative, is corrected, conflicts or is empty. A row that a title, heading or other row puts in doubt
//     is left out until you tick it. The view offers a template and lists received tubes without a result.
//     It says so if the province's backlog is too long to search.
//   - Report, and /upload: sending is disabled until the layout is confirmed if an answer was changed, or if the
//     proposed answers would send other rows.
//   - Receive: the page warns of a tube in which nobody is registered yet.
//   - One tube: where other tests are published, choose the test each time. Numeric results require a file.
//     A new COVID-19 result is refused for a received tube that was filled only for other diseases.
//   - One tube, correction: a correction keeps the time of the lab's newest stored test of the tube, even a
//     withdrawn test. Enter the time yourself, to within an hour, for another disease, after COVID-19 has
//     ended, or where the barcode lacks rows (package findings). For COVID-19, the preview warns if the
//     barcode was reused since.
//   - Receipts: the device keeps its last 200 reports and receptions, each with up to 100 positive or
//     unusual tubes and the number of unsent rows. Results that wait for approval are counted separately,
//     and their sender can withdraw them here.
//
// # Signing in
//
//   - A grant's code: case, spaces and dashes do not matter. `--address` chooses the origin of its link.
//   - The key of a device: ECDSA P-256 in IndexedDB, not extractable. The page renews its token at half of
//     its lifetime, and after a pause.
//   - Several roles: a browser keeps one account for each role. The page's last line switches between
//     accounts. Name, site, lab and division come from the token.
//   - Signing out: deletes the key and the token. It does not revoke the grant. A booth first warns of rows
//     that are not uploaded.
//   - A refused token: the page shows the sign-in form and keeps retrying. A gate gives no verdict, and a
//     booth keeps its unsent rows.
//   - A link such as `/office#pass=PASS`: signs staff in without a key, until that token expires.
//   - A link such as `/?person=A&person=B#pass=PASS&tails=0021,004X`: opens a family. The last four characters of
//     their documents tell apart those who have no name.
//   - `/plain`: signs in only with a sign-in code, and takes no application. Its session is a cookie of one
//     address.
//   - `public` in `provider.json`: users must begin at that address. Without the field, they return to
//     where they began.
//   - A web view without a service worker: `localStorage` keeps the session. The phone's page opens from
//     the HTTP cache; other pages need a network to open.
//   - A new page: loads `staff.js` and `signin.js` after `client.js`, and names its roles in `<body data-roles="officer
//     approver">`. `ask` then sends and renews the token.
//
// # The operator's page
//
// Every process except the backbones samples its own metrics every 15 seconds, keeps an hour in memory, and evaluates its
// own alerts with the same thresholds as Prometheus. `/ops` reads them from `GET /v1/monitor` every two seconds. The page
// evaluates nothing: it sends what it has seen to `POST /v1/diagnosis` of any process that answers, and shows the diagnosis
// that package alerts makes there. So it needs no leader, and no process in particular.
//
//   - A restart clears a process's history and its pending alerts. Charts omit an unreachable process, unless the
//     page was already open.
//   - The charts exclude the page's own requests and sign-ins. Latency buckets are a factor of three apart.
//   - Reports of drills and load tests are written where the command ran. To see a report on the page, copy its
//     folder to a display's host.
//
// # What the phone requests
//
// Opening the code takes one request, `GET /v1/opening`, even without a service worker. The phone repeats it
// when the page becomes visible, and after `refresh_after_s` with jitter. It sends other requests only in these
// cases:
//
//   - Endpoints, the page itself, appeals: when the answer names a new version. An open or recently answered appeal
//     is read at each opening.
//   - The masked name: once, and when "Me" is opened while the name is unknown.
//   - Notices of contact searches, with an access token for them: where the places subsystem runs, once on a
//     new phone, then at each opening of a person who shares visits or is restricted.
//   - Whether visits are still recorded: for a person who shares positions, or who shares visits while no
//     outbreak applies.
//
// When the province reports overload or is silent, a phone whose saved code would pass a gate delays its next
// request, even if the page is reopened. After a refusal it waits 30 seconds, and twice as long after each
// further refusal, up to ten minutes plus jitter. "Refresh" still asks at once.
//
// The next steps come from the answer's `next_steps`, which `display/internal/healthcode/steps` computes. An
// answer's bookings can be minutes old, so the phone prefers those that its booking screen has just read.
//
// # Probes and retries
//
// A staff page in use probes after 30 seconds without an answer. After two idle minutes it checks only its
// sign-in, every five minutes. A write whose answer is lost is reported as unknown, and a repeat uses the same
// idempotency key. Answers that arrive out of order are dropped.
//
// # Scanning
//
// The gate and the booth read from a hand scanner, a card reader that types, the camera or the keyboard.
//
//   - A scan counts wherever the focus is, except in another text field.
//   - A number whose form fits only one kind of document is read as that kind. A valid resident ID overrides
//     any selection but "Child". At a booth, a Taiwan permit requires its selection.
//   - For a passport, select "Passport" and enter the country, or scan the machine-readable zone (ICAO 9303).
//   - A paper card holds a pseudonym and an expiry date, as in `p_…-20231231`. It is not signed, so the gate
//     asks for the document too. A booth accepts an expired card.
//   - A gate compares a saved code with a document that is shown within a minute.
//
// # Limits
//
//   - Browsers allow the camera and offline use only on `localhost` or with a publicly trusted certificate.
//   - A process that listens on `0.0.0.0` is not in the list of endpoints.
//   - `/ops` lists only the drill and load reports on the displays' hosts, under `drills/reports` and `load`.
//   - A site that was recorded by its id is shown by name only if it is a published testing site.
//   - Only current Chromium is tested. esbuild lowers the syntax for older browsers, but adds no missing APIs.
//   - Bundling delays the first request for each page at each process. `go test ./internal/pages
//     -bench FirstPhone` measures that delay.
//   - The phone shows its offline token only if that has the colour of the last answer. So after a yellow
//     answer without data, an offline phone shows no QR code.
//   - Behind a proxy, a code server may answer just before it learns of the person's own declaration. The next
//     refresh has the new colour.
package pages
