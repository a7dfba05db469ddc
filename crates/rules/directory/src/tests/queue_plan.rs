//! Queue plans: what is refused, what is reported, and what only gets a notice.

use expect_test::expect;

use crate::fixture::{good, placed, queue};
use crate::tests::plan::check;
use crate::*;
use trunkline_model::vocabulary::*;

fn step(after_s: i64) -> Step {
    Step { after_ms: Millis::from_secs(after_s), ..Step::default() }
}

fn to(queue: &str) -> Option<Destination> {
    Some(Destination::Queue(QueueId::from_name(queue).unwrap()))
}

fn exit(unserved: Unserved, after_s: i64, queue: &str) -> Exit {
    let (when, after_ms) = (ExitCause::Unserved(unserved), Millis::from_secs(after_s));
    Exit { when, after_ms, to: to(queue).unwrap() }
}

fn clauses(text: &str) -> Vec<Clause> {
    text.split(", ").map(|clause| clause.parse().unwrap()).collect()
}

#[test]
fn a_plan_is_told_field_by_field() {
    check(
        |it| {
            it.queues.push(placed("companies[0].queues[1]", queue("aurora", "rest")));
            let queue = &mut it.queues[0].wanted;
            queue.wait_ms_max = Millis::from_secs(600);
            queue.plan = QueuePlan {
                tier: 1,
                head_start_ms: Millis::from_secs(90),
                ageing: Some(Ageing { every_ms: Millis::from_secs(30), by: 1, most: 5 }),
                steps: vec![
                    Step { required_skills: Some(clauses("skl_german >= 3 or not skl_german")), ..step(30) },
                    Step { required_skills: Some(vec![]), priority: Some(-1), ..step(60) },
                    Step { to: to("rest"), ..step(120) },
                ],
                selection: Selection {
                    prefer: clauses("skl_german 1-4"),
                    strategy: SelectionStrategy::RoundRobin,
                    idle_since: IdleBasis::SignIn,
                },
                ring: Ring { at_once: 1, one_more_every_ms: Millis::from_secs(5), most: 4 },
                last_agent: Some(LastAgent {
                    within_ms: Millis::from_secs(30 * 86_400),
                    for_ms: Millis::from_secs(20),
                    wait_if_busy: true,
                }),
                pullable: true,
                exits: vec![exit(Unserved::NobodySignedIn, 20, "rest")],
                ..QueuePlan::default()
            };
        },
        expect![[r#"
            Changed queue que_aurora wait_max 0s → 10m, tier 0 → 1, head_start 0s → 1m30s, ageing none → by 1 every 30s, at most 5, steps none → after 30s needs skl_german >= 3 or not skl_german, after 1m needs no skill priority -1, after 2m goes to que_rest, prefer none → skl_german 1-4, strategy longest_idle → round_robin, idle_since available → sign_in, ring 1 at once → 1 at once, one more every 5s, at most 4, last_agent none → within 720h for 20s, also if busy, pullable false → true, exits none → nobody_signed_in for 20s goes to que_rest
            Added queue que_rest name The rest queue, company cmp_aurora
        "#]],
    );
}

#[test]
fn a_plan_without_an_end_and_overflows_in_a_circle_are_refused() {
    check(
        |it| {
            it.queues[0].wanted.wait_ms_max = Millis::ZERO;
            it.queues[0].wanted.plan.steps = vec![Step { priority: Some(-1), ..step(30) }];
        },
        expect![[r#"
            companies[0].queues[0].steps: a plan without an end: let the last step lead out, or say wait_max
        "#]],
    );
    check(
        |it| {
            it.queues.push(placed("companies[0].queues[1]", queue("aurora", "rest")));
            let last = it.queues.len() - 1;
            for (from, into) in [(0, "rest"), (last, "aurora")] {
                it.queues[from].wanted.plan.steps = vec![Step { to: to(into), ..step(30) }];
            }
        },
        expect![[r#"
            companies[0].queues[0].steps[0].to: the ways out go round: que_aurora → que_rest → que_aurora
            companies[0].queues[1].steps[0].to: the ways out go round: que_rest → que_aurora → que_rest
        "#]],
    );
    check(
        |it| it.queues[0].wanted.plan.steps = vec![Step { to: to("aurora"), ..step(30) }],
        expect![[r#"
            companies[0].queues[0].steps[0].to: a way out of a queue that leads back into it
        "#]],
    );
    check(
        |it| it.queues[0].wanted.plan.steps = vec![Step { to: to("borealis"), ..step(30) }],
        expect![[r#"
            companies[0].queues[0].steps[0].to: queue que_borealis belongs to cmp_borealis, not to cmp_aurora
        "#]],
    );
    check(
        |it| it.queues[0].wanted.plan.steps = vec![Step { to: to("gone"), ..step(30) }],
        expect![[r#"
            companies[0].queues[0].steps[0].to: no queue que_gone is defined
        "#]],
    );
}

/// A chain of overflows is allowed if it ends, and several queues may overflow into the same one.
#[test]
fn overflows_may_meet_and_go_on() {
    let mut wanted = good();
    for nth in 1..4 {
        let name = format!("rest-{nth}");
        wanted.queues.push(placed(&format!("companies[0].queues[{nth}]"), queue("aurora", &name)));
    }
    let first = wanted.queues.len() - 3;
    for (from, into) in [(0, "rest-3"), (first, "rest-2"), (first + 1, "rest-3")] {
        wanted.queues[from].wanted.plan.steps = vec![Step { to: to(into), ..step(30) }];
    }
    plan(&Directory::default(), &wanted, Timestamp(0), 1).unwrap();
}

#[test]
fn a_way_out_that_leads_round_or_is_never_taken_is_refused() {
    check(
        |it| {
            for name in ["rest", "more"] {
                it.queues.push(placed("companies[0].queues[1]", queue("aurora", name)));
            }
            let last = it.queues.len() - 1;
            it.queues[last].wanted.plan.exits = vec![exit(Unserved::NobodyReady, 0, "aurora")];
            it.queues[last - 1].wanted.plan.steps = vec![Step { to: to("more"), ..step(30) }];
            it.queues[0].wanted.plan.exits = vec![
                exit(Unserved::NobodyCan, 0, "gone"),
                exit(Unserved::NobodySignedIn, 20, "more"),
                exit(Unserved::NobodyReady, 10, "rest"),
                exit(Unserved::NobodyReady, 90_000, "rest"),
            ];
        },
        expect![[r#"
            companies[0].queues[0].exits[1].when: never taken: nobody_ready leads out before
            companies[0].queues[0].exits[3].when: nobody_ready is listed twice
            companies[0].queues[0].exits[3].after: 25h is outside 0s to 24h
            companies[0].queues[0].exits[0].to: no queue que_gone is defined
            companies[0].queues[0].exits[1].to: the ways out go round: que_aurora → que_more → que_aurora
            companies[0].queues[0].exits[2].to: the ways out go round: que_aurora → que_rest → que_more → que_aurora
            companies[0].queues[0].exits[3].to: the ways out go round: que_aurora → que_rest → que_more → que_aurora
            companies[0].queues[1].steps[0].to: the ways out go round: que_rest → que_more → que_aurora → que_rest
            companies[0].queues[1].exits[0].to: the ways out go round: que_more → que_aurora → que_more
        "#]],
    );
    check(
        |it| {
            let to = Destination::End { prompt: "../bye".to_owned() };
            it.queues[0].wanted.wait_ms_max = Millis::from_secs(60);
            it.queues[0].wanted.plan.exits = vec![Exit { to, ..exit(Unserved::NobodyReady, 60, "x") }];
        },
        expect![[r#"
            companies[0].queues[0].exits[0].after: nobody waits so long here: wait_max comes before
            companies[0].queues[0].exits[0].to: a prompt's name is at most 100 of a-z, A-Z, 0-9, `-`, `_`, with `/` between parts
        "#]],
    );
}

#[test]
fn what_cannot_be_meant_is_refused_where_it_stands() {
    check(
        |it| {
            let queue = &mut it.queues[0].wanted;
            queue.wait_ms_max = Millis::from_secs(100);
            queue.required_skills = clauses("skl_german >= 5 or skl_dutch");
            queue.plan.tier = 101;
            queue.plan.head_start_ms = Millis(-1);
            queue.plan.ageing = Some(Ageing { every_ms: Millis(10), by: 2, most: 1 });
            queue.plan.selection.prefer = clauses("skl_german, skl_german, skl_dutch");
            let (within_ms, for_ms) = (Millis::from_secs(91 * 86_400), Millis::ZERO);
            queue.plan.last_agent = Some(LastAgent { within_ms, for_ms, wait_if_busy: false });
            queue.plan.steps = vec![
                step(20),
                Step { priority: Some(2_000), ..step(20) },
                Step { to: to("borealis"), ..step(30) },
                Step { required_skills: Some(clauses("skl_dutch")), ..step(100) },
            ];
        },
        expect![[r#"
            companies[0].queues[0].required_skills[0]: no skill skl_dutch is defined
            companies[0].queues[0].tier: a tier is from 0 to 100
            companies[0].queues[0].head_start: -1ms is outside 0s to 24h
            companies[0].queues[0].ageing.every: 10ms is outside 1s to 24h
            companies[0].queues[0].ageing.by: a priority ages by 1 to 1 each time
            companies[0].queues[0].prefer[1]: skill skl_german is listed twice
            companies[0].queues[0].prefer[2]: no skill skl_dutch is defined
            companies[0].queues[0].last_agent.within: 2184h is outside 1m to 2160h
            companies[0].queues[0].last_agent.for: 0s is outside 1s to 1h
            companies[0].queues[0].steps[0]: a step that changes nothing
            companies[0].queues[0].steps[1].after: a step begins later than the step before it
            companies[0].queues[0].steps[1].priority: a priority is from -1000 to 1000
            companies[0].queues[0].steps[2].to: who has left the queue takes no further step
            companies[0].queues[0].steps[3].after: nobody waits so long here: wait_max comes before
            companies[0].queues[0].steps[3].required_skills[0]: no skill skl_dutch is defined
            companies[0].queues[0].steps[2].to: queue que_borealis belongs to cmp_borealis, not to cmp_aurora
        "#]],
    );
    check(
        |it| it.queues[0].wanted.plan.ageing = Some(Ageing { every_ms: Millis(1_000), by: 1, most: 1_000 }),
        expect![[r#"
            companies[0].queues[0].ageing.by: a priority ages at most 100 times: take more each time
        "#]],
    );
    check(
        |it| it.queues[0].wanted.plan.ageing = Some(Ageing { every_ms: Millis(1_000), by: 1, most: 1_001 }),
        expect![[r#"
            companies[0].queues[0].ageing.most: a priority ages by 1 to 1000 altogether
        "#]],
    );
    check(
        |it| {
            it.agents[0].wanted.skills = vec!["skl_german 3".parse().unwrap(), "skl_german".parse().unwrap()]
        },
        expect![[r#"
            agents[0].skills[1]: skill skl_german is listed twice
        "#]],
    );
}

#[test]
fn a_ring_that_adds_nobody_or_too_many_is_refused() {
    let refused = |at_once, one_more_every_s, most, expected| {
        let one_more_every_ms = Millis::from_secs(one_more_every_s);
        check(|it| it.queues[0].wanted.plan.ring = Ring { at_once, one_more_every_ms, most }, expected);
    };
    refused(
        0,
        0,
        0,
        expect![[r#"
            companies[0].queues[0].ring.at_once: a contact rings at 1 to 32 phones at once
        "#]],
    );
    refused(
        33,
        0,
        33,
        expect![[r#"
            companies[0].queues[0].ring.at_once: a contact rings at 1 to 32 phones at once
        "#]],
    );
    refused(
        1,
        0,
        3,
        expect![[r#"
            companies[0].queues[0].ring.most: nobody is added: say one_more_every as well
        "#]],
    );
    refused(
        2,
        5,
        2,
        expect![[r#"
            companies[0].queues[0].ring.most: with one more each time it is from 3 to 32
        "#]],
    );
    refused(
        1,
        5,
        33,
        expect![[r#"
            companies[0].queues[0].ring.most: with one more each time it is from 2 to 32
        "#]],
    );
    // An offer rings for 15 s here: no phone would be added before it is over.
    refused(
        1,
        15,
        2,
        expect![[r#"
            companies[0].queues[0].ring.one_more_every: nobody is added: the first has stopped ringing by then, as offer_timeout says
        "#]],
    );
}

#[test]
fn what_nobody_would_hear_is_not_announced() {
    let announcement = |after_s, every_s, prompt: &str| Announcement {
        after_ms: Millis::from_secs(after_s),
        every_ms: Millis::from_secs(every_s),
        prompt: prompt.to_owned(),
    };
    check(
        |it| {
            it.queues[0].wanted.announcements =
                vec![announcement(0, 0, "sorry"), announcement(30, 60, "custom/press_one")];
        },
        expect![[r#"
            Changed queue que_aurora announcements none → sorry after 0s, custom/press_one after 30s and every 1m
        "#]],
    );
    check(
        |it| {
            it.queues[0].wanted.wait_ms_max = Millis::from_secs(600);
            it.queues[0].wanted.announcements = vec![
                announcement(600, 0, "sorry"),
                announcement(-1, 9, "../sorry"),
                announcement(1, 90_000, ""),
            ];
        },
        expect![[r#"
            companies[0].queues[0].announcements[0].after: nobody waits so long here: wait_max comes before
            companies[0].queues[0].announcements[1].after: -1s is outside 0s to 24h
            companies[0].queues[0].announcements[1].every: 9s is outside 10s to 24h
            companies[0].queues[0].announcements[1].prompt: a prompt's name is at most 100 of a-z, A-Z, 0-9, `-`, `_`, with `/` between parts
            companies[0].queues[0].announcements[2].every: 25h is outside 10s to 24h
            companies[0].queues[0].announcements[2].prompt: an announcement without a prompt says nothing
        "#]],
    );
    check(
        |it| it.queues[0].wanted.announcements = vec![announcement(1, 0, "sorry"); 11],
        expect![[r#"
            companies[0].queues[0].announcements: 11 announcements are listed, at most 10 can be
        "#]],
    );
    check(
        |it| {
            it.queues[0].wanted.plan.channel = Channel::Chat;
            it.queues[0].wanted.announcements = vec![announcement(1, 0, "sorry")];
        },
        expect![[r#"
            companies[0].queues[0].announcements: never said: nobody who writes hears anything
            companies[0].flows[0].queue: queue que_aurora is for chat: nobody calls there
        "#]],
    );
}

/// It can be applied, since agents may be added later; the operator gets a notice.
#[test]
fn a_skill_that_nobody_has_is_noticed() {
    let mut wanted = good();
    assert_eq!(notices(&wanted), []);
    wanted.agents.iter_mut().for_each(|agent| agent.wanted.skills = vec!["skl_german 4".parse().unwrap()]);
    wanted.queues[0].wanted.required_skills = clauses("skl_german >= 5");
    wanted.queues[0].wanted.plan.steps = vec![
        Step { required_skills: Some(clauses("skl_german >= 4")), ..step(30) },
        Step { required_skills: Some(clauses("not skl_german")), ..step(60) },
    ];
    let told: Vec<String> = notices(&wanted).iter().map(|it| format!("{}: {}", it.path, it.reason)).collect();
    assert_eq!(
        told,
        [
            "companies[0].queues[0].required_skills: nobody can do what is needed here: skl_german >= 5",
            "companies[0].queues[0].steps[1].required_skills: nobody can do what is needed here: not skl_german",
        ]
    );
}
