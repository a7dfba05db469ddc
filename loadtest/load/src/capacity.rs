//! The search for the highest call rate that meets the thresholds: double until a step fails, then bisect.

use crate::report::Step;
use crate::scenario::CapacitySearch;

/// The rate of the next step; `None` when the search is over.
pub(crate) fn next_rate(search: &CapacitySearch, steps: &[Step]) -> Option<f64> {
    let failed = steps.iter().filter(|it| !it.passed()).map(|it| it.rate).reduce(f64::min);
    match (highest(steps).map(|it| it.rate), failed) {
        (None, None) => Some(search.from),
        (None, Some(_)) => None,
        (Some(passed), None) => (passed < search.to).then(|| (2.0 * passed).min(search.to)),
        (Some(passed), Some(failed)) => {
            // The required rate is tried before giving up on it, even within the precision.
            let required = search.required.filter(|it| passed < *it && *it < failed);
            let coarse = failed - passed > passed * search.precision.0 / 100.0;
            coarse.then(|| passed.midpoint(failed)).or(required)
        }
    }
}

/// The step with the highest rate that met the thresholds.
pub(crate) fn highest(steps: &[Step]) -> Option<&Step> {
    steps.iter().filter(|it| it.passed()).max_by(|a, b| a.rate.total_cmp(&b.rate))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::quantity::{Percent, Span};
    use crate::report::{Check, Summary};

    fn rates(capacity: f64, required: Option<f64>) -> Vec<f64> {
        let search = CapacitySearch {
            from: 10.0,
            to: 100.0,
            step: Span::default(),
            precision: Percent(10.0),
            required,
        };
        let mut steps = Vec::new();
        while let Some(rate) = next_rate(&search, &steps) {
            let thresholds = vec![Check { passed: rate <= capacity, ..Check::default() }];
            steps.push(Step { rate, summary: Summary::default(), thresholds });
        }
        steps.iter().map(|it| it.rate).collect()
    }

    #[test]
    fn the_search_doubles_then_bisects_within_its_bounds() {
        assert_eq!(rates(57.0, None), [10.0, 20.0, 40.0, 80.0, 60.0, 50.0, 55.0]);
        assert_eq!(rates(57.0, Some(56.0)), [10.0, 20.0, 40.0, 80.0, 60.0, 50.0, 55.0, 56.0]);
        assert_eq!(rates(500.0, None), [10.0, 20.0, 40.0, 80.0, 100.0]);
        assert_eq!(rates(5.0, None), [10.0]);
    }
}
