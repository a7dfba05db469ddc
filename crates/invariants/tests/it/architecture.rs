//! Checks that docs/develop/architecture.md names the place of each promise.
use std::fs;
use std::path::{Path, PathBuf};

use trunkline_invariants::INVARIANTS;

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").canonicalize().unwrap()
}

fn page() -> String {
    fs::read_to_string(root().join("docs/develop/architecture.md")).unwrap()
}

#[test]
fn every_invariant_has_its_promise_on_the_page() {
    let page = page();
    let promises: Vec<&str> =
        page.split("## The promises").nth(1).unwrap().lines().filter(|it| it.starts_with("| ")).collect();
    for invariant in INVARIANTS {
        let name = format!("`{}`", invariant.name);
        assert!(promises.iter().any(|row| row.contains(&name)), "{name} stands for no promise on the page");
    }
}
