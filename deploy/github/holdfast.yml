# Runs a fleet from this repository. Copy it to .github/workflows. holdfast's guide "Run a fleet from Git" explains the setup.
#
#   a pull request    validate
#   a push to main    validate and plan
#   every night       scan
#   "Run workflow"    canary, apply, undo-plan, undo, or another plan or scan
#
# Variables of the repository:
#   HOLDFAST_IMAGE    an image that you have built from holdfast's Containerfile
#   CANARY            optional: the hosts of the canary job
#   PROJECT_DIR       optional: the directory of holdfast.yml, if that is not the root
#   UPLOAD_SARIF      optional: true sends the scan's results to code scanning
# Secrets of the environment "fleet". Limit its deployment branches to main, so that no pull request gets them:
#   SSH_KEY           the pipeline's private key
#   HOLDFAST_NOTIFY   optional: where the scan sends alerts, such as webhook=https://...
#   VAULT_PASSWORD    optional: the password of Ansible Vault
name: holdfast
on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "30 4 * * *"
  workflow_dispatch:
    inputs:
      job:
        description: Job
        type: choice
        options: [plan, canary, apply, undo-plan, undo, scan]
      plan_run:
        description: For canary and apply, the number at the end of the plan's URL. After a canary, that of the canary
      fix_options:
        description: For plan, canary and apply, further options such as --revoke
      undo_run:
        description: For an undo, the ID that the apply job has printed
permissions:
  contents: read
env:
  PROJECT_DIR: ${{ vars.PROJECT_DIR }}
jobs:
  validate:
    if: github.event_name == 'pull_request' || github.event_name == 'push'
    # Not the runner that can reach the nodes, because nobody has reviewed a pull request.
    runs-on: ubuntu-latest
    container:
      image: ${{ vars.HOLDFAST_IMAGE }}
      options: --user root
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: holdfast-job validate

  fleet:
    name: ${{ inputs.job || (github.event_name == 'schedule' && 'scan') || 'plan' }}
    needs: validate
    if: ${{ !cancelled() && !failure() && github.event_name != 'pull_request' && github.ref == 'refs/heads/main' }}
    # Limit this runner group to this workflow on main. Otherwise a pull request could choose it for a job of its own.
    runs-on:
      group: fleet
    environment: fleet
    concurrency:
      group: fleet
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
      JOB: ${{ inputs.job || (github.event_name == 'schedule' && 'scan') || 'plan' }}
    steps:
      - name: Refuse a public repository
        if: github.event.repository.visibility == 'public'
        run: echo "Logs and artifacts would reveal the nodes' weaknesses to everybody. Make the repository private." && exit 1
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          # The check access.review looks for the commit of the last review, and fix for the entries that the policy has had.
          fetch-depth: 0
      - uses: actions/download-artifact@v8
        if: env.JOB == 'canary' || env.JOB == 'apply'
        with:
          name: holdfast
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
          CANARY: ${{ vars.CANARY }}
          FIX_OPTIONS: ${{ inputs.fix_options }}
          UNDO_RUN: ${{ inputs.undo_run }}
        run: |
          case $JOB in
            plan)
              holdfast-job plan || { [ $? = 10 ] && echo "::warning::The plan leaves out a refused fix or an unreadable node."; } || exit 1
              cat plan.md >>"$GITHUB_STEP_SUMMARY"
              ;;
            undo-plan) holdfast-job undo --check ;;
            *) holdfast-job "$JOB" ;;
          esac
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: holdfast
          path: |
            plan.json
            plan.md
            plan.html
            proposed-baseline.yml
            scan.html
            scan.sarif
          if-no-files-found: ignore
          retention-days: 7
      - uses: github/codeql-action/upload-sarif@v4
        if: ${{ !cancelled() && vars.UPLOAD_SARIF == 'true' && hashFiles('scan.sarif') != '' }}
        with:
          sarif_file: scan.sarif
