//! Companies that share agents: what each is guaranteed, and what its flood does to the others. Each test
//! tells one story.

use std::collections::BTreeMap;

use super::bench::*;
use super::*;
use crate::choose::shares::precedence;
use trunkline_model::facts::*;
use trunkline_model::samples;
use trunkline_model::vocabulary::*;

/// A company with this name and share, and its queue.
pub(crate) fn sharing(name: &str, share: Share) -> [DirectoryFact; 2] {
    let company = Company { share, ..samples::company(name) };
    let mut queue = queue(name);
    if let DirectoryFact::QueueDefined(queue) = &mut queue {
        queue.company_id = company.company_id.clone();
    }
    [DirectoryFact::CompanyDefined(company), queue]
}

pub(crate) fn of(company: &str, mut fact: ContactFact) -> ContactFact {
    if let ContactFact::ContactQueueRequested { company_id, queue_id, .. } = &mut fact {
        *company_id = CompanyId::from_name(company).unwrap();
        *queue_id = QueueId::from_name(company).unwrap();
    }
    fact
}

/// The same reservation for a contact of this company.
pub(crate) fn at_work_for(company: &CompanyId, mut fact: AgentFact) -> AgentFact {
    if let AgentFact::AgentReserved { company_id, .. } = &mut fact {
        company_id.clone_from(company);
    }
    fact
}

pub(crate) fn share(guaranteed_agent_count: u32, quota_agent_count: u32, agent_count_max: u32) -> Share {
    Share { guaranteed_agent_count, quota_agent_count, agent_count_max, waiting_count_max: 0 }
}

/// Agents who answer every offer at once.
pub(crate) struct Floor {
    pub bench: RouterFixture,
    seen: usize,
    token: u64,
    /// The offer, the contact and the token of each agent who talks.
    talks: BTreeMap<String, (String, String, u64)>,
}

impl Floor {
    pub(crate) fn new(companies: &[(&str, Share)], agents: &[&str]) -> Self {
        let definitions = companies.iter().flat_map(|(name, share)| sharing(name, *share));
        let definitions = definitions.chain(agents.iter().map(|name| agent(name, &[]))).collect();
        let mut bench = RouterFixture::new(1, definitions);
        agents.iter().for_each(|name| bench.comes(name));
        Self { seen: bench.outputs.len(), bench, token: 0, talks: BTreeMap::new() }
    }

    /// A contact comes. Returns which contacts were connected with which agents.
    fn calls(&mut self, company: &str, name: &str) -> String {
        let fact = of(company, requested(name, 0, self.bench.now, &[]));
        self.bench.tell_contacts(vec![fact]);
        self.answers()
    }

    /// A conversation ends, and the facts in `and` happen at the same instant. Returns the new connections.
    pub(crate) fn ends(&mut self, agent: &str, and: Vec<AgentFact>) -> String {
        let (offer, contact, token) = self.talks.remove(agent).unwrap();
        let mut facts = vec![released(agent, &offer, &contact, token, ReleaseOutcome::Completed)];
        facts.extend(and);
        self.bench.tell_agents(facts);
        self.answers()
    }

    pub(crate) fn answers(&mut self) -> String {
        let mut connected_now = Vec::new();
        while let Some(output) = self.bench.outputs.get(self.seen).cloned() {
            self.seen += 1;
            let Output::Reserve(wishes) = output else { continue };
            for wish in wishes {
                self.token += 1;
                let name = |id: &dyn ToString| id.to_string()[4..].to_owned();
                let (agent, contact, offer) =
                    (name(&wish.agent_id), name(&wish.contact_id), name(&wish.offer_id));
                let held = reserved(&agent, &offer, &contact, self.token, 1);
                self.bench.granted(&offer, self.token);
                self.bench.tell_agents(vec![
                    at_work_for(&wish.company_id, held),
                    accepted(&agent, &offer, &contact, self.token),
                ]);
                self.bench.tell_contacts(vec![connected(&contact, &offer, &agent)]);
                connected_now.push(format!("{contact} {agent}"));
                self.talks.insert(agent, (offer, contact, self.token));
            }
        }
        connected_now.join(", ")
    }

