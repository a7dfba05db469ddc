//! A tariff may count its months in another time zone than the operator, who is in Berlin.

use super::*;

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
