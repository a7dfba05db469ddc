# One company with every feature that stores a customer's data. `$…` are the test's servers and dates.

operator:
  id: opr_test
  name: Test Operator
  time_zone: UTC
  trunks: [{ id: trk_carrier, address: "$CARRIER" }]
  agents_may_call: ["+49"]
  rule_sets: [{ id: rul_any }]

companies:
  - id: cmp_alpha
    name: Alpha GmbH
    drafts: { server: 127.0.0.1, summaries: true, evaluations: true, monthly_tokens: 10000000 }
    service_level_threshold: 20s
    queues:
      - { id: que_calls, name: Calls, recording: always, offer_timeout: 60s, wrap_up: 1s, reoffer_after: 1s }
      - { id: que_chat, name: Chat, channel: chat, offer_timeout: 60s, wrap_up: 1s, reoffer_after: 1s }
      - { id: que_mail, name: Mail, channel: email, offer_timeout: 60s, wrap_up: 1s, reoffer_after: 1s }
    flows:
      - id: flw_alpha
        queue: que_calls
        music: macroform-cold_day
        steps:
          - { name: account, digits: { prompt: hello, least: 8, most: 8, wait: 60s } }
          - { name: crm, lookup: { url: "$PROVIDER/crm" } }
    numbers: [{ number: "+493023125400", flow: flw_alpha }]
    scripts: [{ id: scr_order, title: Order, pages: [{ name: order, fields: [{ name: wish, kind: text }] }] }]
    inboxes:
      - { id: inb_app, name: App, queue: que_chat, api: { files: true } }
      - id: inb_whatsapp
        name: WhatsApp
        queue: que_chat
        whatsapp: { phone_number_id: "17", api_url: "$PROVIDER", templates: [{ name: again, language: en, text: "Hello {{1}}" }] }
      - { id: inb_site, name: Site, queue: que_chat, web_chat: { origins: ["https://shop.example"], offline_inbox: inb_mail } }
      # It has no password, so it never connects. Its replies stay queued.
      - { id: inb_mail, name: Mail, queue: que_mail, email: { address: help@alpha.example, imap: "imaps://$MAIL", smtp: "smtps://$MAIL" } }
    campaigns:
      - { id: cpg_alpha, queue: que_calls, purpose: notice, mode: agentless, flow: flw_alpha, lines: 1, caller_id: "+493023125400" }
    evaluation_forms:
      - { id: frm_voice, title: Voice, groups: [{ title: All, questions: [{ key: tone, text: Tone, answer: scale, points: 3 }] }] }
    terms: [{ name: Score, metric: quality_score, target: 80 %, period: month }]
    trial: { id: trl_alpha, from: $YESTERDAY, to: $LATER, terms: [Score] }

agents:
  - id: agt_1
    name: One
    sip_user: "2001"
    sip_password: test-2001
    channels: [{ channel: voice }, { channel: chat, capacity: 5 }, { channel: email, capacity: 5 }]

# `test-operator-key`.
api_keys: [{ name: operator, key_sha256: 0ff86987c8ca08303de41f67acd9dda633b6ac174e05534d0d365f8299ae30fc }]
