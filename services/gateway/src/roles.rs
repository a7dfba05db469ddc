//! What each role may use: one table over the annotated routes. What the table does not name is for administrators.

use http::Method;
use prost_reflect::{DynamicMessage, ReflectMessage, Value};
use trunkline_domain::facts::{Person, Role};
use trunkline_runtime::keys::Caller;

use crate::surface::Route;

/// How far a client reaches on a route.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Reach {
    /// Everything there.
    All,
    /// Its own companies.
    Companies,
    /// The agent that it is.
    Itself,
    /// Nothing.
    Nothing,
}

use Reach::{All, Companies as Own, Itself, Nothing as No};

/// Method and beginning of the template; then supervisor, agent, manager, reader. The first row that fits counts.
const TABLE: &[(Method, &str, [Reach; 4])] = &[
    (Method::GET, "/v1/companies/{company_id}/contacts/{contact_id}/recording", [All, No, Own, No]),
    (Method::GET, "/v1/companies/{company_id}/", [All, No, Own, Own]),
    (Method::POST, "/v1/companies/{company_id}/disputes", [No, No, Own, No]),
    (Method::POST, "/v1/companies/{company_id}/exports", [All, No, Own, No]),
    (Method::DELETE, "/v1/companies/{company_id}/exports", [All, No, Own, No]),
    (Method::POST, "/v1/companies/{company_id}/schedules", [All, No, Own, No]),
    (Method::DELETE, "/v1/companies/{company_id}/schedules", [All, No, Own, No]),
    (Method::POST, "/v1/companies/{company_id}/contacts", [All, No, No, No]),
    (Method::POST, "/v1/companies/{company_id}/callbacks", [All, No, No, No]),
    (Method::POST, "/v1/agents/{agent_id}:force", [All, No, No, No]),
    (Method::POST, "/v1/agents/{agent_id}:", [All, Itself, No, No]),
    (Method::POST, "/v1/agents/{agent_id}/callbacks", [All, Itself, No, No]),
    (Method::GET, "/v1/agents/{agent_id}/contacts/", [All, Itself, No, No]),
    (Method::GET, "/v1/agents/{agent_id}/wrapUpDraft", [All, Itself, No, No]),
    (Method::GET, "/v1/agents/{agent_id}/callQueues", [All, Itself, No, No]),
    (Method::GET, "/v1/agents:watch", [All, Itself, No, No]),
    (Method::GET, "/v1/agents", [All, No, No, No]),
    (Method::POST, "/v1/contacts/{contact_id}:takeOver", [All, No, No, No]),
    (Method::POST, "/v1/contacts/{contact_id}:take", [All, Itself, No, No]),
    (Method::POST, "/v1/contacts/{contact_id}:decline", [All, Itself, No, No]),
    (Method::POST, "/v1/contacts/{contact_id}:complete", [All, Itself, No, No]),
    (Method::POST, "/v1/contacts/{contact_id}:transfer", [All, Itself, No, No]),
    (Method::POST, "/v1/contacts/{contact_id}:consult", [All, Itself, No, No]),
    (Method::POST, "/v1/contacts/{contact_id}:join", [All, Itself, No, No]),
    (Method::POST, "/v1/contacts/{contact_id}:handOver", [All, Itself, No, No]),
    (Method::POST, "/v1/contacts/{contact_id}:resume", [All, Itself, No, No]),
    (Method::POST, "/v1/contacts/{contact_id}:record", [All, Itself, No, No]),
    (Method::POST, "/v1/contacts/{contact_id}:", [All, No, No, No]),
    (Method::GET, "/v1/contacts/", [All, No, No, No]),
    (Method::GET, "/v1/queues", [All, No, No, No]),
    (Method::POST, "/v1/queues/", [All, No, No, No]),
    (Method::GET, "/v1/staffing", [All, No, No, No]),
    (Method::GET, "/v1/timesheets", [All, No, No, No]),
    (Method::GET, "/v1/reporting/", [All, No, No, No]),
    (Method::GET, "/v1/billing/", [All, No, No, No]),
];

/// How far a client reaches on a route.
pub(crate) fn reach(caller: &Caller, route: &Route) -> Reach {
    match caller {
        Caller::Operator => All,
        Caller::Company(_) if route.company_scoped() => Own,
        Caller::Company(_) => No,
        Caller::Person(person) => of_role(person.role, &route.method, &route.template),
    }
}

fn of_role(role: Role, method: &Method, template: &str) -> Reach {
    let column = match role {
        Role::Administrator => return All,
        Role::Supervisor => 0,
        Role::Agent => 1,
        Role::Manager => 2,
        Role::Reader => 3,
    };
    let row = TABLE.iter().find(|(of, path, _)| of == method && template.starts_with(path));
    row.map_or(No, |(_, _, reach)| reach[column])
}

/// Whether a client may use a route, as far as its path says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Access {
    /// It may.
    Granted,
    /// The client sees that it is there, and its role does not allow it.
    Forbidden,
    /// For this client there is nothing.
    Hidden,
}

