//! Passwords and keys that a document does not state: `keep_secret` stands for the one in force.

use std::collections::BTreeSet;

use md5::Md5;
use sha2::{Digest, Sha256};
use trunkline_directory_rules::{DesiredState, Directory, Located, Problem};
use trunkline_model::vocabulary::Timestamp;

/// The realm of SIP digests (RFC 7616): the operator's telephones know it by this name.
const SIP_REALM: &str = "trunkline";

/// MD5 and SHA-256 of `user:realm:password`, in hex (RFC 7616 §3.4.2).
pub fn sip_digests(sip_user: &str, password: &str) -> (String, String) {
    let secret = format!("{sip_user}:{SIP_REALM}:{password}");
    (hex::encode(Md5::digest(&secret)), hex::encode(Sha256::digest(&secret)))
}

/// The places of the definitions that say `keep_secret`. They have placeholders until [`KeptSecrets::fill`] has run.
#[derive(Debug, Clone, Default)]
pub struct KeptSecrets(pub BTreeSet<String>);

impl KeptSecrets {
    /// Replaces the placeholders by the secrets that are known at `at`, and says where there is none. Such an agent gets a random
    /// password, such a person none, and such a key is left out.
    pub fn fill(
        &self,
        wanted: &mut DesiredState,
        directory: &Directory,
        at: Timestamp,
        random: impl Fn() -> u64,
    ) -> Vec<Problem> {
        let mut notices = Vec::new();
        let mut notice = |path: String, reason: String| notices.push(Problem { path, reason, other: None });
        for Located { path, wanted } in wanted.agents.iter_mut().filter(|it| self.0.contains(&it.path)) {
            // The digests include the user, so they are of no use under another one.
            let known =
                directory.last_agent(&wanted.agent_id, at).filter(|it| it.sip_user == wanted.sip_user);
            wanted.sip_password_short = known.is_some_and(|it| it.sip_password_short);
            (wanted.sip_ha1_md5, wanted.sip_ha1_sha256) = match known {
                Some(known) => (known.sip_ha1_md5.clone(), known.sip_ha1_sha256.clone()),
                None => {
                    let reason = format!(
                        "no SIP password is known for {}: a desk phone needs a new one",
                        wanted.sip_user
                    );
                    notice(format!("{path}.sip_password"), reason);
                    sip_digests(&wanted.sip_user, &format!("{:016x}{:016x}", random(), random()))
                }
            };
        }
        for Located { wanted, .. } in wanted.people.iter_mut().filter(|it| self.0.contains(&it.path)) {
            if let Some(known) = directory.person(&wanted.login, at) {
                wanted.password_hash.clone_from(&known.password_hash);
            }
        }
        wanted.api_keys.retain_mut(|Located { path, wanted }| {
            if !self.0.contains(path.as_str()) {
                return true;
            }
            let Some(known) = directory.api_keys(at).find(|it| it.name == wanted.name) else {
                notice(path.clone(), format!("key {} has no secret to keep, and is left out", wanted.name));
                return false;
            };
            wanted.key_sha256.clone_from(&known.key_sha256);
            true
        });
        notices
    }
}
