//! Gives the rows of a report to a company's queues.

use std::collections::BTreeMap;

use trunkline_model::facts::workforce::{ImportedDay, IntervalImportKind};
use trunkline_model::vocabulary::{Channel, Millis, QueueId};
use trunkline_tables::sheet::folded;

use super::intervals::{QUARTER, SourceQueue, Volume};
use super::times::{DAY, date_of};
use super::{IntervalReport, Problem, Remedy};

/// A queue of the company.
#[derive(Debug, Clone)]
pub struct TargetQueue {
    pub queue_id: QueueId,
    pub name: String,
    pub channel: Channel,
}

/// What an import would store.
#[derive(Debug, Clone, Default)]
pub struct ImportPlan {
    /// For each queue of the report: `None` while it is undecided, and `Some(None)` when it is left out.
    pub targets: Vec<Option<Option<QueueId>>>,
    pub days: Vec<ImportedDay>,
    pub total: Volume,
    pub problems: Vec<Problem>,
}

impl IntervalReport {
    /// `chosen` has the user's queue for some labels. `handle` is the handle time where the table has none.
    pub fn plan(
        &self,
        kind: IntervalImportKind,
        queues: &[TargetQueue],
        chosen: &BTreeMap<String, Option<QueueId>>,
        handle: Option<Millis>,
    ) -> ImportPlan {
        let namesakes: Vec<Option<QueueId>> = self.queues.iter().map(|it| namesake(it, queues)).collect();
        let target = |(source, own): (&SourceQueue, &Option<QueueId>)| {
            let idle = (source.total.contacts == 0.0).then_some(None);
            // Only the user can say that two queues of the table are one.
            let alone =
                |queue_id: &QueueId| namesakes.iter().flatten().filter(|it| *it == queue_id).count() == 1;
            chosen.get(&source.label).cloned().or_else(|| own.clone().filter(alone).map(Some)).or(idle)
        };
        let targets: Vec<_> = self.queues.iter().zip(&namesakes).map(target).collect();
        let mut plan = ImportPlan::default();
        let mut sources = BTreeMap::<&QueueId, Vec<&SourceQueue>>::new();
        for (source, queue_id) in
            self.queues.iter().zip(&targets).filter_map(|(it, to)| Some((it, to.as_ref()?.as_ref()?)))
        {
            plan.total.add(&source.total, 1.0);
            sources.entry(queue_id).or_default().push(source);
        }
        for (queue_id, sources) in &sources {
            let days = self.days(queue_id, sources, handle);
            let timed = days.iter().filter(|it| !it.daily && it.contact_hundredths.iter().any(|it| *it > 0));
            let mut times = timed.flat_map(|it| &it.handle_ms).peekable();
            // Such a queue would be staffed as if its contacts took no time.
            if kind == IntervalImportKind::History && times.peek().is_some() && times.all(|it| *it == 0) {
                let message =
                    format!("the table has no handle time for {queue_id}: choose its column, or enter one");
                plan.problems.push(Problem::new(Remedy::HandleTime, message));
            }
            plan.days.extend(days);
        }
        let undecided_count = targets.iter().filter(|it| it.is_none()).count();
        if undecided_count > 0 {
            let message = format!(
                "choose where each queue of the table goes, or leave it out; undecided: {undecided_count}"
            );
            plan.problems.push(Problem::new(Remedy::Queues, message));
        } else if plan.total.contacts == 0.0 && self.problems.is_empty() {
            plan.problems.push(Problem::new(None, "there are no contacts to import"));
        }
        ImportPlan { targets, ..plan }
    }

    /// The days of some of its queues, added up.
    pub fn days(
        &self,
        queue_id: &QueueId,
        sources: &[&SourceQueue],
        handle: Option<Millis>,
    ) -> Vec<ImportedDay> {
        let sums = |part: fn(&SourceQueue) -> &BTreeMap<i64, Volume>| {
            let mut sums = BTreeMap::<i64, Volume>::new();
            sources
                .iter()
                .flat_map(|it| part(it))
                .for_each(|(at, it)| sums.entry(*at).or_default().add(it, 1.0));
            sums
        };
        let (quarters, totals) = (sums(|it| &it.quarters), sums(|it| &it.days));
        let day = |start: i64, daily: bool, volumes: &[Volume]| ImportedDay {
            queue_id: queue_id.clone(),
            date: date_of(start.div_euclid(DAY)).to_string(),
            daily,
            first_quarter_number: (start.rem_euclid(DAY) / QUARTER) as u32,
            contact_hundredths: volumes.iter().map(|it| (it.contacts * 100.0).round() as u32).collect(),
            handle_ms: volumes
                .iter()
                .map(|it| it.handle().or(handle).map_or(0, |it| it.0.min(DAY * 60_000)))
                .collect(),
        };
        let mut days: BTreeMap<i64, ImportedDay> =
            totals.iter().map(|(at, it)| (*at, day(*at, true, &[*it]))).collect();
        let all = || {
            self.queues
                .iter()
                .flat_map(|it| [it.quarters.keys().next(), it.quarters.keys().next_back()])
                .flatten()
        };
        let (Some(first), Some(last)) = (all().min(), all().max()) else {
            return days.into_values().collect();
        };
        let mut midnights: Vec<i64> = quarters.keys().map(|it| it - it.rem_euclid(DAY)).collect();
        midnights.dedup();
        for midnight in midnights {
            let span = midnight.max(*first)..=(midnight + DAY - QUARTER).min(*last);
            let volumes = span
                .clone()
                .step_by(QUARTER as usize)
                .map(|it| quarters.get(&it).copied().unwrap_or_default());
            days.insert(midnight, day(*span.start(), false, &volumes.collect::<Vec<_>>()));
        }
        days.into_values().collect()
    }
}

/// The one queue of the channel with the source's name or id. A table without names fits a company with one such queue.
fn namesake(source: &SourceQueue, queues: &[TargetQueue]) -> Option<QueueId> {
    let name = folded(&source.name);
    let named = |it: &TargetQueue| {
        let id = it.queue_id.as_str();
        source.name.is_empty()
            || (!name.is_empty()
                && [&it.name, id, &id[QueueId::PREFIX.len()..]].iter().any(|it| folded(it) == name))
    };
    let mut fitting =
        queues.iter().filter(|it| named(it) && source.channel.is_none_or(|channel| channel == it.channel));
    fitting.next().filter(|_| fitting.next().is_none()).map(|it| it.queue_id.clone())
}
