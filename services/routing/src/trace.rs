//! Spans of queue visits, reservation turns and offers. Each is open until the visit, turn or offer is over.

use std::collections::BTreeMap;

use trunkline_model::facts::{DequeueReason, OfferEnd, Recorded, RoutingFact};
use trunkline_model::kernel::Projection;
use trunkline_model::saved_records;
use trunkline_model::vocabulary::{ContactId, OfferId, Timestamp};
use trunkline_routing_rules::ReservationRequest;
use trunkline_runtime::telemetry::names::{self, attribute, span};
use trunkline_runtime::telemetry::{Span, Telemetry};

/// The trace contexts of live visits and offers, folded from routing's log.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Contexts {
    /// Of each visit, with the time that the contact's wait counts from.
    visits: BTreeMap<ContactId, (String, Timestamp)>,
    offers: BTreeMap<OfferId, String>,
}
saved_records!(Contexts { visits, offers });

impl Projection for Contexts {
    type Event = Recorded<RoutingFact>;

    fn fold(&mut self, recorded: &Recorded<RoutingFact>) {
        let context = || recorded.meta.traceparent.clone();
        match &recorded.fact {
            RoutingFact::ContactQueued { contact_id, enqueued_at, .. } => {
                self.visits.insert(contact_id.clone(), (context(), *enqueued_at));
            }
            RoutingFact::OfferMade { offer_id, .. } => {
                self.offers.insert(offer_id.clone(), context());
            }
            RoutingFact::OfferAccepted { offer_id, .. } | RoutingFact::OfferEnded { offer_id, .. } => {
                self.offers.remove(offer_id);
            }
            RoutingFact::ContactDequeued { contact_id, .. } => {
                self.visits.remove(contact_id);
            }
            RoutingFact::ContactTurnedAway { contact_id, .. } => {
                self.visits.insert(contact_id.clone(), (context(), recorded.meta.occurred_at));
            }
            // Any other fact begins and ends no span.
            _ => {}
        }
    }
}

/// The live trace contexts, and the spans that this owner began. An earlier owner's spans are lost with it, but their contexts
/// are in its facts, so the traces continue.
pub(crate) struct Traces {
    telemetry: Telemetry,
    contexts: Contexts,
    turns: BTreeMap<OfferId, String>,
    /// They end when they are dropped.
    visit_spans: BTreeMap<ContactId, Span>,
    offer_spans: BTreeMap<OfferId, Span>,
}

impl Traces {
    /// Continues the traces that an earlier owner began.
    pub(crate) fn going_on(telemetry: &Telemetry, contexts: Contexts) -> Self {
        Self {
            telemetry: telemetry.clone(),
            contexts,
            turns: BTreeMap::new(),
            visit_spans: BTreeMap::new(),
            offer_spans: BTreeMap::new(),
        }
    }

