//! A link to an SMS centre: SMPP 3.4 as a transceiver.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::BytesMut;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, timeout};
use trunkline_channels_rules::SendPermit;

use super::alphabet::{self, DefaultAlphabet};
use super::pdu::{self, Pdu, canonical_id};
use crate::dialer::{REQUEST_TIMEOUT, ServerUrl, Stream};
use crate::{Dialer, FailureKind, ProviderError};

/// The most submissions without a response.
const WINDOW: usize = 10;
const ENQUIRE_INTERVAL: Duration = Duration::from_secs(30);
/// How long the link submits nothing after the SMS centre has throttled it.
const THROTTLE_PAUSE: Duration = Duration::from_secs(1);

pub struct SmppAccount<'a> {
    /// `smpp://HOST:PORT`, or `smpps://` with TLS.
    pub url: &'a str,
    pub system_id: &'a str,
    pub password: &'a str,
    /// The system type; may be empty.
    pub system_type: &'a str,
}

/// One SMS of a reply, ready to submit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SmsSegment(Vec<u8>);

/// The SMS of a text. The parts share `reference`, and only the last asks for a delivery receipt.
pub fn segments(
    from: &str,
    to: &str,
    text: &str,
    alphabet: DefaultAlphabet,
    reference: u8,
) -> Vec<SmsSegment> {
    let (coding, parts) = alphabet::encode(text, alphabet);
    let count = u8::try_from(parts.len()).unwrap_or(u8::MAX);
    let numbered = parts.iter().zip(1..=count).map(|(data, number)| {
        let header = if count > 1 { vec![5, 0, 3, reference, count, number] } else { Vec::new() };
        SmsSegment(pdu::submit(from, to, coding, &header, data, number == count))
    });
    numbered.collect()
}

/// A delivery that the SMS centre repeats unless it is acknowledged.
#[derive(Debug)]
pub struct SmppDelivery {
    /// The whole PDU, for [`super::SmppEvent::read`].
    pub pdu: Vec<u8>,
    response: Pdu,
    responses: mpsc::UnboundedSender<Pdu>,
}

impl SmppDelivery {
    /// Tells the SMS centre that the delivery is stored.
    pub fn acknowledge(mut self) {
        self.response.status = pdu::STATUS_OK;
    }
}

impl Drop for SmppDelivery {
    fn drop(&mut self) {
        // Without a link there is nothing to answer.
        self.responses.send(self.response.clone()).ok();
    }
}

type SubmitResult = Result<String, ProviderError>;
type Submission = (SmsSegment, oneshot::Sender<SubmitResult>);

/// Submits SMS over a link while it runs. Cheap to clone.
#[derive(Clone)]
pub struct SmppSender(mpsc::Sender<Submission>);

impl SmppSender {
    /// Submits one SMS and returns the id that its receipt will name.
    pub async fn submit(&self, _: &SendPermit, segment: SmsSegment) -> SubmitResult {
        // The link answers each submission that it has written, so a dropped one never left.
        let down = || ProviderError::unavailable("the link to the SMS centre is down");
        let (reply, answer) = oneshot::channel();
        self.0.send((segment, reply)).await.map_err(|_| down())?;
        answer.await.map_err(|_| down())?
    }
}

pub struct SmppLink {
    stream: Box<dyn Stream>,
    buffer: BytesMut,
    sequence: u32,
    submissions: mpsc::Receiver<Submission>,
    /// Requests without a response, by sequence number. An `enquire_link` has no reply channel.
    pending: BTreeMap<u32, (Instant, Option<oneshot::Sender<SubmitResult>>)>,
    paused_until: Instant,
}

impl SmppLink {
    pub async fn bind(
        dialer: &Dialer,
        account: &SmppAccount<'_>,
    ) -> Result<(Self, SmppSender), ProviderError> {
        let (sender, submissions) = mpsc::channel(WINDOW);
        let mut link = Self {
            stream: dialer.connect(&ServerUrl::parse(account.url)?).await?,
            buffer: BytesMut::new(),
            sequence: 0,
            submissions,
            pending: BTreeMap::new(),
            paused_until: Instant::now(),
        };
        link.request(
            pdu::BIND_TRANSCEIVER,
            pdu::bind(account.system_id, account.password, account.system_type),
        )
        .await?;
        let response = timeout(REQUEST_TIMEOUT, read(&mut link.stream, &mut link.buffer))
            .await
            .map_err(|_| silent())??;
        if response.command != pdu::BIND_TRANSCEIVER | pdu::RESPONSE || response.status != pdu::STATUS_OK {
            let description = format!("the SMS centre refused the bind with status {:#04x}", response.status);
            return Err(ProviderError::misconfigured(description));
        }
        Ok((link, SmppSender(sender)))
    }

