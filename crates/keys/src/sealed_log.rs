//! Enforces the declarations of `stored-fields.txt` on every append.

use std::collections::BTreeSet;

use parking_lot::Mutex;
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_proto::sealed_fields::SealedFields;
use trunkline_runtime::telemetry::{Telemetry, names};
use trunkline_runtime_log::archive::Snapshots;
use trunkline_runtime_log::{AppendTicket, EventLog, LogError, ReadFrom, Record, RecordStream, SharedLog};

/// A log that refuses a clear value in a field that is declared `sealed`, because no erasure would reach that value.
///
/// The contacts and agents logs take it, and only raise the alarm. Their records come from a spool or from the Raft log, which may be
/// older than the key store, and are sent again until they are taken: a refusal would stop all calls for good.
pub struct SealedLog {
    log: SharedLog,
    fields: SealedFields,
    telemetry: Telemetry,
    /// The fields that an error has been logged for.
    logged: Mutex<BTreeSet<String>>,
    /// Whether it panics instead, so that a test cannot overlook the value.
    panics: bool,
}

impl SealedLog {
    pub fn new(log: SharedLog, fields: SealedFields, telemetry: &Telemetry) -> Self {
        let (telemetry, panics) = (telemetry.clone(), cfg!(debug_assertions));
        Self { log, fields, telemetry, logged: Mutex::default(), panics }
    }
}

#[tonic::async_trait]
impl EventLog for SealedLog {
    fn append(&self, log: LogName, cell: Cell, record: Record) -> Result<AppendTicket, LogError> {
        if let Some(field) = self.fields.clear_field(&record.payload) {
            assert!(!self.panics, "{field} is written in the clear");
            self.telemetry
                .counter(names::LOG_APPENDS_UNSEALED, &[("log", log.as_str()), ("field", field)])
                .inc();
            if !matches!(log, LogName::Contacts | LogName::Agents) {
                return Err(LogError::Unsealed { log, field: field.to_owned() });
            }
            if self.logged.lock().insert(field.to_owned()) {
                tracing::error!(%log, field, "personal data is written in the clear, and cannot be erased from the log");
            }
        }
        self.log.append(log, cell, record)
    }

    async fn read(
        &self,
        log: LogName,
        cell: Cell,
        from: ReadFrom,
    ) -> Result<Box<dyn RecordStream>, LogError> {
        self.log.read(log, cell, from).await
    }

    async fn end(&self, log: LogName, cell: Cell) -> Result<Option<Position>, LogError> {
        self.log.end(log, cell).await
    }

    async fn cut(&self, log: LogName, cell: Cell) -> Result<Option<Position>, LogError> {
        self.log.cut(log, cell).await
    }

    async fn forget(&self, log: LogName, cell: Cell, through: Position) -> Result<(), LogError> {
        self.log.forget(log, cell, through).await
    }

    fn cell_count(&self) -> u32 {
        self.log.cell_count()
    }

    fn snapshots(&self) -> Option<Snapshots> {
        self.log.snapshots()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use prost_reflect::DescriptorPool;
    use trunkline_model::facts::AgentFact;
    use trunkline_model::samples::{FactRecorder, id};
    use trunkline_model::vocabulary::Epoch;
    use trunkline_proto::convert::WireFact as _;
    use trunkline_proto::stored_fields::StoredFields;
    use trunkline_runtime_log::history::fence;

    use super::*;
    use trunkline_runtime_log::MemoryLog;

    #[test]
    fn a_clear_value_in_a_sealed_field_is_counted_and_refused_unless_calls_depend_on_its_log() {
        let fields = StoredFields::new(DescriptorPool::decode(trunkline_schemas::DESCRIPTOR).unwrap());
        let telemetry = Telemetry::off();
        let log = SealedLog::new(Arc::new(MemoryLog::default()), fields.sealed(), &telemetry);
        let log = SealedLog { panics: false, ..log };
        let append = |name: LogName, note: &str| {
            let noted = AgentFact::ContactNoted {
                agent_id: id("agt_1"),
                offer_id: id("ofr_1"),
                contact_id: id("ctc_1"),
                note: note.to_owned(),
            };
            let payload = AgentFact::encode_outcome(&FactRecorder::default().outcome(0, [noted]));
            log.append(name, Cell(0), Record { payload, ..fence("test/0", Epoch(1), "") }).map(drop)
        };
        let field = "agents.ContactNoted.note".to_owned();
        assert_eq!(append(LogName::Quality, "\u{fdd0}sealed"), Ok(()));
        assert_eq!(
            append(LogName::Quality, "Anna"),
            Err(LogError::Unsealed { log: LogName::Quality, field })
        );
        assert_eq!(append(LogName::Agents, "Anna"), Ok(()));
        let metrics = telemetry.metrics().render();
        let counted = metrics.lines().filter(|it| it.starts_with("trunkline_log_appends_unsealed_total{"));
        assert_eq!(counted.map(|it| it.ends_with("} 1")).collect::<Vec<_>>(), [true, true], "{metrics}");
    }
}
