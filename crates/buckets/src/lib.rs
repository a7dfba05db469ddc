//! Connects to buckets of Amazon S3, or of a service with the same interface.

mod https;

use std::time::Duration;

use object_store::RetryConfig;
use object_store::aws::{AmazonS3, AmazonS3Builder};

use self::https::Connector;

/// For how long a request is repeated before it counts as failed.
const REPEAT_TIME_MAX: Duration = Duration::from_secs(30);
/// For one request with its part of a file, from the name lookup to the last byte of the answer.
const REQUEST_TIME_MAX: Duration = Duration::from_secs(120);

/// What is needed to use a bucket.
#[derive(Clone, Copy)]
pub struct BucketSettings<'a> {
    /// Its name.
    pub name: &'a str,
    /// The folder in it; empty for none.
    pub folder: &'a str,
    /// The address of the service, `https://…`; empty for Amazon.
    pub endpoint: &'a str,
    /// Its region.
    pub region: &'a str,
    /// The name of the key.
    pub access_key_id: &'a str,
    /// The key.
    pub secret_access_key: &'a str,
}

/// Why a bucket cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum SettingsError {
    /// A setting is missing or wrong.
    #[error("{0}")]
    Setting(&'static str),
    /// The settings do not fit together.
    #[error("could not use the bucket {bucket}")]
    Settings {
        /// Which bucket.
        bucket: String,
        /// What is wrong.
        #[source]
        source: Box<object_store::Error>,
    },
}

/// A bucket by its settings; no request is made. The caller puts the folder before its names.
///
/// # Errors
/// When a setting is missing or wrong. Without keys the library would look for some at addresses of its own.
pub fn connect(settings: BucketSettings<'_>) -> Result<AmazonS3, SettingsError> {
    let BucketSettings { name, endpoint, region, access_key_id, secret_access_key, .. } = settings;
    if name.is_empty() {
        return Err(SettingsError::Setting("the bucket has no name"));
    }
    if access_key_id.is_empty() || secret_access_key.is_empty() {
        return Err(SettingsError::Setting("a bucket needs the name of an access key and its secret"));
    }
    if !(endpoint.is_empty() || endpoint.starts_with("https://") || endpoint.starts_with("http://")) {
        return Err(SettingsError::Setting("the endpoint begins with https:// or http://"));
    }
    let retry = RetryConfig { max_retries: 3, retry_timeout: REPEAT_TIME_MAX, ..RetryConfig::default() };
    let mut builder = AmazonS3Builder::new()
        .with_bucket_name(name)
        .with_region(region)
        .with_access_key_id(access_key_id)
        .with_secret_access_key(secret_access_key)
        .with_allow_http(endpoint.starts_with("http://"))
        .with_http_connector(Connector(REQUEST_TIME_MAX))
        .with_retry(retry);
    if !endpoint.is_empty() {
        builder = builder.with_endpoint(endpoint);
    }
    builder
        .build()
        .map_err(|source| SettingsError::Settings { bucket: name.to_owned(), source: Box::new(source) })
}
