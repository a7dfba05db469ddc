//! Refreshes the sessions of a contact's parties, so that a caller whose carrier died without a BYE leaves the queue.

use std::sync::Arc;

use trunkline_media_rules::{CallSignal, Input, LegRef};
use trunkline_model::vocabulary::{Party, Timestamp};

use super::regaining::{TRIES, invite_again};
use super::{ContactTask, Fenced};
use crate::call::message::CallMessage;
use crate::leg::ringing::next_hop;
use crate::sip::message::{Message, Method};
use crate::sip::refreshing::Refreshing;

impl ContactTask {
    /// When the next session must be refreshed, or ends without a refresh.
    pub(super) fn refresh_at(&self) -> Option<Timestamp> {
        let caller = self.caller.dialog.as_ref().filter(|_| self.caller.session.is_some());
        let agents = self.agents.values().filter(|agent| agent.session.is_some());
        let agents = agents.filter_map(|agent| agent.dialog.as_ref());
        let outside = self.outside.as_ref().map(|leg| &leg.dialog);
        let dialogs = caller.into_iter().chain(agents).chain(outside).filter(|_| !self.closed);
        dialogs.filter_map(|dialog| dialog.refreshing).map(|it| it.due_at).min()
    }

    /// Refreshes the sessions that are due, and ends those that the other side did not refresh.
    pub(super) async fn refresh(&mut self, now: Timestamp) -> Result<(), Fenced> {
        let agents = self.agents.keys().cloned().map(LegRef::Agent);
        let outside = self.outside.iter().map(|leg| LegRef::Outside(leg.leg_id.clone()));
        for line in std::iter::once(LegRef::Caller).chain(agents).chain(outside).collect::<Vec<_>>() {
            let Some((dialog, _)) = self.party(&line) else { continue };
            let Some(refreshing) = dialog.refreshing.filter(|it| it.due_at <= now) else { continue };
            dialog.refreshing = Some(refreshing.again(now)).filter(|it| !it.theirs);
            if refreshing.theirs {
                self.gone(now, line).await?;
            } else if dialog.updates {
                self.refresh_by_update(line, refreshing).await;
            } else {
                self.refresh_by_invite(line);
            }
        }
        Ok(())
    }

    async fn refresh_by_update(&mut self, line: LegRef, refreshing: Refreshing) {
        let (node, contact) = (Arc::clone(&self.node), self.outbox.clone());
        let Some((dialog, _)) = self.party(&line) else { return };
        let target = dialog.remote_target().to_owned();
        let request = dialog
            .request(Method::Update)
            .with("Contact", node.stack.contact("", &dialog.peer, Some(&target)));
        let target = next_hop(&node, dialog).await;
        let mut call = node.stack.request(refreshing.again_by(request), target).await;
        tokio::spawn(async move {
            while let Some(answer) = call.responses.recv().await {
                if is_gone(&answer) {
                    let _ = contact.send(CallMessage::Gone(line.clone())).await;
                }
            }
        });
    }

    /// Refreshes the session with a side that takes no UPDATE. The answer comes as [`CallMessage::Refreshed`].
    fn refresh_by_invite(&mut self, line: LegRef) {
        let (node, contact) = (Arc::clone(&self.node), self.outbox.clone());
        let Some((dialog, session)) = self.party(&line) else { return };
        let (again, offer) = (dialog.clone(), session.offer());
        dialog.skip(TRIES);
        tokio::spawn(async move {
            let answer = invite_again(&node, again, &offer).await.map(Box::new);
            let _ = contact.send(CallMessage::Refreshed { line, answer }).await;
        });
    }

    /// A party answered our re-INVITE.
    pub(super) async fn refreshed(
        &mut self,
        line: LegRef,
        answer: Option<Box<Message>>,
    ) -> Result<(), Fenced> {
        let now = self.node.now();
        let Some(answer) = answer.filter(|answer| !is_gone(answer)) else {
            return self.gone(now, line).await;
        };
        // After a refusal the session stays as it was.
        let held = self.hear_again(&line, &answer).await;
        let (by, offer_id) = match &line {
            LegRef::Caller => (Party::Caller, None),
            LegRef::Agent(offer_id) => (Party::Agent, Some(offer_id)),
            LegRef::Outside(_) => (Party::Outside, None),
        };
        match held.filter(|_| self.may_hold(by, offer_id)) {
            Some(held) => self.turn(now, Input::Direction { by, held }).await,
            None => Ok(()),
        }
    }

    /// A party no longer knows the call, or did not refresh it in time.
    pub(super) async fn gone(&mut self, now: Timestamp, line: LegRef) -> Result<(), Fenced> {
        let input = match line.clone() {
            LegRef::Caller => return self.turn(now, Input::CallerFailed).await,
            LegRef::Agent(offer_id) => Input::AgentBye { offer_id },
            LegRef::Outside(leg_id) => Input::Called { leg_id, signal: CallSignal::HungUp },
        };
        let Some((dialog, _)) = self.party(&line) else { return Ok(()) };
        dialog.refreshing = None;
        // It may be there all the same.
        let (bye, dialog) = (dialog.request(Method::Bye), dialog.clone());
        let target = next_hop(&self.node, &dialog).await;
        self.node.stack.request(bye, target).await;
        if let LegRef::Agent(offer_id) = &line
            && let Some(agent) = self.agents.get_mut(offer_id)
        {
            agent.dialog = None;
        }
        self.turn(now, input).await
    }
}

/// Whether an answer means that the dialog is gone (RFC 5057 §5). Any other refusal shows that the other side lives.
fn is_gone(answer: &Message) -> bool {
    matches!(answer.status(), Some(404 | 408 | 410 | 481 | 503))
}
