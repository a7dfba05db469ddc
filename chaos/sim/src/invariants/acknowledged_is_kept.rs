//! No acknowledged command is lost, and committed entries never change.
//!
//! Otherwise an agent is not free after agent-state said so, or a promised reservation does not exist.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use trunkline_agent_state_rules::Reply;
use trunkline_model::vocabulary::CommandId;

use super::{Committed, Verdict};
use crate::voter::disk::Entry;

pub(crate) const NAME: &str = "acknowledged_is_kept";

/// The committed log, its first reply to each command, and the replies that clients received.
#[derive(Debug, Default)]
pub(crate) struct AcknowledgedIsKept {
    entries: Vec<Rc<Entry>>,
    answers: BTreeMap<CommandId, Reply>,
    acknowledged: BTreeMap<CommandId, Reply>,
    /// Commands whose replies are not stored for deduplication: each retry is applied anew.
    unkept: BTreeSet<CommandId>,
}

impl AcknowledgedIsKept {
    /// The index after the last committed one.
    pub(crate) fn next_index(&self) -> u64 {
        self.entries.len() as u64 + 1
    }

    /// How many commands were acknowledged to clients.
    pub(crate) fn acknowledged_count(&self) -> usize {
        self.acknowledged.len()
    }

    pub(crate) fn commit(&mut self, entry: &Rc<Entry>) {
        self.entries.push(Rc::clone(entry));
    }

    /// Checks that the entry that a voter applied equals the committed one.
    pub(crate) fn applied(&self, voter: u32, entry: &Rc<Entry>) -> Verdict {
        match self.entries.get(entry.index as usize - 1) {
            Some(known) if Rc::ptr_eq(known, entry) || known == entry => Ok(()),
            Some(known) => Err(format!(
                "voter {voter} applied an entry of term {} at index {}, where one of term {} was committed",
                entry.term, entry.index, known.term
            )),
            None => Err(format!("voter {voter} applied index {}, which is not committed", entry.index)),
        }
    }

    pub(crate) fn committed(&mut self, it: &Committed<'_>) -> Verdict {
        if !it.command.action.remembered() {
            self.unkept.insert(it.command.command_id.clone());
        } else if !it.repeated {
            self.answers.insert(it.command.command_id.clone(), it.reply.clone());
        }
        Ok(())
    }

    pub(crate) fn acknowledge(&mut self, command_id: &CommandId, reply: &Reply) -> Verdict {
        self.acknowledged.insert(command_id.clone(), reply.clone());
        match self.answers.get(command_id) {
            Some(known) if known != reply => {
                Err(format!("{command_id} was acknowledged as {reply:?}, what counts is {known:?}"))
            }
            _ => Ok(()),
        }
    }

    pub(crate) fn end(&self) -> Verdict {
        for command_id in self.acknowledged.keys() {
            if !self.answers.contains_key(command_id) && !self.unkept.contains(command_id) {
                return Err(format!("{command_id} was acknowledged and is in no committed entry"));
            }
        }
        Ok(())
    }
}
