openapi: 3.0.3
info:
  title: Qianma vaccine
  version: "1"
  description: >-
    Doses, corrections and vaccination histories. Any node accepts any request. Writes are safe to retry: the same
    Idempotency-Key returns the same receipt, and without a key a repeated row is a duplicate. If two records of the
    same dose number differ, both are stored and shown.
security:
  - accessToken: []
tags:
  - {name: doses, description: Doses and their corrections.}
  - {name: access, description: "Grants, access tokens and the audit log."}
  - {name: operations, description: "Status, metrics and health checks."}
paths:
  /v1/doses:
    post:
      operationId: give
      tags: [doses]
      x-roles: [booth]
      x-scope: site
      summary: Record one dose
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Dose"}
            example:
              document: {kind: resident, number: "529900199001280017"}
              dose: 1
              day: "2021-06-01"
              product: CoronaVac
              batch: "202105012"
              site: "520103-001"
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/doses/batch:
    post:
      operationId: giveBatch
      tags: [doses]
      x-roles: [booth]
      x-scope: site
      summary: Record up to 1000 doses, with a result for each row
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
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Dose"}}
            example:
              rows:
                - document: {kind: resident, number: "529900199001280017"}
                  dose: 1
                  day: "2021-06-01"
                  product: CoronaVac
                  batch: "202105012"
                  site: "520103-001"
          application/x-ndjson: {schema: {type: string, description: One Dose per line.}}
          application/x-qianma-facts:
            schema:
              type: string
              format: binary
              description: Facts as defined in vaccine.proto, in canonical form, each prefixed with its length as a uvarint.
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/doses/check:
    post:
      operationId: checkDoses
      tags: [doses]
      x-roles: [booth]
      x-scope: site
      summary: Validate doses without storing them
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rows]
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Dose"}}
            example:
              rows:
                - document: {kind: resident, number: "529900199001280017"}
                  dose: 1
                  day: "2021-06-01"
                  product: CoronaVac
                  batch: "202105012"
                  site: "520103-001"
          application/x-ndjson: {schema: {type: string, description: One Dose per line.}}
          application/x-qianma-facts:
            schema:
              type: string
              format: binary
              description: Facts as defined in vaccine.proto, in canonical form, each prefixed with its length as a uvarint.
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/corrections:
    post:
      operationId: correct
      tags: [doses]
      x-roles: [booth, officer]
      summary: Retract a dose or an earlier correction
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Correction"}
            example:
              person: p_gd3e4bqq4nuofwmx44hom5lbrm
              fact: f_k5wq2mzt7hxc4bnr3dvj6yplae
              operator: officer-17
              reason: wrong vaccine
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/doses/misread:
    get:
      operationId: listMisreadDoses
      tags: [doses]
      x-roles: [officer]
      summary: List doses in the officer's territory whose Chinese vaccine code was stored as another vaccine
      description: An empty page can still have `next`.
      parameters:
        - {name: site, in: query, schema: {type: string}}
        - {name: after, in: query, description: The `next` value of the previous page., schema: {type: string}}
      responses:
        "200":
          description: A page.
          content:
            application/json:
              schema:
                type: object
                required: [doses]
                properties:
                  next: {type: string}
                  doses:
                    type: array
                    items:
                      type: object
                      properties:
                        person: {$ref: "#/components/schemas/Person"}
                        fact: {type: string}
                        site: {type: string}
                        day: {type: string}
                        product: {type: string}
                        stored: {type: string, description: The id of the vaccine that was stored.}
                        means: {type: string, description: The id of the vaccine that the code means in China. Absent if unknown.}
              example:
                doses:
                  - person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    fact: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    site: "520103-001"
                    day: "2022-09-05"
                    product: "03"
                    stored: mmr
        default: {$ref: "#/components/responses/Problem"}
  /v1/doses/misread/corrections:
    post:
      operationId: correctMisreadDose
      tags: [doses]
      x-roles: [officer]
      summary: Replace a misread dose with a dose of the vaccine that its code means
      parameters:
        - $ref: "#/components/parameters/IdempotencyKey"
        - $ref: "#/components/parameters/Ack"
        - $ref: "#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Correction"}
            example:
              person: p_gd3e4bqq4nuofwmx44hom5lbrm
              fact: f_k5wq2mzt7hxc4bnr3dvj6yplae
              operator: officer-17
              reason: wrong vaccine
      responses:
        "200": {$ref: "#/components/responses/Written"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/persons/{person}/doses:
    get:
      operationId: showDoses
      tags: [doses]
      x-roles: [booth, officer, citizen]
      x-scope: person
      summary: Get a person's vaccination history
      description: >-
        The response includes every dose that this carrier acknowledged before the request, or has `stale` set. An
        overloaded server rejects this request first. Of other sites' doses, a booth gets only those against COVID-19, with
        an empty site. A citizen's response may be limited in the same way, and then has `masked` set.
      parameters:
        - {name: person, in: path, required: true, schema: {$ref: "#/components/schemas/Person"}}
      responses:
        "200":
          description: The history, which is empty for a person without doses.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/History"}
              example:
                person: p_gd3e4bqq4nuofwmx44hom5lbrm
                count: 1
                last_day: "2021-06-01"
                conflict: false
                as_of: "2022-09-05T08:00:00Z"
                stale: false
                doses:
                  - fact: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    state: counts
                    dose: 1
                    day: "2021-06-01"
                    product: CoronaVac
                    batch: "202105012"
                    site: "520103-001"
                corrections: []
        default: {$ref: "#/components/responses/Problem"}
  /openapi.yaml:
    get:
      operationId: showContract
      tags: [operations]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: This OpenAPI document
      responses:
        "200": {description: "OpenAPI 3, in YAML."}
components:
  securitySchemes:
    accessToken:
      type: http
      scheme: bearer
      description: An access token (a pass) with one of the roles in the operation's x-roles.
  parameters:
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: >-
        Identifies the request, so that it is safe to retry. The same key with the same body returns the original
        receipt. The same key with a different body is rejected with key_reused. A version 7 UUID is recommended.
      schema: {type: string, minLength: 1, maxLength: 128}
    Ack:
      name: ack
      in: query
      description: >-
        The durability to wait for. `committed`: a majority of this carrier's replicas have stored the write.
        `replicated`: the other carrier has committed it too. Without `ack`, a write waits for `replicated`
        unless the other carrier is silent. The receipt reports the level reached.
      schema: {type: string, enum: [committed, replicated]}
    Wait:
      name: wait
      in: query
      description: How long to wait for `replicated`, at most 30s. After a timeout, the receipt says `committed`.
      schema: {type: string, example: "5s"}
  responses:
    Written:
      description: The receipt, and the result of each row.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Written"}
          example:
            receipt: {level: committed, origin: mobile/vaccine/0/18f6a6d95b157a6c, first: 1421, last: 1421, replayed: false}
            accepted: 1
            duplicate: 0
            conflict: 0
            rejected: 0
            rows: []
    Problem:
      description: >-
        An error. Nothing was changed, unless the code is unknown_outcome. A conflicting row (409) is stored alongside
        the record that it contradicts.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Problem"}
          example:
            code: role_forbidden
            message: no role of the access token may do this
            fix: see x-roles in /openapi.yaml for who may, and use an access token with such a role
            side: client
  schemas:
    Person: {type: string, pattern: "^p_[a-z2-7]{26}$"}
    FactID: {type: string, pattern: "^f_[a-z2-7]{26}$"}
    Day:
      type: string
      pattern: "^[0-9]{4}-[0-9]{2}-[0-9]{2}$"
      example: "2022-01-05"
      description: A date. Requests can use any unambiguous format, such as 2022/1/5 or 2022年1月5日.
    Document:
      type: object
      additionalProperties: false
      required: [kind, number]
      properties:
        kind:
          type: string
          enum:
            [resident, hk_macau_permit, taiwan_permit, residence_permit, foreign_permanent, passport, birth_certificate,
             guardian_child]
        number:
          type: string
          maxLength: 96
          description: For a guardian_child, the guardian's number followed by the child's position, 1 to 9.
        country: {type: string, description: "For a passport, the ISO 3166 alpha-3 code of the issuing country."}
    Dose:
      type: object
      additionalProperties: false
      description: >-
        Send exactly one of `document` and `person`. A COVID-19 dose also needs `batch` and `dose`, and its `product` is
        limited to 64 bytes. For other vaccines, the dose number is not stored, and is derived from a schedule.
      required: [product, site, day]
      properties:
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
        product:
          type: string
          minLength: 1
          maxLength: 200
          description: >-
            A name or CVX code from GET /v1/schedules. A name can have a well-known manufacturer in brackets. A name
            that merely contains another vaccine's name, or that names something other than a vaccine, is rejected with
            unknown_vaccine. Any other name is treated as a COVID-19 vaccine.
        vaccine: {type: string, example: mmr, description: "The product id, such as covid-19. It takes precedence over the name."}
        born: {$ref: "#/components/schemas/Day"}
        batch: {type: string, minLength: 1, maxLength: 64}
        dose: {type: integer, minimum: 1, maximum: 20}
        site: {type: string, minLength: 1, maxLength: 64}
        day: {$ref: "#/components/schemas/Day"}
        operator: {type: string, maxLength: 64}
        revision: {type: integer, minimum: 1, description: Defaults to 1. Increase it to record a voided dose again.}
    Correction:
      type: object
      additionalProperties: false
      description: Send exactly one of `document` and `person`.
      required: [fact, operator, reason]
      properties:
        document: {$ref: "#/components/schemas/Document"}
        person: {$ref: "#/components/schemas/Person"}
        fact: {$ref: "#/components/schemas/FactID"}
        operator: {type: string, minLength: 1, maxLength: 64}
        reason: {type: string, minLength: 1, maxLength: 300}
        corrected_at: {type: string, format: date-time, description: Defaults to now.}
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
    History:
      type: object
      additionalProperties: false
      required: [person, count, conflict, stale, doses, corrections]
      properties:
        person: {$ref: "#/components/schemas/Person"}
        count: {type: integer, description: The number of distinct dose numbers that have not been retracted.}
        last_day: {$ref: "#/components/schemas/Day"}
        conflict: {type: boolean, description: Records of the same dose number differ.}
        as_of:
          type: string
          format: date-time
          description: The time of the latest log entry that the response reflects. Absent if there is no entry yet.
        stale:
          type: boolean
          description: No quorum confirmed that the data is current, so acknowledged writes may be missing.
        masked:
          type: boolean
          description: >-
            The caller rests on a sign-in code or a consent. Of the time before, the response has only the doses against
            COVID-19, with an empty site. While no display answers, that holds for every citizen and for all doses. It is
            set whether or not anything was left out.
        doses:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [fact, state, dose, product, batch, site, day]
            properties:
              fact: {$ref: "#/components/schemas/FactID"}
              state: {type: string, enum: [counts, conflict, withdrawn]}
              dose: {type: integer}
              product: {type: string}
              batch: {type: string}
              site: {type: string}
              day: {$ref: "#/components/schemas/Day"}
              operator: {type: string}
        immunisations:
          type: array
          description: Doses against other diseases. `count`, `last_day`, `conflict` and `doses` cover only COVID-19.
          items:
            type: object
            additionalProperties: false
            required: [fact, state, vaccine, product, batch, site, day]
            properties:
              fact: {$ref: "#/components/schemas/FactID"}
              state: {type: string, enum: [counts, withdrawn]}
              vaccine: {type: string}
              product: {type: string}
              batch: {type: string}
              site: {type: string}
              day: {$ref: "#/components/schemas/Day"}
              operator: {type: string}
        corrections:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [fact, stands, corrects, operator, reason, corrected_at]
            properties:
              fact: {$ref: "#/components/schemas/FactID"}
              stands: {type: boolean, description: False if another correction retracted this correction.}
              corrects: {$ref: "#/components/schemas/FactID"}
              operator: {type: string}
              reason: {type: string}
              corrected_at: {type: string, format: date-time}
    Code:
      type: string
      description: >-
        A stable code. Codes of rows: check_digit, birth_date, other_kind and read_as_covid (warnings on accepted rows),
        malformed, unsupported, invalid, future_day, too_early, too_many, unknown_fact, dose_differs, dose_repeated,
        dose_voided, erased, unknown_vaccine, before_birth. Additional codes of requests: unknown_field, too_large,
        not_found, key_reused, overloaded, unavailable, unknown_outcome, internal.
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
        receipt: {$ref: "#/components/schemas/Receipt"}
