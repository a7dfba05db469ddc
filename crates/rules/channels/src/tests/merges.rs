use super::*;

impl World {
    fn merge(&mut self, thread_id: &ThreadId, target_id: &ThreadId) -> Result<(), Rejection> {
        let change = Some(self.case_change(target_id));
        self.decide(|it| it.merge(&anna(), (thread_id, target_id), change))
    }

    /// An e-mail with this Message-ID, which may answer another.
    fn send_mail(&mut self, inbox_id: &str, customer: &str, own: &str, answered: &str) -> ThreadId {
        let mut incoming = Incoming { receipt: None, ..self.incoming("", MessageKind::Customer) };
        incoming.message.reference_digests = vec![own.to_owned()];
        let signs = ThreadSigns { reference_digests: vec![answered.to_owned()], ..signs(customer) };
        self.deliver(inbox_id, &signs, incoming).thread_id
    }

    fn hang_up(&mut self, thread_id: &ThreadId) {
        let contact_id = self.contact_of(thread_id);
        self.decide(|it| it.close(&id("cmp_aurora"), &contact_id)).unwrap();
    }
}

#[test]
fn the_target_takes_over_a_case_so_that_nothing_falls_due_later() {
    use CaseStatus::{Closed, Open, Solved, Waiting};
    // Status, and the hours until it is due and until its snooze ends: the merged case, the target's, and the result.
    for (merged, own, expected) in [
        ((Open, 2, 0), None, (Open, 2, 0)),
        ((Open, 5, 0), Some((Open, 3, 1)), (Open, 3, 0)),
        ((Open, 0, 4), Some((Open, 9, 6)), (Open, 9, 4)),
        ((Open, 2, 1), Some((Solved, 0, 0)), (Open, 2, 1)),
        ((Waiting, 0, 3), Some((Closed, 0, 0)), (Waiting, 0, 3)),
        ((Waiting, 1, 0), Some((Open, 8, 3)), (Open, 1, 3)),
        ((Solved, 1, 0), Some((Waiting, 0, 3)), (Waiting, 0, 3)),
        ((Solved, 0, 0), None, (Solved, 0, 0)),
    ] {
        let mut world = World::new();
        let (thread_id, target_id) = (world.answered("inb_api", "ann"), world.answered("inb_site", "ann"));
        let now = world.now;
        let after = |hours: i64| (hours > 0).then(|| now + Millis(hours * HOUR));
        for (thread_id, case) in [(&thread_id, Some(merged)), (&target_id, own)] {
            let Some((status, due_hours, snooze_hours)) = case else { continue };
            let [due_at, snoozed_until] =
                [due_hours, snooze_hours].map(|it| after(it).map_or(FieldChange::Keep, FieldChange::Set));
            world
                .change_case(thread_id, |it| {
                    (it.status, it.due_at, it.snoozed_until) = (Some(status), due_at, snoozed_until)
                })
                .unwrap();
        }
        world.merge(&thread_id, &target_id).unwrap();
        let (closed, case) = (world.case(&thread_id).unwrap(), world.case(&target_id).unwrap());
        assert_eq!(
            (case.status, case.due_at, case.snoozed_until()),
            (expected.0, after(expected.1), after(expected.2)),
            "{merged:?} {own:?}"
        );
        assert_eq!((closed.status, world.index().shown_case(&closed)), (Closed, case));
        assert!(!world.listed(CaseList::Solved).contains(&thread_id));
        assert_eq!(world.change_case(&thread_id, |_| {}), Err(Rejection::ThreadMerged));
        world.decide(|it| it.unmerge(&anna(), &thread_id)).unwrap();
        assert_eq!(world.listed(CaseList::Open).contains(&thread_id), merged.0 != Solved);
        assert_eq!(world.case(&thread_id).unwrap().due_at, after(merged.1));
        world.check_rows();
    }
}

