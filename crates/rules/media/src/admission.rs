//! Admission of an inbound call: the blocklist, the flow of the dialled number, and the node's capacity.
//!
//! When companies share the nodes, the last eighth of a node's capacity is for companies that have less than an even part of it.
//! So a company whose number is flooded with calls fills seven eighths of the node, and callers of other companies still get in.

use std::collections::BTreeMap;

use crate::destinations::{DestinationResolver, shown_as};
use crate::input::Plan;
use trunkline_directory_rules::Directory;
use trunkline_model::vocabulary::{Cell, CompanyId, ContactEndCause, FlowId, LegId, PhoneNumber, Timestamp};

/// One part in this many is reserved against a flood.
const RESERVED_PART: usize = 8;

/// The calls of each company on one media node.
#[derive(Debug, Default)]
pub struct CallLoad(BTreeMap<CompanyId, usize>);

impl CallLoad {
    pub fn add(&mut self, company_id: CompanyId) {
        *self.0.entry(company_id).or_default() += 1;
    }

    pub fn remove(&mut self, company_id: &CompanyId) {
        match self.0.get_mut(company_id) {
            Some(count) if *count > 1 => *count -= 1,
            _ => drop(self.0.remove(company_id)),
        }
    }

    /// Whether a company gets one more call, when the node has `live` calls of at most `capacity`. `shared` when the cluster
    /// serves other companies too.
    pub fn admits(&self, company_id: &CompanyId, live: usize, capacity: usize, shared: bool) -> bool {
        let reserved = if shared { capacity / RESERVED_PART } else { 0 };
        // The even part allows for one more company than there are now, so that a new company also finds room.
        let ours = self.0.get(company_id).copied().unwrap_or(0);
        let others = self.0.len() - usize::from(ours > 0);
        live < capacity - reserved || (live < capacity && (ours + 1) * (others + 2) <= capacity)
    }
}

#[derive(Debug, Clone, Copy)]
pub struct CallerIdentity<'a> {
    /// The number, which a trusted trunk may give also when it is withheld.
    pub number: Option<&'a PhoneNumber>,
    /// The caller withheld the number (RFC 3325).
    pub withheld: bool,
}

impl CallerIdentity<'_> {
    pub fn blocked(&self, directory: &Directory, company_id: &CompanyId, at: Timestamp) -> bool {
        self.number.is_some_and(|number| directory.blocked(number, Some(company_id), at))
            || (self.withheld && directory.withheld_blocked(Some(company_id), at))
    }
}

/// How the directory treats an inbound call.
#[derive(Debug)]
pub struct Admission {
    /// The flow, or the refusal.
    pub plan: Plan,
    pub cell: Cell,
    /// `Company: Queue`, for the agent's phone.
    pub shown_as: String,
}

/// Admits a call to a flow. `flow_id` is `None` for a number that is not defined. `leg` gives ids for legs to external numbers.
pub fn admit(
    directory: &Directory,
    caller: CallerIdentity<'_>,
    flow_id: Option<&FlowId>,
    leg: &dyn Fn() -> LegId,
    at: Timestamp,
) -> Admission {
    let refuse = |company_id, flow_id, cause, cell| Admission {
        plan: Plan::Refuse { company_id, flow_id, cause, status: None },
        cell,
        shown_as: String::new(),
    };
    let found = flow_id.and_then(|it| directory.flow(it, at)).and_then(|flow| {
        Some((directory.company(&flow.company_id, at)?, flow, directory.queue(&flow.queue_id, at)?))
    });
    let Some((company, flow, queue)) = found else {
        return refuse(None, None, ContactEndCause::UnknownNumber, Cell(0));
    };
    if caller.blocked(directory, &company.company_id, at) {
        let (company_id, flow_id) = (Some(company.company_id.clone()), Some(flow.flow_id.clone()));
        return refuse(company_id, flow_id, ContactEndCause::Blocked, company.cell);
    }
    let service = DestinationResolver::new(directory, at, leg).service(company, flow, queue);
    Admission { plan: Plan::Serve(Box::new(service)), cell: company.cell, shown_as: shown_as(company, queue) }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Companies call one after the other. Returns how many calls of each got in.
    fn admitted(capacity: usize, shared: bool, turns: &[(&str, usize)]) -> Vec<usize> {
        let (mut load, mut live) = (CallLoad::default(), 0);
        let mut calls = |name: &str| {
            let company_id = CompanyId::from_name(name).unwrap();
            let admitted = load.admits(&company_id, live, capacity, shared);
            if admitted {
                live += 1;
                load.add(company_id);
            }
            admitted
        };
        turns.iter().map(|(name, times)| (0..*times).filter(|_| calls(name)).count()).collect()
    }

    #[test]
    fn a_company_that_floods_a_node_leaves_room_for_the_others() {
        assert_eq!(admitted(800, true, &[("a", 5_000), ("b", 60), ("c", 30), ("a", 9)]), [700, 60, 30, 0]);
        assert_eq!(admitted(800, true, &[("a", 5_000), ("b", 5_000)]), [700, 100]);
        assert_eq!(admitted(800, false, &[("a", 5_000)]), [800], "there is no other company");
        assert_eq!(admitted(1, true, &[("a", 2), ("b", 1)]), [1, 0]);
    }
}
