//! Names the history, and begins a new one after a recovery.

use super::Machine;
use crate::reply::CommandResult;
use crate::state::{DirtyKeys, State};

impl Machine {
    /// See [`crate::Action::BeginHistory`].
    pub(super) fn begin_history(
        &mut self,
        history_id: String,
        index_floor: u64,
        restored: Option<Box<State>>,
    ) -> CommandResult {
        if index_floor == 0 && self.state.history_id.is_empty() {
            self.state.history_id = history_id;
        } else if index_floor > 0 && self.state.history_id != history_id {
            let mut touched = self.take_touched();
            touched.add(DirtyKeys::everything(&self.state));
            touched.seen.extend(self.state.roster.agents.keys().cloned());
            let before = std::mem::take(&mut self.state);
            let (raft_index, index) =
                (before.last_index - before.index_offset, before.last_index.max(index_floor));
            let mut state = match restored {
                Some(restored) => State {
                    now: restored.now.max(before.now),
                    last_term: before.last_term,
                    feature_level: before.feature_level,
                    ..*restored
                },
                None => before,
            };
            state.last_index = state.last_index.max(index);
            (state.history_id, state.index_offset) = (history_id, state.last_index - raft_index);
            // The directory log may have lost revisions.
            state.roster.revision = 0;
            touched.add(DirtyKeys::everything(&state));
            touched.seen.extend(state.roster.agents.keys().cloned());
            *self = Self { touched, ..Self::from_state(state) };
        }
        CommandResult::Advanced
    }
}
