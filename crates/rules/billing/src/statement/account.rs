//! What one contact, agent or item adds to the section of one price.

use super::rows::{EntryOrigin, EntrySubject, RowKind, RowSums};
use trunkline_model::vocabulary::{QueueId, Timestamp};

/// The ledger adds what it has measured, and the report's side takes off what it expects. The rest is the residual.
#[derive(Debug, Default)]
pub(super) struct Account {
    pub began_at: Option<Timestamp>,
    /// When the last of its ledger entries ended.
    pub ended_at: Option<Timestamp>,
    pub queue_id: Option<QueueId>,
    /// Why report and ledger may differ.
    pub excuse: Option<RowKind>,
    pub billed: i64,
    rows: Vec<(RowKind, i64)>,
    /// By queue; `None` for quantities that name none.
    residuals: Vec<(Option<QueueId>, i64)>,
}

impl Account {
    pub fn add(&mut self, kind: RowKind, quantity: i64) {
        match self.rows.iter_mut().find(|(known, _)| *known == kind) {
            _ if quantity == 0 => {}
            Some((_, sum)) => *sum += quantity,
            None => self.rows.push((kind, quantity)),
        }
    }

    pub fn add_residual(&mut self, queue_id: Option<&QueueId>, quantity: i64) {
        match self.residuals.iter_mut().find(|(known, _)| known.as_ref() == queue_id) {
            _ if quantity == 0 => {}
            Some((_, sum)) => *sum += quantity,
            None => self.residuals.push((queue_id.cloned(), quantity)),
        }
    }

    /// Adds the net quantity that the price and the report put into different months.
    pub fn add_crossing(&mut self, quantity: i64) {
        self.add(if quantity > 0 { RowKind::OtherReports } else { RowKind::OtherMonths }, quantity);
    }

    /// Notes a ledger entry that lasted from `began_at` to `ended_at`.
    pub fn note(&mut self, queue_id: Option<&QueueId>, began_at: Timestamp, ended_at: Timestamp) {
        if self.began_at.is_none_or(|it| began_at < it) {
            (self.began_at, self.queue_id) = (Some(began_at), queue_id.cloned());
        }
        self.ended_at = self.ended_at.max(Some(ended_at));
    }

    /// Writes its entries. Work that ended after `settled_until` may still be missing on one side. `earlier` says that an earlier
    /// release measured some of the subject's work.
    pub fn close(
        self,
        subject: &EntrySubject,
        settled_until: Timestamp,
        earlier: bool,
        sums: &mut RowSums<'_>,
    ) {
        let origin = EntryOrigin { subject, queue_id: self.queue_id.as_ref(), began_at: self.began_at };
        self.rows.iter().for_each(|(kind, quantity)| sums.add(*kind, origin, *quantity));
        sums.add(RowKind::Billed, origin, self.billed);
        let kind = match self.excuse {
            Some(kind) => kind,
            None if self.ended_at > Some(settled_until) => RowKind::InProgress,
            None if earlier => RowKind::EarlierRelease,
            None => RowKind::Unexplained,
        };
        if kind != RowKind::Unexplained {
            return sums.add(kind, origin, self.residuals.iter().map(|(_, it)| it).sum());
        }
        for (queue_id, quantity) in &self.residuals {
            sums.add(
                kind,
                EntryOrigin { queue_id: queue_id.as_ref().or(origin.queue_id), ..origin },
                *quantity,
            );
        }
    }
}
