//! A command under a stale epoch has no effect on agent-state. It has none on a media node either, once the node has
//! obeyed a newer owner.
//!
//! Otherwise a replaced owner goes on deciding. The check uses the epoch that the client sent, not the one in the log.

use std::collections::BTreeMap;

use trunkline_agent_state_rules::{Action, CommandResult, Lease};
use trunkline_model::facts::ReleaseOutcome;
use trunkline_model::vocabulary::Epoch;

use super::{Committed, Verdict};
use crate::message::Address;

pub(crate) const NAME: &str = "stale_epochs_are_void";

/// Checks that no owner's command was accepted under a stale epoch.
pub(crate) fn committed(it: &Committed<'_>) -> Verdict {
    let Some(issued) = it.issued.filter(|_| !it.repeated) else { return Ok(()) };
    let done = match it.reply {
        Ok(CommandResult::Reserved { answers }) => answers.iter().any(|answer| answer.granted.is_ok()),
        Ok(CommandResult::Released { released }) => *released,
        Ok(_) => true,
        Err(_) => false,
    };
    let Some((resource, epoch)) = claimed(issued).filter(|_| done) else { return Ok(()) };
    let current = it.state.leases.get(&resource).and_then(Lease::epoch);
    if current == Some(epoch) || matches!(issued, Action::ReleaseLease { .. }) {
        return Ok(());
    }
    let current = current.map_or("nobody holds it".to_owned(), |it| format!("{it} is current"));
    Err(format!("{} under epoch {epoch} of {resource} had an effect; {current}", it.command.command_id))
}

/// The newest routing epoch that each incarnation of a media node has obeyed.
#[derive(Debug, Default)]
pub(crate) struct AcceptedEpochs(BTreeMap<(Address, u32), Epoch>);

impl AcceptedEpochs {
    pub(crate) fn obeys(&mut self, node: Address, life: u32, epoch: Epoch) -> Verdict {
        let newest = self.0.entry((node, life)).or_insert(epoch);
        if epoch < *newest {
            return Err(format!("{node:?} obeys epoch {epoch}, and has obeyed {newest}"));
        }
        *newest = epoch;
        Ok(())
    }
}

/// The resource a command claims to own, and the epoch it claims.
pub(crate) fn claimed(action: &Action) -> Option<(String, Epoch)> {
    match action {
        Action::ReserveAgents { cell, routing_epoch, .. } => {
            Some((format!("routing/{cell}"), *routing_epoch))
        }
        Action::AcceptReservation { node_id, media_epoch, .. }
        | Action::HoldReservation { node_id, media_epoch, .. } => {
            Some((format!("media/{node_id}"), *media_epoch))
        }
        Action::ReleaseReservation { node_id, epoch, outcome, .. }
            if *outcome != ReleaseOutcome::Rescinded =>
        {
            Some((format!("media/{node_id}"), *epoch))
        }
        Action::RenewLease { resource, epoch, .. } | Action::ReleaseLease { resource, epoch, .. } => {
            Some((resource.clone(), *epoch))
        }
        _ => None,
    }
}
