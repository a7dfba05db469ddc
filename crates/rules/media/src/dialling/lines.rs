//! The lines of the trunks that are in use on all media nodes. [`crate::CampaignCalls`] counts this node's campaign calls.

use std::collections::BTreeMap;

use trunkline_model::facts::Trunk;
use trunkline_model::vocabulary::{NodeId, TrunkId};

pub type LineCounts = BTreeMap<TrunkId, u32>;

#[derive(Debug, Default)]
pub struct TrunkLines {
    /// This node's calls in both directions, except those of campaigns.
    own: LineCounts,
    /// What each other node has said last, of all its calls.
    others: BTreeMap<NodeId, LineCounts>,
}

impl TrunkLines {
    pub fn occupy(&mut self, trunk_id: &TrunkId) {
        *self.own.entry(trunk_id.clone()).or_default() += 1;
    }

    pub fn release(&mut self, trunk_id: &TrunkId) {
        self.own.entry(trunk_id.clone()).and_modify(|count| *count -= 1);
    }

    pub fn own_count(&self, trunk_id: &TrunkId) -> u32 {
        self.own.get(trunk_id).copied().unwrap_or_default()
    }

    /// Takes the answers of all other live nodes. One without an answer is taken to have its calls still.
    pub fn note_others(&mut self, answers: impl IntoIterator<Item = (NodeId, Option<LineCounts>)>) {
        let mut before = std::mem::take(&mut self.others);
        for (node_id, counts) in answers {
            let counts = counts.or_else(|| before.remove(&node_id)).unwrap_or_default();
            self.others.insert(node_id, counts);
        }
    }

    /// Whether a trunk has room for `count` calls besides those that are counted here.
    pub fn has_room(&self, trunk: &Trunk, count: u32) -> bool {
        trunk.line_count == 0 || self.used_count(&trunk.trunk_id) + count <= trunk.line_count
    }

    /// How many lines the calls that are counted here leave; `u32::MAX` without a limit.
    pub fn left_count(&self, trunk: &Trunk) -> u32 {
        match trunk.line_count {
            0 => u32::MAX,
            count => count.saturating_sub(self.used_count(&trunk.trunk_id)),
        }
    }

    fn used_count(&self, trunk_id: &TrunkId) -> u32 {
        self.others.values().chain([&self.own]).filter_map(|it| it.get(trunk_id)).sum()
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::samples::id;

    use super::*;

    #[test]
    fn a_silent_node_keeps_its_lines_until_its_lease_ends() {
        let trunk = Trunk { line_count: 4, ..Trunk::new(id("trk_a"), "192.0.2.1".to_owned()) };
        let mut lines = TrunkLines::default();
        lines.occupy(&trunk.trunk_id);
        lines.occupy(&id("trk_b"));
        lines.note_others([(id("nod_b"), Some([(id("trk_a"), 2)].into()))]);
        assert_eq!((lines.has_room(&trunk, 1), lines.has_room(&trunk, 2)), (true, false));
        lines.note_others([(id("nod_b"), None), (id("nod_c"), None)]);
        assert_eq!(lines.left_count(&trunk), 1);
        lines.note_others([]);
        lines.release(&trunk.trunk_id);
        assert_eq!(lines.left_count(&trunk), 4);
    }
}
