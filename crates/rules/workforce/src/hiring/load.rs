//! A month's contacts, and the time on queue that they need. The need is that of a roster, summed.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;

use trunkline_model::facts::Queue;
use trunkline_model::vocabulary::{CompanyId, Millis, Timestamp};
use trunkline_reporting_rules::StaffingError;

use super::Forecasters;
use super::headcount::{Headcount, PlanMonth, QueueSet};
use super::sharing::{self, Saving};
use crate::forecast::{
    BACKLOG_DAY_COUNT, ForecastDay, QUARTER_HOUR, QueueSeries, StaffedQueue, add_days, is_backlog, midnight,
    quarter_hours,
};

/// The instants that stand for a month's work when it is priced.
const POINT_COUNT: usize = 1_000;
/// Its multiples are spread evenly over 0 to 1, and never fall into step with the days.
const GOLDEN_RATIO: f64 = 0.618_033_988_749_895;

pub(super) struct MonthLoad {
    pub queues: Vec<QueueMonth>,
    /// What each skill needs by itself, at the rate of its busiest week.
    pub skill_ms: Vec<f64>,
    pub pools: Vec<PoolMonth>,
    pub peak_count: u32,
    /// One for each arrangement.
    pub savings: Vec<Saving>,
}

pub(super) struct QueueMonth {
    /// The staff group has the queue in the month.
    pub defined: bool,
    pub forecast: bool,
    pub seasonal: bool,
    /// The contacts that the queue takes.
    pub taken_count: f64,
    /// The calls that the client's own centre takes.
    pub handed_count: f64,
    /// The agents' time in contacts.
    pub work_ms: f64,
    pub wrap_up_share: f64,
    /// Samples of the two kinds of contact.
    pub taken: Vec<SampledContact>,
    pub handed: Vec<SampledContact>,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct SampledContact {
    pub at: Timestamp,
    /// The mean of its quarter-hour.
    pub handle_ms: f64,
    /// The contacts that its agent has at once.
    pub at_once: u32,
}

/// Time on queue in a month.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct NeededTime {
    pub sum_ms: f64,
    /// What it would be if all weeks were like the busiest. Contract hours are weekly, so this decides the agents.
    pub peak_ms: f64,
}

impl std::ops::Add for NeededTime {
    type Output = Self;
    fn add(self, other: Self) -> Self {
        Self { sum_ms: self.sum_ms + other.sum_ms, peak_ms: self.peak_ms + other.peak_ms }
    }
}

impl std::ops::Sub for NeededTime {
    type Output = Self;
    fn sub(self, other: Self) -> Self {
        Self { sum_ms: self.sum_ms - other.sum_ms, peak_ms: self.peak_ms - other.peak_ms }
    }
}

pub(super) struct PoolMonth {
    pub needed: NeededTime,
    /// A sample of the instants at which its agents are needed.
    pub instants: Vec<Timestamp>,
}

/// Computes the need of any set of queues in one month.
pub(super) struct MonthNeeds<'a> {
    pub headcount: &'a Headcount,
    month: usize,
    /// Each queue's work, and after these the work of each without its client's centre.
    work: Vec<StaffedQueue>,
    /// The quarter-hours of the month, among those with the days around it whose backlog reaches into it.
    within: Range<usize>,
    /// The first of them on each day, and their end.
    day_starts: Vec<usize>,
    known: RefCell<BTreeMap<QueueSet, Rc<[u32]>>>,
}

pub(super) fn month_loads(
    headcount: &Headcount,
    companies: &Forecasters,
) -> Result<Vec<MonthLoad>, StaffingError> {
    let runs = BTreeMap::from_iter(companies.iter().map(|(id, (_, it))| (id, it.run_now(headcount.now))));
    let load = |(month, period): (usize, &PlanMonth)| {
        let dates = (-BACKLOG_DAY_COUNT..period.day_count + BACKLOG_DAY_COUNT)
            .map(|it| add_days(period.first_date, it));
        let days = runs.iter().map(|(company_id, run)| {
            let own = headcount.queues.iter().filter(|it| it.company_id == **company_id);
            let queue_ids = Vec::from_iter(own.map(|it| it.queue_id.clone()));
            (*company_id, dates.clone().map(|it| run.day(it, &queue_ids)).collect())
        });
        let starts = dates.clone().flat_map(|it| quarter_hours(it, &headcount.zone)).map(|it| it.0);
        month_load(headcount, companies, month, &days.collect(), &Vec::from_iter(starts))
    };
    headcount.months.iter().enumerate().map(load).collect()
}

