tags:
  - {name: results, description: Lab results.}
paths:
  /v1/results:
    post:
      operationId: report
      tags: [results]
      x-roles: [lab]
      x-scope: lab
      summary: Report the result of a tube
      parameters:
        - $ref: "common.yaml#/components/parameters/Key"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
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
        "200": {$ref: "common.yaml#/components/responses/Written"}
        "400": {$ref: "common.yaml#/components/responses/Problem"}
        "403": {$ref: "common.yaml#/components/responses/Problem"}
        "404": {$ref: "common.yaml#/components/responses/Problem"}
        "409": {$ref: "common.yaml#/components/responses/Problem"}
        "413": {$ref: "common.yaml#/components/responses/Problem"}
        "422": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "500": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        "504": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/results/batch:
    parameters: [{$ref: "#/components/parameters/OwnSite"}]
    post:
      operationId: reportBatch
      tags: [results]
      x-roles: [lab]
      x-scope: lab
      summary: Report up to 1000 results, validating each row separately
      parameters:
        - $ref: "common.yaml#/components/parameters/Key"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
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
        "200": {$ref: "common.yaml#/components/responses/Written"}
        "400": {$ref: "common.yaml#/components/responses/Problem"}
        "403": {$ref: "common.yaml#/components/responses/Problem"}
        "404": {$ref: "common.yaml#/components/responses/Problem"}
        "409": {$ref: "common.yaml#/components/responses/Problem"}
        "413": {$ref: "common.yaml#/components/responses/Problem"}
        "422": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "500": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        "504": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
        "200": {$ref: "common.yaml#/components/responses/Written"}
        "400": {$ref: "common.yaml#/components/responses/Problem"}
        "403": {$ref: "common.yaml#/components/responses/Problem"}
        "404": {$ref: "common.yaml#/components/responses/Problem"}
        "409": {$ref: "common.yaml#/components/responses/Problem"}
        "413": {$ref: "common.yaml#/components/responses/Problem"}
        "422": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "500": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        "504": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/results/tubes:
    post:
      operationId: chooseResultTubes
      tags: [results]
      x-roles: [lab]
      summary: Get the codes under which to send results whose numbers may not be unique
      description: >-
        For results and findings that are sent without their swabs. Put each row's code into its `tube`. With `site`,
        a result gets the code of that site's swab. If the site has no such swab yet, the result gets the site's
        suffix, and waits there for the swab. Without `site`, the code is empty if a site has used the number as its
        own in the three days before the test: do not send that row. A row that is invalid, or names another lab than
        the caller's, keeps its number. Nothing is stored.
      parameters:
        - name: numbers
          in: query
          required: true
          description: >-
            `own`: the site assigns its numbers itself. `unknown`: a result also keeps its number if a booth has opened,
            sealed or packed that tube, or if the lab has already reported the test under the number.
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
                      The rows, counted from 0, whose code has got a suffix and has no swab. Send them, and tell the
                      user. If another site took the swab, the result must be sent again under its printed number.
              example: {tubes: [202209050001-GZQNH7S4], waiting: [0]}
        "400": {$ref: "common.yaml#/components/responses/Problem"}
        "403": {$ref: "common.yaml#/components/responses/Problem"}
        "413": {$ref: "common.yaml#/components/responses/Problem"}
        "422": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "500": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        "504": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/results/file:
    post:
      operationId: readFile
      tags: [results]
      x-roles: [lab]
      summary: Parse a lab's results file without storing it
      description: >-
        Accepts the same files as `qianma upload results`, up to 4 MiB and 10,000 rows: Excel, CSV, LibreOffice, HTML,
        JSON or HL7, optionally in a zip archive. Each row is returned as a `result` for `/v1/results/batch`, as a
        `finding` for `/v1/findings/batch`, or with an error. A line with several tests produces one row per test. Rows
        for unpublished tests are `omitted`. The server parses one file at a time, and responds with 429 if a file has
        waited for 10 s.
      parameters:
        - name: lab
          in: query
          description: The lab to use if the file does not name a lab.
          schema: {$ref: "common.yaml#/components/schemas/Id"}
        - name: with_swabs
          in: query
          description: The file also holds the swabs, so a row without a result is omitted instead of rejected.
          schema: {type: boolean}
        - name: hidden
          in: query
          description: >-
            Whether to read or skip rows that are hidden, filtered out or struck through. If omitted, each such row gets
            the code `hidden`.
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
                    A JSON object of answers by question id. If it is present, even if empty, the rows are parsed with
                    `survey.profile`.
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
        "413": {$ref: "common.yaml#/components/responses/Problem"}
        "422": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/registrations/file:
    post:
      operationId: readSwabFile
      tags: [results]
      x-roles: [booth]
      summary: Parse a site's file of swabs without storing it
      description: >-
        Accepts the same files as `qianma upload registrations`, up to 4 MiB and 10,000 rows. Each row is returned as a
        `registration` for `/v1/registrations/batch`, or with an error. A registration has a name and a telephone only
        if the profile says so.
      parameters:
        - name: site
          in: query
          description: The sender's site. It is used if the file names no site, and the survey asks whether other names mean it.
          schema: {$ref: "common.yaml#/components/schemas/Id"}
        - name: with_results
          in: query
          description: The file also holds the swabs' results, so the survey asks whether its numbers are the site's own.
          schema: {type: boolean}
        - name: hidden
          in: query
          description: >-
            Whether to read or skip rows that are hidden, filtered out or struck through. If omitted, each such row gets
            the code `hidden`.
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
                    A JSON object of answers by question id. If it is present, even if empty, the rows are parsed with
                    `survey.profile`.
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
        "413": {$ref: "common.yaml#/components/responses/Problem"}
        "422": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/labs:
    get:
      operationId: listLabs
      tags: [results]
      x-roles: [officer, operator]
      summary: List the labs by when they last sent a result
      description: >-
        Lists the labs that have a grant, or have sent a result within 30 days, the longest silent first. An office sees
        the labs whose territory overlaps its own.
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/findings:
    post:
      operationId: reportFinding
      tags: [results]
      x-roles: [lab]
      x-scope: lab
      summary: "Report a finding: the result of a published test for a disease other than COVID-19"
      parameters:
        - $ref: "common.yaml#/components/parameters/Key"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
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
        "200": {$ref: "common.yaml#/components/responses/Written"}
        "400": {$ref: "common.yaml#/components/responses/Problem"}
        "403": {$ref: "common.yaml#/components/responses/Problem"}
        "404": {$ref: "common.yaml#/components/responses/Problem"}
        "409": {$ref: "common.yaml#/components/responses/Problem"}
        "413": {$ref: "common.yaml#/components/responses/Problem"}
        "422": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "500": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        "504": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/findings/batch:
    parameters: [{$ref: "#/components/parameters/OwnSite"}]
    post:
      operationId: reportFindings
      tags: [results]
      x-roles: [lab]
      x-scope: lab
      summary: Report up to 1000 findings, validating each row separately
      parameters:
        - $ref: "common.yaml#/components/parameters/Key"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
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
        "200": {$ref: "common.yaml#/components/responses/Written"}
        "400": {$ref: "common.yaml#/components/responses/Problem"}
        "403": {$ref: "common.yaml#/components/responses/Problem"}
        "404": {$ref: "common.yaml#/components/responses/Problem"}
        "409": {$ref: "common.yaml#/components/responses/Problem"}
        "413": {$ref: "common.yaml#/components/responses/Problem"}
        "422": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "500": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        "504": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
        "200": {$ref: "common.yaml#/components/responses/Written"}
        "400": {$ref: "common.yaml#/components/responses/Problem"}
        "403": {$ref: "common.yaml#/components/responses/Problem"}
        "404": {$ref: "common.yaml#/components/responses/Problem"}
        "409": {$ref: "common.yaml#/components/responses/Problem"}
        "413": {$ref: "common.yaml#/components/responses/Problem"}
        "422": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "500": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        "504": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/findings/counts:
    get:
      operationId: countFindings
      tags: [results]
      x-roles: [officer]
      summary: Count the province's findings by test day, disease, test and outcome, during and outside outbreaks
      description: >-
        COVID-19 is included after its outbreak has ended. A period with more than a million tests is rejected
        (`too_large`).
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
                  as_of: {$ref: "common.yaml#/components/schemas/MaybeTime"}
                  stale: {type: boolean}
              example:
                counts: [{day: "2022-09-05", disease: measles, test: rna, outcome: negative, count: 12}]
                as_of: "2022-09-05T08:00:00Z"
                stale: false
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/findings/tubes/{tube}:
    get:
      operationId: showFindings
      tags: [results]
      x-roles: [lab, officer]
      x-scope: division
      summary: Get a tube's swabs for all diseases, and its findings for diseases other than COVID-19
      description: >-
        If access control is enforced, an officer sees the swabs in their territory and the findings that may concern
        them. A lab sees no swabs, and sees every lab's findings for the tests that it has reported itself.
      parameters:
        - $ref: "tubes.yaml#/components/parameters/Tube"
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
                        outcome: {$ref: "common.yaml#/components/schemas/Outcome"}
                        value: {type: string}
                        unit: {type: string}
                        tested_at: {$ref: "common.yaml#/components/schemas/MaybeTime"}
                        reported_at: {$ref: "common.yaml#/components/schemas/MaybeTime"}
                        verdict:
                          type: string
                          enum: [pending, negative, positive, inconclusive, invalid, conflict]
                          description: >-
                            The combined outcome of all reports of this test for its swabs. `pending` means that no
                            report applies.
                  as_of: {$ref: "common.yaml#/components/schemas/MaybeTime"}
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  parameters:
    OwnSite:
      name: own_site
      in: query
      description: >-
        The sender's own site, for rows without `site`. Such a row follows this site's swab, or else a booth's tube.
        With neither, it waits for this site's swab.
      schema: {type: string}
  schemas:
    LayoutSurvey:
      description: >-
        How a file that was sent in a form would be parsed. After the sender confirms it, save `profile` and send it
        with later files.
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
        Only the day of the test is known, and `tested_at` is the start of that day. The server moves the test, and the
        report if necessary, to the tube's last swab of that day.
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
                  The row is not meant for the province, for example a result of another test, and needs no fix. `code`
                  and `message` give the reason.
              positive:
                type: object
                additionalProperties: true
                description: >-
                  The row is a rejected positive or inconclusive result. Send this to POST /v1/results/batch, or to
                  /v1/findings/batch if it has a `disease`. It counts for nobody, and opens a task for the county.
              held:
                type: string
                enum: [unknown_test, results_differ, row_in_doubt]
                description: >-
                  A title, heading, comment or another row blocks this row with this code, regardless of other errors.
                  To resubmit a fixed row, include its code and message in the columns row, code, message and fix. An
                  empty code removes the block.
              cells: {type: array, items: {type: string}}
    Result:
      type: object
      description: >-
        `outcome`, `tested_at` and `reported_at` are required unless `status` is `withdrawn`. A `method` that names an
        antigen or antibody test is rejected (`not_nucleic_acid`). After an outbreak has been declared or ended, a
        result whose barcode is missing a stored row is rejected with `swab_counted`, `report_counted` or
        `swab_of_other_disease`. `document` or `person` names the patient: if only other people's swabs have the
        number, the row is rejected (`other_patient`). A rejected positive or inconclusive result opens a task for the
        lab's county, and its answer has the `remark` `positive_held`.
      required: [tube, lab]
      additionalProperties: false
      properties:
        tube: {$ref: "common.yaml#/components/schemas/TubeCode"}
        lab: {$ref: "common.yaml#/components/schemas/Id"}
        site:
          allOf: [{$ref: "common.yaml#/components/schemas/OptionalId"}]
          description: >-
            The site that took the swab. Without it or a patient, a number that two sites use is rejected
            (`number_ambiguous`).
        document: {$ref: "common.yaml#/components/schemas/Document"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        held:
          type: boolean
          description: The sender cannot vouch for the row. It is rejected (`held_by_sender`), and a positive opens a task.
        revision: {type: integer, minimum: 1, maximum: 1000, default: 1}
        status:
          type: string
          enum: [final, corrected, withdrawn]
          default: final
          description: >-
            `corrected` replaces, and `withdrawn` retracts, this lab's reports for this sampling up to `reported_at`,
            including reports that arrive later. Neither needs a `revision`. A withdrawal without its two times is
            rejected (`withdrawal_unclear`) unless exactly one result matches.
        outcome: {$ref: "common.yaml#/components/schemas/Outcome"}
        received_at: {$ref: "common.yaml#/components/schemas/Time"}
        tested_at: {$ref: "common.yaml#/components/schemas/Time"}
        day_only: {$ref: "#/components/schemas/DayOnly"}
        reported_at: {$ref: "common.yaml#/components/schemas/Time"}
        method: {$ref: "common.yaml#/components/schemas/OptionalId"}
        operator: {$ref: "common.yaml#/components/schemas/OptionalId"}
    Finding:
      type: object
      description: >-
        `outcome` is required unless `status` is `withdrawn`. An invalid row is rejected with `unknown_test`,
        `invalid_value`, `wrong_unit` or `value_out_of_range`. A row is rejected with `swab_counted` if its swab was
        counted but not stored, and with `report_counted` if its barcode may be missing a report. Send a counted swab
        again to store it. The swab then gets the conflict `tube_shared` if it does not fit its tube, and is rejected
        with `disease_needed` if it names no disease.
      required: [tube, lab, disease, test, tested_at, reported_at]
      additionalProperties: false
      properties:
        tube: {$ref: "common.yaml#/components/schemas/TubeCode"}
        lab: {$ref: "common.yaml#/components/schemas/Id"}
        site:
          allOf: [{$ref: "common.yaml#/components/schemas/OptionalId"}]
          description: >-
            The site that took the swab. Without it or a patient, a number that two sites use is rejected
            (`number_ambiguous`).
        document: {$ref: "common.yaml#/components/schemas/Document"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        held:
          type: boolean
          description: The sender cannot vouch for the row. It is rejected (`held_by_sender`), and a positive opens a task.
        disease: {type: string, description: A disease id from GET /v1/tests.}
        test: {type: string}
        status: {type: string, enum: [final, corrected, withdrawn], default: final, description: The same as `status` in Result.}
        outcome: {$ref: "common.yaml#/components/schemas/Outcome"}
        value:
          oneOf: [{type: string, maxLength: 64}, {type: number}]
          description: The measured value, such as 28.1, >40 or 1:160. The outcome is not derived from it.
        unit: {type: string, description: Defaults to the test's unit.}
        received_at: {$ref: "common.yaml#/components/schemas/Time"}
        tested_at: {$ref: "common.yaml#/components/schemas/Time"}
        day_only: {$ref: "#/components/schemas/DayOnly"}
        reported_at: {$ref: "common.yaml#/components/schemas/Time"}
        operator: {$ref: "common.yaml#/components/schemas/OptionalId"}
