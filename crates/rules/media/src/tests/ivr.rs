//! Callers in menus, digit collection and branches, and in the post-call survey.

use expect_test::expect;

use crate::tests::{answered, check, granted, id, offer, service};
use crate::*;
use trunkline_model::vocabulary::*;

fn asking(prompt: &str) -> Asking {
    Asking { prompt: prompt.to_owned(), wait_ms: Millis(5_000), tries: 2 }
}

fn way(when: &str, way: StepTarget) -> StepWay {
    StepWay { when: when.to_owned(), way }
}

fn to_step(name: &str) -> StepTarget {
    StepTarget::Step(name.to_owned())
}

fn step(name: &str, act: StepAction, ways: Vec<StepWay>, otherwise: StepTarget) -> FlowStep {
    FlowStep { name: name.to_owned(), act, ways, otherwise }
}

fn own_queue() -> StepTarget {
    StepTarget::To(Destination::Queue(id("que_sales")))
}

/// Key 1 leads to the number of the customer, 2 to another queue. A caller that presses nothing goes to the flow's queue.
pub(crate) fn with_steps() -> Service {
    let digits = StepAction::Digits { asking: asking("number"), count_min: 2, count_max: 4, secret: false };
    let steps = vec![
        step(
            "choose",
            StepAction::Menu(asking("menu")),
            vec![
                way("1", to_step("customer")),
                way("2", StepTarget::To(Destination::Queue(id("que_other")))),
            ],
            own_queue(),
        ),
        step("customer", digits, vec![way(StepAction::NOTHING, to_step("sorry"))], to_step("first")),
        step("sorry", StepAction::Say { prompt: "sorry".to_owned() }, Vec::new(), own_queue()),
        step("first", StepAction::Priority { by: -5 }, Vec::new(), own_queue()),
    ];
    Service { hours: None, greeting_prompt: String::new(), steps, ..service() }
}

fn key(at: i64, key: &str) -> (i64, Input) {
    (at, Input::Key(key.parse().unwrap()))
}

fn said(at: i64) -> (i64, Input) {
    (at, Input::PromptFinished { played_ms: Millis(1_000) })
}

#[test]
fn a_key_cuts_the_menu_short_and_digits_go_to_the_agent() {
    let script = [key(300, "1"), said(1_400), key(1_500, "4"), key(1_700, "7"), key(1_800, "#")];
    check(
        with_steps(),
        &script,
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
              > Answer(Caller)
            @0 PromptStarted {prompt: "menu"}
              > Play {prompt: "menu"}
            @300 PromptFinished {prompt: "menu", played_ms: 300ms} + FlowStepTaken {flow_id: flw_main, step: "choose", outcome: "1", digits: ""} + PromptStarted {prompt: "number"}
              > Play {prompt: "number"}
            @1400 PromptFinished {prompt: "number", played_ms: 1000ms}
              > Music {class: "silence"}
              > Note {text: "customer: 47"}
            @1800 FlowStepTaken {flow_id: flw_main, step: "customer", outcome: "", digits: "47"} + FlowStepTaken {flow_id: flw_main, step: "first", outcome: "", digits: ""} + ContactDescribed {about: About {channel: Voice, reference: "", subject: "customer: 47", link: "", author: ""}} + ContactQueueRequested {visit: 1, priority: -4, enqueued_at: @1800, required_skills: [skl_sales]}
              > Music {class: "default"}
        "#]],
    );
}

