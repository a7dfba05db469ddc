//! Submits mail by SMTP (RFC 6409).

use std::error::Error as _;

use lettre::Address;
use lettre::transport::smtp::Error;
use lettre::transport::smtp::authentication::{Credentials, Mechanism};
use lettre::transport::smtp::client::{AsyncSmtpConnection, Certificate, TlsParameters};
use lettre::transport::smtp::commands::{Data, Mail, Rcpt};
use lettre::transport::smtp::extension::{ClientId, Extension, MailBodyParameter, MailParameter};
use tokio::time::timeout;
use trunkline_channels_rules::SendPermit;

use super::refusal::{enhanced_code, is_account_fault};
use super::{ComposedMail, MailLogin};
use crate::dialer::{CONNECT_TIMEOUT, REQUEST_TIMEOUT, ServerUrl, UPLOAD_TIMEOUT, root_cause};
use crate::{Dialer, FailureKind, ProviderError};

pub struct SmtpClient {
    dialer: Dialer,
    server: ServerUrl,
    tls: TlsParameters,
}

impl SmtpClient {
    /// A client for `smtps://HOST`, or for `smtp://HOST` with STARTTLS.
    pub fn new(dialer: &Dialer, url: &str) -> Result<Self, ProviderError> {
        let server = ServerUrl::parse(url)?;
        let no_tls = |error: Error| ProviderError::misconfigured(format!("could not set up TLS: {error}"));
        let mut tls = TlsParameters::builder(server.host.clone());
        for root in dialer.private_roots.iter() {
            tls = tls.add_root_certificate(Certificate::from_der(root.to_vec()).map_err(no_tls)?);
        }
        Ok(Self { dialer: dialer.clone(), server, tls: tls.build().map_err(no_tls)? })
    }

    /// Sends a message to those of its recipients that the server takes. Returns how many copies it did not take.
    ///
    /// # Errors
    /// A 5xx reply to the message or to the customer's address is final, unless it is about the account. After any other failure,
    /// even a lost reply to DATA, the caller sends the same message again: receivers drop a second copy by its Message-ID.
    pub async fn send(
        &self,
        _: &SendPermit,
        login: &MailLogin,
        mail: &ComposedMail,
    ) -> Result<usize, ProviderError> {
        let late = |_| ProviderError::unavailable(format!("{} did not answer in time", self.server.host));
        let mut connection = timeout(REQUEST_TIMEOUT, Box::pin(self.sign_in(login, hello_name(mail))))
            .await
            .map_err(late)??;
        let sent =
            timeout(UPLOAD_TIMEOUT, Box::pin(self.submit(&mut connection, mail))).await.map_err(late)?;
        // The result stands, whatever becomes of the farewell.
        timeout(CONNECT_TIMEOUT, connection.quit()).await.ok();
        sent
    }

    async fn submit(
        &self,
        connection: &mut AsyncSmtpConnection,
        mail: &ComposedMail,
    ) -> Result<usize, ProviderError> {
        let (server, recipients) = (connection.server_info(), mail.envelope.to());
        let utf8 = server.supports_feature(Extension::SmtpUtfEight);
        let is_ascii = |address: &Address| AsRef::<str>::as_ref(address).is_ascii();
        let mut parameters = Vec::new();
        if utf8 && !recipients.iter().chain(mail.envelope.from()).all(is_ascii) {
            parameters.push(MailParameter::SmtpUtfEight);
        }
        if server.supports_feature(Extension::EightBitMime) && !mail.raw.is_ascii() {
            parameters.push(MailParameter::Body(MailBodyParameter::EightBitMime));
        }
        let sender = connection.command(Mail::new(mail.envelope.from().cloned(), parameters)).await;
        sender.map_err(|error| self.failure(&error, FailureKind::Misconfigured))?;
        let (mut customer_refusal, mut refused_count) = (None, 0);
        for (place, address) in recipients.iter().enumerate() {
            let refusal = if utf8 || is_ascii(address) {
                match connection.command(Rcpt::new(address.clone(), Vec::new())).await {
                    Ok(_) => continue,
                    Err(error) => self.recipient_failure(&error),
                }
            } else {
                ProviderError::rejected("invalid_address")
            };
            let final_refusal = refusal.kind == FailureKind::Rejected;
            match place {
                0 if final_refusal => customer_refusal = Some(refusal),
                1.. if final_refusal
                    || refusal.of_recipient
                    || refusal.kind == FailureKind::Misconfigured =>
                {
                    refused_count += 1;
                }
                _ => return Err(refusal),
            }
        }
        if refused_count + usize::from(customer_refusal.is_some()) < recipients.len() {
            let failed = |error: Error| self.failure(&error, FailureKind::Rejected);
            connection.command(Data).await.map_err(failed)?;
            connection.message(&mail.raw).await.map_err(failed)?;
        }
        customer_refusal.map_or(Ok(refused_count + mail.invalid_copy_count), Err)
    }

