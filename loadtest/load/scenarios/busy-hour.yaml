# A ramp to two calls a second, a peak that the agents cannot keep up with, and the way back. docs/operate/load.md explains the keys.
gateway: http://127.0.0.1:7400
sip: [127.0.0.1:5060]
company: cmp_load
number: "+49 30 23125 999"
agents: 24
answer_after: 500ms-1s
talk: 4s-10s
patience: 30s-1m
audio: 25 %
stages:
  - { duration: 30s, rate: 0, ramp_to: 2 }
  - { duration: 30s, rate: 2 }
  - { duration: 20s, rate: 4 }
  - { duration: 40s, rate: 2, ramp_to: 0.5 }
thresholds:
  failed: 0 %
  abandoned: 5 %
  setup_p99: 1s
  wait_p95: 20s
  audio_loss: 1 %