/// The steps that a caller takes who types `keys` during the greeting, or with `late` at the first question. The flow asks for a
/// number of `least` to 4 digits, says something, and has a menu. The queue has exit keys.
fn steps_taken(least: u32, keys: &str, late: bool) -> String {
    use trunkline_model::facts::ContactFact;
    use trunkline_model::kernel::Engine;

    let mut flow = Service { greeting_prompt: "hello".to_owned(), ..with_steps() };
    flow.queue.exits = crate::tests::properties::exits();
    let menu = step(
        "choose",
        StepAction::Menu(asking("menu")),
        vec![way("1", own_queue()), way("2", own_queue())],
        own_queue(),
    );
    let digits =
        StepAction::Digits { asking: asking("number"), count_min: least, count_max: 4, secret: false };
    let say = StepAction::Say { prompt: "thanks".to_owned() };
    flow.steps = vec![
        step("number", digits, Vec::new(), to_step("say")),
        step("say", say, Vec::new(), to_step("choose")),
        menu,
    ];
    let mut script = vec![(0, crate::tests::invited(Plan::Serve(Box::new(flow))))];
    script.extend(late.then(|| said(100)));
    script.extend(keys.chars().zip(1..).map(|(pressed, nth)| key(nth * 200, &pressed.to_string())));
    script.extend((!late).then(|| said(3_000)));
    script.push(said(9_000));
    let mut contact = Contact::default();
    script.into_iter().for_each(|(at, input)| contact.handle(Timestamp(at), input));
    let facts = std::iter::from_fn(|| contact.poll()).flat_map(|output| match output {
        Output::Record { facts, .. } => facts,
        _ => Vec::new(),
    });
    let taken = facts.filter_map(|fact| match fact {
        ContactFact::FlowStepTaken { step, outcome, digits, .. } if step != "say" => {
            Some(format!("{step}={outcome}{digits}"))
        }
        ContactFact::KeyPressed { key, .. } => Some(format!("exit={}", key.as_str())),
        _ => None,
    });
    taken.collect::<Vec<_>>().join(" ")
}

#[test]
fn digits_typed_ahead_answer_the_next_question_and_the_rest_of_a_number_answers_none() {
    for (least, keys, taken) in [
        (2, "47#1", "number=47 choose=1"),
        (2, "4711#1", "number=4711 choose=1"),
        (2, "47111", "number=4711"),
        (4, "47111", "number=4711 choose=1"),
        (4, "4711#2", "number=4711 choose=2"),
        // A stray key does not skip the menu, and a spare one opens no exit of the queue.
        (2, "47#9", "number=47"),
        (2, "47#10", "number=47 choose=1"),
    ] {
        for late in [false, true] {
            assert_eq!(steps_taken(least, keys, late), taken, "{least} {keys} {late}");
        }
    }
}

#[test]
fn a_caller_who_presses_nothing_is_asked_again_and_then_goes_to_the_queue() {
    let tick = |at| (at, Input::Tick);
    let script = [said(1_000), key(2_000, "9"), said(3_000), tick(8_000), tick(60_000)];
    check(
        with_steps(),
        &script,
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
              > Answer(Caller)
            @0 PromptStarted {prompt: "menu"}
              > Play {prompt: "menu"}
            @1000 PromptFinished {prompt: "menu", played_ms: 1000ms}
              > Music {class: "silence"}
            @2000 PromptStarted {prompt: "menu"}
              > Play {prompt: "menu"}
            @3000 PromptFinished {prompt: "menu", played_ms: 1000ms}
              > Music {class: "silence"}
            @8000 FlowStepTaken {flow_id: flw_main, step: "choose", outcome: "nothing", digits: ""} + ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @8000, required_skills: [skl_sales]}
              > Music {class: "default"}
        "#]],
    );
}

#[test]
fn another_queue_is_looked_up_and_the_flow_s_own_takes_its_place_when_it_is_gone() {
    let answer = |way| (310, Input::Answered { number: 1, answer: Answer::Way(way) });
    let other = QueueTerms { queue_id: id("que_other"), ..service().queue };
    let there = Some(Box::new(NextDestination::Queue(Box::new(other))));
    check(
        with_steps(),
        &[key(300, "2"), answer(there)],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
              > Answer(Caller)
            @0 PromptStarted {prompt: "menu"}
              > Play {prompt: "menu"}
            @300 PromptFinished {prompt: "menu", played_ms: 300ms} + FlowStepTaken {flow_id: flw_main, step: "choose", outcome: "2", digits: ""}
              > Ask {number: 1, question: Way(Queue(que_other))}
            @310 ContactQueueRequested {queue_id: que_other, visit: 1, priority: 1, enqueued_at: @310, required_skills: [skl_sales]}
              > Music {class: "default"}
        "#]],
    );
    let late = (400, Input::Answered { number: 1, answer: Answer::Way(None) });
    check(
        with_steps(),
        &[key(300, "2"), answer(None), late],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
              > Answer(Caller)
            @0 PromptStarted {prompt: "menu"}
              > Play {prompt: "menu"}
            @300 PromptFinished {prompt: "menu", played_ms: 300ms} + FlowStepTaken {flow_id: flw_main, step: "choose", outcome: "2", digits: ""}
              > Ask {number: 1, question: Way(Queue(que_other))}
            @310 ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @310, required_skills: [skl_sales]}
              > Music {class: "default"}
        "#]],
    );
}