    /// Carries submissions and deliveries until the connection ends, and returns why it did. The SMS centre is told to repeat a
    /// delivery for which `deliveries` has no room.
    pub async fn run(mut self, deliveries: mpsc::Sender<SmppDelivery>) -> ProviderError {
        let (responses, mut acknowledged) = mpsc::unbounded_channel();
        let mut enquire = tokio::time::interval_at(Instant::now() + ENQUIRE_INTERVAL, ENQUIRE_INTERVAL);
        loop {
            let paused = self.paused_until > Instant::now();
            let oldest = self.pending.values().map(|(sent_at, _)| *sent_at).min();
            let step = tokio::select! {
                biased;
                Some(response) = acknowledged.recv() => self.write(response).await,
                received = read(&mut self.stream, &mut self.buffer) => match received {
                    Ok(received) => self.handle(received, &deliveries, &responses).await,
                    Err(error) => Err(error),
                },
                () = tokio::time::sleep_until(oldest.unwrap_or_else(Instant::now) + REQUEST_TIMEOUT), if oldest.is_some() => Err(silent()),
                _ = enquire.tick() => self.track(pdu::ENQUIRE_LINK, Vec::new(), None).await,
                () = tokio::time::sleep_until(self.paused_until), if paused => Ok(()),
                Some((segment, reply)) = self.submissions.recv(), if !paused && self.pending.len() < WINDOW => {
                    self.track(pdu::SUBMIT_SM, segment.0, Some(reply)).await
                }
            };
            if let Err(error) = step {
                return error;
            }
        }
    }

    async fn handle(
        &mut self,
        received: Pdu,
        deliveries: &mpsc::Sender<SmppDelivery>,
        responses: &mpsc::UnboundedSender<Pdu>,
    ) -> Result<(), ProviderError> {
        let Pdu { command, status, sequence, ref body } = received;
        let response = |command, status| Pdu { command, status, sequence, body: Vec::new() };
        match command {
            pdu::DELIVER_SM | pdu::DATA_SM => {
                let response =
                    Pdu { body: vec![0], ..response(command | pdu::RESPONSE, pdu::STATUS_TRY_LATER) };
                deliveries
                    .try_send(SmppDelivery { pdu: received.encode(), response, responses: responses.clone() })
                    .ok();
                Ok(())
            }
            // It has no response (§4.12).
            pdu::ALERT_NOTIFICATION => Ok(()),
            pdu::ENQUIRE_LINK => self.write(response(command | pdu::RESPONSE, pdu::STATUS_OK)).await,
            pdu::UNBIND => {
                self.write(response(command | pdu::RESPONSE, pdu::STATUS_OK)).await?;
                Err(ProviderError::unavailable("the SMS centre ended the session"))
            }
            _ if command & pdu::RESPONSE != 0 => {
                if let Some((_, Some(reply))) = self.pending.remove(&sequence) {
                    reply.send(self.submitted(status, body)).ok();
                }
                Ok(())
            }
            _ => self.write(response(pdu::GENERIC_NACK, pdu::STATUS_INVALID_COMMAND)).await,
        }
    }

    fn submitted(&mut self, status: u32, body: &[u8]) -> SubmitResult {
        let kind = match status {
            pdu::STATUS_OK => return Ok(canonical_id(&pdu::text_of(body))),
            // Wrong bind state, system error, queue full, throttled.
            0x04 | 0x08 | 0x14 | 0x58 => {
                self.paused_until = Instant::now() + THROTTLE_PAUSE;
                FailureKind::Transient
            }
            // The sender's address, type of number or numbering plan; the password, the system id; the service type.
            0x0a | 0x48 | 0x49 | 0x0e | 0x0f | 0x15 => FailureKind::Misconfigured,
            _ => FailureKind::Rejected,
        };
        Err(ProviderError::new(
            kind,
            format!("smpp_{status:#04x}"),
            format!("the SMS centre answered with status {status:#04x}"),
        ))
    }

    async fn track(
        &mut self,
        command: u32,
        body: Vec<u8>,
        reply: Option<oneshot::Sender<SubmitResult>>,
    ) -> Result<(), ProviderError> {
        self.pending.insert(next_sequence(self.sequence), (Instant::now(), reply));
        self.request(command, body).await
    }

    async fn request(&mut self, command: u32, body: Vec<u8>) -> Result<(), ProviderError> {
        self.sequence = next_sequence(self.sequence);
        self.write(Pdu { command, status: pdu::STATUS_OK, sequence: self.sequence, body }).await
    }

    async fn write(&mut self, pdu: Pdu) -> Result<(), ProviderError> {
        let writing = async {
            self.stream.write_all(&pdu.encode()).await?;
            self.stream.flush().await
        };
        timeout(REQUEST_TIMEOUT, writing).await.map_err(|_| silent())?.map_err(|_| lost())
    }
}

impl Drop for SmppLink {
    fn drop(&mut self) {
        for reply in std::mem::take(&mut self.pending).into_values().filter_map(|(_, reply)| reply) {
            reply
                .send(Err(ProviderError::unconfirmed("the link to the SMS centre ended before its answer")))
                .ok();
        }
    }
}

/// Cancel-safe: what has arrived stays in the buffer.
async fn read(stream: &mut Box<dyn Stream>, buffer: &mut BytesMut) -> Result<Pdu, ProviderError> {
    loop {
        if let Some(pdu) = Pdu::take(buffer)? {
            return Ok(pdu);
        }
        buffer.reserve(4_096);
        if stream.read_buf(buffer).await.map_err(|_| lost())? == 0 {
            return Err(lost());
        }
    }
}

/// Sequence numbers run from 1 to 0x7FFFFFFF (§5.1.4).
fn next_sequence(sequence: u32) -> u32 {
    sequence % 0x7fff_ffff + 1
}

fn lost() -> ProviderError {
    ProviderError::unavailable("the connection to the SMS centre broke off")
}

fn silent() -> ProviderError {
    ProviderError::unavailable("the SMS centre did not answer in time")
}
