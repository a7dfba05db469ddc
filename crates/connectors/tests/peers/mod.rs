//! Real servers for the tests of inboxes: Dovecot, Mailpit and an SMPP server. Each listens on loopback and ends with its test.
//! The script `ready` beside this file installs them.
#![allow(dead_code, reason = "each test program uses some of them")]

use std::fs;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tempfile::TempDir;

/// The password, and the access token, that every server accepts.
pub const PASSWORD: &str = "secret";
const PATIENCE: Duration = Duration::from_secs(60);

fn installed(name: &str) -> PathBuf {
    let folder = std::env::var("TRUNKLINE_INBOX_PEERS")
        .expect("crates/connectors/tests/peers/ready prints TRUNKLINE_INBOX_PEERS");
    Path::new(&folder).join(name)
}

/// A server under `timeout`, which ends it even if its test is killed.
struct Server(Child);

impl Server {
    fn command(program: impl AsRef<Path>) -> Command {
        let mut command = Command::new("timeout");
        command.arg("600").arg(program.as_ref());
        command
    }

    /// Starts a server on two free ports, and on two others if another process has taken one meanwhile.
    fn listening(
        command: impl Fn([u16; 2]) -> Command,
        ready: impl Fn([u16; 2]) -> bool,
    ) -> (Self, [u16; 2]) {
        for _ in 0..5 {
            let ports = [(); 2]
                .map(|()| TcpListener::bind("127.0.0.1:0").unwrap())
                .map(|it| it.local_addr().unwrap().port());
            let (mut server, began) = (Self(command(ports).spawn().unwrap()), Instant::now());
            while server.0.try_wait().unwrap().is_none() {
                if ready(ports) {
                    return (server, ports);
                }
                assert!(began.elapsed() < PATIENCE, "the server did not start");
                std::thread::sleep(Duration::from_millis(20));
            }
        }
        panic!("the server ends as soon as it starts");
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // `timeout` passes SIGTERM on; SIGKILL would leave the server behind.
        if self.0.try_wait().unwrap().is_none() {
            Command::new("sh").args(["-c", &format!("kill {}", self.0.id())]).status().unwrap();
        }
        self.0.wait().unwrap();
    }
}

fn connect(port: u16) -> Option<BufReader<TcpStream>> {
    let stream = TcpStream::connect(("127.0.0.1", port)).ok()?;
    stream.set_read_timeout(Some(PATIENCE)).ok()?;
    Some(BufReader::new(stream))
}

fn greets(port: u16, words: &str) -> bool {
    connect(port).and_then(|it| it.lines().next()?.ok()).is_some_and(|line| line.contains(words))
}

/// A self-signed certificate for `localhost`.
pub struct Certificate(TempDir);

impl Certificate {
    pub fn generate() -> Self {
        let folder = tempfile::tempdir().unwrap();
        for arguments in [
            "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=localhost -keyout key.pem -out cert.pem \
             -addext subjectAltName=DNS:localhost -addext basicConstraints=critical,CA:FALSE",
            "x509 -in cert.pem -outform der -out cert.der",
        ] {
            let output = Command::new("openssl")
                .args(arguments.split_whitespace())
                .current_dir(&folder)
                .output()
                .unwrap();
            assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        }
        Self(folder)
    }

    pub fn file(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }
}

/// An IMAP server at which every user has a mailbox.
pub struct Dovecot {
    _server: Server,
    _folder: TempDir,
    /// Plain, with STARTTLS if it has a certificate.
    pub port: u16,
    pub tls_port: u16,
}