#[test]
fn a_program_says_who_calls_or_does_not_answer_in_time() {
    let lookup = StepAction::Lookup { url: "https://crm.example/callers".to_owned(), wait_ms: Millis(1_000) };
    let steps = vec![
        step(
            "who",
            lookup,
            vec![way("gold", to_step("gold")), way(StepAction::FAILED, own_queue())],
            own_queue(),
        ),
        step("gold", StepAction::Language { language: "de".to_owned() }, Vec::new(), own_queue()),
    ];
    let service = || Service { steps: steps.clone(), ..with_steps() };
    let customer = Customer {
        answer: "gold".to_owned(),
        note: "owes us\nnothing".to_owned(),
        language: String::new(),
        priority: -2_000,
        values: Vec::new(),
    };
    let answer = Answer::Customer(Ok(customer));
    check(
        service(),
        &[(200, Input::Answered { number: 1, answer })],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
              > Answer(Caller)
              > Music {class: "silence"}
              > Ask {number: 1, question: Customer {url: "https://crm.example/callers", wait_ms: 1000ms, digits: ""}}
              > Language {language: "de"}
              > Note {text: "owes us nothing"}
            @200 FlowStepTaken {flow_id: flw_main, step: "who", outcome: "gold", digits: ""} + FlowStepTaken {flow_id: flw_main, step: "gold", outcome: "", digits: "", language: "de"} + ContactDescribed {about: About {channel: Voice, reference: "", subject: "owes us nothing", link: "", author: ""}} + ContactQueueRequested {visit: 1, priority: -1000, enqueued_at: @200, required_skills: [skl_sales]}
              > Music {class: "default"}
        "#]],
    );
    check(
        service(),
        &[(3_000, Input::Tick)],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
              > Answer(Caller)
              > Music {class: "silence"}
              > Ask {number: 1, question: Customer {url: "https://crm.example/callers", wait_ms: 1000ms, digits: ""}}
            @3000 FlowStepTaken {flow_id: flw_main, step: "who", outcome: "failed", digits: "", failure: "no answer within 1000 ms"} + ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @3000, required_skills: [skl_sales]}
              > Music {class: "default"}
        "#]],
    );
}

#[test]
fn a_caller_who_hangs_up_in_a_menu_left_in_the_flow() {
    check(
        with_steps(),
        &[(400, Input::CallerBye)],
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
              > Answer(Caller)
            @0 PromptStarted {prompt: "menu"}
              > Play {prompt: "menu"}
            @400 PromptFinished {prompt: "menu", played_ms: 400ms} + ContactEnded {cause: LeftInFlow, by: Caller, sip_status: None}
              > Closed
        "#]],
    );
}

