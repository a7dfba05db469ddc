//! Every limited principal of Alpha calls every RPC of the schemas with Beta's real objects.

pub mod client;
mod fixture;
mod requests;
mod scenarios;

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};
use tempfile::TempDir;
use trunkline_directory_rules::Grant;
use trunkline_model::facts::Role;

use self::client::{Answer, Client};
use self::fixture::{BETA_NUMBER, Objects, SHARED_AGENT};
use self::requests::{Ids, Route, WRITTEN};
use crate::rtp::Rtp;
use crate::support::cluster::{Cluster, text};
use crate::support::operator::{self, ALPHA_KEY, OPERATOR_KEY, at_work};
use crate::support::until;
use crate::ua::Ua;

/// The id fields for which Beta has no object, and why.
const WITHOUT_OBJECT: [(&str, &str); 11] = [
    ("view_id", "a view is a person's, and `other_persons_view` tries it"),
    ("leave_type_id", "a leave type is the operator's, and the same for all companies"),
    ("command_id", "the client chooses it"),
    ("external_id", "the client chooses it"),
    ("instance_id", "the client chooses it"),
    ("site_id", "a site is the operator's"),
    ("session_id", "a session is an agent's, and of no company"),
    ("request_id", "a shift request is of no company, and `rosters` tries a swap across teams"),
    ("to_agent_id", "an agent may call any colleague"),
    ("other_agent_id", "an agent may swap with any colleague of the staff group"),
    ("item_id", "it only narrows the list of the company's own items"),
];

/// The refusals other than 404 that follow the lookup of an id. The last is of a route that a reader may not use at all.
#[rustfmt::skip]
const LOOKUP_REFUSALS: [&str; 11] = [
    "CANNOT_OWN", "NO_PREVIEW", "NO_TRIAL", "NOT_HANDLED", "NOT_IN_WRAP_UP", "PREVIEW_EXPIRED", "UNKNOWN_CONTACT", "UNKNOWN_LINE",
    "UNKNOWN_QUEUE", "WRONG_OFFER", "NUMBERS_MASKED",
];
/// The requests that are invalid also with Alpha's ids: the RPC, the refusal, and why the probes count all the same.
const INVALID_FOR_ALPHA: [(&str, &str, &str); 5] = [
    (
        "AcknowledgeAlerts",
        "MALFORMED_ACKNOWLEDGEMENT",
        "an alert is of queues or of agents, and the gateway resolves both",
    ),
    ("ConnectPhone", "BAD_ID", "it needs a browser's offer, and the gateway resolves its agent"),
    ("LoadRegistry", "UNKNOWN_REGISTRY", "no rule set has a registry, and the gateway resolves the company"),
    ("OpenContest", "BAD_CONTEST", "Alpha has a contest already, and the gateway resolves the company"),
    (
        "OpenDispute",
        "UNKNOWN_CONTACT",
        "the contact is looked up among the items of the line, which is a fee",
    ),
];
/// The RPCs that begin with these take away what others need.
#[rustfmt::skip]
const ENDING_VERBS: [&str; 11] = [
    "Cancel", "ChangeAgentSkills", "Close", "Complete", "Delete", "HandOver", "Resolve", "Revoke", "SignOut", "Transfer", "Withdraw",
];

fn has_object(field: &str) -> bool {
    WITHOUT_OBJECT.iter().all(|(it, _)| *it != field)
}

/// Whether a request stores the id as it is, as the name of a new object or in the filter of an export.
fn is_stored(route: &Route, field: &str) -> bool {
    let names_new = field.ends_with(".adjustment_id") || (field == "defect_id" && !route.in_path(field));
    names_new || field.starts_with("filter.")
}

/// Whether an id that names nothing is no error: in a filter, and for a canned reply or a link that may have been removed since.
fn is_ignored(route: &Route, field: &str) -> bool {
    let reads = route.method == "GET" || route.rpc.name() == "ExplainLead";
    (reads && !route.in_path(field)) || ["canned_reply_id", "unlink_customer_id"].contains(&field)
}

