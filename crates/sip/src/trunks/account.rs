//! Answers a carrier that asks for the password of an account (RFC 3261 §22, RFC 7616).

use std::path::Path;

use md5::{Digest as _, Md5};
use sha2::Sha256;
use trunkline_model::facts::Trunk;

use crate::fields::split_list;
use crate::message::Message;

#[derive(Clone)]
pub struct Account {
    pub user: String,
    password: String,
}

impl std::fmt::Debug for Account {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Account({})", self.user)
    }
}

impl Account {
    pub fn new(user: String, password: String) -> Self {
        Self { user, password }
    }

    /// The account of a trunk. The password is the text of the file with the trunk's id, which may be replaced at any
    /// time. `None` without an account or a password.
    pub fn read(dir: &Path, trunk: &Trunk) -> Option<Self> {
        if trunk.user.is_empty() || dir.as_os_str().is_empty() {
            return None;
        }
        match std::fs::read_to_string(dir.join(trunk.trunk_id.as_str())) {
            Ok(password) => {
                let password = password.trim_end_matches(['\r', '\n']).to_owned();
                Some(Self { user: trunk.user.clone(), password })
            }
            Err(error) => {
                tracing::warn!(trunk_id = %trunk.trunk_id, %error, "could not read the password of a trunk's account");
                None
            }
        }
    }

    /// The header that answers a 401 or 407. `None` when there is no challenge that we can answer.
    pub fn answer(
        &self,
        refusal: &Message,
        method: &str,
        uri: &str,
        cnonce: &str,
    ) -> Option<(&'static str, String)> {
        let (asks, answers) = match refusal.status()? {
            401 => ("www-authenticate", "Authorization"),
            407 => ("proxy-authenticate", "Proxy-Authorization"),
            _ => return None,
        };
        let value =
            refusal.values(asks).find_map(|challenge| self.respond(challenge, method, uri, cnonce))?;
        Some((answers, value))
    }

    fn respond(&self, challenge: &str, method: &str, uri: &str, cnonce: &str) -> Option<String> {
        let (scheme, rest) = challenge.trim().split_once(' ')?;
        if !scheme.eq_ignore_ascii_case("digest") {
            return None;
        }
        let params = split_list(rest);
        let param = |name: &str| {
            params.iter().find_map(|part| {
                let (key, value) = part.split_once('=')?;
                key.trim().eq_ignore_ascii_case(name).then(|| value.trim().trim_matches('"').to_owned())
            })
        };
        let algorithm = param("algorithm").unwrap_or_else(|| "MD5".to_owned());
        let hash: fn(String) -> String = match algorithm.to_ascii_uppercase().as_str() {
            "MD5" => |text| hex::encode(Md5::digest(text)),
            "SHA-256" => |text| hex::encode(Sha256::digest(text)),
            _ => return None,
        };
        let (realm, nonce) = (param("realm")?, param("nonce")?);
        let offered = param("qop");
        let qop = offered
            .as_ref()
            .is_some_and(|qop| qop.split(',').any(|it| it.trim().eq_ignore_ascii_case("auth")));
        if offered.is_some() && !qop {
            return None;
        }
        let Self { user, password } = self;
        let (ha1, ha2) = (hash(format!("{user}:{realm}:{password}")), hash(format!("{method}:{uri}")));
        let response = match qop {
            true => hash(format!("{ha1}:{nonce}:00000001:{cnonce}:auth:{ha2}")),
            false => hash(format!("{ha1}:{nonce}:{ha2}")),
        };
        let mut value = format!(
            "Digest username=\"{user}\", realm=\"{realm}\", nonce=\"{nonce}\", uri=\"{uri}\", response=\"{response}\", \
             algorithm={algorithm}"
        );
        if qop {
            value += &format!(", cnonce=\"{cnonce}\", qop=auth, nc=00000001");
        }
        if let Some(opaque) = param("opaque") {
            value += &format!(", opaque=\"{opaque}\"");
        }
        Some(value)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn account(user: &str, password: &str) -> Account {
        Account { user: user.to_owned(), password: password.to_owned() }
    }

    #[test]
    fn the_answers_are_those_of_rfc_7616_section_3_9_1() {
        let cnonce = "f2/wE4q74E6zIJEtWaHKaf5wv/H5QzzpXusqGemxURZJ";
        let mufasa = account("Mufasa", "Circle of Life");
        for (algorithm, response) in [
            ("MD5", "8ca523f5e9506fed4657c9700eebdbec"),
            ("SHA-256", "753927fa0e85d155564e2e272a28d1802ca10daf4496794697cf8db5856cb6c1"),
        ] {
            let challenge = format!(
                "Digest realm=\"http-auth@example.org\", qop=\"auth, auth-int\", algorithm={algorithm}, \
                 nonce=\"7ypf/xlj9XXwfDPEoM4URrv/xwf94BcCAzFZH4GiTo0v\", opaque=\"FQhe/qaU925kfnzjCev0ciny7QMkPqMAFRtzCUYo5tdS\""
            );
            let answer = mufasa.respond(&challenge, "GET", "/dir/index.html", cnonce).unwrap();
            assert!(answer.contains(&format!("response=\"{response}\"")), "{answer}");
            assert!(answer.contains("opaque=\"FQhe/"), "{answer}");
        }
        for other in
            ["Basic realm=\"x\"", "Digest realm=\"x\", nonce=\"y\", algorithm=SHA-512", "Digest nonce=\"y\""]
        {
            assert_eq!(mufasa.respond(other, "GET", "/", "c"), None, "{other}");
        }
    }

    #[test]
    fn an_account_prints_without_its_password() {
        assert_eq!(format!("{:?}", account("a", "secret")), "Account(a)");
    }
}
