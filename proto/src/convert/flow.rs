//! Converts the steps of flows.

use trunkline_model::vocabulary::{
    Asking, BotParameter, FlowStep, NumberOf, RatingScale, StepAction, StepTarget, StepWay, VoiceBot,
};

use super::{DecodeError, Field};
use crate::directory::v1 as wire;
use crate::directory::v1::flow_step::Act as WireAct;
use crate::directory::v1::flow_target::Target;

values!(NumberOf as wire::FlowNumber [Caller, Dialled, Digits]);
values!(RatingScale as crate::common::v1::RatingScale [Csat, Nps]);

impl Field for Vec<FlowStep> {
    type Wire = Vec<wire::FlowStep>;

    fn to_wire(&self) -> Self::Wire {
        let way = |it: &StepWay| wire::FlowWay { when: it.when.clone(), way: Some(target(&it.way)) };
        let step = |it: &FlowStep| wire::FlowStep {
            name: it.name.clone(),
            ways: it.ways.iter().map(way).collect(),
            otherwise: Some(target(&it.otherwise)),
            act: Some(act(&it.act)),
        };
        self.iter().map(step).collect()
    }

    fn from_wire(wire: Self::Wire, _: &'static str) -> Result<Self, DecodeError> {
        let way = |it: wire::FlowWay| Ok(StepWay { when: it.when, way: read_target(it.way, "FlowWay.way")? });
        let step = |it: wire::FlowStep| {
            Ok(FlowStep {
                name: Field::from_wire(it.name, "FlowStep.name")?,
                act: read_act(it.act.ok_or(DecodeError::UnknownArm { field: "FlowStep.act" })?)?,
                ways: it.ways.into_iter().map(way).collect::<Result<_, DecodeError>>()?,
                otherwise: read_target(it.otherwise, "FlowStep.otherwise")?,
            })
        };
        wire.into_iter().map(step).collect()
    }
}

fn target(way: &StepTarget) -> wire::FlowTarget {
    let target = match way {
        StepTarget::Step(name) => Some(Target::Step(name.clone())),
        StepTarget::To(to) => to.to_wire().map(Target::To),
    };
    wire::FlowTarget { target }
}

fn read_target(wire: Option<wire::FlowTarget>, field: &'static str) -> Result<StepTarget, DecodeError> {
    let target = wire.ok_or(DecodeError::Missing { field })?.target;
    match target.ok_or(DecodeError::UnknownArm { field: "FlowTarget.target" })? {
        Target::Step(name) => Ok(StepTarget::Step(name)),
        Target::To(to) => Field::from_wire(Some(to), "FlowTarget.to").map(StepTarget::To),
    }
}

fn asked(it: &Asking) -> wire::FlowAsking {
    wire::FlowAsking { prompt: it.prompt.clone(), wait_ms: it.wait_ms.0, try_count: it.tries }
}

fn read_asked(it: wire::FlowAsking) -> Result<Asking, DecodeError> {
    let wait_ms = Field::from_wire(it.wait_ms, "FlowAsking.wait_ms")?;
    Ok(Asking { prompt: it.prompt, wait_ms, tries: it.try_count })
}

fn act(act: &StepAction) -> WireAct {
    match act {
        StepAction::Say { prompt } => WireAct::SayPrompt(prompt.clone()),
        StepAction::Menu(asking) => WireAct::Menu(asked(asking)),
        StepAction::Digits { asking, count_min, count_max, secret } => WireAct::Digits(wire::FlowDigits {
            asking: Some(asked(asking)),
            digit_count_min: *count_min,
            digit_count_max: *count_max,
            secret: *secret,
        }),
        StepAction::Rating { asking, scale } => {
            WireAct::Rating(wire::FlowRating { asking: Some(asked(asking)), scale: scale.to_wire() })
        }
        StepAction::Hours { calendar_id } => WireAct::HoursCalendarId(calendar_id.to_wire()),
        StepAction::Language { language } => WireAct::Language(language.clone()),
        StepAction::Priority { by } => WireAct::Priority(*by),
        StepAction::Number { of } => WireAct::Number(of.to_wire()),
        StepAction::Lookup { url, wait_ms } => {
            WireAct::Lookup(wire::FlowLookup { url: url.clone(), wait_ms: wait_ms.0 })
        }
        StepAction::Bot(VoiceBot { url, parameters, silence_ms, limit_ms, close_answer }) => {
            let parameter = |BotParameter { name, value }| wire::BotParameter { name, value };
            WireAct::Bot(wire::FlowBot {
                url: url.clone(),
                parameters: parameters.iter().cloned().map(parameter).collect(),
                silence_ms: silence_ms.0,
                limit_ms: limit_ms.0,
                close_answer: close_answer.clone(),
            })
        }
    }
}

fn read_act(act: WireAct) -> Result<StepAction, DecodeError> {
    Ok(match act {
        WireAct::SayPrompt(prompt) => StepAction::Say { prompt },
        WireAct::Menu(asking) => StepAction::Menu(read_asked(asking)?),
        WireAct::Digits(it) => StepAction::Digits {
            asking: read_asked(it.asking.ok_or(DecodeError::Missing { field: "FlowDigits.asking" })?)?,
            count_min: it.digit_count_min,
            count_max: it.digit_count_max,
            secret: it.secret,
        },
        WireAct::Rating(it) => StepAction::Rating {
            asking: read_asked(it.asking.ok_or(DecodeError::Missing { field: "FlowRating.asking" })?)?,
            scale: Field::from_wire(it.scale, "FlowRating.scale")?,
        },
        WireAct::HoursCalendarId(id) => {
            StepAction::Hours { calendar_id: Field::from_wire(id, "FlowStep.hours_calendar_id")? }
        }
        WireAct::Language(language) => StepAction::Language { language },
        WireAct::Priority(by) => StepAction::Priority { by },
        WireAct::Number(of) => StepAction::Number { of: Field::from_wire(of, "FlowStep.number")? },
        WireAct::Lookup(it) => {
            StepAction::Lookup { url: it.url, wait_ms: Field::from_wire(it.wait_ms, "FlowLookup.wait_ms")? }
        }
        WireAct::Bot(it) => {
            let parameter = |wire::BotParameter { name, value }| BotParameter { name, value };
            StepAction::Bot(VoiceBot {
                url: it.url,
                parameters: it.parameters.into_iter().map(parameter).collect(),
                silence_ms: Field::from_wire(it.silence_ms, "FlowBot.silence_ms")?,
                limit_ms: Field::from_wire(it.limit_ms, "FlowBot.limit_ms")?,
                close_answer: it.close_answer,
            })
        }
    })
}
