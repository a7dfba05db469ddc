//! Configuration of agent rules: not-ready reasons, wrap-up, missed offers.

use expect_test::expect;

use crate::fixture::good;
use crate::notices;
use crate::tests::plan::check;
use trunkline_model::facts::*;
use trunkline_model::vocabulary::*;

/// A setting that could never take effect is reported as a mistake in the document.
#[test]
fn what_a_queue_says_about_wrap_up_and_misses_fits_together() {
    check(
        |it| {
            let queue = &mut it.queues[0].wanted;
            queue.wrap_up_mode = WrapUpMode::None;
            queue.wrap_up_code_required = true;
            queue.wrap_up_extension_ms_max = Millis(60_000);
            let queue = &mut it.queues[1].wanted;
            queue.wrap_up_mode = WrapUpMode::OnRequest;
            queue.wrap_up_ms = Millis::ZERO;
            queue.miss_count_max = 0;
            queue.miss_reason = "phone unattended".to_owned();
            queue.miss_return_ms = Millis(1_000);
        },
        expect![[r#"
            companies[0].queues[0].wrap_up: wrap_up_mode none has no length
            companies[0].queues[0].wrap_up_extension_max: there is no wrap-up with a deadline that could be extended
            companies[0].queues[0].wrap_up_code: a code is asked for when the agent finishes wrap-up, and here it never does
            companies[1].queues[0].wrap_up_mode: wrap_up_mode on_request needs a wrap_up longer than 0s
            companies[1].queues[0].miss_reason: an agent never becomes not ready here: miss_count_max is 0
            companies[1].queues[0].miss_return: an agent never becomes not ready here: miss_count_max is 0
        "#]],
    );
}

#[test]
fn a_reason_is_listed_once_and_its_limit_is_within_a_day() {
    check(
        |it| {
            let reason =
                |reason: &str, limit| NotReadyReason { reason: reason.to_owned(), limit_ms: Millis(limit) };
            it.operator.wanted.not_ready_reasons = vec![
                reason("lunch", 0),
                reason("lunch", 1),
                reason(" ", 0),
                reason("nap", 86_400_001),
                reason("coffee ", 0),
            ];
            it.queues[0].wanted.miss_reason = " ".to_owned();
            it.queues[1].wanted.miss_reason = "\tphone unattended".to_owned();
        },
        expect![[r#"
            operator.not_ready_reasons[1]: reason `lunch` is listed twice
            operator.not_ready_reasons[2].reason: a reason is a word of at most 200 bytes, without blanks around it
            operator.not_ready_reasons[3].limit: 24h1ms is outside 0s to 24h
            operator.not_ready_reasons[4].reason: a reason is a word of at most 200 bytes, without blanks around it
            companies[0].queues[0].miss_reason: a reason is a word of at most 200 bytes, without blanks around it
            companies[1].queues[0].miss_reason: a reason is a word of at most 200 bytes, without blanks around it
        "#]],
    );
    check(
        |it| {
            let reason = |number| NotReadyReason { reason: format!("r{number}"), limit_ms: Millis::ZERO };
            it.operator.wanted.not_ready_reasons = (0..101).map(reason).collect();
        },
        expect![[r#"
            operator.not_ready_reasons: 101 reasons are listed, at most 100 can be
        "#]],
    );
}

#[test]
fn a_queue_s_change_of_rules_is_in_the_plan() {
    check(
        |it| {
            it.queues[0].wanted.wrap_up_mode = WrapUpMode::TimedForced;
            it.queues[0].wanted.miss_return_ms = Millis(300_000);
            it.operator.wanted.not_ready_reasons =
                vec![NotReadyReason { reason: "lunch".to_owned(), limit_ms: Millis(1_800_000) }];
        },
        expect![[r#"
            Changed operator opr_northwind not_ready_reasons none → lunch at most 30m
            Changed queue que_aurora wrap_up_mode timed → timed_forced, miss_return 0s → 5m
        "#]],
    );
}

#[test]
fn what_a_company_may_take_fits_together_and_is_in_the_plan() {
    let share = |guaranteed_agent_count, quota_agent_count, agent_count_max| Share {
        guaranteed_agent_count,
        quota_agent_count,
        agent_count_max,
        waiting_count_max: 0,
    };
    check(
        |it| {
            it.companies[0].wanted.share = share(5, 3, 4);
            it.companies[1].wanted.share = share(5, 4, 4);
        },
        expect![[r#"
            companies[0].guaranteed_agents: 5 agents are guaranteed, but it never has more than 4
            companies[1].guaranteed_agents: 5 agents are guaranteed, but it never has more than 4
            companies[1].quota_agents: a quota of 4 never counts: it never has more than 4 agents
        "#]],
    );
    check(
        |it| it.companies[0].wanted.share = share(5, 4, 0),
        expect![[r#"
            companies[0].guaranteed_agents: 5 agents are guaranteed, but its contacts come last from 4 on
        "#]],
    );
    check(
        |it| {
            it.operator.wanted.waiting_count_max = 5_000;
            it.companies[0].wanted.share = Share { waiting_count_max: 500, ..share(1, 2, 3) };
        },
        expect![[r#"
            Changed operator opr_northwind waiting_count_max 0 → 5000
            Changed company cmp_aurora guaranteed_agents 0 → 1, quota_agents 0 → 2, agents_max 0 → 3, waiting_count_max 0 → 500
        "#]],
    );
}

/// It can be applied: there may be more agents tomorrow.
#[test]
fn guarantees_of_more_agents_than_there_are_are_noticed() {
    let mut wanted = good();
    wanted.companies[0].wanted.share.guaranteed_agent_count = 2;
    assert_eq!(notices(&wanted), []);
    wanted.companies[1].wanted.share.guaranteed_agent_count = 1;
    let told: Vec<String> = notices(&wanted).iter().map(|it| format!("{}: {}", it.path, it.reason)).collect();
    assert_eq!(told, ["companies[1].guaranteed_agents: 3 agents are guaranteed up to here, and there are 2"]);
}

#[test]
fn a_phrase_has_words_and_queues_of_its_company() {
    check(
        |it| {
            let queues = vec![it.queues[1].wanted.queue_id.clone()];
            let phrase = PhraseRule {
                name: "Greeting".to_owned(),
                forbidden: false,
                texts: vec!["?".to_owned()],
                queues,
            };
            it.companies[0].wanted.speech = SpeechSettings {
                transcribed: true,
                language: "English".to_owned(),
                phrases: vec![phrase],
                values_synthesized: false,
                bots_allowed: false,
            };
        },
        expect![[r#"
            companies[0].speech.language: `English` is not a language code, such as `en` or `ru`
            companies[0].speech.phrases[0].texts: a phrase has 1 to 20 texts, each with a word and at most 500 bytes
            companies[0].speech.phrases[0].queues[0]: cmp_aurora has no queue que_borealis
        "#]],
    );
}
