//! A real phone, browser or carrier in a process of its own. `peers/softphone.py` describes the lines that it reads and writes.

use std::process::Stdio;
use std::sync::Arc;

use parking_lot::Mutex;
use serde::Deserialize;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::process::{Child, Command};
use trunkline_rig::Failure;

/// A running peer. It ends when it is dropped.
pub struct Peer {
    child: Child,
    events: Arc<Mutex<Vec<Event>>>,
}

#[derive(Debug, Deserialize)]
struct Event {
    event: String,
    /// Unix time.
    at_ms: i64,
    hz: Option<u32>,
}

impl Peer {
    pub fn start(command: &mut Command) -> Result<Self, Failure> {
        let spawned = command.stdin(Stdio::piped()).stdout(Stdio::piped()).kill_on_drop(true).spawn();
        let program = command.as_std().get_program().display();
        let mut child = spawned.map_err(|error| Failure::new(format!("could not run {program}: {error}")))?;
        let stdout = child.stdout.take().ok_or_else(|| Failure::new("a peer has no output"))?;
        let events = Arc::<Mutex<Vec<Event>>>::default();
        let collected = Arc::clone(&events);
        tokio::spawn(async move {
            let mut lines = BufReader::new(stdout).lines();
            while let Ok(Some(line)) = lines.next_line().await {
                collected.lock().extend(serde_json::from_str::<Event>(&line).ok());
            }
        });
        Ok(Self { child, events })
    }

    /// Sends a command.
    ///
    /// # Errors
    /// When the peer has ended.
    pub async fn tell(&mut self, command: &str) -> Result<(), Failure> {
        let stdin = self.child.stdin.as_mut().ok_or_else(|| Failure::new("a peer has no input"))?;
        Ok(stdin.write_all(format!("{command}\n").as_bytes()).await?)
    }

    /// How often the peer has reported an event.
    pub fn count(&self, event: &str) -> usize {
        self.events.lock().iter().filter(|it| it.event == event).count()
    }

    /// Whether a call has ended at this Unix time in ms, or later.
    pub fn ended_since(&self, at_ms: i64) -> bool {
        self.events.lock().iter().any(|it| it.event == "ended" && it.at_ms >= at_ms)
    }

    /// When the peer heard a tone, as Unix times in ms.
    pub fn heard_at(&self, tone_hz: u32) -> Vec<i64> {
        self.events.lock().iter().filter(|it| it.hz == Some(tone_hz)).map(|it| it.at_ms).collect()
    }

    /// Closes the peer's input, on which it cleans up and ends.
    pub async fn stop(mut self) -> Result<(), Failure> {
        self.child.wait().await?;
        Ok(())
    }
}