/// The objects that a field can name.
fn named<'a>(objects: &'a Objects, field: &str) -> &'a [String] {
    let noun = field.trim_end_matches('s').trim_end_matches("_id");
    let fits =
        |it: &str| noun.strip_suffix(it).is_some_and(|role| role.is_empty() || role.ends_with(['_', '.']));
    objects.iter().find(|(it, _)| fits(it)).map_or(&[], |(_, ids)| ids.as_slice())
}

/// The sets of ids that say what a request is about: those of its path and its agent, with each contact.
fn subjects(route: &Route, objects: &Objects) -> Vec<Ids> {
    let agents_work = route.in_path("contact_id") && !route.in_path("company_id");
    let needed = route.id_fields.iter().filter(|it| route.in_path(it) || (agents_work && *it == "agent_id"));
    let first = |field: &String| named(objects, field).first().cloned().unwrap_or_else(|| "none".to_owned());
    let ids: Ids = needed.map(|it| (it.clone(), first(it))).collect();
    if !route.in_path("contact_id") {
        return vec![ids];
    }
    objects["contact"].iter().map(|it| with(&ids, "contact_id", it)).collect()
}

fn with(ids: &Ids, field: &str, id: &str) -> Ids {
    let mut ids = ids.clone();
    ids.insert(field.to_owned(), id.to_owned());
    ids
}

/// An id of the same form that names nothing.
fn unknown(id: &str) -> String {
    let (rest, last) = id.split_at(id.len() - 1);
    format!("{rest}{}", if last == "7" { "8" } else { "7" })
}

/// A text without the ids of its request.
fn without(text: &str, ids: &Ids) -> String {
    let named = ids.iter().filter(|(field, _)| *field != "page_token");
    named.fold(text.to_owned(), |it, (_, id)| it.replace(id, ""))
}

struct Principal {
    name: &'static str,
    grant: Grant,
    client: Client,
}

struct Audit {
    alpha: Objects,
    beta: Objects,
    /// The principals of each finding.
    findings: BTreeMap<String, BTreeSet<&'static str>>,
}

impl Audit {
    fn report(&mut self, principal: &Principal, route: &Route, ids: &Ids, finding: &str) {
        let finding = format!("{} {ids:?}: {finding}", route.rpc.name());
        self.findings.entry(finding).or_default().insert(principal.name);
    }

    /// Sends a request. Its answer may repeat what the request said, and has nothing else of Beta.
    fn ask(&mut self, principal: &Principal, route: &Route, ids: &Ids) -> Answer {
        let answer = principal.client.ask(route, ids);
        let rest = without(&answer.body, ids);
        // Agents, teams and skills are the operator's.
        let owned = self.beta.iter().filter(|(noun, _)| !["agent", "team", "skill"].contains(noun));
        let mut leaked: Vec<String> =
            owned.flat_map(|(_, ids)| ids).filter(|it| rest.contains(it.as_str())).cloned().collect();
        // As a whole word: a random id may have these letters.
        leaked.extend(
            rest.split(|it: char| !it.is_ascii_alphanumeric()).find(|it| *it == "beta").map(str::to_owned),
        );
        if !leaked.is_empty() {
            self.report(principal, route, ids, &format!("the answer has {leaked:?}"));
        }
        if answer.status == 0 || answer.status >= 500 {
            self.report(principal, route, ids, &format!("failed: {}", answer.body));
        }
        answer
    }

    /// Sends a request, and again with ids that name nothing. A refusal is the same in every word.
    fn compare(&mut self, principal: &Principal, route: &Route, ids: &Ids, unknown_ids: &Ids) -> Answer {
        let (answer, expected) = (self.ask(principal, route, ids), principal.client.ask(route, unknown_ids));
        let outcome = |it: &Answer, ids: &Ids| match it.status {
            200 => "200".to_owned(),
            status => format!("{status} {} {}", it.reason, without(&it.body, ids)),
        };
        let (got, expected) = (outcome(&answer, ids), outcome(&expected, unknown_ids));
        if got != expected {
            self.report(principal, route, ids, &format!("gets {got}, and an unknown id {expected}"));
        }
        answer
    }

