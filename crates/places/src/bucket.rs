//! A place in a bucket.

use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, SystemTime};

use async_trait::async_trait;
use bytes::Bytes;
use futures::TryStreamExt as _;
use http::{Method, Request, StatusCode};
use object_store::aws::{AmazonS3, Checksum};
use object_store::path::Path;
use object_store::signer::{SignedUrlOptions, Signer as _};
use object_store::{Error, GetOptions, ObjectMeta, ObjectStore, ObjectStoreExt as _, PutMode};
use trunkline_buckets::{BucketSettings, ClientOptions, connect_with};
use trunkline_https::HttpClient;
use trunkline_runtime::error_chain;

use super::{Deletion, PARTIAL, Place, PlaceError, Visitor, is_foreign};

/// The version id of an object that was written while versioning was off.
const NO_VERSION: &str = "null";
/// The objects in a page of a listing. Leaving a listing wastes the rest of its page.
const PAGE_LEN: usize = 1_000;
/// As long as S3 lets two clocks differ.
const URL_VALID: Duration = Duration::from_secs(900);

/// A folder in a bucket of Amazon S3, or of a service with the same interface.
pub(crate) struct Bucket {
    client: AmazonS3,
    /// Uploads once the bucket has asked for a checksum, as one with Object Lock does.
    checksum_client: AmazonS3,
    needs_checksum: AtomicBool,
    /// Deletes single versions, which the library cannot. `None` where the operator may want them kept.
    version_client: Option<HttpClient>,
    silence_max: Duration,
    folder: Path,
}

impl Bucket {
    /// Builds a bucket client; no request is made.
    pub fn new(
        settings: BucketSettings<'_>,
        deletion: Deletion,
        silence_max: Duration,
    ) -> Result<Self, String> {
        let connect = |checksum| {
            connect_with(settings, ClientOptions { silence_max, checksum }).map_err(|it| error_chain(&it))
        };
        Ok(Self {
            client: connect(None)?,
            checksum_client: connect(Some(Checksum::SHA256))?,
            needs_checksum: AtomicBool::new(false),
            version_client: (deletion == Deletion::Required)
                .then(HttpClient::new)
                .transpose()
                .map_err(|it| it.to_string())?,
            silence_max,
            folder: Path::from(settings.folder),
        })
    }

    fn path(&self, path: &str) -> Path {
        Path::from_iter(self.folder.parts().chain(Path::from(path).parts()))
    }

    /// The id of an object from a time when versioning was on. Even after its suspension, a deletion or an upload would only hide it.
    async fn version_to_erase(&self, path: &Path) -> Result<Option<String>, PlaceError> {
        if self.version_client.is_none() {
            return Ok(None);
        }
        match self.client.head(path).await {
            Err(Error::NotFound { .. }) => Ok(None),
            found => Ok(found.map_err(failed("find"))?.version.filter(|it| it != NO_VERSION)),
        }
    }

    /// Returns `false` for a service that names versions and keeps none.
    async fn erase_version(&self, path: &Path, version: &str) -> Result<bool, PlaceError> {
        let Some(client) = &self.version_client else { return Ok(false) };
        let refused = |reason| PlaceError::Failed { action: "delete a version of", reason };
        let options = SignedUrlOptions::default().with_query([("versionId", version)]);
        let url = self
            .client
            .signed_url_opts(Method::DELETE, path, URL_VALID, &options)
            .await
            .map_err(failed("delete"))?;
        let request =
            Request::delete(url.as_str()).body(Bytes::new()).map_err(|it| refused(it.to_string()))?;
        match Box::pin(client.send(request, self.silence_max, 1 << 20))
            .await
            .map_err(|it| refused(error_chain(&it)))?
            .status()
        {
            status if status.is_success() || status == StatusCode::NOT_FOUND => Ok(true),
            StatusCode::NOT_IMPLEMENTED => Ok(false),
            status => Err(refused(status.to_string())),
        }
    }

