openapi: 3.0.3
info:
  title: Qianma places
  version: "1"
  description: >-
    Trips, venue visits and contact searches. Any node accepts any request. Dates have the form 2022-09-05, in China
    Standard Time. Writes accept ack=replicated and `wait`, and are safe to retry. Idempotency-Key is not stored. While
    no outbreak is active, each row of stays, passengers and venues is rejected with no_outbreak. Visits, consents,
    poster checks, searches, search approvals, the trip card and its sources then fail with no_outbreak and status 422.
security:
  - accessToken: []
tags:
  - {name: access, description: "Grants, access tokens and the audit log."}
  - {name: operations, description: "Status, metrics and health checks."}
paths:
  /openapi.yaml:
    get:
      operationId: contract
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
    Written:
      type: object
      properties:
        level: {type: string, enum: [committed, replicated]}
        recorded: {type: integer}
    Rows:
      type: object
      properties:
        accepted: {type: integer}
        duplicate: {type: integer}
        conflict: {type: integer}
        rejected: {type: integer}
        rows: {type: array, items: {type: object}}
        receipt: {type: object}
    Problem:
      type: object
      properties:
        code: {type: string}
        message: {type: string}
        fix: {type: string}
        side: {type: string}
