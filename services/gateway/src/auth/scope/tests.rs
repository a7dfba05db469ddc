use std::sync::Arc;

use prost_reflect::{DescriptorPool, DynamicMessage, Kind, MessageDescriptor};
use serde_json::json;
use trunkline_directory_rules::{Directory, Grant};
use trunkline_gateway_rules::{IdKind, Limit, SupervisorScope};
use trunkline_model::facts::{Agent, DirectoryFact, Person, Queue, Role};
use trunkline_model::kernel::replay;
use trunkline_model::samples::{self, id, revision};
use trunkline_model::vocabulary::{Clause, SkillLevel, Timestamp};

use super::answer::{AnswerFilter, OWNERS};
use super::request::{UNANCHORED_RPCS, keep_to_itself, open_to_supervisors, resolver};
use crate::surface::{Route, Surface};

/// The messages with a company's ids and no owner field, and what holds them to the scope.
const WITHOUT_OWNER: [(&str, &str); 7] = [
    ("AgentCall", "the filter resolves its contact"),
    ("AgentView", "its contact is that of a slot"),
    ("AudioQualityRow", "the filter reads the company of its worst contact"),
    ("CallInterpreterLine", "it is part of an AgentCall"),
    ("DialPreviewResponse", "the admitted request made the contact"),
    ("PlaceCallResponse", "the admitted request made the contact"),
    ("PromiseCallbackResponse", "the admitted request made the contact"),
];

struct IdField {
    /// Dotted.
    path: String,
    message: String,
    kind: Option<IdKind>,
    /// Whether its message, or one around it, has an owner field.
    owned: bool,
}

/// The id fields of a message at any depth. The gateway reads only ids that are texts and not within maps.
fn id_fields(message: &MessageDescriptor, around: &[String]) -> Vec<IdField> {
    let owned = OWNERS.iter().any(|(field, _)| message.get_field_by_name(field).is_some());
    let around = [around, &[message.full_name().to_owned()]].concat();
    let mut found = Vec::new();
    for field in message.fields() {
        let name = field.name();
        if IdKind::is_id_field(name) {
            let kind = IdKind::of(name).filter(|_| field.kind() == Kind::String);
            found.push(IdField { path: name.to_owned(), message: message.name().to_owned(), kind, owned });
        } else if let Kind::Message(inner) = field.kind()
            && !around.iter().any(|it| it == inner.full_name())
        {
            found.extend(id_fields(&inner, &around).into_iter().map(|it| IdField {
                path: format!("{name}.{}", it.path),
                kind: it.kind.filter(|_| !field.is_map()),
                owned: owned || it.owned,
                message: it.message,
            }));
        }
    }
    found
}

/// The limits of the principals that can call a route.
fn limits(route: &Route) -> Vec<Limit> {
    let allowed = |roles: &[Role]| roles.iter().any(|it| Grant::of(*it).allows(route.permission));
    let client = allowed(&[Role::Manager, Role::Reader]) || Grant::COMPANY_KEY.allows(route.permission);
    let supervisor = allowed(&[Role::Supervisor, Role::Evaluator]) && open_to_supervisors(route);
    let limits = [
        (Limit::Client, client && (route.company_scoped() || route.person_scoped())),
        (Limit::OwnAgent, allowed(&[Role::Agent]) && route.agent_scoped()),
        (Limit::Companies, supervisor),
        (Limit::Teams, supervisor),
    ];
    limits.into_iter().filter(|(_, reaches)| *reaches).map(|(limit, _)| limit).collect()
}

fn unresolved(surface: &Surface) -> Vec<String> {
    let mut findings = Vec::new();
    for route in &surface.routes {
        let (rpc, limits) = (route.rpc.name(), limits(route));
        for field in id_fields(&route.rpc.input(), &[]) {
            let resolved = |limit: &&Limit| field.kind.and(resolver(route, **limit, &field.path)).is_some();
            if let Some(limit) = limits.iter().find(|it| !resolved(it)) {
                findings.push(format!("{rpc}: {} of the request has no resolver for {limit:?}", field.path));
            }
        }
        let of_one_company =
            route.path_fields().any(|it| ["company_id", "queue_id", "contact_id"].contains(&it));
        let mixed = limits.contains(&Limit::Companies) && !of_one_company;
        for field in id_fields(&route.rpc.output(), &[]).iter().filter(|_| !limits.is_empty()) {
            let needs_owner = matches!(
                field.kind,
                Some(IdKind::Contact | IdKind::Offer | IdKind::Thread | IdKind::CompanyRecord)
            );
            let owned = field.owned || WITHOUT_OWNER.iter().any(|(message, _)| *message == field.message);
            if field.kind.is_none() || (mixed && needs_owner && !owned) {
                findings.push(format!("{rpc}: {} of the answer has no resolver", field.path));
            }
        }
    }
    findings
}

