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
        RFC 3339, or any other unambiguous format, such as 2022-01-10 08:30 or 2022年1月10日8时30分. The default time zone is
        China Standard Time.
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
          enum:
            [resident, hk_macau_permit, taiwan_permit, residence_permit, foreign_permanent, passport, birth_certificate,
             guardian_child]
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
            Machine-readable values. For unreadable_file: `columns` lists the required headers, or `rivals` lists
            headers of which only one may remain.
        receipt: {$ref: "#/components/schemas/Receipt"}
