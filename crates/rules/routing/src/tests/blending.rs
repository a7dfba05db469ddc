//! Agents that stand by for campaigns beside inbound callers.

use super::bench::*;
use super::*;
use trunkline_model::facts::{AgentFact, Company, DirectoryFact, Queue, ReleaseOutcome};
use trunkline_model::samples::{self, id};
use trunkline_model::vocabulary::{Millis, OfferId, Share};

fn floor() -> RouterFixture {
    floor_with(Vec::new())
}

fn floor_with(mut facts: Vec<DirectoryFact>) -> RouterFixture {
    let company = DirectoryFact::CompanyDefined(samples::company("aurora"));
    facts.extend([company, queue(QUEUE), agent("anna", &[]), agent("ben", &[]), agent("cleo", &[])]);
    let mut bench = RouterFixture::new(1, facts);
    ["anna", "ben", "cleo"].into_iter().for_each(|name| bench.comes(name));
    bench
}

fn demand(bench: &mut RouterFixture, demands: &[(&str, u32, u32)]) {
    let demand = |(campaign, stand_by_count, keep_free_count): &(&str, u32, u32)| StandByDemand {
        campaign_id: id(campaign),
        queue_id: id(if *campaign == "cpg_birch" { "que_birch" } else { "que_aurora" }),
        node_id: node_id(NODE),
        stand_by_count: *stand_by_count,
        keep_free_count: *keep_free_count,
    };
    bench.router.demand_stand_bys(bench.now, demands.iter().map(demand).collect());
}

/// Plans, grants every request, and returns the requested and the recalled agents.
fn plan(bench: &mut RouterFixture) -> String {
    bench.give(Input::Tick);
    let StandByPlan { requests, recalls } = bench.router.plan_stand_bys();
    assert_eq!(bench.router.plan_stand_bys(), StandByPlan::default(), "nothing is asked for twice");
    let mut words: Vec<String> = recalls.iter().map(|it| format!("recall {}", it.agent_id)).collect();
    for (campaign_id, requests) in requests {
        for ReservationRequest { offer_id, agent_id, company_id, queue_id, node_id, expires_at, .. } in
            requests
        {
            words.push(format!("{campaign_id} {agent_id}"));
            let campaign_id = campaign_id.clone();
            bench.tell_agents(vec![AgentFact::AgentStoodBy {
                agent_id,
                offer_id,
                campaign_id,
                company_id,
                queue_id,
                token: 7,
                node_id,
                expires_at,
            }]);
        }
    }
    words.join(", ")
}

fn stand_by_of(bench: &RouterFixture, name: &str) -> OfferId {
    bench.router.agents().get(&agent_id(name)).unwrap().held[0].offer_id.clone()
}

fn end_annas_stand_by(bench: &mut RouterFixture, campaign: &str) {
    let ended = AgentFact::StandByEnded {
        agent_id: agent_id("anna"),
        offer_id: stand_by_of(bench, "anna"),
        campaign_id: id(campaign),
        company_id: id("cmp_aurora"),
        queue_id: id("que_aurora"),
        stood_ms: Millis(1),
        outcome: ReleaseOutcome::CallerGone,
    };
    bench.tell_agents(vec![ended]);
}

#[test]
fn campaigns_take_turns_for_the_agent_that_is_left_over() {
    let mut bench = floor();
    demand(&mut bench, &[("cpg_a", 9, 0), ("cpg_b", 9, 0)]);
    plan(&mut bench);
    for [last, next] in [["cpg_a", "cpg_b"], ["cpg_b", "cpg_a"], ["cpg_a", "cpg_b"]] {
        end_annas_stand_by(&mut bench, last);
        assert_eq!(plan(&mut bench), format!("{next} agt_anna"));
    }
}

#[test]
fn the_campaign_of_a_company_below_its_guarantee_gets_agents_first() {
    let share = Share { guaranteed_agent_count: 2, ..Share::default() };
    let mut bench = floor_with(vec![
        DirectoryFact::CompanyDefined(Company { share, ..samples::company("birch") }),
        DirectoryFact::QueueDefined(Queue { company_id: id("cmp_birch"), ..samples::queue("birch") }),
    ]);
    demand(&mut bench, &[("cpg_a", 9, 0), ("cpg_birch", 9, 0)]);
    assert_eq!(plan(&mut bench), "cpg_a agt_cleo, cpg_birch agt_anna, cpg_birch agt_ben");
}

#[test]
fn campaigns_share_the_agents_that_need_not_stay_free() {
    for (first, then, requested, changed) in [
        (
            &[("cpg_a", 9, 0)][..],
            &[("cpg_a", 2, 0)][..],
            "cpg_a agt_anna, cpg_a agt_ben, cpg_a agt_cleo",
            "recall agt_cleo",
        ),
        (&[("cpg_a", 9, 1)], &[("cpg_a", 9, 2)], "cpg_a agt_anna, cpg_a agt_ben", "recall agt_ben"),
        (
            &[("cpg_a", 9, 0), ("cpg_b", 9, 0)],
            &[("cpg_a", 9, 0)],
            "cpg_a agt_anna, cpg_a agt_cleo, cpg_b agt_ben",
            "recall agt_ben",
        ),
        (&[("cpg_a", 1, 0)], &[("cpg_a", 2, 0)], "cpg_a agt_anna", "cpg_a agt_ben"),
    ] {
        let mut bench = floor();
        demand(&mut bench, first);
        assert_eq!(plan(&mut bench), requested);
        demand(&mut bench, then);
        assert_eq!(plan(&mut bench), changed);
    }
}

#[test]
fn a_waiting_caller_recalls_one_agent_and_gets_it() {
    let mut bench = floor();
    demand(&mut bench, &[("cpg_a", 9, 0)]);
    plan(&mut bench);
    bench.queues("one", &[]);
    assert!(!bench.told().contains("reserve"));
    assert_eq!(plan(&mut bench), "recall agt_anna");
    end_annas_stand_by(&mut bench, "cpg_a");
    assert!(bench.told().contains("reserve agt_anna for ctc_one"));
    assert_eq!(plan(&mut bench), "");
}

#[test]
fn stand_bys_outlast_a_new_owner_and_end_when_the_dialler_is_silent() {
    let mut bench = floor();
    demand(&mut bench, &[("cpg_a", 1, 0)]);
    plan(&mut bench);
    let mut bench = bench.restarted(2);
    assert!(!bench.told().contains("release"));
    assert_eq!(plan(&mut bench), "");
    bench.wait(DEMAND_LASTS + Millis(1));
    assert_eq!(plan(&mut bench), "recall agt_anna");
}

#[test]
fn a_connected_lead_never_enters_the_queue() {
    let mut bench = floor();
    bench.told();
    bench.tell_contacts(vec![
        requested("lead", 0, bench.now, &[]),
        connected("lead", "stand-by-0-1-1", "anna"),
    ]);
    assert_eq!(bench.told(), "");
}
