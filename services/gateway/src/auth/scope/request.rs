//! Resolves every id of a request, and refuses the request when one is outside the principal's limit.

use std::collections::BTreeSet;
use std::sync::Arc;

use http::{HeaderValue, Method};
use prost_reflect::{DynamicMessage, ReflectMessage, Value};
use tonic::Status;
use trunkline_agent_state_api::v1::{AgentActivity, AgentSlot};
use trunkline_channels_api::v1::GetThreadRequest;
use trunkline_directory_rules::{Grant, GrantScope, Permission};
use trunkline_gateway_rules::{
    AgentOffer, ContactParties, ContactUse, IdKind, IdPlace, Limit, OfferRefusal, Resolver, SupervisorScope,
};
use trunkline_model::facts::{Person, Role};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime_host::credentials::Caller;

use super::answer::AnswerFilter;
use super::{outside, text};
use crate::auth::principal::Principal;
use crate::surface::Route;
use crate::upstream::Upstreams;

/// A route whose path names one of these is about that object alone.
pub(super) const ANCHORS: [&str; 4] = ["company_id", "queue_id", "contact_id", "agent_id"];
/// The RPCs without an anchor that a limited supervisor may call: a calculator, lists whose every element names its company or
/// agent, and changes of only the agents and queues that they name.
pub(super) const UNANCHORED_RPCS: [&str; 24] = [
    "AcknowledgeAlerts",
    "ChangeAgentSkills",
    "ExcuseExceptions",
    "GetAudioQuality",
    "GetFloorFigures",
    "GetRoster",
    "GetStaffing",
    "GetWeekRoster",
    "ListAdherence",
    "ListAgents",
    "ListAlerts",
    "ListAllCampaigns",
    "ListAssignments",
    "ListCoverCandidates",
    "ListKpis",
    "ListNames",
    "ListQueues",
    "ListShiftRequests",
    "ListStaffGroups",
    "ListTimesheets",
    "OfferShifts",
    "SetWorkPatterns",
    "WatchAgents",
    "WatchQueues",
];
/// These list the contacts or threads of all teams, in rows that do not say which team had them.
const CLOSED_TO_TEAMS: [&str; 2] = ["ListCases", "ListEvents"];
/// It reaches the threads of every company that an agent works for, so a limited supervisor uses it only as its own agent.
const OWN_AGENT_SERVICE: &str = "trunkline.channels.v1.CaseService";