    async fn delete(&self, path: &Path) -> Result<(), PlaceError> {
        match self.client.delete(path).await {
            Err(Error::NotFound { .. }) => Ok(()),
            removed => removed.map_err(failed("delete")),
        }
    }

    async fn put(&self, path: &str, content: Bytes, mode: PutMode) -> Result<(), Error> {
        let path = self.path(path);
        if !self.needs_checksum.load(Ordering::Relaxed) {
            match self.client.put_opts(&path, content.clone().into(), mode.clone().into()).await {
                Err(error) if error_chain(&error).to_lowercase().contains("content-md5") => {
                    self.needs_checksum.store(true, Ordering::Relaxed);
                }
                put => return put.map(drop),
            }
        }
        self.checksum_client.put_opts(&path, content.into(), mode.into()).await.map(drop)
    }
}

fn failed(action: &'static str) -> impl Fn(Error) -> PlaceError {
    move |error| match error {
        Error::NotFound { .. } if action == "read" => PlaceError::Missing,
        error => PlaceError::Failed { action, reason: error_chain(&error) },
    }
}

/// The path of an object below `folder`; `None` for a foreign one, and for the empty object by which a console shows the folder.
fn own_path(folder: &Path, object: &ObjectMeta) -> Option<String> {
    let path = object.location.as_ref().strip_prefix(folder.as_ref())?.trim_start_matches('/');
    (!path.split('/').any(is_foreign)).then(|| path.to_owned())
}

fn own_name(folder: &Path, object: &ObjectMeta) -> Option<String> {
    Some(own_path(folder, object)?.rsplit('/').next()?.to_owned())
}

#[async_trait]
impl Place for Bucket {
    async fn list(&self, folder: &str) -> Result<Vec<String>, PlaceError> {
        let folder = self.path(folder);
        let names = self
            .client
            .list(Some(&folder))
            .try_filter_map(|it| std::future::ready(Ok(own_name(&folder, &it))));
        names.try_collect().await.map_err(failed("list"))
    }

    async fn list_range(
        &self,
        folder: &str,
        range: Range<String>,
        count_max: usize,
    ) -> Result<Vec<String>, PlaceError> {
        // The listing begins after its offset, so that is the range's start without its last character.
        let mut offset = format!("{folder}/{}", range.start);
        offset.truncate(offset.len() - range.start.chars().next_back().map_or(0, char::len_utf8));
        let folder = self.path(folder);
        let mut objects = self.client.list_with_offset(Some(&folder), &self.path(&offset));
        let mut names = Vec::new();
        while names.len() < count_max {
            let Some(object) = objects.try_next().await.map_err(failed("list"))? else { break };
            let Some(name) = own_name(&folder, &object) else { continue };
            // S3 lists in the order of the keys, so no further page is fetched.
            if name >= range.end {
                break;
            }
            names.extend(range.contains(&name).then_some(name));
        }
        Ok(names)
    }

    async fn scan(&self, folder: &str, visitor: Arc<dyn Visitor>) -> Result<(), PlaceError> {
        let prefix = self.path(folder);
        let (mut objects, mut skipped_count) = (self.client.list(Some(&prefix)), 0);
        while let Some(object) = objects.try_next().await.map_err(failed("list"))? {
            let Some(path) = own_path(&prefix, &object) else { continue };
            if !visitor.skips(&path) {
                skipped_count = 0;
                let visited = visitor.visit(&path, &format!("{} {}", object.size, object.last_modified));
                visited.map_err(|error| PlaceError::Failed { action: "list", reason: error.to_string() })?;
                continue;
            }
            skipped_count += 1;
            if skipped_count >= PAGE_LEN
                && let Some(next) = visitor.resumes_at(&path).filter(|it| *it > path)
            {
                let offset = self.path(&format!("{folder}/{next}"));
                (objects, skipped_count) = (self.client.list_with_offset(Some(&prefix), &offset), 0);
            }
        }
        Ok(())
    }

