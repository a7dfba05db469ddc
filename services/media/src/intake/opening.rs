//! Opens contacts that do not start with an inbound call: scheduled callbacks, and agents' outbound calls.

use std::sync::Arc;

use tokio::sync::oneshot;
use trunkline_directory_rules::{NumberRefusal, NumberSource};
use trunkline_media_rules::{GatedCall, Input, OpenedContact, OtherPool};
use trunkline_model::facts::About;
use trunkline_model::facts::campaigns::CallStage;
use trunkline_model::vocabulary::{
    AgentId, CallbackTerms, Channel, CompanyId, ContactId, Owner, PhoneNumber, Promise, QueueId, Timestamp,
};

use crate::call::fact_stream::FactStream;
use crate::call::trace::Trace;
use crate::call::{self, CallStart, CallerId, Role};
use crate::leg::Leg;
use crate::node::Node;
use crate::node::directory::{number_of, service_without_flow};
use crate::node::gate::{GateQuery, NotPermitted};
use crate::node::inbox::{CallMessage, ContactAction, ask};

/// Contacts without a caller on a line that one node may have. Each costs a task but no ports, so there may be more
/// of them than callers.
pub(crate) const DETACHED_COUNT_MAX: usize = 50_000;

pub(crate) struct OpenRequest {
    pub company_id: CompanyId,
    pub queue_id: QueueId,
    pub about: About,
    pub callback: ScheduledCallback,
    /// The agent that asks for the call; `None` for a program.
    pub agent_id: Option<AgentId>,
}

pub(crate) struct ScheduledCallback {
    pub number: PhoneNumber,
    pub terms: CallbackTerms,
    pub due_at: Timestamp,
    pub owner: Option<Owner>,
    pub customer_requested: bool,
    /// Set when the owner calls a customer now, who was promised nothing.
    pub placed: Option<CallPlacement>,
}

