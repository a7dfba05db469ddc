//! Simulated web chats. One task plays both sides of a chat, over the routes of the widget and of the desk.

mod desk;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout, timeout_at};

use self::desk::WorkItem;
use crate::caller::{CallRecord, Failure, Outcome};
use crate::gateway::{Gateway, Problem, RETRY_AFTER, count, list};
use crate::generator::{Generator, Stop};
use crate::plan::PlannedCall;
use crate::scenario::Scenario;
use crate::workload::Workload;

/// How long a message may take to be shown to the other side.
const DELIVERY_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a chat that broke off may take to be ended. Otherwise a desk completes it, in this run or the next.
const CLEANUP_TIMEOUT: Duration = Duration::from_secs(5);

pub(crate) struct Chats {
    generator: Arc<Generator>,
    gateway: Gateway,
    company_id: String,
    /// The widget's routes begin with it.
    inbox_path: String,
    /// Of each side.
    message_count: u32,
    /// What a desk shows of each chat in progress, by the visitor's name.
    live: Mutex<HashMap<String, watch::Sender<Option<WorkItem>>>>,
}

/// Why a chat was not completed.
enum ChatError {
    Abandoned,
    Failed(Failure),
    Request(Problem),
}

impl From<Problem> for ChatError {
    fn from(problem: Problem) -> Self {
        Self::Request(problem)
    }
}

impl Chats {
    pub(crate) fn new(
        scenario: &Scenario,
        generator: &Arc<Generator>,
        gateway: &Gateway,
    ) -> Option<Arc<Self>> {
        Some(Arc::new(Self {
            generator: Arc::clone(generator),
            gateway: gateway.clone(),
            company_id: scenario.company.clone(),
            inbox_path: format!("/chat/{}", scenario.id("inb")),
            message_count: scenario.chats.as_ref()?.messages,
            live: Mutex::default(),
        }))
    }

    /// Waits until the gateway and channels know the inbox.
    pub(crate) async fn prepare(&self) -> Result<(), Problem> {
        self.gateway
            .as_visitor("probe")
            .settled(&format!("{}/availability", self.inbox_path), None)
            .await
            .map(drop)
    }

    pub(crate) async fn play(&self, planned: PlannedCall, record: &mut CallRecord) -> Outcome {
        let name = format!("Visitor {}", self.generator.next_serial());
        let (shown, item) = watch::channel(None);
        self.live.lock().insert(name.clone(), shown);
        let (received, reply_number) = watch::channel(0);
        let (visitor, began) = (self.gateway.as_visitor(&name), Instant::now());
        let mut chat =
            Chat { chats: self, visitor: &visitor, name: &name, planned, began, item, reply_number };
        let on_event = |event: &Value| {
            for reply in list(&event["messages"]).filter(|it| it["from"] == "agent") {
                received.send_modify(|last| *last = count(&reply["number"]).max(*last));
            }
        };
        let events_path = format!("{}/events", self.inbox_path);
        let outcome = tokio::select! {
            biased;
            () = self.generator.stopped(Stop::Now) => Outcome::Interrupted,
            refusal = visitor.watch(&events_path, Problem::transient, on_event) => self.failure(&refusal),
            ended = chat.converse(record) => match ended {
                Ok(()) => Outcome::Completed,
                Err(ChatError::Abandoned) => Outcome::Abandoned,
                Err(ChatError::Failed(failure)) => Outcome::Failed(failure),
                Err(ChatError::Request(problem)) => self.failure(&problem),
            },
        };
        record.length = began.elapsed();
        self.live.lock().remove(&name);
        if outcome != Outcome::Completed {
            let _ = timeout(CLEANUP_TIMEOUT, chat.leave()).await;
        }
        outcome
    }

    /// The report quotes the first problem of each kind.
    fn failure(&self, problem: &Problem) -> Outcome {
        let failure = problem.status.map_or(Failure::Timeout, |it| Failure::Http(it.as_u16()));
        let (heading, mut warnings) =
            (format!("The first chat with {failure}: "), self.generator.warnings.lock());
        if !warnings.iter().any(|it| it.starts_with(&heading)) {
            warnings.push(heading + &problem.text);
        }
        Outcome::Failed(failure)
    }
}

struct Chat<'a> {
    chats: &'a Chats,
    visitor: &'a Gateway,
    name: &'a str,
    planned: PlannedCall,
    began: Instant,
    item: watch::Receiver<Option<WorkItem>>,
    /// The number of the last reply that the visitor was shown.
    reply_number: watch::Receiver<u64>,
}

