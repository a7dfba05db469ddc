//! Files on their way to an import. They are deleted with the import, an hour after their last use, or at the next start.

use std::collections::BTreeMap;
use std::fs::OpenOptions;
use std::os::unix::fs::{FileExt as _, OpenOptionsExt as _};
use std::path::PathBuf;
use std::sync::Arc;

use parking_lot::Mutex;
use tonic::Status;
use trunkline_dialler_api::v1::{UploadListPartRequest, UploadListPartResponse};
use trunkline_dialler_rules::list::ROW_COUNT_MAX;
use trunkline_model::vocabulary::{CompanyId, Millis, Timestamp};
use trunkline_runtime::grpc::{RejectionKind, status_of};

use super::{disk_failed, invalid};

const FILE_BYTES_MAX: u64 = 500_000_000;
/// Room for titles and the header. The import counts the rows exactly; this refuses a longer file while it arrives.
const LINE_COUNT_MAX: u64 = ROW_COUNT_MAX + 100;
const PART_BYTES_MAX: usize = 512 * 1024;
/// A further upload of a company replaces its oldest, so that abandoned ones bar nothing.
const UPLOAD_COUNT_MAX: usize = 4;
const KEPT_FOR: Millis = Millis::from_secs(3_600);

/// An uploaded file, which is deleted when its last holder lets go.
#[derive(Debug)]
pub(super) struct UploadedFile(pub PathBuf);

impl Drop for UploadedFile {
    fn drop(&mut self) {
        // What stays is removed at the next start.
        let _ = std::fs::remove_file(&self.0);
    }
}

struct Upload {
    /// `None` for the operator's.
    company_id: Option<CompanyId>,
    file: Arc<UploadedFile>,
    byte_count: u64,
    received_byte_count: u64,
    line_count: u64,
    used_at: Timestamp,
}

pub(super) struct Uploads {
    folder: PathBuf,
    open: Mutex<BTreeMap<String, Upload>>,
}

impl Uploads {
    /// Empties the folder. Without it uploads and downloads fail, and dialling goes on.
    pub fn new(folder: PathBuf) -> Self {
        let removed = if folder.exists() { std::fs::remove_dir_all(&folder) } else { Ok(()) };
        if let Err(error) = removed.and_then(|()| std::fs::create_dir_all(&folder)) {
            tracing::warn!(%error, "could not prepare the folder for lists");
        }
        Self { folder, open: Mutex::default() }
    }

    /// Stores a part. A first part gets the id `new_id`. Blocks.
    pub fn store(
        &self,
        company_id: Option<&CompanyId>,
        part: &UploadListPartRequest,
        new_id: String,
        now: Timestamp,
    ) -> Result<UploadListPartResponse, Status> {
        if part.byte_count > FILE_BYTES_MAX {
            let message = format!(
                "the file has {} bytes, and a list at most {FILE_BYTES_MAX}: split it",
                part.byte_count
            );
            return Err(invalid("LIST_TOO_LARGE", message));
        }
        if part.content.is_empty() || part.content.len() > PART_BYTES_MAX {
            let message =
                if part.byte_count == 0 { "the file is empty" } else { "a part has 1 to 524288 bytes" };
            return Err(invalid("BAD_PART", message));
        }
        let mut open = self.open.lock();
        let upload_id = if part.upload_id.is_empty() { new_id } else { part.upload_id.clone() };
        if part.upload_id.is_empty() {
            let own: Vec<_> = open.iter().filter(|(_, it)| it.company_id.as_ref() == company_id).collect();
            let oldest = own.iter().min_by_key(|(_, it)| it.used_at).map(|(id, _)| (*id).clone());
            if let Some(oldest) = oldest.filter(|_| own.len() >= UPLOAD_COUNT_MAX) {
                open.remove(&oldest);
            }
            let (company_id, file) =
                (company_id.cloned(), Arc::new(UploadedFile(self.folder.join(&upload_id))));
            let upload = Upload {
                company_id,
                file,
                byte_count: part.byte_count,
                received_byte_count: 0,
                line_count: 0,
                used_at: now,
            };
            open.insert(upload_id.clone(), upload);
        }
        let upload =
            open.get_mut(&upload_id).filter(|it| it.company_id.as_ref() == company_id).ok_or_else(unknown)?;
        let end = part.offset.saturating_add(part.content.len() as u64);
        if part.offset > upload.received_byte_count || end > upload.byte_count {
            let (received, all) = (upload.received_byte_count, upload.byte_count);
            return Err(invalid(
                "BAD_PART",
                format!("the next part begins at byte {received}, and the file has {all}"),
            ));
        }
        let repeated_len = (upload.received_byte_count - part.offset) as usize;
        let new = part.content.get(repeated_len..).unwrap_or_default();
        let line_count = upload.line_count + new.iter().filter(|it| **it == b'\n').count() as u64;
        if line_count > LINE_COUNT_MAX {
            open.remove(&upload_id);
            return Err(invalid(
                "LIST_TOO_LARGE",
                format!("a list has at most {ROW_COUNT_MAX} lines: split the file"),
            ));
        }
        let file =
            OpenOptions::new().write(true).create(true).truncate(false).mode(0o600).open(&upload.file.0);
        file.and_then(|it| it.write_all_at(&part.content, part.offset))
            .map_err(|error| disk_failed(&error))?;
        (upload.received_byte_count, upload.used_at) = (upload.received_byte_count.max(end), now);
        upload.line_count = line_count;
        Ok(UploadListPartResponse { upload_id, received_byte_count: upload.received_byte_count })
    }

    pub fn file(
        &self,
        company_id: Option<&CompanyId>,
        upload_id: &str,
        now: Timestamp,
    ) -> Result<Arc<UploadedFile>, Status> {
        let mut open = self.open.lock();
        let upload =
            open.get_mut(upload_id).filter(|it| it.company_id.as_ref() == company_id).ok_or_else(unknown)?;
        if upload.received_byte_count < upload.byte_count {
            let message =
                format!("only {} of {} bytes have arrived", upload.received_byte_count, upload.byte_count);
            return Err(status_of(RejectionKind::FailedPrecondition, "UPLOAD_INCOMPLETE", message));
        }
        upload.used_at = now;
        Ok(upload.file.clone())
    }

    pub fn forget(&self, upload_id: &str) {
        self.open.lock().remove(upload_id);
    }

    pub fn expire(&self, now: Timestamp) {
        self.open.lock().retain(|_, it| now.since(it.used_at) < KEPT_FOR);
    }
}

fn unknown() -> Status {
    status_of(
        RejectionKind::NotFound,
        "UNKNOWN_UPLOAD",
        "there is no such upload, or not any more: send the file again",
    )
}
