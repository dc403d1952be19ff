tags:
  - {name: exchange, description: "Travellers, and the exchange of data with other provinces."}
paths:
  /v1/entered-tests:
    post:
      operationId: enterTest
      tags: [exchange]
      x-roles: [officer]
      x-scope: division
      summary: Enter another province's test from its report
      description: >-
        Needs a second person's approval. `evidence` names the lab and the report. Error codes: entered_test_invalid,
        entered_test_times, entered_test_differs, entered_test_voided, too_many_entered_tests, province_is_peer.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [province, outcome, pool, sampled_at, reported_at, evidence]
              properties:
                document: {$ref: "common.yaml#/components/schemas/Document"}
                person: {$ref: "common.yaml#/components/schemas/Person"}
                evidence: {$ref: "common.yaml#/components/schemas/Sentence"}
                source: {$ref: "common.yaml#/components/schemas/Division"}
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
                approver: {$ref: "common.yaml#/components/schemas/Operator"}
                province: {$ref: "common.yaml#/components/schemas/Division"}
                outcome: {type: string, enum: [negative, positive]}
                pool: {type: integer, minimum: 1, maximum: 20}
                sampled_at: {$ref: "common.yaml#/components/schemas/Time"}
                reported_at: {$ref: "common.yaml#/components/schemas/Time"}
            example:
              person: p_gd3e4bqq4nuofwmx44hom5lbrm
              province: "440000"
              outcome: negative
              pool: 1
              sampled_at: "2022-09-05T00:30:00Z"
              reported_at: "2022-09-05T06:00:00Z"
              evidence: lab 3, report 17
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/entered-tests/voids:
    post:
      operationId: voidEnteredTest
      tags: [exchange]
      x-roles: [officer]
      x-scope: division
      summary: Void an entered test
      description: >-
        Needs two people from the office that entered the test, or from a higher office. Error code:
        entered_test_unknown.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [tube, evidence]
              properties:
                document: {$ref: "common.yaml#/components/schemas/Document"}
                person: {$ref: "common.yaml#/components/schemas/Person"}
                evidence: {$ref: "common.yaml#/components/schemas/Sentence"}
                source: {$ref: "common.yaml#/components/schemas/Division"}
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
                approver: {$ref: "common.yaml#/components/schemas/Operator"}
                tube: {type: string, description: The test's `tube` in GET /v1/record.}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, tube: "#…", evidence: the report is for another person}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/arrivals:
    post:
      operationId: declareArrival
      tags: [exchange]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Declare an arrival, and query the provinces of origin for 14 days
      description: >-
        An officer can declare arrivals in their own territory. If the province runs the places subsystem, an arrival
        with `to` needs no peer, creates a task at the destination, and has the warning arrival_asks. Error codes:
        no_outbreak, no_peer, document_needed, document_doubtful, too_many_arrivals.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [from]
              properties:
                document: {$ref: "common.yaml#/components/schemas/Document"}
                person: {$ref: "common.yaml#/components/schemas/Person"}
                from: {type: array, minItems: 1, maxItems: 3, items: {$ref: "common.yaml#/components/schemas/Division"}}
                to: {$ref: "common.yaml#/components/schemas/Division"}
                day:
                  type: string
                  description: A date such as 2022-03-01, within the last 14 or the next 7 days. Defaults to today.
                means: {type: string, enum: [rail, air, road, water, other]}
                phone: {type: string, maxLength: 32, description: Stored encrypted.}
            example: {document: {kind: resident, number: "529900199001280017"}, from: ["120000"], to: "520103", means: rail}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
    get:
      operationId: showArrivals
      tags: [exchange]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: List a person's arrivals, the data received about them, and the provinces that follow them
      description: Covers all linked documents. If access control is enforced, `followed_by` is empty for an officer.
      parameters:
        - {name: person, in: query, required: true, schema: {$ref: "common.yaml#/components/schemas/Person"}}
      responses:
        "200":
          description: The arrivals, newest first.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                properties:
                  arrivals:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      properties:
                        id: {$ref: "common.yaml#/components/schemas/FactID"}
                        from: {type: array, items: {type: string}}
                        to: {$ref: "common.yaml#/components/schemas/Division"}
                        day: {type: string}
                        means: {type: string}
                        at: {type: string, format: date-time}
                        until: {type: string, format: date-time}
                        state:
                          type: string
                          enum: [following, checking, ended]
                          description: >-
                            `checking` means that the arrival has ended, but a province is still queried about open
                            measures or results.
                        risk: {type: string, enum: [high, medium, none, unknown]}
                        asks: {type: object, description: "What the rules require of the traveller, in `zh` and `en`."}
                        provinces:
                          type: array
                          items:
                            type: object
                            additionalProperties: false
                            properties:
                              province: {$ref: "common.yaml#/components/schemas/Division"}
                              name: {$ref: "common.yaml#/components/schemas/Text"}
                              state: {type: string, enum: [asking, heard, unanswered, not_a_peer]}
                              as_of: {type: string, format: date-time}
                  tests:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      properties:
                        id: {$ref: "common.yaml#/components/schemas/FactID"}
                        province: {$ref: "common.yaml#/components/schemas/Division"}
                        outcome: {type: string, enum: [pending, negative, positive, inconclusive, invalid, conflict]}
                        pool: {type: integer}
                        sampled_at: {type: string, format: date-time}
                        reported_at: {type: string, format: date-time}
                        set_aside: {type: boolean}
                  doses:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      properties:
                        province: {$ref: "common.yaml#/components/schemas/Division"}
                        dose: {type: integer}
                        day: {type: string}
                        product: {type: string}
                  measures:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      properties:
                        id: {$ref: "common.yaml#/components/schemas/FactID"}
                        province: {$ref: "common.yaml#/components/schemas/Division"}
                        cause: {type: string}
                        office: {$ref: "common.yaml#/components/schemas/Division"}
                        office_name: {$ref: "common.yaml#/components/schemas/Text"}
                        telephone: {type: string}
                        from: {type: string, format: date-time}
                        until: {type: string, format: date-time}
                        level:
                          type: string
                          description: >-
                            The risk level under this province's rules. Absent if the measure does not affect the
                            colour.
                        set_aside: {type: boolean}
                  stopped:
                    type: boolean
                    description: No outbreak is active, so arrivals are rejected and no province is queried.
                  masked:
                    type: boolean
                    description: >-
                      The caller rests on a sign-in code or a consent. Earlier arrivals that it did not send, and the
                      provinces that asked earlier, are left out. It is set whether or not anything was left out.
                  followed_by:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      properties:
                        province: {$ref: "common.yaml#/components/schemas/Division"}
                        asker: {$ref: "common.yaml#/components/schemas/Division"}
                        at: {type: string, format: date-time}
                        until: {type: string, format: date-time}
                        unasked: {type: boolean}
                        ended: {type: boolean}
              example:
                arrivals:
                  - id: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    from: ["120000"]
                    to: "520103"
                    day: "2022-09-05"
                    state: following
                    provinces: [{province: "120000", state: heard, as_of: "2022-09-05T08:00:00Z"}]
                tests:
                  - id: f_t3nb6rzq2xwk7dmh5cvy4jfgsa
                    province: "120000"
                    outcome: negative
                    pool: 1
                    sampled_at: "2022-09-05T00:30:00Z"
                    reported_at: "2022-09-05T06:00:00Z"
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/arrivals/end:
    post:
      operationId: endArrival
      tags: [exchange]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Stop querying other provinces about an arrival
      description: >-
        Each province is queried once more, and then for as long as its statements can affect the person's colour. Data
        already received applies for 14 more days.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [arrival]
              properties:
                document: {$ref: "common.yaml#/components/schemas/Document"}
                person: {$ref: "common.yaml#/components/schemas/Person"}
                arrival: {$ref: "common.yaml#/components/schemas/FactID"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, arrival: f_k5wq2mzt7hxc4bnr3dvj6yplae}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/set-asides:
    post:
      operationId: setAside
      tags: [exchange]
      x-roles: [officer]
      x-scope: division
      summary: Disregard another province's measure or test
      description: Needs two people from the person's county. The limit is 64 per document (too_many_set_aside).
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [id, evidence]
              properties:
                document: {$ref: "common.yaml#/components/schemas/Document"}
                person: {$ref: "common.yaml#/components/schemas/Person"}
                id: {$ref: "common.yaml#/components/schemas/FactID"}
                evidence: {$ref: "common.yaml#/components/schemas/Sentence"}
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
                approver: {$ref: "common.yaml#/components/schemas/Operator"}
                source: {$ref: "common.yaml#/components/schemas/Division"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, id: f_k5wq2mzt7hxc4bnr3dvj6yplae, evidence: release notice 8}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/peers:
    get:
      operationId: listPeers
      tags: [exchange]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List the provinces that can be queried about an arrival
      responses:
        "200":
          description: The peers, ordered by province.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                properties:
                  peers:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      properties:
                        province: {$ref: "common.yaml#/components/schemas/Division"}
                        name: {$ref: "common.yaml#/components/schemas/Text"}
                        telephone: {type: string}
                        hub: {type: boolean}
              example: {peers: [{province: "120000", name: {zh: 天津, en: Tianjin}, telephone: "022-00000000"}]}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/exchange:
    get:
      operationId: showExchange
      tags: [exchange]
      x-roles: [operator, sre]
      summary: Get the status of each peer
      responses:
        "200":
          description: The peers, ordered by province.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                properties:
                  peers:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      properties:
                        province: {$ref: "common.yaml#/components/schemas/Division"}
                        name: {$ref: "common.yaml#/components/schemas/Text"}
                        telephone: {type: string}
                        hub: {type: boolean}
                        urls: {type: array, items: {type: string}}
                        fingerprint: {type: string}
                        quota: {type: integer}
                        asked_today: {type: integer}
                        reached: {type: string, format: date-time}
                        silent: {type: boolean}
                        days: {type: array, items: {type: string}}
                        missing_days: {type: array, items: {type: string}}
              example:
                peers:
                  - province: "120000"
                    name: {zh: 天津, en: Tianjin}
                    telephone: "022-00000000"
                    quota: 20000
                    asked_today: 310
                    reached: "2022-09-05T08:00:00Z"
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/exchange/card:
    post:
      operationId: makeCard
      tags: [exchange]
      x-roles: [operator]
      x-scope: division
      summary: Create this province's card, which identifies it to peers
      description: "The first request generates the province's key. Repeating the request changes nothing. Error code: invalid_card."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [name, telephone]
              properties:
                name: {$ref: "common.yaml#/components/schemas/Text"}
                telephone: {type: string}
                urls:
                  type: array
                  maxItems: 8
                  items: {type: string}
                  description: Defaults to the URLs of the display nodes. Send an empty array to exchange files only.
                keys: {type: string, enum: [rotate, retire]}
            example: {name: {zh: 贵州, en: Guizhou}, telephone: "0851-00000000"}
      responses:
        "200":
          description: The card to give to peers.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                properties:
                  version: {type: integer}
                  province: {$ref: "common.yaml#/components/schemas/Division"}
                  name: {$ref: "common.yaml#/components/schemas/Text"}
                  telephone: {type: string}
                  urls: {type: array, items: {type: string}}
                  keys:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      properties:
                        sign: {type: string}
                        encrypt: {type: string}
                  token_keys: {type: object}
                  authorities: {type: string}
              example:
                version: 1
                province: "520000"
                name: {zh: 贵州, en: Guizhou}
                telephone: "0851-00000000"
                urls: ["https://code.example"]
                keys: [{sign: "…", encrypt: "…"}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/exchange/trust:
    post:
      operationId: trustPeer
      tags: [exchange]
      x-roles: [operator]
      x-scope: division
      summary: Trust a province or the hub by its card
      description: "Needs two provincial operators. Error codes: invalid_card, no_card, peer_decided_since."
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [card]
              properties:
                card: {type: string, description: The contents of the peer's card file.}
                hub: {type: boolean}
                quota:
                  type: integer
                  minimum: 0
                  maximum: 1000000
                  description: The peer's daily query limit. If omitted, a trusted peer keeps its limit, and a new peer gets 20000.
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
                approver: {$ref: "common.yaml#/components/schemas/Operator"}
            example: {card: "{\"version\":1,\"province\":\"120000\",…}", quota: 20000}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/exchange/distrust:
    post:
      operationId: distrustPeer
      tags: [exchange]
      x-roles: [operator]
      x-scope: division
      summary: Stop trusting a peer
      description: >-
        Needs two provincial operators. The peer's statements no longer apply. Error codes: not_a_peer,
        peer_decided_since.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [province, reason]
              properties:
                province: {$ref: "common.yaml#/components/schemas/Division"}
                reason: {$ref: "common.yaml#/components/schemas/Sentence"}
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
                approver: {$ref: "common.yaml#/components/schemas/Operator"}
            example: {province: "120000", reason: its key was lost}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/exchange/exports:
    post:
      operationId: exportDay
      tags: [exchange]
      x-roles: [operator]
      x-scope: division
      summary: Export the next lines of today's file for a peer
      description: Send `next` as `after` until the response has no `next`. Then send `digest` to get the last line.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [peer]
              properties:
                peer: {$ref: "common.yaml#/components/schemas/Division"}
                after: {$ref: "common.yaml#/components/schemas/Person"}
                digest: {type: string, description: "SHA-256 of the envelopes so far, in hex."}
            example: {peer: "120000"}
      responses:
        "200":
          description: Envelopes in base64.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                properties:
                  day: {type: string}
                  lines: {type: array, items: {type: string}}
                  rows: {type: integer}
                  next: {$ref: "common.yaml#/components/schemas/Person"}
              example: {day: "2022-09-05", lines: ["0oRYJKIB…"], rows: 42}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/exchange/imports:
    post:
      operationId: importDay
      tags: [exchange]
      x-roles: [operator]
      x-scope: division
      summary: Validate or import one line of a peer's file
      description: >-
        Validate all lines first, then import them in order. Error codes: the codes of POST /v1/exchange/messages,
        file_incomplete and file_expired.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [line]
              properties:
                line: {type: string}
                digest: {type: string, description: "Send it with the last line: the SHA-256 of the preceding envelopes, in hex."}
                check: {type: boolean}
            example: {line: "0oRYJKIB…", check: true}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                properties:
                  peer: {$ref: "common.yaml#/components/schemas/Division"}
                  day: {type: string}
                  file: {type: string, enum: [new, duplicate, second, late]}
                  missing_days: {type: array, items: {type: string}}
                  results: {type: object, additionalProperties: {type: integer}}
              example: {peer: "120000", day: "2022-09-05", file: new, results: {taken: 42}}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/exchange/messages:
    post:
      operationId: takeMessage
      tags: [exchange]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Receive a peer's message, as specified in docs/reference/exchange-protocol.md
      description: >-
        The message's signature replaces the access token. Error codes: unknown_key, bad_signature, wrong_receiver,
        clock_differs, wrong_type, rate_exceeded. A statement gets the result `later` if eight statements that it does
        not replace are already stored (statements_unordered).
      requestBody:
        required: true
        content:
          application/cose: {}
      responses:
        "200":
          description: The receipt, in an envelope.
          content:
            application/cose: {}
        default: {$ref: "common.yaml#/components/responses/Problem"}
