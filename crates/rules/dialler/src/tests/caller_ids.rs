//! Pools of caller ids.

use trunkline_model::facts::campaigns::PooledCallerId;

use super::*;

/// The caller id that each lead sees, in the order of the leads.
fn shown(presets: &[&str], own: &str, pool: &[(&str, &str)], leads: &[String]) -> Vec<String> {
    let pooled = |(number, prefix): &(&str, &str)| PooledCallerId {
        number: samples::phone(number),
        prefixes: vec![(*prefix).to_owned()],
    };
    let campaign = Campaign {
        caller_id: Some(samples::phone(own)),
        caller_id_pool: pool.iter().map(pooled).collect(),
        ..campaign(CampaignPurpose::Sales, DialMode::Progressive)
    };
    let mut world = World::new("2027-01-12T10:00Z", presets, vec![campaign]);
    world.import_into(&main_id(), leads.iter().map(|it| lead(it)).collect());
    let mut permits = world.tick(leads.len());
    permits.sort_by_key(|it| it.attempt.lead_id.clone());
    permits.iter().map(|it| it.caller_ids.shown_to(&it.sealed_number).unwrap().reveal().to_owned()).collect()
}

#[test]
fn the_longest_prefix_chooses_the_caller_id() {
    let pool = [("+4930555000", "+49"), ("+4989555000", "+4989")];
    let leads = ["+498923100001", "+494023100001", "+43123100001"].map(String::from);
    assert_eq!(shown(&[], "+49800555000", &pool, &leads), ["+4989555000", "+4930555000", "+49800555000"]);
}

#[test]
fn equal_caller_ids_share_the_leads_and_removing_one_moves_only_its_own() {
    let pool = [("+4930555001", "+49"), ("+4930555002", "+49"), ("+4930555003", "+49")];
    let leads: Vec<_> = (10..55).map(|it| format!("+4930231000{it}")).collect();
    let [before, after] = [&pool[..], &pool[1..]].map(|pool| shown(&[], "+49800555000", pool, &leads));
    assert_eq!((before.len(), after.len()), (45, 45));
    assert!(
        pool.iter().all(|(number, _)| before.iter().filter(|it| it == number).count() >= 8),
        "{before:?}"
    );
    assert!(before.iter().zip(&after).all(|(old, new)| (old == new) != (old == pool[0].0)));
}

#[test]
fn no_lead_sees_a_caller_id_that_its_rule_sets_forbid() {
    let (allowed, mobile, leads) = ("+33162000000", "+33612345678", ["+33142000001".to_owned()]);
    assert_eq!(shown(&["fr-sales"], allowed, &[(mobile, "+33")], &leads), [allowed]);
    assert_eq!(shown(&["fr-sales"], mobile, &[(allowed, "+334")], &leads), [allowed]);
    assert_eq!(shown(&["fr-sales"], mobile, &[("+33612345679", "+33")], &leads), [""; 0]);
}
