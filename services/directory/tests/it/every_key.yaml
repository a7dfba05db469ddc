# Sets every key of the document to something other than its default.
operator:
  id: opr_meridian
  name: Meridian
  time_zone: America/New_York
  not_ready_reasons: [{ reason: lunch, limit: 45m }, { reason: coaching }]
  waiting_count_max: 900
  trunks:
    - id: trk_main
      address: sip.carrier.example:5060
      caller_id: "+12125550100"
      user: meridian
      registers: yes
      number: "+302105550100"
      weight: 3
      lines: 60
      inbound_lines: 10
      calls_per_second: 5
      number_plan: { country: 1, sends: national, incoming: [{ from: "9", to: "" }], outgoing: [{ from: "1", to: "91" }] }
  number_zones: [{ numbers: "+1415", time_zone: America/Los_Angeles }]
  rule_sets:
    - { id: rul_us-sales, preset: us-sales, review: "Counsel, 2026-12-01", from: 2026-01-01, until: 2030-12-31 }
    - { id: rul_us-ky, extends: rul_us-sales, regions: [US-KY], hours: [daily 10:00-21:00] }
    - { id: rul_uk, preset: uk }
    - { id: rul_fr-sales, preset: fr-sales }
    - { id: rul_ru-debt, preset: ru-debt }
  agents_may_call: ["+1"]
  agents_may_not_call: ["+1900"]
  call_limits: { calls_per_agent: 800, calls_per_number: 50, external_call_max: 3h }
  agent_names: hidden
  callers_for_readers: shown
  alerts: { wait: 45s, service_level: 85.5 %, margin: 1 %, contacts_min: 4, break: 20m }
  sites: [{ id: sit_athens, name: Αθήνα }]
  scorecards:
    - { id: scd_late, title: Late, teams: [tem_late], evaluations_min: 2, bonus: 300 EUR,
        parts: [{ metric: quality, floor: 70 %, target: 90.5 % }, { metric: results, weight: 10, floor: 30, target: 50, wrap_up_codes: [sold] }] }
  rosters:
    work_rules: [{ id: wrk_germany, preset: germany, days_off_min: 2, weekends_max: 3, overtime_max: 0s, balance_period: half_year, balance_max: 48h, spread_max: 12h }]
    shift_templates: [{ starts: 07:00-09:00, every: 30m, length: 10h45m, gap: 2h, gap_after: 4h, breaks: [15m, 30m], staff_groups: [stg_bank], work_rules: [wrk_germany] }]
    leave_types: [{ id: lvt_annual, name: Annual leave, days: 28, calendar_days: true, carry_over_max: 5, planners_only: true, outside_quota: true }]
    leave_quotas: [{ agents_max: 0, staff_groups: [stg_bank], first_day: 2026-07-01, last_day: 2026-08-31, weekdays: [mon, fri] }]
    adherence: { tolerance: 2m, target: 92 %, count_outside_shift: true, break_reasons: [lunch], training_reasons: [coaching] }
  staff_groups:
    - { id: stg_bank, name: Bank, queues: [que_loans], teams: [tem_late], calendar: cal_bank, service_level: 85 %, occupancy_max: 90 %,
        shrinkage: 7.5 % }
  sellers:
    - id: sel_eu
      name: Meridian Europe GmbH
      address: { street: Kai 1, extra: Haus B, postcode: "20457", city: Hamburg, region: Hamburg, country: DE }
      vat_id: DE136695976
      tax_number: 22/333/44444
      registration: HRB 7
      electronic_address: "9930:DE136695976"
      contact: { name: Accounts, phone: "+49 40 5550100", email: bills@meridian.example }
      account: { number: DE89 3704 0044 0532 0130 00, holder: Meridian Holding, bic: COBADEFFXXX, bank: Hafenbank, correspondent: "30101810400000000225" }
      kpp: "027401001"
      signatory: Eva Roth
      signatory_position: Director
      accountant: Jan Alt
      number_prefix: ME-
  pay:
    - name: staff
      price: 18.1250 EUR per hour
      paid: productive
      surcharges: [{ name: Nights, added: 25%, hours: ["mon,wed 22:00-24:00"] }]
      surcharges_combined: added
