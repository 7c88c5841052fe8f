# Additional ports for a real domain: ACME's HTTP-01 challenge, and federation. COMPOSE_FILE in .env enables this file.
services:
  meerkat-1:
    ports: ["80:5280", "5269:5269", "5270:5270"]
  meerkat-2:
    ports: ["6269:5269", "6270:5270"]
  meerkat-3:
    ports: ["7269:5269", "7270:5270"]
