//! Verifies a carrier's certificate. Besides the Web PKI names, it may name its SIP domain in a `sip:` URI, or in the Common
//! Name alone (RFC 5922 §7.1).

use tokio_rustls::rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use tokio_rustls::rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use tokio_rustls::rustls::crypto::{
    WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature,
};
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use tokio_rustls::rustls::server::ParsedCertificate;
use tokio_rustls::rustls::{DigitallySignedStruct, Error, RootCertStore, SignatureScheme};
use trunkline_runtime::tls::der::{SEQUENCE, contents, elements, tbs_fields};

use super::fields::Uri;

/// Object identifiers, in DER (RFC 5280).
const COMMON_NAME: &[u8] = &[0x55, 0x04, 0x03];
const SUBJECT_ALT_NAME: &[u8] = &[0x55, 0x1d, 0x11];
const NAME_CONSTRAINTS: &[u8] = &[0x55, 0x1d, 0x1e];
/// Tags of DER elements.
const EXTENSIONS: u8 = 0xa3;
const URI_NAME: u8 = 0x86;

/// Checks the chain by Web PKI rules, and the name by SIP rules.
#[derive(Debug)]
pub(super) struct SipDomainVerifier {
    pub roots: RootCertStore,
    pub algorithms: WebPkiSupportedAlgorithms,
}

impl ServerCertVerifier for SipDomainVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let parsed = ParsedCertificate::try_from(end_entity)?;
        verify_server_cert_signed_by_trust_anchor(
            &parsed,
            &self.roots,
            intermediates,
            now,
            self.algorithms.all,
        )?;
        if let Err(mismatch) = verify_server_name(&parsed, server_name) {
            // The chain's name constraints were applied to the Web PKI names only, so with any constraint no other name counts.
            let constrained = intermediates.iter().any(|it| extension(it, NAME_CONSTRAINTS).is_some())
                || self.roots.roots.iter().any(|root| {
                    let mut chain = intermediates.iter().chain([end_entity]);
                    root.name_constraints.is_some()
                        && chain.any(|it| name(it, ISSUER) == Some(&root.subject[..]))
                });
            let wanted = server_name.to_str();
            if constrained || !sip_domains(end_entity).iter().any(|it| it.eq_ignore_ascii_case(&wanted)) {
                return Err(mismatch);
            }
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, certificate, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, certificate, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

/// The hosts of the `sip:` URIs without a user part; or the Common Names, if the certificate has no alternative names at all.
fn sip_domains(certificate: &[u8]) -> Vec<String> {
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    if let Some(names) = extension(certificate, SUBJECT_ALT_NAME) {
        let uris = contents(names).flat_map(elements).filter(|(tag, _)| *tag == URI_NAME);
        let uris = uris.filter_map(|(_, uri)| Uri::parse(&text(uri)));
        return uris.filter(|uri| uri.scheme == "sip" && uri.user.is_empty()).map(|uri| uri.host).collect();
    }
    let attributes = name(certificate, SUBJECT).into_iter().flat_map(contents).flat_map(contents);
    attributes.filter_map(|it| value_of(it, COMMON_NAME)).map(text).collect()
}

/// The places of two names among the sequences of a TBSCertificate: signature, issuer, validity, subject.
const ISSUER: usize = 1;
const SUBJECT: usize = 3;

fn name(certificate: &[u8], place: usize) -> Option<&[u8]> {
    tbs_fields(certificate).filter(|(tag, _)| *tag == SEQUENCE).nth(place).map(|(_, name)| name)
}

fn extension<'a>(certificate: &'a [u8], id: &[u8]) -> Option<&'a [u8]> {
    let (_, extensions) = tbs_fields(certificate).find(|(tag, _)| *tag == EXTENSIONS)?;
    contents(extensions).flat_map(contents).find_map(|it| value_of(it, id))
}

/// The last element of an attribute or an extension, if the first one is the identifier `id`.
fn value_of<'a>(sequence: &'a [u8], id: &[u8]) -> Option<&'a [u8]> {
    let mut parts = contents(sequence);
    if parts.next()? == id { parts.last() } else { None }
}
