//! The calls of a round: `trunkline load` in a pod made from the release's load Job, because only pods can reach every media
//! node.

use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::sync::watch;
use tokio::task::JoinHandle;
use trunkline_load::{Progress, Report};
use trunkline_rig::Failure;

use super::release::{Release, text};

/// Prints the process id first, so that the round can stop the calls with SIGINT.
const SCRIPT: &str = r#"echo $$; exec trunkline load - --json "$@""#;
/// With calls of 11 s, agents are then busy about half of the time, and every conversation spans the start of a short fault.
const AGENTS_FOR_ONE_CALL_A_SECOND: f64 = 20.0;
const RATE_MAX: f64 = 20.0;

pub struct LoadPod {
    pub name: String,
    pub company: String,
    scenario: String,
    setup: bool,
    /// Of the latest `trunkline load` in the pod.
    last_pid: Mutex<Option<String>>,
}

impl LoadPod {
    /// Creates the pod. The company and its agents are those of the release's scenario.
    pub async fn create(release: &Release) -> Result<Self, Failure> {
        let selector = release.component("load");
        let cron_jobs = release.json(&["get", "cronjobs", "--selector", &selector, "--output=json"]).await?;
        let cron_job = cron_jobs["items"].get(0);
        let cron_job = cron_job
            .ok_or_else(|| Failure::new("the rounds need a release with load.enabled and a scenario"))?;
        let name = text(&cron_job["metadata"]["name"]);
        let given =
            release.json(&["get", "configmap", &name, r"--output=jsonpath={.data.scenario\.json}"]).await?;
        let mut pod = cron_job["spec"]["jobTemplate"]["spec"]["template"].clone();
        let container = &mut pod["spec"]["containers"][0];
        let setup = container["args"].as_array().is_some_and(|it| it.contains(&json!("--setup")));
        container["args"] = json!([]);
        container["command"] = json!(["sleep", "infinity"]);
        pod["spec"]["terminationGracePeriodSeconds"] = json!(1);
        // The name is fixed, so a second run against the same release is refused.
        let name = format!("{name}-rounds");
        pod["metadata"]["name"] = json!(name);
        let manifest =
            json!({"apiVersion": "v1", "kind": "Pod", "metadata": pod["metadata"], "spec": pod["spec"]});
        release.kubectl(&["create", "--filename=-"], &manifest.to_string()).await?;
        Ok(Self {
            last_pid: Mutex::default(),
            name,
            company: text(&given["company"]),
            scenario: scenario(&given).to_string(),
            setup,
        })
    }

    pub async fn call(&self, release: &Release) -> Result<Callers, Failure> {
        let timeout = format!("--timeout={}s", release.timeout().as_secs());
        release.kubectl(&["wait", "pod", &self.name, "--for=condition=Ready", &timeout], "").await?;
        let mut arguments = vec!["exec", "--stdin", self.name.as_str(), "--", "sh", "-c", SCRIPT, "sh"];
        arguments.extend(self.setup.then_some("--setup"));
        let mut child = release.spawn(&arguments, &self.scenario).await?;
        let stdout = child.stdout.take().ok_or_else(|| Failure::new("kubectl has no output"))?;
        let mut lines = BufReader::new(stdout).lines();
        let pid = lines.next_line().await?.unwrap_or_default();
        *self.last_pid.lock() = Some(pid.clone());
        let (sender, progress) = watch::channel(Progress::default());
        let report = tokio::spawn(async move {
            let mut report = None;
            while let Some(line) = lines.next_line().await? {
                let line: Value = serde_json::from_str(&line).unwrap_or_default();
                match serde_json::from_value::<Progress>(line["progress"].clone()) {
                    Ok(progress) => _ = sender.send_replace(progress),
                    Err(_) => report = serde_json::from_value::<Report>(line).ok(),
                }
            }
            let errors = child.wait_with_output().await?.stderr;
            report.ok_or_else(|| {
                Failure::new(format!("trunkline load: {}", String::from_utf8_lossy(&errors).trim()))
            })
        });
        Ok(Callers { pod: self.name.clone(), pid, progress, report })
    }

    /// Hangs up and signs the agents out, if calls are still being played, and deletes the pod.
    pub async fn delete(&self, release: &Release) -> Result<(), Failure> {
        let pid = self.last_pid.lock().take();
        if let Some(pid) = pid {
            let stop = format!("kill -TERM {pid}; while kill -0 {pid}; do sleep 0.2; done");
            release.output(&["exec", &self.name, "--", "sh", "-c", &stop], "").await?;
        }
        release.kubectl(&["delete", "pod", &self.name], "").await.map(drop)
    }
}

/// Steady calls with audio, for longer than any round.
fn scenario(given: &Value) -> Value {
    let agents = given["agents"].as_f64().unwrap_or(1.0).min(RATE_MAX * AGENTS_FOR_ONE_CALL_A_SECOND);
    json!({
        "company": given["company"], "number": given["number"], "cell": given["cell"].as_u64().unwrap_or(0), "agents": agents as u64,
        "answer_after": "500ms", "talk": "10s", "patience": "2m", "arrivals": "even",
        "stages": [{"duration": "12h", "rate": agents / AGENTS_FOR_ONE_CALL_A_SECOND}],
    })
}

pub struct Callers {
    pod: String,
    pid: String,
    progress: watch::Receiver<Progress>,
    report: JoinHandle<Result<Report, Failure>>,
}

impl Callers {
    pub fn progress(&self) -> Progress {
        *self.progress.borrow()
    }

    /// Whether the progress comes to meet a condition within the release's timeout, and before the calls end.
    pub async fn reach(&mut self, release: &Release, condition: impl Fn(&Progress) -> bool) -> bool {
        let reached = tokio::time::timeout(release.timeout(), self.progress.wait_for(condition)).await;
        matches!(reached, Ok(Ok(_)))
    }

    /// Places no more calls, and returns the report when the last has ended.
    pub async fn finish(self, release: &Release) -> Result<Report, Failure> {
        // This fails if the calls have ended already; the report then says why.
        release
            .output(&["exec", &self.pod, "--", "sh", "-c", &format!("kill -INT {}", self.pid)], "")
            .await?;
        let report = tokio::time::timeout(release.timeout(), self.report).await;
        report.map_err(|_| Failure::new("the calls did not end"))?.map_err(Failure::new)?
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_scenario_of_a_round_is_valid_for_any_number_of_agents() {
        for agents in [1, 20, 100_000] {
            let given = json!({"company": "cmp_load", "number": "+49 30 23125 999", "agents": agents, "capacity": {}});
            let parsed = trunkline_load::Scenario::parse(&scenario(&given).to_string());
            assert!(parsed.is_ok(), "{parsed:?}");
        }
    }
}
