  # Clearer function names. The published operation ids stay as they were released.
  - {target: "$.paths.*[?@.operationId == 'correct']", update: {operationId: correctDose}}

  # Callers decode these responses into their own types, or pass them on.
  - remove: true
    target: >-
      $.paths.*[?match(@.operationId, '(correctDose|correctMisreadDose)')].responses.*

  # No caller sends these.
  - {target: "$.components.schemas.Correction..properties['corrected_at','document']", remove: true}
