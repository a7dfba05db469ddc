//! The test company's campaign. The generator is its carrier, and plays every lead.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};
use trunkline_model::kernel::Rng;
use trunkline_replay::random::uniform;

use crate::LoadError;
use crate::audio::Audio;
use crate::caller::{CallRecord, Failure, MUTE_MAX, Outcome};
use crate::gateway::{Gateway, RETRY_AFTER, SETTLES_WITHIN, count, list, text};
use crate::generator::{Generator, Stop};
use crate::scenario::{CampaignLoad, Scenario};
use crate::sip::{Dialog, Endpoint};
use crate::workload::Workload;

/// A list takes only numbers of a real country. This range is reserved for film and TV; leads have extensions in it.
const LEAD_PREFIX: &str = "493023125";
pub(crate) const LEAD_COUNT_MAX: u64 = 1_000_000;
const LEADS_PER_REQUEST: usize = 1_000;
/// The longest ring time of a campaign, with its post-dial delay.
const RING_MAX: Duration = Duration::from_secs(150);
/// How long after the pause a call that had its permit may still arrive.
const LAST_CALL_WITHIN: Duration = Duration::from_secs(1);
/// How long a request may take whose failure is only a warning. A pod that is stopped must still write its report.
pub(crate) const BRIEF_TIMEOUT: Duration = Duration::from_secs(5);

/// Whether these digits are the number of a simulated lead.
pub(crate) fn is_lead(digits: &str) -> bool {
    digits.strip_prefix(LEAD_PREFIX).is_some_and(|serial| serial.len() == 6)
}

/// The routes of the campaign begin with it.
fn path(scenario: &Scenario) -> String {
    format!("/v1/companies/{}/campaigns/{}", scenario.company, scenario.id("cpg"))
}

pub(crate) async fn switch(scenario: &Scenario, gateway: &Gateway, running: bool) -> Result<(), LoadError> {
    gateway.settled(&format!("{}/switch", path(scenario)), Some(&json!({"running": running}))).await?;
    Ok(())
}

/// Listens at the address of the test trunk. That proves that the trunk leads to this generator, and to no real carrier.
pub(crate) async fn open_carrier(
    generator: &Generator,
    trunk_id: &str,
    address: &str,
) -> Result<Arc<Endpoint>, LoadError> {
    let (ip, began) = (generator.trunk.address.ip(), Instant::now());
    let found: Vec<SocketAddr> = loop {
        match tokio::net::lookup_host(address).await {
            // A new pod's name takes some seconds to resolve.
            Err(error)
                if error.kind() != std::io::ErrorKind::InvalidInput && began.elapsed() < SETTLES_WITHIN =>
            {
                sleep(RETRY_AFTER).await
            }
            found => break found.into_iter().flatten().collect(),
        }
    };
    let own = found.first().filter(|_| found.iter().all(|it| it.ip() == ip)).ok_or_else(|| {
        LoadError::Refused(format!(
            "{trunk_id} has the address {address}: expected this generator's, {ip}, with a free UDP port"
        ))
    })?;
    let opened = Endpoint::open(*own, generator.next_serial()).await;
    opened.map_err(|error| {
        LoadError::Refused(format!("could not listen at {own}, the address of {trunk_id}: {error}"))
    })
}

pub(crate) struct Campaign<'a> {
    pub scenario: &'a Scenario,
    pub load: &'a CampaignLoad,
    pub gateway: &'a Gateway,
    pub generator: &'a Arc<Generator>,
}

