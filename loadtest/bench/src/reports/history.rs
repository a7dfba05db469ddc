//! A made-up history: contacts of five companies over sixty days, busier by day than by night.

use trunkline_model::contact::{
    AgentRole, AgentSegment, ContactHistory, QueueEntry, QueueExit, QueueOutcome, QueueSegment,
};
use trunkline_model::facts::FlowOutReason;
use trunkline_model::kernel::Rng;
use trunkline_model::samples::id;
use trunkline_model::vocabulary::{Channel, ContactEndCause, Millis, Party, PhoneNumber, Timestamp};
use trunkline_reporting_rules::{ContactEnd, ContactRecord};

/// Companies, days, queues of a company and agents of a company.
pub const COMPANIES: u64 = 5;
pub const DAYS: u64 = 60;
pub const QUEUES: u64 = 4;
const AGENTS: u64 = 100;
/// 1 October 2026 in UTC.
pub const BEGIN: i64 = 1_790_812_800_000;
const DAY_MS: u64 = 86_400_000;

/// `count` contacts, in time order.
pub fn contacts(count: u64, seed: u64) -> impl Iterator<Item = ContactRecord> {
    let mut rng = Rng(seed);
    (0..count).map(move |n| contact(n, count, &mut rng))
}

fn contact(n: u64, count: u64, rng: &mut Rng) -> ContactRecord {
    // Between 7 and 21 o'clock of its day, in order.
    let (day, within) =
        ((u128::from(n) * u128::from(DAYS) / u128::from(count)) as u64, n % (count / DAYS + 1));
    let at = day * DAY_MS + 7 * 3_600_000 + within * 14 * 3_600_000 / (count / DAYS + 1);
    let arrived_at = Timestamp(BEGIN + at as i64);
    let company = rng.below(COMPANIES);
    let (waited, talked) = (rng.below(20_000) * rng.below(6), 20_000 + rng.below(500_000));
    let entered_at = arrived_at + Millis(2_000);
    let left_at = entered_at + Millis(waited as i64);
    let (agent_id, offer_id) =
        (id(&format!("agt_{company}-{}", rng.below(AGENTS))), id(&format!("ofr_{n:012}")));
    let (outcome, cause) = match rng.below(20) {
        0..17 => (QueueOutcome::Answered(offer_id), ContactEndCause::Completed),
        17 | 18 => (QueueOutcome::Abandoned, ContactEndCause::Abandoned),
        _ => (QueueOutcome::FlowedOut(FlowOutReason::WaitedTooLong), ContactEndCause::Completed),
    };
    let conversations = match &outcome {
        QueueOutcome::Answered(offer_id) => vec![AgentSegment {
            offer_id: offer_id.clone(),
            agent_id,
            visit: 1,
            role: AgentRole::FirstHandler,
            began_at: left_at,
            joined_at: Some(left_at),
            ended_at: Some(left_at + Millis(talked as i64)),
            transferred: false,
        }],
        _ => Vec::new(),
    };
    let ended_at = conversations.first().and_then(|it| it.ended_at).unwrap_or(left_at);
    let company_id = id(&format!("cmp_c{company}"));
    ContactRecord {
        contact_id: id(&format!("ctc_{n:026}")),
        sequence: 9,
        company_id: Some(trunkline_model::vocabulary::CompanyId::clone(&company_id)),
        caller: PhoneNumber::parse(&format!("+4930{:08}", rng.below(100_000_000))).ok(),
        callback_number: None,
        dialled: PhoneNumber::parse("+49305550100").ok(),
        sip_call_id: format!("{n}@example.net"),
        arrived_at,
        channel: Channel::Voice,
        about: None,
        promised: None,
        messages: Default::default(),
        delayed_replies: Vec::new(),
        completion_result: None,
        offers: conversations.iter().map(|it| it.offer_id.clone()).collect(),
        history: ContactHistory {
            queues: vec![QueueSegment {
                visit: 1,
                company_id,
                queue_id: id(&format!("que_{company}-{}", rng.below(QUEUES))),
                entry: QueueEntry::First,
                entered_at,
                exit: Some(QueueExit { at: left_at, outcome }),
            }],
            agents: conversations,
            ..ContactHistory::default()
        },
        voicemail: None,
        end: Some(ContactEnd { at: ended_at, cause, by: Party::Caller, sip_status: None }),
        caller_times: Default::default(),
    }
}