/// Decides by the company that the path or the request names.
pub(crate) fn access(caller: &Caller, route: &Route, company_id: Option<&str>) -> Access {
    let sees = company_id.is_some_and(|company_id| caller.sees(company_id));
    match (reach(caller, route), caller) {
        (All | Itself, _) => Access::Granted,
        (Own, _) if sees => Access::Granted,
        (No, Caller::Person(person)) if sees || person.role == Role::Supervisor => Access::Forbidden,
        (Own | No, _) => Access::Hidden,
    }
}

/// Keeps an agent to itself: a request that names no agent is about the agent that asks. `false` when it names another.
pub(crate) fn keep_to_itself(person: &Person, message: &mut DynamicMessage) -> bool {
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

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use trunkline_domain::samples;

    use super::*;
    use crate::surface::Surface;

    fn caller(role: Role) -> Caller {
        Caller::Person(Arc::new(samples::person("ines", role)))
    }

    /// What is asked of every route there is, also of those that come later.
    #[test]
    fn no_route_shows_a_client_another_company_or_lets_a_reader_change_anything() {
        let surface = Surface::of_schemas().unwrap();
        for route in &surface.routes {
            let name = format!("{} {}", route.method, route.template);
            let of = |role, company_id| access(&caller(role), route, Some(company_id));
            for role in [Role::Agent, Role::Manager, Role::Reader] {
                let other = of(role, "cmp_boreal");
                assert!(other == Access::Hidden || reach(&caller(role), route) == Itself, "{name} {role:?}");
            }
            for company_id in ["cmp_aurora", "cmp_boreal"] {
                assert_eq!(of(Role::Administrator, company_id), Access::Granted, "{name}");
                if route.method != Method::GET {
                    assert_ne!(of(Role::Reader, company_id), Access::Granted, "{name}");
                }
                if ["/v1/directory", "/v1/billing", "/v1/raft", "/v1/people", "/v1/keys"]
                    .iter()
                    .any(|it| route.template.starts_with(it))
                    && route.method != Method::GET
                {
                    assert_eq!(of(Role::Supervisor, company_id), Access::Forbidden, "{name}");
                }
            }
            if reach(&caller(Role::Agent), route) == Itself {
                let mut message = DynamicMessage::new(route.rpc.input());
                let anna = samples::person("anna", Role::Agent);
                assert!(keep_to_itself(&anna, &mut message), "{name} can say which agent it is about");
            }
        }
    }

    #[test]
    fn each_role_reaches_as_far_as_its_work() {
        for (method, template, reaches) in [
            (Method::GET, "/v1/companies/{company_id}/invoices", [All, No, Own, Own]),
            (Method::POST, "/v1/companies/{company_id}/disputes/{dispute_id}:withdraw", [No, No, Own, No]),
            (Method::DELETE, "/v1/companies/{company_id}/schedules/{schedule_id}", [All, No, Own, No]),
            (Method::POST, "/v1/companies/{company_id}/contacts/{contact_id}:close", [All, No, No, No]),
            (Method::POST, "/v1/companies/{company_id}/whatever", [No; 4]),
            (Method::POST, "/v1/agents/{agent_id}:goReady", [All, Itself, No, No]),
            (Method::POST, "/v1/agents/{agent_id}:force", [All, No, No, No]),
            (Method::POST, "/v1/directory:apply", [No; 4]),
            (Method::GET, "/v1/directory/planned", [No; 4]),
            (Method::GET, "/v1/margin/{company_id}", [No; 4]),
        ] {
            let roles = [Role::Supervisor, Role::Agent, Role::Manager, Role::Reader];
            assert_eq!(roles.map(|role| of_role(role, &method, template)), reaches, "{method} {template}");
            assert_eq!(of_role(Role::Administrator, &method, template), All);
        }
        // Each row is about a route.
        let surface = Surface::of_schemas().unwrap();
        for (method, path, _) in TABLE {
            let there = surface.routes.iter().any(|it| it.method == *method && it.template.starts_with(path));
            assert!(there, "{method} {path}");
        }
    }

    #[test]
    fn an_agent_speaks_for_itself_alone() {
        let surface = Surface::of_schemas().unwrap();
        let anna = samples::person("anna", Role::Agent);
        for (rpc, json, kept) in [
            ("media.v1.ContactService/TakeContact", r#"{"contactId":"ctc_a"}"#, true),
            ("media.v1.ContactService/TakeContact", r#"{"agentId":"agt_anna"}"#, true),
            ("media.v1.ContactService/TakeContact", r#"{"agentId":"agt_bert"}"#, false),
            ("agent_state.v1.AgentStateService/WatchAgents", "{}", true),
            (
                "agent_state.v1.AgentStateService/WatchAgents",
                r#"{"agentIds":["agt_anna","agt_bert"]}"#,
                false,
            ),
        ] {
            let route = surface.rpc(&format!("/trunkline.{rpc}")).unwrap();
            let json: serde_json::Value = serde_json::from_str(json).unwrap();
            let mut message = DynamicMessage::deserialize(route.rpc.input(), json).unwrap();
            assert_eq!(keep_to_itself(&anna, &mut message), kept, "{rpc}");
            let told = serde_json::to_string(&message).unwrap();
            assert!(told.contains("agt_anna") && !told.contains("agt_bert"), "{told}");
        }
    }
}
