openapi: 3.0.3
info:
  title: Qianma display
  version: "1"
  description: >-
    Shows and signs health codes, verifies QR tokens, and records declarations and decisions about people. Any node
    accepts any request. GET /v1/code responds as long as one node is up, and always reports the age of its data. Writes
    are safe to retry: the same Idempotency-Key returns the same receipt. To impose or lift a restriction manually, one
    person proposes the change and a second person approves it.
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
        "200": {description: "OpenAPI 3, in YAML."}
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
        RFC 3339, or any other unambiguous format, such as 2022-01-10 08:30 or 2022年1月10日8时30分. The default time zone is
        China Standard Time. Defaults to now.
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
      enum:
        [confirmed, asymptomatic, initial_positive, close_contact, secondary_contact, entrant, spacetime, sealed_zone,
         control_zone, risk_area, symptomatic, recovered, missed_test]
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
    ReasonCode:
      type: string
      description: For a restriction, the code is the restriction's reason.
      enum:
        [confirmed, asymptomatic, initial_positive, close_contact, secondary_contact, entrant, spacetime, sealed_zone,
         control_zone, risk_area, symptomatic, recovered, missed_test, restricted, positive, pool_positive_retest,
         results_conflict, inconclusive_retest, invalid_sample, result_pending, negative_valid, negative_expired,
         never_tested, no_valid_result, declared_symptoms, declared_contact, local_test_needed, data_missing,
         data_too_old, data_stale, data_last_known, tests_cut, restrictions_stale, older_than_seen, disease_positive,
         disease_retest, disease_measure, disease_exempt, disease_test_needed, disease_pending, disease_negative,
         nothing_applies]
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
            Only from POST /v1/residents/check: the rows, counted from 0, whose person would be `added`, `changed`,
            `removed`, or `taken_over` from another county's register.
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
                  Machine-readable values. For awaits_approval: `proposal`, and level_after if the person would stay
                  restricted.
    Code:
      type: string
      description: >-
        A stable code. Codes of rows: restriction_not_here_yet, restriction_replaced, join_not_here_yet,
        still_restricted, still_joined, colour_unknown, unconfirmed, number_masked, appeal_passed_up,
        doubtful (warnings on accepted rows),
        reference_closed, event_decided, event_joined, awaits_approval, proposal_unknown, proposal_closed,
        proposal_outdated, other_row_refused, restriction_unknown, ending_invalid, test_invalid, test_unknown,
        join_invalid, join_unknown, search_changed, list_unknown, list_closed, taken_off, list_withdrawn, list_empty,
        expired, erased, rows_differ, appeal_unknown, appeal_closed, task_unknown, task_closed, task_taken,
        not_in_charge, act_invalid, invalid_phone, not_restricted, task_still_open, out_of_territory, division_unknown,
        list_superseded, still_listed, handed_over, already_ended, begins_again, end_kept, terms_left_over,
        case_corrected, cell_unread, contact_expired, contact_in_future, outside_period, below_rules, listed_twice,
        added, list_waits, home_unknown, changed and already_restricted (warnings on accepted rows), malformed,
        unsupported, person_missing, person_twice, invalid_person, invalid_document, invalid_fact, invalid_name,
        text_length, division_invalid, time_out_of_range, period_invalid, level_invalid, cause_unknown, scope_invalid,
        rule_unknown, approver_missing, restrictions_missing, too_many, guardian_invalid, sealed_invalid,
        symptoms_invalid, unknown_fact, restriction_needs_release, schedule_invalid, rule_set_invalid, version_taken.
        Additional codes of requests: slip_invalid, slip_needed, signed_in_later, verified_elsewhere, applied_elsewhere,
        unknown_field, too_large, invalid, not_found, key_reused, overloaded, unavailable, unknown_outcome, internal.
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
            Machine-readable values. For unreadable_file: `columns` lists the required headers, or `rivals` lists
            headers of which only one may remain. For not_found: `cause` is proposal_ended if a decision came too late.
        receipt: {$ref: "#/components/schemas/Receipt"}
