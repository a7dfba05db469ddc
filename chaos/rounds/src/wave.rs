//! The calls of one round: sipp callers that listen, each for its own time.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use tokio::task::JoinSet;
use trunkline_loadtest::plan::OPEN;
use trunkline_rig::sipp::{self, Message};
use trunkline_rig::{AudioProbe, Failure, PATIENCE, unix_ms};

use crate::scene::Scene;

/// The shortest stay of a caller, and by how much the longest is longer, in ms.
const STAY_MS_MIN: u64 = 13_000;
const STAY_MS_MORE: u64 = 8_000;

#[derive(Debug, Clone)]
pub struct Call {
    pub call_id_prefix: String,
    /// Which media node it went to, from 0.
    pub node: usize,
    /// Unix time at which it was placed, in ms.
    pub placed_at: i64,
    /// Unix time at which the caller had left, in ms.
    pub over_at: i64,
    pub code: i32,
    pub last_words: String,
    pub messages: Vec<Message>,
    /// When it heard each packet, Unix time in ms.
    pub heard_at: Vec<i64>,
}

impl Call {
    pub fn final_status(&self) -> Option<u16> {
        let finals = self.messages.iter().filter(|it| it.method == "INVITE" && !it.sent);
        finals.filter_map(|it| it.status).find(|status| *status >= 200)
    }

    /// The longest time without audio between the first packet and the BYE, in ms, and when it began. Considers only gaps that had
    /// not ended at `since`.
    pub fn longest_gap(&self, since: i64) -> (i64, i64) {
        let bye_at = self.messages.iter().find(|it| it.method == "BYE").map(|it| it.at_us / 1_000);
        let ends = self.heard_at.iter().skip(1).copied().chain(bye_at);
        let gaps = self.heard_at.iter().zip(ends).filter(|(_, to)| *to >= since);
        gaps.map(|(from, to)| (to - from, *from)).max().unwrap_or((0, 0))
    }
}

pub struct Wave {
    dir: PathBuf,
    servers: Vec<String>,
    round: usize,
    seed: u64,
    placed_count: usize,
    up: Arc<AtomicUsize>,
    over: Arc<AtomicUsize>,
    callers: JoinSet<Result<Call, Failure>>,
}

impl Wave {
    pub fn new(scene: &Scene, round: usize, seed: u64) -> Self {
        Self {
            dir: scene.dir.join(format!("round-{round:03}")),
            servers: scene.cluster.sip(),
            round,
            seed,
            placed_count: 0,
            up: Arc::default(),
            over: Arc::default(),
            callers: JoinSet::new(),
        }
    }

    /// Places `count` more calls, one after the other.
    pub fn place(&mut self, count: usize, apart: Duration) {
        for nth in 0..count {
            let index = self.placed_count;
            self.placed_count += 1;
            let mixed = mix(self.seed ^ ((self.round as u64) << 32) ^ index as u64);
            let caller = Caller {
                dir: self.dir.join(format!("{index:02}")),
                node: index % self.servers.len(),
                server: self.servers[index % self.servers.len()].clone(),
                call_id_prefix: format!("r{:03}c{index:02}-", self.round),
                number: format!("+4917139200{index:02}"),
                dialled: OPEN[(mixed % OPEN.len() as u64) as usize].number,
                stay_ms: STAY_MS_MIN + (mixed >> 16) % STAY_MS_MORE,
                tone_hz: 400 + 50 * (index as u32 % 40),
                up: self.up.clone(),
            };
            let wait = apart * u32::try_from(nth).unwrap_or(0);
            let over = self.over.clone();
            self.callers.spawn(async move {
                tokio::time::sleep(wait).await;
                let call = caller.call().await;
                over.fetch_add(1, Ordering::Relaxed);
                call
            });
        }
    }

    /// How many called so far, or are about to.
    pub fn placed_count(&self) -> usize {
        self.placed_count
    }

    /// How many of them have not left.
    pub fn present_count(&self) -> usize {
        self.placed_count - self.over.load(Ordering::Relaxed)
    }

    /// How many callers hear something now.
    pub fn up_count(&self) -> usize {
        self.up.load(Ordering::Relaxed)
    }

    /// Waits until all callers have left; returns the calls in the order in which they were placed.
    pub async fn ended(mut self) -> Result<Vec<Call>, Failure> {
        let mut calls = Vec::new();
        while let Some(joined) = self.callers.join_next().await {
            calls.push(joined.map_err(Failure::new)??);
        }
        calls.sort_by(|one, other| one.call_id_prefix.cmp(&other.call_id_prefix));
        Ok(calls)
    }
}

struct Caller {
    dir: PathBuf,
    node: usize,
    server: String,
    call_id_prefix: String,
    number: String,
    dialled: &'static str,
    stay_ms: u64,
    tone_hz: u32,
    up: Arc<AtomicUsize>,
}

impl Caller {
    async fn call(self) -> Result<Call, Failure> {
        let ear = AudioProbe::open(self.tone_hz).await?;
        let placed_at = unix_ms();
        let caller = sipp::Caller {
            number: &self.number,
            dialled: self.dialled,
            stay: Duration::from_millis(self.stay_ms),
            call_id_prefix: &self.call_id_prefix,
            audio_port: Some(ear.port),
            refused: false,
        };
        let mut sipp = caller.call(&self.dir, &self.server)?;
        sipp.coarsen_timers();
        let heard = AtomicBool::new(false);
        let counted = async {
            loop {
                if ear.heard_count() > 0 {
                    heard.store(true, Ordering::Relaxed);
                    self.up.fetch_add(1, Ordering::Relaxed);
                    return std::future::pending::<()>().await;
                }
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
        };
        let code = tokio::select! {
            code = sipp.ended(caller.stay + PATIENCE) => code,
            () = counted => -3,
        };
        if heard.load(Ordering::Relaxed) {
            self.up.fetch_sub(1, Ordering::Relaxed);
        }
        let over_at = unix_ms();
        let (messages, last_words) = (sipp.timeline(), sipp.last_words());
        let heard_at = ear.close().packets.into_iter().map(|(at, ..)| at).collect();
        Ok(Call {
            call_id_prefix: self.call_id_prefix,
            node: self.node,
            placed_at,
            over_at,
            code,
            last_words,
            messages,
            heard_at,
        })
    }
}

/// Spreads the bits of a seed.
pub(crate) fn mix(seed: u64) -> u64 {
    trunkline_model::kernel::Rng(seed).next_u64()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_silence_that_lasts_until_the_bye_is_a_gap() {
        let bye = Message {
            at_us: 9_000_000,
            sent: true,
            call_id: String::new(),
            method: "BYE".into(),
            status: None,
        };
        let call = |heard_at: &[i64]| Call {
            call_id_prefix: String::new(),
            node: 0,
            placed_at: 0,
            over_at: 9_500,
            code: 0,
            last_words: String::new(),
            messages: vec![bye.clone()],
            heard_at: heard_at.to_vec(),
        };
        assert_eq!(call(&[1_000, 1_020]).longest_gap(0), (7_980, 1_020));
        assert_eq!(call(&[1_000, 8_000, 8_980]).longest_gap(0), (7_000, 1_000));
        assert_eq!(call(&[1_000, 8_000, 8_980]).longest_gap(8_001), (980, 8_000));
    }
}
