//! An account at an SMS centre, which several inboxes may share. The task of one holds the bind, and stores the SMS of all.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use trunkline_channels_rules::{SendPermit, sms_routing};
use trunkline_connectors::sms::{
    DefaultAlphabet, SmppAccount, SmppDelivery, SmppEvent, SmppLink, SmppReceipt, SmppSender, SmsAssembly,
    SmsPart, SmsSegment, segments,
};
use trunkline_connectors::{ProviderError, ProviderStatus};
use trunkline_model::facts::{Inbox, SmppAccountKey, SmsAlphabet, SmsInbox};
use trunkline_model::vocabulary::InboxId;

use super::health::Job;
use super::messenger;
use super::outbox::{self, Accepted, Transport};
use super::parked::{self, Parked, ParkedEntry};
use super::task::{InboxTask, not_stored};
use crate::outbox::OutgoingMessage;

/// The name of the sealed state with the parts that have been acknowledged and are no message yet.
const PARTS_STATE: &str = "sms-parts";
const DELIVERY_COUNT_MAX: usize = 256;
/// How often incomplete texts are looked at.
const TICK: Duration = Duration::from_secs(1);
/// A receipt can overtake the fact that names its id. It is tried this often, every [`RECEIPT_INTERVAL`].
const RECEIPT_ATTEMPTS_MAX: usize = 40;
const RECEIPT_INTERVAL: Duration = Duration::from_millis(250);

/// The accounts of a cell's inboxes. Cheap to clone.
#[derive(Clone, Default)]
pub(super) struct SmsCentres(Arc<Mutex<BTreeMap<SmppAccountKey, Weak<SmsCentre>>>>);

pub(super) struct SmsCentre {
    account: SmppAccountKey,
    /// By system type, with which some SMS centres choose the route.
    binds: Mutex<BTreeMap<String, Arc<Bind>>>,
    /// As they are stored. One that is being changed is taken out, so that a failure leaves none that differs.
    assemblies: tokio::sync::Mutex<BTreeMap<InboxId, SmsAssembly>>,
}

#[derive(Default)]
struct Bind {
    /// Locked by the task that keeps it up.
    holder: tokio::sync::Mutex<()>,
    /// `None` while it is down.
    sender: Mutex<Option<SmppSender>>,
}

/// Offers a bind's sender while it lives.
struct Bound<'a>(&'a Bind);

impl Drop for Bound<'_> {
    fn drop(&mut self) {
        *self.0.sender.lock() = None;
    }
}

impl SmsCentres {
    pub fn get(&self, account: SmppAccountKey) -> Arc<SmsCentre> {
        let mut all = self.0.lock();
        all.retain(|_, it| it.strong_count() > 0);
        all.get(&account).and_then(Weak::upgrade).unwrap_or_else(|| {
            let (binds, assemblies) = Default::default();
            let centre = Arc::new(SmsCentre { account: account.clone(), binds, assemblies });
            all.insert(account, Arc::downgrade(&centre));
            centre
        })
    }
}

impl SmsCentre {
    /// Runs an inbox of this account until it is dropped.
    pub async fn run(self: Arc<Self>, task: &InboxTask, settings: &SmsInbox) {
        let bind = Arc::clone(self.binds.lock().entry(settings.system_type.clone()).or_default());
        let submission = Submission { settings, bind: &bind };
        tokio::select! {
            () = self.stay_bound(task, settings, &bind) => {}
            () = parked::keep_trying(task, |entry| self.retry(task, entry)) => {}
            () = outbox::run(task, &submission) => {}
        }
    }

    /// The account's inboxes that this cell runs.
    fn members(&self, task: &InboxTask) -> Vec<InboxTask> {
        let inboxes: Vec<Inbox> = task.port.context().with_directory(|directory, now| {
            directory.inboxes(now).filter(|it| self.serves(it)).cloned().collect()
        });
        let served = inboxes.into_iter().filter(|it| task.port.check_served(&it.company_id).is_ok());
        served.map(|inbox| task.of(inbox)).collect()
    }

    fn serves(&self, inbox: &Inbox) -> bool {
        inbox.smpp().is_some_and(|(_, account)| account == self.account)
    }

