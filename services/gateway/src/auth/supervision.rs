//! Holds a supervisor who is limited to teams or companies to that scope, on every route.
//!
//! Requests and answers are read by the names of their fields, so a new RPC is covered without a line here. An RPC whose request
//! names no company, queue, agent or contact is closed, unless [`UNSCOPED_RPCS`] lists it.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use prost_reflect::{DynamicMessage, ReflectMessage, Value};
use tonic::Status;
use trunkline_directory_rules::{Directory, Grant, Permission};
use trunkline_gateway_rules::{ContactParties, ContactUse, SupervisorScope};
use trunkline_model::facts::{Person, Role};
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::grpc::{RejectionKind, status_of};

use crate::directory_copy::Derived;
use crate::problem::Problem;
use crate::surface::Route;
use crate::upstream::Upstreams;

/// Open without such a field: a calculator, and lists whose every element names its company or agent.
const UNSCOPED_RPCS: [&str; 4] = ["GetStaffing", "GetAudioQuality", "GetFloorFigures", "GetRoster"];
const SCOPING_FIELDS: [&str; 6] =
    ["company_id", "queue_id", "queue_ids", "agent_id", "agent_ids", "contact_id"];
/// The endings of the names of fields with an id that a scope covers or not.
const ID_FIELDS: [&str; 5] = ["company_id", "queue_id", "agent_id", "team_id", "skill_id"];

/// The scopes of the limited supervisors, by login.
#[derive(Default)]
pub(crate) struct SupervisorScopes(Mutex<BTreeMap<String, Derived<SupervisorScope>>>);

impl SupervisorScopes {
    /// The scope of a person. It stays the same `Arc` for as long as it stays equal, so that a stream compares it cheaply.
    pub(crate) fn of(
        &self,
        directory: &Directory,
        person: &Person,
        now: Timestamp,
    ) -> Option<Arc<SupervisorScope>> {
        if !person.role.limitable() || (person.teams.is_empty() && person.companies.is_empty()) {
            return None;
        }
        let cached =
            self.0.lock().get(&person.login).map(|it| (it.holds(directory, now), Arc::clone(&it.value)));
        if let Some((true, scope)) = cached {
            return Some(scope);
        }
        let scope = SupervisorScope::of(directory, person, now)?;
        let scope =
            cached.map(|(_, old)| old).filter(|old| **old == scope).unwrap_or_else(|| Arc::new(scope));
        self.0.lock().insert(person.login.clone(), Derived::new(directory, now, Arc::clone(&scope)));
        Some(scope)
    }
}

/// Whether the answer to an admitted request may hold something outside the scope.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Admitted {
    /// The request names all that the answer is about.
    Whole,
    /// The answer goes through [`filter`].
    Filtered,
}

/// Checks a request, and makes a stream begin with a whole list: the scope may have changed since the client's last message.
///
/// # Errors
/// NOT_FOUND for anything outside the scope, or the status of reporting when the parties of a contact cannot be read.
pub(crate) async fn admit(
    upstreams: &Upstreams,
    scope: &SupervisorScope,
    route: &Route,
    request: &mut DynamicMessage,
) -> Result<Admitted, Status> {
    for position in ["after_index", "after_position"] {
        request.clear_field_by_name(position);
    }
    if is_own_work(scope, route, request) {
        return Ok(Admitted::Whole);
    }
    let outside = || status_of(RejectionKind::NotFound, "NOT_FOUND", Problem::nothing().detail);
    if !names_only_covered(scope, route, request) {
        return Err(outside());
    }
    let contact_id = text(request, "contact_id");
    if route.company_scoped() && !scope.team_limited() {
        return Ok(Admitted::Whole);
    }
    if contact_id.is_empty() {
        return Ok(Admitted::Filtered);
    }
    let parties = upstreams.contact_parties(&contact_id).await?.ok_or_else(outside)?;
    let usage = match route.permission {
        Permission::CallsMonitor => ContactUse::Monitor,
        // Scoring changes nothing in the contact, which has ended.
        Permission::EvaluationsWrite | Permission::CalibrationsScore => ContactUse::Read,
        _ if route.company_scoped() && route.method == http::Method::GET => ContactUse::Read,
        _ => ContactUse::Control,
    };
    let contact = ContactParties {
        company_id: &parties.company_id,
        agent_ids: &parties.agent_ids,
        connected_agent_ids: &parties.connected_agent_ids,
        waiting: parties.waiting,
    };
    if !scope.covers_contact(contact, usage) {
        return Err(outside());
    }
    Ok(if usage == ContactUse::Read { Admitted::Whole } else { Admitted::Filtered })
}

