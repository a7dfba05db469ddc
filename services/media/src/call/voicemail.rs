//! Records the voicemail that a contact's caller leaves.

use tracing::error;
use trunkline_media_rules::{Input, Voicemail};
use trunkline_model::vocabulary::{CompanyId, Millis};

use super::ContactTask;
use crate::node::inbox::CallMessage;
use crate::plane::BEEP;
use crate::recording::voicemail::VoicemailRecording;

impl ContactTask {
    /// Plays a tone to the caller, and records what the caller says after it.
    pub(super) async fn take_voicemail(&mut self, company_id: CompanyId, length_ms_max: Millis) {
        let Some(leg) = self.caller() else {
            return self.again.push_back(Input::VoicemailOver);
        };
        let (contact_id, outbox) = (&self.stream.contact_id, self.outbox.clone());
        let on_over = async move { drop(outbox.send(CallMessage::VoicemailOver).await) };
        match VoicemailRecording::begin(
            &self.node.recordings,
            &company_id,
            contact_id,
            length_ms_max,
            on_over,
        )
        .await
        {
            Ok(recording) => {
                super::audio::log_refusal(
                    self.node.plane.tap(leg, recording.tap.clone()),
                    "record a voicemail",
                );
                self.recording = Some(recording);
                self.play(BEEP).await;
            }
            Err(error) => {
                error!(%contact_id, %error, "could not begin to record a voicemail");
                self.again.push_back(Input::VoicemailOver);
            }
        }
    }

    /// Ends the recording. When this returns, the message is on disk. `None` when the caller left none.
    pub(super) async fn keep_voicemail(&mut self) -> Option<Voicemail> {
        self.recording.take()?.end().await
    }
}
