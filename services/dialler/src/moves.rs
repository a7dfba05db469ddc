//! The dialler's part in a company's move.

use std::collections::BTreeSet;

use tonic::Status;
use trunkline_dialler_rules::{CALLS_FOLLOWED_FOR, is_copied};
use trunkline_directory_rules::moves::{CellMoves, CompanyMove};
use trunkline_model::facts::{AnyFact, MoveStep, Recorded};
use trunkline_model::vocabulary::{CompanyId, ContactId, LogName, Millis, Timestamp};
use trunkline_runtime_host::cell_host::moves::MovingService;

use crate::context::Context;
use crate::port::Port;
use crate::{erasures, recovery};

impl MovingService for Context {
    const FOLLOWED_FOR: Millis = CALLS_FOLLOWED_FOR;

    fn other_logs(moves: CellMoves<'_>, moved: &CompanyMove) -> &'static [LogName] {
        match moves.directory.has_had_campaign(&moved.company_id, moved.at) {
            true => &[LogName::Contacts, LogName::Agents],
            false => &[],
        }
    }

    fn selects(
        moves: CellMoves<'_>,
        moved: &CompanyMove,
        seen: &mut BTreeSet<ContactId>,
        fact: &Recorded<AnyFact>,
    ) -> bool {
        is_copied(moves, moved, seen, fact)
    }

    fn record(decision: &mut Self::Decision<'_>, company_id: &CompanyId, step: MoveStep) {
        decision.record_move(company_id, step);
    }

    async fn leave(port: &Port, moved: &CompanyMove) -> Result<(), Status> {
        let moved = moved.clone();
        Ok(port.caught_up().run(move |it| it.release_company(&moved)).await?)
    }

    fn arrive(
        _: &Port,
        decision: &mut Self::Decision<'_>,
        moved: &CompanyMove,
        lost_at: Option<Timestamp>,
    ) -> bool {
        decision.adopt_company(moved, lost_at);
        decision.moves().holds(&moved.company_id)
    }

    async fn apply_journal(port: &Port) {
        recovery::apply_entries(port, false).await;
    }

    async fn resume_company(port: &Port, moved: &CompanyMove) -> Result<(), Status> {
        // The former cell may not have finished them.
        for it in port
            .context()
            .platform
            .keys
            .erasures()
            .iter()
            .filter(|it| it.company_id == moved.company_id.as_str())
        {
            erasures::finish(port, it).await?;
        }
        Ok(())
    }
}
