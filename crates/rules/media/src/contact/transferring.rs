//! Blind transfer: to a queue, a colleague or an external number.
//!
//! A caller for a colleague waits in the queue that it came from, and that colleague is offered it before all others.

use super::consulting::disconnected;
use super::{Call, Contact, Phase};
use crate::input::{Offer, Service, Target, Transfer};
use crate::offer_leg::release;
use crate::output::Output;
use trunkline_model::facts::{About, ContactFact, ReleaseOutcome};
use trunkline_model::vocabulary::{Channel, Party, RecordingEnd, Timestamp};

impl Call {
    /// The fact that an agent transferred the caller.
    fn transferred_to(&self, service: &Service, offer: &Offer, target: &Target) -> ContactFact {
        let (mut to_queue_id, mut to_agent_id, mut to_number) = (None, None, None);
        match target.clone() {
            Target::Queue(queue_id) => to_queue_id = Some(queue_id),
            Target::Agent(agent_id) => to_agent_id = Some(agent_id),
            Target::Number(number) => to_number = Some(number),
        }
        ContactFact::ContactTransferred {
            contact_id: self.contact_id.clone(),
            company_id: service.company_id.clone(),
            queue_id: service.queue.queue_id.clone(),
            agent_id: offer.agent_id.clone(),
            to_queue_id,
            to_agent_id,
            to_number,
        }
    }
}

impl Contact {
    /// The facts of an agent that leaves the caller to a target, after talking to the caller since `since`.
    pub(super) fn handed_on(
        &self,
        now: Timestamp,
        service: &Service,
        (offer, since): (&Offer, Timestamp),
        target: &Target,
    ) -> Vec<ContactFact> {
        let facts = |call: &Call| {
            let talked_ms = now.since(since);
            [
                disconnected(&call.contact_id, service, offer, talked_ms, Party::Agent),
                call.transferred_to(service, offer, target),
            ]
        };
        self.call.iter().flat_map(facts).collect()
    }

    /// Ends the call to an agent that has left the caller. After-contact work may follow.
    pub(super) fn let_go(&mut self, offer: Offer) {
        self.outputs.push_back(Output::ByeAgent { offer_id: offer.offer_id.clone() });
        self.outputs.push_back(release(&offer, ReleaseOutcome::Completed));
        self.past.push(offer.offer_id, None, true);
    }

    pub(super) fn transfer(&mut self, now: Timestamp, transfer: Transfer) {
        if self.is_written() {
            return;
        }
        self.resume(now, Party::Agent);
        let (place, offer, since) = match std::mem::take(&mut self.phase) {
            Phase::Talking { place, offer, since, .. } => (place, offer, since),
            other => return self.phase = other,
        };
        let Transfer { target, to, owner, note } = transfer;
        let mut facts = self.handed_on(now, &place.service, (&offer, since), &target);
        facts.extend(self.end_recording(now, RecordingEnd::Over));
        let Some(call) = &mut self.call else { return };
        if !note.is_empty() {
            let about = About {
                channel: Channel::Voice,
                subject: note,
                author: offer.agent_id.to_string(),
                ..About::default()
            };
            facts.push(ContactFact::ContactDescribed { contact_id: call.contact_id.clone(), about });
        }
        // The caller was served, so no callback is owed any more.
        (call.owner, call.transferred, call.callback) = (owner, true, None);
        self.go_on_without_music(now, place, to, facts);
        self.let_go(offer);
    }
}
