# The highest call rate at which no call fails and phones ring within half a second. docs/operate/load.md explains the keys.
gateway: http://127.0.0.1:7400
sip: [127.0.0.1:5060]
company: cmp_load
number: "+49 30 23125 999"
agents: 2000
answer_after: 100ms
talk: 2s
patience: 10s
audio: 2 %
capacity: { from: 25, to: 800, step: 20s }
thresholds:
  failed: 0 %
  setup_p99: 500ms
  ring_p99: 500ms
