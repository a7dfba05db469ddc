//! Lists the files of the built portal for `src/page.rs`, which carries them in the binary.

use std::path::{Path, PathBuf};
use std::{env, fs, io};

const PORTAL: &str = "assets/portal";

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed={PORTAL}");
    let mut rows = Vec::new();
    list("", &mut rows)?;
    rows.sort();
    let out = PathBuf::from(env::var_os("OUT_DIR").expect("cargo sets OUT_DIR"));
    fs::write(out.join("portal.rs"), format!("&[{}]", rows.concat()))
}

/// Adds `(path, content)` for each file below `folder`, which is empty or ends with a slash.
fn list(folder: &str, rows: &mut Vec<String>) -> io::Result<()> {
    for entry in fs::read_dir(Path::new(PORTAL).join(folder))? {
        let entry = entry?;
        let path = format!("{folder}{}", entry.file_name().to_string_lossy());
        if entry.file_type()?.is_dir() {
            list(&format!("{path}/"), rows)?;
        } else {
            let file = format!("/{PORTAL}/{path}");
            rows.push(format!(
                "({path:?}, include_bytes!(concat!(env!(\"CARGO_MANIFEST_DIR\"), {file:?}))),\n"
            ));
        }
    }
    Ok(())
}
