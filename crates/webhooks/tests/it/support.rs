//! Logs that the tests write, a receiver, and a process that delivers to it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use axum::http::{HeaderMap, StatusCode, Uri};
use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::task::JoinHandle;
use tonic::Request;
use trunkline_channels_api::v1::webhook_service_server::WebhookService as _;
use trunkline_channels_api::v1::{self as api, MessageContent};
use trunkline_model::facts::{Company, ContactFact, DirectoryFact, Meta, Outcome, ThreadFact, Webhook};
use trunkline_model::samples::{self, FactRecorder, id};
use trunkline_model::vocabulary::{
    Cell, CompanyId, ContactId, Epoch, MessageId, Millis, ThreadId, Timestamp,
};
use trunkline_proto::convert::WireFact;
use trunkline_reporting_api::v1::ContactRecord;
use trunkline_runtime::clock::{Clock, ManualClock};
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::network::Network;
use trunkline_runtime_host::lease::{ExpiryPolicy, Tenure};
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::facts::FactWriter;
use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions, SharedLog};
use trunkline_runtime_places::Folder;
use trunkline_schemas::DESCRIPTOR;
use trunkline_webhooks::{Context, PersonalData, Sender, ThreadLookup, Webhooks};

pub const START: Timestamp = Timestamp(1_798_221_600_000);
pub const COMPANY: &str = "cmp_aurora";
pub const SECRET: &str = "whsec_Zmlyc3Qgc2VjcmV0IG9mIHRoZSB3ZWJob29rIHRlc3Rz";
pub const NEXT_SECRET: &str = "whsec_c2Vjb25kIHNlY3JldCBvZiB0aGUgd2ViaG9vayB0ZXN0cw==";

