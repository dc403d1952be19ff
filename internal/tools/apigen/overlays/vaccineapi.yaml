  # Clearer function names. The published operation ids stay as they were released.
  - {target: "$.paths.*[?@.operationId == 'correct']", update: {operationId: correctDose}}