#[test]
fn merges_make_no_chain_and_end_with_a_separation_or_the_targets_erasure() {
    let mut world = World::new();
    let [one, two, three] = ["ann", "bob", "cy"].map(|it| world.answered("inb_api", it));
    world.change_case(&one, |_| {}).unwrap();
    assert_eq!(world.merge(&one, &one), Err(Rejection::SameThread));
    let revision = world.index().revision(&two);
    world.merge(&one, &two).unwrap();
    assert!(world.index().revision(&two) > revision);
    let fact_count = world.threads.len();
    assert_eq!((world.merge(&one, &two), world.threads.len()), (Ok(()), fact_count));
    assert_eq!(
        [world.merge(&two, &one), world.merge(&one, &three)],
        [Err(Rejection::ThreadMerged), Err(Rejection::ThreadMerged)]
    );
    world.merge(&two, &three).unwrap();
    assert_eq!(world.index().merged_thread_ids(&three), [one.clone(), two.clone()]);
    assert_eq!(world.index().related_threads(&one).len(), 2);

    world.decide(|it| it.unmerge(&anna(), &two)).unwrap();
    assert_eq!(world.index().merged_thread_ids(&three), std::slice::from_ref(&one));
    world.decide(|it| it.erase(&id("cmp_aurora"), &three));
    assert_eq!(world.index().merge_target(&one), None);
    assert!(world.listed(CaseList::Open).contains(&one));
    assert_eq!(world.merge(&one, &three), Err(Rejection::Erased));

    let results: Vec<_> = (0..21)
        .map(|nth| {
            let thread_id = world.answered("inb_api", &format!("guest{nth}"));
            world.merge(&thread_id, &one)
        })
        .collect();
    assert_eq!(results[19..], [Ok(()), Err(Rejection::TooManyMerged { count_max: 20 })]);
    world.check_rows();
}

#[test]
fn an_answer_to_a_merged_thread_joins_the_target_only_if_it_is_that_customers_and_can_be_answered_there() {
    let mut world = World::new();
    let target_id = world.send_mail("inb_mail", "ann", "t", "");
    let [near_id, far_id, bobs_id] =
        [("inb_mail", "ann", "n"), ("inb_sales", "ann", "f"), ("inb_mail", "bob", "b")]
            .map(|it| world.send_mail(it.0, it.1, it.2, ""));
    let (api_id, chat_id) = (world.answered("inb_api", "ann"), world.answered("inb_site", "ann"));
    world.hang_up(&target_id);
    world.change_case(&target_id, |it| it.status = Some(CaseStatus::Waiting)).unwrap();
    for thread_id in [&near_id, &far_id, &bobs_id, &api_id, &chat_id] {
        world.merge(thread_id, &target_id).unwrap();
    }
    assert_eq!(world.send_mail("inb_mail", "ann", "n2", "n"), near_id, "its contact goes on");
    assert_eq!((world.case(&near_id), world.case(&target_id).unwrap().status), (None, CaseStatus::Open));
    [&near_id, &far_id, &bobs_id].into_iter().for_each(|it| world.hang_up(it));

    // The target's open case keeps them all alive.
    world.wait(60 * DAY);
    assert_eq!(world.send_mail("inb_mail", "bob", "b2", "b"), bobs_id);
    assert_eq!(world.send_mail("inb_sales", "ann", "f2", "f"), far_id);
    assert_eq!(
        [world.write("inb_api", "ann").thread_id, world.write("inb_site", "ann").thread_id],
        [api_id, chat_id]
    );
    let before = world.now - Millis(DAY);
    assert!(!world.decide(|it| it.expire(&id("cmp_aurora"), &target_id, before)));
    assert_eq!(world.send_mail("inb_mail", "ann", "n3", "n2"), target_id);
    let bounce = ThreadSigns { reference_digests: vec!["n".to_owned()], automatic: true, ..signs("daemon") };
    assert_eq!(
        world.index().thread_for(&world.inbox("inb_mail"), &bounce, world.now).unwrap().thread_id,
        near_id
    );
    let target = world.index().thread(&target_id).unwrap();
    assert_eq!(world.index().answered_thread(&target, &["n".to_owned(), "t".to_owned()]).thread_id, near_id);
    world.check_rows();
}

