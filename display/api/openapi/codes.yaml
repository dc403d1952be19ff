tags:
  - {name: codes, description: "Health codes, QR tokens and checks at gates."}
paths:
  /v1/code:
    get:
      operationId: showCode
      tags: [codes]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Get a person's health code, with its reasons, data age and signed QR token
      parameters:
        - $ref: "common.yaml#/components/parameters/PersonQuery"
        - $ref: "#/components/parameters/Place"
        - $ref: "#/components/parameters/Include"
        - $ref: "#/components/parameters/Holder"
        - $ref: "#/components/parameters/Lang"
        - $ref: "common.yaml#/components/parameters/Seen"
      responses:
        "200":
          description: The health code. A person without any record also has a code.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Answer"}
              examples: {typical: {$ref: "#/components/examples/Answer"}}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/opening:
    get:
      operationId: openCode
      tags: [codes]
      security: [{device: []}, {accessToken: []}]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Get everything that a phone needs to show a code, in one request
      description: >-
        A signed-in device sends "Authorization: Device OWNER.SECRET" instead of an access token. The response is the
        same as for GET /v1/code, plus `versions`, and an offline token if a new token is due.
      parameters:
        - $ref: "common.yaml#/components/parameters/PersonQuery"
        - $ref: "#/components/parameters/Holder"
        - $ref: "#/components/parameters/Lang"
        - $ref: "common.yaml#/components/parameters/Seen"
        - name: offline
          in: query
          allowEmptyValue: true
          schema: {type: string}
          description: >-
            The `offline_tag` of the offline token that the phone has saved. Omit the parameter if the client does not
            use offline tokens.
        - name: urgent
          in: query
          schema: {type: boolean}
          description: The saved code is not green, or its test is pending or too old. Under overload, such requests are served first.
      responses:
        "200":
          description: The code.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Answer"}
              examples: {typical: {$ref: "#/components/examples/Answer"}}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/code.png:
    get:
      operationId: drawCode
      tags: [codes]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Get the QR image of the online or offline token
      parameters:
        - $ref: "common.yaml#/components/parameters/PersonQuery"
        - $ref: "#/components/parameters/Place"
        - $ref: "#/components/parameters/Include"
        - $ref: "#/components/parameters/Holder"
        - $ref: "#/components/parameters/Lang"
        - $ref: "common.yaml#/components/parameters/Seen"
      responses:
        "200": {description: A PNG image. The headers X-Token-Kind and X-Token-Expires-At describe the token.}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/verify:
    post:
      operationId: verify
      tags: [codes]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      x-scope: person
      summary: Verify a QR token
      description: >-
        A QR token states the code at the time of issue. With the access token of a gate or an officer, it is valid only
        if its holder may pass, and an offline token only with a fresh stamp or its holder's document. To also get a person's current code, send `person` or `document`. A gate can
        make 600 such lookups a minute, and does not get the reasons. The person can see the lookups for 14
        days in GET /v1/audit.
      parameters:
        - name: neighbours
          in: query
          schema: {type: boolean}
          description: Also accept QR tokens of trusted provinces. Set it only if the client reads `neighbour` in the response.
        - name: current
          in: query
          schema: {type: boolean}
          description: The gate can ask for a document instead, so this request is refused sooner under overload.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                token: {type: string, description: "Omit it, or leave it empty, to look a person up by identity document alone."}
                person: {$ref: "common.yaml#/components/schemas/Person"}
                document: {$ref: "common.yaml#/components/schemas/Document"}
                place: {$ref: "common.yaml#/components/schemas/Division"}
            example: {token: "QM1:RRQT9P60GO0E25X…"}
      responses:
        "200":
          description: Whether the token is valid and, if it is not, the reason.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Verdict"}
              example:
                valid: true
                claims:
                  kind: online
                  issuer: mobile
                  colour: green
                  level: green
                  stale: false
                  under_management: false
                  issued_at: "2022-09-05T08:00:00Z"
                  expires_at: "2022-09-05T08:01:00Z"
                  as_of: "2022-09-05T08:00:00Z"
                  negative_within_h: 8
                  age_s: 12
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/keys:
    get:
      operationId: showKeys
      tags: [codes]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Get every carrier's public keys, to verify QR tokens offline
      responses:
        "200":
          description: The key set.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/KeySet"}
              example:
                keys:
                  - kid: "9f2c41d0"
                    alg: EdDSA
                    carrier: mobile
                    public: PUAXw-hD…
                    not_before: "2022-09-05T00:30:00Z"
                    not_after: "2022-09-12T00:30:00Z"
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/gate-list:
    get:
      operationId: showGateList
      tags: [codes]
      x-roles: [gate, officer]
      x-scope: division
      summary: Get today's offline restriction list for a gate
      description: >-
        A Golomb-coded set of digests of the identity documents of the people who are restricted in the division. A
        match is a reason to question the person, and is not a colour. The list expires at midnight, China Standard
        Time.
      parameters:
        - {name: division, in: query, required: true, schema: {$ref: "common.yaml#/components/schemas/Division"}}
      responses:
        "200":
          description: The signed list.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [format, division, as_of, people, missing, one_in, key, filter, kid, signature]
                properties:
                  format: {type: integer, enum: [1]}
                  division: {$ref: "common.yaml#/components/schemas/Division"}
                  as_of: {type: string, format: date-time}
                  people: {type: integer, description: The number of documents in the list.}
                  missing:
                    type: integer
                    description: >-
                      The number of restricted people whose document is unknown, plus the people whose record cannot be
                      read.
                  positives_unknown:
                    type: boolean
                    description: >-
                      People with positive results may be missing from the list and the counts. Also keep today's last
                      list that did not have this flag. The signature does not cover this field.
                  one_in: {type: integer, description: "The false positive rate: one in this many unlisted documents matches."}
                  key: {type: string, description: The key of the digests. Each list has a different key.}
                  filter: {type: string, format: byte}
                  kid: {type: string, description: The id of the token key that signed the list.}
                  signature: {type: string, format: byte}
              example:
                format: 1
                division: "520103"
                as_of: "2022-09-05T08:00:00Z"
                people: 42
                missing: 0
                one_in: 1024
                key: "…"
                filter: AAAA
                kid: "9f2c41d0"
                signature: AAAA
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/groups/check:
    post:
      operationId: checkGroup
      tags: [codes]
      x-roles: [group]
      x-scope: person
      summary: Check which members of the caller's group may enter
      description: >-
        The row of a person who has not consented has the code consent_missing and no result. Needs an access token even
        if access control is not enforced.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              properties:
                rows: {type: array, maxItems: 1000, items: {$ref: "common.yaml#/components/schemas/Named"}}
            example: {rows: [{document: {kind: resident, number: "529900199001280017"}}]}
      responses:
        "200":
          description: One result for each row of the request.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [rows]
                properties:
                  rows:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [row]
                      properties:
                        row: {type: integer}
                        result:
                          type: string
                          enum: [pass, ask]
                          description: "`pass` means that the code is green and the person is not under management."
                        stale: {type: boolean, description: Set with `pass` if the latest tests or restrictions may be missing.}
                        doubtful: {type: boolean, description: The document number is not a valid number.}
                        code: {type: string}
                        message: {type: string}
                        fix: {type: string}
              example: {rows: [{row: 0, result: pass}]}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/booths/looks:
    post:
      operationId: lookAtBooth
      tags: [codes]
      x-roles: [booth]
      summary: Get a person's masked name at a booth, and whether their code is red
      description: >-
        Needs an access token even if access control is not enforced. It is rate limited and recorded in the same way as
        a gate's lookup.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              description: Send either `person` or `document`.
              additionalProperties: false
              properties:
                person: {$ref: "common.yaml#/components/schemas/Person"}
                document: {$ref: "common.yaml#/components/schemas/Document"}
            example: {document: {kind: resident, number: "529900199001280017"}}
      responses:
        "200":
          description: The result. A person without any record has no name and is not red.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [red, stale]
                properties:
                  name: {type: string, example: 张**}
                  red: {type: boolean}
                  single_tube:
                    type: boolean
                    description: >-
                      Do not pool this person. Their code is red, or they need a retest, for example after a positive
                      pool.
                  doubtful: {type: boolean, description: The document number is not a valid number.}
                  stale: {type: boolean, description: The newest tests or restrictions may be missing.}
              example: {name: 张*, red: false, stale: false}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/gates/looks:
    get:
      operationId: showGateLooks
      tags: [codes]
      x-roles: [auditor]
      summary: Count each gate's lookups on one of the last 14 days
      description: Needs an access token even if access control is not enforced.
      parameters:
        - name: day
          in: query
          schema: {type: string, format: date}
          description: The day in China Standard Time. Defaults to today.
      responses:
        "200":
          description: The counts, with the busiest gate first.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [day, gates, silent]
                properties:
                  day: {type: string, format: date}
                  gates:
                    type: array
                    items:
                      type: object
                      required: [gate, looks]
                      properties:
                        gate: {type: string}
                        looks: {type: integer}
                  silent:
                    type: array
                    items: {type: string}
                    description: Unreachable display nodes, whose lookups are not counted.
              example: {day: "2022-09-05", gates: [{gate: gate-4, looks: 312}], silent: []}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/codes/batch:
    post:
      operationId: showCodes
      tags: [codes]
      x-roles: [officer, citizen]
      x-scope: person
      summary: Get the colours of up to 1000 members of a group
      description: >-
        The members must have agreed to the check. The response identifies nobody, and nothing about the group is
        stored. If a row has its previous result in `was`, the row is returned only if the colour, level or reasons have
        changed.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rows]
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Member"}}
            example: {rows: [{document: {kind: resident, number: "529900199001280017"}}]}
          application/x-ndjson: {schema: {type: string, description: One Member per line.}}
      responses:
        "200":
          description: One result for each row of the request.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [codes]
                properties:
                  same: {type: integer, description: The number of rows omitted because they have not changed.}
                  codes: {type: array, items: {$ref: "#/components/schemas/MemberCode"}}
              example:
                codes:
                  - row: 0
                    colour: green
                    level: green
                    reasons: [negative_valid]
                    nucleic: negative
                    hours_since_sampling: 7
                    doses: 1
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  parameters:
    Place:
      name: place
      in: query
      description: >-
        The division in which the code is checked. If omitted, restrictions anywhere in the province affect the colour,
        as they do in every QR token.
      schema: {$ref: "common.yaml#/components/schemas/Division"}
    Include:
      name: include
      in: query
      description: >-
        Comma-separated extras. `offline` adds a token that is valid for a day and is marked as offline. `qr` adds an
        image of the token.
      schema: {type: string, pattern: "^(offline|qr)(,(offline|qr))*$"}
    Holder:
      name: holder
      in: query
      description: >-
        The encrypted document from POST /v1/persons/resolve. With include=offline, the token then identifies its holder
        (QM2), so that an offline verifier can compare the token with an identity card.
      schema: {type: string, maxLength: 512}
    Lang:
      name: lang
      in: query
      description: The language of words and reasons.
      schema: {type: string, enum: [zh, en], default: zh}
  schemas:
    Member:
      type: object
      additionalProperties: false
      description: Send exactly one of `document` and `person`.
      properties:
        document: {$ref: "common.yaml#/components/schemas/Document"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        was:
          type: object
          additionalProperties: false
          required: [colour, level, reasons]
          properties:
            colour: {$ref: "common.yaml#/components/schemas/Colour"}
            level: {$ref: "common.yaml#/components/schemas/Level"}
            reasons: {type: array, items: {$ref: "common.yaml#/components/schemas/ReasonCode"}}
    Answer:
      type: object
      additionalProperties: false
      required:
        [person, colour, level, word, known, under_management, reasons, nucleic, doses, data, rule_set, token,
         token_expires_at, seen, served_by]
      properties:
        person: {$ref: "common.yaml#/components/schemas/Person"}
        colour: {$ref: "common.yaml#/components/schemas/Colour"}
        level: {$ref: "common.yaml#/components/schemas/Level"}
        word: {type: string, minLength: 1}
        known:
          type: boolean
          description: >-
            False if the province has no record of the person, in which case the pages show no colour. True if the data
            is unreachable.
        under_management: {type: boolean, description: "The code is shown as green, but measures apply."}
        reasons:
          type: array
          minItems: 1
          description: The reasons, highest risk first.
          items: {$ref: "#/components/schemas/Reason"}
        next_steps:
          type: array
          description: What the person should know or do now, in order. A step never names a disease.
          items: {$ref: "#/components/schemas/NextStep"}
        later_steps:
          type: array
          description: The steps that a saved answer gains as time passes. Each has `appears_at`.
          items: {$ref: "#/components/schemas/NextStep"}
        nucleic:
          type: object
          nullable: true
          additionalProperties: false
          description: Null when no test data can be reached.
          required: [status, sampled_at, received_at, reported_at, hours_since_sampling, tube_pool]
          properties:
            status: {type: string, enum: [none, pending, negative, inconclusive, conflict, pool_positive_retest, positive]}
            sampled_at: {$ref: "common.yaml#/components/schemas/Moment"}
            received_at: {$ref: "common.yaml#/components/schemas/Moment"}
            reported_at: {$ref: "common.yaml#/components/schemas/Moment"}
            hours_since_sampling: {type: integer, nullable: true}
            tube_pool: {type: string, nullable: true, description: "1, 5, 10, 20 or household."}
            province: {type: string, description: "The province that performed the test, if it is not this province."}
            entered: {type: boolean, description: Two people in this province entered the test from a report.}
            valid_until:
              type: string
              format: date-time
              description: When the negative test expires under the rule set. It can be in the past.
            pending_since: {type: string, format: date-time, description: "When the newest swab was taken, if it has no result yet."}
        doses:
          type: object
          nullable: true
          additionalProperties: false
          required: [count, last_day]
          properties:
            count: {type: integer}
            last_day: {type: string, nullable: true}
        data:
          type: object
          additionalProperties: false
          required: [as_of, carriers, restrictions_as_of, source, stale, older_than_seen]
          properties:
            as_of: {$ref: "common.yaml#/components/schemas/Moment"}
            carriers: {$ref: "common.yaml#/components/schemas/Carriers"}
            restrictions_as_of: {$ref: "common.yaml#/components/schemas/Moment"}
            source: {$ref: "common.yaml#/components/schemas/Source"}
            stale:
              type: boolean
              description: Some data is older than the rule set's freshness limit. The reasons say which data.
            older_than_seen: {type: boolean, description: The client has already seen newer data.}
            blind:
              type: boolean
              description: The code would be green if data were not missing. No offline token is issued, so keep the saved token.
        rule_set: {type: string, example: guizhou@3}
        token: {type: string, description: The QR token. Empty if it could not be signed.}
        token_expires_at: {$ref: "common.yaml#/components/schemas/Moment"}
        erased_until:
          type: string
          format: date-time
          description: The person was erased. A phone must delete the data that it saved before this time.
        refresh_after_s:
          type: integer
          description: >-
            Seconds until the client should refresh. Shorter near a risk area, and longer for a green code while the
            province is overloaded.
        areas_in: {type: string, description: "The person's home county, if it has a risk area. This does not affect the colour."}
        offline_token:
          type: string
          description: >-
            Shown as it is, it needs an identity document at the gate. Show it behind a stamp: `QM3:`, offline_locator, the
            first 8 upper-case hexadecimal digits of SHA-256(offline_secret + ":" + floor(Unix seconds / 30)), and the token.
        offline_locator: {type: string, description: Save it with the offline token. It lets a server find the holder.}
        offline_secret: {type: string, description: "Save it with the offline token, and never show it."}
        offline_tag:
          type: string
          description: Only from /v1/opening. Save it with the offline token, and send it back as `offline`.
        versions:
          type: object
          description: Only from /v1/opening. Fetch a resource again when its version changes.
          additionalProperties: false
          required: [pages, doors, appeals]
          properties:
            pages: {type: string, description: Changes when the pages may have changed.}
            doors: {type: string, description: The version of /v1/doors.}
            appeals: {type: string, description: The version of the person's /v1/appeals. Empty if there is nothing to show.}
        offline_expires_at: {type: string, format: date-time}
        qr: {type: string, description: A PNG image as a data URI. Absent if it could not be rendered in time.}
        seen: {type: string, description: Send it as `seen` in the next request.}
        served_by: {type: string}
        rounds:
          type: array
          description: Up to three testing rounds at the person's home for which they have no swab. They do not affect the colour.
          items:
            type: object
            required: [round, title, opens, closes, standing]
            properties:
              round: {type: string}
              title: {type: string}
              opens: {type: string, format: date-time}
              closes: {type: string, format: date-time}
              standing: {type: string, enum: [due, excused, isolated, vaccinated, unknown, unplaced, moved_in]}
        silent:
          type: array
          description: Overdue suppliers, and overdue peers that are queried about the person. They do not affect the colour.
          items:
            type: object
            additionalProperties: false
            required: [kind, id, name, as_of]
            properties:
              kind: {type: string, enum: [supplier, peer]}
              id: {type: string}
              name: {type: string}
              as_of: {$ref: "common.yaml#/components/schemas/Moment"}
    NextStep:
      type: object
      additionalProperties: false
      required: [code, text]
      properties:
        code:
          type: string
          description: >-
            One of isolate, follow_order, retest, test, await_result, release_tests, wait, see_reasons, show_document,
            round, round_missed, test_valid, test_advised, nothing, apply, booked and found. More values may be added.
        text: {type: string}
        bookable: {type: boolean, description: A test at a public site between `from` and `until` fulfils the step.}
        tests_done: {type: integer, description: "For release_tests, the number of tests done. Absent if 0."}
        tests_needed: {type: integer}
        from: {type: string, format: date-time, description: Swabs taken before this time do not count.}
        until: {type: string, format: date-time}
        booked: {type: boolean, description: The person has booked a test that fulfils the step.}
        notice: {type: boolean, description: Show the step above the code until the person has acknowledged it.}
        appears_at: {type: string, format: date-time, description: Do not show the step before this time.}
        expires_at: {type: string, format: date-time, description: Do not show the step from this time on.}
    Reason:
      type: object
      additionalProperties: false
      required: [code, text]
      properties:
        code: {$ref: "common.yaml#/components/schemas/ReasonCode"}
        text: {type: string, minLength: 1}
        level: {$ref: "common.yaml#/components/schemas/Level"}
        since: {type: string, format: date-time}
        until: {type: string, format: date-time}
        source: {type: string, description: Division or carrier.}
        rule: {type: string, example: guizhou@3}
        scope:
          type: string
          description: >-
            Set if the restriction applies only in another division. It then has no level, and does not affect the
            colour here.
        office:
          type: object
          description: The responsible office, if the active rule set names an office.
          additionalProperties: false
          required: [name, telephone]
          properties:
            name: {type: string}
            telephone: {type: string}
        order:
          type: string
          description: What the person must do, if the active rule set has an order for the reason. `text` includes the order.
        test_by:
          type: string
          format: date-time
          description: The end of the day on which the next test is due. It can be in the past.
        disease: {type: string, description: "The id of the disease, unless it is COVID-19. Never returned to a verifier."}
        cause: {type: string, description: "The cause of the measure, as named in the disease file."}
    Verdict:
      type: object
      additionalProperties: false
      required: [valid]
      properties:
        valid:
          type: boolean
          description: >-
            Whether the QR token is valid and, for a gate or an officer, whether its holder may pass.
            If the request had no token, `valid` is false with the reason malformed, and
            the result is in `present`.
        reason: {type: string, enum: [malformed, unknown_key, bad_signature, expired, not_yet_valid, holder_may_not_pass, holder_unconfirmed]}
        message: {type: string}
        neighbour:
          type: object
          description: Set if a trusted province issued the token. `belongs` is then absent.
          required: [province, name, instruction]
          properties:
            province: {type: string}
            name:
              type: object
              required: [zh]
              properties:
                zh: {type: string}
                en: {type: string}
            instruction:
              type: string
              enum: [pass, card]
              description: "`card` means that the verifier must check the person's identity document."
        belongs: {type: boolean, description: Whether the token belongs to the person in the request.}
        doubtful: {type: boolean, description: The document number is not a valid number.}
        present: {$ref: "#/components/schemas/Presence"}
        current:
          type: object
          description: The current code of an offline token's holder. It is absent in any doubt; ask for the identity document then.
          additionalProperties: false
          required: [instruction, colour, under_management, negative_within_h, test_valid]
          properties:
            instruction: {type: string, description: "As in `present`. Admit the person only for `pass`."}
            colour: {type: string}
            under_management: {type: boolean}
            negative_within_h: {type: integer}
            test_valid: {type: boolean}
        claims:
          type: object
          additionalProperties: false
          required: [kind, issuer, colour, level, stale, under_management, issued_at, expires_at, as_of, age_s]
          properties:
            kind: {type: string, enum: [online, offline]}
            issuer: {type: string}
            colour: {$ref: "common.yaml#/components/schemas/Colour"}
            level: {$ref: "common.yaml#/components/schemas/Level"}
            stale: {type: boolean}
            under_management: {type: boolean}
            issued_at: {type: string, format: date-time}
            expires_at: {type: string, format: date-time}
            as_of: {$ref: "common.yaml#/components/schemas/Moment"}
            negative_within_h:
              type: integer
              description: The same as in Presence, at the time of issue. Absent unless the code is green.
            test_valid_for_h:
              type: integer
              description: >-
                The test was valid at the time of issue, and stays valid for at least this many hours. Present only if
                `negative_within_h` understates the validity.
            age_s: {type: integer, description: Seconds since the token was issued.}
    KeySet:
      type: object
      additionalProperties: false
      required: [keys]
      properties:
        grace: {$ref: "common.yaml#/components/schemas/Grace"}
        validity_hours: {type: integer, description: How long a negative test is valid under the rule set in force.}
        trusted:
          type: array
          description: The keys of trusted provinces, in the same format as `keys`. They never sign an offline restriction list.
          items:
            type: object
            required: [province, name, keys]
            properties:
              province: {type: string}
              name:
                type: object
                required: [zh]
                properties:
                  zh: {type: string}
                  en: {type: string}
              keys: {type: array, items: {type: object}}
        keys:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [kid, alg, carrier, public, not_before, not_after]
            properties:
              kid: {type: string}
              alg: {type: string}
              carrier: {type: string}
              public: {type: string, description: "The public key, in base64url."}
              not_before: {type: string, format: date-time}
              not_after: {type: string, format: date-time}
    Presence:
      type: object
      additionalProperties: false
      description: The current code of the person in the request.
      required: [known, colour, level, word, under_management, stale, as_of, reasons]
      properties:
        known:
          type: boolean
          description: False if the province has no record of the person. A green colour then has no meaning.
        colour: {$ref: "common.yaml#/components/schemas/Colour"}
        level: {$ref: "common.yaml#/components/schemas/Level"}
        word: {type: string, minLength: 1}
        under_management: {type: boolean}
        stale: {type: boolean}
        as_of: {$ref: "common.yaml#/components/schemas/Moment"}
        reasons:
          type: array
          description: Empty for a gate. For a gate, `level` also equals `colour`.
          items: {$ref: "#/components/schemas/Reason"}
        instruction:
          type: string
          enum: [pass, ask, stop, register]
          description: >-
            What a gate should do. `register` means that there is no record, so the gate should write down the person's
            details. `ask` means that a guard must decide: the code is yellow or orange, or it is green but under
            management or stale. A code that is stale only because one carrier is unreachable gets `pass`.
        name: {type: string, description: "The masked name, to compare with the identity card."}
        negative_within_h:
          type: integer
          description: >-
            A negative test was sampled within this many hours, in steps of two. 0 means no negative test within 124
            hours.
        test_valid: {type: boolean, description: The person has a negative test that is valid under the rule set.}
    MemberCode:
      type: object
      additionalProperties: false
      required: [row]
      properties:
        row: {type: integer}
        colour: {$ref: "common.yaml#/components/schemas/Colour"}
        level: {$ref: "common.yaml#/components/schemas/Level"}
        under_management: {type: boolean}
        reasons: {type: array, items: {$ref: "common.yaml#/components/schemas/ReasonCode"}}
        nucleic: {type: string}
        hours_since_sampling: {type: integer}
        doses: {type: integer}
        stale: {type: boolean}
        doubtful: {type: boolean, description: The document number is not a valid number.}
        code: {$ref: "common.yaml#/components/schemas/Code"}
        message: {type: string}
        fix: {type: string}
  examples:
    Answer:
      value:
        person: p_gd3e4bqq4nuofwmx44hom5lbrm
        colour: green
        level: green
        word: Green
        known: true
        under_management: false
        reasons:
          - {code: negative_valid, text: "Negative test, 7 h ago", level: green, since: "2022-09-05T00:30:00Z", rule: guizhou@0}
        nucleic:
          status: negative
          sampled_at: "2022-09-05T00:30:00Z"
          received_at: null
          reported_at: "2022-09-05T06:00:00Z"
          hours_since_sampling: 7
          tube_pool: "10"
        doses: {count: 1, last_day: "2021-06-01"}
        data:
          as_of: "2022-09-05T08:00:00Z"
          carriers: {unicom: {as_of: "2022-09-05T08:00:00Z", age_s: 0.1}, mobile: {as_of: "2022-09-05T08:00:00Z", age_s: 0.3}}
          restrictions_as_of: "2022-09-05T08:00:00Z"
          source: middle_store
          stale: false
          older_than_seen: false
        rule_set: guizhou@0
        token: QM1:RRQT9P60GO0E25X…
        token_expires_at: "2022-09-05T08:01:00Z"
        refresh_after_s: 30
        seen: CginBqW9aoDeCxIBAw.0
        served_by: mobile-codeserver-1
