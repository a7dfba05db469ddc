//! The agent time of e-mails and tasks.
//!
//! A handle time is contact time, which goes on while the agent works on other contacts. Timesheets have both measures by company
//! and channel, so their ratio stands for each queue of the channel.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use parking_lot::Mutex;
use tonic::Status;
use trunkline_model::vocabulary::{Cell, Channel, CompanyId, Millis, Timestamp};
use trunkline_reporting_rules::Quarter;
use trunkline_work::WorkActivity;
use trunkline_workforce_rules::forecast::{DayDemand, add_days, is_backlog, local_slot, midnight};

use super::demand::{KEPT_FOR, QueueDays};
use crate::service::ReportingApi;
use crate::service::cells::{CellSource, period_args};
use crate::service::timesheets::TIME;

/// A day's timesheets are read for all agents at once, so eight weeks of them would take too long.
const DAY_COUNT: usize = 7;

/// All agents' time in recently read days, by cell and first instant, each with the time of reading.
pub(super) type TimeCache = Arc<Mutex<BTreeMap<(Cell, Timestamp), (Timestamp, Arc<Quarter>)>>>;

impl ReportingApi {
    pub(super) fn set_overlaps(
        &self,
        company_id: &CompanyId,
        histories: &mut QueueDays<DayDemand>,
        zone: &TimeZone,
    ) -> Result<(), Status> {
        let (directory, now) = (&self.configuration()?.directory, self.clock.now());
        let mut channels = BTreeMap::<Channel, Vec<(&Date, &mut DayDemand)>>::new();
        for (queue_id, history) in histories {
            if let Some(queue) = directory.last_queue(queue_id, now).filter(|it| is_backlog(it)) {
                let handled = history.iter_mut().filter(|(_, day)| day.handled.iter().any(|it| *it > 0));
                channels.entry(queue.plan.channel).or_default().extend(handled);
            }
        }
        for (channel, days) in channels {
            let (dates, mut sum) = (BTreeSet::from_iter(days.iter().map(|it| *it.0)), Quarter::default());
            for cell in self.cells_of(company_id.as_str())? {
                for date in dates.iter().rev().take(DAY_COUNT) {
                    sum.merge(&*self.time_on(&cell, *date, zone)?);
                }
            }
            let [contact_ms, agent_ms] = [&sum.contact_time, &sum.booked].map(|accounts| {
                let handling = accounts.iter().filter(|(it, _)| {
                    (it.company_id.as_ref(), it.channel) == (Some(company_id), Some(channel))
                        && matches!(it.activity, WorkActivity::Written | WorkActivity::WrapUp)
                });
                handling.map(|it| *it.1).sum::<Millis>()
            });
            days.into_iter().for_each(|(_, day)| day.set_overlap(contact_ms, agent_ms));
        }
        Ok(())
    }

    fn time_on(&self, cell: &CellSource, date: Date, zone: &TimeZone) -> Result<Arc<Quarter>, Status> {
        let (cache, now) = (&self.forecast_sources.times, self.clock.now());
        let period = (midnight(date, zone), midnight(add_days(date, 1), zone));
        cache.lock().retain(|_, (read_at, _)| now.since(*read_at) < KEPT_FOR);
        if let Some((_, known)) = cache.lock().get(&(cell.cell, period.0)) {
            return Ok(Arc::clone(known));
        }
        let mut sum = Quarter::default();
        self.each_row(std::slice::from_ref(cell), &TIME, &period_args(period), |(_, it)| sum.merge(&it))?;
        let sum = Arc::new(sum);
        if date < add_days(local_slot(now, zone).0, -1) {
            cache.lock().insert((cell.cell, period.0), (now, Arc::clone(&sum)));
        }
        Ok(sum)
    }
}
