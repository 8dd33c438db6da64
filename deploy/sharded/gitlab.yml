# Eight jobs scan a fleet in parallel. The run is stored in PostgreSQL when the last job finishes, and the "report" job
# renders it as HTML.
#
# Requirements:
# - An image built from the Containerfile (none is published).
# - The CI/CD variables SSH_KEY, KNOWN_HOSTS and PGPASS, of type File. Protect them, and give them the environment scope "fleet".
# - db-ca.crt, the CA certificate of the database server, next to fleet.yml.
# - Protected runners with the tag "fleet" that can reach the nodes, and a protected default branch.
workflow:
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH

default:
  tags: [fleet]
  image:
    name: registry.example.com/holdfast:1
    entrypoint: [""]

variables:
  HOLDFAST_STORE: jdbc:postgresql://db.example.com/holdfast?user=holdfast&sslmode=verify-full&sslrootcert=db-ca.crt

scan:
  stage: test
  parallel: 8
  environment:
    name: fleet
    action: access
  variables:
    # A failed preparation, or a Java that cannot start, also exits with 1.
    HOLDFAST_FINDINGS_EXIT_CODE: "10"
  script:
    - umask 077 && mkdir -p ~/.ssh && cp "$KNOWN_HOSTS" ~/.ssh/known_hosts && cp "$PGPASS" ~/.pgpass && cp "$SSH_KEY" ~/.ssh/key || exit
    # CI_NODE_INDEX and shards both start at 1. --series is needed because the checkout path can vary between jobs.
    - >-
      holdfast scan -i fleet.yml --policy policy.yml --series fleet --private-key ~/.ssh/key
      --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL" --round "$CI_PIPELINE_ID" --report "json=shard-$CI_NODE_INDEX.json"
  # Treat findings and unreachable nodes as warnings.
  allow_failure:
    exit_codes: [10, 3]
  artifacts:
    when: always
    # The reports reveal each node's weaknesses, so restrict access.
    access: developer
    expire_in: 1 day
    paths: [shard-*.json]

report:
  stage: deploy
  when: always
  script:
    - holdfast report merge shard-*.json -o fleet.html
  artifacts:
    access: developer
    expire_in: 1 week
    paths: [fleet.html]