    /// The inbox of a destination. Only an SMS that is `arriving` is known to be this account's: the inbox that has parked one may
    /// have had another account then.
    fn addressed(&self, task: &InboxTask, destination: &str, arriving: bool) -> Option<InboxTask> {
        let inbox = task.port.context().with_directory(|directory, now| {
            let inboxes: Vec<&Inbox> = directory.inboxes(now).filter(|it| self.serves(it)).collect();
            let history = directory.inbox_history(now).filter(|it| self.serves(it));
            let catch_all = || sms_routing::catch_all(&inboxes, history).filter(|_| arriving);
            sms_routing::inbox_for(&inboxes, destination).or_else(catch_all).cloned()
        });
        inbox.map(|it| task.of(it))
    }

    async fn stay_bound(&self, task: &InboxTask, settings: &SmsInbox, bind: &Bind) {
        let (_holding, mut failure_count) = (bind.holder.lock().await, 0);
        loop {
            let Err(error) = Box::pin(self.session(task, settings, bind, &mut failure_count)).await;
            self.sharers(task, settings).for_each(|it| it.failed(Job::Receive, &error));
            task.back_off(&mut failure_count, &error).await;
        }
    }

    /// The members that use the bind of these settings.
    fn sharers(&self, task: &InboxTask, settings: &SmsInbox) -> impl Iterator<Item = InboxTask> {
        let same_type =
            |it: &InboxTask| it.inbox.smpp().is_some_and(|(it, _)| it.system_type == settings.system_type);
        self.members(task).into_iter().filter(same_type)
    }

    /// The inboxes' passwords take turns, so one outdated secret does not cut off the other clients.
    async fn password(&self, task: &InboxTask, failure_count: u32) -> Result<String, ProviderError> {
        let mut passwords = Vec::new();
        for member in self.members(task) {
            passwords.extend(member.secret("password").await.ok().filter(|it| !passwords.contains(it)));
        }
        match (failure_count as usize).checked_rem(passwords.len()) {
            Some(turn) => Ok(passwords.swap_remove(turn)),
            None => task.secret("password").await,
        }
    }

    async fn session(
        &self,
        task: &InboxTask,
        settings: &SmsInbox,
        bind: &Bind,
        failure_count: &mut u32,
    ) -> Result<!, ProviderError> {
        let password = self.password(task, *failure_count).await?;
        let SmsInbox { url, account, system_type, .. } = settings;
        let account = SmppAccount { url, system_id: account, password: &password, system_type };
        let (link, sender) = SmppLink::bind(&task.dialer, &account).await?;
        for member in self.members(task) {
            self.assemble(&member, |it| {
                it.rebound(task.now().0);
                false
            })
            .await?;
        }
        let _bound = Bound(bind);
        *bind.sender.lock() = Some(sender);
        *failure_count = 0;
        self.sharers(task, settings).for_each(|it| it.worked(Job::Receive));
        let (delivered, deliveries) = mpsc::channel(DELIVERY_COUNT_MAX);
        tokio::select! {
            error = link.run(delivered) => Err(error),
            failed = Box::pin(self.store_deliveries(task, deliveries)) => failed,
        }
    }

    async fn store_deliveries(
        &self,
        task: &InboxTask,
        mut deliveries: mpsc::Receiver<SmppDelivery>,
    ) -> Result<!, ProviderError> {
        let (mut receipts, mut ticks) = (JoinSet::new(), tokio::time::interval(TICK));
        let mut adopted = BTreeSet::new();
        ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        loop {
            let delivery = tokio::select! {
                biased;
                Some(_) = receipts.join_next() => continue,
                _ = ticks.tick() => None,
                Some(delivery) = deliveries.recv(), if receipts.len() < DELIVERY_COUNT_MAX => Some(delivery),
            };
            let Some(delivery) = delivery else {
                self.store_overdue(task).await?;
                Box::pin(self.adopt_parked(task, &mut adopted)).await;
                continue;
            };
            let kept = match SmppEvent::read(&delivery.pdu) {
                SmppEvent::Receipt(receipt) => {
                    receipts.spawn(store_receipt(self.members(task), receipt, delivery));
                    continue;
                }
                SmppEvent::Part(part, destination) => {
                    Box::pin(self.take(task, part, destination, &delivery.pdu)).await?
                }
                SmppEvent::Unreadable => Box::pin(parked::park_unreadable(task, &delivery.pdu)).await.is_ok(),
            };
            if kept {
                delivery.acknowledge();
            }
        }
    }