skills: [{ id: skl_greek, name: Greek }, { id: skl_loans, name: Loans }]
teams: [{ id: tem_late, name: Late shift }]
calendars:
  - id: cal_bank
    name: Bank hours
    time_zone: Europe/Athens
    open: [sat 09:00-12:00, mon-fri 08:00-16:30]
    closed_dates: [2027-01-06]
    open_dates: [2026-12-24 08:00-11:00]
    special_days: [2026-12-24 like sat]
companies:
  - id: cmp_delphi
    name: Delphi Bank
    service_level_threshold: 25s
    guaranteed_agents: 1
    quota_agents: 5
    agents_max: 9
    lending: { to: [cmp_load], service_level: 85 %, keep_free: 2 }
    contact_reasons: [{ topic: Loans, reasons: [New, Late] }]
    evaluation_forms:
      - id: frm_loans
        title: Loans
        queues: [que_loans]
        weights: shares
        pass: 85 %
        sample: 3
        groups:
          - title: Manners
            weight: 30
            questions:
              - { key: rude, text: Was rude, answer: "no", points: 2, critical: customer, fatal: true }
              - { key: sorry, text: Apologised, if_yes: rude, optional: true }
              - { key: tone, text: Tone, if_no: rude, answer: scale, points: 5 }
              - { key: rate, text: Named the rate, answer: choice, guidance: "With all fees.\nPer year.",
                  choices: [{ text: In full, points: 3 }, { text: Not at all }] }
    waiting_count_max: 70
    retention: { personal: 90d, contacts: 400d, recordings: 30d, hold: yes }
    invoicing:
      seller: sel_eu
      name: Delphi Bank AG
      address: { street: Markt 2, postcode: "10115", city: Berlin, country: DE }
      electronic_address: "0204:991-01234-56"
      language: de
      reference: CC-4
      contract: No. 14 of 12 January 2026
      tax_number: 33/444/55555
      kpp: "770101001"
      signatory: Ida Lenz
      signatory_position: Director
      payment_days: 14
      vat: exempt
      vat_reason: Financial service
      profile: peppol
    terms:
      - { name: SL, metric: service_level, target: 80 %, period: month, threshold: 30s, short_abandons: 3s, abandons: missed_after,
          flow_outs: missed, callbacks: kept_within, counted_when: ended, queues: [que_loans], calendar: cal_bank }
      - { name: Steady, metric: intervals_kept, target: 70 %, interval_target: 75 %, period: week, definition: cisco_positive }
      - { name: Lost, metric: abandonment, target: 4.5 %, period: day, short_abandons: 5s }
      - { name: AHT, metric: average_handling_time, target: 5m30s, period: quarter }
      - { name: Replies, metric: first_response_in_time, target: 90 %, threshold: 4h, period: month }
    wrap_up_codes: [{ code: sold, meaning: Loan sold }, { code: other }]
    approvals: [scripts, hours, wrap_up_codes, forms]
    exam: { id: exm_loans, title: Loans, version: 2, voluntary: true, draw: 1, pass_mark: 90 %, time_limit: 20m, pause: 2h, validity: 180d,
            grace: 7d, questions: [{ text: "Which rate?", right: [4 %], wrong: [3 %, "no"] }] }
    trial: { id: trl_spring, from: 2026-03-01, to: 2026-03-31, terms: [SL], evaluations_min: 40 }
    campaigns:
      - { id: cpg_loans, name: Loans, queue: que_loans, purpose: sales, mode: predictive, time_zone: Europe/Athens,
          hours: [mon-fri 09:00-17:00], caller_id: "+12125550100", trunk: trk_main, ring: 20s, attempts: 4, closes_on: [other],
          retry: { busy: 5m, unanswered: 2h, machine: 2d, declined: never, abandoned: 3d, connected: 7d, failed: 1m },
          successes: [sold], refusals: [other], do_not_call_on: [other], abandoned_max: 1.5 %, abandon_prompt: sorry, opt_out_key: "9",
          machine_prompt: thanks, machine_detection: disabled,
          opt_out_prompt: thanks, keep_free: 2, lines: 30, per_second: 3, caller_id_pool: [{ number: "+13055550100", prefixes: ["+1305", "+1 786"] }] }
      - { id: cpg_due, queue: que_rest, purpose: debt, mode: agentless, flow: flw_survey, caller_id: "+12125550100", waiting_max: 2 }
      - { id: cpg_card, queue: que_mail, purpose: notice, mode: agentless, inbox: inb_mail, subject: Your card, text: "Hello {name}" }
    drafts: { server: llm.example.com, summaries: true, evaluations: true, monthly_tokens: 5000000000 }
    interpreter_lines:
      - { id: itp_lingua, name: Lingua Phone, number: "+12125550188", trunk: trk_main, digits: ",,{account}#{language}#{code}", passed_on: true,
          languages: [{ language: es, digits: "01" }, { language: pt-BR, digits: "2,4" }] }
      - { id: itp_direct, name: Direct, number: "+12125550189", languages: [{ language: "no" }] }
    webhooks:
      - { id: whk_crm, name: CRM, url: "https://crm.example/events", events: [contact.ended], personal_data: true }
      - id: whk_portal
        url: https://bank.bitrix24.example/rest/1/
        bitrix24: { default_user: 1, users: [{ agent: agt_eleni, user: 7 }], create_leads: true }
    queues:
      - id: que_loans
        name: Loans
        required_skills: [skl_greek >= 4, skl_loans 2-8 or not skl_greek]
        priority: -3
        offer_timeout: 25s
        wrap_up: 1m
        wrap_up_mode: timed
        wrap_up_code: required
        wrap_up_extension_max: 2m
        wait_max: 10m
        waiting_count_max: 40
        miss_count_max: 2
        reoffer_after: 0s
        miss_reason: lunch
        miss_return: 5m
        tier: 1
        head_start: 10s
        ageing: { every: 20s, by: 2, most: 10 }
        steps: [{ after: 30s, required_skills: [], priority: 0 }, { after: 5m, overflow: que_rest }]
        prefer: [skl_loans]
        strategy: round_robin
        idle_since: sign_in
        ring: { at_once: 2, one_more_every: 5s, most: 4 }
        last_agent: { within: 7d, for: 20s, wait_if_busy: true }
        pullable: true
        client_centre: { direction: to_client, number: "+12125550177", trunk: trk_main, ring: 20s, share: 30 %, expected_wait_max: 2m,
          first_day: 2026-11-15, last_day: 2027-01-15 }
        service_level_threshold: 40s
        recording: always
        screen_pop: "https://crm.example/find?phone={caller}"
        alerts: { wait: 30s }
        announcements: [{ after: 15s, every: 1m, prompt: hold-on }]
        exits:
          - { when: nobody_ready, after: 1m, to: { voicemail: { prompt: leave-a-message, max: 2m } } }
          - { when: queue_full }
          - { when: waited_too_long, to: { number: { number: "+12125550199", trunk: trk_main, ring: 20s, otherwise: { end: sorry } } } }
          - key: "#"
            to: { callback: { prompt: soon, first: caller, attempts: 2, retry: 5m, ring: 20s, within: 2d, hours: 09:00-20:00, trunk: trk_main } }
      - { id: que_rest, name: Everything else, offer_timeout: 20s, wrap_up: 10s, wrap_up_mode: timed_forced }
      - { id: que_chat, name: Chat, channel: chat, offer_timeout: 30s }
      - { id: que_mail, name: Mail, channel: email, offer_timeout: 1m }
    flows:
      - id: flw_main
        name: Main line
        calendar: cal_bank
        greeting_prompt: hello
        closed_prompt: closed
        closed_to: { voicemail: {} }
        music: calm
        queue: que_loans
        survey: flw_survey
        call_button: { origins: ["https://delphi.example"], calls_max: 5, external: yes }
        steps:
          - { name: greek, language: el }
          - { name: vip, number: caller, on: [{ is: "+30", next: faster }], next: main }
          - { name: faster, priority: -5 }
          - { name: main, menu: { prompt: menu, wait: 8s, tries: 2 }, on: [{ is: 1, next: pin }, { is: 2, to: { queue: que_rest } }], to: { end: "" } }
          - { name: pin, digits: { prompt: pin, least: 4, most: 6, secret: true } }
          - { name: crm, lookup: { url: "https://crm.delphi.example/callers", wait: 1s } }
          - name: assistant
            bot: { url: "wss://bots.delphi.example/loans", parameters: [{ name: persona, value: pythia }], silence: 8s, limit: 3m, close_answer: agent }
          - { name: open, hours: cal_bank, on: [{ is: closed, to: { end: closed } }] }
      - { id: flw_survey, queue: que_rest, steps: [{ name: rate, rating: { scale: nps, prompt: thanks, wait: 9s, tries: 1 } }, { name: thanks, say: thanks, to: { end: "" } }] }
    numbers: [{ number: "+302105550100", flow: flw_main }]
    inboxes:
      - id: inb_site
        name: Web site
        queue: que_chat
        calendar: cal_bank
        language: el
        receipt: We will answer shortly.
        bot: { name: Pythia, url: "https://bot.delphi.example/in", silence: 20s }
        continue_within: 7d
        customer_idle: 5m
        agent_idle: 0s
        web_chat: { origins: ["https://delphi.example"], identity_required: true, title: Help, greeting: Hello, color: "#0a5c36", offline_inbox: inb_mail }
      - id: inb_mail
        name: Mail
        queue: que_mail
        survey: { question: "Were you satisfied?", url: "https://rate.delphi.example", delay: 2h }
        rules:
          - { name: Partners, from: ["@partner.example", ceo@big.example], to: [vip@delphi.example], priority: 0, tags: [vip] }
          - { name: Greek, subject: [δάνειο], language: [el], queue: que_mail }
          - { name: Adverts, text: [cheap watches], spam: true }
        email:
          address: help@delphi.example
          sender_name: Delphi Bank
          imap: imaps://mail.delphi.example/INBOX
          smtp: smtp://mail.delphi.example:587
          user: help
          oauth: { authorize_url: "https://login.delphi.example/authorize?prompt=consent", token_url: "https://login.delphi.example/token", client_id: trunkline, scope: mail }
          plus_addressing: true
          fallback_charset: windows-1253
          form_senders: [form@delphi.example]
          signature: "Delphi Bank\nCustomer care"
      - { id: inb_polled, name: Telegram, queue: que_chat, telegram: {} }
      - { id: inb_telegram, name: Telegram, queue: que_chat, telegram: { api_url: "https://tg.example", webhook_url: "https://cc.example/a" } }
      - id: inb_whatsapp
        name: WhatsApp
        queue: que_chat
        whatsapp: { phone_number_id: "0123", business_account_id: "0456", api_url: "https://graph.example/v1", templates: [{ name: again, language: el, header: "Order {{1}}", text: "Hi {{1}}", buttons: [Stop, "https://delphi.example/{{1}}"] }] }
      - id: inb_sms
        name: SMS
        queue: que_chat
        sms: { url: "smpps://smsc.example", account: delphi, sender: "+302105550100", numbers: ["+302105550101"], default_alphabet: latin1, system_type: CC, decimal_receipt_ids: true, webhook_url: "https://cc.example/b" }
      - { id: inb_app, name: App, queue: que_mail, api: { url: "https://app.delphi.example/in", text_length_max: 500, files: true, window: 2d } }
    canned_replies:
      - { id: rpl_hello, title: Greeting, shortcut: hi, language: el, queues: [que_chat], text: "Hello {first_name}" }
    speech:
      transcribe: true
      synthesize_values: true
      allow_bots: true
      language: el
      phrases:
        - { name: Promise, forbidden: true, texts: [I guarantee, no risk], queues: [que_loans] }
    scripts:
      - id: scr_apply
        title: Application
        pages:
          - name: start
            title: Amount
            text: "How much, {{lead.name}}?"
            fields:
              - { name: amount, label: Amount, kind: number, required: true, at_least: 100, at_most: 9999.50, initial: "{{lead.offer}}" }
              - { name: insured, kind: choice, options: [yes, no, 1] }
            branches:
              - { field: insured, is: [no], to: end }
              - { field: amount, at_least: 100, at_most: 500, to: end }
            next: income
          - { name: income, fields: [{ name: employer }] }
      - id: scr_loans
        title: "Loans: first steps"
        queues: [que_loans]
        text: |
          # Ask

            - for the amount
    contracts:
      - { id: ctr_delphi, version: 1, effective_from: "2026-01-01T10:30:00Z", unit: work_time, price: 1.125 EUR per minute,
          first_increment: 30s, increment: 6s, monthly_minimum: 900 EUR, priced_per: segment }
      - id: ctr_delphi
        version: 2
        effective_from: 2027-01-01
        time_zone: Europe/Athens
        prices:
          - { name: Calls, measure: contact_time, price: 0.50 EUR per minute, queues: [que_loans], counts: [talk, hold], simultaneous: each,
              first_increment: 1m, increment: 6s, rounding: nearest, seconds: down, after: 5s, length_max: 1h, short: 10s,
              short_count_max: 50, free: 100m, bands: [{ above: 3000m, price: 0.45 EUR, flat: 20 EUR }], band_rule: volume,
              bands_count_free: true, boundary: start }
          - { name: Sales, measure: results, wrap_up_codes: [sold], price: 12 EUR each, free: 3 }
          - { name: Mail, measure: messages, price: 40 EUR per 100 }
          - { name: Spanish, measure: interpreter_time, languages: [es, es-419], price: 1.10 EUR per minute }
          - { name: Carrier, measure: passed_costs, charged: 107.5% }
        fees: [{ name: Seats, price: 45 EUR, count: 3, prorated: true }, { name: Setup, price: 500 EUR, due: once }]
        surcharges:
          - { name: Holidays, added: 100%, calendar: cal_bank }
          - { name: Quiet day, added: -12.5%, dates: [2027-08-16] }
        surcharges_combined: added
        minimum: { amount: 3000 EUR, period: quarter, prorated: true }
        credits:
          - { term: SL, per_point: 2%, whole_points: true, prices: [Calls], max: 10%, contact_count_max: 9000 }
          - { term: SL, bonus: true, per_point: 0.5% }
        credits_max: 15%
        credits_include_top_up: true
      - id: ctr_delphi
        version: 3
        effective_from: 2028-01-01
        prices: [{ name: Calls, measure: contact_time, price: 0.55 EUR per minute }]
        minimum: { amount: 1000 EUR, after_credits: true }
  - { id: cmp_load, name: Load test, test: true, service_level_threshold: 20s }
