//! Turns a dialler's permit into a contact.

use std::collections::BTreeMap;
use std::sync::Arc;

use trunkline_directory_rules::{Directory, NumberSource};
use trunkline_media_rules::{
    DestinationResolver, Input, LeadCall, PermitRefusal, PermitTerms, RING_MAX, serves,
};
use trunkline_model::facts::{AttemptMode, FEATURE_LEVEL_ANSWERING_MACHINES, Prompt};
use trunkline_model::vocabulary::{
    AgentId, AttemptId, CampaignId, Channel, CompanyId, Epoch, FlowId, Key, LeadId, Millis, NodeId,
    PhoneNumber, QueueId, Timestamp, TrunkId,
};

use crate::call::campaign::CampaignLink;
use crate::call::fact_stream::FactStream;
use crate::call::open_lines::OpenLines;
use crate::call::trace::Trace;
use crate::call::{self, CallStart, CallerId};
use crate::leg::LeadRoute;
use crate::node::Node;
use crate::node::directory::{number_of, service_without_flow};

/// The most characters of a subject, which goes into a fact and a SIP header.
const SUBJECT_LEN_MAX: usize = 200;

/// What makes a permit one: a repeated request may have nothing else.
pub(crate) struct Permit {
    pub attempt_id: AttemptId,
    pub node_id: NodeId,
    pub epoch: Epoch,
    pub expires_at: Timestamp,
}

/// The call that a permit allows, as in `DialLeadRequest`.
pub(crate) struct PermittedCall {
    pub campaign_id: CampaignId,
    pub lead_id: LeadId,
    pub company_id: CompanyId,
    pub queue_id: QueueId,
    pub mode: AttemptMode,
    pub number: PhoneNumber,
    pub caller_id: Option<PhoneNumber>,
    pub trunk_id: Option<TrunkId>,
    pub ring_ms: Millis,
    pub stand_by_count_min: u32,
    pub agent_id: Option<AgentId>,
    pub flow_id: Option<FlowId>,
    pub values: BTreeMap<String, String>,
    pub abandon_prompt: String,
    pub opt_out_key: Option<Key>,
    pub opt_out_prompt: String,
    pub detects_machines: bool,
    pub machine_prompt: String,
    pub subject: String,
}

/// Admits a permit and starts its contact, unless it was admitted before. Nothing is awaited, so a client that hangs up leaves
/// nothing half done.
pub(crate) fn dial_lead(
    node: &Arc<Node>,
    lines: &OpenLines,
    permit: &Permit,
    call: Result<PermittedCall, String>,
    traceparent: &str,
) -> Result<(), PermitRefusal> {
    let (now, writer) =
        (node.now(), node.admitting_writer().filter(|_| node.spool.state().reason().is_none()));
    let epoch = node.writer().map(|writer| *writer.epoch().borrow());
    let prepared = match call {
        _ if permit.node_id != node.platform.node_id || epoch.is_some_and(|it| it != permit.epoch) => {
            Err(PermitRefusal::Stale)
        }
        Err(why) => Err(PermitRefusal::Invalid(why)),
        Ok(call) if node.admit_company(&call.company_id).is_err() => Err(PermitRefusal::NodeClosed),
        Ok(call) if writer.is_none() || !node.admits(&call.company_id) => Err(PermitRefusal::NodeClosed),
        Ok(call) => match prepare(node, now, &permit.attempt_id, &call, traceparent) {
            Ok((terms, start)) => Ok((terms, start, call)),
            Err(why) => Err(PermitRefusal::Invalid(why)),
        },
    };
    let terms = prepared.as_ref().map(|(terms, ..)| terms.clone()).map_err(Clone::clone);
    let admitted = node.campaigns.lock().admit(now, &permit.attempt_id, permit.expires_at, terms)?;
    if let (Some(trunk_id), Ok((_, start, call)), Some(writer)) = (admitted, prepared, writer) {
        let contact_id = permit.attempt_id.contact_id();
        let prompts = text_prompts(&node.directory.read(), &call, now)
            .into_iter()
            .filter(|it| it.is_personal())
            .cloned()
            .collect();
        let route = LeadRoute {
            contact_id,
            trunk_id,
            trunk_fixed: call.trunk_id.is_some(),
            caller_id: call.caller_id,
            pooled: call.mode.has_pool(),
        };
        let campaign = Some(CampaignLink::new(node, lines.clone(), route, call.values, prompts));
        call::start(node, &writer, CallStart { campaign, ..start });
        node.pools_changed();
    }
    Ok(())
}

/// The text prompts that may follow the lead's answer.
fn text_prompts<'a>(directory: &'a Directory, call: &PermittedCall, now: Timestamp) -> Vec<&'a Prompt> {
    let flow = call.flow_id.as_ref().and_then(|flow_id| directory.flow(flow_id, now));
    directory.text_prompts(flow, &[&call.abandon_prompt, &call.machine_prompt], now)
}