    /// The same floor after the owner of the partition has died.
    pub(crate) fn restarted(self, epoch: u64) -> Self {
        let bench = self.bench.restarted(epoch);
        Self { seen: bench.outputs.len(), bench, ..self }
    }

    fn explained(&self, name: &str) -> (WaitReason, Option<String>) {
        let it = self.bench.router.explain(&contact_id(name)).unwrap();
        (it.why.clone(), it.share.decides())
    }
}

#[test]
fn a_claim_is_by_guarantee_then_in_order_then_by_quota_and_ends_at_the_bound() {
    let claims = |share: Share| -> Vec<_> { (0..6).map(|at_work| precedence(&share, at_work)).collect() };
    let (in_order, above) = (Some((Claim::InOrder, 0)), Some((Claim::AboveQuota, 0)));
    let below = |part: u32| Some((Claim::BelowGuarantee, part));
    assert_eq!(claims(share(0, 0, 0)), [in_order; 6]);
    assert_eq!(claims(share(2, 4, 5)), [below(0), below(1 << 31), in_order, in_order, above, None]);
    assert!(below(u32::MAX) < in_order && in_order < above);
}

/// One company calls a thousand times. Another was guaranteed an agent.
#[test]
fn a_flood_of_one_company_takes_no_agent_that_another_was_guaranteed() {
    let mut floor = Floor::new(&[("flood", share(0, 0, 0)), ("small", share(1, 0, 0))], &["anna", "ben"]);
    for nth in 0..1_000 {
        floor.calls("flood", &format!("f{nth:03}"));
    }
    assert_eq!(floor.calls("small", "s1") + &floor.calls("small", "s2"), "", "who talks goes on talking");
    assert_eq!(
        floor.explained("s1").1.unwrap(),
        "its company has 0 of its 1 guaranteed agents, so its contacts come first"
    );
    assert_eq!(
        floor.explained("f002"),
        (
            WaitReason::AllBusy,
            Some(
                "another company has fewer agents than it is guaranteed, so that company's contacts come first".to_owned()
            )
        )
    );
    assert_eq!(floor.ends("ben", vec![]), "s1 ben", "the first who becomes free");
    assert_eq!(floor.explained("f002"), (WaitReason::AllBusy, None));
    assert_eq!(floor.ends("anna", vec![]), "f002 anna", "it has what it was promised");
    assert_eq!(floor.ends("ben", vec![]), "s2 ben");
    assert_eq!(floor.ends("ben", vec![]), "f003 ben", "nobody is kept idle for a guarantee");
    let claims: Vec<(String, Claim)> = floor
        .bench
        .own
        .iter()
        .flat_map(|outcome| &outcome.facts)
        .filter_map(|recorded| match &recorded.fact {
            RoutingFact::OfferMade { contact_id, claim, .. } => Some((contact_id.to_string(), *claim)),
            _ => None,
        })
        .collect();
    let first = |claim: &(String, Claim)| claim.1 == Claim::BelowGuarantee;
    let first: Vec<&str> = claims.iter().filter(|it| first(it)).map(|(id, _)| id.as_str()).collect();
    assert_eq!(first, ["ctc_s1", "ctc_s2"], "that they came first by a guarantee is written down");
}

/// There are three agents, and six are guaranteed.
#[test]
fn where_too_many_agents_were_promised_each_company_gets_its_part() {
    let mut floor =
        Floor::new(&[("large", share(4, 0, 0)), ("small", share(2, 0, 0))], &["anna", "ben", "cleo"]);
    for nth in 0..50 {
        floor.calls("large", &format!("l{nth:02}"));
    }
    for nth in 0..50 {
        floor.calls("small", &format!("s{nth:02}"));
    }
    assert_eq!(floor.ends("anna", vec![]), "s00 anna");
    for nth in 3..20 {
        assert_eq!(floor.ends("ben", vec![]), format!("l{nth:02} ben"), "two for one");
    }
    assert_eq!(floor.ends("anna", vec![]), "s01 anna");
}

