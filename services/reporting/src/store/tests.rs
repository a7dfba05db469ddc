//! The store against the fold that keeps everything in memory.

mod day_totals;
mod open_work;
mod repeated;

use std::cell::RefCell;
use std::collections::BTreeMap;

use trunkline_invariants::{History, Scratch, recount};
use trunkline_model::contact::Origin;
use trunkline_model::facts::{
    AgentFact, ContactFact, Delivered, DirectoryFact, FlowOutReason, Outcome, ReleaseOutcome,
};
use trunkline_model::kernel::Projection;
use trunkline_model::kernel::Rng;
use trunkline_model::samples::{self, Call, FactRecorder, id, revision, signed_in, signed_out};
use trunkline_model::vocabulary::{
    AgentId, Cell, CompanyId, ContactEndCause, ContactId, LogName, Millis, PhoneNumber, Position, QueueId,
    Timestamp,
};
use trunkline_reporting_rules::{
    CountedVisit, DrillDown, DrillTarget, FIGURE_COUNTS, Figures, INTERVAL, IntervalCell, Quarter, Reporting,
    Scope, stays,
};
use trunkline_runtime_host::database::admin::DatabaseSummary;
use trunkline_runtime_log::FenceState;

use super::*;
use crate::book::Folded;
use crate::rows::StoredContact;

/// Stores the closed contacts of `book` twice, as version 8 did when it was stopped during a checkpoint.
pub(crate) fn store_twice(store: &Store, book: &mut ReportState, version: u8) {
    let first = book.checkpoint().unwrap();
    store.apply(&first).unwrap();
    let forgotten = store.file.write(|write| {
        write.open_table(tables::CLOSED).unwrap().retain(|_, _| false).unwrap();
        write.open_table(tables::META).unwrap().insert("version", [version].as_slice()).unwrap();
        Ok(())
    });
    forgotten.unwrap();
    let closed = first.closed.clone();
    store.apply(&Checkpoint { number: first.number + 1, closed, ..Checkpoint::default() }).unwrap();
}

/// A book with its store, and the fold that keeps everything.
struct StoreAndModel {
    store: Store,
    book: ReportState,
    whole: Reporting,
    pen: FactRecorder,
    positions: BTreeMap<&'static str, u64>,
    history: History,
    /// The time at which facts are recorded. Imported ones have occurred before it.
    now: Timestamp,
}

impl StoreAndModel {
    fn new(path: &Path) -> Self {
        let (store, book) = Store::open_or_quarantine(path).unwrap();
        let (whole, pen, positions) = (Reporting::default(), FactRecorder::default(), BTreeMap::new());
        Self { store, book, whole, pen, positions, history: History::default(), now: Timestamp(0) }
    }

    /// Opens the store again, without what no checkpoint has written.
    fn restarted(self) -> Self {
        let Self { store, book, whole, pen, positions, history, now } = self;
        let path = store.file.path().to_owned();
        drop((store, book));
        let (store, book) = Store::open(&path).unwrap();
        Self { store, book, whole, pen, positions, history, now }
    }

    fn say<F: Folded>(
        &mut self,
        at: i64,
        facts: impl IntoIterator<Item = F>,
        fold: fn(&mut Reporting, &Outcome<F>),
    ) -> (Cell, Delivered<F>) {
        let mut outcome = self.pen.outcome(at, facts);
        self.now = self.now.max(Timestamp(at));
        outcome.facts.iter_mut().for_each(|it| it.meta.recorded_at = self.now);
        fold(&mut self.whole, &outcome);
        let position = self.positions.entry(F::LOG.as_str()).or_default();
        *position += 1;
        let delivered = Delivered { position: Position(*position), lane: String::new(), outcome };
        self.book.take(Cell(0), &delivered, &FenceState::new());
        (Cell(0), delivered)
    }

