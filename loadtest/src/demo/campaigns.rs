//! The demo's campaigns: Cygnus renews tariffs in predictive mode, and Aurora has a survey that the visitor's agent can preview.

use std::fmt::Write as _;
use std::path::Path;

use serde_json::json;
use trunkline_rig::{Cluster, Failure};

use crate::plan::OPERATOR_KEY;

/// What the leads of the predictive campaign see, and the simulated carrier knows its calls by.
pub const CALLER_ID: &str = "+493023125310";
/// The wrap-up codes of that campaign; one that is listed twice is chosen twice as often.
pub const RESULTS: &[&str] = &["renewed", "declined", "declined", "undecided"];

const GIVEN_NAMES: &str = "Martin Ayşe Jürgen Petra Tomasz Ingrid Luca Sabine Omar Heike Bernd";
const SURNAMES: &str = "Beck Köhler Schulz Demir Lang Wójcik Krause Brandt Neumann Groß Vogt Franke Roth";

/// Adds the campaigns, their prices and the calling rules. The document has the trunk and the visitor's queue already.
pub fn with_campaigns(document: &str) -> String {
    edits().iter().fold(document.to_owned(), |text, (anchor, added)| {
        text.replacen(anchor, &format!("{added}{anchor}"), 1)
    })
}

/// Texts of the document, each with what goes before it.
fn edits() -> [(&'static str, String); 6] {
    let rule_sets = "  rule_sets:
    # Without calling hours, so that the demo calls at any time. A centre in Germany starts from the preset de-sales.
    - id: rul_demo
      name: Demo rules for Germany
      regions: [DE]
      consent_for: [agentless, predictive]
      ring_min: 15s
      abandoned_max: 3 %
      limits: [{ count: attempts, most: 3, within: 24h }]
    - { id: rul_uk, name: United Kingdom, preset: uk }
    - { id: rul_us-sales, name: Sales in the United States, preset: us-sales }
";
    let survey = "    campaigns:
      - { id: cpg_aurora-survey, name: After the trip, queue: que_aurora-premium, purpose: survey, mode: preview, caller_id: \"+493023125100\" }
";
    let renewals = format!(
        "    wrap_up_codes:
      - {{ code: renewed, meaning: Renewed }}
      - {{ code: declined, meaning: Declined }}
      - {{ code: undecided, meaning: Undecided }}
    campaigns:
      - id: cpg_cygnus-renewals
        name: Winter renewals
        queue: que_cygnus-renewals
        purpose: sales
        mode: predictive
        caller_id: \"{CALLER_ID}\"
        ring: 15s
        abandon_prompt: cygnus-sorry
        successes: [renewed]
        closes_on: [declined]
        retry: {{ busy: 5m, unanswered: 20m }}
        keep_free: 2
        lines: 6
"
    );
    let queue = "      - { id: que_cygnus-renewals, name: Cygnus renewals, required_skills: [skl_tech], offer_timeout: 4s, wrap_up: 8s }\n";
    let prices = "          - { name: attempts, measure: attempts, price: 0.04 EUR each }
          - { name: renewals, measure: lead_results, wrap_up_codes: [renewed], price: 18.00 EUR each }
";
    let prompts = "prompts:
  - { name: cygnus-sorry, title: Apology of Cygnus, text: \"Sorry, {name}. Cygnus will call again.\" }
";
    [
        ("companies:\n", prompts.to_owned()),
        ("  not_ready_reasons:\n", rule_sets.to_owned()),
        ("    retention: { personal: 90d", survey.to_owned()),
        ("    queues:\n      - id: que_cygnus-support\n", renewals),
        ("      - id: que_cygnus-support\n", queue.to_owned()),
        ("          - { name: calls, measure: contacts,", prices.to_owned()),
    ]
}

/// A list as a client sends it: with a title, lost zeros, rounded numbers, people without consent, and duplicates.
fn list(prefix: &str, row_count: usize) -> String {
    let mut text = "Kundenliste\r\nKundennummer;Name;Telefon;Einwilligung;Tarif\r\n".to_owned();
    let names = GIVEN_NAMES.split(' ').cycle().zip(SURNAMES.split(' ').cycle());
    let width = (row_count - 1).to_string().len();
    for (nth, (given_name, surname)) in names.take(row_count).enumerate() {
        let person = if nth % 41 == 40 { nth - 1 } else { nth };
        let number = match nth % 67 {
            66 => "4,96990E+11".to_owned(),
            0..20 => format!("{prefix}{person:0width$}"),
            _ => format!("0{prefix}{person:0width$}"),
        };
        let (consent, tariff) =
            (if nth % 23 == 22 { "nein" } else { "03.03.2025" }, ["Basis", "Öko", "Flex"][nth % 3]);
        // Writing to a String cannot fail.
        let _ = write!(text, "K-{person};{given_name} {surname};{number};{consent};{tariff}\r\n");
    }
    text
}

/// Imports the lists from files in `dir`, and starts the campaigns.
pub async fn start(cluster: &Cluster, dir: &Path) -> Result<(), Failure> {
    for (company, campaign, file, text) in [
        ("cmp_cygnus", "cpg_cygnus-renewals", "renewals.csv", list("6990009", 1_000)),
        ("cmp_aurora", "cpg_aurora-survey", "travellers.csv", list("17139200", 100)),
    ] {
        let path = dir.join(file);
        std::fs::write(&path, text)?;
        cluster
            .trunkline()
            .demand(&["leads", "import", company, campaign, &path.display().to_string()])
            .await?;
        let switch = format!("/v1/companies/{company}/campaigns/{campaign}/switch");
        cluster.rest(OPERATOR_KEY).post(&switch, &json!({"running": true})).await?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_edit_finds_its_place_in_the_document() {
        for (anchor, _) in edits() {
            assert!(include_str!("../../../deploy/demo/operator.yaml").contains(anchor), "{anchor}");
        }
    }
}
