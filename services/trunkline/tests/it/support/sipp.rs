//! Phones and callers, played by sipp.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use trunkline_rig::sipp;

use super::operator::{Answer, Plan};
use super::{DEADLINE, now};

/// A running sipp. Killed when dropped.
pub struct Sipp(sipp::Sipp);

impl Sipp {
    /// Every message it sent or got so far.
    pub fn messages(&self) -> String {
        self.0.messages()
    }

    /// Makes a caller hang up, and waits until it has.
    #[track_caller]
    pub fn hang_up(&mut self) {
        now(async || self.0.hang_up().await).unwrap();
        self.ends_well();
    }

    /// Waits for it to exit, which must be successful.
    #[track_caller]
    pub fn ends_well(&mut self) {
        let code = now(async || self.0.ended(DEADLINE).await);
        assert_eq!(code, 0, "{}\n{}", self.0.last_words(), self.0.messages());
    }
}

pub struct Phone {
    pub sipp: Sipp,
}

impl Phone {
    /// Starts a phone and registers it for an hour.
    #[track_caller]
    pub fn start(dir: &Path, server: SocketAddr, user: &str, password: &str, plan: Plan) -> Self {
        let plan: String = plan
            .iter()
            .map(|answer| match answer {
                Answer::Talk => "0;0;4\n",
                Answer::TalkLate => "0;2;4\n",
                Answer::Decline => "1;0;0\n",
                Answer::Ring => "2;0;0\n",
            })
            .collect();
        let phone = sipp::Phone { user, password, codec: ("PCMU", 0), plan: &plan, site: None };
        match now(async || phone.start(&own(dir, user), &server.to_string()).await) {
            Ok(sipp) => Self { sipp: Sipp(sipp) },
            Err(failure) => panic!("{failure}"),
        }
    }
}

/// Calls a number and stays for `stay_ms` after the answer, unless the other side hangs up before.
#[track_caller]
pub fn call(dir: &Path, server: SocketAddr, number: &str, dialled: &str, stay_ms: u64) -> Sipp {
    let stay = Duration::from_millis(stay_ms);
    let caller = sipp::Caller { number, dialled, stay, call_id_prefix: "", audio_port: None, refused: false };
    match caller.call(&own(dir, "caller"), &server.to_string()) {
        Ok(sipp) => Sipp(sipp),
        Err(failure) => panic!("{failure}"),
    }
}

/// Calls a number and stays until [`Sipp::hang_up`], unless the other side hangs up before.
#[track_caller]
pub fn call_and_stay(dir: &Path, server: SocketAddr, number: &str, dialled: &str) -> Sipp {
    call(dir, server, number, dialled, 3_600_000)
}

/// A directory that no other sipp has.
fn own(dir: &Path, name: &str) -> PathBuf {
    static NEXT: AtomicU32 = AtomicU32::new(0);
    dir.join(format!("{name}-{}", NEXT.fetch_add(1, Ordering::Relaxed)))
}
