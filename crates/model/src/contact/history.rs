//! Derives the origin and the segments of one contact from its facts.

use super::segment::{AgentRole, AgentSegment, QueueEntry, QueueExit, QueueOutcome, QueueSegment};
use crate::facts::{ContactFact, FlowOutReason};
use crate::vocabulary::{AgentId, CompanyId, ContactEndCause, OfferId, QueueId, Timestamp};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum Origin {
    /// The customer called or wrote.
    #[default]
    Inbound,
    /// The customer is called back, on request from a queue or by appointment.
    Callback,
    ManualOutbound,
    Campaign,
    /// A case fell due, its snooze ended, or an agent asked for it.
    Case,
}

impl Origin {
    /// Every origin. Stored rows hold a position in this list, so new origins go at the end.
    pub const ALL: [Self; 5] =
        [Self::Inbound, Self::Callback, Self::ManualOutbound, Self::Campaign, Self::Case];

    /// The name in the API and in exports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Inbound => "inbound",
            Self::Callback => "callback",
            Self::ManualOutbound => "manual_outbound",
            Self::Campaign => "campaign",
            Self::Case => "case",
        }
    }
}

/// The origin and the segments of one contact so far.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ContactHistory {
    /// How the contact began. An inbound call becomes a callback when its caller asks for one before reaching an agent.
    pub origin: Origin,
    /// The queue visits, in order, with the consultations of queues.
    pub queues: Vec<QueueSegment>,
    /// The agents' parts, in the order in which they began.
    pub agents: Vec<AgentSegment>,
    /// The entry of the next queue visit, when a transfer, a promised callback or a placed call has decided it.
    pub next_entry: Option<QueueEntry>,
    /// The colleague that was requested last is a supervisor that takes the caller over.
    pub takeover_requested: bool,
}

impl ContactHistory {
    /// Applies the contact's next fact. The caller filters out duplicates.
    pub fn apply(&mut self, at: Timestamp, fact: &ContactFact) {
        match fact {
            ContactFact::AttemptBegun { .. } => {
                self.origin = Origin::Campaign;
                self.next_entry = Some(QueueEntry::Outbound);
            }
            ContactFact::CallPlaced { .. } if self.origin != Origin::Campaign => {
                self.origin = Origin::ManualOutbound;
                self.next_entry = Some(QueueEntry::Outbound);
            }
            ContactFact::CaseWorkBegun { .. } => {
                self.origin = Origin::Case;
                self.next_entry = Some(QueueEntry::Requeue);
            }
            ContactFact::CallbackPromised { .. } => {
                if self.origin == Origin::Inbound && self.agents.is_empty() {
                    self.origin = Origin::Callback;
                }
                self.next_entry = Some(QueueEntry::Callback);
            }
            ContactFact::ContactQueueRequested { company_id, queue_id, visit, .. }
                if self.visit(*visit).is_none() =>
            {
                let entry = self.next_entry.take().unwrap_or_else(|| self.implied_entry());
                self.enter_queue(*visit, company_id, queue_id, entry, at);
            }
            ContactFact::ContactConnected { offer_id, agent_id, visit, .. } => {
                let role = match self.handlers().last() {
                    None => AgentRole::FirstHandler,
                    Some(previous) if previous.transferred => AgentRole::BlindTransfer,
                    Some(_) => AgentRole::Requeued,
                };
                self.leave_queue(*visit, at, QueueOutcome::Answered(offer_id.clone()));
                self.begin(offer_id, agent_id, role, at).joined_at.get_or_insert(at);
            }
            ContactFact::ConsultationRequested {
                company_id,
                queue_id,
                visit,
                colleague_id,
                taken_over,
                ..
            } => {
                self.takeover_requested = *taken_over;
                if colleague_id.is_none() || self.is_other_queue(queue_id) {
                    self.enter_queue(*visit, company_id, queue_id, QueueEntry::Consultation, at);
                }
            }
            ContactFact::ConsultationBegan {
                company_id,
                queue_id,
                visit,
                offer_id,
                agent_id,
                rang_ms,
                ..
            } => {
                // A history that an earlier release saved during the request has no visit for it.
                if self.visit(*visit).is_none() && self.is_other_queue(queue_id) {
                    self.enter_queue(*visit, company_id, queue_id, QueueEntry::Consultation, at - *rang_ms);
                }
                self.leave_queue(*visit, at, QueueOutcome::Answered(offer_id.clone()));
                let takeover = std::mem::take(&mut self.takeover_requested);
                let role = if takeover { AgentRole::Takeover } else { AgentRole::Consulted };
                self.begin(offer_id, agent_id, role, at);
            }
            ContactFact::ConsultationEnded { agent_id, visit, .. } => {
                self.takeover_requested = false;
                self.leave_queue(*visit, at, UNANSWERED_CONSULTATION);
                self.end_agents(at, |it| Some(&it.agent_id) == agent_id.as_ref() && it.joined_at.is_none());
            }
            ContactFact::ContactJoined { offer_id: Some(offer_id), agent_id: Some(agent_id), .. } => {
                let segment = self.begin(offer_id, agent_id, AgentRole::Consulted, at);
                segment.joined_at.get_or_insert(at);
                if segment.role == AgentRole::Consulted {
                    segment.role = AgentRole::Conference;
                }
            }
            ContactFact::ContactDisconnected { offer_id, .. } => {
                self.end_agents(at, |segment| segment.offer_id == *offer_id);
            }
            ContactFact::ContactTransferred { agent_id, to_agent_id, .. } => {
                self.transfer(agent_id, to_agent_id.as_ref());
            }
            ContactFact::ContactAbandoned { visit, .. } => {
                self.leave_queue(*visit, at, QueueOutcome::Abandoned)
            }
            ContactFact::ContactFlowedOut { visit, reason, .. } => {
                self.leave_queue(*visit, at, QueueOutcome::FlowedOut(*reason));
            }
            ContactFact::QueueVisitRepaired {
                company_id,
                queue_id,
                visit,
                entered_at,
                left_at,
                reason,
                ..
            } => {
                if let Some(next) = self.queues.first_mut().filter(|it| it.entry == QueueEntry::First) {
                    next.entry = QueueEntry::Overflow;
                }
                self.enter_queue(*visit, company_id, queue_id, QueueEntry::First, *entered_at);
                self.queues.rotate_right(1);
                self.leave_queue(
                    *visit,
                    *left_at,
                    reason.map_or(QueueOutcome::Abandoned, QueueOutcome::FlowedOut),
                );
            }
            ContactFact::ContactEnded { cause, .. } => {
                self.end_agents(at, |_| true);
                for segment in self.queues.iter_mut().filter(|it| it.exit.is_none()) {
                    let outcome = match segment.entry {
                        QueueEntry::Consultation => UNANSWERED_CONSULTATION,
                        _ => outcome_of_end(*cause),
                    };
                    segment.exit = Some(QueueExit { at, outcome });
                }
            }
            // No other fact begins or ends a segment. `reports_recount` checks that over the logs.
            _ => {}
        }
    }

