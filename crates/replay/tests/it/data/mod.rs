//! The location of external test data.

use std::path::PathBuf;

/// The path of an external data file. Fails the test if it is missing.
pub fn path(name: &str) -> PathBuf {
    let root = std::env::var("TRUNKLINE_DATA").unwrap_or_else(|_| "../../../shared/data".to_owned());
    let path = PathBuf::from(root).join(name);
    assert!(path.exists(), "{} is not there: set TRUNKLINE_DATA", path.display());
    path
}
