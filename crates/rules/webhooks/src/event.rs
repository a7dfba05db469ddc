//! Public events: the small, stable vocabulary in which facts are shown to companies.

use std::collections::BTreeMap;

use trunkline_model::facts::{
    AgentFact, ContactFact, DeliveryStatus, EventType, MessageKind, Meta, Recorded, ThreadFact,
};
use trunkline_model::vocabulary::{CompanyId, EventId, ThreadId, Timestamp};

/// The type of the event that an administrator sends to try an endpoint.
pub const TEST_EVENT: &str = "webhook.test";

/// An event. It holds ids and codes only, so storing it keeps no personal data.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Event {
    /// The `webhook-id` of every attempt: the id of its fact, or one derived from it after a recovery that lost records.
    pub id: EventId,
    /// The name of an [`EventType`], or [`TEST_EVENT`].
    pub type_name: String,
    pub at: Timestamp,
    /// The thread whose events are delivered in order, or the contact if it has none.
    pub subject: String,
    /// The values, by their keys in payloads.
    pub data: BTreeMap<String, String>,
}

/// The facts of a log that has public events.
pub trait EventSource: Sized {
    /// The event that a fact is for a company; `None` for internal facts and for those of other companies.
    fn event(recorded: &Recorded<Self>, company_id: &CompanyId) -> Option<Event>;
}

impl Event {
    pub fn test(id: EventId, at: Timestamp, company_id: &CompanyId) -> Self {
        let (subject, type_name) = (id.to_string(), TEST_EVENT.to_owned());
        Self { id, type_name, at, subject, data: BTreeMap::new() }.with("companyId", company_id)
    }

    /// Its type; `None` for a test event.
    pub fn event_type(&self) -> Option<EventType> {
        EventType::parse(&self.type_name)
    }

    /// One of its values; empty when it has none.
    pub fn value(&self, key: &str) -> &str {
        self.data.get(key).map_or("", String::as_str)
    }

    /// The event without the ids of agents, for an operator that hides them from clients.
    pub fn without_agents(mut self) -> Self {
        self.data.retain(|key, _| key != "agentId" && key != "toAgentId");
        self
    }

    /// The event of a contact that works on a thread.
    pub fn in_thread(self, thread_id: &ThreadId) -> Self {
        Self { subject: thread_id.to_string(), ..self }.with("threadId", thread_id)
    }

    /// Whether it is about a message or a case.
    pub fn of_thread(&self) -> bool {
        use EventType::{CaseChanged, MessageFailed, MessageReceived, MessageSent};
        matches!(self.event_type(), Some(MessageReceived | MessageSent | MessageFailed | CaseChanged))
    }

    /// Whether it is the message that opens its contact, which is named after it.
    pub fn opens_contact(&self) -> bool {
        let name = |key| self.value(key).split_once('_').map(|it| it.1);
        self.event_type() == Some(EventType::MessageReceived) && name("contactId") == name("messageId")
    }

    fn of(meta: &Meta, event_type: EventType, company_id: &CompanyId) -> Self {
        Self {
            id: meta.event_id.clone(),
            type_name: event_type.as_str().to_owned(),
            at: meta.occurred_at,
            subject: meta.stream.clone(),
            data: BTreeMap::new(),
        }
        .with("companyId", company_id)
    }

    fn with(mut self, key: &str, value: impl ToString) -> Self {
        self.data.insert(key.to_owned(), value.to_string());
        self
    }

    fn with_any(self, key: &str, value: Option<impl ToString>) -> Self {
        match value {
            Some(value) => self.with(key, value),
            None => self,
        }
    }
}

/// Sorts events by their time. Those of one contact keep their order whatever their times say, and so do those of one thread.
pub fn sort_by_time(events: Vec<Event>) -> Vec<Event> {
    let mut latest: BTreeMap<String, Timestamp> = BTreeMap::new();
    let keyed = events.into_iter().map(|event| {
        let stream = event.value(if event.of_thread() { "threadId" } else { "contactId" });
        let at = latest.entry(stream.to_owned()).or_insert(event.at);
        *at = event.at.max(*at);
        (*at, event)
    });
    let mut keyed: Vec<(Timestamp, Event)> = keyed.collect();
    keyed.sort_by_key(|(at, _)| *at);
    keyed.into_iter().map(|(_, event)| event).collect()
}