fn month_load(
    headcount: &Headcount,
    companies: &Forecasters,
    month: usize,
    days: &BTreeMap<&CompanyId, Vec<ForecastDay>>,
    starts: &[Timestamp],
) -> Result<MonthLoad, StaffingError> {
    let period = headcount.months[month];
    let place = |day: i32| {
        let start = midnight(add_days(period.first_date, day), &headcount.zone);
        starts.partition_point(|it| *it < start)
    };
    let (within, growth) = (place(0)..place(period.day_count), headcount.assumptions.growth(month));
    let no_history = QueueSeries::default();
    let series =
        |queue: &Queue| companies[&queue.company_id].1.queues.get(&queue.queue_id).unwrap_or(&no_history);
    let defined = &headcount.definitions[month].queues;
    let staffed = |nth: usize, with_centre: bool| {
        let mut queue = defined[nth].as_ref().unwrap_or(&headcount.queues[nth]).clone();
        queue.client_centre.take_if(|_| !with_centre);
        let agents = Vec::from_iter(headcount.agents.iter().filter(|it| it.1.contains(&nth)).map(|it| &it.0));
        let (company_id, factor) =
            (&headcount.queues[nth].company_id, if defined[nth].is_some() { growth } else { 0.0 });
        let mut work = StaffedQueue::new(
            &companies[company_id].0,
            &queue,
            series(&headcount.queues[nth]),
            &days[company_id],
            &agents,
        );
        work.volume.iter_mut().for_each(|it| *it *= factor);
        work
    };
    let work = [true, false].into_iter().flat_map(|it| (0..defined.len()).map(move |nth| (nth, it)));
    let needs = MonthNeeds {
        headcount,
        month,
        work: work.map(|(nth, with_centre)| staffed(nth, with_centre)).collect(),
        within: within.clone(),
        day_starts: (0..=period.day_count).map(|it| place(it) - within.start).collect(),
        known: RefCell::default(),
    };
    let pools = headcount.pools.iter().map(|it| needs.counts(it, None)).collect::<Result<Vec<_>, _>>()?;

    let queue_month = |(nth, queue): (usize, &Queue)| {
        let (taken, whole) = (&needs.work[nth], &needs.work[headcount.queues.len() + nth]);
        let all_days = &days[&queue.company_id];
        let of_day = |day: &'_ ForecastDay| {
            day.queues
                .get(&queue.queue_id)
                .map_or_else(|| vec![0.0; day.quarters.len()], |it| it.handle_ms.clone())
        };
        let handle_ms = Vec::from_iter(all_days.iter().flat_map(of_day));
        let agent_counts = headcount.pools.iter().zip(&pools).find(|it| it.0.contains(&nth)).map(|it| it.1);
        let contacts = |volume: &[f64]| {
            let contact = |(quarter, offset): (usize, Millis)| {
                let agent_count = agent_counts.map_or(1, |it| it[quarter].max(1));
                let quarter = within.start + quarter;
                let erlangs = taken.volume[quarter] * handle_ms[quarter] / QUARTER_HOUR.0 as f64;
                let capacity = handle_ms[quarter] / taken.work_ms[quarter].max(1.0);
                // An agent has several chats only where there are more of them than agents.
                let at_once =
                    if is_backlog(queue) { capacity } else { capacity.min(erlangs / f64::from(agent_count)) };
                let at_once = at_once.round().max(1.0) as u32;
                SampledContact { at: starts[quarter] + offset, handle_ms: handle_ms[quarter], at_once }
            };
            (volume.iter().sum(), sample(volume).map(contact).collect())
        };
        // Without a number, the calls that the queue does not take just end.
        let answered = defined[nth]
            .as_ref()
            .and_then(|it| it.client_centre.as_deref())
            .is_some_and(|it| it.number.is_some());
        let (taken_count, taken_sample) = contacts(&taken.volume[within.clone()]);
        let (handed_count, handed) =
            contacts(&Vec::from_iter(within.clone().map(|it| whole.volume[it] - taken.volume[it])));
        let own_days = all_days[BACKLOG_DAY_COUNT as usize..][..period.day_count as usize].iter();
        let forecasts = Vec::from_iter(own_days.filter_map(|it| it.queues.get(&queue.queue_id)));
        QueueMonth {
            defined: defined[nth].is_some(),
            forecast: !forecasts.is_empty(),
            seasonal: forecasts.iter().any(|it| it.season.is_some()),
            work_ms: within.clone().map(|it| taken.volume[it] * taken.work_ms[it]).sum(),
            wrap_up_share: series(queue).wrap_up_share(),
            taken: taken_sample,
            handed: if answered { handed } else { Vec::new() },
            taken_count,
            handed_count,
        }
    };
    let queues = headcount.queues.iter().enumerate().map(queue_month).collect();
    let pool_month = |counts: &Vec<u32>| {
        let weights = Vec::from_iter(counts.iter().copied().map(f64::from));
        let instants = sample(&weights).map(|(quarter, offset)| starts[within.start + quarter] + offset);
        PoolMonth { needed: needs.time_of(counts), instants: instants.collect() }
    };
    Ok(MonthLoad {
        skill_ms: headcount
            .skills
            .iter()
            .map(|it| needs.needed(it).map(|it| it.peak_ms))
            .collect::<Result<_, _>>()?,
        peak_count: (0..within.len()).map(|nth| pools.iter().map(|it| it[nth]).sum()).max().unwrap_or(0),
        pools: pools.iter().map(pool_month).collect(),
        savings: sharing::savings(&needs)?,
        queues,
    })
}

