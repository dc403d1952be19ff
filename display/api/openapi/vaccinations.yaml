tags:
  - {name: vaccinations, description: "Doses, schedules and school entry checks."}
paths:
  /v1/vaccinations:
    get:
      operationId: showVaccinations
      tags: [vaccinations]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Get a person's doses from the middle store, with the age of the data
      description: An overloaded server rejects this request first.
      parameters:
        - $ref: "common.yaml#/components/parameters/PersonQuery"
        - $ref: "common.yaml#/components/parameters/Seen"
      responses:
        "200":
          description: The doses.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Vaccinations"}
              example:
                person: p_gd3e4bqq4nuofwmx44hom5lbrm
                count: 1
                last_day: "2021-06-01"
                conflict: false
                doses: [{dose: 1, day: "2021-06-01", product: CoronaVac, batch: "202105012", site: "520103-001", conflict: false}]
                data:
                  as_of: "2022-09-05T08:00:00Z"
                  carriers:
                    unicom: {as_of: "2022-09-05T08:00:00Z", age_s: 0.1}
                    mobile: {as_of: "2022-09-05T08:00:00Z", age_s: 0.3}
                  source: middle_store
                  stale: false
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/schedules:
    get:
      operationId: listSchedules
      tags: [vaccinations]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List the vaccine and schedule files in force
      responses:
        "200":
          description: The built-in files and the published files.
          content:
            application/json:
              schema:
                type: object
                required: [files]
                properties:
                  files:
                    type: array
                    items: {type: object, description: A file in the format described in docs/features/vaccines.md.}
              example:
                files:
                  - id: guizhou
                    version: 1
                    name: {zh: 示例, en: Example}
                    products: [{id: plague, name: {zh: 鼠疫疫苗, en: Plague}, diseases: [plague], codes: [GZ-17]}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
    post:
      operationId: publishSchedule
      tags: [vaccinations]
      x-roles: [operator]
      x-scope: division
      summary: Publish a vaccine or schedule file, with a second operator's approval
      description: >-
        A file that is unreadable, or inconsistent with the files in force, is rejected with schedule_invalid and the
        causes.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [file]
              properties:
                file:
                  type: object
                  description: A file of at most 64 KiB, in the format described in docs/features/vaccines.md.
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
                approver: {$ref: "common.yaml#/components/schemas/Operator"}
            example:
              file:
                id: guizhou
                version: 1
                name: {zh: 示例, en: Example}
                products: [{id: plague, name: {zh: 鼠疫疫苗, en: Plague}, diseases: [plague], codes: [GZ-17]}]
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/immunisations/lookup:
    post:
      operationId: lookUpImmunisations
      tags: [vaccinations]
      x-roles: [booth, officer, citizen, community]
      x-scope: person
      summary: Evaluate a person's non-COVID-19 doses, and list the doses that are due
      description: Nothing is changed or stored. Without a birth date, the doses are listed but not evaluated.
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
                born:
                  type: string
                  example: "2020-03-14"
                  description: >-
                    The birth date. Defaults to the date in the number of this document, or of a document that the
                    person applied with.
                schedule: {type: string, default: cn}
                as_of: {type: string, example: "2026-09-01", description: Defaults to today.}
                conditions:
                  type: array
                  maxItems: 16
                  items: {type: string}
                  description: Condition codes that the schedule defines.
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, born: "2022-01-03"}
      responses:
        "200":
          description: The doses by day, and the schedule's courses.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [person, schedule, as_of, remarks, doses, courses]
                properties:
                  person: {$ref: "common.yaml#/components/schemas/Person"}
                  schedule: {type: string, example: cn@1}
                  as_of: {type: string}
                  remarks: {$ref: "#/components/schemas/ImmunisationRemarks"}
                  masked:
                    type: boolean
                    description: >-
                      The caller rests on a sign-in code or a consent. Earlier doses count in `courses`, but are not
                      listed. It is set whether or not anything was left out.
                  doses:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [day, vaccine, name, product, status]
                      properties:
                        fact: {type: string, description: The id to use in a correction sent to the vaccine subsystem.}
                        day: {type: string}
                        vaccine: {type: string}
                        name: {type: object}
                        product: {type: string}
                        batch: {type: string}
                        site: {type: string}
                        status: {type: string, enum: [valid, too_early, extra, not_judged]}
                        reason:
                          type: string
                          enum:
                            [age, interval, live_vaccine, complete, too_old, other_series, repeated, no_birth_date,
                             before_birth, after_as_of, product_unknown, not_in_schedule]
                        diseases:
                          type: array
                          items:
                            type: object
                            description: The disease, status, reason, and the dose's position among the valid doses.
                  courses:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [course, name, status, diseases]
                      properties:
                        course: {type: string}
                        name: {type: object}
                        status: {$ref: "#/components/schemas/CourseStatus"}
                        next:
                          type: object
                          description: >-
                            The next dose: its number, its earliest and recommended days, and the last day before it is
                            overdue.
                        diseases:
                          type: array
                          items:
                            type: object
                            description: >-
                              The disease, series, status, valid and missing doses, and next dose. `ask_clinic` is set
                              if provinces differ or a rule has no source.
              example:
                person: p_gd3e4bqq4nuofwmx44hom5lbrm
                schedule: cn@1
                as_of: "2022-09-05"
                remarks: []
                doses: [{day: "2022-01-03", vaccine: bcg, name: {zh: 卡介苗, en: BCG}, product: 卡介苗, status: valid}]
                courses:
                  - course: bcg
                    name: {zh: 卡介苗, en: BCG}
                    status: complete
                    diseases: [{disease: tuberculosis, status: complete}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/immunisations/file:
    post:
      operationId: readVaccineFile
      tags: [vaccinations]
      x-roles: [booth, officer, group]
      summary: Parse a clinic's dose file or a school's class list without storing it
      description: >-
        Accepts up to 4 MiB and 10,000 rows. Each row is returned as a `row` for the vaccine subsystem's /v1/doses/batch
        or for /v1/immunisations/check, or with an error. The server parses one file at a time.
      parameters:
        - {name: kind, in: query, required: true, schema: {type: string, enum: [doses, pupils]}}
        - {name: site, in: query, description: The site for rows that do not name a site., schema: {type: string}}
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
                profile: {type: string, description: "The sender's profile, as JSON."}
                profiles: {type: string, description: A JSON array of up to 50 profiles. The file's header selects the profile.}
                answers:
                  type: string
                  description: >-
                    A JSON object of answers by question id. If it is present, even if empty, the rows are parsed with
                    `survey.profile`.
      responses:
        "200":
          description: The parsed file.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/VaccineFile"}
              example:
                header: [身份证号]
                notes: []
                rows: [{line: 2, cells: ["529900199001280017"], row: {document: {kind: resident, number: "529900199001280017"}}}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/immunisations/check:
    post:
      operationId: checkImmunisations
      tags: [vaccinations]
      x-roles: [officer, group]
      x-scope: division
      summary: Check pupils' vaccinations for school entry
      description: >-
        A group can check children under 18 who gave it the `vaccines` consent (consent_missing, not_a_child). An
        officer can check people who live, are registered or were vaccinated in the territory (scope_forbidden). For a
        group, `as_of` must be today or later.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rows]
              properties:
                schedule: {type: string, default: cn}
                as_of: {type: string}
                rows:
                  type: array
                  maxItems: 200
                  items:
                    type: object
                    properties:
                      person: {$ref: "common.yaml#/components/schemas/Person"}
                      document: {$ref: "common.yaml#/components/schemas/Document"}
                      born: {type: string}
            example: {rows: [{person: p_gd3e4bqq4nuofwmx44hom5lbrm, born: "2016-01-03"}]}
      responses:
        "200":
          description: One result for each row of the request.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [schedule, as_of, rows]
                properties:
                  schedule: {type: string}
                  as_of: {type: string}
                  rows:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [row]
                      properties:
                        row: {type: integer}
                        result: {type: string, enum: [up_to_date, lacking, unknown]}
                        remarks: {$ref: "#/components/schemas/ImmunisationRemarks"}
                        courses:
                          type: array
                          items:
                            type: object
                            additionalProperties: false
                            properties:
                              course: {type: string}
                              name: {type: object}
                              status: {$ref: "#/components/schemas/CourseStatus"}
                              dose: {type: integer, description: The number of the first missing dose.}
                        code: {type: string}
                        message: {type: string}
                        fix: {type: string}
              example: {schedule: cn@1, as_of: "2022-09-05", rows: [{row: 0, result: up_to_date}]}
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  schemas:
    LayoutSurvey:
      description: >-
        How a file that was sent in a form would be parsed. After the sender confirms it, save `profile` and send it
        with later files.
      type: object
      required: [questions, roles, profile, open]
      properties:
        open: {type: boolean, description: The sender still has questions to confirm.}
        recognised: {type: boolean, description: "The table has the essential columns of the swabs, results or doses that were asked for."}
        mismatch:
          type: object
          description: The file nearly matches a profile, and no rows are returned until the request has `answers`.
          required: [profile]
          properties:
            profile: {type: string}
            added: {type: array, items: {type: string}}
            missing: {type: array, items: {type: string}}
        refusal: {type: string, description: Why the file cannot be read with these answers.}
        profile:
          type: object
          additionalProperties: true
          required: [name, kind]
          properties:
            name: {type: string}
            kind: {type: string}
        roles: {$ref: "#/components/schemas/LayoutChoices"}
        questions:
          type: array
          items:
            type: object
            required: [id, topic, subject, answer]
            properties:
              id: {type: string}
              topic: {type: string, enum: [column, value, word, field, text, other, unit, day, names, numbers, missing]}
              subject: {type: string}
              samples: {type: array, items: {type: string}}
              rows: {type: integer}
              answer: {type: string, description: The given or proposed answer. Empty if there is neither.}
              choices: {$ref: "#/components/schemas/LayoutChoices"}
              confirmed: {type: boolean}
              rival: {type: string, description: The field that this column and another both mean. Give one of them that role.}
              needs_column:
                type: boolean
                description: The field must come from a column, and cannot have one value for all rows.
    LayoutChoices:
      type: array
      items:
        type: object
        required: [value, label]
        properties:
          value: {type: string}
          label: {type: string}
    VaccineFile:
      type: object
      required: [header, notes, rows]
      properties:
        header: {type: array, items: {type: string}}
        notes: {type: array, items: {type: string}}
        note_details:
          type: array
          items:
            type: object
            properties:
              code: {type: string}
              values: {type: array, items: {type: string}}
        survey: {$ref: "#/components/schemas/LayoutSurvey"}
        rows:
          type: array
          items:
            type: object
            required: [line, cells]
            properties:
              line: {type: integer}
              sheet: {type: string}
              cells: {type: array, items: {type: string}}
              warning:
                type: object
                description: Why the sender should look at a row that can be sent.
                properties:
                  code: {type: string}
                  message: {type: string}
                  fix: {type: string}
                  subject: {type: string}
              row: {type: object, additionalProperties: true, description: Absent if the row is rejected or omitted.}
              code: {type: string}
              message: {type: string}
              fix: {type: string}
              field: {type: string}
              subject: {type: string}
              omitted: {type: boolean}
    Vaccinations:
      type: object
      additionalProperties: false
      required: [person, count, last_day, conflict, doses, data]
      properties:
        person: {$ref: "common.yaml#/components/schemas/Person"}
        count: {type: integer}
        last_day: {type: string, nullable: true}
        conflict: {type: boolean}
        doses:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [dose, day, product, batch, site, conflict]
            properties:
              dose: {type: integer}
              day: {type: string}
              product: {type: string}
              batch: {type: string}
              site: {type: string}
              conflict: {type: boolean}
        data:
          type: object
          additionalProperties: false
          required: [as_of, carriers, source, stale]
          properties:
            as_of: {$ref: "common.yaml#/components/schemas/Moment"}
            carriers: {$ref: "common.yaml#/components/schemas/Carriers"}
            source: {$ref: "common.yaml#/components/schemas/Source"}
            stale: {type: boolean}
    CourseStatus: {type: string, enum: [complete, not_yet, due, overdue, aged_out, immune, contraindicated, unknown]}
    ImmunisationRemarks:
      type: array
      items:
        type: string
        enum: [no_record, no_birth_date, birth_date_differs, doubtful_number, stale, cut, adult, clinic_decides]
