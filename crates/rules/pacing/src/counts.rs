//! The probability distribution of a number of independent events.

/// A smaller probability at the upper end is dropped, so that the work grows with the mean and not with the number of events.
const NEGLIGIBLE: f64 = 1e-7;

/// The probability of each count, from 0 on. Never empty.
#[derive(Debug, Clone)]
pub(crate) struct CountDistribution(Vec<f64>);

impl CountDistribution {
    /// The Poisson distribution: the count of many events that are each unlikely. With a mean of 0, no event.
    pub(crate) fn poisson(mean: f64) -> Self {
        // Beyond this mean, the probability of no event underflows.
        let mean = mean.min(700.0);
        let mut probabilities = Vec::with_capacity(32);
        let mut next = (-mean).exp();
        while probabilities.len() as f64 <= mean || next > NEGLIGIBLE {
            probabilities.push(next);
            next *= mean / probabilities.len() as f64;
        }
        Self(probabilities)
    }

    pub(crate) fn add(&mut self, probability: f64) {
        let mut carried = 0.0;
        for cell in &mut self.0 {
            let moved = *cell * probability;
            *cell += carried - moved;
            carried = moved;
        }
        if carried > NEGLIGIBLE {
            self.0.push(carried);
        }
    }

    /// The probability that this count is at least `margin` above an independent one.
    pub(crate) fn exceeds(&self, other: &Self, margin: i64) -> f64 {
        let (mut others, mut included, mut at_most) = (other.0.iter(), 0, 0.0);
        let mut total = 0.0;
        for (count, probability) in (0..).zip(&self.0) {
            while included <= count - margin
                && let Some(next) = others.next()
            {
                at_most += next;
                included += 1;
            }
            total += probability * at_most;
        }
        total
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_third_answer_finds_no_agent_as_often_as_the_first_two_take_them_all() {
        let (mut answers, freed) = (CountDistribution::poisson(0.0), CountDistribution::poisson(0.0));
        answers.add(0.3);
        answers.add(0.3);
        for (free_count, expected) in [(-1, 1.0), (0, 1.0), (1, 0.51), (2, 0.09), (3, 0.0)] {
            assert!((answers.exceeds(&freed, free_count) - expected).abs() < 1e-9, "{free_count}");
        }
    }

    #[test]
    fn two_equal_counts_tie_as_often_as_their_closed_form_says() {
        let count = CountDistribution::poisson(1.0);
        // exp(-2) times the Bessel function I0(2).
        assert!((count.exceeds(&count, 0) - count.exceeds(&count, 1) - 0.308_508).abs() < 1e-5);
    }
}
