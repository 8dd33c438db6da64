# Runs a fleet from this repository. holdfast's guide "Run a fleet from Git" explains the setup.
#
#   a merge request              validate
#   the default branch           validate-protected, plan, and the manual jobs canary and apply
#   a schedule                   scan
#   "New pipeline" + UNDO_RUN    undo-plan, and the manual job undo
#
# CI/CD variables:
#   HOLDFAST_IMAGE    an image that you have built from holdfast's Containerfile
#   CANARY            optional: the hosts that get each plan first
# Secrets. Protect each, so that no merge request gets it, and give it the environment scope "fleet":
#   SSH_KEY           the pipeline's private key, of type File
#   VAULT_PASSWORD    optional: the password of Ansible Vault
#   HOLDFAST_NOTIFY   optional: where the scan sends alerts, such as webhook=https://...
workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH

variables:
  UNDO_RUN:
    value: ""
    description: To undo a run, enter its ID. Otherwise leave this empty.
  FIX_OPTIONS:
    value: ""
    description: Further options for this pipeline's plan and apply jobs, such as --revoke.
  # The check access.review looks for the commit of the last review, and fix for the entries that the policy has had.
  GIT_DEPTH: "0"

stages: [validate, plan, canary, apply]

default:
  image:
    name: $HOLDFAST_IMAGE
    entrypoint: [""]

# The runner with this tag can reach the nodes. Protect it, so that it runs no job of a merge request.
.fleet:
  tags: [fleet]
  resource_group: fleet
  environment:
    name: fleet
    action: access
  # Plans and reports reveal the nodes' configuration and their weaknesses.
  artifacts:
    access: developer
    when: always
    expire_in: 1 week
    paths: [proposed-baseline.yml]

# GitLab refuses to deploy from an older pipeline after a newer one has deployed.
.change:
  extends: .fleet
  environment:
    name: fleet
    action: start
  timeout: 6h

.rules:
  not-for-a-change:
    - if: $CI_COMMIT_BRANCH != $CI_DEFAULT_BRANCH || $CI_PIPELINE_SOURCE == "schedule" || $UNDO_RUN
      when: never

validate:
  stage: validate
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event" && $CI_COMMIT_REF_PROTECTED != "true"
  script: [holdfast-job validate]

# Any runner can take a job without a tag, and would get the protected variables. This job has no environment, so it
# fails if a secret lacks its scope.
validate-protected:
  stage: validate
  tags: [fleet]
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" || $UNDO_RUN
      when: never
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH || $CI_COMMIT_REF_PROTECTED == "true"
  script: [holdfast-job validate]

plan:
  extends: .fleet
  stage: plan
  rules:
    - !reference [.rules, not-for-a-change]
    - when: on_success
  script: [holdfast-job plan]
  # A refused fix or an unreadable node is a warning. The rest of the plan can be applied.
  allow_failure:
    exit_codes: [10]
  artifacts:
    paths: [plan.json, plan.md, plan.html]

canary:
  extends: .change
  stage: canary
  needs: [plan]
  rules:
    - !reference [.rules, not-for-a-change]
    - if: $CANARY
      when: manual
  script: [holdfast-job canary]

apply:
  extends: .change
  stage: apply
  needs: [plan, { job: canary, optional: true }]
  rules:
    - !reference [.rules, not-for-a-change]
    - when: manual
  script: [holdfast-job apply]

undo-plan:
  extends: .fleet
  stage: plan
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH && $UNDO_RUN
  script: [holdfast-job undo --check]
  # It shows what can be undone also if something else cannot.
  allow_failure:
    exit_codes: [1, 3]

undo:
  extends: .change
  stage: apply
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH && $UNDO_RUN
      when: manual
  script: [holdfast-job undo]

scan:
  extends: .fleet
  stage: plan
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH && $CI_PIPELINE_SOURCE == "schedule"
  script: [holdfast-job scan]
  artifacts:
    paths: [proposed-baseline.yml, scan.html, scan.sarif]
