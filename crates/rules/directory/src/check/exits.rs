//! Rules for queue exits: each can be taken, leads to a destination of the same company, and forms no cycle.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::Check;
use crate::call_rules::exits::{ways_of, ways_of_flow};
use trunkline_model::facts::{Flow, Queue};
use trunkline_model::vocabulary::{Channel, CompanyId, Destination, EXITS_MAX, Exit, ExitCause, Millis};

const DAY: Millis = Millis(86_400_000);
/// The range of a voicemail's length limit: from one sentence to the longest message that is still listened to.
const VOICEMAIL_MS_MAX_MIN: Millis = Millis(5_000);
const VOICEMAIL_MS_MAX_MAX: Millis = Millis(600_000);

const ORIGINS_MAX: usize = 20;

/// A contact that takes an exit, as far as the checks need to know it.
#[derive(Clone, Copy)]
struct ExitingContact<'a> {
    company_id: &'a CompanyId,
    channel: Channel,
    /// Whether the caller chose the exit with a DTMF digit: only a caller can ask for a callback.
    pressed: bool,
}

/// The destinations reachable from each queue or flow, by id.
type RouteGraph<'a> = BTreeMap<&'a str, BTreeSet<&'a str>>;

impl Check<'_> {
    pub(super) fn exits(&mut self, path: &str, queue: &Queue) {
        let exits = &queue.plan.exits;
        if exits.len() > EXITS_MAX {
            let why = format!("{} exits are listed, at most {EXITS_MAX} can be", exits.len());
            self.problem(path, why);
        }
        for (index, exit) in exits.iter().enumerate() {
            let path = format!("{path}[{index}]");
            let (when, after) = (format!("{path}.when"), format!("{path}.after"));
            if matches!(exit.when, ExitCause::Key(_)) && queue.plan.channel != Channel::Voice {
                self.problem(path.clone(), "never taken: nobody who writes presses a key");
            }
            if exits[..index].iter().any(|before| before.when == exit.when) {
                self.problem(when.clone(), format!("{} is listed twice", exit.when));
            }
            if let Some(before) = exits.iter().find(|other| comes_before(other, exit)) {
                let why = format!("never taken: {} leads out before", before.when);
                self.problem(when, why);
            }
            let never = match exit.when {
                ExitCause::QueueFull if queue.waiting_count_max == 0 => Some("waiting_count_max"),
                ExitCause::WaitedTooLong if queue.wait_ms_max == Millis::ZERO => Some("wait_max"),
                _ => None,
            };
            if let Some(limit) = never {
                let why = format!("never taken: this queue has no limit; say {limit}");
                self.problem(format!("{path}.when"), why);
            }
            if !matches!(exit.when, ExitCause::Unserved(_)) && exit.after_ms != Millis::ZERO {
                let what = if matches!(exit.when, ExitCause::Key(_)) {
                    "a key".to_owned()
                } else {
                    exit.when.to_string()
                };
                self.problem(after.clone(), format!("{what} leads out at once"));
            }
            self.span(after.clone(), exit.after_ms, Millis::ZERO, DAY);
            if queue.wait_ms_max > Millis::ZERO && exit.after_ms >= queue.wait_ms_max {
                self.problem(after, "nobody waits so long here: wait_max comes before");
            }
        }
    }

    /// A call button names its sites exactly, and leads anonymous visitors to an external number only if it says so.
    fn call_buttons(&mut self, ways: &RouteGraph<'_>) {
        let wanted = self.wanted;
        let external = |to: &Destination| matches!(to, Destination::Number(_));
        let overflows = |it: &Queue| it.client_centre.as_ref().is_some_and(|it| it.number.is_some());
        let queues = wanted
            .queues
            .iter()
            .filter(|it| overflows(&it.wanted) || ways_of("", &it.wanted).iter().any(|it| external(it.2)));
        let flows =
            wanted.flows.iter().filter(|it| ways_of_flow("", &it.wanted).iter().any(|it| external(it.2)));
        let forwarding: Vec<&str> = queues
            .map(|it| it.wanted.queue_id.as_str())
            .chain(flows.map(|it| it.wanted.flow_id.as_str()))
            .collect();
        for placed in &wanted.flows {
            let flow = &placed.wanted;
            let Some(button) = &flow.call_button else { continue };
            let path = format!("{}.call_button", placed.path);
            for (index, origin) in button.origins.iter().enumerate().filter(|(_, it)| !is_origin(it)) {
                let why = format!("`{origin}` is not an origin such as https://shop.example");
                self.problem(format!("{path}.origins[{index}]"), why);
            }
            if button.origins.len() > ORIGINS_MAX {
                let why =
                    format!("{} origins are listed, at most {ORIGINS_MAX} can be", button.origins.len());
                self.problem(format!("{path}.origins"), why);
            }
            let starts = std::iter::once(&flow.flow_id).chain(&flow.survey_flow_id);
            let mut pairs = starts.flat_map(|from| forwarding.iter().map(move |to| (from.as_str(), *to)));
            if !button.external
                && let Some(way) = pairs.find_map(|(from, to)| way_between(ways, from, to))
            {
                let why = format!(
                    "visitors would reach an external number through {}: say `external: yes` to allow it",
                    way.join(" → ")
                );
                self.problem(path, why);
            }
        }
    }

    /// Whether a number, a call button, a queue, or a flow that is no campaign's leads to a flow.
    pub(super) fn takes_callers(&self, flow: &Flow) -> bool {
        let wanted = self.wanted;
        let here = |to: &Destination| matches!(to, Destination::Flow(it) if *it == flow.flow_id);
        let dialled = |flow: &Flow| {
            flow.call_button.is_some() || wanted.numbers.iter().any(|it| it.wanted.flow_id == flow.flow_id)
        };
        let campaigns = || wanted.companies.iter().flat_map(|it| &it.wanted.campaigns);
        let inbound =
            |flow: &Flow| dialled(flow) || campaigns().all(|it| it.flow_id.as_ref() != Some(&flow.flow_id));
        let mut flows = wanted.flows.iter().map(|it| &it.wanted);
        dialled(flow)
            || wanted.queues.iter().any(|it| ways_of("", &it.wanted).iter().any(|it| here(it.2)))
            || flows.any(|it| ways_of_flow("", it).iter().any(|it| here(it.2)) && inbound(it))
    }

    /// Exits must lead to defined destinations and form no cycle, in which a caller would loop for ever.
    pub(super) fn ways_out(&mut self) {
        let wanted = self.wanted;
        let mut ways = RouteGraph::new();
        for placed in &wanted.queues {
            let to = ways_of(&placed.path, &placed.wanted).into_iter().filter_map(|(.., to)| place_of(to));
            ways.entry(placed.wanted.queue_id.as_str()).or_default().extend(to);
        }
        for placed in &wanted.flows {
            let flow = &placed.wanted;
            let out = ways_of_flow(&placed.path, flow).into_iter().filter_map(|(.., to)| place_of(to));
            ways.entry(flow.flow_id.as_str()).or_default().extend(out.chain([flow.queue_id.as_str()]));
        }
        self.call_buttons(&ways);
        let endless = endless(&ways);
        for placed in &wanted.queues {
            let queue = &placed.wanted;
            for (path, pressed, to) in ways_of(&placed.path, queue) {
                let from =
                    ExitingContact { company_id: &queue.company_id, channel: queue.plan.channel, pressed };
                self.leads_somewhere(&path, from, to);
                let Some(next) = place_of(to).filter(|next| endless.contains(next)) else { continue };
                if next == queue.queue_id.as_str() {
                    self.problem(path, "a way out of a queue that leads back into it");
                } else if let Some(way) = way_between(&ways, next, queue.queue_id.as_str()) {
                    let why = format!("the ways out go round: {} → {}", queue.queue_id, way.join(" → "));
                    self.problem(path, why);
                }
            }
        }
        for placed in &wanted.flows {
            let flow = &placed.wanted;
            if flow.closed_to.is_some() && flow.calendar_id.is_none() {
                let path = format!("{}.closed_to", placed.path);
                self.problem(path, "never taken: a flow without a calendar is always open");
            }
            for (path, pressed, to) in ways_of_flow(&placed.path, flow) {
                let from = ExitingContact { company_id: &flow.company_id, channel: Channel::Voice, pressed };
                self.leads_somewhere(&path, from, to);
                let Some(next) = place_of(to).filter(|next| endless.contains(next)) else { continue };
                if let Some(way) = way_between(&ways, next, flow.flow_id.as_str()) {
                    let why = format!("the ways out go round: {} → {}", flow.flow_id, way.join(" → "));
                    self.problem(path, why);
                }
            }
        }
    }

    fn leads_somewhere(&mut self, path: &str, from: ExitingContact<'_>, to: &Destination) {
        match to {
            Destination::Queue(queue_id) => {
                let next = self.wanted.queues.iter().find(|it| it.wanted.queue_id == *queue_id);
                let owner = next.map(|next| &next.wanted.company_id);
                self.owned(path, "queue", queue_id.as_str(), owner, from.company_id);
                let to = next.map(|next| next.wanted.plan.channel);
                if let Some(to) = to.filter(|to| *to != from.channel) {
                    let why = format!("queue {queue_id} is for {to}, and this one for {}", from.channel);
                    self.problem(path, why);
                }
            }
            _ if from.channel != Channel::Voice && *to != Destination::end() => {
                self.problem(path, "what is written goes to another queue, or to the end without a prompt");
            }
            Destination::Flow(flow_id) => {
                let next = self.wanted.flows.iter().find(|it| it.wanted.flow_id == *flow_id);
                let owner = next.map(|next| &next.wanted.company_id);
                self.owned(path, "flow", flow_id.as_str(), owner, from.company_id);
            }
            Destination::Number(it) => {
                self.span(format!("{path}.ring"), it.ring_ms, Millis(5_000), Millis(300_000));
                self.external_number(path, &it.number, it.trunk_id.as_ref());
                let otherwise = ExitingContact { pressed: false, ..from };
                self.leads_somewhere(&format!("{path}.otherwise"), otherwise, &it.otherwise);
            }
            Destination::Callback(terms) => {
                if !from.pressed {
                    self.problem(path, "nobody is called back who did not ask for it: expected a key");
                }
                self.callback(&format!("{path}.callback"), terms);
            }
            Destination::Voicemail(terms) => {
                self.prompt(format!("{path}.voicemail.prompt"), &terms.prompt);
                let max = format!("{path}.voicemail.max");
                self.span(max, terms.length_ms_max, VOICEMAIL_MS_MAX_MIN, VOICEMAIL_MS_MAX_MAX);
            }
            Destination::End { prompt } => self.prompt(path.to_owned(), prompt),
        }
    }
}

