//! The preview of a text prompt, for its editor.

use std::sync::Arc;
use std::time::Duration;

use tonic::{Request, Response, Status};
use trunkline_media_api::v1::prompt_service_server::PromptService;
use trunkline_media_api::v1::{PreviewPromptRequest, PreviewPromptResponse, SampleValue};
use trunkline_model::facts::{Placeholder, Prompt, PromptText};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_tts::{example, fill};

use crate::node::Node;
use crate::wire::Codec;

/// An editor waits longer for the server than a caller does.
const PREVIEW_PATIENCE: Duration = Duration::from_secs(20);

pub(crate) struct PromptApi(pub Arc<Node>);

#[tonic::async_trait]
impl PromptService for PromptApi {
    async fn preview_prompt(
        &self,
        request: Request<PreviewPromptRequest>,
    ) -> Result<Response<PreviewPromptResponse>, Status> {
        let PreviewPromptRequest { prompt: name, text, language, voice, samples: given } =
            request.into_inner();
        let prompt = Prompt { name, text, language, voice, ..Prompt::default() };
        let invalid = |reason: String| status_of(RejectionKind::InvalidArgument, "INVALID_ARGUMENT", reason);
        prompt.text_faults().into_iter().next().map_or(Ok(()), |(_, reason)| Err(invalid(reason)))?;
        let text = PromptText::parse(&prompt.text).map_err(|it| invalid(it.to_string()))?;
        let (now, mut samples) = (self.0.local_now(), Vec::<SampleValue>::new());
        let sample = |among: &[SampleValue], it: Placeholder<'_>| {
            among.iter().find(|sample| it.names(&sample.placeholder)).map(|it| it.text.clone())
        };
        for it in text.placeholders() {
            if sample(&samples, it).is_none() {
                let text = sample(&given, it).unwrap_or_else(|| example(it, &now));
                samples.push(SampleValue { placeholder: it.name.to_owned(), text });
            }
        }
        let spoken_text = fill(&text, prompt.text_language(), &now, |it| sample(&samples, it));
        let synthesizer = &self.0.synthesizer;
        let rendering = synthesizer.start(synthesizer.utterance(&prompt, spoken_text.clone()));
        let speech = rendering.speech(PREVIEW_PATIENCE).await;
        let speech =
            speech.map_err(|reason| status_of(RejectionKind::FailedPrecondition, "NOT_SPOKEN", reason))?;
        let codes = (0..).map_while(|index| speech.clip.frame(Codec::Pcmu, index)).flatten();
        let audio: Vec<u8> = codes.flat_map(|code| Codec::Pcmu.decode(*code).to_le_bytes()).collect();
        Ok(Response::new(PreviewPromptResponse {
            audio: audio.into(),
            spoken_text,
            samples,
            language: rendering.utterance().language.clone(),
            engine: speech.engine.as_str().to_owned(),
            fallback_reason: speech.fallback_reason.unwrap_or_default(),
        }))
    }
}