    /// Begins or ends the span for a fact, writes its context into the fact, and counts the fact.
    pub(crate) fn mark(&mut self, recorded: &mut Recorded<RoutingFact>) {
        let (at, given) = (recorded.meta.occurred_at, &mut recorded.meta.traceparent);
        match &recorded.fact {
            RoutingFact::ContactQueued { contact_id, queue_id, company_id, enqueued_at, .. } => {
                let span = self.telemetry.span(span::QUEUE, given);
                span.set(attribute::CONTACT_ID, contact_id.as_str());
                span.set(attribute::QUEUE_ID, queue_id.as_str());
                span.set(attribute::COMPANY_ID, company_id.as_str());
                *given = span.traceparent();
                self.contexts.visits.insert(contact_id.clone(), (span.traceparent(), *enqueued_at));
                self.visit_spans.insert(contact_id.clone(), span);
            }
            RoutingFact::ReservationRefused { contact_id, offer_id, .. } => {
                self.turns.remove(offer_id);
                *given = self.visit(contact_id, given);
            }
            RoutingFact::OfferMade { contact_id, offer_id, agent_id, .. } => {
                let parent = self.turns.remove(offer_id).unwrap_or_else(|| self.visit(contact_id, given));
                let span = self.telemetry.span(span::OFFER, &parent);
                span.set(attribute::OFFER_ID, offer_id.as_str());
                span.set(attribute::AGENT_ID, agent_id.as_str());
                span.set(attribute::CONTACT_ID, contact_id.as_str());
                *given = span.traceparent();
                self.contexts.offers.insert(offer_id.clone(), span.traceparent());
                self.offer_spans.insert(offer_id.clone(), span);
                self.telemetry.counter(names::OFFERS_MADE, &[]).inc();
            }
            RoutingFact::OfferAccepted { offer_id, .. } => *given = self.close(offer_id, "accepted", given),
            RoutingFact::OfferEnded { offer_id, end, .. } => {
                *given = self.close(offer_id, word(*end), given);
            }
            RoutingFact::ContactDequeued { contact_id, reason, .. } => {
                self.visit_spans.remove(contact_id);
                if let Some((context, enqueued_at)) = self.contexts.visits.remove(contact_id) {
                    if *reason == DequeueReason::Answered {
                        let waited = at.since(enqueued_at);
                        self.telemetry.histogram(names::ROUTING_WAIT, &[]).observe_ms(waited);
                    }
                    *given = context;
                }
            }
            RoutingFact::ContactTurnedAway { contact_id, .. } => {
                *given = self.visit(contact_id, given);
                self.visit_spans.remove(contact_id);
                self.contexts.visits.insert(contact_id.clone(), (given.clone(), at));
                self.telemetry.counter(names::CONTACTS_TURNED_AWAY, &[]).inc();
            }
            // Any other fact about a contact belongs to its visit.
            other => {
                if let Some(contact_id) = other.contact_id() {
                    *given = self.visit(contact_id, given);
                }
            }
        }
    }

    /// Spans for the reservation requests of one turn, each under its contact's visit; to be ended when agent-state has answered.
    pub(crate) fn reserve(&mut self, wishes: &[ReservationRequest]) -> Vec<Span> {
        let mut spans = Vec::with_capacity(wishes.len());
        for wish in wishes {
            let turn = self.telemetry.span(span::RESERVE, &self.visit(&wish.contact_id, ""));
            turn.set(attribute::OFFER_ID, wish.offer_id.as_str());
            turn.set(attribute::AGENT_ID, wish.agent_id.as_str());
            self.turns.insert(wish.offer_id.clone(), turn.traceparent());
            spans.push(turn);
        }
        spans
    }

    /// The context of a live offer; empty when it is not known here.
    pub(crate) fn offer(&self, offer_id: &OfferId) -> String {
        self.contexts.offers.get(offer_id).cloned().unwrap_or_default()
    }

    /// The context of a contact's visit; empty when it is not known here.
    pub(crate) fn contact(&self, contact_id: &ContactId) -> String {
        self.visit(contact_id, "")
    }

    /// Drops the turn of a reservation request that led to no offer, such as a grant for a caller who has left.
    pub(crate) fn forget_turn(&mut self, offer_id: &OfferId) {
        self.turns.remove(offer_id);
    }

    fn close(&mut self, offer_id: &OfferId, outcome: &'static str, given: &str) -> String {
        self.telemetry.counter(names::OFFERS_CLOSED, &[("outcome", outcome)]).inc();
        if let Some(span) = self.offer_spans.remove(offer_id) {
            span.set(attribute::OUTCOME, outcome);
        }
        self.contexts.offers.remove(offer_id).unwrap_or_else(|| given.to_owned())
    }

    fn visit(&self, contact_id: &ContactId, otherwise: &str) -> String {
        self.contexts
            .visits
            .get(contact_id)
            .map_or_else(|| otherwise.to_owned(), |(context, _)| context.clone())
    }
}

fn word(end: OfferEnd) -> &'static str {
    match end {
        OfferEnd::Declined => "declined",
        OfferEnd::Unanswered => "unanswered",
        OfferEnd::Withdrawn => "withdrawn",
        OfferEnd::Lapsed => "lapsed",
        OfferEnd::Failed(_) => "failed",
    }
}