impl Dovecot {
    pub fn start(certificate: Option<&Certificate>) -> Self {
        // Dovecot's unprivileged processes must reach the folder, and the paths of its sockets must be short.
        let folder = tempfile::tempdir_in("/tmp").unwrap();
        let path = folder.path().display().to_string();
        fs::set_permissions(&path, fs::Permissions::from_mode(0o777)).unwrap();
        // It reads no mail as root.
        let account = |flag: &str| {
            let user = (fs::metadata(&path).unwrap().uid() == 0).then_some("nobody");
            String::from_utf8(Command::new("id").arg(flag).args(user).output().unwrap().stdout)
                .unwrap()
                .trim()
                .to_owned()
        };
        let (user, group) = (account("-un"), account("-gn"));
        let tls = certificate.map_or("ssl = no".to_owned(), |it| {
            format!(
                "ssl_cert = <{}\nssl_key = <{}",
                it.file("cert.pem").display(),
                it.file("key.pem").display()
            )
        });
        let command = |[port, tls_port]: [u16; 2]| {
            let tls_port = if certificate.is_some() { tls_port } else { 0 };
            let settings = format!(
                "base_dir = {path}/run\nstate_dir = {path}/state\nlog_path = /dev/stderr\ninfo_log_path = /dev/null\n{tls}\n\
                 protocols = imap\nlisten = 127.0.0.1\nlogin_greeting = {path}\nauth_mechanisms = plain xoauth2\nauth_failure_delay = 0\n\
                 default_login_user = {user}\ndefault_internal_user = {user}\ndefault_internal_group = {group}\nfirst_valid_uid = 1\n\
                 mail_location = sdbox:~/mail\nmail_fsync = never\nmailbox_idle_check_interval = 1 secs\n\
                 passdb {{\n driver = static\n args = password={PASSWORD}\n}}\n\
                 userdb {{\n driver = static\n args = uid={user} gid={group} home={path}/%n\n}}\n\
                 service anvil {{\n chroot =\n unix_listener anvil-auth-penalty {{\n mode = 0\n }}\n}}\n\
                 service imap-login {{\n chroot =\n inet_listener imap {{\n port = {port}\n }}\n inet_listener imaps {{\n port = {tls_port}\n }}\n}}\n"
            );
            fs::write(format!("{path}/dovecot.conf"), settings).unwrap();
            let mut command = Server::command("/usr/sbin/dovecot");
            command.args(["-F", "-c", &format!("{path}/dovecot.conf")]);
            command
        };
        // Until its authentication process runs, Dovecot greets with a request to wait.
        let (server, [port, tls_port]) = Server::listening(command, |[port, _]| greets(port, &path));
        Self { _server: server, _folder: folder, port, tls_port }
    }

    pub fn url(&self) -> String {
        format!("imap://127.0.0.1:{}", self.port)
    }

    /// Runs commands as another client of a user's mailbox, and returns what the server said.
    pub fn run(&self, user: &str, commands: &[&[u8]]) -> String {
        let (mut stream, mut said) = (connect(self.port).unwrap(), String::new());
        for command in [&[format!("LOGIN {user} {PASSWORD}").as_bytes()][..], commands].concat() {
            stream.get_mut().write_all(&[&b"tag "[..], command, b"\r\n"].concat()).unwrap();
            loop {
                let mut line = String::new();
                assert!(stream.read_line(&mut line).unwrap() > 0, "{said}");
                said.push_str(&line);
                if let Some(result) = line.strip_prefix("tag ") {
                    assert!(result.starts_with("OK"), "{said}");
                    break;
                }
            }
        }
        said
    }

    /// Puts messages into a folder of a user, in this order.
    pub fn append(&self, user: &str, folder: &str, messages: &[impl AsRef<[u8]>]) {
        let append =
            |raw: &[u8]| [format!("APPEND {folder} {{{}+}}\r\n", raw.len()).as_bytes(), raw].concat();
        let commands: Vec<Vec<u8>> = messages.iter().map(|it| append(it.as_ref())).collect();
        self.run(user, &commands.iter().map(Vec::as_slice).collect::<Vec<_>>());
    }
}

/// An SMTP server that keeps what it gets. It takes the user `help@aurora.example`, and any recipient at `example.com`.
pub struct Mailpit {
    _server: Server,
    _folder: TempDir,
    pub port: u16,
    api_port: u16,
}

