//! Dispatches each inbox message to its handler.

use tracing::info;
use trunkline_media_rules::{CallRefusal, HangUpCause, Input, LegRef};
use trunkline_model::vocabulary::{Millis, OfferId, Timestamp};

use super::dtmf::DtmfSource;
use super::{CALLER, ContactTask, Fenced, Role};
use crate::leg::{Leg, refuse};
use crate::node::inbox::{CallMessage, ContactAction, LegSignal, Reply};
use crate::plane::SILENCE;

impl ContactTask {
    pub(super) async fn receive(&mut self, message: CallMessage) -> Result<(), Fenced> {
        let now = self.node.now();
        match message {
            CallMessage::Leg(signal) => self.leg_signal(signal).await?,
            CallMessage::Phone { called, signal, at } => {
                self.leg_signal(LegSignal::Progress(called.key(), signal, at)).await?;
            }
            CallMessage::Played { leg, .. } if Some(leg) != self.caller() => {}
            CallMessage::Played { played_ms, .. } => {
                self.play_count = self.play_count.saturating_sub(1);
                // Otherwise another prompt has replaced this one, and the contact has gone on from it.
                if self.play_count == 0 {
                    if self.recording.is_some() {
                        self.music(&CALLER, SILENCE).await;
                    }
                    self.turn(now, Input::PromptFinished { played_ms }).await?;
                }
            }
            CallMessage::Dtmf { leg, key } => {
                if let Some(role) = self.legs.role_of(leg) {
                    self.dtmf(now, &role, key, DtmfSource::Audio).await?;
                }
            }
            CallMessage::FeatureCode { leg, command } => self.feature_code(now, leg, command).await?,
            CallMessage::Answered { number, answer } => {
                self.turn(now, Input::Answered { number, answer }).await?
            }
            CallMessage::Bot { number, event } => self.turn(now, Input::Bot { number, event }).await?,
            CallMessage::PhoneUnreachable(offer_id) => self.phone_unreachable(now, offer_id).await?,
            CallMessage::Lead(signal) => self.turn(now, Input::Lead(signal)).await?,
            CallMessage::Greeting(event) => {
                self.feed(now, Input::Greeting(event));
                // The lead's way to its agent does not wait for the fact of a verdict.
                self.drain(false).await?;
            }
            CallMessage::PoolsChanged => self.turn(now, Input::Tick).await?,
            CallMessage::VoicemailOver => self.turn(now, Input::VoicemailOver).await?,
            // The next recording may have begun meanwhile.
            CallMessage::RecordingCut(number) if !self.audio.records(number) => {}
            CallMessage::RecordingCut(_) => self.turn(now, Input::RecordingCut).await?,
            CallMessage::Offer { offer, traceparent, reply } => {
                if self.legs.get(&agent(&offer.offer_id)).is_none() {
                    self.trace.offered(&offer, &traceparent);
                }
                if let Some(request) = self.engine.callback_request(&offer)
                    && let Err(denial) = self.node.check_dial(&request).await
                {
                    self.feed(now, Input::CallbackDenied(denial));
                }
                let live = !self.closed;
                self.turn(now, Input::Offer(offer)).await?;
                let _ = reply.send(live);
            }
            CallMessage::CancelOffer { offer_id, reply } => {
                // Routing may learn sooner than this node that another agent has the caller. The phone still gets that reason.
                let role = agent(&offer_id);
                if self.accepts_pending > 0 && self.legs.get(&role).is_some_and(Leg::is_dialling) {
                    self.hang_up(&role, HangUpCause::AnsweredElsewhere).await;
                }
                self.turn(now, Input::CancelOffer { offer_id }).await?;
                let _ = reply.send(());
            }
            CallMessage::Leave { visit, reason, to, reply } => {
                self.turn(now, Input::Leave { visit, reason, to }).await?;
                let _ = reply.send(());
            }
            CallMessage::Control { agent_id, command, reply } => {
                let _ = reply.send(self.control(&agent_id, command).await?);
            }
            CallMessage::LegControl { agent_id, command, reply } => {
                let _ = reply.send(self.control_leg(agent_id, command).await);
            }
            CallMessage::SecondCall { invite, agent_id, target } => {
                let offer_id =
                    self.engine.held_by(&agent_id).cloned().filter(|_| self.second_line().is_none());
                let Some(offer_id) = offer_id else {
                    refuse(&invite, 486);
                    return Ok(());
                };
                if let Some(leg) = Leg::from_phone(&self.node, *invite, self.legs.first()).await {
                    self.second_call(leg, offer_id, &agent_id, target).await?;
                }
            }
            CallMessage::Action { action, reply } => self.act(now, action, reply).await?,
            CallMessage::DevicesChanged(agent_id) => self.devices_changed(now, agent_id).await?,
            CallMessage::Accept { offer_id, granted } => self.accept_decided(offer_id, granted).await?,
            // A party on hold may send no audio.
            CallMessage::MediaTimeout if self.legs.get(&CALLER).is_some_and(Leg::holds) => {}
            CallMessage::MediaTimeout => {
                let timeout = i64::try_from(self.node.config.media_timeout_ms).ok().map(Millis);
                self.note_silence(now, &LegRef::Caller, timeout).await;
                self.turn(now, Input::MediaTimeout).await?;
            }
            CallMessage::TakenOver(_) if self.closed => {}
            CallMessage::TakenOver(inherited) => {
                info!(contact_id = %self.stream.contact_id, "another media node has taken a contact over");
                (self.closed, self.accepts_pending) = (true, 0);
                self.legs.abandon(&inherited).await;
                self.node.remove_contact(&self.stream.contact_id);
            }
            CallMessage::NodeStops if !self.engine.survives_failover() => {}
            CallMessage::NodeStops | CallMessage::Drain => self.turn(now, Input::Drain).await?,
        }
        Ok(())
    }

