//! A speech-to-text server that recognises nothing: each stretch of sound gets a sample sentence, which says so.

use std::sync::atomic::{AtomicUsize, Ordering};

use axum::Json;
use axum::body::Bytes;
use axum::http::StatusCode;
use serde_json::{Value, json};

/// The server is not told which party speaks, so each sentence suits both.
const SENTENCES: [&str; 5] = [
    "The booking is for Lisbon, in May.",
    "A week later, and the same hotel.",
    "So the luggage is included.",
    "And the confirmation comes by e-mail.",
    "Good, thank you very much.",
];
const NOTICE: &str = "(Sample text, not speech recognition.)";
const WAV_HEADER_BYTES: usize = 44;
const FRAMES_PER_SECOND: usize = 10;

/// The sentences handed out so far. Each request continues the last, so that the parties of a call do not echo each other.
static SENTENCE_COUNT: AtomicUsize = AtomicUsize::new(0);

/// Answers a form with a WAV file in the format `verbose_json`.
pub async fn transcribe(form: Bytes) -> Result<Json<Value>, StatusCode> {
    let segment = |((start, end), it)| json!({"start": start, "end": end, "text": format!(" {it} {NOTICE}")});
    let sounds = sounds(&form).ok_or(StatusCode::BAD_REQUEST)?;
    let first = SENTENCE_COUNT.fetch_add(sounds.len(), Ordering::Relaxed) % SENTENCES.len();
    let sentences = SENTENCES.iter().cycle().skip(first);
    let segments: Vec<Value> = sounds.into_iter().zip(sentences).map(segment).collect();
    Ok(Json(json!({"text": NOTICE, "segments": segments})))
}

/// The start and the end of each stretch between digital silence, in seconds.
fn sounds(form: &[u8]) -> Option<Vec<(f64, f64)>> {
    let wav = &form[form.windows(4).position(|it| it == b"RIFF")?..];
    let number = |at: usize| Some(u32::from_le_bytes(*wav.get(at..)?.first_chunk()?) as usize);
    let (bytes_per_second, samples) = (number(28)?, wav.get(WAV_HEADER_BYTES..)?.get(..number(40)?)?);
    let frames = samples.chunks((bytes_per_second / FRAMES_PER_SECOND).max(1)).enumerate();
    let audible: Vec<usize> = frames.filter(|(_, it)| it.iter().any(|it| *it != 0)).map(|it| it.0).collect();
    let seconds = |frame: usize| frame as f64 / FRAMES_PER_SECOND as f64;
    let runs = audible.chunk_by(|one, next| one + 1 == *next);
    Some(runs.map(|run| (seconds(run[0]), seconds(run[0] + run.len()))).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn silence_separates_sounds_and_the_rest_of_the_form_is_no_sound() {
        let mut header = [0; WAV_HEADER_BYTES];
        header[..4].copy_from_slice(b"RIFF");
        (header[28], header[40]) = (20, 50);
        let form =
            [&b"--form\r\n"[..], &header, &[1; 20], &[0; 10], &[1; 10], &[0; 10], b"--form--"].concat();
        assert_eq!(sounds(&form), Some(vec![(0.0, 1.0), (1.5, 2.0)]));
        assert_eq!(sounds(&form[..60]), None);
    }
}
