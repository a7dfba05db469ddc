//! A company leaves or joins the cell. Its calls go on, and the new cell settles them.

use trunkline_directory_rules::moves::{CellMoves, CompanyMove};
use trunkline_model::facts::campaigns::{CampaignFact, PERMIT_MS};
use trunkline_model::facts::{Company, MoveStage, MoveStep};
use trunkline_model::kernel::rows::write;
use trunkline_model::vocabulary::{CompanyId, LogName, Timestamp};

use super::Decision;
use super::links::MATCHING_WAIT_MAX;
use crate::CALLS_FOLLOWED_FOR;
use crate::fold::is_pooled;
use crate::index::key;

impl Decision<'_> {
    pub fn moves(&self) -> CellMoves<'_> {
        CellMoves {
            rows: &*self.rows,
            directory: self.directory,
            log: LogName::Campaigns,
            cell: self.state.cell,
            now: self.now,
        }
    }

    /// Whether facts were left out, because the cell does not hold their company.
    pub fn met_moving_company(&self) -> bool {
        self.met_moving_company
    }

    /// `None` is the operator.
    pub(super) fn holds(&self, company_id: Option<&CompanyId>) -> bool {
        company_id.is_none_or(|it| self.moves().holds(it))
    }

    /// Unless the cell holds the company, sets a row that asks for work aside until it does. Returns whether it did. This is no fact.
    pub(super) fn postpones(&mut self, company_id: &CompanyId, key: &str) -> bool {
        let postponed = !self.moves().holds(company_id);
        if postponed && let Some(row) = self.rows.get(key) {
            self.rows.remove(key);
            write(self.rows, &key::postponed(company_id, key), &(key.to_owned(), row));
        }
        postponed
    }

    pub fn record_move(&mut self, company_id: &CompanyId, step: MoveStep) {
        self.record(CampaignFact::MoveAdvanced {
            company_id: company_id.clone(),
            cell: self.state.cell,
            step,
        });
    }

    /// A company that is leaving still needs agents for the calls that ring.
    pub(super) fn paces(&self, company: &Company) -> bool {
        let (moves, company_id) = (self.moves(), &company.company_id);
        let was_here =
            || self.directory.moves(moves.log, company_id, self.now).iter().any(|it| it.from == moves.cell);
        (company.cell == moves.cell || was_here()) && moves.holds(company_id)
    }

    /// No call begins that could still ring when its agents change their cell.
    pub(super) fn has_left_by(&self, company_id: &CompanyId, at: Timestamp) -> bool {
        [self.now, at].into_iter().any(|at| !self.directory.is_in_cell(company_id, self.state.cell, at))
    }

    /// Gives the company up, unless a call rings or is in no log yet. Only this cell has its agents, and can find that it was never placed.
    pub fn release_company(&mut self, moved: &CompanyMove) {
        let mut live = self.index().live();
        live.retain(|it| it.0.company_id == moved.company_id);
        if self.moves().holds(&moved.company_id)
            && live.iter().any(|(attempt, progress)| {
                attempt.node_id.is_some()
                    && (!progress.begun || is_pooled(attempt.mode) && progress.needs_agent())
            })
        {
            return;
        }
        // A third cell would not see the end of a call in the cell before this one.
        let arrival = self
            .moves()
            .arrival(&moved.company_id)
            .filter(|it| it.from != moved.to && self.now < it.at + CALLS_FOLLOWED_FOR);
        if arrival.is_some_and(|it| {
            live.iter().any(|(call, _)| call.node_id.is_some() && call.permitted_at < it.at + PERMIT_MS)
        }) {
            return;
        }
        for (attempt, _) in live {
            self.state.inquiries.remove(&attempt.attempt_id);
            self.state.queued_notices.remove(&attempt.attempt_id);
        }
        self.record_move(&moved.company_id, self.moves().step(moved, MoveStage::Left));
    }

    /// Takes the company on. `lost_at` is a loss for which its campaigns may not be paused yet.
    pub fn adopt_company(&mut self, moved: &CompanyMove, lost_at: Option<Timestamp>) {
        if self.awaits_threads(moved) {
            return;
        }
        self.record_move(&moved.company_id, self.moves().step(moved, MoveStage::Arrived));
        // As a new owner does, wait for the calls that no owner has matched.
        let awaited_from =
            self.state.resumed_from.filter(|_| self.now.since(self.state.started_at) < MATCHING_WAIT_MAX);
        (self.state.started_at, self.state.resumed_from) =
            (self.now, Some(awaited_from.map_or(moved.at, |it| it.min(moved.at))));
        self.rows.remove(key::SCRUBBED);
        if let Some(lost_at) = lost_at {
            self.pause_for_recovery(lost_at);
        }
    }

    /// Without its threads, the company's notices would count as lost.
    fn awaits_threads(&self, moved: &CompanyMove) -> bool {
        let (threads, company_id) = (CellMoves { log: LogName::Threads, ..self.moves() }, &moved.company_id);
        let mut campaigns =
            self.directory.last_company(company_id, self.now).into_iter().flat_map(|it| &it.campaigns);
        let notifies = campaigns.any(|it| it.inbox_id.is_some())
            || self.index().live().iter().any(|(it, _)| it.company_id == *company_id && it.node_id.is_none());
        notifies
            && self.directory.moves(threads.log, company_id, self.now).contains(moved)
            && threads.progress(company_id).is_none_or(|it| it.done_at < moved.at)
    }
}