    fn contact(&mut self, at: i64, facts: impl IntoIterator<Item = ContactFact>) {
        let record =
            self.say(at, facts, |whole, it| it.facts.iter().for_each(|it| _ = whole.fold_contact(it)));
        self.history.contacts.push(record);
    }

    fn agent(&mut self, at: i64, facts: impl IntoIterator<Item = AgentFact>) {
        let record = self.say(at, facts, |whole, it| _ = whole.fold_agents(it));
        self.history.agents.push(record);
    }

    fn directory(&mut self, at: i64, facts: impl IntoIterator<Item = DirectoryFact>) {
        self.pen.outcome(at, facts).facts.iter().for_each(|it| self.whole.definitions.fold(it));
    }

    fn checkpoint(&mut self) {
        let Some(checkpoint) = self.book.checkpoint() else { return };
        let late = self.store.apply(&checkpoint).unwrap();
        self.book.stored(&checkpoint, &late);
    }

    /// Compares the totals as `trunkline verify` does.
    fn agree_on_totals(&self) {
        let mut stored = DatabaseSummary::default();
        let past = crate::summary::in_memory(&self.book, &mut stored).unwrap();
        past.unwrap().summarise(&mut stored).unwrap();
        let mut logged = DatabaseSummary::default();
        recount::reports(self.history.logs(), &stored.read, &Scratch::default(), |company, at, sums| {
            logged.add(company, at, sums)
        })
        .unwrap();
        assert_ne!(logged, DatabaseSummary::default());
        assert_eq!(stored.differences(&logged), []);
    }

    /// Compares the results of all queries on both.
    fn agree(&self, company_id: &CompanyId, now: i64) {
        self.agree_on_totals();
        self.agree_on_reports(company_id);
        assert_eq!(self.book.reporting.state_hash_with(&self.whole.definitions), self.whole.state_hash());
        let (past, records) = self.book.whole().unwrap();
        let past = past.unwrap();
        let mut cells: BTreeMap<(Timestamp, QueueId), Figures> = BTreeMap::new();
        let mut add = |stays: &mut [CountedVisit]| {
            stays.iter_mut().for_each(|stay| self.whole.definitions.set_threshold(stay));
            Scope::COMPANY.count_by_queue(stays, |it| {
                let start = it.wait.entered_at.floor_to(INTERVAL);
                cells.entry((start, it.wait.queue_id.clone())).or_default().add(&it);
            });
        };
        let records: Vec<_> = records.collect();
        for record in &records {
            add(&mut stays(record, &self.book.reporting.agents, Timestamp(now)));
        }
        let ever = (Timestamp(0), Timestamp(i64::MAX));
        past.stays(company_id, ever, &mut add).unwrap();
        let cells: Vec<IntervalCell> = cells
            .into_iter()
            .map(|((from, queue_id), it)| IntervalCell::of(company_id.clone(), from, queue_id, &it))
            .collect();
        assert_eq!(cells, self.whole.interval_cells(company_id, ever.0, ever.1));
        self.agree_on_pages(company_id, &past, &records);
        let mut booked = past.quarters(ever.0, ever.1).unwrap();
        for ((_, agent_id), quarter) in self.book.reporting.agents.quarters() {
            booked.entry(agent_id.clone()).or_default().merge(quarter);
        }
        for (agent_id, sheet) in self.whole.agents.sheets() {
            let Quarter { booked, contact_time, .. } = booked.remove(agent_id).unwrap_or_default();
            assert_eq!((&booked, &contact_time), (&sheet.booked, &sheet.contact_time), "{agent_id}");
        }
    }

