tags:
  - {name: privacy, description: Retention and deletion of personal data.}
paths:
  /v1/days:
    get:
      operationId: getDays
      tags: [privacy]
      x-roles: [operator, sre]
      summary: List the days for which this process has an encryption key
      parameters:
        - name: all
          in: query
          description: Query every places process. The response can be up to a second old.
          schema: {type: boolean}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Days"}
              example: {days: ["2022-09-04", "2022-09-05"], overdue: 0}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/days/confirmation:
    post:
      operationId: postDaysConfirmation
      tags: [privacy]
      x-roles: [operator]
      x-scope: division
      summary: Confirm the date, which destroys overdue keys
      description: "Error codes: clock_differs."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [today]
              properties:
                today: {type: string}
            example: {today: "2022-09-05"}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Days"}
              example: {days: ["2022-09-04", "2022-09-05"], overdue: 0}
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  schemas:
    Days:
      type: object
      properties:
        days: {type: array, items: {type: string}}
        overdue: {type: integer, description: The number of overdue keys on this process.}
        silent: {type: array, items: {type: string}, description: Unreachable processes.}
        keeping: {type: array, items: {type: string}, description: Processes that have an overdue key.}
