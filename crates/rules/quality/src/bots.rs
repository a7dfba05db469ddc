//! The calls with a voice bot, and whether they were contained (docs/configure/voice-bots.md).

use std::ops::Range;

use trunkline_model::contact::Origin;
use trunkline_model::facts::{BotOutcome, ContactFact, Recorded};
use trunkline_model::kernel::rows::{Rows, RowsMut, read, write};
use trunkline_model::vocabulary::{CallerDigest, CompanyId, ContactId, FlowId, Millis, Timestamp};

use crate::contacts::{DAY, contact, dated, each_during};

/// A resolved call is contained unless its caller rings again within this time.
const REPEAT_WINDOW: Millis = DAY;

/// A call with at least one bot step. The last one before any agent decides its flow and its result. A bot behind an agent,
/// as in a survey, only adds its time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BotCall {
    pub contact_id: ContactId,
    pub flow_id: Option<FlowId>,
    pub ended_at: Timestamp,
    /// The time of its conversations that did not fail.
    pub bot_ms: Millis,
    /// Why the bot failed. Empty for every other outcome.
    pub failure: String,
    company_id: CompanyId,
    /// `None` until a bot before any agent has ended.
    outcome: Option<BotOutcome>,
    talking: bool,
    caller: Option<CallerDigest>,
    repeated: bool,
    sequence: u64,
}

trunkline_model::saved_records! {
    BotCall { contact_id, flow_id, ended_at, bot_ms, failure, company_id, outcome, talking, caller, repeated, sequence }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BotResult {
    Contained,
    /// Resolved, and the caller may still ring again.
    Pending,
    /// Resolved, but the caller rang again.
    Repeated,
    /// Resolved, but a repeat call could not be recognised.
    Anonymous,
    Unresolved(BotOutcome),
}

impl BotResult {
    pub const ALL: [Self; 10] = [
        Self::Contained,
        Self::Pending,
        Self::Repeated,
        Self::Anonymous,
        Self::Unresolved(BotOutcome::HandedOver),
        Self::Unresolved(BotOutcome::ZeroOut),
        Self::Unresolved(BotOutcome::Silence),
        Self::Unresolved(BotOutcome::TimeLimit),
        Self::Unresolved(BotOutcome::Failed),
        Self::Unresolved(BotOutcome::HungUp),
    ];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Contained => "contained",
            Self::Pending => "pending",
            Self::Repeated => "repeated",
            Self::Anonymous => "anonymous",
            Self::Unresolved(outcome) => outcome.as_str(),
        }
    }
}

impl BotCall {
    /// `None` for a call whose bots all followed an agent.
    pub fn result(&self, now: Timestamp) -> Option<BotResult> {
        Some(match self.outcome? {
            BotOutcome::Resolved if self.caller.is_none() => BotResult::Anonymous,
            BotOutcome::Resolved if self.repeated => BotResult::Repeated,
            BotOutcome::Resolved if self.settled(now) => BotResult::Contained,
            BotOutcome::Resolved => BotResult::Pending,
            outcome => BotResult::Unresolved(outcome),
        })
    }

    fn settled(&self, now: Timestamp) -> bool {
        self.ended_at + REPEAT_WINDOW < now
    }