    fn agree_on_pages(
        &self,
        company_id: &CompanyId,
        past: &StoreSnapshot,
        here: &[&trunkline_reporting_rules::ContactRecord],
    ) {
        let day = Timestamp(86_400_000);
        let mut wanted = vec![
            ContactFilter::default(),
            ContactFilter { outcome: "answered".into(), ..ContactFilter::default() },
            ContactFilter { outcome: "media_lost".into(), from: Some(day), ..ContactFilter::default() },
            ContactFilter { queue_id: Some(id("que_orders")), to: Some(day), ..ContactFilter::default() },
            ContactFilter { caller: "77".into(), waited_min: Millis(1_000), ..ContactFilter::default() },
            ContactFilter {
                agent_id: Some(id("agt_a1")),
                waited_max: Some(Millis(400_000)),
                ..ContactFilter::default()
            },
            ContactFilter { origin: Some(Origin::ManualOutbound), ..ContactFilter::default() },
            ContactFilter { result: Some("sale".into()), ..ContactFilter::default() },
            ContactFilter { result: Some(String::new()), ..ContactFilter::default() },
        ];
        for (nth, (_, count)) in FIGURE_COUNTS.into_iter().enumerate() {
            let drill_down = DrillDown {
                target: DrillTarget::Report(count, None),
                definitions: self.whole.definitions.clone(),
                period: Timestamp(40_000_000)..Timestamp(130_000_000),
                queue_id: (nth % 3 == 1).then(|| id("que_orders")),
                agent_id: (nth % 3 == 2).then(|| id("agt_a1")),
                waited: Millis::ZERO..=Millis(i64::MAX),
            };
            wanted.push(ContactFilter {
                drill_down: Some(RefCell::new(drill_down)),
                ..ContactFilter::default()
            });
        }
        for wanted in &wanted {
            let matches = |it: &&trunkline_reporting_rules::ContactRecord| {
                let work = self.whole.agents.work_of(it);
                it.company_id.as_ref() == Some(company_id) && wanted.matches(it, &work, day)
            };
            let mut expected: Vec<(Timestamp, ContactId)> = self
                .whole
                .contacts
                .records()
                .filter(matches)
                .map(|it| (it.arrived_at, it.contact_id.clone()))
                .collect();
            expected.sort_unstable_by(|left, right| right.cmp(left));
            let mut before = None;
            let mut found = Vec::new();
            loop {
                let page = past.contacts(company_id, wanted, before.as_ref(), 7).unwrap();
                let in_memory = here.iter().copied().filter(matches);
                let mut rows: Vec<_> = in_memory.map(|it| (it.arrived_at, it.contact_id.clone())).collect();
                assert_eq!(page.total as usize + rows.len(), expected.len(), "{wanted:?}");
                rows.retain(|it| before.as_ref().is_none_or(|before| it < before));
                rows.extend(page.contacts);
                rows.sort_unstable_by(|left, right| right.cmp(left));
                rows.truncate(7);
                let Some(last) = rows.last() else { break };
                before = Some(last.clone());
                found.extend(rows);
            }
            assert_eq!(found, expected, "{wanted:?}");
        }
    }
}

