//! Callers go through the steps of a flow, over real sockets.

use crate::recordings::Talk;
use crate::support;

use support::json_server::JsonServer;
use support::*;
use trunkline_model::facts::*;
use trunkline_model::samples::revision;
use trunkline_model::vocabulary::*;

pub(crate) fn asking(prompt: &str) -> Asking {
    Asking { prompt: prompt.to_owned(), wait_ms: Millis(10_000), tries: 2 }
}

pub(crate) fn step(
    name: &str,
    act: StepAction,
    ways: &[(&str, StepTarget)],
    otherwise: StepTarget,
) -> FlowStep {
    let ways = ways.iter().map(|(when, way)| StepWay { when: (*when).to_owned(), way: way.clone() });
    FlowStep { name: name.to_owned(), act, ways: ways.collect(), otherwise }
}

pub(crate) fn to(name: &str) -> StepTarget {
    StepTarget::Step(name.to_owned())
}

/// Every step that was taken, with what came out.
fn steps(facts: &[Recorded<ContactFact>]) -> Vec<(&str, &str, &str)> {
    let taken = |it: &'_ Recorded<ContactFact>| matches!(it.fact, ContactFact::FlowStepTaken { .. });
    let told = facts.iter().filter(|it| taken(it)).map(|it| match &it.fact {
        ContactFact::FlowStepTaken { step, outcome, digits, .. } => {
            (step.as_str(), outcome.as_str(), digits.as_str())
        }
        other => panic!("{other:?}"),
    });
    told.collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn keys_digits_and_a_program_decide_how_a_caller_waits() {
    let (world, crm) = (World::new().await, JsonServer::new().await);
    let url = crm.url("/callers");
    let queue = || StepTarget::To(Destination::Queue(id("que_sales")));
    let digits = StepAction::Digits { asking: asking("hello"), count_min: 2, count_max: 4, secret: false };
    let steps_of_sales = vec![
        step("choose", StepAction::Menu(asking("hello")), &[("1", to("number"))], queue()),
        step("number", digits, &[], to("who")),
        step("who", StepAction::Lookup { url, wait_ms: Millis(5_000) }, &[("gold", to("first"))], queue()),
        step("first", StepAction::Priority { by: -5 }, &[], queue()),
    ];
    let flow = Flow { steps: steps_of_sales, greeting_prompt: String::new(), ..flow("sales", "sales") };
    world.define(vec![revision(2, 0), DirectoryFact::FlowDefined(flow)]).await;
    let mut config = world.config();
    config.lookup_networks = vec!["127.0.0.1".to_owned()];
    let node = world.start(config).await;
    let (mut caller, mut rtp, invite, ok) = node.caller("4930111111", SALES, "menu").await;
    rtp.hear();
    // 9 leads nowhere: the caller hears the menu again.
    for pressed in ["9", "1", "4", "7", "#"] {
        rtp.press(pressed.parse().unwrap());
    }
    let asked = crm.next().await;
    assert_eq!([&asked.body["caller"], &asked.body["digits"]], ["+4930111111", "47"]);
    asked.answer(200, "application/json", br#"{"answer": "gold", "note": "a good customer"}"#).await;
    let facts = world.facts_until("visit", |it| names(it).contains(&"ContactQueueRequested")).await;
    let taken = [("choose", "1", ""), ("number", "", "47"), ("who", "gold", ""), ("first", "", "")];
    assert_eq!(steps(&facts), taken);
    let about = facts.iter().find_map(|it| match &it.fact {
        ContactFact::ContactDescribed { about, .. } => Some(about.subject.clone()),
        _ => None,
    });
    assert_eq!(about.as_deref(), Some("number: 47; a good customer"));
    let priority = facts.iter().find_map(|it| match it.fact {
        ContactFact::ContactQueueRequested { priority, .. } => Some(priority),
        _ => None,
    });
    assert_eq!(priority, Some(sales().priority - 5));
    caller.bye(&invite, &ok).await;
    world.ended(1).await;
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_grades_the_conversation_when_the_agent_has_hung_up() {
    let world = World::new().await;
    let end = || StepTarget::To(Destination::End { prompt: "closed".to_owned() });
    let grade = step("grade", StepAction::Menu(asking("hello")), &[("5", end())], end());
    let survey = Flow { steps: vec![grade], greeting_prompt: String::new(), ..flow("survey", "sales") };
    let sales = Flow { survey_flow_id: Some(id("flw_survey")), ..flow("sales", "sales") };
    let flows = [survey, sales].map(DirectoryFact::FlowDefined);
    world.define(std::iter::once(revision(2, 0)).chain(flows).collect()).await;
    let mut talk = Talk::in_world(world).await;
    talk.anna_leaves().await;
    talk.world.fact("FlowEntered").await;
    talk.sound.press("5".parse().unwrap());
    let facts = talk.world.ended(1).await;
    assert_eq!(steps(&facts), [("grade", "5", "")]);
    assert_eq!(causes(&facts), [ContactEndCause::Completed]);
    let told = names(&facts);
    let left = told.iter().position(|it| *it == "ContactDisconnected").unwrap();
    assert_eq!(told[left..left + 3], ["ContactDisconnected", "FlowEntered", "PromptStarted"]);
    talk.node.stop().await;
}
