//! The round `real-phones`: pjsua and Chromium as agents' phones at two media nodes, each of which is killed in turn.
//!
//! Each kind of SIP phone is there four times: registered at either node, with its call at either node. Between the two kills the
//! calls change sides, so every phone rings for a call at each node. Carrier and phone each play a tone of their own and report
//! the tone that they hear.

mod peer;

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use futures::future::try_join_all;
use serde_json::{Value, json};
use tokio::process::Command;
use trunkline_loadtest::plan::OPERATOR_KEY;
use trunkline_loadtest::stage::agent_does;
use trunkline_rig::http::{list, text};
use trunkline_rig::{Cluster, ClusterGuard, Failure, Ports, Shape, clear, unix_ms, within};

use self::peer::Peer;
use crate::taking_over::Outcome;

pub const NAME: &str = "real-phones";
pub const WHAT: &str = "kill -9 each media node in turn, with calls of pjsua on UDP, TCP and TLS, behind a filter, and of Chromium";

/// How many calls have audio again in time after each kill, in percent.
const KEPT_PERCENT_MIN: usize = 95;
/// The time after the kill by which audio must be back, in ms.
const SILENCE_MS_MAX: i64 = 6_000;
/// A shorter pause between two reports of a tone is no silence: peers report four times a second.
const PAUSE_MS_MAX: i64 = 1_000;
/// How long the calls go on after a kill.
const OBSERVED_FOR: Duration = Duration::from_secs(10);
/// How long phones and calls may take to be up, and to end.
const SETTLED_WITHIN: Duration = Duration::from_secs(45);
const PEERS: &str = "chaos/rounds/peers";
/// The phones behind the filter have addresses of this network.
const FILTERED_NETWORK: &str = "127.0.3";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Kind {
    Udp,
    Tcp,
    Tls,
    /// On UDP, behind a firewall that lets in only replies.
    Filtered,
    /// The portal's phone in Chromium. The gateway gives browsers to the nodes in turn.
    Browser,
}

const SIP_KINDS: [Kind; 4] = [Kind::Udp, Kind::Tcp, Kind::Tls, Kind::Filtered];

/// One agent with its phone, its queue and its caller.
#[derive(Debug, Clone, Copy)]
struct Seat {
    number: u32,
    kind: Kind,
    /// The media nodes, as 0 or 1: where the phone registers, and where its call arrives.
    home: usize,
    call_at: usize,
    carrier_transport: &'static str,
}

impl Seat {
    /// The seats for the kill of node `victim`.
    fn all(victim: usize, browser_count: usize) -> Vec<Self> {
        let places = |kind, count| {
            [(0, 0), (1, 1), (1, 0), (0, 1)]
                .into_iter()
                .take(count)
                .map(move |(home, side)| (kind, home, side))
        };
        let places = SIP_KINDS
            .into_iter()
            .flat_map(|kind| places(kind, 4))
            .chain(places(Kind::Browser, browser_count));
        let seat = |(number, (kind, home, side)): (u32, (Kind, usize, usize))| Self {
            number,
            kind,
            home,
            call_at: side ^ victim,
            carrier_transport: ["udp", "tcp"][home],
        };
        (1..).zip(places).map(seat).collect()
    }

    fn caller_hz(self) -> u32 {
        400 + 50 * self.number
    }

    fn agent_hz(self) -> u32 {
        1_800 + 50 * self.number
    }

    /// A number from the range reserved for fiction.
    fn dialled(self) -> String {
        format!("+4930231255{:02}", self.number)
    }

    fn describe(self) -> String {
        let Self { kind, home, call_at, carrier_transport, .. } = self;
        let home = if kind == Kind::Browser { String::new() } else { format!(" at media-{}", home + 1) };
        format!("{kind:?}{home}, called at media-{} over {carrier_transport}", call_at + 1)
    }
}