fn story(rng: &mut Rng, n: u64) -> Vec<(i64, Result<ContactFact, Vec<AgentFact>>)> {
    let call = Call {
        agent_id: id(&format!("agt_a{}", rng.below(3))),
        queue_id: id(if rng.below(3) == 0 { "que_returns" } else { "que_orders" }),
        ..samples::call(&format!("c{n:04}"))
    };
    let mut at = i64::try_from(rng.below(2 * 86_400_000)).unwrap();
    let mut arrived = call.arrived();
    if let ContactFact::ContactArrived { caller, .. } = &mut arrived {
        let digits = format!("4930{:07}", rng.below(10_000_000));
        // Some trunks send numbers whose country is not known.
        *caller = match rng.below(4) {
            0 => PhoneNumber::as_sent(&digits),
            _ => PhoneNumber::parse(&format!("+{digits}")).ok(),
        };
    }
    let mut facts = vec![(at, Ok(arrived))];
    let mut later = |rng: &mut Rng, most: u64| {
        at += i64::try_from(rng.below(most)).unwrap();
        at
    };
    let mut call = call;
    match rng.below(5) {
        0 => facts.push((later(rng, 1), Ok(call.placed()))),
        1 => {
            facts.push((later(rng, 5_000), Ok(call.requested())));
            facts.push((later(rng, 50_000), Ok(call.flowed_out(FlowOutReason::Overflowed))));
            call = Call { visit: 2, queue_id: id("que_returns"), ..call };
        }
        _ => {}
    }
    facts.push((later(rng, 5_000), Ok(call.requested())));
    match rng.below(5) {
        0 => facts.push((later(rng, 500_000), Ok(call.abandoned()))),
        1 => facts.push((later(rng, 500_000), Ok(call.flowed_out(FlowOutReason::WaitedTooLong)))),
        2 => {}
        _ => {
            let answered = later(rng, 500_000);
            facts.push((answered, Err(vec![call.reserved(), call.accepted()])));
            facts.push((answered, Ok(call.connected())));
            facts.push((later(rng, 50_000), Err(vec![call.held(true)])));
            facts.push((later(rng, 50_000), Err(vec![call.held(false)])));
            if rng.below(3) == 0 {
                let offer_id = id(&format!("ofr_second{n}"));
                let colleague = Call { offer_id, agent_id: id("agt_a1"), ..call.clone() };
                let joined = later(rng, 50_000);
                facts.push((joined, Err(vec![colleague.reserved(), colleague.accepted()])));
                facts.push((joined, Ok(colleague.consultation_began())));
                let left = later(rng, 50_000);
                facts.extend([colleague.joined(), call.disconnected()].map(|it| (left, Ok(it))));
                facts.push((left, Ok(call.transferred(Some(&colleague)))));
                facts.push((left, Err(vec![call.released(ReleaseOutcome::Completed)])));
                call = colleague;
            }
            let hung_up = later(rng, 500_000);
            facts.push((hung_up, Ok(call.disconnected())));
            facts.push((
                hung_up,
                Err(vec![call.released(ReleaseOutcome::Completed), call.wrapping_up(hung_up + 9_000)]),
            ));
            let mut wrapped_up = call.wrapped_up();
            if let AgentFact::WrapUpEnded { wrap_up_code, .. } = &mut wrapped_up {
                *wrap_up_code = ["", "sale", "other"][rng.below(3) as usize].to_owned();
            }
            facts.push((later(rng, 20_000), Err(vec![wrapped_up])));
        }
    }
    let cause = if rng.below(9) == 0 { ContactEndCause::MediaLost } else { ContactEndCause::Completed };
    facts.push((later(rng, 9_000), Ok(call.ended(cause))));
    facts
}

/// Whatever was evicted and when, reports, pages, timesheets and digests equal those of the in-memory fold, also after a
/// restart.
#[test]
fn the_store_and_what_is_in_memory_are_together_what_was_folded() {
    for seed in 0..if std::env::var_os("TRUNKLINE_LONG").is_some() { 200 } else { 4 } {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("store.redb");
        let mut rng = Rng(seed);
        let mut twins = StoreAndModel::new(&path);
        let company_id: CompanyId = id("cmp_aurora");
        twins.directory(0, [revision(1, 0), DirectoryFact::CompanyDefined(samples::company("aurora"))]);
        let agents: [AgentId; 3] = [0, 1, 2].map(|n| id(&format!("agt_a{n}")));
        twins.agent(0, agents.iter().map(signed_in));
        let mut facts: Vec<_> = (0..60).flat_map(|n| story(&mut rng, n)).collect();
        facts.sort_by_key(|(at, _)| *at);
        let last = facts.last().unwrap().0;
        for (at, fact) in facts {
            match fact {
                Ok(fact) => twins.contact(at, [fact]),
                Err(facts) => twins.agent(at, facts),
            }
            if rng.below(10) == 0 {
                twins.checkpoint();
            }
            if rng.below(60) == 0 {
                twins.agree(&company_id, at);
            }
        }
        twins.agent(last, agents.iter().map(signed_out));
        assert!(twins.book.reporting.contacts.len() < 60, "some left memory");
        // A new fact arrives for a contact that was evicted long ago.
        let early = twins.whole.contacts.records().next().unwrap().contact_id.clone();
        assert!(
            twins.store.closed(&early).unwrap().is_some()
                || twins.book.reporting.contacts.get(&early).is_some()
        );
        let again = samples::call(early.as_str().trim_start_matches("ctc_"));
        twins.contact(last + 1, [again.promised()]);
        assert!(twins.book.reporting.contacts.get(&early).is_some(), "it came back");
        twins.agree(&company_id, last);
        twins.checkpoint();
        twins.agree(&company_id, last);
        twins.restarted().agree(&company_id, last);
    }
}

