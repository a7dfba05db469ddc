//! The certification gate: which agents may serve the companies that require a certification.
//!
//! The gate is no skill, because a step of a plan replaces the required skills, and a deleted skill is no longer required.

use std::collections::{BTreeMap, BTreeSet};

use super::pools::AgentNo;
use crate::state::waiting::Waiting;
use crate::state::want::Want;
use trunkline_directory_rules::Directory;
use trunkline_model::vocabulary::{AgentId, CompanyId, Timestamp};

/// The number of a gate. Companies that require no certification share gate 0, which admits every agent, and so share pools.
pub(super) type GateNo = usize;

/// What an agent must fulfil for a contact: its requirements, and the certification of its company.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Need<'a> {
    pub want: &'a Want,
    company_id: Option<&'a CompanyId>,
}

impl<'a> Need<'a> {
    pub(crate) fn of(want: &'a Want, company_id: &'a CompanyId) -> Self {
        Self { want, company_id: Some(company_id) }
    }
}

impl<'a> From<&'a Waiting> for Need<'a> {
    fn from(waiting: &'a Waiting) -> Self {
        Self::of(&waiting.want, &waiting.company_id)
    }
}

/// Only tests may leave the company out.
#[cfg(test)]
impl<'a> From<&'a Want> for Need<'a> {
    fn from(want: &'a Want) -> Self {
        Self { want, company_id: None }
    }
}

/// The certified agents of each company that requires a certification, at one instant.
#[derive(Debug, Default)]
pub(crate) struct Gates {
    numbers: BTreeMap<CompanyId, GateNo>,
    /// Of gate 1, 2, and so on.
    certified: Vec<BTreeSet<AgentNo>>,
}

impl Gates {
    pub(crate) fn of(
        directory: &Directory,
        now: Timestamp,
        number: impl Fn(&AgentId) -> Option<AgentNo>,
    ) -> Self {
        let mut gates = Self::default();
        let companies = directory.last_companies(now).map(|it| &it.company_id);
        for company_id in companies.filter(|it| directory.certification_required(it, now)) {
            let agents = directory.last_certifications(company_id).map(|it| &it.certification.agent_id);
            let agents = agents.filter(|it| directory.certified(it, company_id, now));
            gates.certified.push(agents.filter_map(&number).collect());
            gates.numbers.insert(company_id.clone(), gates.certified.len());
        }
        gates
    }

    pub(super) fn gate(&self, need: Need<'_>) -> GateNo {
        need.company_id.and_then(|it| self.numbers.get(it)).copied().unwrap_or(0)
    }

    pub(super) fn admits(&self, gate: GateNo, agent: AgentNo) -> bool {
        gate == 0 || self.certified[gate - 1].contains(&agent)
    }
}