/// One company, with a skill, a queue and a number for each agent.
fn document(seats: &[Seat]) -> String {
    let [mut skills, mut queues, mut flows, mut numbers, mut agents, mut people] =
        [const { String::new() }; 6];
    for seat in seats {
        let (n, dialled) = (seat.number, seat.dialled());
        // Writing to a String cannot fail.
        let _ = writeln!(skills, "  - {{ id: skl_{n}, name: Skill {n} }}");
        let _ = writeln!(
            queues,
            "      - {{ id: que_{n}, name: Queue {n}, required_skills: [skl_{n}], offer_timeout: 15s, wrap_up: 0s, miss_count_max: 0 }}"
        );
        let _ = writeln!(people, "  - {{ login: agent{n}, name: Agent {n}, role: agent, agent: agt_{n} }}");
        let _ = writeln!(flows, "      - {{ id: flw_{n}, music: macroform-cold_day, queue: que_{n} }}");
        let _ = writeln!(numbers, "      - {{ number: \"{dialled}\", flow: flw_{n} }}");
        let _ = writeln!(
            agents,
            "  - {{ id: agt_{n}, name: Agent {n}, skills: [skl_{n}], sip_user: \"{n}\", sip_password: phone-{n} }}"
        );
    }
    format!(
        "operator: {{ id: opr_phones, name: Phones, time_zone: Europe/Berlin }}\nskills:\n{skills}companies:\n\
         \x20 - id: cmp_phones\n    name: Phones\n    service_level_threshold: 20s\n\
         \x20   queues:\n{queues}    flows:\n{flows}    numbers:\n{numbers}\
         \x20   contracts: [{{ id: ctr_phones, version: 1, unit: talk_time, price: 0.60 EUR per minute, first_increment: 1s, increment: 1s }}]\n\
         api_keys: [{{ name: operator, key_sha256: 4a7c449d22a99026fac16a47621ff68792ff589f72334ea3950ce186a5615e9a }}]\n\
         agents:\n{agents}people:\n{people}"
    )
}

/// The cluster, and what its peers need.
struct Stage {
    cluster: ClusterGuard,
    dir: PathBuf,
    /// The Python that has pjsua2.
    python: String,
    /// The first two are the media nodes' ports for TLS.
    tls_ports: Ports,
    browser_count: usize,
}

/// Plays the round on a cluster of its own. The program must be in a network namespace of its own, for the packet filter.
///
/// # Errors
/// When it cannot be carried through, as when a phone does not ring.
pub async fn play(dir: &Path, program: &Path, browser_count: usize) -> Result<Outcome, Failure> {
    let began = Instant::now();
    let stage = Stage::open(&dir.join(NAME), program, browser_count).await?;
    let (mut failed, mut figures, mut silence_ms_max) = (Vec::new(), Vec::new(), 0);
    for victim in 0..2 {
        let kill = stage.kill_with_calls_up(victim, &mut failed).await?;
        silence_ms_max = silence_ms_max.max(kill["audio_back_ms_max"].as_i64().unwrap_or(0));
        eprintln!("chaos: {kill}");
        figures.push(kill);
    }
    let verified = stage.cluster.trunkline().run(&["verify"]).await?;
    if verified.code != 0 {
        failed.push(("trunkline verify finds nothing", format!("{}{}", verified.stdout, verified.stderr)));
    }
    let (seconds, call_count) = (began.elapsed().as_secs(), 2 * Seat::all(0, browser_count).len());
    Ok(Outcome { name: NAME, seconds, call_count, silence_ms_max, failed, figures: figures.into() })
}

impl Stage {
    async fn open(dir: &Path, program: &Path, browser_count: usize) -> Result<Self, Failure> {
        let python = std::env::var("TRUNKLINE_PJSUA")
            .map_err(|_| Failure::new(format!("set TRUNKLINE_PJSUA to what {PEERS}/ready prints")))?;
        clear(dir)?;
        std::fs::create_dir_all(dir.join("peers"))?;
        let dir = dir.canonicalize()?;
        run(Command::new("deploy/certificates").arg(dir.join("tls")).args(["node", "127.0.0.1"])).await?;
        let filter = format!(
            "add table ip phones ; add chain ip phones arriving {{ type filter hook input priority 0 ; }} ; \
             add rule ip phones arriving ip daddr {FILTERED_NETWORK}.0/24 ct state new drop"
        );
        run(Command::new("nft").arg(filter)).await?;
        let shape = Shape { voters: 1, routing: 1, ..Shape::default() };
        let (mut cluster, tls_ports) =
            (Cluster::make(&dir.join("data"), program, shape).await?, Ports::take()?);
        for (nth, process) in (0..).zip(cluster.processes.iter_mut().filter(|it| it.service == "media")) {
            process.settings.extend([
                format!("media.sip_tls.listen=127.0.0.1:{}", tls_ports.port(nth)),
                format!("media.sip_tls.certificate={}/tls/node/tls.crt", dir.display()),
                format!("media.sip_tls.key={}/tls/node/tls.key", dir.display()),
            ]);
        }
        let cluster = cluster.hold();
        cluster.up().await?;
        let described = dir.join("operator.yaml");
        std::fs::write(&described, document(&Seat::all(0, browser_count)))?;
        cluster
            .trunkline()
            .demand(&["apply", "-f", &described.display().to_string(), "--author", "chaos"])
            .await?;
        let operator = cluster.rest(OPERATOR_KEY);
        for seat in Seat::all(0, browser_count) {
            let agent_id = format!("agt_{}", seat.number);
            agent_does(&operator, &agent_id, "signIn", json!({"siteId": ""})).await?;
            agent_does(&operator, &agent_id, "goReady", json!({})).await?;
        }
        Ok(Self { cluster, dir, python, tls_ports, browser_count })
    }

