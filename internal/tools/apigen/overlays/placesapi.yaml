  # Clearer function names. The published operation ids stay as they were released.
  - {target: "$.paths.*[?@.operationId == 'getDays']", update: {operationId: showDays}}
  - {target: "$.paths.*[?@.operationId == 'getReportsSearches']", update: {operationId: countSearches}}
  - {target: "$.paths.*[?@.operationId == 'getSearches']", update: {operationId: listSearches}}
  - {target: "$.paths.*[?@.operationId == 'getSearchesSearch']", update: {operationId: showSearch}}
  - {target: "$.paths.*[?@.operationId == 'getTrips']", update: {operationId: showTrips}}
  - {target: "$.paths.*[?@.operationId == 'getTripsSources']", update: {operationId: listTripSources}}
  - {target: "$.paths.*[?@.operationId == 'getVenues']", update: {operationId: listVenues}}
  - {target: "$.paths.*[?@.operationId == 'postDaysConfirmation']", update: {operationId: confirmDay}}
  - {target: "$.paths.*[?@.operationId == 'postPassengersBatch']", update: {operationId: addPassengers}}
  - {target: "$.paths.*[?@.operationId == 'postSearches']", update: {operationId: requestSearch}}
  - {target: "$.paths.*[?@.operationId == 'postSearchesSearchApproval']", update: {operationId: approveSearch}}
  - {target: "$.paths.*[?@.operationId == 'postSearchesSearchList']", update: {operationId: draftSearchList}}
  - {target: "$.paths.*[?@.operationId == 'postStaysBatch']", update: {operationId: addStays}}
  - {target: "$.paths.*[?@.operationId == 'postTripsDisputes']", update: {operationId: disputeTrips}}
  - {target: "$.paths.*[?@.operationId == 'postVenuesBatch']", update: {operationId: addVenues}}
  - {target: "$.paths.*[?@.operationId == 'postVenuesEnd']", update: {operationId: endPoster}}
  - {target: "$.paths.*[?@.operationId == 'postVisits']", update: {operationId: recordVisit}}
  - {target: "$.paths.*[?@.operationId == 'postVisitsConsent']", update: {operationId: setConsent}}

  - {target: $..properties.document, update: {x-go-type: client.Document}}

  # Zero differs from absent.
  - {target: $.components.schemas.Search.properties.case, update: {x-go-type-skip-optional-pointer: false}}
  - {target: $.components.schemas.Consent, update: {required: [agreed]}}

  # Callers decode these responses into their own types, or pass them on.
  - remove: true
    target: >-
      $.paths.*[?match(@.operationId, '(addPassengers|addStays|addVenues|draftSearchList)')].responses.*

  # No caller reads these fields, or prints their response as JSON.
  - {target: "$.components.schemas.Card..properties['at','no_visits']", remove: true}
  - {target: "$.components.schemas.Days..properties['overdue']", remove: true}

  # No caller sends these.
  - {target: "$.components.schemas.Visit..properties['at','document','position','with']", remove: true}
  - {target: "$.paths['/v1/searches'].get.parameters[?match(@.name, '(person|state)')]", remove: true}