#[test]
fn a_company_above_its_quota_comes_last_and_still_gets_free_agents() {
    let mut floor = Floor::new(&[("large", share(0, 1, 0)), ("small", share(0, 0, 0))], &["anna", "ben"]);
    assert_eq!(floor.calls("large", "l1"), "l1 anna");
    assert_eq!(floor.calls("large", "l2"), "l2 ben", "nobody else waits");
    floor.calls("large", "l3");
    assert_eq!(floor.explained("l3"), (WaitReason::AllBusy, None));
    floor.calls("small", "s1");
    assert_eq!(
        floor.explained("l3").1.unwrap(),
        "its company has reached its quota of agents, 1, so contacts of other companies come first"
    );
    assert_eq!(floor.ends("anna", vec![]), "s1 anna");
    assert_eq!(floor.ends("ben", vec![]), "l3 ben");
}

#[test]
fn a_hard_quota_keeps_contacts_waiting_until_an_agent_of_their_company_is_free() {
    let mut floor = Floor::new(&[("bounded", share(0, 0, 1)), ("other", share(0, 0, 0))], &["anna", "ben"]);
    assert_eq!(floor.calls("bounded", "b1"), "b1 anna");
    assert_eq!(floor.calls("bounded", "b2"), "", "though Ben is free");
    assert_eq!(
        floor.explained("b2"),
        (WaitReason::HardQuota, Some("its company already has as many agents as it may have, 1".to_owned()))
    );
    let releases = floor.bench.router.explain(&contact_id("b2")).unwrap().releases();
    assert_eq!(releases, ["an agent at work for its company becomes free"]);
    assert_eq!(floor.calls("other", "o1"), "o1 ben", "others are not kept waiting by it");
    assert_eq!(floor.ends("ben", vec![]), "");
    // Anna goes to lunch. Ben, for whom nothing has changed, gets the waiting contact.
    assert_eq!(floor.ends("anna", vec![not_ready("anna")]), "b2 ben");
}

#[test]
fn the_contacts_of_one_company_are_served_in_their_order_whatever_its_claim() {
    let companies = [("a", share(2, 3, 0)), ("b", share(1, 0, 0)), ("c", share(0, 0, 0))];
    let mut floor = Floor::new(&companies, &["anna", "ben", "cleo", "dora"]);
    for nth in 0..60 {
        let company = ["a", "b", "c"][nth * 7 % 3];
        floor.calls(company, &format!("{company}{nth:02}"));
    }
    let mut served: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for nth in 0..56 {
        let agent = ["anna", "ben", "cleo", "dora"][nth * 5 % 4];
        let pair = floor.ends(agent, vec![]);
        served.entry(pair[..1].to_owned()).or_default().push(pair);
    }
    assert_eq!(served.len(), 3);
    assert!(served.values().all(|pairs| pairs.is_sorted()), "{served:?}");
}

#[test]
fn a_new_owner_continues_with_the_same_company() {
    let mut floor = Floor::new(&[("flood", share(0, 0, 0)), ("small", share(1, 0, 0))], &["anna", "ben"]);
    ["f1", "f2", "f3"].iter().for_each(|name| drop(floor.calls("flood", name)));
    floor.calls("small", "s1");
    let mut floor = floor.restarted(2);
    assert_eq!(floor.ends("anna", vec![]), "s1 anna");
    assert_eq!(floor.ends("ben", vec![]), "f3 ben");
}

/// The same company and queue. Three phones ring for each of its contacts.
fn ringing(name: &str, share: Share) -> [DirectoryFact; 2] {
    let ring = Ring { at_once: 3, most: 3, ..Ring::default() };
    sharing(name, share).map(|fact| match fact {
        DirectoryFact::QueueDefined(queue) => {
            DirectoryFact::QueueDefined(Queue { plan: QueuePlan { ring, ..QueuePlan::default() }, ..queue })
        }
        other => other,
    })
}

