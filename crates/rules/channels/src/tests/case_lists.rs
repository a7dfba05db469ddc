//! The lists of cases and threads.

use trunkline_model::facts::{CompletionResult, DeliveryStatus};
use trunkline_model::kernel::Rng;

use super::*;
use crate::FieldChange::{Keep, Remove, Set};
use crate::{CaseList, ListQuery, Ownership};

const LISTS: [CaseList; 8] = {
    use CaseList::*;
    [Open, Waiting, Snoozed, Overdue, Undelivered, Solved, Filed, Spam]
};

impl World {
    /// A list, read in pages of seven.
    fn list(&self, list: CaseList, ownership: Ownership<'_>, tag_digest: Option<&str>) -> Vec<ThreadId> {
        let (company_id, mut rows) = (id("cmp_aurora"), Vec::<crate::ListRow>::new());
        loop {
            let after = rows.last().map(|it| (it.rank, it.thread_id.as_str()));
            let query =
                ListQuery { company_id: &company_id, list, ownership, tag_digest, after, now: self.now };
            let page: Vec<_> = self.index().case_list(query).take(7).collect();
            if page.is_empty() {
                return rows.into_iter().map(|it| it.thread_id).collect();
            }
            rows.extend(page);
        }
    }

    fn lists_with(&self, thread_id: &ThreadId) -> Vec<CaseList> {
        LISTS.into_iter().filter(|it| self.list(*it, Ownership::Any, None).contains(thread_id)).collect()
    }
}

#[test]
fn filed_mail_and_spam_are_listed_until_an_agent_or_the_customer_acts() {
    let mut world = World::new();
    let incoming = world.incoming("", MessageKind::Automatic);
    let filed = world.deliver("inb_api", &signs("robot"), incoming).thread_id;
    let spam = world.write("inb_api", "tom").thread_id;
    let contact_id = world.serve(&spam).contact_id;
    world.decide(|it| it.complete(&anna(), &contact_id, 1, Some(CompletionResult::Spam))).unwrap();
    assert_eq!([&filed, &spam].map(|it| world.lists_with(it)), [[CaseList::Filed], [CaseList::Spam]]);
    world.check_rows();
    world.wait(1);
    world.change_case(&filed, |_| {}).unwrap();
    world.write("inb_api", "tom");
    assert_eq!([&filed, &spam].map(|it| world.lists_with(it)), [vec![CaseList::Open], vec![]]);
    world.check_rows();
}

#[test]
fn a_failed_reply_is_listed_until_it_is_sent_again_followed_or_solved_or_its_thread_is_erased() {
    let settlements: [fn(&mut World, &ThreadId, &ContactId); 4] = [
        |world, _, contact_id| world.decide(|it| it.resend(&anna(), contact_id, 2)).unwrap(),
        |world, _, contact_id| assert_eq!(world.reply(contact_id, 1), Ok(3)),
        |world, thread_id, _| drop(world.change_case(thread_id, |it| it.status = Some(CaseStatus::Solved))),
        |world, thread_id, _| assert!(world.decide(|it| it.erase(&id("cmp_aurora"), thread_id))),
    ];
    for settle in settlements {
        let mut world = World::new();
        let thread_id = world.answered("inb_api", "tom");
        world
            .decide(|it| it.report_status(&thread_id, 2, DeliveryStatus::Failed, "bounced", Vec::new()))
            .unwrap();
        let contact_id = world.serve(&thread_id).contact_id;
        assert_eq!(world.lists_with(&thread_id), [CaseList::Undelivered]);
        settle(&mut world, &thread_id, &contact_id);
        assert!(!world.lists_with(&thread_id).contains(&CaseList::Undelivered));
    }
}

