//! G.722 at 64 kbit/s (ITU-T G.722), from and to audio of 8 kHz.
//!
//! Each byte holds 6 bits for the band up to 4 kHz and 2 bits for the band above. The lower band is itself a signal of 8 kHz,
//! and all other audio in the media plane is narrowband. So only the lower band is coded, without the quadrature mirror
//! filters, and the upper band is sent as silence. Comments name the blocks of the recommendation's §6.2.1.

/// The static payload type (RFC 3551 §6). The RTP clock is 8,000 Hz (§4.5.2), so one byte is one tick, as in G.711.
pub const PAYLOAD_TYPE: u8 = 9;
/// The encoding name of `a=rtpmap`.
pub const NAME: &str = "G722";

/// The smallest positive code of the upper band. Repeated, it keeps that band's scale factor at its minimum, where it decodes to 0.
const UPPER_BAND_SILENCE: u8 = 0xc0;
/// Q6: the decision levels of the 60-level quantizer.
const DECISION_LEVELS: [i32; 29] = [
    35, 72, 110, 150, 190, 233, 276, 323, 370, 422, 473, 530, 587, 650, 714, 786, 858, 940, 1023, 1121, 1219,
    1339, 1458, 1612, 1765, 1980, 2195, 2557, 2919,
];
/// QQ6: its output levels.
const OUTPUT_LEVELS: [i32; 30] = [
    17, 54, 91, 130, 170, 211, 254, 300, 347, 396, 447, 501, 558, 618, 682, 750, 822, 899, 982, 1072, 1170,
    1279, 1399, 1535, 1689, 1873, 2088, 2376, 2738, 3101,
];
/// QQ4: the output levels of the upper four bits, from which encoder and decoder adapt.
const COARSE_LEVELS: [i32; 8] = [0, 150, 323, 530, 786, 1121, 1612, 2557];
/// WL: what each coarse level adds to the logarithm of the scale factor.
const LOG_STEPS: [i32; 8] = [-60, -30, 58, 172, 334, 538, 1198, 3042];
/// ILB: 2,048 · 2^(n/32).
const POWERS_OF_TWO: [i32; 32] = [
    2048, 2093, 2139, 2186, 2233, 2282, 2332, 2383, 2435, 2489, 2543, 2599, 2656, 2714, 2774, 2834, 2896,
    2960, 3025, 3091, 3158, 3228, 3298, 3371, 3444, 3520, 3597, 3676, 3756, 3838, 3922, 4008,
];

/// The ADPCM state of one direction. An instance either encodes or decodes one stream, in order.
#[derive(Debug, Clone)]
pub struct G722 {
    scale: i32,
    log_scale: i32,
    /// The prediction of the next sample, and the part of it that the zeros give.
    estimate: i32,
    zero_estimate: i32,
    poles: [i32; 2],
    zeros: [i32; 6],
    /// The histories, latest first: quantized differences, and the partially and fully reconstructed signal.
    differences: [i32; 6],
    partial: [i32; 2],
    reconstructed: [i32; 2],
}

impl Default for G722 {
    fn default() -> Self {
        Self {
            scale: 32,
            log_scale: 0,
            estimate: 0,
            zero_estimate: 0,
            poles: [0; 2],
            zeros: [0; 6],
            differences: [0; 6],
            partial: [0; 2],
            reconstructed: [0; 2],
        }
    }
}

impl G722 {
    /// The code of the next sample (SUBTRA, QUANTL).
    pub fn encode(&mut self, sample: i16) -> u8 {
        let difference = saturate((i32::from(sample) >> 1) - self.estimate);
        let magnitude = if difference < 0 { !difference } else { difference };
        let interval = DECISION_LEVELS.partition_point(|level| (level * self.scale) >> 12 <= magnitude) as u8;
        let code = match interval {
            _ if difference >= 0 => 61 - interval,
            0 | 1 => 63 - interval,
            _ => 33 - interval,
        };
        self.adapt(code);
        UPPER_BAND_SILENCE | code
    }

    /// The sample of the next code (INVQBL, RECONS, LIMIT).
    pub fn decode(&mut self, code: u8) -> i16 {
        let code = code & 0x3f;
        let level = match usize::from(code) {
            // No encoder sends these; a transmission error may.
            0..4 => -OUTPUT_LEVELS[0],
            code @ 4..32 => -OUTPUT_LEVELS[33 - code],
            code @ 32..62 => OUTPUT_LEVELS[61 - code],
            code => -OUTPUT_LEVELS[63 - code],
        };
        let sample = (self.estimate + self.scaled(level)).clamp(-16_384, 16_383);
        self.adapt(code);
        (sample * 2) as i16
    }