    /// Returns whether the SMS may be acknowledged. A STOP blocks its address before that.
    async fn take(
        &self,
        task: &InboxTask,
        part: SmsPart,
        destination: String,
        pdu: &[u8],
    ) -> Result<bool, ProviderError> {
        let shown: String = destination.chars().filter(char::is_ascii_graphic).take(21).collect();
        match self.addressed(task, &destination, true) {
            None => {
                let reason = format!("no single inbox of the SMPP account has the number {shown}");
                Ok(parked::park(task, Parked::delivery(pdu), reason).await.is_ok())
            }
            // An earlier release accepted that. The SMS centre may choose that cell's bind next time.
            Some(addressed) if addressed.is_in_other_cell() => {
                let reason = format!("the number {shown} of the SMPP account is in another cell");
                parked::park(task, Parked::Destination { number: destination }, reason).await.ok();
                Ok(false)
            }
            Some(addressed) => self.store_part(&addressed, part, None).await,
        }
    }

    async fn retry(&self, task: &InboxTask, entry: ParkedEntry) -> Result<bool, ProviderError> {
        if let Parked::Destination { number } = &entry.item {
            return Ok(!self.addressed(task, number, false).is_some_and(|it| it.is_in_other_cell()));
        }
        let Some(SmppEvent::Part(part, destination)) = entry.item.bytes().map(|it| SmppEvent::read(&it))
        else {
            return Ok(false);
        };
        match self.addressed(task, &destination, false) {
            Some(addressed) => self.store_part(&addressed, part, Some(&entry)).await,
            None => Ok(false),
        }
    }

    async fn store_part(
        &self,
        task: &InboxTask,
        mut part: SmsPart,
        parked: Option<&ParkedEntry>,
    ) -> Result<bool, ProviderError> {
        let served = task.port.check_served(&task.inbox.company_id).is_ok();
        let Some((settings, _)) = task.inbox.smpp().filter(|_| served) else { return Ok(false) };
        part.coding = alphabet(settings).coding_of(part.coding);
        let add = |assembly: &mut SmsAssembly| {
            match parked {
                Some(entry) => assembly.add_kept(part, &entry.id, entry.since_ms, task.now().0),
                None => assembly.add(part, task.now().0),
            }
            true
        };
        self.assemble(task, add).await
    }

    /// What a removed inbox has parked may be another client's. `adopted` are the removed inboxes that have nothing left.
    async fn adopt_parked(&self, task: &InboxTask, adopted: &mut BTreeSet<InboxId>) {
        let removed: BTreeMap<InboxId, Inbox> = task.port.context().with_directory(|directory, now| {
            adopted.retain(|id| directory.inbox(id, now).is_none());
            let history = directory.inbox_history(now).filter(|it| !adopted.contains(&it.inbox_id));
            let removed =
                history.filter(|it| directory.inbox(&it.inbox_id, now).is_none() && self.serves(it));
            removed.map(|it| (it.inbox_id.clone(), it.clone())).collect()
        });
        for (inbox_id, inbox) in removed {
            // After a failure, the next tick tries again.
            if parked::adopt(task, &task.of(inbox)).await.is_ok() {
                adopted.insert(inbox_id);
            }
        }
    }

    /// Stores the texts whose other parts have not come in time.
    async fn store_overdue(&self, task: &InboxTask) -> Result<(), ProviderError> {
        let members = self.members(task);
        // Another cell may change those of a company that has left.
        self.assemblies.lock().await.retain(|id, _| members.iter().any(|it| it.inbox.inbox_id == *id));
        for member in &members {
            self.assemble(member, |_| false).await?;
        }
        Ok(())
    }

    /// Changes the parts of an inbox, saves them if `change` says so, and stores the texts that are due. Returns whether the
    /// journal has each STOP. The bind outlasts the journal's outage, so that other messages and STOPs arrive.
    async fn assemble(
        &self,
        task: &InboxTask,
        change: impl FnOnce(&mut SmsAssembly) -> bool,
    ) -> Result<bool, ProviderError> {
        let (InboxTask { port, inbox, .. }, mut assemblies) = (task, self.assemblies.lock().await);
        let mut assembly = match assemblies.remove(&inbox.inbox_id) {
            Some(assembly) => assembly,
            None => {
                let stored = port.content().inbox_state(inbox, PARTS_STATE).await.map_err(not_stored)?;
                serde_json::from_slice(&stored.unwrap_or_default()).unwrap_or_default()
            }
        };
        if change(&mut assembly) {
            save(task, &assembly).await?;
        }
        let mut journaled = true;
        while let Some(message) = assembly.next_message(task.now().0) {
            assembly.remove(&message.id);
            let no_files = |_| std::future::ready(Err(ProviderError::rejected("file_unavailable")));
            match Box::pin(messenger::store(task, message, no_files)).await {
                Err(error) if error.code == messenger::NOT_JOURNALED => journaled = false,
                stored => stored?,
            }
            save(task, &assembly).await?;
        }
        assemblies.insert(inbox.inbox_id.clone(), assembly);
        Ok(journaled)
    }
}

