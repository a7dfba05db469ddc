//! The rules of a place, on MinIO.

use std::process::{Child, Command, Stdio};
use std::time::Duration;

use bytes::Bytes;
use futures::TryStreamExt as _;
use object_store::aws::{AmazonS3, AwsAuthorizer, AwsCredential};
use object_store::client::HttpRequestBody;
use object_store::path::Path;
use object_store::{GetOptions, ObjectStore as _, ObjectStoreExt as _};
use rustix::process::{Pid, Signal, kill_process};
use trunkline_buckets::{BucketSettings, SILENCE_MAX, connect};
use trunkline_https::HttpClient;

use super::contract::{self, Backend, guarded};
use crate::bucket::Bucket;
use crate::probe::KEEPS_DELETED;
use crate::{Deletion, Place};

const KEY: &str = "trunkline";
const REGION: &str = "us-east-1";

struct Minio {
    server: Child,
    endpoint: String,
    client: AmazonS3,
    _dir: tempfile::TempDir,
}

fn settings<'a>(endpoint: &'a str, name: &'a str, folder: &'a str) -> BucketSettings<'a> {
    BucketSettings { name, folder, endpoint, region: REGION, access_key_id: KEY, secret_access_key: KEY }
}

impl Minio {
    /// With the bucket `lake`.
    async fn start() -> Self {
        // Another program may take the port first.
        for _ in 0..5 {
            let program = std::env::var("TRUNKLINE_MINIO").expect("TRUNKLINE_MINIO names the program");
            let (dir, address) = (
                tempfile::tempdir().unwrap(),
                std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap(),
            );
            let server = Command::new(program)
                .args([
                    "server",
                    "--quiet",
                    "--address",
                    &address.to_string(),
                    "--certs-dir",
                    "certs",
                    "data",
                ])
                .envs([
                    ("MINIO_ROOT_USER", KEY),
                    ("MINIO_ROOT_PASSWORD", KEY),
                    ("MINIO_BROWSER", "off"),
                    ("MINIO_UPDATE", "off"),
                ])
                .current_dir(dir.path())
                .stdout(Stdio::null())
                .spawn()
                .unwrap();
            let endpoint = format!("http://{address}");
            let client = connect(settings(&endpoint, "lake", "")).unwrap();
            let mut minio = Self { server, endpoint, client, _dir: dir };
            while minio.server.try_wait().unwrap().is_none() {
                if minio.put("lake", None, "").await.is_ok() {
                    return minio;
                }
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
        }
        panic!("MinIO does not start");
    }

    /// Makes or configures a bucket.
    async fn put(&self, path: &str, header: Option<(&str, &str)>, body: &'static str) -> Result<(), String> {
        let request = http::Request::put(format!("{}/{path}", self.endpoint));
        let request = header.into_iter().fold(request, |request, (name, value)| request.header(name, value));
        let mut request = request.body(HttpRequestBody::from(Bytes::from(body))).unwrap();
        let credential = AwsCredential { key_id: KEY.to_owned(), secret_key: KEY.to_owned(), token: None };
        AwsAuthorizer::new(&credential, "s3", REGION).try_authorize(&mut request, None).unwrap();
        match HttpClient::new().unwrap().send(request.map(|_| body.into()), SILENCE_MAX, 1 << 20).await {
            Ok(response) if response.status().is_success() => Ok(()),
            other => Err(format!("{other:?}")),
        }
    }

    fn place(&self, bucket: &str, deletion: Deletion) -> impl Place {
        guarded(Bucket::new(settings(&self.endpoint, bucket, ""), deletion, SILENCE_MAX).unwrap(), deletion)
    }
}

impl Drop for Minio {
    fn drop(&mut self) {
        let _ = (self.server.kill(), self.server.wait());
    }
}

impl Backend for Minio {
    fn open(&self, name: &str, silence_max: Duration) -> impl Place + use<> {
        Bucket::new(settings(&self.endpoint, "lake", name), Deletion::Required, silence_max).unwrap()
    }

    async fn plant(&self, name: &str, path: &str) {
        self.client.put(&Path::from(format!("{name}/{path}")), "planted".into()).await.unwrap();
    }

    async fn files(&self, name: &str) -> Vec<String> {
        let paths = self
            .client
            .list(Some(&Path::from(name)))
            .map_ok(|it| it.location.as_ref()[name.len() + 1..].to_owned());
        paths.try_collect().await.unwrap()
    }

    fn hang(&self, _: &str, _: &str) {
        kill_process(Pid::from_child(&self.server), Signal::STOP).unwrap();
    }
}

#[tokio::test]
#[ignore = "needs TRUNKLINE_MINIO"]
async fn a_bucket_keeps_the_rules_of_a_place() {
    Box::pin(contract::check(&Minio::start().await)).await;
}

#[tokio::test]
#[ignore = "needs TRUNKLINE_MINIO"]
async fn versioning_and_object_lock_are_refused_where_deletion_is_required() {
    let minio = Minio::start().await;
    let enabled = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
    minio.put("lake?versioning", None, enabled).await.unwrap();
    minio.put("locked", Some(("x-amz-bucket-object-lock-enabled", "true")), "").await.unwrap();
    let retention = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>\
                     <Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>";
    minio.put("locked?object-lock", None, retention).await.unwrap();
    for bucket in ["lake", "locked"] {
        assert_eq!(
            minio.place(bucket, Deletion::Required).put_new("key", Bytes::new()).await,
            Err(KEEPS_DELETED)
        );
        assert_eq!(minio.place(bucket, Deletion::Optional).put_new("piece", Bytes::new()).await, Ok(true));
    }
    let mut versions = Vec::new();
    for name in ["erased", "erased", "masked"] {
        versions.push((
            Path::from(name),
            minio.client.put(&Path::from(name), "secret".into()).await.unwrap().version,
        ));
    }
    let suspended = "<VersioningConfiguration><Status>Suspended</Status></VersioningConfiguration>";
    minio.put("lake?versioning", None, suspended).await.unwrap();
    assert_eq!(minio.place("lake", Deletion::Required).put_new("key", Bytes::new()).await, Ok(true));
    let place = minio.place("lake", Deletion::Required);
    assert_eq!(
        (place.remove("erased").await, place.replace("masked", "silence".into()).await),
        (Ok(()), Ok(()))
    );
    for (path, version) in versions {
        let found = minio.client.get_opts(&path, GetOptions { version, ..GetOptions::default() }).await;
        assert!(
            matches!(found, Err(object_store::Error::NotFound { .. })),
            "{path} from before the suspension"
        );
    }
    assert_eq!(place.get("masked").await.unwrap(), "silence");
    let absent = minio.place("absent", Deletion::Required).put_new("key", Bytes::new()).await;
    assert!(absent.unwrap_err().to_string().contains("NoSuchBucket"));
}
