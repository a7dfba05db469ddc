//! Takes a simulated caller through a flow, on the state machine of the media service. The portal and `trunkline flow try` use it.

use trunkline_directory_rules::Directory;
use trunkline_media_rules::{
    Answer, BotEvent, Contact, Customer, DestinationResolver, FlowQuery, IncomingCall, Input, Output, Plan,
};
use trunkline_model::facts::{ContactFact, Flow};
use trunkline_model::kernel::Engine;
use trunkline_model::vocabulary::{
    ContactId, FlowStep, Key, LegId, Millis, NodeId, PhoneNumber, StepAction, Timestamp,
};

const INPUT_COUNT_MAX: u32 = 1_000;

#[derive(Debug, Clone)]
pub struct TrialCall {
    pub caller: PhoneNumber,
    pub dialled: Option<PhoneNumber>,
    pub at: Timestamp,
}

/// Something that happens to the caller.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TrialStep {
    /// As in `TrialEvent` of the schema, such as `prompt`.
    pub kind: &'static str,
    /// The prompt, step or queue that it is about.
    pub subject: String,
    /// The same in English words.
    pub text: String,
}

impl TrialStep {
    /// Whether it needs a reply: DTMF digits, or the answer of a CRM lookup.
    pub fn asks(&self) -> bool {
        matches!(self.kind, "menu" | "digits" | "lookup" | "bot")
    }
}

/// Plays a call up to its end, or to the first question for which `replies` has no reply. An empty reply is silence.
///
/// # Errors
/// When a reply is no DTMF digit, or the flow does not end.
pub fn try_flow(
    directory: &Directory,
    flow: &Flow,
    call: &TrialCall,
    replies: &[String],
) -> Result<Vec<TrialStep>, String> {
    let mut trial = Trial {
        directory,
        call,
        replies: replies.iter(),
        now: call.at,
        contact: Contact::default(),
        leg_count: 0,
        silent: false,
        steps: Vec::new(),
    };
    trial.play(flow)?;
    Ok(trial.steps)
}

struct Trial<'a> {
    directory: &'a Directory,
    call: &'a TrialCall,
    replies: std::slice::Iter<'a, String>,
    now: Timestamp,
    contact: Contact,
    leg_count: u32,
    /// Whether the caller gives no input to the question that it just heard.
    silent: bool,
    steps: Vec<TrialStep>,
}

impl<'a> Trial<'a> {
    fn play(&mut self, flow: &Flow) -> Result<(), String> {
        let (directory, now) = (self.directory, self.now);
        let (Some(company), Some(queue)) =
            (directory.company(&flow.company_id, now), directory.queue(&flow.queue_id, now))
        else {
            return Err("the flow has no company or no queue".to_owned());
        };
        let leg = leg(0);
        let service = DestinationResolver::new(directory, now, &|| leg.clone()).service(company, flow, queue);
        let name = "the names are ids";
        let invited = IncomingCall {
            contact_id: ContactId::from_name("try").expect(name),
            node_id: NodeId::from_name("try").expect(name),
            leg_id: leg.clone(),
            sip_call_id: String::new(),
            caller: Some(self.call.caller.clone()),
            dialled: self.call.dialled.clone(),
            forwarded_by: None,
            directory_revision: 1,
            plan: Plan::Serve(Box::new(service)),
        };
        let (mut next, mut folder) = (Input::Invited(Box::new(invited)), String::new());
        for _ in 0..INPUT_COUNT_MAX {
            self.contact.handle(self.now, next);
            let (mut playing, mut answered) = (false, None);
            while let Some(output) = self.contact.poll() {
                match output {
                    Output::Play { prompt } => {
                        let named = |name: &str| directory.prompt(name, now);
                        let heard = match named(&format!("{folder}/{prompt}")).or_else(|| named(&prompt)) {
                            Some(it) if !it.text.is_empty() => format!("hears {prompt}: {}", it.text.trim()),
                            _ => format!("hears {prompt}"),
                        };
                        self.steps.push(step("prompt", &prompt, heard));
                        playing = true;
                    }
                    Output::Language { language } => {
                        folder.clone_from(&language);
                        self.steps.push(step(
                            "language",
                            &language,
                            format!("hears prompts in {language} from now on"),
                        ));
                    }
                    Output::Note { text } => {
                        self.steps.push(step("note", &text, format!("agents read: {text}")))
                    }
                    Output::Ask { number, question } => {
                        let Some(answer) = self.answer(&question) else { return Ok(()) };
                        answered = Some(Input::Answered { number, answer });
                    }
                    Output::StartBot { number, bot } => {
                        let Some(input) = self.talk_to_bot(number, &bot.url) else { return Ok(()) };
                        answered = Some(input);
                    }
                    output => {
                        if let Some(end) = end(&output) {
                            self.steps.push(end);
                            return Ok(());
                        }
                    }
                }
            }
            let input = if answered.is_some() { answered } else { self.pressed(playing)? };
            let Some(input) = input else { return Ok(()) };
            next = input;
        }
        Err("the flow does not end".to_owned())
    }

