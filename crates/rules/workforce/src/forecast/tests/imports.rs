//! Imported history and a client's own forecast.

use trunkline_model::facts::workforce::{ImportedDay, IntervalImportKind, WorkforceFact};
use trunkline_model::vocabulary::ImportId;

use super::*;

const HOUR: i64 = 3_600_000;

#[derive(Default)]
struct Store(BTreeMap<String, Vec<u8>>);

/// `hundredths` in each of some quarter-hours.
fn day(lead: i32, slots: std::ops::Range<u32>, hundredths: u32) -> ImportedDay {
    ImportedDay {
        queue_id: id("que_a"),
        date: add_days(TODAY, lead).to_string(),
        daily: false,
        first_quarter_number: slots.start,
        contact_hundredths: vec![hundredths; slots.len()],
        handle_ms: vec![180_000; slots.len()],
    }
}

fn daily(lead: i32, count: u32) -> ImportedDay {
    ImportedDay { daily: true, handle_ms: vec![0], ..day(lead, 0..1, count * 100) }
}

fn sums(days: &[ImportedDay]) -> Vec<u32> {
    days.iter().map(|it| it.contact_hundredths.iter().sum::<u32>() / 100).collect()
}

impl Store {
    fn stage(&mut self, name: &str, days: &[ImportedDay], at: Timestamp) -> ImportId {
        let import_id = ImportId::from_name(name).unwrap();
        let fact = WorkforceFact::IntervalsStaged {
            import_id: import_id.clone(),
            company_id: id("cmp_a"),
            days: days.to_vec(),
        };
        Imports::fold(&mut self.0, &fact, at);
        import_id
    }

    fn import(&mut self, name: &str, kind: IntervalImportKind, days: &[ImportedDay], at: Timestamp) {
        let interval_import = describe_import(self.stage(name, days, at), id("cmp_a"), kind, days).unwrap();
        Imports::fold(&mut self.0, &WorkforceFact::IntervalsImported { interval_import }, at);
    }

    fn history(&self, first: i32) -> Vec<ImportedDay> {
        Imports(&self.0).history(&id("cmp_a"), (add_days(TODAY, first), TODAY))
    }

    fn day_count(&self) -> usize {
        self.0.keys().filter(|it| it.starts_with("intervals/")).count()
    }
}

#[test]
fn a_later_file_replaces_only_its_own_intervals_until_it_is_withdrawn() {
    let mut store = Store::default();
    for (name, days, expected) in [
        ("february", vec![day(-2, 4..96, 100), day(-1, 0..96, 100)], vec![92, 96]),
        // It was cut at midnight in UTC.
        ("january", vec![day(-3, 0..96, 100), day(-2, 0..4, 100)], vec![96, 96, 96]),
        ("totals", vec![daily(-4, 500), daily(-3, 500)], vec![500, 96, 96, 96]),
        ("revised", vec![day(-1, 0..96, 200)], vec![500, 96, 96, 192]),
    ] {
        store.import(name, IntervalImportKind::History, &days, start(0));
        assert_eq!(sums(&store.history(-9)), expected, "{name}");
    }
    assert_eq!(store.history(-1).iter().map(|it| it.daily).collect::<Vec<_>>(), [true, true, true, false]);
    assert_eq!(sums(&store.history(-1)), [500, 96, 96, 192]);
    let withdraw =
        |store: &Store, company| Imports(&store.0).withdraw(id(company), id("imp_revised"), String::new());
    assert!(withdraw(&store, "cmp_b").is_err());
    let fact = withdraw(&store, "cmp_a").unwrap();
    Imports::fold(&mut store.0, &fact, start(0));
    assert_eq!((sums(&store.history(-9)), store.day_count()), (vec![500, 96, 96, 96], 6));
    assert_eq!(withdraw(&store, "cmp_a"), Err(ImportRejection::UnknownImport(id("imp_revised"))));
}

