# Runs a fleet from this repository. Copy it to .github/workflows. holdfast's guide "Run a fleet from Git" explains the setup.
#
#   a pull request    validate
#   a push to main    validate and plan
#   every night       scan
#   every month       evidence, if EVIDENCE is set
#   "Run workflow"    canary, apply, undo-plan, undo, offboard-plan, offboard, or another plan, scan or evidence
#
# Variables of the repository:
#   HOLDFAST_IMAGE    an image that you have built from holdfast's Containerfile
#   CANARY            optional: the hosts of the canary job
#   PROJECT_DIR       optional: the directory of holdfast.yml, if that is not the root
#   PROJECTS          for several projects: their directories, as in ["acme", "birch"]
#   EVIDENCE          optional: last writes the monthly evidence archive, which needs HOLDFAST_STORE
#   UPLOAD_SARIF      optional: true sends the scan's results to code scanning
# Secrets of the environment "fleet", or "DIRECTORY/fleet" for each of several projects. Limit its deployment branches to
# main, so that no pull request gets them:
#   SSH_KEY           the pipeline's private key
#   HOLDFAST_NOTIFY   optional: where the scan sends alerts, such as webhook=https://...
#   VAULT_PASSWORD    optional: the password of Ansible Vault
#   HOLDFAST_STORE, PGPASS       optional: a shared history
#   HOLDFAST_NOTIFY_PASSWORD     optional: the password of the mail server
#   HOLDFAST_PROXY_JUMP          optional: the login to the jump host, or another route
name: holdfast
on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "30 4 * * *"
    - cron: "30 6 1 * *"
  workflow_dispatch:
    inputs:
      job:
        description: Job
        type: choice
        options: [plan, canary, apply, undo-plan, undo, offboard-plan, offboard, scan, evidence]
      project:
        description: The directory of one of several projects. A job that changes nodes needs it
      plan_run:
        description: For canary and apply, the number at the end of the plan's URL. After a canary, that of the canary
      fix_options:
        description: For plan, canary and apply, further options such as --revoke
      undo_run:
        description: For an undo, the ID that the apply job has printed
      offboard:
        description: For an offboarding, the user and any options, such as alice@pam --ssh-key keys/alice.pub
      month:
        description: For evidence, another month than the last, as YYYY-MM
permissions:
  contents: read
env:
  PROJECT_DIR: ${{ vars.PROJECT_DIR }}