    /// Asks a question; `None` when the replies have run out.
    fn ask(&mut self, question: TrialStep) -> Option<&'a str> {
        self.steps.push(question);
        let reply = self.replies.next()?.trim();
        self.steps.push(step("reply", reply, reply.to_owned()));
        Some(reply)
    }

    /// What the caller does next; `None` when the replies have run out.
    fn pressed(&mut self, playing: bool) -> Result<Option<Input>, String> {
        let silent = std::mem::take(&mut self.silent);
        let mut typed = "";
        if let Some(question) = self.contact.collecting_step().filter(|_| !silent).map(question) {
            let Some(reply) = self.ask(question) else { return Ok(None) };
            (typed, self.silent) = (reply, playing && reply.is_empty());
        }
        let keys = typed
            .chars()
            .filter(|it| !it.is_whitespace())
            .map(|it| it.to_ascii_uppercase().to_string().parse::<Key>());
        let mut keys = keys.collect::<Result<Vec<Key>, _>>().map_err(|error| error.to_string())?;
        if let Some(last) = keys.pop() {
            keys.into_iter().for_each(|key| self.contact.handle(self.now, Input::Key(key)));
            return Ok(Some(Input::Key(last)));
        }
        if playing {
            return Ok(Some(Input::PromptFinished { played_ms: Millis(1_000) }));
        }
        self.now = self.contact.next_timeout().unwrap_or(self.now).max(self.now);
        Ok(Some(Input::Tick))
    }

    /// Plays a bot's conversation, and returns its last input; `None` when the replies have run out.
    fn talk_to_bot(&mut self, number: u32, url: &str) -> Option<Input> {
        let text = format!("{url} answers (0 for the caller's key, nothing for a failure)");
        let answer = self.ask(step("bot", url, text))?.to_owned();
        let event = |event| Input::Bot { number, event };
        if answer.is_empty() {
            return Some(event(BotEvent::Failed("no answer".to_owned())));
        }
        self.contact.handle(self.now, event(BotEvent::Connected));
        if let Some(key) = answer.parse().ok().filter(|_| answer == "0") {
            self.contact.handle(self.now, Input::Key(key));
        }
        self.contact
            .handle(self.now, event(BotEvent::Result(Box::new(Customer { answer, ..Customer::default() }))));
        Some(event(BotEvent::PlayedOut))
    }

    fn answer(&mut self, question: &FlowQuery) -> Option<Answer> {
        Some(match question {
            FlowQuery::Way(to) => {
                self.leg_count += 1;
                let leg = leg(self.leg_count);
                let leg = || leg.clone();
                match DestinationResolver::new(self.directory, self.now, &leg)
                    .resolve_destination(to, self.contact.company_id().map(|it| (it, &self.call.caller)))
                {
                    Ok(way) => Answer::Way(Some(Box::new(way))),
                    Err(missing) => {
                        self.steps.push(step("unreachable", to, format!("cannot go to {to}: {missing}")));
                        Answer::Way(None)
                    }
                }
            }
            FlowQuery::Hours(calendar_id) => {
                let open = self
                    .contact
                    .company_id()
                    .is_some_and(|it| self.directory.open_for(it, calendar_id, self.now));
                let kind = if open { "open" } else { "closed" };
                self.steps.push(step(kind, calendar_id, format!("{calendar_id} is {kind}")));
                Answer::Hours { open }
            }
            FlowQuery::Customer { url, .. } => {
                let answer =
                    self.ask(step("lookup", url, format!("{url} answers (nothing for no answer)")))?;
                let customer = Customer { answer: answer.to_owned(), ..Customer::default() };
                Answer::Customer(
                    (!answer.is_empty()).then_some(customer).ok_or_else(|| "no answer".to_owned()),
                )
            }
        })
    }
}

fn step(kind: &'static str, subject: impl std::fmt::Display, text: String) -> TrialStep {
    TrialStep { kind, subject: subject.to_string(), text }
}

fn leg(serial: u32) -> LegId {
    LegId::from_name(&format!("try-{serial}")).expect("letters and digits are a name")
}

fn question(asking: &FlowStep) -> TrialStep {
    let name = &asking.name;
    match &asking.act {
        StepAction::Rating { scale, .. } => {
            step("digits", name, format!("{name}: gives a rating for {}", scale.as_str()))
        }
        StepAction::Digits { count_min, count_max, .. } => {
            step("digits", name, format!("{name}: types {count_min} to {count_max} digits"))
        }
        _ => {
            let keys: Vec<&str> = asking.ways.iter().map(|it| it.when.as_str()).collect();
            step("menu", name, format!("{name}: presses {}", keys.join(", ")))
        }
    }
}

/// Where the flow ends for the caller, if it does here.
fn end(output: &Output) -> Option<TrialStep> {
    let told = |fact: &ContactFact| match fact {
        ContactFact::ContactQueueRequested { queue_id, priority, .. } => {
            Some(step("queue", queue_id, format!("waits in {queue_id}, priority {priority}")))
        }
        ContactFact::CallbackPromised { queue_id, .. } => {
            Some(step("callback", queue_id, format!("is called back by {queue_id}")))
        }
        ContactFact::OutsideCalled { number, .. } => {
            Some(step("external", number.reveal(), format!("is put through to {}", number.reveal())))
        }
        _ => None,
    };
    match output {
        Output::Record { facts, .. } => facts.iter().find_map(told),
        Output::TakeVoicemail { .. } => Some(step("voicemail", "", "leaves a message".to_owned())),
        Output::Closed => Some(step("hangup", "", "is hung up on".to_owned())),
        _ => None,
    }
}
