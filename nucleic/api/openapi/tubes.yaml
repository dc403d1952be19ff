tags:
  - {name: tubes, description: "Tubes, swab registrations and boxes."}
paths:
  /v1/tubes:
    get:
      operationId: findTubes
      tags: [tubes]
      x-roles: [booth, lab, officer, approver]
      summary: Find the tubes that have a printed number
      description: >-
        Several sites may print the same number. Lists the tubes with that number that the caller may get, each with
        the code that all other routes take.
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
        "403": {$ref: "common.yaml#/components/responses/Problem"}
        "422": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "500": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        "504": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
    post:
      operationId: openTube
      tags: [tubes]
      x-roles: [booth]
      x-scope: site
      summary: Open a tube with a pool size
      parameters:
        - $ref: "common.yaml#/components/parameters/Key"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/TubeOpening"}
            example: {tube: T2209050001, pool: 10, site: "520103-001"}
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
  /v1/tubes/{tube}:
    get:
      operationId: showTube
      tags: [tubes]
      x-roles: [booth, lab, officer, approver]
      x-scope: division
      summary: Get a tube's full record, including voided and conflicting entries
      description: >-
        If access control is enforced, a booth sees the people swabbed at its site, an officer or approver sees the
        people in their territory, and a lab sees the tubes that it received or reported on. Boxes and worklists are
        filtered in the same way.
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
        "403": {$ref: "common.yaml#/components/responses/Problem"}
        "404": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/tubes/{tube}/seal:
    post:
      operationId: sealTube
      tags: [tubes]
      x-roles: [booth]
      x-scope: site
      summary: Seal a tube, optionally checking the number of people in it
      parameters:
        - $ref: "#/components/parameters/Tube"
        - $ref: "common.yaml#/components/parameters/Key"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: false
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Sealing"}
            example: {count: 10}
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
  /v1/registrations:
    post:
      operationId: register
      tags: [tubes]
      x-roles: [booth]
      x-scope: site
      summary: Register a person's swab in a tube
      parameters:
        - $ref: "#/components/parameters/Confirm"
        - $ref: "common.yaml#/components/parameters/Key"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
  /v1/registrations/tubes:
    post:
      operationId: chooseTubes
      tags: [tubes]
      x-roles: [booth]
      summary: Get the codes under which to send specimens whose numbers may not be unique
      description: >-
        For a sender of both swabs and results. Put each row's code into `tube` of its swab and of its result. The code
        is the printed number, or the number with a suffix for the row's site. A swab that is stored keeps its code,
        unless its result would count for another site's people. A row that is invalid, or names another site than the
        caller's, keeps its number. Nothing is stored.
      parameters:
        - name: numbers
          in: query
          required: true
          description: >-
            `own`: the site assigns its numbers itself, so every new swab gets the suffix. `unknown`: a new swab gets
            the suffix only if another site has used its number within three days, if the other carrier cannot be asked
            about that, or if its result or the rest of its pool is under the suffix.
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
        "400": {$ref: "common.yaml#/components/responses/Problem"}
        "403": {$ref: "common.yaml#/components/responses/Problem"}
        "413": {$ref: "common.yaml#/components/responses/Problem"}
        "422": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "500": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        "504": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/boxes:
    post:
      operationId: packBox
      tags: [tubes]
      x-roles: [booth]
      x-scope: site
      summary: Pack tubes into a box, with a result for each tube
      parameters:
        - $ref: "common.yaml#/components/parameters/Key"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Packing"}
            example: {box: B0001, tubes: [T2209050001]}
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
        "404": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/receptions:
    post:
      operationId: receive
      tags: [tubes]
      x-roles: [lab]
      x-scope: lab
      summary: Record that a lab received tubes or a box
      parameters:
        - $ref: "common.yaml#/components/parameters/Key"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
        - $ref: "results.yaml#/components/parameters/OwnSite"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Receiving"}
            example: {lab: lab-01, box: B0001}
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
  /v1/corrections:
    post:
      operationId: correct
      tags: [tubes]
      x-roles: [booth, lab, officer]
      x-scope: lab
      summary: Void a registration or a result, keeping its history
      description: >-
        With `person` or `document`, the request voids that person's registration in the tube. Add `rebind` to assign
        the swab to the correct person. Without a person, the request voids the result with the given `revision`. `lab`
        and `outcome` are needed only if the tube has several results with that revision. If access control is enforced,
        a correction that affects a result needs approval (`awaits_approval`), unless the lab that has the tube voids
        its own result.
      parameters:
        - $ref: "common.yaml#/components/parameters/Key"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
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
            enum:
              [results-without-registration, registrations-without-result, conflicts, packed-not-received,
               positives-taken-back]
        - name: lab
          in: query
          description: >-
            Return only the tubes that this lab received. A page can then have fewer entries than `limit` and still have
            `next`. A lab can name only itself.
          schema: {$ref: "common.yaml#/components/schemas/Id"}
        - name: hours
          in: query
          description: Return only entries that have waited at least this many hours. Does not apply to conflicts.
          schema: {type: integer, minimum: 0, maximum: 8760, default: 0}
        - $ref: "common.yaml#/components/parameters/Limit"
        - $ref: "common.yaml#/components/parameters/After"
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
        "404": {$ref: "common.yaml#/components/responses/Problem"}
        "422": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  parameters:
    Confirm:
      name: confirm
      in: query
      description: >-
        Up to 16 earlier receipts as comma-separated ORIGIN:LAST pairs. The response header X-Receipt-Levels has their
        levels.
      schema: {type: string}
    Tube: {name: tube, in: path, required: true, schema: {type: string}}
  schemas:
    Pool:
      description: How many people one tube holds.
      oneOf: [{type: string, enum: ["1", "5", "10", "20", household]}, {type: integer, enum: [1, 5, 10, 20]}]
    PoolName: {type: string, enum: ["1", "5", "10", "20", household, unknown]}
    TubeOpening:
      type: object
      required: [tube, pool]
      additionalProperties: false
      properties:
        tube: {$ref: "common.yaml#/components/schemas/TubeCode"}
        pool: {$ref: "#/components/schemas/Pool"}
        site: {$ref: "common.yaml#/components/schemas/OptionalId"}
        opened_at: {$ref: "common.yaml#/components/schemas/Time"}
        operator: {$ref: "common.yaml#/components/schemas/OptionalId"}
        from:
          type: array
          items: {type: string}
          description: Must be empty. Pooling other tubes is rejected with pool_of_pools.
    Sealing:
      type: object
      additionalProperties: false
      properties:
        sealed_at: {$ref: "common.yaml#/components/schemas/Time"}
        operator: {$ref: "common.yaml#/components/schemas/OptionalId"}
        count:
          type: integer
          minimum: 0
          maximum: 64
          description: The manual count of swabs, which must match the registrations. 0 or absent means not counted.
    SwabName:
      type: string
      description: >-
        The person's name, shortened to 200 bytes. It is kept encrypted with the document, for the officer in charge of
        a result that is not negative. A duplicate from the same site adds a name or telephone that the swab lacks.
    SwabPhone: {type: string, description: "The person's telephone, shortened to 64 bytes, and kept like the name."}
    Registration:
      type: object
      required: [tube, pool, site, sampled_at]
      additionalProperties: false
      description: Send either `person` or `document`.
      properties:
        tube: {$ref: "common.yaml#/components/schemas/TubeCode"}
        pool: {$ref: "#/components/schemas/Pool"}
        site: {$ref: "common.yaml#/components/schemas/Id"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        document: {$ref: "common.yaml#/components/schemas/Document"}
        name: {$ref: "#/components/schemas/SwabName"}
        phone: {$ref: "#/components/schemas/SwabPhone"}
        sampled_at: {$ref: "common.yaml#/components/schemas/Time"}
        channel: {type: string, enum: [code, id_card, manual, offline]}
        operator: {$ref: "common.yaml#/components/schemas/OptionalId"}
        device: {$ref: "common.yaml#/components/schemas/OptionalId"}
        division: {$ref: "common.yaml#/components/schemas/Division"}
        revision:
          type: integer
          minimum: 0
          maximum: 1000
          description: Increase it by one to register the person again after a void.
        disease:
          type: string
          description: >-
            The id of a published disease, if the swab is not for COVID-19. Outside that disease's outbreaks, the swab
            is counted but not stored.
        alone_at:
          type: array
          items: {nullable: true}
          description: >-
            Only in a batch or its validation: the times of a result, with null for an unknown time. If such a result
            could apply to somebody else, the row gets the conflict tube_shared, even when it is repeated. The times are
            not stored.
    Packing:
      type: object
      required: [box, tubes]
      additionalProperties: false
      properties:
        box: {$ref: "common.yaml#/components/schemas/Id"}
        tubes: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "common.yaml#/components/schemas/TubeCode"}}
        packed_at: {$ref: "common.yaml#/components/schemas/Time"}
        operator: {$ref: "common.yaml#/components/schemas/OptionalId"}
    Receiving:
      type: object
      required: [lab]
      additionalProperties: false
      description: Send either `tubes` or `box`.
      properties:
        lab: {$ref: "common.yaml#/components/schemas/Id"}
        tubes: {type: array, maxItems: 1000, items: {$ref: "common.yaml#/components/schemas/TubeCode"}}
        box: {$ref: "common.yaml#/components/schemas/OptionalId"}
        received_at: {$ref: "common.yaml#/components/schemas/Time"}
        operator: {$ref: "common.yaml#/components/schemas/OptionalId"}
    Correcting:
      type: object
      required: [tube, operator, reason]
      additionalProperties: false
      properties:
        tube: {$ref: "common.yaml#/components/schemas/TubeCode"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        document: {$ref: "common.yaml#/components/schemas/Document"}
        revision: {type: integer, minimum: 0, maximum: 1000}
        lab: {$ref: "common.yaml#/components/schemas/OptionalId"}
        outcome: {$ref: "common.yaml#/components/schemas/Outcome"}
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
            The person that the swab belongs to. An omitted `pool` or `sampled_at` keeps its value. The swab's name and
            telephone do not move to another person: send `name` and `phone`, or the new task has only the details that
            the province already knows of that person.
          properties:
            person: {$ref: "common.yaml#/components/schemas/Person"}
            document: {$ref: "common.yaml#/components/schemas/Document"}
            name: {$ref: "#/components/schemas/SwabName"}
            phone: {$ref: "#/components/schemas/SwabPhone"}
            pool: {$ref: "#/components/schemas/Pool"}
            sampled_at: {$ref: "common.yaml#/components/schemas/Time"}
        corrected_at: {$ref: "common.yaml#/components/schemas/Time"}
        operator: {$ref: "common.yaml#/components/schemas/Id"}
        reason: {type: string, minLength: 1, maxLength: 500}
    Tube:
      type: object
      required:
        [tube, pool, outcome, revision, sampled_at, received_at, reported_at, opened, sealed, boxes, receptions,
         members, results, corrections, conflicts, as_of, stale]
      additionalProperties: false
      properties:
        tube: {type: string}
        pool: {$ref: "#/components/schemas/PoolName"}
        outcome: {type: string, enum: [pending, negative, positive, inconclusive, invalid, conflict]}
        revision: {type: integer, minimum: 0, description: "The revision of the outcome, or 0 while the outcome is pending."}
        sampled_at: {$ref: "common.yaml#/components/schemas/MaybeTime"}
        received_at: {$ref: "common.yaml#/components/schemas/MaybeTime"}
        reported_at: {$ref: "common.yaml#/components/schemas/MaybeTime"}
        opened:
          type: object
          nullable: true
          required: [pool, site, opened_at, operator]
          additionalProperties: false
          properties:
            pool: {$ref: "#/components/schemas/PoolName"}
            site: {type: string}
            opened_at: {$ref: "common.yaml#/components/schemas/MaybeTime"}
            operator: {type: string}
        sealed:
          type: object
          nullable: true
          required: [sealed_at, operator, count]
          additionalProperties: false
          properties:
            sealed_at: {$ref: "common.yaml#/components/schemas/MaybeTime"}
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
              packed_at: {$ref: "common.yaml#/components/schemas/MaybeTime"}
              operator: {type: string}
        receptions: {type: array, items: {$ref: "#/components/schemas/Reception"}}
        members:
          type: array
          items:
            type: object
            required: [person, live, revision, voided_revision, sampled_at, registered_at, flags]
            additionalProperties: false
            properties:
              person: {$ref: "common.yaml#/components/schemas/Person"}
              live: {type: boolean, description: The registration has not been voided.}
              revision: {type: integer, minimum: 0}
              voided_revision: {type: integer, minimum: 0, description: Registrations up to this revision are void.}
              disease: {type: string, description: The disease that the swab was taken for. Absent for COVID-19.}
              pool: {$ref: "#/components/schemas/PoolName"}
              site: {type: string}
              sampled_at: {$ref: "common.yaml#/components/schemas/MaybeTime"}
              registered_at: {$ref: "common.yaml#/components/schemas/MaybeTime"}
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
              person: {$ref: "common.yaml#/components/schemas/Person"}
              revision: {type: integer, minimum: 0}
              lab: {type: string}
              outcome: {$ref: "common.yaml#/components/schemas/Outcome"}
              rebind_to: {$ref: "common.yaml#/components/schemas/Person"}
              corrected_at: {$ref: "common.yaml#/components/schemas/MaybeTime"}
              operator: {type: string}
              reason: {type: string}
        conflicts: {$ref: "#/components/schemas/Conflicts"}
        uses: {$ref: "#/components/schemas/Uses"}
        as_of: {$ref: "common.yaml#/components/schemas/MaybeTime"}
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
        received_at: {$ref: "common.yaml#/components/schemas/MaybeTime"}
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
        as_of: {$ref: "common.yaml#/components/schemas/MaybeTime"}
        stale: {type: boolean}
    TubeResult:
      type: object
      required: [lab, revision, received_at, tested_at, reported_at, method, operator, voided]
      description: Only a withdrawal may lack `outcome`.
      additionalProperties: false
      properties:
        lab: {type: string}
        revision: {type: integer, minimum: 0}
        outcome: {$ref: "common.yaml#/components/schemas/Outcome"}
        received_at: {$ref: "common.yaml#/components/schemas/MaybeTime"}
        tested_at: {$ref: "common.yaml#/components/schemas/MaybeTime"}
        reported_at: {$ref: "common.yaml#/components/schemas/MaybeTime"}
        method: {type: string}
        operator: {type: string}
        status: {type: string, enum: [corrected, withdrawn]}
        voided: {type: boolean, description: "A correction voided the result, or its lab corrected or withdrew it."}
    Uses:
      type: array
      description: >-
        For a reused barcode, each sampling with its people and results, oldest first. The last entry can hold results
        that have no swab yet.
      items:
        type: object
        required: [opened_at, outcome, members, results]
        additionalProperties: false
        properties:
          opened_at: {$ref: "common.yaml#/components/schemas/MaybeTime"}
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
              since: {$ref: "common.yaml#/components/schemas/MaybeTime"}
              hours_waiting: {type: number, nullable: true}
              conflicts: {$ref: "#/components/schemas/Conflicts"}
              uses: {$ref: "#/components/schemas/Uses"}
        next: {type: string, description: Send it as `after` to get the next page. Absent on the last page.}
        as_of: {$ref: "common.yaml#/components/schemas/MaybeTime"}
        stale:
          type: boolean
          description: >-
            The process lacks recent records, or the province is being restored, so entries may be missing. An empty last
            page is never stale: the process answers 503 instead.