jobs:
  validate:
    if: github.event_name == 'pull_request' || github.event_name == 'push'
    # Not the runner that can reach the nodes, because nobody has reviewed a pull request.
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        project: ${{ fromJSON(vars.PROJECTS || '[""]') }}
    env:
      FLEET_PROJECT: ${{ matrix.project }}
    container:
      image: ${{ vars.HOLDFAST_IMAGE }}
      options: --user root
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: holdfast-job validate

  fleet:
    name: ${{ matrix.project }} ${{ inputs.job || (github.event.schedule == '30 6 1 * *' && 'evidence') || (github.event.schedule && 'scan') || 'plan' }}
    if: >-
      github.event_name != 'pull_request' && github.ref == 'refs/heads/main'
      && (github.event.schedule != '30 6 1 * *' || vars.EVIDENCE != '')
    strategy:
      fail-fast: false
      matrix:
        project: ${{ fromJSON(inputs.project && format('[{0}]', toJSON(inputs.project)) || vars.PROJECTS || '[""]') }}
    # Limit this runner group to this workflow on main. Otherwise a pull request could choose it for a job of its own.
    runs-on:
      group: fleet
    environment: ${{ matrix.project && format('{0}/fleet', matrix.project) || 'fleet' }}
    concurrency:
      group: ${{ matrix.project && format('{0}/fleet', matrix.project) || 'fleet' }}
      cancel-in-progress: false
      # Otherwise a later job would cancel one that is waiting.
      queue: max
    permissions:
      actions: read
      contents: read
      security-events: write
    container:
      image: ${{ vars.HOLDFAST_IMAGE }}
      options: --user root
    env:
      JOB: ${{ inputs.job || (github.event.schedule == '30 6 1 * *' && 'evidence') || (github.event.schedule && 'scan') || 'plan' }}
      FLEET_PROJECT: ${{ matrix.project }}
    steps:
      - name: Refuse a public repository
        if: github.event.repository.visibility == 'public'
        run: echo "Logs and artifacts would reveal the nodes' weaknesses to everybody. Make the repository private." && exit 1
      - name: Refuse to change all projects at once
        if: vars.PROJECTS && !inputs.project && contains(fromJSON('["canary", "apply", "undo", "offboard"]'), env.JOB)
        run: echo "Run the workflow again, and name the project." && exit 1
      - name: Refuse a project that names no environment
        if: endsWith(matrix.project, '/')
        run: echo "Name the project's directory without a final slash." && exit 1
      - name: Name the project's artifact
        run: echo "ARTIFACT=holdfast${FLEET_PROJECT:+-}$(printf %s "$FLEET_PROJECT" | tr -c 'A-Za-z0-9_.-' +)" >>"$GITHUB_ENV"
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          # The check access.review looks for the commit of the last review, and fix for the entries that the policy has had.
          fetch-depth: 0
      # The job validate would also hold back the other projects.
      - if: env.JOB == 'plan'
        run: holdfast-job validate
      - uses: actions/download-artifact@v8
        if: env.JOB == 'canary' || env.JOB == 'apply'
        with:
          name: ${{ env.ARTIFACT }}
          run-id: ${{ inputs.plan_run }}
          github-token: ${{ github.token }}
          path: .earlier-job
      # Any run can upload an artifact, so it must never replace a file of the project.
      - name: Take the plan and the proposed baseline
        if: env.JOB == 'canary' || env.JOB == 'apply'
        run: |
          for file in plan.json proposed-baseline.yml; do
            [ ! -f ".earlier-job/$file" ] || cp ".earlier-job/$file" .
          done
          rm -r .earlier-job
      - name: Run holdfast
        env:
          SSH_KEY: ${{ secrets.SSH_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
          HOLDFAST_NOTIFY: ${{ secrets.HOLDFAST_NOTIFY }}
          HOLDFAST_NOTIFY_PASSWORD: ${{ secrets.HOLDFAST_NOTIFY_PASSWORD }}
          HOLDFAST_STORE: ${{ secrets.HOLDFAST_STORE }}
          PGPASS: ${{ secrets.PGPASS }}
          HOLDFAST_PROXY_JUMP: ${{ secrets.HOLDFAST_PROXY_JUMP }}
          CANARY: ${{ vars.CANARY }}
          FIX_OPTIONS: ${{ inputs.fix_options }}
          UNDO_RUN: ${{ inputs.undo_run }}
          OFFBOARD: ${{ inputs.offboard }}
          EVIDENCE: ${{ inputs.month || vars.EVIDENCE }}
        run: |
          code=0
          case $JOB in
            undo-plan | offboard-plan) holdfast-job "${JOB%-plan}" --check || code=$? ;;
            *) holdfast-job "$JOB" || code=$? ;;
          esac
          [ ! -f plan.md ] || cat plan.md >>"$GITHUB_STEP_SUMMARY"
          [ "$code" = 10 ] || exit "$code"
          echo "::warning::The job has succeeded with a warning. Read the end of its log."
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: ${{ env.ARTIFACT || 'holdfast' }}
          path: |
            plan.json
            plan.md
            plan.html
            proposed-baseline.yml
            scan.html
            scan.sarif
            evidence.zip
          if-no-files-found: ignore
          retention-days: ${{ env.JOB == 'evidence' && 90 || 7 }}
      - uses: github/codeql-action/upload-sarif@v4
        if: ${{ !cancelled() && vars.UPLOAD_SARIF == 'true' && hashFiles('scan.sarif') != '' }}
        with:
          sarif_file: scan.sarif
          category: ${{ matrix.project }}