    async fn get(&self, path: &str) -> Result<Bytes, PlaceError> {
        let found = self.client.get(&self.path(path)).await.map_err(failed("read"))?;
        found.bytes().await.map_err(failed("read"))
    }

    async fn put_new(&self, path: &str, content: Bytes) -> Result<bool, PlaceError> {
        match self.put(path, content, PutMode::Create).await {
            // The library also reports this after its last retry of a 409, which only says that another request for the name was under way.
            Err(error @ Error::AlreadyExists { .. }) => match self.client.head(&self.path(path)).await {
                Ok(_) => Ok(false),
                Err(Error::NotFound { .. }) => Err(failed("write")(error)),
                Err(unknown) => Err(failed("write")(unknown)),
            },
            put => put.map(|()| true).map_err(failed("write")),
        }
    }

    async fn replace(&self, path: &str, content: Bytes) -> Result<(), PlaceError> {
        let location = self.path(path);
        let replaced = self.version_to_erase(&location).await?;
        self.put(path, content, PutMode::Overwrite).await.map_err(failed("write"))?;
        let Some(old) = replaced else { return Ok(()) };
        // A service that names versions and ignores their ids would delete the new content instead.
        let options = GetOptions { version: Some(old.clone()), head: true, ..GetOptions::default() };
        let kept = match self.client.get_opts(&location, options).await {
            Ok(found) => found.meta.version.as_ref() == Some(&old),
            Err(Error::NotFound { .. }) => false,
            Err(error) if error_chain(&error).contains("501 Not Implemented") => false,
            Err(error) => return Err(failed("find")(error)),
        };
        if kept && self.version_to_erase(&location).await?.as_ref() != Some(&old) {
            self.erase_version(&location, &old).await?;
        }
        Ok(())
    }

    async fn remove(&self, path: &str) -> Result<(), PlaceError> {
        let (path, mut erased) = (self.path(path), None);
        // Each deletion brings the version before it back.
        while let Some(version) = self.version_to_erase(&path).await?.filter(|it| Some(it) != erased.as_ref())
            && self.erase_version(&path, &version).await?
        {
            erased = Some(version);
        }
        self.delete(&path).await
    }

    /// Asks for the deleted version, which needs no right to read the bucket's settings. Some services name versions and keep none.
    async fn destroy(&self, path: &str) -> Result<bool, PlaceError> {
        let location = self.path(path);
        let version = self.client.head(&location).await.map_err(failed("delete"))?.version;
        self.delete(&location).await?;
        let version = version.filter(|it| it != NO_VERSION);
        match (
            self.client
                .get_opts(&location, GetOptions { version: version.clone(), ..GetOptions::default() })
                .await,
            version,
        ) {
            (Ok(_), _) | (Err(Error::PermissionDenied { .. }), Some(_)) => Ok(false),
            (Err(Error::NotFound { .. }), _) => Ok(true),
            (Err(error), Some(_)) if error_chain(&error).contains("NotImplemented") => Ok(true),
            (Err(error), _) => Err(failed("delete")(error)),
        }
    }