/// The list by a look at every case.
fn recounted(
    world: &World,
    threads: &[ThreadId],
    list: CaseList,
    selects: impl Fn(&CaseRecord) -> bool,
) -> Vec<ThreadId> {
    let now = Some(world.now);
    let mut cases: Vec<CaseRecord> = threads.iter().filter_map(|it| world.case(it)).filter(selects).collect();
    cases.retain(|it| match list {
        CaseList::Open => it.status == CaseStatus::Open && it.snoozed_until() <= now,
        CaseList::Waiting => it.status == CaseStatus::Waiting && it.snoozed_until() <= now,
        CaseList::Snoozed => it.snoozed_until() > now,
        CaseList::Overdue => it.status == CaseStatus::Open && it.due_at.is_some() && it.due_at <= now,
        CaseList::Solved => matches!(it.status, CaseStatus::Solved | CaseStatus::Closed),
        CaseList::Undelivered | CaseList::Filed | CaseList::Spam | CaseList::Blocked => false,
    });
    cases.sort_by_key(|it| match list {
        CaseList::Waiting => it.changed_at.0,
        CaseList::Snoozed => it.snoozed_until().unwrap().0,
        CaseList::Solved => -it.changed_at.0,
        _ => it.due_at.map_or(i64::MAX, |at| at.0),
    });
    cases.into_iter().map(|it| it.thread_id).collect()
}

#[test]
fn after_random_work_each_list_equals_a_recount_and_no_case_is_forgotten() {
    use CaseStatus::{Closed, Open, Solved, Waiting};
    let (mut world, mut rng, ben) = (World::new(), Rng(6), id::<AgentId>("agt_ben"));
    let threads: Vec<ThreadId> = (0..300).map(|nth| world.answered("inb_sales", &nth.to_string())).collect();
    for step in 1..=2_000 {
        world.wait(rng.one_of(&[0, 1, 1_000, MINUTE]));
        let (thread_id, now) = (&threads[rng.below(300) as usize], world.now);
        let mut time =
            || rng.one_of(&[Keep, Keep, Remove, Set(now + Millis(MINUTE)), Set(now + Millis(2 * HOUR))]);
        let (due_at, snoozed_until) = (time(), time());
        let changed = world.change_case(thread_id, |it| {
            it.status =
                rng.one_of(&[None, Some(Open), Some(Open), Some(Waiting), Some(Solved), Some(Closed)]);
            it.owner_id = [Keep, Remove, Set(ben.clone())][rng.below(3) as usize].clone();
            it.content.tag_digests.extend(rng.one_in(2).then(|| "vip".to_owned()));
            (it.due_at, it.snoozed_until) = (due_at, snoozed_until);
        });
        assert!(matches!(changed, Ok(_) | Err(Rejection::NotSnoozable)));
        world.decide(|it| it.return_cases());
        if step % 250 != 0 {
            continue;
        }
        for list in LISTS {
            for (ownership, tag) in [Ownership::Any, Ownership::Agent(&ben), Ownership::Unowned]
                .into_iter()
                .flat_map(|it| [(it, None), (it, Some("vip"))])
            {
                let selects = |it: &CaseRecord| {
                    let own = it.owner_id().map_or(Ownership::Unowned, Ownership::Agent);
                    (ownership == Ownership::Any || ownership == own)
                        && (tag.is_none() || !it.handling.as_ref().unwrap().tag_digests.is_empty())
                };
                let expected = recounted(&world, &threads, list, selects);
                assert_eq!(
                    world.list(list, ownership, tag),
                    expected,
                    "{list:?} {ownership:?} {tag:?} at {step}"
                );
            }
        }
        // This test accepts no offer, so each overdue case without a snooze must wait in the queue.
        let awake = |it: &CaseRecord| it.snoozed_until() <= Some(world.now);
        for thread_id in recounted(&world, &threads, CaseList::Overdue, awake) {
            assert!(world.index().live_of(&thread_id).is_some(), "{thread_id} at {step}");
        }
    }
    assert!(world.list(CaseList::Overdue, Ownership::Any, None).len() > 20);
    world.check_rows();
}
