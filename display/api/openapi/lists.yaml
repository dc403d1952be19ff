tags:
  - {name: lists, description: "Lists of people who are restricted together, their leads and their suppliers."}
paths:
  /v1/suppliers:
    get:
      operationId: showSuppliers
      tags: [lists]
      x-roles: [officer, approver, operator, sre]
      summary: List suppliers and peers, with the age of their data
      responses:
        "200":
          description: The suppliers ordered by id, followed by the peers.
          content:
            application/json:
              schema:
                type: object
                required: [suppliers]
                properties:
                  suppliers:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [kind, id, name, due_hours, due_at, silent]
                      properties:
                        kind: {type: string, enum: [supplier, peer]}
                        id: {type: string}
                        name: {$ref: "#/components/schemas/SupplierName"}
                        source: {$ref: "common.yaml#/components/schemas/Division"}
                        due_hours: {type: number}
                        as_of: {type: string, format: date-time}
                        due_at: {type: string, format: date-time}
                        silent: {type: boolean}
                        waiting: {type: string, description: A newer list that is not approved.}
              example:
                suppliers:
                  - kind: supplier
                    id: rail
                    name: {zh: 铁路, en: Railway}
                    due_hours: 168
                    as_of: "2022-09-05T00:30:00Z"
                    due_at: "2022-09-12T00:30:00Z"
                    silent: false
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/suppliers/names:
    post:
      operationId: nameSupplier
      tags: [lists]
      x-roles: [operator]
      x-scope: division
      summary: Add a supplier, or change its name, delivery interval or office
      description: >-
        Needs two operators. `source` is the office that receives the supplier's lists. Error codes: supplier_invalid,
        supplier_decided_since, too_many_suppliers.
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
              required: [supplier, name, due_hours]
              properties:
                supplier: {type: string, description: "Up to 32 lower-case letters, digits and hyphens."}
                name: {$ref: "#/components/schemas/SupplierName"}
                due_hours: {type: integer, minimum: 1, maximum: 744}
                source: {$ref: "common.yaml#/components/schemas/Division"}
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
                approver: {$ref: "common.yaml#/components/schemas/Operator"}
            example: {supplier: rail, name: {zh: 铁路, en: Railway}, due_hours: 24}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/suppliers/retirements:
    post:
      operationId: retireSupplier
      tags: [lists]
      x-roles: [operator]
      x-scope: division
      summary: Retire a supplier
      description: Needs two operators. No more deliveries are expected. The supplier's lists stay in force.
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
              required: [supplier]
              properties:
                supplier: {type: string, description: "Up to 32 lower-case letters, digits and hyphens."}
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
                approver: {$ref: "common.yaml#/components/schemas/Operator"}
            example: {supplier: rail}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/suppliers/deliveries:
    post:
      operationId: deliver
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Record that a supplier delivered a list, or had nothing new
      description: >-
        Send it after the list's rows. The delivery counts when the list is approved, or immediately if the list has no
        new rows. `as_of` defaults to the time when the list was opened, or else to now. Error code: supplier_unknown.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Delivery"}
            example: {supplier: rail, list: f_k5wq2mzt7hxc4bnr3dvj6yplae}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/suppliers/deliveries/check:
    post:
      operationId: checkDelivery
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Validate a delivery without recording it
      description: Nothing is committed.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Delivery"}
            example: {supplier: rail, list: f_k5wq2mzt7hxc4bnr3dvj6yplae}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/lists:
    post:
      operationId: openList
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Open a list of people to restrict together
      description: >-
        The Location header identifies the list. Its rows restrict nobody until a second person approves the whole list.
        The same `upload` returns the same list. Without `upload`, the request continues the sender's latest list if
        that list still awaits approval.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ListOpening"}
            example: {source: "520103", reference: "2022-0905-01", reason: close_contact, title: Contacts of case 12}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
    get:
      operationId: showLists
      tags: [lists]
      x-roles: [officer, approver]
      summary: List the restriction lists of the caller's office and lower offices, newest first
      parameters:
        - name: after
          in: query
          schema: {$ref: "common.yaml#/components/schemas/FactID"}
          description: The `next` value of the previous page.
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 500}}
        - {name: state, in: query, schema: {type: string, enum: [waiting, arriving, in_force, withdrawn]}}
        - {name: source, in: query, schema: {$ref: "common.yaml#/components/schemas/Division"}}
      responses:
        "200":
          description: Up to 500 lists.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Lists"}
              example:
                lists:
                  - list: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    state: waiting
                    source: "520103"
                    reference: "2022-0905-01"
                    reason: close_contact
                    operator: officer-17
                    at: "2022-09-05T00:30:00Z"
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/lists/{list}:
    get:
      operationId: showList
      tags: [lists]
      x-roles: [officer, approver]
      x-scope: division
      summary: Get a list and its counts
      parameters:
        - $ref: "#/components/parameters/List"
      responses:
        "200":
          description: The list.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/List"}
              example:
                list: f_k5wq2mzt7hxc4bnr3dvj6yplae
                state: waiting
                source: "520103"
                reference: "2022-0905-01"
                reason: close_contact
                operator: officer-17
                at: "2022-09-05T00:30:00Z"
                rows: 42
                known: 3
                missing: 0
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/lists/{list}/rows:
    get:
      operationId: showListRows
      tags: [lists]
      x-roles: [officer, approver]
      x-scope: division
      summary: Get the rows of a list, up to 1000 per page
      description: >-
        An officer of the list's office gets the names and telephone numbers that this office has sent. Other names, and
        all names for an approver, are masked. The lookup of each person is audited.
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}}
        - $ref: "#/components/parameters/List"
        - {name: after, in: query, schema: {type: string, maxLength: 200}, description: The `next` value of the previous page.}
        - name: missing
          in: query
          schema: {type: boolean}
          description: Return the people whom an earlier edition restricts and who are missing from this edition.
        - name: milder
          in: query
          schema: {type: boolean}
          description: Return the people who get a lower risk level or an earlier end if this edition is approved.
      responses:
        "200":
          description: The rows.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ListRows"}
              example:
                rows:
                  - person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    state: waiting
                    level: red
                    reason: close_contact
                    until: "2022-09-12T00:30:00Z"
                    name: 张*
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/lists/rows/batch:
    post:
      operationId: addListRows
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Add up to 1000 rows to lists, with a result for each row
      description: >-
        A row with new information is accepted. A row that is already in force or awaiting approval is a duplicate.
        Warnings on accepted rows: cell_unread, handed_over, case_corrected, already_ended, outside_period,
        begins_again, end_kept, terms_left_over, below_rules, listed_twice, added, outside_outbreak, home_unknown, changed,
        already_restricted.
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
              required: [rows]
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/ListRow"}}
            example:
              rows:
                - list: f_k5wq2mzt7hxc4bnr3dvj6yplae
                  document: {kind: resident, number: "529900199001280017"}
                  last_contact: "2022-09-05T00:30:00Z"
          application/x-ndjson: {schema: {type: string, description: One ListRow per line.}}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/lists/file:
    post:
      operationId: readListFile
      tags: [lists]
      x-roles: [officer]
      summary: Parse an office's list file without storing it
      description: >-
        Accepts the same files as `qianma upload restrictions`, up to 4 MiB and 10,000 rows. Each row is returned as a
        `row` for /v1/lists/rows/batch, as a `lead` if it has a telephone number but no document, or with an error. A
        lead has the code `lead_terms` if the colour, days or tests in its row will be ignored. The server parses one
        file at a time, and responds with 429 if a file has waited for 10 s.
      parameters:
        - {name: source, in: query, description: The value to use if the file does not have this field., schema: {type: string}}
        - {name: reference, in: query, description: The value to use if the file does not have this field., schema: {type: string}}
        - {name: reason, in: query, description: The value to use if the file does not have this field., schema: {type: string}}
        - name: hidden
          in: query
          description: Whether to read or skip rows that are hidden or struck through.
          schema: {type: string, enum: [read, skip]}
      requestBody:
        required: true
        content:
          "*/*": {schema: {type: string, format: binary}}
          multipart/form-data:
            schema:
              type: object
              required: [file]
              properties:
                file: {type: string, format: binary}
                columns:
                  type: string
                  description: >-
                    A JSON object that maps up to 2,000 headers to fields. Map a header or an entry of `texts` to "" to
                    ignore it.
      responses:
        "200":
          description: The parsed file.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [columns, notes, rows]
                properties:
                  columns:
                    type: array
                    items:
                      type: object
                      required: [name]
                      properties:
                        name: {type: string}
                        field: {type: string, description: "The field that the column maps to, if any."}
                        screens: {type: boolean, description: "The column maps to no field, but decides whether a row applies."}
                        ignored: {type: boolean, description: The sender chose to ignore the column.}
                        values:
                          type: array
                          description: Up to five of the column's values, rarest first.
                          items: {type: string}
                        more: {type: boolean, description: The column has more values.}
                  texts:
                    type: array
                    description: Up to 500 texts that map to no field. A cell that makes a row ambiguous appears as HEADER=CELL.
                    items:
                      type: object
                      required: [text]
                      properties:
                        text: {type: string}
                        sheet: {type: string}
                        line: {type: integer}
                        ignored: {type: boolean}
                  refusal:
                    type: object
                    description: >-
                      Present only in the response to a form, if the file is rejected. There are then no rows.
                      `details.settle` says whether a choice about `columns` or `texts` may help.
                    properties:
                      code: {type: string}
                      message: {type: string}
                      details: {type: object, additionalProperties: {type: string}}
                  notes: {type: array, items: {type: string}}
                  upload:
                    type: string
                    description: >-
                      The `upload` value for `POST /v1/lists`, the same as `qianma upload restrictions` uses for this
                      file.
                  mends:
                    type: object
                    additionalProperties: {type: string}
                    description: "For a file of rejected rows: the title, sender and territory of their list."
                  note_details:
                    type: array
                    description: The stable code and the values of each note.
                    items:
                      type: object
                      required: [code]
                      properties:
                        code: {type: string}
                        values: {type: array, items: {type: string}}
                  rows:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [line]
                      properties:
                        line: {type: integer}
                        sheet: {type: string}
                        row: {$ref: "#/components/schemas/ListRow"}
                        lead:
                          type: object
                          properties:
                            name: {type: string}
                            phone: {type: string}
                            note: {type: string}
                            division: {type: string}
                            reference: {type: string}
                        code: {type: string}
                        message: {type: string}
                        fix: {type: string}
                        field: {type: string, description: The field whose cell caused the error.}
                        subject: {type: string, description: The Chinese header of `field`.}
                        omitted: {type: boolean, description: The file says that the person is excluded.}
              example:
                columns: [{name: 身份证号, field: document.number}]
                notes: []
                rows: [{line: 2, row: {document: {kind: resident, number: "529900199001280017"}}}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/lists/check:
    post:
      operationId: checkList
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Validate the opening of a list without storing it
      description: >-
        If the upload would continue an existing list, the result is a duplicate, and the Location header identifies
        that list. The Earlier-List header identifies the latest list from the same file, for example an expired list.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ListOpening"}
            example: {source: "520103", reference: "2022-0905-01", reason: close_contact, title: Contacts of case 12}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/lists/rows/check:
    post:
      operationId: checkListRows
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Validate list rows without storing them
      description: A row whose `list` is "after f_…" is validated as part of a new list from that list's file.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rows]
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/ListRow"}}
            example:
              rows:
                - list: f_k5wq2mzt7hxc4bnr3dvj6yplae
                  document: {kind: resident, number: "529900199001280017"}
                  last_contact: "2022-09-05T00:30:00Z"
          application/x-ndjson: {schema: {type: string, description: One ListRow per line.}}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/lists/{list}/approval:
    post:
      operationId: approveList
      tags: [lists]
      x-roles: [approver]
      x-scope: division
      summary: Approve a list, which puts all its rows in force
      description: Each carrier puts the list in force when it has all the rows.
      parameters:
        - $ref: "#/components/parameters/List"
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ListApproval"}
            example: {rows: 42}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/lists/{list}/withdrawal:
    post:
      operationId: withdrawList
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Withdraw a list
      description: >-
        Restrictions that the list had replaced apply again. Before approval, the person who opened the list can
        withdraw it alone. Otherwise, two people from the list's office are needed.
      parameters:
        - $ref: "#/components/parameters/List"
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ListWithdrawal"}
            example: {reason: wrong file}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/lists/{list}/rows/withdrawal:
    post:
      operationId: withdrawListRows
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Remove a person from a list that awaits approval
      description: Whoever opened the list, or sent the person's rows, can do this without approval.
      parameters:
        - $ref: "#/components/parameters/List"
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
                document: {$ref: "common.yaml#/components/schemas/Document"}
                person: {$ref: "common.yaml#/components/schemas/Person"}
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/leads/batch:
    post:
      operationId: addLeads
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Add up to 1000 leads to lists
      description: >-
        A lead is a row with a telephone number but no document. It restricts nobody, and creates a task for a division
        to identify the person. The same telephone number on the same list is a duplicate, unless the name differs.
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
              required: [rows]
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Lead"}}
            example: {rows: [{list: f_k5wq2mzt7hxc4bnr3dvj6yplae, phone: "19900000000", urgency: urgent}]}
          application/x-ndjson: {schema: {type: string, description: One Lead per line.}}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/leads/check:
    post:
      operationId: checkLeads
      tags: [lists]
      x-roles: [officer]
      x-scope: division
      summary: Validate leads without storing them
      description: A lead that is already on its list is counted as accepted.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rows]
              properties:
                rows:
                  type: array
                  minItems: 1
                  maxItems: 1000
                  items:
                    type: object
                    additionalProperties: false
                    required: [phone]
                    properties:
                      list: {$ref: "common.yaml#/components/schemas/FactID"}
                      source:
                        type: string
                        pattern: "^[1-9][0-9]*$"
                        maxLength: 12
                        description: Used if the list has not been opened yet.
                      phone: {type: string, maxLength: 64}
                      name: {type: string, maxLength: 150}
                      note: {type: string, maxLength: 300}
                      division: {type: string}
                      urgency: {type: string, enum: [normal, urgent, immediate]}
                      operator: {$ref: "common.yaml#/components/schemas/Operator"}
            example: {rows: [{list: f_k5wq2mzt7hxc4bnr3dvj6yplae, phone: "19900000000", urgency: urgent}]}
          application/x-ndjson: {schema: {type: string, description: One row per line.}}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/leads/match:
    post:
      operationId: matchLead
      tags: [lists]
      x-roles: [officer]
      summary: Identify the person behind a lead
      description: >-
        Only the officer in charge of the task can do this. If the list belongs to their office and awaits approval, the
        person is added to the list (list_waits). Otherwise the person is restricted under the list's reference, which
        needs a second person's approval. If a restriction under that reference has already ended, it is not renewed,
        and the lead is closed with already_ended.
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
              required: [task]
              properties:
                task: {$ref: "tasks.yaml#/components/schemas/Task"}
                document: {$ref: "common.yaml#/components/schemas/Document"}
                person: {$ref: "common.yaml#/components/schemas/Person"}
                level: {$ref: "common.yaml#/components/schemas/Level"}
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
                approver: {$ref: "common.yaml#/components/schemas/Operator"}
            example: {task: "…", document: {kind: resident, number: "529900199001280017"}}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  parameters:
    List: {name: list, in: path, required: true, schema: {$ref: "common.yaml#/components/schemas/FactID"}}
  schemas:
    ListRow:
      type: object
      additionalProperties: false
      description: >-
        A restriction that takes effect when its list is approved. Send exactly one of `document` and `person`. Omitted
        fields default to the list's values. A row that is only being validated can omit `list`, and must then have all
        its own values.
      properties:
        document: {$ref: "common.yaml#/components/schemas/Document"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        level:
          type: string
          enum: [yellow, orange, red, purple]
          description: Defaults to the level that the active rule set specifies for the reason.
        reason: {$ref: "common.yaml#/components/schemas/Cause"}
        evidence: {$ref: "common.yaml#/components/schemas/Sentence"}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        source: {$ref: "common.yaml#/components/schemas/Division"}
        scope: {type: string, description: "`national`, `province` (the default) or a division code."}
        from: {$ref: "common.yaml#/components/schemas/Time"}
        until:
          type: string
          format: date-time
          description: Defaults to the duration that the active rule set specifies for the reason.
        reference:
          type: string
          maxLength: 64
          description: >-
            The source's own reference number. For each reference, all the person's rows on the latest list apply. A
            release closes the reference permanently.
        ends_with:
          type: object
          additionalProperties: false
          description: Lets negative tests end the restriction early. A finding between the negative tests restarts the count.
          required: [negatives]
          properties:
            negatives: {type: integer, minimum: 1, maximum: 10}
            after: {type: string, format: date-time, description: Only swabs taken after this time count. Defaults to `from`.}
            hours_apart: {type: integer, minimum: 0, maximum: 336}
            pools: {type: boolean, description: Negative pooled tests also count.}
        level_at_least:
          type: string
          enum: [yellow, orange, red, purple]
          description: Applies if it is higher than the level that the row would otherwise have.
        adds:
          type: boolean
          description: Add the row to the person's restrictions under this reference, instead of replacing them.
        unread:
          type: array
          items: {type: string}
          description: >-
            Fields that are omitted because their cells were unreadable. The row gets the warning cell_unread if a value
            from an earlier edition applies instead.
        title:
          type: string
          description: The title of a list that has not been opened yet. Evidence that equals the title does not identify a case.
        own_evidence: {type: boolean, description: "`evidence` identifies a case, even though it equals the list's title."}
        proof:
          type: string
          description: Proves that a contact search found the person. The search's list rejects other rows with not_of_search.
        other_contacts:
          type: array
          maxItems: 16
          description: >-
            The person's other rows in the file, whether sent or not. They prevent an additional case from being read as
            a correction, and restrict nobody.
          items:
            type: object
            properties:
              reason: {type: string, description: Defaults to the row's reason.}
              evidence: {type: string}
              last_contact: {type: string, format: date-time}
        mends:
          type: string
          description: >-
            With `adds`, the list that rejected the row. The row replaces the editions before that list, unless the
            person has a row on that list or a later list.
        last_contact:
          type: string
          format: date-time
          description: >-
            Without `until`, the duration for close_contact, secondary_contact, spacetime or risk_area is counted from
            this time. If the duration has passed, the row is rejected with contact_expired, unless it continues an
            active restriction with the same day of contact or as a lower-risk exposure.
        list: {$ref: "common.yaml#/components/schemas/FactID"}
        division: {type: string, pattern: "^[1-9][0-9]*$", maxLength: 12, description: Where the person lives.}
        territory: {type: string, pattern: "^[1-9][0-9]*$", maxLength: 12, description: Used if the list has not been opened yet.}
        name: {type: string, description: Up to 150 bytes. Stored encrypted.}
        phone: {type: string, description: Up to 64 bytes. Stored encrypted.}
    ListOpening:
      type: object
      additionalProperties: false
      required: [reference, reason]
      properties:
        upload:
          type: string
          description: >-
            Identifies the upload, for example by the file's digest. Each upload has its own list. `NAME after LIST` is
            a new edition of the same file.
        adds:
          type: boolean
          description: Continue the sender's list if it still awaits approval, for example to send corrected rows.
        source: {$ref: "common.yaml#/components/schemas/Division"}
        reference:
          type: string
          minLength: 1
          maxLength: 64
          description: The source's own name for the list. Later editions use the same name.
        reason: {$ref: "common.yaml#/components/schemas/Cause"}
        title: {type: string, maxLength: 300}
        sender: {type: string, maxLength: 300, description: Who supplied the list.}
        territory:
          type: string
          maxLength: 12
          description: >-
            The division in which the listed people live. Other people are transferred to their own counties. If
            omitted, the people can live anywhere.
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        at: {$ref: "common.yaml#/components/schemas/Time"}
    ListApproval:
      type: object
      additionalProperties: false
      required: [rows]
      properties:
        approver: {$ref: "common.yaml#/components/schemas/Operator"}
        rows:
          type: integer
          minimum: 0
          description: >-
            The number of people that the list restricts, from GET /v1/lists/{list}. The request is rejected if the
            number differs, or if the rows have changed since the approver viewed them.
    ListWithdrawal:
      type: object
      additionalProperties: false
      required: [reason]
      properties:
        reason: {$ref: "common.yaml#/components/schemas/Sentence"}
        evidence: {type: string, maxLength: 300}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        approver: {$ref: "common.yaml#/components/schemas/Operator"}
    List:
      type: object
      additionalProperties: false
      required: [list, state, source, reference, reason, operator, at]
      properties:
        list: {$ref: "common.yaml#/components/schemas/FactID"}
        state:
          type: string
          enum: [waiting, arriving, in_force, withdrawn]
          description: "`arriving` means that the list is approved, but some rows have not reached this carrier."
        source: {type: string}
        reference: {type: string}
        reason: {type: string}
        title: {type: string}
        sender: {type: string}
        territory: {type: string}
        operator: {type: string}
        at: {type: string, format: date-time}
        approver: {type: string}
        approved_at: {type: string, format: date-time}
        withdrawn_at: {type: string, format: date-time}
        withdrawn_for: {type: string}
        refused_by: {type: string, description: "The approver who refused the list, which withdrew it."}
        handed_from: {$ref: "common.yaml#/components/schemas/FactID"}
        lapsed:
          type: boolean
          description: The list has waited for seven days under enforced access control, and can no longer be approved.
        all_handed_over:
          type: boolean
          description: >-
            Everybody on the list was transferred to other counties. The state is `waiting`, but the list needs no
            approval, is not listed as waiting, and does not lapse.
        handed_over:
          type: array
          items: {$ref: "#/components/schemas/RelatedList"}
          description: The lists of the counties to which rows were transferred.
        also_waiting:
          type: array
          items: {$ref: "#/components/schemas/RelatedList"}
          description: Other editions that await approval.
        later:
          type: array
          items: {$ref: "#/components/schemas/RelatedList"}
          description: Later approved editions. Their people stay restricted if this list is withdrawn.
        rows: {type: integer, description: The number of people with a new or changed restriction.}
        known: {type: integer, description: The number of people for whom nothing changes.}
        ended:
          type: integer
          description: How many of `known` are not restricted, because time, tests or a release ended their rows.
        missing:
          type: integer
          description: The number of people whom an earlier edition restricts and who are missing from this edition.
        late: {type: integer, description: The number of people with a row that arrived after the approval and is not in force.}
        tests_unknown:
          type: integer
          description: How many of `rows` may have been released by tests. Set while no middle store is reachable.
        staying:
          type: integer
          description: Before approval, the number of people who will also keep a restriction from an earlier edition.
        ends_by_tests:
          type: integer
          description: Before approval, how many of `rows` can be released early by negative tests.
        fewest_negatives: {type: integer, description: The smallest number of negative tests that ends a row.}
        marked:
          type: integer
          description: The number of people who will get a higher risk level or a longer duration than the rules specify.
        milder:
          type: integer
          description: The number of people who get a lower risk level or an earlier end if this edition is approved.
        renews:
          type: boolean
          description: The list has nothing new, but approval would make it the edition in force for at least one person.
    RelatedList:
      type: object
      additionalProperties: false
      required: [list, state, source]
      properties:
        list: {$ref: "common.yaml#/components/schemas/FactID"}
        state: {type: string}
        source: {type: string}
        lapsed: {type: boolean}
        all_handed_over:
          type: boolean
          description: This edition is included because lists that it transferred are waiting or approved.
        refused: {type: boolean, description: The list was withdrawn because an approver of its own office refused it.}
        refused_by: {type: string, description: "Returned to the list's sender, its office and higher offices."}
        withdrawn_for: {type: string, description: The reason for the refusal. Returned to the same callers as refused_by.}
    Lists:
      type: object
      additionalProperties: false
      required: [lists]
      properties:
        next: {$ref: "common.yaml#/components/schemas/FactID"}
        lists: {type: array, items: {$ref: "#/components/schemas/List"}}
    ListRows:
      type: object
      additionalProperties: false
      required: [rows]
      properties:
        next: {type: string, description: Send it as `after` to get the next page. Absent on the last page.}
        rows:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [person, state]
            properties:
              person: {$ref: "common.yaml#/components/schemas/Person"}
              division: {type: string}
              state: {type: string, enum: [known, missing, waiting, late, in_force, not_begun, ended, released, withdrawn]}
              level: {$ref: "common.yaml#/components/schemas/Level"}
              reason: {type: string}
              until: {type: string, format: date-time}
              restriction: {$ref: "common.yaml#/components/schemas/FactID"}
              marks:
                type: array
                items: {type: string, enum: [graver, longer]}
                description: >-
                  How the row exceeds the rules for its reason: a higher risk level (`graver`) or a longer duration
                  (`longer`).
              kind: {type: string}
              evidence: {type: string}
              source: {type: string}
              scope: {type: string}
              reference: {type: string}
              from: {type: string, format: date-time}
              last_contact: {type: string, format: date-time}
              negatives: {type: integer, description: The number of negative tests that end the restriction early.}
              hours_apart: {type: integer, description: The minimum hours between the negative tests.}
              negatives_after: {type: string, format: date-time, description: Only swabs taken after this time count.}
              pools_count: {type: boolean}
              colour_from:
                type: string
                description: The fields from here to `later` are present while the list awaits approval. See ProposedRow.
              colour_to: {type: string}
              level_from: {type: string}
              level_to: {type: string}
              doubtful: {type: boolean}
              lifts: {type: array, items: {type: object}}
              replaces_other: {type: boolean}
              stays:
                type: array
                items: {type: object}
                description: Restrictions from earlier editions that stay in force alongside the row.
              later:
                type: array
                items: {type: object}
                description: The person's rows in later editions, as they will be after approval.
              name: {type: string}
              number: {type: string, description: The masked document number.}
              phone: {type: string}
              contact_unreadable:
                type: boolean
                description: This process cannot decrypt the name, number or telephone. Ask another display, and tell operations.
    Lead:
      type: object
      additionalProperties: false
      required: [list, phone]
      properties:
        list: {$ref: "common.yaml#/components/schemas/FactID"}
        phone: {type: string, maxLength: 64}
        name: {type: string, maxLength: 150}
        note: {type: string, maxLength: 300, description: Stored encrypted.}
        division:
          type: string
          description: The division that must identify the person. Defaults to the list's territory or office.
        urgency: {type: string, enum: [normal, urgent, immediate], description: "Makes the task due in 48, 24 or 12 hours."}
        reference:
          type: string
          description: The row's own reference, if it has a reference. The identified person is restricted under it.
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
    Delivery:
      type: object
      additionalProperties: false
      required: [supplier]
      properties:
        supplier: {type: string, description: "Up to 32 lower-case letters, digits and hyphens."}
        list: {type: string, description: Omit it if the supplier had nothing new.}
        as_of: {$ref: "common.yaml#/components/schemas/Time"}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
    SupplierName:
      type: object
      required: [zh]
      properties:
        zh: {type: string}
        en: {type: string}
