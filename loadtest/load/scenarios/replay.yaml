# The third and fourth hour of an Asterisk queue_log, ten times as fast. docs/operate/load.md explains the keys.
gateway: http://127.0.0.1:7400
sip: [127.0.0.1:5060]
company: cmp_load
number: "+49 30 23125 999"
agents: 40
answer_after: 3s-8s
talk: exponential 3m
patience: 10m
log: { files: [queue_log], skip: 2h, duration: 2h, speed: 10 }
thresholds:
  setup_p99: 500ms
