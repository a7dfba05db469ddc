//! rtpengine, the relay that many SIP proxies use. Calls are set up by its control protocol `ng`: bencoded dictionaries over
//! UDP.

use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use trunkline_rig::{Failure, Ports};

use super::Relay;
use super::phones::Phones;

/// It needs this long to start, at most.
const STARTED_WITHIN: Duration = Duration::from_secs(10);
const ANSWERS_WITHIN: Duration = Duration::from_millis(500);

/// Starts the program without its kernel module, as the media plane has none, and connects the calls.
pub(super) fn start(program: &Path, phones: &Phones, count: usize) -> Result<Relay, Failure> {
    let ports = Ports::take()?;
    let control = SocketAddr::from((Ipv4Addr::LOCALHOST, ports.port(0)));
    let child = Command::new(program)
        .args(["--foreground", "--log-stderr", "--log-level=3", "--table=-1", "--interface=127.0.0.1"])
        .arg(format!("--listen-ng={control}"))
        .stdin(Stdio::null())
        .spawn()
        .map_err(|error| Failure::new(format!("{}: {error}", program.display())))?;
    let mut relay = Relay { child, calls: Vec::new() };
    let door = ControlSocket::new(control)?;
    door.wait()?;
    let [caller, agent] = phones.ports()?;
    for number in 0..count {
        let call = number.to_string();
        // The relay rewrites the caller's offer into the agent's, which has the address to which the agent sends its audio.
        let for_agent = door.ask("offer", &call, &[("from-tag", "caller"), ("sdp", &session(caller))])?;
        let tags = [("from-tag", "caller"), ("sdp", &session(agent)), ("to-tag", "agent")];
        let for_caller = door.ask("answer", &call, &tags)?;
        relay.calls.push([port_in(&for_caller)?, port_in(&for_agent)?]);
    }
    Ok(relay)
}

fn session(port: u16) -> String {
    format!(
        "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio {port} RTP/AVP 0\r\n"
    )
}

/// The audio address in a session description.
fn port_in(session: &str) -> Result<SocketAddr, Failure> {
    let port =
        session.lines().find_map(|line| line.strip_prefix("m=audio ")?.split(' ').next()?.parse().ok());
    let port: u16 = port.ok_or_else(|| Failure::new(format!("rtpengine answered: {session}")))?;
    Ok((Ipv4Addr::LOCALHOST, port).into())
}

struct ControlSocket {
    socket: UdpSocket,
}

impl ControlSocket {
    fn new(control: SocketAddr) -> Result<Self, Failure> {
        let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
        socket.connect(control)?;
        socket.set_read_timeout(Some(ANSWERS_WITHIN))?;
        Ok(Self { socket })
    }

    fn wait(&self) -> Result<(), Failure> {
        let began = Instant::now();
        while let Err(error) = self.say("ping d7:command4:pinge") {
            if began.elapsed() > STARTED_WITHIN {
                return Err(Failure::new(format!("rtpengine does not answer: {error}")));
            }
            // A closed port is refused at once.
            std::thread::sleep(Duration::from_millis(50));
        }
        Ok(())
    }

    fn say(&self, request: &str) -> Result<String, std::io::Error> {
        self.socket.send(request.as_bytes())?;
        let mut answer = [0; 4_096];
        let length = self.socket.recv(&mut answer)?;
        Ok(String::from_utf8_lossy(&answer[..length]).into_owned())
    }

    /// Sends a command and returns the session description in the reply.
    fn ask(&self, command: &str, call: &str, more: &[(&str, &str)]) -> Result<String, Failure> {
        let words = [("call-id", call), ("command", command)]
            .into_iter()
            .chain(more.iter().copied())
            .map(|(key, value)| text(key) + &text(value));
        // Without this, it offers candidates of ICE (RFC 8445).
        let request =
            format!("{call}{command} d{}{}e", text("ICE") + &text("remove"), words.collect::<String>());
        let answer = self.say(&request)?;
        let session = answer.split_once("3:sdp").and_then(|(_, rest)| {
            let (length, rest) = rest.split_once(':')?;
            rest.get(..length.parse().ok()?)
        });
        session.map(str::to_owned).ok_or_else(|| Failure::new(format!("rtpengine refused: {answer}")))
    }
}

/// Text in bencoding.
fn text(text: &str) -> String {
    format!("{}:{text}", text.len())
}
