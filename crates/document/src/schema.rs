//! The shape of the document. Every scalar keeps its place; what it means is read in `lower`.

pub(super) mod campaign;
mod contract;
mod flow;
pub(super) mod inbox;
pub(super) mod interpreter;
mod oversight;
mod parties;
pub(super) mod quality;
mod queue;
pub(super) mod rostering;
pub(super) mod script;
pub(super) mod staffing;
mod terms;
mod webhook;

use serde_saphyr::Spanned;

use super::keys::{NEEDED, NOTHING, parts};

pub(super) use contract::{
    Band, Contract, Credit, Fee, Minimum, PARTS as CONTRACT_PARTS, Pay, Price, Surcharge,
};
pub(super) use flow::{Bot, Digits, FlowStep, Lookup, Menu, PARTS as FLOW_PARTS, Rating};
pub(super) use oversight::{Exam, ExamQuestion, PARTS as OVERSIGHT_PARTS, Trial};
pub(super) use parties::{Account, Address, Contact, Invoicing, PARTS as PARTY_PARTS, Seller};
pub(super) use queue::{
    Ageing, Announcement, Callback, Destination, Exit, LastAgent, OutsideNumber, PARTS as QUEUE_PARTS, Queue,
    Ring, Step, Voicemail,
};

pub(super) use terms::{PARTS as TERM_PARTS, Retention, Term};
pub(super) use webhook::{Bitrix24, Bitrix24User, PARTS as WEBHOOK_PARTS, Webhook};

pub(super) type Text = Spanned<String>;
pub(super) type DocumentSchema = Spanned<i64>;

