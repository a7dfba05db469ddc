//! Follows the first-company guide: its document, its commands after `$`, and the output that it shows.
//!
//! Free ports replace those of the page, and sipp plays the two browser windows.

use std::path::Path;
use std::process::Command;

use rustix::process::{Pid, Signal, kill_process};
use serde_json::json;
use tempfile::TempDir;
use trunkline_rig::Ports;

use crate::support::cluster::{Cluster, TRUNKLINE, ask, free_port, list, text, told};
use crate::support::operator::{Answer, connected_caller};
use crate::support::sipp::Phone;
use crate::support::{hold, until};

const PAGE: &str = include_str!("../../../../../docs/start/first-company.md");

#[test]
fn the_commands_of_the_guide_print_what_it_shows() {
    let dir = TempDir::new().unwrap();
    let cluster = Cluster::start(&dir.path().join(named("data/dev")), &[]);
    let mut terminal = Terminal::new(dir.path(), &cluster);
    let document = PAGE.split_once("```yaml\n").unwrap().1.split_once("```").unwrap().0;
    std::fs::write(dir.path().join(named("operator.yaml")), terminal.localised(document)).unwrap();

    let mut phone = None;
    for section in PAGE.split("\n## ") {
        if section.starts_with("Take a call\n") {
            let (started, contact_id) = take_a_call(&cluster, dir.path());
            terminal.replacements.push(("ctc_…", contact_id));
            phone = Some(started);
        }
        for example in section.split("\n$ ").skip(1) {
            let mut lines = example.split("```").next().unwrap().lines();
            terminal.enter(lines.next().unwrap(), &lines.collect::<Vec<_>>());
        }
    }
    assert!(phone.is_some() && terminal.background.len() == 1, "the page is read wrongly");
}

#[test]
fn output_must_have_the_shown_lines_in_their_order() {
    let output = "1  first\nwaited 0.5 s\nlast\n";
    for (shown, expected) in [
        (&["1 first", "waited … s"][..], true),
        (&["… first", "…", "last"], true),
        (&["last", "1 first"], false),
        (&["first"], false),
        (&["waited …"], true),
        (&["waited … ms"], false),
        (&["waited"], false),
    ] {
        assert_eq!(shows(output, shown), expected, "{shown:?}");
    }
}

/// A value that the page's text gives outside its commands.
#[track_caller]
fn named(value: &str) -> &str {
    assert!(PAGE.contains(&format!("`{value}`")), "the page no longer names {value}");
    value
}

/// What the reader does in the browser. Returns the agent's phone, which has to stay registered, and the contact's id.
fn take_a_call(cluster: &Cluster, dir: &Path) -> (Phone, String) {
    let request = |method, path: &str, body| {
        until(path, || match ask(cluster.http(), method, path, named("operator-key"), body)? {
            (200, answer) => Ok(answer),
            refusal => Err(format!("{refusal:?}")),
        })
    };
    let login = json!({"login": named("anna@northwind.example"), "password": named("change-me-please")});
    let empty = json!({});
    request("POST", "/session", Some(&login));
    request("POST", "/v1/agents/agt_anna:signIn", Some(&empty));
    let phone = Phone::start(dir, cluster.sip(), named("1001"), named("change-me"), &[Answer::Talk]);
    request("POST", "/v1/agents/agt_anna:goReady", Some(&empty));
    connected_caller(cluster, dir, "+447700900123", "+442079460100").hang_up();
    let contact_id = until("the call's record", || {
        let listed = request("GET", "/v1/companies/cmp_harbour/contacts", None);
        let contact = list(&listed, "contacts").first().ok_or("no contact")?;
        Ok(text(contact, "contact_id").to_owned())
    });
    (phone, contact_id)
}

/// The reader's second terminal.
struct Terminal<'a> {
    dir: &'a Path,
    replacements: Vec<(&'static str, String)>,
    /// The shell variables that earlier commands have set.
    assignments: String,
    background: Vec<Pid>,
    sipp_ports: Vec<Ports>,
}

impl<'a> Terminal<'a> {
    fn new(dir: &'a Path, cluster: &Cluster) -> Self {
        let carrier = free_port();
        let replacements = vec![
            ("127.0.0.1:7400", cluster.http().to_string()),
            ("127.0.0.1:5060", cluster.sip().to_string()),
            ("127.0.0.1:5080", format!("127.0.0.1:{carrier}")),
            ("-p 5080", format!("-p {carrier}")),
            ("-p 5090", format!("-p {}", free_port())),
        ];
        Self { dir, replacements, assignments: String::new(), background: Vec::new(), sipp_ports: Vec::new() }
    }

    fn localised(&self, text: &str) -> String {
        self.replacements.iter().fold(text.to_owned(), |text, (from, to)| text.replace(from, to))
    }

    /// A query is repeated until the services have caught up. A command that changes something has one try.
    fn enter(&mut self, command: &str, shown: &[&str]) {
        let mut command = self.localised(command);
        if command.starts_with("KEY=") {
            self.assignments = command;
            return;
        }
        if command.starts_with("sipp") {
            // Without these, sipp opens fixed ports for control and audio, on all addresses.
            let ports = Ports::take().unwrap();
            let own = format!("-i 127.0.0.1 -ci 127.0.0.1 -cp {} -mp {}", ports.port(0), ports.port(3));
            command = command.replace("-i 127.0.0.1", &own);
            self.sipp_ports.push(ports);
        }
        if ["trunkline apply", "-X POST", "sipp "].iter().any(|it| command.contains(it)) {
            assert_eq!(self.run(&command, shown), Ok(()), "{command}");
        } else {
            until(&command, || self.run(&command, shown));
        }
    }

    fn run(&mut self, command: &str, shown: &[&str]) -> Result<(), String> {
        let programs = Path::new(TRUNKLINE).parent().unwrap().display();
        let script = format!("exec 2>&1\nPATH='{programs}':$PATH\n{}\n{command}", self.assignments);
        let mut shell = Command::new("bash");
        shell.args(["-c", &script]).current_dir(self.dir).env("no_proxy", "127.0.0.1");
        let (code, output, _) = told(&shell.output().unwrap());
        // In the background, sipp prints its PID and gives the exit code 99.
        let pid = output.split_once("PID=[").and_then(|(_, rest)| rest.split_once(']')?.0.parse().ok());
        self.background.extend(pid.and_then(Pid::from_raw));
        hold((code == Some(0) || pid.is_some()) && shows(&output, shown), (code, &output))
    }
}

impl Drop for Terminal<'_> {
    fn drop(&mut self) {
        for pid in &self.background {
            let _ = kill_process(*pid, Signal::KILL);
        }
    }
}

/// Whether the output has these lines in this order, among others. `…` stands for any text, and the width of a gap does not count.
fn shows(output: &str, shown: &[&str]) -> bool {
    let squeezed = |line: &str| format!("^{}$", line.split_whitespace().collect::<Vec<_>>().join(" "));
    let fits = |line: &str, shown: &str| {
        let (line, shown) = (squeezed(line), squeezed(shown));
        shown.split('…').try_fold(line.as_str(), |rest, part| Some(rest.split_once(part)?.1)).is_some()
    };
    let mut lines = output.lines();
    shown.iter().all(|shown| lines.any(|line| fits(line, shown)))
}