/// From where an agent makes a call.
pub(crate) enum CallPlacement {
    /// From a desktop: the agent's phone has to be called.
    AtDesk,
    ByPhone(Box<Leg>),
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum NotOpened {
    #[error("this media node takes no new contacts now")]
    Closed,
    #[error("this media node has no room for another contact")]
    Full,
    #[error("this company has no queue {0}")]
    UnknownQueue(QueueId),
    #[error("queue {queue_id} is for {channel}")]
    OtherChannel { queue_id: QueueId, channel: Channel },
    #[error("no operator is defined")]
    NoOperator,
    #[error("no trunk is defined to call numbers through: add one to the operator's `trunks`")]
    NoTrunk,
    #[error(transparent)]
    Number(#[from] NumberRefusal),
    #[error(transparent)]
    NotPermitted(#[from] NotPermitted),
    #[error(transparent)]
    OtherPool(#[from] OtherPool),
}

impl Node {
    /// Opens a contact, and returns when its first facts are in the log. Returns its id, and whether a live contact already had
    /// the request's reference: that one's id is returned then, and no contact is opened.
    pub async fn open_contact(
        self: &Arc<Self>,
        order: OpenRequest,
        traceparent: &str,
    ) -> Result<(ContactId, bool), NotOpened> {
        let contact_id = self.platform.mint.contact();
        self.check_request(&contact_id, &order).await?;
        let writer = self.admitting_writer().ok_or(NotOpened::Closed)?;
        let OpenRequest { company_id, queue_id, about, mut callback, .. } = order;
        let (first, dialled): (fn(_) -> Input, _) = match callback.placed.take() {
            None => (Input::Opened, None),
            Some(CallPlacement::AtDesk) => (Input::Placed, None),
            Some(CallPlacement::ByPhone(dialled)) => (Input::Placed, Some(dialled)),
        };
        let at = self.now();
        let (begun, told) = oneshot::channel();
        let arrival = {
            let directory = self.directory.read();
            let queue = directory.queue(&queue_id, at).filter(|queue| queue.company_id == company_id);
            let company = directory.company(&company_id, at);
            let (Some(queue), Some(company)) = (queue, company) else {
                return Err(NotOpened::UnknownQueue(queue_id));
            };
            // The company may have moved while the gate was asked.
            self.pool.admit(company.cell)?;
            let channel = queue.plan.channel;
            if channel != Channel::Voice {
                return Err(NotOpened::OtherChannel { queue_id, channel });
            }
            if directory.operator(at).is_some() && directory.trunk(None, at).is_none() {
                return Err(NotOpened::NoTrunk);
            }
            let ScheduledCallback { number, terms, due_at, owner, .. } = callback;
            let time_zone = directory.zone_of(&number, at).ok_or(NotOpened::NoOperator)?.to_owned();
            let promise = Box::new(Promise { number, time_zone, terms, due_at: Some(due_at), owner });
            let (service, shown_as) = service_without_flow(company, queue);
            let opened = OpenedContact {
                contact_id: contact_id.clone(),
                node_id: self.platform.node_id.clone(),
                service: Box::new(service),
                about: About { channel, ..about.clone() },
                directory_revision: directory.revision(),
                callback: promise.clone(),
            };
            let (number, own) = (Some(promise.number), number_of(&directory, company, queue, at));
            let caller_id = CallerId { number, dialled: own, name: shown_as, ..CallerId::default() };
            let stream = FactStream::new(contact_id.clone(), company.cell);
            let trace = Trace::begin(&self.platform.telemetry, &contact_id, traceparent);
            let legs = dialled.map(|leg| (Role::Placing, *leg)).into_iter().collect();
            CallStart {
                legs,
                begun: Some(begun),
                ..CallStart::new(stream, first(Box::new(opened)), at, trace, caller_id)
            }
        };
        if self.detached_count() >= DETACHED_COUNT_MAX {
            return Err(NotOpened::Full);
        }
        let known = {
            // The lock is held until the contact has begun, so a second request with the same reference finds it.
            let mut references = self.references.lock();
            let known = references.name(&company_id, &about.reference, &contact_id);
            if known.is_none() {
                call::start(self, &writer, arrival);
            }
            known
        };
        if let Some(known) = known {
            // The contact's first facts may still be on their way to the log: it answers once they are there.
            let contact = self.contact(&known).ok_or(NotOpened::Closed)?;
            let synced =
                ask(&contact, |reply| CallMessage::Action { action: ContactAction::Sync, reply }).await;
            return synced.map(|_| (known, true)).ok_or(NotOpened::Closed);
        }
        // The sender is dropped when the contact's facts could not be recorded.
        told.await.map_err(|_| NotOpened::Closed)?;
        Ok((contact_id, false))
    }

    /// Asks the gate ahead, so that the client learns of a refusal and a customer's request is recorded. The contact asks again.
    async fn check_request(&self, contact_id: &ContactId, order: &OpenRequest) -> Result<(), NotOpened> {
        let OpenRequest { company_id, queue_id, about, callback, agent_id } = order;
        self.admit_company(company_id)?;
        self.admitting_writer().ok_or(NotOpened::Closed)?;
        let cell = {
            let (directory, now) = (self.directory.read(), self.now());
            let queue = directory.queue(queue_id, now).filter(|it| it.company_id == *company_id);
            let company = queue.and(directory.company(company_id, now));
            let cell = company.ok_or_else(|| NotOpened::UnknownQueue(queue_id.clone()))?.cell;
            directory.check_number(&callback.number, NumberSource::Customer(company_id), now)?;
            cell
        };
        if self.references.lock().has(company_id, &about.reference) {
            return Ok(());
        }
        let query = GateQuery {
            call: GatedCall {
                company_id: company_id.clone(),
                queue_id: queue_id.clone(),
                number: callback.number.clone(),
            },
            cell,
            contact_id,
            agent_id: agent_id.as_ref(),
            stage: CallStage::Request,
            customer_requested: callback.customer_requested,
            due_at: Some(callback.due_at),
        };
        match self.check_call(query).await {
            // It has nothing to record, and can wait for the dialler.
            Err(NotPermitted::Unavailable) if callback.placed.is_none() && !callback.customer_requested => {
                Ok(())
            }
            checked => Ok(checked.map(drop)?),
        }
    }
}
