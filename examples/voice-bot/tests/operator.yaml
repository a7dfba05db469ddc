# The operator of calls.py, which replaces BOT_URL.

operator: { id: opr_test, name: Test Operator, time_zone: Europe/Berlin }

skills:
  - { id: skl_voice, name: Voice }

companies:
  - id: cmp_aurora
    name: Aurora Travel
    service_level_threshold: 20s
    speech: { allow_bots: true, transcribe: true, language: en }
    queues:
      - { id: que_aurora, name: Aurora, required_skills: [skl_voice], offer_timeout: 60s, wrap_up: 1s, recording: always }
    flows:
      - id: flw_aurora
        queue: que_aurora
        steps:
          - name: assistant
            bot: { url: "BOT_URL", silence: 30s }
            on:
              - { is: resolved, to: { end: silence/1 } }
    numbers:
      - { number: "+49 30 23125 100", flow: flw_aurora }

agents:
  - { id: agt_anna, name: Anna, skills: [skl_voice], sip_user: "2001", sip_password: test-2001 }

# `test-operator-key`, `test-alpha-key`.
api_keys:
  - { name: operator, key_sha256: 0ff86987c8ca08303de41f67acd9dda633b6ac174e05534d0d365f8299ae30fc }
  - { name: bot, key_sha256: 093a0f53b0af59c2727ce4fec9325cecd5feb8bace70596b239e88acc01001b7, company: cmp_aurora }
