//! Resamples audio files to the telephone rate, without aliasing.

use super::g711::CLOCK_HZ;

/// How many samples of the result a filter reaches to each side.
const REACH: u32 = 16;
/// Which part of the band is kept. The filter needs the rest to fall off.
const KEPT: f64 = 0.92;

pub(super) fn at_8_khz(samples: &[i16], rate: u32) -> Vec<i16> {
    if rate == CLOCK_HZ || rate == 0 {
        return samples.to_vec();
    }
    // The result's sample n lies at n · step / phases of the input.
    let divisor = gcd(rate, CLOCK_HZ);
    let (step, phases) = (u64::from(rate / divisor), u64::from(CLOCK_HZ / divisor));
    let filters: Vec<Vec<f64>> =
        (0..phases).map(|phase| filter(rate, phase as f64 / phases as f64)).collect();
    let half = (filters[0].len() / 2) as u64;
    let count = (samples.len() as u64 * phases).div_ceil(step);
    let sample = |nth: u64| {
        let (at, phase) = (nth * step / phases, nth * step % phases);
        let heard = filters[phase as usize].iter().zip(0_u64..).map(|(weight, tap)| {
            let place = (at + tap).checked_sub(half).and_then(|it| usize::try_from(it).ok());
            place.and_then(|it| samples.get(it)).map_or(0.0, |it| f64::from(*it) * weight)
        });
        heard.sum::<f64>().round().clamp(f64::from(i16::MIN), f64::from(i16::MAX)) as i16
    };
    (0..count).map(sample).collect()
}

/// The weights of the samples around one that lies `offset` after the middle one: a low-pass under a Hann window.
fn filter(rate: u32, offset: f64) -> Vec<f64> {
    let ratio = (f64::from(rate) / f64::from(CLOCK_HZ)).max(1.0);
    let half = (f64::from(REACH) * ratio).ceil();
    let band = KEPT / ratio;
    let taps = (-(half as i32)..=half as i32).map(|tap| {
        let at = f64::from(tap) - offset;
        let window = 0.5 + 0.5 * (std::f64::consts::PI * at / (half + 1.0)).cos();
        let angle = std::f64::consts::PI * at * band;
        window * if angle.abs() < 1e-9 { 1.0 } else { angle.sin() / angle }
    });
    let taps: Vec<f64> = taps.collect();
    let sum: f64 = taps.iter().sum();
    taps.iter().map(|it| it / sum).collect()
}

fn gcd(a: u32, b: u32) -> u32 {
    if b == 0 { a } else { gcd(b, a % b) }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// How loud a tone of 10,000 comes out, away from the ends.
    fn heard(rate: u32, tone_hz: f64) -> f64 {
        let angle = |n: u32| f64::from(n) * tone_hz * std::f64::consts::TAU / f64::from(rate);
        let tone: Vec<i16> = (0..rate / 2).map(|n| (angle(n).sin() * 10_000.0) as i16).collect();
        let out = at_8_khz(&tone, rate);
        assert!(out.len().abs_diff(4_000) <= 1, "{} samples from {rate} Hz", out.len());
        f64::from(out[500..3_500].iter().map(|it| it.unsigned_abs()).max().unwrap())
    }

    #[test]
    fn speech_comes_through_and_what_is_too_high_does_not() {
        for rate in [11_025, 16_000, 22_050, 44_100, 48_000] {
            for tone_hz in [300.0, 1_000.0, 3_000.0] {
                let level = heard(rate, tone_hz);
                assert!((9_500.0..10_500.0).contains(&level), "{tone_hz} Hz at {rate} Hz: {level}");
            }
            let whistle = heard(rate, 5_000.0);
            assert!(whistle < 300.0, "5 kHz at {rate} Hz: {whistle}");
        }
    }

    #[test]
    fn what_has_the_right_rate_stays_as_it_is() {
        assert_eq!(at_8_khz(&[1, -2, 3], 8_000), [1, -2, 3]);
        assert!(at_8_khz(&[], 44_100).is_empty());
    }
}