#[test]
fn old_work_waits_for_its_contact_while_the_contacts_log_is_behind() {
    let dir = tempfile::tempdir().unwrap();
    let mut twins = StoreAndModel::new(&dir.path().join("store.redb"));
    twins.book.follow([LogName::Agents, LogName::Contacts].map(|log| (log, Cell(0))));
    let (call, today) = (samples::call("imported"), 9 * 86_400_000);
    twins.agent(today, [signed_in(&id("agt_present"))]);
    // An offer that only rang is finished without the contacts log.
    let missed = samples::call("missed");
    twins.agent(100, [missed.reserved()]);
    twins.agent(900, [missed.released(ReleaseOutcome::CallerGone)]);
    twins.agent(1_000, [call.reserved(), call.accepted(), call.held(true)]);
    twins.agent(5_000, [call.released(ReleaseOutcome::Completed)]);
    twins.checkpoint();
    twins.contact(1_000, [call.arrived(), call.requested(), call.connected()]);
    twins.contact(5_000, [call.disconnected(), call.ended(ContactEndCause::Completed)]);
    twins.contact(100, [missed.arrived(), missed.requested()]);
    twins.contact(900, [missed.abandoned(), missed.ended(ContactEndCause::Abandoned)]);
    assert_eq!(twins.book.reporting.agents.work, twins.whole.agents.work);
    twins.agree(&call.company_id, today);
}

/// Retention erases first the caller, later the contact; the figures stay.
#[test]
fn a_company_keeps_callers_and_contacts_as_long_as_it_says() {
    let dir = tempfile::tempdir().unwrap();
    let mut twins = StoreAndModel::new(&dir.path().join("store.redb"));
    let company_id: CompanyId = id("cmp_aurora");
    let day = 86_400_000;
    for (n, at) in [(1, day), (2, 5 * day)] {
        let call = samples::call(&format!("c{n}"));
        twins.contact(at, [call.arrived(), call.requested()]);
        let Call { agent_id, offer_id, contact_id, .. } = call.clone();
        let noted = AgentFact::ContactNoted { agent_id, offer_id, contact_id, note: "Mrs Lind".to_owned() };
        twins.agent(at, [call.reserved(), call.accepted(), noted, call.released(ReleaseOutcome::CallerGone)]);
        twins.contact(at + 10_000, [call.abandoned(), call.ended(ContactEndCause::Abandoned)]);
    }
    twins.contact(6 * day, [samples::call("c3").arrived()]);
    twins.checkpoint();
    let left = |twins: &StoreAndModel| {
        twins.agree_on_totals();
        let past = twins.store.past().unwrap();
        let mut visits = 0;
        past.stays(&company_id, (Timestamp(0), Timestamp(i64::MAX)), |_| visits += 1).unwrap();
        let ids = ["ctc_c1", "ctc_c2"].map(|it| ContactId::parse(it).unwrap());
        let noted = |it: &StoredContact| it.work.annotations.values().any(|it| !it.notes.is_empty());
        let notes = ids.each_ref().map(|it| past.folder(it).unwrap().as_ref().is_some_and(noted));
        let records = ids.map(|it| past.folder(&it).unwrap().and_then(|it| it.record));
        let callers = records.clone().map(|it| it.is_some_and(|it| it.caller.is_some()));
        assert_eq!(notes, callers, "notes go with the caller");
        let listed = past.contacts(&company_id, &ContactFilter::default(), None, 9).unwrap();
        (visits, records.map(|it| it.is_some()), callers, listed.total, listed.contacts.len())
    };
    assert_eq!(left(&twins), (2, [true, true], [true, true], 2, 2));
    let forget = |twins: &StoreAndModel, callers_since, contacts_since| {
        while twins.store.forget(&company_id, RetentionDays { callers_since, contacts_since }).unwrap() {}
    };
    forget(&twins, Some(3), None);
    assert_eq!(left(&twins), (2, [true, true], [false, true], 2, 2));
    forget(&twins, Some(6), Some(3));
    assert_eq!(left(&twins), (2, [false, true], [false, false], 1, 1));
}

