  # Only booths and resumed uploads use these parameters.
  - {target: "$.paths.*.post.parameters[?@.name == 'age' || match(@['$ref'], '.*/Confirm')]", remove: true}

  # The server accepts a string or a number.
  - {target: $.components.schemas.Pool, update: {x-go-type: string}}
  - {target: $.components.schemas.Finding.properties.value, update: {x-go-type: string}}

  - target: $.components.schemas.Position
    update: {x-go-type: "*geo.Position", x-go-type-import: {path: qianma/internal/domain/geo}}

  # A schema has the same name.
  - {target: $.components.parameters.Tube, update: {x-go-name: Barcode}}