    /// An upload leaves no part, so only a probe can have left a file, at the root.
    async fn remove_partial(&self, folder: &str, age: Duration) -> Result<(), PlaceError> {
        if !folder.is_empty() {
            return Ok(());
        }
        let found = self.client.list_with_delimiter(Some(&self.folder)).await.map_err(failed("list"))?;
        for object in found.objects {
            let old = SystemTime::from(object.last_modified).elapsed().unwrap_or_default() >= age;
            if let Some(path) = own_path(&self.folder, &object).filter(|it| old && it.ends_with(PARTIAL)) {
                self.remove(&path).await?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
    use tokio::net::TcpListener;

    use super::*;

    /// A bucket whose mock server sends these responses (status and body) and then refuses connections.
    /// It answers 400 to an upload without a checksum if the response has the status 0.
    async fn answering(answers: Vec<(u16, String)>) -> Bucket {
        answering_with(Deletion::Optional, answers).await
    }

    /// Each response names a new version.
    async fn answering_with(deletion: Deletion, answers: Vec<(u16, String)>) -> Bucket {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let endpoint = &format!("http://{}", listener.local_addr().unwrap());
        tokio::spawn(async move {
            for (nth, (status, body)) in answers.into_iter().enumerate() {
                let (mut stream, _) = listener.accept().await.unwrap();
                let mut lines = BufReader::new(&mut stream).lines();
                let mut has_checksum = false;
                while let Some(line) = lines.next_line().await.unwrap().filter(|it| !it.is_empty()) {
                    has_checksum |= line.starts_with("x-amz-checksum-sha256:");
                }
                let status = if status > 0 {
                    status
                } else if has_checksum {
                    200
                } else {
                    400
                };
                let head = format!(
                    "HTTP/1.1 {status} X\r\netag: 1\r\nx-amz-version-id: {nth}\r\nconnection: close\r\ncontent-length: {}",
                    body.len()
                );
                stream.write_all(format!("{head}\r\n\r\n{body}").as_bytes()).await.unwrap();
            }
        });
        let (access_key_id, secret_access_key) = ("key", "secret");
        let settings = BucketSettings {
            name: "lake",
            folder: "",
            endpoint,
            region: "eu",
            access_key_id,
            secret_access_key,
        };
        Bucket::new(settings, deletion, trunkline_buckets::SILENCE_MAX).unwrap()
    }

    #[tokio::test]
    async fn a_conflict_counts_as_a_taken_name_only_if_the_object_is_there() {
        let put = async |statuses: &[u16]| {
            let bucket = answering(statuses.iter().map(|it| (*it, String::new())).collect()).await;
            bucket.put_new("a", Bytes::new()).await
        };
        assert_eq!(put(&[409, 200]).await, Ok(true));
        assert_eq!(put(&[409, 412, 200]).await, Ok(false));
        let conflict = put(&[409, 412, 404]).await;
        assert!(matches!(conflict, Err(PlaceError::Failed { action: "write", .. })), "{conflict:?}");
    }

    #[tokio::test]
    async fn an_upload_gets_a_checksum_once_the_bucket_has_asked_for_one() {
        let bucket =
            answering(vec![(0, "Content-MD5 OR x-amz-checksum- HTTP header is required".to_owned()); 3])
                .await;
        assert_eq!(bucket.put_new("a", Bytes::new()).await, Ok(true));
        assert_eq!(bucket.replace("b", Bytes::new()).await, Ok(()));
    }

    #[tokio::test]
    async fn no_version_is_deleted_where_a_request_for_it_gets_another() {
        // A fourth request would be refused.
        let bucket = answering_with(Deletion::Required, vec![(200, String::new()); 3]).await;
        assert_eq!(bucket.replace("a", Bytes::new()).await, Ok(()));
    }

    #[tokio::test]
    async fn an_upload_outlasts_several_requests_to_slow_down() {
        let bucket = answering([503, 503, 503, 503, 200].map(|it| (it, "SlowDown".to_owned())).into()).await;
        assert_eq!(bucket.put_new("a", Bytes::new()).await, Ok(true));
    }

    #[tokio::test]
    async fn a_listing_stops_at_the_end_of_its_range() {
        let object = |name: &str| {
            format!(
                "<Contents><Key>f/{name}</Key><Size>1</Size><LastModified>2026-01-01T00:00:00Z</LastModified></Contents>"
            )
        };
        let more = "<NextContinuationToken>more</NextContinuationToken>";
        let page = format!(
            "<ListBucketResult>{}{more}</ListBucketResult>",
            ["a", "b", "c", "d"].map(object).concat()
        );
        let bucket = answering(vec![(200, page.clone()), (200, page)]).await;
        let range = || "b".to_owned().."d".to_owned();
        assert_eq!(bucket.list_range("f", range(), 9).await.unwrap(), ["b", "c"]);
        assert_eq!(bucket.list_range("f", range(), 1).await.unwrap(), ["b"]);
    }
}
