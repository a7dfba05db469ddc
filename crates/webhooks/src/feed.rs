//! The event feed. It reads the logs directly, and its cursor holds the position, so the server keeps nothing about a client.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use trunkline_model::facts::{AgentFact, ContactFact, ThreadFact};
use trunkline_model::kernel::{restored, saved};
use trunkline_model::vocabulary::{Cell, CompanyId, Millis, Timestamp};
use trunkline_proto::convert::WireFact;
use trunkline_runtime_host::sources::Marks;
use trunkline_runtime_log::LogError;
use trunkline_webhooks_rules::{Event, EventSource};

use crate::cell::{CellHost, EVENT_LOGS};
use crate::checkpoints::mark_of;

/// The records of one partition that one request reads at most. Most belong to other companies.
const RECORD_COUNT_MAX: usize = 20_000;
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
        host: &CellHost,
        company_id: &CompanyId,
        size: usize,
    ) -> Result<Page, LogError> {
        let now = host.context.platform.clock.now();
        host.recoveries.check(&self.marks)?;
        let cells = host
            .complete_marks(company_id, self.since.max(self.complete_at - OVERLAP), &mut self.marks)
            .await;
        let mut page = Page { events: Vec::new(), more: false };
        for cell in cells {
            // Each log has its share of a page, so that a busy one cannot starve the others.
            self.read_log::<ThreadFact>(host, cell, company_id, size.div_ceil(2), &mut page).await?;
            self.read_log::<AgentFact>(host, cell, company_id, size - size / 4, &mut page).await?;
            self.read_log::<ContactFact>(host, cell, company_id, size, &mut page).await?;
            if page.more {
                return Ok(page);
            }
        }
        self.complete_at = now;
        Ok(page)
    }

    /// Reads one partition until its end, or until the page has `size` events.
    async fn read_log<F: WireFact + EventSource>(
        &mut self,
        host: &CellHost,
        cell: Cell,
        company_id: &CompanyId,
        size: usize,
        page: &mut Page,
    ) -> Result<(), LogError> {
        let log = &host.context.platform.log;
        let Some(end) = log.end(F::LOG, cell).await? else { return Ok(()) };
        if self.marks.0.get(&(F::LOG, cell)).is_some_and(|it| it.position == end) {
            return Ok(());
        }
        let mut reader = self.marks.reader::<F>(log, cell).await?;
        for _ in 0..RECORD_COUNT_MAX {
            let Some(record) = reader.next_to(end).await? else { break };
            let events = host.recoveries.events(cell, &record, company_id).into_iter();
            page.events.extend(events.filter(|it| it.at >= self.since));
            if page.events.len() >= size {
                break;
            }
        }
        page.more |= reader.position() < Some(end);
        self.marks.0.extend(mark_of(&reader).map(|mark| ((F::LOG, cell), mark)));
        Ok(())
    }
}