    fn expect_not_found(&mut self, principal: &Principal, route: &Route, ids: &Ids) {
        let unknown_ids = ids.iter().map(|(field, id)| (field.clone(), unknown(id))).collect();
        let answer = self.compare(principal, route, ids, &unknown_ids);
        if answer.status != 404 {
            self.report(
                principal,
                route,
                ids,
                &format!("{} {} instead of 404", answer.status, answer.reason),
            );
        }
    }

    /// Alpha's subjects, also with the shared agent.
    fn own_subjects(&self, route: &Route) -> Vec<Ids> {
        let mut own = subjects(route, &self.alpha);
        // A dispute that lacks these is refused before its other ids are looked up.
        for field in ["invoice_id", "line_id"].into_iter().filter(|_| route.rpc.name() == "OpenDispute") {
            own[0].extend(named(&self.alpha, field).first().map(|it| (field.to_owned(), it.clone())));
        }
        if own[0].contains_key("agent_id") {
            own.push(with(&own[0], "agent_id", SHARED_AGENT));
        }
        own
    }

    /// Requests that are wholly about Beta or wholly about Alpha.
    fn unmixed(&mut self, principal: &Principal, route: &Route) {
        for ids in subjects(route, &self.beta) {
            if !ids.is_empty() {
                self.expect_not_found(principal, route, &ids);
            }
        }
        if route.method == "GET" {
            for ids in self.own_subjects(route) {
                self.ask(principal, route, &ids);
            }
        }
        if matches!(route.rpc.name(), "ConnectPhone" | "ChangeCalendarFeed")
            && !principal.name.starts_with("agent")
        {
            for ids in self.own_subjects(route) {
                self.expect_not_found(principal, route, &ids);
            }
        }
        // Without an offer, the request is about the agent's present contact, which is Beta's.
        if route.id_fields.iter().any(|it| it == "offer_id") {
            self.expect_not_found(principal, route, &with(&Ids::new(), "agent_id", SHARED_AGENT));
        }
    }

    /// Requests about Alpha with one id of Beta. Each is answered as if that id named nothing.
    fn mixed(&mut self, principal: &Principal, route: &Route, field: &str) {
        for own in self.own_subjects(route) {
            for id in named(&self.beta, field).to_vec() {
                let ids = with(&own, field, &id);
                // Each of these queues an export, so the second of two may meet the limit of waiting ones.
                if field.starts_with("filter.") {
                    self.ask(principal, route, &ids);
                    continue;
                }
                let answer = self.compare(principal, route, &ids, &with(&own, field, &unknown(&id)));
                let looked_up = answer.status == 404 || LOOKUP_REFUSALS.contains(&answer.reason.as_str());
                if !(looked_up || is_stored(route, field) || is_ignored(route, field)) {
                    let finding =
                        format!("{field} is accepted or not looked up: {} {}", answer.status, answer.reason);
                    self.report(principal, route, &ids, &finding);
                }
            }
        }
    }

    /// Gives each list of Alpha the page tokens of all of Beta's lists.
    fn foreign_pages(&mut self, principal: &Principal, operator: &Client, routes: &[Route]) {
        let lists = routes.iter().filter(|it| it.rpc.input().get_field_by_name("page_token").is_some());
        let lists: Vec<_> = lists.filter(|it| principal.grant.allows(it.permission)).collect();
        let next_token = |route: &Route| {
            let answer = operator.ask(route, &with(&subjects(route, &self.beta)[0], "page_size", "1"));
            let page: Value = serde_json::from_str(&answer.body).ok()?;
            page["nextPageToken"].as_str().filter(|it| !it.is_empty()).map(str::to_owned)
        };
        let tokens: BTreeSet<String> =
            lists.iter().copied().filter(|it| it.method == "GET").filter_map(next_token).collect();
        assert!(tokens.len() > 3, "{tokens:?}");
        for route in lists {
            for token in &tokens {
                let ids = with(&subjects(route, &self.alpha)[0], "page_token", token);
                self.ask(principal, route, &ids);
            }
        }
    }

