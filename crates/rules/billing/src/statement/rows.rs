//! The rows of a statement, and the entries that add up to them.

use std::collections::BTreeMap;

use crate::tariff::quantity::Free;
use trunkline_model::facts::Activity;
use trunkline_model::vocabulary::{AgentId, ContactId, ItemId, Money, QueueId, Timestamp};

/// A quantity, or the reason for a difference between two.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StatementRow {
    /// `report/<kind>`, or `<contract>/<version>/<price>/<kind>` with the kind's detail after it.
    pub id: String,
    pub kind: RowKind,
    /// Milliseconds or pieces; negative when it takes them off.
    pub quantity: i64,
    pub entry_count: u64,
}

/// What a row is. Rows are shown in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum RowKind {
    Handled,
    Talk,
    Hold,
    WrapUp,
    Counted,
    Outage,
    Retention,
    OtherReports,
    OtherMonths,
    TimeZone,
    OtherVersion,
    NoContract,
    FurtherAgents,
    OtherChannels,
    OtherQueues,
    OtherResults,
    OtherLanguages,
    PassedOn,
    NotCounted(Activity),
    Added(Activity),
    Suspended,
    Released,
    InProgress,
    EarlierRelease,
    Free(Free),
    Rounding,
    AfterIssue,
    EarlierRules,
    Unexplained,
    Billed,
}

/// What one subject adds to a row.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StatementEntry {
    /// The id of its row.
    pub row: String,
    /// Whether the quantity is in milliseconds; else in pieces.
    pub timed: bool,
    pub subject: EntrySubject,
    /// The queue in which report and ledger differ; in other rows the subject's first queue.
    pub queue_id: Option<QueueId>,
    pub began_at: Option<Timestamp>,
    pub quantity: i64,
    /// What the invoice charges for a contact, under all prices; `None` for other subjects, and without a currency.
    pub amount: Option<Money>,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum EntrySubject {
    Contact(ContactId),
    /// An agent's signed-in time.
    Agent(AgentId),
    /// Work without a contact, such as a stand-by.
    Item(ItemId),
    /// An invoice line that differs from its items.
    Line(String),
    /// The month as a whole.
    Month,
}

/// Where an entry comes from.
#[derive(Clone, Copy)]
pub(super) struct EntryOrigin<'a> {
    pub subject: &'a EntrySubject,
    pub queue_id: Option<&'a QueueId>,
    pub began_at: Option<Timestamp>,
}

/// The sums of a group of rows. It keeps the entries of the opened row only.
pub(super) struct RowSums<'a> {
    prefix: String,
    /// Kind and detail of the opened row, if it is in this group.
    opened: Option<(&'a str, &'a str)>,
    timed: bool,
    sums: BTreeMap<RowKind, (i64, u64)>,
    entries: Vec<StatementEntry>,
}

impl RowKind {
    /// The name in the API, and the row in plain words.
    const fn words(self) -> (&'static str, &'static str) {
        match self {
            Self::Handled => ("handled", "contacts handled"),
            Self::Talk => ("talk", "talk"),
            Self::Hold => ("hold", "hold"),
            Self::WrapUp => ("wrap_up", "wrap-up"),
            Self::Counted => ("counted", "counted"),
            Self::Outage => ("outage", "outage, never billed"),
            Self::Retention => ("retention", "contacts that retention has removed"),
            Self::OtherReports => ("other_reports", "worked in this month, reported in another"),
            Self::OtherMonths => ("other_months", "reported in this month, worked in another"),
            Self::TimeZone => ("time_zone", "the contract's month is in another time zone"),
            Self::OtherVersion => ("other_version", "under another version of the contract"),
            Self::NoContract => ("no_contract", "no contract was in force"),
            Self::FurtherAgents => ("further_agents", "further agents of a contact, each charged"),
            Self::OtherChannels => ("other_channels", "calls, which this price does not cover"),
            Self::OtherQueues => ("other_queues", "queues that this price does not cover"),
            Self::OtherResults => ("other_results", "results that this price does not cover"),
            Self::OtherLanguages => ("other_languages", "languages that this price does not cover"),
            Self::PassedOn => ("passed_on", "lines whose invoice is passed on"),
            Self::NotCounted(_) => ("not_counted", "not counted by this price"),
            Self::Added(_) => ("added", "also counted by this price"),
            Self::Suspended => ("suspended", "suspended until the operator decides"),
            Self::Released => ("released", "made free or set by the operator"),
            Self::InProgress => ("in_progress", "in progress, or not priced yet"),
            Self::EarlierRelease => ("earlier_release", "measured under earlier rules"),
            Self::Free(_) => ("free", "free"),
            Self::Rounding => ("rounding", "rounding"),
            Self::AfterIssue => ("after_issue", "recorded after the invoice; the next one corrects it"),
            Self::EarlierRules => {
                ("earlier_rules", "invoiced under earlier rules; the next invoice corrects it")
            }
            Self::Unexplained => ("unexplained", "unexplained"),
            Self::Billed => ("billed", "billed"),
        }
    }

