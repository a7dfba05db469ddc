//! The wrap-up codes of each company, as the leader last read them in the directory.
//!
//! The leader checks them when it validates a request, not in the state machine: a code that was accepted stays valid in every
//! replay.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use parking_lot::RwLock;
use trunkline_agent_state_rules::{Slot, State};
use trunkline_directory_rules::Directory;
use trunkline_model::vocabulary::{AgentId, CompanyId, OfferId, Timestamp};

/// The wrap-up codes of the companies that list some. Cheap to clone; clones share their state.
#[derive(Clone, Default)]
pub struct Codes(Arc<RwLock<BTreeMap<CompanyId, BTreeSet<String>>>>);

impl Codes {
    /// Replaces the codes with those of the current directory.
    pub fn learn(&self, directory: &Directory, at: Timestamp) {
        let listed = directory.companies(at).filter(|company| !company.wrap_up_codes.is_empty());
        let codes = listed.map(|company| {
            let codes = company.wrap_up_codes.iter().map(|it| it.code.clone());
            (company.company_id.clone(), codes.collect())
        });
        *self.0.write() = codes.collect();
    }

    /// Clears the codes when this voter stops leading. Otherwise it would refuse codes that are listed later, instead of
    /// redirecting to the leader.
    pub fn forget(&self) {
        self.0.write().clear();
    }

    /// Whether the company of the contact that the agent serves or wraps up lists codes, and this one is not among them.
    pub fn lack(&self, state: &State, agent_id: &str, offer_id: &str, code: &str) -> bool {
        let agent = AgentId::parse(agent_id).ok().and_then(|agent_id| state.agents.get(&agent_id));
        let offer_id = OfferId::parse(offer_id).ok();
        // FinishWrapUp without an offer means the wrap-up, also while the agent serves another contact.
        let offer_id = offer_id.or_else(|| Some(agent?.wrap_ups().next()?.offer_id.clone()));
        let company_id = agent.and_then(|agent| agent.served_slot(offer_id).ok()).map(|slot| match slot {
            Slot::Held(held) => &held.wish.company_id,
            Slot::WrapUp(wrap_up) => &wrap_up.company_id,
        });
        let codes = self.0.read();
        let listed = company_id.and_then(|it| codes.get(it));
        !code.is_empty() && listed.is_some_and(|listed| !listed.contains(code))
    }
}
