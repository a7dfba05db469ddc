//! Certificates from `deploy/certificates`.

use std::path::Path;
use std::process::Command;

/// Makes a certificate in `dir/name`, and its authority with the first one.
pub fn certificate(dir: &Path, name: &str, hosts: &[&str]) {
    certificate_for(dir, name, hosts, "2");
}

/// As [`certificate`], valid for so many days.
pub fn certificate_for(dir: &Path, name: &str, hosts: &[&str], days: &str) {
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../deploy/certificates");
    let output = Command::new(script).arg(dir).arg(name).args(hosts).env("DAYS", days).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}
