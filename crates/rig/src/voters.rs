//! Queries over all voters of agent-state.

use serde_json::Value;

use crate::http::text;
use crate::{Cluster, Failure, Process, State, until};

impl Cluster {
    /// Waits until everything that agent-state has decided is published.
    ///
    /// # Errors
    /// When no voter leads, or decisions remain.
    pub async fn published(&self) -> Result<(), Failure> {
        until("an empty outbox of agent-state", async || {
            let leader = self.leader().await.ok_or("no voter leads")?;
            match leader.metric("trunkline_agent_state_outbox_lag").await {
                Some(0.0) => Ok(()),
                lag => Err(format!("{lag:?} entries behind")),
            }
        })
        .await
    }

    /// Waits until all voters are at the same index; returns it with their common state hash.
    ///
    /// # Errors
    /// When voters differ at the same index, one does not answer, or they do not converge.
    pub async fn agree(&self) -> Result<(u64, String), Failure> {
        let voters = self.grpc("agent-state");
        let (addresses, trunkline) = (voters.join(","), self.trunkline());
        let agreed = until("one state of all voters", async || {
            let output = trunkline.run(&["raft", "status", "--json", "--voters", &addresses]).await?;
            let status: Value = serde_json::from_str(&output.stdout).unwrap_or_default();
            let agreed = agreed(&status, voters.len());
            // A difference at the same index is permanent, so waiting does not help.
            let differs = status["differences"].as_array().is_some_and(|found| !found.is_empty());
            let said = Failure::new(format!("{} {status}", output.stderr.trim()));
            if agreed.is_some() || differs { Ok(agreed.ok_or(said)) } else { Err(said) }
        });
        agreed.await?
    }

    /// CPU time that all processes have used, in ms.
    pub fn cpu_ms(&self) -> u64 {
        self.processes.iter().filter_map(Process::cpu_ms).sum()
    }

    /// The state of each process in one line, for a failure message.
    pub async fn told(&self) -> String {
        let mut all = Vec::new();
        for process in &self.processes {
            let state = process.state().await;
            let words = if state == State::Down { process.last_words() } else { String::new() };
            all.push(format!("{} is {state} {words}", process.name));
        }
        all.join("; ")
    }
}

/// The index and state hash, if all `count` voters report the same.
fn agreed(status: &Value, count: usize) -> Option<(u64, String)> {
    let index = status["compared_at_index"].as_u64()?;
    let voters = status["voters"].as_array()?;
    let hash = text(voters.first()?, "state_hash").to_owned();
    let same = |it: &&Value| it["applied_index"].as_u64() == Some(index) && text(it, "state_hash") == hash;
    (voters.len() == count && !hash.is_empty() && voters.iter().filter(same).count() == count)
        .then_some((index, hash))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn voters_agree_when_each_has_the_same_state_at_one_index() {
        let status = |rows: &[(u64, &str)]| {
            let voters: Vec<_> = rows
                .iter()
                .map(|(index, hash)| json!({"applied_index": index, "state_hash": hash}))
                .collect();
            json!({"compared_at_index": 9, "voters": voters})
        };
        for (rows, expected) in [
            ([(9, "a"), (9, "a"), (9, "a")], Some((9, "a".to_owned()))),
            ([(9, "a"), (9, "b"), (9, "a")], None),
            ([(9, "a"), (9, "a"), (8, "a")], None),
            ([(9, ""), (9, ""), (9, "")], None),
        ] {
            assert_eq!(agreed(&status(&rows), 3), expected, "{rows:?}");
        }
        let silent = json!({"compared_at_index": 9, "voters": [{"role": "unreachable"}]});
        assert_eq!(agreed(&silent, 3), None);
    }
}
