//! Marks the download of a recording with whether its card numbers are silenced. Media has the audio, and only quality knows that.

use std::time::Duration;

use http::{HeaderName, HeaderValue};
use prost_reflect::DynamicMessage;
use trunkline_model::vocabulary::CompanyId;
use trunkline_quality_api::v1::{GetCallTranscriptResponse, MaskingState};
use trunkline_runtime::deadline;

use crate::Gateway;
use crate::auth::principal::Principal;
use crate::surface::Route;

pub(crate) const MASKING: HeaderName = HeaderName::from_static("x-trunkline-masking");

const TRANSCRIPT_RPC: &str = "/trunkline.quality.v1.SpeechService/GetCallTranscript";
/// How long a download waits for quality.
const ANSWER_TIME_MAX: Duration = Duration::from_secs(2);

/// The header's value; `None` for any other route. It is asked for before the audio is, so that `done` is true of that audio.
pub(crate) async fn header(
    gateway: &Gateway,
    visitor: &Principal,
    route: &Route,
    download: &DynamicMessage,
    traceparent: &str,
) -> Option<HeaderValue> {
    if !matches!(route.rpc.name(), "GetRecording" | "GetOwnRecording") {
        return None;
    }
    let transcript = gateway.surface.rpc(TRANSCRIPT_RPC)?;
    let mut request = DynamicMessage::new(transcript.rpc.input());
    for name in ["company_id", "contact_id", "recording"] {
        request.set_field_by_name(name, download.get_field_by_name(name)?.into_owned());
    }
    // The client gets no word of the transcript, so this is not audited as reading it.
    let call = gateway.upstreams.call(transcript, &request, traceparent, visitor.credential.as_ref());
    let answer = deadline::timeout(ANSWER_TIME_MAX, call).await.ok().and_then(Result::ok);
    let answer = answer.and_then(|it| it.transcode_to::<GetCallTranscriptResponse>().ok());
    let transcribed = || {
        let company_id = CompanyId::parse(download.get_field_by_name("company_id")?.as_str()?).ok()?;
        let copy = gateway.keys.read();
        Some(copy.directory().company(&company_id, gateway.platform.clock.now())?.speech.transcribed)
    };
    Some(HeaderValue::from_static(match answer.unwrap_or_default().masking() {
        MaskingState::Pending => "pending",
        MaskingState::Done => "done",
        // Quality is away, or the recording has not ended.
        MaskingState::Unspecified if transcribed() == Some(true) => "pending",
        MaskingState::None | MaskingState::Unspecified => "none",
    }))
}
