//! Where the outside data is.

use std::path::PathBuf;

/// A file of the outside data. Fails the test when it is not there.
pub fn path(name: &str) -> PathBuf {
    let root = std::env::var("TRUNKLINE_DATA").unwrap_or_else(|_| "../../../shared/data".to_owned());
    let path = PathBuf::from(root).join(name);
    assert!(path.exists(), "{} is not there: set TRUNKLINE_DATA", path.display());
    path
}
