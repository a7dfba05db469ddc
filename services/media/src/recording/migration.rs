//! Moves the voicemail of earlier releases into the recording store. They kept one plain WAV file for each contact.

use std::path::Path;
use std::{fs, io};

use tracing::{info, warn};
use trunkline_model::vocabulary::{CompanyId, ContactId};

use super::store::{RecordingName, RecordingStore};
use crate::wire::wav::{ULAW_HEADER_LEN, ulaw_owner};

impl RecordingStore {
    /// Encrypts every voicemail in `dir` into the store, and removes it there. Blocks; call it before the store uploads.
    ///
    /// A file that cannot be moved stays, is logged, and is tried again at the next start.
    pub fn migrate_voicemail(&self, dir: &Path) {
        let entries = match fs::read_dir(dir) {
            Ok(entries) => entries,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return,
            Err(error) => {
                return warn!(dir = %dir.display(), %error, "could not list the voicemail of an earlier release");
            }
        };
        let mut count = 0;
        for path in entries.flatten().map(|entry| entry.path()) {
            match self.migrate_file(&path) {
                Ok(()) => count += 1,
                Err(error) => {
                    warn!(path = %path.display(), %error, "could not move a voicemail into the recording store")
                }
            }
        }
        info!(count, "moved voicemail into the recording store");
        // This fails while a file is left.
        let _ = fs::remove_dir(dir);
    }

    fn migrate_file(&self, path: &Path) -> io::Result<()> {
        let stem = path.file_name().and_then(|name| name.to_str()?.strip_suffix(".wav"));
        let contact_id = stem.and_then(|stem| ContactId::parse(stem).ok());
        let contact_id = contact_id.ok_or_else(|| io::Error::other("its name is not CONTACT_ID.wav"))?;
        let file = fs::read(path)?;
        let company_id = ulaw_owner(&file).and_then(|owner| CompanyId::parse(owner).ok());
        let company_id = company_id.ok_or_else(|| io::Error::other("its header names no company"))?;
        // The length in the header is zero if the node died while it recorded.
        self.import(&RecordingName::voicemail(&company_id, &contact_id), &file[ULAW_HEADER_LEN..], path)
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::samples::id;

    use super::*;
    use crate::recording::store::RecordingsConfig;
    use crate::recording::voicemail::VoicemailFile;

    /// A file as the releases wrote it, whose header gives this length.
    fn released(length: u32, audio: &[u8]) -> Vec<u8> {
        let parts: [&[u8]; 10] = [
            b"RIFF",
            &(134 + length).to_le_bytes(),
            b"WAVEfmt \x12\0\0\0\x07\0\x01\0\x40\x1f\0\0\x40\x1f\0\0\x01\0\x08\0\0\0fact\x04\0\0\0",
            &length.to_le_bytes(),
            b"LIST\x4c\0\0\0INFOICMS\x40\0\0\0",
            b"cmp_acme",
            &[0; 56],
            b"data",
            &length.to_le_bytes(),
            audio,
        ];
        parts.concat()
    }

    #[tokio::test]
    async fn released_files_are_served_byte_for_byte_by_every_node_and_expire() {
        let dir = tempfile::tempdir().unwrap();
        let (old, key_file) = (dir.path().join("voicemail"), dir.path().join("key"));
        fs::write(&key_file, "ab".repeat(32)).unwrap();
        let place = format!("file://{}", dir.path().join("shared").display());
        let config = RecordingsConfig { place, key_file, ..RecordingsConfig::default() };
        let [one, two] =
            ["one", "two"].map(|node| RecordingStore::open(&config, &dir.path().join(node)).unwrap());
        fs::create_dir_all(dir.path().join("shared")).unwrap();
        fs::create_dir_all(&old).unwrap();
        let audio: Vec<u8> = (0..12_000_u32).map(|n| (n % 251) as u8).collect();
        let whole = released(12_000, &audio);
        // Both contacts arrived on 30 July 2016. The node died while it recorded the second.
        let contacts: [ContactId; 2] =
            [id("ctc_01aryz6s41tsv4rrffq69g5fav"), id("ctc_01aryz6s41tsv4rrffq69g5faw")];
        let write = || {
            for (contact_id, file) in contacts.iter().zip([whole.clone(), released(0, &audio)]) {
                fs::write(old.join(format!("{contact_id}.wav")), file).unwrap();
            }
        };
        fs::write(old.join("ctc_damaged.wav"), "RIFF").unwrap();
        // The first run is killed before it has removed the files.
        for _ in 0..2 {
            write();
            one.migrate_voicemail(&old);
        }
        let left: Vec<_> = fs::read_dir(&old).unwrap().map(|it| it.unwrap().file_name()).collect();
        assert_eq!(left, ["ctc_damaged.wav"]);

        let read = async |store: &RecordingStore, company: &str, contact_id: &ContactId| {
            VoicemailFile::read(store, &id(company), contact_id).await.unwrap().map(|it| it.wav)
        };
        assert_eq!(read(&one, "cmp_acme", &contacts[0]).await, Some(whole.clone()), "before the upload");
        assert_eq!(one.upload_finished().await, Ok(2));
        for contact_id in &contacts {
            assert_eq!(read(&two, "cmp_acme", contact_id).await, Some(whole.clone()));
            assert_eq!(read(&two, "cmp_bolt", contact_id).await, None);
        }
        assert_eq!(two.delete_before(&id("cmp_acme"), crate::recording::store::JULY_31).await.unwrap(), 2);
        assert_eq!(read(&one, "cmp_acme", &contacts[0]).await, None);
    }
}
