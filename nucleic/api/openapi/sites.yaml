tags:
  - {name: sites, description: Testing sites and bookings.}
paths:
  /v1/sites:
    post:
      operationId: openSite
      tags: [sites]
      x-roles: [officer]
      x-scope: division
      summary: Register or rename a testing site
      description: >-
        If `division` is omitted, an existing site keeps its division, and a new site gets the division in the access
        token.
      parameters:
        - $ref: "common.yaml#/components/parameters/Key"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SiteOpening"}
            example: {site: "520103-001", name: 示例采样点, division: "520103"}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        "400": {$ref: "common.yaml#/components/responses/Problem"}
        "403": {$ref: "common.yaml#/components/responses/Problem"}
        "404": {$ref: "common.yaml#/components/responses/Problem"}
        "409": {$ref: "common.yaml#/components/responses/Problem"}
        "413": {$ref: "common.yaml#/components/responses/Problem"}
        "422": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "500": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        "504": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
    get:
      operationId: listSites
      tags: [sites]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List published sites and their queues, 1000 per page and up to 30 seconds old
      parameters:
        - {name: division, in: query, description: A county or city., schema: {$ref: "common.yaml#/components/schemas/Division"}}
        - $ref: "common.yaml#/components/parameters/After"
      responses:
        "200":
          description: The sites.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PublicSites"}
              example:
                sites:
                  - site: "520103-001"
                    name: 示例采样点
                    division: "520103"
                    address: 示例路1号
                    note: ""
                    position: {lat: 26.61, lon: 106.71, datum: wgs84}
                    hours: "8:00-17:00"
                    today: ["08:00-17:00"]
                    open: true
                    seats: 20
                    queue: {minutes: 10, level: short, at: "2022-09-05T00:30:00Z"}
                counties: [{division: "520103", sites: 1, lat: 26.61, lon: 106.71}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/sites/batch:
    post:
      operationId: publishSites
      tags: [sites]
      x-roles: [officer]
      x-scope: division
      summary: Register and publish up to 1000 sites, replacing their published details
      description: >-
        Error codes of rows: hours_unreadable, position_unusable, invalid_seats, invalid_state, invalid_text,
        site_changed, site_unknown, site_not_moved, site_repeated, and the codes of POST /v1/sites.
      parameters:
        - name: age
          in: query
          description: How long ago the rows were first sent, such as 90s. The rows do not overwrite changes made since then.
          schema: {type: string}
        - $ref: "common.yaml#/components/parameters/Key"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              additionalProperties: false
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Listing"}}
            example:
              rows:
                - site: "520103-001"
                  name: 示例采样点
                  division: "520103"
                  address: 示例路1号
                  hours: "8:00-17:00"
                  seats: 20
                  position: {lat: 26.61, lon: 106.71, datum: wgs84}
          application/x-ndjson: {schema: {type: string, description: One Listing per line.}}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        "400": {$ref: "common.yaml#/components/responses/Problem"}
        "403": {$ref: "common.yaml#/components/responses/Problem"}
        "404": {$ref: "common.yaml#/components/responses/Problem"}
        "409": {$ref: "common.yaml#/components/responses/Problem"}
        "413": {$ref: "common.yaml#/components/responses/Problem"}
        "422": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "500": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        "504": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/sites/check:
    post:
      operationId: checkSites
      tags: [sites]
      x-roles: [officer]
      x-scope: division
      summary: Validate sites without storing them
      parameters:
        - {name: age, in: query, description: The same as for POST /v1/sites/batch., schema: {type: string}}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              additionalProperties: false
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Listing"}}
            example:
              rows:
                - site: "520103-001"
                  name: 示例采样点
                  division: "520103"
                  address: 示例路1号
                  hours: "8:00-17:00"
                  seats: 20
                  position: {lat: 26.61, lon: 106.71, datum: wgs84}
          application/x-ndjson: {schema: {type: string, description: One Listing per line.}}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        "400": {$ref: "common.yaml#/components/responses/Problem"}
        "403": {$ref: "common.yaml#/components/responses/Problem"}
        "404": {$ref: "common.yaml#/components/responses/Problem"}
        "409": {$ref: "common.yaml#/components/responses/Problem"}
        "413": {$ref: "common.yaml#/components/responses/Problem"}
        "422": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "500": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        "504": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/sites/{site}/slots:
    get:
      operationId: listSlots
      tags: [sites]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List a site's half-hour slots for today and the next two days
      parameters:
        - $ref: "#/components/parameters/Site"
      responses:
        "200":
          description: The slots.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Slots"}
              example:
                site:
                  site: "520103-001"
                  name: 示例采样点
                  division: "520103"
                  address: 示例路1号
                  note: ""
                  position: {lat: 26.61, lon: 106.71, datum: wgs84}
                  hours: "8:00-17:00"
                  today: ["08:00-17:00"]
                  open: true
                  seats: 20
                  queue: {minutes: 10, level: short, at: "2022-09-05T00:30:00Z"}
                slots: [{start: "2022-09-05T09:00:00+08:00", end: "2022-09-05T09:30:00+08:00", free: 17, booked: 3}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/sites/{site}/bookings:
    get:
      operationId: listBooked
      tags: [sites]
      x-roles: [booth]
      x-scope: site
      summary: List today's bookings at a site, by slot and seat
      parameters:
        - $ref: "#/components/parameters/Site"
        - $ref: "common.yaml#/components/parameters/After"
      responses:
        "200":
          description: A page.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Booked"}
              example:
                site: "520103-001"
                day: "2022-09-05"
                bookings:
                  - person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    start: "2022-09-05T09:00:00+08:00"
                    end: "2022-09-05T09:30:00+08:00"
                    seat: 3
                    state: confirmed
                stale: false
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/sites/{site}/queue:
    post:
      operationId: reportQueue
      tags: [sites]
      x-roles: [booth]
      x-scope: site
      summary: Report a site's waiting time, which is shown for 30 minutes
      parameters:
        - $ref: "#/components/parameters/Site"
        - $ref: "common.yaml#/components/parameters/Key"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Waiting"}
            example: {minutes: 10}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        "400": {$ref: "common.yaml#/components/responses/Problem"}
        "403": {$ref: "common.yaml#/components/responses/Problem"}
        "404": {$ref: "common.yaml#/components/responses/Problem"}
        "409": {$ref: "common.yaml#/components/responses/Problem"}
        "413": {$ref: "common.yaml#/components/responses/Problem"}
        "422": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "500": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        "504": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/bookings:
    post:
      operationId: book
      tags: [sites]
      x-roles: [citizen]
      x-scope: person
      summary: Book a seat or move a booking, for the signed-in person or their ward
      description: >-
        The server waits up to two seconds for confirmation. A retry with the same key, at either carrier, returns the
        current state of the same booking. A different body with the same key is a new request. Error codes: slot_full
        (details.next), slot_closed, site_unlisted, already_booked (details.booking; also for a new request for the slot
        that is already booked), too_many_changes, booking_unknown, booking_ended, booking_paused.
      parameters:
        - $ref: "common.yaml#/components/parameters/Key"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/BookingRequest"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, site: "520103-001", start: "2022-09-05T09:00:00+08:00"}
      responses:
        "200":
          description: The booking.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Booking"}
              example:
                booking: b_…
                person: p_gd3e4bqq4nuofwmx44hom5lbrm
                start: "2022-09-05T09:00:00+08:00"
                end: "2022-09-05T09:30:00+08:00"
                seat: 3
                state: confirmed
                site: "520103-001"
                name: 示例采样点
                address: 示例路1号
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/bookings/cancel:
    post:
      operationId: cancelBooking
      tags: [sites]
      x-roles: [citizen]
      x-scope: person
      summary: Cancel a booking
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Cancelling"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, booking: b_…}
      responses:
        "200":
          description: The booking.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Booking"}
              example:
                booking: b_…
                person: p_gd3e4bqq4nuofwmx44hom5lbrm
                start: "2022-09-05T09:00:00+08:00"
                end: "2022-09-05T09:30:00+08:00"
                seat: 3
                state: cancelled
                site: "520103-001"
                name: 示例采样点
                address: 示例路1号
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/bookings/lookup:
    post:
      operationId: lookUpBookings
      tags: [sites]
      x-roles: [citizen]
      x-scope: person
      summary: List a person's bookings for today and later
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Whose"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm}
      responses:
        "200":
          description: The bookings.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Bookings"}
              example:
                bookings:
                  - booking: b_…
                    person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    start: "2022-09-05T09:00:00+08:00"
                    end: "2022-09-05T09:30:00+08:00"
                    seat: 3
                    state: confirmed
                    site: "520103-001"
                    name: 示例采样点
                    address: 示例路1号
                stale: false
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/results/origins:
    post:
      operationId: showOrigins
      tags: [sites]
      x-roles: [citizen]
      x-scope: person
      summary: Name the sites and labs of a person's own tests
      description: >-
        Take the tubes from display's GET /v1/record. A site or lab has the name under which an office has registered
        its id with POST /v1/sites. Otherwise it appears as its sender wrote it. A session from a sign-in code gets an
        empty site for swabs from before it signed in.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [person, tubes]
              properties:
                person: {type: string}
                tubes: {type: array, maxItems: 50, items: {type: string}}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, tubes: [T2209050001]}
      responses:
        "200":
          description: An entry for each swab of the person in those tubes.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [origins]
                properties:
                  origins:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [tube, sampled_at, site, labs]
                      properties:
                        tube: {type: string}
                        sampled_at: {type: string, format: date-time}
                        site: {type: string}
                        labs: {type: array, items: {type: string}, description: Empty until there is a result.}
              example:
                origins: [{tube: T2209050001, sampled_at: "2022-09-05T00:30:00Z", site: 示例采样点, labs: [示例检验所]}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/sites/{site}:
    get:
      operationId: showSite
      tags: [sites]
      x-roles: [booth, lab, officer]
      summary: Get a site
      parameters:
        - {name: site, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: The site.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Site"}
              example:
                site: "520103-001"
                name: 示例采样点
                division: "520103"
                opened_at: "2022-09-05T00:30:00Z"
                operator: officer-17
                as_of: "2022-09-05T08:00:00Z"
                stale: false
        "404": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/sites/{site}/tubes:
    get:
      operationId: showSiteTubes
      tags: [sites]
      x-roles: [booth, officer]
      x-scope: site
      summary: List the tubes that a site filled on a day, with their rows, ordered by barcode
      description: Lists the tubes of swabs sent to `POST /v1/registrations`. Batches are included only if sent with `listed`.
      parameters:
        - {name: site, in: path, required: true, schema: {type: string}}
        - name: day
          in: query
          description: The day in China Standard Time. Defaults to today.
          schema: {type: string, format: date}
        - $ref: "common.yaml#/components/parameters/Limit"
        - $ref: "common.yaml#/components/parameters/After"
      responses:
        "200":
          description: One page.
          content:
            application/json:
              schema:
                type: object
                required: [site, day, tubes, as_of, stale]
                additionalProperties: false
                properties:
                  site: {type: string}
                  day: {type: string, format: date}
                  tubes: {type: array, items: {$ref: "tubes.yaml#/components/schemas/Tube"}}
                  next: {type: string, description: Send it as `after` to get the next page. Absent on the last page.}
                  as_of: {$ref: "common.yaml#/components/schemas/MaybeTime"}
                  stale: {type: boolean}
              example:
                site: "520103-001"
                day: "2022-09-05"
                tubes:
                  - tube: T2209050001
                    pool: "10"
                    outcome: negative
                    revision: 1
                    sampled_at: "2022-09-05T00:30:00Z"
                    received_at: null
                    reported_at: "2022-09-05T06:00:00Z"
                    opened: null
                    sealed: null
                    boxes: []
                    receptions: []
                    members:
                      - person: p_gd3e4bqq4nuofwmx44hom5lbrm
                        live: true
                        revision: 1
                        voided_revision: 0
                        site: "520103-001"
                        sampled_at: "2022-09-05T00:30:00Z"
                        registered_at: "2022-09-05T00:30:00Z"
                        flags: []
                    results:
                      - lab: lab-01
                        revision: 1
                        outcome: negative
                        received_at: null
                        tested_at: "2022-09-05T06:00:00Z"
                        reported_at: "2022-09-05T06:00:00Z"
                        method: RT-PCR
                        operator: ""
                        voided: false
                    corrections: []
                    conflicts: []
                    as_of: "2022-09-05T08:00:00Z"
                    stale: false
                as_of: "2022-09-05T08:00:00Z"
                stale: false
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  parameters:
    Site: {name: site, in: path, required: true, schema: {type: string}}
  schemas:
    SiteOpening:
      type: object
      required: [site]
      additionalProperties: false
      properties:
        site: {$ref: "common.yaml#/components/schemas/Id"}
        name: {type: string, maxLength: 128}
        division: {$ref: "common.yaml#/components/schemas/Division"}
        opened_at: {$ref: "common.yaml#/components/schemas/Time"}
        operator: {$ref: "common.yaml#/components/schemas/OptionalId"}
    Position:
      type: object
      nullable: true
      required: [lat, lon, datum]
      additionalProperties: false
      properties:
        lat: {type: number}
        lon: {type: number}
        datum: {type: string, description: "One of wgs84, gcj02 and bd09. Responses use wgs84."}
    Listing:
      type: object
      required: [site, name]
      additionalProperties: false
      properties:
        site: {$ref: "common.yaml#/components/schemas/Id"}
        name: {type: string}
        division: {$ref: "common.yaml#/components/schemas/Division"}
        address: {type: string}
        note: {type: string}
        hours: {type: string, example: "周一至周五 8:30-12:00"}
        state: {type: string, enum: [open, closed]}
        seats: {type: integer, minimum: 0, maximum: 500, description: The number of seats per half hour.}
        position: {$ref: "#/components/schemas/Position"}
        operator: {$ref: "common.yaml#/components/schemas/OptionalId"}
    Queue:
      type: object
      nullable: true
      required: [minutes, level, at]
      additionalProperties: false
      properties:
        minutes: {type: integer}
        level: {type: string, enum: [short, busy, crowded]}
        at: {$ref: "common.yaml#/components/schemas/Time"}
    PublicSite:
      type: object
      required: [site, name, division, address, note, position, hours, today, open, seats, queue]
      additionalProperties: false
      properties:
        site: {type: string}
        name: {type: string}
        division: {type: string}
        address: {type: string}
        note: {type: string}
        position: {$ref: "#/components/schemas/Position"}
        hours: {type: string}
        today: {type: array, items: {type: string, example: "08:30-12:00"}}
        open: {type: boolean}
        opens_at: {$ref: "common.yaml#/components/schemas/Time"}
        closes_at: {$ref: "common.yaml#/components/schemas/Time"}
        seats: {type: integer}
        queue: {$ref: "#/components/schemas/Queue"}
    PublicSites:
      type: object
      required: [sites, counties]
      additionalProperties: false
      properties:
        sites: {type: array, items: {$ref: "#/components/schemas/PublicSite"}}
        next: {type: string}
        counties:
          type: array
          items:
            type: object
            description: A county, with the centre of its sites in wgs84.
            properties:
              division: {type: string}
              sites: {type: integer}
              radius_m: {type: integer}
              lat: {type: number}
              lon: {type: number}
    Slot:
      type: object
      required: [start, end, free, booked]
      additionalProperties: false
      properties:
        start: {$ref: "common.yaml#/components/schemas/Time"}
        end: {$ref: "common.yaml#/components/schemas/Time"}
        free: {type: integer}
        booked: {type: integer}
    Slots:
      type: object
      required: [site, slots]
      additionalProperties: false
      properties:
        site: {$ref: "#/components/schemas/PublicSite"}
        slots: {type: array, items: {$ref: "#/components/schemas/Slot"}}
        paused: {type: array, items: {type: string, format: date}}
    Waiting:
      type: object
      required: [minutes]
      additionalProperties: false
      properties:
        minutes: {type: integer, minimum: 0, maximum: 600}
    Whose:
      type: object
      additionalProperties: false
      properties:
        person: {$ref: "common.yaml#/components/schemas/Person"}
        document: {$ref: "common.yaml#/components/schemas/Document"}
    BookingRequest:
      type: object
      required: [site, start]
      additionalProperties: false
      properties:
        person: {$ref: "common.yaml#/components/schemas/Person"}
        document: {$ref: "common.yaml#/components/schemas/Document"}
        site: {$ref: "common.yaml#/components/schemas/Id"}
        start: {$ref: "common.yaml#/components/schemas/Time"}
        replaces: {type: string, description: The booking to move.}
    Cancelling:
      type: object
      required: [booking]
      additionalProperties: false
      properties:
        person: {$ref: "common.yaml#/components/schemas/Person"}
        document: {$ref: "common.yaml#/components/schemas/Document"}
        booking: {type: string}
    Seat:
      type: object
      required: [person, start, end, seat, state]
      additionalProperties: false
      properties:
        person: {$ref: "common.yaml#/components/schemas/Person"}
        start: {$ref: "common.yaml#/components/schemas/Time"}
        end: {$ref: "common.yaml#/components/schemas/Time"}
        seat: {type: integer}
        state: {type: string, enum: [provisional, confirmed, contested, cancelled]}
    Booked:
      type: object
      required: [site, day, bookings, stale]
      additionalProperties: false
      properties:
        site: {type: string}
        day: {type: string, format: date}
        bookings: {type: array, items: {$ref: "#/components/schemas/Seat"}}
        next: {type: string}
        stale: {type: boolean}
    Booking:
      type: object
      required: [booking, person, start, end, seat, state, site, name, address]
      additionalProperties: false
      properties:
        booking: {type: string}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        start: {$ref: "common.yaml#/components/schemas/Time"}
        end: {$ref: "common.yaml#/components/schemas/Time"}
        seat: {type: integer}
        state: {type: string, enum: [provisional, confirmed, contested, cancelled]}
        site: {type: string}
        name: {type: string}
        address: {type: string}
        twice: {type: boolean, description: The person has another booking on that day.}
        site_closed: {type: boolean, description: The slot is now outside the site's opening hours.}
        one_carrier:
          type: boolean
          description: The other carrier has not confirmed the cancellation, so it can still be lost.
    Bookings:
      type: object
      required: [bookings, stale]
      additionalProperties: false
      properties:
        bookings: {type: array, items: {$ref: "#/components/schemas/Booking"}}
        stale: {type: boolean}
    Site:
      type: object
      required: [site, name, division, opened_at, operator, as_of, stale]
      additionalProperties: false
      properties:
        site: {type: string}
        name: {type: string}
        division: {type: string}
        opened_at: {$ref: "common.yaml#/components/schemas/MaybeTime"}
        operator: {type: string}
        as_of:
          nullable: true
          type: string
          format: date-time
          description: The time of the latest log entry that the response reflects. Null if there is no entry yet.
        stale:
          type: boolean
          description: No quorum confirmed that the data is current, so acknowledged writes may be missing.