#[test]
fn every_id_field_that_a_limited_principal_can_send_or_get_has_a_resolver() {
    let surface = Surface::of_schemas().unwrap();
    assert_eq!(unresolved(&surface), [""; 0], "see \"Adding an RPC\" in proto/README.md");
    for rpc in UNANCHORED_RPCS {
        assert_eq!(surface.routes.iter().filter(|it| it.rpc.name() == rpc).count(), 1, "{rpc}");
    }
}

#[test]
fn an_id_field_of_an_unknown_kind_is_found() {
    let mut schemas = trunkline_schemas::DESCRIPTOR.to_vec();
    while let Some(at) = schemas.windows(15).position(|it| it == b"canned_reply_id") {
        schemas[at] = b'b';
    }
    let surface = Surface::of(&DescriptorPool::decode(schemas.as_slice()).unwrap()).unwrap();
    let findings = unresolved(&surface);
    for expected in [
        "SendReply: banned_reply_id of the request has no resolver for OwnAgent",
        "ListCannedReplies: replies.banned_reply_id of the answer has no resolver",
    ] {
        assert!(findings.iter().any(|it| it == expected), "{findings:?}");
    }
}

/// The team of Anna and Cleo, limited to Aurora. Cleo also serves Boreal.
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
        DirectoryFact::AgentDefined(Agent {
            team_id: Some(id("tem_early")),
            skills: vec![SkillLevel { skill_id: id("skl_loans"), level: 1 }],
            ..samples::agent("cleo")
        }),
    ]);
    let person = Person {
        teams: vec![id("tem_early")],
        companies: vec![id("cmp_aurora")],
        ..samples::person("sven", Role::Supervisor)
    };
    SupervisorScope::of(&directory, &person, Timestamp(1)).unwrap()
}

