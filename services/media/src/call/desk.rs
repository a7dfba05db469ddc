//! Actions of agents and API clients on a digital contact: accept, decline, complete, close.

use tokio::sync::oneshot;
use trunkline_media_rules::Input;
use trunkline_model::vocabulary::{OfferId, Timestamp};

use super::{ContactTask, Fenced};
use crate::call::message::{ContactAction, NotDone};

/// The SIP status for a person that refuses (RFC 3261 §21.6.2).
const DECLINED: u16 = 603;

impl ContactTask {
    pub(super) async fn at_desk(
        &mut self,
        now: Timestamp,
        deed: ContactAction,
        reply: oneshot::Sender<Result<(), NotDone>>,
    ) -> Result<(), Fenced> {
        let input = match deed {
            ContactAction::Nothing => Ok(None),
            ContactAction::Take(agent_id) => match self.engine.offer_to(&agent_id).cloned() {
                Some(offer_id) => {
                    // The agent is answered when agent-state has decided.
                    self.takes.insert(offer_id.clone(), (agent_id, reply));
                    return self.turn(now, Input::AgentAnswered { offer_id }).await;
                }
                // The agent has the contact already: a retry.
                None if self.engine.held_by(&agent_id).is_some() => Ok(None),
                None => Err(NotDone::NotTheirs),
            },
            ContactAction::Decline(agent_id) => match self.engine.offer_to(&agent_id).cloned() {
                Some(offer_id) => Ok(Some(Input::AgentRefused { offer_id, status: DECLINED })),
                None => Err(NotDone::NotTheirs),
            },
            ContactAction::Complete(agent_id) => match self.engine.held_by(&agent_id).cloned() {
                Some(offer_id) => Ok(Some(Input::AgentBye { offer_id })),
                None => Err(NotDone::NotTheirs),
            },
            ContactAction::Close(company_id) if self.engine.company_id() != Some(&company_id) => {
                Err(NotDone::NotOurs)
            }
            ContactAction::Close(_) if !self.engine.outlives_its_node() => Err(NotDone::IsACall),
            ContactAction::Close(_) => Ok(Some(Input::Closed)),
        };
        if let Ok(Some(input)) = &input {
            self.turn(now, input.clone()).await?;
        }
        let _ = reply.send(input.map(|_| ()));
        Ok(())
    }

    /// Agent-state has decided about an offer. An agent that took the contact at its desk is told whether it has the
    /// contact.
    pub(super) fn tell_taker(&mut self, offer_id: &OfferId) {
        if let Some((agent_id, reply)) = self.takes.remove(offer_id) {
            let has_it = self.engine.held_by(&agent_id) == Some(offer_id);
            let _ = reply.send(if has_it { Ok(()) } else { Err(NotDone::TooLate) });
        }
    }
}
