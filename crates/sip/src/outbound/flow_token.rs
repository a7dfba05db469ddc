//! Flow tokens (RFC 5626 §5.2). A home node relays only to flows that it has signed, so it is no open relay.

use std::io::{self, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::Path;

use ring::hmac;

use crate::peer::Peer;

pub struct FlowKey(hmac::Key);

impl FlowKey {
    /// Reads the key from a file, or creates it there. The key outlives the process because UDP flows do.
    pub fn open(path: &Path) -> io::Result<Self> {
        let mut secret = [0; 32];
        match std::fs::read(path) {
            Ok(stored) if stored.len() == secret.len() => secret.copy_from_slice(&stored),
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            // A crash may have left the file short. A new key costs each UDP phone one registration.
            _ => {
                getrandom::fill(&mut secret).map_err(io::Error::other)?;
                path.parent().map_or(Ok(()), std::fs::create_dir_all)?;
                let mut options = std::fs::OpenOptions::new();
                options.write(true).create(true).truncate(true).mode(0o600).open(path)?.write_all(&secret)?;
            }
        }
        Ok(Self(hmac::Key::new(hmac::HMAC_SHA256, &secret)))
    }

    pub fn sign(&self, peer: &Peer) -> String {
        hex::encode(hmac::sign(&self.0, signed_text(peer).as_bytes()))
    }

    /// Whether this key signed the flow to `peer`. Compares in constant time.
    pub fn verify(&self, peer: &Peer, token: &str) -> bool {
        hex::decode(token).is_ok_and(|tag| hmac::verify(&self.0, signed_text(peer).as_bytes(), &tag).is_ok())
    }
}

fn signed_text(peer: &Peer) -> String {
    format!("{} {}", peer.transport.name(), peer.address)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::peer::Transport;

    #[test]
    fn a_token_is_valid_for_one_flow_of_one_node_also_after_a_restart() {
        let dir = tempfile::tempdir().unwrap();
        let key = |name: &str| FlowKey::open(&dir.path().join(name).join("flow.key")).unwrap();
        let peer = |address: &str, transport| Peer::new(address.parse().unwrap(), transport);
        let phone = peer("192.0.2.1:5060", Transport::Udp);
        let token = key("a").sign(&phone);
        assert!(key("a").verify(&phone, &token));
        assert!(!key("b").verify(&phone, &token));
        assert!(!key("a").verify(&peer("192.0.2.1:5061", Transport::Udp), &token));
        assert!(!key("a").verify(&peer("192.0.2.1:5060", Transport::Tcp), &token));
        assert!(!key("a").verify(&phone, &token[..32]) && !key("a").verify(&phone, ""));
    }
}