    fn pjsua(&self, name: &str, address: &str, transport: &str, tone_hz: u32) -> Command {
        let mut command = Command::new(&self.python);
        command.arg(format!("{PEERS}/softphone.py")).arg("--files").arg(self.dir.join("peers").join(name));
        command.args(["--address", address, "--transport", transport, "--tone", &tone_hz.to_string()]);
        command
    }

    async fn browser(&self, seat: Seat) -> Result<Peer, Failure> {
        let login = json!({"login": format!("agent{}", seat.number)});
        let link = self.cluster.rest(OPERATOR_KEY).post("/session/links", &login).await?;
        let url = format!("http://{}/desk#link={}", self.cluster.http(), text(&link, "link"));
        let peer = Peer::start(Command::new("node").args([
            format!("{PEERS}/browser.mjs"),
            url,
            seat.agent_hz().to_string(),
        ]))?;
        // One at a time, so that they alternate between the nodes.
        all_within("a browser's registration", &[seat], |_| peer.count("registered") > 0).await?;
        Ok(peer)
    }

    async fn phone(&self, seat: Seat, victim: usize) -> Result<Peer, Failure> {
        let (network, transport) = match seat.kind {
            Kind::Udp => ("127.0.2", "udp"),
            Kind::Tcp => ("127.0.2", "tcp"),
            Kind::Tls => ("127.0.2", "tls"),
            Kind::Filtered => (FILTERED_NETWORK, "udp"),
            Kind::Browser => return self.browser(seat).await,
        };
        let server = |node: usize| match seat.kind {
            Kind::Tls => format!("127.0.0.1:{}", self.tls_ports.port(node as u16)),
            _ => self.cluster.sip_for(node),
        };
        let n = seat.number;
        let mut command =
            self.pjsua(&format!("phone-{victim}-{n}"), &format!("{network}.{n}"), transport, seat.agent_hz());
        command.args(["--user", &n.to_string(), "--password", &format!("phone-{n}")]);
        command.args(["--server", &server(seat.home), "--backup", &server(1 - seat.home)]);
        command.arg("--authority").arg(self.dir.join("tls/ca.crt"));
        Peer::start(command.args((seat.kind == Kind::Filtered).then_some("--filtered")))
    }

    fn carrier(&self, seat: Seat, victim: usize) -> Result<Peer, Failure> {
        let n = seat.number;
        let (name, address) = (format!("carrier-{victim}-{n}"), format!("127.0.4.{n}"));
        let mut command = self.pjsua(&name, &address, seat.carrier_transport, seat.caller_hz());
        command.args(["--user", &format!("+4917139200{n:02}"), "--call", &seat.dialled()]);
        Peer::start(command.args(["--server", &self.cluster.sip_for(seat.call_at)]))
    }

