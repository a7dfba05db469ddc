//! Carries out the effects that the contacts of a media node request.

use trunkline_agent_state_rules::Action;
use trunkline_media_rules::{Endpoint, HangUpCause, Input, LegRef, Output, Voicemail};
use trunkline_model::facts::ReleaseOutcome;
use trunkline_model::vocabulary::{AgentId, ContactId, Epoch, Millis, NodeId, OfferId};

use super::calls::Call;
use super::destinations::onward;
use super::lane::Lane;
use super::node::outcome;
use crate::bug::Bug;
use crate::turn::{Effect, Phase, Turn};

/// An agent's answer delay after its first contact in the probe.
const HESITATES: Millis = Millis(400);

/// A media node under one epoch.
pub(super) struct Tenant<'a> {
    pub node_id: &'a NodeId,
    pub epoch: Epoch,
    pub lane: &'a mut Lane,
}

impl Tenant<'_> {
    /// Performs one output of a contact; returns the request to agent-state, if any.
    pub(super) fn perform(
        &mut self,
        call: &mut Call,
        contact_id: &ContactId,
        output: Output,
        turn: &mut Turn<'_>,
    ) -> Option<Action> {
        let (now, eager) = (turn.now, turn.sight.phase != Phase::Storm);
        match output {
            Output::Record { at, facts } => {
                let facts = call.recorded(at, now, facts);
                call.waits_for = self.lane.append(outcome(self.epoch, facts), turn);
            }
            Output::Answer(LegRef::Caller) => call.plan(now + Millis(50), Input::CallerAcked),
            Output::Play { .. } => {
                call.plan(now + Millis(300), Input::PromptFinished { played_ms: Millis(300) });
            }
            Output::TakeVoicemail { .. } => call.plan(now + Millis(900), Input::VoicemailOver),
            Output::KeepVoicemail => {
                let (recorded_ms, byte_count, sha256) = (Millis(900), 7_258, String::new());
                let voicemail = Some(Voicemail { recorded_ms, byte_count, sha256 });
                call.handle(now, Input::VoicemailKept { voicemail });
            }
            Output::Dial { leg: LegRef::Agent(offer_id), to: Endpoint::Agent { agent_id, .. }, .. } => {
                // In the probe, an agent leaves the call to the others after its first contact.
                let served = turn.sight.served.contains(&agent_id);
                call.ring(now + if served { HESITATES } else { Millis::ZERO }, &offer_id, eager, turn.rng);
            }
            Output::HangUp { cause: HangUpCause::AnsweredElsewhere, .. } if turn.has(Bug::LosersRingOn) => {}
            Output::HangUp { leg: LegRef::Agent(offer_id), .. } => call.silence(now, &offer_id, turn.rng),
            Output::Connect(legs) => {
                let [LegRef::Caller, LegRef::Agent(offer_id)] = &legs[..] else { return None };
                // The two are connected again after each hold.
                if call.connected.replace(offer_id.clone()).as_ref() == Some(offer_id) {
                    return None;
                }
                let offer_id = offer_id.clone();
                call.lets_go(&offer_id);
                call.talk(now, &offer_id, eager, turn.rng);
                let token = call.tokens.get(&offer_id).copied().unwrap_or_default();
                turn.effects.push(Effect::Bridged { contact_id: contact_id.clone(), token });
            }
            Output::ResolveExit { visit, reason, to } => {
                let to = onward(&turn.sight.defined, to, &call.number, now, turn.rng);
                call.handle(now, Input::Leave { visit, reason, to });
            }
            Output::DetachCaller => call.part_caller(),
            Output::Ringback(LegRef::Agent(offer_id)) => call.hears_ringback = Some(offer_id),
            Output::Dial { leg: LegRef::Caller, leg_id, .. } => {
                turn.effects.push(Effect::CalledBack { contact_id: contact_id.clone() });
                let waiting = call.hears_ringback.take();
                call.call_back(now, &leg_id, waiting, turn.rng);
                call.callback_leg = Some(leg_id);
            }
            Output::HangUp { leg: LegRef::Caller, cause: HangUpCause::Normal } => {
                if let Some(leg_id) = call.callback_leg.take() {
                    call.hang_up(&leg_id);
                }
                call.part_caller();
            }
            Output::Dial { leg: LegRef::External(leg_id), .. } => call.call_outside(now, &leg_id, turn.rng),
            Output::HangUp { leg: LegRef::External(leg_id), .. } => call.hang_up(&leg_id),
            Output::RequestAccept { .. } | Output::Hold { .. } | Output::Release { .. } => {
                return self.ask(call, output, turn);
            }
            // Audio and the remote ends of dialogs, which the simulation does not model.
            Output::Ring(_)
            | Output::Answer(_)
            | Output::HangUp { .. }
            | Output::CancelLeadCall
            | Output::AnalyseGreeting
            | Output::Ringback(_)
            | Output::Music { .. }
            // No node takes calls over here, no agent consults, and no supervisor monitors.
            | Output::Resume(_)
            | Output::Dial { .. }
            | Output::HoldMusic { .. }
            | Output::KeepRinging { .. }
            | Output::StopRinging(_)
            | Output::Monitor { .. }
            | Output::Consulting { .. }
            | Output::SendDigit { .. }
            // No flow here has steps.
            | Output::Ask { .. }
            | Output::StartBot { .. }
            | Output::ConnectBot
            | Output::BotKey(_)
            | Output::StopBot
            | Output::Language { .. }
            | Output::Note { .. }
            | Output::OfferRefused { .. }
            | Output::BeginRecording { .. }
            | Output::PauseRecording { .. }
            | Output::EndRecording
            | Output::Closed
            | Output::Suspended => {}
        }
        None
    }

    /// The request to agent-state for a contact's output.
    fn ask(&self, call: &mut Call, output: Output, turn: &Turn<'_>) -> Option<Action> {
        let (node_id, media_epoch) = (self.node_id.clone(), self.epoch);
        match output {
            Output::RequestAccept { offer_id, agent_id, token } => {
                Some(Action::AcceptReservation { agent_id, offer_id, token, node_id, media_epoch })
            }
            Output::Hold { offer_id, agent_id, token, on_hold } => {
                let consulting = false;
                Some(Action::HoldReservation {
                    agent_id,
                    offer_id,
                    token,
                    on_hold,
                    consulting,
                    node_id,
                    media_epoch,
                })
            }
            Output::Release { .. } if turn.has(Bug::KeepAgent) && call.kept.is_some() => None,
            Output::Release { offer_id, agent_id, token, outcome } => {
                call.lets_go(&offer_id);
                Some(self.release(offer_id, agent_id, token, outcome))
            }
            _ => None,
        }
    }

    pub(super) fn release(
        &self,
        offer_id: OfferId,
        agent_id: AgentId,
        token: u64,
        outcome: ReleaseOutcome,
    ) -> Action {
        let (node_id, epoch) = (self.node_id.clone(), self.epoch);
        Action::ReleaseReservation {
            agent_id,
            offer_id,
            token,
            outcome,
            node_id,
            epoch,
            wrap_up_skipped: false,
        }
    }
}