/// Quarter-hours, each as often as its weight says, with an offset into it. Each stands for an equal share of the whole.
fn sample(weights: &[f64]) -> impl Iterator<Item = (usize, Millis)> {
    let sums = Vec::from_iter(weights.iter().scan(0.0, |sum, it| {
        *sum += it;
        Some(*sum)
    }));
    let total = sums.last().copied().unwrap_or(0.0);
    let count = (total.ceil() as usize).min(POINT_COUNT);
    (0..count).map(move |nth| {
        let jitter = ((nth + 1) as f64 * GOLDEN_RATIO).fract();
        let point = (nth as f64 + jitter) / count as f64 * total;
        let quarter = sums.partition_point(|it| *it <= point).min(sums.len() - 1);
        let passed = 1.0 - (sums[quarter] - point) / weights[quarter];
        (quarter, Millis((passed.clamp(0.0, 0.999) * QUARTER_HOUR.0 as f64) as i64))
    })
}

impl MonthNeeds<'_> {
    /// The time on queue that some queues need together.
    pub fn needed(&self, queues: &QueueSet) -> Result<NeededTime, StaffingError> {
        Ok(self.time_of(&self.counts(queues, None)?))
    }

    /// The same if the queue `whole` also took the calls of its client's centre.
    pub fn needed_without_centre(
        &self,
        queues: &QueueSet,
        whole: usize,
    ) -> Result<NeededTime, StaffingError> {
        Ok(self.time_of(&self.counts(queues, Some(whole))?))
    }

    fn time_of(&self, counts: &[u32]) -> NeededTime {
        let time = |from: usize, to: usize| {
            counts[from..to].iter().copied().map(f64::from).sum::<f64>() * QUARTER_HOUR.0 as f64
        };
        let week_ms = self.day_starts.windows(8).map(|it| time(it[0], it[7])).fold(0.0, f64::max);
        NeededTime {
            sum_ms: time(0, counts.len()),
            peak_ms: week_ms * (self.day_starts.len() - 1) as f64 / 7.0,
        }
    }

    /// The agents of each quarter-hour. A lender keeps some free, and lends only those with the borrowers' skills, so lending
    /// saves less than one team for all would.
    fn counts(&self, queues: &QueueSet, whole: Option<usize>) -> Result<Vec<u32>, StaffingError> {
        let (headcount, pooled) = (self.headcount, self.pooled(queues, whole)?);
        let (mut lenders, mut others, mut lendable_count) = (Vec::new(), queues.clone(), 0);
        for (company_id, own) in headcount.by_company(queues) {
            let counts = headcount.lendable(company_id, queues).map(|it| it.1.months[self.month].count);
            let Some(count) = counts.reduce(u32::saturating_add) else { continue };
            let rule = headcount.definitions[self.month].lendings.get(company_id);
            lenders.push((company_id, self.pooled(&own, whole)?, rule.map_or(0, |it| it.free_agent_count)));
            (others, lendable_count) = (&others - &own, lendable_count + count);
        }
        if lenders.is_empty() {
            return Ok(pooled.to_vec());
        }
        // Separate teams keep no agent free, but the borrowers can do without the lenders only as far as they have agents.
        let own_agents = headcount.cohorts.iter().filter(|cohort| {
            cohort.serves_any(&others)
                && lenders.iter().all(|it| cohort.team_company_id.as_ref() != Some(it.0))
        });
        let week_ms = own_agents.map(|it| it.months[self.month].week_ms).sum::<f64>()
            * headcount.assumptions.on_queue_share();
        let others = self.pooled(&others, whole)?;
        let needed_ms = self.time_of(&others).peak_ms * 7.0 / (self.day_starts.len() - 1) as f64;
        let dependence = if needed_ms > week_ms { 1.0 - week_ms / needed_ms } else { 0.0 };
        let count = |nth: usize| {
            let apart = others[nth] + lenders.iter().map(|it| it.1[nth]).sum::<u32>();
            let kept_free: u32 = lenders.iter().filter(|it| it.1[nth] < apart).map(|it| it.2).sum();
            let together = (pooled[nth] + kept_free).max(apart.saturating_sub(lendable_count));
            together.min(apart) + (f64::from(together.saturating_sub(apart)) * dependence).round() as u32
        };
        Ok((0..pooled.len()).map(count).collect())
    }

    /// The agents of each quarter-hour, if each serves all of the queues.
    fn pooled(&self, queues: &QueueSet, whole: Option<usize>) -> Result<Rc<[u32]>, StaffingError> {
        let place = |it: &usize| if whole == Some(*it) { self.headcount.queues.len() + it } else { *it };
        let places = QueueSet::from_iter(queues.iter().map(place));
        if let Some(known) = self.known.borrow().get(&places) {
            return Ok(Rc::clone(known));
        }
        let work = Vec::from_iter(places.iter().map(|it| &self.work[*it]));
        let needs = self.headcount.definitions[self.month].rules.need_of(&work, self.work[0].volume.len())?;
        let counts: Rc<[u32]> = needs[self.within.clone()].iter().map(|it| it.agent_count).collect();
        self.known.borrow_mut().insert(places, Rc::clone(&counts));
        Ok(counts)
    }
}
