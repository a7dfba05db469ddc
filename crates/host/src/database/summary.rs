//! The totals of a database by company and day, in a form that can be compared with a recount of the logs.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::Range;

use trunkline_model::vocabulary::{Cell, LogName, Millis, Timestamp};
use trunkline_proto::stores::v1::{ListStoreTotalsResponse, StorePosition, StoreTotal};

const DAY: Millis = Millis::from_secs(86_400);
/// Totals in one message.
const PART_LEN: usize = 10_000;

/// Sums by name; `None` for one that retention has made incomplete.
type Figures = BTreeMap<Cow<'static, str>, Option<u64>>;

/// What a database holds at one moment.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DatabaseSummary {
    /// For each partition that it has read, the positions of which it has only some records. It has all before them, and none after.
    pub read: BTreeMap<(LogName, Cell), Range<u64>>,
    days: BTreeMap<(String, Timestamp), Figures>,
}

/// The figures of a company and a day in which a database differs from the logs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DayDifference {
    /// Empty for agents' time that belongs to no company.
    pub company_id: String,
    /// The beginning of the day, in UTC.
    pub day: Timestamp,
    /// Name, sum in the database, and sum in the logs.
    pub figures: Vec<(String, u64, u64)>,
}

impl DatabaseSummary {
    /// Adds to the figures of the day that contains `at`.
    pub fn add(&mut self, company_id: &str, at: Timestamp, figures: &[(&'static str, u64)]) {
        let day = self.day(company_id, at);
        for (name, added) in figures {
            if let Some(sum) = day.entry(Cow::Borrowed(*name)).or_insert(Some(0)) {
                *sum = sum.saturating_add(*added);
            }
        }
    }

    /// Excludes a figure from comparisons, because retention has removed some of its rows.
    pub fn expire(&mut self, company_id: &str, at: Timestamp, name: &'static str) {
        self.day(company_id, at).insert(Cow::Borrowed(name), None);
    }

    fn day(&mut self, company_id: &str, at: Timestamp) -> &mut Figures {
        self.days.entry((company_id.to_owned(), at.floor_to(DAY))).or_default()
    }

    /// Compares the database with a recount of the same records. A figure that one of them lacks is zero there.
    pub fn differences(&self, recount: &Self) -> Vec<DayDifference> {
        let mut days: BTreeMap<_, BTreeMap<&str, [Option<u64>; 2]>> = BTreeMap::new();
        for (side, summary) in [self, recount].into_iter().enumerate() {
            for (key, figures) in &summary.days {
                for (name, sum) in figures {
                    days.entry(key).or_default().entry(name.as_ref()).or_insert([Some(0); 2])[side] = *sum;
                }
            }
        }
        let mut differences = Vec::new();
        for ((company_id, day), figures) in days {
            let known = figures
                .into_iter()
                .filter_map(|(name, [stored, logged])| Some((name.to_owned(), stored?, logged?)));
            let figures: Vec<_> = known.filter(|(_, stored, logged)| stored != logged).collect();
            if !figures.is_empty() {
                differences.push(DayDifference { company_id: company_id.clone(), day: *day, figures });
            }
        }
        differences
    }

    pub(super) fn into_parts(self) -> Vec<ListStoreTotalsResponse> {
        let positions = self.read.into_iter().map(|((log, cell), partial)| StorePosition {
            log: log.as_str().to_owned(),
            cell: cell.0,
            complete_position: partial.start,
            end_position: partial.end,
        });
        let mut parts = vec![ListStoreTotalsResponse { positions: positions.collect(), totals: Vec::new() }];
        let mut totals = self
            .days
            .into_iter()
            .flat_map(|((company_id, day), figures)| {
                figures.into_iter().map(move |(name, count)| StoreTotal {
                    company_id: company_id.clone(),
                    day_ms: day.0,
                    figure: name.into_owned(),
                    count,
                })
            })
            .peekable();
        while totals.peek().is_some() {
            parts.push(ListStoreTotalsResponse {
                positions: Vec::new(),
                totals: totals.by_ref().take(PART_LEN).collect(),
            });
        }
        parts
    }

    pub(super) fn take_part(&mut self, part: ListStoreTotalsResponse) {
        for it in part.positions {
            let partition = LogName::parse(&it.log).map(|log| (log, Cell(it.cell)));
            self.read.extend(partition.map(|partition| (partition, it.complete_position..it.end_position)));
        }
        for it in part.totals {
            self.day(&it.company_id, Timestamp(it.day_ms)).insert(Cow::Owned(it.figure), it.count);
        }
    }
}
