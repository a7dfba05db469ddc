//! Webhooks: the endpoints to which a company's events are sent, and the types of those events.

use crate::vocabulary::{AgentId, WebhookId};

/// An endpoint for a company's events. Its secret is a file, never part of the definition.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Webhook {
    pub webhook_id: WebhookId,
    /// Its name; may be empty.
    pub name: String,
    /// Where events are posted; for Bitrix24, the portal's REST address without the code.
    pub url: String,
    /// The names of the [`EventType`]s that are sent; all when empty. Texts, so that new types need no new schema version.
    pub events: Vec<String>,
    /// Whether numbers, addresses and texts are added at delivery.
    pub personal_data: bool,
    /// When present, calls are reported to a Bitrix24 portal instead of being posted as events.
    pub bitrix24: Option<Bitrix24>,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Bitrix24 {
    /// The portal's user for missed calls, and for agents that are not in `users`.
    pub default_user_number: u32,
    pub users: Vec<Bitrix24User>,
    /// Whether the portal creates a lead for an unknown number.
    pub creates_leads: bool,
}

/// An agent's user in a Bitrix24 portal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Bitrix24User {
    pub agent_id: AgentId,
    /// The user's id in the portal.
    pub user_number: u32,
}

impl Webhook {
    /// An endpoint for all events, without personal data.
    pub fn new(webhook_id: WebhookId, url: &str) -> Self {
        Self {
            webhook_id,
            name: String::new(),
            url: url.to_owned(),
            events: Vec::new(),
            personal_data: false,
            bitrix24: None,
        }
    }

    pub fn wants(&self, event_type: EventType) -> bool {
        match self.bitrix24 {
            Some(_) => matches!(
                event_type,
                EventType::ContactConnected | EventType::ContactTransferred | EventType::ContactEnded
            ),
            None => self.events.is_empty() || self.events.iter().any(|it| it == event_type.as_str()),
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum EventType {
    /// A call arrived, or a digital contact was opened.
    ContactCreated,
    ContactQueued,
    ContactConnected,
    ContactTransferred,
    /// The customer left while waiting.
    ContactAbandoned,
    ContactEnded,
    VoicemailReceived,
    MessageReceived,
    /// An agent or a bot replied.
    MessageSent,
    CaseChanged,
    /// An agent reached the end of a script with forms.
    ScriptCompleted,
    /// An agent completed a digital contact without a reply.
    ContactClosedUnanswered,
    /// A reply, a receipt or a notice cannot be delivered.
    MessageFailed,
}

impl EventType {
    pub const ALL: &[Self] = &[
        Self::ContactCreated,
        Self::ContactQueued,
        Self::ContactConnected,
        Self::ContactTransferred,
        Self::ContactAbandoned,
        Self::ContactEnded,
        Self::VoicemailReceived,
        Self::MessageReceived,
        Self::MessageSent,
        Self::CaseChanged,
        Self::ScriptCompleted,
        Self::ContactClosedUnanswered,
        Self::MessageFailed,
    ];

    /// The name in payloads and documents.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::ContactCreated => "contact.created",
            Self::ContactQueued => "contact.queued",
            Self::ContactConnected => "contact.connected",
            Self::ContactTransferred => "contact.transferred",
            Self::ContactAbandoned => "contact.abandoned",
            Self::ContactEnded => "contact.ended",
            Self::VoicemailReceived => "voicemail.received",
            Self::MessageReceived => "message.received",
            Self::MessageSent => "message.sent",
            Self::CaseChanged => "case.changed",
            Self::ScriptCompleted => "script.completed",
            Self::ContactClosedUnanswered => "contact.closed_unanswered",
            Self::MessageFailed => "message.failed",
        }
    }

    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|it| it.as_str() == name)
    }
}
