//! Work that is not finished at a checkpoint.

use redb::ReadableTableMetadata as _;
use trunkline_reporting_rules::WorkTotals;

use super::*;

const HOUR: i64 = 3_600_000;

fn signed_in_at(dir: &Path, call: &Call) -> StoreAndModel {
    let mut twins = StoreAndModel::new(&dir.join("store.redb"));
    twins.directory(0, [revision(1, 0), DirectoryFact::CompanyDefined(samples::company("aurora"))]);
    twins.agent(0, [signed_in(&call.agent_id)]);
    twins
}

/// Checkpoints and restarts. The fold of work must be that of a process that never stopped.
#[track_caller]
fn restart(mut twins: StoreAndModel) -> StoreAndModel {
    twins.checkpoint();
    let twins = twins.restarted();
    assert_eq!(twins.book.reporting.agents.fold, twins.whole.agents.fold);
    twins.agree(&id("cmp_aurora"), twins.now.0);
    twins
}

fn open_work_count(twins: &StoreAndModel) -> u64 {
    twins.store.file.reading().unwrap().open_table(tables::OPEN_WORK).unwrap().len().unwrap()
}

/// Ends another contact, which moves the time on that decides about evictions.
fn pass_time(twins: &mut StoreAndModel, at: i64) {
    let other = samples::call(&format!("at{at}"));
    twins.contact(at, [other.arrived(), other.ended(ContactEndCause::Abandoned)]);
}

/// Talk, hold and wrap-up of an evicted contact; `None` while it is in memory.
fn evicted_times(twins: &StoreAndModel, call: &Call) -> Option<[i64; 3]> {
    let work = twins.store.closed(&call.contact_id).unwrap()?.folder.work;
    let it = WorkTotals::of_offer(&work.offers[&(call.agent_id.clone(), call.offer_id.clone())]);
    Some([it.talk_ms.0, it.hold_ms.0, it.wrap_up_ms.0])
}

#[test]
fn a_call_and_its_wrap_up_go_on_after_a_restart() {
    let (dir, call) = (tempfile::tempdir().unwrap(), samples::call("one"));
    let mut twins = signed_in_at(dir.path(), &call);
    twins.contact(1_000, [call.arrived(), call.requested()]);
    twins.agent(2_000, [call.reserved()]);
    twins = restart(twins);
    twins.agent(5_000, [call.accepted()]);
    twins.contact(5_000, [call.connected()]);
    twins.agent(20_000, [call.held(true)]);
    twins = restart(twins);
    assert_eq!(open_work_count(&twins), 1);
    twins.agent(27_000, [call.held(false)]);
    twins.contact(35_000, [call.disconnected(), call.ended(ContactEndCause::Completed)]);
    twins = restart(twins);
    twins.agent(35_000, [call.released(ReleaseOutcome::Completed), call.wrapping_up(0)]);
    pass_time(&mut twins, 3 * HOUR);
    twins.agent(3 * HOUR, [signed_in(&id("agt_ben"))]);
    twins = restart(twins);
    assert_eq!((open_work_count(&twins), evicted_times(&twins, &call)), (1, None), "the wrap-up goes on");
    twins.agent(3 * HOUR + 35_000, [call.wrapped_up()]);
    twins = restart(twins);
    assert_eq!((open_work_count(&twins), evicted_times(&twins, &call)), (0, Some([23_000, 7_000, 3 * HOUR])));
}

#[test]
fn work_that_a_sign_out_ends_waits_for_the_contacts_log_across_a_restart() {
    let (dir, call) = (tempfile::tempdir().unwrap(), samples::call("one"));
    let mut twins = signed_in_at(dir.path(), &call);
    twins.contact(1_000, [call.arrived(), call.requested()]);
    twins.agent(5_000, [call.reserved(), call.accepted()]);
    twins.contact(5_000, [call.connected()]);
    twins = restart(twins);
    twins.agent(35_000, [signed_out(&call.agent_id)]);
    twins = restart(twins);
    twins.contact(35_000, [call.disconnected(), call.ended(ContactEndCause::Completed)]);
    pass_time(&mut twins, HOUR);
    twins = restart(twins);
    assert_eq!((open_work_count(&twins), evicted_times(&twins, &call)), (0, Some([30_000, 0, 0])));
}

#[test]
fn a_conversation_that_the_agents_log_lacks_is_evicted_after_two_hours() {
    let (dir, call) = (tempfile::tempdir().unwrap(), samples::call("one"));
    let mut twins = signed_in_at(dir.path(), &call);
    twins.contact(5_000, [call.arrived(), call.requested(), call.connected()]);
    twins.contact(35_000, [call.disconnected(), call.ended(ContactEndCause::Completed)]);
    pass_time(&mut twins, HOUR);
    twins = restart(twins);
    assert_eq!(evicted_times(&twins, &call), None);
    twins.agent(2 * HOUR + 35_000, [signed_in(&id("agt_ben"))]);
    twins = restart(twins);
    assert_eq!((open_work_count(&twins), evicted_times(&twins, &call)), (0, Some([30_000, 0, 0])));
}

#[test]
fn a_contact_that_is_recorded_days_after_it_began_is_stored_under_its_first_day() {
    let (dir, mail) = (tempfile::tempdir().unwrap(), samples::call("mail"));
    let (mut twins, received, now) = (signed_in_at(dir.path(), &mail), HOUR, 96 * HOUR);
    pass_time(&mut twins, now);
    twins.contact(received, [mail.arrived(), mail.requested()]);
    twins = restart(twins);
    twins.agent(now + 5_000, [mail.reserved(), mail.accepted()]);
    twins.contact(now + 5_000, [mail.connected()]);
    twins.contact(now + 35_000, [mail.disconnected(), mail.ended(ContactEndCause::Completed)]);
    twins.agent(now + 35_000, [mail.released(ReleaseOutcome::Completed)]);
    pass_time(&mut twins, now + HOUR);
    twins = restart(twins);
    assert_eq!(evicted_times(&twins, &mail), Some([30_000, 0, 0]));
    assert_eq!(
        twins.store.past().unwrap().first_arrival(&mail.company_id).unwrap(),
        Some(Timestamp(received))
    );
}
