# Two companies with the same kinds of objects: `company.yaml` is appended for each. Agent 1 serves Alpha, agent 3 Beta, and agent 2
# both. Nothing here that Alpha's people may see has the word "beta".

operator:
  id: opr_test
  name: Test Operator
  time_zone: UTC
  trunks: [{ id: trk_carrier, address: "$TRUNK" }]
  agents_may_call: ["+49"]
  rule_sets: [{ id: rul_any }]
  staff_groups:
    - { id: stg_alpha, name: alpha, queues: [que_alpha, que_alpha-chat] }
    - { id: stg_beta, name: beta, queues: [que_beta, que_beta-chat] }
  sellers:
    - id: sel_north
      name: Northwind GmbH
      address: { street: Hafenstraße 12, postcode: 20457, city: Hamburg, country: DE }
      vat_id: DE123456788
      account: { number: DE89 3704 0044 0532 0130 00 }
      number_prefix: NW-

skills: [{ id: skl_1, name: First }, { id: skl_3, name: Third }]
teams: [{ id: tem_1, name: First }, { id: tem_3, name: Third }]

agents:
  - { id: agt_1, name: One, team: tem_1, skills: [skl_1], sip_user: "2001", sip_password: test-2001, channels: [{ channel: chat }, { channel: voice }] }
  - { id: agt_2, name: Two, team: tem_1, skills: [skl_1, skl_3], sip_user: "2002", sip_password: test-2002 }
  - { id: agt_3, name: Three, team: tem_3, skills: [skl_3], sip_user: "2003", sip_password: test-2003, channels: [{ channel: chat }] }

# `test-operator-key`, `test-alpha-key`.
api_keys:
  - { name: operator, key_sha256: 0ff86987c8ca08303de41f67acd9dda633b6ac174e05534d0d365f8299ae30fc }
  - { name: alpha-portal, key_sha256: 093a0f53b0af59c2727ce4fec9325cecd5feb8bace70596b239e88acc01001b7, company: cmp_alpha }

people:
  - { login: supervisor, name: Sven, role: supervisor, companies: [cmp_alpha], password: "$HASH" }
  - { login: team-lead, name: Tina, role: supervisor, teams: [tem_1], companies: [cmp_alpha], password: "$HASH" }
  - { login: other-lead, name: Olaf, role: supervisor, teams: [tem_3], companies: [cmp_alpha], password: "$HASH" }
  - { login: evaluator, name: Vera, role: evaluator, companies: [cmp_alpha], password: "$HASH" }
  - { login: manager, name: Ines, role: manager, companies: [cmp_alpha], password: "$HASH" }
  - { login: reader, name: Rita, role: reader, companies: [cmp_alpha], password: "$HASH" }
  - { login: agent, name: One, role: agent, agent: agt_1, password: "$HASH" }

companies:
