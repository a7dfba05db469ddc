//! The part of channels in a company's move.

use std::collections::BTreeSet;

use tonic::Status;
use trunkline_channels_rules::{Index, is_copied};
use trunkline_directory_rules::moves::{CellMoves, CompanyMove};
use trunkline_model::facts::{AnyFact, MoveStep, Recorded};
use trunkline_model::vocabulary::{CompanyId, ContactId, LogName, Millis, Timestamp};
use trunkline_runtime_host::cell_host::moves::MovingService;

use crate::context::Context;
use crate::port::{Port, SENDING_WAIT_MAX};
use crate::{erasure, recovery};

/// The most contacts that one record ends.
const INTERRUPTED_COUNT_MAX: usize = 100;

impl MovingService for Context {
    const FOLLOWED_FOR: Millis = Millis::ZERO;

    fn other_logs(_: CellMoves<'_>, _: &CompanyMove) -> &'static [LogName] {
        &[LogName::Contacts]
    }

    fn selects(
        moves: CellMoves<'_>,
        moved: &CompanyMove,
        seen: &mut BTreeSet<ContactId>,
        fact: &Recorded<AnyFact>,
    ) -> bool {
        is_copied(Index(moves.rows), &moved.company_id, seen, &fact.fact)
    }

    fn record(decision: &mut Self::Decision<'_>, company_id: &CompanyId, step: MoveStep) {
        decision.record_move(company_id, step);
    }

    async fn leave(port: &Port, moved: &CompanyMove) -> Result<(), Status> {
        if port.is_sending(&moved.company_id) && port.platform().clock.now() < moved.at + SENDING_WAIT_MAX {
            return Ok(());
        }
        for part in
            port.read(|index| index.thread_contacts_of(&moved.company_id))?.chunks(INTERRUPTED_COUNT_MAX)
        {
            let part = part.to_vec();
            port.run(move |it| part.iter().for_each(|contact_id| it.interrupt_thread(contact_id))).await?;
        }
        // Another company's failure must not keep this one.
        let purged = Box::pin(erasure::purge(port)).await;
        let moved = moved.clone();
        port.run(move |it| it.release_company(&moved)).await?;
        Ok(purged?)
    }

    fn arrive(
        port: &Port,
        decision: &mut Self::Decision<'_>,
        moved: &CompanyMove,
        lost_at: Option<Timestamp>,
    ) -> bool {
        // Another cell may have erased what a company's earlier stay left in them.
        port.content().clear_caches();
        decision.adopt_company(moved, lost_at);
        decision.moves().holds(&moved.company_id)
    }

    async fn apply_journal(port: &Port) {
        recovery::apply_entries(port, false).await;
    }

    async fn resume_company(port: &Port, moved: &CompanyMove) -> Result<(), Status> {
        loop {
            let company_id = moved.company_id.clone();
            if !port.run(move |it| it.resume_threads(&company_id)).await? {
                break;
            }
        }
        // The former cell may not have finished them.
        for it in
            port.platform().keys.erasures().iter().filter(|it| it.company_id == moved.company_id.as_str())
        {
            Box::pin(erasure::finish(port, it)).await?;
        }
        Ok(())
    }
}