    /// The visits that brought the customer to a queue, in order: all but consultations.
    pub fn customer_visits(&self) -> impl DoubleEndedIterator<Item = &QueueSegment> {
        self.queues.iter().filter(|segment| segment.entry != QueueEntry::Consultation)
    }

    /// The visit of the queue that has the customer, or had the customer last.
    pub fn last_visit(&self) -> Option<&QueueSegment> {
        self.customer_visits().next_back()
    }

    /// The visit with this number.
    pub fn visit(&self, visit: u32) -> Option<&QueueSegment> {
        self.queues.iter().find(|segment| segment.visit == visit)
    }

    /// The visit in which the customer waits. An agent's wait for a colleague is not the customer's.
    pub fn waiting(&self) -> Option<&QueueSegment> {
        self.customer_visits().find(|segment| segment.exit.is_none())
    }

    /// When the present wait began, across overflows; `None` unless the contact waits.
    pub fn waiting_since(&self) -> Option<Timestamp> {
        self.waiting()?;
        self.customer_visits().rfind(|it| it.entry != QueueEntry::Overflow).map(|it| it.entered_at)
    }

    /// The segment of an offer; `None` when its agent was never connected.
    pub fn agent_segment(&self, offer_id: &OfferId) -> Option<&AgentSegment> {
        self.agents.iter().find(|segment| segment.offer_id == *offer_id)
    }

    /// The segments of the agents that were in charge of the contact, in order.
    pub fn handlers(&self) -> impl DoubleEndedIterator<Item = &AgentSegment> {
        self.agents.iter().filter(|segment| segment.role.handles())
    }

    /// Whether an agent was connected to the customer. A served contact counts once, however many agents took part.
    pub fn served(&self) -> bool {
        self.handlers().next().is_some()
    }

