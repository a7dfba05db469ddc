//! Queues, flows and their destinations.

use trunkline_model::facts::{Flow, Queue};
use trunkline_model::vocabulary::{
    Asking, BotParameter, Destination, Exit, ExitCause, FlowStep, Preset, SelectionStrategy, Step,
    StepAction, StepTarget, VoiceBot,
};

use super::tree::{Map, Tree, span, texts};
use super::{alerts, hours};

pub(super) fn queue(it: &Queue) -> Map {
    let (plan, selection) = (&it.plan, &it.plan.selection);
    let preset = Preset::named(selection.strategy.as_str()).unwrap_or_default();
    let ageing = plan.ageing.map(|it| {
        Map::default().text("every", span(it.every_ms)).count("by", it.by, 1).number("most", it.most)
    });
    let ring = (plan.ring != preset.ring).then(|| {
        Map::default()
            .number("at_once", plan.ring.at_once)
            .span("one_more_every", plan.ring.one_more_every_ms, 0)
            .count("most", plan.ring.most, plan.ring.at_once.into())
    });
    let last_agent = plan.last_agent.map(|it| {
        Map::default()
            .text("within", span(it.within_ms))
            .text("for", span(it.for_ms))
            .flag("wait_if_busy", it.wait_if_busy)
    });
    let announcements = it.announcements.iter().map(|it| {
        Map::default()
            .text("after", span(it.after_ms))
            .span("every", it.every_ms, 0)
            .text("prompt", &it.prompt)
    });
    Map::default()
        .text("id", &it.queue_id)
        .text("name", &it.name)
        .word("channel", plan.channel.as_str(), "voice")
        .texts("required_skills", &it.required_skills)
        .count("priority", it.priority, 0)
        .text("offer_timeout", span(it.offer_timeout_ms))
        .span("wrap_up", it.wrap_up_ms, 0)
        .word("wrap_up_mode", it.wrap_up_mode.as_str(), "timed")
        .when("wrap_up_code", it.wrap_up_code_required, "required")
        .span("wrap_up_extension_max", it.wrap_up_extension_ms_max, 0)
        .span("wait_max", it.wait_ms_max, 0)
        .count("waiting_count_max", it.waiting_count_max, 0)
        .count("miss_count_max", it.miss_count_max, 0)
        .span("reoffer_after", it.reoffer_after_ms, 30_000)
        .nonempty("miss_reason", &it.miss_reason)
        .span("miss_return", it.miss_return_ms, 0)
        .count("tier", plan.tier, 0)
        .span("head_start", plan.head_start_ms, 0)
        .part("ageing", ageing)
        .parts("steps", plan.steps.iter().map(step))
        .texts("prefer", &selection.prefer)
        .word("strategy", selection.strategy.as_str(), SelectionStrategy::LongestIdle.as_str())
        .word("idle_since", selection.idle_since.as_str(), preset.idle_since.as_str())
        .part("ring", ring)
        .part("last_agent", last_agent)
        .flag("pullable", plan.pullable)
        .parts("exits", plan.exits.iter().map(exit))
        .part("client_centre", it.client_centre.as_deref().map(super::staffing::client_centre))
        .span("service_level_threshold", it.service_level_threshold_ms, 0)
        .word("recording", it.recording.as_str(), "never")
        .nonempty("screen_pop", &it.screen_pop)
        .parts("announcements", announcements)
        .filled("alerts", alerts(&it.alerts))
}

fn step(it: &Step) -> Map {
    let mut map = Map::default().text("after", span(it.after_ms));
    if let Some(required) = &it.required_skills {
        map = map.put("required_skills", Tree::List(texts(required)));
    }
    if let Some(priority) = it.priority {
        map = map.number("priority", priority);
    }
    map.part("to", it.to.as_ref().map(destination))
}

fn exit(it: &Exit) -> Map {
    let map = match &it.when {
        ExitCause::Key(key) => Map::default().text("key", key),
        cause => Map::default().text("when", cause),
    };
    map.span("after", it.after_ms, 0).part("to", unless_end(&it.to))
}

fn unless_end(to: &Destination) -> Option<Map> {
    (*to != Destination::end()).then(|| destination(to))
}

