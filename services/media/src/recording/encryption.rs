//! A recording on disk, encrypted as it is written.
//!
//! ```text
//! file:  "TRKREC01" salt[16] part*
//! part:  last u8, length u32 (little-endian), AES-256-GCM of the audio with its tag
//! ```
//! Each file has a key of its own, which HKDF-SHA256 makes of the company's key, the salt and the name of the recording. So a
//! part cannot be moved to another place or file. A file whose last part is missing was being written when its node was lost.
//!
//! The key file may hold several master keys. A file does not say which is its own: each is tried on its first part.

use std::fs::{File, OpenOptions};
use std::io::{self, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};

use ring::aead::{AES_256_GCM, Aad, LessSafeKey, MAX_TAG_LEN, NONCE_LEN, Nonce, UnboundKey};
use ring::hkdf::{HKDF_SHA256, Prk, Salt};
use sha2::{Digest as _, Sha256};

use super::store::RecordingName;

const MAGIC: &[u8; 8] = b"TRKREC01";
const SALT_LEN: usize = 16;
/// The length of the header before a part's audio.
const HEAD_LEN: usize = 5;
/// The longest part that is read. A longer one was not written by this code.
const PART_LEN_MAX: usize = 16 << 20;
/// The parts of a file that is encrypted at once. Each becomes one message when it is served.
const WHOLE_PART_LEN: usize = 1 << 20;

/// The versions of the master key, at least one. The first encrypts. Each company's key is derived from a version and the company's id.
pub(crate) struct MasterKey(Vec<[u8; 32]>);

/// The key material that, with the salt, decrypts one recording.
#[derive(Clone)]
pub(crate) struct RecordingKey {
    /// One for each version of the master key.
    company: Vec<Prk>,
    name: String,
}

impl MasterKey {
    /// The keys in a file: 64 hex digits a line.
    pub fn read(path: &Path) -> Result<Self, String> {
        let text = std::fs::read_to_string(path)
            .map_err(|error| format!("could not read {}: {error}", path.display()))?;
        let parse = |line: &str| {
            let mut key = [0; 32];
            hex::decode_to_slice(line, &mut key).ok().map(|()| key)
        };
        let keys: Option<Vec<_>> =
            text.lines().map(str::trim).filter(|it| !it.is_empty()).map(parse).collect();
        let keys = keys.filter(|it| !it.is_empty());
        keys.map(Self).ok_or_else(|| format!("a line of {} does not hold 64 hex digits", path.display()))
    }

    /// Identifies each version in the log, and reveals nothing of it.
    pub fn fingerprints(&self) -> Vec<String> {
        let digest = |key: &[u8; 32]| Sha256::new().chain_update("fingerprint").chain_update(key).finalize();
        self.0.iter().map(|key| hex::encode(&digest(key)[..16])).collect()
    }

    /// The key in a file, which is made when there is none.
    pub fn read_or_make(path: &Path) -> Result<Self, String> {
        let made = || {
            let mut key = [0; 32];
            getrandom::fill(&mut key).map_err(io::Error::other)?;
            let mut file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(path)?;
            file.write_all(hex::encode(key).as_bytes())?;
            file.sync_all()
        };
        match made() {
            Err(error) if error.kind() != io::ErrorKind::AlreadyExists => {
                Err(format!("could not write {}: {error}", path.display()))
            }
            _ => Self::read(path),
        }
    }

    pub fn of(&self, name: &RecordingName) -> RecordingKey {
        let salt = Salt::new(HKDF_SHA256, name.company_id.as_str().as_bytes());
        RecordingKey { company: self.0.iter().map(|key| salt.extract(key)).collect(), name: name.to_string() }
    }
}

impl RecordingKey {
    /// The key of a new file.
    fn with(&self, salt: &[u8]) -> io::Result<LessSafeKey> {
        self.derive(&self.company[0], salt)
    }

    fn derive(&self, company: &Prk, salt: &[u8]) -> io::Result<LessSafeKey> {
        // Hashing gives every name the same length.
        let name = Sha256::digest(&self.name);
        let info = [salt, name.as_slice()];
        let key = company.expand(&info, &AES_256_GCM).map_err(io::Error::other)?;
        Ok(LessSafeKey::new(UnboundKey::from(key)))
    }
}

