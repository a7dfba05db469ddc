//! The contacts log's half of a piece of work: when an agent was on the line.

use std::collections::BTreeMap;

use crate::engagement::Engagement;
use crate::work::{Conversation, Mark, Subject};
use trunkline_model::facts::{ContactFact, Meta, Recorded};
use trunkline_model::vocabulary::{AgentId, Cell, Channel, CompanyId, Millis, OfferId, QueueId, Timestamp};

/// What the fold holds of one contact: while the contact is live, and while any of its work is not finished.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ContactState {
    /// The sequence of the last fact; a fact with no higher one is a duplicate. Zero before the first.
    sequence: u64,
    pub(crate) ended: bool,
    /// When the last fact was recorded.
    pub(crate) heard_at: Timestamp,
    channel: Channel,
    /// Whether the customer is being called.
    pub(crate) dialling: bool,
    pub(crate) lines: BTreeMap<OfferId, AgentLine>,
    /// The engagements that have ended and wait for this log.
    pub(crate) engagements: BTreeMap<OfferId, Engagement>,
}

/// One agent's time on the line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct AgentLine {
    pub subject: Subject,
    pub cell: Cell,
    pub conversation: Conversation,
    /// Whether the agent waited for the customer's answer before.
    pub dialled: bool,
    /// Each with its end once it is over.
    pub interruptions: Vec<(Timestamp, Option<Timestamp>)>,
    /// When the end was recorded.
    pub closed_at: Option<Timestamp>,
    pub traceparent: String,
    /// Whether the fold has yielded [`Finished::Conversation`](crate::Finished::Conversation).
    pub yielded: bool,
}

impl ContactState {
    /// Whether the contacts log has begun the contact and not ended it.
    pub(crate) fn live(&self) -> bool {
        self.sequence > 0 && !self.ended
    }

    /// Applies a fact. Returns the subject of a conversation that it ends although none has begun.
    pub(crate) fn apply(&mut self, event: &Recorded<ContactFact>) -> Option<Subject> {
        let Recorded { meta, fact } = event;
        if meta.sequence <= self.sequence {
            return None;
        }
        (self.sequence, self.heard_at) = (meta.sequence, meta.recorded_at);
        let channel = self.channel;
        let subject =
            |offer_id: &OfferId, agent_id: &AgentId, company_id: &CompanyId, queue_id: &QueueId| Subject {
                agent_id: agent_id.clone(),
                offer_id: offer_id.clone(),
                contact_id: Some(fact.contact_id().clone()),
                company_id: company_id.clone(),
                queue_id: queue_id.clone(),
                channel,
            };
        match fact {
            ContactFact::ContactDescribed { about, .. } => self.channel = about.channel,
            ContactFact::CallPlaced { .. }
            | ContactFact::CallbackBegun { .. }
            | ContactFact::AttemptBegun { .. } => {
                self.dialling = true;
            }
            ContactFact::ConsultationBegan { offer_id, agent_id, company_id, queue_id, .. } => {
                self.begin(subject(offer_id, agent_id, company_id, queue_id), meta);
            }
            ContactFact::ContactConnected { offer_id, agent_id, company_id, queue_id, .. }
            | ContactFact::ContactJoined {
                offer_id: Some(offer_id),
                agent_id: Some(agent_id),
                company_id,
                queue_id,
                ..
            } => {
                let line = self.begin(subject(offer_id, agent_id, company_id, queue_id), meta);
                line.conversation.joined.get_or_insert_with(|| Mark::of(meta));
            }
            ContactFact::ConversationInterrupted { offer_id, since, .. } => {
                for line in self.open_lines(offer_id.as_ref()) {
                    if line.interruptions.last().is_none_or(|(_, to)| to.is_some()) {
                        line.interruptions.push((*since, None));
                    }
                }
            }
            ContactFact::ConversationResumed { offer_id, .. } => {
                for (_, to) in self.open_lines(offer_id.as_ref()).filter_map(|it| it.interruptions.last_mut())
                {
                    to.get_or_insert(meta.occurred_at);
                }
            }
            ContactFact::ContactDisconnected { offer_id, agent_id, company_id, queue_id, .. } => {
                if !self.lines.contains_key(offer_id) {
                    return Some(subject(offer_id, agent_id, company_id, queue_id));
                }
                self.open_lines(Some(offer_id)).for_each(|it| it.close(meta));
            }
            ContactFact::ConsultationEnded { agent_id: Some(agent_id), .. } => {
                let consulted = |it: &&mut AgentLine| {
                    it.subject.agent_id == *agent_id && it.conversation.joined.is_none()
                };
                self.open_lines(None).filter(consulted).for_each(|it| it.close(meta));
            }
            ContactFact::ContactEnded { .. } => {
                self.open_lines(None).for_each(|it| it.close(meta));
                self.ended = true;
            }
            // No other fact puts an agent on the line or takes one off. Holds come from the agents log.
            _ => {}
        }
        None
    }

    fn begin(&mut self, subject: Subject, meta: &Meta) -> &mut AgentLine {
        let dialled = std::mem::take(&mut self.dialling);
        self.lines.entry(subject.offer_id.clone()).or_insert_with(|| AgentLine {
            subject,
            cell: meta.cell,
            conversation: Conversation {
                began: Mark::of(meta),
                joined: None,
                ended: None,
                clock_offset: Millis::ZERO,
            },
            dialled,
            interruptions: Vec::new(),
            closed_at: None,
            traceparent: String::new(),
            yielded: false,
        })
    }

    /// The open line of an offer, or all open lines.
    fn open_lines<'a>(
        &'a mut self,
        offer_id: Option<&'a OfferId>,
    ) -> impl Iterator<Item = &'a mut AgentLine> {
        let chosen =
            move |it: &&mut AgentLine| offer_id.is_none_or(|offer_id| it.subject.offer_id == *offer_id);
        self.lines.values_mut().filter(|it| it.closed_at.is_none()).filter(chosen)
    }
}

impl AgentLine {
    fn close(&mut self, meta: &Meta) {
        self.conversation.ended = Some(Mark::of(meta));
        self.closed_at = Some(meta.recorded_at);
        self.traceparent.clone_from(&meta.traceparent);
    }
}

trunkline_model::saved_records! {
    ContactState { sequence, ended, heard_at, channel, dialling, lines, engagements }
    AgentLine { subject, cell, conversation, dialled, interruptions, closed_at, traceparent, yielded }
}
