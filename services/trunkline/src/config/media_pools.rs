//! The media pools in the output of `trunkline sites` and `trunkline apply`.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};
use trunkline_agent_state_api::v1::LeaseView;
use trunkline_media_api::v1::DescribeNodeResponse;
use trunkline_media_rules::MediaPool;
use trunkline_model::vocabulary::Cell;

use crate::table;

pub(super) struct MediaPools<'a> {
    /// The nodes that take calls, by their cells and their site.
    nodes: BTreeMap<(BTreeSet<u32>, &'a str), Vec<&'a DescribeNodeResponse>>,
    unserved_cells: BTreeSet<u32>,
}

impl<'a> MediaPools<'a> {
    /// The leases of routing name the cluster's cells.
    pub fn new(described: &'a [DescribeNodeResponse], leases: &[LeaseView]) -> Self {
        let cells = leases.iter().filter_map(|it| it.resource.strip_prefix("routing/")?.parse().ok());
        let mut pools = Self { nodes: BTreeMap::new(), unserved_cells: cells.collect() };
        for node in described.iter().filter(|it| it.takes_calls) {
            pools.nodes.entry((node.cells.iter().copied().collect(), &node.site)).or_default().push(node);
            let pool = MediaPool::of(&node.cells);
            pools.unserved_cells.retain(|it| !pool.serves(Cell(*it)));
        }
        pools
    }

    /// Empty for a cluster of one pool.
    pub fn text(&self) -> String {
        if self.nodes.keys().all(|(cells, _)| cells.is_empty()) {
            return String::new();
        }
        let listed = |cells: &BTreeSet<u32>| Vec::from_iter(cells.iter().map(u32::to_string)).join(", ");
        let rows = self.nodes.iter().map(|((cells, site), nodes)| {
            let cells =
                if cells.is_empty() { "all cells".to_owned() } else { format!("cells {}", listed(cells)) };
            let site = if site.is_empty() { "(not named)" } else { site };
            vec![cells, site.to_owned(), contact_count(nodes).to_string(), sip_addresses(nodes).join(" ")]
        });
        let mut text =
            format!("\n{}", table::render(&["media pool", "site", "contacts", "SIP"], &Vec::from_iter(rows)));
        if !self.unserved_cells.is_empty() {
            text += &format!("cells whose calls no media node takes: {}\n", listed(&self.unserved_cells));
        }
        text
    }

    /// Where a company's calls must go after a move, if a node that takes them now will refuse them.
    pub fn move_notice(&self, from: Cell, to: Cell) -> Option<String> {
        let serving = |cell| -> Vec<_> {
            self.nodes
                .values()
                .flatten()
                .copied()
                .filter(|it| MediaPool::of(&it.cells).serves(cell))
                .collect()
        };
        let next = serving(to);
        serving(from).iter().any(|it| !next.contains(it)).then(|| match next[..] {
            [] => format!("no media node takes the calls of cell {to}"),
            _ => format!("direct its numbers and SIP phones to {}", sip_addresses(&next).join(" ")),
        })
    }

    pub fn add_to(&self, json: &mut Value) {
        let pools = self.nodes.iter().map(|((cells, site), nodes)| {
            json!({"cells": cells, "site": site, "contact_count": contact_count(nodes), "sip_addresses": sip_addresses(nodes)})
        });
        json["media_pools"] = pools.collect();
        json["unserved_cells"] = json!(self.unserved_cells);
    }
}

fn contact_count(nodes: &[&DescribeNodeResponse]) -> u32 {
    nodes.iter().map(|it| it.contact_count).sum()
}

fn sip_addresses<'a>(nodes: &[&'a DescribeNodeResponse]) -> Vec<&'a str> {
    nodes.iter().map(|it| it.sip_address.as_str()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_with_the_same_cells_are_one_pool_and_a_cell_without_one_is_named() {
        let node = |cells: &[u32], address: &str, takes_calls| DescribeNodeResponse {
            cells: cells.to_vec(),
            site: "north".to_owned(),
            sip_address: address.to_owned(),
            contact_count: 2,
            takes_calls,
            ..Default::default()
        };
        let leases =
            [0, 1, 2, 3].map(|it| LeaseView { resource: format!("routing/{it}"), ..Default::default() });
        let nodes = [node(&[0, 1], "a:1", true), node(&[1, 0], "b:1", true), node(&[2], "c:1", false)];
        let table = "\nmedia pool  site   contacts  SIP\n\
                     cells 0, 1  north         4  a:1 b:1\n\
                     cells whose calls no media node takes: 2, 3\n";
        assert_eq!(MediaPools::new(&nodes, &leases).text(), table);
        assert_eq!(MediaPools::new(&[node(&[], "a:1", true)], &leases).text(), "");

        let nodes = [&nodes[..], &[node(&[3], "d:1", true)]].concat();
        for (to, notice) in [
            (1, None),
            (2, Some("no media node takes the calls of cell 2")),
            (3, Some("direct its numbers and SIP phones to d:1")),
        ] {
            assert_eq!(MediaPools::new(&nodes, &leases).move_notice(Cell(0), Cell(to)).as_deref(), notice);
        }
    }
}
