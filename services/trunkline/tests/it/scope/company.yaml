  - id: cmp_$NAME
    name: $NAME
    service_level_threshold: 20s
    approvals: [scripts]
    invoicing:
      seller: sel_north
      name: $NAME AG
      address: { street: Lindenallee 4, postcode: 50667, city: Köln, country: DE }
      language: de
      vat: 19 %
    queues:
      - { id: que_$NAME, name: $NAME calls, required_skills: [skl_$DIGIT], offer_timeout: 60s, wrap_up: 1h, recording: always, reoffer_after: 1s }
      - { id: que_$NAME-chat, name: $NAME chats, channel: chat, required_skills: [skl_$DIGIT], offer_timeout: 60s, wrap_up: 1s, reoffer_after: 1s }
    flows: [{ id: flw_$NAME, greeting_prompt: hello, music: macroform-cold_day, queue: que_$NAME }]
    numbers: [{ number: "+49302312540$DIGIT", flow: flw_$NAME }]
    inboxes:
      - { id: inb_$NAME, name: $NAME, queue: que_$NAME-chat, api: {} }
      - { id: inb_$NAME-bot, name: $NAME, queue: que_$NAME-chat, api: {}, bot: { name: Ada, url: "http://$BOT/bot", silence: 10m } }
      - { id: inb_$NAME-site, name: $NAME, queue: que_$NAME-chat, web_chat: { origins: ["https://shop.example"] } }
    interpreter_lines: [{ id: itp_$NAME, name: $NAME, number: "+49302312549$DIGIT", languages: [{ language: es }] }]
    canned_replies: [{ id: rpl_$NAME, title: $NAME, shortcut: hi, text: $NAME }]
    scripts: [{ id: scr_$NAME, title: $NAME, text: $SCRIPT }]
    campaigns: [{ id: cpg_$NAME, queue: que_$NAME, purpose: survey, mode: preview, caller_id: "+49302312540$DIGIT" }]
    exam: { id: exm_$NAME, title: $NAME, questions: [{ text: Capital, right: [Bern], wrong: [Zurich, Basel] }] }
    terms: [{ name: Replies, metric: resolution_in_time, target: 90 %, threshold: 1h, period: month }]
    trial: { id: trl_$NAME, from: $TODAY, to: $LATER, terms: [Replies] }
    evaluation_forms:
      - { id: frm_$NAME, title: $NAME, groups: [{ title: All, questions: [{ key: greeted, text: Greeted }] }] }
    contracts:
      - { id: ctr_$NAME, version: 1, effective_from: 2026-01-01, fees: [{ name: platform, price: 100.00 EUR }] }
