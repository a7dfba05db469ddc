# The demo's operator: three client companies, eight agents. `./dev demo` applies it; `trunkline apply -f` shows what a
# change of it would do. Numbers are of the ranges kept free for films (Bundesnetzagentur), so nobody is called by mistake.

operator:
  id: opr_northwind
  name: Northwind Contact Services
  time_zone: Europe/Berlin
  sellers:
    - id: sel_northwind
      name: Northwind Kundendienst GmbH
      address: { street: Hafenstraße 12, postcode: 20457, city: Hamburg, country: DE }
      vat_id: DE123456788
      registration: HRB 100200
      electronic_address: invoices@northwind.example
      contact: { name: Accounts, phone: +49 40 66969 100, email: accounts@northwind.example }
      account: { number: DE89 3704 0044 0532 0130 00, bic: COBADEFFXXX }
      number_prefix: NW-
  not_ready_reasons:
    - { reason: coffee, limit: 15m }
    - { reason: lunch, limit: 45m }
    - { reason: training }
  # What agents are paid: `trunkline margin` compares it with what their work brings. Clients see nothing of it.
  pay:
    - name: standard
      price: 15.50 EUR per hour
      surcharges: [{ name: night, added: 25%, hours: [daily 20:00-24:00, daily 00:00-06:00] }]
    - { name: specialists, price: 19.00 EUR per hour, paid: productive }
  # One KPI for each agent and month, and the bonus that follows from it.
  staff_groups:
    - id: stg_service
      name: Customer service
      queues: [que_aurora-bookings, que_aurora-changes, que_borealis-claims, que_cygnus-support]
      calendar: cal_holidays
  sites: [{ id: sit_berlin, name: Berlin }, { id: sit_leipzig, name: Leipzig }, { id: sit_porto, name: Porto }]
  scorecards:
    - id: scd_standard
      title: Standard
      evaluations_min: 2
      bonus: 300 EUR
      parts:
        - { metric: quality, floor: 70 %, target: 90 % }
        - { metric: missed_offers, floor: 10 %, target: 0 % }
        - { metric: results, wrap_up_codes: [booked], floor: 50, target: 250 }

skills:
  - { id: skl_german, name: German }
  - { id: skl_travel, name: Travel bookings }
  - { id: skl_claims, name: Insurance claims }
  - { id: skl_tech, name: Technical support }

calendars:
  - id: cal_always
    time_zone: Europe/Berlin
    open: [daily 00:00-24:00]
  - id: cal_never                       # for the number that is always closed
    time_zone: Europe/Berlin
    open: []
  - id: cal_holidays                    # on these days calls cost more
    time_zone: Europe/Berlin
    open: [daily 00:00-24:00]
    closed_dates: [01-01, 05-01, 10-03, 11-01, 12-25..12-26]
    special_days: [2026-12-31 like sat, 2027-01-01 like sun, 2027-12-31 like sat, 2028-01-01 like sun]

