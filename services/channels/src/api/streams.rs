//! The streams of desks and visitors. Each reads the durable state when it is woken, so it misses nothing and buffers nothing.

use std::time::Duration;

use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep_until};
use tokio_stream::wrappers::ReceiverStream;
use tonic::Status;
use trunkline_channels_api::v1 as api;
use trunkline_channels_rules::{LiveContact, Phase, ThreadRecord, names};
use trunkline_model::facts::Inbox;
use trunkline_model::vocabulary::{AgentId, CustomerId, Millis, Party, ThreadId};
use trunkline_proto::convert::{case_work_reason_number, message_kind_number};
use trunkline_runtime_host::owner_client::not_owned;

use super::identity::{self, VisitorIdentity};
use super::views::{self, Audience};
use crate::port::{Port, PortError};
use crate::watchers::Topic;

/// A stream sends at least this often, so that its client can tell it from a dead one.
const SEND_EVERY: Duration = Duration::from_secs(5);

type Sender<T> = mpsc::Sender<Result<T, Status>>;

/// Runs a stream until it fails, its client leaves or the tenure ends.
async fn run<T>(port: &Port, sender: &Sender<T>, stream: impl Future<Output = Result<(), Status>>) {
    let ended = tokio::select! {
        biased;
        () = sender.closed() => return,
        () = port.closed() => Err(not_owned()),
        ended = stream => ended,
    };
    if let Err(status) = ended {
        // A client that no longer reads learns of the end when the stream closes.
        sender.try_send(Err(status)).ok();
    }
}

/// Waits for a topic. Its sender lives as long as a receiver does.
async fn changed(topic: &mut watch::Receiver<()>) {
    if topic.changed().await.is_err() {
        std::future::pending::<()>().await;
    }
}

pub(super) fn public_name(port: &Port, agent_id: &AgentId) -> String {
    port.context().with_directory(|directory, now| {
        let agent = directory.last_agent(agent_id, now);
        agent.map_or("", |it| names::shown_to_customers(&it.public_name, &it.name)).to_owned()
    })
}

pub(super) fn work(port: Port, agent_id: AgentId) -> ReceiverStream<Result<api::WatchWorkResponse, Status>> {
    let (sender, responses) = mpsc::channel(2);
    tokio::spawn(async move { run(&port, &sender, Box::pin(send_work(&port, &agent_id, &sender))).await });
    ReceiverStream::new(responses)
}

async fn send_work(
    port: &Port,
    agent_id: &AgentId,
    sender: &Sender<api::WatchWorkResponse>,
) -> Result<(), Status> {
    let mut desk = port.watchers().subscribe(Topic::Desk(agent_id.clone()));
    loop {
        if port
            .context()
            .with_directory(|it, now| it.last_agent(agent_id, now).is_some_and(|it| it.cell != port.cell()))
        {
            return Err(not_owned());
        }
        let (mut items, mut wake_at) = (Vec::new(), Instant::now() + SEND_EVERY);
        let contacts = port.read(|index| index.desk(agent_id))?;
        for contact in &contacts {
            let typing_until =
                contact.thread_id().and_then(|it| port.watchers().typing_until(it, Party::Caller));
            wake_at = typing_until.map_or(wake_at, |until| until.min(wake_at));
            let item = Box::pin(work_item(port, contact)).await?;
            items.push(api::WorkItem { customer_typing: typing_until.is_some(), ..item });
        }
        if sender.send(Ok(api::WatchWorkResponse { items })).await.is_err() {
            return Ok(());
        }
        tokio::select! {
            () = changed(&mut desk) => {}
            () = sleep_until(wake_at) => {}
        }
    }
}

async fn work_item(port: &Port, contact: &LiveContact) -> Result<api::WorkItem, PortError> {
    let item = api::WorkItem {
        contact_id: contact.contact_id.to_string(),
        company_id: contact.company_id.to_string(),
        queue_id: contact.visit.as_ref().map(|visit| visit.queue_id.to_string()).unwrap_or_default(),
        offered: contact.agent_id().is_none(),
        case_work_reason: case_work_reason_number(contact.case_work),
        ..api::WorkItem::default()
    };
    let found = port.read(|index| {
        let thread = index.thread(contact.thread_id()?)?;
        // A filed thread has neither an incoming message nor a reply.
        let last_number = thread.last_incoming_number.max(thread.last_reply_number).max(1);
        let last = index.message(&thread.thread_id, last_number)?;
        Some((index.revision(&thread.thread_id), thread, last))
    })?;
    let Some((revision, thread, last)) = found else { return Ok(item) };
    let inbox = port.inbox(&thread.inbox_id)?;
    let (customer, _) = views::customer(port, &thread).await?;
    let content = port.content_of(&thread, last.number).await?.unwrap_or_default();
    let unanswered_since = contact.unanswered_since(&thread);
    let reply_due_at = match (&contact.phase, unanswered_since) {
        (Phase::Active { since, .. }, Some(unanswered)) if inbox.agent_idle_ms > Millis::ZERO => {
            Some(unanswered.max(*since) + inbox.agent_idle_ms)
        }
        _ => None,
    };
    Ok(api::WorkItem {
        thread_id: thread.thread_id.to_string(),
        inbox_kind: inbox.kind().as_str().to_owned(),
        customer_name: if customer.name.is_empty() { customer.address } else { customer.name },
        preview: views::preview(&content),
        last_kind: message_kind_number(last.kind),
        last_number: thread.last_number,
        last_incoming_number: thread.last_incoming_number,
        revision,
        unanswered_since_ms: unanswered_since.map_or(0, |at| at.0),
        reply_due_at_ms: reply_due_at.map_or(0, |at| at.0),
        customer_online: port.watchers().is_online(&thread.thread_id),
        ..item
    })
}

