//! The settings of exports.

use std::collections::BTreeMap;
use std::path::PathBuf;

use serde::Deserialize;
use trunkline_runtime::config::{Secret, within};

use super::queue::Limits;
use super::targets::Targets;

/// Section `reporting.exports`.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ExportsConfig {
    /// How many files are written at the same time, 1 to 16.
    pub running_count_max: usize,
    /// How long a file is kept, in ms: a minute to a year.
    pub kept_ms: i64,
    /// How much disk all kept files may take, in bytes, at least 1 MiB. The oldest go first; a larger file is refused.
    pub kept_bytes_max: u64,
    /// The folders and buckets that schedules may name, each with its address: `file:///srv/reports` or `s3://bucket/folder`.
    pub targets: BTreeMap<String, String>,
    /// The address of a storage service with the interface of S3, as `https://minio.example:9000`. Without it, that of Amazon.
    pub s3_endpoint: String,
    /// The region of the buckets.
    pub s3_region: String,
    /// The name of the key for the buckets.
    pub s3_access_key_id: String,
    /// The key for the buckets.
    pub s3_secret_access_key: Secret,
    /// The server that takes mails. Without it, schedules cannot name recipients, and invitations cannot be mailed.
    pub mail_host: String,
    /// Its port.
    pub mail_port: u16,
    /// `tls`, `starttls`, or `none` for a server on this machine or in its own network.
    pub mail_security: String,
    /// The user, when the server asks for one.
    pub mail_user: String,
    /// The user's password.
    pub mail_password: Secret,
    /// The sender, as `Reports <reports@example.com>`.
    pub mail_from: String,
    /// A file with a certificate to trust beside those of the system, for a server with its own authority.
    pub mail_certificate: Option<PathBuf>,
}

impl Default for ExportsConfig {
    fn default() -> Self {
        Self {
            running_count_max: 1,
            kept_ms: 7 * 24 * 3_600_000,
            kept_bytes_max: 10 * 1024 * 1024 * 1024,
            targets: BTreeMap::new(),
            s3_endpoint: String::new(),
            s3_region: "us-east-1".to_owned(),
            s3_access_key_id: String::new(),
            s3_secret_access_key: Secret::default(),
            mail_host: String::new(),
            mail_port: 587,
            mail_security: "starttls".to_owned(),
            mail_user: String::new(),
            mail_password: Secret::default(),
            mail_from: String::new(),
            mail_certificate: None,
        }
    }
}

impl ExportsConfig {
    /// Checks everything that can be checked before a socket opens.
    ///
    /// # Errors
    /// A sentence that begins with the name of the invalid setting.
    pub fn check(&self) -> Result<(), String> {
        within("running_count_max", self.running_count_max, 1..=16)?;
        within("kept_ms", self.kept_ms, 60_000..=366 * 24 * 3_600_000)?;
        within("kept_bytes_max", self.kept_bytes_max, 1024 * 1024..=u64::MAX)?;
        Targets::new(self).map(|_| ())
    }

    pub(super) fn limits(&self) -> Limits {
        Limits {
            running_count: self.running_count_max,
            kept_ms: self.kept_ms,
            kept_bytes: self.kept_bytes_max,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_setting_is_refused_by_its_name() {
        let with = |change: &dyn Fn(&mut ExportsConfig)| {
            let mut config = ExportsConfig::default();
            change(&mut config);
            config.check().err().unwrap_or_default()
        };
        let target = |name: &str, address: &str| {
            let (name, address) = (name.to_owned(), address.to_owned());
            with(&move |it| {
                it.targets.insert(name.clone(), address.clone());
                it.s3_access_key_id = "reports".to_owned();
                it.s3_secret_access_key = serde_json::from_str("\"hush\"").unwrap();
            })
        };
        assert_eq!(with(&|_| ()), "");
        assert_eq!(target("share", "file:///srv/reports"), "");
        assert_eq!(target("lake", "s3://lake/reports"), "");
        for (name, address) in
            [("share", "/srv/reports"), ("share", "file://srv"), ("lake", "s3://"), ("a b", "file:///srv")]
        {
            assert!(target(name, address).starts_with("targets: "), "{name} {address}");
        }
        assert!(with(&|it| it.running_count_max = 0).starts_with("running_count_max: "));
        assert!(with(&|it| it.kept_ms = 1).starts_with("kept_ms: "));
        assert!(with(&|it| it.mail_host = "mail.example".to_owned()).starts_with("mail_from: "));
        let secure = |it: &mut ExportsConfig, word: &str| {
            it.mail_host = "mail.example".to_owned();
            it.mail_from = "Reports <reports@example.com>".to_owned();
            it.mail_security = word.to_owned();
        };
        assert_eq!(with(&|it| secure(it, "tls")), "");
        assert!(with(&|it| secure(it, "ssl")).starts_with("mail_security: "));
        let missing = Some(PathBuf::from("/nowhere/ca.pem"));
        let certificate = with(&|it| {
            secure(it, "tls");
            it.mail_certificate.clone_from(&missing);
        });
        assert!(certificate.starts_with("mail_certificate: "), "{certificate}");
    }
}
