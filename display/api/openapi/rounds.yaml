tags:
  - {name: rounds, description: Rounds of mass testing.}
paths:
  /v1/rounds:
    post:
      operationId: callRound
      tags: [rounds]
      x-roles: [officer]
      x-scope: division
      summary: Call a round of mass testing for the residents of some divisions
      description: >-
        Needs a second person's approval. A round changes nobody's colour. The title, divisions, times and source
        together identify the round. Error codes: round_times, round_divisions, round_limit, round_ended,
        round_no_outbreak.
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
              required: [title, opens, closes]
              properties:
                title: {$ref: "common.yaml#/components/schemas/Sentence"}
                divisions:
                  type: array
                  maxItems: 64
                  description: Defaults to `source`.
                  items: {$ref: "common.yaml#/components/schemas/Division"}
                opens: {$ref: "common.yaml#/components/schemas/Time"}
                closes: {$ref: "common.yaml#/components/schemas/Time"}
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
                approver: {$ref: "common.yaml#/components/schemas/Operator"}
                source: {$ref: "common.yaml#/components/schemas/Division"}
            example: {title: 全区核酸检测, divisions: ["520103"], opens: "2022-09-05T00:30:00Z", closes: "2022-09-05T08:00:00Z"}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
    get:
      operationId: showRounds
      tags: [rounds]
      x-roles: [officer, approver]
      summary: List the rounds that overlap the caller's territory, until 30 days after they close
      responses:
        "200":
          description: The rounds, latest closing time first.
          content:
            application/json:
              schema:
                type: object
                required: [rounds]
                properties:
                  rounds: {type: array, items: {$ref: "#/components/schemas/Round"}}
              example:
                rounds:
                  - round: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    title: 全区核酸检测
                    divisions: ["520103"]
                    opens: "2022-09-05T00:30:00Z"
                    closes: "2022-09-05T08:00:00Z"
                    state: closed
                    source: "520103"
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/rounds/{round}/end:
    post:
      operationId: endRound
      tags: [rounds]
      x-roles: [officer]
      x-scope: division
      summary: Cancel a round
      description: "Needs two people from the round's office, or from a higher office. Error code: round_unknown."
      parameters:
        - {name: round, in: path, required: true, schema: {type: string}}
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
              required: [reason]
              properties:
                reason: {$ref: "common.yaml#/components/schemas/Sentence"}
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
                approver: {$ref: "common.yaml#/components/schemas/Operator"}
                source: {$ref: "common.yaml#/components/schemas/Division"}
            example: {reason: postponed}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/rounds/{round}/excuses:
    post:
      operationId: excuseFromRound
      tags: [rounds]
      x-roles: [officer]
      x-scope: division
      summary: Excuse up to 1000 people from a round
      description: >-
        Needs two people from an office that covers the people's homes. Error codes: round_unknown, round_ended,
        round_too_old. Error codes of rows: round_not_owed, round_listed.
      parameters:
        - {name: round, in: path, required: true, schema: {type: string}}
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
              required: [rows]
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Excuse"}}
            example: {rows: [{person: p_gd3e4bqq4nuofwmx44hom5lbrm, reason: bedridden}]}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/rounds/{round}/progress:
    get:
      operationId: showRoundProgress
      tags: [rounds]
      x-roles: [officer, approver]
      x-scope: division
      summary: Count the tested, due and exempt people in each township
      description: "Error codes: round_unknown, round_ended, round_too_old."
      parameters:
        - {name: round, in: path, required: true, schema: {type: string}}
        - name: division
          in: query
          description: Include only residents of this division. Defaults to the territory in the access token.
          schema: {$ref: "common.yaml#/components/schemas/Division"}
        - {name: after, in: query, description: The `next` value of the previous page., schema: {type: string}}
        - name: names
          in: query
          description: Also list the people who are due for a test. The lookup of each person is audited.
          schema: {type: boolean}
      responses:
        "200":
          description: One page. Add up the counts of all pages.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Turnout"}
              examples: {typical: {$ref: "#/components/examples/Turnout"}}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/rounds/{round}/missed:
    get:
      operationId: showRoundMissed
      tags: [rounds]
      x-roles: [officer]
      x-scope: division
      summary: List the people who missed a round, with a draft of their restriction list
      description: >-
        Nothing is changed. The lookup of each person is audited. Error codes: the codes of the progress route,
        round_not_over and round_data_behind. Approving the list can fail with the same codes, or with proposal_outdated
        and round_list_outdated in details.cause.
      parameters:
        - {name: round, in: path, required: true, schema: {type: string}}
        - name: division
          in: query
          description: Include only residents of this division. Defaults to the territory in the access token.
          schema: {$ref: "common.yaml#/components/schemas/Division"}
        - {name: after, in: query, description: The `next` value of the previous page., schema: {type: string}}
      responses:
        "200":
          description: One page. Add up the counts of all pages.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Turnout"}
              examples: {typical: {$ref: "#/components/examples/Turnout"}}
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  schemas:
    Round:
      type: object
      required: [round, title, divisions, opens, closes, state, source]
      properties:
        round: {type: string}
        title: {type: string}
        divisions: {type: array, items: {$ref: "common.yaml#/components/schemas/Division"}}
        opens: {type: string, format: date-time}
        closes: {type: string, format: date-time}
        state: {type: string, enum: [announced, open, uploading, closed, past, ended]}
        source: {$ref: "common.yaml#/components/schemas/Division"}
        operator: {type: string}
        approver: {type: string}
        ended_for: {type: string}
    Turnout:
      type: object
      required: [round, counts, people, as_of]
      properties:
        round: {$ref: "#/components/schemas/Round"}
        counts:
          type: object
          description: >-
            The number of people by township, and then by status: tested, tested_late, excused, isolated, vaccinated,
            unknown, unplaced, moved_in, elsewhere, listed, due. Only people whose home is known from an application, a
            household register or a list are counted.
          additionalProperties: {type: object, additionalProperties: {type: integer}}
        people:
          type: array
          description: The people who are due for a test, with masked names and numbers.
          items:
            type: object
            required: [person, division]
            properties:
              person: {$ref: "common.yaml#/components/schemas/Person"}
              name: {type: string}
              number: {type: string}
              division: {$ref: "common.yaml#/components/schemas/Division"}
        as_of: {$ref: "common.yaml#/components/schemas/Moment"}
        next: {type: string}
        list: {type: object, description: "Only from the `missed` route: the body for POST /v1/lists."}
        row:
          type: object
          description: >-
            Only from the `missed` route: the fields for each row of POST /v1/lists/rows/batch, other than `list` and
            `person`.
        cleared:
          type: array
          items: {type: object}
          description: >-
            Only from the `missed` route: the list and person of each row that is not yet in force and whose person is
            no longer due.
        unread:
          type: array
          items: {type: object}
          description: Like `cleared`, for people whose records cannot be read now. They stay on the list, and block its approval.
    Excuse:
      type: object
      additionalProperties: false
      required: [reason]
      properties:
        document: {$ref: "common.yaml#/components/schemas/Document"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        reason: {$ref: "common.yaml#/components/schemas/Sentence"}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        approver: {$ref: "common.yaml#/components/schemas/Operator"}
        source: {$ref: "common.yaml#/components/schemas/Division"}
  examples:
    Turnout:
      value:
        round:
          round: f_k5wq2mzt7hxc4bnr3dvj6yplae
          title: 全区核酸检测
          divisions: ["520103"]
          opens: "2022-09-05T00:30:00Z"
          closes: "2022-09-05T08:00:00Z"
          state: closed
          source: "520103"
        counts: {"520103001": {tested: 374, due: 1}}
        people: [{person: p_gd3e4bqq4nuofwmx44hom5lbrm, name: 张*, division: "520103001"}]
        as_of: "2022-09-05T08:00:00Z"