impl Campaign<'_> {
    /// Applies the scenario's settings, and adds leads with numbers that no earlier run has used.
    pub(crate) async fn prepare(&self, announce: &dyn Fn(&str)) -> Result<(), LoadError> {
        let (path, load) = (path(self.scenario), self.load);
        let settings = json!({"mode": load.mode, "ring": format!("{}s", load.ring.0.as_secs())});
        let changed = self
            .gateway
            .settled(&format!("{path}/settings"), Some(&json!({"json": settings.to_string()})))
            .await?;
        if let Some(problem) = list(&changed["problems"]).next() {
            return Err(LoadError::Refused(format!(
                "campaign.{}: {}",
                text(problem, "field"),
                text(problem, "reason")
            )));
        }
        let lists = self.gateway.settled(&format!("{path}/lists"), None).await?;
        let first: u64 = list(&lists["lists"]).map(|it| count(&it["rowCount"])).sum();
        if first + load.leads > LEAD_COUNT_MAX {
            let why = format!(
                "campaign.leads: earlier runs have used {first} of {LEAD_COUNT_MAX} numbers; choose another test company"
            );
            return Err(LoadError::Refused(why));
        }
        let serials: Vec<u64> = (first..first + load.leads).collect();
        for (nth, part) in serials.chunks(LEADS_PER_REQUEST).enumerate() {
            if nth % 20 == 0 {
                announce(&format!("{} leads to add", serials.len() - nth * LEADS_PER_REQUEST));
            }
            let lead = |serial| json!({"values": {"phone": format!("+{LEAD_PREFIX}{serial:06}")}});
            let leads: Vec<Value> = part.iter().map(lead).collect();
            self.gateway.settled(&format!("{path}/leads"), Some(&json!({"leads": leads}))).await?;
        }
        Ok(())
    }

    /// Runs the campaign for its duration, and returns when its last call has ended.
    pub(crate) async fn play(&self, mut calls: mpsc::Receiver<Dialog>, mut rng: Rng) -> Vec<CallRecord> {
        let (mut leads, mut records) = (JoinSet::new(), Vec::new());
        let mut control = std::pin::pin!(self.control());
        loop {
            let dialog = tokio::select! {
                biased;
                Some(dialog) = calls.recv() => dialog,
                Some(ended) = leads.join_next() => {
                    records.push(ended.expect("a lead neither panics nor is aborted"));
                    continue;
                }
                () = &mut control => break,
            };
            let answers = uniform(&mut rng) * 100.0 < self.load.answered.0;
            let lead = Lead {
                generator: Arc::clone(self.generator),
                answer_after: answers
                    .then(|| self.load.answer_after.draw(&mut rng))
                    .filter(|it| *it < self.load.ring.0),
                talk: self.load.talk.draw(&mut rng),
                began: Instant::now(),
                dialog,
            };
            leads.spawn(lead.play());
        }
        drop(calls);
        records.extend(leads.join_all().await);
        records
    }

    /// Starts the campaign, and pauses it when its time is over.
    async fn control(&self) {
        let Self { scenario, gateway, generator, .. } = self;
        if let Err(why) = self.switch(true).await {
            generator.abort(format!("The test stopped, because the campaign did not start: {why}."));
        }
        let stopped = timeout(self.load.duration.0, generator.stopped(Stop::Finish)).await.is_ok();
        if !stopped
            && let Ok(Ok(status)) =
                timeout(BRIEF_TIMEOUT, gateway.send(&format!("{}/status", path(scenario)), None)).await
            && let Some(warning) = constraint_warning(&status["campaign"]["status"])
        {
            generator.warn(warning);
        }
        if let Err(why) = self.switch(false).await {
            generator.warn(format!("The campaign may still be running: {why}."));
        }
        sleep(LAST_CALL_WITHIN).await;
    }

    async fn switch(&self, running: bool) -> Result<(), String> {
        let given_up = async {
            self.generator.stopped(Stop::Now).await;
            sleep(BRIEF_TIMEOUT).await;
        };
        tokio::select! {
            result = switch(self.scenario, self.gateway, running) => result.map_err(|error| error.to_string()),
            () = given_up => Err("the cluster did not answer in time".to_owned()),
        }
    }
}

