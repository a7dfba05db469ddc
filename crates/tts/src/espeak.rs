//! Runs espeak-ng. It is a child process, because its licence is the GPL.

use std::path::Path;
use std::process::Stdio;

use tokio::io::AsyncWriteExt;
use tokio::process::Command;

/// Slower than its default of 175, because a telephone line drops the consonants' high frequencies.
const WORDS_PER_MINUTE: &str = "150";

/// The WAV stream of a text. The text goes through the input, so that neither an option nor the list of processes has it.
pub(crate) async fn speak(program: &Path, language: &str, text: &str) -> Result<Vec<u8>, String> {
    let mut child = Command::new(program)
        .args(["-v", language, "-s", WORDS_PER_MINUTE, "-b", "1", "--stdin", "--stdout"])
        // Its audio library would otherwise look for a sound server, and write to the home directory.
        .env("PULSE_SERVER", "unix:/nonexistent")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .kill_on_drop(true)
        .spawn()
        .map_err(|error| {
            format!("could not run espeak-ng: {error}; install it, or set media.tts.espeak_program")
        })?;
    if let Some(mut input) = child.stdin.take() {
        // A program that ends without having read says why below.
        let _ = input.write_all(format!("{text}\n").as_bytes()).await;
    }
    let output =
        child.wait_with_output().await.map_err(|error| format!("could not read from espeak-ng: {error}"))?;
    match String::from_utf8_lossy(&output.stderr) {
        _ if output.status.success() && !output.stdout.is_empty() => Ok(output.stdout),
        said if said.contains("voice does not exist") => {
            Err(format!("espeak-ng does not speak `{language}`"))
        }
        _ => Err(format!("espeak-ng gave no audio ({})", output.status)),
    }
}