/// Whether the supervisor asks, as its own agent, what any agent may ask. It may also stop listening to a call that has left
/// its scope.
fn is_own_work(scope: &SupervisorScope, route: &Route, request: &DynamicMessage) -> bool {
    let as_agent =
        Grant::of(Role::Agent).allows(route.permission) || route.rpc.name().starts_with("StopListening");
    as_agent && route.agent_scoped() && scope.is_own_agent(&text(request, "agent_id"))
}

fn names_only_covered(scope: &SupervisorScope, route: &Route, request: &DynamicMessage) -> bool {
    let input = route.rpc.input();
    let scoped = SCOPING_FIELDS.iter().any(|it| input.get_field_by_name(it).is_some());
    if !scope.allows(route.permission) || !(scoped || UNSCOPED_RPCS.contains(&route.rpc.name())) {
        return false;
    }
    if route.company_scoped() {
        // The service keeps to the company in the path, whose history also has retired queues and agents.
        let agent_id = text(request, "agent_id");
        let agent_covered = agent_id.is_empty() || !scope.team_limited() || scope.covers(&agent_id);
        return agent_covered && scope.covers(&text(request, "company_id"));
    }
    all_covered(scope, request)
}

fn all_covered(scope: &SupervisorScope, message: &DynamicMessage) -> bool {
    message.fields().all(|(field, value)| {
        value.as_list().unwrap_or(std::slice::from_ref(value)).iter().all(|value| match value {
            Value::String(id) => !holds_ids(field.name()) || scope.covers(id),
            Value::Message(inner) => all_covered(scope, inner),
            _ => true,
        })
    })
}

fn holds_ids(field: &str) -> bool {
    let singular = field.strip_suffix('s').unwrap_or(field);
    ID_FIELDS.iter().any(|ending| singular.ends_with(ending))
}

fn text(message: &DynamicMessage, field: &str) -> String {
    message.get_field_by_name(field).and_then(|it| it.as_str().map(str::to_owned)).unwrap_or_default()
}

/// Drops the elements of an answer's lists that are about a company, queue or agent outside the scope.
pub(crate) fn filter(scope: &SupervisorScope, answer: &mut DynamicMessage) {
    // A contact is shown whole or not at all, and so is the supervisor's own agent.
    if answer.descriptor().name() == "ContactRecord" || scope.is_own_agent(&text(answer, "agent_id")) {
        return;
    }
    for (field, value) in answer.fields_mut() {
        match value {
            Value::Message(inner) => filter(scope, inner),
            Value::List(list) => list.retain_mut(|element| match element {
                Value::Message(inner) => {
                    let covered = is_covered(scope, inner);
                    if covered {
                        filter(scope, inner);
                    }
                    covered
                }
                Value::String(id) => !holds_ids(field.name()) || scope.covers(id),
                _ => true,
            }),
            _ => {}
        }
    }
}

fn is_covered(scope: &SupervisorScope, element: &DynamicMessage) -> bool {
    let covers =
        |field: &str| Some(text(element, field)).filter(|it| !it.is_empty()).map(|it| scope.covers(&it));
    match element.descriptor().name() {
        "DisplayName" => covers("company_id").or_else(|| covers("id")).unwrap_or(true),
        // A trunk carries the calls of all companies, and a row names its worst call.
        "AudioQualityRow" => covers("agent_id") == Some(true) && covers("worst_company_id") != Some(false),
        "ContactRecord" => {
            let segments = element.get_field_by_name("agent_segments");
            let segments = segments.as_ref().and_then(|it| it.as_list()).unwrap_or_default();
            let agent_ids: Vec<String> =
                segments.iter().filter_map(Value::as_message).map(|it| text(it, "agent_id")).collect();
            let company_id = &text(element, "company_id");
            let contact = ContactParties {
                company_id,
                agent_ids: &agent_ids,
                connected_agent_ids: &[],
                waiting: false,
            };
            scope.covers_contact(contact, ContactUse::Read)
        }
        _ => {
            let contact =
                element.get_field_by_name("contact").filter(|_| element.has_field_by_name("contact"));
            let contact_covered =
                contact.as_ref().and_then(|it| it.as_message()).is_none_or(|it| is_covered(scope, it));
            let place_covered = covers("company_id").or_else(|| covers("queue_id")).unwrap_or(true);
            contact_covered && place_covered && covers("agent_id").unwrap_or(true)
        }
    }
}

