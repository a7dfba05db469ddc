//! What recoveries mean for events: new ids after lost records, and positions that no longer exist.

use ring::digest::{SHA256, digest};
use trunkline_model::facts::Delivered;
use trunkline_model::vocabulary::{Cell, CompanyId, EventId};
use trunkline_proto::convert::WireFact;
use trunkline_runtime_host::sources::Marks;
use trunkline_runtime_log::history::{Recovery, recoveries};
use trunkline_runtime_log::{LogError, SharedLog};
use trunkline_webhooks_rules::{Event, EventSource};

pub(crate) struct Recoveries(Vec<Recovery>);

impl Recoveries {
    pub async fn read(log: &SharedLog) -> Result<Self, LogError> {
        recoveries(log).await.map(Self)
    }

    /// The events of a record for a company.
    ///
    /// A fact's id follows from its stream and sequence, so a lost fact may have had it. After a recovery that lost records an
    /// event's id therefore also depends on that history. The position says which one, so the id is the same at every reading.
    pub fn events<F: WireFact + EventSource>(
        &self,
        cell: Cell,
        record: &Delivered<F>,
        company_id: &CompanyId,
    ) -> Vec<Event> {
        let history =
            self.0.iter().rfind(|it| it.records_lost && record.position.0 >= it.kept_count(F::LOG, cell));
        let events = record.outcome.facts.iter().filter_map(|it| F::event(it, company_id));
        events
            .map(|event| match history {
                Some(recovery) => Event { id: id_in_history(&recovery.history_id, &event.id), ..event },
                None => event,
            })
            .collect()
    }

    /// # Errors
    /// When a mark is among records that a recovery lost. A log that has grown again would hide that, and events would be skipped.
    pub fn check(&self, marks: &Marks) -> Result<(), LogError> {
        let lost = marks.0.iter().find(|((log, cell), mark)| {
            self.0.iter().any(|it| it.records_lost && it.outdates(*log, *cell, mark.position, &mark.fence))
        });
        lost.map_or(Ok(()), |(&(log, cell), mark)| {
            Err(LogError::NoSuchPosition { log, cell, position: mark.position, end: None })
        })
    }
}

/// A digest, because both ids together may be too long for one.
fn id_in_history(history_id: &str, fact_id: &EventId) -> EventId {
    let digest = digest(&SHA256, format!("{history_id} {fact_id}").as_bytes());
    let name = digest.as_ref()[..16].iter().fold(0_u128, |name, byte| (name << 8) | u128::from(*byte));
    EventId::from_name(&format!("h-{name:032x}")).expect("a letter and hex are an id")
}
