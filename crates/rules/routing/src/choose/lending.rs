//! When a company's dedicated agents may serve other companies.
//!
//! - **H, lending.** An agent whose `team_company` has `lending` gets another company's contact only if that company may borrow,
//!   and each of the lender's call and chat queues that the agent can serve has an agent to spare: its recent service level reaches
//!   the target, and more agents are available than contacts wait there plus `keep_free`.
//!
//! The rule does not apply where a person chose the agent, as in a transfer. It reads only folded state, so a new owner decides alike.

use std::collections::BTreeMap;

use super::availability::Availability;
use super::pools::{AgentNo, PoolNo, Pools};
use crate::engine::Router;
use crate::state::book::RoutingState;
use crate::state::waiting::Waiting;
use trunkline_model::facts::{Company, Lending, Queue};
use trunkline_model::vocabulary::{Channel, CompanyId, Millis, QueueId, WantedBecause};

/// The companies that lend agents on conditions.
#[derive(Debug, Default)]
pub(crate) struct Lenders {
    lenders: Vec<Lender>,
    /// The index of each dedicated agent's lender.
    of_agent: BTreeMap<AgentNo, usize>,
}

#[derive(Debug)]
struct Lender {
    company_id: CompanyId,
    lending: Lending,
    queues: Vec<LenderQueue>,
}

/// A queue whose service level lending must not endanger.
#[derive(Debug)]
struct LenderQueue {
    queue_id: QueueId,
    pool: PoolNo,
    threshold: Millis,
    target_basis_points: u32,
    /// The available agents that the queue keeps; `None` while its service level is too low to lend any.
    kept_count: Option<u32>,
    /// Whether it had an agent to spare at the last review.
    spare: bool,
}

impl LenderQueue {
    fn of(company: &Company, lending: &Lending, queue: &Queue, pool: PoolNo) -> Self {
        let goal = company.service_goal(queue);
        let own = Some(lending.service_level_basis_points).filter(|it| *it > 0);
        Self {
            queue_id: queue.queue_id.clone(),
            pool,
            threshold: goal.definition.threshold_ms,
            target_basis_points: own.unwrap_or(goal.basis_points),
            kept_count: None,
            spare: false,
        }
    }
}

impl Waiting {
    /// The company that would borrow an agent for this contact; `None` when a person chose the agent.
    pub(crate) fn borrower(&self) -> Option<&CompanyId> {
        let chosen = self.wanted.as_ref().is_some_and(|it| it.because != WantedBecause::LastAgent);
        (!chosen).then_some(&self.company_id)
    }
}

impl Pools {
    /// Whether rule H lets an agent serve a company. `borrower` is called only for a lender's agent.
    pub(crate) fn lends<'a>(&self, agent: AgentNo, borrower: impl FnOnce() -> Option<&'a CompanyId>) -> bool {
        let Some(lender) = self.lenders.of_agent.get(&agent).map(|it| &self.lenders.lenders[*it]) else {
            return true;
        };
        let Some(borrower) = borrower().filter(|it| **it != lender.company_id) else { return true };
        let (borrowers, pools) = (&lender.lending.borrowers, &self.agents[agent as usize].pools);
        let mut served =
            lender.queues.iter().filter(|queue| pools.iter().any(|(pool, _)| *pool == queue.pool));
        (borrowers.is_empty() || borrowers.contains(borrower))
            && served
                .all(|it| spare(it.kept_count, self.pools[it.pool as usize].count(Availability::Available)))
    }

    /// Updates what each lender's queues keep. Returns whether a queue has an agent to spare that had none.
    pub(crate) fn review_lenders(&mut self, book: &RoutingState) -> bool {
        let mut opened = false;
        for Lender { lending, queues, .. } in &mut self.lenders.lenders {
            for queue in queues {
                let pace = book.pace(&queue.queue_id);
                let safe = pace.is_none_or(|it| it.reaches(queue.target_basis_points, queue.threshold));
                let kept_count = lending.free_agent_count.saturating_add(book.waiting_in(&queue.queue_id));
                queue.kept_count = safe.then_some(kept_count);
                let now =
                    spare(queue.kept_count, self.pools[queue.pool as usize].count(Availability::Available));
                opened |= now && !queue.spare;
                queue.spare = now;
            }
        }
        opened
    }
}

fn spare(kept_count: Option<u32>, available_count: u32) -> bool {
    kept_count.is_some_and(|kept_count| available_count > kept_count)
}

impl Router {
    /// The lenders of the current directory. The pools of its queues exist.
    pub(crate) fn lenders(&self) -> Lenders {
        let (directory, now, mut all) = (&self.directory, self.now, Lenders::default());
        for company in directory.companies(now).filter(|it| it.cell == self.cell) {
            let Some(lending) = &company.lending else { continue };
            let own = Some(&company.company_id);
            let dedicated = directory.agents(now).filter(|it| it.team_company_id.as_ref() == own);
            let index = all.lenders.len();
            all.of_agent.extend(dedicated.filter_map(|it| Some((self.pools.number(&it.agent_id)?, index))));
            // A backlog of e-mails has no callers who wait.
            let queues = directory
                .queues(now)
                .filter(|it| it.company_id == company.company_id)
                .filter(|it| matches!(it.plan.channel, Channel::Voice | Channel::Chat))
                .filter_map(|it| {
                    Some(LenderQueue::of(company, lending, it, self.pools.of_queue(&it.queue_id)?))
                });
            let queues = queues.collect();
            all.lenders.push(Lender {
                company_id: company.company_id.clone(),
                lending: lending.clone(),
                queues,
            });
        }
        all
    }
}
