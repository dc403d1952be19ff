# Code generated from openapi/*.yaml by `make api`. DO NOT EDIT.
openapi: 3.0.3
info:
  title: Qianma nucleic testing
  version: "1"
  description: |
    Testing sites, tubes, swab registrations, boxes, receptions, results, corrections and worklists.
    Any node accepts any request.

    **Writes** accept the header `Idempotency-Key`. The same key with the same request returns the original
    response. The same key with a different request is rejected with `key_reused`. Use a new version 7 UUID
    for each request, because time-ordered keys are the cheapest to store. After `unknown_outcome` or a lost
    response, retry the same request with the same key.

    A write waits up to `wait` for the other carrier to store it, unless that carrier is silent.
    With `ack=replicated` it waits even then, and with `ack=committed` never.
    The receipt reports the level reached.

    **Errors** have a stable `code`, a plain `message` and a `fix`.
servers:
  - url: /
security:
  - accessToken: []
tags:
  - {name: access, description: "Grants, access tokens and the audit log."}
  - {name: operations, description: "Status, metrics and health checks."}
  - {name: approvals, description: Changes that need a second person.}
  - {name: results, description: Lab results.}
  - {name: sites, description: Testing sites and bookings.}
  - {name: tubes, description: "Tubes, swab registrations and boxes."}
