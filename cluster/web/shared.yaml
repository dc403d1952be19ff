paths:
  /v1/access:
    get:
      operationId: showAccess
      tags: [access]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Get the caller's identity and the access control mode
      responses:
        "200":
          description: The caller's access token, as this process reads it.
          content:
            application/json:
              schema:
                type: object
                required: [province, mode, issues, records, heard_s]
                properties:
                  province: {type: string}
                  mode: {type: string, enum: [observe, enforce]}
                  issues: {type: boolean, description: This process signs grants and access tokens.}
                  records: {type: integer, description: The number of grants and revocations that this process has.}
                  heard_s: {type: number, nullable: true, description: Seconds since another process last responded.}
                  provider: {type: boolean, description: People can sign in at an identity provider.}
                  idle_minutes: {type: integer, description: The office's page signs out after this many minutes without input.}
                  now: {type: string, format: date-time, description: The time that this process uses to validate proofs.}
                  principal: {type: string}
                  roles: {type: array, items: {type: string}}
                  division: {type: string}
                  unit: {type: string, description: The site or lab.}
                  ends: {type: string, format: date-time}
              example:
                province: guizhou
                mode: enforce
                issues: true
                records: 12
                heard_s: 0.4
                principal: officer-17
                roles: [officer]
                division: "520103"
                ends: "2022-09-05T08:00:00Z"
        default: {$ref: "#/components/responses/Problem"}
  /v1/access/grants:
    get:
      operationId: showGrants
      tags: [access]
      x-roles: [operator, auditor]
      summary: List the grants and revocations in the caller's territory, ordered by principal
      parameters:
        - {name: principal, in: query, schema: {type: string}, description: "A case-insensitive name, or the id of a grant."}
        - name: state
          in: query
          schema: {type: string, enum: [waiting, refused, granted, enrolled, ended, revoked, distrusted, excluded]}
        - {name: role, in: query, schema: {type: string}}
        - name: limit
          in: query
          schema: {type: integer, minimum: 1, maximum: 1000}
          description: If omitted, all grants are returned.
        - {name: after, in: query, schema: {type: string}, description: The `next` value of the previous page.}
      responses:
        "200":
          description: The grants.
          content:
            application/json:
              schema:
                type: object
                required: [grants]
                properties:
                  next: {type: string, description: Send it as `after` to get the next page. Absent on the last page.}
                  grants:
                    type: array
                    items:
                      type: object
                      required: [grant, principal, roles, by, at, until, state]
                      properties:
                        grant: {type: string}
                        principal: {type: string}
                        roles: {type: array, items: {type: string}}
                        division: {type: string}
                        unit: {type: string}
                        persons: {type: array, items: {type: string}}
                        days: {type: integer, description: "For a pending grant, how long it will last."}
                        by: {type: string}
                        confirmed_by: {type: string}
                        at: {type: string, format: date-time}
                        until:
                          type: string
                          format: date-time
                          description: When the grant expires. For a pending grant, the deadline for confirmation.
                        state: {type: string, enum: [waiting, refused, granted, enrolled, ended, revoked, distrusted, excluded]}
                        enrolled: {type: boolean}
                        revoked: {type: boolean, description: "The grant is revoked, refused or distrusted."}
                        revoked_by: {type: string}
                        reason: {type: string}
              example:
                grants:
                  - grant: k5wq2mzt7hxc4bnr
                    principal: officer-17
                    roles: [officer]
                    division: "520103"
                    by: operator-1
                    at: "2022-09-05T00:30:00Z"
                    until: "2022-09-12T00:30:00Z"
                    state: enrolled
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: grant
      tags: [access]
      x-roles: [operator]
      x-scope: division
      summary: Grant roles to a principal
      description: The response has a one-time code that enrols one device within a day.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [principal, roles]
              additionalProperties: false
              properties:
                principal: {type: string, minLength: 1, maxLength: 64}
                roles:
                  type: array
                  minItems: 1
                  items:
                    type: string
                    enum:
                      [booth, lab, officer, approver, gate, citizen, auditor, operator, sre, rules, group, community,
                       metrics, feeder, realname]
                division: {type: string, description: A prefix of a GB/T 2260 code. Defaults to the whole province.}
                new_division:
                  type: boolean
                  description: >-
                    Accept an unknown division, such as a new county. The division stays known while it has an active
                    grant.
                unit: {type: string, description: The site or lab.}
                persons: {type: array, items: {type: string}, description: The pseudonyms of a citizen and their wards.}
                days: {type: integer, minimum: 1, maximum: 1098, default: 365, description: How many days the grant lasts.}
                code:
                  type: string
                  pattern: "^[a-z2-7]{16}-[a-z2-7]{16}$"
                  description: The one-time enrolment code. Generated if omitted.
            example: {principal: officer-17, roles: [officer], division: "520103", days: 90}
      responses:
        "200":
          description: The grant.
          content:
            application/json:
              schema: &accessChange
                type: object
                required: [with]
                properties:
                  grant: {type: string}
                  code: {type: string}
                  waits: {type: boolean, description: The grant awaits a second operator's confirmation.}
                  unknown: {type: boolean, description: The revoked name had no grant.}
                  pass: {type: string}
                  with: {type: integer, description: The number of other processes that have received the change.}
                  missing: {type: array, items: {type: string}}
              example: {grant: k5wq2mzt7hxc4bnr, code: k5wq2mzt7hxc4bnr-t3nb6rzq2xwk7dmh, with: 21}
        default: {$ref: "#/components/responses/Problem"}
  /v1/access/confirmations:
    post:
      operationId: confirmGrant
      tags: [access]
      x-roles: [operator]
      x-scope: division
      summary: Confirm a grant that another operator requested
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [grant]
              additionalProperties: false
              properties:
                grant: {type: string}
            example: {grant: k5wq2mzt7hxc4bnr}
      responses:
        "200":
          description: The grant is in force.
          content:
            application/json:
              schema: *accessChange
              example: {with: 21}
        default: {$ref: "#/components/responses/Problem"}
  /v1/access/revocations:
    post:
      operationId: revoke
      tags: [access]
      x-roles: [operator]
      x-scope: division
      summary: Revoke a grant or all of a principal's grants, or refuse a pending grant
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [what, reason]
              additionalProperties: false
              properties:
                what: {type: string, minLength: 1, description: A grant id or a principal.}
                reason: {type: string, minLength: 1}
                no_grant: {type: boolean, description: The principal has access tokens but no grant.}
            example: {what: officer-17, reason: the device was lost}
      responses:
        "200":
          description: The revocation is in force on this process.
          content:
            application/json:
              schema: *accessChange
              example: {with: 21}
        default: {$ref: "#/components/responses/Problem"}
  /v1/access/enrolments:
    post:
      operationId: enrol
      tags: [access]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Enrol a device's key with a grant's code, and get the first access token
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [code, key]
              additionalProperties: false
              properties:
                code: {type: string}
                key:
                  type: string
                  description: An Ed25519 public key, or the SHA-256 of a P-256 key's uncompressed point, in base64.
            example: {code: k5wq2mzt7hxc4bnr-t3nb6rzq2xwk7dmh, key: PUAXw+hD…}
      responses:
        "200":
          description: The access token.
          content:
            application/json:
              schema: *accessChange
              example: {pass: eyJhbGciOi…, with: 0}
        default: {$ref: "#/components/responses/Problem"}
  /v1/access/passes:
    post:
      operationId: renewPass
      tags: [access]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Renew a device's access token
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [grant, at, signature]
              additionalProperties: false
              properties:
                grant: {type: string}
                at: {type: string, format: date-time}
                signature:
                  type: string
                  description: >-
                    In base64, the device's signature of three lines without a final line feed: `qianma pass`, `grant`,
                    and `at` as it is sent. A P-256 key signs `at` in whole seconds of UTC.
                key:
                  type: string
                  format: byte
                  description: For a P-256 key, its uncompressed point. The signature is then r followed by s, 32 bytes each.
                binding:
                  type: string
                  description: For a key that was not enrolled, the binding that sign-in returned with the access token.
            example: {grant: k5wq2mzt7hxc4bnr, at: "2022-09-05T00:30:00Z", signature: kqAJqfDU…}
      responses:
        "200":
          description: The access token.
          content:
            application/json:
              schema: *accessChange
              example: {pass: eyJhbGciOi…, with: 0}
        default: {$ref: "#/components/responses/Problem"}
  /v1/access/sign-in:
    get:
      operationId: signInByBrowser
      tags: [access]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Redirect a browser to the identity provider
      parameters:
        - name: to
          in: query
          schema: {type: string, default: /}
          description: The page to return to. The access token is added as a URL fragment.
        - name: role
          in: query
          schema: {type: string}
          description: The role to sign in as, or a comma-separated list of acceptable roles.
        - name: key
          in: query
          schema: {type: string}
          description: >-
            The SHA-256 of the browser's key, in base64. The page then gets a binding with the access token, or
            #refused=CODE.
        - name: from
          in: query
          schema: {type: string}
          description: >-
            The page's origin. If it differs from the identity provider's redirect target, the request fails with
            conflict.
      responses:
        "303": {description: A redirect to the identity provider.}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: signIn
      tags: [access]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Start sign-in from a program
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [redirect]
              additionalProperties: false
              properties:
                redirect: {type: string, format: uri, description: The URL on which the program listens on the user's machine.}
            example: {redirect: "http://127.0.0.1:49152/"}
      responses:
        "200":
          description: The values to send back when sign-in finishes, and the URL at which the user signs in.
          content:
            application/json:
              schema:
                type: object
                required: [state, nonce, verifier, redirect, url]
                properties:
                  state: {type: string}
                  nonce: {type: string}
                  verifier: {type: string}
                  redirect: {type: string}
                  url: {type: string, format: uri}
              example:
                state: "…"
                nonce: "…"
                verifier: "…"
                redirect: http://127.0.0.1:49152/
                url: https://id.example/authorize
        default: {$ref: "#/components/responses/Problem"}
  /v1/access/sign-in/done:
    get:
      operationId: signedInByBrowser
      tags: [access]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Finish a browser's sign-in, as the identity provider's redirect target
      parameters:
        - {name: state, in: query, schema: {type: string}}
        - {name: code, in: query, schema: {type: string}}
      responses:
        "303": {description: The page.}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: signedIn
      tags: [access]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Finish sign-in from a program, and get an access token
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [state, nonce, verifier, redirect, code]
              additionalProperties: false
              properties:
                state: {type: string}
                nonce: {type: string}
                verifier: {type: string}
                redirect: {type: string}
                code: {type: string, description: The authorisation code from the identity provider.}
                role: {type: string}
            example: {state: "…", nonce: "…", verifier: "…", redirect: "http://127.0.0.1:49152/", code: "…", role: officer}
      responses:
        "200":
          description: The access token.
          content:
            application/json:
              schema: *accessChange
              example: {pass: eyJhbGciOi…, with: 0}
        default: {$ref: "#/components/responses/Problem"}
  /v1/access/emergency:
    post:
      operationId: vouch
      tags: [access]
      x-roles: [operator]
      summary: Request or confirm an emergency access token for somebody who cannot sign in
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                principal: {type: string}
                role: {type: string}
                reason: {type: string}
                request: {type: string, description: "To confirm, send the `request` value that the first operator received."}
            example: {principal: officer-17, role: officer, reason: the identity provider is down}
      responses:
        "200":
          description: The request for the second operator, or the access token.
          content:
            application/json:
              schema:
                type: object
                properties:
                  request: {type: string}
                  pass: {type: string}
                  with: {type: integer}
              example: {request: "…"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/access/refusals:
    get:
      operationId: showRefusals
      tags: [access]
      x-roles: [operator, auditor, sre]
      summary: Count the requests that were refused, or would be under enforcement, by route and code
      responses:
        "200":
          description: The counts since the process started.
          content:
            application/json:
              schema:
                type: object
                required: [mode, refusals]
                properties:
                  mode: {type: string}
                  refusals: {type: array, items: {type: object}}
              example: {mode: enforce, refusals: [{route: GET /v1/code, code: pass_expired, count: 3}]}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit:
    get:
      operationId: searchAudit
      tags: [access]
      x-roles: [auditor, citizen]
      x-scope: person
      summary: Search the audit logs of all processes, newest entries first
      parameters:
        - name: person
          in: query
          schema: {type: string, pattern: "^p_[a-z2-7]{26}$"}
          description: The person whose data was accessed.
        - {name: by, in: query, schema: {type: string}, description: The principal who made the request.}
        - {name: from, in: query, schema: {type: string, format: date-time}}
        - {name: to, in: query, schema: {type: string, format: date-time}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000}}
      responses:
        "200":
          description: The entries, and any gaps in the search.
          content:
            application/json:
              schema:
                type: object
                required: [entries, silent]
                properties:
                  entries: {type: array, items: {type: object}}
                  next:
                    type: string
                    format: date-time
                    description: >-
                      Send it as `to` to get older entries. All entries with exactly this time are on this page, even
                      beyond `limit`.
                  silent:
                    type: array
                    items: {type: string}
                    description: Unreachable processes. Copies of their logs were searched instead.
                  persons:
                    type: array
                    items: {type: string}
                    description: >-
                      For a search by person on a display node: the person and their linked documents, all of which were
                      searched.
                  missing:
                    type: array
                    description: The periods for which no searched log or copy covers a process.
                    items:
                      type: object
                      required: [process]
                      properties:
                        process: {type: string}
                        after: {type: string, format: date-time}
                        before: {type: string, format: date-time}
              example: {entries: [], silent: [mobile-display-2]}
        default: {$ref: "#/components/responses/Problem"}
  /v1/doors:
    get:
      operationId: showDoors
      tags: [operations]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List the province's processes and their endpoints
      responses:
        "200":
          description: The list.
          content:
            application/json:
              schema:
                type: object
                required: [province, process, carrier, doors]
                properties:
                  province: {type: string}
                  process: {type: string}
                  carrier: {type: string}
                  doors: {type: array, items: {type: object}}
                  carrier_names: {type: object, additionalProperties: {type: string}, description: "What to call each carrier, if the province has chosen names."}
              example:
                province: guizhou
                process: unicom-display-1
                carrier: unicom
                doors: [{carrier: unicom, subsystem: display, url: "https://code.example"}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/status:
    get:
      operationId: showStatus
      tags: [operations]
      x-roles: [sre]
      summary: Get the status of the process
      responses:
        "200":
          description: The status.
          content:
            application/json:
              schema:
                type: object
                required: [process, carrier, version]
                properties:
                  process: {type: string}
                  carrier: {type: string}
                  version: {type: string}
                  exercises:
                    type: array
                    description: The drill and the load run that are under way, if any.
                    items:
                      type: object
                      required: [kind, name, since]
                      properties:
                        kind: {type: string, enum: [drill, load]}
                        name: {type: string}
                        since: {type: string, format: date-time}
              example: {process: unicom-display-1, carrier: unicom, version: "0.4.0"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/marks:
    get:
      operationId: showMarks
      tags: [operations]
      x-roles: [sre]
      summary: Get the process's watermark for each origin
      responses:
        "200":
          description: A sequence number and a digest for each origin.
          content:
            application/json:
              schema:
                type: object
                required: [process, origins]
                properties:
                  process: {type: string}
                  origins: {type: object}
                  moving:
                    type: array
                    description: Shards whose local replica is being resynchronised or removed.
                    items: {type: integer}
                  holders:
                    type: array
                    description: For each placed shard, this carrier's processes that have a replica.
                    items: {type: array, items: {type: string}}
              example: {process: unicom-display-1, origins: {}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/monitor:
    get:
      operationId: showMonitor
      tags: [operations]
      x-roles: [sre]
      summary: Get the process's traffic in the last hour, and the alerts from its own metrics
      parameters:
        - name: after
          in: query
          schema: {type: string, format: date-time}
          description: Return only the traffic after this time.
      responses:
        "200":
          description: The state at the last sample. A restart clears the history.
          content:
            application/json:
              schema:
                type: object
                required: [step_seconds, latency_bounds, traffic, alerts, gauges]
                properties:
                  step_seconds: {type: number}
                  sampled_at: {type: string, format: date-time, description: Missing before the first sample.}
                  latency_bounds:
                    type: array
                    items: {type: number}
                    description: The upper bounds of the latency buckets, in seconds.
                  traffic:
                    type: array
                    description: The samples, oldest first, excluding requests to operations routes. Counts of 0 are omitted.
                    items:
                      type: object
                      required: [at, seconds]
                      properties:
                        at: {type: string, format: date-time}
                        seconds: {type: number, description: How long before `at` the counts began.}
                        requests: {type: integer}
                        failed: {type: integer, description: The number of 5xx responses.}
                        refused: {type: integer, description: The number of 429 responses.}
                        latency:
                          type: array
                          items: {type: integer}
                          description: >-
                            The number of requests in each bucket of latency_bounds, followed by the number above the
                            last bound.
                        metrics:
                          type: object
                          additionalProperties: {type: number}
                          description: >-
                            A few metrics by name: the growth of a counter, the greatest series of a gauge, and the
                            growth of a histogram's NAME_sum and NAME_count.
                  alerts:
                    type: array
                    items:
                      type: object
                      required: [name, severity, firing, since, value]
                      properties:
                        name: {type: string, description: The alert's name in the Prometheus rules.}
                        severity: {type: string, enum: [warning, critical]}
                        firing: {type: boolean, description: False while the alert is pending.}
                        since: {type: string, format: date-time}
                        labels: {type: object, additionalProperties: {type: string}}
                        value: {type: number}
                  gauges:
                    type: object
                    additionalProperties: {type: number}
                    description: The size of the disk and its free bytes.
              example:
                step_seconds: 10
                sampled_at: "2022-09-05T08:00:00Z"
                latency_bounds: [0.01, 0.1]
                traffic: [{at: "2022-09-05T08:00:00Z", seconds: 10, requests: 840, latency: [800, 39, 1]}]
                alerts: []
                gauges: {}
        default: {$ref: "#/components/responses/Problem"}
  /v1/diagnosis:
    post:
      operationId: diagnose
      tags: [operations]
      x-roles: [sre]
      summary: Evaluate the alerts over what the caller has seen of all processes
      description: The page `/ops` calls it. It stores nothing, and asks no other process.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [processes]
              additionalProperties: false
              properties:
                runbook: {type: boolean, description: Also return the texts of all alerts.}
                processes:
                  type: object
                  description: What each process has told the caller, by its name. Unknown names are ignored.
                  additionalProperties:
                    type: object
                    additionalProperties: false
                    properties:
                      answers: {type: boolean}
                      ready: {type: boolean}
                      leaders: {type: object, additionalProperties: {type: string}, description: "The leader of each of its shards, or an empty string."}
                      held: {type: object, additionalProperties: {type: integer}, description: "The sequence numbers of `GET /v1/marks`, by origin."}
                      expected: {type: object, additionalProperties: {type: integer}, description: "The field of `GET /v1/status`, read before any process's marks."}
                      metrics: {type: object, additionalProperties: {type: number}, description: "The gauges and the last metrics of `GET /v1/monitor`."}
                      alerts: {type: array, items: {type: object}, description: "The alerts of `GET /v1/monitor`."}
            example: {processes: {unicom-nucleic-1: {answers: false}, unicom-nucleic-2: {answers: true, ready: true}}}
      responses:
        "200":
          description: The alerts that no other alert explains. Critical alerts come first, and causes before their symptoms.
          content:
            application/json:
              schema:
                type: object
                required: [findings]
                properties:
                  findings:
                    type: array
                    items:
                      type: object
                      required: [name, severity, firing, processes, runbook]
                      properties:
                        name: {type: string, description: The alert's name in the Prometheus rules.}
                        severity: {type: string, enum: [none, warning, critical], description: "Only `QianmaDrain` has `none`."}
                        firing: {type: boolean, description: False while the alert is pending.}
                        since: {type: string, format: date-time, description: Missing unless a process has reported the alert.}
                        processes: {type: array, items: {type: string}}
                        runbook: {type: string, description: The alert's section of the manual.}
                  runbook:
                    type: array
                    items:
                      type: object
                      required: [name, by_drill, en, zh]
                      properties:
                        name: {type: string}
                        by_drill: {type: boolean, description: A drill silences the alert.}
                        en: {type: object, additionalProperties: {type: string}, description: "In English: `title`, `effect`, `advice`, the incident's `steps` if it has a page, and an effect under each subsystem's name if the effects differ."}
                        zh: {type: object, additionalProperties: {type: string}, description: The same in Chinese.}
              example:
                findings:
                  - {name: QianmaProcessDown, severity: warning, firing: true, processes: [unicom-nucleic-1], runbook: "docs/alerts.md#qianmaprocessdown"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/mishaps:
    get:
      operationId: showMishaps
      tags: [operations]
      x-roles: [sre]
      summary: List the faults that drills have injected into the process
      responses:
        "200":
          description: The injected faults. Empty if the process was not started for drills.
          content:
            application/json:
              schema:
                type: object
                required: [process, orders]
                properties:
                  process: {type: string}
                  orders: {type: array, nullable: true, items: {type: object}}
              example: {process: unicom-display-1, orders: null}
        default: {$ref: "#/components/responses/Problem"}
  /livez:
    get:
      operationId: live
      tags: [operations]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Check whether the process is alive
      responses:
        "200": {description: The process is alive.}
  /readyz:
    get:
      operationId: ready
      tags: [operations]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Check whether the process is ready for requests
      parameters:
        - {name: verbose, in: query, allowEmptyValue: true, schema: {type: string}, description: Also list the checks that pass.}
      responses:
        "200": {description: Ready.}
        "503": {description: The process is not ready. The body gives the reasons.}
  /metrics:
    get:
      operationId: showMetrics
      tags: [operations]
      x-roles: [sre, metrics]
      summary: Get metrics in the Prometheus format
      responses:
        "200": {description: The metrics.}
        default: {$ref: "#/components/responses/Problem"}
  /debug/pprof/:
    get:
      operationId: showProfiles
      tags: [operations]
      x-roles: [sre]
      summary: Get runtime profiles, for callers on the same host
      responses:
        "200": {description: The list of profiles.}
        default: {$ref: "#/components/responses/Problem"}