agents:
  - id: agt_niko
    name: Niko
    staff_number: "0042"
    public_name: Zoe
    team: tem_late
    site: sit_athens
    skills: [skl_greek, skl_loans 5]
    sip_user: "2001"
    sip_password: olive tree
    team_company: cmp_delphi
    pay: staff
    work_rules: wrk_germany
    weekly_hours: 38h30m
    channels: [{ channel: voice }, { channel: email, capacity: 3, interrupted_by: [voice] }]
  - { id: agt_far, name: Far, sip_user: far, sip_password: far away }
api_keys:
  - { name: first, key_sha256: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa }
  - { name: second, key_sha256: bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb, company: cmp_delphi }
blocklist: [{ number: withheld, company: cmp_delphi, reason: pranks }, { number: "+12125550666", reason: threats }]
people:
  - login: sven@meridian.example
    name: Sven
    role: supervisor
    teams: [tem_late]
    companies: [cmp_delphi]
    agent: agt_far
    language: ru
    subject: corp:77
    password: $argon2id$v=19$m=64,t=1,p=1$c2FsdHNhbHRzYWx0$aGFzaGhhc2hoYXNoaGFzaA
prompts:
  - { name: due, title: Amount due, text: "{name}, you owe {sum:EUR}.", language: en-us, voice: en_US-ljspeech-medium }
