//! Recognises the short passwords that scanners try first, where only their digests were given or stored.

use std::collections::HashMap;

use md5::{Digest as _, Md5};
use parking_lot::Mutex;

use super::REALM;

const WORDS: &str = "pw pass passwd password passw0rd secret admin agent user test sip voip phone welcome changeme letmein default \
                     qwerty abc123 asterisk trunkline 12345 123456 1234567 12345678 123456789 1234567890 000000 111111 654321";
const SUFFIXES: [&str; 5] = ["", "1", "123", "1234", "!"];
/// The verdicts that are kept. One takes some 12,000 hashes.
const VERDICT_COUNT_MAX: usize = 100_000;

/// The verdicts, by digest.
#[derive(Default)]
pub struct CommonPasswords(Mutex<HashMap<String, bool>>);

impl CommonPasswords {
    /// `ha1` is the MD5 digest of user, realm and password, in hex.
    pub fn include(&self, user: &str, ha1: &str) -> bool {
        if let Some(known) = self.0.lock().get(ha1) {
            return *known;
        }
        let common = is_common(user, ha1);
        let mut verdicts = self.0.lock();
        if verdicts.len() >= VERDICT_COUNT_MAX {
            verdicts.clear();
        }
        verdicts.insert(ha1.to_owned(), common);
        common
    }
}

/// Up to four digits, and the user's name or a usual word, also capitalised and with a usual suffix.
fn is_common(user: &str, ha1: &str) -> bool {
    let Ok(ha1) = hex::decode(ha1) else { return false };
    let digits =
        (1..=4).flat_map(|len| (0..10_u32.pow(len)).map(move |it| format!("{it:00$}", len as usize)));
    let capitalised = WORDS.split(' ').map(|it| it[..1].to_uppercase() + &it[1..]);
    let words = WORDS.split(' ').chain([user]).map(str::to_owned).chain(capitalised);
    let words = words
        .flat_map(|word| SUFFIXES.iter().chain([&user]).map(|it| format!("{word}{it}")).collect::<Vec<_>>());
    let prefix = Md5::new_with_prefix(format!("{user}:{REALM}:"));
    // A long user name makes a long password, which works from anywhere.
    words
        .filter(|it| it.len() < 12)
        .chain(digits)
        .any(|it| prefix.clone().chain_update(it).finalize()[..] == ha1[..])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_passwords_that_scanners_try_are_found_in_their_digests() {
        let common = |it: &str| is_common("1001", &hex::encode(Md5::digest(format!("1001:{REALM}:{it}"))));
        assert_eq!(
            ["pw", "0042", "1001", "10011001", "Password1", "sip1001", "123456"].map(common),
            [true; 7]
        );
        assert_eq!(["kT7-wq2Lx9Rb", "48213"].map(common), [false; 2]);
    }
}