#[test]
fn answers_lose_the_agents_queues_and_contacts_of_others() {
    let pool = DescriptorPool::decode(trunkline_schemas::DESCRIPTOR).unwrap();
    let (anna, bert) = (json!({"agentId": "agt_anna"}), json!({"agentId": "agt_bert"}));
    let (aurora, boreal) = (json!({"companyId": "cmp_aurora"}), json!({"companyId": "cmp_boreal"}));
    let contact = |segments: serde_json::Value| json!({"companyId": "cmp_aurora", "agentSegments": segments});
    let (transferred, of_others) = (contact(json!([anna, bert])), contact(json!([bert])));
    let cleo = json!({"agentId": "agt_cleo"});
    let kpi = |work: serde_json::Value| json!({"agentId": "agt_anna", "statement": {"work": work}});
    let time = |agent_id: &str, activity: &str| json!({"agentId": agent_id, "activity": activity});
    let handled = |company_id: &str, talk_ms: &str| {
        let segment = json!({"agentId": "agt_anna", "endedAtMs": "9", "talkMs": talk_ms});
        json!({"companyId": company_id, "agentSegments": [segment]})
    };
    for (name, given, expected) in [
        (
            "quality.v1.ListKpisResponse",
            json!({"kpis": [kpi(json!([aurora])), kpi(json!([aurora, boreal])), bert, cleo]}),
            json!({"kpis": [kpi(json!([aurora]))]}),
        ),
        (
            "reporting.v1.ListTimesheetsResponse",
            json!({"lines": [time("agt_anna", "idle"), time("agt_cleo", "idle"), time("agt_cleo", "paused"), boreal]}),
            json!({"lines": [time("agt_anna", "idle"), time("agt_cleo", "paused")]}),
        ),
        (
            "reporting.v1.GetAgentDayResponse",
            json!({"handledCount": 2, "handlingMs": "7", "contacts": [handled("cmp_aurora", "3"), handled("cmp_boreal", "4")]}),
            json!({"handledCount": 1, "handlingMs": "3", "contacts": [handled("cmp_aurora", "3")]}),
        ),
        (
            "agent_state.v1.WatchAgentsResponse",
            json!({"agents": [{"agentId": "agt_anna", "slots": [aurora, boreal]}, bert]}),
            json!({"agents": [{"agentId": "agt_anna", "slots": [aurora]}]}),
        ),
        (
            "agent_state.v1.ListAgentsResponse",
            json!({"agents": [{
                "agentId": "agt_anna", "activity": "AGENT_ACTIVITY_ON_HOLD", "contactId": "ctc_b", "wrapUpEndsAtMs": "7",
                "slots": [{"companyId": "cmp_boreal", "contactId": "ctc_b", "activity": "AGENT_ACTIVITY_ON_HOLD"}],
            }]}),
            json!({"agents": [{"agentId": "agt_anna", "activity": "AGENT_ACTIVITY_TALKING"}]}),
        ),
        (
            "media.v1.WatchCallResponse",
            json!({"call": {"contactId": "ctc_b", "phase": "CALL_PHASE_TALKING", "held": true}}),
            json!({"call": {"phase": "CALL_PHASE_TALKING"}}),
        ),
        ("dialler.v1.TakePreviewResponse", json!({"lead": boreal}), json!({})),
        (
            "workforce.v1.GetWeekRosterResponse",
            json!({"shifts": [anna, bert], "neededCount": [3], "missingCount": [1], "shortfallCount": 1, "skills": [
                {"name": "Orders", "queueIds": ["que_orders"], "neededCount": [2]},
                {"name": "Orders, Loans", "queueIds": ["que_orders", "que_loans"]},
            ]}),
            json!({"shifts": [anna], "skills": [{"name": "Orders", "queueIds": ["que_orders"]}]}),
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
        {
            let [own, other] =
                ["agt_anna", "agt_bert"].map(|it| json!({"companyId": "cmp_aurora", "agentIds": [it]}));
            (
                "channels.v1.ThreadHits",
                json!({"hits": [{"contacts": [other, own]}, {"contacts": [other]}, {"threadId": "thr_notice"}]}),
                json!({"hits": [{"contacts": [own]}, {"threadId": "thr_notice"}]}),
            )
        },
        ("reporting.v1.ListTimesheetsResponse", json!({"lines": [anna, bert]}), json!({"lines": [anna]})),
        (
            "reporting.v1.GetAudioQualityResponse",
            json!({
                "agents": [anna, bert, cleo, {"agentId": "agt_anna", "worstCompanyId": "cmp_boreal"}],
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
        let (scope, agent_id) = (Arc::new(scope()), "agt_anna".to_owned());
        AnswerFilter::Supervisor { scope, agent_id, shared_staff_group: true }.filter(&mut answer, false);
        assert_eq!(serde_json::to_value(&answer).unwrap(), expected, "{name}");
    }
}

#[test]
fn an_agent_speaks_for_itself_alone() {
    let surface = Surface::of_schemas().unwrap();
    let anna = samples::person("anna", Role::Agent);
    for route in surface.routes.iter().filter(|it| limits(it).contains(&Limit::OwnAgent)) {
        assert!(keep_to_itself(&anna, &mut DynamicMessage::new(route.rpc.input())), "{}", route.template);
    }
    for (rpc, json, kept) in [
        ("media.v1.ContactService/TakeContact", r#"{"contactId":"ctc_a"}"#, true),
        ("media.v1.ContactService/TakeContact", r#"{"agentId":"agt_anna"}"#, true),
        ("media.v1.ContactService/TakeContact", r#"{"agentId":"agt_bert"}"#, false),
        ("agent_state.v1.AgentStateService/WatchAgents", "{}", true),
        ("agent_state.v1.AgentStateService/WatchAgents", r#"{"agentIds":["agt_anna","agt_bert"]}"#, false),
    ] {
        let route = surface.rpc(&format!("/trunkline.{rpc}")).unwrap();
        let json: serde_json::Value = serde_json::from_str(json).unwrap();
        let mut message = DynamicMessage::deserialize(route.rpc.input(), json).unwrap();
        assert_eq!(keep_to_itself(&anna, &mut message), kept, "{rpc}");
        let told = serde_json::to_string(&message).unwrap();
        assert!(told.contains("agt_anna") && !told.contains("agt_bert"), "{told}");
    }
}