    pub const fn as_str(self) -> &'static str {
        self.words().0
    }

    /// The activity or the reason; empty for a kind that has neither.
    pub const fn detail(self) -> &'static str {
        match self {
            Self::NotCounted(activity) | Self::Added(activity) => activity.as_str(),
            Self::Free(why) => why.as_str(),
            _ => "",
        }
    }

    /// The row in English words.
    pub fn label(self) -> String {
        let words = self.words().1;
        match self {
            Self::Free(why) => format!("{words}: {}", why.reason()),
            Self::NotCounted(it) | Self::Added(it) => format!("{words}: {}", it.as_str().replace('_', "-")),
            _ => words.to_owned(),
        }
    }
}

impl EntryOrigin<'_> {
    pub const MONTH: EntryOrigin<'static> =
        EntryOrigin { subject: &EntrySubject::Month, queue_id: None, began_at: None };
}

impl<'a> RowSums<'a> {
    /// `opened` is the id of a row; empty for the unexplained rows of all groups.
    pub fn new(prefix: String, timed: bool, opened: &'a str) -> Self {
        let own = opened.strip_prefix(prefix.as_str()).and_then(|it| it.strip_prefix('/'));
        let own = if opened.is_empty() { Some(RowKind::Unexplained.as_str()) } else { own };
        let opened = own.map(|it| it.split_once('/').unwrap_or((it, "")));
        Self { prefix, opened, timed, sums: BTreeMap::new(), entries: Vec::new() }
    }

    pub fn add(&mut self, kind: RowKind, origin: EntryOrigin<'_>, quantity: i64) {
        if quantity == 0 {
            return;
        }
        let (sum, count) = self.sums.entry(kind).or_default();
        (*sum, *count) = (sum.saturating_add(quantity), *count + 1);
        if self.opened == Some((kind.as_str(), kind.detail())) {
            self.entries.push(StatementEntry {
                row: self.id(kind),
                timed: self.timed && kind != RowKind::Handled,
                subject: origin.subject.clone(),
                queue_id: origin.queue_id.cloned(),
                began_at: origin.began_at,
                quantity,
                amount: None,
            });
        }
    }

    pub fn sum(&self, kind: RowKind) -> i64 {
        self.sums.get(&kind).map_or(0, |(sum, _)| *sum)
    }

    /// The rows that are not zero, those of `always`, and unexplained differences even if they cancel out.
    pub fn finish(mut self, always: &[RowKind], entries: &mut Vec<StatementEntry>) -> Vec<StatementRow> {
        entries.append(&mut self.entries);
        always.iter().for_each(|kind| _ = self.sums.entry(*kind).or_default());
        let rows = self.sums.iter().map(|(&kind, &(quantity, entry_count))| StatementRow {
            id: self.id(kind),
            kind,
            quantity,
            entry_count,
        });
        rows.filter(|it| it.quantity != 0 || it.kind == RowKind::Unexplained || always.contains(&it.kind))
            .collect()
    }

    fn id(&self, kind: RowKind) -> String {
        match kind.detail() {
            "" => format!("{}/{}", self.prefix, kind.as_str()),
            detail => format!("{}/{}/{detail}", self.prefix, kind.as_str()),
        }
    }
}
