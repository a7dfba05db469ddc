//! A contract that prices per segment may count a contact once for each of its agents.

use crate::pen::*;
use trunkline_invariants::checks::lines_sum_their_items;
use trunkline_invariants::checks::served_are_invoiced::{INVARIANT, invoice_counts};
use trunkline_model::facts::{Contract, DirectoryFact, PricedPer, ReleaseOutcome, UsageUnit};
use trunkline_model::samples::{self, revision};
use trunkline_model::vocabulary::Timestamp;

/// The second agent is consulted twice. Between the two, a contract for work time gets its second version.
#[test]
fn a_consulted_colleague_has_a_segment_by_the_version_under_which_the_contact_began() {
    use PricedPer::{Contact, Segment};
    for (versions, count) in [([Segment, Segment], 2), ([Segment, Contact], 2), ([Contact, Segment], 1)] {
        let mut pen = HistoryBuilder::default();
        let contracts = (1..).zip(versions).map(|(version, priced_per)| {
            let effective_at = Timestamp(i64::from(version - 1) * 20_000);
            let unit = UsageUnit::WorkTime;
            DirectoryFact::ContractDefined(Contract {
                version,
                effective_at,
                unit,
                priced_per,
                ..samples::contract("work")
            })
        });
        let mut facts = vec![
            revision(1, 0),
            DirectoryFact::OperatorDefined(samples::operator()),
            DirectoryFact::CompanyDefined(samples::company("aurora")),
        ];
        facts.extend(contracts);
        pen.directory(0, facts);
        pen.arrive(1_000, 1);
        pen.offer(1_000, 1, 1, 1);
        pen.answer(2_000, 1, 1, 1);
        for (offer, from, to) in [(2, 10_000, 13_000), (3, 23_000, 26_000)] {
            let colleague = call(1, offer, 2);
            pen.agents(from, vec![colleague.reserved(), colleague.accepted(), colleague.consulting()]);
            pen.contacts(from, vec![colleague.consultation_began()]);
            pen.contacts(to, vec![colleague.consultation_ended()]);
            pen.agents(to, vec![colleague.released(ReleaseOutcome::CallerGone)]);
        }
        pen.hang_up(30_000, 1, 1, 1);
        pen.bill();
        assert_eq!(invoice_counts(&pen.history)[&contact(1)], count, "{versions:?}");
        assert_eq!(INVARIANT.check(&pen.history), [], "{versions:?}");
        assert_eq!(lines_sum_their_items::INVARIANT.check(&pen.history), [], "{versions:?}");
    }
}