/// Resolves a call in the directory. The error says what is wrong with it.
fn prepare(
    node: &Node,
    now: Timestamp,
    attempt_id: &AttemptId,
    call: &PermittedCall,
    traceparent: &str,
) -> Result<(PermitTerms, CallStart), String> {
    let PermittedCall { company_id, queue_id, .. } = call;
    let directory = node.directory.read();
    let company = directory.company(company_id, now).ok_or_else(|| format!("{company_id} is not defined"))?;
    let own_queue = |queue_id: &QueueId| {
        let queue = directory
            .queue(queue_id, now)
            .filter(|it| it.company_id == *company_id && it.plan.channel == Channel::Voice);
        queue.ok_or_else(|| format!("{company_id} has no queue {queue_id} for calls"))
    };
    let queue = own_queue(queue_id)?;
    let (mut service, name) = service_without_flow(company, queue);
    match call.mode {
        AttemptMode::Agentless => {
            let flow = call.flow_id.as_ref().and_then(|flow_id| directory.flow(flow_id, now));
            let flow = flow
                .filter(|it| it.company_id == *company_id)
                .ok_or_else(|| format!("{company_id} has no such flow"))?;
            service = DestinationResolver::new(&directory, now, &|| node.platform.mint.leg()).service(
                company,
                flow,
                own_queue(&flow.queue_id)?,
            );
        }
        AttemptMode::Preview => {
            let agent = call.agent_id.as_ref().and_then(|agent_id| directory.agent(agent_id, now));
            let agent = agent
                .filter(|it| serves(&directory, it, queue, now))
                .ok_or_else(|| format!("the agent does not serve {queue_id}"))?;
            if node.phones_of(&agent.agent_id).is_empty() {
                return Err(format!("{} has no registered phone", agent.agent_id));
            }
        }
        AttemptMode::Progressive | AttemptMode::Predictive => {}
    }
    // The lead would hear silence, and count as reached.
    for prompt in text_prompts(&directory, call, now) {
        node.fixed_texts.check(prompt, company.speech.values_synthesized)?;
    }
    if !(Millis(1)..=RING_MAX).contains(&call.ring_ms) {
        return Err(format!("the ring time is outside 1 to {} ms", RING_MAX.0));
    }
    directory.check_number(&call.number, NumberSource::Configured, now).map_err(|it| it.to_string())?;
    let defined = directory.operator(now).map(|it| it.trunks.as_slice()).unwrap_or_default();
    let mut trunks = node.trunks.lock().order(defined, None, node.platform.mint.random(), now);
    trunks.retain(|trunk| call.trunk_id.as_ref().is_none_or(|only| *only == trunk.trunk_id));
    let first = trunks.first().ok_or("no trunk is defined: add one to the operator's `trunks`")?;
    let company_number = number_of(&directory, company, queue, now);
    let subject: String =
        call.subject.chars().map(|it| if it.is_control() { ' ' } else { it }).take(SUBJECT_LEN_MAX).collect();
    let upgraded =
        node.writer().is_some_and(|it| it.tenure().feature_level() >= FEATURE_LEVEL_ANSWERING_MACHINES);
    let lead_call = LeadCall {
        attempt_id: attempt_id.clone(),
        campaign_id: call.campaign_id.clone(),
        lead_id: call.lead_id.clone(),
        mode: call.mode,
        node_id: node.platform.node_id.clone(),
        service: Box::new(service),
        directory_revision: directory.revision(),
        number: call.number.clone(),
        caller_id: call
            .caller_id
            .clone()
            .or_else(|| first.caller_id.clone())
            .or_else(|| company_number.clone()),
        trunk_id: call.trunk_id.clone(),
        ring_ms: call.ring_ms,
        agent_id: call.agent_id.clone(),
        abandon_prompt: call.abandon_prompt.clone(),
        opt_out_key: call.opt_out_key,
        opt_out_prompt: call.opt_out_prompt.clone(),
        detects_machines: upgraded && call.detects_machines,
        machine_prompt: if upgraded { call.machine_prompt.clone() } else { String::new() },
        subject: subject.clone(),
    };
    let contact_id = attempt_id.contact_id();
    let trace = Trace::begin(&node.platform.telemetry, &contact_id, traceparent);
    let shown = CallerId { number: Some(call.number.clone()), dialled: company_number, name, note: subject };
    let start = CallStart::new(
        FactStream::new(contact_id, company.cell),
        Input::CallLead(Box::new(lead_call)),
        now,
        trace,
        shown,
    );
    let terms = PermitTerms {
        campaign_id: call.campaign_id.clone(),
        mode: call.mode,
        stand_by_count_min: call.stand_by_count_min,
        trunks: trunks.iter().map(|trunk| node.trunk_share(trunk)).collect(),
    };
    Ok((terms, CallStart { company_id: Some(company_id.clone()), ..start }))
}
