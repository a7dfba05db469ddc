//! One sample of every fact, or two where a field may be absent. The frozen bytes in `golden/` come from these samples.
//! Never change a sample; add a new one under a new variant.

#![allow(dead_code, reason = "each test binary uses a part of it")]

use trunkline_model::facts::{AnyFact, ContactFact, DirectoryFact, LogFact, Meta, Outcome, Recorded};
use trunkline_model::vocabulary::{
    Ageing, CallbackTerms, CalledFirst, CallingHours, Cell, Channel, Currency, Destination, Epoch, EventId,
    Exit, ExitCause, IdleBasis, InputPosition, LastAgent, LogName, Millis, Money, OutsideNumber, PhoneNumber,
    Position, QueuePlan, Ring, Selection, SelectionStrategy, Step, Timestamp, Unserved, VoicemailTerms,
};

mod access;
mod agents;
mod audit;
mod billing;
mod calls;
mod campaigns;
mod contacts;
mod dialogs;
mod directory;
mod flows;
mod inboxes;
mod messages;
mod quality;
mod recorded;
mod reports;
mod routing;
mod tariff;
mod teams;
mod threads;
mod workforce;

pub use audit::audit;
pub use campaigns::campaigns;
pub use quality::quality;
pub use reports::reports;
pub use routing::routing;
pub use tariff::{contract_with_terms, tariff_contract};
pub use threads::threads;
pub use workforce::workforce;

pub fn contacts() -> Vec<Sample<ContactFact>> {
    [
        contacts::contacts(),
        threads::assigned(),
        flows::flows(),
        quality::ratings(),
        dialogs::dialogs(),
        calls::handed_on(),
        recorded::recorded(),
        messages::added(),
        calls::attempts(),
        calls::interpreters::calls(),
        calls::repairs::repairs(),
    ]
    .concat()
}

pub fn agents() -> Vec<Sample<trunkline_model::facts::AgentFact>> {
    [agents::agents(), calls::stand_bys()].concat()
}

pub fn billing() -> Vec<Sample<trunkline_model::facts::BillingFact>> {
    [billing::billing(), messages::counted(), calls::interpreters::measured()].concat()
}

pub fn directory() -> Vec<Sample<DirectoryFact>> {
    [
        directory::directory(),
        access::access(),
        teams::teams(),
        quality::definitions(),
        quality::oversight::oversight(),
        inboxes::inboxes(),
        calls::carriers(),
        messages::integrations(),
        campaigns::definitions(),
        calls::interpreters::definitions(),
    ]
    .concat()
}

/// The variant name (empty for a fact's first sample), the fact, and its description, which may change.
pub type Sample<F> = (&'static str, F, &'static str);

/// 2026-03-02 12:00:00 UTC.
pub const NOON: Timestamp = Timestamp(1_772_452_800_000);

/// Parses an id of whatever kind is wanted.
pub fn id<T: std::str::FromStr>(text: &str) -> T
where
    T::Err: std::fmt::Debug,
{
    text.parse().unwrap()
}

pub fn number(text: &str) -> PhoneNumber {
    PhoneNumber::parse(text).unwrap()
}

pub fn euros(micros: i64) -> Money {
    Money { currency: Currency::parse("EUR").unwrap(), micros }
}

pub fn plan() -> QueuePlan {
    let step = |after_ms| Step { after_ms: Millis(after_ms), ..Step::default() };
    QueuePlan {
        tier: 2,
        head_start_ms: Millis(90_000),
        ageing: Some(Ageing { every_ms: Millis(10_000), by: 1, most: 5 }),
        steps: vec![
            Step { required_skills: Some(vec![id("skl_german >= 3")]), ..step(30_000) },
            Step { required_skills: Some(vec![]), priority: Some(-5), ..step(60_000) },
            Step { to: Some(Destination::Queue(id("que_rest"))), ..step(120_000) },
        ],
        selection: Selection {
            prefer: vec![id("skl_billing"), id("not skl_trainee")],
            strategy: SelectionStrategy::FewestContacts,
            idle_since: IdleBasis::LastContact,
        },
        ..QueuePlan::default()
    }
}

pub fn exits() -> QueuePlan {
    let exit = |unserved, after_ms, to| {
        let when = ExitCause::Unserved(unserved);
        Exit { when, after_ms: Millis(after_ms), to }
    };
    let end = || Destination::End { prompt: "vm-goodbye".to_owned() };
    QueuePlan {
        steps: vec![Step { after_ms: Millis(60_000), to: Some(end()), ..Step::default() }],
        exits: vec![
            exit(Unserved::NobodyCan, 0, Destination::end()),
            exit(Unserved::NobodySignedIn, 10_000, Destination::Queue(id("que_rest"))),
            exit(Unserved::NobodyReady, 30_000, end()),
        ],
        ..QueuePlan::default()
    }
}

pub fn exit_key() -> QueuePlan {
    let (when, to) = (ExitCause::Key(id("#")), Destination::Queue(id("que_rest")));
    QueuePlan { exits: vec![Exit { when, after_ms: Millis::ZERO, to }], ..QueuePlan::default() }
}

