//! The floor's alerts, and a supervisor who is limited to a team.

use serde_json::{Value, json};
use tonic::{Request, Response, Status};
use trunkline_gateway::Surface;
use trunkline_model::facts::{Agent, DefinitionKind, DirectoryFact, Person, Queue, Role};
use trunkline_model::samples::{self, id, revision};
use trunkline_model::vocabulary::{AlertKind, Clause, SkillId, SkillLevel, Timestamp};
use trunkline_reporting_api::v1 as pb;
use trunkline_reporting_api::v1::intraday_service_server::IntradayService;

use crate::session::{PASSWORD, cookie, head, portal, sign_in};
use crate::support::{OPERATOR, PATIENCE, Scene};

/// Both companies miss their service level. Anna talks on `ctc_a` and Bert on `ctc_t`, both for Aurora; `ctc_b` is Boreal's.
pub struct Figures;

#[tonic::async_trait]
impl IntradayService for Figures {
    async fn get_intraday(
        &self,
        _: Request<pb::GetIntradayRequest>,
    ) -> Result<Response<pb::GetIntradayResponse>, Status> {
        Ok(Response::new(Default::default()))
    }

    async fn list_abandoned_contacts(
        &self,
        _: Request<pb::ListAbandonedContactsRequest>,
    ) -> Result<Response<pb::ListAbandonedContactsResponse>, Status> {
        Ok(Response::new(Default::default()))
    }

    async fn get_today_figures(
        &self,
        _: Request<pb::GetTodayFiguresRequest>,
    ) -> Result<Response<pb::GetTodayFiguresResponse>, Status> {
        let company = |(company_id, queue_id): (&str, &str)| {
            let service_level = Some(pb::ServiceLevelRatio { numerator: 5, denominator: 10 });
            let counts = Some(pb::ServiceCounts { service_level, ..Default::default() });
            let queue = pb::QueueToday { queue_id: queue_id.to_owned(), counts, ..Default::default() };
            pb::CompanyToday { company_id: company_id.to_owned(), total: counts, queues: vec![queue] }
        };
        let companies = [("cmp_aurora", "que_orders"), ("cmp_boreal", "que_loans")].map(company).to_vec();
        Ok(Response::new(pb::GetTodayFiguresResponse { companies, agents: Vec::new() }))
    }

    async fn get_contact_parties(
        &self,
        request: Request<pb::GetContactPartiesRequest>,
    ) -> Result<Response<pb::GetContactPartiesResponse>, Status> {
        let (company_id, agent_id) = match request.get_ref().contact_id.as_str() {
            "ctc_a" => ("cmp_aurora", "agt_anna"),
            "ctc_t" => ("cmp_aurora", "agt_bert"),
            "ctc_b" => ("cmp_boreal", "agt_anna"),
            _ => return Err(Status::not_found("no such contact")),
        };
        let (company_id, agent_ids) = (company_id.to_owned(), vec![agent_id.to_owned()]);
        let connected_agent_ids = agent_ids.clone();
        Ok(Response::new(pb::GetContactPartiesResponse {
            company_id,
            agent_ids,
            connected_agent_ids,
            waiting: false,
        }))
    }
}

fn in_team(name: &str, team: &str) -> DirectoryFact {
    DirectoryFact::AgentDefined(Agent { team_id: Some(id(team)), ..samples::agent(name) })
}

/// Writes facts, and waits until an answer to the operator has a text.
async fn change(scene: &Scene, facts: Vec<DirectoryFact>, target: &str, text: &str) {
    scene.directory.as_ref().unwrap().write(facts).await;
    let folded = async { while !scene.get(OPERATOR, target).await.body.contains(text) {} };
    tokio::time::timeout(PATIENCE, folded).await.unwrap();
}

/// A scene whose supervisor is limited to Anna's team, which serves Aurora, and that supervisor's headers.
async fn limited() -> (Scene, String) {
    let scene = Scene::new().await;
    let required_skills = vec![Clause::has(id("skl_loans"))];
    let facts = vec![
        revision(2, 0),
        DirectoryFact::QueueDefined(samples::queue("orders")),
        DirectoryFact::QueueDefined(Queue {
            company_id: id("cmp_boreal"),
            required_skills,
            ..samples::queue("loans")
        }),
        in_team("anna", "tem_early"),
        in_team("bert", "tem_late"),
        DirectoryFact::PersonDefined(Person {
            teams: vec![id("tem_early")],
            ..samples::person("supervisor", Role::Supervisor)
        }),
    ];
    change(&scene, facts, "/v1/floor/roster", "agt_bert").await;
    let signed_in = sign_in(&scene, "supervisor", PASSWORD).await;
    assert_eq!(signed_in.json()["companies"].as_array().unwrap().len(), 1);
    (scene, portal(&cookie(&signed_in)))
}

