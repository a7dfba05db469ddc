//! `trunkline flow try`: takes a caller through a flow of a document, without a phone and without a cluster. The state machine is the
//! one of the media service; the person at the terminal presses the keys.

use std::io::{BufRead, IsTerminal, Write};
use std::path::PathBuf;

use clap::{Args, Subcommand};
use trunkline_directory::document::Document;
use trunkline_directory_rules::{ApplyRevision, Directory, problems};
use trunkline_media_rules::{
    Answer, Contact, Customer, DestinationResolver, IncomingCall, Input, Output, Plan, Question, shown_as,
};
use trunkline_model::facts::{ContactFact, Flow};
use trunkline_model::kernel::{Decider, Engine, replay};
use trunkline_model::vocabulary::{
    ContactId, FlowId, FlowStep, Key, LegId, Millis, NodeId, PhoneNumber, StepAction, Timestamp,
};

use crate::Failure;
use crate::config::check::{read, refuse};

/// Steps of a caller who does nothing but wait, at most.
const SILENT_MAX: u32 = 1_000;

#[derive(Subcommand)]
pub(crate) enum FlowCommand {
    /// Simulate a call through an IVR flow: prints the prompts, and reads DTMF digits, a line for each prompt. An empty line sends
    /// none.
    Try(TryArgs),
}

#[derive(Args)]
pub(crate) struct TryArgs {
    /// The document, YAML.
    file: PathBuf,
    /// The number that the caller dials. Without it and `--flow`, the first of the document.
    #[arg(long, value_name = "NUMBER", conflicts_with = "flow")]
    number: Option<String>,
    /// The IVR flow to try, `flw_…`.
    #[arg(long, value_name = "FLOW")]
    flow: Option<String>,
    /// The caller's number.
    #[arg(long, value_name = "NUMBER", default_value = "+493000000000")]
    caller: String,
    /// When the caller calls, by the operator's clock, as `2026-12-24T13:00`. Now when absent.
    #[arg(long, value_name = "TIME")]
    at: Option<String>,
}

pub(crate) fn run(args: &TryArgs) -> Result<(), Failure> {
    let name = args.file.display().to_string();
    let text = read(&args.file)?;
    let document = Document::read(&text).map_err(|found| refuse(&name, &found))?;
    let now = at(args.at.as_deref(), &document.wanted.operator.wanted.time_zone)?;
    let found = document.place(&problems(&document.wanted, now));
    if !found.is_empty() {
        return Err(refuse(&name, &found));
    }
    let command = ApplyRevision {
        wanted: Some(document.wanted),
        withdraws: None,
        author: String::new(),
        effective_at: Some(now),
        base_revision: 0,
        source_sha256: String::new(),
        cell_count: u32::MAX,
    };
    let facts = Directory::default().decide(now, command);
    let directory: Directory = replay(&facts.map_err(|error| Failure::usage(error.to_string()))?);
    let number = |text: &str| {
        let digits: String = text.chars().filter(|it| !it.is_whitespace()).collect();
        PhoneNumber::parse(&digits).map_err(|error| Failure::usage(format!("{text}: {error}")))
    };
    let caller = number(&args.caller)?;
    let (flow, dialled) = match (&args.flow, &args.number) {
        (Some(flow), _) => {
            let flow_id: FlowId = flow.parse().map_err(|error| Failure::usage(format!("{error}")))?;
            (directory.flow(&flow_id, now), None)
        }
        (None, dialled) => {
            let dialled = dialled.as_deref().map(number).transpose()?;
            let found = match &dialled {
                Some(dialled) => directory.number(dialled, now),
                None => directory.numbers(now).next(),
            };
            let found = found.ok_or_else(|| Failure::usage("the document has no such number"))?;
            (directory.flow(&found.flow_id, now), Some(found.number.clone()))
        }
    };
    let flow = flow.ok_or_else(|| Failure::usage("the document has no such flow"))?;
    Player { directory: &directory, caller, now, contact: Contact::default(), serial: 0, silent: false }
        .play(flow, dialled)
}

/// The time of a call, on the clock of the operator.
fn at(text: Option<&str>, time_zone: &str) -> Result<Timestamp, Failure> {
    let Some(text) = text else { return Ok(Timestamp(jiff::Timestamp::now().as_millisecond())) };
    let time: jiff::civil::DateTime = text
        .parse()
        .map_err(|_| Failure::usage(format!("`{text}` is no time: expected as 2026-12-24T13:00")))?;
    let zoned = time.in_tz(time_zone).map_err(|error| Failure::usage(error.to_string()))?;
    Ok(Timestamp(zoned.timestamp().as_millisecond()))
}

struct Player<'a> {
    directory: &'a Directory,
    caller: PhoneNumber,
    now: Timestamp,
    contact: Contact,
    /// Numbers the legs to external numbers.
    serial: u32,
    /// Whether the caller lets the question pass that it just heard.
    silent: bool,
}