/// Checks a request of any protocol, and returns the filter for its answers. Fills in the agent or offer that the request leaves
/// to the service, so that the service acts on what was checked.
///
/// # Errors
/// NOT_FOUND for anything outside the limit, FAILED_PRECONDITION for a change that would reach a contact outside it, or the status
/// of a service that could not resolve an id.
pub(crate) async fn admit(
    upstreams: &Upstreams,
    principal: &Principal,
    route: &Route,
    request: &mut DynamicMessage,
) -> Result<AnswerFilter, Status> {
    let Some(limit) = limit(principal, route, request)? else { return Ok(AnswerFilter::Whole) };
    // Over gRPC no path makes these required.
    if route.path_fields().any(|it| ANCHORS.contains(&it) && !request.has_field_by_name(it)) {
        return Err(outside());
    }
    let scope = principal.scope.as_ref();
    let (mut contacts, mut threads, mut shift_requests) = (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
    for (path, id) in ids(request) {
        let covered = match resolver(route, limit, &path) {
            None => false,
            Some(Resolver::Service | Resolver::Unowned | Resolver::AgentOffers) => true,
            Some(Resolver::Directory) => {
                scope.map_or_else(|| principal.caller.sees(&id), |it| it.covers(&id))
            }
            Some(Resolver::ServingAgent) => upstreams.serves(&id, &text(request, "company_id")),
            Some(Resolver::UnsharedAgent) => scope.is_some_and(|it| !it.shares(&text(request, "agent_id"))),
            Some(Resolver::ContactParties) => {
                contacts.insert((id, path == "contact_id"));
                true
            }
            Some(Resolver::ThreadParties) => {
                threads.insert(id);
                true
            }
            Some(Resolver::RequestParties) => {
                shift_requests.insert(id);
                true
            }
        };
        if !covered {
            return Err(outside());
        }
    }
    let of_company = AnswerFilter::Company(text(request, "company_id"));
    let scope = match (limit, scope) {
        (Limit::Companies | Limit::Teams, Some(scope)) => scope,
        (Limit::OwnAgent, _) => return Ok(AnswerFilter::OwnWork),
        (Limit::Client, _) if route.person_scoped() => return Ok(AnswerFilter::Whole),
        _ => return Ok(of_company),
    };

    let agent_id = text(request, "agent_id");
    let usage = contact_use(route, scope.is_own_agent(&agent_id));
    // A phone and a calendar feed outlast the request: they also get the calls and shifts of queues that the agent joins later.
    if matches!(route.rpc.name(), "ConnectPhone" | "ChangeCalendarFeed")
        || (scope.shares(&agent_id) && leaves_company_open(route, request))
    {
        return Err(outside());
    }
    for (contact_id, subject) in &contacts {
        if !covers_contact(upstreams, scope, contact_id, if *subject { usage } else { ContactUse::Read })
            .await?
        {
            return Err(outside());
        }
    }
    for thread_id in threads {
        let page =
            GetThreadRequest { company_id: text(request, "company_id"), thread_id, after_number: u64::MAX };
        if !Box::pin(covers_thread(upstreams, principal.credential.as_ref(), scope, page, usage)).await? {
            return Err(outside());
        }
    }
    for request_id in shift_requests {
        let agents = upstreams.shift_request_agents(&agent_id, &request_id).await?;
        if !agents.iter().all(|it| scope.covers(it)) {
            return Err(status_of(RejectionKind::NotFound, "UNKNOWN_REQUEST", "there is no such request"));
        }
    }
    if route.rpc.input().get_field_by_name("offer_id").is_some() {
        pin_offer(upstreams, scope, route, request).await?;
    } else if changes_whole_agent(route) {
        // A sign-out or a forced state ends wrap-ups, whose time is billed. An offer that comes after this check is still
        // ringing when the change applies, and at worst returns to its queue.
        if upstreams.slots(&agent_id).await?.iter().any(|it| !scope.covers(&it.company_id)) {
            let message = "the agent has a contact outside your scope: try again when it has ended";
            return Err(status_of(RejectionKind::FailedPrecondition, "AGENT_BUSY", message));
        }
    }
    // A contact or thread is shown whole or not at all.
    let whole = usage == ContactUse::Read
        && ["contact_id", "thread_id"].iter().any(|it| request.has_field_by_name(it));
    // The gateway selects a company's names itself: a contact also names scripts and removed definitions, which no scope lists.
    let selected = route.rpc.name() == "ListCompanyNames";
    if route.company_scoped() && (limit == Limit::Companies || whole || selected) {
        return Ok(of_company);
    }
    let shared_staff_group = scope.shares(&text(request, "staff_group_id"));
    Ok(AnswerFilter::Supervisor { scope: Arc::clone(scope), agent_id, shared_staff_group })
}

/// The limit of a principal on this request; `None` for a principal without one.
fn limit(
    principal: &Principal,
    route: &Route,
    request: &mut DynamicMessage,
) -> Result<Option<Limit>, Status> {
    match (principal.caller.grant().scope, &principal.caller, &principal.scope) {
        (GrantScope::Everything, _, None) => Ok(None),
        (GrantScope::Everything, _, Some(scope)) => {
            // A stream begins with the whole list: the scope may have changed since the client's last message.
            for position in ["after_index", "after_position"] {
                request.clear_field_by_name(position);
            }
            if is_own_work(scope, route, request) {
                Ok(Some(Limit::OwnAgent))
            } else if scope.allows(route.permission)
                && open_to_supervisors(route)
                && !(scope.team_limited() && CLOSED_TO_TEAMS.contains(&route.rpc.name()))
            {
                Ok(Some(if scope.team_limited() { Limit::Teams } else { Limit::Companies }))
            } else {
                Err(outside())
            }
        }
        (GrantScope::OwnCompanies, ..) if route.company_scoped() || route.person_scoped() => {
            Ok(Some(Limit::Client))
        }
        (GrantScope::OwnAgent, Caller::Person(person), _) => {
            keep_to_itself(person, request).then_some(Some(Limit::OwnAgent)).ok_or_else(outside)
        }
        (GrantScope::OwnCompanies | GrantScope::OwnAgent, ..) => Err(outside()),
    }
}

pub(super) fn open_to_supervisors(route: &Route) -> bool {
    let anchored = route.path_fields().any(|it| ANCHORS.contains(&it))
        && route.rpc.parent_service().full_name() != OWN_AGENT_SERVICE;
    anchored || route.person_scoped() || UNANCHORED_RPCS.contains(&route.rpc.name())
}

/// Whether the supervisor asks, as its own agent, what any agent may ask.
fn is_own_work(scope: &SupervisorScope, route: &Route, request: &DynamicMessage) -> bool {
    Grant::of(Role::Agent).allows(route.permission)
        && route.agent_scoped()
        && scope.is_own_agent(&text(request, "agent_id"))
}

/// Restricts an agent to itself: a request that names no agent is about the requesting agent. `false` when it names another.
pub(super) fn keep_to_itself(person: &Person, message: &mut DynamicMessage) -> bool {
    let Some(own) = person.agent_id.as_ref().map(ToString::to_string) else { return false };
    let descriptor = message.descriptor();
    if let Some(field) = descriptor.get_field_by_name("agent_id") {
        let named = message.get_field(&field).as_str().unwrap_or_default().to_owned();
        message.set_field(&field, Value::String(own.clone()));
        return named.is_empty() || named == own;
    }
    let Some(field) = descriptor.get_field_by_name("agent_ids") else { return false };
    let others = message
        .get_field(&field)
        .as_list()
        .is_some_and(|named| named.iter().any(|it| it.as_str() != Some(own.as_str())));
    message.set_field(&field, Value::List(vec![Value::String(own)]));
    !others
}

/// The ids of a message at any depth, each with the dotted path of its field.
fn ids(message: &DynamicMessage) -> Vec<(String, String)> {
    let mut found = Vec::new();
    for (field, value) in message.fields() {
        let name = field.name();
        for value in value.as_list().unwrap_or(std::slice::from_ref(value)) {
            match value {
                Value::Message(inner) => {
                    found.extend(ids(inner).into_iter().map(|(path, id)| (format!("{name}.{path}"), id)));
                }
                Value::String(id) if IdKind::is_id_field(name) => found.push((name.to_owned(), id.clone())),
                _ => {}
            }
        }
    }
    found
}

/// The resolver of the id field at a dotted path of a route's request.
pub(super) fn resolver(route: &Route, limit: Limit, path: &str) -> Option<Resolver> {
    let place = IdPlace {
        under_company: route.company_scoped(),
        under_contact: route.path_fields().any(|it| it == "contact_id"),
        under_agent: route.path_fields().any(|it| it == "agent_id"),
        filter: route.method == Method::GET || path.starts_with("filter.") || is_agents_search(route),
    };
    Resolver::of(IdKind::of(path.rsplit('.').next()?)?, limit, place)
}

/// A search is a POST only because its words must not be in a URL.
fn is_agents_search(route: &Route) -> bool {
    route.agent_scoped() && route.template.ends_with(":search")
}

/// Whether a request begins work for an agent, and leaves the choice of the queue or campaign to the service.
fn leaves_company_open(route: &Route, request: &DynamicMessage) -> bool {
    let input = route.rpc.input();
    let empty = |field: &str| input.get_field_by_name(field).is_some_and(|it| !request.has_field(&it));
    route.method != Method::GET
        && route.agent_scoped()
        && (empty("queue_id") || empty("campaign_id"))
        && !request.has_field_by_name("to_agent_id")
}

/// Whether a request changes an agent's state or begins work for it, whatever contacts the agent has.
fn changes_whole_agent(route: &Route) -> bool {
    route.method != Method::GET
        && matches!(route.permission, Permission::AgentsForce | Permission::ContactsHandle)
        && route.path_fields().eq(["agent_id"])
        && !is_agents_search(route)
}

fn contact_use(route: &Route, by_own_agent: bool) -> ContactUse {
    match route.permission {
        Permission::CallsMonitor if by_own_agent && route.rpc.name() == "StopListening" => ContactUse::Leave,
        Permission::CallsMonitor => ContactUse::Monitor,
        // Scoring changes nothing in the contact, which has ended.
        Permission::EvaluationsWrite | Permission::CalibrationsScore => ContactUse::Read,
        _ if route.company_scoped() && route.method == Method::GET => ContactUse::Read,
        _ => ContactUse::Control,
    }
}

async fn covers_contact(
    upstreams: &Upstreams,
    scope: &SupervisorScope,
    contact_id: &str,
    usage: ContactUse,
) -> Result<bool, Status> {
    let Some(parties) = upstreams.contact_parties(contact_id).await? else { return Ok(false) };
    let contact = ContactParties {
        company_id: &parties.company_id,
        agent_ids: &parties.agent_ids,
        connected_agent_ids: &parties.connected_agent_ids,
        waiting: parties.waiting,
    };
    Ok(scope.covers_contact(contact, usage))
}

/// A thread is within reach as its latest contact is. Like a transferred call, it also stays readable for a team that wrote in it.
async fn covers_thread(
    upstreams: &Upstreams,
    key: Option<&HeaderValue>,
    scope: &SupervisorScope,
    mut page: GetThreadRequest,
    usage: ContactUse,
) -> Result<bool, Status> {
    let Some(thread) = upstreams.thread(&page, key).await?.and_then(|it| it.thread) else { return Ok(false) };
    if thread.contact_id.is_empty() || covers_contact(upstreams, scope, &thread.contact_id, usage).await? {
        return Ok(true);
    }
    let mut next = (usage == ContactUse::Read).then_some(0);
    while let Some(after_number) = next {
        page.after_number = after_number;
        let Some(answer) = upstreams.thread(&page, key).await? else { break };
        if answer.messages.iter().any(|it| scope.covers(&it.agent_id)) {
            return Ok(true);
        }
        next = answer.messages.last().filter(|_| answer.truncated).map(|it| it.number);
    }
    Ok(false)
}

/// Names the checked offer in the request. If the agent has gone on to another contact by then, agent-state refuses it.
async fn pin_offer(
    upstreams: &Upstreams,
    scope: &SupervisorScope,
    route: &Route,
    request: &mut DynamicMessage,
) -> Result<(), Status> {
    let slots = upstreams.slots(&text(request, "agent_id")).await?;
    let fits = |slot: &AgentSlot| match slot.activity() {
        AgentActivity::Talking | AgentActivity::OnHold => {
            !matches!(route.rpc.name(), "FinishWrapUp" | "ExtendWrapUp")
        }
        AgentActivity::WrapUp => route.rpc.name() != "RequestWrapUp",
        _ => false,
    };
    let offers: Vec<_> = slots
        .iter()
        .map(|it| AgentOffer { offer_id: &it.offer_id, company_id: &it.company_id, fitting: fits(it) })
        .collect();
    let offer_id = scope.offer(&offers, &text(request, "offer_id")).map_err(|refusal| match refusal {
        OfferRefusal::Unknown => outside(),
        OfferRefusal::Ambiguous => status_of(
            RejectionKind::FailedPrecondition,
            "WHICH_OFFER",
            "the agent has several contacts: name the offer",
        ),
    })?;
    request.set_field_by_name("offer_id", Value::String(offer_id.to_owned()));
    Ok(())
}
