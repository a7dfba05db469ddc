//! Reports from the days' totals, against a count of every contact.

use trunkline_model::facts::Company;
use trunkline_reporting_rules::{ReportGroup, ReportQuery, ReportTotals};

use super::*;

const HOUR_MS: i64 = 3_600_000;

fn query(by: ReportGroup, hours: &[i64]) -> ReportQuery {
    let bounds = hours.iter().map(|it| Timestamp(it * HOUR_MS)).collect();
    ReportQuery { queue_id: None, agent_id: None, channel: None, by, bounds }
}

impl StoreAndModel {
    /// Returns how many days the store had to count.
    fn agree_on_report(&self, company_id: &CompanyId, query: &ReportQuery) -> usize {
        let (definitions, (past, here)) = (&self.whole.definitions, self.book.whole().unwrap());
        let visits = |record| {
            let mut visits = stays(record, &self.whole.agents, self.now);
            visits.iter_mut().for_each(|it| definitions.set_threshold(it));
            visits
        };
        let (mut found, mut expected) = (ReportTotals::new(query), ReportTotals::new(query));
        self.whole.contacts.records().for_each(|it| expected.add(query, &[], &visits(it)));
        here.for_each(|it| found.add(query, &[], &visits(it)));
        let counted_count =
            past.unwrap().add_to_report(&mut found, company_id, query, (definitions, &[])).unwrap();
        let shown = |report: &ReportTotals| {
            let of = |it: &Figures| (it.metrics(), it.service_level, it.percentiles([50, 90]), it.waits());
            let steps =
                report.rows.iter().map(|groups| groups.iter().map(|(id, it)| (id.clone(), of(it))).collect());
            (steps.collect::<Vec<Vec<_>>>(), of(&report.total))
        };
        assert_eq!(shown(&found), shown(&expected), "{query:?}");
        counted_count
    }

    pub(super) fn agree_on_reports(&self, company_id: &CompanyId) {
        for by in [ReportGroup::Nothing, ReportGroup::Queue, ReportGroup::Agent] {
            for hours in [&[0, 24, 48][..], &[-2, 22, 46, 70], &[5, 9, 13, 30], &[24, 99]] {
                self.agree_on_report(company_id, &query(by, hours));
                self.agree_on_report(
                    company_id,
                    &ReportQuery { queue_id: Some(id("que_orders")), ..query(by, hours) },
                );
            }
        }
    }
}

#[test]
fn a_day_is_counted_again_only_when_its_contacts_or_the_thresholds_change() {
    let dir = tempfile::tempdir().unwrap();
    let mut twins = StoreAndModel::new(&dir.path().join("store.redb"));
    let define = |twins: &mut StoreAndModel, number, threshold_ms| {
        let company =
            Company { service_level_threshold_ms: Millis(threshold_ms), ..samples::company("aurora") };
        twins.directory(0, [revision(number, 0), DirectoryFact::CompanyDefined(company)]);
    };
    let store_call = |twins: &mut StoreAndModel, hour: i64| {
        let (call, at) = (samples::call(&format!("c{hour}")), hour * HOUR_MS);
        // At hour 24 it arrives on one day and queues on the next.
        twins.contact(at - 1, [call.arrived()]);
        twins.contact(at, [call.requested()]);
        twins.contact(at + 30_000, [call.abandoned(), call.ended(ContactEndCause::Abandoned)]);
        let later = twins.now.0 + 999 * HOUR_MS;
        twins.contact(later, [samples::call(&format!("later{hour}")).arrived()]);
        twins.agent(later, [signed_in(&id(&format!("agt_a{hour}")))]);
        twins.checkpoint();
    };
    let counted = |twins: &StoreAndModel, hours: &[i64]| {
        twins.agree_on_report(&id("cmp_aurora"), &query(ReportGroup::Queue, hours))
    };
    define(&mut twins, 1, 20_000);
    [24, 30, 60].into_iter().for_each(|hour| store_call(&mut twins, hour));
    let days = [0, 24, 48, 72];
    assert_eq!((counted(&twins, &days), counted(&twins, &days)), (3, 0));
    assert_eq!(counted(&twins, &[48, 200]), 0, "another period with the same day");
    store_call(&mut twins, 31);
    assert_eq!(counted(&twins, &days), 1, "an import into a past day");
    twins.contact(twins.now.0, [samples::call("c60").promised()]);
    assert_eq!(counted(&twins, &days), 1, "a contact is in memory again");
    define(&mut twins, 2, 40_000);
    assert_eq!(counted(&twins, &days), 3);
}
