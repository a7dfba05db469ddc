//! Billing takes the agents' roles from the agents log, reports from the contacts log. Both must find the same contact.

use trunkline_billing_rules::{Ledger, Month, Terms, Work, invoice, rate};
use trunkline_model::contact::ContactHistory;
use trunkline_model::facts::{ContactFact, Contract, DirectoryFact, Measure, Price, Tariff};
use trunkline_model::kernel::Projection;
use trunkline_model::samples::{self, FactRecorder, euros, id, revision};
use trunkline_model::vocabulary::Timestamp;

use crate::work_seconds::{NAMES, agent};

/// Prices the `work` of one contact of Acme as if each agent chose its own id as the result. The invoice must have the contact
/// if `log` says that it was served, and the final result that `log` gives.
#[track_caller]
pub fn priced_as_modelled(log: &[(Timestamp, ContactFact)], work: &[Work]) {
    let results = NAMES.map(|name| agent(name).to_string()).map(|code| Price {
        wrap_up_codes: vec![code.clone()],
        ..Price::new(&code, Measure::Results, euros("1"))
    });
    let prices = [Price::new("calls", Measure::Contacts, euros("1"))].into_iter().chain(results).collect();
    let tariff = Some(Box::new(Tariff { prices, ..Tariff::default() }));
    let contract = Contract { company_id: id("cmp_acme"), tariff, ..samples::contract("acme") };
    let (mut pen, mut terms, mut ledger) = (FactRecorder::default(), Terms::default(), Ledger::default());
    let company = DirectoryFact::CompanyDefined(samples::company("acme"));
    for fact in [revision(1, 0), company, DirectoryFact::ContractDefined(contract)] {
        terms.fold(&pen.write(0, fact));
    }
    for work in work {
        let wrap_up_code = work.agent_id.as_ref().map(ToString::to_string).unwrap_or_default();
        for fact in rate(&terms, &Work { wrap_up_code, ..work.clone() }) {
            ledger.fold(&pen.write(work.ended_at.0, fact));
        }
    }
    let lines = invoice(&terms, &ledger, &id("cmp_acme"), Month::parse("1970-01").unwrap()).unwrap().lines;
    let charged: Vec<_> =
        lines.iter().map(|it| (it.line_id.rsplit('/').next().unwrap(), it.piece_count)).collect();

    let mut history = ContactHistory::default();
    log.iter().for_each(|(at, fact)| history.apply(*at, fact));
    let codes = NAMES.map(agent);
    let result = history
        .final_result(|segment| codes.iter().find(|it| **it == segment.agent_id).map(|it| it.as_str()));
    let expected: Vec<_> =
        history.served().then_some("calls").into_iter().chain(result).map(|it| (it, 1)).collect();
    assert_eq!(charged, expected);
}
