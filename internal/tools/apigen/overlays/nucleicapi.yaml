  # Only booths and resumed uploads use these parameters.
  - {target: "$.paths.*.post.parameters[?@.name == 'age' || match(@['$ref'], '.*/Confirm')]", remove: true}

  # The server accepts a string or a number.
  - {target: $.components.schemas.Pool, update: {x-go-type: string}}

  - target: $.components.schemas.Position
    update: {x-go-type: "*geo.Position", x-go-type-import: {path: qianma/internal/domain/geo}}

  # A schema has the same name.
  - {target: $.components.parameters.Tube, update: {x-go-name: Barcode}}

  # Callers decode these responses into their own types, or pass them on.
  - remove: true
    target: >-
      $.paths.*[?match(@.operationId, '(findTubes|listSenders|listTests)')].responses.*

  # No caller reads these fields, or prints their response as JSON.
  - {target: "$.components.schemas.Queue..properties['at','level']", remove: true}
  - {target: "$.components.schemas.Slot..properties['end']", remove: true}
  - {target: "$.components.schemas.Seat..properties['end']", remove: true}
  - {target: "$.components.schemas.Booking.properties['address','end','name','person']", remove: true}
  - {target: "$.components.schemas.PublicSite.properties['address','closes_at','hours','note','opens_at']", remove: true}
  - remove: true
    target: >-
      $.components.schemas.Tube.properties['tube', 'pool', 'outcome', 'revision', 'sampled_at', 'received_at', 'reported_at',
      'opened', 'sealed', 'boxes', 'receptions', 'results', 'withdrawals', 'corrections', 'conflicts', 'uses', 'as_of']
  - remove: true
    target: >-
      $.components.schemas.Tube.properties.members.items.properties['revision', 'voided_revision', 'disease', 'pool', 'site',
      'sampled_at', 'registered_at', 'channel', 'operator', 'device', 'division', 'flags']
  - {target: "$.components.schemas.WriteAnswer.properties['receipt','receipts','conflict','rejected','rows']", remove: true}
  - {target: "$.components.schemas.PublicSites.properties['counties']", remove: true}

  # No caller sends these.
  - {target: "$.components.schemas.Finding.properties['day_only','document','held','person','received_at','site','unit','value']", remove: true}
  - {target: "$.components.schemas.Registration.properties['alone_at','device','disease','division','name','phone','revision']", remove: true}
  - {target: "$.components.schemas.Result.properties['day_only','document','held','person','received_at','site','status']", remove: true}