/// The first contact is in the clear, as an earlier release wrote it. The others are sealed, and the last has a callback number.
#[tokio::test]
async fn closed_contacts_are_found_by_number_until_they_are_erased() {
    use trunkline_runtime_keys::{ErasedContact, Erasure, KeyStore};

    let dir = tempfile::tempdir().unwrap();
    let mut twins = StoreAndModel::new(&dir.path().join("store.redb"));
    let (keys, company_id, day) =
        (KeyStore::local(dir.path()).unwrap(), id::<CompanyId>("cmp_aurora"), 86_400_000);
    for name in ["clear", "sealed", "callback"] {
        let call = samples::call(name);
        let mut facts = vec![call.arrived(), call.requested()];
        if name == "callback" {
            facts.push(call.promised());
        }
        for fact in facts.iter_mut().filter(|_| name != "clear") {
            fact.map_personal(&mut |kind, value| {
                let value = if kind == "callback_number" { "+4917155501234" } else { value };
                keys.seal(Some(&company_id), &call.contact_id, Timestamp(day), value)
            });
        }
        twins.contact(day, facts);
        twins.contact(day + 10_000, [call.ended(ContactEndCause::Abandoned)]);
    }
    twins.contact(3 * day, [samples::call("later").arrived()]);
    twins.agent(3 * day, [samples::call("later").reserved()]);
    twins.checkpoint();
    let found = |digits: &str, or_callback_number| {
        let wanted = ContactFilter {
            caller: digits.into(),
            or_callback_number,
            keys: keys.clone(),
            ..Default::default()
        };
        let page = twins.store.past().unwrap().contacts(&company_id, &wanted, None, 9).unwrap();
        page.contacts.into_iter().map(|(_, id)| id.to_string()).collect::<Vec<_>>().join(" ")
    };
    assert_eq!(found("30123", false), "ctc_sealed ctc_clear ctc_callback");
    assert_eq!([found("55501234", false), found("55501234", true)], ["", "ctc_callback"]);

    let erased = |id: &str| ErasedContact { contact_id: id.to_owned(), first_at_ms: day, last_at_ms: day };
    let erasure = Erasure {
        erasure_id: "ers_1".to_owned(),
        company_id: company_id.to_string(),
        contacts: vec![erased("ctc_clear"), erased("ctc_callback")],
        ..Erasure::default()
    };
    keys.erase(&company_id, erasure.clone(), &[]).await.unwrap();
    assert_eq!([found("30123", false), found("55501234", true)], ["ctc_sealed", ""]);
    twins.store.forget_erased(&erasure).unwrap();
    let past = twins.store.past().unwrap();
    assert_eq!(past.folder(&id("ctc_clear")).unwrap().unwrap().record.unwrap().caller, None);
    let without_keys = ContactFilter { caller: "30123".into(), ..ContactFilter::default() };
    assert_eq!(past.contacts(&company_id, &without_keys, None, 9).unwrap().total, 0);
}