/// The nonce of a part. No key is used for two files, so the number of the part is enough.
fn nonce(part: u64) -> Nonce {
    let mut bytes = [0; NONCE_LEN];
    bytes[NONCE_LEN - 8..].copy_from_slice(&part.to_be_bytes());
    Nonce::assume_unique_for_key(bytes)
}

pub(super) struct EncryptingWriter {
    file: File,
    path: PathBuf,
    key: LessSafeKey,
    part: u64,
}

impl EncryptingWriter {
    pub fn create(path: &Path, key: &RecordingKey) -> io::Result<Self> {
        let mut salt = [0; SALT_LEN];
        getrandom::fill(&mut salt).map_err(io::Error::other)?;
        if let Some(dir) = path.parent() {
            std::fs::create_dir_all(dir)?;
        }
        let mut file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(path)?;
        file.write_all(&[MAGIC.as_slice(), &salt].concat())?;
        Ok(Self { file, path: path.to_owned(), key: key.with(&salt)?, part: 0 })
    }

    /// Writes the next part. With the last one the file is durable.
    pub fn write(&mut self, audio: &[u8], last: bool) -> io::Result<()> {
        let part = seal_part(&self.key, self.part, audio, last)?;
        self.part += 1;
        self.file.write_all(&part)?;
        if last {
            self.file.sync_all()?;
            // Sync the directory entries of the file and of its company's folder.
            self.path.ancestors().skip(1).take(2).try_for_each(|dir| File::open(dir)?.sync_all())?;
        }
        Ok(())
    }
}

/// A whole file, for content that is not written as it arrives.
pub(super) fn encrypt(content: &[u8], key: &RecordingKey) -> io::Result<Vec<u8>> {
    let mut salt = [0; SALT_LEN];
    getrandom::fill(&mut salt).map_err(io::Error::other)?;
    let (key, mut file) = (key.with(&salt)?, [MAGIC.as_slice(), &salt].concat());
    for (number, part) in (0..).zip(content.chunks(WHOLE_PART_LEN).chain([&content[..0]])) {
        file.extend_from_slice(&seal_part(&key, number, part, part.is_empty())?);
    }
    Ok(file)
}

/// The content of a whole file.
pub(super) fn decrypt(file: &[u8], key: &RecordingKey) -> io::Result<Vec<u8>> {
    let reader =
        DecryptingReader::new(file, key).ok_or_else(|| io::Error::other("the file is no recording"))?;
    let mut content = Vec::with_capacity(reader.byte_count);
    for part in reader {
        content.extend_from_slice(&part?);
    }
    Ok(content)
}

fn seal_part(key: &LessSafeKey, number: u64, audio: &[u8], last: bool) -> io::Result<Vec<u8>> {
    let mut part = Vec::with_capacity(audio.len() + MAX_TAG_LEN);
    part.extend_from_slice(audio);
    let head = head(last, part.len() + MAX_TAG_LEN);
    key.seal_in_place_append_tag(nonce(number), Aad::from(head), &mut part).map_err(io::Error::other)?;
    Ok([head.as_slice(), &part].concat())
}

fn head(last: bool, length: usize) -> [u8; HEAD_LEN] {
    let [a, b, c, d] = u32::try_from(length).unwrap_or(u32::MAX).to_le_bytes();
    [u8::from(last), a, b, c, d]
}

pub(super) struct DecryptingReader<'a> {
    key: LessSafeKey,
    parts: std::vec::IntoIter<(u64, [u8; HEAD_LEN], &'a [u8])>,
    pub byte_count: usize,
}

impl<'a> DecryptingReader<'a> {
    /// Parses a file's structure. `None` when it is no recording.
    pub fn new(file: &'a [u8], key: &RecordingKey) -> Option<Self> {
        let rest = file.strip_prefix(MAGIC)?;
        let (salt, mut rest) = rest.split_at_checked(SALT_LEN)?;
        let (mut parts, mut byte_count) = (Vec::new(), 0);
        while let Some((head, after)) = rest.split_first_chunk::<HEAD_LEN>() {
            let length = u32::from_le_bytes([head[1], head[2], head[3], head[4]]) as usize;
            let whole = (MAX_TAG_LEN..PART_LEN_MAX).contains(&length).then(|| after.split_at_checked(length));
            // The part that was being written when the node was lost.
            let Some((part, after)) = whole.flatten() else { break };
            parts.push((parts.len() as u64, *head, part));
            byte_count += length - MAX_TAG_LEN;
            rest = after;
        }
        let opens = |key: &LessSafeKey| {
            parts.first().is_some_and(|(number, head, sealed)| {
                key.open_in_place(nonce(*number), Aad::from(*head), &mut sealed.to_vec()).is_ok()
            })
        };
        let older = key.company[1..].iter().filter_map(|it| key.derive(it, salt).ok()).find(opens);
        Some(Self { key: older.or_else(|| key.with(salt).ok())?, parts: parts.into_iter(), byte_count })
    }
}

