//! A call whose media node was lost continues at another one, or at the node's next run. The parties are invited again in their
//! old dialogs. If the agent does not answer, the caller waits for its device (`agent_line.rs`). Any other party that does not
//! answer ends the call.

use super::callback::QueuePlace;
use super::external::Stage;
use super::recording::Recordings;
use super::{Call, Contact, End, IvrResult, Phase};
use crate::failover::lost_call::{LostCall, OtherSide};
use crate::input::{ExternalNumber, NextDestination, Offer, TakenOver};
use crate::output::{LegRef, Output};
use trunkline_model::facts::{ContactFact, FlowOutReason};
use trunkline_model::vocabulary::{CallerDigest, ContactEndCause, Millis, Party, Timestamp};

impl Contact {
    /// Continues where the facts end. The audio is connected at once, and flows as soon as the parties have answered.
    pub(super) fn taken_over(&mut self, now: Timestamp, taken: TakenOver) {
        if !matches!(self.phase, Phase::New) {
            return;
        }
        let TakenOver { contact_id, node_id, service, call, token, lost_at, mut interrupted } = taken;
        let LostCall { visit, enqueued_at, priority, language, caller, leg_id, .. } = call;
        let LostCall { recording_count, recorded, paused, other, .. } = call;
        let company_id = service.company_id.clone();
        let call = Call {
            contact_id: contact_id.clone(),
            node_id,
            leg_id,
            ivr: IvrResult::again(caller.clone(), priority, &service.queue),
            caller_digest: caller.map(|caller| CallerDigest::of(&company_id, &caller)),
            company_id: Some(company_id),
            callback: None,
            owner: None,
            transferred: false,
        };
        let requested = call.queue_requested_again(&service, visit + 1, enqueued_at);
        self.call = Some(call);
        self.recordings = Recordings::after(recording_count, paused);
        // The parties are invited before anything is recorded: they hear nothing until they answer.
        self.outputs.push_back(Output::Resume(LegRef::Caller));
        match &other {
            OtherSide::Queue => {}
            OtherSide::Agent { offer_id, .. } => {
                self.outputs.push_back(Output::Resume(LegRef::Agent(offer_id.clone())));
            }
            OtherSide::External { leg_id, .. } => {
                self.outputs.push_back(Output::Resume(LegRef::External(leg_id.clone())));
            }
        }
        if other != OtherSide::Queue {
            interrupted.push(ContactFact::ConversationInterrupted {
                contact_id,
                offer_id: None,
                since: lost_at,
            });
        }
        self.record(lost_at, interrupted);
        if !language.is_empty() {
            self.outputs.push_back(Output::Language { language });
        }
        match other {
            OtherSide::Queue => {
                self.record(now, vec![requested]);
                self.outputs.push_back(Output::Music { class: service.music.clone() });
                self.begin_visit(now, service, visit + 1, enqueued_at);
            }
            OtherSide::Agent { offer_id, agent_id, leg_id, since, held_by, .. } => {
                let audio = match held_by.contains(&Party::Agent) {
                    true => Output::Music { class: service.music.clone() },
                    false => Output::connect_agent(offer_id.clone()),
                };
                let offer =
                    Offer { offer_id, agent_id, token, visit, expires_at: since, leg_id, device_uri: None };
                let place = QueuePlace { service, visit, enqueued_at };
                self.talk(place, offer, since, held_by);
                // This comes before connecting the audio, so that nothing is recorded while the recording is paused.
                if recorded {
                    self.continue_recording(now);
                }
                self.outputs.push_back(audio);
            }
            OtherSide::External { leg_id, number, since, .. } => {
                self.outputs
                    .push_back(Output::Connect(vec![LegRef::Caller, LegRef::External(leg_id.clone())]));
                let external = ExternalNumber {
                    leg_id,
                    number,
                    trunk_id: None,
                    ring_ms: Millis::ZERO,
                    agent_id: None,
                    otherwise: NextDestination::end(),
                };
                let place = QueuePlace { service, visit, enqueued_at };
                self.limit_external(since);
                self.phase =
                    Phase::External { place, external: Box::new(external), stage: Stage::Talking(since) };
            }
        }
        self.silent = self.conversation_legs();
    }

    /// A party that was invited again has answered, or has not.
    pub(super) fn leg_resumed(&mut self, now: Timestamp, leg: &LegRef, answered: bool) {
        let Some(call) = &self.call else { return };
        let (leg_id, party, agent_id) = match (leg, &self.phase) {
            (_, Phase::New | Phase::Over) => return,
            (LegRef::Caller, _) => (call.leg_id.clone(), Party::Caller, None),
            (LegRef::Agent(offer_id), Phase::Talking { offer, .. }) if offer.offer_id == *offer_id => {
                if !answered {
                    return self.device_lost(now, offer_id, true);
                }
                (offer.leg_id.clone(), Party::Agent, Some(offer.agent_id.clone()))
            }
            (LegRef::External(leg_id), Phase::External { external, .. }) if external.leg_id == *leg_id => {
                (leg_id.clone(), Party::Outside, None)
            }
            // The contact has gone on without this party.
            (LegRef::Agent(_) | LegRef::External(_) | LegRef::Supervisor(_), _) => return,
        };
        if !answered {
            let (cause, flow_out) = (ContactEndCause::MediaLost, Some(FlowOutReason::MediaLost));
            return self.end(now, End { cause, by: Party::System, flow_out });
        }
        let contact_id = call.contact_id.clone();
        let answered = ContactFact::LegAnswered { contact_id, leg_id, party, agent_id, dialog: None };
        self.record(now, vec![answered]);
        self.heard(now, leg);
    }
}
