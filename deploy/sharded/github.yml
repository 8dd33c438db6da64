# Copy this file to .github/workflows. Eight jobs scan a fleet in parallel. The run is stored in PostgreSQL when the
# last job finishes, and the "report" job renders it as HTML.
#
# Requirements:
# - An image built from the Containerfile (none is published).
# - The secrets SSH_KEY, KNOWN_HOSTS and PGPASS in the environment "fleet". Limit its deployment branches to main.
# - db-ca.crt, the CA certificate of the database server, next to fleet.yml.
# - The runner group "fleet", whose runners can reach the nodes. Limit it to this workflow on main.
name: holdfast
on:
  schedule:
    - cron: "30 4 * * *"
  workflow_dispatch:
permissions:
  contents: read
env:
  HOLDFAST_STORE: jdbc:postgresql://db.example.com/holdfast?user=holdfast&sslmode=verify-full&sslrootcert=db-ca.crt
jobs:
  scan:
    runs-on:
      group: fleet
    environment: fleet
    container:
      image: registry.example.com/holdfast:1
      options: --user root
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    steps:
      - uses: actions/checkout@v7
      - name: Scan
        env:
          SSH_KEY: ${{ secrets.SSH_KEY }}
          KNOWN_HOSTS: ${{ secrets.KNOWN_HOSTS }}
          PGPASS: ${{ secrets.PGPASS }}
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
          # Findings go into the report and do not fail this job.
          HOLDFAST_FINDINGS_EXIT_CODE: "0"
        run: |
          umask 077
          cd "$RUNNER_TEMP"
          printf '%s\n' "$SSH_KEY" >key
          printf '%s\n' "$KNOWN_HOSTS" >known_hosts
          printf '%s\n' "$PGPASS" >pgpass
          export PGPASSFILE="$RUNNER_TEMP/pgpass"
          printf 'Host *\n  UserKnownHostsFile %s\n' "$PWD/known_hosts" >ssh_config
          cd "$GITHUB_WORKSPACE"
          code=0
          holdfast scan -i fleet.yml --policy policy.yml --series fleet -F "$RUNNER_TEMP/ssh_config" \
            --private-key "$RUNNER_TEMP/key" --shard "$SHARD" --round "$GITHUB_RUN_ID" \
            --report "json=shard-${SHARD%/*}.json" || code=$?
          rm "$RUNNER_TEMP/key" "$RUNNER_TEMP/pgpass"
          exit "$code"
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: shard-${{ matrix.shard }}
          path: shard-*.json
          retention-days: 1
  report:
    needs: scan
    if: ${{ !cancelled() }}
    runs-on:
      group: fleet
    container:
      image: registry.example.com/holdfast:1
      options: --user root
    steps:
      # A self-hosted workspace keeps the reports of earlier runs.
      - run: rm -f shard-*.json
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          merge-multiple: true
      - run: holdfast report merge shard-*.json -o fleet.html
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: fleet
          path: fleet.html
          retention-days: 7
