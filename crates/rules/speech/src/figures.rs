//! Talk time, over-talk and silence.

use crate::spans::{Span, difference, intersection, total_ms};

/// A gap in which neither party speaks is silence when it is longer than this.
const PAUSE_MS_MAX: i64 = 5_000;

/// How two parties shared a conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TalkFigures {
    pub measured_ms: i64,
    pub agent_ms: i64,
    pub customer_ms: i64,
    pub overtalk_ms: i64,
    /// The gaps of more than 5 s, in full.
    pub silence_ms: i64,
}

impl TalkFigures {
    /// The figures within `measured`, from which holds and recording pauses are already taken out.
    pub fn of(agent: &[Span], customer: &[Span], measured: &[Span]) -> Self {
        let (agent, customer) = (intersection(agent, measured), intersection(customer, measured));
        let gaps = difference(&difference(measured, &agent), &customer);
        Self {
            measured_ms: total_ms(measured),
            agent_ms: total_ms(&agent),
            customer_ms: total_ms(&customer),
            overtalk_ms: total_ms(&intersection(&agent, &customer)),
            silence_ms: gaps.iter().map(|it| it.length_ms()).filter(|it| *it > PAUSE_MS_MAX).sum(),
        }
    }
}
