//! A tariff may count its months in another time zone than the operator's, which is Berlin's.

use super::*;
use trunkline_model::facts::DefinitionKind;

const HOUR: i64 = 3_600_000;

fn in_zone(zone: &str) -> Desk {
    let tariff = Tariff { time_zone: zone.to_owned(), ..banded().as_tariff() };
    Desk::new(Contract { tariff: Some(Box::new(tariff)), ..banded() })
}

#[test]
fn a_month_is_issued_when_it_is_over_in_both_zones() {
    for (zone, end) in [("America/New_York", APRIL + 6 * HOUR), ("Asia/Tokyo", APRIL), ("", APRIL)] {
        let mut desk = in_zone(zone);
        refused(
            desk.issue("2026-03", end - 1),
            &format!("2026-03 is not over: it ends at {}", Timestamp(end)),
        );
        assert_eq!(desk.issue("2026-03", end).unwrap().says.month, "2026-03", "{zone}");
    }
}

#[test]
fn the_running_month_is_that_of_the_tariff() {
    for (zone, turn) in
        [("America/New_York", APRIL + 6 * HOUR), ("Asia/Tokyo", APRIL - 7 * HOUR), ("", APRIL)]
    {
        let desk = in_zone(zone);
        let running = |now| crate::running_month(&desk.terms, &company(), Timestamp(now)).unwrap();
        assert_eq!([turn - 1, turn].map(running), ["2026-03", "2026-04"].map(month), "{zone}");
    }
}

#[test]
fn the_last_contract_of_a_month_decides_its_zone_under_any_id() {
    for next in ["ctr_a", "ctr_z"] {
        let (mut desk, at) = (in_zone("Asia/Tokyo"), MARCH + 10 * DAY);
        let tariff = Tariff { time_zone: "America/New_York".to_owned(), ..banded().as_tariff() };
        let (contract_id, effective_at, tariff) = (id(next), Timestamp(at), Some(Box::new(tariff)));
        let (kind, key) = (DefinitionKind::Contract, "ctr_aurora".to_owned());
        desk.define(at, DirectoryFact::DefinitionRetired { kind, key });
        desk.define(
            at,
            DirectoryFact::ContractDefined(Contract { contract_id, effective_at, tariff, ..banded() }),
        );
        let end = Timestamp(APRIL + 6 * HOUR);
        refused(desk.issue("2026-03", APRIL), &format!("2026-03 is not over: it ends at {end}"));
    }
}
