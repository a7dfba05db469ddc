//! Waits until reporting and billing have caught up with the logs.

use serde_json::Value;

use crate::http::{Rest, int, list, text};
use crate::{Failure, Process, Trunkline, until};

/// Waits until reporting and billing have consumed every fact that is in the logs now, and their states equal a replay of the
/// logs. Returns the state hashes of reporting and billing. `billing` is the process that runs billing.
///
/// Figures that were asked for before that may lack the last calls.
///
/// # Errors
/// When they do not catch up in time; the message shows both sides.
pub async fn caught_up(
    trunkline: &Trunkline,
    operator: &Rest,
    billing: &Process,
) -> Result<[String; 2], Failure> {
    until("a state of reporting and billing as replayed from the logs", async || {
        let replay = trunkline.demand(&["replay", "--json"]).await?;
        let replay: Value = serde_json::from_str(&replay).map_err(Failure::new)?;
        let replayed = ["reporting", "billing"].map(|name| {
            let fold = list(&replay, "folds").iter().find(|it| text(it, "fold") == name);
            fold.map(|it| text(it, "state_hash").to_owned()).unwrap_or_default()
        });
        // In this order: reporting has read what was replayed, and billing is compared with reporting.
        let reporting = operator.get("/v1/reporting/state").await?;
        let metrics = billing.metrics().await;
        let ledger = operator.get("/v1/billing/state").await?;
        let live = [&reporting, &ledger].map(|state| text(state, "state_hash").to_owned());
        if live != replayed {
            return Err(Failure::new(format!("live {live:?}, replayed {replayed:?}")));
        }
        match unpriced(&reporting, &metrics) {
            Some(log) => Err(Failure::new(format!("billing has not read all of {log}"))),
            None => Ok(live),
        }
    })
    .await
}

/// The first log that billing has not read as far as reporting. The billing log cannot show this: it lacks the work that billing
/// has yet to price.
fn unpriced<'a>(reporting: &'a Value, billing: &str) -> Option<&'a str> {
    let read = |log: &str, cell: i64| {
        let labels = ["service=\"billing\"".to_owned(), format!("log=\"{log}\""), format!("cell=\"{cell}\"")];
        let mut positions = billing.lines().filter(|line| line.starts_with("trunkline_host_fold_position{"));
        let line = positions.find(|line| labels.iter().all(|label| line.contains(label)))?;
        line.rsplit(' ').next()?.parse::<i64>().ok()
    };
    let marks = list(reporting, "watermarks").iter();
    let mut priced = marks.filter(|it| ["contacts", "agents"].contains(&text(it, "log")));
    let behind = priced.find(|it| read(text(it, "log"), int(it, "cell")) < Some(int(it, "position")));
    behind.map(|it| text(it, "log"))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn billing_has_caught_up_when_it_has_read_both_logs_of_every_cell_as_far_as_reporting() {
        let marks = [("contacts", 0, "9"), ("agents", 0, "7"), ("agents", 1, "3"), ("directory", 0, "5")];
        let marks = marks.map(|(log, cell, at)| json!({"log": log, "cell": cell, "position": at}));
        let reporting = json!({ "watermarks": marks });
        for (billing, expected) in [
            (&[("contacts", 0, 9), ("agents", 0, 8), ("agents", 1, 3)][..], None),
            (&[("contacts", 0, 8), ("agents", 0, 7), ("agents", 1, 3)], Some("contacts")),
            (&[("contacts", 0, 9), ("agents", 0, 7)], Some("agents")),
            (&[], Some("contacts")),
        ] {
            let mut metrics =
                "trunkline_host_fold_position{service=\"reporting\",log=\"contacts\",cell=\"0\"} 9\n"
                    .to_owned();
            for (log, cell, at) in billing {
                let labels = format!("service=\"billing\",log=\"{log}\",cell=\"{cell}\"");
                metrics.push_str(&format!("trunkline_host_fold_position{{{labels}}} {at}\n"));
            }
            assert_eq!(unpriced(&reporting, &metrics), expected, "{billing:?}");
        }
    }
}