    async fn act(&mut self, now: Timestamp, action: ContactAction, reply: Reply) -> Result<(), Fenced> {
        let input = match action {
            ContactAction::Sync => Ok(Input::Tick),
            ContactAction::Take(agent_id) if self.engine.offer_to(&agent_id).is_some() => {
                Err(CallRefusal::IsACall)
            }
            ContactAction::Take(agent_id) => {
                self.engine.held_by(&agent_id).map(|_| Input::Tick).ok_or(CallRefusal::NotTheirs)
            }
            ContactAction::Complete(agent_id) => {
                let offer_id = self.engine.held_by(&agent_id).cloned().ok_or(CallRefusal::NotTheirs);
                offer_id.map(|offer_id| Input::AgentBye { offer_id })
            }
            ContactAction::Close(company_id) if self.engine.company_id() != Some(&company_id) => {
                Err(CallRefusal::OtherCompany)
            }
            ContactAction::Close(_) if !self.engine.survives_failover() => Err(CallRefusal::IsACall),
            ContactAction::Close(_) => Ok(Input::Closed),
        };
        if let Ok(input) = &input {
            self.turn(now, input.clone()).await?;
        }
        let _ = reply.send(input.map(drop));
        Ok(())
    }

    async fn accept_decided(&mut self, offer_id: OfferId, granted: bool) -> Result<(), Fenced> {
        self.accepts_pending -= 1;
        // Talk time starts with the grant's input, and the audio only after the ACK, which may go through the phone's home node.
        if let Some(leg) = self.legs.get_mut(&agent(&offer_id)).filter(|_| granted) {
            leg.acknowledge().await;
        }
        if granted && let Some(refused) = self.renew_approval().await {
            self.feed(self.node.now(), refused);
        }
        self.feed(
            self.node.now(),
            if granted { Input::AcceptGranted { offer_id } } else { Input::AcceptRefused { offer_id } },
        );
        self.drain(false).await
    }
}

fn agent(offer_id: &OfferId) -> Role {
    Role::Party(LegRef::Agent(offer_id.clone()))
}