parts! {
    /// The document. It states everything: what it leaves out is removed, unless the portal added it.
    Document at "" {
        /// The revision that `trunkline get` printed this document from. The document overrides what the portal changed up to then.
        revision: Option<DocumentSchema> = "0", "number";
        /// Files and folders that have more entries of the lists below, by their path from this document's folder.
        include: Vec<Text> = NOTHING, "list of paths";
        /// The outsourcer that runs the cluster.
        operator: Option<Spanned<Operator>> = NEEDED, "keys";
        /// What agents can do and queues may need.
        skills: Vec<Spanned<Skill>> = NOTHING, "list";
        /// Groups of agents.
        teams: Vec<Spanned<Team>> = NOTHING, "list";
        /// Texts for text-to-speech, and prompts and music that were uploaded in the portal.
        prompts: Vec<Spanned<Prompt>> = NOTHING, "list";
        /// Business hours.
        calendars: Vec<Spanned<Calendar>> = NOTHING, "list";
        /// The client companies, each with its queues, flows, numbers and contracts.
        companies: Vec<Spanned<Company>> = NOTHING, "list";
        /// The people who serve contacts.
        agents: Vec<Spanned<Agent>> = NOTHING, "list";
        /// Keys of the REST interface.
        api_keys: Vec<Spanned<ApiKey>> = NOTHING, "list";
        /// Callers who hear busy.
        blocklist: Vec<Spanned<BlocklistEntry>> = NOTHING, "list";
        /// The people who sign in at the portal.
        people: Vec<Spanned<Person>> = NOTHING, "list";
    }

    /// The outsourcer.
    Operator at "operator" {
        /// Its id.
        id: Text = NEEDED, "`opr_…`";
        /// Its name.
        name: Text = NEEDED, "text";
        /// The time zone of invoices' months, and of dates in this document.
        time_zone: Text = NEEDED, "IANA name, as `Europe/Berlin`";
        /// How telephone numbers are typed in this document when they do not begin with `+`.
        number_plan: Option<Spanned<NumberPlan>> = NOTHING, "keys";
        /// Why agents may be not ready. Without it, any reason is accepted.
        not_ready_reasons: Vec<Spanned<NotReadyReason>> = NOTHING, "list, at most 100";
        /// How many contacts may wait in a cell. Then companies that have more than an even part of it are turned away.
        waiting_count_max: Option<DocumentSchema> = "20000", "count";
        /// The trunks for calls to external numbers. The first is used unless another is named.
        trunks: Vec<Spanned<Trunk>> = NOTHING, "list";
        /// The time zones of external numbers, for callbacks and campaigns. Other callbacks use the operator's zone.
        number_zones: Vec<Spanned<NumberZone>> = NOTHING, "list";
        /// The rules for outbound campaigns.
        rule_sets: Vec<Spanned<campaign::RuleSet>> = NOTHING, "list, at most 200";
        /// The prefixes of external numbers that agents may call and transfer to, and that callbacks may go to. Without it, agents call none.
        agents_may_call: Vec<Text> = NOTHING, "list of `+49`";
        /// The prefixes that no call goes to, although a shorter prefix allows them.
        agents_may_not_call: Vec<Text> = NOTHING, "list of `+49180`";
        /// The [limits](configure/outbound-policy.md#limits) of calls to external numbers.
        call_limits: Option<Spanned<CallLimits>> = NOTHING, "keys";
        /// Whether client companies see the names of agents, or numbers instead.
        agent_names: Option<Text> = "shown", "`shown` or `hidden`";
        /// The legal entities that issue invoices.
        sellers: Vec<Spanned<Seller>> = NOTHING, "list, at most 100";
        /// Whether people with role reader see whole telephone numbers of callers, or their last two digits. Files of exports
        /// have whole numbers: with `masked`, readers cannot fetch them.
        callers_for_readers: Option<Text> = "masked", "`masked` or `shown`";
        /// What agents are paid, so that `trunkline margin` can compare it with the revenue from their work. An agent without a
        /// rule of its own has the first. Clients see nothing of it.
        pay: Vec<Spanned<Pay>> = NOTHING, "list";
        /// How agents' KPIs and bonuses are computed.
        scorecards: Vec<Spanned<quality::Scorecard>> = NOTHING, "list";
        /// Groups of queues that share agents. Staffing and rosters are planned by group.
        staff_groups: Vec<Spanned<staffing::StaffGroup>> = NOTHING, "list";
        /// The names of the agents' sites. A site that is not listed is shown by its id.
        sites: Vec<Spanned<Site>> = NOTHING, "list, at most 1000";
        /// Work rules, shift templates and adherence.
        rosters: Option<Spanned<rostering::Rostering>> = NOTHING, "keys";
        /// When the floor raises alerts.
        alerts: Option<Spanned<Alerts>> = NOTHING, "keys";
    }

    /// What bounds the cost of toll fraud. A day begins at midnight in the operator's time zone.
    CallLimits at "operator.call_limits" {
        /// How many external numbers one agent may dial in a day.
        calls_per_agent: Option<DocumentSchema> = "500", "count";
        /// How often one number may be dialled for a company in a day, unless the document names that number.
        calls_per_number: Option<DocumentSchema> = "100", "count";
        /// How long a caller may talk to an external number without an agent.
        external_call_max: Option<Text> = "2h", "span, 1s to 1d";
    }

    /// When the floor raises an alert. A queue without a threshold of its own has the operator's.
    Alerts at "operator.alerts, companies[].queues[].alerts" {
        /// A contact has waited this long.
        wait: Option<Text> = "2m", "span, at most 7d";
        /// Today's service level is below this, in a queue without an agreed term.
        service_level: Option<Text> = "80 %", "`80 %`";
        /// Today's service level is less than this above its target.
        margin: Option<Text> = "2 %", "`2 %`";
        /// The service level raises no alert before a queue has had this many contacts today.
        contacts_min: Option<DocumentSchema> = "10", "count";
        /// A break has lasted this long, unless its reason has a `limit`. Not for a queue.
        r#break: Option<Text> = "30m", "span, at most 7d";
    }

    /// A group of agents. Supervisors filter the floor by teams, and can be limited to some.
    Team at "teams[]" {
        /// Its id.
        id: Text = NEEDED, "`tem_…`";
        /// Its name.
        name: Text = NEEDED, "text";
    }

    /// A place where agents work.
    Site at "operator.sites[]" {
        /// Its id.
        id: Text = NEEDED, "`sit_…`";
        /// Its name.
        name: Text = NEEDED, "text";
    }

    /// A text for [text-to-speech](configure/text-to-speech.md), or an uploaded prompt or music class. It takes precedence over a file of the same name on a media node.
    Prompt at "prompts[]" {
        /// The name by which flows and queues refer to it; `de/welcome` is `welcome` in German.
        name: Text = NEEDED, "prompt";
        /// What the portal calls it. Without it, its name.
        title: Option<Text> = NOTHING, "text";
        /// Whether it is music on hold.
        music: bool = "false", "`true` or `false`";
        /// The digests of the parts that the portal stored, in playing order.
        audio: Vec<Text> = NOTHING, "list of 64 hex digits, at most 20";
        /// What is spoken, in place of `audio`. `{name}` and `{name:format}` stand for values of the lead or of a CRM lookup.
        text: Option<Text> = NOTHING, "text, at most 1,000 characters";
        /// The language of the text. Without it, the one that its name begins with, or else `ru` for Cyrillic and `en` for the rest.
        language: Option<Text> = NOTHING, "`de`, `en-us`, …";
        /// The voice on the text-to-speech server. Without it, the one of `media.tts.voices`.
        voice: Option<Text> = NOTHING, "text";
    }

    /// How telephone numbers are typed. They are stored and shown with `+` and the country code.
    NumberPlan at "operator.number_plan" {
        /// The country code of national numbers.
        country: Text = NEEDED, "`49`";
        /// What stands before the area code of a national number; `""` where nothing does. In North America (country 1)
        /// it is 1 and may be left out.
        national_prefix: Option<Text> = "\"0\"", "digits";
        /// What stands before the country code.
        international_prefix: Option<Text> = "\"00\"", "digits";
    }

    /// A reason to be not ready.
    NotReadyReason at "operator.not_ready_reasons[]" {
        /// The word that agents choose.
        reason: Text = NEEDED, "text";
        /// After how long the pause is reported as too long; 0s for never.
        limit: Option<Text> = "0s", "span, at most 24h";
    }

    /// A SIP connection to a carrier.
    Trunk at "operator.trunks[]" {
        /// Its id.
        id: Text = NEEDED, "`trk_…`";
        /// The carrier's address. Append `;transport=tcp` for TCP, or `;transport=tls` for TLS.
        address: Text = NEEDED, "`sip.example.net:5060`";
        /// The number that is shown to the called party. Without it, the caller's, or to the caller the number it had dialled.
        caller_id: Option<Text> = NOTHING, "telephone number";
        /// How the carrier writes numbers, when not with `+` and the country code.
        number_plan: Option<Spanned<TrunkPlan>> = NOTHING, "keys";
        /// The name of the account, when the carrier asks for a password. Secret: `password`.
        user: Option<Text> = NOTHING, "text";
        /// Whether the account registers, so that the carrier sends its calls there.
        registers: Option<Text> = "no", "`yes` or `no`";
        /// The company's number that a call counts for when the carrier sends it to the account's name, or to no number.
        number: Option<Text> = NOTHING, "telephone number";
        /// Its part of the calls, in proportion to the other trunks. Trunks without one are tried last, in their order.
        weight: Option<DocumentSchema> = "0", "count, at most 1000";
        /// How many calls the carrier allows at once; 0 for no limit. Calls in both directions count.
        lines: Option<DocumentSchema> = "0", "count";
        /// How many of those lines campaigns leave to other calls.
        inbound_lines: Option<DocumentSchema> = "0", "count";
        /// How many calls campaigns may begin in a second; 0 for no limit.
        calls_per_second: Option<DocumentSchema> = "0", "count";
    }

    /// How a carrier writes telephone numbers.
    TrunkPlan at "operator.trunks[].number_plan" {
        /// The country code of national numbers.
        country: Text = NEEDED, "`49`";
        /// What stands before the area code of a national number; `""` where nothing does.
        national_prefix: Option<Text> = "\"0\"", "digits";
        /// What stands before the country code.
        international_prefix: Option<Text> = "\"00\"", "digits";
        /// Whether the carrier gets numbers with `+` and the country code, or in the form above.
        sends: Option<Text> = "e164", "`e164` or `national`";
        /// Rewrites of numbers that the carrier sends, before they are parsed. The first match applies.
        incoming: Vec<Spanned<Rewrite>> = NOTHING, "list";
        /// Rewrites of numbers that the carrier gets. The first match applies.
        outgoing: Vec<Spanned<Rewrite>> = NOTHING, "list";
    }

    /// A rewrite of a number's prefix.
    Rewrite at "operator.trunks[].number_plan.incoming[], .outgoing[]" {
        /// The prefix to replace.
        from: Text = NEEDED, "digits, with `+` or without";
        /// The replacement.
        to: Text = NEEDED, "digits, with `+` or without";
    }

    /// The time zone of external numbers.
    NumberZone at "operator.number_zones[]" {
        /// The prefix of these numbers. The longest match applies.
        numbers: Text = NEEDED, "`+1212`";
        /// Their time zone.
        time_zone: Text = NEEDED, "IANA name";
    }

    /// Something an agent can do.
    Skill at "skills[]" {
        /// Its id.
        id: Text = NEEDED, "`skl_…`";
        /// Its name.
        name: Text = NEEDED, "text";
    }

    /// Business hours, in the wall time of their zone.
    Calendar at "calendars[]" {
        /// Its id.
        id: Text = NEEDED, "`cal_…`";
        /// The name that the portal shows.
        name: Option<Text> = NOTHING, "text";
        /// The zone of its times.
        time_zone: Text = NEEDED, "IANA name";
        /// The hours of the week. Days are `mon`, `mon-fri`, `mon,wed,fri` or `daily`; 24:00 is the end of the day.
        open: Spanned<Vec<Text>> = NEEDED, "list of `mon-fri 08:00-18:00`";
        /// Days on which it is closed. Those without a year recur, and a range includes both ends.
        closed_dates: Vec<Text> = NOTHING, "list, as `12-25`, `2027-05-10`, `easter+1`, `01-01..01-08`";
        /// Days with hours of their own instead of the week's, such as half a holiday. A day may be listed several times.
        open_dates: Vec<Text> = NOTHING, "list of `2026-12-24 08:00-12:00`";
        /// Days whose contacts arrive as on another weekday, such as holidays. Only forecasts read them.
        special_days: Vec<Text> = NOTHING, "list of `2026-12-24 like sat`";
    }

    /// A client company.
    Company at "companies[]" {
        /// Its id.
        id: Text = NEEDED, "`cmp_…`";
        /// Its name, as on invoices.
        name: Text = NEEDED, "text";
        /// The partition of the logs that its new contacts are in. A change moves the company; its agents must move with it.
        cell: Option<DocumentSchema> = "0", "number";
        /// Whether it is a test company, which `trunkline load` may call. It has no contract and is never invoiced. This never changes.
        test: bool = "false", "`true` or `false`";
        /// A contact answered within this counts for the service level.
        service_level_threshold: Text = NEEDED, "span, at most 1h";
        /// While fewer agents work for it, its contacts come before those of others.
        guaranteed_agents: Option<DocumentSchema> = "0", "count";
        /// While this many agents work for it, its contacts come after those of others; 0 for no quota.
        quota_agents: Option<DocumentSchema> = "0", "count";
        /// While this many agents work for it, its contacts wait although agents are free; 0 for no limit.
        agents_max: Option<DocumentSchema> = "0", "count";
        /// When the agents whose `team_company` it is may serve other companies. Without it, at any time.
        lending: Option<Spanned<staffing::Lending>> = NOTHING, "keys";
        /// How many contacts may wait in all its queues. More are turned away; 0 for no limit.
        waiting_count_max: Option<DocumentSchema> = "0", "count";
        /// The forms by which its contacts are scored.
        evaluation_forms: Vec<Spanned<quality::EvaluationForm>> = NOTHING, "list, at most 50";
        /// The reasons for contact that agents choose from, on two levels.
        contact_reasons: Vec<Spanned<quality::ReasonGroup>> = NOTHING, "list";
        /// Its SLA terms, at most 100.
        terms: Vec<Spanned<Term>> = NOTHING, "list";
        /// How long reports keep its contacts. Without it, for ever.
        retention: Option<Spanned<Retention>> = NOTHING, "keys";
        /// Whether its recordings are transcribed, and the phrases to look for.
        speech: Option<Spanned<script::Speech>> = NOTHING, "keys";
        /// Its consent to drafts by a language model. Without it, no text goes to one.
        drafts: Option<Spanned<script::Drafts>> = NOTHING, "keys";
        /// How it is invoiced. Without it, its months have no invoice.
        invoicing: Option<Spanned<Invoicing>> = NOTHING, "keys";
        /// What changes only with the approval of one of its managers. A change of a list that is not empty needs approval too.
        approvals: Vec<Text> = NOTHING, "list of `scripts`, `hours`, `wrap_up_codes`, `forms`, `articles`";
        /// The exam that certifies agents for it. Only certified agents get its contacts.
        exam: Option<Spanned<Exam>> = NOTHING, "keys";
        /// Its trial period.
        trial: Option<Spanned<Trial>> = NOTHING, "keys";
        /// Where its contacts wait.
        queues: Vec<Spanned<Queue>> = NOTHING, "list";
        /// What its calls go through.
        flows: Vec<Spanned<Flow>> = NOTHING, "list";
        /// What callers dial.
        numbers: Vec<Spanned<Number>> = NOTHING, "list";
        /// What it pays.
        contracts: Vec<Spanned<Contract>> = NOTHING, "list";
        /// The results that agents record for a contact. Without it, any code is accepted.
        wrap_up_codes: Vec<Spanned<WrapUpCode>> = NOTHING, "list, at most 200";
        /// Its outbound campaigns.
        campaigns: Vec<Spanned<campaign::Campaign>> = NOTHING, "list, at most 200";
        /// The endpoints to which its events are sent.
        webhooks: Vec<Spanned<Webhook>> = NOTHING, "list, at most 10";
        /// The interpreting services that its agents can bring into a call.
        interpreter_lines: Vec<Spanned<interpreter::InterpreterLine>> = NOTHING, "list, at most 10";
        /// What agents say and ask, shown while they serve its contacts.
        scripts: Vec<Spanned<Script>> = NOTHING, "list";
        /// Where its customers write: web chat, mailboxes, messengers, SMS.
        inboxes: Vec<Spanned<inbox::Inbox>> = NOTHING, "list";
        /// Prepared texts for agents' replies.
        canned_replies: Vec<Spanned<inbox::CannedReply>> = NOTHING, "list";
    }

    /// A result of a contact.
    WrapUpCode at "companies[].wrap_up_codes[]" {
        /// The word that is stored, and that prices of a contract may name.
        code: Text = NEEDED, "text, at most 64 bytes";
        /// What agents read. Without it, the code.
        meaning: Option<Text> = NOTHING, "text";
    }

    /// A text for agents.
    Script at "companies[].scripts[]" {
        /// Its id.
        id: Text = NEEDED, "`scr_…`";
        /// Its title.
        title: Text = NEEDED, "text";
        /// The queues of this company whose agents see it. Without it, all.
        queues: Vec<Text> = NOTHING, "list of `que_…`";
        /// The text: plain, or with headings, lists, emphasis and links as in Markdown. A script without pages needs it.
        text: Option<Text> = NOTHING, "text, at most 20000 bytes";
        /// Its steps, with forms and branches. It begins at the first.
        pages: Vec<Spanned<script::ScriptPage>> = NOTHING, "list, at most 100";
    }

    /// What a call goes through: hours, greeting, steps, queue, survey.
    Flow at "companies[].flows[]" {
        /// Its id.
        id: Text = NEEDED, "`flw_…`";
        /// The name that the portal shows.
        name: Option<Text> = NOTHING, "text";
        /// Its business hours. Without it, it is always open.
        calendar: Option<Text> = NOTHING, "`cal_…`";
        /// What a caller hears first.
        greeting_prompt: Option<Text> = NOTHING, "prompt";
        /// What a caller hears when it is closed.
        closed_prompt: Option<Text> = NOTHING, "prompt";
        /// Where a caller goes after that. Without it, the call ends.
        closed_to: Option<Spanned<Destination>> = NOTHING, "destination";
        /// What a caller hears while it waits.
        music: Option<Text> = "default", "music class";
        /// Where it waits: a queue of this company.
        queue: Text = NEEDED, "`que_…`";
        /// What the caller goes through before the queue, such as a menu. It begins with the first.
        steps: Vec<Spanned<FlowStep>> = NOTHING, "list, at most 50";
        /// The flow for a caller whose agent has hung up.
        survey: Option<Text> = NOTHING, "`flw_…`";
        /// Lets the visitors of a web site call this flow, at `/call/` and the flow's id.
        call_button: Option<Spanned<CallButton>> = NOTHING, "keys";
    }

    /// A "call us" button.
    CallButton at "companies[].flows[].call_button" {
        /// The sites that may show the button in a frame. Any site may link to it.
        origins: Vec<Text> = NOTHING, "list of `https://shop.example`";
        /// How many visitors may call at the same time.
        calls_max: Option<DocumentSchema> = "20", "count";
        /// Whether the flow may lead visitors to an external number.
        external: Option<Text> = "no", "`yes` or `no`";
    }

    /// A number that callers dial.
    Number at "companies[].numbers[]" {
        /// The number.
        number: Text = NEEDED, "telephone number";
        /// What its calls go through: a flow of this company.
        flow: Text = NEEDED, "`flw_…`";
    }

    /// A person who serves contacts.
    Agent at "agents[]" {
        /// Its id.
        id: Text = NEEDED, "`agt_…`";
        /// The name that is shown.
        name: Text = NEEDED, "text";
        /// The name that customers see in chats and messages.
        public_name: Option<Text> = NOTHING, "text";
        /// The partition of the logs that it serves. After a change, the agent is signed out when idle.
        cell: Option<DocumentSchema> = "0", "number";
        /// Its number in the personnel records, by which an import recognises it.
        staff_number: Option<Text> = NOTHING, "text";
        /// The team that it is in.
        team: Option<Text> = NOTHING, "`tem_…`";
        /// Where it works.
        site: Option<Text> = NOTHING, "`sit_…`";
        /// What it can do, at a level of 1 to 10; without one, at the highest.
        skills: Vec<Text> = NOTHING, "list of `skl_german 7`";
        /// The user name of its telephone. Needed, unless its `channels` lack `voice`.
        sip_user: Option<Text> = NOTHING, "1 to 64 of A-Z, a-z, 0-9, `.`, `_`, `-`";
        /// The password of its telephone. Only digests of it are stored. One of fewer than 12 characters works only from private networks. Needed with `sip_user`, unless both digests or `keep_secret` are given.
        sip_password: Option<Text> = NOTHING, "text";
        /// Instead of the password: MD5 of `USER:trunkline:PASSWORD`.
        sip_ha1_md5: Option<Text> = NOTHING, "32 hex digits";
        /// Instead of the password: SHA-256 of `USER:trunkline:PASSWORD`.
        sip_ha1_sha256: Option<Text> = NOTHING, "64 hex digits";
        /// Instead of the password: the one in force stays. A new agent gets a random one, and can use the browser phone.
        keep_secret: bool = "false", "`true` or `false`";
        /// The company whose contract by `signed_in_time` pays for this agent. It has nothing to do with `team`.
        team_company: Option<Text> = NOTHING, "`cmp_…`";
        /// What it serves. Without it, one call at a time.
        channels: Vec<Spanned<ChannelRule>> = NOTHING, "list";
        /// The name of the rule by which it is paid. Without it, the first of `operator.pay`.
        pay: Option<Text> = NOTHING, "text";
        /// Its work rules. Without it, the first of `operator.rosters.work_rules`.
        work_rules: Option<Text> = NOTHING, "`wrk_…`";
        /// Its working time by contract. The solver aims at it, and more is [overtime](configure/workforce.md#overtime-and-the-balance).
        weekly_hours: Option<Text> = NOTHING, "span, as `38h30m`";
    }

    /// A channel that an agent serves.
    ChannelRule at "agents[].channels[]" {
        /// The channel.
        channel: Text = NEEDED, "`voice`, `chat`, `email` or `task`";
        /// How many contacts at once; of voice 1.
        capacity: Option<DocumentSchema> = "1", "1 to 25";
        /// The channels whose contacts are offered while one of this channel is in progress.
        interrupted_by: Vec<Text> = NOTHING, "list of channels";
    }

    /// A key of the REST interface.
    ApiKey at "api_keys[]" {
        /// What the operator calls it.
        name: Text = NEEDED, "text";
        /// SHA-256 of the key.
        key_sha256: Text = NEEDED, "64 hex digits";
        /// Instead of `key_sha256`: the key in force stays.
        keep_secret: bool = "false", "`true` or `false`";
        /// The one company that it may see. Without it, it is the operator's own.
        company: Option<Text> = NOTHING, "`cmp_…`";
    }

    /// Callers who hear busy.
    BlocklistEntry at "blocklist[]" {
        /// The caller's number, or all callers who withhold theirs.
        number: Text = NEEDED, "telephone number or `withheld`";
        /// Only for this company. Without it, for all.
        company: Option<Text> = NOTHING, "`cmp_…`";
        /// Why, for an auditor.
        reason: Text = NEEDED, "text";
    }

    /// A person who signs in at the portal.
    Person at "people[]" {
        /// What the person types to sign in. It is not case-sensitive.
        login: Text = NEEDED, "e-mail address or word";
        /// The name that is shown.
        name: Text = NEEDED, "text";
        /// What the person may do.
        role: Text = NEEDED, "`administrator`, `supervisor`, `evaluator`, `agent`, `manager` or `reader`";
        /// What a manager or a reader sees. Needed for these. It limits a supervisor or an evaluator to these companies.
        companies: Vec<Text> = NOTHING, "list of `cmp_…`";
        /// It limits a supervisor or an evaluator to the agents of these teams.
        teams: Vec<Text> = NOTHING, "list of `tem_…`";
        /// The agent that the person is. Needed for role agent.
        agent: Option<Text> = NOTHING, "`agt_…`";
        /// The language of the portal. Without it, that of the browser.
        language: Option<Text> = NOTHING, "`en`, `ru`";
        /// The hash of the first password, made by `trunkline password`. One that the person chose in the portal counts instead.
        /// Without it, an administrator gives the person a link to choose one.
        password: Option<Text> = NOTHING, "`$argon2id$…`";
        /// Instead of `password`: the one in force stays.
        keep_secret: bool = "false", "`true` or `false`";
        /// The person at an identity provider that `gateway.providers` names.
        subject: Option<Text> = NOTHING, "`corp:00u1a2b3`";
    }
}
