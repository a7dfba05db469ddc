# The configuration of most browser tests. scene.ts names its parts, and replaces the time zone and the trunk's address.
operator:
  id: opr_northwind
  name: Northwind
  time_zone: Europe/Berlin
  trunks: [{ id: trk_portal, address: '127.0.0.1:5080' }]
  agents_may_call: ['+49 30']
  not_ready_reasons:
    - { reason: coffee, limit: 15m }
    - { reason: lunch, limit: 45m }
    - { reason: training }

skills:
  - { id: skl_portal, name: Portal }
  - { id: skl_portal-h1, name: Helio support }
  - { id: skl_portal-h2, name: Helio refunds }

companies:
  - id: cmp_portal-test
    name: '<img src=x onerror=document.title=1>'
    service_level_threshold: 20s
    queues:
      - { id: que_portal-tasks, name: '=1+1', channel: task, offer_timeout: 60s, required_skills: [skl_portal] }
      - { id: que_portal-other, name: Other tasks, channel: task, offer_timeout: 60s, required_skills: [skl_portal] }
  - { id: cmp_portal-quiet, name: Quiet, service_level_threshold: 20s }
  - id: cmp_portal-h
    name: Helio Mobile
    service_level_threshold: 20s
    terms:
      - { name: 80 % within 20 s, metric: service_level, target: 80 %, period: month }
    wrap_up_codes:
      - { code: solved, meaning: Problem solved }
      - { code: sold, meaning: Plan sold }
    scripts:
      - id: scr_portal-h
        title: Greeting
        text: 'Ask for the **customer number**. See [Prices](https://helio.example/prices). <img src=x onerror=document.title=1>'
    queues:
      - id: que_portal-h1
        name: Technical support
        required_skills: [skl_portal-h1]
        offer_timeout: 60s
        wrap_up: 10m
        wrap_up_extension_max: 5m
        wrap_up_code: required
        recording: always
      - id: que_portal-h2
        name: Refunds
        required_skills: [skl_portal-h2]
        offer_timeout: 60s
        wrap_up: 1s
        wrap_up_code: required
      - { id: que_portal-h3, name: Web chat, channel: chat, offer_timeout: 60s, required_skills: [skl_portal-h1] }
    flows:
      - { id: flw_portal-h1, queue: que_portal-h1 }
      - { id: flw_portal-h2, queue: que_portal-h2 }
    numbers:
      - { number: '+493023125901', flow: flw_portal-h1 }
      - { number: '+493023125902', flow: flw_portal-h2 }
    contracts:
      - id: ctr_portal-h
        version: 1
        effective_from: 2026-01-01
        prices:
          - {
              name: calls,
              measure: contact_time,
              counts: [talk, hold],
              price: 0.60 EUR per minute,
              first_increment: 60s,
            }

agents:
  - id: agt_portal-41
    name: Vera Schneider
    sip_user: '1091'
    sip_password: portal-test
    skills: [skl_portal-h1]
    channels: [{ channel: voice }, { channel: chat, capacity: 2, interrupted_by: [voice] }]
  - { id: agt_portal-42, name: Mira Lindt, sip_user: '1092', sip_password: portal-test, skills: [skl_portal-h2] }
  - { id: agt_portal-43, name: Olga Petrova, sip_user: '1093', sip_password: portal-test, skills: [skl_portal] }
  - id: agt_portal-pia
    name: Pia
    sip_user: '1099'
    sip_password: portal-test
    skills: [skl_portal]
    channels: [{ channel: task }]

api_keys:
  - { name: operator, key_sha256: 4a7c449d22a99026fac16a47621ff68792ff589f72334ea3950ce186a5615e9a }
  - { name: helio, key_sha256: 0b8f225bf986a121b468f2ff887d1fbc6df098484ead4c12bbeaa193f5836f1a, company: cmp_portal-h }

people:
  - { login: ada, name: Ada, role: administrator }
  - { login: olga, name: Olga Petrova, role: supervisor, agent: agt_portal-43 }
  - { login: vera, name: Vera Schneider, role: agent, agent: agt_portal-41 }
  - { login: mira, name: Mira Lindt, role: agent, agent: agt_portal-42 }
  - { login: ines, name: Ines, role: manager, companies: [cmp_portal-h] }
  - { login: rolf, name: Rolf, role: reader, companies: [cmp_portal-h] }