    fn recipient_failure(&self, error: &Error) -> ProviderError {
        let mut failure = self.failure(error, FailureKind::Rejected);
        // With 421 the server closes the connection (RFC 5321 §3.8).
        failure.of_recipient = error.is_transient() && error.status().map(u16::from) != Some(421);
        failure
    }

    async fn sign_in(
        &self,
        login: &MailLogin,
        hello: ClientId,
    ) -> Result<AsyncSmtpConnection, ProviderError> {
        let failed = |error: Error| self.failure(&error, FailureKind::Misconfigured);
        let addresses = self.dialer.resolve(&self.server).await?;
        let tls = self.server.implicit_tls.then(|| self.tls.clone());
        let connecting = AsyncSmtpConnection::connect_tokio1(
            addresses.as_slice(),
            Some(CONNECT_TIMEOUT),
            &hello,
            tls,
            None,
        );
        let mut connection = Box::pin(connecting).await.map_err(failed)?;
        if self.server.needs_starttls() {
            Box::pin(connection.starttls(self.tls.clone(), &hello)).await.map_err(failed)?;
        }
        let mechanisms: &[Mechanism] =
            if login.oauth { &[Mechanism::Xoauth2] } else { &[Mechanism::Plain, Mechanism::Login] };
        // A relay that trusts its network offers no authentication.
        if login.oauth || connection.server_info().get_auth_mechanism(mechanisms).is_some() {
            let credentials = Credentials::new(login.user.clone(), login.secret.clone());
            connection.auth(mechanisms, &credentials).await.map_err(failed)?;
        }
        Ok(connection)
    }

    /// `permanent` is what a 5xx reply means at this step. The text of a reply is left out, because it quotes addresses.
    fn failure(&self, error: &Error, permanent: FailureKind) -> ProviderError {
        let host = &self.server.host;
        match error.status() {
            Some(code) => {
                let text = error.source().map(ToString::to_string).unwrap_or_default();
                let kind = match error.is_permanent() {
                    true if is_account_fault(code.into(), &text) => FailureKind::Misconfigured,
                    true => permanent,
                    false => FailureKind::Transient,
                };
                let enhanced = enhanced_code(&text).map(|it| format!(" {it}")).unwrap_or_default();
                let description = format!("{host} answered with SMTP status {code}{enhanced}");
                ProviderError::new(kind, format!("smtp_{code}"), description)
            }
            None if error.is_client() => {
                ProviderError::misconfigured(format!("could not sign in at {host}: {}", root_cause(error)))
            }
            None if error.is_response() => ProviderError::unavailable(format!("{host} broke off")),
            None => ProviderError::unavailable(format!("could not reach {host}: {}", root_cause(error))),
        }
    }
}

/// The sender's domain. A pod has no public name, and Google's relay turns `localhost` and `[127.0.0.1]` away.
fn hello_name(mail: &ComposedMail) -> ClientId {
    let domain = mail.envelope.from().map(Address::domain).filter(|it| it.is_ascii());
    // EHLO comes before SMTPUTF8, so its name is ASCII.
    ClientId::Domain(domain.unwrap_or("trunkline.invalid").to_owned())
}
