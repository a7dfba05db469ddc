//! Each invariant finds its planted bug within a few seeds, and names the seed and the command that repeats the run.
use trunkline_sim::{Bug, Plan, run};

/// In how many seeds a planted bug must be found when the seed that found it before no longer does.
const SEED_COUNT: u64 = 600;

/// The seed given with each bug is tried first: it found the bug when the line was written. A change of the rules may need another one;
/// the search then prints it.
#[track_caller]
fn check(bug: Bug, invariant: &str, known_seed: u64) {
    let mut others = Vec::new();
    for seed in std::iter::once(known_seed).chain(1..=SEED_COUNT) {
        let report = run(Plan { bug: Some(bug), ..Plan::of(seed) });
        let Some(failure) = report.failure() else { continue };
        if report.violation.unwrap().invariant == invariant {
            println!("{bug:?} by seed {seed}: {failure}");
            assert!(failure.starts_with(&format!("seed {seed}: {invariant}: ")), "{failure}");
            let again = format!("TRUNKLINE_SIM_SEED={seed} TRUNKLINE_SIM_BUG={bug:?} cargo test");
            assert!(failure.contains(&again), "{failure}");
            return;
        }
        others.push(failure);
    }
    panic!("{invariant} did not find {bug:?} in {SEED_COUNT} seeds; others did: {others:#?}");
}

#[test]
fn an_answer_before_a_majority_has_it_is_found() {
    check(Bug::AckBeforeMajority, "acknowledged_is_kept", 5);
}

#[test]
fn an_answer_before_the_disk_has_it_is_found() {
    check(Bug::AckBeforeSync, "acknowledged_is_kept", 5);
}

#[test]
fn a_voter_that_lost_its_disk_and_kept_its_number_is_found() {
    check(Bug::LostDiskKeepsNumber, "acknowledged_is_kept", 42);
}

#[test]
fn a_clock_read_while_applying_is_found() {
    check(Bug::StampAtApply, "replicas_agree", 1);
}

#[test]
fn answers_forgotten_by_a_restart_are_found() {
    check(Bug::ForgetAnswersOnRestart, "replicas_agree", 1);
}

#[test]
fn a_retry_that_is_a_new_command_is_found() {
    check(Bug::MintAtTheDoor, "one_effect", 1);
}

#[test]
fn a_reservation_dropped_without_a_fact_is_found() {
    check(Bug::ForgetReservation, "one_reservation", 5);
}

#[test]
fn a_call_connected_without_an_acceptance_is_found() {
    check(Bug::BridgeUnasked, "one_reservation", 1);
}

#[test]
fn a_leader_that_does_not_keep_time_is_found() {
    check(Bug::NeverExpire, "deadlines_are_kept", 1);
}

#[test]
fn a_lease_granted_while_it_is_held_is_found() {
    check(Bug::GrantHeldLease, "epochs_rise", 1);
}

#[test]
fn an_epoch_that_does_not_matter_is_found() {
    check(Bug::FillInEpoch, "stale_epochs_are_void", 10);
}

#[test]
fn a_leader_that_publishes_without_reading_is_found() {
    check(Bug::PublishUnread, "facts_are_there_once", 1);
}

#[test]
fn a_fact_recorded_as_published_before_it_is_is_found() {
    check(Bug::AdvanceBeforePublish, "facts_are_there_once", 4);
}

#[test]
fn a_fact_dated_when_it_was_published_is_found() {
    check(Bug::StampAtPublishing, "seconds_add_up", 1);
}

#[test]
fn a_lease_that_never_lapses_is_found() {
    check(Bug::LeaseNeverLapses, "becomes_usable", 3);
}

#[test]
fn an_outbox_that_only_grows_is_found() {
    check(Bug::NeverAdvance, "becomes_usable", 1);
}

#[test]
fn a_routing_owner_that_decides_without_reading_is_found() {
    check(Bug::TakeOverUnread, "routing_goes_on", 1);
}

#[test]
fn a_media_node_that_forgets_what_it_lost_is_found() {
    check(Bug::NeverRecover, "becomes_usable", 1);
}

#[test]
fn a_phone_that_rings_on_when_another_has_answered_is_found() {
    check(Bug::RingOn, "one_reservation", 2);
}

#[test]
fn an_agent_that_is_given_more_than_it_serves_is_found() {
    check(Bug::ServeAnything, "one_reservation", 2);
}

#[test]
fn a_hold_that_its_retrieval_overtook_is_found() {
    check(Bug::TellAtOnce, "holds_are_known", 185);
}

#[test]
fn a_phone_that_is_not_told_that_another_was_answered_is_found() {
    check(Bug::LosersRingOn, "phones_fall_silent", 2);
}

#[test]
fn a_superseded_owner_that_is_obeyed_is_found() {
    check(Bug::ObeyStale, "stale_epochs_are_void", 27);
}

#[test]
fn an_owner_that_heeds_what_its_predecessor_wrote_too_late_is_found() {
    check(Bug::HeedVoid, "routing_goes_on", 27);
}

#[test]
fn a_media_node_that_ends_what_others_have_is_found() {
    check(Bug::RecoverOthers, "routing_goes_on", 3);
}

#[test]
fn a_media_node_that_forgets_what_it_promised_is_found() {
    check(Bug::ForgetPromises, "promises_are_kept", 3);
}

#[test]
fn a_caller_who_is_called_more_often_than_was_promised_is_found() {
    check(Bug::ForgetAttempts, "promises_are_kept", 66);
}

#[test]
fn a_caller_who_is_called_again_after_it_talked_to_an_agent_is_found() {
    check(Bug::ForgetTalks, "promises_are_kept", 6);
}

#[test]
fn a_place_that_is_lost_with_a_media_node_is_found() {
    check(Bug::LosePlace, "places_are_kept", 3);
}

#[test]
fn an_agent_who_is_held_for_a_caller_that_is_not_there_is_found() {
    check(Bug::KeepAgent, "agents_go_free", 4);
}
