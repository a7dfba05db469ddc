//! Silences a recording outside some spans, while it streams.

use crate::Span;

/// Two channels of µ-law at 8,000 Hz.
const BYTES_PER_MS: usize = 16;
const SILENCE: u8 = 0xff;

#[derive(Debug)]
pub struct AudioGate {
    audible: Vec<Span>,
    /// The bytes of samples so far.
    position: usize,
}

impl AudioGate {
    pub fn new(audible: Vec<Span>) -> Self {
        Self { audible, position: 0 }
    }

    /// The next samples, as the listener gets them.
    pub fn pass(&mut self, samples: &[u8]) -> Vec<u8> {
        let index = |ms: i64| {
            let offset = usize::try_from(ms).unwrap_or(0).saturating_mul(BYTES_PER_MS);
            offset.saturating_sub(self.position).min(samples.len())
        };
        let mut passed = vec![SILENCE; samples.len()];
        for span in &self.audible {
            let (from, to) = (index(span.from_ms), index(span.to_ms));
            passed[from..to].copy_from_slice(&samples[from..to]);
        }
        self.position += samples.len();
        passed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_spans_are_audible_wherever_the_stream_is_cut() {
        let expected = [SILENCE, 1, 1, SILENCE, 1].map(|it| [it; BYTES_PER_MS]).concat();
        for part_len in [1, 7, 16, 80] {
            let mut gate = AudioGate::new(vec![Span::new(1, 3), Span::new(4, 9)]);
            let passed: Vec<u8> = [1; 80].chunks(part_len).flat_map(|it| gate.pass(it)).collect();
            assert_eq!(passed, expected, "{part_len}");
        }
    }
}
