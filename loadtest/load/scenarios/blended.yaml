# Inbound calls and a predictive campaign that share their agents, and web chats beside them. docs/operate/load.md explains the keys,
# and the trunk and the rule set that the campaign needs.
gateway: http://127.0.0.1:7400
sip: [127.0.0.1:5060]
company: cmp_load
number: "+49 30 23125 999"
agents: 16
talk: 4s-10s
stages:
  - { duration: 1m, rate: 0, ramp_to: 1 }
thresholds: { wait_p95: 20s }
chats:
  agents: 4
  talk: 10s-20s
  stages:
    - { duration: 1m, rate: 0.4 }
  thresholds: { wait_p95: 20s, delivery_p99: 1s }
campaign:
  duration: 1m
  leads: 500
  mode: predictive
  answered: 60 %
  ring: 4s
  answer_after: 1s-3s
  talk: 4s-10s
  thresholds: { abandoned: 3 %, connect_p99: 500ms }
