//! The files that speech analytics keeps beside a recording, and the redaction of its audio (ADR 0055).

use std::fmt::Display;

use bytes::Bytes;
use tonic::{Request, Response, Status};
use trunkline_media_api::v1 as api;
use trunkline_media_api::v1::recording_file_service_server::RecordingFileService;
use trunkline_model::stores::{ORIGINAL, TRANSCRIPT};
use trunkline_model::vocabulary::ContactId;
use trunkline_runtime::grpc::{RejectionKind, status_of};

use super::encryption::{decrypt, encrypt};
use super::offline::silence;
use super::on_disk;
use super::service::{RecordingApi, ids, unreadable};
use super::store::RecordingName;

#[tonic::async_trait]
impl RecordingFileService for RecordingApi {
    async fn store_recording_file(
        &self,
        request: Request<api::StoreRecordingFileRequest>,
    ) -> Result<Response<api::StoreRecordingFileResponse>, Status> {
        let request = request.into_inner();
        let (name, contact_id) = self.name(&request.company_id, &request.contact_id, request.recording)?;
        let file = name.beside(ending(request.kind())?);
        self.finished(&name).await?;
        let sealed = self.sealed(&file, request.content).await?;
        self.0.place().put_new(&file.to_string(), sealed).await.map_err(failed)?;
        self.remove_if_erased(&file, &contact_id).await?;
        Ok(Response::new(api::StoreRecordingFileResponse {}))
    }

    async fn get_recording_file(
        &self,
        request: Request<api::GetRecordingFileRequest>,
    ) -> Result<Response<api::GetRecordingFileResponse>, Status> {
        let request = request.into_inner();
        let (name, _) = self.name(&request.company_id, &request.contact_id, request.recording)?;
        let content = self.content(&name.beside(ending(request.kind())?)).await?;
        Ok(Response::new(api::GetRecordingFileResponse { content: content.into() }))
    }

    async fn redact_recording(
        &self,
        request: Request<api::RedactRecordingRequest>,
    ) -> Result<Response<api::RedactRecordingResponse>, Status> {
        let request = request.into_inner();
        let (name, contact_id) = self.name(&request.company_id, &request.contact_id, request.recording)?;
        self.finished(&name).await?;
        let mut audio = self.content(&name).await?;
        if request.original_kept {
            let original = name.beside(ORIGINAL);
            let sealed = self.sealed(&original, Bytes::copy_from_slice(&audio)).await?;
            self.0.place().put_new(&original.to_string(), sealed).await.map_err(failed)?;
        }
        silence(&mut audio, &request.spans);
        let sealed = self.sealed(&name, audio.into()).await?;
        self.0.place().replace(&name.to_string(), sealed).await.map_err(failed)?;
        self.remove_if_erased(&name, &contact_id).await?;
        Ok(Response::new(api::RedactRecordingResponse {}))
    }
}

impl RecordingApi {
    fn name(
        &self,
        company_id: &str,
        contact_id: &str,
        recording: u32,
    ) -> Result<(RecordingName, ContactId), Status> {
        let (company_id, contact_id) = ids(company_id, contact_id)?;
        if self.is_erased(&company_id, &contact_id) {
            return Err(missing());
        }
        Ok((RecordingName::new(&company_id, &contact_id, recording), contact_id))
    }

    /// Makes sure that a recording is in the place, and that this node has no copy left to upload.
    async fn finished(&self, name: &RecordingName) -> Result<(), Status> {
        self.0.wait_for_last_part(name).await;
        if self.0.in_progress(name) {
            return Err(status_of(
                RejectionKind::FailedPrecondition,
                "RECORDING_UNDER_WAY",
                "the recording has not ended",
            ));
        }
        // The node's health reports an upload that fails; only this recording matters here.
        drop(self.0.upload_finished().await);
        let path = name.to_string();
        let file_name = path.rsplit('/').next().unwrap_or_default();
        let found = self.0.place().list_range(
            name.company_id.as_str(),
            file_name.to_owned()..format!("{file_name}."),
            1,
        );
        if found.await.map_err(failed)?.is_empty() { Err(missing()) } else { Ok(()) }
    }

    async fn content(&self, name: &RecordingName) -> Result<Vec<u8>, Status> {
        let file = self.0.uploaded(name).await.map_err(failed)?.ok_or_else(missing)?;
        let key = self.0.key(name);
        on_disk(move || decrypt(&file, &key)).await.map_err(failed)
    }

    async fn sealed(&self, name: &RecordingName, content: Bytes) -> Result<Bytes, Status> {
        let key = self.0.key(name);
        on_disk(move || encrypt(&content, &key)).await.map(Bytes::from).map_err(failed)
    }

    /// An erasure may have passed while a file was written.
    async fn remove_if_erased(&self, name: &RecordingName, contact_id: &ContactId) -> Result<(), Status> {
        if !self.is_erased(&name.company_id, contact_id) {
            return Ok(());
        }
        for name in [name.clone(), name.beside(ORIGINAL)] {
            self.0.place().remove(&name.to_string()).await.map_err(failed)?;
        }
        Err(missing())
    }
}

