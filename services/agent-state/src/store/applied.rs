//! The applied state, and how entries change it.

use openraft::EntryPayload;
use trunkline_agent_state_rules::{Command, DirtyKeys, Machine};

use super::RaftStoreError;
use super::feed::Feed;
use super::raft_types::{Applied, Entry, LogId, Proposed, StoredMembership};
use crate::convert;

/// The state at one index.
pub struct View {
    pub machine: Machine,
    pub last_applied: Option<LogId>,
    /// The cluster's membership as of that entry.
    pub membership: StoredMembership,
    /// Which agents changed lately.
    pub feed: Feed,
    /// The keys that changed since the last checkpoint.
    pub(super) unkept: DirtyKeys,
    /// Those that changed during the present [`super::MachineStore::copy_state`]. Without them it begins again.
    pub(super) uncopied: Option<DirtyKeys>,
}

pub(super) struct DecodedEntry {
    log_id: LogId,
    commands: Vec<Command>,
    membership: Option<StoredMembership>,
}

impl DecodedEntry {
    pub fn new(Entry { log_id, payload }: Entry) -> Result<Self, RaftStoreError> {
        let (commands, membership) = match payload {
            EntryPayload::Blank => (Ok(Vec::new()), None),
            EntryPayload::Normal(Proposed(batch)) => (convert::commands(&batch), None),
            EntryPayload::Membership(it) => (Ok(Vec::new()), Some(StoredMembership::new(Some(log_id), it))),
        };
        let commands = commands.map_err(|source| RaftStoreError::Entry { index: log_id.index, source })?;
        Ok(Self { log_id, commands, membership })
    }
}

impl View {
    /// The most that [`Machine::may_visit`] finds for a command of these entries.
    pub(super) fn may_visit(&self, entries: &[DecodedEntry]) -> usize {
        let commands = entries
            .iter()
            .flat_map(|entry| entry.commands.iter().map(|it| (entry.log_id.leader_id.term, it)));
        commands.map(|(term, command)| self.machine.may_visit(term, command)).max().unwrap_or(0)
    }

    /// Returns the last applied index, and the replies to each entry.
    pub(super) fn apply(&mut self, entries: Vec<DecodedEntry>) -> (u64, Vec<Applied>) {
        let mut answers = Vec::with_capacity(entries.len());
        for DecodedEntry { log_id, commands, membership } in entries {
            let apply = |command| self.machine.apply(log_id.index, log_id.leader_id.term, command);
            answers.push(Applied(commands.into_iter().map(apply).collect()));
            if let Some(membership) = membership {
                self.membership = membership;
            }
            self.last_applied = Some(log_id);
        }
        let touched = self.machine.take_touched();
        let index = self.last_applied.map_or(0, |log_id| log_id.index);
        // The refused commands of a removed agent earlier are no news.
        let listed = |it: &&_| touched.roster || self.machine.state().roster.agents.contains_key(*it);
        self.feed.note(index, touched.seen.iter().filter(listed).cloned());
        if let Some(uncopied) = &mut self.uncopied {
            uncopied.add(touched.clone());
        }
        self.unkept.add(touched);
        (index, answers)
    }
}
