//! Rules for queue plans: skills must exist, and plans must terminate.

use std::collections::BTreeSet;

use super::Check;
use trunkline_model::facts::Queue;
use trunkline_model::vocabulary::{
    ANNOUNCEMENTS_MAX, Ageing, Channel, Clause, LastAgent, Millis, PRIORITIES, REMEMBERED_MAX, RINGS_MAX,
    STEPS_MAX, SkillId, SkillLevel, WANTED_MS_MAX,
};

const DAY: Millis = Millis(86_400_000);
const TIER_MAX: u32 = 100;
/// The most that ageing may change a priority; a step may set any priority that a queue may have.
const AGED_MAX: u32 = 1_000;
/// The most ageing changes; each one is a fact.
const AGED_TIMES_MAX: u32 = 100;
const PREFER_MAX: usize = 20;
/// More frequent repetition makes callers hang up.
const ANNOUNCED_EVERY_MIN: Millis = Millis(10_000);

impl Check<'_> {
    pub(super) fn skills_of(&mut self, path: &str, skills: &[SkillLevel]) {
        let mut seen = BTreeSet::new();
        for (index, skill) in skills.iter().enumerate() {
            let path = format!("{path}[{index}]");
            if self.skill_known(&path, &skill.skill_id) && !seen.insert(&skill.skill_id) {
                self.problem(path, format!("skill {} is listed twice", skill.skill_id));
            }
        }
    }

    pub(super) fn clauses_known(&mut self, path: &str, clauses: &[Clause]) {
        let mut seen = BTreeSet::new();
        for (index, clause) in clauses.iter().enumerate() {
            let path = format!("{path}[{index}]");
            let known: Vec<bool> =
                clause.conditions.iter().map(|it| self.skill_known(&path, &it.skill_id)).collect();
            if known.iter().all(|known| *known) && !seen.insert(clause) {
                let what = if clause.conditions.len() == 1 { "skill " } else { "" };
                self.problem(path, format!("{what}{clause} is listed twice"));
            }
        }
    }

    fn skill_known(&mut self, path: &str, skill_id: &SkillId) -> bool {
        let known = self.skill_ids.contains(skill_id);
        if !known {
            self.problem(path, format!("no skill {skill_id} is defined"));
        }
        known
    }

    fn last_agent(&mut self, path: &str, it: &LastAgent) {
        self.span(format!("{path}.within"), it.within_ms, Millis(60_000), REMEMBERED_MAX);
        self.span(format!("{path}.for"), it.for_ms, Millis(1_000), WANTED_MS_MAX);
    }

    pub(super) fn plan(&mut self, path: &str, queue: &Queue) {
        let plan = &queue.plan;
        if plan.tier > TIER_MAX {
            self.problem(format!("{path}.tier"), format!("a tier is from 0 to {TIER_MAX}"));
        }
        self.span(format!("{path}.head_start"), plan.head_start_ms, Millis::ZERO, DAY);
        if let Some(ageing) = &plan.ageing {
            self.ageing(&format!("{path}.ageing"), ageing);
        }
        self.clauses_known(&format!("{path}.prefer"), &plan.selection.prefer);
        if plan.selection.prefer.len() > PREFER_MAX {
            let why =
                format!("{} groups are preferred, at most {PREFER_MAX} can be", plan.selection.prefer.len());
            self.problem(format!("{path}.prefer"), why);
        }
        if let Some(last_agent) = &plan.last_agent {
            self.last_agent(&format!("{path}.last_agent"), last_agent);
        }
        self.steps(&format!("{path}.steps"), queue);
        self.ring(&format!("{path}.ring"), queue);
        self.exits(&format!("{path}.exits"), queue);
    }

    pub(super) fn announcements(&mut self, path: &str, queue: &Queue) {
        let count = queue.announcements.len();
        if count > ANNOUNCEMENTS_MAX {
            let why = format!("{count} announcements are listed, at most {ANNOUNCEMENTS_MAX} can be");
            self.problem(path, why);
        }
        if count > 0 && queue.plan.channel != Channel::Voice {
            self.problem(path, "never said: nobody who writes hears anything");
        }
        for (index, it) in queue.announcements.iter().enumerate() {
            let (after, every) = (format!("{path}[{index}].after"), format!("{path}[{index}].every"));
            if queue.wait_ms_max > Millis::ZERO && it.after_ms >= queue.wait_ms_max {
                self.problem(after, "nobody waits so long here: wait_max comes before");
            } else {
                self.span(after, it.after_ms, Millis::ZERO, DAY);
            }
            if it.every_ms != Millis::ZERO {
                self.span(every, it.every_ms, ANNOUNCED_EVERY_MIN, DAY);
            }
            let prompt = format!("{path}[{index}].prompt");
            if it.prompt.is_empty() {
                self.problem(prompt, "an announcement without a prompt says nothing");
            } else {
                self.prompt(prompt, &it.prompt);
            }
        }
    }

    fn ring(&mut self, path: &str, queue: &Queue) {
        let ring = &queue.plan.ring;
        if !(1..=RINGS_MAX).contains(&ring.at_once) {
            let why = format!("a contact rings at 1 to {RINGS_MAX} phones at once");
            return self.problem(format!("{path}.at_once"), why);
        }
        if ring.one_more_every_ms == Millis::ZERO {
            if ring.most != ring.at_once {
                self.problem(format!("{path}.most"), "nobody is added: say one_more_every as well");
            }
            return;
        }
        let every = format!("{path}.one_more_every");
        if ring.one_more_every_ms >= queue.offer_timeout_ms {
            self.problem(
                every,
                "nobody is added: the first has stopped ringing by then, as offer_timeout says",
            );
        } else {
            self.span(every, ring.one_more_every_ms, Millis(1_000), DAY);
        }
        if !(ring.at_once + 1..=RINGS_MAX).contains(&ring.most) {
            let why = format!("with one more each time it is from {} to {RINGS_MAX}", ring.at_once + 1);
            self.problem(format!("{path}.most"), why);
        }
    }

    fn ageing(&mut self, path: &str, ageing: &Ageing) {
        self.span(format!("{path}.every"), ageing.every_ms, Millis(1_000), DAY);
        let Ageing { by, most, .. } = *ageing;
        if !(1..=AGED_MAX).contains(&most) {
            self.problem(format!("{path}.most"), format!("a priority ages by 1 to {AGED_MAX} altogether"));
        } else if by == 0 || by > most {
            self.problem(format!("{path}.by"), format!("a priority ages by 1 to {most} each time"));
        } else if most.div_ceil(by) > AGED_TIMES_MAX {
            let why = format!("a priority ages at most {AGED_TIMES_MAX} times: take more each time");
            self.problem(format!("{path}.by"), why);
        }
    }

    fn steps(&mut self, path: &str, queue: &Queue) {
        let (steps, mut before) = (&queue.plan.steps, Millis::ZERO);
        if steps.len() > STEPS_MAX {
            self.problem(path, format!("{} steps are listed, at most {STEPS_MAX} can be", steps.len()));
        }
        for (index, step) in steps.iter().enumerate() {
            let path = format!("{path}[{index}]");
            let after = format!("{path}.after");
            self.span(after.clone(), step.after_ms, Millis(1_000), DAY);
            if step.after_ms <= before {
                self.problem(after, "a step begins later than the step before it");
            } else if queue.wait_ms_max > Millis::ZERO && step.after_ms >= queue.wait_ms_max {
                self.problem(after, "nobody waits so long here: wait_max comes before");
            }
            before = before.max(step.after_ms);
            if let Some(required) = &step.required_skills {
                self.clauses_known(&format!("{path}.required_skills"), required);
            }
            if step.priority.is_some_and(|priority| !PRIORITIES.contains(&priority)) {
                self.problem(format!("{path}.priority"), "a priority is from -1000 to 1000");
            }
            if step.to.is_some() && index + 1 < steps.len() {
                self.problem(format!("{path}.to"), "who has left the queue takes no further step");
            }
            if step.required_skills.is_none() && step.priority.is_none() && step.to.is_none() {
                self.problem(path, "a step that changes nothing");
            }
        }
        let leaves = steps.last().is_some_and(|step| step.to.is_some());
        if !steps.is_empty() && !leaves && queue.wait_ms_max == Millis::ZERO {
            let why = "a plan without an end: let the last step lead out, or say wait_max";
            self.problem(path, why);
        }
    }
}
