//! Certificates and passwords for a cluster that asks for them.

use std::path::Path;
use std::process::Command;

use crate::{Cluster, Failure};

/// The settings file for creating topics; the processes have fewer rights.
pub const ADMIN: &str = "admin.toml";

/// Gives each process its certificate, and returns the common settings. Commands on the cluster's directory use the gateway's
/// identity.
pub(crate) fn prepare(cluster: &mut Cluster, common: &str) -> Result<String, Failure> {
    let (tls, clients) = (cluster.dir.join("tls"), cluster.dir.join("kafka/clients"));
    for process in &mut cluster.processes {
        let files = tls.join(&process.service);
        if !files.exists() {
            certificate(&tls, &process.service)?;
        }
        process.settings.push(format!("tls.files={}", files.display()));
    }
    let client = std::fs::read_to_string(clients.join("SCRAM-SHA-512.toml"))?;
    let services = format!("\n[tls]\nfiles = \"{}\"\n\n", tls.join("gateway").display());
    let admin = client.replace("\"trunkline\"", "\"admin\"").replace("trunkline.password", "admin.password");
    std::fs::write(cluster.dir.join(ADMIN), format!("{common}{services}{admin}"))?;
    Ok(services + &client)
}

fn certificate(tls: &Path, service: &str) -> Result<(), Failure> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).unwrap_or(Path::new("."));
    let root = if Path::new("dev").is_file() { Path::new(".") } else { root };
    let name = format!("{service}.trunkline.internal");
    let output = Command::new(root.join("deploy/certificates").canonicalize()?)
        .arg(tls)
        .args([service, &name])
        .output()?;
    match output.status.success() {
        true => Ok(()),
        false => Err(Failure::new(format!(
            "could not make a certificate for {service}: {}",
            String::from_utf8_lossy(&output.stderr).trim()
        ))),
    }
}
