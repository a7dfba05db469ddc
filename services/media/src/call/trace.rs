//! The trace spans of a contact, and which span decided which fact.

use std::collections::BTreeMap;

use trunkline_media_rules::Offer;
use trunkline_model::facts::ContactFact;
use trunkline_model::vocabulary::{AgentId, ContactId, OfferId, Party};
use trunkline_runtime::telemetry::names::{attribute, span};
use trunkline_runtime::telemetry::{Span, Telemetry};

/// The spans of one contact. Each ends when the next one begins, the last with the contact.
pub(crate) struct Trace {
    telemetry: Telemetry,
    contact: Span,
    current: Option<Span>,
    current_parent: String,
    /// The calls to agents' phones.
    alerts: BTreeMap<OfferId, Alert>,
    name: &'static str,
}

struct Alert {
    agent_id: AgentId,
    span: Span,
    /// The request to agent-state to accept the agent's answer.
    accept: Option<Span>,
}

impl Trace {
    /// Begins a contact's trace with its INVITE. With `parent`, the trace goes on under that span.
    pub fn begin(telemetry: &Telemetry, contact_id: &ContactId, parent: &str) -> Self {
        let contact = telemetry.span(span::CONTACT, parent);
        contact.set(attribute::CONTACT_ID, contact_id.as_str());
        let invite = telemetry.span(span::INVITE, &contact.traceparent());
        Self {
            telemetry: telemetry.clone(),
            current_parent: invite.traceparent(),
            contact,
            current: Some(invite),
            alerts: BTreeMap::new(),
            name: span::INVITE,
        }
    }

    /// Adds an attribute to the whole contact. Never a telephone number or a person's name.
    pub fn note(&self, key: &'static str, value: &str) {
        self.contact.set(key, value);
    }

    /// Routing offered the contact to an agent. `traceparent` is routing's span.
    pub fn offered(&mut self, offer: &Offer, traceparent: &str) {
        let parent = if traceparent.is_empty() { &self.current_parent } else { traceparent };
        let span = self.telemetry.span(span::ALERT, parent);
        span.set(attribute::OFFER_ID, offer.offer_id.as_str());
        let alert = Alert { agent_id: offer.agent_id.clone(), span, accept: None };
        self.alerts.insert(offer.offer_id.clone(), alert);
    }

    /// Media asks agent-state to accept the agent's answer. Returns the trace context for that request.
    pub fn accepting(&mut self, offer_id: &OfferId) -> String {
        let Some(alert) = self.alerts.get_mut(offer_id) else { return self.current_parent.clone() };
        let accept = self.telemetry.client_span(span::ACCEPT, &alert.span.traceparent());
        let traceparent = accept.traceparent();
        alert.accept = Some(accept);
        traceparent
    }

    /// The trace context of the current span.
    pub fn traceparent(&self) -> String {
        self.current_parent.clone()
    }

    /// The trace context of the span that decided a fact. Facts also begin and end spans.
    pub fn of(&mut self, fact: &ContactFact) -> String {
        match fact {
            ContactFact::ContactArrived { company_id, node_id, .. } => {
                self.contact.set(attribute::NODE_ID, node_id.as_str());
                if let Some(company_id) = company_id {
                    self.contact.set(attribute::COMPANY_ID, company_id.as_str());
                }
            }
            ContactFact::ContactDescribed { .. }
            | ContactFact::BusinessHoursChecked { .. }
            | ContactFact::PromptStarted { .. }
            | ContactFact::PromptFinished { .. }
            | ContactFact::LegAnswered { party: Party::Caller | Party::System | Party::Outside, .. }
            | ContactFact::ContactQueueRequested { .. } => self.flow(),
            ContactFact::LegAnswered { party: Party::Agent, agent_id, .. } => {
                let alert = self.alerts.values().find(|alert| Some(&alert.agent_id) == agent_id.as_ref());
                return self.context_of(alert);
            }
            ContactFact::OfferAlerting { offer_id, .. } => return self.context_of(self.alerts.get(offer_id)),
            ContactFact::OfferDeclined { offer_id, .. }
            | ContactFact::OfferUnanswered { offer_id, .. }
            | ContactFact::OfferFailed { offer_id, .. }
            | ContactFact::OfferWithdrawn { offer_id, .. } => {
                let alert = self.alerts.remove(offer_id);
                return self.context_of(alert.as_ref());
            }
            ContactFact::ContactConnected { offer_id, .. } => {
                let alert = self.alerts.remove(offer_id);
                let accept = alert.and_then(|alert| alert.accept).map(|accept| accept.traceparent());
                let parent = accept.unwrap_or_else(|| self.current_parent.clone());
                self.go_on(span::BRIDGE, &parent);
                if let Some(bridge) = &self.current {
                    bridge.set(attribute::OFFER_ID, offer_id.as_str());
                }
            }
            ContactFact::ContactDisconnected { .. }
            | ContactFact::ContactAbandoned { .. }
            | ContactFact::ContactFlowedOut { .. } => self.hang_up(),
            ContactFact::ContactEnded { cause, .. } => {
                self.hang_up();
                self.contact.set(attribute::CAUSE, cause.as_str());
            }
            // Any other fact belongs to the span that is going on.
            _ => {}
        }
        self.current_parent.clone()
    }

    fn context_of(&self, alert: Option<&Alert>) -> String {
        alert.map_or_else(|| self.current_parent.clone(), |alert| alert.span.traceparent())
    }

    fn flow(&mut self) {
        if self.name == span::INVITE {
            let parent = self.current_parent.clone();
            self.go_on(span::FLOW, &parent);
        }
    }

    fn hang_up(&mut self) {
        if self.name != span::HANG_UP {
            let parent = self.current_parent.clone();
            self.go_on(span::HANG_UP, &parent);
        }
    }

    fn go_on(&mut self, name: &'static str, parent: &str) {
        let next = self.telemetry.span(name, parent);
        self.current_parent = next.traceparent();
        self.name = name;
        self.current = Some(next);
    }
}