impl Mailpit {
    /// With a certificate it requires STARTTLS.
    pub fn start(certificate: Option<&Certificate>) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let command = |[port, api_port]: [u16; 2]| {
            let mut command = Server::command(installed("mailpit"));
            command.args([
                "--smtp",
                &format!("127.0.0.1:{port}"),
                "--listen",
                &format!("127.0.0.1:{api_port}"),
            ]);
            command.args(["--quiet", "--disable-version-check", "--smtp-disable-rdns", "--enable-chaos"]);
            command
                .args(["--smtp-allowed-recipients", "@example\\.com$", "--database"])
                .arg(folder.path().join("mail.db"));
            command.env("MP_SMTP_AUTH", format!("help@aurora.example:{PASSWORD}"));
            match certificate {
                Some(it) => command
                    .arg("--smtp-require-starttls")
                    .env("MP_SMTP_TLS_CERT", it.file("cert.pem"))
                    .env("MP_SMTP_TLS_KEY", it.file("key.pem")),
                None => command.arg("--smtp-auth-allow-insecure"),
            };
            command
        };
        let (server, [port, api_port]) = Server::listening(command, |[port, api_port]| {
            connect(api_port).is_some() && greets(port, "Mailpit")
        });
        Self { _server: server, _folder: folder, port, api_port }
    }

    pub fn url(&self) -> String {
        format!("smtp://127.0.0.1:{}", self.port)
    }

    /// The raw messages, oldest first.
    pub fn messages(&self) -> Vec<Vec<u8>> {
        let list: Value = serde_json::from_slice(&self.request("GET", "messages", "")).unwrap();
        let ids = list["messages"].as_array().unwrap().iter().rev().map(|it| it["ID"].as_str().unwrap());
        ids.map(|id| self.request("GET", &format!("message/{id}/raw"), "")).collect()
    }

    /// Answers every recipient with 451, or stops doing so.
    pub fn defer(&self, deferring: bool) {
        let triggers =
            json!({"Recipient": {"ErrorCode": 451, "Probability": if deferring { 100 } else { 0 }}});
        self.request("PUT", "chaos", &triggers.to_string());
    }

    fn request(&self, method: &str, path: &str, body: &str) -> Vec<u8> {
        let (mut stream, mut response) = (connect(self.api_port).unwrap(), Vec::new());
        let head = format!(
            "{method} /api/v1/{path} HTTP/1.0\r\nHost: localhost\r\nContent-Length: {}\r\n\r\n",
            body.len()
        );
        stream.get_mut().write_all((head + body).as_bytes()).unwrap();
        stream.read_to_end(&mut response).unwrap();
        assert!(response.starts_with(b"HTTP/1.0 200"), "{}", String::from_utf8_lossy(&response));
        response.split_off(response.windows(4).position(|it| it == b"\r\n\r\n").unwrap() + 4)
    }
}

/// The SMS centre of `smsc.js`.
pub struct SmsCentre {
    server: Server,
    events: Receiver<Value>,
    /// Events that arrived while another kind was awaited.
    skipped: Vec<Value>,
    pub url: String,
}

impl SmsCentre {
    pub fn start() -> Self {
        let mut child = Server::command("node")
            .arg(installed("smsc.js"))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        let (lines, (sender, events)) =
            (BufReader::new(child.stdout.take().unwrap()).lines(), mpsc::channel());
        std::thread::spawn(move || {
            lines.map_while(Result::ok).all(|line| sender.send(serde_json::from_str(&line).unwrap()).is_ok())
        });
        let mut centre = Self { server: Server(child), events, skipped: Vec::new(), url: String::new() };
        centre.url = format!("smpp://127.0.0.1:{}", centre.next("listening")["port"]);
        centre
    }

    pub fn next(&mut self, kind: &str) -> Value {
        loop {
            if let Some(at) = self.skipped.iter().position(|it| it["event"] == kind) {
                return self.skipped.remove(at);
            }
            self.skipped.push(
                self.events
                    .recv_timeout(PATIENCE)
                    .unwrap_or_else(|_| panic!("the SMS centre did not say {kind}")),
            );
        }
    }

    /// Delivers an SMS, or the part `[reference, count, number]` of one, and waits for its acknowledgement.
    pub fn deliver(&mut self, from: &str, text: &str, part: Option<[u8; 3]>) {
        self.order(&json!({"from": from, "text": text, "part": part}));
        assert_eq!(self.next("delivered")["status"], 0);
    }

    /// Sets the statuses of the next submissions; `None` closes the connection instead.
    pub fn answer(&mut self, statuses: &[Option<u32>]) {
        self.order(&json!({"answers": statuses}));
        self.next("armed");
    }

    fn order(&mut self, order: &Value) {
        writeln!(self.server.0.stdin.as_mut().unwrap(), "{order}").unwrap();
    }
}
