//! Aurora's interpreter line, and the stand-in for the service that answers it.

use std::sync::Arc;
use std::time::Duration;

use serde_json::json;
use trunkline_rig::{Cluster, Failure, until};

use super::speech::Voice;
use super::user_agent::Dialog;
use crate::plan::OPERATOR_KEY;

const NUMBER: &str = "+493023125900";
const RINGING: Duration = Duration::from_secs(1);
/// Longer than any simulated caller stays.
const CALL_LENGTH_MAX: Duration = Duration::from_secs(900);

/// Adds the line and its price. The document has the trunk already.
pub fn with_interpreters(document: &str) -> String {
    edits().iter().fold(document.to_owned(), |text, (anchor, added)| {
        text.replacen(anchor, &format!("{added}{anchor}"), 1)
    })
}

/// Texts of the document, each with what goes before it.
fn edits() -> [(&'static str, String); 2] {
    let line = format!(
        r#"    interpreter_lines:
      - id: itp_aurora-lingua
        name: Lingua Phone
        number: "{NUMBER}"
        digits: ",{{language}}#{{code}}#"
        languages:
          - {{ language: es, digits: "1" }}
          - {{ language: tr, digits: "2" }}
          - {{ language: uk, digits: "3" }}
          - {{ language: ar, digits: "4" }}
"#
    );
    let price = "          - { name: interpreters, measure: interpreter_time, price: 1.90 EUR per minute, increment: 1m }\n";
    [
        ("    contact_reasons:\n", line),
        ("        surcharges:\n          - { name: evenings", price.to_owned()),
    ]
}

/// Types the line's access code in.
pub async fn start(cluster: &Cluster) -> Result<(), Failure> {
    let (operator, body) = (cluster.rest(OPERATOR_KEY), json!({"value": "4711"}));
    until("the directory to take a secret", async || {
        match operator.ask("PUT", "/v1/secrets/itp_aurora-lingua.code", Some(&body)).await? {
            (200, _) => Ok(()),
            (status, answer) => Err(Failure::new(format!("{status} {answer}"))),
        }
    })
    .await
}

/// Whether a call to the carrier is for the line.
pub fn is_called(call: &Dialog) -> bool {
    call.invite().is_some_and(|it| it.called_user() == Some(NUMBER))
}

/// Answers without checking the digits, and talks until Trunkline hangs up.
pub async fn answer(mut call: Dialog, voice: Arc<Voice>) {
    if call.answer_after(RINGING, voice).await && call.stay(CALL_LENGTH_MAX).await {
        call.hang_up().await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_edit_has_one_place_in_the_document() {
        for (anchor, _) in edits() {
            let document = include_str!("../../../deploy/demo/operator.yaml");
            assert_eq!(document.matches(anchor).count(), 1, "{anchor}");
        }
    }
}
