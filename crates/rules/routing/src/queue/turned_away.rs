//! Contacts that leave their queue without an agent, or never come into it.

use crate::engine::{Cause, Router, Timer};
use crate::input::{Output, TurnAwayCommand};
use trunkline_model::facts::{RoutingFact, WayOut};
use trunkline_model::vocabulary::{CapacityLimit, ContactId, Destination, Millis, NodeId, QueueId};

/// Interval at which the router resends the command to the media node, until the contacts log shows that the visit has ended.
pub const TELL_AGAIN_AFTER: Millis = Millis(1_000);

impl Router {
    /// Records that a queue does not admit a contact, or no longer serves it.
    pub(crate) fn turn_away(
        &mut self,
        contact_id: &ContactId,
        queue_id: &QueueId,
        visit: u32,
        node_id: &NodeId,
        (way_out, (room, waiting_count)): (WayOut, (CapacityLimit, u32)),
        cause: Cause,
    ) {
        let fact = RoutingFact::ContactTurnedAway {
            contact_id: contact_id.clone(),
            queue_id: queue_id.clone(),
            visit,
            node_id: node_id.clone(),
            waiting_count,
            way_out,
            room,
        };
        self.record(fact, cause);
        // Before the router has caught up, it does not know whether the contact is still there.
        if self.decides() {
            self.tell_turned_away(contact_id);
        }
    }

    /// Tells the media node of a contact that the contact leaves. Repeats that after [`TELL_AGAIN_AFTER`],
    /// because the command or the node may be lost.
    pub(crate) fn tell_turned_away(&mut self, contact_id: &ContactId) {
        let Some(turned_away) = self.book.turned_away(contact_id) else { return };
        self.timers.set(Timer::TurnedAway(contact_id.clone()), self.now + TELL_AGAIN_AFTER);
        if let Some(address) = self.nodes.address(&turned_away.node_id) {
            let WayOut { reason, mut to } = turned_away.way_out.clone();
            // The contact waits in no queue, so it cannot stay. If its destination is no longer defined, its
            // visit ends.
            if self.leads_nowhere(&to) {
                to = Destination::end();
            }
            let command = TurnAwayCommand {
                contact_id: contact_id.clone(),
                visit: turned_away.visit,
                way_out: WayOut { reason, to },
                node_id: turned_away.node_id.clone(),
                address: address.to_owned(),
            };
            self.commands.push(Output::TurnAway(command));
        }
    }

    pub(crate) fn tell_all_turned_away(&mut self) {
        let all: Vec<ContactId> = self.book.all_turned_away().map(|(id, _)| id.clone()).collect();
        all.iter().for_each(|contact_id| self.tell_turned_away(contact_id));
    }
}