impl EventSource for ContactFact {
    fn event(recorded: &Recorded<Self>, wanted: &CompanyId) -> Option<Event> {
        let contact_id = recorded.fact.contact_id();
        // Imported contacts are history, not news.
        let begin = |event_type, company_id: &CompanyId| {
            (company_id == wanted && !contact_id.imported())
                .then(|| Event::of(&recorded.meta, event_type, company_id).with("contactId", contact_id))
        };
        Some(match &recorded.fact {
            Self::ContactArrived { company_id, .. } => {
                begin(EventType::ContactCreated, company_id.as_ref()?)?
            }
            Self::ContactQueueRequested { company_id, queue_id, .. } => {
                begin(EventType::ContactQueued, company_id)?.with("queueId", queue_id)
            }
            Self::ContactConnected { company_id, queue_id, agent_id, .. } => {
                begin(EventType::ContactConnected, company_id)?
                    .with("queueId", queue_id)
                    .with("agentId", agent_id)
            }
            Self::ContactTransferred { company_id, queue_id, agent_id, to_queue_id, to_agent_id, .. } => {
                begin(EventType::ContactTransferred, company_id)?
                    .with("queueId", queue_id)
                    .with("agentId", agent_id)
                    .with_any("toQueueId", to_queue_id.as_ref())
                    .with_any("toAgentId", to_agent_id.as_ref())
            }
            Self::ContactAbandoned { company_id, queue_id, .. } => {
                begin(EventType::ContactAbandoned, company_id)?.with("queueId", queue_id)
            }
            Self::ContactClosedUnanswered { company_id, queue_id, agent_id, result, replied, .. } => {
                begin(EventType::ContactClosedUnanswered, company_id)?
                    .with("queueId", queue_id)
                    .with("agentId", agent_id)
                    .with("result", result.as_str())
                    .with("replied", replied)
            }
            Self::VoicemailLeft { company_id, queue_id, .. } => {
                begin(EventType::VoicemailReceived, company_id)?.with_any("queueId", queue_id.as_ref())
            }
            Self::ContactEnded { company_id, cause, .. } => {
                begin(EventType::ContactEnded, company_id.as_ref()?)?.with("cause", cause.as_str())
            }
            // A fact is internal until it is given a type here.
            _ => return None,
        })
    }
}

impl EventSource for ThreadFact {
    fn event(recorded: &Recorded<Self>, wanted: &CompanyId) -> Option<Event> {
        if recorded.fact.company_id() != Some(wanted) {
            return None;
        }
        let contact_id = recorded.meta.correlation_id.as_ref();
        let begin =
            |event_type| Event::of(&recorded.meta, event_type, wanted).with_any("contactId", contact_id);
        Some(match &recorded.fact {
            Self::MessageAdded { thread_id, inbox_id, number, message_id, kind, agent_id, .. } => {
                let event_type = match kind {
                    MessageKind::Customer | MessageKind::Bulk => EventType::MessageReceived,
                    MessageKind::Agent | MessageKind::Bot => EventType::MessageSent,
                    // Notes never leave the operator, and robots' mail would start loops in a CRM.
                    _ => return None,
                };
                begin(event_type)
                    .with("threadId", thread_id)
                    .with("inboxId", inbox_id)
                    .with("messageId", message_id)
                    .with("messageNumber", number)
                    .with("kind", kind.as_str())
                    .with_any("agentId", agent_id.as_ref())
            }
            Self::MessageStatusChanged {
                thread_id,
                number,
                status: DeliveryStatus::Failed,
                reason,
                message: Some(message),
                ..
            } => begin(EventType::MessageFailed)
                .with("threadId", thread_id)
                .with("inboxId", &message.inbox_id)
                .with("messageId", &message.message_id)
                .with("messageNumber", number)
                .with("kind", message.kind.as_str())
                .with("reason", reason)
                .with_any("contactId", message.contact_id.as_ref()),
            Self::CaseChanged { thread_id, case_number, status, agent_id, .. } => {
                begin(EventType::CaseChanged)
                    .with("threadId", thread_id)
                    .with("caseNumber", case_number)
                    .with("status", status.as_str())
                    .with_any("agentId", agent_id.as_ref())
            }
            _ => return None,
        })
    }
}

impl EventSource for AgentFact {
    fn event(recorded: &Recorded<Self>, wanted: &CompanyId) -> Option<Event> {
        let Self::ScriptAnswered { agent_id, contact_id, company_id, script_id, completed: true, .. } =
            &recorded.fact
        else {
            return None;
        };
        // The fact's stream is the agent, but the event is delivered in the order of its contact.
        let event = Event {
            subject: contact_id.to_string(),
            ..Event::of(&recorded.meta, EventType::ScriptCompleted, company_id)
        };
        (company_id == wanted).then(|| {
            event.with("contactId", contact_id).with("scriptId", script_id).with("agentId", agent_id)
        })
    }
}

trunkline_model::saved_records! {
    Event { id, type_name, at, subject, data }
}
