//! Runs checks over the logs, with most of their state in temporary files (docs/adr/0072-invariants-are-checked-in-parts.md).
//!
//! The logs are read once. A check folds what it can at once. What must be joined goes through temporary files, and comes back in
//! parts: by item (`items.rs`), by contact (`contacts.rs`), and by company and month (`months.rs`).

pub(crate) mod contacts;
mod invariant;
pub(crate) mod items;
pub(crate) mod months;
mod scan;
pub(crate) mod stored;
pub(crate) mod work;

use std::collections::BTreeMap;
use std::io;

use trunkline_billing_rules::{Documents, Terms};
use trunkline_model::facts::campaigns::CampaignFact;
use trunkline_model::facts::{AgentFact, ContactFact, Delivered, Meta, RoutingFact, ThreadFact};
use trunkline_model::kernel::Projection as _;
use trunkline_model::vocabulary::{AgentId, Cell, Epoch, LogName, Position, Timestamp};
use trunkline_reporting_rules::Agents;
use trunkline_spill::Scratch;

use self::contacts::ContactPart;
pub use self::invariant::{Invariant, Violation};
use self::items::ItemPart;
use self::months::MonthPart;
use crate::history::{History, LocatedFact, RecordLocation};
use crate::logs::{Logs, for_each_record};
use crate::recovered::{Explained, Explainer, RecoveryBoundary};

#[derive(Debug)]
pub struct Findings {
    /// By invariant, then by place and subject.
    pub violations: Vec<Violation>,
    /// One for each cut.
    pub explained: Vec<Explained>,
    /// What could not be checked.
    pub remarks: Vec<String>,
}

/// What is known before the other logs are read.
pub(crate) struct Context {
    /// Has only the directory log.
    pub directory: History,
    pub terms: Terms,
    pub scratch: Scratch,
}

/// What is known once the logs are read.
#[derive(Default)]
pub(crate) struct Summary {
    /// The last position of each partition that billing has consumed.
    pub consumed: BTreeMap<(LogName, Cell), Position>,
    /// The time of the last fact of each partition of the contacts log and the agents log.
    pub ends: BTreeMap<(LogName, Cell), Timestamp>,
    /// Later than those.
    pub now: Timestamp,
    pub documents: Documents,
    /// The timesheets, and the work that is not finished.
    pub agents: Agents,
    /// For each agent, the end of the first session that billing has not consumed.
    pub unpriced_sessions: BTreeMap<AgentId, Timestamp>,
}

/// A record of any log, without its facts.
pub(crate) struct RecordHead<'a> {
    pub place: RecordLocation,
    pub lane: &'a str,
    pub epoch: Epoch,
    pub metas: Vec<&'a Meta>,
}

/// One check. Its methods are called in this order, except that `record` precedes the facts of each record and that the contacts log
/// and the agents log are interleaved.
#[allow(unused_variables, reason = "a check reads only what it needs")]
pub(crate) trait Check {
    fn record(&mut self, head: &RecordHead<'_>, found: &mut Vec<Violation>) {}
    fn contact_fact(&mut self, seen: LocatedFact<'_, ContactFact>, found: &mut Vec<Violation>) {}
    fn agent_fact(&mut self, seen: LocatedFact<'_, AgentFact>, found: &mut Vec<Violation>) {}
    fn routing(
        &mut self,
        place: RecordLocation,
        record: &Delivered<RoutingFact>,
        found: &mut Vec<Violation>,
    ) {
    }
    fn thread_fact(&mut self, seen: LocatedFact<'_, ThreadFact>, found: &mut Vec<Violation>) {}
    fn campaign_fact(&mut self, seen: LocatedFact<'_, CampaignFact>, found: &mut Vec<Violation>) {}
    fn items(&mut self, part: &ItemPart, found: &mut Vec<Violation>) {}
    fn contacts(&mut self, part: &ContactPart<'_>, found: &mut Vec<Violation>) {}
    fn month(&mut self, part: &MonthPart<'_>, found: &mut Vec<Violation>) {}

    fn finish(self: Box<Self>, summary: &Summary, found: &mut Vec<Violation>) -> io::Result<()> {
        Ok(())
    }
}

/// Each check with its violations.
struct Checks<'a>(Vec<(Box<dyn Check + 'a>, Vec<Violation>)>);

impl Checks<'_> {
    fn each(&mut self, call: impl Fn(&mut dyn Check, &mut Vec<Violation>)) {
        self.0.iter_mut().for_each(|(check, found)| call(&mut **check, found));
    }
}

impl Context {
    /// Takes the directory log out of `logs`.
    pub fn read(logs: &mut Logs<'_>, scratch: &Scratch) -> io::Result<Self> {
        let (mut directory, mut terms) = (History::default(), Terms::default());
        for_each_record(std::mem::take(&mut logs.directory), |cell, record| {
            record.outcome.facts.iter().for_each(|it| terms.fold(it));
            directory.directory.push((cell, record));
        })?;
        Ok(Self { directory, terms, scratch: scratch.clone() })
    }
}

impl Summary {
    pub fn has_consumed(&self, log: LogName, cell: Cell, position: Position) -> bool {
        self.consumed.get(&(log, cell)).is_some_and(|last| position <= *last)
    }

    /// Whether billing has read a record of the directory. It has read all if it names none.
    pub fn knows_directory(&self, cell: Cell, position: Position) -> bool {
        self.consumed.get(&(LogName::Directory, cell)).is_none_or(|last| position <= *last)
    }
}

/// Finds where the logs break the `invariants`, and what each of the `cuts` explains.
///
/// # Errors
/// When a log cannot be read, or the temporary files fail.
pub fn verify(
    mut logs: Logs<'_>,
    invariants: &[Invariant],
    cuts: &[RecoveryBoundary],
    scratch: &Scratch,
) -> io::Result<Findings> {
    let context = Context::read(&mut logs, scratch)?;
    let mut explained: Vec<Explained> = cuts.iter().map(Explained::of).collect();
    let explainers = cuts.iter().zip(&mut explained).map(|(cut, it)| Explainer::start(cut, it));
    let checks = invariants.iter().map(|it| (it.start)(&context)).chain(explainers).collect();
    let (violations, remarks) = run(logs, &context, checks)?;
    Ok(Findings { violations, explained, remarks })
}

/// Returns the violations and the remarks.
pub(crate) fn run<'a>(
    logs: Logs<'_>,
    context: &Context,
    checks: Vec<Box<dyn Check + 'a>>,
) -> io::Result<(Vec<Violation>, Vec<String>)> {
    let mut checks = Checks(checks.into_iter().map(|it| (it, Vec::new())).collect());
    let scan::Scanned { mut summary, items, contacts, mut months } = scan::scan(logs, context, &mut checks)?;
    items.for_each_part(|part| {
        months.add_entries(part);
        checks.each(|it, found| it.items(part, found));
    })?;
    contacts.for_each_part(&mut summary, |part| {
        months.add_contacts(part);
        checks.each(|it, found| it.contacts(part, found));
    })?;
    let remarks = months.for_each_part(&summary, |part| checks.each(|it, found| it.month(part, found)))?;
    let mut violations = Vec::new();
    for (check, mut found) in checks.0 {
        check.finish(&summary, &mut found)?;
        // The order of the parts depends on their size. Several parts of one month may find the same.
        found.sort();
        found.dedup();
        violations.extend(found);
    }
    Ok((violations, remarks))
}