/// Callback settings with every field set.
pub fn callback_terms() -> CallbackTerms {
    CallbackTerms {
        prompt: "vm-goodbye".to_owned(),
        first: CalledFirst::Caller,
        attempts_max: 3,
        retry_ms: Millis(900_000),
        ring_ms: Millis(30_000),
        within_ms: Millis(86_400_000),
        hours: CallingHours { from_minute: 480, until_minute: 1_260 },
        trunk_id: Some(id("trk_first")),
    }
}

/// A plan with exits to another flow and to an external number.
pub fn outside() -> QueuePlan {
    let number = OutsideNumber {
        number: number("+4930555900"),
        trunk_id: Some(id("trk_first")),
        ring_ms: Millis(20_000),
        otherwise: Destination::Queue(id("que_rest")),
    };
    let exit = |when, to| Exit { when, after_ms: Millis::ZERO, to };
    let exits = vec![
        exit(ExitCause::QueueFull, Destination::Flow(id("flw_busy"))),
        exit(ExitCause::WaitedTooLong, Destination::Number(Box::new(number))),
    ];
    QueuePlan { exits, ..QueuePlan::default() }
}

pub fn callback() -> QueuePlan {
    let (when, to) = (ExitCause::Key(id("2")), Destination::Callback(Box::new(callback_terms())));
    QueuePlan { exits: vec![Exit { when, after_ms: Millis::ZERO, to }], ..QueuePlan::default() }
}

/// Where callers leave a message.
pub fn voicemail() -> Destination {
    let prompt = "custom/leave_a_message".to_owned();
    Destination::Voicemail(Box::new(VoicemailTerms { prompt, length_ms_max: Millis(180_000) }))
}

pub fn leaving_a_message() -> QueuePlan {
    let exit = Exit { when: ExitCause::Key(id("3")), after_ms: Millis::ZERO, to: voicemail() };
    QueuePlan { exits: vec![exit], ..QueuePlan::default() }
}

/// A plan that rings one agent, then more.
pub fn ringing() -> QueuePlan {
    QueuePlan { ring: Ring { at_once: 2, one_more_every_ms: Millis(5_000), most: 4 }, ..QueuePlan::default() }
}

pub fn plan_with_last_agent() -> QueuePlan {
    let last_agent =
        LastAgent { within_ms: Millis(2_592_000_000), for_ms: Millis(20_000), wait_if_busy: true };
    QueuePlan { last_agent: Some(last_agent), ..QueuePlan::default() }
}

pub fn letters() -> QueuePlan {
    QueuePlan { tier: 1, channel: Channel::Email, ..QueuePlan::default() }
}

/// The outcome a sample is frozen in: everything set, or for a `bare` one nothing that may be absent.
pub fn outcome<F: LogFact>(sample: &Sample<F>) -> Outcome<F> {
    let (variant, fact, _) = sample;
    let bare = *variant == "bare";
    let meta = Meta {
        event_id: id(&format!("evt_{}-1", &F::LOG.as_str()[..1])),
        cell: Cell(if bare { 0 } else { 3 }),
        stream: fact.stream(),
        sequence: 7,
        occurred_at: NOON,
        recorded_at: Timestamp(NOON.0 + 2),
        correlation_id: if bare { None } else { fact.contact().cloned() },
        causation_id: if bare { None } else { Some(id::<EventId>("evt_c-before-6")) },
        traceparent: if bare {
            String::new()
        } else {
            "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01".to_owned()
        },
    };
    let consumed =
        |log, cell, position| InputPosition { log, cell: Cell(cell), position: Position(position) };
    Outcome {
        epoch: Epoch(41),
        consumed: if bare {
            vec![]
        } else {
            vec![consumed(LogName::Directory, 0, 5), consumed(LogName::Contacts, 3, 300)]
        },
        facts: vec![Recorded { meta, fact: fact.clone() }],
    }
}

/// Every sample of every log: its fact's name, itself, and its sentence.
pub fn all() -> Vec<(&'static str, AnyFact, &'static str)> {
    fn of<F: LogFact>(
        samples: Vec<Sample<F>>,
        arm: fn(F) -> AnyFact,
    ) -> Vec<(&'static str, AnyFact, &'static str)> {
        samples.into_iter().map(|(_, fact, sentence)| (fact.name(), arm(fact), sentence)).collect()
    }
    [
        of(directory(), AnyFact::Directory),
        of(contacts(), AnyFact::Contacts),
        of(routing(), AnyFact::Routing),
        of(agents(), AnyFact::Agents),
        of(billing(), AnyFact::Billing),
        of(reports(), AnyFact::Reports),
        of(audit(), AnyFact::Audit),
        of(threads(), AnyFact::Threads),
        of(campaigns(), AnyFact::Campaigns),
        of(quality(), AnyFact::Quality),
        of(workforce(), AnyFact::Workforce),
    ]
    .concat()
}
