  # Clearer function names. The published operation ids stay as they were released.
  - {target: "$.paths.*[?@.operationId == 'signedIn']", update: {operationId: finishSignIn}}
  - {target: "$.paths.*[?@.operationId == 'vouch']", update: {operationId: emergencyAccess}}

  # Zero differs from absent.
  - {target: "$.paths['/v1/audit'].get.parameters[?@.name == 'limit'].schema", update: {x-go-type: "*int"}}
