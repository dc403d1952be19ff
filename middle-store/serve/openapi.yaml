openapi: 3.0.3
info:
  title: Qianma middle store
  version: "1"
  description: >-
    The read model behind the display subsystem. It holds each person's tubes, results and doses, built from the facts
    of both carriers. Display nodes query it over RPC, and these endpoints are for operators. It stores pseudonyms,
    never names.
security:
  - accessToken: []
tags:
  - {name: lookups, description: Lookups in the read model.}
  - {name: access, description: "Grants, access tokens and the audit log."}
  - {name: operations, description: "Status, metrics and health checks."}
paths:
  /v1/lookup:
    post:
      operationId: lookUp
      tags: [lookups]
      x-roles: [officer]
      x-scope: person
      summary: Look up several people
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [persons]
              properties:
                persons: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/PersonName"}}
                tubes: {type: integer, minimum: 0, maximum: 32, default: 6}
                seen: {$ref: "#/components/schemas/Seen"}
                stale_ok: {type: boolean, description: "Respond even if this replica is older than `seen`, and set `behind`."}
            example: {persons: [p_gd3e4bqq4nuofwmx44hom5lbrm], tubes: 3}
      responses:
        "200": {$ref: "#/components/responses/Answer"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/persons/{person}:
    get:
      operationId: showPerson
      tags: [lookups]
      x-roles: [officer]
      x-scope: person
      summary: Look up one person
      parameters:
        - {name: person, in: path, required: true, schema: {$ref: "#/components/schemas/PersonName"}}
        - {name: seen, in: query, schema: {$ref: "#/components/schemas/Seen"}}
      responses:
        "200": {$ref: "#/components/responses/Answer"}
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
  responses:
    Answer:
      description: One result for each person, in request order, with the age of the data.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Answer"}
          example:
            persons:
              - person: p_gd3e4bqq4nuofwmx44hom5lbrm
                status: negative
                decided_by: T2209050001
                more_tubes: false
                tubes:
                  - tube: T2209050001
                    pool: "10"
                    sampled_at: "2022-09-05T00:30:00Z"
                    reported_at: "2022-09-05T06:00:00Z"
                    outcome: negative
                    revision: 1
            freshness: [{carrier: mobile, subsystem: nucleic, as_of: "2022-09-05T08:00:00Z", behind: 0}]
            seen: CginBqW9aoDeCxIBAw
            behind: false
            served_by: mobile-middlestore-1
    Problem:
      description: An error. `unavailable` can also mean that this replica is older than `seen`.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Problem"}
          example:
            code: role_forbidden
            message: no role of the access token may do this
            fix: see x-roles in /openapi.yaml for who may, and use an access token with such a role
            side: client
  schemas:
    PersonName: {type: string, pattern: "^p_[a-z2-7]{26}$"}
    Seen: {type: string, description: The `seen` value of an earlier response. The new response is at least as recent.}
    Day: {type: string, pattern: "^[0-9]{4}-[0-9]{2}-[0-9]{2}$"}
    Answer:
      type: object
      additionalProperties: false
      required: [persons, freshness, seen, behind, served_by]
      properties:
        persons: {type: array, items: {$ref: "#/components/schemas/Person"}}
        freshness:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [carrier, subsystem, behind]
            properties:
              carrier: {type: string}
              subsystem: {type: string}
              as_of:
                type: string
                format: date-time
                description: The response includes everything that the source committed before this time. Absent if unknown.
              newest:
                type: string
                format: date-time
                description: When the source committed the latest fact that this store has.
              behind: {type: integer, description: The number of known facts that have not been applied yet.}
        seen: {$ref: "#/components/schemas/Seen"}
        behind: {type: boolean}
        served_by: {type: string}
    Person:
      type: object
      additionalProperties: false
      required: [person, status, tubes, more_tubes]
      properties:
        person: {$ref: "#/components/schemas/PersonName"}
        status: {type: string, enum: [none, pending, negative, pool_positive_retest, positive, conflict]}
        decided_by: {type: string, description: The tube that the status comes from.}
        more_tubes: {type: boolean}
        tubes:
          type: array
          description: The tubes, most recently sampled first.
          items:
            type: object
            additionalProperties: false
            required: [tube, pool, sampled_at, outcome]
            properties:
              tube: {type: string}
              pool: {type: string, enum: ["1", "5", "10", "20", household]}
              sampled_at: {type: string, format: date-time}
              received_at: {type: string, format: date-time}
              tested_at: {type: string, format: date-time}
              reported_at: {type: string, format: date-time}
              outcome: {type: string, enum: [pending, negative, positive, inconclusive, invalid, conflict]}
              revision: {type: integer}
        doses:
          type: object
          additionalProperties: false
          required: [count, last_day, conflict, doses]
          properties:
            count: {type: integer}
            last_day: {$ref: "#/components/schemas/Day"}
            conflict: {type: boolean}
            doses:
              type: array
              items:
                type: object
                additionalProperties: false
                required: [dose, day, product, batch, site, conflict]
                properties:
                  dose: {type: integer}
                  day: {$ref: "#/components/schemas/Day"}
                  product: {type: string}
                  batch: {type: string}
                  site: {type: string}
                  conflict: {type: boolean}
    Problem:
      type: object
      additionalProperties: false
      required: [code, message, fix, side]
      properties:
        code: {type: string}
        message: {type: string}
        fix: {type: string}
        side: {type: string, enum: [client, server]}
        retry_after_ms: {type: integer}
        request_id: {type: string}