impl Player<'_> {
    fn play(mut self, flow: &Flow, dialled: Option<PhoneNumber>) -> Result<(), Failure> {
        let (directory, now) = (self.directory, self.now);
        let company = directory.company(&flow.company_id, now);
        let queue = directory.queue(&flow.queue_id, now);
        let (Some(company), Some(queue)) = (company, queue) else {
            return Err(Failure::usage("the flow has no company or no queue"));
        };
        println!("{} of {}", flow.flow_id, shown_as(company, queue));
        let leg = leg(0);
        let service = DestinationResolver::new(directory, now, &|| leg.clone()).service(company, flow, queue);
        let name = "the names are ids";
        let invited = IncomingCall {
            contact_id: ContactId::from_name("try").expect(name),
            node_id: NodeId::from_name("try").expect(name),
            leg_id: leg.clone(),
            sip_call_id: String::new(),
            caller: Some(self.caller.clone()),
            dialled,
            forwarded_by: None,
            directory_revision: 1,
            plan: Plan::Serve(Box::new(service)),
        };
        let mut next = Input::Invited(Box::new(invited));
        for _ in 0..SILENT_MAX {
            self.contact.handle(self.now, next);
            let (mut playing, mut answer) = (false, None);
            while let Some(output) = self.contact.poll() {
                match output {
                    Output::Play { prompt } => {
                        println!("hears {prompt}");
                        playing = true;
                    }
                    Output::Language { language } => println!("hears prompts in {language} from now on"),
                    Output::Note { text } => println!("agents read: {text}"),
                    Output::Ask { number, question } => {
                        answer = Some(Input::Answered { number, answer: self.answer(&question)? });
                    }
                    output => {
                        if let Some(end) = end(&output) {
                            println!("{end}");
                            return Ok(());
                        }
                    }
                }
            }
            next = match answer {
                Some(answer) => answer,
                None => self.pressed(playing)?,
            };
        }
        Err(Failure::world("the flow does not end"))
    }

    /// What the caller does next.
    fn pressed(&mut self, playing: bool) -> Result<Input, Failure> {
        let silent = std::mem::take(&mut self.silent);
        let keys = match self.contact.step_that_asks() {
            Some(step) if !silent => {
                let keys = asked(&may_press(step))?;
                self.silent = playing && keys.is_empty();
                keys
            }
            _ => String::new(),
        };
        let mut keys = keys.chars().filter(|it| !it.is_whitespace()).map(|it| it.to_string());
        if let Some(first) = keys.next() {
            let key = |text: &str| {
                text.to_ascii_uppercase().parse::<Key>().map_err(|error| Failure::usage(error.to_string()))
            };
            let mut last = key(&first)?;
            for text in keys {
                self.contact.handle(self.now, Input::Key(last));
                last = key(&text)?;
            }
            return Ok(Input::Key(last));
        }
        if playing {
            return Ok(Input::PromptFinished { played_ms: Millis(1_000) });
        }
        self.now = self.contact.next_timeout().unwrap_or(self.now).max(self.now);
        Ok(Input::Tick)
    }

    fn answer(&mut self, question: &Question) -> Result<Answer, Failure> {
        Ok(match question {
            Question::Way(to) => {
                self.serial += 1;
                let leg = leg(self.serial);
                let leg = || leg.clone();
                match DestinationResolver::new(self.directory, self.now, &leg)
                    .onward(to, Some(self.caller.reveal()))
                {
                    Ok(way) => Answer::Way(Some(Box::new(way))),
                    Err(missing) => {
                        println!("cannot go to {to}: {missing}");
                        Answer::Way(None)
                    }
                }
            }
            Question::Hours(calendar_id) => {
                let open = self.directory.open(calendar_id, self.now);
                println!("{calendar_id} is {}", if open { "open" } else { "closed" });
                Answer::Hours { open }
            }
            Question::Customer { url, .. } => {
                let answer = asked(&format!("{url} answers (nothing for no answer)"))?;
                let customer = Customer { answer: answer.trim().to_owned(), ..Customer::default() };
                Answer::Customer(
                    (!customer.answer.is_empty()).then_some(customer).ok_or_else(|| "no answer".to_owned()),
                )
            }
        })
    }
}

fn leg(serial: u32) -> LegId {
    LegId::from_name(&format!("try-{serial}")).expect("letters and digits are a name")
}

/// Asks for a line. One that comes from a file is shown, as the terminal shows what is typed.
fn asked(question: &str) -> Result<String, Failure> {
    print!("{question}: ");
    std::io::stdout().flush()?;
    let mut line = String::new();
    let count = std::io::stdin().lock().read_line(&mut line)?;
    if count == 0 || !std::io::stdin().is_terminal() {
        println!("{}", line.trim());
    }
    Ok(line.trim().to_owned())
}

fn may_press(step: &FlowStep) -> String {
    match &step.act {
        StepAction::Digits { count_min, count_max, .. } => {
            format!("{}: types {count_min} to {count_max} digits", step.name)
        }
        _ => {
            let keys: Vec<&str> = step.ways.iter().map(|it| it.when.as_str()).collect();
            format!("{}: presses {}", step.name, keys.join(", "))
        }
    }
}

/// Where the flow ends for the caller, if it does here.
fn end(output: &Output) -> Option<String> {
    let told = |fact: &ContactFact| match fact {
        ContactFact::ContactQueueRequested { queue_id, priority, .. } => {
            Some(format!("waits in {queue_id}, priority {priority}"))
        }
        ContactFact::CallbackPromised { queue_id, .. } => Some(format!("is called back by {queue_id}")),
        ContactFact::OutsideCalled { number, .. } => Some(format!("is put through to {}", number.reveal())),
        _ => None,
    };
    match output {
        Output::Record { facts, .. } => facts.iter().find_map(told),
        Output::TakeVoicemail { .. } => Some("leaves a message".to_owned()),
        Output::Closed => Some("is hung up on".to_owned()),
        _ => None,
    }
}
