# A ramp to five calls a second, a peak that the agents cannot keep up with, and the way back. docs/load.md explains the keys.
gateway: http://127.0.0.1:7400
sip: [127.0.0.1:5060]
company: cmp_load
number: "+49 30 23125 999"
agents: 60
answer_after: 500ms-1s
talk: 4s-10s
patience: exponential 1m
stages:
  - { duration: 30s, rate: 0, ramp_to: 5 }
  - { duration: 30s, rate: 5 }
  - { duration: 20s, rate: 9 }
  - { duration: 40s, rate: 5, ramp_to: 1 }
thresholds:
  failed: 0 %
  abandoned: 5 %
  setup_p99: 500ms
  wait_p95: 10s
  audio_loss: 1 %
