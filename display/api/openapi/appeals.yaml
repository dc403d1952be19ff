tags:
  - {name: appeals, description: Appeals against restrictions.}
paths:
  /v1/appeals:
    post:
      operationId: appeal
      tags: [appeals]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Appeal against a restriction
      description: >-
        Name the subject with one of `restriction`, `tube` and `joined`. Otherwise the appeal is against everything that
        currently restricts the person, under any linked document. Each office concerned gets a separate appeal. The
        Location header has the URL at which to follow the appeals. `division` and `at` apply only if an officer enters
        the appeal. If access control is enforced, an officer cannot set `at`.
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
              required: [text]
              properties:
                document: {$ref: "common.yaml#/components/schemas/Document"}
                person: {$ref: "common.yaml#/components/schemas/Person"}
                restriction: {$ref: "common.yaml#/components/schemas/FactID"}
                tube: {type: string, description: A single or pooled tube with a positive result.}
                sampled_at:
                  type: string
                  format: date-time
                  description: The time of the swab in `tube`. If omitted, the appeal covers every sampling under the barcode.
                joined: {$ref: "common.yaml#/components/schemas/Person"}
                urgent: {type: boolean, description: "Make the appeal due in an hour, and list it first."}
                text: {type: string, minLength: 1, maxLength: 300, description: Stored encrypted.}
                reference:
                  type: string
                  maxLength: 300
                  description: A reference to the evidence, such as the number of a release notice.
                declarant: {type: string, maxLength: 64, description: Who appeals on the person's behalf. Stored encrypted.}
                division: {$ref: "common.yaml#/components/schemas/Division"}
                at: {$ref: "common.yaml#/components/schemas/Time"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, restriction: f_k5wq2mzt7hxc4bnr3dvj6yplae, text: 那天我不在本市}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
    get:
      operationId: showAppeals
      tags: [appeals]
      x-roles: [officer, approver, citizen, community]
      x-scope: person
      summary: List a person's appeals or a division's open appeals, urgent first and then oldest first
      parameters:
        - name: counts
          in: query
          schema: {type: boolean}
          description: For a division, return only `open`, `late` and `digest`, without personal data.
        - {name: after, in: query, schema: {type: string}, description: The `next` value of the previous page.}
        - {name: person, in: query, schema: {$ref: "common.yaml#/components/schemas/Person"}}
        - {name: division, in: query, schema: {$ref: "common.yaml#/components/schemas/Division"}}
      responses:
        "200":
          description: Up to 1000 appeals.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [appeals, open, late]
                properties:
                  open: {type: integer, description: The number of open appeals on all pages.}
                  late: {type: integer}
                  digest: {type: integer, format: int64, description: "With `counts`, a number that changes when an appeal is opened, closed or transferred."}
                  next: {type: string}
                  appeals: {type: array, items: {$ref: "#/components/schemas/Appeal"}}
              example:
                open: 1
                late: 0
                appeals:
                  - appeal: f_t3nb6rzq2xwk7dmh5cvy4jfgsa
                    person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    state: open
                    division: "520103"
                    restriction: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    at: "2022-09-05T06:00:00Z"
                    hours: 2
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/appeals/{appeal}/answer:
    post:
      operationId: answerAppeal
      tags: [appeals]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Decide, transfer or withdraw an appeal
      description: >-
        The responsible office, or a higher office, decides and gives a reason. Accepting an appeal needs two people,
        and lifts the restriction in the same step. The person or their representative can send only the outcome
        `withdrawn`.
      parameters:
        - {name: appeal, in: path, required: true, schema: {$ref: "common.yaml#/components/schemas/FactID"}}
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
              required: [outcome]
              properties:
                document: {$ref: "common.yaml#/components/schemas/Document"}
                person: {$ref: "common.yaml#/components/schemas/Person"}
                outcome: {type: string, enum: [accepted, refused, handed_on, withdrawn]}
                reason: {$ref: "common.yaml#/components/schemas/Sentence"}
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
                approver: {$ref: "common.yaml#/components/schemas/Operator"}
                source: {$ref: "common.yaml#/components/schemas/Division"}
                division: {type: string, maxLength: 12, description: "With `handed_on`, the division that becomes responsible."}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, outcome: accepted, reason: the ticket confirms it}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  schemas:
    Appeal:
      type: object
      additionalProperties: false
      required: [appeal, person, state, division, at, hours]
      properties:
        appeal: {$ref: "common.yaml#/components/schemas/FactID"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        state: {type: string, enum: [open, accepted, refused, withdrawn]}
        division: {type: string, description: The division that decides the appeal.}
        above:
          type: string
          description: >-
            The office above both counties, if the person lives outside the county that has restricted them. A refusal
            by a lower office passes the appeal to this office.
        restriction: {$ref: "common.yaml#/components/schemas/FactID"}
        reference: {type: string}
        text: {type: string, description: Returned only when appeals are requested by person.}
        declarant:
          type: string
          description: Who appealed on the person's behalf. Returned only when appeals are requested by person.
        at: {type: string, format: date-time}
        due: {type: string, format: date-time}
        late: {type: boolean}
        answered_at: {type: string, format: date-time}
        reason: {type: string, description: The reason for the decision.}
        hours: {type: number, description: How many hours the person has waited.}
        name: {type: string, description: Masked.}
        number: {type: string, description: Masked.}
        urgent: {type: boolean}
        against:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [kind]
            properties:
              kind: {type: string, enum: [restriction, test, join, measure]}
              disease: {type: string, description: "The disease, if the appeal is against a measure."}
              evidence:
                type: string
                description: The evidence for the restriction, such as its case. Returned only to officers and approvers.
              restriction: {$ref: "common.yaml#/components/schemas/FactID"}
              reason: {type: string}
              level: {$ref: "common.yaml#/components/schemas/Level"}
              source: {type: string}
              from: {type: string, format: date-time}
              tube: {type: string}
              sampled_at: {type: string, format: date-time}
              joined: {$ref: "common.yaml#/components/schemas/Person"}
