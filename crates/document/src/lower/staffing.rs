//! Staff groups, lending and overflow to a client's centre in a configuration document.

use trunkline_model::facts::{ClientCentre, Lending, OverflowDirection, StaffGroup};
use trunkline_model::vocabulary::Millis;

use super::{COUNT, Lower, unplaced};
use crate::scalars;
use crate::schema::{self, Text, staffing};

impl Lower {
    pub(super) fn staff_groups(&mut self, at: &str, node: &schema::Operator) -> Vec<StaffGroup> {
        let read = |it: &mut Self, at: &str, node: &staffing::StaffGroup| StaffGroup {
            staff_group_id: it.id(at, "id", &node.id),
            name: it.text(at, "name", &node.name),
            queues: it.texts(&format!("{at}.queues"), &node.queues),
            teams: it.texts(&format!("{at}.teams"), &node.teams),
            calendar_id: node.calendar.as_ref().map(|node| it.id(at, "calendar", node)),
            service_level_basis_points: it.positive_share(at, "service_level", node.service_level.as_ref()),
            occupancy_max_basis_points: it.positive_share(at, "occupancy_max", node.occupancy_max.as_ref()),
            shrinkage_basis_points: node
                .shrinkage
                .as_ref()
                .map_or(0, |node| it.read(format!("{at}.shrinkage"), node, 0, scalars::percent)),
        };
        unplaced(self.all(&format!("{at}.staff_groups"), &node.staff_groups, read))
    }

    pub(super) fn lending(&mut self, at: &str, node: &schema::Company) -> Option<Lending> {
        let read = |it: &mut Self, at: &str, node: &staffing::Lending| Lending {
            borrowers: it.texts(&format!("{at}.to"), &node.to),
            service_level_basis_points: it.positive_share(at, "service_level", node.service_level.as_ref()),
            free_agent_count: node
                .keep_free
                .as_ref()
                .map_or(1, |node| it.whole(at, "keep_free", Some(node), COUNT)),
        };
        Some(self.one(format!("{at}.lending"), node.lending.as_ref()?, read).wanted)
    }

    pub(super) fn client_centre(&mut self, at: &str, node: &schema::Queue) -> Option<Box<ClientCentre>> {
        let read = |it: &mut Self, at: &str, node: &staffing::ClientCentre| ClientCentre {
            direction: it
                .word(at, "direction", Some(&node.direction), &OverflowDirection::ALL, |it| it.as_str()),
            number: node.number.as_ref().map(|node| it.number_of(at, node)),
            trunk_id: node.trunk.as_ref().map(|node| it.id(at, "trunk", node)),
            ring_ms: it.span_or(at, "ring", node.ring.as_ref(), Millis::from_secs(30)),
            share_basis_points: it.positive_share(at, "share", node.share.as_ref()),
            expected_wait_ms_max: it.span_or(
                at,
                "expected_wait_max",
                node.expected_wait_max.as_ref(),
                Millis::ZERO,
            ),
            first_date: it.optional_text(at, "first_day", node.first_day.as_ref()),
            last_date: it.optional_text(at, "last_day", node.last_day.as_ref()),
        };
        Some(Box::new(self.one(format!("{at}.client_centre"), node.client_centre.as_ref()?, read).wanted))
    }

    /// Zero is stored for an absent key, so `0 %` would silently mean the default.
    fn positive_share(&mut self, at: &str, key: &str, node: Option<&Text>) -> u32 {
        let read = |text: &str| match scalars::percent(text)? {
            0 => Err(format!("expected more than 0 %, or no `{key}`")),
            share => Ok(share),
        };
        node.map_or(0, |node| self.read(format!("{at}.{key}"), node, 0, read))
    }
}
