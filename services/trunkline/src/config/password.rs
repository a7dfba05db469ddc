//! `trunkline password`: makes the hash that stands for a password in `operator.yaml`.

use std::io::{BufRead, IsTerminal};

use trunkline_runtime::password;

use crate::Failure;

pub(crate) fn run() -> Result<(), Failure> {
    let password = if std::io::stdin().is_terminal() { typed()? } else { piped()? };
    if let Some(reason) = password::too_weak(&password) {
        return Err(Failure::usage(reason));
    }
    let hash = password::hash(&password);
    println!("{}", hash.map_err(|error| Failure::world(format!("could not hash the password: {error}")))?);
    Ok(())
}

/// Prompts for the password twice, without echo.
fn typed() -> Result<String, Failure> {
    let password = rpassword::prompt_password("Password: ")?;
    if rpassword::prompt_password("Again: ")? != password {
        return Err(Failure::usage("the two passwords differ"));
    }
    Ok(password)
}

/// The first line of input, without its line ending.
fn piped() -> Result<String, Failure> {
    let mut line = String::new();
    std::io::stdin().lock().read_line(&mut line)?;
    Ok(line.trim_end_matches(['\r', '\n']).trim_start_matches('\u{feff}').to_owned())
}