async fn save(task: &InboxTask, assembly: &SmsAssembly) -> Result<(), ProviderError> {
    let state = serde_json::to_vec(assembly).expect("numbers, texts and lists are JSON");
    task.port.content().set_inbox_state(&task.inbox, PARTS_STATE, &state).await.map_err(not_stored)
}

fn alphabet(settings: &SmsInbox) -> DefaultAlphabet {
    match settings.default_alphabet {
        SmsAlphabet::Gsm => DefaultAlphabet::Gsm,
        SmsAlphabet::Ascii => DefaultAlphabet::Ascii,
        SmsAlphabet::Latin1 => DefaultAlphabet::Latin1,
    }
}

/// A receipt that stays unknown is about another program's message, and is acknowledged all the same.
async fn store_receipt(members: Vec<InboxTask>, receipt: SmppReceipt, delivery: SmppDelivery) {
    let stored = async {
        for _ in 0..RECEIPT_ATTEMPTS_MAX {
            let sending = members.iter().any(|it| it.port.is_sending(&it.inbox.company_id));
            if report(&members, &receipt, 0).await? {
                return Ok(true);
            }
            if !sending {
                break;
            }
            tokio::time::sleep(RECEIPT_INTERVAL).await;
        }
        report(&members, &receipt, 1).await
    };
    if stored.await.is_ok() {
        delivery.acknowledge();
    }
}

/// Reports a receipt under its nth id, from 0, and returns whether it is settled.
async fn report(members: &[InboxTask], receipt: &SmppReceipt, nth: usize) -> Result<bool, ProviderError> {
    let Some(state) = receipt.state.clone() else { return Ok(true) };
    let mut found = Vec::new();
    for task in members {
        let decimal = task.inbox.smpp().is_some_and(|(it, _)| it.decimal_receipt_ids);
        if let Some(id) = receipt.message_ids(decimal).into_iter().nth(nth) {
            let queued_at = task.port.queued_at(&task.inbox, &id).await.map_err(not_stored)?;
            found.extend(queued_at.map(|at| (at, task, id)));
        }
    }
    // An SMS centre may use an id again.
    let Some((_, task, message_id)) = found.into_iter().max_by_key(|it| it.0) else { return Ok(false) };
    messenger::report(task, &ProviderStatus { message_id, state }).await
}

struct Submission<'a> {
    settings: &'a SmsInbox,
    bind: &'a Bind,
}

impl Submission<'_> {
    fn segments(&self, reply: &OutgoingMessage) -> Vec<SmsSegment> {
        // Replies in a row have different numbers, so a handset does not mix their parts.
        let reference = reply.number.to_le_bytes()[0];
        segments(
            &self.settings.sender,
            &reply.address,
            &reply.content.text,
            alphabet(self.settings),
            reference,
        )
    }
}

#[tonic::async_trait]
impl Transport for Submission<'_> {
    const PARALLEL_COUNT: usize = 10;
    const IDEMPOTENT: bool = false;

    fn is_connected(&self) -> bool {
        self.bind.sender.lock().is_some()
    }

    fn step_count(&self, reply: &OutgoingMessage) -> usize {
        self.segments(reply).len()
    }

    async fn send(
        &self,
        permit: &SendPermit,
        reply: &OutgoingMessage,
        step: usize,
    ) -> Result<Accepted, ProviderError> {
        let sender = self.bind.sender.lock().clone();
        let sender =
            sender.ok_or_else(|| ProviderError::unavailable("the link to the SMS centre is down"))?;
        let id = sender.submit(permit, self.segments(reply).swap_remove(step)).await?;
        Ok(Accepted { provider_id: Some(id), reason: "" })
    }
}