#[cfg(test)]
mod tests {
    use prost_reflect::DescriptorPool;
    use serde_json::json;
    use trunkline_model::facts::{Agent, DirectoryFact, Queue};
    use trunkline_model::kernel::replay;
    use trunkline_model::samples::{self, id, revision};
    use trunkline_model::vocabulary::Clause;

    use super::*;

    /// Anna's team, which serves Aurora.
    fn scope() -> SupervisorScope {
        let required_skills = vec![Clause::has(id("skl_loans"))];
        let directory: Directory = replay(&[
            revision(1, 0),
            DirectoryFact::QueueDefined(samples::queue("orders")),
            DirectoryFact::QueueDefined(Queue {
                company_id: id("cmp_boreal"),
                required_skills,
                ..samples::queue("loans")
            }),
            DirectoryFact::AgentDefined(Agent { team_id: Some(id("tem_early")), ..samples::agent("anna") }),
            DirectoryFact::AgentDefined(samples::agent("bert")),
        ]);
        let person = Person { teams: vec![id("tem_early")], ..samples::person("sven", Role::Supervisor) };
        SupervisorScope::of(&directory, &person, Timestamp(1)).unwrap()
    }

    #[test]
    fn lists_lose_the_agents_queues_and_contacts_of_others() {
        let pool = DescriptorPool::decode(trunkline_schemas::DESCRIPTOR).unwrap();
        let (anna, bert) = (json!({"agentId": "agt_anna"}), json!({"agentId": "agt_bert"}));
        let (aurora, boreal) = (json!({"companyId": "cmp_aurora"}), json!({"companyId": "cmp_boreal"}));
        let contact =
            |segments: serde_json::Value| json!({"companyId": "cmp_aurora", "agentSegments": segments});
        let (transferred, of_others) = (contact(json!([anna, bert])), contact(json!([bert])));
        for (name, given, expected) in [
            (
                "agent_state.v1.WatchAgentsResponse",
                json!({"agents": [{"agentId": "agt_anna", "slots": [aurora, boreal]}, bert]}),
                json!({"agents": [{"agentId": "agt_anna", "slots": [aurora]}]}),
            ),
            (
                "routing.v1.WatchQueuesResponse",
                json!({"queues": [aurora, boreal], "goneQueueIds": ["que_loans", "que_orders"]}),
                json!({"queues": [aurora], "goneQueueIds": ["que_orders"]}),
            ),
            (
                "reporting.v1.ListContactsResponse",
                json!({"contacts": [transferred, of_others, aurora]}),
                json!({"contacts": [transferred, aurora]}),
            ),
            (
                "reporting.v1.ListCallbacksResponse",
                json!({"callbacks": [{"contact": of_others}, {"contact": aurora}]}),
                json!({"callbacks": [{"contact": aurora}]}),
            ),
            ("reporting.v1.ListTimesheetsResponse", json!({"lines": [anna, bert]}), json!({"lines": [anna]})),
            (
                "reporting.v1.GetAudioQualityResponse",
                json!({
                    "agents": [anna, bert, {"agentId": "agt_anna", "worstCompanyId": "cmp_boreal"}],
                    "trunks": [{"trunkId": "trk_main"}],
                }),
                json!({"agents": [anna]}),
            ),
            (
                "directory.v1.ListNamesResponse",
                json!({"names": [{"id": "agt_anna"}, {"id": "agt_bert"}, {"id": "cmp_boreal"}, {"id": "tem_early"}]}),
                json!({"names": [{"id": "agt_anna"}, {"id": "tem_early"}]}),
            ),
        ] {
            let descriptor = pool.get_message_by_name(&format!("trunkline.{name}")).unwrap();
            let mut answer = DynamicMessage::deserialize(descriptor, given).unwrap();
            filter(&scope(), &mut answer);
            assert_eq!(serde_json::to_value(&answer).unwrap(), expected, "{name}");
        }
    }
}