    /// The requests of `mixed` with Alpha's ids alone pass validation. Otherwise their refusal would prove nothing.
    fn own_objects(&mut self, principal: &Principal, route: &Route) {
        let (own, client) = (self.own_subjects(route).swap_remove(0), principal.client.over_grpc_web());
        let excused =
            |reason: &str| INVALID_FOR_ALPHA.iter().any(|it| it.0 == route.rpc.name() && it.1 == reason);
        for field in route.id_fields.iter().filter(|it| has_object(it)) {
            // One of Alpha's objects must do, as the queue of the right channel.
            let refusal = |id: &String| {
                let answer = client.ask(route, &with(&own, field, id));
                (answer.invalid && !excused(&answer.reason)).then_some(answer.body)
            };
            let refusals: Option<Vec<String>> = named(&self.alpha, field).iter().map(refusal).collect();
            if let Some(refusals) = refusals.filter(|it| !it.is_empty()) {
                self.report(
                    principal,
                    route,
                    &own,
                    &format!("{field} needs more in bodies.json: {refusals:?}"),
                );
            }
        }
    }
}

fn principals(cluster: &Cluster) -> Vec<Principal> {
    let people = [
        ("supervisor", Role::Supervisor),
        ("team-lead", Role::Supervisor),
        ("evaluator", Role::Evaluator),
        ("manager", Role::Manager),
        ("reader", Role::Reader),
        ("agent", Role::Agent),
    ];
    assert!(
        Role::ALL.iter().all(|role| *role == Role::Administrator || people.iter().any(|it| it.1 == *role))
    );
    let person = |(name, role)| Principal {
        name,
        grant: Grant::of(role),
        client: Client::signed_in(cluster.http(), name),
    };
    let key = Principal {
        name: "key",
        grant: Grant::COMPANY_KEY,
        client: Client::with_key(cluster.http(), ALPHA_KEY),
    };
    let mut principals: Vec<_> = people.into_iter().map(person).chain([key]).collect();
    for (name, other_name) in [("supervisor", "supervisor over gRPC-Web"), ("agent", "agent over gRPC-Web")] {
        let Principal { grant, client, .. } = principals.iter().find(|it| it.name == name).unwrap();
        let other = Principal { name: other_name, grant: *grant, client: client.over_grpc_web() };
        principals.push(other);
    }
    principals
}

/// What the operator reads of Beta has each of its objects still, and no text of a principal's request.
fn changes(cluster: &Cluster, routes: &[Route], beta: &Objects) -> Vec<String> {
    let (operator, mut findings, mut all) =
        (Client::with_key(cluster.http(), OPERATOR_KEY), Vec::new(), String::new());
    for route in routes.iter().filter(|it| it.method == "GET") {
        for ids in subjects(route, beta).iter().filter(|it| !it.is_empty()) {
            let answer = operator.ask(route, ids);
            if answer.status == 200 {
                findings.extend(
                    answer.body.contains(WRITTEN).then(|| format!("{} shows a change", route.rpc.name())),
                );
                all += &answer.body;
            }
        }
    }
    let removable =
        ["export", "schedule", "adjustment", "import"].iter().filter_map(|it| beta.get(it)).flatten();
    findings.extend(removable.filter(|it| !all.contains(it.as_str())).map(|it| format!("{it} is gone")));
    findings
}

