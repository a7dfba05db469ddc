//! Enforces the declarations of `stored-fields.txt` on every append.

use trunkline_model::vocabulary::{Cell, LogName, Position, is_sealed};
use trunkline_proto::stored_fields::StoredFields;
use trunkline_runtime_log::archive::Snapshots;
use trunkline_runtime_log::{AppendTicket, EventLog, LogError, ReadFrom, Record, RecordStream, SharedLog};

/// A log that panics at a clear value in a field that is declared `sealed`, because no erasure would reach that value.
/// It decodes each record, so only debug builds use it.
pub struct SealedLog {
    pub log: SharedLog,
    pub fields: &'static StoredFields,
}

#[tonic::async_trait]
impl EventLog for SealedLog {
    fn append(&self, log: LogName, cell: Cell, record: Record) -> Result<AppendTicket, LogError> {
        for it in self.fields.of_facts(&record.payload).iter().flatten().filter(|it| it.class == "sealed") {
            assert!(is_sealed(&it.text) || it.text.trim().is_empty(), "{} is written in the clear", it.field);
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
    use trunkline_runtime_log::history::fence;

    use super::*;
    use trunkline_runtime_log::MemoryLog;

    #[test]
    #[should_panic(expected = "agents.ContactNoted.note is written in the clear")]
    fn a_clear_value_in_a_sealed_field_is_not_appended() {
        let fields = StoredFields::new(DescriptorPool::decode(trunkline_schemas::DESCRIPTOR).unwrap());
        let log = SealedLog { log: Arc::new(MemoryLog::default()), fields: Box::leak(Box::new(fields)) };
        let noted = AgentFact::ContactNoted {
            agent_id: id("agt_1"),
            offer_id: id("ofr_1"),
            contact_id: id("ctc_1"),
            note: "Anna".to_owned(),
        };
        let payload = AgentFact::encode_outcome(&FactRecorder::default().outcome(0, [noted]));
        drop(log.append(LogName::Agents, Cell(0), Record { payload, ..fence("test/0", Epoch(1), "") }));
    }
}
