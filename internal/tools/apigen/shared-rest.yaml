# What cluster/web/shared.yaml lacks to be a whole document.
openapi: 3.0.3
info: {title: Routes of every process, version: "1"}
components:
  responses:
    Problem: {description: An error.}