impl Chat<'_> {
    async fn converse(&mut self, record: &mut CallRecord) -> Result<(), ChatError> {
        let mut number = self.write(0).await?;
        record.setup = Some(self.began.elapsed());
        let accepted = timeout_at(self.began + self.planned.patience, self.accept(record)).await;
        accepted.map_err(|_| ChatError::Abandoned)??;
        record.wait = Some(self.began.elapsed());
        self.chats.generator.connect(Workload::Chats);
        let pause = self.planned.talk / (2 * self.chats.message_count - 1);
        for nth in 0..self.chats.message_count {
            if nth > 0 {
                sleep(pause).await;
                let delivery = async {
                    number = self.write(nth).await?;
                    self.shown(|it| it.last_number >= number).await;
                    Ok(())
                };
                timed(delivery, record).await?;
            }
            sleep(pause).await;
            timed(self.reply(number), record).await?;
        }
        let complete = self.as_agent(|it| it.request("complete"));
        match timeout(DELIVERY_TIMEOUT, complete).await.map_err(|_| ChatError::Failed(Failure::Timeout))? {
            // A repeated request finds that the first one has ended the contact.
            Err(problem) if problem.reason != "CONTACT_GONE" => Err(problem.into()),
            _ => Ok(()),
        }
    }

    /// Sends a message of the visitor, and returns its number in the thread.
    async fn write(&self, nth: u32) -> Result<u64, Problem> {
        let message =
            json!({"id": format!("{} {nth}", self.name), "name": self.name, "text": "Where is my order?"});
        let answer = self.visitor.post(&format!("{}/messages", self.chats.inbox_path), &message).await?;
        Ok(count(&answer["number"]))
    }

    /// Answers the message with this number, and waits until the visitor sees the reply.
    async fn reply(&mut self, number: u64) -> Result<(), ChatError> {
        let reply = |WorkItem { agent_id, contact_id, last_number, .. }: &WorkItem| {
            let (command_id, seen) = (format!("reply-{number}"), number.max(*last_number).to_string());
            let body = json!({"commandId": command_id, "lastSeenNumber": seen, "text": "It is on its way."});
            (format!("/v1/agents/{agent_id}/contacts/{contact_id}:reply"), body)
        };
        self.as_agent(reply).await?;
        self.reply_number
            .wait_for(|it| *it > number)
            .await
            .map(drop)
            .map_err(|_| ChatError::Failed(Failure::Undelivered))
    }

    /// Sends a request of the chat's agent. After a long failover the chat is offered again, and is taken first.
    async fn as_agent(&mut self, request: impl Fn(&WorkItem) -> (String, Value)) -> Result<(), Problem> {
        loop {
            let (path, body) = request(&self.shown(|_| true).await);
            match self.chats.gateway.post(&path, &body).await {
                Err(problem) if has_moved(&problem) => sleep(RETRY_AFTER).await,
                result => return result.map(drop),
            }
            self.take().await?;
        }
    }

    /// Waits until a desk shows the chat in this state.
    async fn shown(&mut self, wanted: impl Fn(&WorkItem) -> bool) -> WorkItem {
        let item = self.item.wait_for(|it| it.as_ref().is_some_and(&wanted)).await;
        item.ok().and_then(|it| it.clone()).expect("`Chats::live` keeps the sender until the chat has ended")
    }

    async fn accept(&mut self, record: &mut CallRecord) -> Result<(), Problem> {
        let queued_at = Instant::now();
        self.shown(|_| true).await;
        record.ring = Some(queued_at.elapsed());
        sleep(self.planned.answer_after).await;
        self.take().await
    }

    /// Takes the chat if it is offered. An offer that has lapsed is followed by another.
    async fn take(&mut self) -> Result<(), Problem> {
        while let item @ WorkItem { offered: true, .. } = self.shown(|_| true).await {
            match item.command(&self.chats.gateway, "take").await {
                Err(problem) if has_moved(&problem) => sleep(RETRY_AFTER).await,
                result => return result,
            }
        }
        Ok(())
    }

    /// Ends a chat that broke off. Either request is refused when the other side has ended it already.
    async fn leave(&self) {
        let _ =
            self.visitor.post(&format!("{}/signals", self.chats.inbox_path), &json!({"ended": true})).await;
        let item = self.item.borrow().clone();
        if let Some(item) = item {
            item.dismiss(&self.chats.gateway).await;
        }
    }
}

/// Whether the agent no longer has the chat or its offer.
fn has_moved(problem: &Problem) -> bool {
    matches!(problem.reason.as_str(), "NOT_THEIRS" | "TOO_LATE")
}

/// Measures the delivery of one message.
async fn timed<T>(
    delivery: impl Future<Output = Result<T, ChatError>>,
    record: &mut CallRecord,
) -> Result<T, ChatError> {
    let sent_at = Instant::now();
    let delivered =
        timeout(DELIVERY_TIMEOUT, delivery).await.map_err(|_| ChatError::Failed(Failure::Undelivered))??;
    record.delivery = record.delivery.max(Some(sent_at.elapsed()));
    Ok(delivered)
}