/// The audio of each part. An error when it is not what was written.
impl Iterator for DecryptingReader<'_> {
    type Item = io::Result<Vec<u8>>;

    fn next(&mut self) -> Option<Self::Item> {
        let (number, head, sealed) = self.parts.next()?;
        let mut audio = sealed.to_vec();
        let opened = self.key.open_in_place(nonce(number), Aad::from(head), &mut audio);
        let length = opened.map(|it| it.len());
        Some(length.map_err(io::Error::other).map(|length| {
            audio.truncate(length);
            audio
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn name(company: &str, number: u32) -> RecordingName {
        RecordingName::new(&company.parse().unwrap(), &"ctc_1".parse().unwrap(), number)
    }

    fn audio(file: &[u8], key: &RecordingKey) -> Result<Vec<u8>, ()> {
        let parts: io::Result<Vec<_>> = DecryptingReader::new(file, key).ok_or(())?.collect();
        parts.map(|it| it.concat()).map_err(drop)
    }

    #[test]
    fn only_the_key_of_its_company_opens_a_recording_and_a_changed_one_is_refused() {
        let dir = tempfile::tempdir().unwrap();
        let master = MasterKey::read_or_make(&dir.path().join("key")).unwrap();
        let again = MasterKey::read_or_make(&dir.path().join("key")).unwrap();
        let (path, key) = (dir.path().join("a/recording"), master.of(&name("cmp_acme", 1)));
        let mut file = EncryptingWriter::create(&path, &key).unwrap();
        file.write(&[1; 1_000], false).unwrap();
        file.write(&[2; 500], true).unwrap();
        let written = std::fs::read(&path).unwrap();
        let heard = audio(&written, &again.of(&name("cmp_acme", 1))).unwrap();
        let expected = [&[1_u8; 1_000][..], &[2; 500]].concat();
        assert_eq!(heard, expected);
        assert_eq!(DecryptingReader::new(&written, &key).unwrap().byte_count, expected.len());
        assert!(!written.windows(50).any(|it| it == [1; 50]), "nothing is readable");

        for other in [name("cmp_bolt", 1), name("cmp_acme", 2)] {
            assert!(audio(&written, &master.of(&other)).is_err(), "{other}");
        }
        let mut changed = written.clone();
        changed[100] ^= 1;
        assert!(audio(&changed, &key).is_err());
        // The node was lost while it wrote the second part.
        let cut = audio(&written[..written.len() - 3], &key).unwrap();
        assert_eq!(cut, [1; 1_000]);
        for no_recording in [&b""[..], b"RIFF", &written[..20]] {
            assert!(audio(no_recording, &key).is_err());
        }
    }

    #[test]
    fn the_first_key_of_the_file_encrypts_and_every_key_decrypts() {
        let dir = tempfile::tempdir().unwrap();
        let key = |bytes: &[&str]| {
            let lines: String = bytes.iter().map(|it| it.repeat(32) + "\n").collect();
            std::fs::write(dir.path().join("key"), lines).unwrap();
            MasterKey::read(&dir.path().join("key")).unwrap().of(&name("cmp_acme", 1))
        };
        let (leaked, rotated) = (key(&["0a"]), key(&["0b", "0a"]));
        let (before, after) = (encrypt(b"before", &leaked).unwrap(), encrypt(b"after", &rotated).unwrap());
        assert_eq!(decrypt(&before, &rotated).unwrap(), b"before");
        assert_eq!(decrypt(&after, &key(&["0a", "0b"])).unwrap(), b"after");
        assert!(decrypt(&after, &leaked).is_err() && decrypt(&before, &key(&["0b"])).is_err());
    }

    #[test]
    fn a_key_file_that_holds_no_key_is_named() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("key");
        std::fs::write(&path, "secret").unwrap();
        let said = MasterKey::read_or_make(&path).err().unwrap();
        assert!(said.ends_with("does not hold 64 hex digits"), "{said}");
    }
}