#[test]
fn a_survey_follows_the_agent_and_the_contact_is_served() {
    let grade = StepAction::Menu(asking("grade"));
    let steps = vec![step(
        "grade",
        grade,
        vec![way("5", StepTarget::To(Destination::end()))],
        StepTarget::To(Destination::end()),
    )];
    let survey = Service { flow_id: Some(id("flw_survey")), steps, ..with_steps() };
    let service = Service { steps: Vec::new(), survey: Some(Box::new(survey)), ..with_steps() };
    let bye = Input::AgentBye { offer_id: crate::tests::offer_id(1) };
    let onward = Answer::Way(Some(Box::new(NextDestination::end())));
    let script = [
        (10, offer(1, 9_000)),
        (20, answered(1)),
        (30, granted(1)),
        (5_000, bye),
        key(6_000, "5"),
        (6_001, Input::Answered { number: 1, answer: onward }),
    ];
    check(
        service,
        &script,
        expect![[r#"
            @0 ContactArrived {caller: Some(+…11), dialled: Some(+…22), , sip_call_id: "abc", flow_id: Some(flw_main), directory_revision: 7, forwarded_by: None} + LegAnswered {leg_id: leg_caller, party: Caller, agent_id: None}
              > Answer(Caller)
            @0 ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @0, required_skills: [skl_sales]}
              > Music {class: "default"}
              > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
            @20 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
              > Answer(Agent(ofr_1))
              > Connect([Caller, Agent(ofr_1)])
            @30 ContactConnected {visit: 1, offer_id: ofr_1, leg_id: leg_agent-1, waited_ms: 30ms}
              > Connect([])
            @5000 ContactDisconnected {offer_id: ofr_1, talked_ms: 4970ms, by: Agent} + FlowEntered {flow_id: flw_survey}
            @5000 PromptStarted {prompt: "grade"}
              > Play {prompt: "grade"}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
            @6000 PromptFinished {prompt: "grade", played_ms: 1000ms} + FlowStepTaken {flow_id: flw_survey, step: "grade", outcome: "5", digits: ""}
              > Ask {number: 1, question: Way(End {prompt: ""})}
            @6001 ContactEnded {cause: Completed, by: System, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(FlowedOut)}
              > Closed
        "#]],
    );
}

/// The directory refuses such a flow. A contact that has one all the same comes to its queue.
#[test]
fn steps_that_go_round_end_in_the_queue() {
    let steps = vec![step("round", StepAction::Priority { by: 0 }, Vec::new(), to_step("round"))];
    let mut contact = Contact::default();
    let service = Service { steps, ..with_steps() };
    trunkline_model::kernel::Engine::handle(
        &mut contact,
        Timestamp(0),
        crate::tests::invited(Plan::Serve(Box::new(service))),
    );
    let outputs: Vec<Output> =
        std::iter::from_fn(|| trunkline_model::kernel::Engine::poll(&mut contact)).collect();
    assert!(matches!(outputs.last(), Some(Output::Music { .. })), "{:?}", outputs.last());
}

#[test]
fn a_rating_takes_ten_and_asks_again_for_what_is_not_on_its_scale() {
    use trunkline_model::facts::ContactFact;
    use trunkline_model::kernel::Engine;

    for (scale, keys, expected) in [
        (RatingScale::Csat, "5", Some(5)),
        (RatingScale::Csat, "04", Some(4)),
        (RatingScale::Csat, "69", None),
        (RatingScale::Nps, "0", Some(0)),
        (RatingScale::Nps, "10", Some(10)),
        (RatingScale::Nps, "1", Some(1)),
        (RatingScale::Nps, "1#", Some(1)),
        (RatingScale::Nps, "119", Some(9)),
        (RatingScale::Nps, "", None),
    ] {
        let steps =
            vec![step("rate", StepAction::Rating { asking: asking("rate"), scale }, Vec::new(), own_queue())];
        let mut script =
            vec![(0, crate::tests::invited(Plan::Serve(Box::new(Service { steps, ..with_steps() }))))];
        script.extend(keys.chars().zip(1..).map(|(pressed, nth)| key(nth * 200, &pressed.to_string())));
        script.push((2_500, Input::Tick));
        let mut contact = Contact::default();
        script.into_iter().for_each(|(at, input)| contact.handle(Timestamp(at), input));
        let mut facts = std::iter::from_fn(|| contact.poll()).flat_map(|output| match output {
            Output::Record { facts, .. } => facts,
            _ => Vec::new(),
        });
        let rating = facts.find_map(|it| {
            if let ContactFact::ContactRated { rating, .. } = it { Some(rating) } else { None }
        });
        assert_eq!(rating, expected, "{scale:?} {keys}");
    }
}