/// Whether `other` always triggers before `exit` can.
fn comes_before(other: &Exit, exit: &Exit) -> bool {
    match (other.when, exit.when) {
        (ExitCause::Unserved(so_too), ExitCause::Unserved(unserved)) => {
            unserved < so_too && other.after_ms < exit.after_ms
        }
        _ => false,
    }
}

/// The queue or flow from which a contact sent to this destination can move on.
fn place_of(to: &Destination) -> Option<&str> {
    match to {
        Destination::Queue(queue_id) => Some(queue_id.as_str()),
        Destination::Flow(flow_id) => Some(flow_id.as_str()),
        Destination::Number(it) => place_of(&it.otherwise),
        Destination::Callback(_) | Destination::Voicemail(_) | Destination::End { .. } => None,
    }
}

/// The nodes from which a cycle is reachable: what remains after repeatedly removing those whose paths all end.
fn endless<'a>(ways: &RouteGraph<'a>) -> BTreeSet<&'a str> {
    let mut open: BTreeMap<&str, usize> = ways.iter().map(|(from, to)| (*from, to.len())).collect();
    let mut into: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (from, to) in ways {
        to.iter().for_each(|to| into.entry(to).or_default().push(from));
    }
    let undefined = into.keys().filter(|to| !ways.contains_key(*to));
    let mut ends: Vec<&str> = undefined.copied().collect();
    ends.extend(open.iter().filter(|(_, count)| **count == 0).map(|(from, _)| *from));
    while let Some(end) = ends.pop() {
        open.remove(end);
        for from in into.get(end).into_iter().flatten() {
            if let Some(count) = open.get_mut(from) {
                *count -= 1;
                if *count == 0 {
                    ends.push(from);
                }
            }
        }
    }
    open.into_keys().collect()
}

/// The shortest path from one node to another, both included.
fn way_between<'a>(ways: &RouteGraph<'a>, from: &'a str, to: &'a str) -> Option<Vec<&'a str>> {
    let mut came_from: BTreeMap<&str, &str> = BTreeMap::new();
    let mut next = VecDeque::from([from]);
    while let Some(at) = next.pop_front() {
        if at == to {
            let back = std::iter::successors(Some(at), |at| came_from.get(at).copied());
            let mut way: Vec<&str> = back.collect();
            way.reverse();
            return Some(way);
        }
        for step in ways.get(at).into_iter().flatten() {
            if *step != from && !came_from.contains_key(step) {
                came_from.insert(step, at);
                next.push_back(step);
            }
        }
    }
    None
}

/// Whether a text is a scheme, a host and perhaps a port. It goes into a Content-Security-Policy as it is.
pub(super) fn is_origin(text: &str) -> bool {
    let host = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://")).unwrap_or_default();
    (1..=260).contains(&host.len())
        && host.bytes().all(|it| it.is_ascii_alphanumeric() || b".-:".contains(&it))
}
