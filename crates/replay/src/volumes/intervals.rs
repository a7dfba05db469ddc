//! Settles what only all rows together show, and spreads their contacts over quarter-hours.

use std::collections::BTreeMap;

use trunkline_model::facts::workforce::IntervalImportKind;
use trunkline_model::vocabulary::{Channel, Millis};
use trunkline_tables::rows::bare;

use super::headings::{Basis, Meaning};
use super::rows::{Row, RowSet};
use super::table::Table;
use super::times::{DAY, minute_of};
use super::{IntervalReport, Options, Problem, Remedy, SINGLE_CALLS};

pub(super) const QUARTER: i64 = 15;
/// Longer intervals, other than days, say too little about a day's profile.
const LENGTH_MAX: i64 = 240;
/// A queue's day with fewer intervals takes their length from the queue, and such a queue from the table.
const OWN_LENGTH_COUNT_MIN: usize = 3;
/// The handle time of fewer contacts may be anything.
const PLAUSIBLE_COUNT_MIN: f64 = 50.0;
/// An average handle time outside of this is in another unit than it seems, in milliseconds.
const PLAUSIBLE_MS: std::ops::Range<f64> = 15_000.0..7_200_000.0;

/// Contacts with their handle time.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct Volume {
    pub contacts: f64,
    /// The contacts whose handle time is known, and the sum of it.
    handled: f64,
    work_ms: f64,
}

/// The rows of one queue and channel.
#[derive(Debug, Clone, Default)]
pub struct SourceQueue {
    /// Its name, with its channel if the table has several.
    pub label: String,
    pub(super) name: String,
    pub(super) channel: Option<Channel>,
    pub total: Volume,
    /// By the minute of their start, on the clock of [`Options::zone`].
    pub(super) quarters: BTreeMap<i64, Volume>,
    pub(super) days: BTreeMap<i64, Volume>,
}

impl Volume {
    pub fn add(&mut self, other: &Self, share: f64) {
        self.contacts += other.contacts * share;
        self.handled += other.handled * share;
        self.work_ms += other.work_ms * share;
    }

    /// The average handle time, if it is known.
    pub fn handle(&self) -> Option<Millis> {
        (self.handled > 0.0).then(|| Millis((self.work_ms / self.handled).round() as i64))
    }
}

pub(super) fn settle(
    table: &Table<'_>,
    mut read: RowSet,
    options: &Options,
    report: &mut IntervalReport,
) -> Result<(), Problem> {
    if read.off_grid_count > read.rows.len() {
        return Err(Problem::new(None, SINGLE_CALLS));
    }
    check_halves(&read.rows)?;
    drop_day_sums(&mut read);
    report.notices.append(&mut read.notices);
    report.divided = read.queues.iter().any(|[.., words]| !words.is_empty());
    let usual = measure(&mut read)?;
    report.interval = Millis::from_secs(usual * 60);
    let bases = bases(table, &read.rows, options, &mut report.notices)?;
    let now = options.now.and_then(|it| jiff::Timestamp::from_millisecond(it.0).ok());
    let now = now
        .filter(|_| options.kind == IntervalImportKind::History)
        .map(|it| minute_of(options.zone.to_datetime(it)));
    let (mut queues, mut future_count) = (source_queues(&read.queues), 0);
    for row in &read.rows {
        let length = row.length.unwrap_or(usual);
        let start = row.minute - if read.ends { length } else { 0 };
        // Another zone's midnight lies up to half a day from ours.
        let start = if length == DAY { (start + DAY / 2).div_euclid(DAY) * DAY } else { start };
        if now.is_some_and(|now| start + length > now) {
            future_count += usize::from(row.offered > 0.0);
            continue;
        }

        queues[row.queue].add(start, length, &volume(row, bases));
    }
    let RowSet { duplicate_count, total_count, .. } = read;
    let notices = [
        (duplicate_count, format!("rows that repeat another row, and count once: {duplicate_count}")),
        (usize::from(read.ends), "the times are read as the ends of their intervals".to_owned()),
        (total_count, format!("rows of sums or titles, which are left out: {total_count}")),
        (future_count, format!("intervals that are not over yet, which are left out: {future_count}")),
    ];
    report.notices.extend(notices.into_iter().filter(|(count, _)| *count > 0).map(|(_, text)| text));
    if table.place(Meaning::Offered).is_none() && table.place(Meaning::Abandoned).is_none() {
        report.notices.push(
            "the table has only handled contacts, so abandoned ones are missing from the volume".to_owned(),
        );
    }
    let mut total = Volume::default();
    queues.iter().for_each(|it| total.add(&it.total, 1.0));
    for SourceQueue { label, total: own, .. } in queues.iter().filter(|it| it.total.handled < total.handled) {
        if let Some(Millis(ms)) = own
            .handle()
            .filter(|it| own.handled >= PLAUSIBLE_COUNT_MIN && !PLAUSIBLE_MS.contains(&(it.0 as f64)))
        {
            report.notices.push(format!(
                "the average handle time of `{label}` is {} s: check its unit",
                (ms + 500) / 1_000
            ));
        }
    }
    report.queues = queues;
    match total
        .handle()
        .filter(|it| options.duration_unit.is_none() && !PLAUSIBLE_MS.contains(&(it.0 as f64)))
    {
        Some(Millis(ms)) => Err(Problem::new(
            Remedy::DurationUnit,
            format!(
                "the average handle time would be {} s: choose the unit of durations",
                (ms + 500) / 1_000
            ),
        )),
        None => Ok(()),
    }
}