    fn row(&self) -> String {
        dated(&format!("bot/call/{}", self.company_id), self.ended_at, self.contact_id.as_str())
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct BotFigures {
    /// In the order of [`BotResult::ALL`].
    pub counts: [u64; BotResult::ALL.len()],
    /// The calls whose result can no longer change. Younger ones would lower the rate, because none of them is contained yet.
    pub settled_count: u64,
    pub bot_ms: Millis,
}

impl BotFigures {
    pub fn add(&mut self, call: &BotCall, now: Timestamp) {
        self.bot_ms = self.bot_ms + call.bot_ms;
        let Some(result) = call.result(now) else { return };
        BotResult::ALL
            .iter()
            .zip(&mut self.counts)
            .for_each(|(it, count)| *count += u64::from(*it == result));
        self.settled_count += u64::from(call.settled(now));
    }

    /// The containment rate, rounded half up. `None` without a settled call.
    pub fn contained_basis_points(&self) -> Option<u32> {
        let [contained, ..] = self.counts;
        u32::try_from((contained * 10_000 + self.settled_count / 2).checked_div(self.settled_count)?).ok()
    }
}

/// Calls `each` for a company's calls that ended in a period, oldest first.
pub fn each_call(
    rows: &dyn Rows,
    company_id: &CompanyId,
    period: &Range<Timestamp>,
    each: impl FnMut(BotCall),
) {
    each_during(
        rows,
        &format!("bot/call/{company_id}"),
        period,
        |it: &BotCall| (it.ended_at, it.contact_id.clone()),
        each,
    );
}

/// Whether the contact's caller talks to a bot now.
pub(crate) fn talks_to_bot(rows: &dyn Rows, contact_id: &ContactId) -> bool {
    read::<BotCall>(rows, &live_row(contact_id)).is_some_and(|it| it.talking)
}

fn live_row(contact_id: &ContactId) -> String {
    format!("bot/live/{contact_id}")
}

/// The row with the key of a caller's last resolved call, until the caller rings again.
fn caller_row(company_id: &CompanyId, caller: CallerDigest) -> String {
    format!("bot/caller/{company_id}/{:x}", caller.reveal())
}

pub(crate) fn fold(rows: &mut dyn RowsMut, Recorded { meta, fact }: &Recorded<ContactFact>) {
    let (contact_id, at) = (fact.contact_id(), meta.occurred_at);
    if let ContactFact::BotStarted { company_id, caller_digest: Some(caller), .. }
    | ContactFact::ContactQueueRequested { company_id, caller_digest: Some(caller), .. } = fact
    {
        note_repeat(rows, contact_id, &caller_row(company_id, *caller));
    }
    let live = |rows: &dyn Rows| read::<BotCall>(rows, &live_row(contact_id));
    let new = |rows: &dyn Rows| live(rows).filter(|it| it.sequence < meta.sequence);
    let served = |rows: &dyn Rows| contact(rows, contact_id).is_some_and(|it| it.history.served());
    let call = match fact {
        ContactFact::BotStarted { company_id, flow_id, caller_digest, .. } => {
            let call = live(rows).unwrap_or_else(|| BotCall {
                contact_id: contact_id.clone(),
                flow_id: flow_id.clone(),
                ended_at: at,
                bot_ms: Millis::ZERO,
                failure: String::new(),
                company_id: company_id.clone(),
                outcome: None,
                talking: false,
                caller: *caller_digest,
                repeated: false,
                sequence: 0,
            });
            let flow_id = if served(rows) { call.flow_id.clone() } else { flow_id.clone() };
            (call.sequence < meta.sequence).then_some(BotCall { flow_id, talking: true, ..call })
        }
        ContactFact::BotEnded { outcome, talked_ms, failure, .. } => new(rows).map(|it| {
            let bot_ms = if outcome.counts_time() { it.bot_ms + *talked_ms } else { it.bot_ms };
            let call = BotCall { bot_ms, talking: false, ..it };
            if served(rows) {
                call
            } else {
                BotCall { outcome: Some(*outcome), failure: failure.clone(), ..call }
            }
        }),
        // The flow has sent the caller on, whatever the bot said.
        ContactFact::ContactQueueRequested { .. }
        | ContactFact::OutsideCalled { .. }
        | ContactFact::CallbackPromised { .. }
        | ContactFact::VoicemailBegun { .. } => new(rows)
            .filter(|it| it.outcome == Some(BotOutcome::Resolved))
            .map(|it| BotCall { outcome: Some(BotOutcome::HandedOver), ..it }),
        ContactFact::ContactEnded { .. } => {
            let Some(call) = live(rows).map(|it| BotCall { ended_at: at, ..it }) else { return };
            rows.remove(&live_row(contact_id));
            // A call that is folded a second time keeps its repeat.
            if read::<BotCall>(rows, &call.row()).is_none() {
                write(rows, &call.row(), &call);
                if let Some(caller) = call.caller.filter(|_| call.outcome == Some(BotOutcome::Resolved)) {
                    write(rows, &caller_row(&call.company_id, caller), &call.row());
                }
            }
            return;
        }
        // No other fact changes the result.
        _ => None,
    };
    if let Some(call) = call {
        write(rows, &live_row(contact_id), &BotCall { sequence: meta.sequence, ..call });
    }
}

/// Marks the caller's last resolved call, if this contact is a call from that caller within the window.
fn note_repeat(rows: &mut dyn RowsMut, contact_id: &ContactId, caller_row: &str) {
    let Some(last) = read::<String>(rows, caller_row).and_then(|row| read::<BotCall>(rows, &row)) else {
        return;
    };
    let inbound =
        contact(rows, contact_id).filter(|it| it.history.origin == Origin::Inbound && it.thread_id.is_none());
    let Some(arrived_at) = inbound.map(|it| it.arrived_at).filter(|_| *contact_id != last.contact_id) else {
        return;
    };
    rows.remove(caller_row);
    if !last.settled(arrived_at) {
        write(rows, &last.row(), &BotCall { repeated: true, ..last });
    }
}