    fn scaled(&self, level: i32) -> i32 {
        (self.scale * level) >> 12
    }

    fn adapt(&mut self, code: u8) {
        // INVQAL, LOGSCL, SCALEL
        let (index, sign) = match usize::from(code >> 2) {
            0 => (0, 1),
            coarse @ 1..8 => (8 - coarse, -1),
            coarse => (15 - coarse, 1),
        };
        let difference = self.scaled(sign * COARSE_LEVELS[index]);
        self.log_scale = (((self.log_scale * 127) >> 7) + LOG_STEPS[index]).clamp(0, 18_432);
        let mantissa = POWERS_OF_TWO[((self.log_scale >> 6) & 31) as usize];
        self.scale = ((mantissa * 2) >> (9 - (self.log_scale >> 11))) * 4;

        // PARREC, UPPOL2, UPPOL1. Each coefficient leaks, and moves by whether two signs agree.
        let partial = saturate(self.zero_estimate + difference);
        let agree = |a: i32, b: i32| if (a < 0) == (b < 0) { 1 } else { -1 };
        let [last, before] = self.partial.map(|it| agree(it, partial));
        let pull = saturate(-last * saturate(self.poles[0] * 4)) >> 7;
        let second = (pull + 128 * before + ((self.poles[1] * 32_512) >> 15)).clamp(-12_288, 12_288);
        let first = (192 * last + ((self.poles[0] * 32_640) >> 15)).clamp(second - 15_360, 15_360 - second);
        self.poles = [first, second];

        // UPZERO
        let gain = if difference == 0 { 0 } else { 128 };
        for (zero, earlier) in self.zeros.iter_mut().zip(self.differences) {
            *zero = saturate(gain * agree(earlier, difference) + ((*zero * 32_640) >> 15));
        }

        // DELAYA, FILTEZ, FILTEP, PREDIC
        self.differences.rotate_right(1);
        self.differences[0] = difference;
        self.partial = [partial, self.partial[0]];
        self.reconstructed = [saturate(self.estimate + difference), self.reconstructed[0]];
        self.zero_estimate = filter(&self.zeros, &self.differences);
        self.estimate = saturate(filter(&self.poles, &self.reconstructed) + self.zero_estimate);
    }
}

fn filter(coefficients: &[i32], history: &[i32]) -> i32 {
    saturate(
        coefficients.iter().zip(history).map(|(weight, value)| (weight * saturate(value * 2)) >> 15).sum(),
    )
}

fn saturate(value: i32) -> i32 {
    value.clamp(i16::MIN.into(), i16::MAX.into())
}

#[cfg(test)]
mod tests {
    use sha2::{Digest as _, Sha256};

    use super::*;

    /// Two seconds: a sweep that grows to full scale, then noise at eight levels.
    fn signal() -> Vec<i16> {
        let mut noise = 1_u32;
        let sample = |n: i64| {
            noise = noise.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            let triangle = ((n * n / 8) % 2_048 - 1_024).abs() - 512;
            let sweep = (triangle * (n % 8_000)) >> 7;
            (if n < 12_000 { sweep } else { (i64::from(noise >> 16) - 32_768) >> (n / 500 % 8) }) as i16
        };
        (0..16_000).map(sample).collect()
    }

    fn decoded(codes: impl IntoIterator<Item = u8>) -> String {
        let mut decoder = G722::default();
        let bytes: Vec<u8> = codes.into_iter().flat_map(|code| decoder.decode(code).to_le_bytes()).collect();
        hex::encode(Sha256::digest(bytes))
    }

    /// The digests are of the output of spandsp 0.0.6 at 64,000 bit/s with `G722_SAMPLE_RATE_8000`.
    #[test]
    fn every_code_and_sample_equals_that_of_spandsp() {
        let mut encoder = G722::default();
        let codes: Vec<u8> = signal().into_iter().map(|sample| encoder.encode(sample)).collect();
        let digest = hex::encode(Sha256::digest(&codes));
        assert_eq!(digest, "d2abc2f3900d4e48e6103dc7142e4251f25ebcaff4fe9af129fa608bbd2a984a");
        assert_eq!(decoded(codes), "c86af6d4665f0b3402a9eeb74075bebc47508134d0d58c879230b2387d365c1a");
        let any_bytes = (0..16_000_u32).map(|n| (n * n / 7) as u8);
        assert_eq!(decoded(any_bytes), "dbcad8754b90a078aeacfeb5797477d1526eae9d0eb48d2aa717f21ca8e72bff");
    }
}