fn destination(to: &Destination) -> Map {
    let inner = |key, part: Map| Map::default().part(key, Some(part));
    let map = Map::default();
    match to {
        Destination::Queue(queue_id) => map.text("queue", queue_id),
        Destination::Flow(flow_id) => map.text("flow", flow_id),
        Destination::End { prompt } => map.text("end", prompt),
        Destination::Voicemail(it) => {
            inner("voicemail", map.nonempty("prompt", &it.prompt).span("max", it.length_ms_max, 180_000))
        }
        Destination::Number(it) => inner(
            "number",
            map.text("number", it.number.reveal())
                .optional("trunk", it.trunk_id.as_ref())
                .span("ring", it.ring_ms, 30_000)
                .part("otherwise", unless_end(&it.otherwise)),
        ),
        Destination::Callback(it) => inner(
            "callback",
            map.nonempty("prompt", &it.prompt)
                .word("first", it.first.as_str(), "agent")
                .count("attempts", it.attempts_max, 3)
                .span("retry", it.retry_ms, 900_000)
                .span("ring", it.ring_ms, 30_000)
                .span("within", it.within_ms, 86_400_000)
                .word("hours", &hours(it.hours.from_minute, it.hours.until_minute), "00:00-24:00")
                .optional("trunk", it.trunk_id.as_ref()),
        ),
    }
}

pub(super) fn flow(it: &Flow) -> Map {
    let steps = it.steps.iter().enumerate().map(|(index, step)| {
        let implied = match it.steps.get(index + 1) {
            Some(next) => StepTarget::Step(next.name.clone()),
            None => StepTarget::To(Destination::Queue(it.queue_id.clone())),
        };
        let ways = step.ways.iter().map(|way| target(Map::default().text("is", &way.when), &way.way));
        let map = action(step).parts("on", ways);
        if step.otherwise == implied { map } else { target(map, &step.otherwise) }
    });
    let call_button = it.call_button.as_ref().map(|it| {
        Map::default().texts("origins", &it.origins).count("calls_max", it.call_count_max, 0).when(
            "external",
            it.external,
            "yes",
        )
    });
    Map::default()
        .text("id", &it.flow_id)
        .nonempty("name", &it.name)
        .optional("calendar", it.calendar_id.as_ref())
        .nonempty("greeting_prompt", &it.greeting_prompt)
        .nonempty("closed_prompt", &it.closed_prompt)
        .part("closed_to", it.closed_to.as_ref().map(destination))
        .nonempty("music", &it.music)
        .text("queue", &it.queue_id)
        .parts("steps", steps)
        .optional("survey", it.survey_flow_id.as_ref())
        .part("call_button", call_button)
}

fn target(map: Map, target: &StepTarget) -> Map {
    match target {
        StepTarget::Step(name) => map.text("next", name),
        StepTarget::To(to) => map.part("to", Some(destination(to))),
    }
}

fn action(step: &FlowStep) -> Map {
    let question = |it: &Asking| {
        Map::default()
            .nonempty("prompt", &it.prompt)
            .span("wait", it.wait_ms, 5_000)
            .count("tries", it.tries, 3)
    };
    let map = Map::default().text("name", &step.name);
    match &step.act {
        StepAction::Say { prompt } => map.text("say", prompt),
        StepAction::Menu(asking) => map.part("menu", Some(question(asking))),
        StepAction::Digits { asking, count_min, count_max, secret } => {
            let digits = question(asking).count("least", *count_min, 1).number("most", *count_max);
            map.part("digits", Some(digits.flag("secret", *secret)))
        }
        StepAction::Rating { asking, scale } => {
            map.part("rating", Some(question(asking).text("scale", scale.as_str())))
        }
        StepAction::Hours { calendar_id } => map.text("hours", calendar_id),
        StepAction::Language { language } => map.text("language", language),
        StepAction::Priority { by } => map.number("priority", *by),
        StepAction::Number { of } => map.text("number", of.as_str()),
        StepAction::Lookup { url, wait_ms } => {
            map.part("lookup", Some(Map::default().text("url", url).span("wait", *wait_ms, 2_000)))
        }
        StepAction::Bot(it) => {
            let parameter =
                |it: &BotParameter| Map::default().text("name", &it.name).text("value", &it.value);
            let bot = Map::default()
                .text("url", &it.url)
                .parts("parameters", it.parameters.iter().map(parameter))
                .span("silence", it.silence_ms, VoiceBot::SILENCE_DEFAULT.0)
                .span("limit", it.limit_ms, VoiceBot::LIMIT_DEFAULT.0)
                .nonempty("close_answer", &it.close_answer);
            map.part("bot", Some(bot))
        }
    }
}