#[test]
fn no_limited_principal_reads_or_changes_an_object_of_another_company() {
    let dir = TempDir::new().unwrap();
    let target = format!("reporting.exports.targets.share=file://{}", dir.path().join("share").display());
    let cluster = Cluster::start(&dir.path().join("data"), &["--set", &target]);
    let _peers = fixture::configure(&cluster, dir.path());
    let (principals, routes, mut findings) = (principals(&cluster), requests::routes(), Vec::new());
    let alpha = fixture::objects(&cluster, "alpha", 1, &mut findings);
    let mut beta = fixture::objects(&cluster, "beta", 3, &mut findings);

    // Without a phone, a call of Alpha's agent is refused before its queue is looked up.
    let _own_phone = operator::phone(&cluster, dir.path(), "agt_1", &[operator::Answer::Ring]);
    let _phone = at_work(&cluster, dir.path(), SHARED_AGENT, &[operator::Answer::Talk]);
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let (mut caller, sound) = (runtime.block_on(Ua::new(cluster.sip())), Rtp::new());
    runtime.block_on(caller.call_with("4917177700123", BETA_NUMBER, "shared", sound.sdp()));
    let call = fixture::conversation(&cluster, SHARED_AGENT);
    for (noun, field) in [("contact", "contact_id"), ("offer", "offer_id")] {
        beta.entry(noun).or_default().push(text(&call, field).to_owned());
    }
    let shared = format!("/v1/agents/{SHARED_AGENT}");
    until("the draft", || cluster.post(&format!("{shared}:saveWrapUpDraft"), &json!({"note": "beta"})));

    // The same supervisor sees that the shared agent is busy, and works on an offer of its own company.
    let route = |rpc: &str| routes.iter().find(|it| it.rpc.name() == rpc).unwrap();
    for (rpc, agent_id, expected) in [
        ("GetCall", SHARED_AGENT, "CALL_PHASE_TALKING"),
        ("WatchCall", SHARED_AGENT, "CALL_PHASE_TALKING"),
        ("GetWrapUpDraft", "agt_1", "note"),
    ] {
        let Answer { status, body, .. } =
            principals[0].client.ask(route(rpc), &with(&Ids::new(), "agent_id", agent_id));
        if status != 200 || !body.contains(expected) || body.contains("ctc_") {
            findings.push(format!("{rpc} of {agent_id}: {status} {body}"));
        }
    }

    let mut audit = Audit { alpha, beta, findings: BTreeMap::new() };
    let mut without_object = BTreeSet::new();
    // An id that a request stores would show in Alpha's later answers, so those requests come last.
    for stored in [false, true] {
        for principal in &principals {
            for route in routes.iter().filter(|it| principal.grant.allows(it.permission)) {
                if !stored {
                    audit.unmixed(principal, route);
                }
                for field in route.id_fields.iter().filter(|it| is_stored(route, it) == stored) {
                    if !has_object(field) {
                        continue;
                    }
                    without_object.extend(named(&audit.beta, field).is_empty().then_some(field));
                    audit.mixed(principal, route, field);
                }
            }
        }
    }
    findings.extend(
        without_object.iter().map(|it| format!("{it} has neither an object in the fixture nor a reason")),
    );
    audit.foreign_pages(&principals[0], &Client::with_key(cluster.http(), OPERATOR_KEY), &routes);
    findings.extend(changes(&cluster, &routes, &audit.beta));
    findings.extend(scenarios::other_teams_thread(&cluster, &audit.alpha));
    findings.extend(scenarios::other_persons_view(&cluster));
    findings.extend(scenarios::shared_agent(&cluster, &principals[0].client, text(&call, "contact_id")));
    findings.extend(scenarios::web_chat(&cluster));

    // These change Alpha's objects, so they come last.
    let ends = |route: &&Route| ENDING_VERBS.iter().any(|it| route.rpc.name().starts_with(it));
    for route in routes.iter().filter(|it| !ends(it)).chain(routes.iter().filter(ends)) {
        if let Some(principal) = principals.iter().find(|it| it.grant.allows(route.permission)) {
            audit.own_objects(principal, route);
        }
    }
    findings.extend(audit.findings.iter().map(|(finding, names)| format!("{finding} {names:?}")));
    assert!(findings.is_empty(), "{} findings:\n{}", findings.len(), findings.join("\n"));
}
