//! Connects to buckets of Amazon S3, or of a service with the same interface.

mod https;
#[cfg(test)]
mod tests;

use std::time::Duration;

use object_store::RetryConfig;
use object_store::aws::{AmazonS3, AmazonS3Builder, AmazonS3ConfigKey, Checksum};

use self::https::Connector;

/// How long a service may be silent in a request. A failed request is repeated for twice as long.
pub const SILENCE_MAX: Duration = Duration::from_secs(30);

/// The pairs of variables with which Kubernetes gives a pod a role: a web identity (IRSA), and EKS Pod Identity.
const ROLE_VARIABLES: [[(&str, AmazonS3ConfigKey); 2]; 2] = [
    [
        ("AWS_WEB_IDENTITY_TOKEN_FILE", AmazonS3ConfigKey::WebIdentityTokenFile),
        ("AWS_ROLE_ARN", AmazonS3ConfigKey::RoleArn),
    ],
    [
        ("AWS_CONTAINER_CREDENTIALS_FULL_URI", AmazonS3ConfigKey::ContainerCredentialsFullUri),
        ("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", AmazonS3ConfigKey::ContainerAuthorizationTokenFile),
    ],
];

#[derive(Clone, Copy)]
pub struct BucketSettings<'a> {
    pub name: &'a str,
    /// The folder in it; empty for none.
    pub folder: &'a str,
    /// The address of the service, `https://…`; empty for Amazon.
    pub endpoint: &'a str,
    pub region: &'a str,
    /// The access key id. Without one, the role that the environment names is used.
    pub access_key_id: &'a str,
    pub secret_access_key: &'a str,
}

#[derive(Debug, thiserror::Error)]
pub enum SettingsError {
    #[error("{0}")]
    Setting(&'static str),
    #[error("could not use the bucket {bucket}")]
    Settings {
        bucket: String,
        #[source]
        source: Box<object_store::Error>,
    },
}

/// Builds a bucket client; no request is made. The caller prefixes object names with the folder.
///
/// # Errors
/// When a setting is missing or wrong. Without a key or a role the library would ask the instance metadata service.
pub fn connect(settings: BucketSettings<'_>) -> Result<AmazonS3, SettingsError> {
    connect_with(settings, ClientOptions { silence_max: SILENCE_MAX, checksum: None })
}

#[derive(Clone, Copy)]
pub struct ClientOptions {
    pub silence_max: Duration,
    /// Sent with each upload. A bucket with Object Lock needs one, and some services refuse it.
    pub checksum: Option<Checksum>,
}

/// As [`connect`].
pub fn connect_with(settings: BucketSettings<'_>, options: ClientOptions) -> Result<AmazonS3, SettingsError> {
    connect_in(settings, |name| std::env::var(name).ok(), options)
}

fn connect_in(
    settings: BucketSettings<'_>,
    variable: impl Fn(&str) -> Option<String>,
    ClientOptions { silence_max, checksum }: ClientOptions,
) -> Result<AmazonS3, SettingsError> {
    let BucketSettings { name, endpoint, region, access_key_id, secret_access_key, .. } = settings;
    if name.is_empty() {
        return Err(SettingsError::Setting("the bucket has no name"));
    }
    let builder = AmazonS3Builder::new();
    let with_role = |pair: &[(&str, AmazonS3ConfigKey); 2]| {
        pair.iter().try_fold(builder.clone(), |builder, (name, key)| {
            Some(builder.with_config(*key, variable(name).filter(|it| !it.is_empty())?))
        })
    };
    let builder = match (access_key_id, secret_access_key) {
        ("", "") => ROLE_VARIABLES.iter().find_map(with_role),
        ("", _) | (_, "") => None,
        _ => Some(builder.with_access_key_id(access_key_id).with_secret_access_key(secret_access_key)),
    };
    let builder =
        builder.ok_or(SettingsError::Setting("a bucket needs the name of an access key and its secret"))?;
    if !(endpoint.is_empty() || endpoint.starts_with("https://") || endpoint.starts_with("http://")) {
        return Err(SettingsError::Setting("the endpoint begins with https:// or http://"));
    }
    let retry = RetryConfig { retry_timeout: 2 * silence_max, ..RetryConfig::default() };
    let mut builder = builder
        .with_bucket_name(name)
        .with_region(region)
        // Google Cloud Storage does not implement `POST ?delete`.
        .with_disable_bulk_delete(true)
        .with_allow_http(endpoint.starts_with("http://"))
        .with_http_connector(Connector(silence_max))
        .with_retry(retry);
    if !endpoint.is_empty() {
        builder = builder.with_endpoint(endpoint);
    }
    if let Some(checksum) = checksum {
        builder = builder.with_checksum_algorithm(checksum);
    }
    builder
        .build()
        .map_err(|source| SettingsError::Settings { bucket: name.to_owned(), source: Box::new(source) })
}
