//! Records the voicemail that a contact's caller leaves.

use tokio::sync::mpsc;
use tracing::error;
use trunkline_media_rules::{Input, Voicemail};
use trunkline_model::vocabulary::{CompanyId, Millis};

use super::ContactTask;
use crate::plane::BEEP;
use crate::recording::voicemail::{HEARD_COUNT_MAX, Recording};

impl ContactTask {
    /// Plays a tone to the caller, and records what the caller says after it.
    pub(super) async fn take_voicemail(&mut self, company_id: CompanyId, length_ms_max: Millis) {
        let Some(leg) = self.caller() else {
            return self.again.push_back(Input::VoicemailOver);
        };
        let path = self.node.voicemail_path(&self.stream.contact_id);
        let file = match Recording::create(&path, company_id, length_ms_max).await {
            Ok(file) => file,
            Err(error) => {
                let contact_id = &self.stream.contact_id;
                error!(%contact_id, path = %path.display(), %error, "could not begin to record a caller's message");
                return self.again.push_back(Input::VoicemailOver);
            }
        };
        let (ear, heard) = mpsc::channel(HEARD_COUNT_MAX);
        super::audio::log_refusal(self.node.plane.listen(leg, ear), "listen to a caller");
        self.play(BEEP).await;
        self.recording = Some(Recording::begin(file, path, heard, self.outbox.clone()));
    }

    /// Ends the recording. When this returns, the message is on disk. `None` when the caller left none.
    pub(super) async fn keep_voicemail(&mut self) -> Option<Voicemail> {
        self.recording.take()?.end().await
    }
}
