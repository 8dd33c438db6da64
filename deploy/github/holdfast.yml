# For .github/workflows: eight jobs scan a fleet together; the run is in PostgreSQL when the last one ends, and the job "report"
# has it as a page. There is no published image: the Containerfile makes one. Secrets of the repository: SSH_KEY, KNOWN_HOSTS,
# PGPASS. Beside fleet.yml stands db-ca.crt, the certificate of the CA that signed the database server's. The runners have to
# reach the nodes.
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
    runs-on: self-hosted
    container:
      image: registry.example.com/holdfast:1
      options: --user root
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    steps:
      - uses: actions/checkout@v4
      - name: Scan
        env:
          SSH_KEY: ${{ secrets.SSH_KEY }}
          KNOWN_HOSTS: ${{ secrets.KNOWN_HOSTS }}
          PGPASS: ${{ secrets.PGPASS }}
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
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
          # Findings are in the report, and no failure of this job.
          [ "$code" != 1 ] || code=0
          exit "$code"
      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() }}
        with:
          name: shard-${{ matrix.shard }}
          path: shard-*.json
          retention-days: 1
  report:
    needs: scan
    if: ${{ !cancelled() }}
    runs-on: self-hosted
    container:
      image: registry.example.com/holdfast:1
      options: --user root
    steps:
      # A self-hosted workspace keeps the reports of earlier runs.
      - run: rm -f shard-*.json
      - uses: actions/download-artifact@v4
        with:
          pattern: shard-*
          merge-multiple: true
      - run: holdfast report merge shard-*.json -o fleet.html
      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() }}
        with:
          name: fleet
          path: fleet.html
          retention-days: 7
