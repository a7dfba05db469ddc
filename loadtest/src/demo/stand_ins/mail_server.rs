//! One mailbox, with as much of IMAP (RFC 3501) and SMTP (RFC 5321) as an inbox uses. It takes any password, and discards what is sent.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use trunkline_rig::{Failure, until};

/// A connection is closed after this much input. A reply with its files is smaller.
const SESSION_BYTES_MAX: u64 = 32 << 20;

#[derive(Debug)]
pub struct MailServer {
    pub imap: SocketAddr,
    pub smtp: SocketAddr,
    /// The UID of a message is its position, from 1.
    messages: watch::Sender<Vec<String>>,
    /// Whether a client has searched the folder.
    searched: AtomicBool,
}

impl MailServer {
    pub async fn start() -> Result<Arc<Self>, Failure> {
        let (imap, smtp) = (TcpListener::bind("127.0.0.1:0").await?, TcpListener::bind("127.0.0.1:0").await?);
        let server = Arc::new(Self {
            imap: imap.local_addr()?,
            smtp: smtp.local_addr()?,
            messages: watch::Sender::default(),
            searched: AtomicBool::default(),
        });
        let shared = server.clone();
        // An error ends one session, and the inbox connects again.
        tokio::spawn(async move {
            loop {
                tokio::select! {
                    biased;
                    Ok((socket, _)) = imap.accept() => tokio::spawn(shared.clone().serve_imap(socket)),
                    Ok((socket, _)) = smtp.accept() => tokio::spawn(serve_smtp(socket)),
                    else => return,
                };
            }
        });
        Ok(server)
    }

    /// Adds a message to the folder. It waits for the inbox's first connection, because a new inbox skips earlier mail.
    pub async fn deliver(&self, message: String) -> Result<(), Failure> {
        let searched = async || self.searched.load(Ordering::Relaxed).then_some(()).ok_or("no IMAP search");
        until("the e-mail inbox", searched).await?;
        self.messages.send_modify(|all| all.push(message));
        Ok(())
    }

    async fn serve_imap(self: Arc<Self>, mut socket: TcpStream) -> io::Result<()> {
        let (input, mut output) = socket.split();
        let mut lines = BufReader::new(input.take(SESSION_BYTES_MAX)).lines();
        let mut messages = self.messages.subscribe();
        output.write_all(b"* OK sample mailbox\r\n").await?;
        while let Some(line) = lines.next_line().await? {
            let (tag, command) = line.split_once(' ').unwrap_or_default();
            if command == "IDLE" {
                output.write_all(b"+ idling\r\n").await?;
                tokio::select! {
                    biased;
                    done = lines.next_line() => done?,
                    _ = messages.changed() => {
                        let count = messages.borrow().len();
                        output.write_all(format!("* {count} EXISTS\r\n").as_bytes()).await?;
                        lines.next_line().await?
                    }
                };
            }
            output.write_all(format!("{}{tag} OK done\r\n", self.untagged(command)).as_bytes()).await?;
        }
        Ok(())
    }

    /// The untagged responses to an IMAP command.
    fn untagged(&self, command: &str) -> String {
        let messages = self.messages.borrow();
        let count = messages.len();
        match command.split([' ', ':']).collect::<Vec<_>>()[..] {
            ["EXAMINE", ..] => {
                format!("* {count} EXISTS\r\n* OK [UIDVALIDITY 1] ok\r\n* OK [UIDNEXT {}] ok\r\n", count + 1)
            }
            ["UID", "SEARCH", "UID", first, ..] => {
                self.searched.store(true, Ordering::Relaxed);
                let uids: Vec<String> =
                    (first.parse().unwrap_or(1)..=count).map(|it| format!(" {it}")).collect();
                format!("* SEARCH{}\r\n", uids.concat())
            }
            ["UID", "FETCH", uid, ..] => {
                let found = uid.parse().ok().and_then(|it: usize| messages.get(it.checked_sub(1)?));
                found.map_or_else(String::new, |it| {
                    format!("* {uid} FETCH (UID {uid} RFC822.SIZE {0} BODY[] {{{0}}}\r\n{it})\r\n", it.len())
                })
            }
            _ => String::new(),
        }
    }
}

async fn serve_smtp(mut socket: TcpStream) -> io::Result<()> {
    let (input, mut output) = socket.split();
    let mut lines = BufReader::new(input.take(SESSION_BYTES_MAX)).lines();
    output.write_all(b"220 sample mailbox\r\n").await?;
    while let Some(line) = lines.next_line().await? {
        match line.as_str() {
            "QUIT" => return output.write_all(b"221 bye\r\n").await,
            "DATA" => {
                output.write_all(b"354 go on\r\n").await?;
                while lines.next_line().await?.is_some_and(|it| it != ".") {}
            }
            _ => {}
        }
        output.write_all(b"250 ok\r\n").await?;
    }
    Ok(())
}
