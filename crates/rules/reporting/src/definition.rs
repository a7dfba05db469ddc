//! Applies a definition of service level to single visits.

use crate::measured::{Measured, VisitExit};
use trunkline_model::vocabulary::{Millis, ServiceLevel, Treatment};

/// Whether a visit was served in time; `None` when it doesn't count. A visit that waits is not decided and doesn't count yet.
pub fn served_in_time(definition: &ServiceLevel, visit: &Measured) -> Option<bool> {
    let own = definition.threshold_ms > Millis::ZERO;
    let threshold = if own { definition.threshold_ms } else { visit.threshold_ms };
    let within = visit.waited_ms() <= threshold;
    let treatment = match visit.leaving {
        VisitExit::Waiting => return None,
        VisitExit::Answered => return Some(within),
        VisitExit::Abandoned if short(definition, visit) => return None,
        VisitExit::Abandoned => definition.abandons,
        VisitExit::CalledBack => definition.callbacks,
        VisitExit::FlowedOut => definition.flow_outs,
    };
    match treatment {
        Treatment::Ignored => None,
        Treatment::Missed => Some(false),
        Treatment::MissedAfter => (!within).then_some(false),
        Treatment::KeptWithin => Some(within),
    }
}

/// Whether the caller abandoned so early that the definition ignores the visit.
pub fn short(definition: &ServiceLevel, visit: &Measured) -> bool {
    visit.leaving == VisitExit::Abandoned && visit.waited_ms() < definition.short_ms
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::planning::service_level::{Formula, Share, Tally};
    use trunkline_directory_rules::percent_text;
    use trunkline_model::samples::id;
    use trunkline_model::vocabulary::Timestamp;

    const THRESHOLD: Millis = Millis::from_secs(20);
    const SHORT: Millis = Millis::from_secs(5);

    fn visit(leaving: VisitExit, waited_ms: i64) -> Measured {
        Measured {
            left_at: Timestamp(waited_ms),
            leaving,
            threshold_ms: THRESHOLD,
            ..Measured::begun(id("que_a"), Timestamp(0))
        }
    }

    fn tally(visits: &[Measured]) -> Tally {
        let mut tally = Tally::default();
        for it in visits {
            let within = it.waited_ms() <= THRESHOLD;
            let count = match (it.leaving, within) {
                (VisitExit::Waiting, _) => continue,
                (VisitExit::Answered, true) => &mut tally.answered_within,
                (VisitExit::Answered, false) => &mut tally.answered_after,
                (VisitExit::Abandoned, true) => &mut tally.abandoned_within,
                (VisitExit::Abandoned, false) => &mut tally.abandoned_after,
                (VisitExit::CalledBack, true) => &mut tally.callback_within,
                (VisitExit::CalledBack, false) => &mut tally.callback_after,
                (VisitExit::FlowedOut, true) => &mut tally.flowed_out_within,
                (VisitExit::FlowedOut, false) => &mut tally.flowed_out_after,
            };
            *count += 1;
            tally.abandoned_short += u64::from(it.leaving == VisitExit::Abandoned && it.waited_ms() < SHORT);
        }
        tally
    }

    fn share(definition: &ServiceLevel, visits: &[Measured]) -> Share {
        let counted: Vec<bool> = visits.iter().filter_map(|it| served_in_time(definition, it)).collect();
        let in_time = counted.iter().filter(|in_time| **in_time).count();
        Share { numerator: in_time as u64, denominator: counted.len() as u64 }
    }

    proptest! {
        #[test]
        fn each_preset_counts_visits_as_the_formula_of_its_product_does(
            visits in prop::collection::vec(
                (
                    prop::sample::select(vec![
                        VisitExit::Waiting, VisitExit::Answered, VisitExit::Abandoned, VisitExit::CalledBack, VisitExit::FlowedOut,
                    ]),
                    // The bounds themselves and their neighbours.
                    prop_oneof![0..40_000_i64, 4_999..=5_001_i64, 19_999..=20_001_i64],
                ),
                0..60,
            ),
        ) {
            let visits: Vec<Measured> = visits.into_iter().map(|(leaving, waited)| visit(leaving, waited)).collect();
            let tally = tally(&visits);
            for (formula, (name, definition)) in Formula::ALL.into_iter().zip(ServiceLevel::PRESETS) {
                prop_assert_eq!(share(&definition, &visits), formula.share(&tally), "{}", name);
            }
        }
    }

    #[test]
    fn the_example_of_the_docs_comes_out() {
        let day = [
            (80, VisitExit::Answered, 20),
            (8, VisitExit::Answered, 21),
            (3, VisitExit::Abandoned, 4),
            (1, VisitExit::Abandoned, 20),
            (4, VisitExit::Abandoned, 21),
            (3, VisitExit::FlowedOut, 21),
            (1, VisitExit::CalledBack, 20),
        ];
        let visits: Vec<Measured> = day
            .into_iter()
            .flat_map(|(count, leaving, secs)| vec![visit(leaving, secs * 1_000); count])
            .collect();
        let page = include_str!("../../../../docs/configure/service-levels.md");
        for (name, definition) in ServiceLevel::PRESETS {
            let it = share(&definition, &visits);
            let basis_points = u32::try_from(it.basis_points().unwrap()).unwrap();
            let row = format!(
                "| `{name}` | {} / {} | {} |",
                it.numerator,
                it.denominator,
                percent_text(basis_points)
            );
            assert!(page.contains(&row), "{row}");
        }
    }

    #[test]
    fn the_threshold_of_the_contract_goes_before_that_of_the_queue() {
        let contract = ServiceLevel { threshold_ms: Millis::from_secs(10), ..ServiceLevel::DEFAULT };
        let late = visit(VisitExit::Answered, 10_001);
        assert_eq!(served_in_time(&contract, &late), Some(false));
        assert_eq!(served_in_time(&ServiceLevel::DEFAULT, &late), Some(true));
    }
}
