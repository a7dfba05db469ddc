//! The agents' phones: they stay registered, and answer the test calls.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, sleep, timeout};

use crate::LoadError;
use crate::audio::Audio;
use crate::campaign::is_lead;
use crate::company::TestAgent;
use crate::gateway::{RETRY_AFTER, SETTLES_WITHIN};
use crate::generator::{CALLER_PREFIX, Generator, PhoneEvent};
use crate::sip::Dialog;
use crate::workload::Workload;

/// The registration that a phone asks for, in seconds.
const EXPIRES_S: u32 = 600;
/// How long a phone waits for the BYE of a call whose caller has gone, before it hangs up itself.
const LINGER: Duration = Duration::from_secs(5);
/// How long a phone waits after a failed refresh of its registration.
const REFRESH_RETRY: Duration = Duration::from_secs(5);
/// The calling user of a campaign's open line.
const OPEN_LINE_CALLER: &str = "campaign";

/// Registers a phone at the first media node that accepts it, and returns for how many seconds. 0 seconds unregisters it.
pub(crate) async fn register(
    generator: &Generator,
    agent: &TestAgent,
    expires_s: u32,
) -> Result<u32, String> {
    let mut refusals = Vec::new();
    for node in generator.nodes_for(agent.number as usize) {
        let account = (agent.sip_user.as_str(), agent.sip_password.as_str(), agent.number);
        match Dialog::register(&generator.phones, node, account, expires_s).await {
            Ok(granted_s) => return Ok(granted_s),
            Err(None) => refusals.push(format!("{node} does not answer")),
            Err(Some(status @ (401 | 403))) => {
                refusals.push(format!(
                    "{node} answers {status}; run --setup with this API key to set its password"
                ));
            }
            Err(Some(status)) => refusals.push(format!("{node} answers {status}")),
        }
    }
    Err(format!("could not register the phone of {}: {}", agent.agent_id, refusals.join(", ")))
}

/// The first registration. After `--setup` it is repeated until the media nodes know the agent.
pub(crate) async fn switch_on(
    generator: &Generator,
    agent: &TestAgent,
    just_defined: bool,
) -> Result<u32, LoadError> {
    let began = Instant::now();
    loop {
        match register(generator, agent, EXPIRES_S).await {
            Err(_) if just_defined && began.elapsed() < SETTLES_WITHIN => sleep(RETRY_AFTER).await,
            result => return result.map_err(LoadError::Failed),
        }
    }
}

/// Refreshes a registration until it is dropped. The phones' first refreshes are spread over half of its length.
pub(crate) async fn stay_registered(generator: Arc<Generator>, agent: TestAgent, granted_s: u32) {
    let half = |seconds: u32| Duration::from_secs(u64::from(seconds.max(2))) / 2;
    let mut pause = half(granted_s).mul_f64(f64::from(agent.number % 100 + 1) / 100.0);
    loop {
        sleep(pause).await;
        pause = register(&generator, &agent, EXPIRES_S).await.map_or(REFRESH_RETRY, half);
    }
}

/// Keeps a campaign's open line until the media node closes it. Each lead that is connected to it hears its tone.
async fn stand_by(generator: &Generator, mut line: Dialog) {
    let Ok(audio) = Audio::open(generator.phones.address.ip()).await else {
        return line.respond("500 Server Internal Error");
    };
    line.audio = Some(Arc::new(audio));
    if line.answer().await {
        line.ended().await;
    }
}

/// Serves one incoming call to its end.
pub(crate) async fn answer(generator: Arc<Generator>, mut dialog: Dialog) {
    let rang_at = Instant::now();
    let digits = dialog.caller().unwrap_or_default().trim_start_matches('+').to_owned();
    if digits == OPEN_LINE_CALLER && generator.plays(Workload::Campaign) {
        return stand_by(&generator, dialog).await;
    }
    if !digits.starts_with(CALLER_PREFIX) && !is_lead(&digits) {
        // A real caller, as after a change of a queue during the run. It goes on to another agent, and the test ends.
        dialog.respond("486 Busy Here");
        let why =
            "A call that is no test call rang at a simulated agent. It was declined, and the test stopped.";
        return generator.abort(why.to_owned());
    }
    let call = generator.live.lock().get(&format!("+{digits}")).cloned();
    let Some(call) = call else {
        // Its caller has gone, or belonged to a run that was killed. A refusal would leave it in the queue.
        if dialog.answer().await {
            dialog.hang_up().await;
        }
        return;
    };
    // Sending fails only when the caller has gone, and then the media node ends this call.
    let _ = call.events.try_send(PhoneEvent::Rang(rang_at));
    dialog.respond("180 Ringing");
    if timeout(call.planned.answer_after, dialog.ended()).await.is_ok() {
        return;
    }
    if call.planned.audio {
        let Ok(audio) = Audio::open(generator.phones.address.ip()).await else {
            return dialog.respond("500 Server Internal Error");
        };
        dialog.audio = Some(Arc::new(audio));
    }
    if !dialog.answer().await {
        return;
    }
    let _ = call.events.try_send(PhoneEvent::Answered(Instant::now(), dialog.audio.clone()));
    let lingered = async {
        call.events.closed().await;
        sleep(LINGER).await;
    };
    tokio::select! {
        () = dialog.ended() => return,
        () = lingered => {}
    }
    dialog.hang_up().await;
}