/// Refuses times that go from 12:30 to 1:00, and never reach 13:00.
fn check_halves(rows: &[Row]) -> Result<(), Problem> {
    let hour = |row: &Row| row.minute.rem_euclid(DAY) / 60;
    let wraps = |[one, next]: &[Row; 2]| {
        (hour(one), hour(next)) == (12, 1) && one.minute - next.minute < DAY && one.minute > next.minute
    };
    if rows.iter().all(|it| (1..=12).contains(&hour(it))) && rows.array_windows().any(wraps) {
        return Err(Problem::new(None, "the times have no AM or PM: export them with it, or with 24 hours"));
    }
    Ok(())
}

/// Drops the rows at midnight that have the sum of their queue's day, as pivot tables write them.
fn drop_day_sums(read: &mut RowSet) {
    let mut others = BTreeMap::<(usize, i64), (usize, f64)>::new();
    for row in read.rows.iter().filter(|it| it.minute % DAY != 0 && it.offered > 0.0) {
        let (count, sum) = others.entry((row.queue, row.minute - row.minute % DAY)).or_default();
        (*count, *sum) = (*count + 1, *sum + row.offered);
    }
    let is_sum = |row: &Row| {
        others
            .get(&(row.queue, row.minute))
            .is_some_and(|(count, sum)| *count >= 2 && (sum - row.offered).abs() < 0.5)
    };
    // In a small queue a midnight can equal the rest of its day by chance, but most do not.
    let mut votes = vec![0; read.queues.len()];
    for row in read.rows.iter().filter(|it| it.minute % DAY == 0) {
        votes[row.queue] += if is_sum(row) { 1 } else { -1 };
    }
    let row_count = read.rows.len();
    read.rows.retain(|it| it.minute % DAY != 0 || votes[it.queue] <= 0);
    read.total_count += row_count - read.rows.len();
}

/// Gives each row its length in minutes, and returns the most frequent one.
fn measure(read: &mut RowSet) -> Result<i64, Problem> {
    let (mut of_queues, mut of_days) = (vec![Vec::new(); read.queues.len()], BTreeMap::<_, Vec<i64>>::new());
    let day = |row: &Row| (row.queue, row.minute.div_euclid(DAY));
    for row in read.rows.iter().filter(|it| it.length.is_none()) {
        of_queues[row.queue].push(row.minute);
        of_days.entry(day(row)).or_default().push(row.minute);
    }
    let of_table = spacing(of_queues.concat()).0;
    let own = |starts: Vec<i64>| {
        Some(spacing(starts)).filter(|it| it.1 >= OWN_LENGTH_COUNT_MIN && it.0 <= 60).map(|it| it.0)
    };
    let of_queues: Vec<i64> = of_queues.into_iter().map(|it| own(it).unwrap_or(of_table)).collect();
    let of_days: BTreeMap<_, i64> =
        of_days.into_iter().filter_map(|(day, it)| Some((day, own(it)?))).collect();
    let mut counts = BTreeMap::<i64, usize>::new();
    for row in &mut read.rows {
        let length = of_days.get(&day(row)).unwrap_or(&of_queues[row.queue]);
        *counts.entry(*row.length.get_or_insert(*length)).or_default() += 1;
    }
    if counts.keys().any(|it| *it > LENGTH_MAX && *it != DAY) {
        return Err(Problem::new(
            None,
            "the intervals are neither days nor at most 4 hours: export shorter ones",
        ));
    }
    let usual = counts.into_iter().max_by_key(|(_, count)| *count);
    usual.map(|it| it.0).ok_or_else(|| Problem::new(Remedy::Columns, "no row of the table can be read"))
}

/// The length of intervals with these starts, and the number of different ones. A report may leave out empty intervals.
fn spacing(mut starts: Vec<i64>) -> (i64, usize) {
    starts.sort_unstable();
    starts.dedup();
    let gaps = || starts.array_windows().map(|[one, next]| next - one);
    let length = match gaps().min() {
        None if starts.iter().all(|it| it % DAY == 0) => DAY,
        None => 2 * QUARTER,
        // Weeks and months.
        Some(gap) if gap > 6 * DAY => gap,
        // A day has 23 hours when the clocks go forward.
        Some(gap) if gap >= DAY - 60 => DAY,
        Some(_) => gaps().fold(0, common_divisor),
    };
    (length, starts.len())
}

