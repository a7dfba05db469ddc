//! Which inboxes cannot receive or send. A dead mailbox looks like a quiet one, so `/readyz`, a metric and the floor all say so.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use tracing::{info, warn};
use trunkline_channels_api::v1::FailingInbox;
use trunkline_connectors::{FailureKind, ProviderError};
use trunkline_model::vocabulary::{InboxId, Millis, Timestamp};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::health::Component;
use trunkline_runtime::telemetry::{Telemetry, names};
use trunkline_runtime_host::platform::Platform;

/// Servers drop connections as a matter of course. An outage counts once it has lasted this long; a fault of the account counts at once.
pub(super) const OUTAGE_MIN: Millis = Millis::from_secs(60);
const REMARK_COUNT_MAX: usize = 10;

/// A job of an inbox that fails and recovers by itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Job {
    Receive,
    Send,
    /// The provider accepts messages, and then drops them for a fault of the account.
    Deliver,
    Bot,
    /// Messages are parked.
    Intake,
}

struct Outage {
    since: Timestamp,
    last_at: Timestamp,
    error: ProviderError,
}

/// The outages of the inboxes that this process runs. Cheap to clone.
#[derive(Clone)]
pub(super) struct InboxHealth {
    outages: Arc<Mutex<BTreeMap<InboxId, BTreeMap<Job, Outage>>>>,
    component: Component,
    clock: Clock,
    telemetry: Telemetry,
}

/// An inbox is reported while this lives.
pub(super) struct WatchedInbox(InboxHealth, InboxId);

impl InboxHealth {
    pub(super) fn new(platform: &Platform) -> Self {
        // One client's mailbox must not take the process out of service, so the component is always ready.
        let component = platform.health.component("channels/inboxes");
        component.ready();
        Self {
            outages: Arc::default(),
            component,
            clock: platform.clock.clone(),
            telemetry: platform.telemetry.clone(),
        }
    }

    pub(super) fn watch(&self, inbox_id: &InboxId) -> WatchedInbox {
        self.outages.lock().insert(inbox_id.clone(), BTreeMap::new());
        WatchedInbox(self.clone(), inbox_id.clone())
    }

    pub(super) fn failed(&self, inbox_id: &InboxId, job: Job, error: &ProviderError) {
        let mut outages = self.outages.lock();
        let Some(jobs) = outages.get_mut(inbox_id) else { return };
        let since = jobs.get(&job).map_or_else(|| self.clock.now(), |it| it.since);
        let before = jobs.insert(job, Outage { since, last_at: self.clock.now(), error: error.clone() });
        match before.map(|it| it.error.kind) {
            Some(kind) if kind == error.kind => {}
            _ if error.kind == FailureKind::Misconfigured => warn!(%inbox_id, ?job, %error, "an inbox fails"),
            _ => info!(%inbox_id, ?job, %error, "an inbox is interrupted"),
        }
    }

    /// One success ends an outage, so passing failures never add up.
    pub(super) fn worked(&self, inbox_id: &InboxId, job: Job) {
        if self.outages.lock().get_mut(inbox_id).and_then(|jobs| jobs.remove(&job)).is_some() {
            info!(%inbox_id, ?job, "an inbox works again");
        }
    }

    pub(super) fn is_interrupted(&self, inbox_id: &InboxId, job: Job) -> bool {
        self.outages.lock().get(inbox_id).is_some_and(|jobs| jobs.contains_key(&job))
    }

    /// When a job last met a fault of the account; `None` unless that lasts.
    pub(super) fn account_fault_at(&self, inbox_id: &InboxId, job: Job) -> Option<Timestamp> {
        let outages = self.outages.lock();
        let outage = outages.get(inbox_id)?.get(&job)?;
        (outage.error.kind == FailureKind::Misconfigured).then_some(outage.last_at)
    }

    pub(super) fn failing(&self) -> Vec<FailingInbox> {
        let (outages, now) = (self.outages.lock(), self.clock.now());
        let failing = outages.iter().filter_map(|(inbox_id, jobs)| {
            let counts = |it: &Outage| {
                it.error.kind == FailureKind::Misconfigured || now.since(it.since) >= OUTAGE_MIN
            };
            let (job, outage) = jobs.iter().find(|(_, outage)| counts(outage))?;
            let action = match job {
                Job::Receive => "receive",
                Job::Send => "send",
                Job::Deliver => "deliver",
                Job::Bot => "reach its bot",
                Job::Intake => "take in every message",
            };
            let reason = format!("cannot {action}: {}", outage.error);
            Some(FailingInbox { inbox_id: inbox_id.to_string(), since_ms: outage.since.0, reason })
        });
        failing.collect()
    }

    /// Updates the readiness remark and the metric.
    pub(super) fn publish(&self) {
        let failing = self.failing();
        for inbox_id in self.outages.lock().keys() {
            self.set_gauge(inbox_id, failing.iter().any(|it| it.inbox_id == inbox_id.as_str()));
        }
        let mut remarks: Vec<String> = failing
            .iter()
            .take(REMARK_COUNT_MAX)
            .map(|it| format!("{} {}", it.inbox_id, it.reason))
            .collect();
        if failing.len() > REMARK_COUNT_MAX {
            remarks.push(format!("and {} more", failing.len() - REMARK_COUNT_MAX));
        }
        if remarks.is_empty() {
            self.component.ready();
        } else {
            self.component.ready_with(remarks.join("; "));
        }
    }

    fn set_gauge(&self, inbox_id: &InboxId, failing: bool) {
        self.telemetry.gauge(names::INBOX_FAILING, &[("inbox", inbox_id.as_str())]).set(failing.into());
    }
}

impl Drop for WatchedInbox {
    fn drop(&mut self) {
        let Self(health, inbox_id) = self;
        health.outages.lock().remove(inbox_id);
        health.set_gauge(inbox_id, false);
        health.publish();
    }
}
