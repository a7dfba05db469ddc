//! Contacts that no fault may lose although no caller is on the line: a waiting e-mail, and a promised callback.

use serde_json::{Value, json};
use trunkline_loadtest::plan::COMPANIES;
use trunkline_rig::http::{Rest, field, list, text};
use trunkline_rig::{Cluster, Failure, Trunkline, unix_ms};

const DOCUMENT: &str = "deploy/demo/operator.yaml";
/// The additions that they need in the demo's configuration, each inserted after a line of the document.
const CHANGES: [(&str, &str); 2] = [
    (
        "  time_zone: Europe/Berlin\n  sellers:\n",
        "  trunks: [{ id: trk_carrier, address: \"127.0.0.1:9\" }]\n",
    ),
    (
        "    queues:\n      - id: que_aurora-bookings\n",
        "      - { id: que_aurora-letters, name: Letters, channel: email, offer_timeout: 60s }\n",
    ),
];

/// An e-mail that no agent serves, and a callback that is due tomorrow.
pub struct LongLivedContacts {
    company: Rest,
    letter: String,
    callback: String,
}

impl LongLivedContacts {
    /// Opens both.
    pub async fn begin(cluster: &Cluster, trunkline: &Trunkline) -> Result<Self, Failure> {
        let mut document = std::fs::read_to_string(DOCUMENT)?;
        for (before, more) in CHANGES {
            let (head, last) = before.trim_end().rsplit_once('\n').unwrap_or_default();
            let changed = format!("{head}\n{more}{last}\n");
            if document.matches(before).count() != 1 {
                return Err(Failure::new(format!("{DOCUMENT} has no longer once: {before}")));
            }
            document = document.replace(before, &changed);
        }
        let changed = cluster.dir.join("alive.yaml");
        std::fs::write(&changed, document)?;
        trunkline.demand(&["apply", "-f", &changed.display().to_string(), "--author", "chaos"]).await?;
        let company = cluster.rest(COMPANIES[0].key);
        let open = async |what: &str, body: Value| {
            let opened = company.post(&path(what), &body).await?;
            Ok::<_, Failure>(text(&opened, "contact_id").to_owned())
        };
        let due_at = (unix_ms() + 86_400_000).to_string();
        let callback = json!({"queueId": "que_aurora-bookings", "number": "+4917139200099", "dueAtMs": due_at, "author": "chaos"});
        Ok(Self {
            letter: open("contacts", json!({"queueId": "que_aurora-letters", "author": "chaos"})).await?,
            callback: open("callbacks", callback).await?,
            company,
        })
    }

    /// Returns what was lost of the two contacts. Ends both, so that the next round begins without them.
    pub async fn end(self, operator: &Rest) -> Vec<String> {
        let mut lost = Vec::new();
        match operator.get(&format!("/v1/contacts/{}/explain", self.letter)).await {
            Ok(why) if text(&why, "reason") == "nobody_can" => {}
            Ok(why) => lost.push(format!("the letter does not wait as before: {why}")),
            Err(error) => lost.push(format!("the letter that waited is gone: {error}")),
        }
        match self.company.get(&path("callbacks")).await {
            Ok(listed) => {
                let mut promised =
                    list(&listed, "callbacks").iter().map(|it| text(field(it, "contact"), "contact_id"));
                if !promised.any(|contact_id| contact_id == self.callback) {
                    lost.push(format!("the promised callback is gone: {listed}"));
                }
            }
            Err(error) => lost.push(format!("callbacks are not listed: {error}")),
        }
        for contact_id in [&self.letter, &self.callback] {
            if let Err(error) =
                self.company.post(&path(&format!("contacts/{contact_id}:close")), &json!({})).await
            {
                lost.push(format!("{contact_id} cannot be closed: {error}"));
            }
        }
        lost
    }
}

fn path(what: &str) -> String {
    format!("/v1/companies/{}/{what}", COMPANIES[0].id)
}
