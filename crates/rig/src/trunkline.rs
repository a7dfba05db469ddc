//! Runs the `trunkline` command line against a cluster.

use std::path::{Path, PathBuf};
use std::process::Stdio;

use tokio::process::Command;

use crate::Failure;

/// The `trunkline` program and the data directory it works on.
#[derive(Debug, Clone)]
pub struct Trunkline {
    pub program: PathBuf,
    pub data: PathBuf,
}

#[derive(Debug, Clone)]
pub struct Output {
    /// The exit code; -1 when ended by a signal.
    pub code: i32,
    pub stdout: String,
    pub stderr: String,
}

impl Trunkline {
    /// Runs a command on the data directory.
    pub async fn run(&self, args: &[&str]) -> Result<Output, Failure> {
        let mut command = Command::new(&self.program);
        command.args(args).arg("--data").arg(&self.data).stdin(Stdio::null()).kill_on_drop(true);
        let output = command.output().await;
        let output = output
            .map_err(|error| Failure::new(format!("could not run {}: {error}", self.program.display())))?;
        Ok(Output {
            code: output.status.code().unwrap_or(-1),
            stdout: String::from_utf8_lossy(&output.stdout).into_owned(),
            stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
        })
    }

    /// Runs a command that must succeed, and returns its output.
    ///
    /// # Errors
    /// When it does not.
    pub async fn demand(&self, args: &[&str]) -> Result<String, Failure> {
        let output = self.run(args).await?;
        if output.code == 0 {
            return Ok(output.stdout);
        }
        let said = output.stderr.trim();
        Err(Failure::new(format!("trunkline {} ended with {}: {said}", args.join(" "), output.code)))
    }
}

/// The `trunkline` program beside this one, where cargo puts both.
///
/// # Errors
/// When it is not there.
pub fn beside_us() -> Result<PathBuf, Failure> {
    let here = std::env::current_exe()?;
    let program = here.parent().unwrap_or(Path::new(".")).join("trunkline");
    if program.is_file() {
        return Ok(program);
    }
    Err(Failure::new(format!("there is no {}; build it with cargo build -p trunkline", program.display())))
}
