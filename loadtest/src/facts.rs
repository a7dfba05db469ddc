//! The content of the logs for each contact, session and engagement, gathered by independent plain code. The checks
//! compare it with sipp's logs, and use it where times must be exact to the millisecond.

use std::collections::BTreeMap;
use std::path::Path;

use trunkline_model::facts::{AgentFact, ContactFact, Recorded};
use trunkline_model::vocabulary::{Cell, Millis, Party};
use trunkline_proto::convert::WireFact;
use trunkline_rig::Failure;
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::settings::log_settings;
use trunkline_runtime_log::{ReadFrom, SharedLog};

/// One contact, folded from its facts.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Contact {
    pub contact_id: String,
    /// The company it called; empty for an unknown number.
    pub company_id: String,
    /// Call-ID of the caller's leg.
    pub sip_call_id: String,
    /// Unix time of arrival, in ms.
    pub arrived_at: i64,
    pub visit_count: usize,
    /// The agent that served it last.
    pub agent_id: String,
    /// Unix time at which caller and agent first heard each other, in ms; 0 when never.
    pub connected_at: i64,
    /// Talk time as stated in the facts, in ms.
    pub talked_ms: i64,
    /// Talk time between the facts' own times, in ms.
    pub talk_between_facts_ms: i64,
    pub conversations: Vec<Conversation>,
    /// The interruptions of its conversations, as Unix times in ms. One without an end goes on.
    pub interruptions: Vec<(i64, Option<i64>)>,
    /// Whether a party was called anew during an interruption, as when the agent's home node was lost.
    pub reconnected: bool,
    /// How long the caller heard prompts, in ms.
    pub heard_ms: i64,
    pub declined_count: usize,
    pub unanswered_count: usize,
    pub withdrawn_count: usize,
    pub failed_count: usize,
    /// How often it ended; must be once.
    pub ended_count: usize,
    pub cause: String,
    pub ended_by: String,
    /// The final SIP status, when it was never answered.
    pub sip_status: u16,
    /// RTP packets of the caller's leg, received and sent.
    pub rtp: (u64, u64),
}

/// The time that a caller spent with one agent.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Conversation {
    pub agent_id: String,
    /// Unix times, in ms. `to` is `from` until it has ended.
    pub from: i64,
    pub to: i64,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Session {
    pub agent_id: String,
    /// Unix time of sign-in, in ms.
    pub from: i64,
    /// Unix time of sign-out, in ms; `None` while the session is open.
    pub to: Option<i64>,
}

/// An agent's work on one contact, from the accepted reservation on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Engagement {
    pub agent_id: String,
    pub company_id: String,
    /// Unix time of the acceptance, in ms.
    pub accepted_at: i64,
    /// Talk by the agents log: acceptance to release, in ms.
    pub talk_ms: i64,
    /// After-contact work, in ms.
    pub wrap_up_ms: i64,
}

/// The history that a run left in the logs.
#[derive(Debug, Clone, Default)]
pub struct History {
    /// By SIP Call-ID of the caller's leg.
    pub contacts: BTreeMap<String, Contact>,
    /// All sessions, by time.
    pub sessions: Vec<Session>,
    /// All engagements that were accepted, by offer.
    pub engagements: BTreeMap<String, Engagement>,
}

impl History {
    /// Reads the logs of a data directory up to where they end now; a cluster may be writing them.
    pub async fn read(data: &Path) -> Result<Self, Failure> {
        let log = open_to_read(data).await?;
        let mut by_contact = BTreeMap::<String, Contact>::new();
        each_fact::<ContactFact>(&log, |fact| {
            by_contact.entry(fact.fact.contact_id().to_string()).or_default().take(&fact);
        })
        .await?;
        let mut history = Self::default();
        let mut marks = Marks::default();
        each_fact::<AgentFact>(&log, |fact| history.take(&fact, &mut marks)).await?;
        history.contacts = by_contact.into_values().map(|it| (it.sip_call_id.clone(), it)).collect();
        Ok(history)
    }

    fn take(&mut self, fact: &Recorded<AgentFact>, marks: &mut Marks) {
        let at = fact.meta.occurred_at.0;
        match &fact.fact {
            AgentFact::AgentSignedIn { agent_id, .. } => {
                self.sessions.push(Session { agent_id: agent_id.to_string(), from: at, to: None });
            }
            AgentFact::AgentSignedOut { agent_id, .. } => {
                let agent_id = agent_id.to_string();
                let open =
                    self.sessions.iter_mut().rev().find(|it| it.agent_id == agent_id && it.to.is_none());
                if let Some(session) = open {
                    session.to = Some(at);
                }
            }
            AgentFact::AgentReserved { offer_id, company_id, .. } => {
                marks.company.insert(offer_id.to_string(), company_id.to_string());
            }
            AgentFact::ReservationAccepted { agent_id, offer_id, .. } => {
                let offer_id = offer_id.to_string();
                let company_id = marks.company.get(&offer_id).cloned().unwrap_or_default();
                marks.accepted.insert(offer_id.clone(), at);
                let engagement = Engagement {
                    agent_id: agent_id.to_string(),
                    company_id,
                    accepted_at: at,
                    talk_ms: 0,
                    wrap_up_ms: 0,
                };
                self.engagements.insert(offer_id, engagement);
            }
            AgentFact::ReservationReleased { offer_id, .. } => {
                let offer_id = offer_id.to_string();
                if let (Some(from), Some(it)) =
                    (marks.accepted.get(&offer_id), self.engagements.get_mut(&offer_id))
                {
                    it.talk_ms = at - from;
                }
            }
            AgentFact::WrapUpStarted { offer_id, .. } => {
                marks.wrap_up.insert(offer_id.to_string(), at);
            }
            AgentFact::WrapUpEnded { offer_id, .. } => {
                let offer_id = offer_id.to_string();
                if let (Some(from), Some(it)) =
                    (marks.wrap_up.get(&offer_id), self.engagements.get_mut(&offer_id))
                {
                    it.wrap_up_ms = at - from;
                }
            }
            _ => {}
        }
    }
}