#[test]
fn a_waiting_duplicate_ends_only_if_its_customer_has_waited_longer_in_the_target() {
    let mut world = World::new();
    let older_id = world.write("inb_api", "ann").thread_id;
    world.wait(1_000);
    let [newer_id, bobs_id, chat_id] = [("inb_mail", "ann"), ("inb_mail", "bob"), ("inb_site", "ann")]
        .map(|it| world.write(it.0, it.1).thread_id);
    world.new_facts();
    for (thread_id, target_id) in [(&older_id, &newer_id), (&bobs_id, &older_id), (&chat_id, &older_id)] {
        world.merge(thread_id, target_id).unwrap();
        world.decide(|it| it.unmerge(&anna(), thread_id)).unwrap();
        assert_eq!(world.new_facts(), "");
    }
    world.merge(&newer_id, &older_id).unwrap();
    assert_eq!(world.new_facts(), "FlowedOut ClosedUnanswered Ended");
    world.take_over(1_000);
    assert!(world.index().live_of(&newer_id).is_none());
    world.decide(|it| it.unmerge(&anna(), &newer_id)).unwrap();
    assert_eq!(world.new_facts(), "Arrived Described ThreadAssigned QueueRequested");

    // The target is answered, and then its customer writes there again.
    let contact_id = world.serve(&older_id).contact_id;
    world.reply(&contact_id, 1).unwrap();
    for _ in 0..2 {
        world.merge(&newer_id, &older_id).unwrap();
        assert!(world.index().live_of(&newer_id).is_some());
        world.decide(|it| it.unmerge(&anna(), &newer_id)).unwrap();
        world.write("inb_api", "ann");
    }
    world.check_rows();
}

#[test]
fn a_merged_threads_customer_is_not_asked_for_a_rating() {
    let mut world = World::new();
    let (thread_id, target_id) = (world.answered("inb_rated", "ann"), world.answered("inb_api", "ann"));
    let unsent =
        |world: &World| world.index().unsent_survey(&world.index().thread(&thread_id).unwrap()).is_some();
    assert!(unsent(&world));
    world.merge(&thread_id, &target_id).unwrap();
    assert!(!unsent(&world));
    world.check_rows();
}

#[test]
fn a_split_begins_a_case_once_and_opens_no_contact() {
    let mut world = World::new();
    let (source_id, chat_id) =
        (world.send_mail("inb_sales", "ann", "1", ""), world.answered("inb_api", "ann"));
    let split = |world: &mut World, source_id: &ThreadId, number, dedup: &str| {
        let (inbox, new_id) = (world.inbox("inb_sales"), id(&format!("thr_{}", world.name())));
        let stored = (world.message(dedup), world.case_content());
        let thread_id = world.decide(|it| it.open_thread(&inbox, &signs("ann"), new_id));
        world.decide(|it| it.split(&anna(), (source_id, number), &thread_id, stored))
    };
    world.new_facts();
    let thread_id = split(&mut world, &source_id, 1, "once").unwrap();
    assert_eq!(split(&mut world, &source_id, 1, "once"), Ok(thread_id.clone()));
    assert_eq!(split(&mut world, &thread_id, 1, ""), Err(Rejection::NotSplittable));
    assert_eq!(split(&mut world, &chat_id, 1, ""), Err(Rejection::NotMail));
    world.take_over(1_000);
    assert_eq!((world.new_facts().as_str(), world.listed(CaseList::Open)), ("", vec![thread_id.clone()]));
    assert_eq!(world.case(&thread_id).unwrap().owner_id(), Some(&anna()));
    assert_eq!(world.index().split_thread_ids(&source_id), [thread_id]);
    world.check_rows();
}

#[test]
fn a_corrected_thread_is_the_new_customers_and_still_holds_data_of_the_former() {
    let mut world = World::new();
    let thread_id = world.send_mail("inb_sales", "colleague", "1", "");
    let correct = |world: &mut World, customer: &str| {
        let note = world.message("");
        world.decide(|it| it.change_customer(&anna(), &thread_id, id(customer), note)).unwrap();
        let index = world.index();
        ["cus_colleague", "cus_ann"]
            .map(|it| (index.customer_threads(&id(it), 9).len(), index.mentions(&id(it)).len()))
    };
    assert_eq!(correct(&mut world, "cus_ann"), [(0, 1), (1, 0)]);
    assert_eq!(correct(&mut world, "cus_ann"), [(0, 1), (1, 0)]);
    assert_eq!(correct(&mut world, "cus_colleague"), [(1, 0), (0, 1)]);
    assert_eq!(world.index().customer_number(&thread_id), 4);
    world.decide(|it| it.erase(&id("cmp_aurora"), &thread_id));
    assert!(!world.index().is_in_use(&id("cus_ann")) && !world.index().is_in_use(&id("cus_colleague")));
    world.check_rows();
}