#[tokio::test]
async fn a_supervisor_of_one_company_gets_no_names_of_the_others_agents() {
    let scene = Scene::new().await;
    let mut facts = vec![revision(2, 0)];
    for (company, queue, agent) in [("cmp_aurora", "orders", "anna"), ("cmp_boreal", "loans", "bert")] {
        let skill_id = id::<SkillId>(&format!("skl_{queue}"));
        let required_skills = vec![Clause::has(skill_id.clone())];
        facts.extend([
            DirectoryFact::QueueDefined(Queue {
                company_id: id(company),
                required_skills,
                ..samples::queue(queue)
            }),
            DirectoryFact::AgentDefined(Agent {
                skills: vec![SkillLevel { skill_id, level: 5 }],
                ..samples::agent(agent)
            }),
        ]);
    }
    let companies = vec![id("cmp_aurora")];
    facts.push(DirectoryFact::PersonDefined(Person {
        companies,
        ..samples::person("supervisor", Role::Supervisor)
    }));
    let target = "/v1/companies/cmp_aurora/names";
    change(&scene, facts, target, "agt_bert").await;
    let headers = portal(&cookie(&sign_in(&scene, "supervisor", PASSWORD).await));
    let names = scene.raw(&head("GET", target, &headers, "")).await.body;
    assert_eq!(
        ["que_orders", "agt_anna", "agt_bert"].map(|it| names.contains(it)),
        [true, true, false],
        "{names}"
    );
}

