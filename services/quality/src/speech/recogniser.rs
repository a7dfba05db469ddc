//! Gets the lines of a recording's pieces from the server, within its rate limit, and asks for no piece twice.

use std::collections::BTreeMap;
use std::time::Duration;

use parking_lot::Mutex;
use tonic::Status;
use trunkline_quality_rules::speech::RecordingKey;
use trunkline_speech::{Audio, Line, Piece};

use super::server::{ServerError, SpeechServer};

/// A longer pause is left to the worker, so that no recording stays in memory for it.
const PAUSE_MAX: Duration = Duration::from_secs(60);
/// The requests for one piece in a row, before the worker gets the failure and logs it.
const REQUEST_COUNT_MAX: usize = 10;
/// The recordings whose finished pieces are kept. A further one begins anew after a failure.
const UNFINISHED_COUNT_MAX: usize = 256;

pub(super) struct Recogniser {
    server: SpeechServer,
    /// The finished pieces of recordings without a transcript. Their text is unmasked, so it is never written anywhere.
    finished: Mutex<BTreeMap<RecordingKey, Vec<FinishedPiece>>>,
}

type FinishedPiece = (Piece, Vec<Line>);

impl Recogniser {
    pub fn new(server: SpeechServer) -> Self {
        Self { server, finished: Mutex::default() }
    }

    /// Waits out a short pause of the rate limit, and fails during a long one.
    pub async fn ready(&self) -> Result<(), Status> {
        loop {
            match self.server.pause() {
                pause if pause.is_zero() => return Ok(()),
                pause if pause > PAUSE_MAX => return Err(unavailable("its rate limit is reached")),
                pause => tokio::time::sleep(pause).await,
            }
        }
    }

    /// The lines of a piece. `language` is called before each request, and fails once the audio may no longer leave.
    pub async fn lines(
        &self,
        key: &RecordingKey,
        audio: Audio<'_>,
        piece: Piece,
        language: impl Fn() -> Result<String, Status>,
    ) -> Result<Vec<Line>, Status> {
        if let Some(lines) = self.kept(key, &piece) {
            return Ok(lines);
        }
        let (wav, mut request_count) = (audio.wav(&piece), 0);
        let heard = loop {
            self.ready().await?;
            request_count += 1;
            match self.server.transcribe(&language()?, &wav).await {
                Ok(heard) => break heard,
                Err(ServerError::Again(_)) if request_count < REQUEST_COUNT_MAX => {}
                Err(ServerError::Again(reason) | ServerError::Failed(reason)) => {
                    return Err(unavailable(&reason));
                }
            }
        };
        let lines = piece.lines(heard.segments, heard.words);
        let mut finished = self.finished.lock();
        if finished.len() < UNFINISHED_COUNT_MAX || finished.contains_key(key) {
            finished.entry(key.clone()).or_default().push((piece, lines.clone()));
        }
        Ok(lines)
    }

    fn kept(&self, key: &RecordingKey, piece: &Piece) -> Option<Vec<Line>> {
        self.finished.lock().get(key)?.iter().find(|(it, _)| it == piece).map(|(_, lines)| lines.clone())
    }

    /// Drops the pieces of a recording that has its transcript, or gets none.
    pub fn forget(&self, key: &RecordingKey) {
        self.finished.lock().remove(key);
    }
}

fn unavailable(reason: &str) -> Status {
    Status::unavailable(format!("speech-to-text server: {reason}"))
}
