//! Configuration of the IVR steps of flows.

use expect_test::expect;

use crate::tests::plan::check;
use trunkline_model::samples::id;
use trunkline_model::vocabulary::*;

fn asking() -> Asking {
    Asking { prompt: "menu".to_owned(), wait_ms: Millis(5_000), tries: 2 }
}

fn step(name: &str, act: StepAction, ways: &[(&str, StepTarget)], otherwise: StepTarget) -> FlowStep {
    let ways = ways.iter().map(|(when, way)| StepWay { when: (*when).to_owned(), way: way.clone() });
    FlowStep { name: name.to_owned(), act, ways: ways.collect(), otherwise }
}

fn say(prompt: &str) -> StepAction {
    StepAction::Say { prompt: prompt.to_owned() }
}

fn to(name: &str) -> StepTarget {
    StepTarget::Step(name.to_owned())
}

fn queue() -> StepTarget {
    StepTarget::To(Destination::Queue(id("que_aurora")))
}

#[test]
fn steps_are_told_in_a_line_each() {
    check(
        |it| {
            let menu = StepAction::Menu(asking());
            it.flows[0].wanted.steps = vec![
                step("choose", menu, &[("1", to("number")), ("9", to("choose"))], queue()),
                step("number", StepAction::Number { of: NumberOf::Caller }, &[("+49", queue())], queue()),
            ];
        },
        expect![[r#"
            Changed flow flw_aurora steps none → choose: menu menu (5 s, 2 times), 1 → number, 9 → choose, otherwise que_aurora, number: number caller, +49 → que_aurora, otherwise que_aurora
        "#]],
    );
}

#[test]
fn every_step_is_reached_and_ends_and_leads_to_a_person() {
    check(
        |it| {
            it.flows[0].wanted.steps = vec![
                step("hello", say("hello"), &[], to("again")),
                step("again", say("again"), &[], to("hello")),
                step("alone", say("alone"), &[], queue()),
            ];
        },
        expect![[r#"
            companies[0].flows[0].steps[2]: never taken: no way leads to step alone
            companies[0].flows[0].steps: no person can be reached from here: no way leads to a queue, a number or a callback
            companies[0].flows[0].steps[0]: a caller who presses nothing goes round for ever: again, hello
        "#]],
    );
    check(
        |it| {
            let bye = StepTarget::To(Destination::End { prompt: "bye".to_owned() });
            it.flows[0].wanted.steps = vec![step("hello", say("hello"), &[], bye)];
        },
        expect![[r#"
            companies[0].flows[0].steps: no person can be reached from here: no way leads to a queue, a number or a callback
        "#]],
    );
}

#[test]
fn a_step_waits_for_what_can_come_out_of_it() {
    check(
        |it| {
            let digits = StepAction::Digits {
                asking: Asking { tries: 0, ..asking() },
                count_min: 5,
                count_max: 4,
                secret: true,
            };
            let lookup = StepAction::Lookup { url: "ftp://x".to_owned(), wait_ms: Millis(60_000) };
            it.flows[0].wanted.steps = vec![
                step(
                    "menu",
                    StepAction::Menu(asking()),
                    &[("17", queue()), ("1", to("nowhere"))],
                    to("digits"),
                ),
                step("digits", digits, &[("4711", queue())], to("hours")),
                step(
                    "hours",
                    StepAction::Hours { calendar_id: id("cal_gone") },
                    &[("shut", queue())],
                    to("language"),
                ),
                step(
                    "language",
                    StepAction::Language { language: "German".to_owned() },
                    &[("de", queue())],
                    to("who"),
                ),
                step("who", lookup, &[("a b", queue())], to("who there")),
                step("who there", say(""), &[], queue()),
                step("menu", StepAction::Priority { by: 2_000 }, &[], queue()),
            ];
            it.flows[0].wanted.survey_flow_id = Some(id("flw_aurora"));
        },
        expect![[r#"
            companies[0].flows[0].survey: a flow cannot be its own survey
            companies[0].flows[0].steps[0].on[0].is: `17` cannot come out of this step: expected a key of a telephone: 0 to 9, `*`, `#`
            companies[0].flows[0].steps[0].on[1].next: no step nowhere is defined
            companies[0].flows[0].steps[1].digits.tries: a caller is asked 1 to 10 times
            companies[0].flows[0].steps[1].digits: expected 1 to 30 digits, the least before the most
            companies[0].flows[0].steps[1].on[0].is: `4711` cannot come out of this step: expected `nothing`: the caller typed no digits
            companies[0].flows[0].steps[2].hours: no calendar cal_gone is defined
            companies[0].flows[0].steps[2].on[0].is: `shut` cannot come out of this step: expected `open` or `closed`
            companies[0].flows[0].steps[3].language: `German` is no code of a language: expected as de or pt-br
            companies[0].flows[0].steps[3].on[0].is: `de` cannot come out of this step: expected nothing here: this step has one way
            companies[0].flows[0].steps[4].lookup.url: `ftp://x` is no address: expected as https://crm.example.net/callers
            companies[0].flows[0].steps[4].lookup.wait: 1m is outside 200ms to 10s
            companies[0].flows[0].steps[4].on[0].is: `a b` cannot come out of this step: expected a word that the program answers, or `failed`
            companies[0].flows[0].steps[5].name: a step's name is 1 to 40 of a-z, A-Z, 0-9, `-`, `_`: `who there`
            companies[0].flows[0].steps[5].say: a step without a prompt says nothing
            companies[0].flows[0].steps[6].name: step menu is defined twice
            companies[0].flows[0].steps[6].priority: 2000 is outside -1000 to 1000
        "#]],
    );
}

#[test]
fn a_call_button_names_exact_origins_and_reaches_no_external_number_unasked() {
    use trunkline_model::facts::CallButton;

    check(
        |it| {
            let origins = ["https://shop.example", "https://a.example; script-src *", "shop.example"];
            let flow = &mut it.flows[0].wanted;
            flow.call_button =
                Some(CallButton { origins: origins.map(String::from).into(), ..CallButton::default() });
            flow.closed_to = Some(Destination::Number(Box::new(OutsideNumber {
                number: trunkline_model::samples::phone("+4930555777"),
                trunk_id: None,
                ring_ms: Millis(20_000),
                otherwise: Destination::End { prompt: String::new() },
            })));
        },
        expect![[r#"
            companies[0].flows[0].call_button.origins[1]: `https://a.example; script-src *` is not an origin such as https://shop.example
            companies[0].flows[0].call_button.origins[2]: `shop.example` is not an origin such as https://shop.example
            companies[0].flows[0].call_button: visitors would reach an external number through flw_aurora: say `external: yes` to allow it
            companies[0].flows[0].closed_to: a number outside is called through a trunk, and the operator has none: add one under operator.trunks
        "#]],
    );
}

#[test]
fn a_flow_that_no_caller_enters_may_say_a_notice_and_hang_up() {
    for entered in [false, true] {
        check(
            |it| {
                let mut notice = it.flows[0].clone();
                let end = StepTarget::To(Destination::End { prompt: String::new() });
                (notice.wanted.flow_id, notice.wanted.steps) =
                    (id("flw_car"), vec![step("ready", say("car"), &[], end)]);
                notice.path = "companies[0].flows[1]".to_owned();
                it.flows.push(notice);
                if entered {
                    it.flows[0].wanted.closed_to = Some(Destination::Flow(id("flw_car")));
                }
            },
            if entered {
                expect![[r#"
                    companies[0].flows[1].steps: no person can be reached from here: no way leads to a queue, a number or a callback
                "#]]
            } else {
                expect![[r#"
                    Added flow flw_car queue que_aurora, company cmp_aurora
                "#]]
            },
        );
    }
}

#[test]
fn a_bot_needs_consent_and_no_branch_can_replace_its_way_to_the_queue() {
    let parameter = |name: &str| BotParameter { name: name.to_owned(), value: "aurora".to_owned() };
    let end = || StepTarget::To(Destination::end());
    check(
        |it| {
            let bot = VoiceBot {
                parameters: ["persona", "caller", "persona", "two words"].map(parameter).to_vec(),
                silence_ms: Millis(1_000),
                limit_ms: Millis(3_600_000),
                close_answer: "all done".to_owned(),
                ..VoiceBot::at("wss://bots.example:99999/orders")
            };
            it.flows[0].wanted.steps = vec![step("bot", StepAction::Bot(bot), &[("failed", end())], end())];
        },
        expect![[r#"
            companies[0].flows[0].steps[0].bot: cmp_aurora has not consented to voice bots: set `speech.allow_bots`
            companies[0].flows[0].steps[0].bot.url: `wss://bots.example:99999/orders` is no WebSocket URL: expected as wss://bots.example.net/orders
            companies[0].flows[0].steps[0].bot.silence: 1s is outside 3s to 1m
            companies[0].flows[0].steps[0].bot.limit: 1h is outside 10s to 30m
            companies[0].flows[0].steps[0].bot.close_answer: `all done` is not 1 to 40 of a-z, A-Z, 0-9, `-`, `_`
            companies[0].flows[0].steps[0].bot.parameters[1].name: parameter caller is set for each call
            companies[0].flows[0].steps[0].bot.parameters[2].name: persona is listed twice
            companies[0].flows[0].steps[0].bot.parameters[3].name: `two words` is not 1 to 40 of a-z, A-Z, 0-9, `-`, `_`
            companies[0].flows[0].steps[0].on[0].is: `failed` cannot come out of this step: expected a word that the bot answers; 0, silence, the time limit and a failure always lead to the flow's queue
        "#]],
    );
    check(
        |it| {
            it.companies[0].wanted.speech.bots_allowed = true;
            let bot = VoiceBot {
                parameters: vec![parameter("persona")],
                ..VoiceBot::at("wss://bots.example/orders")
            };
            it.flows[0].wanted.steps = vec![step("bot", StepAction::Bot(bot), &[], end())];
        },
        expect![[r#"
            Changed company cmp_aurora speech not transcribed → not transcribed, calls go to voice bots
            Changed flow flw_aurora steps none → bot: bot wss://bots.example/orders (silence 10 s, limit 300 s, persona = aurora), then the end
        "#]],
    );
}