#[tokio::test]
async fn a_supervisor_of_a_team_gets_a_companys_removed_names_and_none_of_another_team() {
    let (scene, headers) = limited().await;
    let facts = vec![
        revision(3, 0),
        DirectoryFact::FlowDefined(samples::flow("orders")),
        revision(4, 1),
        DirectoryFact::DefinitionRetired { kind: DefinitionKind::Flow, key: "flw_orders".to_owned() },
    ];
    let target = "/v1/companies/cmp_aurora/names";
    change(&scene, facts, target, r#""removed":true"#).await;
    let answer = scene.raw(&head("GET", target, &headers, "")).await.json();
    let ids: Vec<_> = answer["names"].as_array().unwrap().iter().map(|it| &it["id"]).collect();
    assert_eq!(ids, ["cmp_aurora", "que_orders", "agt_anna", "flw_orders"]);
}

#[tokio::test]
async fn no_route_gives_a_limited_supervisor_another_company_queue_agent_or_contact() {
    let (scene, headers) = limited().await;
    for (method, template) in Surface::of_schemas().unwrap().paths() {
        let others =
            [("company", "cmp_boreal"), ("queue", "que_loans"), ("agent", "agt_bert"), ("contact", "ctc_t")];
        let target =
            others.iter().fold(template.clone(), |it, (kind, id)| it.replace(&format!("{{{kind}_id}}"), id));
        let named = target != template;
        if !named && method != "GET" {
            continue;
        }
        let body = if method == "POST" { "{}" } else { "" };
        let path = target.replace("{number}", "1").replace(['{', '}'], "");
        let answer = scene.raw(&head(&method, &path, &headers, body)).await;
        assert!(!named || [403, 404].contains(&answer.status), "{method} {target}: {answer:?}");
        assert!(others.iter().all(|(_, id)| !answer.body.contains(id)), "{method} {target}: {answer:?}");
    }
    for (target, body) in [
        ("/v1/contacts/ctc_b:listen", json!({})),
        ("/v1/contacts/ctc_a:move", json!({"queueId": "que_loans"})),
        ("/v1/contacts/ctc_a:push", json!({"agentId": "agt_bert"})),
        ("/v1/agents:changeSkills", json!({"agentIds": ["agt_anna", "agt_bert"]})),
        ("/v1/agents:changeSkills", json!({"agentIds": ["agt_anna"], "skills": [{"skillId": "skl_loans"}]})),
        ("/v1/floor/alerts:acknowledge", json!({"queueIds": ["que_loans"]})),
        ("/v1/companies/cmp_aurora/exports", json!({"what": "contacts"})),
    ] {
        assert_eq!(
            scene.raw(&head("POST", target, &headers, &body.to_string())).await.status,
            404,
            "{target} {body}"
        );
    }
    for (method, target, body, status) in [
        ("POST", "/v1/agents/agt_anna:force", "{}", 200),
        ("GET", "/v1/companies/cmp_aurora/contacts/ctc_a", "", 200),
        ("GET", "/v1/companies/cmp_aurora/contacts/ctc_t/recording", "", 404),
        ("GET", "/v1/companies/cmp_aurora/report?agentId=agt_bert", "", 404),
    ] {
        assert_eq!(scene.raw(&head(method, target, &headers, body)).await.status, status, "{target}");
    }
}

#[tokio::test]
async fn a_limited_supervisor_pages_through_its_scope_and_no_token_names_what_is_outside() {
    let (scene, headers) = limited().await;
    let get = async |query: &str| scene.raw(&head("GET", &format!("/v1/names?{query}"), &headers, "")).await;
    let ids = |answer: &Value| -> Vec<String> {
        answer["names"].as_array().unwrap().iter().map(|it| it["id"].to_string()).collect()
    };
    let mut whole = ids(&get("").await.json());
    whole.sort();
    let (mut paged, mut token, mut page_count) = (Vec::new(), String::new(), 0);
    while page_count == 0 || !token.is_empty() {
        let page = get(&format!("pageSize=1&pageToken={token}")).await;
        assert!(["agt_bert", "cmp_boreal", "que_loans"].iter().all(|id| !page.body.contains(id)), "{page:?}");
        paged.extend(ids(&page.json()));
        (token, page_count) = (page.json()["nextPageToken"].as_str().unwrap().to_owned(), page_count + 1);
    }
    assert_eq!(paged, whole);
    assert!(page_count > whole.len(), "some pages end outside the scope");
    for query in ["pageToken=sealed-00", "pageToken=nonsense"] {
        assert_eq!(get(query).await.json()["reason"], "MALFORMED_PAGE_TOKEN", "{query}");
    }
    assert_eq!(get("pageSize=-1").await.status, 400);
}

#[tokio::test]
async fn a_limited_stream_begins_whole_and_loses_an_agent_who_changes_team() {
    let (scene, headers) = limited().await;
    let watch = async || scene.raw(&head("GET", "/v1/agents:watch?afterIndex=7", &headers, "")).await.body;
    assert!(watch().await.contains("agt_anna"));
    assert!(scene.asked.last().contains("after_index: 0"), "{}", scene.asked.last());
    change(&scene, vec![revision(3, 0), in_team("anna", "tem_night")], "/v1/floor/roster", "tem_night").await;
    let events = watch().await;
    assert!(events.contains("id: 9") && !events.contains("agt_anna"), "{events}");
}

#[tokio::test]
async fn an_acknowledgement_reaches_every_supervisor_and_a_gateway_that_starts_later() {
    let (scene, headers) = limited().await;
    let summary = |answer: Value| -> Vec<String> {
        let text = |it: &Value| {
            format!("{} {}", it["subjects"][0]["queueId"], it["acknowledgedBy"]).replace('"', "")
        };
        answer["alerts"].as_array().unwrap().iter().map(text).collect()
    };
    let open = scene.get(OPERATOR, "/v1/floor/alerts").await.json();
    assert_eq!(open["unavailableServices"], json!(["routing"]));
    assert_eq!(summary(open), ["que_orders ", "que_loans "]);
    assert_eq!(
        summary(scene.get(OPERATOR, "/v1/floor/alerts?teamId=tem_late").await.json()),
        ["que_orders "]
    );
    assert_eq!(scene.get(OPERATOR, "/v1/floor/alerts?teamId=late").await.status, 400);

    let acknowledged = DirectoryFact::AlertsAcknowledged {
        kind: AlertKind::ServiceLevel,
        queue_ids: vec![id("que_orders")],
        agent_ids: Vec::new(),
        author: "ada".to_owned(),
        expires_at: Timestamp(i64::MAX),
    };
    change(&scene, vec![acknowledged], "/v1/floor/alerts", "\"ada\"").await;
    let seen = Scene::raw_to(&scene.second().await, &head("GET", "/v1/floor/alerts", &headers, "")).await;
    assert_eq!(summary(seen.json()), ["que_orders ada"]);
}

#[tokio::test]
async fn alerts_ask_agent_state_only_for_the_changes_since_its_last_answer() {
    let scene = Scene::new().await;
    let continued = async {
        scene.get(OPERATOR, "/v1/floor/alerts").await;
        while !scene.asked.last().contains("after_index: 7, stale_ok: true") {
            scene.get(OPERATOR, "/v1/floor/alerts").await;
        }
    };
    tokio::time::timeout(PATIENCE, continued).await.unwrap();
}