/// Says why the dialler placed fewer calls than its agents could take.
fn constraint_warning(status: &Value) -> Option<String> {
    let why = match status["constraint"].as_str()? {
        "agents" | "budget" => return None,
        "leads" => "it had no lead to call. Raise campaign.leads, and check that a rule set covers surveys in Germany".to_owned(),
        other => format!("its status had the constraint `{other}`. {}", text(status, "detail")),
    };
    Some(format!("When the campaign's time ended, {}.", why.trim_end_matches([' ', '.'])))
}

/// Passes a call at the carrier's socket to [`Campaign::play`].
pub(crate) fn receive(generator: &Generator, calls: &mpsc::Sender<Dialog>, call: Dialog) {
    const REFUSAL: &str = "503 Service Unavailable";
    if !call.callee().is_some_and(|it| is_lead(it.trim_start_matches('+'))) {
        call.respond(REFUSAL);
        let why = "A call that is no test call reached the test trunk. It was refused, and the test stopped.";
        generator.abort(why.to_owned());
    } else if let Err(unsent) = calls.try_send(call) {
        unsent.into_inner().respond(REFUSAL);
    }
}

/// A called person.
struct Lead {
    generator: Arc<Generator>,
    /// `None` for a lead that lets the phone ring.
    answer_after: Option<Duration>,
    talk: Duration,
    began: Instant,
    dialog: Dialog,
}

impl Lead {
    async fn play(mut self) -> CallRecord {
        let mut record = self.generator.begin(Workload::Campaign, self.began);
        let (outcome, established) = match self.ring().await {
            Ok((answered_at, audio)) => (self.converse(answered_at, &audio, &mut record).await, true),
            Err(outcome) => (outcome, false),
        };
        record.length = self.began.elapsed();
        let ended =
            !established || matches!(outcome, Outcome::Abandoned | Outcome::Failed(Failure::DroppedTalking));
        record.outcome =
            if ended || self.dialog.hang_up().await { outcome } else { Outcome::Failed(Failure::ByeFailed) };
        self.generator.end(Workload::Campaign, &record);
        record
    }

    /// Returns the time of the answer.
    async fn ring(&mut self) -> Result<(Instant, Arc<Audio>), Outcome> {
        self.dialog.respond("180 Ringing");
        let audio = tokio::select! {
            biased;
            () = self.dialog.ended() => return Err(Outcome::Unanswered),
            () = self.generator.stopped(Stop::Now) => Err(Outcome::Interrupted),
            () = sleep(RING_MAX) => Err(Outcome::Failed(Failure::Timeout)),
            () = sleep(self.answer_after.unwrap_or(2 * RING_MAX)) => {
                Audio::open(self.generator.trunk.address.ip()).await.map_err(|_| Outcome::Failed(Failure::Generator))
            }
        };
        let audio = Arc::new(audio.inspect_err(|_| self.dialog.respond("486 Busy Here"))?);
        self.dialog.audio = Some(Arc::clone(&audio));
        let answered_at = Instant::now();
        if self.dialog.answer().await {
            Ok((answered_at, audio))
        } else {
            Err(Outcome::Failed(Failure::Timeout))
        }
    }

    async fn converse(&mut self, answered_at: Instant, audio: &Audio, record: &mut CallRecord) -> Outcome {
        let heard_at = tokio::select! {
            biased;
            at = audio.first_heard() => at,
            () = self.dialog.ended() => return Outcome::Abandoned,
            () = self.generator.stopped(Stop::Now) => return Outcome::Interrupted,
            () = sleep(MUTE_MAX) => return Outcome::Failed(Failure::NoAudio),
        };
        (record.wait, record.connect) = (Some(heard_at - self.began), Some(heard_at - answered_at));
        self.generator.connect(Workload::Campaign);
        let outcome = tokio::select! {
            biased;
            () = self.dialog.ended() => Outcome::Failed(Failure::DroppedTalking),
            () = self.generator.stopped(Stop::Now) => Outcome::Interrupted,
            () = sleep(self.talk) => Outcome::Completed,
        };
        record.quality = Some(audio.reception().quality(heard_at, Instant::now()));
        outcome
    }
}
