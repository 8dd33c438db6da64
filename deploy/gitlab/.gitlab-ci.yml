# Runs a fleet from this repository. holdfast's guide "Run a fleet from Git" explains the setup.
#
#   a merge request              validate
#   the default branch           validate-protected, plan, and the manual jobs canary and apply
#   a schedule                   scan
#   a schedule + EVIDENCE=last   evidence
#   "New pipeline" + UNDO_RUN    undo-plan, and the manual job undo
#   "New pipeline" + OFFBOARD    offboard-plan, and the manual job offboard
#
# For several projects, save this file under another name, and include it once for each. See the guide "Several sites".
#
# CI/CD variables:
#   HOLDFAST_IMAGE    an image that you have built from holdfast's Containerfile
#   CANARY            optional: the hosts that get each plan first
# Secrets. Protect each, so that no merge request gets it, and give it the environment scope "fleet", or "DIRECTORY/fleet":
#   SSH_KEY           the pipeline's private key, of type File
#   VAULT_PASSWORD    optional: the password of Ansible Vault
#   PGPASS            optional: the .pgpass line for a shared history
#   HOLDFAST_NOTIFY_PASSWORD   optional: the password of the mail server
#   HOLDFAST_NOTIFY   optional: where the scan sends alerts, such as webhook=https://...
spec:
  inputs:
    project:
      description: Only for several projects. The directory with a final slash, which starts the names of its jobs and its environment.
      default: ""
      regex: ^([A-Za-z0-9_][A-Za-z0-9_.-]*/)*$
    canary:
      description: Only for several projects. The hosts that get each plan first.
      default: ""
    runner:
      description: The tag of the protected runner that can reach the nodes.
      default: fleet
---
workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH

variables:
  UNDO_RUN:
    value: ""
    description: To undo a run, enter its ID. Otherwise leave this empty.
  OFFBOARD:
    value: ""
    description: To end a person's access, enter the user and any options, such as alice@pam --ssh-key keys/alice.pub.
  FIX_OPTIONS:
    value: ""
    description: Further options for this pipeline's plan and apply jobs, such as --revoke.
  ONLY_PROJECT:
    value: ""
    description: To limit this pipeline to one of several projects, enter its directory with a final slash.
  # The check access.review looks for the commit of the last review, and fix for the entries that the policy has had.
  GIT_DEPTH: "0"

stages: [validate, plan, canary, apply]

default:
  image:
    name: $HOLDFAST_IMAGE
    entrypoint: [""]

# The templates are anchors, because "extends" would take those of the project that was included last.
# Each job lists what it needs, so that it neither waits for another project nor gets its artifacts.
.job: &job
  needs: []
  variables:
    FLEET_PROJECT: "$[[ inputs.project ]]"

# The runner with this tag can reach the nodes. Protect it, so that it runs no job of a merge request.
.fleet: &fleet
  <<: *job
  stage: plan
  tags: ["$[[ inputs.runner ]]"]
  resource_group: "$[[ inputs.project ]]fleet"
  environment:
    name: "$[[ inputs.project ]]fleet"
    action: access
  # Plans and reports reveal the nodes' configuration and their weaknesses.
  artifacts: &artifacts
    access: developer
    when: always
    expire_in: 1 week
    paths: [proposed-baseline.yml]

# GitLab refuses to deploy from an older pipeline after a newer one has deployed.
.change: &change
  <<: *fleet
  stage: apply
  environment:
    name: "$[[ inputs.project ]]fleet"
    action: start
  timeout: 6h

# Next to && and ||, GitLab takes an empty variable for true, so these rules match its text.
.rules:
  - &only-if-selected
    if: $CI_COMMIT_BRANCH != $CI_DEFAULT_BRANCH || ($ONLY_PROJECT =~ /./ && $ONLY_PROJECT != "$[[ inputs.project ]]")
    when: never
  - &only-for-a-commit
    if: $CI_PIPELINE_SOURCE == "schedule" || $UNDO_RUN =~ /./ || $OFFBOARD =~ /./ || $EVIDENCE =~ /./
    when: never

"$[[ inputs.project ]]validate":
  <<: *job
  stage: validate
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event" && $CI_COMMIT_REF_PROTECTED != "true"
  script: [holdfast-job validate]

# Any runner can take a job without a tag, and would get the protected variables. This job has no environment, so it
# fails if a secret lacks its scope.
"$[[ inputs.project ]]validate-protected":
  <<: *job
  stage: validate
  tags: ["$[[ inputs.runner ]]"]
  rules:
    - *only-for-a-commit
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH || $CI_COMMIT_REF_PROTECTED == "true"
  script: [holdfast-job validate]

"$[[ inputs.project ]]plan":
  <<: *fleet
  needs: ["$[[ inputs.project ]]validate-protected"]
  rules:
    - *only-if-selected
    - *only-for-a-commit
    - when: on_success
  script: [holdfast-job plan]
  # After a warning, such as a refused fix or an unreadable node, the rest of the plan can be applied.
  allow_failure:
    exit_codes: [10]
  artifacts:
    <<: *artifacts
    paths: [plan.json, plan.md, plan.html]

"$[[ inputs.project ]]canary":
  <<: *change
  stage: canary
  # The CI/CD variable CANARY takes precedence.
  variables:
    FLEET_PROJECT: "$[[ inputs.project ]]"
    CANARY: "$[[ inputs.canary ]]"
  needs: ["$[[ inputs.project ]]plan"]
  rules:
    - *only-if-selected
    - *only-for-a-commit
    - if: $CANARY
      when: manual
  script: [holdfast-job canary]

"$[[ inputs.project ]]apply":
  <<: *change
  needs: ["$[[ inputs.project ]]plan", { job: "$[[ inputs.project ]]canary", optional: true }]
  rules:
    - *only-if-selected
    - *only-for-a-commit
    - when: manual
  script: [holdfast-job apply]
  # The plan was applied, but a former administrator still has access.
  allow_failure:
    exit_codes: [10]

"$[[ inputs.project ]]undo-plan":
  <<: *fleet
  rules:
    - *only-if-selected
    - if: $UNDO_RUN
  script: [holdfast-job undo --check]
  # It shows what can be undone also if something else cannot.
  allow_failure:
    exit_codes: [1, 3]

"$[[ inputs.project ]]undo":
  <<: *change
  needs: ["$[[ inputs.project ]]undo-plan"]
  rules:
    - *only-if-selected
    - if: $UNDO_RUN
      when: manual
  script: [holdfast-job undo]

"$[[ inputs.project ]]offboard-plan":
  <<: *fleet
  rules:
    - *only-if-selected
    - if: $OFFBOARD
  script: [holdfast-job offboard --check]
  # A manual step or an unreachable node must not keep the person's access open on the other nodes.
  allow_failure:
    exit_codes: [1, 3]

"$[[ inputs.project ]]offboard":
  <<: *change
  needs: ["$[[ inputs.project ]]offboard-plan"]
  rules:
    - *only-if-selected
    - if: $OFFBOARD
      when: manual
  script: [holdfast-job offboard]

"$[[ inputs.project ]]scan":
  <<: *fleet
  rules:
    - *only-if-selected
    - if: $EVIDENCE
      when: never
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script: [holdfast-job scan]
  artifacts:
    <<: *artifacts
    paths: [proposed-baseline.yml, scan.html, scan.sarif]

"$[[ inputs.project ]]evidence":
  <<: *fleet
  rules:
    - *only-if-selected
    - if: $EVIDENCE
  script: [holdfast-job evidence]
  artifacts:
    <<: *artifacts
    expire_in: 2 years
    paths: [evidence.zip]