paths:
  /openapi.yaml:
    get:
      operationId: showContract
      tags: [operations]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: This OpenAPI document
      responses:
        "200":
          description: This OpenAPI document.
          content:
            application/yaml: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/approvals:
    get:
      operationId: listProposals
      tags: [approvals]
      x-roles: [booth, lab, officer, approver, operator]
      summary: List pending or contested tube changes in the caller's territory or by the caller, oldest first
      description: A page may have fewer entries than `limit`, and more may follow.
      parameters:
        - {name: for_me, in: query, description: Return only the proposals that the caller can approve., schema: {type: boolean}}
        - {name: counts, in: query, schema: {type: boolean}, description: "Omit `facts`, so that no personal data is read."}
        - name: mine
          in: query
          description: Return the caller's own proposals of the last 30 days, in any state, newest first.
          schema: {type: boolean}
        - {name: proposal, in: query, description: Return only this proposal., schema: {type: string}}
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          description: One page.
          content:
            application/json:
              schema:
                type: object
                required: [proposals]
                additionalProperties: false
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
                    facts: [{kind: voided_swab, tube: T2209050001, person: p_gd3e4bqq4nuofwmx44hom5lbrm, changes: []}]
                    totals: [{kind: voided_swab, count: 1}]
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: decide
      tags: [approvals]
      x-roles: [booth, lab, officer, approver, operator]
      x-scope: division
      summary: Approve, refuse or withdraw a proposed change to a tube
      description: >-
        The proposer can withdraw the proposal. Other decisions need an approver whose territory covers every swab concerned. Approval fails if the approver handled the tube (`own_proposal`), if the proposal is no longer pending (`proposal_ended`), or if its effect would differ from its preview (`proposal_outdated`). A withdrawal or refusal fails with `conflict` if the other carrier has accepted an approval.
      parameters:
        - $ref: "#/components/parameters/Key"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [proposal]
              additionalProperties: false
              properties:
                proposal: {type: string}
                withdraw: {type: boolean}
                refuse: {type: boolean}
                reason:
                  type: string
                  maxLength: 500
                  description: Required with `refuse`. The proposer can read it. Do not include names.
            example: {proposal: q_w7hc2nxk5rtb3mzd6vqj4yfpla}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/approvals/{proposal}:
    get:
      operationId: showProposal
      tags: [approvals]
      x-roles: [booth, lab, officer, approver, operator]
      x-scope: division
      summary: Get a proposed change to a tube, in any state
      parameters:
        - {name: proposal, in: path, required: true, schema: {type: string}}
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
                facts: [{kind: voided_swab, tube: T2209050001, person: p_gd3e4bqq4nuofwmx44hom5lbrm, changes: []}]
                totals: [{kind: voided_swab, count: 1}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/results:
    post:
      operationId: report
      tags: [results]
      x-roles: [lab]
      x-scope: lab
      summary: Report the result of a tube
      parameters:
        - $ref: "#/components/parameters/Key"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Result"}
            example:
              tube: T2209050001
              lab: lab-01
              outcome: negative
              tested_at: "2022-09-05T06:00:00Z"
              reported_at: "2022-09-05T06:00:00Z"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/results/batch:
    parameters: [{$ref: "#/components/parameters/OwnSite"}]
    post:
      operationId: reportBatch
      tags: [results]
      x-roles: [lab]
      x-scope: lab
      summary: Report up to 1000 results, validating each row separately
      parameters:
        - $ref: "#/components/parameters/Key"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              additionalProperties: false
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Result"}}
            example:
              rows:
                - tube: T2209050001
                  lab: lab-01
                  outcome: negative
                  tested_at: "2022-09-05T06:00:00Z"
                  reported_at: "2022-09-05T06:00:00Z"
          application/x-ndjson: {schema: {type: string, description: One Result per line.}}
          application/x-qianma-facts:
            schema:
              type: string
              format: binary
              description: Facts as defined in nucleic.proto, each prefixed with its length as a uvarint.
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/results/check:
    parameters: [{$ref: "#/components/parameters/OwnSite"}]
    post:
      operationId: checkResults
      tags: [results]
      x-roles: [lab]
      x-scope: lab
      summary: Validate results without storing them
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              additionalProperties: false
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Result"}}
            example:
              rows:
                - tube: T2209050001
                  lab: lab-01
                  outcome: negative
                  tested_at: "2022-09-05T06:00:00Z"
                  reported_at: "2022-09-05T06:00:00Z"
          application/x-ndjson: {schema: {type: string, description: One Result per line.}}
          application/x-qianma-facts:
            schema:
              type: string
              format: binary
              description: Facts as defined in nucleic.proto, each prefixed with its length as a uvarint.
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/results/tubes:
    post:
      operationId: chooseResultTubes
      tags: [results]
      x-roles: [lab]
      summary: Get the codes under which to send results whose numbers may not be unique
      description: >-
        For results and findings that are sent without their swabs. Put each row's code into its `tube`. With `site`, a result gets the code of that site's swab. If the site has no such swab yet, the result gets the site's suffix, and waits there for the swab. Without `site`, the code is empty if a site has used the number as its own in the three days before the test: do not send that row. A row that is invalid, or names another lab than the caller's, keeps its number. Nothing is stored.
      parameters:
        - name: numbers
          in: query
          required: true
          description: >-
            `own`: the site assigns its numbers itself. `unknown`: a result also keeps its number if a booth has opened, sealed or packed that tube, or if the lab has already reported the test under the number.
          schema: {type: string, enum: [own, unknown]}
          example: own
        - name: site
          in: query
          description: The site whose swabs the lab tests. Required with `own`.
          schema: {type: string}
          example: "520103-001"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              additionalProperties: false
              properties:
                rows:
                  type: array
                  minItems: 1
                  maxItems: 1000
                  items:
                    type: object
                    required: [tube, lab]
                    description: A result or a finding.
                    properties:
                      tube: {type: string}
                      lab: {type: string}
            example:
              rows:
                - tube: "202209050001"
                  lab: lab-01
                  outcome: negative
                  tested_at: "2022-09-05T06:00:00Z"
      responses:
        "200":
          description: The code of each row.
          content:
            application/json:
              schema:
                type: object
                required: [tubes, waiting]
                properties:
                  tubes: {type: array, items: {type: string}}
                  waiting:
                    type: array
                    items: {type: integer}
                    description: >-
                      The rows, counted from 0, whose code has got a suffix and has no swab. Send them, and tell the user. If another site took the swab, the result must be sent again under its printed number.
              example: {tubes: [202209050001-GZQNH7S4], waiting: [0]}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/results/file:
    post:
      operationId: readFile
      tags: [results]
      x-roles: [lab]
      summary: Parse a lab's results file without storing it
      description: >-
        Accepts the same files as `qianma upload results`, up to 4 MiB and 10,000 rows: Excel, CSV, LibreOffice, HTML, JSON or HL7, optionally in a zip archive. Each row is returned as a `result` for `/v1/results/batch`, as a `finding` for `/v1/findings/batch`, or with an error. A line with several tests produces one row per test. Rows for unpublished tests are `omitted`. The server parses one file at a time, and responds with 429 if a file has waited for 10 s.
      parameters:
        - name: lab
          in: query
          description: The lab to use if the file does not name a lab.
          schema: {$ref: "#/components/schemas/Id"}
        - name: with_swabs
          in: query
          description: The file also holds the swabs, so a row without a result is omitted instead of rejected.
          schema: {type: boolean}
        - name: hidden
          in: query
          description: >-
            Whether to read or skip rows that are hidden, filtered out or struck through. If omitted, each such row gets the code `hidden`.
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
              schema: {$ref: "#/components/schemas/FileRead"}
              example:
                format: csv
                columns:
                  - {name: tube, field: tube}
                  - {name: lab, field: lab}
                  - {name: outcome, field: outcome}
                  - {name: tested_at, field: tested_at}
                  - {name: reported_at, field: reported_at}
                notes: []
                rows:
                  - line: 2
                    result:
                      tube: T2209050001
                      lab: lab-01
                      outcome: negative
                      tested_at: "2022-09-05T06:00:00Z"
                      reported_at: "2022-09-05T06:00:00Z"
                    cells: [T2209050001, lab-01, negative, "2022-09-05T06:00:00Z", "2022-09-05T06:00:00Z"]
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/registrations/file:
    post:
      operationId: readSwabFile
      tags: [results]
      x-roles: [booth]
      summary: Parse a site's file of swabs without storing it
      description: >-
        Accepts the same files as `qianma upload registrations`, up to 4 MiB and 10,000 rows. Each row is returned as a `registration` for `/v1/registrations/batch`, or with an error. A registration has a name and a telephone only if the profile says so.
      parameters:
        - name: site
          in: query
          description: The sender's site. It is used if the file names no site, and the survey asks whether other names mean it.
          schema: {$ref: "#/components/schemas/Id"}
        - name: with_results
          in: query
          description: The file also holds the swabs' results, so the survey asks whether its numbers are the site's own.
          schema: {type: boolean}
        - name: hidden
          in: query
          description: >-
            Whether to read or skip rows that are hidden, filtered out or struck through. If omitted, each such row gets the code `hidden`.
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
              schema: {$ref: "#/components/schemas/FileRead"}
              example:
                format: csv
                columns:
                  - {name: tube, field: tube}
                  - {name: pool, field: pool}
                  - {name: sampled_at, field: sampled_at}
                  - {name: document, field: document.number}
                notes: []
                rows:
                  - line: 2
                    registration:
                      tube: T2209050001
                      pool: "10"
                      site: 520103-01
                      sampled_at: "2022-09-05T00:30:00Z"
                      document: {kind: resident, number: 11010519491231002X}
                    cells: [T2209050001, "10", "2022-09-05T00:30:00Z", 11010519491231002X]
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/labs:
    get:
      operationId: listLabs
      tags: [results]
      x-roles: [officer, operator]
      summary: List the labs by when they last sent a result
      description: >-
        Lists the labs that have a grant, or have sent a result within 30 days, the longest silent first. An office sees the labs whose territory overlaps its own.
      parameters:
        - name: hours
          in: query
          description: A lab is silent after this many hours without a result.
          schema: {type: integer, minimum: 0, maximum: 8760, default: 24}
      responses:
        "200":
          description: The labs.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Labs"}
              example:
                complete: true
                labs: [{lab: lab-01, last_result_at: "2022-09-03T06:00:00Z", grant_until: "2023-03-01T00:00:00Z", silent: true}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/senders:
    get:
      operationId: listSenders
      tags: [results]
      x-roles: [sre]
      summary: List the senders whose rows this process has rejected, and the silent labs
      description: >-
        Rejections are counted by the hour, for a day or since the process started. Add up the answers of all processes.
      parameters:
        - name: hours
          in: query
          description: A lab is silent after this many hours without a result.
          schema: {type: integer, minimum: 0, maximum: 8760, default: 24}
      responses:
        "200":
          description: The senders.
          content:
            application/json:
              schema:
                type: object
                required: [rejected, silent]
                properties:
                  rejected:
                    type: array
                    items:
                      type: object
                      required: [sender, kind, code, rows, last_at]
                      properties:
                        sender: {type: string, description: "The site or lab of the caller's grant, or else the grant's id."}
                        kind: {type: string}
                        code: {type: string}
                        rows: {type: integer}
                        last_at: {type: string, format: date-time}
                  silent: {type: array, items: {$ref: "#/components/schemas/LabActivity"}}
              example:
                rejected: [{sender: lab-02, kind: results, code: invalid, rows: 1000, last_at: "2022-09-05T06:00:00Z"}]
                silent: [{lab: lab-01, last_result_at: "2022-09-03T06:00:00Z", silent: true}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/findings:
    post:
      operationId: reportFinding
      tags: [results]
      x-roles: [lab]
      x-scope: lab
      summary: "Report a finding: the result of a published test for a disease other than COVID-19"
      parameters:
        - $ref: "#/components/parameters/Key"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Finding"}
            example:
              tube: T2209050001
              lab: lab-01
              outcome: negative
              tested_at: "2022-09-05T06:00:00Z"
              reported_at: "2022-09-05T06:00:00Z"
              disease: measles
              test: rna
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/findings/batch:
    parameters: [{$ref: "#/components/parameters/OwnSite"}]
    post:
      operationId: reportFindings
      tags: [results]
      x-roles: [lab]
      x-scope: lab
      summary: Report up to 1000 findings, validating each row separately
      parameters:
        - $ref: "#/components/parameters/Key"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              additionalProperties: false
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Finding"}}
            example:
              rows:
                - tube: T2209050001
                  lab: lab-01
                  outcome: negative
                  tested_at: "2022-09-05T06:00:00Z"
                  reported_at: "2022-09-05T06:00:00Z"
                  disease: measles
                  test: rna
          application/x-ndjson: {schema: {type: string, description: One Finding per line.}}
          application/x-qianma-facts:
            schema:
              type: string
              format: binary
              description: Facts as defined in nucleic.proto, each prefixed with its length as a uvarint.
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/findings/check:
    parameters: [{$ref: "#/components/parameters/OwnSite"}]
    post:
      operationId: checkFindings
      tags: [results]
      x-roles: [lab]
      x-scope: lab
      summary: Validate findings without storing them
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              additionalProperties: false
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Finding"}}
            example:
              rows:
                - tube: T2209050001
                  lab: lab-01
                  outcome: negative
                  tested_at: "2022-09-05T06:00:00Z"
                  reported_at: "2022-09-05T06:00:00Z"
                  disease: measles
                  test: rna
          application/x-ndjson: {schema: {type: string, description: One Finding per line.}}
          application/x-qianma-facts:
            schema:
              type: string
              format: binary
              description: Facts as defined in nucleic.proto, each prefixed with its length as a uvarint.
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/findings/counts:
    get:
      operationId: countFindings
      tags: [results]
      x-roles: [officer]
      summary: Count the province's findings by test day, disease, test and outcome, during and outside outbreaks
      description: >-
        COVID-19 is included after its outbreak has ended. A period with more than a million tests is rejected (`too_large`).
      parameters:
        - name: from
          in: query
          description: The first day, in China Standard Time. Defaults to 29 days before `until`.
          schema: {type: string, format: date}
        - {name: until, in: query, description: The last day. Defaults to today., schema: {type: string, format: date}}
      responses:
        "200":
          description: The counts.
          content:
            application/json:
              schema:
                type: object
                required: [counts, as_of, stale]
                additionalProperties: false
                properties:
                  counts:
                    type: array
                    items:
                      type: object
                      required: [day, disease, outcome, count]
                      additionalProperties: false
                      properties:
                        day: {type: string, format: date}
                        disease: {type: string}
                        test: {type: string}
                        outcome:
                          type: string
                          enum: [negative, positive, inconclusive, invalid, swab]
                          description: "`swab` counts registrations that were not stored."
                        count: {type: integer, minimum: 1}
                  as_of: {$ref: "#/components/schemas/MaybeTime"}
                  stale: {type: boolean}
              example:
                counts: [{day: "2022-09-05", disease: measles, test: rna, outcome: negative, count: 12}]
                as_of: "2022-09-05T08:00:00Z"
                stale: false
        default: {$ref: "#/components/responses/Problem"}
  /v1/tests:
    get:
      operationId: listTests
      tags: [results]
      x-roles: [booth, lab, officer, operator]
      summary: List the published diseases and tests that nucleic knows
      responses:
        "200":
          description: The diseases.
          content:
            application/json:
              schema:
                type: object
                required: [diseases]
                additionalProperties: false
                properties:
                  diseases:
                    type: array
                    items:
                      type: object
                      required: [id, name, tests, outbreak]
                      additionalProperties: false
                      properties:
                        id: {type: string}
                        name: {type: object}
                        tests: {type: array, description: The same format as in the disease file., items: {type: object}}
                        outbreak:
                          type: boolean
                          description: The disease's swabs and findings are currently stored, and not only counted.
              example:
                diseases:
                  - id: measles
                    name: {zh: 麻疹, en: Measles}
                    tests:
                      - id: igm
                        name: {zh: 麻疹IgM抗体, en: measles IgM}
                        codes: ["35276-5", "21503-8"]
                        strain: any
                        positive: infection
                        negative_proves: false
                        words: [麻疹IgM]
                    outbreak: false
        default: {$ref: "#/components/responses/Problem"}
  /v1/findings/tubes/{tube}:
    get:
      operationId: showFindings
      tags: [results]
      x-roles: [lab, officer]
      x-scope: division
      summary: Get a tube's swabs for all diseases, and its findings for diseases other than COVID-19
      description: >-
        If access control is enforced, an officer sees the swabs in their territory and the findings that may concern them. A lab sees no swabs, and sees every lab's findings for the tests that it has reported itself.
      parameters:
        - $ref: "#/components/parameters/Tube"
      responses:
        "200":
          description: The swabs and reports.
          content:
            application/json:
              schema:
                type: object
                required: [swabs, findings, as_of, stale]
                additionalProperties: false
                properties:
                  swabs:
                    type: array
                    description: The same format as `members` in Tube, plus the disease.
                    items: {type: object, required: [person, live, disease]}
                  findings:
                    type: array
                    items:
                      type: object
                      required: [disease, test, lab, status, tested_at, reported_at, verdict]
                      additionalProperties: false
                      properties:
                        disease: {type: string}
                        test: {type: string}
                        lab: {type: string}
                        status: {type: string, enum: [final, corrected, withdrawn]}
                        outcome: {$ref: "#/components/schemas/Outcome"}
                        value: {type: string}
                        unit: {type: string}
                        tested_at: {$ref: "#/components/schemas/MaybeTime"}
                        reported_at: {$ref: "#/components/schemas/MaybeTime"}
                        verdict:
                          type: string
                          enum: [pending, negative, positive, inconclusive, invalid, conflict]
                          description: >-
                            The combined outcome of all reports of this test for its swabs. `pending` means that no report applies.
                  as_of: {$ref: "#/components/schemas/MaybeTime"}
                  stale: {type: boolean}
              example:
                swabs: [{person: p_gd3e4bqq4nuofwmx44hom5lbrm, disease: measles, live: true, sampled_at: "2022-09-05T00:30:00Z"}]
                findings:
                  - disease: measles
                    test: rna
                    lab: lab-01
                    status: final
                    outcome: negative
                    tested_at: "2022-09-05T06:00:00Z"
                    reported_at: "2022-09-05T06:00:00Z"
                    verdict: negative
                as_of: "2022-09-05T08:00:00Z"
                stale: false
        default: {$ref: "#/components/responses/Problem"}
  /v1/sites:
    post:
      operationId: openSite
      tags: [sites]
      x-roles: [officer]
      x-scope: division
      summary: Register or rename a testing site
      description: >-
        If `division` is omitted, an existing site keeps its division, and a new site gets the division in the access token.
      parameters:
        - $ref: "#/components/parameters/Key"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SiteOpening"}
            example: {site: "520103-001", name: 示例采样点, division: "520103"}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: listSites
      tags: [sites]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List published sites and their queues, 1000 per page and up to 30 seconds old
      parameters:
        - {name: division, in: query, description: A county or city., schema: {$ref: "#/components/schemas/Division"}}
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          description: The sites.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PublicSites"}
              example:
                sites:
                  - site: "520103-001"
                    name: 示例采样点
                    division: "520103"
                    address: 示例路1号
                    note: ""
                    position: {lat: 26.61, lon: 106.71, datum: wgs84}
                    hours: "8:00-17:00"
                    today: ["08:00-17:00"]
                    open: true
                    seats: 20
                    queue: {minutes: 10, level: short, at: "2022-09-05T00:30:00Z"}
                counties: [{division: "520103", sites: 1, lat: 26.61, lon: 106.71}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/sites/batch:
    post:
      operationId: publishSites
      tags: [sites]
      x-roles: [officer]
      x-scope: division
      summary: Register and publish up to 1000 sites, replacing their published details
      description: >-
        Error codes of rows: hours_unreadable, position_unusable, invalid_seats, invalid_state, invalid_text, site_changed, site_unknown, site_not_moved, site_repeated, and the codes of POST /v1/sites.
      parameters:
        - name: age
          in: query
          description: How long ago the rows were first sent, such as 90s. The rows do not overwrite changes made since then.
          schema: {type: string}
        - $ref: "#/components/parameters/Key"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              additionalProperties: false
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Listing"}}
            example:
              rows:
                - site: "520103-001"
                  name: 示例采样点
                  division: "520103"
                  address: 示例路1号
                  hours: "8:00-17:00"
                  seats: 20
                  position: {lat: 26.61, lon: 106.71, datum: wgs84}
          application/x-ndjson: {schema: {type: string, description: One Listing per line.}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/sites/check:
    post:
      operationId: checkSites
      tags: [sites]
      x-roles: [officer]
      x-scope: division
      summary: Validate sites without storing them
      parameters:
        - {name: age, in: query, description: The same as for POST /v1/sites/batch., schema: {type: string}}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              additionalProperties: false
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Listing"}}
            example:
              rows:
                - site: "520103-001"
                  name: 示例采样点
                  division: "520103"
                  address: 示例路1号
                  hours: "8:00-17:00"
                  seats: 20
                  position: {lat: 26.61, lon: 106.71, datum: wgs84}
          application/x-ndjson: {schema: {type: string, description: One Listing per line.}}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/sites/{site}/slots:
    get:
      operationId: listSlots
      tags: [sites]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List a site's half-hour slots for today and the next two days
      parameters:
        - $ref: "#/components/parameters/Site"
      responses:
        "200":
          description: The slots.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Slots"}
              example:
                site:
                  site: "520103-001"
                  name: 示例采样点
                  division: "520103"
                  address: 示例路1号
                  note: ""
                  position: {lat: 26.61, lon: 106.71, datum: wgs84}
                  hours: "8:00-17:00"
                  today: ["08:00-17:00"]
                  open: true
                  seats: 20
                  queue: {minutes: 10, level: short, at: "2022-09-05T00:30:00Z"}
                slots: [{start: "2022-09-05T09:00:00+08:00", end: "2022-09-05T09:30:00+08:00", free: 17, booked: 3}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/sites/{site}/bookings:
    get:
      operationId: listBooked
      tags: [sites]
      x-roles: [booth]
      x-scope: site
      summary: List today's bookings at a site, by slot and seat
      parameters:
        - $ref: "#/components/parameters/Site"
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          description: A page.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Booked"}
              example:
                site: "520103-001"
                day: "2022-09-05"
                bookings:
                  - person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    start: "2022-09-05T09:00:00+08:00"
                    end: "2022-09-05T09:30:00+08:00"
                    seat: 3
                    state: confirmed
                stale: false
        default: {$ref: "#/components/responses/Problem"}
  /v1/sites/{site}/queue:
    post:
      operationId: reportQueue
      tags: [sites]
      x-roles: [booth]
      x-scope: site
      summary: Report a site's waiting time, which is shown for 30 minutes
      parameters:
        - $ref: "#/components/parameters/Site"
        - $ref: "#/components/parameters/Key"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Waiting"}
            example: {minutes: 10}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/bookings:
    post:
      operationId: book
      tags: [sites]
      x-roles: [citizen]
      x-scope: person
      summary: Book a seat or move a booking, for the signed-in person or their ward
      description: >-
        The server waits up to two seconds for confirmation. A retry with the same key, at either carrier, returns the current state of the same booking. A different body with the same key is a new request. Error codes: slot_full (details.next), slot_closed, site_unlisted, already_booked (details.booking; also for a new request for the slot that is already booked), too_many_changes, booking_unknown, booking_ended, booking_paused.
      parameters:
        - $ref: "#/components/parameters/Key"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/BookingRequest"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, site: "520103-001", start: "2022-09-05T09:00:00+08:00"}
      responses:
        "200":
          description: The booking.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Booking"}
              example:
                booking: b_…
                person: p_gd3e4bqq4nuofwmx44hom5lbrm
                start: "2022-09-05T09:00:00+08:00"
                end: "2022-09-05T09:30:00+08:00"
                seat: 3
                state: confirmed
                site: "520103-001"
                name: 示例采样点
                address: 示例路1号
        default: {$ref: "#/components/responses/Problem"}
  /v1/bookings/cancel:
    post:
      operationId: cancelBooking
      tags: [sites]
      x-roles: [citizen]
      x-scope: person
      summary: Cancel a booking
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Cancelling"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, booking: b_…}
      responses:
        "200":
          description: The booking.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Booking"}
              example:
                booking: b_…
                person: p_gd3e4bqq4nuofwmx44hom5lbrm
                start: "2022-09-05T09:00:00+08:00"
                end: "2022-09-05T09:30:00+08:00"
                seat: 3
                state: cancelled
                site: "520103-001"
                name: 示例采样点
                address: 示例路1号
        default: {$ref: "#/components/responses/Problem"}
  /v1/bookings/lookup:
    post:
      operationId: lookUpBookings
      tags: [sites]
      x-roles: [citizen]
      x-scope: person
      summary: List a person's bookings for today and later
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Whose"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm}
      responses:
        "200":
          description: The bookings.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Bookings"}
              example:
                bookings:
                  - booking: b_…
                    person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    start: "2022-09-05T09:00:00+08:00"
                    end: "2022-09-05T09:30:00+08:00"
                    seat: 3
                    state: confirmed
                    site: "520103-001"
                    name: 示例采样点
                    address: 示例路1号
                stale: false
        default: {$ref: "#/components/responses/Problem"}
  /v1/results/origins:
    post:
      operationId: showOrigins
      tags: [sites]
      x-roles: [citizen]
      x-scope: person
      summary: Name the sites and labs of a person's own tests
      description: >-
        Take the tubes from display's GET /v1/record. A site or lab has the name under which an office has registered its id with POST /v1/sites. Otherwise it appears as its sender wrote it. A session from a sign-in code gets an empty site for swabs from before it signed in.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [person, tubes]
              properties:
                person: {type: string}
                tubes: {type: array, maxItems: 50, items: {type: string}}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, tubes: [T2209050001]}
      responses:
        "200":
          description: An entry for each swab of the person in those tubes.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [origins]
                properties:
                  origins:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [tube, sampled_at, site, labs]
                      properties:
                        tube: {type: string}
                        sampled_at: {type: string, format: date-time}
                        site: {type: string}
                        labs: {type: array, items: {type: string}, description: Empty until there is a result.}
              example:
                origins: [{tube: T2209050001, sampled_at: "2022-09-05T00:30:00Z", site: 示例采样点, labs: [示例检验所]}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/sites/{site}:
    get:
      operationId: showSite
      tags: [sites]
      x-roles: [booth, lab, officer]
      summary: Get a site
      parameters:
        - {name: site, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: The site.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Site"}
              example:
                site: "520103-001"
                name: 示例采样点
                division: "520103"
                opened_at: "2022-09-05T00:30:00Z"
                operator: officer-17
                as_of: "2022-09-05T08:00:00Z"
                stale: false
        "404": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/sites/{site}/tubes:
    get:
      operationId: showSiteTubes
      tags: [sites]
      x-roles: [booth, officer]
      x-scope: site
      summary: List the tubes that a site filled on a day, with their rows, ordered by barcode
      description: Lists the tubes of swabs sent to `POST /v1/registrations`. Batches are included only if sent with `listed`.
      parameters:
        - {name: site, in: path, required: true, schema: {type: string}}
        - name: day
          in: query
          description: The day in China Standard Time. Defaults to today.
          schema: {type: string, format: date}
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          description: One page.
          content:
            application/json:
              schema:
                type: object
                required: [site, day, tubes, as_of, stale]
                additionalProperties: false
                properties:
                  site: {type: string}
                  day: {type: string, format: date}
                  tubes: {type: array, items: {$ref: "#/components/schemas/Tube"}}
                  next: {type: string, description: Send it as `after` to get the next page. Absent on the last page.}
                  as_of: {$ref: "#/components/schemas/MaybeTime"}
                  stale: {type: boolean}
              example:
                site: "520103-001"
                day: "2022-09-05"
                tubes:
                  - tube: T2209050001
                    pool: "10"
                    outcome: negative
                    revision: 1
                    sampled_at: "2022-09-05T00:30:00Z"
                    received_at: null
                    reported_at: "2022-09-05T06:00:00Z"
                    opened: null
                    sealed: null
                    boxes: []
                    receptions: []
                    members:
                      - person: p_gd3e4bqq4nuofwmx44hom5lbrm
                        live: true
                        revision: 1
                        voided_revision: 0
                        site: "520103-001"
                        sampled_at: "2022-09-05T00:30:00Z"
                        registered_at: "2022-09-05T00:30:00Z"
                        flags: []
                    results:
                      - lab: lab-01
                        revision: 1
                        outcome: negative
                        received_at: null
                        tested_at: "2022-09-05T06:00:00Z"
                        reported_at: "2022-09-05T06:00:00Z"
                        method: RT-PCR
                        operator: ""
                        voided: false
                    corrections: []
                    conflicts: []
                    as_of: "2022-09-05T08:00:00Z"
                    stale: false
                as_of: "2022-09-05T08:00:00Z"
                stale: false
        default: {$ref: "#/components/responses/Problem"}
  /v1/tubes:
    get:
      operationId: findTubes
      tags: [tubes]
      x-roles: [booth, lab, officer, approver]
      summary: Find the tubes that have a printed number
      description: >-
        Several sites may print the same number. Lists the tubes with that number that the caller may get, each with the code that all other routes take.
      parameters:
        - {name: printed, in: query, required: true, schema: {type: string, maxLength: 32}, example: T2209050001}
      responses:
        "200":
          description: The tubes.
          content:
            application/json:
              schema:
                type: object
                required: [tubes]
                properties:
                  tubes:
                    type: array
                    items:
                      type: object
                      required: [tube, site, sampled_at]
                      properties:
                        tube: {type: string}
                        site: {type: string}
                        sampled_at: {type: string, format: date-time, nullable: true}
              example:
                tubes: [{tube: T2209050001, site: "520103-001", sampled_at: "2022-09-05T00:30:00Z"}]
        "403": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: openTube
      tags: [tubes]
      x-roles: [booth]
      x-scope: site
      summary: Open a tube with a pool size
      parameters:
        - $ref: "#/components/parameters/Key"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/TubeOpening"}
            example: {tube: T2209050001, pool: 10, site: "520103-001"}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/tubes/{tube}:
    get:
      operationId: showTube
      tags: [tubes]
      x-roles: [booth, lab, officer, approver]
      x-scope: division
      summary: Get a tube's full record, including voided and conflicting entries
      description: >-
        If access control is enforced, a booth sees the people swabbed at its site, an officer or approver sees the people in their territory, and a lab sees the tubes that it received or reported on. Boxes and worklists are filtered in the same way.
      parameters:
        - $ref: "#/components/parameters/Tube"
      responses:
        "200":
          description: The tube.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Tube"}
              example:
                tube: T2209050001
                pool: "10"
                outcome: negative
                revision: 1
                sampled_at: "2022-09-05T00:30:00Z"
                received_at: null
                reported_at: "2022-09-05T06:00:00Z"
                opened: null
                sealed: null
                boxes: []
                receptions: []
                members:
                  - person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    live: true
                    revision: 1
                    voided_revision: 0
                    site: "520103-001"
                    sampled_at: "2022-09-05T00:30:00Z"
                    registered_at: "2022-09-05T00:30:00Z"
                    flags: []
                results:
                  - lab: lab-01
                    revision: 1
                    outcome: negative
                    received_at: null
                    tested_at: "2022-09-05T06:00:00Z"
                    reported_at: "2022-09-05T06:00:00Z"
                    method: RT-PCR
                    operator: ""
                    voided: false
                corrections: []
                conflicts: []
                as_of: "2022-09-05T08:00:00Z"
                stale: false
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/tubes/{tube}/seal:
    post:
      operationId: sealTube
      tags: [tubes]
      x-roles: [booth]
      x-scope: site
      summary: Seal a tube, optionally checking the number of people in it
      parameters:
        - $ref: "#/components/parameters/Tube"
        - $ref: "#/components/parameters/Key"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: false
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Sealing"}
            example: {count: 10}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/registrations:
    post:
      operationId: register
      tags: [tubes]
      x-roles: [booth]
      x-scope: site
      summary: Register a person's swab in a tube
      parameters:
        - $ref: "#/components/parameters/Confirm"
        - $ref: "#/components/parameters/Key"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Registration"}
            example:
              tube: T2209050001
              pool: 10
              site: "520103-001"
              document: {kind: resident, number: "529900199001280017"}
              sampled_at: "2022-09-05T00:30:00Z"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/registrations/batch:
    post:
      operationId: registerBatch
      tags: [tubes]
      x-roles: [booth]
      x-scope: site
      summary: Register up to 1000 swabs, with a result for each row
      parameters:
        - name: listed
          in: query
          description: Add the tubes of JSON rows to their site's daily list, as single registrations do.
          schema: {type: boolean}
        - $ref: "#/components/parameters/Confirm"
        - $ref: "#/components/parameters/Key"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              additionalProperties: false
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Registration"}}
            example:
              rows:
                - tube: T2209050001
                  pool: 10
                  site: "520103-001"
                  document: {kind: resident, number: "529900199001280017"}
                  sampled_at: "2022-09-05T00:30:00Z"
          application/x-ndjson: {schema: {type: string, description: One Registration per line.}}
          application/x-qianma-facts:
            schema:
              type: string
              format: binary
              description: Facts as defined in nucleic.proto, each prefixed with its length as a uvarint.
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/receipts:
    get:
      operationId: confirmReceipts
      tags: [tubes]
      x-roles: [booth, lab]
      summary: Get the durability of earlier receipts, waiting up to 2 seconds for replication
      parameters:
        - $ref: "#/components/parameters/Confirm"
      responses:
        "200":
          description: One level for each receipt, in order. A receipt from the other carrier has the level `none`.
          content:
            application/json:
              schema:
                type: object
                required: [levels]
                properties:
                  levels: {type: array, items: {type: string, enum: [none, committed, replicated]}}
              example: {levels: [replicated, committed]}
        default: {$ref: "#/components/responses/Problem"}
  /v1/registrations/check:
    post:
      operationId: checkRegistrations
      tags: [tubes]
      x-roles: [booth]
      x-scope: site
      summary: Validate registrations without storing them
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              additionalProperties: false
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Registration"}}
            example:
              rows:
                - tube: T2209050001
                  pool: 10
                  site: "520103-001"
                  document: {kind: resident, number: "529900199001280017"}
                  sampled_at: "2022-09-05T00:30:00Z"
          application/x-ndjson: {schema: {type: string, description: One Registration per line.}}
          application/x-qianma-facts:
            schema:
              type: string
              format: binary
              description: Facts as defined in nucleic.proto, each prefixed with its length as a uvarint.
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/registrations/tubes:
    post:
      operationId: chooseTubes
      tags: [tubes]
      x-roles: [booth]
      summary: Get the codes under which to send specimens whose numbers may not be unique
      description: >-
        For a sender of both swabs and results. Put each row's code into `tube` of its swab and of its result. The code is the printed number, or the number with a suffix for the row's site. A swab that is stored keeps its code, unless its result would count for another site's people. A row that is invalid, or names another site than the caller's, keeps its number. Nothing is stored.
      parameters:
        - name: numbers
          in: query
          required: true
          description: >-
            `own`: the site assigns its numbers itself, so every new swab gets the suffix. `unknown`: a new swab gets the suffix only if another site has used its number within three days, if the other carrier cannot be asked about that, or if its result or the rest of its pool is under the suffix.
          schema: {type: string, enum: [own, unknown]}
          example: own
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              additionalProperties: false
              properties:
                rows:
                  type: array
                  minItems: 1
                  maxItems: 1000
                  items:
                    type: object
                    required: [tube, site]
                    description: A Registration, with the times of its result in `alone_at`.
                    properties:
                      tube: {type: string}
                      site: {type: string}
            example:
              rows:
                - tube: "202209050001"
                  site: "520103-001"
                  document: {kind: resident, number: "529900199001280017"}
                  sampled_at: "2022-09-05T00:30:00Z"
      responses:
        "200":
          description: The code of each row.
          content:
            application/json:
              schema:
                type: object
                required: [tubes]
                properties:
                  tubes: {type: array, items: {type: string}}
              example: {tubes: [202209050001-GZQNH7S4]}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/boxes:
    post:
      operationId: packBox
      tags: [tubes]
      x-roles: [booth]
      x-scope: site
      summary: Pack tubes into a box, with a result for each tube
      parameters:
        - $ref: "#/components/parameters/Key"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Packing"}
            example: {box: B0001, tubes: [T2209050001]}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/boxes/{box}:
    get:
      operationId: showBox
      tags: [tubes]
      x-roles: [booth, lab, officer]
      summary: Get the contents and receptions of a box
      parameters:
        - {name: box, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: The box.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Box"}
              example:
                box: B0001
                count: 1
                tubes: [T2209050001]
                receptions: [{lab: lab-01, received_at: "2022-09-05T06:00:00Z", operator: ""}]
                as_of: "2022-09-05T08:00:00Z"
                stale: false
        "404": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/receptions:
    post:
      operationId: receive
      tags: [tubes]
      x-roles: [lab]
      x-scope: lab
      summary: Record that a lab received tubes or a box
      parameters:
        - $ref: "#/components/parameters/Key"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
        - $ref: "#/components/parameters/OwnSite"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Receiving"}
            example: {lab: lab-01, box: B0001}
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/corrections:
    post:
      operationId: correct
      tags: [tubes]
      x-roles: [booth, lab, officer]
      x-scope: lab
      summary: Void a registration or a result, keeping its history
      description: >-
        With `person` or `document`, the request voids that person's registration in the tube. Add `rebind` to assign the swab to the correct person. Without a person, the request voids the result with the given `revision`. `lab` and `outcome` are needed only if the tube has several results with that revision. If access control is enforced, a correction that affects a result needs approval (`awaits_approval`), unless the lab that has the tube voids its own result.
      parameters:
        - $ref: "#/components/parameters/Key"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Correcting"}
            example:
              tube: T2209050001
              person: p_gd3e4bqq4nuofwmx44hom5lbrm
              rebind: {person: p_m2xk7vd5qjw3hzr6tnb4cyfa2e}
              operator: nurse-5
              reason: the wrong card was scanned
      responses:
        "200": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "500": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        "504": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/worklists/{list}:
    get:
      operationId: showWorklist
      tags: [tubes]
      x-roles: [booth, lab, officer]
      summary: List the tubes that need attention, oldest first
      parameters:
        - name: list
          in: path
          required: true
          schema:
            type: string
            enum: [results-without-registration, registrations-without-result, conflicts, packed-not-received, positives-taken-back]
        - name: lab
          in: query
          description: >-
            Return only the tubes that this lab received. A page can then have fewer entries than `limit` and still have `next`. A lab can name only itself.
          schema: {$ref: "#/components/schemas/Id"}
        - name: hours
          in: query
          description: Return only entries that have waited at least this many hours. Does not apply to conflicts.
          schema: {type: integer, minimum: 0, maximum: 8760, default: 0}
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/After"
      responses:
        "200":
          description: One page.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Worklist"}
              example:
                worklist: registrations-without-result
                entries: [{tube: T2209050001, since: "2022-09-05T00:30:00Z", hours_waiting: 7.5}]
                as_of: "2022-09-05T08:00:00Z"
                stale: false
        "404": {$ref: "#/components/responses/Problem"}
        "422": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
        default: {$ref: "#/components/responses/Problem"}
components:
  securitySchemes:
    accessToken:
      type: http
      scheme: bearer
      description: An access token (a pass) with one of the roles in the operation's x-roles.
  parameters:
    Key:
      name: Idempotency-Key
      in: header
      description: "1 to 128 visible ASCII characters, unique for each request."
      schema: {type: string, minLength: 1, maxLength: 128}
    Ack: {name: ack, in: query, schema: {type: string, enum: [committed, replicated]}}
    Wait:
      name: wait
      in: query
      description: How long to wait for `replicated`, such as 500ms. The maximum is 30s.
      schema: {type: string}
    Limit: {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
    After: {name: after, in: query, description: The `next` value of the previous page., schema: {type: string, maxLength: 200}}
    OwnSite:
      name: own_site
      in: query
      description: >-
        The sender's own site, for rows without `site`. Such a row follows this site's swab, or else a booth's tube. With neither, it waits for this site's swab.
      schema: {type: string}
    Site: {name: site, in: path, required: true, schema: {type: string}}
    Confirm:
      name: confirm
      in: query
      description: >-
        Up to 16 earlier receipts as comma-separated ORIGIN:LAST pairs. The response header X-Receipt-Levels has their levels.
      schema: {type: string}
    Tube: {name: tube, in: path, required: true, schema: {type: string}}
  responses:
    Problem:
      description: An error, with its cause and how to fix it.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Problem"}
          example:
            code: role_forbidden
            message: no role of the access token may do this
            fix: see x-roles in /openapi.yaml for who may, and use an access token with such a role
            side: client
    Written:
      description: The receipt, and the result of each row.
      headers:
        Location: {description: "If a single row awaits approval: /v1/approvals?proposal=ID.", schema: {type: string}}
        X-Leader:
          description: The base URL of the leader, if known. A client that writes often can send requests there to save a hop.
          schema: {type: string}
      content:
        application/json:
          schema: {$ref: "#/components/schemas/WriteAnswer"}
          example:
            receipt: {level: committed, origin: mobile/nucleic/0/18f6a6d95b157a6c, first: 1421, last: 1421, replayed: false}
            accepted: 1
            duplicate: 0
            conflict: 0
            rejected: 0
            rows: []
  schemas:
    Time:
      type: string
      format: date-time
      description: >-
        RFC 3339, or any other unambiguous format, such as 2022-01-10 08:30 or 2022年1月10日8时30分. The default time zone is China Standard Time.
    MaybeTime: {type: string, format: date-time, nullable: true}
    TubeCode: {type: string, pattern: "^[0-9A-Za-z-]{4,32}$"}
    Id: {type: string, minLength: 1, maxLength: 64}
    OptionalId: {type: string, maxLength: 64}
    Division: {type: string, pattern: "^([0-9]{6,12})?$", description: A GB/T 2260 administrative division code.}
    Person: {type: string, pattern: "^p_[a-z2-7]{26}$", description: A pseudonym.}
    Outcome: {type: string, enum: [negative, positive, inconclusive, invalid]}
    Document:
      type: object
      required: [kind, number]
      additionalProperties: false
      properties:
        kind:
          type: string
          enum: [resident, hk_macau_permit, taiwan_permit, residence_permit, foreign_permanent, passport, birth_certificate, guardian_child]
        number:
          type: string
          maxLength: 96
          description: For a guardian_child, the guardian's number followed by the child's position, 1 to 9.
        country: {type: string, description: "For a passport, the ISO 3166 alpha-3 code of the issuing country."}
    Receipt:
      type: object
      required: [level, origin, first, last, replayed]
      additionalProperties: false
      properties:
        level: {type: string, enum: [none, committed, replicated]}
        origin: {type: string, description: "The log that stored the facts, as carrier/subsystem/shard/incarnation."}
        first:
          type: integer
          format: int64
          minimum: 0
          description: The sequence number of the first new fact, or 0 if nothing was new.
        last: {type: integer, format: int64, minimum: 0}
        replayed: {type: boolean, description: "The idempotency key was used before, and this is the original response."}
    WriteAnswer:
      type: object
      required: [accepted, duplicate, conflict, rejected, rows]
      additionalProperties: false
      properties:
        receipt: {$ref: "#/components/schemas/Receipt"}
        receipts:
          type: array
          description: Replaces `receipt` if the rows went to several shards.
          items: {$ref: "#/components/schemas/Receipt"}
        accepted: {type: integer, minimum: 0}
        duplicate: {type: integer, minimum: 0}
        conflict:
          type: integer
          minimum: 0
          description: The number of rows that contradict stored records. Both versions are stored and shown.
        rejected: {type: integer, minimum: 0}
        rows:
          type: array
          description: |
            The rows that were rejected, are in conflict, or were accepted with a warning. Warnings and conflicts:

            - `check_digit`, `birth_date`, `other_kind`: compare the number with the identity document.
            - `awaits_approval`: the row has no effect until a second person approves it.
            - `unconfirmed`: the other carrier has not confirmed the withdrawal or refusal.
            - `counted`: the disease has no outbreak, so the swab or result is counted but not stored.
            - `finding_unmatched`: the finding's time matches no registered swab.
            - `finding_conflict` (conflict): the finding contradicts another report or its swab.
            - `tube_unregistered`: nobody is registered in the result's tube.
            - `positive_without_swab`: the same for a positive result. Check the barcode at once.
            - `result_superseded`: the lab has since corrected or withdrawn the result.
            - `other_swabs_voided`: the correction also voids the person's swabs in other samplings under the barcode,
              or for other diseases.
            - `nothing_withdrawn`: the withdrawal matches no result yet.
            - `positive_stands`: a positive result of the tube still applies after the withdrawal.
            - `positive_withdrawn`: the withdrawal states no outcome, and retracts a positive result.
            - `nothing_corrected`: the correction's `tested_at` falls in a new sampling under the barcode.
              A negative correction is rejected instead (`correction_unclear`).
            - `use_in_doubt`: the result may belong to another sampling under the barcode.
              A negative result or a withdrawal is rejected instead (`use_unclear`).
            - `tube_used_again` (conflict): the result is too long after the first result to concern the same swabs,
              and waits for new registrations. Unless it is negative, the earlier sampling is in conflict until then.
          items:
            type: object
            required: [row, status, code, message, fix]
            additionalProperties: false
            properties:
              row: {type: integer, minimum: 0}
              status: {type: string, enum: [accepted, conflict, rejected]}
              code: {type: string}
              message: {type: string}
              fix: {type: string}
              details:
                type: object
                additionalProperties: {type: string}
                description: "Machine-readable values. For a single row with awaits_approval: `proposal`."
    Problem:
      type: object
      required: [code, message, fix, side]
      additionalProperties: false
      properties:
        code: {type: string, description: A stable error code.}
        message: {type: string}
        fix: {type: string}
        side: {type: string, enum: [client, server]}
        retry_after_ms: {type: integer}
        request_id: {type: string}
        details:
          type: object
          additionalProperties: {type: string}
          description: >-
            Machine-readable values. For unreadable_file: `columns` lists the required headers, or `rivals` lists headers of which only one may remain.
        receipt: {$ref: "#/components/schemas/Receipt"}
    Proposal:
      type: object
      required: [proposal, by, at, until, state, role, scopes, count, may_approve, totals, facts]
      additionalProperties: false
      properties:
        proposal: {type: string}
        by: {type: string}
        at: {$ref: "#/components/schemas/MaybeTime"}
        until: {$ref: "#/components/schemas/MaybeTime"}
        state:
          type: string
          enum: [waiting, approved, refused, withdrawn, expired, contested]
          description: "`contested` means approved at one carrier, and refused or withdrawn at the other. The change stays in force."
        role: {type: string, enum: [approver]}
        scopes: {type: array, items: {type: string}, description: Where the people concerned were swabbed.}
        count: {type: integer, description: The number of facts.}
        may_approve: {type: boolean}
        by_revoked: {type: boolean, description: "The proposal awaits approval, and the proposer's access has been revoked."}
        outdated:
          type: string
          description: "When a single proposal is requested: why approval would fail with `proposal_outdated`."
        totals:
          type: array
          items:
            type: object
            required: [kind, count]
            properties:
              kind: {type: string}
              count: {type: integer}
        facts:
          type: array
          description: The change, followed by the outcome of each affected swab. Returned to callers who can see the tube.
          items:
            type: object
            required: [kind, tube, changes]
            additionalProperties: false
            properties:
              kind:
                type: string
                enum: [swab, voided_swab, rebound_swab, result, corrected_result, withdrawn_result, voided_result, outcome]
              tube: {type: string}
              person: {$ref: "#/components/schemas/Person"}
              other: {$ref: "#/components/schemas/Person"}
              source: {type: string, description: The site or lab.}
              sampled_at: {type: string, format: date-time, description: The time of the person's swab.}
              number:
                type: string
                description: The masked document number, if the correction identified the person by document.
              other_number: {type: string, description: "Like `number`, for the person who gets the swab."}
              evidence: {type: string, description: The reason of a correction.}
              doubtful: {type: boolean, description: The document number of the person who gets the swab is not a valid number.}
              finding_from: {type: string, description: "Like `finding_to`, without the change."}
              finding_to:
                type: string
                enum: [positive, pool_positive, conflict, inconclusive, negative, none]
                description: >-
                  While the proposal is pending, what the outcome would mean for the person. A rule set assigns risk levels to the first four values.
              changes:
                type: array
                description: An outcome here is a tube outcome or not_in_tube.
                items:
                  type: object
                  required: [path]
                  additionalProperties: false
                  properties:
                    path: {type: string}
                    from: {type: string}
                    to: {type: string}
        approved_by: {type: string}
        refused_by: {type: string}
        withdrawn_by: {type: string}
        decided_at: {$ref: "#/components/schemas/MaybeTime"}
        reason: {type: string, description: The reason for the refusal.}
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
    DayOnly:
      type: boolean
      description: >-
        Only the day of the test is known, and `tested_at` is the start of that day. The server moves the test, and the report if necessary, to the tube's last swab of that day.
    Labs:
      type: object
      required: [labs, complete]
      properties:
        complete: {type: boolean, description: "False if a process did not answer, so that a lab may wrongly look silent."}
        labs: {type: array, items: {$ref: "#/components/schemas/LabActivity"}}
    LabActivity:
      type: object
      required: [lab, silent]
      properties:
        lab: {type: string}
        division: {type: string}
        last_result_at: {type: string, format: date-time, description: Absent if no result arrived within 30 days.}
        grant_until: {type: string, format: date-time, description: When the lab's last grant ends.}
        silent: {type: boolean}
    LayoutChoices:
      type: array
      items:
        type: object
        required: [value, label]
        properties:
          value: {type: string}
          label: {type: string}
    FileRead:
      type: object
      required: [format, columns, notes, rows]
      properties:
        survey: {$ref: "#/components/schemas/LayoutSurvey"}
        format: {type: string}
        columns:
          description: Empty if each row is a single cell of JSON.
          type: array
          items:
            type: object
            required: [name]
            properties:
              name: {type: string}
              field:
                type: string
                description: The result field that the column maps to, such as `tube`. Absent if there is no such field.
        notes: {type: array, items: {type: string}}
        note_details:
          type: array
          description: The stable code and the values of each note.
          items:
            type: object
            required: [code]
            properties:
              code: {type: string}
              values: {type: array, items: {type: string}}
        omitted: {type: integer, description: How many rows are omitted.}
        rows:
          type: array
          items:
            type: object
            required: [line, cells]
            properties:
              line: {type: integer, description: The line number as the file's user sees it.}
              sheet: {type: string}
              result: {$ref: "#/components/schemas/Result"}
              code: {type: string}
              message: {type: string}
              fix: {type: string}
              registration: {type: object, additionalProperties: true, description: A row for /v1/registrations/batch.}
              warning:
                type: object
                description: Why the sender should look at a row that can be sent.
                properties:
                  code: {type: string}
                  message: {type: string}
                  fix: {type: string}
                  subject: {type: string}
              finding: {$ref: "#/components/schemas/Finding"}
              field: {type: string, description: The field whose cell caused the error.}
              subject:
                type: string
                description: "The subject of the message: the Chinese header of `field`, or a test as named in the file."
              omitted:
                type: boolean
                description: >-
                  The row is not meant for the province, for example a result of another test, and needs no fix. `code` and `message` give the reason.
              positive:
                type: object
                additionalProperties: true
                description: >-
                  The row is a rejected positive or inconclusive result. Send this to POST /v1/results/batch, or to /v1/findings/batch if it has a `disease`. It counts for nobody, and opens a task for the county.
              held:
                type: string
                enum: [unknown_test, results_differ, row_in_doubt]
                description: >-
                  A title, heading, comment or another row blocks this row with this code, regardless of other errors. To resubmit a fixed row, include its code and message in the columns row, code, message and fix. An empty code removes the block.
              cells: {type: array, items: {type: string}}
    Result:
      type: object
      description: >-
        `outcome`, `tested_at` and `reported_at` are required unless `status` is `withdrawn`. A `method` that names an antigen or antibody test is rejected (`not_nucleic_acid`). After an outbreak has been declared or ended, a result whose barcode is missing a stored row is rejected with `swab_counted`, `report_counted` or `swab_of_other_disease`. `document` or `person` names the patient: if only other people's swabs have the number, the row is rejected (`other_patient`). A rejected positive or inconclusive result opens a task for the lab's county, and its answer has the `remark` `positive_held`.
      required: [tube, lab]
      additionalProperties: false
      properties:
        tube: {$ref: "#/components/schemas/TubeCode"}
        lab: {$ref: "#/components/schemas/Id"}
        site:
          allOf: [{$ref: "#/components/schemas/OptionalId"}]
          description: >-
            The site that took the swab. Without it or a patient, a number that two sites use is rejected (`number_ambiguous`).
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
        held:
          type: boolean
          description: The sender cannot vouch for the row. It is rejected (`held_by_sender`), and a positive opens a task.
        revision: {type: integer, minimum: 1, maximum: 1000, default: 1}
        status:
          type: string
          enum: [final, corrected, withdrawn]
          default: final
          description: >-
            `corrected` replaces, and `withdrawn` retracts, this lab's reports for this sampling up to `reported_at`, including reports that arrive later. Neither needs a `revision`. A withdrawal without its two times is rejected (`withdrawal_unclear`) unless exactly one result matches.
        outcome: {$ref: "#/components/schemas/Outcome"}
        received_at: {$ref: "#/components/schemas/Time"}
        tested_at: {$ref: "#/components/schemas/Time"}
        day_only: {$ref: "#/components/schemas/DayOnly"}
        reported_at: {$ref: "#/components/schemas/Time"}
        method: {$ref: "#/components/schemas/OptionalId"}
        operator: {$ref: "#/components/schemas/OptionalId"}
    Finding:
      type: object
      description: >-
        `outcome` is required unless `status` is `withdrawn`. An invalid row is rejected with `unknown_test`, `invalid_value`, `wrong_unit` or `value_out_of_range`. A row is rejected with `swab_counted` if its swab was counted but not stored, and with `report_counted` if its barcode may be missing a report. Send a counted swab again to store it. The swab then gets the conflict `tube_shared` if it does not fit its tube, and is rejected with `disease_needed` if it names no disease.
      required: [tube, lab, disease, test, tested_at, reported_at]
      additionalProperties: false
      properties:
        tube: {$ref: "#/components/schemas/TubeCode"}
        lab: {$ref: "#/components/schemas/Id"}
        site:
          allOf: [{$ref: "#/components/schemas/OptionalId"}]
          description: >-
            The site that took the swab. Without it or a patient, a number that two sites use is rejected (`number_ambiguous`).
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
        held:
          type: boolean
          description: The sender cannot vouch for the row. It is rejected (`held_by_sender`), and a positive opens a task.
        disease: {type: string, description: A disease id from GET /v1/tests.}
        test: {type: string}
        status: {type: string, enum: [final, corrected, withdrawn], default: final, description: The same as `status` in Result.}
        outcome: {$ref: "#/components/schemas/Outcome"}
        value:
          oneOf: [{type: string, maxLength: 64}, {type: number}]
          description: The measured value, such as 28.1, >40 or 1:160. The outcome is not derived from it.
        unit: {type: string, description: Defaults to the test's unit.}
        received_at: {$ref: "#/components/schemas/Time"}
        tested_at: {$ref: "#/components/schemas/Time"}
        day_only: {$ref: "#/components/schemas/DayOnly"}
        reported_at: {$ref: "#/components/schemas/Time"}
        operator: {$ref: "#/components/schemas/OptionalId"}
    SiteOpening:
      type: object
      required: [site]
      additionalProperties: false
      properties:
        site: {$ref: "#/components/schemas/Id"}
        name: {type: string, maxLength: 128}
        division: {$ref: "#/components/schemas/Division"}
        opened_at: {$ref: "#/components/schemas/Time"}
        operator: {$ref: "#/components/schemas/OptionalId"}
    Position:
      type: object
      nullable: true
      required: [lat, lon, datum]
      additionalProperties: false
      properties:
        lat: {type: number}
        lon: {type: number}
        datum: {type: string, description: "One of wgs84, gcj02 and bd09. Responses use wgs84."}
    Listing:
      type: object
      required: [site, name]
      additionalProperties: false
      properties:
        site: {$ref: "#/components/schemas/Id"}
        name: {type: string}
        division: {$ref: "#/components/schemas/Division"}
        address: {type: string}
        note: {type: string}
        hours: {type: string, example: "周一至周五 8:30-12:00"}
        state: {type: string, enum: [open, closed]}
        seats: {type: integer, minimum: 0, maximum: 500, description: The number of seats per half hour.}
        position: {$ref: "#/components/schemas/Position"}
        operator: {$ref: "#/components/schemas/OptionalId"}
    Queue:
      type: object
      nullable: true
      required: [minutes, level, at]
      additionalProperties: false
      properties:
        minutes: {type: integer}
        level: {type: string, enum: [short, busy, crowded]}
        at: {$ref: "#/components/schemas/Time"}
    PublicSite:
      type: object
      required: [site, name, division, address, note, position, hours, today, open, seats, queue]
      additionalProperties: false
      properties:
        site: {type: string}
        name: {type: string}
        division: {type: string}
        address: {type: string}
        note: {type: string}
        position: {$ref: "#/components/schemas/Position"}
        hours: {type: string}
        today: {type: array, items: {type: string, example: "08:30-12:00"}}
        open: {type: boolean}
        opens_at: {$ref: "#/components/schemas/Time"}
        closes_at: {$ref: "#/components/schemas/Time"}
        seats: {type: integer}
        queue: {$ref: "#/components/schemas/Queue"}
    PublicSites:
      type: object
      required: [sites, counties]
      additionalProperties: false
      properties:
        sites: {type: array, items: {$ref: "#/components/schemas/PublicSite"}}
        next: {type: string}
        counties:
          type: array
          items:
            type: object
            description: A county, with the centre of its sites in wgs84.
            properties:
              division: {type: string}
              sites: {type: integer}
              radius_m: {type: integer}
              lat: {type: number}
              lon: {type: number}
    Slot:
      type: object
      required: [start, end, free, booked]
      additionalProperties: false
      properties:
        start: {$ref: "#/components/schemas/Time"}
        end: {$ref: "#/components/schemas/Time"}
        free: {type: integer}
        booked: {type: integer}
    Slots:
      type: object
      required: [site, slots]
      additionalProperties: false
      properties:
        site: {$ref: "#/components/schemas/PublicSite"}
        slots: {type: array, items: {$ref: "#/components/schemas/Slot"}}
        paused: {type: array, items: {type: string, format: date}}
    Waiting:
      type: object
      required: [minutes]
      additionalProperties: false
      properties:
        minutes: {type: integer, minimum: 0, maximum: 600}
    Whose:
      type: object
      additionalProperties: false
      properties:
        person: {$ref: "#/components/schemas/Person"}
        document: {$ref: "#/components/schemas/Document"}
    BookingRequest:
      type: object
      required: [site, start]
      additionalProperties: false
      properties:
        person: {$ref: "#/components/schemas/Person"}
        document: {$ref: "#/components/schemas/Document"}
        site: {$ref: "#/components/schemas/Id"}
        start: {$ref: "#/components/schemas/Time"}
        replaces: {type: string, description: The booking to move.}
    Cancelling:
      type: object
      required: [booking]
      additionalProperties: false
      properties:
        person: {$ref: "#/components/schemas/Person"}
        document: {$ref: "#/components/schemas/Document"}
        booking: {type: string}
    Seat:
      type: object
      required: [person, start, end, seat, state]
      additionalProperties: false
      properties:
        person: {$ref: "#/components/schemas/Person"}
        start: {$ref: "#/components/schemas/Time"}
        end: {$ref: "#/components/schemas/Time"}
        seat: {type: integer}
        state: {type: string, enum: [provisional, confirmed, contested, cancelled]}
    Booked:
      type: object
      required: [site, day, bookings, stale]
      additionalProperties: false
      properties:
        site: {type: string}
        day: {type: string, format: date}
        bookings: {type: array, items: {$ref: "#/components/schemas/Seat"}}
        next: {type: string}
        stale: {type: boolean}
    Booking:
      type: object
      required: [booking, person, start, end, seat, state, site, name, address]
      additionalProperties: false
      properties:
        booking: {type: string}
        person: {$ref: "#/components/schemas/Person"}
        start: {$ref: "#/components/schemas/Time"}
        end: {$ref: "#/components/schemas/Time"}
        seat: {type: integer}
        state: {type: string, enum: [provisional, confirmed, contested, cancelled]}
        site: {type: string}
        name: {type: string}
        address: {type: string}
        twice: {type: boolean, description: The person has another booking on that day.}
        site_closed: {type: boolean, description: The slot is now outside the site's opening hours.}
        one_carrier:
          type: boolean
          description: The other carrier has not confirmed the cancellation, so it can still be lost.
    Bookings:
      type: object
      required: [bookings, stale]
      additionalProperties: false
      properties:
        bookings: {type: array, items: {$ref: "#/components/schemas/Booking"}}
        stale: {type: boolean}
    Site:
      type: object
      required: [site, name, division, opened_at, operator, as_of, stale]
      additionalProperties: false
      properties:
        site: {type: string}
        name: {type: string}
        division: {type: string}
        opened_at: {$ref: "#/components/schemas/MaybeTime"}
        operator: {type: string}
        as_of:
          nullable: true
          type: string
          format: date-time
          description: The time of the latest log entry that the response reflects. Null if there is no entry yet.
        stale:
          type: boolean
          description: No quorum confirmed that the data is current, so acknowledged writes may be missing.
    Pool:
      description: How many people one tube holds.
      oneOf: [{type: string, enum: ["1", "5", "10", "20", household]}, {type: integer, enum: [1, 5, 10, 20]}]
    PoolName: {type: string, enum: ["1", "5", "10", "20", household, unknown]}
    TubeOpening:
      type: object
      required: [tube, pool]
      additionalProperties: false
      properties:
        tube: {$ref: "#/components/schemas/TubeCode"}
        pool: {$ref: "#/components/schemas/Pool"}
        site: {$ref: "#/components/schemas/OptionalId"}
        opened_at: {$ref: "#/components/schemas/Time"}
        operator: {$ref: "#/components/schemas/OptionalId"}
        from:
          type: array
          items: {type: string}
          description: Must be empty. Pooling other tubes is rejected with pool_of_pools.
    Sealing:
      type: object
      additionalProperties: false
      properties:
        sealed_at: {$ref: "#/components/schemas/Time"}
        operator: {$ref: "#/components/schemas/OptionalId"}
        count:
          type: integer
          minimum: 0
          maximum: 64
          description: The manual count of swabs, which must match the registrations. 0 or absent means not counted.
    SwabName:
      type: string
      description: >-
        The person's name, shortened to 200 bytes. It is kept encrypted with the document, for the officer in charge of a result that is not negative. A duplicate from the same site adds a name or telephone that the swab lacks.
    SwabPhone: {type: string, description: "The person's telephone, shortened to 64 bytes, and kept like the name."}
    Registration:
      type: object
      required: [tube, pool, site, sampled_at]
      additionalProperties: false
      description: Send either `person` or `document`.
      properties:
        tube: {$ref: "#/components/schemas/TubeCode"}
        pool: {$ref: "#/components/schemas/Pool"}
        site: {$ref: "#/components/schemas/Id"}
        person: {$ref: "#/components/schemas/Person"}
        document: {$ref: "#/components/schemas/Document"}
        name: {$ref: "#/components/schemas/SwabName"}
        phone: {$ref: "#/components/schemas/SwabPhone"}
        sampled_at: {$ref: "#/components/schemas/Time"}
        channel: {type: string, enum: [code, id_card, manual, offline]}
        operator: {$ref: "#/components/schemas/OptionalId"}
        device: {$ref: "#/components/schemas/OptionalId"}
        division: {$ref: "#/components/schemas/Division"}
        revision:
          type: integer
          minimum: 0
          maximum: 1000
          description: Increase it by one to register the person again after a void.
        disease:
          type: string
          description: >-
            The id of a published disease, if the swab is not for COVID-19. Outside that disease's outbreaks, the swab is counted but not stored.
        alone_at:
          type: array
          items: {nullable: true}
          description: >-
            Only in a batch or its validation: the times of a result, with null for an unknown time. If such a result could apply to somebody else, the row gets the conflict tube_shared, even when it is repeated. The times are not stored.
    Packing:
      type: object
      required: [box, tubes]
      additionalProperties: false
      properties:
        box: {$ref: "#/components/schemas/Id"}
        tubes: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/TubeCode"}}
        packed_at: {$ref: "#/components/schemas/Time"}
        operator: {$ref: "#/components/schemas/OptionalId"}
    Receiving:
      type: object
      required: [lab]
      additionalProperties: false
      description: Send either `tubes` or `box`.
      properties:
        lab: {$ref: "#/components/schemas/Id"}
        tubes: {type: array, maxItems: 1000, items: {$ref: "#/components/schemas/TubeCode"}}
        box: {$ref: "#/components/schemas/OptionalId"}
        received_at: {$ref: "#/components/schemas/Time"}
        operator: {$ref: "#/components/schemas/OptionalId"}
    Correcting:
      type: object
      required: [tube, operator, reason]
      additionalProperties: false
      properties:
        tube: {$ref: "#/components/schemas/TubeCode"}
        person: {$ref: "#/components/schemas/Person"}
        document: {$ref: "#/components/schemas/Document"}
        revision: {type: integer, minimum: 0, maximum: 1000}
        lab: {$ref: "#/components/schemas/OptionalId"}
        outcome: {$ref: "#/components/schemas/Outcome"}
        tested_at:
          type: string
          format: date-time
          description: Selects the result if the barcode was reused and two days had the same outcome.
        reported_at: {type: string, format: date-time, description: Selects the result if the test has several reports.}
        status:
          type: string
          enum: [final, corrected, withdrawn]
          description: Selects the result if a correction or withdrawal has the same revision.
        sampled_at:
          type: string
          format: date-time
          description: Selects a swab for another disease. Required if the person has several such swabs (`swab_ambiguous`).
        rebind:
          type: object
          additionalProperties: false
          description: >-
            The person that the swab belongs to. An omitted `pool` or `sampled_at` keeps its value. The swab's name and telephone do not move to another person: send `name` and `phone`, or the new task has only the details that the province already knows of that person.
          properties:
            person: {$ref: "#/components/schemas/Person"}
            document: {$ref: "#/components/schemas/Document"}
            name: {$ref: "#/components/schemas/SwabName"}
            phone: {$ref: "#/components/schemas/SwabPhone"}
            pool: {$ref: "#/components/schemas/Pool"}
            sampled_at: {$ref: "#/components/schemas/Time"}
        corrected_at: {$ref: "#/components/schemas/Time"}
        operator: {$ref: "#/components/schemas/Id"}
        reason: {type: string, minLength: 1, maxLength: 500}
    Tube:
      type: object
      required: [tube, pool, outcome, revision, sampled_at, received_at, reported_at, opened, sealed, boxes, receptions, members, results, corrections, conflicts, as_of, stale]
      additionalProperties: false
      properties:
        tube: {type: string}
        pool: {$ref: "#/components/schemas/PoolName"}
        outcome: {type: string, enum: [pending, negative, positive, inconclusive, invalid, conflict]}
        revision: {type: integer, minimum: 0, description: "The revision of the outcome, or 0 while the outcome is pending."}
        sampled_at: {$ref: "#/components/schemas/MaybeTime"}
        received_at: {$ref: "#/components/schemas/MaybeTime"}
        reported_at: {$ref: "#/components/schemas/MaybeTime"}
        opened:
          type: object
          nullable: true
          required: [pool, site, opened_at, operator]
          additionalProperties: false
          properties:
            pool: {$ref: "#/components/schemas/PoolName"}
            site: {type: string}
            opened_at: {$ref: "#/components/schemas/MaybeTime"}
            operator: {type: string}
        sealed:
          type: object
          nullable: true
          required: [sealed_at, operator, count]
          additionalProperties: false
          properties:
            sealed_at: {$ref: "#/components/schemas/MaybeTime"}
            operator: {type: string}
            count: {type: integer, minimum: 0}
        boxes:
          type: array
          items:
            type: object
            required: [box, packed_at, operator]
            additionalProperties: false
            properties:
              box: {type: string}
              packed_at: {$ref: "#/components/schemas/MaybeTime"}
              operator: {type: string}
        receptions: {type: array, items: {$ref: "#/components/schemas/Reception"}}
        members:
          type: array
          items:
            type: object
            required: [person, live, revision, voided_revision, sampled_at, registered_at, flags]
            additionalProperties: false
            properties:
              person: {$ref: "#/components/schemas/Person"}
              live: {type: boolean, description: The registration has not been voided.}
              revision: {type: integer, minimum: 0}
              voided_revision: {type: integer, minimum: 0, description: Registrations up to this revision are void.}
              disease: {type: string, description: The disease that the swab was taken for. Absent for COVID-19.}
              pool: {$ref: "#/components/schemas/PoolName"}
              site: {type: string}
              sampled_at: {$ref: "#/components/schemas/MaybeTime"}
              registered_at: {$ref: "#/components/schemas/MaybeTime"}
              channel: {type: string, enum: [code, id_card, manual, offline, unknown]}
              operator: {type: string}
              device: {type: string}
              division: {type: string}
              flags:
                type: array
                description: Warnings about the document number.
                items: {type: string, enum: [check_digit, birth_date, old_form, other_kind]}
        results: {type: array, items: {$ref: "#/components/schemas/TubeResult"}}
        withdrawals:
          type: array
          description: Absent if there are no withdrawals.
          items: {$ref: "#/components/schemas/TubeResult"}
        corrections:
          type: array
          items:
            type: object
            required: [of, revision, corrected_at, operator, reason]
            additionalProperties: false
            properties:
              of: {type: string, enum: [registration, result]}
              person: {$ref: "#/components/schemas/Person"}
              revision: {type: integer, minimum: 0}
              lab: {type: string}
              outcome: {$ref: "#/components/schemas/Outcome"}
              rebind_to: {$ref: "#/components/schemas/Person"}
              corrected_at: {$ref: "#/components/schemas/MaybeTime"}
              operator: {type: string}
              reason: {type: string}
        conflicts: {$ref: "#/components/schemas/Conflicts"}
        uses: {$ref: "#/components/schemas/Uses"}
        as_of: {$ref: "#/components/schemas/MaybeTime"}
        stale: {type: boolean}
    Conflicts:
      type: array
      items: {type: string, enum: [outcome, overfull, pool, after_seal, rebound_twice, tested_before_swab]}
    Reception:
      type: object
      required: [lab, received_at, operator]
      additionalProperties: false
      properties:
        lab: {type: string}
        box: {type: string}
        received_at: {$ref: "#/components/schemas/MaybeTime"}
        operator: {type: string}
    Box:
      type: object
      required: [box, count, tubes, receptions, as_of, stale]
      additionalProperties: false
      properties:
        box: {type: string}
        count: {type: integer, minimum: 0}
        tubes: {type: array, items: {type: string}}
        receptions: {type: array, items: {$ref: "#/components/schemas/Reception"}}
        as_of: {$ref: "#/components/schemas/MaybeTime"}
        stale: {type: boolean}
    TubeResult:
      type: object
      required: [lab, revision, received_at, tested_at, reported_at, method, operator, voided]
      description: Only a withdrawal may lack `outcome`.
      additionalProperties: false
      properties:
        lab: {type: string}
        revision: {type: integer, minimum: 0}
        outcome: {$ref: "#/components/schemas/Outcome"}
        received_at: {$ref: "#/components/schemas/MaybeTime"}
        tested_at: {$ref: "#/components/schemas/MaybeTime"}
        reported_at: {$ref: "#/components/schemas/MaybeTime"}
        method: {type: string}
        operator: {type: string}
        status: {type: string, enum: [corrected, withdrawn]}
        voided: {type: boolean, description: "A correction voided the result, or its lab corrected or withdrew it."}
    Uses:
      type: array
      description: >-
        For a reused barcode, each sampling with its people and results, oldest first. The last entry can hold results that have no swab yet.
      items:
        type: object
        required: [opened_at, outcome, members, results]
        additionalProperties: false
        properties:
          opened_at: {$ref: "#/components/schemas/MaybeTime"}
          outcome: {type: string, enum: [pending, negative, positive, inconclusive, invalid, conflict]}
          members: {type: array, items: {type: string}}
          results: {type: array, items: {$ref: "#/components/schemas/TubeResult"}}
    Worklist:
      type: object
      required: [worklist, entries, as_of, stale]
      additionalProperties: false
      properties:
        worklist: {type: string}
        entries:
          type: array
          items:
            type: object
            required: [tube, since, hours_waiting]
            additionalProperties: false
            properties:
              tube: {type: string}
              since: {$ref: "#/components/schemas/MaybeTime"}
              hours_waiting: {type: number, nullable: true}
              conflicts: {$ref: "#/components/schemas/Conflicts"}
              uses: {$ref: "#/components/schemas/Uses"}
        next: {type: string, description: Send it as `after` to get the next page. Absent on the last page.}
        as_of: {$ref: "#/components/schemas/MaybeTime"}
        stale:
          type: boolean
          description: >-
            The process lacks recent records, or the province is being restored, so entries may be missing. An empty last page is never stale: the process answers 503 instead.
