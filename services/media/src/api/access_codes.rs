//! Puts the access codes into the digits of an interpreter line. The request's task waits for the key store, so that no call does.

use std::time::Duration;

use tracing::warn;
use trunkline_model::facts::InterpreterLine;
use trunkline_model::vocabulary::{DialString, InterpreterLineId};
use trunkline_runtime::deadline;

use crate::node::Node;

const KEY_STORE_WAIT_MAX: Duration = Duration::from_secs(3);

/// `None` if the line, the language or one of its codes is missing.
pub(super) async fn dial_string(
    node: &Node,
    line_id: &InterpreterLineId,
    language: &str,
) -> Option<DialString> {
    let line = {
        let directory = node.directory.read();
        let mut lines = directory.companies(node.now()).flat_map(|it| &it.interpreter_lines);
        lines.find(|it| it.line_id == *line_id)?.clone()
    };
    let mut values = vec![("language", line.language(language)?.digits.clone())];
    for purpose in InterpreterLine::SECRETS.into_iter().filter(|it| line.uses(it)) {
        let name = format!("{line_id}.{purpose}");
        let opened = open(node, &name).await;
        values.push((
            purpose,
            opened.inspect_err(|reason| warn!(name, reason, "could not read an access code")).ok()?,
        ));
    }
    line.dial_string(values.iter().map(|(name, value)| (*name, value.as_str())))
}

async fn open(node: &Node, name: &str) -> Result<String, String> {
    let sealed = node.directory.read().secret(name).ok_or("it is not typed in")?.sealed.clone();
    if let Some(value) = node.platform.keys.open_cached_secret(name, &sealed) {
        return Ok(value);
    }
    let opened = deadline::timeout(KEY_STORE_WAIT_MAX, node.platform.keys.open_secret(name, &sealed)).await;
    let opened = opened.map_err(|_| "the key store did not answer in time")?.map_err(|it| it.to_string())?;
    opened.ok_or_else(|| "its key is lost: type it in again".to_owned())
}