/// A visitor's subscription to a thread. While one exists, the visitor is online.
struct Presence {
    port: Port,
    thread_id: ThreadId,
    changes: Option<watch::Receiver<()>>,
}

impl Presence {
    fn new(port: &Port, thread_id: ThreadId) -> Self {
        let changes = Some(port.watchers().subscribe(Topic::Thread(thread_id.clone())));
        let presence = Self { port: port.clone(), thread_id, changes };
        presence.tell_owner();
        presence
    }

    /// The owner looks at the subscriptions itself, so the order of two streams' reports does not matter.
    fn tell_owner(&self) {
        let (port, watched, thread_id) = (self.port.clone(), self.port.clone(), self.thread_id.clone());
        tokio::spawn(async move {
            // After the tenure the visitor connects to the next owner.
            port.act(move |it| it.visitor_online(&thread_id, watched.watchers().is_online(&thread_id)))
                .await
                .ok();
        });
    }
}

impl Drop for Presence {
    fn drop(&mut self) {
        self.changes = None;
        self.tell_owner();
    }
}

/// What a visitor's stream has sent so far.
pub(super) struct VisitorStream {
    pub port: Port,
    pub inbox: Inbox,
    pub identity: VisitorIdentity,
    pub thread_id: Option<ThreadId>,
    pub after_number: u64,
}

impl VisitorStream {
    pub fn start(mut self) -> ReceiverStream<Result<api::WatchVisitorThreadResponse, Status>> {
        let (port, (sender, responses)) = (self.port.clone(), mpsc::channel(2));
        tokio::spawn(async move { run(&port, &sender, Box::pin(self.send(&sender))).await });
        ReceiverStream::new(responses)
    }

    async fn find_customer(&self) -> Result<Option<CustomerId>, Status> {
        Ok(self.port.content().find_customer(&self.inbox.company_id, &self.identity.address).await?)
    }

    async fn send(&mut self, sender: &Sender<api::WatchVisitorThreadResponse>) -> Result<(), Status> {
        let port = self.port.clone();
        let mut arrivals = port.watchers().subscribe(Topic::Visitor(self.identity.address.clone()));
        let mut customer_id = self.find_customer().await?;
        let mut presence: Option<Presence> = None;
        loop {
            port.check_served(&self.inbox.company_id)?;
            if self.identity.expires_at.is_some_and(|at| at <= port.platform().clock.now()) {
                return Err(identity::refused("the identity token has expired"));
            }
            let thread =
                port.read(|index| index.latest_thread(&self.inbox.inbox_id, customer_id.as_ref()?))?;
            let thread = thread.filter(|thread| thread.last_number > 0);
            let thread_id = thread.as_ref().map(|thread| thread.thread_id.clone());
            if thread_id.as_ref() != presence.as_ref().map(|it| &it.thread_id) {
                // The thread is read again once the subscription exists, so that no change falls in between.
                presence = thread_id.map(|thread_id| Presence::new(&port, thread_id));
                continue;
            }
            let mut wake_at = Instant::now() + SEND_EVERY;
            let response = match &thread {
                Some(thread) => Box::pin(self.response(thread, &mut wake_at)).await?,
                None => api::WatchVisitorThreadResponse::default(),
            };
            if sender.send(Ok(response)).await.is_err() {
                return Ok(());
            }
            let thread_changed = async {
                match presence.as_mut().and_then(|it| it.changes.as_mut()) {
                    Some(changes) => changed(changes).await,
                    None => std::future::pending::<()>().await,
                }
            };
            let arrived = tokio::select! {
                () = changed(&mut arrivals) => true,
                () = thread_changed => false,
                () = sleep_until(wake_at) => false,
            };
            if arrived {
                customer_id = self.find_customer().await?;
            }
        }
    }

    async fn response(
        &mut self,
        thread: &ThreadRecord,
        wake_at: &mut Instant,
    ) -> Result<api::WatchVisitorThreadResponse, PortError> {
        let (port, thread_id) = (&self.port, &thread.thread_id);
        if self.thread_id.as_ref() != Some(thread_id) {
            (self.thread_id, self.after_number) = (Some(thread_id.clone()), 0);
        }
        let page =
            views::page(port, thread, self.after_number.min(thread.last_number), Audience::Visitor).await?;
        self.after_number = page.last_number;
        let (place, live) = port.read(|index| {
            // The visitor is in no queue and has no agent until the work on a case reaches the chat.
            let live = index.live_of(thread_id).filter(|it| !it.is_unseen_by_customer());
            (live.as_ref().and_then(|contact| index.place(contact)), live)
        })?;
        let typing_until = port.watchers().typing_until(thread_id, Party::Agent);
        *wake_at = if page.truncated {
            Instant::now()
        } else {
            typing_until.map_or(*wake_at, |until| until.min(*wake_at))
        };
        let agent_name =
            live.as_ref().and_then(LiveContact::agent_id).map(|agent_id| public_name(port, agent_id));
        let survey = match port.read(|index| index.shown_survey(thread))? {
            Some(survey) => Box::pin(port.survey_view(thread, &survey)).await?,
            None => None,
        };
        Ok(api::WatchVisitorThreadResponse {
            answers_by_mail: thread.answering_inbox(&self.inbox).is_some(),
            survey,
            thread_id: thread_id.to_string(),
            state: views::state(thread, live.as_ref()).into(),
            messages: page.messages,
            agent_name: agent_name.unwrap_or_default(),
            agent_typing: typing_until.is_some(),
            place: place.unwrap_or_default(),
        })
    }
}