    /// Connects a call to every phone, kills a node, and starts it again afterwards. Returns the figures.
    async fn kill_with_calls_up(
        &self,
        victim: usize,
        failed: &mut Vec<(&'static str, String)>,
    ) -> Result<Value, Failure> {
        let seats = Seat::all(victim, self.browser_count);
        let mut phones = Vec::new();
        for seat in &seats {
            phones.push(self.phone(*seat, victim).await?);
        }
        all_within("registrations", &seats, |nth| phones[nth].count("registered") > 0).await?;
        let mut carriers =
            seats.iter().map(|seat| self.carrier(*seat, victim)).collect::<Result<Vec<_>, _>>()?;
        all_within("tones both ways", &seats, |nth| {
            !carriers[nth].heard_at(seats[nth].agent_hz()).is_empty()
                && !phones[nth].heard_at(seats[nth].caller_hz()).is_empty()
        })
        .await?;
        // These phones have rung with one flow. UDP does not tell them of a node's death, so they need a second one to survive it.
        for (_, phone) in seats.iter().zip(&mut phones).filter(|(seat, _)| seat.kind == Kind::Filtered) {
            phone.tell("second-flow").await?;
        }
        all_within("second flows", &seats, |nth| {
            seats[nth].kind != Kind::Filtered || phones[nth].count("registered") > 1
        })
        .await?;

        let name = format!("media-{}", victim + 1);
        eprintln!("chaos: {} conversations are up; hit {name}", seats.len());
        let hit_at = unix_ms();
        self.cluster.process(&name)?.kill().await?;
        tokio::time::sleep(OBSERVED_FOR).await;
        let end_at = unix_ms();
        let back_after = |nth: usize| {
            let to_caller = audio_back_after(&carriers[nth].heard_at(seats[nth].agent_hz()), hit_at, end_at)?;
            Some(to_caller.max(audio_back_after(
                &phones[nth].heard_at(seats[nth].caller_hz()),
                hit_at,
                end_at,
            )?))
        };
        let back: Vec<Option<i64>> = (0..seats.len()).map(back_after).collect();
        let late = seats.iter().zip(&back).filter(|(_, ms)| ms.is_none_or(|ms| ms > SILENCE_MS_MAX));
        let late: Vec<String> = late.map(|(seat, ms)| format!("{}: {ms:?} ms", seat.describe())).collect();
        let kept_count = seats.len() - late.len();
        if kept_count * 100 < seats.len() * KEPT_PERCENT_MIN {
            failed.push(("calls have audio again within 6 s", format!("{name}: {}", late.join("; "))));
        }

        // Signalling must work both ways too: in turns the phone or the carrier hangs up, and the other side has to be told.
        for (nth, (phone, carrier)) in phones.iter_mut().zip(&mut carriers).enumerate() {
            let party = if (nth / 2 + victim).is_multiple_of(2) { carrier } else { phone };
            party.tell("hang-up").await?;
        }
        let ended = |nth: usize| {
            back[nth].is_none() || (phones[nth].ended_since(end_at) && carriers[nth].ended_since(end_at))
        };
        if let Err(failure) = all_within("hang-ups", &seats, ended).await {
            failed.push(("both parties learn of a hang-up", format!("{name}: {failure}")));
        }
        try_join_all(phones.into_iter().chain(carriers).map(Peer::stop)).await?;
        self.cluster.up().await?;
        self.agents_ready().await?;

        let mut interrupted: Vec<i64> = back.iter().flatten().copied().filter(|ms| *ms > 0).collect();
        interrupted.sort_unstable();
        Ok(json!({
            "killed": name, "calls": seats.len(), "kept": kept_count, "interrupted": interrupted.len(), "late": late,
            "audio_back_ms_median": interrupted.get(interrupted.len() / 2), "audio_back_ms_max": interrupted.last(),
        }))
    }

    async fn agents_ready(&self) -> Result<(), Failure> {
        let operator = self.cluster.rest(OPERATOR_KEY);
        within(SETTLED_WITHIN, "readiness of every agent", async || {
            let listed = operator.get("/v1/agents").await?;
            match list(&listed, "agents").iter().find(|it| text(it, "activity") != "AGENT_ACTIVITY_READY") {
                Some(busy) => {
                    Err(Failure::new(format!("{} is {}", text(busy, "agent_id"), text(busy, "activity"))))
                }
                None => Ok(()),
            }
        })
        .await
    }
}

/// Waits until `done` is true for the index of every seat.
async fn all_within(what: &str, seats: &[Seat], done: impl Fn(usize) -> bool) -> Result<(), Failure> {
    within(SETTLED_WITHIN, what, async || {
        let open: Vec<String> =
            (0..seats.len()).filter(|nth| !done(*nth)).map(|nth| seats[nth].describe()).collect();
        if open.is_empty() { Ok(()) } else { Err(Failure::new(open.join("; "))) }
    })
    .await
}

async fn run(command: &mut Command) -> Result<(), Failure> {
    let program = command.as_std().get_program().display().to_string();
    let output =
        command.output().await.map_err(|error| Failure::new(format!("could not run {program}: {error}")))?;
    if output.status.success() {
        return Ok(());
    }
    Err(Failure::new(format!("{program} failed: {}", String::from_utf8_lossy(&output.stderr).trim())))
}

/// How long after `hit_at` a tone was permanently back, in ms; 0 if it never stopped. `None` if it is not heard at `end_at`.
fn audio_back_after(heard_at: &[i64], hit_at: i64, end_at: i64) -> Option<i64> {
    heard_at.last().filter(|last| end_at - **last < PAUSE_MS_MAX)?;
    let last_silence = heard_at.windows(2).rfind(|pair| pair[1] > hit_at && pair[1] - pair[0] > PAUSE_MS_MAX);
    Some(last_silence.map_or(0, |pair| pair[1] - hit_at))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn audio_is_back_after_its_last_silence_and_only_if_it_lasts() {
        let heard = |spans: &[(i64, i64)]| -> Vec<i64> {
            spans.iter().flat_map(|(from, to)| (*from..=*to).step_by(250)).collect()
        };
        for (spans, expected) in [
            (&[(0, 11_000)][..], Some(0)),
            (&[(0, 1_000), (4_500, 11_000)], Some(3_500)),
            (&[(0, 1_000), (4_500, 5_000), (9_000, 11_000)], Some(8_000)),
            (&[(0, 1_000), (4_500, 8_000)], None),
            (&[], None),
        ] {
            assert_eq!(audio_back_after(&heard(spans), 1_000, 11_000), expected, "{spans:?}");
        }
    }
}
