tags:
  - {name: people, description: "Applications, declarations, consents and linked documents."}
paths:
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
                document: {$ref: "common.yaml#/components/schemas/Document"}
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
                  person: {$ref: "common.yaml#/components/schemas/Person"}
                  doubtful: {type: boolean, description: The document number fails its check digit.}
                  holder:
                    type: string
                    maxLength: 512
                    description: The encrypted document. Send it to /v1/code to get an offline token that identifies its holder.
              example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, doubtful: false}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/persons/names:
    post:
      operationId: showNames
      tags: [people]
      x-roles: [officer, approver]
      x-scope: person
      summary: Get the masked names and document numbers for pseudonyms
      description: >-
        Use it when you review a change to a tube, because nucleic stores no names. The lookup of each person is
        audited.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [persons]
              properties:
                persons: {type: array, maxItems: 200, items: {$ref: "common.yaml#/components/schemas/Person"}}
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
                        person: {$ref: "common.yaml#/components/schemas/Person"}
                        name: {type: string, description: The masked name. Absent if no name is stored.}
                        number: {type: string, description: The masked document number. Absent if no number is stored.}
              example: {people: [{person: p_gd3e4bqq4nuofwmx44hom5lbrm, name: 张*}]}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/citizens:
    post:
      operationId: apply
      tags: [people]
      x-roles: [officer, citizen]
      x-scope: person
      summary: Apply for a code
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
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
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/residents/batch:
    post:
      operationId: addResidents
      tags: [people]
      x-roles: [officer]
      x-scope: division
      summary: Enter the rows of a household register
      description: >-
        Each row becomes the person's application, and replaces the county's earlier entry. A row is a duplicate if it
        changes nothing, or if the person has an application from any other source. An optional field that cannot be
        read gives a warning: county_unknown, township_unknown, phone_shortened or guardian_unread. A row with an `action` changes only
        entries of registers: a removal warns with own_application if the person has also applied in the county, and
        is rejected with resident_restricted while anything colours their code. Repeating a request is safe.
      parameters:
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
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
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
                    A JSON object of answers by question id. If it is present, even if empty, the rows are parsed with
                    `survey.profile`.
      responses:
        "200":
          description: The parsed file.
          content:
            application/json:
              schema: {$ref: "vaccinations.yaml#/components/schemas/VaccineFile"}
              example:
                header: [身份证号]
                notes: []
                rows: [{line: 2, cells: ["529900199001280017"], row: {document: {kind: resident, number: "529900199001280017"}}}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/citizens/{person}:
    get:
      operationId: showCitizen
      tags: [people]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Get an applicant's details
      parameters:
        - {name: person, in: path, required: true, schema: {$ref: "common.yaml#/components/schemas/Person"}}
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/guardians:
    post:
      operationId: bind
      tags: [people]
      x-roles: [officer]
      summary: Bind a child to a guardian
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Guardian"}
            example: {person: p_m2xk7vd5qjw3hzr6tnb4cyfa2e, guardian: {person: p_gd3e4bqq4nuofwmx44hom5lbrm}}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/declarations:
    post:
      operationId: declare
      tags: [people]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Submit a health declaration
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Declaration"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, symptoms: [fever], temperature: 38.2}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/declarations/withdrawal:
    post:
      operationId: withdrawDeclaration
      tags: [people]
      x-roles: [citizen, community]
      x-scope: person
      summary: Withdraw the latest declaration of symptoms or contact
      description: >-
        Allowed once in 24 hours (once_a_day). Fails with declaration_unknown if there is no declaration. Fails with
        signed_in_later if the device was signed in with a sign-in code or a grant after the declaration, or if the
        caller relies on a consent that an officer entered after the declaration. The same error applies if the device
        or the consent is newer than the device that made the declaration, and to the last of eight identical
        declarations.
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
              description: Send exactly one of `document` and `person`.
              properties:
                document: {$ref: "common.yaml#/components/schemas/Document"}
                person: {$ref: "common.yaml#/components/schemas/Person"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/consents:
    post:
      operationId: giveConsent
      tags: [people]
      x-roles: [officer, citizen]
      x-scope: person
      summary: Give or renew consent to a guardian, a community worker or a group
      description: >-
        Send exactly one of `guardian`, `community`, `group` and `vaccines` (consent_invalid). The caller is the person,
        their guardian, or an officer who names the signed form in `evidence`. A worker can act for 200 people, and a
        person can have 32 consents (consent_limit). Consent to a worker or group without a grant is stored with the
        warning holder_unknown, and does not apply to anybody who is granted that name later. If an officer enters
        consent to a guardian, it needs approval (awaits_approval). Needs an access token even if access control is not
        enforced.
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
              description: Send exactly one of `document` and `person`.
              properties:
                document: {$ref: "common.yaml#/components/schemas/Document"}
                person: {$ref: "common.yaml#/components/schemas/Person"}
                guardian: {$ref: "common.yaml#/components/schemas/Named"}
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
                    How long the consent lasts. The default and maximum is 90 for a worker and 30 for a group. Consent
                    to a guardian lasts until it is ended.
                evidence: {type: string, maxLength: 300}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, group: school-12, days: 30}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
    get:
      operationId: showConsents
      tags: [people]
      x-roles: [officer, citizen, community, group]
      x-scope: person
      summary: List the consents that a person gave, or the consents given to the caller
      parameters:
        - {name: person, in: query, schema: {$ref: "common.yaml#/components/schemas/Person"}}
        - name: after
          in: query
          schema: {$ref: "common.yaml#/components/schemas/Person"}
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
                  next: {$ref: "common.yaml#/components/schemas/Person"}
                  consents:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [person, role, holder, at]
                      properties:
                        person: {$ref: "common.yaml#/components/schemas/Person"}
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/consents/end:
    post:
      operationId: endConsent
      tags: [people]
      x-roles: [officer, citizen, community, group]
      x-scope: person
      summary: End a consent
      description: >-
        Anybody who can give the consent can end it, and so can the grantee. Fails with consent_missing if no consent
        was given. If the other carrier is unreachable, the request is always stored, with the warning end_unconfirmed.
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
              description: Send exactly one of `document` and `person`.
              properties:
                document: {$ref: "common.yaml#/components/schemas/Document"}
                person: {$ref: "common.yaml#/components/schemas/Person"}
                guardian: {$ref: "common.yaml#/components/schemas/Named"}
                community: {type: string, maxLength: 64, description: The principal of a community worker.}
                group: {type: string, maxLength: 64, description: The unit in a school's or employer's access token.}
                vaccines:
                  type: string
                  maxLength: 64
                  description: The unit in a school's access token. The consent covers only the school's vaccination check.
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, group: school-12}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/persons/export:
    post:
      operationId: exportPerson
      tags: [people]
      x-roles: [citizen]
      x-scope: person
      summary: Export a person's data, for the person or their guardian only
      description: >-
        Needs an access token even if access control is not enforced. The export is audited, and limited to ten an hour
        (rate_exceeded).
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                person: {$ref: "common.yaml#/components/schemas/Person"}
                document: {$ref: "common.yaml#/components/schemas/Document"}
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
                  person: {$ref: "common.yaml#/components/schemas/Person"}
                  at: {type: string, format: date-time}
                  whole: {type: boolean, description: Every data source was reachable.}
                  masked:
                    type: boolean
                    description: >-
                      The caller rests on a sign-in code or a consent. Names, telephones and numbers that it did not send are
                      masked, and most earlier records are left out. A second code from the province's office, or a sign-in at
                      the identity provider, shows them.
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
                        person: {$ref: "common.yaml#/components/schemas/Person"}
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
                            Trips, consents, search notices and the number of visits. Trips before
                            `trips_withheld_before` are omitted, as on the trip card. If `partial` is set, the other
                            carrier may have more data.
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
                        vehicles: {type: array, items: {$ref: "vehicles.yaml#/components/schemas/VehiclePass"}}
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/record:
    get:
      operationId: showRecord
      tags: [people]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Get a person's code and the records behind it, across all linked documents
      parameters:
        - {name: person, in: query, required: true, schema: {$ref: "common.yaml#/components/schemas/Person"}}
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/joins:
    post:
      operationId: join
      tags: [people]
      x-roles: [officer]
      x-scope: division
      summary: Link two identity documents of the same person
      description: >-
        Needs a second person's approval. Restrictions, declarations, tests and doses under either document then apply
        to both documents, at both carriers.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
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
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
    get:
      operationId: showJoins
      tags: [people]
      x-roles: [officer, approver]
      x-scope: person
      summary: List the documents that are linked to a person
      parameters:
        - $ref: "common.yaml#/components/parameters/PersonQuery"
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/partings:
    post:
      operationId: part
      tags: [people]
      x-roles: [officer]
      x-scope: division
      summary: Unlink two identity documents
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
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
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/corrections:
    post:
      operationId: correct
      tags: [people]
      x-roles: [officer]
      x-scope: division
      summary: Retract a declaration, an application or a guardian
      description: The person's county is responsible. If access control is enforced, retracting a declaration needs approval.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Correction"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, fact: f_k5wq2mzt7hxc4bnr3dvj6yplae, reason: entered by mistake}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  schemas:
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
        document: {$ref: "common.yaml#/components/schemas/Document"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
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
                  `remove` withdraws the entries that the county of `division` has made for the person, unless the row
                  names another township than the current entry. `undo` withdraws `entry`, so that the previous entry
                  counts again. `restore` brings back `entry` after a withdrawal.
              person: {$ref: "common.yaml#/components/schemas/Person"}
              deceased: {type: boolean, description: "With `remove`: the person has died, so their own applications in the county are withdrawn too."}
              entry: {type: string, description: "The id of an application that came from a register, for `undo` and `restore`."}
              document: {$ref: "common.yaml#/components/schemas/Document"}
              name: {type: string, maxLength: 150}
              phone: {type: string, description: "Of over 32 bytes, the whole numbers that fit are kept."}
              division: {type: string, description: "The code of the home's county, township or village. The default is the caller's office."}
              township: {type: string, description: "The township's official or everyday name, if `division` is a county."}
              guardian:
                type: object
                additionalProperties: false
                properties:
                  document: {$ref: "common.yaml#/components/schemas/Document"}
                  person: {$ref: "common.yaml#/components/schemas/Person"}
    Application:
      type: object
      additionalProperties: false
      required: [document, name, division]
      properties:
        document: {$ref: "common.yaml#/components/schemas/Document"}
        name: {type: string, minLength: 1, maxLength: 150}
        phone: {type: string, maxLength: 32}
        division: {$ref: "common.yaml#/components/schemas/Division"}
        guardian: {$ref: "#/components/schemas/Who"}
        at: {$ref: "common.yaml#/components/schemas/Time"}
    Citizen:
      type: object
      additionalProperties: false
      required: [person, name, document_kind, doubtful, division, applied_at, stale]
      properties:
        person: {$ref: "common.yaml#/components/schemas/Person"}
        name: {type: string, description: "The first character of the name, followed by asterisks."}
        document_kind: {type: string}
        doubtful: {type: boolean}
        division: {type: string}
        guardian: {$ref: "common.yaml#/components/schemas/Person"}
        applied_at: {type: string, format: date-time}
        stale: {type: boolean}
    Guardian:
      type: object
      additionalProperties: false
      description: Identify the child with exactly one of `document` and `person`.
      required: [guardian]
      properties:
        document: {$ref: "common.yaml#/components/schemas/Document"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        guardian: {$ref: "#/components/schemas/Who"}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        at: {$ref: "common.yaml#/components/schemas/Time"}
    Declaration:
      type: object
      additionalProperties: false
      description: Send exactly one of `document` and `person`.
      properties:
        document: {$ref: "common.yaml#/components/schemas/Document"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        symptoms:
          type: array
          items: {type: string, enum: [fever, cough, fatigue, sore_throat, loss_of_taste, breathless, diarrhoea, other]}
        temperature: {type: number, description: "Degrees Celsius, from 30 to 45. Omit it if not measured."}
        contact: {type: boolean, description: The person had contact with somebody known to be infected.}
        declarant: {type: string, maxLength: 64, description: Who declares on the person's behalf. Stored as a pseudonym.}
        at: {$ref: "common.yaml#/components/schemas/Time"}
    Pair:
      type: object
      additionalProperties: false
      description: Send exactly one of `document` and `person`, and the second document in `other`.
      required: [other, evidence]
      properties:
        document: {$ref: "common.yaml#/components/schemas/Document"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        other: {$ref: "#/components/schemas/Who"}
        evidence: {$ref: "common.yaml#/components/schemas/Sentence"}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        approver: {$ref: "common.yaml#/components/schemas/Operator"}
        source: {$ref: "common.yaml#/components/schemas/Division"}
        at: {$ref: "common.yaml#/components/schemas/Time"}
    Joins:
      type: object
      additionalProperties: false
      required: [person, persons, whole, joins]
      properties:
        person: {$ref: "common.yaml#/components/schemas/Person"}
        persons:
          type: array
          description: The pseudonyms of all directly and indirectly linked documents.
          items: {$ref: "common.yaml#/components/schemas/Person"}
        whole: {type: boolean, description: False if there are more than 8 documents. The code is then not green.}
        joins:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [id, other, parted]
            properties:
              id: {$ref: "common.yaml#/components/schemas/FactID"}
              other: {$ref: "common.yaml#/components/schemas/Person"}
              parted: {type: boolean}
              source: {type: string, description: The office that made the link. Absent for links from release 0.2.}
    Correction:
      type: object
      additionalProperties: false
      description: Send exactly one of `document` and `person`.
      required: [fact, reason]
      properties:
        document: {$ref: "common.yaml#/components/schemas/Document"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        fact: {$ref: "common.yaml#/components/schemas/FactID"}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        reason: {$ref: "common.yaml#/components/schemas/Sentence"}
        at: {$ref: "common.yaml#/components/schemas/Time"}
    Record:
      type: object
      additionalProperties: false
      required: [person, code, documents, entries, whole]
      properties:
        person: {$ref: "common.yaml#/components/schemas/Person"}
        code: {$ref: "codes.yaml#/components/schemas/Presence"}
        whole: {type: boolean, description: False if tests or doses are missing.}
        masked:
          type: boolean
          description: >-
            The caller rests on a sign-in code or a consent. Of the time before, the record has only the tests and doses
            of COVID-19, the appeals, and the restrictions in force.
        tasks:
          type: array
          items: {$ref: "tasks.yaml#/components/schemas/TaskRow"}
          description: >-
            For an officer, the person's tasks in any county, including calls that are done. Tasks for help, arrivals and
            other diseases are listed only while they are open in the officer's territory.
        tasks_unknown: {type: boolean, description: The task of a positive may be missing.}
        acts:
          type: array
          items: {$ref: "tasks.yaml#/components/schemas/TaskAct"}
          description: For an officer, all that was done about the person's tasks.
        proposals:
          type: array
          items: {$ref: "approvals.yaml#/components/schemas/Proposal"}
          description: For an officer, the decisions in their territory that await approval, each with this person's rows.
        documents:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [person]
            properties:
              person: {$ref: "common.yaml#/components/schemas/Person"}
              kind: {type: string}
              name: {type: string, description: Masked.}
              number: {type: string, description: Masked.}
              division: {type: string, description: Where the person lives.}
              joined:
                type: array
                items: {$ref: "common.yaml#/components/schemas/Person"}
                description: The documents that are directly linked to this document.
              guardians:
                type: array
                description: >-
                  Guardians from POST /v1/guardians and from consents. To retract a guardian, send the id to POST
                  /v1/corrections.
                items:
                  type: object
                  required: [id, guardian]
                  properties:
                    id: {$ref: "common.yaml#/components/schemas/FactID"}
                    guardian: {$ref: "common.yaml#/components/schemas/Person"}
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
              measure: {$ref: "approvals.yaml#/components/schemas/ProposedRow"}
              person: {$ref: "common.yaml#/components/schemas/Person"}
              test:
                type: object
                additionalProperties: false
                properties:
                  tube: {type: string}
                  tube_pool: {type: string}
                  province: {type: string, description: "The province that performed the test, if it is not this province."}
                  entered: {type: boolean, description: The test was entered from a report.}
                  outcome: {type: string, enum: [pending, negative, positive, inconclusive, invalid, conflict]}
                  reported_at: {$ref: "common.yaml#/components/schemas/Moment"}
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
              appeal: {$ref: "appeals.yaml#/components/schemas/Appeal"}