/// Each ringing phone holds an agent whom no other contact can have.
#[test]
fn each_ringing_phone_counts_towards_the_hard_quota_of_its_company() {
    let agents = ["anna", "ben", "cleo"];
    let definitions = ringing("bounded", share(0, 0, 2)).into_iter().chain(agents.map(|it| agent(it, &[])));
    let mut bench = RouterFixture::new(1, definitions.collect());
    agents.iter().for_each(|name| bench.comes(name));
    let fact = of("bounded", requested("b1", 0, bench.now, &[]));
    bench.tell_contacts(vec![fact]);
    let told = bench.told();
    assert!(told.contains("agt_anna for ctc_b1") && told.contains("agt_ben for ctc_b1"), "{told}");
    assert!(!told.contains("agt_cleo"), "{told}");
    bench.refused("r0-1-1", "NOT_READY");
    assert!(bench.told().contains("agt_cleo for ctc_b1"), "in the place of who does not ring");
}

#[test]
fn a_guarantee_gives_no_contact_a_second_phone_while_another_has_none() {
    let agents = ["anna", "ben", "cleo"].map(|it| agent(it, &[]));
    let companies = [ringing("many", share(3, 0, 0)), sharing("flood", share(0, 0, 0))];
    let mut bench = RouterFixture::new(1, companies.into_iter().flatten().chain(agents).collect());
    let come = [("flood", "f1"), ("many", "m1")];
    bench.tell_contacts(
        come.map(|(company, name)| of(company, requested(name, 0, Timestamp(0), &[]))).to_vec(),
    );
    bench.told();
    for (agent, contact) in [("anna", "m1"), ("ben", "f1"), ("cleo", "m1")] {
        bench.comes(agent);
        let told = bench.told();
        assert!(told.contains(&format!("reserve agt_{agent} for ctc_{contact}")), "{told}");
    }
}

#[test]
fn a_pushed_contact_comes_before_every_guarantee_and_keeps_to_the_hard_quota() {
    let companies = [("bounded", share(0, 0, 1)), ("small", share(1, 0, 0)), ("flood", share(0, 0, 0))];
    let mut floor = Floor::new(&companies, &["anna"]);
    floor.calls("flood", "f1");
    floor.calls("small", "s1");
    floor.calls("flood", "guest");
    assert_eq!(floor.bench.push("guest", "anna"), Ok(1));
    assert_eq!(floor.ends("anna", vec![]), "guest anna", "somebody decided just that");
    assert_eq!(floor.ends("anna", vec![]), "s1 anna");

    let mut floor = Floor::new(&companies, &["anna", "ben"]);
    assert_eq!(floor.calls("bounded", "b1"), "b1 anna");
    floor.calls("bounded", "b2");
    assert_eq!(floor.bench.push("b2", "ben"), Ok(1));
    assert_eq!((floor.answers().as_str(), floor.explained("b2").0), ("", WaitReason::HardQuota));
    assert_eq!(floor.ends("anna", vec![]), "b2 ben");
}

#[test]
fn a_paused_queue_claims_no_agent_for_its_waiting_contacts() {
    let mut floor = Floor::new(&[("flood", share(0, 0, 0)), ("small", share(1, 0, 0))], &["anna"]);
    ["f1", "f2", "f3"].iter().for_each(|name| drop(floor.calls("flood", name)));
    floor.calls("small", "s1");
    assert_eq!(floor.bench.switch("small", QueueMode::Paused), Ok(1));
    assert_eq!(floor.explained("f2"), (WaitReason::AllBusy, None), "nobody comes before it");
    assert_eq!(floor.ends("anna", vec![]), "f2 anna");
    assert_eq!(floor.bench.switch("small", QueueMode::Open), Ok(1));
    assert_eq!(floor.ends("anna", vec![]), "s1 anna");
}
