//! Hashes and verifies passwords with Argon2id. Both take about 20 ms and 19 MiB, so never run them on a thread that serves
//! requests.

use argon2::Argon2;
use argon2::password_hash::phc::PasswordHash;
use argon2::password_hash::{PasswordHasher, PasswordVerifier};

pub const PASSWORD_BYTES_MAX: usize = 1_000;

/// The minimum password length, in characters; shorter ones are too easy to guess.
const CHARACTERS_MIN: usize = 8;

/// Why a password is refused, as a sentence.
pub fn too_weak(password: &str) -> Option<String> {
    let weak = password.chars().count() < CHARACTERS_MIN || password.len() > PASSWORD_BYTES_MAX;
    weak.then(|| {
        format!("a password has at least {CHARACTERS_MIN} characters and at most {PASSWORD_BYTES_MAX} bytes")
    })
}

/// The hash of a password with a salt of its own, as `$argon2id$v=19$m=19456,t=2,p=1$SALT$HASH`.
///
/// # Errors
/// When the system has no random numbers or no memory.
pub fn hash(password: &str) -> Result<String, String> {
    let hash: Result<PasswordHash, _> = Argon2::default().hash_password(password.as_bytes());
    hash.map(|hash| hash.to_string()).map_err(|error| error.to_string())
}

/// Whether the password matches the hash. A malformed hash matches nothing.
pub fn matches(hash: &str, password: &str) -> bool {
    if password.len() > PASSWORD_BYTES_MAX {
        return false;
    }
    Argon2::default().verify_password(password.as_bytes(), hash).is_ok()
}

#[cfg(test)]
mod tests {
    use trunkline_model::facts::Role;
    use trunkline_model::samples;

    use super::*;

    #[test]
    fn a_password_matches_its_own_hash_also_one_of_another_program() {
        // By argon2-cffi, a binding to the reference implementation.
        let theirs = samples::person("ada", Role::Administrator).password_hash;
        let ours = hash("correct horse").unwrap();
        assert!(ours.starts_with("$argon2id$v=19$m=19456,t=2,p=1$"), "{ours}");
        assert_ne!(ours, hash("correct horse").unwrap(), "each has a salt of its own");
        for hash in [&theirs, &ours] {
            assert!(matches(hash, "correct horse"));
            for wrong in ["", "correct horse ", "Correct horse", hash] {
                assert!(!matches(hash, wrong), "{wrong}");
            }
        }
        assert!(!matches("", "") && !matches("correct horse", "correct horse"));
    }
}
