//! The event feed. It reads the logs directly, and its cursor holds the position, so the server keeps nothing about a client.

use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use trunkline_model::kernel::{restored, saved};
use trunkline_model::vocabulary::{CompanyId, Millis, Timestamp};
use trunkline_runtime_host::sources::Marks;
use trunkline_webhooks_rules::{Event, sort_by_time};

use crate::TaskError;
use crate::cell::{CellHost, EVENT_LOGS};
use crate::reader::EventReader;

/// The records that one request reads at most. Most belong to other companies.
const RECORD_COUNT_MAX: usize = 50_000;
/// How far before its cursor's time a company that has moved is looked for in its new cell.
const OVERLAP: Millis = Millis::from_secs(3_600);
const VERSION: u8 = 1;

/// A position in the feed. A client that alters it can read nothing but its own company's events.
pub(crate) struct Cursor {
    /// Earlier events are left out.
    since: Timestamp,
    /// When the cursor was last at the end of the logs.
    complete_at: Timestamp,
    marks: Marks,
}

pub(crate) struct Page {
    pub events: Vec<Event>,
    pub more: bool,
}

impl Cursor {
    pub fn at(since: Timestamp) -> Self {
        Self { since, complete_at: since, marks: Marks::default() }
    }

    pub fn parse(text: &str) -> Option<Self> {
        let bytes = URL_SAFE_NO_PAD.decode(text).ok()?;
        let ((since, complete_at), marks): ((Timestamp, Timestamp), Vec<u8>) =
            restored(bytes.strip_prefix(&[VERSION])?)?;
        let marks =
            Marks::from_bytes(&marks).filter(|it| it.0.keys().all(|(log, _)| EVENT_LOGS.contains(log)))?;
        (complete_at >= Timestamp(0)).then_some(Self { since, complete_at, marks })
    }

    pub fn encode(&self) -> String {
        let value = saved(&((self.since, self.complete_at), self.marks.to_bytes()));
        URL_SAFE_NO_PAD.encode([vec![VERSION], value].concat())
    }

    /// Reads about `size` events, and moves behind them.
    pub async fn read(
        &mut self,
        host: &Arc<CellHost>,
        company_id: &CompanyId,
        size: usize,
    ) -> Result<Page, TaskError> {
        let now = host.context.platform.clock.now();
        host.recoveries.check(&self.marks)?;
        let cells = host
            .complete_marks(company_id, self.since.max(self.complete_at - OVERLAP), &mut self.marks)
            .await;
        let mut reader =
            EventReader::open(host, (company_id, self.since), (&cells, &self.marks), false).await?;
        let mut events = Vec::new();
        for _ in 0..RECORD_COUNT_MAX {
            let Some(record) = reader.next().await? else { break };
            self.marks.0.extend(record.mark);
            events.extend(record.events);
            if events.len() >= size {
                break;
            }
        }
        let more = reader.has_more();
        if !more {
            self.complete_at = now;
        }
        Ok(Page { events: sort_by_time(events), more })
    }
}
