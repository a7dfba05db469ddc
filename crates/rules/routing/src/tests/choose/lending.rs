//! Aurora lends its dedicated agents to Boreal.

use crate::WaitReason;
use crate::tests::bench::*;
use crate::tests::shares::{Floor, of};
use trunkline_model::facts::{Agent, Company, DirectoryFact, Lending};
use trunkline_model::samples::{self, id, revision};
use trunkline_model::vocabulary::{Millis, Share};

fn floor(free_agent_count: u32, agents: &[&str]) -> Floor {
    let mut floor = Floor::new(&["aurora", "boreal", "cobalt"].map(|it| (it, Share::default())), agents);
    let lending =
        Lending { borrowers: vec![id("cmp_boreal")], service_level_basis_points: 0, free_agent_count };
    let lender =
        DirectoryFact::CompanyDefined(Company { lending: Some(lending), ..samples::company("aurora") });
    let dedicated = agents.iter().map(|name| {
        DirectoryFact::AgentDefined(Agent { team_company_id: Some(id("cmp_aurora")), ..samples::agent(name) })
    });
    floor.bench.define([revision(2, 0), lender].into_iter().chain(dedicated).collect());
    floor
}

fn calls(floor: &mut Floor, company: &str, name: &str) -> String {
    let fact = of(company, requested(name, 0, floor.bench.now, &[]));
    floor.bench.tell_contacts(vec![fact]);
    floor.answers()
}

#[test]
fn a_lender_keeps_its_last_free_agent_and_lends_again_when_a_second_is_free() {
    let mut floor = floor(1, &["anna", "ben"]);
    assert_eq!(calls(&mut floor, "boreal", "b1"), "b1 anna");
    assert_eq!(calls(&mut floor, "boreal", "b2"), "");
    let explained = floor.bench.router.explain(&contact_id("b2")).unwrap();
    assert_eq!(explained.why, WaitReason::NotLent);
    assert_eq!(explained.candidates[0].reason.as_str(), "kept for its own company");
    assert_eq!(calls(&mut floor, "aurora", "a1"), "a1 ben");
    assert_eq!(floor.ends("anna", vec![]), "");
    assert!(floor.ends("ben", vec![]).starts_with("b2 "));
}

#[test]
fn a_company_that_is_not_named_borrows_no_agent() {
    let mut floor = floor(0, &["anna"]);
    assert_eq!(calls(&mut floor, "cobalt", "c1"), "");
    assert_eq!(calls(&mut floor, "boreal", "b1"), "b1 anna");
}

#[test]
fn lending_stops_below_the_service_level_also_after_a_restart_and_resumes_when_it_is_reached() {
    let mut floor = floor(0, &["anna"]);
    calls(&mut floor, "boreal", "b1");
    calls(&mut floor, "aurora", "late");
    floor.bench.wait(Millis::from_secs(21));
    assert_eq!(floor.ends("anna", vec![]), "late anna");
    calls(&mut floor, "boreal", "b2");
    assert_eq!(floor.ends("anna", vec![]), "");
    let mut floor = floor.restarted(2);
    assert_eq!(floor.answers(), "");
    // Four answers in time beside the late one make 80 %.
    let after = ["a1", "a2", "a3", "a4"].map(|name| {
        assert_eq!(calls(&mut floor, "aurora", name), format!("{name} anna"));
        floor.ends("anna", vec![])
    });
    assert_eq!(after, ["", "", "", "b2 anna"]);
}
