//! A checksum for files of JSON, in which most damage leaves valid JSON.
//!
//! It is the first field of the object, so that earlier releases ignore it. Their files have none.

use bytes::Bytes;
use sha2::{Digest as _, Sha256};

/// With a space: an earlier release that copies a file keeps the field and reorders the others, and writes none.
const PREFIX: &[u8] = br#"{"sha256": ""#;
const DIGEST_LEN: usize = 64;
/// The hex digits of its digest that end the name of a suppression.
const NAME_DIGEST_LEN: usize = 32;

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("it does not match its checksum")]
pub struct ChecksumError;

fn sha256(json: &[u8]) -> String {
    hex::encode(Sha256::digest(json))
}

/// The file for compact JSON. Only an object with fields gets a checksum.
pub fn add(json: Vec<u8>) -> Bytes {
    if !json.starts_with(b"{\"") {
        return json.into();
    }
    [PREFIX, sha256(&json).as_bytes(), b"\",", &json[1..]].concat().into()
}

/// The JSON that was given to [`add`].
pub fn strip(file: Bytes) -> Result<Bytes, ChecksumError> {
    let Some(rest) = file.strip_prefix(PREFIX) else { return Ok(file) };
    let (digest, rest) = rest.split_at_checked(DIGEST_LEN).ok_or(ChecksumError)?;
    let json = [b"{".as_slice(), rest.strip_prefix(b"\",").ok_or(ChecksumError)?].concat();
    if sha256(&json).as_bytes() == digest { Ok(json.into()) } else { Err(ChecksumError) }
}

/// As [`strip`], for an entry of the journal. A suppression of an earlier release has its digest in its name. That no longer fits
/// a copy, whose fields are sorted.
pub(super) fn of_entry(name: &str, file: Bytes) -> Result<Bytes, ChecksumError> {
    let is_digest = |it: &&str| it.len() == NAME_DIGEST_LEN && it.bytes().all(|it| it.is_ascii_hexdigit());
    let named = name.rsplit_once('-').map(|(_, end)| end).filter(is_digest);
    let Some(named) = named.filter(|_| !file.starts_with(PREFIX)) else { return strip(file) };
    let sorted = || serde_json::from_slice::<serde_json::Value>(&file).and_then(|it| serde_json::to_vec(&it));
    if sha256(&file).starts_with(named) || sorted().is_ok_and(|it| file == it) {
        Ok(file)
    } else {
        Err(ChecksumError)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_of_an_earlier_release_is_checked_by_its_name_unless_it_is_a_copy() {
        let written = r#"{"number":1,"cause":0}"#;
        let name = format!("dialler-0-{}", &sha256(written.as_bytes())[..NAME_DIGEST_LEN]);
        let sound = |file: &'static str| of_entry(&name, file.into()).is_ok();
        assert!(sound(written) && sound(r#"{"cause":0,"number":1}"#) && !sound(r#"{"number":3,"cause":0}"#));
        assert_eq!(of_entry(&name, add(written.into())), Ok(written.into()));
    }
}
