//! The certification gate: which agents may serve the companies that require a certification, or hold agents for unread news.
//!
//! The gate is no skill, because a step of a plan replaces the required skills, and a deleted skill is no longer required.

use std::collections::{BTreeMap, BTreeSet};

use super::pools::AgentNo;
use crate::state::waiting::Waiting;
use crate::state::want::Want;
use trunkline_directory_rules::Directory;
use trunkline_model::vocabulary::{AgentId, CompanyId, Timestamp, WantedBecause};

/// The number of a gate. Companies that require no certification and hold no agent share gate 0, which admits every agent, and so share pools.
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

/// Why a gate stops an agent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Barrier {
    NotCertified,
    UnreadNews,
}

#[derive(Debug)]
struct Gate {
    /// `None` when the company requires no certification.
    certified: Option<BTreeSet<AgentNo>>,
    held: BTreeSet<AgentNo>,
}

/// The gate of each company that requires a certification or holds an agent, at one instant.
#[derive(Debug, Default)]
pub(crate) struct Gates {
    numbers: BTreeMap<CompanyId, GateNo>,
    /// Of gate 1, 2, and so on.
    gates: Vec<Gate>,
}

impl Gates {
    pub(crate) fn of(
        directory: &Directory,
        now: Timestamp,
        number: impl Fn(&AgentId) -> Option<AgentNo>,
    ) -> Self {
        let mut gates = Self::default();
        for company_id in directory.last_companies(now).map(|it| &it.company_id) {
            let certified = directory.certification_required(company_id, now).then(|| {
                let agents = directory.last_certifications(company_id).map(|it| &it.certification.agent_id);
                agents.filter(|it| directory.certified(it, company_id, now)).filter_map(&number).collect()
            });
            let held: BTreeSet<_> =
                directory.news_holds(company_id, now).filter_map(|(it, _)| number(it)).collect();
            if certified.is_some() || !held.is_empty() {
                gates.gates.push(Gate { certified, held });
                gates.numbers.insert(company_id.clone(), gates.gates.len());
            }
        }
        gates
    }

    pub(super) fn gate(&self, need: Need<'_>) -> GateNo {
        need.company_id.and_then(|it| self.numbers.get(it)).copied().unwrap_or(0)
    }

    pub(super) fn barrier(&self, gate: GateNo, agent: AgentNo) -> Option<Barrier> {
        let Gate { certified, held } = &self.gates[gate.checked_sub(1)?];
        if certified.as_ref().is_some_and(|it| !it.contains(&agent)) {
            return Some(Barrier::NotCertified);
        }
        held.contains(&agent).then_some(Barrier::UnreadNews)
    }
}

/// Whether a contact ignores the hold of its wanted agent. A supervisor's take-over reaches routing as a consultation, and must
/// go through. Media itself refuses an ordinary consultation with a held agent.
pub(crate) fn ignores_hold(waiting: &Waiting) -> bool {
    waiting.wanted.as_ref().is_some_and(|it| it.because == WantedBecause::Consulted)
}
