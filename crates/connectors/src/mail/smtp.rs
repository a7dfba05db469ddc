//! Submits mail by SMTP (RFC 6409).

use lettre::transport::smtp::Error;
use lettre::transport::smtp::authentication::{Credentials, Mechanism};
use lettre::transport::smtp::client::{AsyncSmtpConnection, Certificate, TlsParameters};
use lettre::transport::smtp::extension::ClientId;
use tokio::time::timeout;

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

    /// # Errors
    /// A 5xx reply to the message is final. After any other failure, even a lost reply to DATA, the caller sends the same message
    /// again: receivers drop a second copy by its Message-ID.
    pub async fn send(&self, login: &MailLogin, mail: &ComposedMail) -> Result<(), ProviderError> {
        let late = |_| ProviderError::unavailable(format!("{} did not answer in time", self.server.host));
        let mut connection =
            timeout(REQUEST_TIMEOUT, Box::pin(self.sign_in(login))).await.map_err(late)??;
        let sent = timeout(UPLOAD_TIMEOUT, Box::pin(connection.send(&mail.envelope, &mail.raw)))
            .await
            .map_err(late)?;
        sent.map_err(|error| match error.status().map(u16::from) {
            // Authentication is required.
            Some(530) => self.failure(&error, FailureKind::Misconfigured),
            None if error.is_client() => ProviderError::rejected("invalid_address"),
            _ => self.failure(&error, FailureKind::Rejected),
        })?;
        // The server has taken the message, whatever becomes of the farewell.
        timeout(CONNECT_TIMEOUT, connection.quit()).await.ok();
        Ok(())
    }

    async fn sign_in(&self, login: &MailLogin) -> Result<AsyncSmtpConnection, ProviderError> {
        let failed = |error: Error| self.failure(&error, FailureKind::Misconfigured);
        let (addresses, hello) = (self.dialer.resolve(&self.server).await?, ClientId::default());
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
                let kind = if error.is_permanent() { permanent } else { FailureKind::Transient };
                ProviderError::new(
                    kind,
                    format!("smtp_{code}"),
                    format!("{host} answered with SMTP status {code}"),
                )
            }
            None if error.is_client() => {
                ProviderError::misconfigured(format!("could not sign in at {host}: {}", root_cause(error)))
            }
            None if error.is_response() => ProviderError::unavailable(format!("{host} broke off")),
            None => ProviderError::unavailable(format!("could not reach {host}: {}", root_cause(error))),
        }
    }
}