/// When parts of engagements began.
#[derive(Default)]
struct Marks {
    company: BTreeMap<String, String>,
    accepted: BTreeMap<String, i64>,
    wrap_up: BTreeMap<String, i64>,
}

impl Contact {
    /// The part of its talk time in which the parties did not hear each other, in ms.
    pub fn outage_ms(&self) -> i64 {
        self.interruptions.iter().filter_map(|(from, to)| Some((*to)? - from)).sum()
    }

    fn end_interruption(&mut self, at: i64) {
        if let Some((_, to)) = self.interruptions.last_mut() {
            to.get_or_insert(at);
        }
    }

    fn take(&mut self, recorded: &Recorded<ContactFact>) {
        let at = recorded.meta.occurred_at.0;
        let interrupted = self.interruptions.last().is_some_and(|(_, to)| to.is_none());
        // The caller is held while the agent's phone rings again, and may hang up before it answers.
        self.reconnected |= interrupted
            && matches!(
                recorded.fact,
                ContactFact::LegAnswered { .. } | ContactFact::LegHeld { by: Party::Agent, .. }
            );
        match &recorded.fact {
            ContactFact::ContactArrived { contact_id, company_id, sip_call_id, .. } => {
                self.contact_id = contact_id.to_string();
                self.company_id = company_id.as_ref().map(ToString::to_string).unwrap_or_default();
                self.sip_call_id.clone_from(sip_call_id);
                self.arrived_at = at;
            }
            ContactFact::PromptFinished { played_ms: Millis(played_ms), .. } => self.heard_ms += played_ms,
            ContactFact::ContactQueueRequested { .. } => self.visit_count += 1,
            ContactFact::OfferDeclined { .. } => self.declined_count += 1,
            ContactFact::OfferUnanswered { .. } => self.unanswered_count += 1,
            ContactFact::OfferWithdrawn { .. } => self.withdrawn_count += 1,
            ContactFact::OfferFailed { .. } => self.failed_count += 1,
            ContactFact::ContactConnected { agent_id, .. } => {
                self.agent_id = agent_id.to_string();
                self.connected_at = at;
                self.conversations.push(Conversation { agent_id: agent_id.to_string(), from: at, to: at });
            }
            ContactFact::ContactDisconnected { talked_ms: Millis(talked_ms), .. } => {
                self.talked_ms += talked_ms;
                self.talk_between_facts_ms += at - self.connected_at;
                if let Some(last) = self.conversations.last_mut() {
                    last.to = at;
                }
                self.end_interruption(at);
            }
            ContactFact::ConversationInterrupted { since, .. }
                if self.interruptions.last().is_none_or(|(_, to)| to.is_some()) =>
            {
                let resumed_at = self.interruptions.last().and_then(|(_, to)| *to).unwrap_or_default();
                self.interruptions.push((since.0.max(resumed_at), None));
            }
            ContactFact::ConversationResumed { .. } => self.end_interruption(at),
            ContactFact::ContactEnded {
                cause, by, sip_status, rtp_received_count, rtp_sent_count, ..
            } => {
                self.ended_count += 1;
                cause.as_str().clone_into(&mut self.cause);
                self.ended_by = match by {
                    Party::Caller => "caller",
                    Party::Agent => "agent",
                    Party::System => "system",
                    Party::Outside => "outside",
                }
                .to_owned();
                self.sip_status = sip_status.unwrap_or(0);
                self.rtp = (*rtp_received_count, *rtp_sent_count);
            }
            _ => {}
        }
    }
}

/// The logs of a data directory, for reading; a cluster may be writing them.
///
/// # Errors
/// When there are none.
pub async fn open_to_read(data: &Path) -> Result<SharedLog, Failure> {
    let settings = log_settings(data, None, &[]).map_err(Failure::new)?;
    settings.open_to_read(data).await.map_err(Failure::new)
}

/// Visits every fact of one log up to its current end, cell by cell, in order.
pub async fn each_fact<F: WireFact>(
    log: &SharedLog,
    mut take: impl FnMut(Recorded<F>),
) -> Result<(), Failure> {
    for cell in (0..log.cell_count()).map(Cell) {
        let mut reader = FactReader::<F>::open(log, cell, ReadFrom::Start).await.map_err(Failure::new)?;
        let whole = reader.fold_to_end(|delivered| delivered.outcome.facts.into_iter().for_each(&mut take));
        whole.await.map_err(Failure::new)?;
    }
    Ok(())
}
