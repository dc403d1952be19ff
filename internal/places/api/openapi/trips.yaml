tags:
  - {name: trips, description: The trip card and its data sources.}
paths:
  /v1/stays/batch:
    post:
      operationId: postStaysBatch
      tags: [trips]
      x-roles: [feeder]
      x-scope: site
      summary: Upload up to 1,000 stays, each a person's day in a city
      description: "Error codes: no_outbreak, city_unknown, day_out_of_range, erased."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              properties:
                rows: {type: array, items: {$ref: "#/components/schemas/Stay"}}
            example: {rows: [{document: {kind: resident, number: "529900199001280017"}, day: "2022-09-05", city: 成都}]}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "common.yaml#/components/schemas/Rows"}
              example: {accepted: 1, duplicate: 0, conflict: 0, rejected: 0, rows: []}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/stays/check:
    post:
      operationId: postStaysCheck
      tags: [trips]
      x-roles: [feeder]
      x-scope: site
      summary: Validate a batch without storing it
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              properties:
                rows: {type: array, items: {$ref: "#/components/schemas/Stay"}}
            example: {rows: [{document: {kind: resident, number: "529900199001280017"}, day: "2022-09-05", city: 成都}]}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "common.yaml#/components/schemas/Rows"}
              example: {accepted: 1, duplicate: 0, conflict: 0, rejected: 0, rows: []}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/passengers/batch:
    post:
      operationId: postPassengersBatch
      tags: [trips]
      x-roles: [feeder]
      x-scope: site
      summary: Upload up to 1,000 journeys
      description: "Error codes: city_unknown, day_out_of_range, erased."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              properties:
                rows: {type: array, items: {$ref: "#/components/schemas/Passenger"}}
            example:
              rows:
                - document: {kind: resident, number: "529900199001280017"}
                  day: "2022-09-05"
                  means: rail
                  service: G8631
                  from: 成都东
                  to: 贵阳北
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "common.yaml#/components/schemas/Rows"}
              example: {accepted: 1, duplicate: 0, conflict: 0, rejected: 0, rows: []}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/passengers/check:
    post:
      operationId: postPassengersCheck
      tags: [trips]
      x-roles: [feeder]
      x-scope: site
      summary: Validate a batch without storing it
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              properties:
                rows: {type: array, items: {$ref: "#/components/schemas/Passenger"}}
            example:
              rows:
                - document: {kind: resident, number: "529900199001280017"}
                  day: "2022-09-05"
                  means: rail
                  service: G8631
                  from: 成都东
                  to: 贵阳北
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "common.yaml#/components/schemas/Rows"}
              example: {accepted: 1, duplicate: 0, conflict: 0, rejected: 0, rows: []}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/trips:
    get:
      operationId: getTrips
      tags: [trips]
      x-roles: [citizen]
      x-scope: person
      summary: Get a person's trip card
      parameters:
        - {name: person, in: query, required: true, schema: {type: string}}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Card"}
              example:
                days: 14
                at: "2022-09-05T08:00:00Z"
                cities: [{code: "510100", name: 成都市, risk: high, trips: [{day: "2022-09-05", kind: mobile, source: 示例电信}]}]
                sources: [{kind: mobile, name: 示例电信, missing: ["2022-09-01"]}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/trips/disputes:
    post:
      operationId: postTripsDisputes
      tags: [trips]
      x-roles: [citizen]
      x-scope: person
      summary: Dispute a city on the trip card, up to a given day
      description: "Error codes: not_found."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [city]
              properties:
                person: {type: string}
                document: {type: object}
                city: {type: string}
                through: {type: string}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, city: 成都, through: "2022-09-05"}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "common.yaml#/components/schemas/Written"}
              example: {level: committed, recorded: 1}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/trips/sources:
    get:
      operationId: getTripsSources
      tags: [trips]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List the sources of trip data, with the days that they have not sent
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: object
                properties:
                  sources: {type: array, items: {$ref: "#/components/schemas/Source"}}
              example: {sources: [{kind: mobile, name: 示例电信, missing: ["2022-09-01"]}]}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/divisions:
    get:
      operationId: getDivisions
      tags: [trips]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List the cities of a province, or the townships of a county in Guizhou
      parameters:
        - {name: in, in: query, schema: {type: string}}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: object
                properties:
                  divisions:
                    type: array
                    items:
                      type: object
                      properties:
                        code: {type: string}
                        name: {type: string}
              example: {divisions: [{code: "510100", name: 成都市}]}
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  schemas:
    Stay:
      type: object
      properties:
        person: {type: string}
        document: {type: object}
        source: {type: string}
        day: {type: string}
        city: {type: string}
        sim: {type: string}
    Passenger:
      type: object
      properties:
        person: {type: string}
        document: {type: object}
        source: {type: string}
        day: {type: string}
        from: {type: string}
        to: {type: string}
        service: {type: string}
        means: {type: string, enum: [rail, air]}
    Source:
      type: object
      properties:
        kind: {type: string, enum: [mobile, rail, air]}
        name: {type: string}
        no_data_since: {type: string}
        missing: {type: array, items: {type: string}}
    Trip:
      type: object
      properties:
        day: {type: string}
        city: {type: string}
        kind: {type: string}
        source: {type: string}
        detail: {type: string}
        disputed: {type: boolean}
    City:
      type: object
      properties:
        code: {type: string}
        name: {type: string}
        risk: {type: string, enum: [high, medium, none, unknown]}
        disputed: {type: boolean}
        trips: {type: array, items: {$ref: "#/components/schemas/Trip"}}
    Card:
      type: object
      properties:
        days: {type: integer}
        at: {type: string}
        cities: {type: array, items: {$ref: "#/components/schemas/City"}}
        no_visits: {type: boolean, description: "No COVID-19 outbreak is active, so phones must not send visits."}
        withheld_before:
          type: string
          description: The first day shown, if access by a sign-in code or a recent consent does not cover earlier days.
        sources: {type: array, items: {$ref: "#/components/schemas/Source"}}
