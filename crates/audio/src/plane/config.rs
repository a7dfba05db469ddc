//! The settings of the media plane.

use std::path::PathBuf;

use serde::Deserialize;
use trunkline_runtime::config::within;

/// The settings of the media plane.
#[derive(Debug, Clone, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct PlaneConfig {
    /// The lowest RTP port, which must be even. With 0 the system chooses the ports.
    pub port_min: u16,
    /// The highest port, RTCP included. Not used when `port_min` is 0.
    pub port_max: u16,
    /// How many threads handle packets, 1 to 64.
    pub shard_count: usize,
    /// How many commands may wait for each thread, at least 16.
    pub command_count_max: usize,
    /// How many events may wait for the service before they stay in their thread, at least 16.
    pub event_count_max: usize,
    /// The directory of the prompts. A prompt is the file `NAME.wav`.
    pub prompt_dir: PathBuf,
    /// The directory of the music. The class `default` is every WAV file in it. Another class is a subdirectory, or
    /// one file with that name.
    pub music_dir: PathBuf,
    /// Prompts that must exist when the node starts.
    pub prompts: Vec<String>,
    /// Music classes that must exist when the node starts.
    pub music: Vec<String>,
    /// How long after signalling a source other than the signalled one may latch, in ms.
    pub latch_window_ms: u64,
}

impl Default for PlaneConfig {
    fn default() -> Self {
        Self {
            port_min: 0,
            port_max: 0,
            shard_count: 1,
            command_count_max: 4_096,
            event_count_max: 4_096,
            prompt_dir: PathBuf::from("/usr/share/asterisk/sounds/en"),
            music_dir: PathBuf::from("/usr/share/asterisk/moh"),
            prompts: Vec::new(),
            music: vec!["default".to_owned()],
            latch_window_ms: 10_000,
        }
    }
}

impl PlaneConfig {
    /// Checks the numbers. [`super::MediaPlane::start`] checks the files.
    ///
    /// # Errors
    /// One sentence that begins with the name of the wrong setting.
    pub fn check(&self) -> Result<(), String> {
        if self.port_min != 0 && (!self.port_min.is_multiple_of(2) || self.port_max <= self.port_min) {
            let max = self.port_max;
            return Err(format!("port_min: must be even, and below media.plane.port_max, which is {max}"));
        }
        within("shard_count", self.shard_count, 1..=64)?;
        within("command_count_max", self.command_count_max, 16..=1_000_000)?;
        within("event_count_max", self.event_count_max, 16..=1_000_000)?;
        within("latch_window_ms", self.latch_window_ms, 0..=600_000)
    }
}
