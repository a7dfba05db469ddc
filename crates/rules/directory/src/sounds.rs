//! The prompts and music that a configuration names.

use crate::{DesiredState, Directory};
use trunkline_model::facts::{Flow, Prompt};
use trunkline_model::vocabulary::{Destination, StepAction, StepTarget, Timestamp, spoken};

/// A file that callers are to hear.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Sound {
    Prompt(String),
    Music(String),
}

/// Every prompt and music class that a configuration names and does not define, with the place where it does.
pub fn sounds(wanted: &DesiredState) -> Vec<(String, Sound)> {
    let mut sounds = Vec::new();
    let mut prompt = |path: String, name: &str| {
        // Announcements that media assembles itself have no file of that name.
        if !name.is_empty() && spoken(name).is_none() && !name.starts_with("lead/") {
            sounds.push((path, Sound::Prompt(name.to_owned())));
        }
    };
    for placed in &wanted.queues {
        let (path, queue) = (&placed.path, &placed.wanted);
        for (index, it) in queue.announcements.iter().enumerate() {
            prompt(format!("{path}.announcements[{index}].prompt"), &it.prompt);
        }
        for (index, to) in
            queue.plan.steps.iter().enumerate().filter_map(|(at, it)| Some((at, it.to.as_ref()?)))
        {
            on_the_way(&format!("{path}.steps[{index}].to"), to, &mut prompt);
        }
        for (index, exit) in queue.plan.exits.iter().enumerate() {
            on_the_way(&format!("{path}.exits[{index}].to"), &exit.to, &mut prompt);
        }
    }
    for placed in &wanted.companies {
        for (index, it) in placed.wanted.campaigns.iter().enumerate() {
            prompt(format!("{}.campaigns[{index}].abandon_prompt", placed.path), &it.abandon_prompt);
            prompt(format!("{}.campaigns[{index}].opt_out_prompt", placed.path), &it.opt_out_prompt);
            prompt(format!("{}.campaigns[{index}].machine_prompt", placed.path), &it.machine_prompt);
        }
    }
    for placed in &wanted.flows {
        in_flow(&placed.path, &placed.wanted, &mut prompt);
    }
    for placed in wanted.flows.iter().filter(|it| !it.wanted.music.is_empty()) {
        sounds.push((format!("{}.music", placed.path), Sound::Music(placed.wanted.music.clone())));
    }
    sounds.retain(|(_, sound)| {
        let (Sound::Prompt(name) | Sound::Music(name)) = sound;
        !wanted
            .prompts
            .iter()
            .any(|it| it.wanted.name == *name && it.wanted.music == matches!(sound, Sound::Music(_)))
    });
    sounds
}

impl Directory {
    /// The text prompts that a lead can hear: among `names`, and in its flow, in each language that the flow sets.
    pub fn text_prompts(&self, flow: Option<&Flow>, names: &[&str], at: Timestamp) -> Vec<&Prompt> {
        let (mut all, mut folders) = (Vec::new(), vec![String::new()]);
        if let Some(flow) = flow {
            in_flow("", flow, &mut |_, name| all.push(name.to_owned()));
            folders.extend(flow.steps.iter().filter_map(|it| match &it.act {
                StepAction::Language { language } => Some(format!("{language}/")),
                _ => None,
            }));
        }
        all.extend(names.iter().map(|it| (*it).to_owned()));
        let names = all.iter().flat_map(|name| folders.iter().map(move |folder| format!("{folder}{name}")));
        names.filter_map(|name| self.prompt(&name, at)).filter(|it| !it.text.is_empty()).collect()
    }
}

fn in_flow(path: &str, flow: &Flow, prompt: &mut impl FnMut(String, &str)) {
    prompt(format!("{path}.greeting_prompt"), &flow.greeting_prompt);
    prompt(format!("{path}.closed_prompt"), &flow.closed_prompt);
    if let Some(to) = &flow.closed_to {
        on_the_way(&format!("{path}.closed_to"), to, prompt);
    }
    for (index, step) in flow.steps.iter().enumerate() {
        let at = format!("{path}.steps[{index}]");
        prompt(at.clone(), step.act.prompt());
        for (way, to) in step.all_ways() {
            if let StepTarget::To(to) = to {
                on_the_way(&format!("{at}{way}.to"), to, prompt);
            }
        }
    }
}

fn on_the_way(path: &str, to: &Destination, prompt: &mut impl FnMut(String, &str)) {
    match to {
        Destination::Number(it) => on_the_way(&format!("{path}.otherwise"), &it.otherwise, prompt),
        Destination::Callback(it) => prompt(format!("{path}.callback.prompt"), &it.prompt),
        Destination::Voicemail(it) => prompt(format!("{path}.voicemail.prompt"), &it.prompt),
        Destination::End { prompt: name } => prompt(path.to_owned(), name),
        Destination::Queue(_) | Destination::Flow(_) => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture::good;

    #[test]
    fn every_prompt_and_music_is_found_where_it_is_named() {
        let mut wanted = good();
        wanted.flows.truncate(1);
        wanted.flows[0].wanted.music = "calm".to_owned();
        wanted.flows[0].wanted.closed_to = Some(Destination::End { prompt: "bye".to_owned() });
        let flow = |key: &str| format!("companies[0].flows[0].{key}");
        let prompt = |name: &str| Sound::Prompt(name.to_owned());
        let expected = [
            (flow("greeting_prompt"), prompt("hello/welcome_1")),
            (flow("closed_prompt"), prompt("vm-goodbye")),
            (flow("closed_to"), prompt("bye")),
            (flow("music"), Sound::Music("calm".to_owned())),
        ];
        assert_eq!(sounds(&wanted), expected);
    }
}