fn common_divisor(one: i64, other: i64) -> i64 {
    if other == 0 { one } else { common_divisor(other, one % other) }
}

/// Whether each of [`Meaning::DURATIONS`] is an average or a total.
fn bases(
    table: &Table<'_>,
    rows: &[Row],
    options: &Options,
    notices: &mut Vec<String>,
) -> Result<[Basis; 4], Problem> {
    let places = Meaning::DURATIONS.map(|it| table.place(it));
    let named = places.map(|place| table.headings[place?].basis);
    let open: Vec<usize> = (0..4).filter(|nth| places[*nth].is_some() && named[*nth].is_none()).collect();
    let figures =
        rows.iter().map(|row| (row.handled, open.iter().map(|nth| row.durations_ms[*nth]).sum::<f64>()));
    let figures: Vec<(f64, f64)> = figures.filter(|(_, ms)| *ms > 0.0).collect();
    let basis = match (options.duration_basis, open.first().and_then(|nth| places[*nth])) {
        (None, Some(place)) if !figures.is_empty() => {
            let name = table.name_of(place);
            let undecided = format!("`{name}` can be the average or the total of an interval: choose which");
            let basis =
                likely_basis(figures).ok_or_else(|| Problem::new(Remedy::DurationBasis, undecided))?;
            notices.push(match basis {
                Basis::Average => format!("`{name}` is read as the average of its interval"),
                Basis::Total => format!("`{name}` is read as the total of its interval"),
            });
            basis
        }
        (basis, _) => basis.unwrap_or(Basis::Average),
    };
    Ok(named.map(|it| it.unwrap_or(basis)))
}

/// By pairs of contacts and a duration: a total grows with its contacts, and an average does not.
fn likely_basis(mut figures: Vec<(f64, f64)>) -> Option<Basis> {
    let means = |part: &[(f64, f64)]| {
        let count = part.len() as f64;
        part.iter().fold((0.0, 0.0), |sum, it| (sum.0 + it.0 / count, sum.1 + it.1 / count))
    };
    figures.sort_by(|one, other| one.0.total_cmp(&other.0));
    let (quiet, busy) = figures.split_at(figures.len() / 2);
    let ((few, shorter), (many, longer), (contacts, ms)) = (means(quiet), means(busy), means(&figures));
    if quiet.len() >= 10 && many >= 1.5 * few {
        return Some(if longer / shorter > (many / few).sqrt() { Basis::Total } else { Basis::Average });
    }
    match (PLAUSIBLE_MS.contains(&ms), PLAUSIBLE_MS.contains(&(ms / contacts))) {
        (true, false) => Some(Basis::Average),
        (false, true) => Some(Basis::Total),
        _ => (contacts == 1.0).then_some(Basis::Average),
    }
}

fn volume(row: &Row, bases: [Basis; 4]) -> Volume {
    let work =
        |nth: usize| row.durations_ms[nth] * if bases[nth] == Basis::Average { row.handled } else { 1.0 };
    let work_ms = if row.durations_ms[0] > 0.0 { work(0) } else { (1..4).map(work).sum() };
    Volume { contacts: row.offered, handled: if work_ms > 0.0 { row.handled } else { 0.0 }, work_ms }
}

fn source_queues(names: &[[String; 3]]) -> Vec<SourceQueue> {
    let several = names.iter().any(|[_, channel, _]| *channel != names[0][1]);
    let label = |[name, channel, words]: &[String; 3]| {
        let details: Vec<&str> = [channel.as_str()]
            .into_iter()
            .filter(|_| several)
            .chain([words.as_str()])
            .filter(|it| !it.is_empty())
            .collect();
        if details.is_empty() {
            name.clone()
        } else {
            format!("{name} ({})", details.join(", ")).trim().to_owned()
        }
    };
    let queue = |key @ [name, channel, _]: &[String; 3]| SourceQueue {
        label: label(key),
        name: name.clone(),
        channel: match bare(channel).as_str() {
            "voice" | "call" | "phone" | "callback" => Some(Channel::Voice),
            "chat" | "message" | "messaging" | "sms" => Some(Channel::Chat),
            "email" | "mail" => Some(Channel::Email),
            "task" => Some(Channel::Task),
            _ => None,
        },
        ..SourceQueue::default()
    };
    names.iter().map(queue).collect()
}

impl SourceQueue {
    fn add(&mut self, start: i64, length: i64, volume: &Volume) {
        self.total.add(volume, 1.0);
        if length == DAY {
            return self.days.entry(start).or_default().add(volume, 1.0);
        }
        let end = start + length;
        for quarter in (start.div_euclid(QUARTER) * QUARTER..end).step_by(QUARTER as usize) {
            let share = (end.min(quarter + QUARTER) - start.max(quarter)) as f64 / length as f64;
            self.quarters.entry(quarter).or_default().add(volume, share);
        }
    }
}
