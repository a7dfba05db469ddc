//! Wakes the streams of desks and visitors, and knows which side is typing. None of this is stored.

use std::collections::HashMap;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::Instant;
use trunkline_model::vocabulary::{AgentId, Party, ThreadId};

const TYPING_LASTS: Duration = Duration::from_secs(6);

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(crate) enum Topic {
    /// A change of a thread or its contact. Only visitors' streams wait for it.
    Thread(ThreadId),
    Desk(AgentId),
    /// A message from a visitor's address, which may have opened a thread.
    Visitor(String),
}

#[derive(Default)]
pub(crate) struct Watchers {
    topics: Mutex<HashMap<Topic, watch::Sender<()>>>,
    typing_until: Mutex<HashMap<(ThreadId, Party), Instant>>,
}

impl Watchers {
    pub fn subscribe(&self, topic: Topic) -> watch::Receiver<()> {
        self.topics.lock().entry(topic).or_insert_with(|| watch::Sender::new(())).subscribe()
    }

    pub fn notify(&self, topic: &Topic) {
        if let Some(sender) = self.topics.lock().get(topic) {
            sender.send_replace(());
        }
    }

    /// Whether a thread's visitor has a stream open.
    pub fn is_online(&self, thread_id: &ThreadId) -> bool {
        self.topics
            .lock()
            .get(&Topic::Thread(thread_id.clone()))
            .is_some_and(|sender| sender.receiver_count() > 0)
    }

    pub fn set_typing(&self, thread_id: &ThreadId, party: Party, typing: bool) {
        let (mut all, key) = (self.typing_until.lock(), (thread_id.clone(), party));
        if typing {
            all.insert(key, Instant::now() + TYPING_LASTS);
        } else {
            all.remove(&key);
        }
    }

    /// When a side's typing signal ends; `None` unless it is typing.
    pub fn typing_until(&self, thread_id: &ThreadId, party: Party) -> Option<Instant> {
        self.typing_until
            .lock()
            .get(&(thread_id.clone(), party))
            .copied()
            .filter(|until| *until > Instant::now())
    }

    /// Forgets the topics without streams, and the signals that have ended.
    pub fn sweep(&self) {
        self.topics.lock().retain(|_, sender| sender.receiver_count() > 0);
        let now = Instant::now();
        self.typing_until.lock().retain(|_, until| *until > now);
    }
}