    /// The contact's final result, given each segment's wrap-up code (empty for none).
    ///
    /// It is the code of the last handler that chose one, in the order of the conversations and not of the wrap-ups. A
    /// conference member's code counts only when no handler chose one.
    pub fn final_result<'a>(&self, code_of: impl Fn(&AgentSegment) -> Option<&'a str>) -> Option<&'a str> {
        let members = self.agents.iter().rev().filter(|segment| segment.role == AgentRole::Conference);
        self.handlers().rev().chain(members).filter_map(code_of).find(|code| !code.is_empty())
    }

    fn implied_entry(&self) -> QueueEntry {
        let Some(previous) = self.last_visit() else { return QueueEntry::First };
        match (previous.exit.as_ref().map(|exit| &exit.outcome), previous.entry) {
            (Some(QueueOutcome::Answered(_)), _) => QueueEntry::Requeue,
            // Every attempt to reach the customer is a visit of its own.
            (_, entry @ (QueueEntry::Callback | QueueEntry::Outbound)) => entry,
            _ => QueueEntry::Overflow,
        }
    }

    fn is_other_queue(&self, queue_id: &QueueId) -> bool {
        self.last_visit().is_some_and(|segment| segment.queue_id != *queue_id)
    }

    fn enter_queue(
        &mut self,
        visit: u32,
        company_id: &CompanyId,
        queue_id: &QueueId,
        entry: QueueEntry,
        entered_at: Timestamp,
    ) {
        let (company_id, queue_id) = (company_id.clone(), queue_id.clone());
        self.queues.push(QueueSegment { visit, company_id, queue_id, entry, entered_at, exit: None });
    }

    fn leave_queue(&mut self, visit: u32, at: Timestamp, outcome: QueueOutcome) {
        if let Some(segment) = self.queues.iter_mut().find(|it| it.visit == visit && it.exit.is_none()) {
            segment.exit = Some(QueueExit { at, outcome });
        }
    }

    /// The segment of an offer, begun now unless it exists.
    fn begin(
        &mut self,
        offer_id: &OfferId,
        agent_id: &AgentId,
        role: AgentRole,
        at: Timestamp,
    ) -> &mut AgentSegment {
        let known = self.agents.iter().position(|segment| segment.offer_id == *offer_id);
        let index = known.unwrap_or(self.agents.len());
        if known.is_none() {
            let answered = self.queues.iter().find(|segment| segment.answered_by(offer_id));
            let visit = answered.or_else(|| self.last_visit()).map_or(0, |segment| segment.visit);
            self.agents.push(AgentSegment {
                offer_id: offer_id.clone(),
                agent_id: agent_id.clone(),
                visit,
                role,
                began_at: at,
                joined_at: None,
                ended_at: None,
                transferred: false,
            });
        }
        &mut self.agents[index]
    }

    fn end_agents(&mut self, at: Timestamp, leaves: impl Fn(&AgentSegment) -> bool) {
        for segment in self.agents.iter_mut().filter(|it| it.ended_at.is_none() && leaves(it)) {
            segment.ended_at = Some(at);
        }
    }

    /// Media writes the same fact for a blind transfer, a warm transfer and a takeover. Only in the last two is the
    /// target on the line already.
    fn transfer(&mut self, from: &AgentId, to: Option<&AgentId>) {
        let on_line = |it: &&mut AgentSegment| Some(&it.agent_id) == to && it.ended_at.is_none();
        match self.agents.iter_mut().find(on_line) {
            Some(target) if target.role == AgentRole::Takeover => return,
            Some(target) => {
                target.role = AgentRole::WarmTransfer;
                let mut consultations =
                    self.queues.iter_mut().filter(|it| it.entry == QueueEntry::Consultation);
                if let Some(segment) = consultations.find(|it| it.answered_by(&target.offer_id)) {
                    segment.entry = QueueEntry::Transfer;
                }
            }
            None => self.next_entry = Some(QueueEntry::Transfer),
        }
        if let Some(segment) = self.agents.iter_mut().rfind(|it| it.agent_id == *from && it.role.handles()) {
            segment.transferred = true;
        }
    }
}

/// The agent withdraws a consultation that no colleague answers. The customer has not abandoned that queue.
const UNANSWERED_CONSULTATION: QueueOutcome = QueueOutcome::FlowedOut(FlowOutReason::CalledOff);

/// How a contact that ends while it waits has left its queue.
fn outcome_of_end(cause: ContactEndCause) -> QueueOutcome {
    match cause {
        ContactEndCause::Abandoned => QueueOutcome::Abandoned,
        ContactEndCause::Drained => QueueOutcome::FlowedOut(FlowOutReason::Drained),
        _ => QueueOutcome::FlowedOut(FlowOutReason::MediaLost),
    }
}

crate::saved_records! {
    ContactHistory { origin, queues, agents, next_entry, takeover_requested }
}

crate::saved_choices! {
    Origin { Inbound, Callback, ManualOutbound, Campaign, Case }
}
