//! Reads the secrets of inboxes and webhooks: the one that was typed in, or else the file. Nothing is kept, so a rotation needs no
//! restart.

use std::io;
use std::path::PathBuf;

use trunkline_runtime_host::cell_host::ServiceContext;
use trunkline_webhooks::SecretSource;

pub(crate) struct SecretReader {
    pub host: ServiceContext,
    pub dir: PathBuf,
}

#[tonic::async_trait]
impl SecretSource for SecretReader {
    async fn read(&self, name: &str) -> io::Result<String> {
        let Some(stored) = self.host.with_directory(|it, _| it.secret(name).cloned()) else {
            return tokio::fs::read_to_string(self.dir.join(name)).await.map_err(|error| {
                let reason = format!("could not read {name} in channels.secret_dir: {error}; none is typed in under Set-up either");
                io::Error::new(error.kind(), reason)
            });
        };
        // The file is no fallback: its password may be an old one, for which a provider locks the account.
        match self.host.platform.keys.open_secret(name, &stored.sealed).await {
            Ok(Some(secret)) => Ok(secret),
            Ok(None) => Err(io::Error::other(format!("the key of {name} is lost: type the secret in again"))),
            Err(error) => {
                // As a status, it has no path of the operator's.
                let status = tonic::Status::from(error);
                Err(io::Error::other(format!("could not decrypt {name}: {}", status.message())))
            }
        }
    }
}
