//! Brings each message to the part of the contact's task that it is for.

use trunkline_media_rules::Input;

use super::{ContactTask, Fenced, KeySource};
use crate::call::message::{CallMessage, CalledPhone, OfferReply};
use crate::leg::legs::ANSWERED_ELSEWHERE;
use crate::plane::SILENCE;

impl ContactTask {
    pub(super) async fn read(&mut self, letter: CallMessage) -> Result<(), Fenced> {
        let now = self.node.now();
        match letter {
            CallMessage::Request(transaction) => self.request(transaction).await,
            CallMessage::Invite(signal) => self.invite_signal(signal).await,
            CallMessage::Phone { called: CalledPhone::Agent(offer_id), signal, at } => {
                self.agent_signal(offer_id, signal, at).await
            }
            CallMessage::Phone { called: CalledPhone::Outside(leg_id), signal, at } => {
                self.outside_signal(leg_id, signal, at).await
            }
            CallMessage::Phone { called: CalledPhone::Side(leg_id), signal, at } => {
                self.listener_signal(&leg_id, signal, at).await
            }
            CallMessage::Listen { agent_id, heard_by, reply } => {
                let done = self.listen(now, &agent_id, heard_by).await?;
                let _ = reply.send(done);
                Ok(())
            }
            CallMessage::TakeCaller { supervisor_id, reply } => {
                let done = self.take_caller(now, supervisor_id).await?;
                let _ = reply.send(done);
                Ok(())
            }
            CallMessage::Played { played_ms } => {
                self.caller.play_count = self.caller.play_count.saturating_sub(1);
                // Another prompt has replaced this one, and the contact has gone on from it.
                if self.caller.play_count > 0 {
                    return Ok(());
                }
                if self.recording.is_some() {
                    self.music(SILENCE).await;
                }
                self.turn(now, Input::PromptFinished { played_ms }).await
            }
            CallMessage::Key(key) => self.pressed(now, key, KeySource::Audio).await,
            CallMessage::Answered { number, answer } => {
                self.turn(now, Input::Answered { number, answer }).await
            }
            CallMessage::VoicemailOver => self.turn(now, Input::VoicemailOver).await,
            // The next recording may have begun meanwhile.
            CallMessage::RecordingCut(number) if !self.records(number) => Ok(()),
            CallMessage::RecordingCut(_) => self.turn(now, Input::RecordingCut).await,
            CallMessage::Offer { offer, traceparent, reply } => {
                if !self.agents.contains_key(&offer.offer_id) {
                    self.trace.offered(&offer, &traceparent);
                }
                let closed = self.closed;
                self.turn(now, Input::Offer(offer)).await?;
                let _ = reply.send(if closed { OfferReply::Gone } else { OfferReply::Taken });
                Ok(())
            }
            CallMessage::CancelOffer { offer_id, reply } => {
                // Routing may hear sooner than this node that another agent has the caller. The phone is told why all the same.
                if self.accepts_pending > 0 {
                    self.cancel_agent(&offer_id, Some(ANSWERED_ELSEWHERE));
                }
                self.turn(now, Input::CancelOffer { offer_id }).await?;
                let _ = reply.send(());
                Ok(())
            }
            CallMessage::Leave { visit, reason, to, reply } => {
                self.turn(now, Input::Leave { visit, reason, to }).await?;
                let _ = reply.send(());
                Ok(())
            }
            CallMessage::Handling { agent_id, handling, reply } => {
                let done = self.handle_call(now, &agent_id, handling).await?;
                let _ = reply.send(done);
                Ok(())
            }
            CallMessage::PhoneCalls { transaction, agent_id, target } => {
                self.phone_calls(transaction, &agent_id, target).await
            }
            CallMessage::SecondInvite(signal) => self.second_signal(signal).await,
            CallMessage::DialledInvite(signal) => self.dialled_signal(signal).await,
            CallMessage::Typed { line, command } => self.typed(now, line, command).await,
            CallMessage::GivenBack { offer_id } => self.turn(now, Input::GivenBack { offer_id }).await,
            CallMessage::Desk { deed, reply } => self.at_desk(now, deed, reply).await,
            CallMessage::Accept { offer_id, granted } => {
                self.accepts_pending -= 1;
                let decided = offer_id.clone();
                let input = match granted {
                    true => Input::AcceptGranted { offer_id },
                    false => Input::AcceptRefused { offer_id },
                };
                // An agent that took the contact at a desk is told the result, so the facts must be durable first.
                self.go_on(now, input, self.takes.contains_key(&decided)).await?;
                self.tell_taker(&decided);
                Ok(())
            }
            // A party on hold may send no audio.
            CallMessage::MediaTimeout if self.caller_holds() => Ok(()),
            CallMessage::MediaTimeout => self.turn(now, Input::MediaTimeout).await,
            CallMessage::Regained { line, answer } => self.regained(line, answer).await,
            CallMessage::Refreshed { line, answer } => self.refreshed(line, answer).await,
            CallMessage::TakenOver => {
                self.leave_to_other_node().await;
                Ok(())
            }
            CallMessage::Gone(line) => self.gone(now, line).await,
            CallMessage::LateAnswer(ack) => self.late_answer(&ack, now).await,
            CallMessage::NodeStops if !self.engine.outlives_its_node() => Ok(()),
            CallMessage::NodeStops | CallMessage::Drain => self.turn(now, Input::Drain).await,
        }
    }
}
