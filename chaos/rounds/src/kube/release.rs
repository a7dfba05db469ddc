//! An installed release, as `kubectl` shows it.

use std::process::{Output, Stdio};
use std::time::{Duration, Instant};

use serde_json::Value;
use tokio::io::AsyncWriteExt as _;
use tokio::process::{Child, Command};
use trunkline_rig::Failure;

/// The pause between two looks at the cluster.
const POLL_EVERY: Duration = Duration::from_secs(1);

/// Which release the rounds are aimed at.
#[derive(Debug, clap::Args)]
pub struct Release {
    /// The release's namespace.
    #[arg(long, short)]
    namespace: String,
    /// The name of the Helm release.
    #[arg(long, default_value = "trunkline")]
    release: String,
    /// The context of kubectl. Default: the current one.
    #[arg(long)]
    context: Option<String>,
    /// How long one step may take, such as the recovery from a fault, in seconds.
    #[arg(long, default_value_t = 600, value_parser = clap::value_parser!(u64).range(10..=86_400))]
    timeout: u64,
}

/// A pod of one of the release's services.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Pod {
    pub name: String,
    pub service: String,
    pub node: String,
    /// Ready, and not being deleted.
    pub ready: bool,
    pub restart_count: u64,
    /// Whether signals reach its program, which they do not while that is process 1.
    pub takes_signals: bool,
}

impl Pod {
    fn of(pod: &Value) -> Self {
        let (metadata, container) = (&pod["metadata"], &pod["status"]["containerStatuses"][0]);
        Self {
            name: text(&metadata["name"]),
            service: text(&metadata["labels"]["app.kubernetes.io/component"]),
            node: text(&pod["spec"]["nodeName"]),
            ready: container["ready"] == true && metadata["deletionTimestamp"].is_null(),
            restart_count: container["restartCount"].as_u64().unwrap_or(0),
            takes_signals: pod["spec"]["shareProcessNamespace"] == true,
        }
    }
}

pub fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}

pub fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

impl Release {
    pub const fn timeout(&self) -> Duration {
        Duration::from_secs(self.timeout)
    }

    pub fn component(&self, name: &str) -> String {
        format!("app.kubernetes.io/instance={},app.kubernetes.io/component={name}", self.release)
    }

    /// The label selector of the services, without Jobs and tests.
    pub fn services(&self) -> String {
        let (chart, others) =
            ("app.kubernetes.io/name=trunkline", "app.kubernetes.io/component notin (load,test,topics)");
        format!("{chart},app.kubernetes.io/instance={},{others}", self.release)
    }

    /// Starts kubectl with `input` on its standard input. It is killed when dropped.
    pub async fn spawn(&self, arguments: &[&str], input: &str) -> Result<Child, Failure> {
        let mut command = Command::new("kubectl");
        command.args(["--namespace", &self.namespace]);
        command.args(self.context.iter().map(|it| format!("--context={it}")));
        command.args(arguments).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        // In a group of its own, Ctrl-C does not end it before the round has cleaned up.
        command.kill_on_drop(true).process_group(0);
        let mut child =
            command.spawn().map_err(|error| Failure::new(format!("could not run kubectl: {error}")))?;
        if let Some(mut stdin) = child.stdin.take() {
            stdin.write_all(input.as_bytes()).await?;
        }
        Ok(child)
    }

    /// Runs kubectl, whatever its exit code.
    pub async fn output(&self, arguments: &[&str], input: &str) -> Result<Output, Failure> {
        let output =
            tokio::time::timeout(self.timeout(), self.spawn(arguments, input).await?.wait_with_output())
                .await;
        Ok(output
            .map_err(|_| Failure::new(format!("kubectl {} did not end in time", arguments.join(" "))))??)
    }

    /// Runs kubectl, which must succeed, and returns what it printed.
    pub async fn kubectl(&self, arguments: &[&str], input: &str) -> Result<String, Failure> {
        let output = self.output(arguments, input).await?;
        if !output.status.success() {
            return Err(failed(arguments, &output));
        }
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    }

    /// The JSON that kubectl prints. The exit code does not count: `trunkline verify` prints its violations and fails.
    pub async fn json(&self, arguments: &[&str]) -> Result<Value, Failure> {
        let output = self.output(arguments, "").await?;
        serde_json::from_slice(&output.stdout).map_err(|_| failed(arguments, &output))
    }

    pub async fn pods(&self) -> Result<Vec<Pod>, Failure> {
        let listed = self.json(&["get", "pods", "--selector", &self.services(), "--output=json"]).await?;
        Ok(items(&listed["items"]).map(Pod::of).collect())
    }

    /// Runs a command of `trunkline` with `--json` in a gateway's pod, whose certificate and network policy reach every service.
    pub async fn trunkline(&self, arguments: &[&str]) -> Result<Value, Failure> {
        let pods = self.pods().await?;
        let gateway = pods.iter().find(|it| it.service == "gateway" && it.ready);
        let gateway =
            gateway.ok_or_else(|| Failure::new(format!("release {} has no ready gateway", self.release)))?;
        self.json(
            &[&["exec", gateway.name.as_str(), "--", "trunkline"][..], arguments, &["--json"][..]].concat(),
        )
        .await
    }

    /// Asks until the answer is `Ok`. At the timeout it returns the last error.
    pub async fn until<T>(&self, mut ask: impl AsyncFnMut() -> Result<T, Failure>) -> Result<T, Failure> {
        let began = Instant::now();
        loop {
            match ask().await {
                Err(_) if began.elapsed() < self.timeout() => tokio::time::sleep(POLL_EVERY).await,
                answer => return answer,
            }
        }
    }

    /// The pods, if every workload has all of its replicas and they are ready and current.
    pub async fn settled(&self) -> Result<Vec<Pod>, Failure> {
        let listed = self
            .json(&["get", "deployments,statefulsets", "--selector", &self.services(), "--output=json"])
            .await?;
        let current = |it: &&Value| {
            let (status, wanted) = (&it["status"], it["spec"]["replicas"].as_u64().unwrap_or(0));
            let counts = ["readyReplicas", "updatedReplicas"].map(|key| status[key].as_u64().unwrap_or(0));
            counts == [wanted; 2] && status["observedGeneration"] == it["metadata"]["generation"]
        };
        let pods = self.pods().await?;
        let behind =
            items(&listed["items"]).filter(|it| !current(it)).map(|it| text(&it["metadata"]["name"]));
        let unready: Vec<String> =
            behind.chain(pods.iter().filter(|it| !it.ready).map(|it| it.name.clone())).collect();
        match (pods.is_empty(), unready.is_empty()) {
            (true, _) => Err(Failure::new(format!(
                "namespace {} has no pods of release {}",
                self.namespace, self.release
            ))),
            (false, false) => Err(Failure::new(format!("not ready: {}", unready.join(", ")))),
            (false, true) => Ok(pods),
        }
    }
}

fn failed(arguments: &[&str], output: &Output) -> Failure {
    Failure::new(format!(
        "kubectl {}: {}",
        arguments.join(" "),
        String::from_utf8_lossy(&output.stderr).trim()
    ))
}
