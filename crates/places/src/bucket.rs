//! A place in a bucket.

use std::collections::BTreeMap;
use std::ops::Range;

use async_trait::async_trait;
use bytes::Bytes;
use futures::TryStreamExt as _;
use object_store::aws::AmazonS3;
use object_store::path::Path;
use object_store::{Error, ObjectStore, ObjectStoreExt as _, PutMode, PutOptions};
use trunkline_buckets::{BucketSettings, SettingsError, connect};

use super::{Place, PlaceError};

/// A folder in a bucket of Amazon S3, or of a service with the same interface.
#[derive(Debug)]
pub struct Bucket {
    store: AmazonS3,
    folder: Path,
}

impl Bucket {
    /// Builds a bucket client; no request is made.
    pub fn new(settings: BucketSettings<'_>) -> Result<Self, SettingsError> {
        Ok(Self { store: connect(settings)?, folder: Path::from(settings.folder) })
    }

    fn path(&self, path: &str) -> Path {
        Path::from_iter(self.folder.parts().chain(Path::from(path).parts()))
    }
}

fn failed(action: &'static str) -> impl Fn(Error) -> PlaceError {
    move |error| match error {
        Error::NotFound { .. } => PlaceError::Missing,
        error => PlaceError::Failed { action, reason: trunkline_runtime::error_chain(&error) },
    }
}

#[async_trait]
impl Place for Bucket {
    async fn list(&self, folder: &str) -> Result<Vec<String>, PlaceError> {
        let folder = self.path(folder);
        let names =
            self.store.list(Some(&folder)).map_ok(|object| object.location.filename().map(str::to_owned));
        let names: Vec<Option<String>> = names.try_collect().await.map_err(failed("list"))?;
        Ok(names.into_iter().flatten().collect())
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
        let mut objects = self.store.list_with_offset(Some(&self.path(folder)), &self.path(&offset));
        let mut names = Vec::new();
        while names.len() < count_max {
            let Some(object) = objects.try_next().await.map_err(failed("list"))? else { break };
            let name = object.location.filename().unwrap_or_default().to_owned();
            // S3 lists in the order of the keys, so no further page is fetched.
            if name >= range.end {
                break;
            }
            names.extend(range.contains(&name).then_some(name));
        }
        Ok(names)
    }

    async fn walk(&self, folder: &str) -> Result<BTreeMap<String, String>, PlaceError> {
        let folder = self.path(folder);
        let files = self.store.list(Some(&folder)).map_ok(|object| {
            let location = object.location.to_string();
            let name = location.strip_prefix(&folder.to_string()).unwrap_or_default();
            (name.trim_start_matches('/').to_owned(), format!("{} {}", object.size, object.last_modified))
        });
        files.try_collect().await.map_err(failed("list"))
    }

    async fn get(&self, path: &str) -> Result<Bytes, PlaceError> {
        let found = self.store.get(&self.path(path)).await.map_err(failed("read"))?;
        found.bytes().await.map_err(failed("read"))
    }

    async fn put_new(&self, path: &str, content: Bytes) -> Result<bool, PlaceError> {
        let options = PutOptions { mode: PutMode::Create, ..PutOptions::default() };
        match self.store.put_opts(&self.path(path), content.into(), options).await {
            // The library also reports 409 this way, which only says that another request for the name was under way.
            Err(error @ Error::AlreadyExists { .. }) => match self.store.head(&self.path(path)).await {
                Ok(_) => Ok(false),
                Err(Error::NotFound { .. }) => Err(failed("write")(error)),
                Err(unknown) => Err(failed("write")(unknown)),
            },
            put => put.map(|_| true).map_err(failed("write")),
        }
    }

    async fn replace(&self, path: &str, content: Bytes) -> Result<(), PlaceError> {
        self.store.put(&self.path(path), content.into()).await.map(drop).map_err(failed("write"))
    }

    async fn remove(&self, path: &str) -> Result<(), PlaceError> {
        match self.store.delete(&self.path(path)).await {
            Err(Error::NotFound { .. }) => Ok(()),
            removed => removed.map_err(failed("delete")),
        }
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
    use tokio::net::TcpListener;

    use super::*;

    /// A bucket whose mock server sends these responses (status and body) and then refuses connections.
    async fn answering(answers: Vec<(u16, String)>) -> Bucket {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let endpoint = &format!("http://{}", listener.local_addr().unwrap());
        tokio::spawn(async move {
            for (status, body) in answers {
                let (mut stream, _) = listener.accept().await.unwrap();
                let mut lines = BufReader::new(&mut stream).lines();
                while lines.next_line().await.unwrap().is_some_and(|it| !it.is_empty()) {}
                let head =
                    format!("HTTP/1.1 {status} X\r\nconnection: close\r\ncontent-length: {}", body.len());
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
        Bucket::new(settings).unwrap()
    }

    #[tokio::test]
    async fn a_conflict_counts_as_a_taken_name_only_if_the_object_is_there() {
        let put = async |head| {
            let bucket = answering(vec![(409, String::new()), (head, String::new())]).await;
            bucket.put_new("a", Bytes::new()).await
        };
        assert_eq!(put(200).await, Ok(false));
        let conflict = put(404).await;
        assert!(matches!(conflict, Err(PlaceError::Failed { action: "write", .. })), "{conflict:?}");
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
