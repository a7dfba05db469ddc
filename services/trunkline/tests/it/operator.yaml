# The operator of the whole-process tests: one skill for all, so that any agent may get any contact; the queues differ in
# what a test has to wait for.

operator:
  id: opr_test
  name: Test Operator
  time_zone: Europe/Berlin

skills:
  - { id: skl_voice, name: Voice }

companies:
  - id: cmp_alpha
    name: Alpha GmbH
    service_level_threshold: 20s
    queues:
      - id: que_alpha                   # short: the agent is soon ready again
        name: Alpha
        required_skills: [skl_voice]
        offer_timeout: 60s
        wrap_up: 1s
        miss_count_max: 0
        reoffer_after: 1s
      - id: que_alpha-long              # long: what begins here is still going on when a test looks
        name: Alpha, long
        required_skills: [skl_voice]
        priority: -10
        offer_timeout: 60s
        wrap_up: 20s
        miss_count_max: 0
        reoffer_after: 1s
    flows:
      - { id: flw_alpha, greeting_prompt: hello, music: macroform-cold_day, queue: que_alpha }
      - { id: flw_alpha-long, greeting_prompt: hello, music: macroform-cold_day, queue: que_alpha-long }
      - { id: flw_alpha-talkative, greeting_prompt: demo-congrats, music: macroform-cold_day, queue: que_alpha }
    numbers:
      - { number: "+49 30 23125 400", flow: flw_alpha }
      - { number: "+49 30 23125 401", flow: flw_alpha-long }
      - { number: "+49 30 23125 402", flow: flw_alpha-talkative }
    contracts:
      - id: ctr_alpha
        version: 1
        unit: talk_time
        price: 0.12 EUR per minute
        first_increment: 6s
        increment: 6s
  - id: cmp_beta
    name: Beta AG
    service_level_threshold: 20s
    queues:
      - id: que_beta
        name: Beta
        required_skills: [skl_voice]
        offer_timeout: 60s
        wrap_up: 1s
        miss_count_max: 0
        reoffer_after: 1s
    flows:
      - { id: flw_beta, greeting_prompt: hello, music: macroform-cold_day, queue: que_beta }
    numbers:
      - { number: "+49 30 23125 500", flow: flw_beta }
    contracts:
      - id: ctr_beta
        version: 1
        unit: work_time
        price: 0.48 EUR per minute
        first_increment: 60s
        increment: 60s
        monthly_minimum: 25.00 EUR

agents:
  - { id: agt_1, name: One, skills: [skl_voice], sip_user: "2001", sip_password: test-2001 }
  - { id: agt_2, name: Two, skills: [skl_voice], sip_user: "2002", sip_password: test-2002 }
  - { id: agt_3, name: Three, skills: [skl_voice], sip_user: "2003", sip_password: test-2003 }
  - { id: agt_4, name: Four, skills: [skl_voice], sip_user: "2004", sip_password: test-2004 }
  - { id: agt_5, name: Five, skills: [skl_voice], sip_user: "2005", sip_password: test-2005 }
  - { id: agt_6, name: Six, skills: [skl_voice], sip_user: "2006", sip_password: test-2006 }
  - { id: agt_7, name: Seven, skills: [skl_voice], sip_user: "2007", sip_password: test-2007 }
  - { id: agt_8, name: Eight, skills: [skl_voice], sip_user: "2008", sip_password: test-2008 }

# `test-operator-key`, `test-alpha-key`, `test-beta-key`.
api_keys:
  - { name: operator, key_sha256: 0ff86987c8ca08303de41f67acd9dda633b6ac174e05534d0d365f8299ae30fc }
  - { name: alpha-portal, key_sha256: 093a0f53b0af59c2727ce4fec9325cecd5feb8bace70596b239e88acc01001b7, company: cmp_alpha }
  - { name: beta-portal, key_sha256: 55cfa7dc8b9783e1226a46608953bf1ffdc230bd1b8925b5bfe2f1c7edad7ee7, company: cmp_beta }

blocklist:
  - { number: "+49 171 39200 66", reason: threatened an agent }
