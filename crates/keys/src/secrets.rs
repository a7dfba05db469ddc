//! Encrypts the secrets of inboxes, trunks and webhooks with the operator's key (ADR 0083). A process holds that key from its first
//! check of the store on, so an outage of the store stops no sign-in at a provider.

use trunkline_model::stores::NO_COMPANY;

use super::{KeyStore, KeyStoreError};

/// No object of the store has such a path, so a secret cannot pass for a key.
fn context(name: &str) -> String {
    format!("secrets/{name}")
}

impl KeyStore {
    /// Encrypts a secret, as hex. It opens only under the same name.
    pub async fn seal_secret(&self, name: &str, value: &str) -> Result<String, KeyStoreError> {
        let objects = &self.inner()?.objects;
        if objects.checked.as_ref().is_some_and(|it| it.is_replaced()) {
            return Err(KeyStoreError::Replaced);
        }
        let key = Box::pin(objects.company_key(NO_COMPANY)).await?;
        Ok(hex::encode(objects.seal(&key, &context(name), value.as_bytes())))
    }

    /// Decrypts a secret; `None` when its key is lost. Reads the store only when no key in memory opens it.
    pub async fn open_secret(&self, name: &str, sealed: &str) -> Result<Option<String>, KeyStoreError> {
        let (context, sealed) = (context(name), hex::decode(sealed).unwrap_or_default());
        let plain = Box::pin(self.inner()?.objects.open(NO_COMPANY, &context, &sealed)).await?;
        Ok(plain.and_then(|it| String::from_utf8(it).ok()))
    }

    /// As [`KeyStore::open_secret`], with the keys in memory.
    pub fn open_cached_secret(&self, name: &str, sealed: &str) -> Option<String> {
        let objects = &self.0.as_ref()?.objects;
        String::from_utf8(objects.open_cached(NO_COMPANY, &context(name), &hex::decode(sealed).ok()?)?).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NAME: &str = "trk_carrier.password";

    #[tokio::test]
    async fn a_secret_opens_under_its_name_in_its_cluster_after_a_rotation_and_during_an_outage() {
        let [own, foreign] = [(); 2].map(|()| tempfile::tempdir().unwrap());
        let [writer, reader, stranger] = [&own, &own, &foreign].map(|it| KeyStore::local(it.path()).unwrap());
        let old = writer.seal_secret(NAME, "старый").await.unwrap();
        assert_eq!(reader.open_secret(NAME, &old).await.unwrap().as_deref(), Some("старый"));
        assert_eq!(reader.open_secret("trk_other.password", &old).await, Ok(None));
        assert_eq!(stranger.open_secret(NAME, &old).await, Ok(None));
        assert_eq!(KeyStore::default().seal_secret(NAME, "x").await, Err(KeyStoreError::NotConfigured));

        writer.add_key_versions().await.unwrap();
        let new = writer.seal_secret(NAME, "new").await.unwrap();
        assert_eq!(reader.open_cached_secret(NAME, &new), None, "the old version must not open it");
        assert_eq!(reader.open_secret(NAME, &new).await.unwrap().as_deref(), Some("new"));

        own.close().unwrap();
        assert_eq!(reader.open_secret(NAME, &old).await.unwrap().as_deref(), Some("старый"));
        assert_eq!(reader.open_cached_secret(NAME, &new).as_deref(), Some("new"));
    }
}
