tags:
  - {name: privacy, description: Retention and deletion of personal data.}
paths:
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
    post:
      operationId: publishPolicy
      tags: [privacy]
      x-roles: [operator]
      x-scope: division
      summary: Publish the retention policy
      description: >-
        Needs two provincial operators. A longer period applies immediately. A first or shorter period applies 72 hours
        after approval. The result row has the code policy_published, with details.holds_from. Error codes:
        policy_invalid, and rules_reach_further, which publishing a rule set can also return.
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
              required: [days]
              properties:
                days: {$ref: "#/components/schemas/Periods"}
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
                approver: {$ref: "common.yaml#/components/schemas/Operator"}
                source: {$ref: "common.yaml#/components/schemas/Division"}
            example: {days: {tests: 30, declarations: 30, measures: 400, audit: 184}}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/retention/plan:
    post:
      operationId: planRetention
      tags: [privacy]
      x-roles: [operator]
      summary: Count the records that a draft or the published policy would delete
      description: >-
        Nothing is changed. Each response counts part of the data. Send `next` as `after` until there is no `next`, and
        add up the counts.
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
    post:
      operationId: preserve
      tags: [privacy]
      x-roles: [officer]
      x-scope: division
      summary: Protect the records of a person or a period from expiry and erasure
      description: >-
        Needs a second person's approval. An order without a person needs `from` and `until`, and only the province can
        give it. Sending the same person, period, case and source renews an order. The result row has the code
        order_in_force, or order_finds_nobody if the person is unknown. Its details have `order` and `ends`. If
        applicable, they also have erased_on, and a date for each expired class, such as expired_tests. Error codes:
        span_invalid, term_invalid, too_many_orders.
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
              required: [case]
              properties:
                person: {$ref: "common.yaml#/components/schemas/Person"}
                document: {$ref: "common.yaml#/components/schemas/Document"}
                from: {$ref: "common.yaml#/components/schemas/Time"}
                until: {$ref: "common.yaml#/components/schemas/Time"}
                case: {type: string, description: "The file number of the case, at most 64 bytes."}
                ends:
                  type: string
                  format: date-time
                  description: When the order ends. The default and maximum is 365 days from now.
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
                approver: {$ref: "common.yaml#/components/schemas/Operator"}
                source: {$ref: "common.yaml#/components/schemas/Division"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, case: "2022-17"}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/preservations/lift:
    post:
      operationId: liftPreservation
      tags: [privacy]
      x-roles: [officer]
      x-scope: division
      summary: End a preservation order early
      description: "Needs two people from the order's office, or from a higher office. Error code: order_unknown."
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
              required: [order]
              properties:
                order: {type: string}
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
                approver: {$ref: "common.yaml#/components/schemas/Operator"}
                source: {$ref: "common.yaml#/components/schemas/Division"}
            example: {order: f_k5wq2mzt7hxc4bnr3dvj6yplae}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/erasures:
    post:
      operationId: erase
      tags: [privacy]
      x-roles: [officer]
      x-scope: division
      summary: Erase a person's data under all linked documents
      description: >-
        Needs two people from the person's county. The result row has the code person_erased, with details.gone_by. If
        another person's record names the person, the details have own_gone_by, and have gone_by only if measures have a
        retention period. Error codes: grant_shared, person_unknown, person_preserved, person_restricted,
        person_followed, arrival_open, decision_waits, person_coloured, result_awaited. At approval, these codes appear
        as details.cause of proposal_outdated. Proposal and approval both fail with deletion_paused if the date is
        uncertain or a restore has paused deletion, and with unavailable if the data is stale or the other carrier is
        unreachable.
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
              properties:
                person: {$ref: "common.yaml#/components/schemas/Person"}
                document: {$ref: "common.yaml#/components/schemas/Document"}
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
                approver: {$ref: "common.yaml#/components/schemas/Operator"}
                source: {$ref: "common.yaml#/components/schemas/Division"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
    post:
      operationId: orderClosing
      tags: [privacy]
      x-roles: [operator]
      x-scope: division
      summary: Propose to decommission the province and destroy its personal data
      description: >-
        Needs two provincial operators, even if access control is not enforced. Error codes: closing_invalid,
        closing_unnamed, closing_ordered.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [reason]
              properties:
                reason: {$ref: "common.yaml#/components/schemas/Sentence"}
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
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/closing/withdrawal:
    post:
      operationId: callClosingOff
      tags: [privacy]
      x-roles: [operator]
      x-scope: division
      summary: Cancel the decommissioning
      description: >-
        One operator at one carrier is enough. Error codes: closing_not_ordered, and closing_begun if the carrier has
        already signed the warrant.
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, additionalProperties: false}
            example: {}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/closing/warrant:
    post:
      operationId: closingWarrant
      tags: [privacy]
      x-roles: [operator]
      x-scope: division
      summary: Sign the warrant that authorises hosts to destroy their data
      description: >-
        `qianma close` sends this request to both carriers. Error codes: closing_not_ordered, closing_too_early,
        closing_preserved.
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  schemas:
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
        now: {$ref: "common.yaml#/components/schemas/Time"}
        policies:
          type: array
          description: The latest policy. There are two if each carrier accepted a policy during a network partition.
          items:
            type: object
            properties:
              operator: {type: string}
              approver: {type: string}
              approved_at: {$ref: "common.yaml#/components/schemas/Time"}
        classes:
          type: array
          items:
            type: object
            required: [class]
            properties:
              class: {type: string}
              days: {type: integer, description: The period in force. Absent if the class is kept indefinitely.}
              next_days: {type: integer, description: A shorter period that has not taken effect yet.}
              next_from: {$ref: "common.yaml#/components/schemas/Time"}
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
              at: {$ref: "common.yaml#/components/schemas/Time"}
              horizons: {type: object, additionalProperties: {$ref: "common.yaml#/components/schemas/Time"}}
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
              person: {$ref: "common.yaml#/components/schemas/Person"}
              from: {$ref: "common.yaml#/components/schemas/Time"}
              until: {$ref: "common.yaml#/components/schemas/Time"}
              case: {type: string}
              ends: {$ref: "common.yaml#/components/schemas/Time"}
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