/// Looks until there is a result.
pub async fn until<T>(mut look: impl AsyncFnMut() -> Option<T>) -> T {
    let looking = async {
        loop {
            if let Some(found) = look().await {
                return found;
            }
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(120), looking).await.expect("the condition comes true")
}

#[derive(Debug, Clone)]
pub struct Received {
    pub path: String,
    pub headers: HeaderMap,
    pub body: String,
}

impl Received {
    pub fn header(&self, name: &str) -> &str {
        self.headers[name].to_str().unwrap()
    }

    pub fn json(&self) -> Value {
        serde_json::from_str(&self.body).unwrap()
    }
}

/// A company's server. It answers 200 unless a path has another status.
#[derive(Clone, Default)]
pub struct Receiver {
    pub url: String,
    pub statuses: Arc<Mutex<BTreeMap<&'static str, u16>>>,
    pub received: Arc<Mutex<Vec<Received>>>,
}

impl Receiver {
    pub async fn start() -> Self {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let receiver = Self { url: format!("http://{}", listener.local_addr().unwrap()), ..Self::default() };
        let shared = receiver.clone();
        let answer = move |uri: Uri, headers: HeaderMap, body: String| {
            let status = shared.statuses.lock().get(uri.path()).copied().unwrap_or(200);
            shared.received.lock().push(Received { path: uri.path().to_owned(), headers, body });
            let result = json!({ "result": { "CALL_ID": "externalCall.1" } }).to_string();
            let header = if status == 429 { ("retry-after", "600") } else { ("location", "/moved") };
            std::future::ready((StatusCode::from_u16(status).unwrap(), [header], result))
        };
        let app: axum::Router = axum::Router::new().fallback(answer);
        tokio::spawn(async move { axum::serve(listener, app).await });
        receiver
    }

    /// The requests below a path, once there are at least `count`.
    pub async fn got(&self, path: &str, count: usize) -> Vec<Received> {
        until(async || {
            let found: Vec<_> =
                self.received.lock().iter().filter(|it| it.path.starts_with(path)).cloned().collect();
            (found.len() >= count).then_some(found)
        })
        .await
    }
}

/// What reporting and the message store know.
#[derive(Default)]
pub struct FakePersonalData {
    pub contacts: Mutex<BTreeMap<String, ContactRecord>>,
    pub text: Mutex<Option<String>>,
}

#[async_trait::async_trait]
impl PersonalData for FakePersonalData {
    async fn contact(&self, _: &CompanyId, contact_id: &ContactId) -> Result<Option<ContactRecord>, String> {
        Ok(self.contacts.lock().get(contact_id.as_str()).cloned())
    }

    async fn message(
        &self,
        _: &CompanyId,
        _: &ThreadId,
        _: &MessageId,
    ) -> Result<Option<MessageContent>, String> {
        Ok(self.text.lock().clone().map(|text| MessageContent { text, ..MessageContent::default() }))
    }
}

/// A contact whose name is a number works on `thr_1`.
#[async_trait::async_trait]
impl ThreadLookup for FakePersonalData {
    async fn thread_of(&self, contact_id: &ContactId) -> Result<Option<ThreadId>, String> {
        Ok(contact_id.as_str()[4..].parse::<u64>().is_ok().then(|| id("thr_1")))
    }
}

pub struct LogWriter<F>(FactWriter<F>, FactRecorder, Clock);

impl<F: WireFact> LogWriter<F> {
    async fn open(log: &SharedLog, clock: &Clock) -> Self {
        let (writer, _) = FactWriter::open(log, Cell(0), "test/0", Epoch(1)).await.unwrap();
        Self(writer, FactRecorder::default(), clock.clone())
    }

    pub async fn write(&mut self, facts: impl IntoIterator<Item = F>) {
        self.write_with(facts, |_| {}).await;
    }

    pub async fn write_with(&mut self, facts: impl IntoIterator<Item = F>, change: impl Fn(&mut Meta)) {
        let mut outcome: Outcome<F> = self.1.outcome(self.2.now().0, facts);
        outcome.facts.iter_mut().for_each(|it| change(&mut it.meta));
        self.0.append(&outcome).unwrap().await.unwrap();
    }
}

/// A cluster without a process yet.
pub struct World {
    pub dir: tempfile::TempDir,
    pub receiver: Receiver,
    pub known: Arc<FakePersonalData>,
    pub contacts: LogWriter<ContactFact>,
    pub threads: LogWriter<ThreadFact>,
    pub agents: LogWriter<trunkline_model::facts::AgentFact>,
    directory: LogWriter<DirectoryFact>,
    revision: u64,
    pub log: SharedLog,
    clock: Clock,
    time: ManualClock,
}

pub struct Process {
    pub api: Webhooks,
    task: JoinHandle<()>,
}

impl World {
    pub async fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let (log, _) = EmbeddedLog::open(EmbeddedOptions::new(dir.path().join("log"), "test", 1)).unwrap();
        let log: SharedLog = Arc::new(log);
        let (clock, time) = Clock::manual(START);
        Self {
            dir,
            receiver: Receiver::start().await,
            known: Arc::default(),
            contacts: LogWriter::open(&log, &clock).await,
            threads: LogWriter::open(&log, &clock).await,
            agents: LogWriter::open(&log, &clock).await,
            directory: LogWriter::open(&log, &clock).await,
            revision: 0,
            log,
            clock,
            time,
        }
    }

    pub fn advance(&self, seconds: i64) {
        self.time.set(self.clock.now() + Millis::from_secs(seconds));
    }

    /// The webhook `whk_NAME` at the receiver's path `/NAME`, with its secret file.
    pub fn webhook(&self, name: &str) -> Webhook {
        self.set_secret(name, SECRET);
        Webhook::new(id(&format!("whk_{name}")), &format!("{}/{name}", self.receiver.url))
    }

    pub fn set_secret(&self, name: &str, text: &str) {
        trunkline_runtime::files::write_atomically(&self.dir.path().join(format!("whk_{name}.secret")), text)
            .unwrap();
    }

    pub async fn define(&mut self, webhooks: Vec<Webhook>) {
        self.revision += 1;
        let company = DirectoryFact::CompanyDefined(Company { webhooks, ..samples::company("aurora") });
        self.directory.write([samples::revision(self.revision, self.clock.now().0), company]).await;
    }

    pub fn start(&self) -> Process {
        let mint = IdGenerator::system(self.clock.clone());
        let platform = Platform::new(self.log.clone(), self.clock.clone(), mint, self.dir.path(), DESCRIPTOR);
        let api = Webhooks::new(Context {
            platform,
            sender: Sender::new(vec![Network::parse("127.0.0.1").unwrap()]).unwrap(),
            store: Arc::new(Folder::new(self.dir.path())),
            secrets: Arc::new(SecretFiles(self.dir.path().to_owned())),
            personal_data: self.known.clone(),
        });
        let until = START + Millis::from_secs(365 * 86_400);
        let tenure = Tenure::new("channels/0", Epoch(1), &self.clock, until, ExpiryPolicy::Ends);
        let (running, known) = (api.clone(), self.known.clone());
        Process { api, task: tokio::spawn(async move { _ = running.run(Cell(0), tenure, known).await }) }
    }

    /// Waits until the stored state of a webhook contains a text, and returns it.
    pub async fn stored_with(&self, name: &str, text: &str) -> String {
        until(async || {
            let bytes = std::fs::read(self.dir.path().join(format!("webhooks/whk_{name}"))).ok()?;
            Some(String::from_utf8_lossy(&bytes).into_owned()).filter(|it| it.contains(text))
        })
        .await
    }
}

impl Process {
    pub async fn kill(self) {
        self.task.abort();
        assert!(self.task.await.unwrap_err().is_cancelled());
    }

    /// The deliveries of a webhook, once `wanted` holds.
    pub async fn deliveries(
        &self,
        name: &str,
        wanted: impl Fn(&[api::WebhookDelivery]) -> bool,
    ) -> Vec<api::WebhookDelivery> {
        until(async || {
            let request = api::ListWebhookDeliveriesRequest {
                company_id: COMPANY.to_owned(),
                webhook_id: format!("whk_{name}"),
                ..Default::default()
            };
            let found = self.api.list_webhook_deliveries(Request::new(request)).await.ok()?;
            Some(found.into_inner().deliveries).filter(|it| wanted(it))
        })
        .await
    }

    /// The status of the first webhook, once it is in a state.
    pub async fn in_state(&self, state: &str) -> api::WebhookStatus {
        until(async || {
            let request = Request::new(api::ListWebhooksRequest { company_id: COMPANY.to_owned() });
            let found = self.api.list_webhooks(request).await.ok()?;
            found.into_inner().webhooks.into_iter().next().filter(|it| it.state == state)
        })
        .await
    }
}

struct SecretFiles(std::path::PathBuf);

#[async_trait::async_trait]
impl trunkline_webhooks::SecretSource for SecretFiles {
    async fn read(&self, name: &str) -> std::io::Result<String> {
        std::fs::read_to_string(self.0.join(name))
            .map_err(|_| std::io::Error::other(format!("could not read {name}")))
    }
}