fn ending(kind: api::RecordingFileKind) -> Result<&'static str, Status> {
    match kind {
        api::RecordingFileKind::Analysis => Ok("analysis"),
        api::RecordingFileKind::Transcript => Ok(TRANSCRIPT),
        api::RecordingFileKind::Unspecified => {
            Err(status_of(RejectionKind::InvalidArgument, "UNKNOWN_KIND", "kind is missing"))
        }
    }
}

fn missing() -> Status {
    status_of(
        RejectionKind::NotFound,
        "UNKNOWN_RECORDING",
        "there is no such recording or file, or no longer",
    )
}

fn failed(error: impl Display) -> Status {
    tracing::warn!(%error, "could not use the files of a recording");
    unreadable()
}

#[cfg(test)]
mod tests {
    use tonic::Code;
    use trunkline_model::samples::id;

    use super::super::Recording;
    use super::super::store::{RecordingStore, RecordingsConfig};
    use super::*;

    /// It came on 30 July 2016.
    const CONTACT: &str = "ctc_01aryz6s41tsv4rrffq69g5fav";

    #[tokio::test]
    async fn readers_wait_for_the_last_part_of_a_recording_that_has_ended() {
        let dir = tempfile::tempdir().unwrap();
        let store = RecordingStore::open(&RecordingsConfig::default(), dir.path()).unwrap();
        let [first, second] = [1, 2].map(|number| RecordingName::new(&id("cmp_acme"), &id(CONTACT), number));
        let audio = async || decrypt(&store.get(&first).await.unwrap().unwrap(), &store.key(&first)).unwrap();
        let mut writer = store.create(&first).await.unwrap();
        writer.write(vec![7; 64], false).await.unwrap();
        assert_eq!(audio().await.len(), 64, "one that is under way is read at once");

        writer.end_token().cancel();
        let slow_disk = async move {
            tokio::time::sleep(std::time::Duration::from_millis(200)).await;
            writer.write(vec![7; 64], true).await.unwrap();
        };
        assert_eq!(tokio::join!(audio(), slow_disk).0.len(), 128);

        // On this one thread, the recorder cannot run between the end and the request.
        drop(Recording::begin(&store, &id("cmp_acme"), &id(CONTACT), 2, async {}).await.unwrap());
        RecordingApi(store.clone(), Default::default()).finished(&second).await.unwrap();
    }

    #[tokio::test]
    async fn a_transcript_is_encrypted_beside_its_redacted_recording_and_deleted_with_it() {
        let dir = tempfile::tempdir().unwrap();
        let node = RecordingApi(
            RecordingStore::open(&RecordingsConfig::default(), dir.path()).unwrap(),
            Default::default(),
        );
        let name = RecordingName::new(&id("cmp_acme"), &id(CONTACT), 1);
        let store = async |company_id: &str| {
            let request = api::StoreRecordingFileRequest {
                company_id: company_id.to_owned(),
                contact_id: CONTACT.to_owned(),
                recording: 1,
                kind: api::RecordingFileKind::Transcript.into(),
                content: "a marker".into(),
            };
            node.store_recording_file(Request::new(request)).await.map(drop).map_err(|it| it.code())
        };
        let mut writer = node.0.create(&name).await.unwrap();
        writer.write(vec![7; 64], true).await.unwrap();
        assert_eq!(store("cmp_acme").await, Err(Code::FailedPrecondition));
        drop(writer);
        assert_eq!((store("cmp_other").await, store("cmp_acme").await), (Err(Code::NotFound), Ok(())));
        let transcript = name.beside("transcript");
        assert!(
            !String::from_utf8_lossy(&node.0.uploaded(&transcript).await.unwrap().unwrap())
                .contains("marker")
        );
        assert_eq!(node.content(&transcript).await.unwrap(), b"a marker");

        let spans = [(1, 2), (3, i64::MAX), (1, -5)]
            .map(|(from_ms, to_ms)| api::AudioSpan { from_ms, to_ms })
            .to_vec();
        let request = api::RedactRecordingRequest {
            company_id: "cmp_acme".to_owned(),
            contact_id: CONTACT.to_owned(),
            recording: 1,
            spans,
            original_kept: true,
        };
        for _ in 0..2 {
            node.redact_recording(Request::new(request.clone())).await.unwrap();
            assert_eq!(
                node.content(&name).await.unwrap(),
                [[7; 16], [0xff; 16], [7; 16], [0xff; 16]].concat()
            );
            assert_eq!(
                node.content(&name.beside(ORIGINAL)).await.unwrap(),
                [7; 64],
                "legal hold keeps the original"
            );
        }
        assert_eq!(node.0.delete_before(&id("cmp_acme"), crate::recording::store::JULY_31).await.unwrap(), 3);
    }
}