companies:
  # Pays per minute of talk in 6/6 s, less for more, and more in the evening and on holidays. Poor service costs Northwind 2 % a point.
  - id: cmp_aurora
    name: Aurora Travel GmbH
    service_level_threshold: 20s
    invoicing:
      seller: sel_northwind
      address: { street: Lindenallee 4, postcode: 50667, city: Köln, country: DE }
      vat_id: DE987654321
      language: en
      reference: Cost centre 4711
      payment_days: 14
      vat: 19 %
    terms:
      - { name: 80 % within 20 s, metric: service_level, target: 80 %, period: month }
      - { name: Callers who give up, metric: abandonment, target: 5 %, period: month, short_abandons: 5s }
      - { name: Speed of answer, metric: average_speed_of_answer, target: 30s, period: day }
    retention: { personal: 90d, contacts: 730d }
    wrap_up_codes:
      - { code: booked, meaning: Trip booked }
      - { code: changed, meaning: Booking changed }
      - { code: question, meaning: Question answered }
    contact_reasons:
      - { topic: Booking, reasons: [New trip, Change, Cancellation] }
      - { topic: Travel, reasons: [Luggage, Documents] }
    evaluation_forms:
      - id: frm_aurora-voice
        title: Aurora voice
        pass: 85 %
        groups:
          - title: Opening
            weight: 2
            questions:
              - { key: greeting, text: Used the client's greeting }
              - { key: verified, text: Verified the caller, critical: compliance }
          - title: Handling
            weight: 3
            questions:
              - { key: listened, text: Listened and understood, answer: scale, points: 5 }
              - { key: price, text: Quoted the full price, critical: customer }
              - { key: hold, text: Asked before putting on hold, optional: true }
              - { key: alternative, text: Offered an alternative if sold out, optional: true, critical: business }
          - title: Payment and close
            weight: 5
            questions:
              - { key: card, text: Paused the recording for the card, optional: true, critical: compliance, fatal: true }
              - { key: summary, text: Summed up the booking, answer: scale, points: 3 }
    scripts:
      - id: scr_aurora-greeting
        title: Greeting
        text: |
          # Aurora Travel, good day
          - Ask for the **booking number**.
          - Without one, ask for name and day of departure.
      - id: scr_aurora-changes
        title: Changes of bookings
        queues: [que_aurora-changes]
        text: |
          1. Read the new dates back.
          2. Say what the change costs *before* you book it.
      - id: scr_aurora-insurance
        title: Travel insurance
        queues: [que_aurora-bookings]
        pages:
          - name: offer
            text: Shall I add **travel insurance** to your booking?
            fields: [{ name: wanted, label: Wants insurance, kind: yes_no, required: true }]
            branches: [{ field: wanted, is: [yes], to: order }, { field: wanted, is: [no], to: reason }]
          - name: reason
            fields: [{ name: why_not, label: Why not, kind: choice, options: [Has one, Too expensive, Other] }]
            next: end
          - name: order
            title: Order
            fields:
              - { name: travellers, label: Travellers, kind: integer, at_least: 1, at_most: 9, required: true }
              - { name: email, label: Send the policy to, kind: email, required: true }
          - name: summary
            text: "That is insurance for {{travellers}}. The policy goes to {{email}}."
    queues:
      - id: que_aurora-bookings
        name: Aurora bookings
        required_skills: [skl_german]
        offer_timeout: 4s
        wrap_up: 2s
        miss_count_max: 0
        reoffer_after: 3s
        recording: always
      - id: que_aurora-changes
        name: Aurora changes of bookings
        required_skills: [skl_german, skl_travel]
        priority: -10                   # before bookings, when both wait
        offer_timeout: 4s
        wrap_up: 2s
        miss_count_max: 0
        reoffer_after: 3s
    flows:
      - id: flw_aurora-bookings
        calendar: cal_always
        greeting_prompt: hello-world
        closed_prompt: please-try-call-later
        music: macroform-cold_day
        queue: que_aurora-bookings
      - id: flw_aurora-changes
        calendar: cal_always
        greeting_prompt: hello-world
        closed_prompt: please-try-call-later
        music: macroform-cold_day
        queue: que_aurora-changes
      - id: flw_aurora-office
        calendar: cal_never
        greeting_prompt: hello-world
        closed_prompt: please-try-call-later
        music: macroform-cold_day
        queue: que_aurora-bookings
    numbers:
      - { number: "+49 30 23125 100", flow: flw_aurora-bookings }
      - { number: "+49 30 23125 101", flow: flw_aurora-changes }
      - { number: "+49 30 23125 109", flow: flw_aurora-office }
    contracts:
      - id: ctr_aurora
        version: 1
        effective_from: 2026-01-01
        prices:
          - name: calls
            measure: contact_time
            counts: [talk, hold]
            price: 0.58 EUR per minute
            first_increment: 6s
            increment: 6s
            bands:
              - { above: 1000m, price: 0.52 EUR }
              - { above: 2000m, price: 0.46 EUR }
        surcharges:
          - { name: evenings and nights, added: 25%, hours: [daily 20:00-24:00, daily 00:00-07:00] }
          - { name: holidays, added: 100%, calendar: cal_holidays }
        credits:
          - { term: 80 % within 20 s, per_point: 2%, max: 10% }

  # Pays per minute of agent work (talk, hold and wrap-up) in 60/1 s, for what callers hear, a platform, and at least 2,500 EUR a month.
  - id: cmp_borealis
    name: Borealis Versicherung AG
    service_level_threshold: 20s
    invoicing:
      seller: sel_northwind
      address: { street: Nordring 80, postcode: 90409, city: Nürnberg, country: DE }
      vat_id: DE987654322
      language: de
      vat: 19 %
    # Every contact that comes to the queue counts, whatever becomes of it.
    terms:
      - name: 90 % of all within 30 s
        metric: service_level
        target: 90 %
        period: month
        definition: of_entered
        threshold: 30s
      - { name: Handling time, metric: average_handling_time, target: 6m, period: month }
    queues:
      - id: que_borealis-claims
        name: Borealis claims
        required_skills: [skl_claims]
        offer_timeout: 4s
        wrap_up: 2s
        miss_count_max: 0
        reoffer_after: 3s
    flows:
      - id: flw_borealis-claims
        calendar: cal_always
        greeting_prompt: hello
        closed_prompt: please-try-call-later
        music: manolo_camp-morning_coffee
        queue: que_borealis-claims
    numbers:
      - { number: "+49 30 23125 200", flow: flw_borealis-claims }
    contracts:
      - id: ctr_borealis
        version: 1
        effective_from: 2026-01-01
        prices:
          - { name: claims, measure: contact_time, price: 0.74 EUR per minute, first_increment: 60s }
          - { name: announcements, measure: automated_time, price: 0.05 EUR per minute }
          - { name: carrier, measure: passed_costs, charged: 105% }
        fees:
          - { name: platform, price: 180.00 EUR }
        minimum: { amount: 2500.00 EUR }

  # Pays per hour that its team is signed in, for each call, and for three seats.
  - id: cmp_cygnus
    name: Cygnus Energie SE
    service_level_threshold: 20s
    # In another country of the EU: it owes the VAT itself.
    invoicing:
      seller: sel_northwind
      address: { street: Mariahilfer Straße 20, postcode: 1070, city: Wien, country: AT }
      vat_id: ATU12345678
      language: de
      vat: reverse_charge
    terms:
      - { name: Quarter-hours at 80 %, metric: intervals_kept, target: 95 %, period: week, interval_target: 80 % }
      - { name: Longest wait, metric: longest_wait, target: 5m, period: day }
    queues:
      - id: que_cygnus-support
        name: Cygnus support
        required_skills: [skl_tech]
        offer_timeout: 4s
        wrap_up: 2s
        miss_count_max: 0
        reoffer_after: 3s
    flows:
      - id: flw_cygnus-support
        calendar: cal_always
        greeting_prompt: one-moment-please
        closed_prompt: please-try-call-later
        music: reno_project-system
        queue: que_cygnus-support
    numbers:
      - { number: "+49 30 23125 300", flow: flw_cygnus-support }
    contracts:
      - id: ctr_cygnus
        version: 1
        effective_from: 2026-01-01
        prices:
          - { name: team, measure: team_time, price: 30.00 EUR per hour }
          - { name: calls, measure: contacts, price: 1.20 EUR each }
        fees:
          - { name: seats, price: 45.00 EUR, count: 3 }

agents:
  - { id: agt_anna, name: Anna, site: sit_berlin, skills: [skl_german, skl_travel], sip_user: "1001", sip_password: demo-1001 }
  - { id: agt_ben, name: Ben, site: sit_berlin, skills: [skl_german, skl_travel, skl_claims], sip_user: "1002", sip_password: demo-1002 }
  - { id: agt_carla, name: Carla, site: sit_berlin, skills: [skl_german, skl_claims], sip_user: "1003", sip_password: demo-1003 }
  - { id: agt_david, name: David, site: sit_leipzig, skills: [skl_claims], sip_user: "1004", sip_password: demo-1004 }
  - { id: agt_emma, name: Emma, site: sit_leipzig, skills: [skl_tech], sip_user: "1005", sip_password: demo-1005, team_company: cmp_cygnus }
  - { id: agt_felix, name: Felix, site: sit_leipzig, skills: [skl_tech], sip_user: "1006", sip_password: demo-1006, team_company: cmp_cygnus }
  - { id: agt_greta, name: Greta, site: sit_leipzig, skills: [skl_tech, skl_german], sip_user: "1007", sip_password: demo-1007, team_company: cmp_cygnus }
  - { id: agt_hugo, name: Hugo, skills: [skl_german, skl_travel, skl_claims, skl_tech], sip_user: "1008", sip_password: demo-1008, pay: specialists }

# The demo's keys are `demo-operator-key`, `demo-aurora-key`, `demo-borealis-key` and `demo-cygnus-key`.
api_keys:
  - name: operator
    key_sha256: 4a7c449d22a99026fac16a47621ff68792ff589f72334ea3950ce186a5615e9a
  - name: aurora-portal
    key_sha256: 0b8f225bf986a121b468f2ff887d1fbc6df098484ead4c12bbeaa193f5836f1a
    company: cmp_aurora
  - name: borealis-portal
    key_sha256: c8e7146a950507090880d628193ac4c6d1b118056bbe9c1b33f1abddaa93f7ea
    company: cmp_borealis
  - name: cygnus-portal
    key_sha256: a8b29493325809fd4ff9f1e346937b37ec53f75e39714923c898a2b7e24e11e9
    company: cmp_cygnus

blocklist:
  - { number: "+49 171 39200 66", reason: threatened an agent }
  - { number: "+49 171 39200 67", company: cmp_borealis, reason: calls every minute }

# The password of each is `demo-password`.
people:
  - { login: ada, name: Ada, role: administrator, password: &demo "$argon2id$v=19$m=19456,t=2,p=1$tZeVeX2kHDse/pWeYerSqw$UutWGx98lkojNy6RrZn3UTBwcrS40MaLxYurxidkFo4" }
  - { login: sven, name: Sven, role: supervisor, password: *demo }
  - { login: vera, name: Vera, role: evaluator, password: *demo }
  - { login: anna, name: Anna, role: agent, agent: agt_anna, password: *demo }
  - { login: ines@aurora.example, name: Ines, role: manager, companies: [cmp_aurora], password: *demo }
  - { login: rolf@aurora.example, name: Rolf, role: reader, companies: [cmp_aurora], password: *demo }
