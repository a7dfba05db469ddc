//! What the demo's Aurora controls: a script that waits for its approval, its exam, and a trial with two defects.

use jiff::ToSpan as _;
use jiff::civil::Date;
use serde_json::json;
use trunkline_rig::{Cluster, Failure, until};

use crate::plan::OPERATOR_KEY;

const AURORA: &str = "/v1/companies/cmp_aurora";

fn today() -> Date {
    jiff::Timestamp::now().to_zoned_datetime(jiff::tz::TimeZone::UTC).date()
}

/// The exam is voluntary, so that every agent that a visitor adds gets Aurora's calls.
pub fn with_oversight(document: &str) -> String {
    let (from, to) = (today().saturating_sub(20.days()), today().saturating_add(9.days()));
    let anchor = "    name: Aurora Travel GmbH\n";
    let keys = format!(
        "{anchor}    approvals: [scripts, hours, wrap_up_codes, forms]
    trial: {{ id: trl_aurora, from: {from}, to: {to}, terms: [80 % within 20 s, Callers who give up], evaluations_min: 5 }}
    exam:
      id: exm_aurora
      title: Aurora bookings
      voluntary: true
      pass_mark: 60 %
      time_limit: 10m
      pause: 1m
      questions:
        - {{ text: \"What do you ask for first?\", right: [The booking number], wrong: [The card number, The date of birth] }}
        - {{ text: \"What finds a booking without its number?\", right: [The name, The day of departure], wrong: [The hotel] }}
        - {{ text: \"When do you say what a change costs?\", right: [Before booking it], wrong: [After booking it, Only if asked] }}
"
    );
    document.replacen(anchor, &keys, 1)
}

/// Proposes a new greeting as the portal would, so that the demo's document stays the one in force.
pub async fn start(cluster: &Cluster) -> Result<(), Failure> {
    let operator = cluster.rest(OPERATOR_KEY);
    let text = "# Aurora Travel, good day\n- Say that the call is **recorded**.\n- Ask for the **booking number**.\n\
                - Without one, ask for name and day of departure.\n";
    let edit = json!({
        "kind": "script", "key": "scr_aurora-greeting", "change": "CHANGE_KIND_CHANGED", "json": json!({"text": text}).to_string(),
    });
    let comment = "Callers should hear that the call is recorded.";
    operator
        .post("/v1/directory/changes:apply", &json!({"edits": [edit], "author": "ada", "comment": comment}))
        .await?;
    for agent_id in ["agt_ben", "agt_carla", "agt_hugo"] {
        operator
            .post(&format!("{AURORA}/certifications/{agent_id}:grant"), &json!({"author": "sven"}))
            .await?;
    }
    for (defect_id, severity, title) in [
        ("dfc_fees", "DEFECT_SEVERITY_BLOCKING", "Agents quote last year's fee for changes"),
        ("dfc_hold", "DEFECT_SEVERITY_MINOR", "Callers are put on hold without being asked"),
    ] {
        let defect = json!({
            "defectId": defect_id, "severity": severity, "title": title, "owner": "Sven",
            "dueDate": today().saturating_add(4.days()).to_string(), "author": "ines@aurora.example",
        });
        until("quality to take a defect", async || {
            operator.post(&format!("{AURORA}/trial/defects"), &defect).await
        })
        .await?;
    }
    let fixed = json!({"fixed": true, "comment": "The team was briefed on the new fees.", "author": "sven"});
    operator.post(&format!("{AURORA}/trial/defects/dfc_fees:update"), &fixed).await?;
    Ok(())
}
