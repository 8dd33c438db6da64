id: site.base
title: Site baseline is in place
severity: medium
applies_to: { debian: [12, 13] }
vars: { site: FRA, users: [root, ops] }
require:
  - file: /etc/issue.net
    owner: { one_of: "${users}" }
    max_mode: "0644"
    max_age: 7d
  - any:
      - command: cat /etc/$site
        json: a.*
        matches: '^[A-Z]{3}-${site}$'
      - not: { command: "true", exit_code: 1 }
fix:
  - write: /etc/issue.net
    template: "<#list users as user>${user}</#list>"
  - { line: a, in: /etc/a, replaces: ^a }
  - { run: a, undo: b, timeout: 5s }
tests:
  - given:
      - { file: /etc/issue.net, owner: root, mode: 0600, age: 1d }
      - { command: "true", exit_code: 0, output: '{"a":[1]}' }
    then: pass
