# Code generated from openapi/*.yaml by `make api`. DO NOT EDIT.
openapi: 3.0.3
info:
  title: Qianma display
  version: "1"
  description: >-
    Shows and signs health codes, verifies QR tokens, and records declarations and decisions about people. Any node accepts any request. GET /v1/code responds as long as one node is up, and always reports the age of its data. Writes are safe to retry: the same Idempotency-Key returns the same receipt. To impose or lift a restriction manually, one person proposes the change and a second person approves it.
security:
  - accessToken: []
tags:
  - {name: access, description: "Grants, access tokens and the audit log."}
  - {name: operations, description: "Status, metrics and health checks."}
  - {name: appeals, description: Appeals against restrictions.}
  - {name: approvals, description: Changes that need a second person.}
  - {name: areas, description: Risk areas.}
  - {name: codes, description: "Health codes, QR tokens and checks at gates."}
  - {name: exchange, description: "Travellers, and the exchange of data with other provinces."}
  - {name: lists, description: "Lists of people who are restricted together, their leads and their suppliers."}
  - {name: outbreaks, description: Diseases and outbreaks.}
  - {name: pages, description: Web pages and their assets.}
  - {name: people, description: "Applications, declarations, consents and linked documents."}
  - {name: privacy, description: Retention and deletion of personal data.}
  - {name: reports, description: Counts and reports.}
  - {name: restrictions, description: "Restrictions, disease measures and releases."}
  - {name: rounds, description: Rounds of mass testing.}
  - {name: rules, description: The rule sets that determine colours.}
  - {name: sessions, description: Citizens' sign-in.}
  - {name: tasks, description: "Officers' tasks, and requests for help."}
  - {name: vaccinations, description: "Doses, schedules and school entry checks."}
  - {name: vehicles, description: Vehicle passes.}
paths:
  /openapi.yaml:
    get:
      operationId: showContract
      tags: [operations]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: This OpenAPI document
      responses:
        "200": {description: "OpenAPI 3, in YAML."}
  /v1/appeals:
    post:
      operationId: appeal
      tags: [appeals]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Appeal against a restriction
      description: >-
        Name the subject with one of `restriction`, `tube` and `joined`. Otherwise the appeal is against everything that currently restricts the person, under any linked document. Each office concerned gets a separate appeal. The Location header has the URL at which to follow the appeals. `division` and `at` apply only if an officer enters the appeal. If access control is enforced, an officer cannot set `at`.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              description: Send exactly one of `document` and `person`.
              required: [text]
              properties:
                document: {$ref: "#/components/schemas/Document"}
                person: {$ref: "#/components/schemas/Person"}
                restriction: {$ref: "#/components/schemas/FactID"}
                tube: {type: string, description: A single or pooled tube with a positive result.}
                sampled_at:
                  type: string
                  format: date-time
                  description: The time of the swab in `tube`. If omitted, the appeal covers every sampling under the barcode.
                joined: {$ref: "#/components/schemas/Person"}
                urgent: {type: boolean, description: "Make the appeal due in an hour, and list it first."}
                text: {type: string, minLength: 1, maxLength: 300, description: Stored encrypted.}
                reference:
                  type: string
                  maxLength: 300
                  description: A reference to the evidence, such as the number of a release notice.
                declarant: {type: string, maxLength: 64, description: Who appeals on the person's behalf. Stored encrypted.}
                division: {$ref: "#/components/schemas/Division"}
                at: {$ref: "#/components/schemas/Time"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, restriction: f_k5wq2mzt7hxc4bnr3dvj6yplae, text: 那天我不在本市}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: showAppeals
      tags: [appeals]
      x-roles: [officer, approver, citizen, community]
      x-scope: person
      summary: List a person's appeals or a division's open appeals, urgent first and then oldest first
      parameters:
        - name: counts
          in: query
          schema: {type: boolean}
          description: For a division, return only `open`, `late` and `digest`, without personal data.
        - {name: after, in: query, schema: {type: string}, description: The `next` value of the previous page.}
        - {name: person, in: query, schema: {$ref: "#/components/schemas/Person"}}
        - {name: division, in: query, schema: {$ref: "#/components/schemas/Division"}}
      responses:
        "200":
          description: Up to 1000 appeals.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [appeals, open, late]
                properties:
                  open: {type: integer, description: The number of open appeals on all pages.}
                  late: {type: integer}
                  digest: {type: integer, format: int64, description: "With `counts`, a number that changes when an appeal is opened, closed or transferred."}
                  next: {type: string}
                  appeals: {type: array, items: {$ref: "#/components/schemas/Appeal"}}
              example:
                open: 1
                late: 0
                appeals:
                  - appeal: f_t3nb6rzq2xwk7dmh5cvy4jfgsa
                    person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    state: open
                    division: "520103"
                    restriction: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    at: "2022-09-05T06:00:00Z"
                    hours: 2
        default: {$ref: "#/components/responses/Problem"}
  /v1/appeals/{appeal}/answer:
    post:
      operationId: answerAppeal
      tags: [appeals]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Decide, transfer or withdraw an appeal
      description: >-
        The responsible office, or a higher office, decides and gives a reason. Accepting an appeal needs two people, and lifts the restriction in the same step. The person or their representative can send only the outcome `withdrawn`.
      parameters:
        - {name: appeal, in: path, required: true, schema: {$ref: "#/components/schemas/FactID"}}
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              description: Send exactly one of `document` and `person`.
              required: [outcome]
              properties:
                document: {$ref: "#/components/schemas/Document"}
                person: {$ref: "#/components/schemas/Person"}
                outcome: {type: string, enum: [accepted, refused, handed_on, withdrawn]}
                reason: {$ref: "#/components/schemas/Sentence"}
                operator: {$ref: "#/components/schemas/Operator"}
                approver: {$ref: "#/components/schemas/Operator"}
                source: {$ref: "#/components/schemas/Division"}
                division: {type: string, maxLength: 12, description: "With `handed_on`, the division that becomes responsible."}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, outcome: accepted, reason: the ticket confirms it}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/approvals:
    post:
      operationId: approve
      tags: [approvals]
      x-roles: [approver, operator, officer]
      x-scope: division
      summary: Approve, refuse or withdraw a proposal
      description: >-
        If access control is enforced, a change that needs two people is stored as a proposal. It takes effect when somebody who had no part in it approves it. That person needs the approver role for all offices concerned, or the operator role for a rule set. Anybody who can approve a proposal can refuse it, and the proposer can withdraw it. A carrier accepts the first decision and rejects a second with not_found. A retry with the same idempotency key gets the original response. A withdrawal fails with conflict if the other carrier has an approval, and has the warning unconfirmed if the other carrier is unreachable. This route also decides lists that await approval.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [proposal]
              properties:
                proposal: {type: string, description: The id (q_…) returned when the change was proposed.}
                withdraw: {type: boolean, description: Withdraw the proposal instead of approving it.}
                refuse: {type: boolean, description: Refuse the proposal instead of approving it.}
                reason: {type: string, maxLength: 300, description: Required with `refuse`. The proposer can read it.}
            example: {proposal: q_w7hc2nxk5rtb3mzd6vqj4yfpla}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: showProposals
      tags: [approvals]
      x-roles: [approver, operator, officer]
      summary: List the proposals that await approval in the caller's territory, oldest first
      parameters:
        - name: proposal
          in: query
          description: >-
            Return only this proposal, with one page of full rows, if it awaits approval or was both approved and withdrawn.
          schema: {type: string}
        - name: after
          in: query
          description: The `next` value of the previous page. A page has at most 500 proposals.
          schema: {type: string}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500}}
        - {name: for_me, in: query, schema: {type: boolean}, description: Return only the proposals that the caller can approve.}
        - name: mine
          in: query
          schema: {type: boolean}
          description: Return the caller's own proposals of the last 30 days, in any state, newest first.
      responses:
        "200":
          description: The proposals, with the facts that approval would record.
          content:
            application/json:
              schema:
                type: object
                required: [proposals]
                properties:
                  proposals: {type: array, items: {$ref: "#/components/schemas/Proposal"}}
                  next: {type: string, description: Send it as `after` to get the next page. Absent on the last page.}
              example:
                proposals:
                  - proposal: q_w7hc2nxk5rtb3mzd6vqj4yfpla
                    by: officer-17
                    at: "2022-09-05T00:30:00Z"
                    until: "2022-09-12T00:30:00Z"
                    state: waiting
                    role: approver
                    scopes: ["520103"]
                    count: 1
                    may_approve: true
                    by_revoked: false
                    facts: [{kind: restriction, person: p_gd3e4bqq4nuofwmx44hom5lbrm, level: red, reason: close_contact}]
                    totals: [{kind: restriction, level: red, reason: close_contact, count: 1, marked: 0}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/approvals/{proposal}:
    get:
      operationId: showProposal
      tags: [approvals]
      x-roles: [approver, operator, officer]
      x-scope: division
      summary: Get a proposal in any state, with one page of full rows
      description: >-
        Available to the proposer and to anybody with authority over the offices concerned. The lookup of each person is audited.
      parameters:
        - {name: proposal, in: path, required: true, schema: {type: string}}
        - name: after
          in: query
          schema: {type: string}
          description: The `next` value of the previous page. A page has 200 rows, or the rows of 200 people on a list.
      responses:
        "200":
          description: The proposal.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Proposal"}
              example:
                proposal: q_w7hc2nxk5rtb3mzd6vqj4yfpla
                by: officer-17
                at: "2022-09-05T00:30:00Z"
                until: "2022-09-12T00:30:00Z"
                state: waiting
                role: approver
                scopes: ["520103"]
                count: 1
                may_approve: true
                by_revoked: false
                facts: [{kind: restriction, person: p_gd3e4bqq4nuofwmx44hom5lbrm, level: red, reason: close_contact}]
                totals: [{kind: restriction, level: red, reason: close_contact, count: 1, marked: 0}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/areas:
    get:
      operationId: showAreas
      tags: [areas]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List the risk areas that overlap a division, 200 per page
      parameters:
        - {name: division, in: query, description: Defaults to the province., schema: {type: string}}
        - {name: ended, in: query, description: Include areas that ended in the last 14 days., schema: {type: boolean}}
        - {name: after, in: query, description: The `next` value of the previous page., schema: {type: string}}
        - {name: If-None-Match, in: header, schema: {type: string}}
      responses:
        "200":
          description: The result, with an ETag header.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Areas"}
              example:
                edition: {published: "2022-09-05T00:30:00Z", state: fresh, areas: 3}
                stale: false
                areas:
                  - area: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    division: "520103"
                    words: 示例小区3栋
                    grade: high
                    from: "2022-09-05T00:30:00Z"
                    until: "2022-09-12T00:30:00Z"
                    state: in_force
                    source: "520103"
                    revision: 1
                national: []
        "304": {description: Nothing has changed.}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: declareArea
      tags: [areas]
      x-roles: [officer]
      x-scope: division
      summary: Declare a risk area
      description: >-
        Needs a second person's approval. A risk area changes nobody's colour. `division`, `words` and `from` together identify the area. Error codes: area_words, area_division, area_grade, area_times, area_too_large, area_shape, area_outside, area_exists, area_ended. Warning: ring_reversed.
      parameters:
        - name: preview
          in: query
          description: Return the result that each row would have if approved, and change nothing.
          schema: {type: boolean}
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AreaDeclaration"}
            example: {division: "520103", words: 示例小区3栋, grade: high, from: "2022-09-05T00:30:00Z", until: "2022-09-12T00:30:00Z"}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/areas/cities:
    get:
      operationId: showAreaCities
      tags: [areas]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List the cities in China that have a risk area
      parameters:
        - {name: If-None-Match, in: header, schema: {type: string}}
      responses:
        "200":
          description: The result, with an ETag header.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AreaCities"}
              example:
                edition: {published: "2022-09-05T00:30:00Z", state: fresh, areas: 3}
                stale: false
                cities: [{province: "510000", name: 成都市, high: 3, medium: 0}]
        "304": {description: Nothing has changed.}
        default: {$ref: "#/components/responses/Problem"}
  /v1/areas/batch:
    post:
      operationId: declareAreas
      tags: [areas]
      x-roles: [officer]
      x-scope: division
      summary: Declare up to 1000 risk areas
      description: Each row is handled as in POST /v1/areas.
      parameters:
        - name: preview
          in: query
          description: Return the result that each row would have if approved, and change nothing.
          schema: {type: boolean}
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AreaDeclarations"}
            example:
              rows:
                - {division: "520103", words: 示例小区3栋, grade: high, from: "2022-09-05T00:30:00Z", until: "2022-09-12T00:30:00Z"}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/areas/{area}/regrade:
    post:
      operationId: regradeArea
      tags: [areas]
      x-roles: [officer]
      x-scope: division
      summary: Change the grade or the end of an area
      description: >-
        Needs two people from the area's office, or from a higher office. Error codes: area_unknown, area_ended, area_changed, area_grade, area_times, area_exists.
      parameters:
        - {name: area, in: path, required: true, schema: {type: string}}
        - name: preview
          in: query
          description: Return the result that each row would have if approved, and change nothing.
          schema: {type: boolean}
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AreaRegrade"}
            example: {grade: medium, reason: no new cases for 7 days}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/areas/{area}/lift:
    post:
      operationId: liftArea
      tags: [areas]
      x-roles: [officer]
      x-scope: division
      summary: Lift a risk area permanently
      description: >-
        Needs two people from the area's office, or from a higher office. Nobody is released. Error codes: area_unknown, area_changed.
      parameters:
        - {name: area, in: path, required: true, schema: {type: string}}
        - name: preview
          in: query
          description: Return the result that each row would have if approved, and change nothing.
          schema: {type: boolean}
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AreaLift"}
            example: {reason: no new cases for 10 days}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/areas/editions:
    post:
      operationId: takeAreaEdition
      tags: [areas]
      x-roles: [officer]
      x-scope: division
      summary: Replace the national list of risk areas with a new version
      description: >-
        Needs two people from the provincial office. Error codes: edition_invalid, edition_outdated, edition_lapsed, edition_shrinks.
      parameters:
        - name: preview
          in: query
          description: Return the result that each row would have if approved, and change nothing.
          schema: {type: boolean}
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AreaEdition"}
            example:
              published: "2022-09-05T00:30:00Z"
              places: [{province: "510000", city: 成都市, county: 锦江区, grade: high, count: 3}]
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/areas/file:
    post:
      operationId: readAreaFile
      tags: [areas]
      x-roles: [officer]
      summary: Parse a national list, a table or GeoJSON of up to 4 MiB without storing it
      description: "Error codes: unreadable_file, datum_missing."
      parameters:
        - {name: division, in: query, description: The value to use if the file does not have this field., schema: {type: string}}
        - {name: grade, in: query, description: The value to use if the file does not have this field., schema: {type: string}}
        - {name: from, in: query, description: The value to use if the file does not have this field., schema: {type: string}}
        - {name: until, in: query, description: The value to use if the file does not have this field., schema: {type: string}}
        - {name: datum, in: query, description: The value to use if the file does not have this field., schema: {type: string}}
      requestBody:
        required: true
        content:
          "*/*": {schema: {type: string, format: binary}}
          multipart/form-data:
            schema:
              type: object
              required: [file]
              properties:
                file: {type: string, format: binary}
                columns:
                  type: string
                  description: A JSON object that maps up to 2,000 headers to fields. Map a header or a text to "" to ignore it.
      responses:
        "200":
          description: Either a national edition or rows.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AreaFile"}
              example:
                rows:
                  - line: 2
                    row:
                      division: "520103"
                      words: 示例小区3栋
                      grade: high
                      from: "2022-09-05T00:30:00Z"
                      until: "2022-09-12T00:30:00Z"
                omitted: 0
        default: {$ref: "#/components/responses/Problem"}
  /v1/code:
    get:
      operationId: showCode
      tags: [codes]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Get a person's health code, with its reasons, data age and signed QR token
      parameters:
        - $ref: "#/components/parameters/PersonQuery"
        - $ref: "#/components/parameters/Place"
        - $ref: "#/components/parameters/Include"
        - $ref: "#/components/parameters/Holder"
        - $ref: "#/components/parameters/Lang"
        - $ref: "#/components/parameters/Seen"
      responses:
        "200":
          description: The health code. A person without any record also has a code.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Answer"}
              examples: {typical: {$ref: "#/components/examples/Answer"}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/opening:
    get:
      operationId: openCode
      tags: [codes]
      security: [{device: []}, {accessToken: []}]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Get everything that a phone needs to show a code, in one request
      description: >-
        A signed-in device sends "Authorization: Device OWNER.SECRET" instead of an access token. The response is the same as for GET /v1/code, plus `versions`, and an offline token if a new token is due.
      parameters:
        - $ref: "#/components/parameters/PersonQuery"
        - $ref: "#/components/parameters/Holder"
        - $ref: "#/components/parameters/Lang"
        - $ref: "#/components/parameters/Seen"
        - name: offline
          in: query
          allowEmptyValue: true
          schema: {type: string}
          description: >-
            The `offline_tag` of the offline token that the phone has saved. Omit the parameter if the client does not use offline tokens.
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
        default: {$ref: "#/components/responses/Problem"}
  /v1/code.png:
    get:
      operationId: drawCode
      tags: [codes]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Get the QR image of the online or offline token
      parameters:
        - $ref: "#/components/parameters/PersonQuery"
        - $ref: "#/components/parameters/Place"
        - $ref: "#/components/parameters/Include"
        - $ref: "#/components/parameters/Holder"
        - $ref: "#/components/parameters/Lang"
        - $ref: "#/components/parameters/Seen"
      responses:
        "200": {description: A PNG image. The headers X-Token-Kind and X-Token-Expires-At describe the token.}
        default: {$ref: "#/components/responses/Problem"}
  /v1/verify:
    post:
      operationId: verify
      tags: [codes]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      x-scope: person
      summary: Verify a QR token
      description: >-
        A QR token states the code at the time of issue. With the access token of a gate or an officer, it is valid only if its holder may pass, and an offline token only with a fresh stamp or its holder's document. To also get a person's current code, send `person` or `document`. A gate can make 600 such lookups a minute, and does not get the reasons. The person can see the lookups for 14 days in GET /v1/audit.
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
                person: {$ref: "#/components/schemas/Person"}
                document: {$ref: "#/components/schemas/Document"}
                place: {$ref: "#/components/schemas/Division"}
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
        default: {$ref: "#/components/responses/Problem"}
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
        default: {$ref: "#/components/responses/Problem"}
  /v1/gate-list:
    get:
      operationId: showGateList
      tags: [codes]
      x-roles: [gate, officer]
      x-scope: division
      summary: Get today's offline restriction list for a gate
      description: >-
        A Golomb-coded set of digests of the identity documents of the people who are restricted in the division. A match is a reason to question the person, and is not a colour. The list expires at midnight, China Standard Time.
      parameters:
        - {name: division, in: query, required: true, schema: {$ref: "#/components/schemas/Division"}}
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
                  division: {$ref: "#/components/schemas/Division"}
                  as_of: {type: string, format: date-time}
                  people: {type: integer, description: The number of documents in the list.}
                  missing:
                    type: integer
                    description: >-
                      The number of restricted people whose document is unknown, plus the people whose record cannot be read.
                  positives_unknown:
                    type: boolean
                    description: >-
                      People with positive results may be missing from the list and the counts. Also keep today's last list that did not have this flag. The signature does not cover this field.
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
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups/check:
    post:
      operationId: checkGroup
      tags: [codes]
      x-roles: [group]
      x-scope: person
      summary: Check which members of the caller's group may enter
      description: >-
        The row of a person who has not consented has the code consent_missing and no result. Needs an access token even if access control is not enforced.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              properties:
                rows: {type: array, maxItems: 1000, items: {$ref: "#/components/schemas/Named"}}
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
        default: {$ref: "#/components/responses/Problem"}
  /v1/booths/looks:
    post:
      operationId: lookAtBooth
      tags: [codes]
      x-roles: [booth]
      summary: Get a person's masked name at a booth, and whether their code is red
      description: >-
        Needs an access token even if access control is not enforced. It is rate limited and recorded in the same way as a gate's lookup.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              description: Send either `person` or `document`.
              additionalProperties: false
              properties:
                person: {$ref: "#/components/schemas/Person"}
                document: {$ref: "#/components/schemas/Document"}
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
                      Do not pool this person. Their code is red, or they need a retest, for example after a positive pool.
                  doubtful: {type: boolean, description: The document number is not a valid number.}
                  stale: {type: boolean, description: The newest tests or restrictions may be missing.}
              example: {name: 张*, red: false, stale: false}
        default: {$ref: "#/components/responses/Problem"}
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
        default: {$ref: "#/components/responses/Problem"}
  /v1/codes/batch:
    post:
      operationId: showCodes
      tags: [codes]
      x-roles: [officer, citizen]
      x-scope: person
      summary: Get the colours of up to 1000 members of a group
      description: >-
        The members must have agreed to the check. The response identifies nobody, and nothing about the group is stored. If a row has its previous result in `was`, the row is returned only if the colour, level or reasons have changed.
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
        default: {$ref: "#/components/responses/Problem"}
  /v1/entered-tests:
    post:
      operationId: enterTest
      tags: [exchange]
      x-roles: [officer]
      x-scope: division
      summary: Enter another province's test from its report
      description: >-
        Needs a second person's approval. `evidence` names the lab and the report. Error codes: entered_test_invalid, entered_test_times, entered_test_differs, entered_test_voided, too_many_entered_tests, province_is_peer.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [province, outcome, pool, sampled_at, reported_at, evidence]
              properties:
                document: {$ref: "#/components/schemas/Document"}
                person: {$ref: "#/components/schemas/Person"}
                evidence: {$ref: "#/components/schemas/Sentence"}
                source: {$ref: "#/components/schemas/Division"}
                operator: {$ref: "#/components/schemas/Operator"}
                approver: {$ref: "#/components/schemas/Operator"}
                province: {$ref: "#/components/schemas/Division"}
                outcome: {type: string, enum: [negative, positive]}
                pool: {type: integer, minimum: 1, maximum: 20}
                sampled_at: {$ref: "#/components/schemas/Time"}
                reported_at: {$ref: "#/components/schemas/Time"}
            example:
              person: p_gd3e4bqq4nuofwmx44hom5lbrm
              province: "440000"
              outcome: negative
              pool: 1
              sampled_at: "2022-09-05T00:30:00Z"
              reported_at: "2022-09-05T06:00:00Z"
              evidence: lab 3, report 17
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/entered-tests/voids:
    post:
      operationId: voidEnteredTest
      tags: [exchange]
      x-roles: [officer]
      x-scope: division
      summary: Void an entered test
      description: >-
        Needs two people from the office that entered the test, or from a higher office. Error code: entered_test_unknown.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [tube, evidence]
              properties:
                document: {$ref: "#/components/schemas/Document"}
                person: {$ref: "#/components/schemas/Person"}
                evidence: {$ref: "#/components/schemas/Sentence"}
                source: {$ref: "#/components/schemas/Division"}
                operator: {$ref: "#/components/schemas/Operator"}
                approver: {$ref: "#/components/schemas/Operator"}
                tube: {type: string, description: The test's `tube` in GET /v1/record.}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, tube: "#…", evidence: the report is for another person}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/arrivals:
    post:
      operationId: declareArrival
      tags: [exchange]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Declare an arrival, and query the provinces of origin for 14 days
      description: >-
        An officer can declare arrivals in their own territory. If the province runs the places subsystem, an arrival with `to` needs no peer, creates a task at the destination, and has the warning arrival_asks. Error codes: no_outbreak, no_peer, document_needed, document_doubtful, too_many_arrivals.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [from]
              properties:
                document: {$ref: "#/components/schemas/Document"}
                person: {$ref: "#/components/schemas/Person"}
                from: {type: array, minItems: 1, maxItems: 3, items: {$ref: "#/components/schemas/Division"}}
                to: {$ref: "#/components/schemas/Division"}
                day:
                  type: string
                  description: A date such as 2022-03-01, within the last 14 or the next 7 days. Defaults to today.
                means: {type: string, enum: [rail, air, road, water, other]}
                phone: {type: string, maxLength: 32, description: Stored encrypted.}
            example: {document: {kind: resident, number: "529900199001280017"}, from: ["120000"], to: "520103", means: rail}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: showArrivals
      tags: [exchange]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: List a person's arrivals, the data received about them, and the provinces that follow them
      description: Covers all linked documents. If access control is enforced, `followed_by` is empty for an officer.
      parameters:
        - {name: person, in: query, required: true, schema: {$ref: "#/components/schemas/Person"}}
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
                        id: {$ref: "#/components/schemas/FactID"}
                        from: {type: array, items: {type: string}}
                        to: {$ref: "#/components/schemas/Division"}
                        day: {type: string}
                        means: {type: string}
                        at: {type: string, format: date-time}
                        until: {type: string, format: date-time}
                        state:
                          type: string
                          enum: [following, checking, ended]
                          description: >-
                            `checking` means that the arrival has ended, but a province is still queried about open measures or results.
                        risk: {type: string, enum: [high, medium, none, unknown]}
                        asks: {type: object, description: "What the rules require of the traveller, in `zh` and `en`."}
                        provinces:
                          type: array
                          items:
                            type: object
                            additionalProperties: false
                            properties:
                              province: {$ref: "#/components/schemas/Division"}
                              name: {$ref: "#/components/schemas/Text"}
                              state: {type: string, enum: [asking, heard, unanswered, not_a_peer]}
                              as_of: {type: string, format: date-time}
                  tests:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      properties:
                        id: {$ref: "#/components/schemas/FactID"}
                        province: {$ref: "#/components/schemas/Division"}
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
                        province: {$ref: "#/components/schemas/Division"}
                        dose: {type: integer}
                        day: {type: string}
                        product: {type: string}
                  measures:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      properties:
                        id: {$ref: "#/components/schemas/FactID"}
                        province: {$ref: "#/components/schemas/Division"}
                        cause: {type: string}
                        office: {$ref: "#/components/schemas/Division"}
                        office_name: {$ref: "#/components/schemas/Text"}
                        telephone: {type: string}
                        from: {type: string, format: date-time}
                        until: {type: string, format: date-time}
                        level:
                          type: string
                          description: >-
                            The risk level under this province's rules. Absent if the measure does not affect the colour.
                        set_aside: {type: boolean}
                  stopped:
                    type: boolean
                    description: No outbreak is active, so arrivals are rejected and no province is queried.
                  masked:
                    type: boolean
                    description: >-
                      The caller rests on a sign-in code or a consent. Earlier arrivals that it did not send, and the provinces that asked earlier, are left out. It is set whether or not anything was left out.
                  followed_by:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      properties:
                        province: {$ref: "#/components/schemas/Division"}
                        asker: {$ref: "#/components/schemas/Division"}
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
        default: {$ref: "#/components/responses/Problem"}
  /v1/arrivals/end:
    post:
      operationId: endArrival
      tags: [exchange]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Stop querying other provinces about an arrival
      description: >-
        Each province is queried once more, and then for as long as its statements can affect the person's colour. Data already received applies for 14 more days.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [arrival]
              properties:
                document: {$ref: "#/components/schemas/Document"}
                person: {$ref: "#/components/schemas/Person"}
                arrival: {$ref: "#/components/schemas/FactID"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, arrival: f_k5wq2mzt7hxc4bnr3dvj6yplae}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/set-asides:
    post:
      operationId: setAside
      tags: [exchange]
      x-roles: [officer]
      x-scope: division
      summary: Disregard another province's measure or test
      description: Needs two people from the person's county. The limit is 64 per document (too_many_set_aside).
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [id, evidence]
              properties:
                document: {$ref: "#/components/schemas/Document"}
                person: {$ref: "#/components/schemas/Person"}
                id: {$ref: "#/components/schemas/FactID"}
                evidence: {$ref: "#/components/schemas/Sentence"}
                operator: {$ref: "#/components/schemas/Operator"}
                approver: {$ref: "#/components/schemas/Operator"}
                source: {$ref: "#/components/schemas/Division"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, id: f_k5wq2mzt7hxc4bnr3dvj6yplae, evidence: release notice 8}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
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
                        province: {$ref: "#/components/schemas/Division"}
                        name: {$ref: "#/components/schemas/Text"}
                        telephone: {type: string}
                        hub: {type: boolean}
              example: {peers: [{province: "120000", name: {zh: 天津, en: Tianjin}, telephone: "022-00000000"}]}
        default: {$ref: "#/components/responses/Problem"}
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
                        province: {$ref: "#/components/schemas/Division"}
                        name: {$ref: "#/components/schemas/Text"}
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
        default: {$ref: "#/components/responses/Problem"}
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
                name: {$ref: "#/components/schemas/Text"}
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
                  province: {$ref: "#/components/schemas/Division"}
                  name: {$ref: "#/components/schemas/Text"}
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
        default: {$ref: "#/components/responses/Problem"}
  /v1/exchange/trust:
    post:
      operationId: trustPeer
      tags: [exchange]
      x-roles: [operator]
      x-scope: division
      summary: Trust a province or the hub by its card
      description: "Needs two provincial operators. Error codes: invalid_card, no_card, peer_decided_since."
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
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
                operator: {$ref: "#/components/schemas/Operator"}
                approver: {$ref: "#/components/schemas/Operator"}
            example: {card: "{\"version\":1,\"province\":\"120000\",…}", quota: 20000}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/exchange/distrust:
    post:
      operationId: distrustPeer
      tags: [exchange]
      x-roles: [operator]
      x-scope: division
      summary: Stop trusting a peer
      description: >-
        Needs two provincial operators. The peer's statements no longer apply. Error codes: not_a_peer, peer_decided_since.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [province, reason]
              properties:
                province: {$ref: "#/components/schemas/Division"}
                reason: {$ref: "#/components/schemas/Sentence"}
                operator: {$ref: "#/components/schemas/Operator"}
                approver: {$ref: "#/components/schemas/Operator"}
            example: {province: "120000", reason: its key was lost}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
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
                peer: {$ref: "#/components/schemas/Division"}
                after: {$ref: "#/components/schemas/Person"}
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
                  next: {$ref: "#/components/schemas/Person"}
              example: {day: "2022-09-05", lines: ["0oRYJKIB…"], rows: 42}
        default: {$ref: "#/components/responses/Problem"}
  /v1/exchange/imports:
    post:
      operationId: importDay
      tags: [exchange]
      x-roles: [operator]
      x-scope: division
      summary: Validate or import one line of a peer's file
      description: >-
        Validate all lines first, then import them in order. Error codes: the codes of POST /v1/exchange/messages, file_incomplete and file_expired.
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
                  peer: {$ref: "#/components/schemas/Division"}
                  day: {type: string}
                  file: {type: string, enum: [new, duplicate, second, late]}
                  missing_days: {type: array, items: {type: string}}
                  results: {type: object, additionalProperties: {type: integer}}
              example: {peer: "120000", day: "2022-09-05", file: new, results: {taken: 42}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/exchange/messages:
    post:
      operationId: takeMessage
      tags: [exchange]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Receive a peer's message, as specified in docs/reference/exchange-protocol.md
      description: >-
        The message's signature replaces the access token. Error codes: unknown_key, bad_signature, wrong_receiver, clock_differs, wrong_type, rate_exceeded. A statement gets the result `later` if eight statements that it does not replace are already stored (statements_unordered).
      requestBody:
        required: true
        content:
          application/cose: {}
      responses:
        "200":
          description: The receipt, in an envelope.
          content:
            application/cose: {}
        default: {$ref: "#/components/responses/Problem"}
  /v1/suppliers:
    get:
      operationId: showSuppliers
      tags: [lists]
      x-roles: [officer, approver, operator, sre]
      summary: List suppliers and peers, with the age of their data
      responses:
        "200":
          description: The suppliers ordered by id, followed by the peers.
          content:
            application/json:
              schema:
                type: object
                required: [suppliers]
                properties:
                  suppliers:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [kind, id, name, due_hours, due_at, silent]
                      properties:
                        kind: {type: string, enum: [supplier, peer]}
                        id: {type: string}
                        name: {$ref: "#/components/schemas/SupplierName"}
                        source: {$ref: "#/components/schemas/Division"}
                        due_hours: {type: number}
                        as_of: {type: string, format: date-time}
                        due_at: {type: string, format: date-time}
                        silent: {type: boolean}
                        waiting: {type: string, description: A newer list that is not approved.}
              example:
                suppliers:
                  - kind: supplier
                    id: rail
                    name: {zh: 铁路, en: Railway}
                    due_hours: 168
                    as_of: "2022-09-05T00:30:00Z"
                    due_at: "2022-09-12T00:30:00Z"
                    silent: false
        default: {$ref: "#/components/responses/Problem"}
  /v1/suppliers/names:
    post:
      operationId: nameSupplier
      tags: [lists]
      x-roles: [operator]
      x-scope: division
      summary: Add a supplier, or change its name, delivery interval or office
      description: >-
        Needs two operators. `source` is the office that receives the supplier's lists. Error codes: supplier_invalid, supplier_decided_since, too_many_suppliers.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [supplier, name, due_hours]
              properties:
                supplier: {type: string, description: "Up to 32 lower-case letters, digits and hyphens."}
                name: {$ref: "#/components/schemas/SupplierName"}
                due_hours: {type: integer, minimum: 1, maximum: 744}
                source: {$ref: "#/components/schemas/Division"}
                operator: {$ref: "#/components/schemas/Operator"}
                approver: {$ref: "#/components/schemas/Operator"}
            example: {supplier: rail, name: {zh: 铁路, en: Railway}, due_hours: 24}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/suppliers/retirements:
    post:
      operationId: retireSupplier
      tags: [lists]
      x-roles: [operator]
      x-scope: division
      summary: Retire a supplier
      description: Needs two operators. No more deliveries are expected. The supplier's lists stay in force.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [supplier]
              properties:
                supplier: {type: string, description: "Up to 32 lower-case letters, digits and hyphens."}
                operator: {$ref: "#/components/schemas/Operator"}
                approver: {$ref: "#/components/schemas/Operator"}
            example: {supplier: rail}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/suppliers/deliveries:
    post:
      operationId: deliver
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Record that a supplier delivered a list, or had nothing new
      description: >-
        Send it after the list's rows. The delivery counts when the list is approved, or immediately if the list has no new rows. `as_of` defaults to the time when the list was opened, or else to now. Error code: supplier_unknown.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Delivery"}
            example: {supplier: rail, list: f_k5wq2mzt7hxc4bnr3dvj6yplae}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/suppliers/deliveries/check:
    post:
      operationId: checkDelivery
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Validate a delivery without recording it
      description: Nothing is committed.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Delivery"}
            example: {supplier: rail, list: f_k5wq2mzt7hxc4bnr3dvj6yplae}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/lists:
    post:
      operationId: openList
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Open a list of people to restrict together
      description: >-
        The Location header identifies the list. Its rows restrict nobody until a second person approves the whole list. The same `upload` returns the same list. Without `upload`, the request continues the sender's latest list if that list still awaits approval.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ListOpening"}
            example: {source: "520103", reference: "2022-0905-01", reason: close_contact, title: Contacts of case 12}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: showLists
      tags: [lists]
      x-roles: [officer, approver]
      summary: List the restriction lists of the caller's office and lower offices, newest first
      parameters:
        - name: after
          in: query
          schema: {$ref: "#/components/schemas/FactID"}
          description: The `next` value of the previous page.
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 500}}
        - {name: state, in: query, schema: {type: string, enum: [waiting, arriving, in_force, withdrawn]}}
        - {name: source, in: query, schema: {$ref: "#/components/schemas/Division"}}
      responses:
        "200":
          description: Up to 500 lists.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Lists"}
              example:
                lists:
                  - list: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    state: waiting
                    source: "520103"
                    reference: "2022-0905-01"
                    reason: close_contact
                    operator: officer-17
                    at: "2022-09-05T00:30:00Z"
        default: {$ref: "#/components/responses/Problem"}
  /v1/lists/{list}:
    get:
      operationId: showList
      tags: [lists]
      x-roles: [officer, approver]
      x-scope: division
      summary: Get a list and its counts
      parameters:
        - $ref: "#/components/parameters/List"
      responses:
        "200":
          description: The list.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/List"}
              example:
                list: f_k5wq2mzt7hxc4bnr3dvj6yplae
                state: waiting
                source: "520103"
                reference: "2022-0905-01"
                reason: close_contact
                operator: officer-17
                at: "2022-09-05T00:30:00Z"
                rows: 42
                known: 3
                missing: 0
        default: {$ref: "#/components/responses/Problem"}
  /v1/lists/{list}/rows:
    get:
      operationId: showListRows
      tags: [lists]
      x-roles: [officer, approver]
      x-scope: division
      summary: Get the rows of a list, up to 1000 per page
      description: >-
        An officer of the list's office gets the names and telephone numbers that this office has sent. Other names, and all names for an approver, are masked. The lookup of each person is audited.
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}}
        - $ref: "#/components/parameters/List"
        - {name: after, in: query, schema: {type: string, maxLength: 200}, description: The `next` value of the previous page.}
        - name: missing
          in: query
          schema: {type: boolean}
          description: Return the people whom an earlier edition restricts and who are missing from this edition.
        - name: milder
          in: query
          schema: {type: boolean}
          description: Return the people who get a lower risk level or an earlier end if this edition is approved.
      responses:
        "200":
          description: The rows.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ListRows"}
              example:
                rows:
                  - person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    state: waiting
                    level: red
                    reason: close_contact
                    until: "2022-09-12T00:30:00Z"
                    name: 张*
        default: {$ref: "#/components/responses/Problem"}
  /v1/lists/rows/batch:
    post:
      operationId: addListRows
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Add up to 1000 rows to lists, with a result for each row
      description: >-
        A row with new information is accepted. A row that is already in force or awaiting approval is a duplicate. Warnings on accepted rows: cell_unread, handed_over, case_corrected, already_ended, outside_period, begins_again, end_kept, terms_left_over, below_rules, listed_twice, added, outside_outbreak, home_unknown, changed, already_restricted.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rows]
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/ListRow"}}
            example:
              rows:
                - list: f_k5wq2mzt7hxc4bnr3dvj6yplae
                  document: {kind: resident, number: "529900199001280017"}
                  last_contact: "2022-09-05T00:30:00Z"
          application/x-ndjson: {schema: {type: string, description: One ListRow per line.}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/lists/file:
    post:
      operationId: readListFile
      tags: [lists]
      x-roles: [officer]
      summary: Parse an office's list file without storing it
      description: >-
        Accepts the same files as `qianma upload restrictions`, up to 4 MiB and 10,000 rows. Each row is returned as a `row` for /v1/lists/rows/batch, as a `lead` if it has a telephone number but no document, or with an error. A lead has the code `lead_terms` if the colour, days or tests in its row will be ignored. The server parses one file at a time, and responds with 429 if a file has waited for 10 s.
      parameters:
        - {name: source, in: query, description: The value to use if the file does not have this field., schema: {type: string}}
        - {name: reference, in: query, description: The value to use if the file does not have this field., schema: {type: string}}
        - {name: reason, in: query, description: The value to use if the file does not have this field., schema: {type: string}}
        - name: hidden
          in: query
          description: Whether to read or skip rows that are hidden or struck through.
          schema: {type: string, enum: [read, skip]}
      requestBody:
        required: true
        content:
          "*/*": {schema: {type: string, format: binary}}
          multipart/form-data:
            schema:
              type: object
              required: [file]
              properties:
                file: {type: string, format: binary}
                columns:
                  type: string
                  description: >-
                    A JSON object that maps up to 2,000 headers to fields. Map a header or an entry of `texts` to "" to ignore it.
      responses:
        "200":
          description: The parsed file.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [columns, notes, rows]
                properties:
                  columns:
                    type: array
                    items:
                      type: object
                      required: [name]
                      properties:
                        name: {type: string}
                        field: {type: string, description: "The field that the column maps to, if any."}
                        screens: {type: boolean, description: "The column maps to no field, but decides whether a row applies."}
                        ignored: {type: boolean, description: The sender chose to ignore the column.}
                        values:
                          type: array
                          description: Up to five of the column's values, rarest first.
                          items: {type: string}
                        more: {type: boolean, description: The column has more values.}
                  texts:
                    type: array
                    description: Up to 500 texts that map to no field. A cell that makes a row ambiguous appears as HEADER=CELL.
                    items:
                      type: object
                      required: [text]
                      properties:
                        text: {type: string}
                        sheet: {type: string}
                        line: {type: integer}
                        ignored: {type: boolean}
                  refusal:
                    type: object
                    description: >-
                      Present only in the response to a form, if the file is rejected. There are then no rows. `details.settle` says whether a choice about `columns` or `texts` may help.
                    properties:
                      code: {type: string}
                      message: {type: string}
                      details: {type: object, additionalProperties: {type: string}}
                  notes: {type: array, items: {type: string}}
                  upload:
                    type: string
                    description: >-
                      The `upload` value for `POST /v1/lists`, the same as `qianma upload restrictions` uses for this file.
                  mends:
                    type: object
                    additionalProperties: {type: string}
                    description: "For a file of rejected rows: the title, sender and territory of their list."
                  note_details:
                    type: array
                    description: The stable code and the values of each note.
                    items:
                      type: object
                      required: [code]
                      properties:
                        code: {type: string}
                        values: {type: array, items: {type: string}}
                  rows:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [line]
                      properties:
                        line: {type: integer}
                        sheet: {type: string}
                        row: {$ref: "#/components/schemas/ListRow"}
                        lead:
                          type: object
                          properties:
                            name: {type: string}
                            phone: {type: string}
                            note: {type: string}
                            division: {type: string}
                            reference: {type: string}
                        code: {type: string}
                        message: {type: string}
                        fix: {type: string}
                        field: {type: string, description: The field whose cell caused the error.}
                        subject: {type: string, description: The Chinese header of `field`.}
                        omitted: {type: boolean, description: The file says that the person is excluded.}
              example:
                columns: [{name: 身份证号, field: document.number}]
                notes: []
                rows: [{line: 2, row: {document: {kind: resident, number: "529900199001280017"}}}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/lists/check:
    post:
      operationId: checkList
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Validate the opening of a list without storing it
      description: >-
        If the upload would continue an existing list, the result is a duplicate, and the Location header identifies that list. The Earlier-List header identifies the latest list from the same file, for example an expired list.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ListOpening"}
            example: {source: "520103", reference: "2022-0905-01", reason: close_contact, title: Contacts of case 12}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/lists/rows/check:
    post:
      operationId: checkListRows
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Validate list rows without storing them
      description: A row whose `list` is "after f_…" is validated as part of a new list from that list's file.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rows]
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/ListRow"}}
            example:
              rows:
                - list: f_k5wq2mzt7hxc4bnr3dvj6yplae
                  document: {kind: resident, number: "529900199001280017"}
                  last_contact: "2022-09-05T00:30:00Z"
          application/x-ndjson: {schema: {type: string, description: One ListRow per line.}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/lists/{list}/approval:
    post:
      operationId: approveList
      tags: [lists]
      x-roles: [approver]
      x-scope: division
      summary: Approve a list, which puts all its rows in force
      description: Each carrier puts the list in force when it has all the rows.
      parameters:
        - $ref: "#/components/parameters/List"
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ListApproval"}
            example: {rows: 42}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/lists/{list}/withdrawal:
    post:
      operationId: withdrawList
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Withdraw a list
      description: >-
        Restrictions that the list had replaced apply again. Before approval, the person who opened the list can withdraw it alone. Otherwise, two people from the list's office are needed.
      parameters:
        - $ref: "#/components/parameters/List"
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ListWithdrawal"}
            example: {reason: wrong file}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/lists/{list}/rows/withdrawal:
    post:
      operationId: withdrawListRows
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Remove a person from a list that awaits approval
      description: Whoever opened the list, or sent the person's rows, can do this without approval.
      parameters:
        - $ref: "#/components/parameters/List"
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                document: {$ref: "#/components/schemas/Document"}
                person: {$ref: "#/components/schemas/Person"}
                operator: {$ref: "#/components/schemas/Operator"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/leads/batch:
    post:
      operationId: addLeads
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Add up to 1000 leads to lists
      description: >-
        A lead is a row with a telephone number but no document. It restricts nobody, and creates a task for a division to identify the person. The same telephone number on the same list is a duplicate, unless the name differs.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rows]
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Lead"}}
            example: {rows: [{list: f_k5wq2mzt7hxc4bnr3dvj6yplae, phone: "19900000000", urgency: urgent}]}
          application/x-ndjson: {schema: {type: string, description: One Lead per line.}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/leads/check:
    post:
      operationId: checkLeads
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Validate leads without storing them
      description: A lead that is already on its list is counted as accepted.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rows]
              properties:
                rows:
                  type: array
                  minItems: 1
                  maxItems: 1000
                  items:
                    type: object
                    additionalProperties: false
                    required: [phone]
                    properties:
                      list: {$ref: "#/components/schemas/FactID"}
                      source:
                        type: string
                        pattern: "^[1-9][0-9]*$"
                        maxLength: 12
                        description: Used if the list has not been opened yet.
                      phone: {type: string, maxLength: 64}
                      name: {type: string, maxLength: 150}
                      note: {type: string, maxLength: 300}
                      division: {type: string}
                      urgency: {type: string, enum: [normal, urgent, immediate]}
                      operator: {$ref: "#/components/schemas/Operator"}
            example: {rows: [{list: f_k5wq2mzt7hxc4bnr3dvj6yplae, phone: "19900000000", urgency: urgent}]}
          application/x-ndjson: {schema: {type: string, description: One row per line.}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/leads/match:
    post:
      operationId: matchLead
      tags: [lists]
      x-roles: [officer]
      summary: Identify the person behind a lead
      description: >-
        Only the officer in charge of the task can do this. If the list belongs to their office and awaits approval, the person is added to the list (list_waits). Otherwise the person is restricted under the list's reference, which needs a second person's approval. If a restriction under that reference has already ended, it is not renewed, and the lead is closed with already_ended.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [task]
              properties:
                task: {$ref: "#/components/schemas/Task"}
                document: {$ref: "#/components/schemas/Document"}
                person: {$ref: "#/components/schemas/Person"}
                level: {$ref: "#/components/schemas/Level"}
                operator: {$ref: "#/components/schemas/Operator"}
                approver: {$ref: "#/components/schemas/Operator"}
            example: {task: "…", document: {kind: resident, number: "529900199001280017"}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/diseases:
    post:
      operationId: publishDisease
      tags: [outbreaks]
      x-roles: [operator]
      x-scope: division
      summary: Publish a version of a disease file
      description: "Needs two provincial operators. Error codes: disease_invalid, which lists every problem, and disease_changed."
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/DiseaseDraft"}
            examples: {typical: {$ref: "#/components/examples/DiseaseDraft"}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: showDiseases
      tags: [outbreaks]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List the published diseases, each with the version in force
      responses:
        "200":
          description: The diseases.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Diseases"}
              example:
                diseases:
                  - id: measles
                    name: {zh: 麻疹, en: Measles}
                    edition: 1
                    published_at: "2022-09-05T00:30:00Z"
                    outbreak: false
                    file:
                      id: measles
                      name: {zh: 麻疹, en: Measles}
                      tests:
                        - id: igm
                          name: {zh: 麻疹IgM抗体, en: measles IgM}
                          codes: ["35276-5", "21503-8"]
                          strain: any
                          positive: infection
                          negative_proves: false
                          words: [麻疹IgM]
                      measures:
                        positive: {level: red, hours: 120}
                        retest: {level: orange, hours: 120}
                        case: {name: {zh: 病例, en: case}, level: red, hours: 120}
                        contact: {name: {zh: 密切接触者, en: close contact}, level: orange, hours: 528}
                stale: false
        default: {$ref: "#/components/responses/Problem"}
  /v1/diseases/what-if:
    post:
      operationId: tryDisease
      tags: [outbreaks]
      x-roles: [operator]
      x-scope: division
      summary: Validate a disease file, and preview its changes and their effect on colours
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/DiseaseDraft"}
            examples: {typical: {$ref: "#/components/examples/DiseaseDraft"}}
      responses:
        "200":
          description: The preview. Nothing was changed.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DiseaseTrial"}
              example:
                disease: measles
                edition: 2
                changes: [{path: measures.case.hours, from: "96", to: "120"}]
                what_if: {outbreak: false, turned: []}
        default: {$ref: "#/components/responses/Problem"}
  /v1/outbreaks:
    post:
      operationId: declareOutbreak
      tags: [outbreaks]
      x-roles: [officer]
      x-scope: division
      summary: Declare an outbreak of a disease in the province, a city or a county
      description: >-
        Needs two people from an office that covers the division. The outbreak begins when it is approved. Error codes: disease_unknown, outbreak_territory, outbreak_times, outbreak_exists, outbreak_changed.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/OutbreakDecision"}
            example: {disease: measles, division: "520103", until: "2022-09-12T00:30:00Z", reason: cases in two schools}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: showOutbreaks
      tags: [outbreaks]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List outbreaks with their declarations, renewals and endings, active outbreaks first
      responses:
        "200":
          description: The outbreaks.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Outbreaks"}
              example:
                outbreaks:
                  - disease: measles
                    name: {zh: 麻疹, en: Measles}
                    division: "520103"
                    state: in_force
                    from: "2022-09-05T00:30:00Z"
                    until: "2022-09-12T00:30:00Z"
                    decisions:
                      - act: declared
                        at: "2022-09-05T00:30:00Z"
                        until: "2022-09-12T00:30:00Z"
                        source: "520103"
                        reason: cases in two schools
                stale: false
        default: {$ref: "#/components/responses/Problem"}
  /v1/outbreaks/renewals:
    post:
      operationId: renewOutbreak
      tags: [outbreaks]
      x-roles: [officer]
      x-scope: division
      summary: Extend an active outbreak to a date within 90 days
      description: >-
        Needs two people from the office that declared the outbreak, or from a higher office. Error codes: no_outbreak, outbreak_times, outbreak_changed.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/OutbreakDecision"}
            example: {disease: measles, division: "520103", until: "2022-09-12T00:30:00Z", reason: cases in two schools}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/outbreaks/endings:
    post:
      operationId: endOutbreak
      tags: [outbreaks]
      x-roles: [officer]
      x-scope: division
      summary: End an outbreak now
      description: >-
        The request is the same as for a renewal, without `until`. Ending covid-19 for the province ends the initial outbreak, which was never declared. A repeated request is rejected (no_outbreak) while the disease has an outbreak in an enclosing or enclosed division.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/OutbreakDecision"}
            example: {disease: measles, division: "520103", reason: no new cases for 42 days}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/templates:
    get:
      operationId: getTemplate
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Get an empty workbook for a kind of file
      parameters:
        - name: kind
          in: query
          required: true
          schema:
            type: string
            enum: [areas, doses, excuses, leads, liftings, measures, passengers, people, pupils, registrations, restrictions, results, sites, stays, vehicles, venues]
      responses:
        "200": {description: "The workbook, .xlsx."}
        default: {$ref: "#/components/responses/Problem"}
  /outbreaks:
    get:
      operationId: showOutbreaksPage
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Get the list of outbreaks as a page without scripts
      responses:
        "200":
          description: The page.
          content:
            text/html: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
  /:
    get:
      operationId: showPage
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: A page that shows a code and refreshes it
      responses:
        "200": {description: The HTML page.}
  /gate:
    get:
      operationId: showGate
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: A page that checks codes and documents
      responses:
        "200": {description: The HTML page.}
  /booth:
    get:
      operationId: showBooth
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: A page that binds swabs to people, with or without a network
      responses:
        "200": {description: The HTML page.}
  /lab:
    get:
      operationId: showLab
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: A page on which a lab uploads a results file and fixes its errors
      responses:
        "200": {description: The HTML page.}
  /upload:
    get:
      operationId: showUpload
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: A page on which a clinic uploads its doses, and a teacher checks a class
      responses:
        "200": {description: The HTML page.}
  /office:
    get:
      operationId: showOffice
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: A page for disease control, with lists of people and one person's restrictions
      responses:
        "200": {description: The HTML page.}
  /ops:
    get:
      operationId: showOperations
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: The operations dashboard
      responses:
        "200": {description: The HTML page.}
  /sw.js:
    get:
      operationId: showWorker
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: The service worker that keeps the pages available offline
      responses:
        "200": {description: The script.}
  /plain/sign-in:
    post:
      operationId: signInPlain
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Open a cookie-based session for a browser without scripts
      requestBody:
        required: true
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              required: [kind, number]
              properties:
                kind: {type: string}
                number: {type: string}
                country: {type: string}
                slip: {type: string}
      responses:
        "303": {description: The person's code.}
        default: {description: "The form, with an error message."}
  /plain/sign-out:
    post:
      operationId: signOutPlain
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: End the sessions in the cookie or, with others, the owner's sessions on other devices
      requestBody:
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              properties:
                others: {type: string}
      responses:
        "303": {description: The form.}
        default: {description: "The page, with a confirmation or an error message."}
  /plain:
    get:
      operationId: showPlainForm
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: A page that needs no script, for old browsers
      parameters:
        - {name: "n", in: query, schema: {type: integer}, description: "Which person in the cookie to show, counting from 1."}
        - {name: add, in: query, allowEmptyValue: true, schema: {type: string}, description: Show the form for adding a person.}
        - name: why
          in: query
          allowEmptyValue: true
          schema: {type: string}
          description: Show the reasons that concern other diseases, without a QR code.
      responses:
        "200": {description: "An HTML page with the signed-in person's code, or with the sign-in form."}
        default: {description: "The form, with an error message."}
    post:
      operationId: showPlainCode
      tags: [pages]
      x-roles: [officer, citizen]
      x-scope: person
      summary: A code in plain HTML
      parameters:
        - name: why
          in: query
          allowEmptyValue: true
          schema: {type: string}
          description: Show the reasons that concern other diseases, without a QR code.
      requestBody:
        required: true
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              required: [kind, number]
              properties:
                kind: {type: string}
                number: {type: string}
                country: {type: string}
      responses:
        "200": {description: "The code, HTML."}
        "422": {description: "The form, with an error message."}
        default: {$ref: "#/components/responses/Problem"}
  /assets/{file}:
    get:
      operationId: showAsset
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: A bundle or picture of a page, named by its content
      parameters:
        - {name: file, in: path, required: true, schema: {type: string}}
      responses:
        "200": {description: "The file, which may be cached for a year."}
        default: {$ref: "#/components/responses/Problem"}
  /page/{file}:
    get:
      operationId: showPageFile
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: A script or style sheet of a page
      parameters:
        - {name: file, in: path, required: true, schema: {type: string}}
      responses:
        "200": {description: Script or style.}
        default: {$ref: "#/components/responses/Problem"}
  /v1/persons/resolve:
    post:
      operationId: resolve
      tags: [people]
      x-roles: [booth, officer, citizen, community]
      x-scope: person
      summary: Get the pseudonym for an identity document
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [document]
              properties:
                document: {$ref: "#/components/schemas/Document"}
            example: {document: {kind: resident, number: "529900199001280017"}}
      responses:
        "200":
          description: The pseudonym.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [person, doubtful]
                properties:
                  person: {$ref: "#/components/schemas/Person"}
                  doubtful: {type: boolean, description: The document number fails its check digit.}
                  holder:
                    type: string
                    maxLength: 512
                    description: The encrypted document. Send it to /v1/code to get an offline token that identifies its holder.
              example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, doubtful: false}
        default: {$ref: "#/components/responses/Problem"}
  /v1/persons/names:
    post:
      operationId: showNames
      tags: [people]
      x-roles: [officer, approver]
      x-scope: person
      summary: Get the masked names and document numbers for pseudonyms
      description: >-
        Use it when you review a change to a tube, because nucleic stores no names. The lookup of each person is audited.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [persons]
              properties:
                persons: {type: array, maxItems: 200, items: {$ref: "#/components/schemas/Person"}}
            example: {persons: [p_gd3e4bqq4nuofwmx44hom5lbrm]}
      responses:
        "200":
          description: The people, in the order of the request.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [people]
                properties:
                  people:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [person]
                      properties:
                        person: {$ref: "#/components/schemas/Person"}
                        name: {type: string, description: The masked name. Absent if no name is stored.}
                        number: {type: string, description: The masked document number. Absent if no number is stored.}
              example: {people: [{person: p_gd3e4bqq4nuofwmx44hom5lbrm, name: 张*}]}
        default: {$ref: "#/components/responses/Problem"}
  /v1/citizens:
    post:
      operationId: apply
      tags: [people]
      x-roles: [officer, citizen]
      x-scope: person
      summary: Apply for a code
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Application"}
            example:
              document: {kind: resident, number: "529900199001280017"}
              name: 张示例
              phone: "19900000000"
              division: "520103"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/residents/batch:
    post:
      operationId: addResidents
      tags: [people]
      x-roles: [officer]
      x-scope: division
      summary: Enter the rows of a household register
      description: >-
        Each row becomes the person's application, and replaces the county's earlier entry. A row is a duplicate if it changes nothing, or if the person has an application from any other source. An optional field that cannot be read gives a warning: county_unknown, township_unknown, phone_shortened or guardian_unread. A row with an `action` changes only entries of registers: a removal warns with own_application if the person has also applied in the county, and is rejected with resident_restricted while anything colours their code. Repeating a request is safe.
      parameters:
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Residents"}
            example:
              rows:
                - {document: {kind: resident, number: "529900199001280017"}, name: 张示例, phone: "19900000000", division: "520103"}
          application/x-ndjson: {schema: {type: string, description: One row per line.}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/residents/file:
    post:
      operationId: readRegisterFile
      tags: [people]
      x-roles: [officer]
      summary: Parse a household register without storing it
      description: Accepts up to 4 MiB and 10,000 rows. Each row is returned as a `row` for /v1/residents/batch, or with an error.
      requestBody:
        required: true
        content:
          "*/*": {schema: {type: string, format: binary}}
          multipart/form-data:
            schema:
              type: object
              required: [file]
              properties:
                file: {type: string, format: binary}
                profile: {type: string, description: "The sender's profile, as JSON."}
                profiles: {type: string, description: A JSON array of up to 50 profiles. The file's header selects the profile.}
                answers:
                  type: string
                  description: >-
                    A JSON object of answers by question id. If it is present, even if empty, the rows are parsed with `survey.profile`.
      responses:
        "200":
          description: The parsed file.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/VaccineFile"}
              example:
                header: [身份证号]
                notes: []
                rows: [{line: 2, cells: ["529900199001280017"], row: {document: {kind: resident, number: "529900199001280017"}}}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/residents/check:
    post:
      operationId: checkResidents
      tags: [people]
      x-roles: [officer]
      x-scope: division
      summary: Validate the rows of a household register, and say what they would change
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Residents"}
            example:
              rows:
                - {document: {kind: resident, number: "529900199001280017"}, name: 张示例, phone: "19900000000", division: "520103"}
          application/x-ndjson: {schema: {type: string, description: One row per line.}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/citizens/{person}:
    get:
      operationId: showCitizen
      tags: [people]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Get an applicant's details
      parameters:
        - {name: person, in: path, required: true, schema: {$ref: "#/components/schemas/Person"}}
      responses:
        "200":
          description: The newest application, with the name masked.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Citizen"}
              example:
                person: p_gd3e4bqq4nuofwmx44hom5lbrm
                name: 张*
                document_kind: resident
                doubtful: false
                division: "520103"
                applied_at: "2022-09-05T00:30:00Z"
                stale: false
        default: {$ref: "#/components/responses/Problem"}
  /v1/guardians:
    post:
      operationId: bind
      tags: [people]
      x-roles: [officer]
      summary: Bind a child to a guardian
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Guardian"}
            example: {person: p_m2xk7vd5qjw3hzr6tnb4cyfa2e, guardian: {person: p_gd3e4bqq4nuofwmx44hom5lbrm}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/declarations:
    post:
      operationId: declare
      tags: [people]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Submit a health declaration
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Declaration"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, symptoms: [fever], temperature: 38.2}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/declarations/withdrawal:
    post:
      operationId: withdrawDeclaration
      tags: [people]
      x-roles: [citizen, community]
      x-scope: person
      summary: Withdraw the latest declaration of symptoms or contact
      description: >-
        Allowed once in 24 hours (once_a_day). Fails with declaration_unknown if there is no declaration. Fails with signed_in_later if the device was signed in with a sign-in code or a grant after the declaration, or if the caller relies on a consent that an officer entered after the declaration. The same error applies if the device or the consent is newer than the device that made the declaration, and to the last of eight identical declarations.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              description: Send exactly one of `document` and `person`.
              properties:
                document: {$ref: "#/components/schemas/Document"}
                person: {$ref: "#/components/schemas/Person"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/consents:
    post:
      operationId: giveConsent
      tags: [people]
      x-roles: [officer, citizen]
      x-scope: person
      summary: Give or renew consent to a guardian, a community worker or a group
      description: >-
        Send exactly one of `guardian`, `community`, `group` and `vaccines` (consent_invalid). The caller is the person, their guardian, or an officer who names the signed form in `evidence`. A worker can act for 200 people, and a person can have 32 consents (consent_limit). Consent to a worker or group without a grant is stored with the warning holder_unknown, and does not apply to anybody who is granted that name later. If an officer enters consent to a guardian, it needs approval (awaits_approval). Needs an access token even if access control is not enforced.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              description: Send exactly one of `document` and `person`.
              properties:
                document: {$ref: "#/components/schemas/Document"}
                person: {$ref: "#/components/schemas/Person"}
                guardian: {$ref: "#/components/schemas/Named"}
                community: {type: string, maxLength: 64, description: The principal of a community worker.}
                group: {type: string, maxLength: 64, description: The unit in a school's or employer's access token.}
                vaccines:
                  type: string
                  maxLength: 64
                  description: The unit in a school's access token. The consent covers only the school's vaccination check.
                days:
                  type: integer
                  minimum: 0
                  description: >-
                    How long the consent lasts. The default and maximum is 90 for a worker and 30 for a group. Consent to a guardian lasts until it is ended.
                evidence: {type: string, maxLength: 300}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, group: school-12, days: 30}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: showConsents
      tags: [people]
      x-roles: [officer, citizen, community, group]
      x-scope: person
      summary: List the consents that a person gave, or the consents given to the caller
      parameters:
        - {name: person, in: query, schema: {$ref: "#/components/schemas/Person"}}
        - name: after
          in: query
          schema: {$ref: "#/components/schemas/Person"}
          description: The `next` value of the previous page.
      responses:
        "200":
          description: Up to 1000 active consents. Without `person`, these are the consents given to the caller.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [consents]
                properties:
                  next: {$ref: "#/components/schemas/Person"}
                  consents:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [person, role, holder, at]
                      properties:
                        person: {$ref: "#/components/schemas/Person"}
                        name: {type: string, description: The masked name. Not returned to a group.}
                        role: {type: string, enum: [guardian, community, group, vaccines]}
                        holder: {type: string}
                        holder_name: {type: string, description: The guardian's masked name.}
                        holder_unknown:
                          type: boolean
                          description: No worker or group has a grant under this name, so nobody can use the consent.
                        at: {type: string, format: date-time}
                        until: {type: string, format: date-time}
                        by: {type: string, description: "Who entered it, if not the person."}
                        evidence: {type: string}
              example:
                consents:
                  - person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    role: group
                    holder: school-12
                    at: "2022-09-05T00:30:00Z"
                    until: "2022-09-12T00:30:00Z"
        default: {$ref: "#/components/responses/Problem"}
  /v1/consents/end:
    post:
      operationId: endConsent
      tags: [people]
      x-roles: [officer, citizen, community, group]
      x-scope: person
      summary: End a consent
      description: >-
        Anybody who can give the consent can end it, and so can the grantee. Fails with consent_missing if no consent was given. If the other carrier is unreachable, the request is always stored, with the warning end_unconfirmed.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              description: Send exactly one of `document` and `person`.
              properties:
                document: {$ref: "#/components/schemas/Document"}
                person: {$ref: "#/components/schemas/Person"}
                guardian: {$ref: "#/components/schemas/Named"}
                community: {type: string, maxLength: 64, description: The principal of a community worker.}
                group: {type: string, maxLength: 64, description: The unit in a school's or employer's access token.}
                vaccines:
                  type: string
                  maxLength: 64
                  description: The unit in a school's access token. The consent covers only the school's vaccination check.
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, group: school-12}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/persons/export:
    post:
      operationId: exportPerson
      tags: [people]
      x-roles: [citizen]
      x-scope: person
      summary: Export a person's data, for the person or their guardian only
      description: >-
        Needs an access token even if access control is not enforced. The export is audited, and limited to ten an hour (rate_exceeded).
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                person: {$ref: "#/components/schemas/Person"}
                document: {$ref: "#/components/schemas/Document"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm}
      responses:
        "200":
          description: The exported data.
          content:
            application/json:
              schema:
                type: object
                required: [person, at, whole, missing, left_out, code, documents, appeals]
                properties:
                  person: {$ref: "#/components/schemas/Person"}
                  at: {type: string, format: date-time}
                  whole: {type: boolean, description: Every data source was reachable.}
                  masked:
                    type: boolean
                    description: >-
                      The caller rests on a sign-in code or a consent. Names, telephones and numbers that it did not send are masked, and most earlier records are left out. A second code from the province's office, or a sign-in at the identity provider, shows them.
                  missing:
                    type: array
                    items: {type: string, enum: [display, tests_and_doses, audit, gate_looks, bookings, places]}
                  left_out: {type: array, items: {type: string}, description: The kinds of data that an export never includes.}
                  code: {type: object}
                  appeals: {type: array, items: {type: object}}
                  documents:
                    type: array
                    description: The person's documents, starting with the requested document. Empty arrays are omitted.
                    items:
                      type: object
                      required: [person, gate_looks]
                      properties:
                        person: {$ref: "#/components/schemas/Person"}
                        kind: {type: string}
                        number: {type: string}
                        division: {type: string}
                        erased_until: {type: string, format: date-time}
                        gate_looks: {type: integer}
                        travel: {type: object, description: "The same as GET /v1/arrivals, plus telephone numbers."}
                        bookings: {type: array, items: {type: object}}
                        places:
                          type: object
                          description: >-
                            Trips, consents, search notices and the number of visits. Trips before `trips_withheld_before` are omitted, as on the trip card. If `partial` is set, the other carrier may have more data.
                        swab_details: {type: array, items: {type: object}, description: "The document, name and telephone that are still kept with swabs."}
                        voided_swabs: {type: array, items: {type: object}}
                        other_results: {type: array, items: {type: object}}
                        immunisations: {type: array, items: {type: object}}
                        voided_doses: {type: array, items: {type: object}}
                        applications: {type: array, items: {type: object}}
                        contacts: {type: array, items: {type: object}}
                        leads: {type: array, items: {type: object}}
                        results: {type: array, items: {$ref: "#/components/schemas/DiseaseResult"}}
                        entered_tests: {type: array, items: {type: object}}
                        joins: {type: array, items: {type: object}}
                        guardians: {type: array, items: {type: object}}
                        declarations: {type: array, items: {type: object}}
                        restrictions: {type: array, items: {type: object}}
                        decisions: {type: array, items: {type: object}}
                        wards: {type: array, items: {type: object}}
                        help: {type: array, items: {type: object}}
                        excuses: {type: array, items: {type: object}}
                        vehicles: {type: array, items: {$ref: "#/components/schemas/VehiclePass"}}
                        tasks: {type: array, items: {type: object}}
                        consents: {type: array, items: {type: object}}
                        grants: {type: array, items: {type: object}}
                        slips: {type: array, items: {type: object}}
                        sessions: {type: array, items: {type: object}}
                        tests: {type: array, items: {type: object}}
                        doses: {type: array, items: {type: object}}
                        audit: {type: array, items: {type: object}}
              example:
                person: p_gd3e4bqq4nuofwmx44hom5lbrm
                at: "2022-09-05T08:00:00Z"
                whole: true
                missing: []
                left_out: ["…"]
                code:
                  known: true
                  colour: green
                  level: green
                  word: Green
                  under_management: false
                  stale: false
                  as_of: "2022-09-05T08:00:00Z"
                  reasons:
                    - code: negative_valid
                      text: Negative test, 7 h ago
                      level: green
                      since: "2022-09-05T00:30:00Z"
                      rule: guizhou@0
                appeals: []
                documents: [{person: p_gd3e4bqq4nuofwmx44hom5lbrm, kind: resident, division: "520103", gate_looks: 2}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/record:
    get:
      operationId: showRecord
      tags: [people]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Get a person's code and the records behind it, across all linked documents
      parameters:
        - {name: person, in: query, required: true, schema: {$ref: "#/components/schemas/Person"}}
        - {name: lang, in: query, schema: {type: string, enum: [zh, en], default: zh}}
      responses:
        "200":
          description: The record.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Record"}
              example:
                person: p_gd3e4bqq4nuofwmx44hom5lbrm
                code:
                  known: true
                  colour: green
                  level: green
                  word: Green
                  under_management: false
                  stale: false
                  as_of: "2022-09-05T08:00:00Z"
                  reasons:
                    - code: negative_valid
                      text: Negative test, 7 h ago
                      level: green
                      since: "2022-09-05T00:30:00Z"
                      rule: guizhou@0
                whole: true
                documents: [{person: p_gd3e4bqq4nuofwmx44hom5lbrm, kind: resident, name: 张*, division: "520103"}]
                entries:
                  - at: "2022-09-05T00:30:00Z"
                    kind: test
                    person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    test: {tube: T2209050001, tube_pool: "10", outcome: negative, reported_at: "2022-09-05T06:00:00Z"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/joins:
    post:
      operationId: join
      tags: [people]
      x-roles: [officer]
      x-scope: division
      summary: Link two identity documents of the same person
      description: >-
        Needs a second person's approval. Restrictions, declarations, tests and doses under either document then apply to both documents, at both carriers.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Pair"}
            example:
              person: p_gd3e4bqq4nuofwmx44hom5lbrm
              other: {person: p_m2xk7vd5qjw3hzr6tnb4cyfa2e}
              evidence: both documents were checked
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: showJoins
      tags: [people]
      x-roles: [officer, approver]
      x-scope: person
      summary: List the documents that are linked to a person
      parameters:
        - $ref: "#/components/parameters/PersonQuery"
      responses:
        "200":
          description: The linked documents, and this document's own links.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Joins"}
              example:
                person: p_gd3e4bqq4nuofwmx44hom5lbrm
                persons: [p_m2xk7vd5qjw3hzr6tnb4cyfa2e]
                whole: true
                joins: [{id: f_k5wq2mzt7hxc4bnr3dvj6yplae, other: p_m2xk7vd5qjw3hzr6tnb4cyfa2e, parted: false, source: "520103"}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/partings:
    post:
      operationId: part
      tags: [people]
      x-roles: [officer]
      x-scope: division
      summary: Unlink two identity documents
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Pair"}
            example:
              person: p_gd3e4bqq4nuofwmx44hom5lbrm
              other: {person: p_m2xk7vd5qjw3hzr6tnb4cyfa2e}
              evidence: both documents were checked
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/corrections:
    post:
      operationId: correct
      tags: [people]
      x-roles: [officer]
      x-scope: division
      summary: Retract a declaration, an application or a guardian
      description: The person's county is responsible. If access control is enforced, retracting a declaration needs approval.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Correction"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, fact: f_k5wq2mzt7hxc4bnr3dvj6yplae, reason: entered by mistake}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/retention:
    get:
      operationId: retention
      tags: [privacy]
      x-roles: [officer, approver, operator, sre, auditor]
      summary: Get the retention policy, the carriers' votes, and any reasons why deletion is paused
      responses:
        "200":
          description: The state known to this carrier.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Retention"}
              example:
                now: "2022-09-12T00:30:00Z"
                policies: [{operator: operator-1, approver: operator-2, approved_at: "2022-09-05T00:30:00Z"}]
                classes: [{class: tests, days: 30}]
                votes: [{carrier: unicom, at: "2022-09-12T00:30:00Z"}, {carrier: mobile, at: "2022-09-12T00:30:00Z"}]
                paused: []
                orders: 0
                erasures: 2
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: publishPolicy
      tags: [privacy]
      x-roles: [operator]
      x-scope: division
      summary: Publish the retention policy
      description: >-
        Needs two provincial operators. A longer period applies immediately. A first or shorter period applies 72 hours after approval. The result row has the code policy_published, with details.holds_from. Error codes: policy_invalid, and rules_reach_further, which publishing a rule set can also return.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [days]
              properties:
                days: {$ref: "#/components/schemas/Periods"}
                operator: {$ref: "#/components/schemas/Operator"}
                approver: {$ref: "#/components/schemas/Operator"}
                source: {$ref: "#/components/schemas/Division"}
            example: {days: {tests: 30, declarations: 30, measures: 400, audit: 184}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/retention/plan:
    post:
      operationId: planRetention
      tags: [privacy]
      x-roles: [operator]
      summary: Count the records that a draft or the published policy would delete
      description: >-
        Nothing is changed. Each response counts part of the data. Send `next` as `after` until there is no `next`, and add up the counts.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                days: {$ref: "#/components/schemas/Periods"}
                after: {type: object}
            example: {days: {tests: 30, declarations: 30, measures: 400, audit: 184}}
      responses:
        "200":
          description: The counts of swabs, declarations and restrictions.
          content:
            application/json:
              schema:
                type: object
                required: [classes]
                properties:
                  next: {type: object}
                  classes:
                    type: array
                    items:
                      type: object
                      required: [class, counted, held, expiring, preserved]
                      properties:
                        class: {type: string}
                        days: {type: integer, description: The retention period. Absent if the class is kept indefinitely.}
                        from: {type: string, format: date-time, description: When all the periods apply.}
                        before:
                          type: string
                          format: date-time
                          description: Records older than this time have expired at `from`.
                        counted: {type: boolean, description: "False for audit entries, which are not counted."}
                        held: {type: integer}
                        expiring: {type: integer}
                        preserved:
                          type: integer
                          description: The number of expired records that are kept for a preservation order or a measure.
              example: {classes: [{class: tests, days: 30, counted: true, held: 19000, expiring: 2700, preserved: 7}]}
        default: {$ref: "#/components/responses/Problem"}
  /v1/preservations:
    get:
      operationId: preservations
      tags: [privacy]
      x-roles: [officer, approver]
      summary: List the active preservation orders for the caller's territory and for everybody
      responses:
        "200":
          description: The state known to this carrier.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Preservations"}
              example:
                orders:
                  - order: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    case: "2022-17"
                    ends: "2022-09-12T00:30:00Z"
                    source: "520103"
                    operator: officer-17
                    approver: approver-3
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: preserve
      tags: [privacy]
      x-roles: [officer]
      x-scope: division
      summary: Protect the records of a person or a period from expiry and erasure
      description: >-
        Needs a second person's approval. An order without a person needs `from` and `until`, and only the province can give it. Sending the same person, period, case and source renews an order. The result row has the code order_in_force, or order_finds_nobody if the person is unknown. Its details have `order` and `ends`. If applicable, they also have erased_on, and a date for each expired class, such as expired_tests. Error codes: span_invalid, term_invalid, too_many_orders.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [case]
              properties:
                person: {$ref: "#/components/schemas/Person"}
                document: {$ref: "#/components/schemas/Document"}
                from: {$ref: "#/components/schemas/Time"}
                until: {$ref: "#/components/schemas/Time"}
                case: {type: string, description: "The file number of the case, at most 64 bytes."}
                ends:
                  type: string
                  format: date-time
                  description: When the order ends. The default and maximum is 365 days from now.
                operator: {$ref: "#/components/schemas/Operator"}
                approver: {$ref: "#/components/schemas/Operator"}
                source: {$ref: "#/components/schemas/Division"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, case: "2022-17"}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/preservations/lift:
    post:
      operationId: liftPreservation
      tags: [privacy]
      x-roles: [officer]
      x-scope: division
      summary: End a preservation order early
      description: "Needs two people from the order's office, or from a higher office. Error code: order_unknown."
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [order]
              properties:
                order: {type: string}
                operator: {$ref: "#/components/schemas/Operator"}
                approver: {$ref: "#/components/schemas/Operator"}
                source: {$ref: "#/components/schemas/Division"}
            example: {order: f_k5wq2mzt7hxc4bnr3dvj6yplae}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/erasures:
    post:
      operationId: erase
      tags: [privacy]
      x-roles: [officer]
      x-scope: division
      summary: Erase a person's data under all linked documents
      description: >-
        Needs two people from the person's county. The result row has the code person_erased, with details.gone_by. If another person's record names the person, the details have own_gone_by, and have gone_by only if measures have a retention period. Error codes: grant_shared, person_unknown, person_preserved, person_restricted, person_followed, arrival_open, decision_waits, person_coloured, result_awaited. At approval, these codes appear as details.cause of proposal_outdated. Proposal and approval both fail with deletion_paused if the date is uncertain or a restore has paused deletion, and with unavailable if the data is stale or the other carrier is unreachable.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                person: {$ref: "#/components/schemas/Person"}
                document: {$ref: "#/components/schemas/Document"}
                operator: {$ref: "#/components/schemas/Operator"}
                approver: {$ref: "#/components/schemas/Operator"}
                source: {$ref: "#/components/schemas/Division"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/closing:
    get:
      operationId: closing
      tags: [privacy]
      x-roles: [auditor, operator, sre]
      summary: Get the status of the order to decommission the province
      responses:
        "200":
          description: The status. If there is no order, all values are zero.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [left_seconds, begun, preserved]
                properties:
                  order: {$ref: "#/components/schemas/ClosingOrder"}
                  left_seconds:
                    type: integer
                    description: The remaining waiting time, at the carrier that has more time left.
                  begun: {type: boolean, description: Both carriers have signed the warrant.}
                  preserved:
                    type: integer
                    description: The number of preservation orders that are in force or, if there are none, proposed.
              example:
                order:
                  id: f_k5wq2mzt7hxc4bnr3dvj6yplae
                  at: "2022-09-05T00:30:00Z"
                  operator: operator-1
                  approver: operator-2
                  reason: the emergency has ended
                  wait_seconds: 259200
                left_seconds: 232200
                begun: false
                preserved: 0
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: orderClosing
      tags: [privacy]
      x-roles: [operator]
      x-scope: division
      summary: Propose to decommission the province and destroy its personal data
      description: >-
        Needs two provincial operators, even if access control is not enforced. Error codes: closing_invalid, closing_unnamed, closing_ordered.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [reason]
              properties:
                reason: {$ref: "#/components/schemas/Sentence"}
                wait_seconds:
                  type: integer
                  minimum: 0
                  maximum: 7776000
                  description: Defaults to 72 hours. Only a province that allows drills accepts a shorter wait.
                doses_to: {type: string, description: Who receives the vaccination records.}
                doses_key: {type: string, description: The recipient's public key for age encryption.}
                destroy_doses:
                  type: boolean
                  description: Destroy the vaccination records. Use it instead of `doses_to` and `doses_key`.
                backups: {type: array, items: {type: string}, description: The backup locations to delete.}
            example: {reason: the emergency has ended, doses_to: the provincial CDC, doses_key: age1…}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/closing/withdrawal:
    post:
      operationId: callClosingOff
      tags: [privacy]
      x-roles: [operator]
      x-scope: division
      summary: Cancel the decommissioning
      description: >-
        One operator at one carrier is enough. Error codes: closing_not_ordered, and closing_begun if the carrier has already signed the warrant.
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, additionalProperties: false}
            example: {}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/closing/warrant:
    post:
      operationId: closingWarrant
      tags: [privacy]
      x-roles: [operator]
      x-scope: division
      summary: Sign the warrant that authorises hosts to destroy their data
      description: >-
        `qianma close` sends this request to both carriers. Error codes: closing_not_ordered, closing_too_early, closing_preserved.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [hosts]
              properties:
                order: {type: string, description: "The id of the order. If omitted, nothing is signed or changed."}
                hosts: {$ref: "#/components/schemas/ClosingHosts"}
            example:
              order: f_k5wq2mzt7hxc4bnr3dvj6yplae
              hosts: [{name: unicom-1, processes: [unicom-display-1], key: "3d4017c3…"}]
      responses:
        "200":
          description: The warrant.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [province, order, hosts, audit_days]
                properties:
                  province: {type: string}
                  order: {$ref: "#/components/schemas/ClosingOrder"}
                  hosts: {$ref: "#/components/schemas/ClosingHosts"}
                  audit_days: {type: integer}
                  signatures:
                    type: object
                    additionalProperties: {type: string}
                    description: The signatures by carrier, in base64.
              example:
                province: guizhou
                order:
                  id: f_k5wq2mzt7hxc4bnr3dvj6yplae
                  at: "2022-09-05T00:30:00Z"
                  operator: operator-1
                  approver: operator-2
                  reason: the emergency has ended
                  wait_seconds: 259200
                hosts: [{name: unicom-1, processes: [unicom-display-1], key: "3d4017c3…"}]
                audit_days: 184
                signatures: {unicom: kqAJqfDU…}
        default: {$ref: "#/components/responses/Problem"}
  /v1/figures:
    get:
      operationId: showFigures
      tags: [reports]
      x-roles: [officer, approver, operator]
      summary: Count people by colour, county and reason
      description: A page covers about 20000 people. Request all pages and add up the counts.
      parameters:
        - name: exact
          in: query
          schema: {type: boolean}
          description: >-
            Return exact counts for the officer's or approver's territory. If access control is enforced, other counts below 10 are omitted, and excluded from `people`.
        - name: division
          in: query
          schema: {type: string}
          description: Count only the people in this county or prefecture. Synthetic people are counted only under 529800.
        - name: days
          in: query
          schema: {type: boolean}
          description: Also count swabs by day, for the period that the rules consider.
        - {name: after, in: query, schema: {type: string}, description: The `next` value of the previous page.}
      responses:
        "200":
          description: The counts.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [people, as_of, figures]
                properties:
                  people: {type: integer, description: The number of people that this page covers.}
                  next: {type: string}
                  as_of: {type: string, format: date-time}
                  least:
                    type: integer
                    description: If access control is enforced, counts below this number must not be published.
                  figures:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [division, colour, level, reason, nucleic, dosed, people]
                      properties:
                        division: {type: string, description: The county. Empty if unknown.}
                        colour: {$ref: "#/components/schemas/Colour"}
                        level: {$ref: "#/components/schemas/Level"}
                        reason: {$ref: "#/components/schemas/ReasonCode"}
                        nucleic: {type: string}
                        dosed: {type: boolean, description: A dose is recorded.}
                        people: {type: integer}
                  days:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [day, division, what, count]
                      properties:
                        day: {type: string, format: date}
                        division: {type: string}
                        what:
                          type: string
                          enum: [swabs, positive, pool_positive]
                          description: "What is counted: all swabs, positive single swabs, or swabs in positive pools."
                        count: {type: integer}
              example:
                people: 3000
                as_of: "2022-09-05T08:00:00Z"
                figures:
                  - division: "520103"
                    colour: green
                    level: green
                    reason: negative_valid
                    nucleic: negative
                    dosed: true
                    people: 3000
        default: {$ref: "#/components/responses/Problem"}
  /v1/figures/history:
    get:
      operationId: showHistory
      tags: [reports]
      x-roles: [officer, approver, operator]
      summary: Get per-minute figures for up to a month
      description: Each process keeps its own counts. There is no row for a minute in which the process was down.
      parameters:
        - {name: from, in: query, schema: {type: string}, description: Defaults to one hour before `until`.}
        - {name: until, in: query, schema: {type: string}, description: Defaults to now.}
        - name: step
          in: query
          schema: {type: string, example: "5m"}
          description: The interval between rows, such as 1m or 24h. Defaults to one minute.
        - name: division
          in: query
          schema: {$ref: "#/components/schemas/Division"}
          description: Report each county of this division separately. If omitted, all counties are added up.
        - name: exact
          in: query
          schema: {type: boolean}
          description: >-
            Return exact counts for the officer's or approver's territory. If access control is enforced, other counts are rounded down to tens.
      responses:
        "200":
          description: A row for each step.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [least, rows]
                properties:
                  least: {type: integer, description: A county's counts below this number are omitted.}
                  rows:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [at, as_of, counts]
                      properties:
                        at: {type: string, format: date-time}
                        as_of:
                          type: string
                          format: date-time
                          description: When the count began or, if earlier, the time up to which test data was available.
                        counts:
                          type: array
                          items:
                            type: object
                            additionalProperties: false
                            required: [division, what, count]
                            properties:
                              division: {type: string, description: County.}
                              what:
                                type: string
                                enum: [green, yellow, orange, red, restricted, applied, sampled, waiting, positive, dosed, appeals]
                              reason:
                                type: string
                                description: For a colour, the highest-risk reason. For `restricted`, the risk level.
                              count: {type: integer}
              example:
                least: 10
                rows:
                  - at: "2022-09-05T08:00:00Z"
                    as_of: "2022-09-05T08:00:00Z"
                    counts: [{division: "520103", what: sampled, count: 2750}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/figures/shown:
    get:
      operationId: showCodesShown
      tags: [reports]
      x-roles: [officer, approver, operator]
      summary: Count the codes that this process has served, for up to a month
      description: >-
        Query every display node with the same `from` and `step`, and add up the counts. There is no row for a step in which the process was down.
      parameters:
        - {name: from, in: query, schema: {type: string}, description: Defaults to one hour before `until`.}
        - {name: until, in: query, schema: {type: string}, description: Defaults to now.}
        - name: step
          in: query
          schema: {type: string, example: "5m"}
          description: The interval between rows, such as 1m or 24h. Defaults to one minute.
      responses:
        "200":
          description: A row for each step.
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
                      required: [at, count]
                      properties:
                        at: {type: string, format: date-time, description: When the step begins.}
                        count: {type: integer}
              example: {rows: [{at: "2022-09-05T08:00:00Z", count: 8400}]}
        default: {$ref: "#/components/responses/Problem"}
  /v1/reports/evening:
    get:
      operationId: showReport
      tags: [reports]
      x-roles: [officer, approver, operator]
      summary: Get the daily report of restricted people, with the changes since the previous day
      description: >-
        In every line, last + gained - freed = now. A page covers about 20000 people. Request all pages with the same `edition` and add up the counts. Only the first page has `work`.
      parameters:
        - name: exact
          in: query
          schema: {type: boolean}
          description: >-
            Return exact counts for the officer's or approver's territory. If access control is enforced, other counts are rounded down to tens.
        - name: hour
          in: query
          schema: {type: integer, minimum: 0, maximum: 23, default: 18}
          description: The daily cut-off hour in China Standard Time. The latest completed report is returned.
        - {name: edition, in: query, schema: {type: string, format: date-time}, description: The cut-off time of the report.}
        - name: division
          in: query
          schema: {$ref: "#/components/schemas/Division"}
          description: A county is broken down by township. Larger divisions are broken down by county.
        - {name: after, in: query, schema: {type: string}, description: The `next` value of the previous page.}
      responses:
        "200":
          description: Lines by division and level.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [edition, last, lines, work]
                properties:
                  positives_unknown:
                    type: boolean
                    description: Positive tubes cannot be read now, so their tasks may be missing.
                  tubes_to_check: {$ref: "#/components/schemas/TubesToCheck"}
                  follow_ups_unknown:
                    type: boolean
                    description: >-
                      This display node has not finished its first scan since it started, so follow-up tasks are missing.
                  edition: {type: string, format: date-time}
                  last: {type: string, format: date-time}
                  next: {type: string}
                  lines:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [division, level, last, gained, freed, now]
                      properties:
                        division: {type: string, description: Empty if unknown.}
                        level: {$ref: "#/components/schemas/Level"}
                        last: {type: integer}
                        gained:
                          type: object
                          additionalProperties: {type: integer}
                          description: >-
                            The number of newly restricted people, by cause. other_level counts people who moved from another line.
                        freed:
                          type: object
                          additionalProperties: {type: integer}
                          description: >-
                            The number of released people, by date, test, decision, appeal or rules (a new rule set shortened the restriction). other_level counts people who moved to another line.
                        now: {type: integer}
                  work:
                    type: array
                    description: The officers' current pending work.
                    items:
                      type: object
                      additionalProperties: false
                      required: [division, kind, open, overdue, returned]
                      properties:
                        division: {type: string}
                        kind:
                          type: string
                          enum: [appeals, leads, positives, pools, strays, handovers, spareds, softeneds, tests, endings, conflicts, outsides, arrivals, helps, nonresidents, households]
                          description: >-
                            `tests` counts people who missed a test. `endings` counts restrictions that end within a day.
                        open: {type: integer}
                        overdue: {type: integer, description: The number of open items that are overdue.}
                        returned: {type: integer, description: The number of leads for which nobody was identified.}
              example:
                edition: "2022-09-05T10:00:00Z"
                last: "2022-09-04T10:00:00Z"
                lines: [{division: "520103", level: red, last: 100, gained: {close_contact: 40}, freed: {date: 20}, now: 120}]
                work: [{division: "520103", kind: appeals, open: 10, overdue: 0, returned: 0}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/reports/unusual:
    get:
      operationId: showUnusual
      tags: [reports]
      x-roles: [officer, approver, auditor]
      summary: List staff who have read unusually many people, and offices that restrict many people from elsewhere
      responses:
        "200":
          description: What lies in the caller's territory.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [readers, as_of, offices]
                properties:
                  readers:
                    type: array
                    description: >-
                      The unusual hours of the last week, the newest first. The counts of all processes are added, so a person who was looked up at two processes counts twice.
                    items:
                      type: object
                      additionalProperties: false
                      required: [principal, hour, people, outsiders, sign_in_codes, refused]
                      properties:
                        principal: {type: string}
                        division: {type: string, description: The grant's territory or its site's county. Absent for the whole province.}
                        hour: {type: string, format: date-time}
                        people: {type: integer}
                        outsiders: {type: integer, description: The people who live outside the grant's territory.}
                        sign_in_codes: {type: integer}
                        refused: {type: integer, description: The requests that were over an hourly limit.}
                  silent: {type: array, items: {type: string}, description: The processes whose counts are missing.}
                  as_of:
                    type: string
                    format: date-time
                    nullable: true
                    description: The time of the scan that found the offices. Null until this process has finished its first scan.
                  offices:
                    type: array
                    description: The offices that restrict at least 100 people who live outside their county or territory.
                    items:
                      type: object
                      additionalProperties: false
                      required: [source, people]
                      properties:
                        source: {type: string}
                        people: {type: integer}
              example:
                readers: [{principal: zhang.wei, division: "520523", hour: "2022-09-05T07:00:00Z", people: 10000, outsiders: 10000, sign_in_codes: 0, refused: 3}]
                as_of: "2022-09-05T08:00:00Z"
                offices: [{source: "520523", people: 1317}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/reports/unequal:
    get:
      operationId: showUnequal
      tags: [reports]
      x-roles: [officer, approver, auditor]
      summary: List groups of people who got different risk levels on the same evidence
      description: >-
        One office restricted the people of each group on the same day, for the same reason and on the same evidence. Either a level is wrong, or the evidence does not explain the difference.
      responses:
        "200":
          description: The result of the last full scan.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [as_of, groups]
                properties:
                  as_of:
                    type: string
                    format: date-time
                    nullable: true
                    description: Null until this process has finished its first full scan.
                  groups:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [source, reason, evidence, day, levels, example]
                      properties:
                        source: {type: string}
                        reference: {type: string}
                        reason: {$ref: "#/components/schemas/Cause"}
                        evidence: {type: string}
                        day: {type: string}
                        levels:
                          type: object
                          additionalProperties: {type: integer}
                          description: The number of people at each risk level.
                        example: {$ref: "#/components/schemas/Person"}
              example:
                as_of: "2022-09-05T08:00:00Z"
                groups:
                  - source: "520103"
                    reason: close_contact
                    evidence: case 12
                    day: "2022-09-05"
                    levels: {red: 40, orange: 2}
                    example: p_gd3e4bqq4nuofwmx44hom5lbrm
        default: {$ref: "#/components/responses/Problem"}
  /v1/reports/offices:
    get:
      operationId: showOffices
      tags: [reports]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Count the people that each office restricts, by reason
      description: >-
        The report is public, so that anybody can see why offices restrict people. If access control is enforced, counts are rounded down to tens.
      responses:
        "200":
          description: The result of the last full scan.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [as_of, least, offices]
                properties:
                  as_of:
                    type: string
                    format: date-time
                    nullable: true
                    description: Null until this process has finished its first full scan.
                  least: {type: integer, description: Counts below this number are omitted.}
                  offices:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [office, reason, people]
                      properties:
                        office: {type: string, description: The office's division.}
                        reason: {$ref: "#/components/schemas/Cause"}
                        people: {type: integer}
                  marked:
                    type: array
                    description: >-
                      The number of people that each office restricts at a higher risk level, or for longer, than the rules specify.
                    items:
                      type: object
                      additionalProperties: false
                      required: [office, people]
                      properties:
                        office: {type: string}
                        people: {type: integer}
              example:
                as_of: "2022-09-05T08:00:00Z"
                least: 10
                offices: [{office: "520103", reason: close_contact, people: 120}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs:
    get:
      operationId: showRuns
      tags: [reports]
      x-roles: [sre]
      summary: List the drill and load test reports on this process's host
      responses:
        "200":
          description: The latest hundred runs, newest first.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [runs]
                properties:
                  runs:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [kind, name, verdict, held, ended_at, folder]
                      properties:
                        kind: {type: string, enum: [drill, load]}
                        name: {type: string, description: The name of the drill or load profile.}
                        verdict: {type: string, description: "The verdict, as worded in the report."}
                        held: {type: boolean, description: Whether the run had the expected outcome.}
                        ended_at: {type: string, format: date-time}
                        folder: {type: string, description: Identifies the report.}
              example:
                runs:
                  - {kind: drill, name: carrier-lost, verdict: held, held: true, ended_at: "2022-09-05T08:00:00Z", folder: "…"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/report:
    get:
      operationId: showRun
      tags: [reports]
      x-roles: [sre]
      summary: Get the report of a drill or load test
      parameters:
        - {name: kind, in: query, required: true, schema: {type: string, enum: [drill, load]}}
        - {name: folder, in: query, required: true, schema: {type: string}, description: The `folder` value from GET /v1/runs.}
      responses:
        "200": {description: A self-contained HTML page.}
        default: {$ref: "#/components/responses/Problem"}
  /v1/restrictions:
    post:
      operationId: restrict
      tags: [restrictions]
      x-roles: [officer, rules]
      x-scope: division
      summary: Restrict a person
      description: The Location header of the response has the URL and id of the restriction.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Restriction"}
            example:
              document: {kind: resident, number: "529900199001280017"}
              reason: close_contact
              evidence: case 12
              source: "520103"
              reference: "2022-0905-01"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: showRestrictions
      tags: [restrictions]
      x-roles: [officer, approver, citizen]
      x-scope: person
      summary: List a person's restrictions, with who imposed them and why
      parameters:
        - $ref: "#/components/parameters/PersonQuery"
      responses:
        "200":
          description: The restrictions, including ended and released restrictions.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Restrictions"}
              example:
                person: p_gd3e4bqq4nuofwmx44hom5lbrm
                stale: false
                restrictions:
                  - id: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    state: in_force
                    level: red
                    reason: close_contact
                    evidence: case 12
                    operator: officer-17
                    approver: approver-3
                    source: "520103"
                    scope: province
                    from: "2022-09-05T00:30:00Z"
                    until: "2022-09-12T00:30:00Z"
                    at: "2022-09-05T00:30:00Z"
        default: {$ref: "#/components/responses/Problem"}
  /v1/restrictions/batch:
    post:
      operationId: restrictBatch
      tags: [restrictions]
      x-roles: [officer, rules]
      x-scope: division
      summary: Impose up to 1000 restrictions, with a result for each row
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rows]
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Restriction"}}
            example:
              rows:
                - document: {kind: resident, number: "529900199001280017"}
                  reason: close_contact
                  evidence: case 12
                  source: "520103"
                  reference: "2022-0905-01"
          application/x-ndjson: {schema: {type: string, description: One Restriction per line.}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/releases:
    post:
      operationId: release
      tags: [restrictions]
      x-roles: [officer, rules]
      x-scope: division
      summary: Release a person from specific restrictions
      description: If the release arrives before a restriction that it names, it takes effect when the restriction arrives.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Release"}
            example:
              person: p_gd3e4bqq4nuofwmx44hom5lbrm
              restrictions: [f_k5wq2mzt7hxc4bnr3dvj6yplae]
              reason: listed by mistake
              evidence: review 7
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/releases/batch:
    post:
      operationId: releaseBatch
      tags: [restrictions]
      x-roles: [officer]
      x-scope: division
      summary: Release up to 1000 people, with a result for each row
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rows]
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Freeing"}}
            example:
              rows:
                - person: p_gd3e4bqq4nuofwmx44hom5lbrm
                  list: f_k5wq2mzt7hxc4bnr3dvj6yplae
                  reason: listed by mistake
                  evidence: review 7
          application/x-ndjson: {schema: {type: string, description: One Freeing per line.}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/releases/matching:
    post:
      operationId: releaseMatching
      tags: [restrictions]
      x-roles: [officer]
      x-scope: division
      summary: Release everybody who matches a filter
      description: Without `people`, the request only counts the matching people and changes nothing.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [match]
              properties:
                match: {$ref: "#/components/schemas/Match"}
                people:
                  type: integer
                  minimum: 0
                  description: >-
                    The number of people that you expect to release. The request is rejected if the actual number differs.
                reason: {$ref: "#/components/schemas/Sentence"}
                evidence: {$ref: "#/components/schemas/Sentence"}
                operator: {$ref: "#/components/schemas/Operator"}
                approver: {$ref: "#/components/schemas/Operator"}
                source: {$ref: "#/components/schemas/Division"}
            example: {match: {list: f_k5wq2mzt7hxc4bnr3dvj6yplae}, people: 42, reason: the case was ruled out, evidence: review 7}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [people, released, failed]
                properties:
                  people: {type: integer, description: The number of matching people.}
                  released: {type: integer}
                  waiting: {type: array, description: Proposals that another person has to approve., items: {type: string}}
                  failed:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [person, code, message]
                      properties:
                        person: {$ref: "#/components/schemas/Person"}
                        code: {$ref: "#/components/schemas/Code"}
                        message: {type: string}
              example: {people: 42, released: 0, waiting: [q_w7hc2nxk5rtb3mzd6vqj4yfpla], failed: []}
        default: {$ref: "#/components/responses/Problem"}
  /v1/restricted:
    get:
      operationId: showRestricted
      tags: [restrictions]
      x-roles: [officer, approver]
      summary: List restricted people by place, reason and source
      description: >-
        An office sees the people that it restricts and the people who live in its territory. The lookup of each person is audited. People who were released by negative tests are omitted. A short or empty page can still have `next`.
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}}
        - {name: list, in: query, schema: {$ref: "#/components/schemas/FactID"}}
        - {name: source, in: query, schema: {$ref: "#/components/schemas/Division"}}
        - {name: reference, in: query, schema: {type: string, maxLength: 64}}
        - {name: reason, in: query, schema: {$ref: "#/components/schemas/Cause"}}
        - {name: level, in: query, schema: {$ref: "#/components/schemas/Level"}}
        - {name: division, in: query, schema: {$ref: "#/components/schemas/Division"}}
        - name: after
          in: query
          schema: {$ref: "#/components/schemas/Person"}
          description: The `next` value of the previous page.
      responses:
        "200":
          description: Up to 1000 people.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [people]
                properties:
                  next: {$ref: "#/components/schemas/Person"}
                  people:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [person, restrictions]
                      properties:
                        person: {$ref: "#/components/schemas/Person"}
                        division: {type: string}
                        name: {type: string, description: The masked name. Returned only to a caller with an access token.}
                        number:
                          type: string
                          description: The masked document number. Returned only to a caller with an access token.
                        restrictions: {type: array, items: {$ref: "#/components/schemas/HeldRestriction"}}
              example:
                people:
                  - person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    division: "520103"
                    restrictions:
                      - id: f_k5wq2mzt7hxc4bnr3dvj6yplae
                        state: in_force
                        level: red
                        reason: close_contact
                        evidence: case 12
                        operator: officer-17
                        approver: approver-3
                        source: "520103"
                        scope: province
                        from: "2022-09-05T00:30:00Z"
                        until: "2022-09-12T00:30:00Z"
                        at: "2022-09-05T00:30:00Z"
        default: {$ref: "#/components/responses/Problem"}
  /v1/discharges:
    post:
      operationId: discharge
      tags: [restrictions]
      x-roles: [officer]
      x-scope: division
      summary: Discharge a recovered person, so that a positive test no longer affects the code
      description: >-
        Needs a second person's approval. The result itself is not changed. It must be positive or in conflict, both when the discharge is proposed and when it is approved. Without `tube`, one decision covers every positive test that the person has when it is proposed, and the response has a row for each. It also releases their restrictions as a case (confirmed, asymptomatic or initial_positive) from offices in the caller's territory.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Discharge"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, tube: T2209050001, evidence: discharge note 5}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/measures:
    post:
      operationId: imposeMeasure
      tags: [restrictions]
      x-roles: [officer]
      x-scope: division
      summary: Impose a measure for a disease other than COVID-19
      description: >-
        Needs a second person's approval. The disease file sets the risk level and duration. Error codes: disease_unknown, no_outbreak, measure_cause, measure_times, measure_outside, measure_lifted. A measure that is approved after its outbreak has ended is accepted with the warning measure_dormant.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Measure"}
            example:
              person: p_gd3e4bqq4nuofwmx44hom5lbrm
              disease: measles
              cause: contact
              evidence: case 12
              from: "2022-09-05T00:30:00Z"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: showMeasures
      tags: [restrictions]
      x-roles: [officer]
      x-scope: division
      summary: List the people under disease measures as of a few seconds ago, 1000 per page
      parameters:
        - name: division
          in: query
          description: Defaults to the division in the access token.
          schema: {$ref: "#/components/schemas/Division"}
        - {name: disease, in: query, schema: {type: string}}
        - {name: after, in: query, description: The `next` value of the previous page., schema: {type: string}}
      responses:
        "200":
          description: The measures.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Measures"}
              example:
                measures:
                  - person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    disease: measles
                    cause: contact
                    level: orange
                    from: "2022-09-05T00:30:00Z"
                    until: "2022-09-12T00:30:00Z"
                    division: "520103"
                as_of: "2022-09-05T08:00:00Z"
        default: {$ref: "#/components/responses/Problem"}
  /v1/measures/batch:
    post:
      operationId: imposeMeasures
      tags: [restrictions]
      x-roles: [officer]
      x-scope: division
      summary: Impose up to 1000 measures
      description: Each row is handled as in POST /v1/measures.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rows]
              properties:
                rows: {type: array, maxItems: 1000, items: {$ref: "#/components/schemas/Measure"}}
            example:
              rows:
                - person: p_gd3e4bqq4nuofwmx44hom5lbrm
                  disease: measles
                  cause: contact
                  evidence: case 12
                  from: "2022-09-05T00:30:00Z"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/measures/lifts:
    post:
      operationId: liftMeasures
      tags: [restrictions]
      x-roles: [officer]
      x-scope: division
      summary: Lift a person's measures for a disease, including measures caused by results
      description: >-
        Needs two people with authority over the office of each measure. `cause` and `tube` select specific measures. Later measures are not affected. Error code: not_restricted.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/MeasureLift"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, disease: measles, evidence: case 12 was ruled out}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/measures/lifts/batch:
    post:
      operationId: liftManyMeasures
      tags: [restrictions]
      x-roles: [officer]
      x-scope: division
      summary: Lift the measures of up to 1000 people
      description: Each row is handled as in POST /v1/measures/lifts.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rows]
              properties:
                rows: {type: array, maxItems: 1000, items: {$ref: "#/components/schemas/MeasureLift"}}
            example: {rows: [{person: p_gd3e4bqq4nuofwmx44hom5lbrm, disease: measles, evidence: case 12 was ruled out}]}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/rounds:
    post:
      operationId: callRound
      tags: [rounds]
      x-roles: [officer]
      x-scope: division
      summary: Call a round of mass testing for the residents of some divisions
      description: >-
        Needs a second person's approval. A round changes nobody's colour. The title, divisions, times and source together identify the round. Error codes: round_times, round_divisions, round_limit, round_ended, round_no_outbreak.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [title, opens, closes]
              properties:
                title: {$ref: "#/components/schemas/Sentence"}
                divisions:
                  type: array
                  maxItems: 64
                  description: Defaults to `source`.
                  items: {$ref: "#/components/schemas/Division"}
                opens: {$ref: "#/components/schemas/Time"}
                closes: {$ref: "#/components/schemas/Time"}
                operator: {$ref: "#/components/schemas/Operator"}
                approver: {$ref: "#/components/schemas/Operator"}
                source: {$ref: "#/components/schemas/Division"}
            example: {title: 全区核酸检测, divisions: ["520103"], opens: "2022-09-05T00:30:00Z", closes: "2022-09-05T08:00:00Z"}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: showRounds
      tags: [rounds]
      x-roles: [officer, approver]
      summary: List the rounds that overlap the caller's territory, until 30 days after they close
      responses:
        "200":
          description: The rounds, latest closing time first.
          content:
            application/json:
              schema:
                type: object
                required: [rounds]
                properties:
                  rounds: {type: array, items: {$ref: "#/components/schemas/Round"}}
              example:
                rounds:
                  - round: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    title: 全区核酸检测
                    divisions: ["520103"]
                    opens: "2022-09-05T00:30:00Z"
                    closes: "2022-09-05T08:00:00Z"
                    state: closed
                    source: "520103"
        default: {$ref: "#/components/responses/Problem"}
  /v1/rounds/{round}/end:
    post:
      operationId: endRound
      tags: [rounds]
      x-roles: [officer]
      x-scope: division
      summary: Cancel a round
      description: "Needs two people from the round's office, or from a higher office. Error code: round_unknown."
      parameters:
        - {name: round, in: path, required: true, schema: {type: string}}
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [reason]
              properties:
                reason: {$ref: "#/components/schemas/Sentence"}
                operator: {$ref: "#/components/schemas/Operator"}
                approver: {$ref: "#/components/schemas/Operator"}
                source: {$ref: "#/components/schemas/Division"}
            example: {reason: postponed}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/rounds/{round}/excuses:
    post:
      operationId: excuseFromRound
      tags: [rounds]
      x-roles: [officer]
      x-scope: division
      summary: Excuse up to 1000 people from a round
      description: >-
        Needs two people from an office that covers the people's homes. Error codes: round_unknown, round_ended, round_too_old. Error codes of rows: round_not_owed, round_listed.
      parameters:
        - {name: round, in: path, required: true, schema: {type: string}}
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rows]
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Excuse"}}
            example: {rows: [{person: p_gd3e4bqq4nuofwmx44hom5lbrm, reason: bedridden}]}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/rounds/{round}/progress:
    get:
      operationId: showRoundProgress
      tags: [rounds]
      x-roles: [officer, approver]
      x-scope: division
      summary: Count the tested, due and exempt people in each township
      description: "Error codes: round_unknown, round_ended, round_too_old."
      parameters:
        - {name: round, in: path, required: true, schema: {type: string}}
        - name: division
          in: query
          description: Include only residents of this division. Defaults to the territory in the access token.
          schema: {$ref: "#/components/schemas/Division"}
        - {name: after, in: query, description: The `next` value of the previous page., schema: {type: string}}
        - name: names
          in: query
          description: Also list the people who are due for a test. The lookup of each person is audited.
          schema: {type: boolean}
      responses:
        "200":
          description: One page. Add up the counts of all pages.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Turnout"}
              examples: {typical: {$ref: "#/components/examples/Turnout"}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/rounds/{round}/missed:
    get:
      operationId: showRoundMissed
      tags: [rounds]
      x-roles: [officer]
      x-scope: division
      summary: List the people who missed a round, with a draft of their restriction list
      description: >-
        Nothing is changed. The lookup of each person is audited. Error codes: the codes of the progress route, round_not_over and round_data_behind. Approving the list can fail with the same codes, or with proposal_outdated and round_list_outdated in details.cause.
      parameters:
        - {name: round, in: path, required: true, schema: {type: string}}
        - name: division
          in: query
          description: Include only residents of this division. Defaults to the territory in the access token.
          schema: {$ref: "#/components/schemas/Division"}
        - {name: after, in: query, description: The `next` value of the previous page., schema: {type: string}}
      responses:
        "200":
          description: One page. Add up the counts of all pages.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Turnout"}
              examples: {typical: {$ref: "#/components/examples/Turnout"}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/rule-sets:
    post:
      operationId: publish
      tags: [rules]
      x-roles: [operator]
      x-scope: division
      summary: Publish a rule set with its effective date
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rule_set]
              properties:
                rule_set: {$ref: "#/components/schemas/RuleSet"}
                operator: {$ref: "#/components/schemas/Operator"}
                approver: {$ref: "#/components/schemas/Operator"}
                source: {$ref: "#/components/schemas/Division"}
                at: {$ref: "#/components/schemas/Time"}
            examples: {typical: {$ref: "#/components/examples/RuleSetDraft"}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: showRuleSets
      tags: [rules]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List all rule sets, ordered by effective date
      parameters:
        - name: changes
          in: query
          schema: {type: boolean}
          description: Include the differences between each rule set and the rule set that it replaces.
      responses:
        "200":
          description: The rule sets; exactly one is active.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RuleSets"}
              example:
                stale: false
                rule_sets:
                  - ref: guizhou@0
                    effective_from: "1970-01-01T00:00:00Z"
                    state: in_force
                    active: true
                    contested: false
                    rule_set:
                      name: guizhou
                      version: 0
                      effective_from: "1970-01-01T00:00:00Z"
                      validity: {hours: 72, counted_from: sampled}
                      unproven: green
                      pool_positive: {level: orange, hours: 336}
                      positive: {level: red, hours: 336}
                      conflict: {level: orange, hours: 336}
                      inconclusive: {level: yellow, hours: 72}
                      symptoms: {level: yellow, hours: 72}
                      contact: {level: yellow, hours: 168}
                      data:
                        fresh_seconds: 900
                        trusted_seconds: 86400
                        blind_level: yellow
                        blind_colour: yellow
                        blind_word: {zh: 数据暂缺, en: Data missing}
                        stale_mark: {zh: "（数据非最新）", en: " (not the newest data)"}
                      restrictions:
                        confirmed: {level: purple, hours: 672}
                        asymptomatic: {level: purple, hours: 672}
                        initial_positive: {level: red, hours: 72}
                        close_contact: {level: red, hours: 504}
                        secondary_contact: {level: red, hours: 168}
                        entrant: {level: red, hours: 504}
                        spacetime: {level: yellow, hours: 336}
                        sealed_zone: {level: red, hours: 336}
                        control_zone: {level: orange, hours: 336}
                        risk_area: {level: orange, hours: 336}
                        symptomatic: {level: yellow, hours: 72}
                        recovered: {level: orange, hours: 336}
                        missed_test: {level: yellow, hours: 120}
                      display:
                        green: {colour: green, word: {zh: 绿码, en: Green}}
                        yellow: {colour: green, managed: true, word: {zh: 绿码（纳入管理）, en: "Green, under management"}}
                        orange: {colour: orange, word: {zh: 橙码, en: Orange}}
                        red: {colour: red, word: {zh: 红码, en: Red}}
                        purple: {colour: red, word: {zh: 红码, en: Red}}
                      words: {}
        default: {$ref: "#/components/responses/Problem"}
  /v1/rule-sets/withdrawal:
    post:
      operationId: takeBack
      tags: [rules]
      x-roles: [operator]
      x-scope: division
      summary: Revert a rule set
      description: >-
        Needs a second person's approval. The latest earlier rule set that was never reverted is published again, and shortened restrictions regain their original length. A rule set that has not started is cancelled and has no effect. If access control is enforced, the same proposal cancels every later scheduled rule set that contains one of the reverted changes (details.calls_off).
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rule_set]
              properties:
                rule_set: {type: string, example: guizhou@3, description: A rule set that is in force or scheduled.}
                effective_from:
                  type: string
                  format: date-time
                  description: >-
                    The rule set's start. If access control is enforced, it is required to choose between two rule sets with the same contested version.
                operator: {$ref: "#/components/schemas/Operator"}
                approver: {$ref: "#/components/schemas/Operator"}
                source: {$ref: "#/components/schemas/Division"}
                at: {$ref: "#/components/schemas/Time"}
            example: {rule_set: guizhou@1}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/rule-sets/what-if:
    post:
      operationId: whatIf
      tags: [rules]
      x-roles: [officer, operator]
      summary: Preview the effect of a draft rule set on current codes
      description: >-
        Nothing is changed. A page covers about 20000 people. Request all pages and add up the counts. If access control is enforced, counts are exact for an officer's own territory, and rounded down to tens elsewhere.
      parameters:
        - name: division
          in: query
          schema: {type: string}
          description: Count only the people in this county or prefecture. Synthetic people are counted only under 529800.
        - {name: after, in: query, schema: {type: string}, description: The `next` value of the previous page.}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rule_set]
              properties:
                rule_set: {$ref: "#/components/schemas/RuleSet"}
            examples: {typical: {$ref: "#/components/examples/RuleSetDraft"}}
      responses:
        "200":
          description: The number of people for each change of colour.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [people, as_of, turned, colours]
                properties:
                  people: {type: integer, description: The number of people that this page covers.}
                  next: {type: string}
                  as_of: {type: string, format: date-time}
                  least:
                    type: integer
                    description: If access control is enforced, counts below this number must not be published.
                  colours:
                    type: object
                    additionalProperties: {type: integer}
                    description: The number of people with each colour under the draft.
                  turned:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [division, reason, from, from_level, to, to_level, people]
                      properties:
                        division:
                          type: string
                          description: >-
                            The county. Empty if the county is unknown, and for the total that was rounded off the counties' counts.
                        reason: {$ref: "#/components/schemas/ReasonCode"}
                        from: {$ref: "#/components/schemas/Colour"}
                        from_level: {$ref: "#/components/schemas/Level"}
                        to: {$ref: "#/components/schemas/Colour"}
                        to_level: {$ref: "#/components/schemas/Level"}
                        people: {type: integer}
              example:
                people: 3000
                as_of: "2022-09-05T08:00:00Z"
                colours: {green: 2960, yellow: 40}
                turned:
                  - division: "520103"
                    reason: negative_expired
                    from: green
                    from_level: green
                    to: yellow
                    to_level: yellow
                    people: 40
        default: {$ref: "#/components/responses/Problem"}
  /v1/slips:
    post:
      operationId: issueSlip
      tags: [sessions]
      x-roles: [booth, officer]
      x-scope: person
      summary: Issue a one-time sign-in code, after checking the person's document
      description: >-
        The sign-in code (`slip`) opens one session for this document within a day. An officer cannot issue a code for a person who has applied or is restricted in another county; an entry in its register is no obstacle. The request is audited. Needs an access token even if access control is not enforced.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [document]
              additionalProperties: false
              properties:
                document: {$ref: "#/components/schemas/Document"}
                operator: {$ref: "#/components/schemas/Operator"}
            example: {document: {kind: resident, number: "529900199001280017"}}
      responses:
        "200":
          description: The sign-in code. It cannot be retrieved again.
          content:
            application/json:
              schema:
                type: object
                required: [person, slip, until]
                properties:
                  person: {$ref: "#/components/schemas/Person"}
                  slip: {type: string, example: "0412-7730-5518-2096"}
                  doubtful: {type: boolean, description: The document number is not a valid number.}
                  until: {$ref: "#/components/schemas/Time"}
              example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, slip: "0412-7730-5518-2096", until: "2022-09-06T00:30:00Z"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/sessions/verified:
    post:
      operationId: signInVerified
      tags: [sessions]
      x-roles: [realname]
      summary: Sign in somebody whose document a real-name service has verified
      description: >-
        With `secret`, the request opens a session for the device that stores the secret, and is safe to repeat. Without `secret`, the access token serves for ten minutes in the same way as a token from the identity provider. The request is audited. Needs an access token even if access control is not enforced.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [document]
              additionalProperties: false
              properties:
                document: {$ref: "#/components/schemas/Document"}
                secret: {type: string, minLength: 22, maxLength: 64, description: At least 128 random bits.}
                name: {type: string, maxLength: 150}
                phone: {type: string, maxLength: 32}
                division:
                  type: string
                  description: >-
                    The code of the home's county or township. With `name`, a home in the province makes the sign-in an application, unless the person or an officer has entered one.
            example: {document: {kind: resident, number: "529900199001280017"}, secret: u3Jx9QvT1mZk7RbW5cHn2A}
      responses:
        "200":
          description: The citizen's access token.
          content:
            application/json:
              schema:
                type: object
                required: [person, pass]
                properties:
                  person: {$ref: "#/components/schemas/Person"}
                  pass: {type: string}
                  owner: {$ref: "#/components/schemas/Person"}
                  holder: {type: string, description: The same as in the response of POST /v1/sessions.}
                  until: {$ref: "#/components/schemas/Time"}
              example: {owner: p_gd3e4bqq4nuofwmx44hom5lbrm, person: p_gd3e4bqq4nuofwmx44hom5lbrm, pass: eyJhbGciOi…}
        default: {$ref: "#/components/responses/Problem"}
  /v1/sessions:
    post:
      operationId: openSession
      tags: [sessions]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Sign a person in on a device, for a year
      description: >-
        Prove the identity with a sign-in code (`slip`), or with an access token obtained through the identity provider in the last ten minutes. No proof is needed for a ward for whom the device's owner has consent, or for a guardian_child under the owner's resident number. A missing proof fails with slip_needed. Repeating the request with the same secret changes nothing.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [secret]
              additionalProperties: false
              properties:
                document: {$ref: "#/components/schemas/Document"}
                person: {$ref: "#/components/schemas/Person"}
                slip: {type: string}
                owner:
                  type: string
                  description: The pseudonym of the first person on the device. Defaults to the person who is signing in.
                secret:
                  type: string
                  description: "22 to 64 characters with at least 128 random bits. The device generates and stores it."
            example:
              document: {kind: resident, number: "529900199001280017"}
              slip: "0412-7730-5518-2096"
              secret: u3Jx9QvT1mZk7RbW5cHn2A
      responses:
        "200":
          description: An access token for the person and the owner, valid for 15 minutes.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SessionToken"}
              example: {owner: p_gd3e4bqq4nuofwmx44hom5lbrm, person: p_gd3e4bqq4nuofwmx44hom5lbrm, pass: eyJhbGciOi…}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: showSessions
      tags: [sessions]
      x-roles: [officer, citizen]
      x-scope: person
      summary: List a person's latest 100 sessions
      parameters:
        - $ref: "#/components/parameters/PersonQuery"
      responses:
        "200":
          description: The sessions, the newest first.
          content:
            application/json:
              schema:
                type: object
                required: [sessions]
                properties:
                  more:
                    type: integer
                    description: The number of older sessions that are not listed. Ending `others` also ends these sessions.
                  unconfirmed:
                    type: boolean
                    description: The other carrier has been unreachable, and may have sessions that are not listed.
                  sessions:
                    type: array
                    items:
                      type: object
                      required: [session, current, platform, proof, at, until]
                      properties:
                        session: {$ref: "#/components/schemas/FactID"}
                        current: {type: boolean, description: The session is on the caller's device.}
                        platform: {type: string, example: iPhone}
                        proof: {type: string, enum: [slip, provider, guardian]}
                        issuer: {type: string, description: Who issued the sign-in code.}
                        at: {$ref: "#/components/schemas/Time"}
                        until: {$ref: "#/components/schemas/Time"}
              example:
                sessions:
                  - session: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    current: true
                    platform: iPhone
                    proof: slip
                    at: "2022-09-05T00:30:00Z"
                    until: "2023-09-05T00:30:00Z"
        default: {$ref: "#/components/responses/Problem"}
  /v1/sessions/passes:
    post:
      operationId: renewSession
      tags: [sessions]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Renew the access token of a signed-in person
      description: A session that has ended is refused with pass_revoked.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [owner, secret, person]
              additionalProperties: false
              properties:
                owner: {type: string}
                secret: {type: string}
                person: {$ref: "#/components/schemas/Person"}
            example: {owner: p_gd3e4bqq4nuofwmx44hom5lbrm, person: p_gd3e4bqq4nuofwmx44hom5lbrm, secret: u3Jx9QvT1mZk7RbW5cHn2A}
      responses:
        "200":
          description: The access token.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SessionToken"}
              example: {owner: p_gd3e4bqq4nuofwmx44hom5lbrm, person: p_gd3e4bqq4nuofwmx44hom5lbrm, pass: eyJhbGciOi…}
        default: {$ref: "#/components/responses/Problem"}
  /v1/sessions/endings:
    post:
      operationId: endSessions
      tags: [sessions]
      x-roles: [officer, citizen]
      x-scope: person
      summary: Sign a person out on this device or on other devices
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [session]
              additionalProperties: false
              properties:
                document: {$ref: "#/components/schemas/Document"}
                person: {$ref: "#/components/schemas/Person"}
                session:
                  type: string
                  description: >-
                    A session id, `current` for the caller's device, or `others` for all other devices. For an officer, `others` ends all sessions.
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, session: others}
      responses:
        "200":
          description: The number of ended sessions.
          content:
            application/json:
              schema:
                type: object
                required: [ended]
                properties:
                  ended: {type: integer}
                  doubtful: {type: boolean, description: The document number is not a valid number.}
                  unconfirmed:
                    type: boolean
                    description: The other carrier has not confirmed the change, so the sessions may still be valid there.
              example: {ended: 1}
        default: {$ref: "#/components/responses/Problem"}
  /v1/help:
    post:
      operationId: askForHelp
      tags: [tasks]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Ask for medicine, food or care
      description: >-
        Only for a person whose code is not green or who is under management (not_restricted). The request becomes a task for their township, or else their county. Other needs are rejected (need_unknown). The limit is six requests in 24 hours (too_many_requests_for_help).
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              description: Send exactly one of `document` and `person`.
              required: [need]
              properties:
                document: {$ref: "#/components/schemas/Document"}
                person: {$ref: "#/components/schemas/Person"}
                need: {type: string, enum: [medicine, food, care]}
                text: {type: string, maxLength: 300, description: Stored encrypted.}
                phone: {type: string, maxLength: 32, description: "5 to 20 digits (invalid_phone). Stored encrypted."}
                urgent: {type: boolean, description: Make the task due in an hour instead of a day.}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, need: medicine, text: 降压药只够两天了, phone: "19900000000"}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: showHelp
      tags: [tasks]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: List a person's requests for help in the last 14 days
      parameters:
        - {name: person, in: query, required: true, schema: {$ref: "#/components/schemas/Person"}}
      responses:
        "200":
          description: The requests, newest first. An officer sees only the requests in their territory.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [requests]
                properties:
                  requests:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [task, need, state, division, at, due]
                      properties:
                        task: {type: string}
                        need: {type: string, enum: [medicine, food, care]}
                        urgent: {type: boolean}
                        text: {type: string}
                        phone: {type: string}
                        state: {type: string, enum: [open, claimed, done]}
                        division: {type: string}
                        at: {type: string, format: date-time}
                        due: {type: string, format: date-time}
              example:
                requests:
                  - task: "…"
                    need: medicine
                    state: open
                    division: "520103"
                    at: "2022-09-05T00:30:00Z"
                    due: "2022-09-06T00:30:00Z"
        default: {$ref: "#/components/responses/Problem"}
  /v1/messages:
    get:
      operationId: countMessages
      tags: [tasks]
      x-roles: [officer, approver]
      x-scope: division
      summary: Count the webhook's messages to the people of a list or a contact search
      description: >-
        Send either `list` or `search`. A list counts the last message about the code of each person whom it restricts now. The counts are those of the carrier that answers.
      parameters:
        - {name: list, in: query, schema: {$ref: "#/components/schemas/FactID"}, example: f_k5wq2mzt7hxc4bnr3dvj6yplae}
        - {name: search, in: query, schema: {type: string}}
      responses:
        "200":
          description: The numbers of people.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [enabled, waiting, sent, no_telephone, failed]
                properties:
                  enabled: {type: boolean, description: False if the province has no webhook.}
                  waiting: {type: integer}
                  sent: {type: integer, description: The gateway has accepted the message. The person may not have read it.}
                  no_telephone: {type: integer}
                  failed: {type: integer, description: "The gateway refused the message, or took nothing for a day."}
              example: {enabled: true, waiting: 0, sent: 20, no_telephone: 2, failed: 0}
        default: {$ref: "#/components/responses/Problem"}
  /v1/tasks:
    get:
      operationId: showTasks
      tags: [tasks]
      x-roles: [officer, approver]
      x-scope: division
      summary: List a division's tasks, urgent requests first and then by due time
      parameters:
        - name: division
          in: query
          schema: {$ref: "#/components/schemas/Division"}
          description: Defaults to the division in the access token.
        - {name: kind, in: query, schema: {$ref: "#/components/schemas/TaskKind"}}
        - name: tube
          in: query
          schema: {type: string, maxLength: 64}
          description: Return only the tasks for the people in the positive tubes with this code or printed number.
        - name: names
          in: query
          schema: {type: boolean}
          description: >-
            Include masked names, and the full name and telephone number for tasks that the caller is in charge of. Each lookup is audited.
        - {name: after, in: query, schema: {type: string, maxLength: 100}, description: The `next` value of the previous page.}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}}
        - name: state
          in: query
          schema: {type: string, enum: [open, claimed, returned]}
          description: Defaults to open and claimed tasks.
        - name: mine
          in: query
          schema: {type: boolean}
          description: Return only the tasks that the caller has claimed. A short page can still have a `next`.
        - {name: operator, in: query, schema: {type: string}, description: "With `mine`, the caller if there is no access token."}
        - {name: urgency, in: query, schema: {type: string, enum: [urgent, overdue]}}
        - name: purpose
          in: query
          schema: {type: string, enum: [download]}
          description: Record in the audit log that the page is saved to a file.
      responses:
        "200":
          description: Up to 1000 tasks, and the total counts.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Tasks"}
              example:
                open: 1
                overdue: 0
                returned: 0
                tasks:
                  - task: "…"
                    kind: positive
                    person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    state: open
                    division: "520103"
                    due: "2022-09-05T08:00:00Z"
                    tube: T2209050001
        default: {$ref: "#/components/responses/Problem"}
  /v1/today:
    get:
      operationId: showToday
      tags: [tasks]
      x-roles: [officer, approver]
      x-scope: division
      summary: Get an office's pending work, with one page of its tasks
      parameters:
        - name: division
          in: query
          schema: {$ref: "#/components/schemas/Division"}
          description: Defaults to the division in the access token.
        - {name: kind, in: query, schema: {$ref: "#/components/schemas/TaskKind"}}
        - name: tube
          in: query
          schema: {type: string, maxLength: 64}
          description: Return only the tasks for the people in the positive tubes with this code or printed number.
        - name: names
          in: query
          schema: {type: boolean}
          description: >-
            Include masked names, and the full name and telephone number for tasks that the caller is in charge of. Each lookup is audited.
        - {name: after, in: query, schema: {type: string, maxLength: 100}, description: The `next` value of the previous page.}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 100, default: 100}}
        - {name: state, in: query, schema: {type: string, enum: [open, claimed, returned]}}
      responses:
        "200":
          description: The pending work.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [division, counts, lists, lists_waiting, tasks]
                properties:
                  division: {type: string}
                  counts:
                    type: object
                    description: The counts by kind of task, regardless of the page's filters.
                    additionalProperties:
                      type: object
                      properties:
                        open: {type: integer}
                        overdue: {type: integer}
                        returned: {type: integer}
                  lists:
                    type: array
                    items: {$ref: "#/components/schemas/List"}
                    description: The latest 100 lists that await approval.
                  lists_waiting: {type: integer}
                  positives_unknown:
                    type: boolean
                    description: Positive tubes cannot be read now, so their tasks may be missing.
                  tubes_to_check: {$ref: "#/components/schemas/TubesToCheck"}
                  follow_ups_unknown:
                    type: boolean
                    description: >-
                      This display node has not finished its first scan since it started, so follow-up tasks are missing.
                  tasks: {type: array, items: {$ref: "#/components/schemas/TaskRow"}}
                  next: {type: string, description: Send it as `after` to get the next page. Absent on the last page.}
              example:
                division: "520103"
                counts: {positive: {open: 1, overdue: 0}}
                lists:
                  - list: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    state: waiting
                    source: "520103"
                    reference: "2022-0905-01"
                    reason: close_contact
                    operator: officer-17
                    at: "2022-09-05T00:30:00Z"
                lists_waiting: 1
                tasks:
                  - task: "…"
                    kind: positive
                    person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    state: open
                    division: "520103"
                    due: "2022-09-05T08:00:00Z"
                    tube: T2209050001
        default: {$ref: "#/components/responses/Problem"}
  /v1/positives:
    get:
      operationId: showPositives
      tags: [tasks]
      x-roles: [officer, approver, sre]
      x-scope: division
      summary: Count the tubes whose result is not negative, by state
      description: >-
        Each tube is in exactly one state and one division, for as long as its result can colour a code. A pool has the state and division of its most pressing task. An SRE gets empty barcodes, and nothing finer than a county.
      parameters:
        - name: division
          in: query
          schema: {$ref: "#/components/schemas/Division"}
          description: Defaults to the division in the access token.
      responses:
        "200":
          description: All states, with the most pressing state first.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Ledger"}
              example:
                division: "520103"
                tubes: 3
                overdue: 1
                states:
                  - state: stray
                    tubes: 1
                    overdue: 1
                    oldest: {tube: "2209050007", division: "520103", since: "2022-09-05T03:15:00Z"}
                  - state: awaiting_call
                    tubes: 2
                    overdue: 0
                    oldest: {tube: T2209050001, division: "520103", since: "2022-09-05T06:00:00Z"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/tasks/batch:
    post:
      operationId: followUp
      tags: [tasks]
      x-roles: [officer]
      summary: Record actions on up to 1000 tasks
      description: >-
        An officer who claims a task is in charge until the task is transferred or returned, or until a day after the last action. If access control is enforced, others can claim the task sooner in three cases: their office is above the task's county, the officer's access was revoked, or the task is overdue and has had no action for 15 minutes. A transferred task is open in the new division, even if it was done.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rows]
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Acted"}}
            example: {rows: [{task: "…", act: claimed}]}
          application/x-ndjson: {schema: {type: string, description: One Acted per line.}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/tasks/contact:
    post:
      operationId: openContact
      tags: [tasks]
      x-roles: [officer]
      summary: Get the name, telephone and document for a task, for the officer in charge
      description: Every lookup is audited. Needs an access token even if access control is not enforced.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [task]
              properties:
                task: {$ref: "#/components/schemas/Task"}
                operator: {$ref: "#/components/schemas/Operator"}
            example: {task: "…"}
      responses:
        "200":
          description: The decrypted contact details.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [phone, notes]
                properties:
                  phone: {type: string, description: "The person's telephone, or else the guardian's."}
                  name: {type: string}
                  document:
                    description: The whole document, only for the task of a tube.
                    allOf: [{$ref: "#/components/schemas/Document"}]
                  doubtful:
                    type: boolean
                    description: >-
                      The number in `document` cannot be right, so the swab's real owner may still be green. Ask for the right number, and move the swab with `rebind` in nucleic's `POST /v1/corrections`.
                  swab_phone: {type: string, description: "The telephone that was given with the swab, if it differs from `phone`."}
                  guardian:
                    type: object
                    additionalProperties: false
                    required: [phone]
                    properties:
                      name: {type: string}
                      phone: {type: string}
                  incomplete: {type: boolean, description: What was given with swabs could not be read. Ask again for it.}
                  note: {type: string, description: The note from the sender of the row.}
                  notes:
                    type: array
                    description: The officers' notes.
                    items:
                      type: object
                      additionalProperties: false
                      required: [at, operator, note]
                      properties:
                        at: {type: string, format: date-time}
                        operator: {type: string}
                        note: {type: string}
                        reason: {type: string, description: Why a call failed.}
              example:
                phone: "19900000000"
                name: 张示例
                document: {kind: resident, number: "529900199001280017"}
                notes: [{at: "2022-09-05T08:00:00Z", operator: officer-17, note: no answer}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/vaccinations:
    get:
      operationId: showVaccinations
      tags: [vaccinations]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Get a person's doses from the middle store, with the age of the data
      description: An overloaded server rejects this request first.
      parameters:
        - $ref: "#/components/parameters/PersonQuery"
        - $ref: "#/components/parameters/Seen"
      responses:
        "200":
          description: The doses.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Vaccinations"}
              example:
                person: p_gd3e4bqq4nuofwmx44hom5lbrm
                count: 1
                last_day: "2021-06-01"
                conflict: false
                doses: [{dose: 1, day: "2021-06-01", product: CoronaVac, batch: "202105012", site: "520103-001", conflict: false}]
                data:
                  as_of: "2022-09-05T08:00:00Z"
                  carriers:
                    unicom: {as_of: "2022-09-05T08:00:00Z", age_s: 0.1}
                    mobile: {as_of: "2022-09-05T08:00:00Z", age_s: 0.3}
                  source: middle_store
                  stale: false
        default: {$ref: "#/components/responses/Problem"}
  /v1/schedules:
    get:
      operationId: listSchedules
      tags: [vaccinations]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List the vaccine and schedule files in force
      responses:
        "200":
          description: The built-in files and the published files.
          content:
            application/json:
              schema:
                type: object
                required: [files]
                properties:
                  files:
                    type: array
                    items: {type: object, description: A file in the format described in docs/features/vaccines.md.}
              example:
                files:
                  - id: guizhou
                    version: 1
                    name: {zh: 示例, en: Example}
                    products: [{id: plague, name: {zh: 鼠疫疫苗, en: Plague}, diseases: [plague], codes: [GZ-17]}]
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: publishSchedule
      tags: [vaccinations]
      x-roles: [operator]
      x-scope: division
      summary: Publish a vaccine or schedule file, with a second operator's approval
      description: >-
        A file that is unreadable, or inconsistent with the files in force, is rejected with schedule_invalid and the causes.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [file]
              properties:
                file:
                  type: object
                  description: A file of at most 64 KiB, in the format described in docs/features/vaccines.md.
                operator: {$ref: "#/components/schemas/Operator"}
                approver: {$ref: "#/components/schemas/Operator"}
            example:
              file:
                id: guizhou
                version: 1
                name: {zh: 示例, en: Example}
                products: [{id: plague, name: {zh: 鼠疫疫苗, en: Plague}, diseases: [plague], codes: [GZ-17]}]
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/immunisations/lookup:
    post:
      operationId: lookUpImmunisations
      tags: [vaccinations]
      x-roles: [booth, officer, citizen, community]
      x-scope: person
      summary: Evaluate a person's non-COVID-19 doses, and list the doses that are due
      description: Nothing is changed or stored. Without a birth date, the doses are listed but not evaluated.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                person: {$ref: "#/components/schemas/Person"}
                document: {$ref: "#/components/schemas/Document"}
                born:
                  type: string
                  example: "2020-03-14"
                  description: >-
                    The birth date. Defaults to the date in the number of this document, or of a document that the person applied with.
                schedule: {type: string, default: cn}
                as_of: {type: string, example: "2026-09-01", description: Defaults to today.}
                conditions:
                  type: array
                  maxItems: 16
                  items: {type: string}
                  description: Condition codes that the schedule defines.
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, born: "2022-01-03"}
      responses:
        "200":
          description: The doses by day, and the schedule's courses.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [person, schedule, as_of, remarks, doses, courses]
                properties:
                  person: {$ref: "#/components/schemas/Person"}
                  schedule: {type: string, example: cn@1}
                  as_of: {type: string}
                  remarks: {$ref: "#/components/schemas/ImmunisationRemarks"}
                  masked:
                    type: boolean
                    description: >-
                      The caller rests on a sign-in code or a consent. Earlier doses count in `courses`, but are not listed. It is set whether or not anything was left out.
                  doses:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [day, vaccine, name, product, status]
                      properties:
                        fact: {type: string, description: The id to use in a correction sent to the vaccine subsystem.}
                        day: {type: string}
                        vaccine: {type: string}
                        name: {type: object}
                        product: {type: string}
                        batch: {type: string}
                        site: {type: string}
                        status: {type: string, enum: [valid, too_early, extra, not_judged]}
                        reason:
                          type: string
                          enum: [age, interval, live_vaccine, complete, too_old, other_series, repeated, no_birth_date, before_birth, after_as_of, product_unknown, not_in_schedule]
                        diseases:
                          type: array
                          items:
                            type: object
                            description: The disease, status, reason, and the dose's position among the valid doses.
                  courses:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [course, name, status, diseases]
                      properties:
                        course: {type: string}
                        name: {type: object}
                        status: {$ref: "#/components/schemas/CourseStatus"}
                        next:
                          type: object
                          description: >-
                            The next dose: its number, its earliest and recommended days, and the last day before it is overdue.
                        diseases:
                          type: array
                          items:
                            type: object
                            description: >-
                              The disease, series, status, valid and missing doses, and next dose. `ask_clinic` is set if provinces differ or a rule has no source.
              example:
                person: p_gd3e4bqq4nuofwmx44hom5lbrm
                schedule: cn@1
                as_of: "2022-09-05"
                remarks: []
                doses: [{day: "2022-01-03", vaccine: bcg, name: {zh: 卡介苗, en: BCG}, product: 卡介苗, status: valid}]
                courses:
                  - course: bcg
                    name: {zh: 卡介苗, en: BCG}
                    status: complete
                    diseases: [{disease: tuberculosis, status: complete}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/immunisations/file:
    post:
      operationId: readVaccineFile
      tags: [vaccinations]
      x-roles: [booth, officer, group]
      summary: Parse a clinic's dose file or a school's class list without storing it
      description: >-
        Accepts up to 4 MiB and 10,000 rows. Each row is returned as a `row` for the vaccine subsystem's /v1/doses/batch or for /v1/immunisations/check, or with an error. The server parses one file at a time.
      parameters:
        - {name: kind, in: query, required: true, schema: {type: string, enum: [doses, pupils]}}
        - {name: site, in: query, description: The site for rows that do not name a site., schema: {type: string}}
        - name: hidden
          in: query
          description: Whether to read or skip rows that are hidden or struck through.
          schema: {type: string, enum: [read, skip]}
      requestBody:
        required: true
        content:
          "*/*": {schema: {type: string, format: binary}}
          multipart/form-data:
            schema:
              type: object
              required: [file]
              properties:
                file: {type: string, format: binary}
                profile: {type: string, description: "The sender's profile, as JSON."}
                profiles: {type: string, description: A JSON array of up to 50 profiles. The file's header selects the profile.}
                answers:
                  type: string
                  description: >-
                    A JSON object of answers by question id. If it is present, even if empty, the rows are parsed with `survey.profile`.
      responses:
        "200":
          description: The parsed file.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/VaccineFile"}
              example:
                header: [身份证号]
                notes: []
                rows: [{line: 2, cells: ["529900199001280017"], row: {document: {kind: resident, number: "529900199001280017"}}}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/immunisations/check:
    post:
      operationId: checkImmunisations
      tags: [vaccinations]
      x-roles: [officer, group]
      x-scope: division
      summary: Check pupils' vaccinations for school entry
      description: >-
        A group can check children under 18 who gave it the `vaccines` consent (consent_missing, not_a_child). An officer can check people who live, are registered or were vaccinated in the territory (scope_forbidden). For a group, `as_of` must be today or later.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rows]
              properties:
                schedule: {type: string, default: cn}
                as_of: {type: string}
                rows:
                  type: array
                  maxItems: 200
                  items:
                    type: object
                    properties:
                      person: {$ref: "#/components/schemas/Person"}
                      document: {$ref: "#/components/schemas/Document"}
                      born: {type: string}
            example: {rows: [{person: p_gd3e4bqq4nuofwmx44hom5lbrm, born: "2016-01-03"}]}
      responses:
        "200":
          description: One result for each row of the request.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [schedule, as_of, rows]
                properties:
                  schedule: {type: string}
                  as_of: {type: string}
                  rows:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [row]
                      properties:
                        row: {type: integer}
                        result: {type: string, enum: [up_to_date, lacking, unknown]}
                        remarks: {$ref: "#/components/schemas/ImmunisationRemarks"}
                        courses:
                          type: array
                          items:
                            type: object
                            additionalProperties: false
                            properties:
                              course: {type: string}
                              name: {type: object}
                              status: {$ref: "#/components/schemas/CourseStatus"}
                              dose: {type: integer, description: The number of the first missing dose.}
                        code: {type: string}
                        message: {type: string}
                        fix: {type: string}
              example: {schedule: cn@1, as_of: "2022-09-05", rows: [{row: 0, result: up_to_date}]}
        default: {$ref: "#/components/responses/Problem"}
  /v1/vehicles:
    post:
      operationId: applyForVehicle
      tags: [vehicles]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Apply for a vehicle pass
      description: >-
        A driver who applies also agrees to the pass. The Location header ends with the id of the pass. Error codes: vehicle_plate, vehicle_route, vehicle_dates, vehicle_crew, vehicle_ended, too_many_vehicles.
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VehicleApplication"}
            example:
              document: {kind: resident, number: "529900199001280017"}
              plate: 贵A00000
              origin: "520111"
              destination: "520302"
              from: "2022-09-05"
              until: "2022-09-12"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: vehiclesOfPerson
      tags: [vehicles]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: List a person's vehicle passes, limited for an officer to their territory
      parameters:
        - {name: person, in: query, required: true, schema: {$ref: "#/components/schemas/Person"}}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/VehiclePasses"}
              example:
                passes:
                  - pass: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    plate: 贵A00000
                    origin: "520111"
                    destination: "520302"
                    from: "2022-09-05"
                    until: "2022-09-12"
                    state: awaits_office
                    crew: [{agreed: true}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/vehicles/batch:
    post:
      operationId: applyForVehicles
      tags: [vehicles]
      x-roles: [officer]
      x-scope: division
      summary: Apply for many vehicle passes
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VehicleApplications"}
            example:
              rows:
                - document: {kind: resident, number: "529900199001280017"}
                  plate: 贵A00000
                  origin: "520111"
                  destination: "520302"
                  from: "2022-09-05"
                  until: "2022-09-12"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/vehicles/check:
    post:
      operationId: checkVehicleApplications
      tags: [vehicles]
      x-roles: [officer]
      x-scope: division
      summary: Validate vehicle pass applications without storing them
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VehicleApplications"}
            example:
              rows:
                - document: {kind: resident, number: "529900199001280017"}
                  plate: 贵A00000
                  origin: "520111"
                  destination: "520302"
                  from: "2022-09-05"
                  until: "2022-09-12"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/vehicles/office:
    get:
      operationId: vehiclesOfOffice
      tags: [vehicles]
      x-roles: [officer, approver]
      x-scope: division
      summary: List a territory's vehicle passes by county, latest expiry first
      parameters:
        - {name: division, in: query, schema: {type: string}}
        - {name: pass, in: query, schema: {type: string}}
        - {name: after, in: query, schema: {type: string}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500}}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/VehiclePasses"}
              example:
                passes:
                  - pass: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    plate: 贵A00000
                    origin: "520111"
                    destination: "520302"
                    from: "2022-09-05"
                    until: "2022-09-12"
                    state: awaits_office
                    crew: [{agreed: true}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/vehicles/{pass}/agreement:
    post:
      operationId: agreeToVehicle
      tags: [vehicles]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Allow checks of a vehicle pass to read a crew member's code
      description: "Error codes: vehicle_unknown, vehicle_ended."
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
        - {name: pass, in: path, required: true, schema: {type: string, pattern: "^f_[a-z2-7]{26}$"}}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VehicleMember"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/vehicles/{pass}/withdrawal:
    post:
      operationId: withdrawFromVehicle
      tags: [vehicles]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Decline or leave a vehicle pass, which ends the pass
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
        - {name: pass, in: path, required: true, schema: {type: string, pattern: "^f_[a-z2-7]{26}$"}}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VehicleMember"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/vehicles/{pass}/approval:
    post:
      operationId: approveVehicle
      tags: [vehicles]
      x-roles: [approver]
      x-scope: division
      summary: Approve a vehicle pass
      description: "Error codes: vehicle_awaits_crew, vehicle_own, vehicle_ended."
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
        - {name: pass, in: path, required: true, schema: {type: string, pattern: "^f_[a-z2-7]{26}$"}}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VehicleApproval"}
            example: {operator: approver-3}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/vehicles/{pass}/revocation:
    post:
      operationId: revokeVehicle
      tags: [vehicles]
      x-roles: [officer, approver]
      x-scope: division
      summary: Refuse or revoke a vehicle pass permanently
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
        - {name: pass, in: path, required: true, schema: {type: string, pattern: "^f_[a-z2-7]{26}$"}}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VehicleRevocation"}
            example: {reason: the trip was cancelled}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/vehicles/verify:
    post:
      operationId: verifyVehicle
      tags: [vehicles]
      x-roles: [gate]
      summary: Verify a vehicle pass against its dates and the crew's current codes, storing nothing
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VehicleQuestion"}
            example: {token: "…", negative_within_h: 48}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/VehicleVerdict"}
              example:
                instruction: pass
                sheet: {plate: 贵A00000, origin: "520111", destination: "520302", from: "2022-09-05", until: "2022-09-12"}
        default: {$ref: "#/components/responses/Problem"}
components:
  securitySchemes:
    accessToken:
      type: http
      scheme: bearer
      description: An access token (a pass) with one of the roles in the operation's x-roles.
    device:
      type: apiKey
      in: header
      name: Authorization
      description: The credential of a signed-in phone, as "Device OWNER.SECRET".
  parameters:
    PersonQuery: {name: person, in: query, required: true, schema: {$ref: "#/components/schemas/Person"}}
    Seen:
      name: seen
      in: query
      description: The `seen` value of an earlier response. The new response is at least as recent, or has older_than_seen set.
      schema: {type: string, maxLength: 4096}
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: >-
        Identifies the request, so that it is safe to retry. The same key with the same body returns the original receipt. The same key with a different body is rejected with key_reused. A version 7 UUID is recommended.
      schema: {type: string, minLength: 1, maxLength: 128}
    Ack:
      name: ack
      in: query
      description: >-
        The durability to wait for. `committed`: a majority of this carrier's replicas have stored the write. `replicated`: the other carrier has committed it too. Without `ack`, a write waits for `replicated` unless the other carrier is silent. The receipt reports the level reached.
      schema: {type: string, enum: [committed, replicated]}
    Wait:
      name: wait
      in: query
      description: How long to wait for `replicated`, at most 30s. After a timeout, the receipt says `committed`.
      schema: {type: string, example: "5s"}
    Place:
      name: place
      in: query
      description: >-
        The division in which the code is checked. If omitted, restrictions anywhere in the province affect the colour, as they do in every QR token.
      schema: {$ref: "#/components/schemas/Division"}
    Include:
      name: include
      in: query
      description: >-
        Comma-separated extras. `offline` adds a token that is valid for a day and is marked as offline. `qr` adds an image of the token.
      schema: {type: string, pattern: "^(offline|qr)(,(offline|qr))*$"}
    Holder:
      name: holder
      in: query
      description: >-
        The encrypted document from POST /v1/persons/resolve. With include=offline, the token then identifies its holder (QM2), so that an offline verifier can compare the token with an identity card.
      schema: {type: string, maxLength: 512}
    Lang:
      name: lang
      in: query
      description: The language of words and reasons.
      schema: {type: string, enum: [zh, en], default: zh}
    List: {name: list, in: path, required: true, schema: {$ref: "#/components/schemas/FactID"}}
  responses:
    Written:
      description: The receipt, and the result of each row.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Written"}
          example:
            receipt: {level: committed, origin: mobile/display/0/18f6a6d95b157a6c, first: 1421, last: 1421, replayed: false}
            accepted: 1
            duplicate: 0
            conflict: 0
            rejected: 0
            rows: []
    Problem:
      description: An error. Nothing was changed, unless the code is unknown_outcome.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Problem"}
          example:
            code: role_forbidden
            message: no role of the access token may do this
            fix: see x-roles in /openapi.yaml for who may, and use an access token with such a role
            side: client
  schemas:
    Grace:
      type: object
      description: Until `until`, a negative test may be `extra_hours` older than the province or a venue requires.
      required: [extra_hours, until]
      properties:
        extra_hours: {type: integer, minimum: 1, maximum: 48}
        until: {type: string, format: date-time}
    Person: {type: string, pattern: "^p_[a-z2-7]{26}$"}
    FactID: {type: string, pattern: "^f_[a-z2-7]{26}$"}
    Time:
      type: string
      format: date-time
      description: >-
        RFC 3339, or any other unambiguous format, such as 2022-01-10 08:30 or 2022年1月10日8时30分. The default time zone is China Standard Time. Defaults to now.
    Moment: {type: string, format: date-time, nullable: true}
    Division:
      type: string
      description: A GB/T 2260 administrative division code.
      pattern: "^[1-9]([0-9]{5}|[0-9]{8}|[0-9]{11})$"
    Operator: {type: string, description: A staff number or account. Do not send a personal name., maxLength: 64}
    Sentence: {type: string, minLength: 1, maxLength: 300}
    Colour: {type: string, enum: [green, yellow, orange, red]}
    Level: {type: string, enum: [green, yellow, orange, red, purple]}
    Cause:
      type: string
      description: The reason for a restriction. No other reasons are allowed.
      enum: [confirmed, asymptomatic, initial_positive, close_contact, secondary_contact, entrant, spacetime, sealed_zone, control_zone, risk_area, symptomatic, recovered, missed_test]
    Document:
      type: object
      additionalProperties: false
      required: [kind, number]
      properties:
        kind:
          type: string
          enum: [resident, hk_macau_permit, taiwan_permit, residence_permit, foreign_permanent, passport, birth_certificate, guardian_child]
        number:
          type: string
          maxLength: 96
          description: For a guardian_child, the guardian's number followed by the child's position, 1 to 9.
        country: {type: string, description: "For a passport, the ISO 3166 alpha-3 code of the issuing country."}
    ReasonCode:
      type: string
      description: For a restriction, the code is the restriction's reason.
      enum: [confirmed, asymptomatic, initial_positive, close_contact, secondary_contact, entrant, spacetime, sealed_zone, control_zone, risk_area, symptomatic, recovered, missed_test, restricted, positive, pool_positive_retest, results_conflict, inconclusive_retest, invalid_sample, result_pending, negative_valid, negative_expired, never_tested, no_valid_result, declared_symptoms, declared_contact, local_test_needed, data_missing, data_too_old, data_stale, data_last_known, tests_cut, restrictions_stale, older_than_seen, disease_positive, disease_retest, disease_measure, disease_exempt, disease_test_needed, disease_pending, disease_negative, nothing_applies]
    Source: {type: string, enum: [middle_store, other_carrier, last_known, none]}
    Carriers:
      type: object
      additionalProperties:
        type: object
        additionalProperties: false
        required: [as_of, age_s]
        properties:
          as_of: {$ref: "#/components/schemas/Moment"}
          age_s: {type: number, nullable: true}
    Text:
      type: object
      additionalProperties: false
      required: [zh, en]
      properties:
        zh: {type: string}
        en: {type: string}
    Receipt:
      type: object
      additionalProperties: false
      required: [level, origin, first, last, replayed]
      properties:
        level: {type: string, enum: [none, committed, replicated]}
        origin: {type: string}
        first: {type: integer}
        last: {type: integer}
        replayed: {type: boolean}
    Written:
      type: object
      additionalProperties: false
      required: [accepted, duplicate, conflict, rejected, rows]
      properties:
        receipt: {$ref: "#/components/schemas/Receipt"}
        receipts: {type: array, items: {$ref: "#/components/schemas/Receipt"}}
        terms:
          type: array
          description: "Only from POST /v1/lists/rows/check: for each row, what it would impose, or null."
          items:
            type: object
            nullable: true
            properties:
              level: {type: string}
              until: {type: string, format: date-time}
        changes:
          type: object
          additionalProperties: {type: array, items: {type: integer}}
          description: >-
            Only from POST /v1/residents/check: the rows, counted from 0, whose person would be `added`, `changed`, `removed`, or `taken_over` from another county's register.
        accepted: {type: integer}
        duplicate: {type: integer}
        conflict: {type: integer}
        rejected: {type: integer}
        rows:
          type: array
          description: The rows that were rejected, are in conflict, or were accepted with a warning.
          items:
            type: object
            additionalProperties: false
            required: [row, status, code, message, fix]
            properties:
              row: {type: integer}
              status: {type: string, enum: [accepted, conflict, rejected]}
              code: {$ref: "#/components/schemas/Code"}
              message: {type: string}
              fix: {type: string}
              details:
                type: object
                additionalProperties: {type: string}
                description: >-
                  Machine-readable values. For awaits_approval: `proposal`, and level_after if the person would stay restricted.
    Code:
      type: string
      description: >-
        A stable code. Codes of rows: restriction_not_here_yet, restriction_replaced, join_not_here_yet, still_restricted, still_joined, colour_unknown, unconfirmed, number_masked, appeal_passed_up, doubtful (warnings on accepted rows), reference_closed, event_decided, event_joined, awaits_approval, proposal_unknown, proposal_closed, proposal_outdated, other_row_refused, restriction_unknown, ending_invalid, test_invalid, test_unknown, join_invalid, join_unknown, search_changed, list_unknown, list_closed, taken_off, list_withdrawn, list_empty, expired, erased, rows_differ, appeal_unknown, appeal_closed, task_unknown, task_closed, task_taken, not_in_charge, act_invalid, invalid_phone, not_restricted, task_still_open, out_of_territory, division_unknown, list_superseded, still_listed, handed_over, already_ended, begins_again, end_kept, terms_left_over, case_corrected, cell_unread, contact_expired, contact_in_future, outside_period, below_rules, listed_twice, added, list_waits, home_unknown, changed and already_restricted (warnings on accepted rows), malformed, unsupported, person_missing, person_twice, invalid_person, invalid_document, invalid_fact, invalid_name, text_length, division_invalid, time_out_of_range, period_invalid, level_invalid, cause_unknown, scope_invalid, rule_unknown, approver_missing, restrictions_missing, too_many, guardian_invalid, sealed_invalid, symptoms_invalid, unknown_fact, restriction_needs_release, schedule_invalid, rule_set_invalid, version_taken. Additional codes of requests: slip_invalid, slip_needed, signed_in_later, verified_elsewhere, applied_elsewhere, unknown_field, too_large, invalid, not_found, key_reused, overloaded, unavailable, unknown_outcome, internal.
    Named:
      type: object
      additionalProperties: false
      description: Send exactly one of `document` and `person`.
      properties:
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
    Problem:
      type: object
      additionalProperties: false
      required: [code, message, fix, side]
      properties:
        code: {$ref: "#/components/schemas/Code"}
        message: {type: string}
        fix: {type: string}
        side: {type: string, enum: [client, server]}
        retry_after_ms: {type: integer}
        request_id: {type: string}
        details:
          type: object
          additionalProperties: {type: string}
          description: >-
            Machine-readable values. For unreadable_file: `columns` lists the required headers, or `rivals` lists headers of which only one may remain. For not_found: `cause` is proposal_ended if a decision came too late.
        receipt: {$ref: "#/components/schemas/Receipt"}
    Appeal:
      type: object
      additionalProperties: false
      required: [appeal, person, state, division, at, hours]
      properties:
        appeal: {$ref: "#/components/schemas/FactID"}
        person: {$ref: "#/components/schemas/Person"}
        state: {type: string, enum: [open, accepted, refused, withdrawn]}
        division: {type: string, description: The division that decides the appeal.}
        above:
          type: string
          description: >-
            The office above both counties, if the person lives outside the county that has restricted them. A refusal by a lower office passes the appeal to this office.
        restriction: {$ref: "#/components/schemas/FactID"}
        reference: {type: string}
        text: {type: string, description: Returned only when appeals are requested by person.}
        declarant:
          type: string
          description: Who appealed on the person's behalf. Returned only when appeals are requested by person.
        at: {type: string, format: date-time}
        due: {type: string, format: date-time}
        late: {type: boolean}
        answered_at: {type: string, format: date-time}
        reason: {type: string, description: The reason for the decision.}
        hours: {type: number, description: How many hours the person has waited.}
        name: {type: string, description: Masked.}
        number: {type: string, description: Masked.}
        urgent: {type: boolean}
        against:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [kind]
            properties:
              kind: {type: string, enum: [restriction, test, join, measure]}
              disease: {type: string, description: "The disease, if the appeal is against a measure."}
              evidence:
                type: string
                description: The evidence for the restriction, such as its case. Returned only to officers and approvers.
              restriction: {$ref: "#/components/schemas/FactID"}
              reason: {type: string}
              level: {$ref: "#/components/schemas/Level"}
              source: {type: string}
              from: {type: string, format: date-time}
              tube: {type: string}
              sampled_at: {type: string, format: date-time}
              joined: {$ref: "#/components/schemas/Person"}
    Proposal:
      type: object
      required: [proposal, by, at, until, scopes, count, facts, totals, state, role, may_approve, by_revoked]
      properties:
        proposal: {type: string}
        by: {type: string}
        at: {$ref: "#/components/schemas/Time"}
        until: {$ref: "#/components/schemas/Time"}
        scopes:
          type: array
          items: {type: string}
          description: "The offices that are responsible for the decision: division codes, or `province`."
        count: {type: integer, description: "The number of rows. For a list, the number of people."}
        facts:
          type: array
          items: {$ref: "#/components/schemas/ProposedRow"}
          description: >-
            The first 50 rows when proposals are listed, and otherwise one page of full rows. A list or list withdrawal comes before its people.
        next: {type: string, description: "Send it as `after` to GET /v1/approvals/{proposal}. Absent on the last page."}
        totals:
          type: array
          description: Totals over all rows, highest risk first. For a list, they are on the first page of full rows.
          items:
            type: object
            required: [kind, count, marked]
            properties:
              kind: {type: string}
              level: {type: string}
              reason: {type: string}
              count: {type: integer}
              marked: {type: integer, description: The number of rows that have `marks`.}
        state:
          type: string
          enum: [waiting, approved, refused, withdrawn, expired, contested]
          description: "`contested` means approved at one carrier and withdrawn at the other."
        role: {type: string, enum: [approver, operator], description: The role needed to approve the proposal.}
        may_approve: {type: boolean, description: The caller can approve the proposal.}
        by_revoked: {type: boolean, description: "The proposal awaits approval, and the proposer's access has been revoked."}
        outdated:
          type: string
          description: "On the first page of a single proposal: why approval would fail with `proposal_outdated`."
        approved_by: {type: string}
        withdrawn_by: {type: string}
        refused_by: {type: string}
        reason: {type: string, description: The reason for the refusal.}
        decided_at: {$ref: "#/components/schemas/Time"}
        rejected: {type: integer, description: The number of rows that were rejected after approval.}
        remarked: {type: integer, description: The number of rows that were accepted with a warning.}
        undone: {type: boolean, description: "The proposal is contested, and its approval has no effect."}
    ProposedRow:
      type: object
      required: [kind]
      description: >-
        Only a full row has the fields from `name` onwards. Colours are present while the proposal awaits approval, if test data is available.
      properties:
        kind:
          type: string
          description: >-
            One of restriction, release, discharge, join, parting, rule_set, schedule, closing, list, list_withdrawal, appeal, match, correction, guardian, guardian_consent, round, round_end, round_excuse, area, area_regrade, area_lift, area_edition, retention_policy, preservation, preservation_lift, peer_trust, peer_distrust, set_aside, erasure, disease, outbreak, outbreak_renewal, outbreak_end, measure, measure_lift.
        disease: {type: string}
        what_if: {$ref: "#/components/schemas/DiseaseWhatIf"}
        grade: {$ref: "#/components/schemas/AreaGrade"}
        shape: {$ref: "#/components/schemas/Shape"}
        person: {$ref: "#/components/schemas/Person"}
        other: {$ref: "#/components/schemas/Person"}
        level: {type: string}
        reason: {type: string}
        evidence: {type: string}
        from: {$ref: "#/components/schemas/Time"}
        until: {$ref: "#/components/schemas/Time"}
        restrictions: {type: array, items: {type: string}}
        rule_set: {type: string}
        list: {type: string}
        source: {type: string}
        scope: {type: string}
        reference: {type: string}
        negatives: {type: integer, description: The number of negative tests that end the restriction early.}
        hours_apart: {type: integer, description: The minimum hours between the negative tests.}
        negatives_after: {type: string, format: date-time, description: Only swabs taken after this time count.}
        pools_count: {type: boolean}
        tube: {type: string}
        marks:
          type: array
          items: {type: string, enum: [graver, longer]}
          description: >-
            How the row exceeds the rules for its reason: a higher risk level (`graver`) or a longer duration (`longer`).
        name: {type: string, description: The masked name. Absent if no name is stored.}
        number: {type: string, description: The masked document number. Absent if no number is stored.}
        other_name: {type: string}
        other_number: {type: string}
        doubtful: {type: boolean, description: The check digit or date of birth of one of the numbers is impossible.}
        colour_from: {type: string, description: The current colour.}
        colour_to: {type: string, description: The colour if all rows were approved now.}
        level_from: {type: string}
        level_to: {type: string}
        other_colour_from: {type: string}
        other_colour_to: {type: string}
        other_level_from: {type: string}
        other_level_to: {type: string}
        also:
          type: array
          items: {type: object}
          description: "For a pending link or unlink: the other documents that are linked to the two documents, as rows."
        shared:
          type: array
          items: {type: object}
          description: >-
            For a pending link or unlink: the unexpired restrictions and other reasons of all these documents, before or after the change.
        lifts:
          type: array
          items: {type: object}
          description: The restrictions that the row ends or reduces, or the declaration that it corrects, as rows.
        replaces_other:
          type: boolean
          description: An entry of `lifts` has a different reason or case. Use a different reference to keep both restrictions.
        remains:
          type: array
          description: For a row that releases a person, the restrictions that remain after approval.
          items:
            type: object
            required: [reason, level]
            properties:
              reason: {type: string}
              level: {type: string}
              source: {type: string}
        last_contact:
          type: string
          format: date-time
          description: The end of the day of last contact, if the list row states it.
        takes_back: {type: string, example: guizhou@1, description: The rule set that the proposed rule set reverts.}
        calls_off:
          type: string
          example: guizhou@2
          description: >-
            The scheduled rule set that the proposed rule set cancels. The proposer of a revert gets any others in details.calls_off.
        appeal: {type: string, description: The appeal that the row decides.}
        replaced_by:
          type: string
          example: guizhou@2
          description: >-
            The scheduled rule set that replaces the proposed rule set at `until`. The proposer gets it in details.replaced_by.
        changes:
          type: array
          description: The differences between the proposed rule set and the rule set that it replaces.
          items:
            type: object
            required: [path]
            properties:
              path: {type: string, example: validity.hours}
              from: {type: string, description: "The value, as JSON."}
              to: {type: string, description: "The value, as JSON."}
        rejected: {type: string, description: "The error code, if the row was rejected after approval."}
        remark:
          type: string
          example: restriction_replaced
          description: The warning code, if the row was accepted with a warning.
        message: {type: string, description: The message for `rejected` or `remark`.}
        details: {type: object, additionalProperties: {type: string}, description: "For an erasure: gone_by and own_gone_by."}
    AreaGrade: {type: string, enum: [high, medium]}
    Shape:
      type: object
      additionalProperties: false
      required: [type, coordinates, datum]
      properties:
        type: {type: string, enum: [Polygon, MultiPolygon]}
        coordinates: {type: array, items: {}, description: As in GeoJSON; up to 500 corners.}
        datum: {type: string, enum: [wgs84, gcj02, bd09]}
    AreaDeclaration:
      type: object
      additionalProperties: false
      required: [words, grade, from, until]
      properties:
        division: {$ref: "#/components/schemas/Division"}
        words: {type: string, maxLength: 1500}
        shape: {$ref: "#/components/schemas/Shape"}
        grade: {$ref: "#/components/schemas/AreaGrade"}
        from: {$ref: "#/components/schemas/Time"}
        until: {$ref: "#/components/schemas/Time"}
        operator: {$ref: "#/components/schemas/Operator"}
        approver: {$ref: "#/components/schemas/Operator"}
        source: {$ref: "#/components/schemas/Division"}
    AreaDeclarations:
      type: object
      additionalProperties: false
      required: [rows]
      properties:
        rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/AreaDeclaration"}}
    AreaRegrade:
      type: object
      additionalProperties: false
      required: [reason]
      properties:
        grade: {$ref: "#/components/schemas/AreaGrade"}
        until: {$ref: "#/components/schemas/Time"}
        reason: {$ref: "#/components/schemas/Sentence"}
        revision: {type: integer, description: The revision that the caller reviewed. Defaults to the current revision.}
        operator: {$ref: "#/components/schemas/Operator"}
        approver: {$ref: "#/components/schemas/Operator"}
        source: {$ref: "#/components/schemas/Division"}
    AreaLift:
      type: object
      additionalProperties: false
      required: [reason]
      properties:
        reason: {$ref: "#/components/schemas/Sentence"}
        revision: {type: integer, description: The revision that the caller reviewed. Defaults to the current revision.}
        operator: {$ref: "#/components/schemas/Operator"}
        approver: {$ref: "#/components/schemas/Operator"}
        source: {$ref: "#/components/schemas/Division"}
    EditionPlace:
      type: object
      additionalProperties: false
      required: [province, city, grade, count]
      properties:
        province: {$ref: "#/components/schemas/Division"}
        city: {type: string}
        county: {type: string}
        grade: {$ref: "#/components/schemas/AreaGrade"}
        count: {type: integer}
        division: {$ref: "#/components/schemas/Division"}
        words: {type: array, items: {type: string}}
    AreaEdition:
      type: object
      additionalProperties: false
      required: [published, places]
      properties:
        published: {$ref: "#/components/schemas/Time"}
        places: {type: array, maxItems: 10000, items: {$ref: "#/components/schemas/EditionPlace"}}
        confirm:
          type: boolean
          description: Accept the edition even if it has fewer than half as many areas as the previous edition.
        operator: {$ref: "#/components/schemas/Operator"}
        approver: {$ref: "#/components/schemas/Operator"}
        source: {$ref: "#/components/schemas/Division"}
    HeldEdition:
      type: object
      additionalProperties: false
      required: [published, state, areas]
      properties:
        published: {$ref: "#/components/schemas/Time"}
        state:
          type: string
          enum: [fresh, old, lapsed]
          description: An edition is `old` after two days. After seven days it is `lapsed`, and no longer applies.
        areas: {type: integer}
    Area:
      type: object
      additionalProperties: false
      required: [area, division, words, grade, from, until, state, source, revision]
      properties:
        area: {type: string}
        division: {$ref: "#/components/schemas/Division"}
        words: {type: string, maxLength: 1500}
        shape: {$ref: "#/components/schemas/Shape"}
        grade: {$ref: "#/components/schemas/AreaGrade"}
        from: {$ref: "#/components/schemas/Time"}
        until: {$ref: "#/components/schemas/Time"}
        state: {type: string, enum: [announced, in_force, ended, lifted]}
        source: {$ref: "#/components/schemas/Division"}
        revision: {type: integer}
    Areas:
      type: object
      additionalProperties: false
      required: [stale, areas, national]
      properties:
        edition: {$ref: "#/components/schemas/HeldEdition"}
        stale: {type: boolean, description: Recent decisions from a carrier may be missing.}
        refresh_near_s: {type: integer, description: "The refresh interval, in seconds, for a phone that is near an area."}
        areas: {type: array, items: {$ref: "#/components/schemas/Area"}}
        national: {type: array, items: {$ref: "#/components/schemas/EditionPlace"}}
        next: {type: string}
    AreaCity:
      type: object
      additionalProperties: false
      required: [province, name, high, medium]
      properties:
        province: {$ref: "#/components/schemas/Division"}
        name: {type: string}
        division: {$ref: "#/components/schemas/Division"}
        high: {type: integer}
        medium: {type: integer}
    AreaCities:
      type: object
      additionalProperties: false
      required: [stale, cities]
      properties:
        edition: {$ref: "#/components/schemas/HeldEdition"}
        stale: {type: boolean, description: Recent decisions from a carrier may be missing.}
        refresh_near_s: {type: integer, description: "The refresh interval, in seconds, for a phone that is near an area."}
        cities: {type: array, items: {$ref: "#/components/schemas/AreaCity"}}
    AreaFileRow:
      type: object
      additionalProperties: false
      required: [line]
      properties:
        line: {type: integer}
        sheet: {type: string}
        row: {type: object, description: A row for /v1/areas/batch.}
        code: {type: string}
        message: {type: string}
        fix: {type: string}
        subject: {type: string}
    AreaFile:
      type: object
      additionalProperties: false
      required: [omitted]
      properties:
        edition: {$ref: "#/components/schemas/AreaEdition"}
        rows: {type: array, items: {$ref: "#/components/schemas/AreaFileRow"}}
        omitted: {type: integer, description: The number of low-risk or lifted entries.}
        notes: {type: array, items: {type: string}}
    Member:
      type: object
      additionalProperties: false
      description: Send exactly one of `document` and `person`.
      properties:
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
        was:
          type: object
          additionalProperties: false
          required: [colour, level, reasons]
          properties:
            colour: {$ref: "#/components/schemas/Colour"}
            level: {$ref: "#/components/schemas/Level"}
            reasons: {type: array, items: {$ref: "#/components/schemas/ReasonCode"}}
    Answer:
      type: object
      additionalProperties: false
      required: [person, colour, level, word, known, under_management, reasons, nucleic, doses, data, rule_set, token, token_expires_at, seen, served_by]
      properties:
        person: {$ref: "#/components/schemas/Person"}
        colour: {$ref: "#/components/schemas/Colour"}
        level: {$ref: "#/components/schemas/Level"}
        word: {type: string, minLength: 1}
        known:
          type: boolean
          description: >-
            False if the province has no record of the person, in which case the pages show no colour. True if the data is unreachable.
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
            sampled_at: {$ref: "#/components/schemas/Moment"}
            received_at: {$ref: "#/components/schemas/Moment"}
            reported_at: {$ref: "#/components/schemas/Moment"}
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
            as_of: {$ref: "#/components/schemas/Moment"}
            carriers: {$ref: "#/components/schemas/Carriers"}
            restrictions_as_of: {$ref: "#/components/schemas/Moment"}
            source: {$ref: "#/components/schemas/Source"}
            stale:
              type: boolean
              description: Some data is older than the rule set's freshness limit. The reasons say which data.
            older_than_seen: {type: boolean, description: The client has already seen newer data.}
            blind:
              type: boolean
              description: The code would be green if data were not missing. No offline token is issued, so keep the saved token.
        rule_set: {type: string, example: guizhou@3}
        token: {type: string, description: The QR token. Empty if it could not be signed.}
        token_expires_at: {$ref: "#/components/schemas/Moment"}
        erased_until:
          type: string
          format: date-time
          description: The person was erased. A phone must delete the data that it saved before this time.
        refresh_after_s:
          type: integer
          description: >-
            Seconds until the client should refresh. Shorter near a risk area, and longer for a green code while the province is overloaded.
        areas_in: {type: string, description: "The person's home county, if it has a risk area. This does not affect the colour."}
        offline_token:
          type: string
          description: >-
            Shown as it is, it needs an identity document at the gate. Show it behind a stamp: `QM3:`, offline_locator, the first 8 upper-case hexadecimal digits of SHA-256(offline_secret + ":" + floor(Unix seconds / 30)), and the token.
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
              as_of: {$ref: "#/components/schemas/Moment"}
    NextStep:
      type: object
      additionalProperties: false
      required: [code, text]
      properties:
        code:
          type: string
          description: >-
            One of isolate, follow_order, retest, test, await_result, release_tests, wait, see_reasons, show_document, round, round_missed, test_valid, test_advised, nothing, apply, booked and found. More values may be added.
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
        code: {$ref: "#/components/schemas/ReasonCode"}
        text: {type: string, minLength: 1}
        level: {$ref: "#/components/schemas/Level"}
        since: {type: string, format: date-time}
        until: {type: string, format: date-time}
        source: {type: string, description: Division or carrier.}
        rule: {type: string, example: guizhou@3}
        scope:
          type: string
          description: >-
            Set if the restriction applies only in another division. It then has no level, and does not affect the colour here.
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
            Whether the QR token is valid and, for a gate or an officer, whether its holder may pass. If the request had no token, `valid` is false with the reason malformed, and the result is in `present`.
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
            colour: {$ref: "#/components/schemas/Colour"}
            level: {$ref: "#/components/schemas/Level"}
            stale: {type: boolean}
            under_management: {type: boolean}
            issued_at: {type: string, format: date-time}
            expires_at: {type: string, format: date-time}
            as_of: {$ref: "#/components/schemas/Moment"}
            negative_within_h:
              type: integer
              description: The same as in Presence, at the time of issue. Absent unless the code is green.
            test_valid_for_h:
              type: integer
              description: >-
                The test was valid at the time of issue, and stays valid for at least this many hours. Present only if `negative_within_h` understates the validity.
            age_s: {type: integer, description: Seconds since the token was issued.}
    KeySet:
      type: object
      additionalProperties: false
      required: [keys]
      properties:
        grace: {$ref: "#/components/schemas/Grace"}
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
        colour: {$ref: "#/components/schemas/Colour"}
        level: {$ref: "#/components/schemas/Level"}
        word: {type: string, minLength: 1}
        under_management: {type: boolean}
        stale: {type: boolean}
        as_of: {$ref: "#/components/schemas/Moment"}
        reasons:
          type: array
          description: Empty for a gate. For a gate, `level` also equals `colour`.
          items: {$ref: "#/components/schemas/Reason"}
        instruction:
          type: string
          enum: [pass, ask, stop, register]
          description: >-
            What a gate should do. `register` means that there is no record, so the gate should write down the person's details. `ask` means that a guard must decide: the code is yellow or orange, or it is green but under management or stale. A code that is stale only because one carrier is unreachable gets `pass`.
        name: {type: string, description: "The masked name, to compare with the identity card."}
        negative_within_h:
          type: integer
          description: >-
            A negative test was sampled within this many hours, in steps of two. 0 means no negative test within 124 hours.
        test_valid: {type: boolean, description: The person has a negative test that is valid under the rule set.}
    MemberCode:
      type: object
      additionalProperties: false
      required: [row]
      properties:
        row: {type: integer}
        colour: {$ref: "#/components/schemas/Colour"}
        level: {$ref: "#/components/schemas/Level"}
        under_management: {type: boolean}
        reasons: {type: array, items: {$ref: "#/components/schemas/ReasonCode"}}
        nucleic: {type: string}
        hours_since_sampling: {type: integer}
        doses: {type: integer}
        stale: {type: boolean}
        doubtful: {type: boolean, description: The document number is not a valid number.}
        code: {$ref: "#/components/schemas/Code"}
        message: {type: string}
        fix: {type: string}
    ListRow:
      type: object
      additionalProperties: false
      description: >-
        A restriction that takes effect when its list is approved. Send exactly one of `document` and `person`. Omitted fields default to the list's values. A row that is only being validated can omit `list`, and must then have all its own values.
      properties:
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
        level:
          type: string
          enum: [yellow, orange, red, purple]
          description: Defaults to the level that the active rule set specifies for the reason.
        reason: {$ref: "#/components/schemas/Cause"}
        evidence: {$ref: "#/components/schemas/Sentence"}
        operator: {$ref: "#/components/schemas/Operator"}
        source: {$ref: "#/components/schemas/Division"}
        scope: {type: string, description: "`national`, `province` (the default) or a division code."}
        from: {$ref: "#/components/schemas/Time"}
        until:
          type: string
          format: date-time
          description: Defaults to the duration that the active rule set specifies for the reason.
        reference:
          type: string
          maxLength: 64
          description: >-
            The source's own reference number. For each reference, all the person's rows on the latest list apply. A release closes the reference permanently.
        ends_with:
          type: object
          additionalProperties: false
          description: Lets negative tests end the restriction early. A finding between the negative tests restarts the count.
          required: [negatives]
          properties:
            negatives: {type: integer, minimum: 1, maximum: 10}
            after: {type: string, format: date-time, description: Only swabs taken after this time count. Defaults to `from`.}
            hours_apart: {type: integer, minimum: 0, maximum: 336}
            pools: {type: boolean, description: Negative pooled tests also count.}
        level_at_least:
          type: string
          enum: [yellow, orange, red, purple]
          description: Applies if it is higher than the level that the row would otherwise have.
        adds:
          type: boolean
          description: Add the row to the person's restrictions under this reference, instead of replacing them.
        unread:
          type: array
          items: {type: string}
          description: >-
            Fields that are omitted because their cells were unreadable. The row gets the warning cell_unread if a value from an earlier edition applies instead.
        title:
          type: string
          description: The title of a list that has not been opened yet. Evidence that equals the title does not identify a case.
        own_evidence: {type: boolean, description: "`evidence` identifies a case, even though it equals the list's title."}
        proof:
          type: string
          description: Proves that a contact search found the person. The search's list rejects other rows with not_of_search.
        other_contacts:
          type: array
          maxItems: 16
          description: >-
            The person's other rows in the file, whether sent or not. They prevent an additional case from being read as a correction, and restrict nobody.
          items:
            type: object
            properties:
              reason: {type: string, description: Defaults to the row's reason.}
              evidence: {type: string}
              last_contact: {type: string, format: date-time}
        mends:
          type: string
          description: >-
            With `adds`, the list that rejected the row. The row replaces the editions before that list, unless the person has a row on that list or a later list.
        last_contact:
          type: string
          format: date-time
          description: >-
            Without `until`, the duration for close_contact, secondary_contact, spacetime or risk_area is counted from this time. If the duration has passed, the row is rejected with contact_expired, unless it continues an active restriction with the same day of contact or as a lower-risk exposure.
        list: {$ref: "#/components/schemas/FactID"}
        division: {type: string, pattern: "^[1-9][0-9]*$", maxLength: 12, description: Where the person lives.}
        territory: {type: string, pattern: "^[1-9][0-9]*$", maxLength: 12, description: Used if the list has not been opened yet.}
        name: {type: string, description: Up to 150 bytes. Stored encrypted.}
        phone: {type: string, description: Up to 64 bytes. Stored encrypted.}
    ListOpening:
      type: object
      additionalProperties: false
      required: [reference, reason]
      properties:
        upload:
          type: string
          description: >-
            Identifies the upload, for example by the file's digest. Each upload has its own list. `NAME after LIST` is a new edition of the same file.
        adds:
          type: boolean
          description: Continue the sender's list if it still awaits approval, for example to send corrected rows.
        source: {$ref: "#/components/schemas/Division"}
        reference:
          type: string
          minLength: 1
          maxLength: 64
          description: The source's own name for the list. Later editions use the same name.
        reason: {$ref: "#/components/schemas/Cause"}
        title: {type: string, maxLength: 300}
        sender: {type: string, maxLength: 300, description: Who supplied the list.}
        territory:
          type: string
          maxLength: 12
          description: >-
            The division in which the listed people live. Other people are transferred to their own counties. If omitted, the people can live anywhere.
        operator: {$ref: "#/components/schemas/Operator"}
        at: {$ref: "#/components/schemas/Time"}
    ListApproval:
      type: object
      additionalProperties: false
      required: [rows]
      properties:
        approver: {$ref: "#/components/schemas/Operator"}
        rows:
          type: integer
          minimum: 0
          description: >-
            The number of people that the list restricts, from GET /v1/lists/{list}. The request is rejected if the number differs, or if the rows have changed since the approver viewed them.
    ListWithdrawal:
      type: object
      additionalProperties: false
      required: [reason]
      properties:
        reason: {$ref: "#/components/schemas/Sentence"}
        evidence: {type: string, maxLength: 300}
        operator: {$ref: "#/components/schemas/Operator"}
        approver: {$ref: "#/components/schemas/Operator"}
    List:
      type: object
      additionalProperties: false
      required: [list, state, source, reference, reason, operator, at]
      properties:
        list: {$ref: "#/components/schemas/FactID"}
        state:
          type: string
          enum: [waiting, arriving, in_force, withdrawn]
          description: "`arriving` means that the list is approved, but some rows have not reached this carrier."
        source: {type: string}
        reference: {type: string}
        reason: {type: string}
        title: {type: string}
        sender: {type: string}
        territory: {type: string}
        operator: {type: string}
        at: {type: string, format: date-time}
        approver: {type: string}
        approved_at: {type: string, format: date-time}
        withdrawn_at: {type: string, format: date-time}
        withdrawn_for: {type: string}
        refused_by: {type: string, description: "The approver who refused the list, which withdrew it."}
        handed_from: {$ref: "#/components/schemas/FactID"}
        lapsed:
          type: boolean
          description: The list has waited for seven days under enforced access control, and can no longer be approved.
        all_handed_over:
          type: boolean
          description: >-
            Everybody on the list was transferred to other counties. The state is `waiting`, but the list needs no approval, is not listed as waiting, and does not lapse.
        handed_over:
          type: array
          items: {$ref: "#/components/schemas/RelatedList"}
          description: The lists of the counties to which rows were transferred.
        also_waiting:
          type: array
          items: {$ref: "#/components/schemas/RelatedList"}
          description: Other editions that await approval.
        later:
          type: array
          items: {$ref: "#/components/schemas/RelatedList"}
          description: Later approved editions. Their people stay restricted if this list is withdrawn.
        rows: {type: integer, description: The number of people with a new or changed restriction.}
        known: {type: integer, description: The number of people for whom nothing changes.}
        ended:
          type: integer
          description: How many of `known` are not restricted, because time, tests or a release ended their rows.
        missing:
          type: integer
          description: The number of people whom an earlier edition restricts and who are missing from this edition.
        late: {type: integer, description: The number of people with a row that arrived after the approval and is not in force.}
        tests_unknown:
          type: integer
          description: How many of `rows` may have been released by tests. Set while no middle store is reachable.
        staying:
          type: integer
          description: Before approval, the number of people who will also keep a restriction from an earlier edition.
        ends_by_tests:
          type: integer
          description: Before approval, how many of `rows` can be released early by negative tests.
        fewest_negatives: {type: integer, description: The smallest number of negative tests that ends a row.}
        marked:
          type: integer
          description: The number of people who will get a higher risk level or a longer duration than the rules specify.
        milder:
          type: integer
          description: The number of people who get a lower risk level or an earlier end if this edition is approved.
        renews:
          type: boolean
          description: The list has nothing new, but approval would make it the edition in force for at least one person.
    RelatedList:
      type: object
      additionalProperties: false
      required: [list, state, source]
      properties:
        list: {$ref: "#/components/schemas/FactID"}
        state: {type: string}
        source: {type: string}
        lapsed: {type: boolean}
        all_handed_over:
          type: boolean
          description: This edition is included because lists that it transferred are waiting or approved.
        refused: {type: boolean, description: The list was withdrawn because an approver of its own office refused it.}
        refused_by: {type: string, description: "Returned to the list's sender, its office and higher offices."}
        withdrawn_for: {type: string, description: The reason for the refusal. Returned to the same callers as refused_by.}
    Lists:
      type: object
      additionalProperties: false
      required: [lists]
      properties:
        next: {$ref: "#/components/schemas/FactID"}
        lists: {type: array, items: {$ref: "#/components/schemas/List"}}
    ListRows:
      type: object
      additionalProperties: false
      required: [rows]
      properties:
        next: {type: string, description: Send it as `after` to get the next page. Absent on the last page.}
        rows:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [person, state]
            properties:
              person: {$ref: "#/components/schemas/Person"}
              division: {type: string}
              state: {type: string, enum: [known, missing, waiting, late, in_force, not_begun, ended, released, withdrawn]}
              level: {$ref: "#/components/schemas/Level"}
              reason: {type: string}
              until: {type: string, format: date-time}
              restriction: {$ref: "#/components/schemas/FactID"}
              marks:
                type: array
                items: {type: string, enum: [graver, longer]}
                description: >-
                  How the row exceeds the rules for its reason: a higher risk level (`graver`) or a longer duration (`longer`).
              kind: {type: string}
              evidence: {type: string}
              source: {type: string}
              scope: {type: string}
              reference: {type: string}
              from: {type: string, format: date-time}
              last_contact: {type: string, format: date-time}
              negatives: {type: integer, description: The number of negative tests that end the restriction early.}
              hours_apart: {type: integer, description: The minimum hours between the negative tests.}
              negatives_after: {type: string, format: date-time, description: Only swabs taken after this time count.}
              pools_count: {type: boolean}
              colour_from:
                type: string
                description: The fields from here to `later` are present while the list awaits approval. See ProposedRow.
              colour_to: {type: string}
              level_from: {type: string}
              level_to: {type: string}
              doubtful: {type: boolean}
              lifts: {type: array, items: {type: object}}
              replaces_other: {type: boolean}
              stays:
                type: array
                items: {type: object}
                description: Restrictions from earlier editions that stay in force alongside the row.
              later:
                type: array
                items: {type: object}
                description: The person's rows in later editions, as they will be after approval.
              name: {type: string}
              number: {type: string, description: The masked document number.}
              phone: {type: string}
              contact_unreadable:
                type: boolean
                description: This process cannot decrypt the name, number or telephone. Ask another display, and tell operations.
    Lead:
      type: object
      additionalProperties: false
      required: [list, phone]
      properties:
        list: {$ref: "#/components/schemas/FactID"}
        phone: {type: string, maxLength: 64}
        name: {type: string, maxLength: 150}
        note: {type: string, maxLength: 300, description: Stored encrypted.}
        division:
          type: string
          description: The division that must identify the person. Defaults to the list's territory or office.
        urgency: {type: string, enum: [normal, urgent, immediate], description: "Makes the task due in 48, 24 or 12 hours."}
        reference:
          type: string
          description: The row's own reference, if it has a reference. The identified person is restricted under it.
        operator: {$ref: "#/components/schemas/Operator"}
    Delivery:
      type: object
      additionalProperties: false
      required: [supplier]
      properties:
        supplier: {type: string, description: "Up to 32 lower-case letters, digits and hyphens."}
        list: {type: string, description: Omit it if the supplier had nothing new.}
        as_of: {$ref: "#/components/schemas/Time"}
        operator: {$ref: "#/components/schemas/Operator"}
    SupplierName:
      type: object
      required: [zh]
      properties:
        zh: {type: string}
        en: {type: string}
    DiseaseDraft:
      type: object
      additionalProperties: false
      required: [disease]
      properties:
        disease: {type: object, description: "The file, as docs/features/diseases.md describes it."}
        operator: {$ref: "#/components/schemas/Operator"}
        approver: {$ref: "#/components/schemas/Operator"}
    Diseases:
      type: object
      additionalProperties: false
      required: [diseases, stale]
      properties:
        diseases: {type: array, items: {$ref: "#/components/schemas/Disease"}}
        stale: {type: boolean, description: Recent decisions from a carrier may be missing.}
    Disease:
      type: object
      additionalProperties: false
      required: [id, name, edition, published_at, outbreak, file]
      properties:
        id: {type: string}
        name: {$ref: "#/components/schemas/Text"}
        edition: {type: integer}
        published_at: {type: string, format: date-time}
        outbreak: {type: boolean, description: The disease has an active outbreak somewhere in the province.}
        contested: {type: boolean, description: The other carrier published a different version during a network partition.}
        ambiguous:
          type: array
          items: {type: string}
          description: Codes and words that another disease also uses since a network partition. They identify neither disease.
        file: {type: object}
    DiseaseTrial:
      type: object
      additionalProperties: false
      required: [disease, edition, changes, what_if]
      properties:
        disease: {type: string}
        edition: {type: integer}
        changes: {type: array, items: {type: object}, description: The same format as `changes` in ProposedRow.}
        what_if: {$ref: "#/components/schemas/DiseaseWhatIf"}
    DiseaseWhatIf:
      type: object
      additionalProperties: false
      required: [outbreak, turned]
      properties:
        outbreak:
          type: boolean
          description: The disease has an active outbreak. Without an outbreak, it affects nobody's colour.
        unknown: {type: boolean, description: Some people could not be evaluated.}
        turned:
          type: array
          items:
            type: object
            properties:
              from: {type: string}
              from_level: {type: string}
              to: {type: string}
              to_level: {type: string}
              people: {type: integer}
    OutbreakDecision:
      type: object
      additionalProperties: false
      required: [disease, reason]
      properties:
        disease: {type: string, example: measles}
        division: {$ref: "#/components/schemas/Division"}
        until: {$ref: "#/components/schemas/Time"}
        reason: {$ref: "#/components/schemas/Sentence"}
        operator: {$ref: "#/components/schemas/Operator"}
        approver: {$ref: "#/components/schemas/Operator"}
        source: {$ref: "#/components/schemas/Division"}
    Outbreaks:
      type: object
      additionalProperties: false
      required: [outbreaks, stale]
      properties:
        outbreaks: {type: array, items: {$ref: "#/components/schemas/Outbreak"}}
        stale: {type: boolean, description: Recent decisions from a carrier may be missing.}
    Outbreak:
      type: object
      additionalProperties: false
      required: [disease, name, division, state, decisions]
      properties:
        disease: {type: string}
        name: {$ref: "#/components/schemas/Text"}
        division: {type: string}
        place: {type: string, description: The name of the division.}
        state: {type: string, enum: [in_force, ended, lapsed]}
        from: {type: string, format: date-time, description: Absent for the initial COVID-19 outbreak.}
        until: {type: string, format: date-time, description: Absent while the initial COVID-19 outbreak lasts.}
        decisions:
          type: array
          items:
            type: object
            required: [act, at, source, reason]
            properties:
              act: {type: string, enum: [declared, renewed, ended]}
              at: {type: string}
              until: {type: string}
              source: {type: string}
              reason: {type: string}
    DiseaseResult:
      type: object
      additionalProperties: false
      required: [disease, tube, tube_pool, outcome, sampled_at]
      properties:
        disease: {type: string}
        test: {type: string, description: Absent until the swab has a result.}
        name: {type: string, description: "In a person's record: the name of the test, or else of the disease."}
        tube: {type: string}
        tube_pool: {type: string}
        outcome: {type: string}
        value: {type: string}
        sampled_at: {type: string, format: date-time}
        reported_at: {type: string, format: date-time}
    Who:
      type: object
      additionalProperties: false
      description: Send exactly one of `document` and `person`.
      properties:
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
    Residents:
      type: object
      additionalProperties: false
      required: [rows]
      properties:
        rows:
          type: array
          minItems: 1
          maxItems: 1000
          items:
            type: object
            additionalProperties: false
            description: A row without `action` needs `document` and `name`. Any other row needs `document` or `person`.
            properties:
              action:
                type: string
                enum: [remove, undo, restore]
                description: >-
                  `remove` withdraws the entries that the county of `division` has made for the person, unless the row names another township than the current entry. `undo` withdraws `entry`, so that the previous entry counts again. `restore` brings back `entry` after a withdrawal.
              person: {$ref: "#/components/schemas/Person"}
              deceased: {type: boolean, description: "With `remove`: the person has died, so their own applications in the county are withdrawn too."}
              entry: {type: string, description: "The id of an application that came from a register, for `undo` and `restore`."}
              document: {$ref: "#/components/schemas/Document"}
              name: {type: string, maxLength: 150}
              phone: {type: string, description: "Of over 32 bytes, the whole numbers that fit are kept."}
              division: {type: string, description: "The code of the home's county, township or village. The default is the caller's office."}
              township: {type: string, description: "The township's official or everyday name, if `division` is a county."}
              guardian:
                type: object
                additionalProperties: false
                properties:
                  document: {$ref: "#/components/schemas/Document"}
                  person: {$ref: "#/components/schemas/Person"}
    Application:
      type: object
      additionalProperties: false
      required: [document, name, division]
      properties:
        document: {$ref: "#/components/schemas/Document"}
        name: {type: string, minLength: 1, maxLength: 150}
        phone: {type: string, maxLength: 32}
        division: {$ref: "#/components/schemas/Division"}
        guardian: {$ref: "#/components/schemas/Who"}
        at: {$ref: "#/components/schemas/Time"}
    Citizen:
      type: object
      additionalProperties: false
      required: [person, name, document_kind, doubtful, division, applied_at, stale]
      properties:
        person: {$ref: "#/components/schemas/Person"}
        name: {type: string, description: "The first character of the name, followed by asterisks."}
        document_kind: {type: string}
        doubtful: {type: boolean}
        division: {type: string}
        guardian: {$ref: "#/components/schemas/Person"}
        applied_at: {type: string, format: date-time}
        stale: {type: boolean}
    Guardian:
      type: object
      additionalProperties: false
      description: Identify the child with exactly one of `document` and `person`.
      required: [guardian]
      properties:
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
        guardian: {$ref: "#/components/schemas/Who"}
        operator: {$ref: "#/components/schemas/Operator"}
        at: {$ref: "#/components/schemas/Time"}
    Declaration:
      type: object
      additionalProperties: false
      description: Send exactly one of `document` and `person`.
      properties:
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
        symptoms:
          type: array
          items: {type: string, enum: [fever, cough, fatigue, sore_throat, loss_of_taste, breathless, diarrhoea, other]}
        temperature: {type: number, description: "Degrees Celsius, from 30 to 45. Omit it if not measured."}
        contact: {type: boolean, description: The person had contact with somebody known to be infected.}
        declarant: {type: string, maxLength: 64, description: Who declares on the person's behalf. Stored as a pseudonym.}
        at: {$ref: "#/components/schemas/Time"}
    Pair:
      type: object
      additionalProperties: false
      description: Send exactly one of `document` and `person`, and the second document in `other`.
      required: [other, evidence]
      properties:
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
        other: {$ref: "#/components/schemas/Who"}
        evidence: {$ref: "#/components/schemas/Sentence"}
        operator: {$ref: "#/components/schemas/Operator"}
        approver: {$ref: "#/components/schemas/Operator"}
        source: {$ref: "#/components/schemas/Division"}
        at: {$ref: "#/components/schemas/Time"}
    Joins:
      type: object
      additionalProperties: false
      required: [person, persons, whole, joins]
      properties:
        person: {$ref: "#/components/schemas/Person"}
        persons:
          type: array
          description: The pseudonyms of all directly and indirectly linked documents.
          items: {$ref: "#/components/schemas/Person"}
        whole: {type: boolean, description: False if there are more than 8 documents. The code is then not green.}
        joins:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [id, other, parted]
            properties:
              id: {$ref: "#/components/schemas/FactID"}
              other: {$ref: "#/components/schemas/Person"}
              parted: {type: boolean}
              source: {type: string, description: The office that made the link. Absent for links from release 0.2.}
    Correction:
      type: object
      additionalProperties: false
      description: Send exactly one of `document` and `person`.
      required: [fact, reason]
      properties:
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
        fact: {$ref: "#/components/schemas/FactID"}
        operator: {$ref: "#/components/schemas/Operator"}
        reason: {$ref: "#/components/schemas/Sentence"}
        at: {$ref: "#/components/schemas/Time"}
    Record:
      type: object
      additionalProperties: false
      required: [person, code, documents, entries, whole]
      properties:
        person: {$ref: "#/components/schemas/Person"}
        code: {$ref: "#/components/schemas/Presence"}
        whole: {type: boolean, description: False if tests or doses are missing.}
        masked:
          type: boolean
          description: >-
            The caller rests on a sign-in code or a consent. Of the time before, the record has only the tests and doses of COVID-19, the appeals, and the restrictions in force.
        tasks:
          type: array
          items: {$ref: "#/components/schemas/TaskRow"}
          description: >-
            For an officer, the person's tasks in any county, including calls that are done. Tasks for help, arrivals and other diseases are listed only while they are open in the officer's territory.
        tasks_unknown: {type: boolean, description: The task of a positive may be missing.}
        acts:
          type: array
          items: {$ref: "#/components/schemas/TaskAct"}
          description: For an officer, all that was done about the person's tasks.
        proposals:
          type: array
          items: {$ref: "#/components/schemas/Proposal"}
          description: For an officer, the decisions in their territory that await approval, each with this person's rows.
        documents:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [person]
            properties:
              person: {$ref: "#/components/schemas/Person"}
              kind: {type: string}
              name: {type: string, description: Masked.}
              number: {type: string, description: Masked.}
              division: {type: string, description: Where the person lives.}
              joined:
                type: array
                items: {$ref: "#/components/schemas/Person"}
                description: The documents that are directly linked to this document.
              guardians:
                type: array
                description: >-
                  Guardians from POST /v1/guardians and from consents. To retract a guardian, send the id to POST /v1/corrections.
                items:
                  type: object
                  required: [id, guardian]
                  properties:
                    id: {$ref: "#/components/schemas/FactID"}
                    guardian: {$ref: "#/components/schemas/Person"}
        entries:
          type: array
          description: The entries, newest first. Each entry has the field that `kind` names.
          items:
            type: object
            additionalProperties: false
            required: [at, kind, person]
            properties:
              at: {type: string, format: date-time, description: "For a test, the time of the swab."}
              kind: {type: string, enum: [test, dose, declaration, restriction, appeal, result, measure]}
              result: {$ref: "#/components/schemas/DiseaseResult"}
              measure: {$ref: "#/components/schemas/ProposedRow"}
              person: {$ref: "#/components/schemas/Person"}
              test:
                type: object
                additionalProperties: false
                properties:
                  tube: {type: string}
                  tube_pool: {type: string}
                  province: {type: string, description: "The province that performed the test, if it is not this province."}
                  entered: {type: boolean, description: The test was entered from a report.}
                  outcome: {type: string, enum: [pending, negative, positive, inconclusive, invalid, conflict]}
                  reported_at: {$ref: "#/components/schemas/Moment"}
                  discharged: {type: boolean}
                  lapsed: {type: boolean, description: "The result is not negative, and no longer colours the code."}
              dose: {type: object, description: The same format as in GET /v1/vaccinations.}
              declaration:
                type: object
                properties:
                  id:
                    type: string
                    description: The id for POST /v1/corrections. Present if the declaration reports symptoms or contact.
                  symptoms: {type: boolean}
                  contact: {type: boolean}
              restriction: {type: object, description: The same format as in GET /v1/restrictions.}
              appeal: {$ref: "#/components/schemas/Appeal"}
    Periods:
      type: object
      description: The retention period of each class, in days. An omitted class is kept indefinitely.
      additionalProperties: false
      properties:
        tests: {type: integer, minimum: 30, maximum: 3660}
        declarations: {type: integer, minimum: 30, maximum: 3660}
        measures: {type: integer, minimum: 400, maximum: 3660}
        audit: {type: integer, minimum: 184, maximum: 3660}
    Retention:
      type: object
      required: [now, policies, classes, votes, paused, orders, erasures]
      properties:
        now: {$ref: "#/components/schemas/Time"}
        policies:
          type: array
          description: The latest policy. There are two if each carrier accepted a policy during a network partition.
          items:
            type: object
            properties:
              operator: {type: string}
              approver: {type: string}
              approved_at: {$ref: "#/components/schemas/Time"}
        classes:
          type: array
          items:
            type: object
            required: [class]
            properties:
              class: {type: string}
              days: {type: integer, description: The period in force. Absent if the class is kept indefinitely.}
              next_days: {type: integer, description: A shorter period that has not taken effect yet.}
              next_from: {$ref: "#/components/schemas/Time"}
              horizon:
                type: string
                format: date-time
                description: All carriers allow records older than this time to be deleted.
        votes:
          type: array
          items:
            type: object
            properties:
              carrier: {type: string}
              at: {$ref: "#/components/schemas/Time"}
              horizons: {type: object, additionalProperties: {$ref: "#/components/schemas/Time"}}
              preserved:
                type: integer
                description: The number of documents and periods that are preserved for orders, and for measures that count tests.
        paused:
          type: array
          items:
            type: object
            properties:
              cause: {type: string, description: "One of vote_missing, vote_old, clock_doubted, restored and unknown."}
              message: {type: string}
              fix: {type: string}
        orders: {type: integer, description: The number of active preservation orders.}
        erasures: {type: integer, description: The number of erased documents.}
    Preservations:
      type: object
      required: [orders]
      properties:
        orders:
          type: array
          items:
            type: object
            required: [order, case, ends, source, operator, approver]
            properties:
              order: {type: string}
              person: {$ref: "#/components/schemas/Person"}
              from: {$ref: "#/components/schemas/Time"}
              until: {$ref: "#/components/schemas/Time"}
              case: {type: string}
              ends: {$ref: "#/components/schemas/Time"}
              source: {type: string}
              operator: {type: string}
              approver: {type: string}
    ClosingOrder:
      type: object
      additionalProperties: false
      required: [id, at, operator, approver, reason, wait_seconds]
      properties:
        id: {type: string}
        at: {type: string, format: date-time, description: When the order was proposed.}
        operator: {type: string}
        approver: {type: string}
        reason: {type: string}
        wait_seconds: {type: integer}
        doses_to: {type: string, description: Who receives the vaccination records. Absent if the records are to be destroyed.}
        doses_key: {type: string}
        backups: {type: array, items: {type: string}}
    ClosingHosts:
      type: array
      items:
        type: object
        additionalProperties: false
        required: [name, key]
        properties:
          name: {type: string}
          processes: {type: array, items: {type: string}}
          key: {type: string, description: "The Ed25519 key that signs the host's receipts, in hex."}
    Measure:
      type: object
      additionalProperties: false
      required: [disease, cause, from, evidence]
      properties:
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
        disease: {type: string, example: measles}
        cause: {type: string, example: contact}
        evidence: {$ref: "#/components/schemas/Sentence"}
        from: {$ref: "#/components/schemas/Time"}
        operator: {$ref: "#/components/schemas/Operator"}
        approver: {$ref: "#/components/schemas/Operator"}
        source: {$ref: "#/components/schemas/Division"}
    MeasureLift:
      type: object
      additionalProperties: false
      required: [disease, evidence]
      properties:
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
        disease: {type: string, example: measles}
        cause: {type: string, example: contact}
        evidence: {$ref: "#/components/schemas/Sentence"}
        tube: {type: string}
        operator: {$ref: "#/components/schemas/Operator"}
        approver: {$ref: "#/components/schemas/Operator"}
        source: {$ref: "#/components/schemas/Division"}
    Measures:
      type: object
      additionalProperties: false
      required: [measures, as_of]
      properties:
        measures: {type: array, items: {$ref: "#/components/schemas/HeldMeasure"}}
        as_of: {type: string, format: date-time}
        next: {type: string}
    HeldMeasure:
      type: object
      additionalProperties: false
      required: [person, disease, cause, from, until, division]
      properties:
        person: {$ref: "#/components/schemas/Person"}
        name: {type: string, description: Masked.}
        number: {type: string, description: Masked.}
        disease: {type: string}
        cause: {type: string}
        level: {type: string, description: Absent if the person is exempt.}
        from: {type: string, format: date-time}
        until: {type: string, format: date-time}
        division: {type: string}
        tube: {type: string, description: The tube whose result caused the measure.}
    Restriction:
      type: object
      additionalProperties: false
      description: >-
        Send exactly one of `document` and `person`. A manual restriction needs an approver other than the operator. A restriction that names a rule and its version needs no approver if its level, reason and duration match the rule.
      required: [reason, evidence]
      properties:
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
        level:
          type: string
          enum: [yellow, orange, red, purple]
          description: Defaults to the level that the active rule set specifies for the reason.
        reason: {$ref: "#/components/schemas/Cause"}
        evidence: {$ref: "#/components/schemas/Sentence"}
        rule: {type: string, maxLength: 64}
        rule_version: {type: integer, minimum: 0}
        operator: {$ref: "#/components/schemas/Operator"}
        approver: {$ref: "#/components/schemas/Operator"}
        source: {$ref: "#/components/schemas/Division"}
        scope: {type: string, description: "`national`, `province` (the default) or a division code."}
        from: {$ref: "#/components/schemas/Time"}
        until:
          type: string
          format: date-time
          description: Defaults to the duration that the active rule set specifies for the reason.
        at: {$ref: "#/components/schemas/Time"}
        reference:
          type: string
          maxLength: 64
          description: >-
            The source's own reference number. A person has one restriction per source and reference. The latest row applies, and a release closes the reference permanently.
        ends_with:
          type: object
          additionalProperties: false
          description: Lets negative tests end the restriction early. A finding between the negative tests restarts the count.
          required: [negatives]
          properties:
            negatives: {type: integer, minimum: 1, maximum: 10}
            after: {type: string, format: date-time, description: Only swabs taken after this time count. Defaults to `from`.}
            hours_apart: {type: integer, minimum: 0, maximum: 336}
            pools: {type: boolean, description: Negative pooled tests also count.}
    Discharge:
      type: object
      additionalProperties: false
      description: Send exactly one of `document` and `person`.
      required: [evidence]
      properties:
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
        tube: {type: string, minLength: 4, maxLength: 64, description: Leave it out to record a recovery from all positive tests.}
        sampled_at:
          type: string
          format: date-time
          description: The time of the swab. Defaults to the latest positive swab in the tube.
        evidence: {$ref: "#/components/schemas/Sentence"}
        operator: {$ref: "#/components/schemas/Operator"}
        approver: {$ref: "#/components/schemas/Operator"}
        source: {$ref: "#/components/schemas/Division"}
        at: {$ref: "#/components/schemas/Time"}
    Restrictions:
      type: object
      additionalProperties: false
      required: [person, restrictions, stale]
      properties:
        person: {$ref: "#/components/schemas/Person"}
        stale:
          type: boolean
          description: No quorum confirmed that the data is current, so acknowledged writes may be missing.
        masked:
          type: boolean
          description: >-
            The caller rests on a sign-in code or a consent. Of earlier restrictions, it gets only those that have not ended, without their texts. It is set whether or not anything was left out.
        restrictions: {type: array, items: {$ref: "#/components/schemas/HeldRestriction"}}
    HeldRestriction:
      type: object
      additionalProperties: false
      required: [id, state, level, reason, evidence, operator, source, scope, from, until, at]
      properties:
        id: {$ref: "#/components/schemas/FactID"}
        state: {type: string, enum: [in_force, not_begun, ended, released]}
        level: {$ref: "#/components/schemas/Level"}
        reason: {type: string}
        evidence: {type: string}
        rule: {type: string}
        operator: {type: string}
        approver: {type: string}
        source: {type: string}
        scope: {type: string}
        from: {type: string, format: date-time}
        until: {type: string, format: date-time}
        at: {type: string, format: date-time}
        reference: {type: string}
        list: {$ref: "#/components/schemas/FactID"}
        released_at: {type: string, format: date-time}
        released_by: {$ref: "#/components/schemas/FactID"}
        replaced_at:
          type: string
          format: date-time
          description: When a newer restriction with the same reference replaced this restriction.
        joined:
          $ref: "#/components/schemas/Person"
          description: The linked document on which the restriction was imposed.
        shortened_to: {type: string, format: date-time, description: The earlier end that a later rule set gave the restriction.}
        last_contact:
          type: string
          format: date-time
          description: The last exposure, if the list states it. A date is represented by the midnight at its end.
        tests_unknown: {type: boolean, description: "Tests may have ended the restriction, but no middle store is reachable."}
        ends_with:
          type: object
          additionalProperties: false
          required: [negatives, after, hours_apart, pools]
          properties:
            negatives: {type: integer}
            after: {type: string, format: date-time}
            hours_apart: {type: integer}
            pools: {type: boolean}
    Match:
      type: object
      additionalProperties: false
      description: Selects the active restrictions that match all the given fields.
      properties:
        list: {$ref: "#/components/schemas/FactID"}
        source: {$ref: "#/components/schemas/Division"}
        reference: {type: string, maxLength: 64}
        reason: {$ref: "#/components/schemas/Cause"}
        level: {$ref: "#/components/schemas/Level"}
        division: {type: string, maxLength: 12, description: "Where the person lives, according to their application or a list."}
    Freeing:
      type: object
      additionalProperties: false
      description: >-
        Send exactly one of `document` and `person`. Without `restrictions`, all the source's restrictions are lifted, or only the restrictions that match `list` or `reference`.
      required: [reason, evidence]
      properties:
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
        restrictions: {type: array, maxItems: 64, items: {$ref: "#/components/schemas/FactID"}}
        list: {$ref: "#/components/schemas/FactID"}
        reference: {type: string, maxLength: 64}
        reason: {$ref: "#/components/schemas/Sentence"}
        evidence: {$ref: "#/components/schemas/Sentence"}
        operator: {$ref: "#/components/schemas/Operator"}
        approver: {$ref: "#/components/schemas/Operator"}
        source: {$ref: "#/components/schemas/Division"}
    Release:
      type: object
      additionalProperties: false
      description: Send exactly one of `document` and `person`.
      required: [restrictions, reason, evidence]
      properties:
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
        restrictions: {type: array, minItems: 1, maxItems: 64, items: {$ref: "#/components/schemas/FactID"}}
        reason: {$ref: "#/components/schemas/Sentence"}
        evidence: {$ref: "#/components/schemas/Sentence"}
        rule: {type: string, maxLength: 64}
        rule_version: {type: integer, minimum: 0}
        operator: {$ref: "#/components/schemas/Operator"}
        approver: {$ref: "#/components/schemas/Operator"}
        source: {$ref: "#/components/schemas/Division"}
        at: {$ref: "#/components/schemas/Time"}
    Round:
      type: object
      required: [round, title, divisions, opens, closes, state, source]
      properties:
        round: {type: string}
        title: {type: string}
        divisions: {type: array, items: {$ref: "#/components/schemas/Division"}}
        opens: {type: string, format: date-time}
        closes: {type: string, format: date-time}
        state: {type: string, enum: [announced, open, uploading, closed, past, ended]}
        source: {$ref: "#/components/schemas/Division"}
        operator: {type: string}
        approver: {type: string}
        ended_for: {type: string}
    Turnout:
      type: object
      required: [round, counts, people, as_of]
      properties:
        round: {$ref: "#/components/schemas/Round"}
        counts:
          type: object
          description: >-
            The number of people by township, and then by status: tested, tested_late, excused, isolated, vaccinated, unknown, unplaced, moved_in, elsewhere, listed, due. Only people whose home is known from an application, a household register or a list are counted.
          additionalProperties: {type: object, additionalProperties: {type: integer}}
        people:
          type: array
          description: The people who are due for a test, with masked names and numbers.
          items:
            type: object
            required: [person, division]
            properties:
              person: {$ref: "#/components/schemas/Person"}
              name: {type: string}
              number: {type: string}
              division: {$ref: "#/components/schemas/Division"}
        as_of: {$ref: "#/components/schemas/Moment"}
        next: {type: string}
        list: {type: object, description: "Only from the `missed` route: the body for POST /v1/lists."}
        row:
          type: object
          description: >-
            Only from the `missed` route: the fields for each row of POST /v1/lists/rows/batch, other than `list` and `person`.
        cleared:
          type: array
          items: {type: object}
          description: >-
            Only from the `missed` route: the list and person of each row that is not yet in force and whose person is no longer due.
        unread:
          type: array
          items: {type: object}
          description: Like `cleared`, for people whose records cannot be read now. They stay on the list, and block its approval.
    Excuse:
      type: object
      additionalProperties: false
      required: [reason]
      properties:
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
        reason: {$ref: "#/components/schemas/Sentence"}
        operator: {$ref: "#/components/schemas/Operator"}
        approver: {$ref: "#/components/schemas/Operator"}
        source: {$ref: "#/components/schemas/Division"}
    RuleSet:
      type: object
      description: The rules that determine colours. Unknown fields are rejected.
      additionalProperties: false
      required: [name, version, effective_from, validity, unproven, pool_positive, positive, conflict, inconclusive, symptoms, contact, data, restrictions, display]
      properties:
        name: {type: string, pattern: "^[a-z0-9-]{1,32}$"}
        version: {type: integer, minimum: 0, description: Version 0 is the built-in rule set.}
        effective_from: {type: string, format: date-time}
        validity:
          type: object
          additionalProperties: false
          required: [hours, counted_from]
          properties:
            hours: {type: integer, minimum: 1}
            counted_from: {type: string, enum: [sampled, received, reported]}
        unproven: {$ref: "#/components/schemas/Level"}
        pool_positive: {$ref: "#/components/schemas/Lasting"}
        positive: {$ref: "#/components/schemas/Lasting"}
        conflict: {$ref: "#/components/schemas/Lasting"}
        inconclusive: {$ref: "#/components/schemas/Lasting"}
        symptoms: {$ref: "#/components/schemas/Lasting"}
        contact: {$ref: "#/components/schemas/Lasting"}
        data:
          type: object
          additionalProperties: false
          required: [fresh_seconds, trusted_seconds, blind_level, blind_colour, blind_word, stale_mark]
          properties:
            fresh_seconds:
              type: integer
              minimum: 1
              description: If any carrier's data is older than this, the code is marked as stale.
            trusted_seconds:
              type: integer
              minimum: 1
              description: If every carrier's data is older than this, the code is never green.
            blind_level: {$ref: "#/components/schemas/Level"}
            blind_colour: {$ref: "#/components/schemas/Colour"}
            blind_word: {$ref: "#/components/schemas/Text"}
            stale_mark: {$ref: "#/components/schemas/Text"}
        restrictions:
          type: object
          description: The default level and duration for each reason.
          additionalProperties: {$ref: "#/components/schemas/Lasting"}
        display:
          type: object
          description: What is displayed for each risk level.
          additionalProperties:
            type: object
            additionalProperties: false
            required: [colour, word]
            properties:
              colour: {$ref: "#/components/schemas/Colour"}
              word: {$ref: "#/components/schemas/Text"}
              managed: {type: boolean}
        words:
          type: object
          description: Texts that replace the built-in text of a reason.
          additionalProperties: {$ref: "#/components/schemas/Text"}
        measures:
          type: object
          description: What a person must do, by reason.
          additionalProperties:
            type: object
            additionalProperties: false
            required: [order]
            properties:
              order: {$ref: "#/components/schemas/Text"}
              test_days:
                type: array
                description: >-
                  The days on which a test is due. The restriction begins on day 1. A swab counts until the next test day begins.
                maxItems: 32
                items: {type: integer, minimum: 1, maximum: 366}
              hours_apart: {type: integer, minimum: 0, maximum: 336, description: The minimum hours between two swabs that count.}
        shorten:
          type: object
          description: >-
            By reason, the maximum hours for restrictions imposed before this rule set began. 0 ends them immediately. No restriction is extended.
          additionalProperties: {type: integer, minimum: 0}
        takes_back:
          type: string
          example: guizhou@3
          description: The rule set that this rule set reverts. Restrictions that it shortened regain their original length.
        trips:
          type: object
          description: Settings of the trip card, and instructions for arriving travellers in `zh` and `en`.
          properties:
            card_days: {type: integer, minimum: 1, maximum: 14}
            no_stars: {type: boolean}
            from_high: {type: object}
            from_medium: {type: object}
            from_elsewhere: {type: object}
        validity_in_tokens: {type: boolean, description: "Whether QR tokens state a test's remaining validity. If absent, they do so for tests older than 124 hours."}
        grace: {$ref: "#/components/schemas/Grace"}
        area_refresh:
          type: object
          description: Refresh intervals for the phones of people who live near a risk area.
          properties:
            township_seconds: {type: integer, minimum: 5, maximum: 30}
            county_seconds: {type: integer, minimum: 5, maximum: 30}
        offices:
          type: object
          description: >-
            The office responsible for restrictions, by division. A division without an office uses the office of the enclosing division.
          additionalProperties:
            type: object
            additionalProperties: false
            required: [name, telephone]
            properties:
              name: {$ref: "#/components/schemas/Text"}
              telephone: {type: string, pattern: "^[+0-9 -]{3,32}$"}
    Lasting:
      type: object
      additionalProperties: false
      required: [level, hours]
      properties:
        level: {$ref: "#/components/schemas/Level"}
        hours: {type: integer, minimum: 1}
    RuleSets:
      type: object
      additionalProperties: false
      required: [rule_sets, stale]
      properties:
        stale: {type: boolean}
        rule_sets:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [ref, effective_from, state, active, contested, rule_set]
            properties:
              id: {$ref: "#/components/schemas/FactID"}
              ref: {type: string}
              effective_from: {type: string, format: date-time}
              state:
                type: string
                enum: [in_force, scheduled, past, taken_back, unknown]
                description: "`unknown` means that the rule set is from a newer release, and never applies on this node."
              active: {type: boolean}
              contested:
                type: boolean
                description: >-
                  The other carrier published a different rule set with the same version. The first rule set listed applies.
              operator: {type: string}
              approver: {type: string}
              source: {type: string}
              published_at: {type: string, format: date-time}
              revives:
                type: string
                example: guizhou@1
                description: >-
                  This active or scheduled rule set contains a change from the named rule set, which the other carrier reverted during a network partition.
              without:
                type: string
                example: guizhou@1
                description: >-
                  A rule set that the other carrier reverted during a network partition. This rule set was published with those changes, but is applied and shown without them.
              with:
                type: string
                example: guizhou@2
                description: >-
                  A rule set that the other carrier published during a network partition, and whose changes this rule set keeps.
              changes:
                type: array
                items: {type: object}
                description: Present with changes=true, in the same format as in ProposedRow.
              rule_set: {$ref: "#/components/schemas/RuleSet"}
    SessionToken:
      type: object
      required: [owner, person, pass]
      properties:
        owner: {$ref: "#/components/schemas/Person"}
        person: {$ref: "#/components/schemas/Person"}
        pass: {type: string}
        holder: {type: string, description: The same as in the response of /v1/persons/resolve.}
    Task: {type: string, maxLength: 64, description: A task id from GET /v1/tasks.}
    TubesToCheck:
      type: integer
      description: >-
        This display is catching up, and has about this many positive tubes of the province left to check. Their tasks may be missing or outdated, so `positives_unknown` is set too.
    Ledger:
      type: object
      additionalProperties: false
      required: [division, tubes, overdue, states]
      properties:
        division: {type: string}
        tubes: {type: integer, description: The sum of all states.}
        overdue: {type: integer}
        states: {type: array, items: {$ref: "#/components/schemas/LedgerLine"}}
        positives_unknown: {type: boolean, description: The counts may be incomplete or outdated.}
        tubes_to_check: {$ref: "#/components/schemas/TubesToCheck"}
    LedgerLine:
      type: object
      additionalProperties: false
      required: [state, tubes, overdue]
      properties:
        state:
          type: string
          enum: [stray, awaiting_call, returned, awaiting_swab, awaiting_retest, called, settled, voided]
          description: |
            - `stray`: an office must find out whose result it is.
            - `awaiting_call`: somebody in the tube has yet to be called.
            - `returned`: an officer has returned its task.
            - `awaiting_swab`: it matches no swab, and was reported less than 15 minutes ago.
            - `awaiting_retest`: a pool's members were called, or the result is inconclusive.
            - `called`: the positive person was called.
            - `settled`: it needs no task, for example after retests or a discharge.
            - `voided`: the result was withdrawn or corrected, or the sample was invalid.
        tubes: {type: integer}
        overdue: {type: integer, description: Tubes that have been `stray` or `awaiting_call` for over two hours.}
        oldest:
          type: object
          additionalProperties: false
          required: [tube, division, since]
          properties:
            tube: {type: string}
            division: {type: string}
            since:
              type: string
              format: date-time
              description: When the task began, for `stray` and `awaiting_call`. Otherwise the time of the report.
    Acted:
      type: object
      additionalProperties: false
      required: [task, act]
      properties:
        task: {$ref: "#/components/schemas/Task"}
        act: {type: string, enum: [claimed, handed_on, returned, noted, done, reopened], description: "`reopened` takes back `done`."}
        reason:
          type: string
          enum: [not_in_province, never_there, will_not_say, no_answer, number_dead, too_little_said, other]
          description: Why a lead is returned. With `noted`, why a call failed.
        division: {type: string, description: "With `handed_on`, the division that receives the task."}
        note: {type: string, maxLength: 300, description: "Stored encrypted. The office reads it in the person's record, with its numbers masked."}
        operator: {$ref: "#/components/schemas/Operator"}
    TaskAct:
      type: object
      additionalProperties: false
      required: [at, task, act, operator]
      properties:
        at: {type: string, format: date-time}
        task: {$ref: "#/components/schemas/Task"}
        act: {type: string, description: "An `act` of POST /v1/tasks/batch, or `taken_over`."}
        reason: {type: string}
        operator: {type: string}
        division: {type: string, description: The division that had the task afterwards.}
        note: {type: string, description: "Only for the officers of `division`, with telephones and ID numbers masked."}
    Tasks:
      type: object
      additionalProperties: false
      required: [tasks, open, overdue, returned]
      properties:
        open: {type: integer, description: "The total number of open tasks, as of a few seconds ago."}
        overdue: {type: integer, description: The number of open items that are overdue.}
        returned: {type: integer}
        next: {type: string, description: Send it as `after` to get the next page. Absent on the last page.}
        positives_unknown: {type: boolean, description: "Positive tubes cannot be read now, so their tasks may be missing."}
        tubes_to_check: {$ref: "#/components/schemas/TubesToCheck"}
        follow_ups_unknown:
          type: boolean
          description: This display node has not finished its first scan since it started, so follow-up tasks are missing.
        tasks: {type: array, items: {$ref: "#/components/schemas/TaskRow"}}
    TaskKind:
      type: string
      enum: [lead, positive, pool, nonresident, household, stray, handover, spared, softened, test, ending, conflict, outside, help, arrival, disease]
      description: |
        The kind of task.

        - `lead`: identify the person behind a telephone number.
        - `positive`: a person's single tube is positive.
        - `pool`: a person in a positive pool needs a single test.
        - `nonresident`: somebody whom another county calls has had a positive swab here.
        - `household`: somebody in this county's register is positive, and the county of the swab calls them.
        - `stray`: it is unclear whom a tube's positive result belongs to.
        - `handover`: another county has restricted or transferred a local resident.
        - `disease`: a result for a disease other than COVID-19 affects a colour, or requires a lab test.
        - `outside`: another province's measure or positive result affects a colour here.
        - `spared`: a release left a new event under the same reference in force.
        - `softened`: a restriction replaced a higher-risk restriction that its author had not seen, or a case has the terms of their contact.
        - `test`: a person who can be released by tests has missed a test.
        - `ending`: a person's restriction ends within a day.
        - `conflict`: a proposal was approved at one carrier and withdrawn at the other, or a change missed a list.
        - `help`: a person has asked for help.
        - `arrival`: a traveller has declared an arrival.
    TaskRow:
      type: object
      additionalProperties: false
      required: [task, kind, state, division, due]
      properties:
        task: {$ref: "#/components/schemas/Task"}
        kind: {$ref: "#/components/schemas/TaskKind"}
        proposal:
          type: string
          description: For a conflict, the proposal. GET /v1/approvals?proposal= returns it, unless the task has `why`.
        why:
          type: string
          enum: [rows_late, rows_kept, sender_withdrew, not_taken, leads_kept, terms_kept, twin_withdrawn, milder_unseen]
          description: The cause of a conflict about a list.
        person: {$ref: "#/components/schemas/Person"}
        state: {type: string, enum: [open, claimed, returned]}
        division: {type: string}
        due: {type: string, format: date-time}
        overdue: {type: boolean}
        done: {type: boolean, description: "Only in a person's record: nothing is due now."}
        done_at: {type: string, format: date-time, description: Absent if a call about an earlier positive has closed the task.}
        tests_unknown: {type: boolean, description: "Tests may have released the person, but no middle store is reachable."}
        operator: {type: string, description: The officer in charge.}
        also_claimed_by:
          type: string
          description: Another officer who claimed the task, at the other carrier. The later claim is in charge.
        urgent: {type: boolean, description: The task is an urgent request for help.}
        claimable: {type: boolean, description: "The caller can claim the task, although another officer is in charge."}
        returned: {type: string, description: Why the task was returned.}
        list: {$ref: "#/components/schemas/FactID"}
        source: {type: string}
        reference: {type: string}
        reason: {$ref: "#/components/schemas/Cause"}
        tube: {type: string}
        sampled_at: {type: string, format: date-time}
        need: {type: string, enum: [medicine, food, care], description: "For a `help` task, what the person needs."}
        disease: {type: string}
        cause: {type: string, enum: [positive, retest, suspicion], description: The cause of a `disease` task.}
        no_swab:
          type: boolean
          description: "For a `stray` task: the result matches no swab, and `sampled_at` is the time of its test."
        swab_too_old: {type: boolean, description: "For a `stray` task: the swab was too old to colour a code when it was tested."}
        lab: {type: string, description: The lab that reported a result without a swab.}
        results_conflict:
          type: boolean
          description: "For a `positive` or `pool` task: the tube has conflicting results rather than a positive result."
        from:
          type: array
          items: {type: string}
          description: For an `arrival` task, where the person came from. `day` and `risk` also describe the arrival.
        day: {type: string}
        risk: {type: string}
        retested:
          type: boolean
          description: >-
            A person from the pool has since given a single swab that is not inconclusive or invalid, and has not waited a day for its result.
        pool:
          type: object
          description: Counts of the people in the tube, across all counties.
          properties:
            people: {type: integer}
            called: {type: integer}
            retested: {type: integer}
        name: {type: string}
        phone: {type: string}
    LayoutSurvey:
      description: >-
        How a file that was sent in a form would be parsed. After the sender confirms it, save `profile` and send it with later files.
      type: object
      required: [questions, roles, profile, open]
      properties:
        open: {type: boolean, description: The sender still has questions to confirm.}
        recognised: {type: boolean, description: "The table has the essential columns of the swabs, results or doses that were asked for."}
        mismatch:
          type: object
          description: The file nearly matches a profile, and no rows are returned until the request has `answers`.
          required: [profile]
          properties:
            profile: {type: string}
            added: {type: array, items: {type: string}}
            missing: {type: array, items: {type: string}}
        refusal: {type: string, description: Why the file cannot be read with these answers.}
        profile:
          type: object
          additionalProperties: true
          required: [name, kind]
          properties:
            name: {type: string}
            kind: {type: string}
        roles: {$ref: "#/components/schemas/LayoutChoices"}
        questions:
          type: array
          items:
            type: object
            required: [id, topic, subject, answer]
            properties:
              id: {type: string}
              topic: {type: string, enum: [column, value, word, field, text, other, unit, day, names, numbers, missing]}
              subject: {type: string}
              samples: {type: array, items: {type: string}}
              rows: {type: integer}
              answer: {type: string, description: The given or proposed answer. Empty if there is neither.}
              choices: {$ref: "#/components/schemas/LayoutChoices"}
              confirmed: {type: boolean}
              rival: {type: string, description: The field that this column and another both mean. Give one of them that role.}
              needs_column:
                type: boolean
                description: The field must come from a column, and cannot have one value for all rows.
    LayoutChoices:
      type: array
      items:
        type: object
        required: [value, label]
        properties:
          value: {type: string}
          label: {type: string}
    VaccineFile:
      type: object
      required: [header, notes, rows]
      properties:
        header: {type: array, items: {type: string}}
        notes: {type: array, items: {type: string}}
        note_details:
          type: array
          items:
            type: object
            properties:
              code: {type: string}
              values: {type: array, items: {type: string}}
        survey: {$ref: "#/components/schemas/LayoutSurvey"}
        rows:
          type: array
          items:
            type: object
            required: [line, cells]
            properties:
              line: {type: integer}
              sheet: {type: string}
              cells: {type: array, items: {type: string}}
              warning:
                type: object
                description: Why the sender should look at a row that can be sent.
                properties:
                  code: {type: string}
                  message: {type: string}
                  fix: {type: string}
                  subject: {type: string}
              row: {type: object, additionalProperties: true, description: Absent if the row is rejected or omitted.}
              code: {type: string}
              message: {type: string}
              fix: {type: string}
              field: {type: string}
              subject: {type: string}
              omitted: {type: boolean}
    Vaccinations:
      type: object
      additionalProperties: false
      required: [person, count, last_day, conflict, doses, data]
      properties:
        person: {$ref: "#/components/schemas/Person"}
        count: {type: integer}
        last_day: {type: string, nullable: true}
        conflict: {type: boolean}
        doses:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [dose, day, product, batch, site, conflict]
            properties:
              dose: {type: integer}
              day: {type: string}
              product: {type: string}
              batch: {type: string}
              site: {type: string}
              conflict: {type: boolean}
        data:
          type: object
          additionalProperties: false
          required: [as_of, carriers, source, stale]
          properties:
            as_of: {$ref: "#/components/schemas/Moment"}
            carriers: {$ref: "#/components/schemas/Carriers"}
            source: {$ref: "#/components/schemas/Source"}
            stale: {type: boolean}
    CourseStatus: {type: string, enum: [complete, not_yet, due, overdue, aged_out, immune, contraindicated, unknown]}
    ImmunisationRemarks:
      type: array
      items:
        type: string
        enum: [no_record, no_birth_date, birth_date_differs, doubtful_number, stale, cut, adult, clinic_decides]
    VehicleApplication:
      type: object
      additionalProperties: false
      required: [plate, origin, destination, from, until]
      properties:
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
        mate: {$ref: "#/components/schemas/VehicleMate"}
        second_mate: {$ref: "#/components/schemas/VehicleMate"}
        plate: {type: string}
        origin: {$ref: "#/components/schemas/Division"}
        destination: {$ref: "#/components/schemas/Division"}
        from: {type: string, description: "The first day, such as 2022-04-20."}
        until: {type: string, description: The last day.}
        via: {type: string, maxLength: 100}
        cargo: {type: string, maxLength: 100}
        operator: {$ref: "#/components/schemas/Operator"}
        source: {$ref: "#/components/schemas/Division"}
    VehicleMate:
      type: object
      additionalProperties: false
      required: [number]
      properties:
        kind: {type: string, description: The same values as in Document. Defaults to resident.}
        number: {type: string}
        country: {type: string}
    VehicleApplications:
      type: object
      additionalProperties: false
      required: [rows]
      properties:
        rows: {type: array, items: {$ref: "#/components/schemas/VehicleApplication"}}
    VehicleMember:
      type: object
      additionalProperties: false
      properties:
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
        operator: {$ref: "#/components/schemas/Operator"}
        source: {$ref: "#/components/schemas/Division"}
    VehicleApproval:
      type: object
      additionalProperties: false
      properties:
        operator: {$ref: "#/components/schemas/Operator"}
        source: {$ref: "#/components/schemas/Division"}
    VehicleRevocation:
      type: object
      additionalProperties: false
      required: [reason]
      properties:
        reason: {type: string, description: The crew can read the reason.}
        operator: {$ref: "#/components/schemas/Operator"}
        source: {$ref: "#/components/schemas/Division"}
    VehiclePasses:
      type: object
      additionalProperties: false
      required: [passes]
      properties:
        passes: {type: array, items: {$ref: "#/components/schemas/VehiclePass"}}
        masked:
          type: boolean
          description: >-
            The caller rests on a sign-in code or a consent. Passes that ended earlier are left out. It is set whether or not anything was left out.
        next: {type: string}
    VehiclePass:
      type: object
      additionalProperties: false
      required: [pass, state, crew]
      properties:
        pass: {type: string}
        plate: {type: string}
        origin: {$ref: "#/components/schemas/Division"}
        destination: {$ref: "#/components/schemas/Division"}
        from: {type: string, description: "The first day, such as 2022-04-20."}
        until: {type: string, description: The last day.}
        via: {type: string, maxLength: 100}
        cargo: {type: string, maxLength: 100}
        office: {$ref: "#/components/schemas/Division"}
        state: {type: string, enum: [awaits_crew, awaits_office, approved, revoked, withdrawn, expired]}
        reason: {type: string}
        crew: {type: array, items: {$ref: "#/components/schemas/VehicleCrew"}}
        token: {type: string, description: The QR token on the printed pass. Present while the pass is known to be approved.}
    VehicleCrew:
      type: object
      additionalProperties: false
      properties:
        number: {type: string, description: Masked.}
        own: {type: boolean}
        agreed: {type: boolean}
        entered_by: {type: string}
    VehicleQuestion:
      type: object
      additionalProperties: false
      required: [token]
      properties:
        token: {type: string}
        place: {$ref: "#/components/schemas/Division"}
        negative_within_h: {type: integer, minimum: 0, maximum: 65535}
        valid_test: {type: boolean, description: Require a negative test that is valid under the rule set.}
    VehicleVerdict:
      type: object
      additionalProperties: false
      required: [instruction]
      properties:
        instruction: {type: string, enum: [pass, ask, stop]}
        reason:
          type: string
          enum: [crew_code, crew_test, unknown, revoked, withdrawn, expired, not_yet_valid, malformed, unknown_key, bad_signature]
        sheet: {$ref: "#/components/schemas/VehicleSheet"}
    VehicleSheet:
      type: object
      additionalProperties: false
      properties:
        plate: {type: string}
        origin: {$ref: "#/components/schemas/Division"}
        destination: {$ref: "#/components/schemas/Division"}
        from: {type: string, description: "The first day, such as 2022-04-20."}
        until: {type: string, description: The last day.}
        crew: {type: string, description: The last characters of the crew's document numbers.}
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
    DiseaseDraft:
      value:
        disease:
          id: measles
          name: {zh: 麻疹, en: Measles}
          tests:
            - id: igm
              name: {zh: 麻疹IgM抗体, en: measles IgM}
              codes: ["35276-5", "21503-8"]
              strain: any
              positive: infection
              negative_proves: false
              words: [麻疹IgM]
          measures:
            positive: {level: red, hours: 120}
            retest: {level: orange, hours: 120}
            case: {name: {zh: 病例, en: case}, level: red, hours: 120}
            contact: {name: {zh: 密切接触者, en: close contact}, level: orange, hours: 528}
    Turnout:
      value:
        round:
          round: f_k5wq2mzt7hxc4bnr3dvj6yplae
          title: 全区核酸检测
          divisions: ["520103"]
          opens: "2022-09-05T00:30:00Z"
          closes: "2022-09-05T08:00:00Z"
          state: closed
          source: "520103"
        counts: {"520103001": {tested: 374, due: 1}}
        people: [{person: p_gd3e4bqq4nuofwmx44hom5lbrm, name: 张*, division: "520103001"}]
        as_of: "2022-09-05T08:00:00Z"
    RuleSetDraft:
      value:
        rule_set:
          name: guizhou
          version: 1
          effective_from: "2022-09-05T08:00:00Z"
          validity: {hours: 48, counted_from: sampled}
          unproven: green
          pool_positive: {level: orange, hours: 336}
          positive: {level: red, hours: 336}
          conflict: {level: orange, hours: 336}
          inconclusive: {level: yellow, hours: 72}
          symptoms: {level: yellow, hours: 72}
          contact: {level: yellow, hours: 168}
          data:
            fresh_seconds: 900
            trusted_seconds: 86400
            blind_level: yellow
            blind_colour: yellow
            blind_word: {zh: 数据暂缺, en: Data missing}
            stale_mark: {zh: "（数据非最新）", en: " (not the newest data)"}
          restrictions:
            confirmed: {level: purple, hours: 672}
            asymptomatic: {level: purple, hours: 672}
            initial_positive: {level: red, hours: 72}
            close_contact: {level: red, hours: 504}
            secondary_contact: {level: red, hours: 168}
            entrant: {level: red, hours: 504}
            spacetime: {level: yellow, hours: 336}
            sealed_zone: {level: red, hours: 336}
            control_zone: {level: orange, hours: 336}
            risk_area: {level: orange, hours: 336}
            symptomatic: {level: yellow, hours: 72}
            recovered: {level: orange, hours: 336}
            missed_test: {level: yellow, hours: 120}
          display:
            green: {colour: green, word: {zh: 绿码, en: Green}}
            yellow: {colour: green, managed: true, word: {zh: 绿码（纳入管理）, en: "Green, under management"}}
            orange: {colour: orange, word: {zh: 橙码, en: Orange}}
            red: {colour: red, word: {zh: 红码, en: Red}}
            purple: {colour: red, word: {zh: 红码, en: Red}}
          words: {}