#[test]
fn an_import_that_broke_off_counts_for_nothing_and_its_days_are_removed() {
    let (mut store, days) = (Store::default(), [day(-1, 0..96, 100)]);
    let import_id = store.stage("broken", &days, start(0));
    store.stage("beside", &days, start(0) + Millis(HOUR / 2));
    assert_eq!((store.history(-9).len(), store.day_count()), (0, 2));
    store.stage("later", &days, start(0) + Millis(HOUR + 1));
    assert_eq!(store.day_count(), 2);
    let mut import =
        describe_import(import_id.clone(), id("cmp_a"), IntervalImportKind::History, &days).unwrap();
    let commit = |import| Imports(&store.0).commit(&Directory::default(), start(0), import);
    assert_eq!(commit(import.clone()), Err(ImportRejection::UnknownQueue(id("que_a"))));
    import.queue_ids.clear();
    assert_eq!(commit(import), Err(ImportRejection::UnknownImport(import_id)));
}

#[test]
fn of_a_day_that_was_counted_and_imported_the_larger_one_counts() {
    let mut company = company(0);
    series(&mut company).history =
        BTreeMap::from([(add_days(TODAY, -2), office(1)), (add_days(TODAY, -1), office(10))]);
    company.import_history(&merge_history([day(-2, 36..68, 1_000), day(-1, 36..68, 100)].into_iter()));
    assert_eq!(series(&mut company).history.values().collect::<Vec<_>>(), [&office(10); 2]);
}

#[test]
fn the_odd_contact_of_a_half_hour_comes_in_both_of_its_halves() {
    let mut company = company(0);
    company.import_history(&merge_history((-56..0).map(|lead| day(lead, 36..68, 150))));
    assert!(series(&mut company).history.values().all(|it| it.offered[36] + it.offered[37] == 3));
    let monday = company.days(TODAY, 1, &[], start(0)).remove(0);
    assert!(
        [36, 37].iter().all(|nth| (1.3..1.7).contains(&monday.quarter(*nth).mean)),
        "{:?}",
        monday.quarter(36)
    );
}

#[test]
fn a_client_cannot_mend_its_forecast_of_a_day_that_has_begun() {
    let (mut store, kind) = (Store::default(), IntervalImportKind::ClientForecast);
    store.import("first", kind, &[-1, 0, 1].map(|lead| daily(lead, 100)), start(-5));
    store.import("second", kind, &[-2, -1, 0, 1].map(|lead| daily(lead, 200)), start(0) + Millis(HOUR));
    store.import("third", kind, &[daily(-2, 300)], start(0) + Millis(2 * HOUR));
    let days = Imports(&store.0).client_forecast(
        &id("cmp_a"),
        (add_days(TODAY, -9), add_days(TODAY, 9)),
        &company(0).zone,
    );
    assert_eq!((sums(&days), store.history(-9).len()), (vec![200, 100, 100, 200], 0));
}

#[test]
fn both_forecasts_are_scored_on_the_same_days_and_queues() {
    let mut company = company(56);
    let other = QueueSeries { history: series(&mut company).history.clone(), ..QueueSeries::default() };
    company.queues.insert(id("que_b"), other);
    let scores = |company: &CompanyForecaster| {
        company.client_accuracy(add_days(TODAY, -28), add_days(TODAY, -1), &[]).map(|it| {
            it.map(|it| {
                let (days, halves) = (it.days.bias().abs(), it.half_hours.wape());
                format!("{} {} {} {days:.2} {halves:.2}", it.day_count, it.half_hourly_count, it.handle_count)
            })
        })
    };
    assert_eq!(scores(&company), [None, None]);
    // 320 contacts came on each of these days.
    company.import_client_forecast(merge_history([day(-4, 36..68, 1_200), daily(-3, 448)].into_iter()));
    assert_eq!(scores(&company).map(Option::unwrap), ["2 1 1 0.30 0.20", "2 1 2 0.00 0.00"]);
    assert_eq!(totals(&company, 1), [640.0]);
}

#[test]
fn a_clients_forecast_keeps_its_total_when_the_clocks_change() {
    for lead in [6, 223] {
        let mut company = company(0);
        company.import_client_forecast(vec![day(lead, 0..96, 100)]);
        let day = company.client_day(add_days(TODAY, lead), &[]).day;
        assert!(day.quarters.len() != 96 && day.total().mean == 96.0, "{}", day.date);
    }
}
