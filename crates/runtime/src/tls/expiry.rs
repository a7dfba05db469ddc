//! Shows when the certificates of a process expire.

use std::path::PathBuf;
use std::time::Duration;

use tokio_rustls::rustls::pki_types::CertificateDer;
use tokio_rustls::rustls::pki_types::pem::PemObject;

use super::der::{SEQUENCE, elements, tbs_fields};
use crate::shutdown::Shutdown;
use crate::telemetry::{Telemetry, names};

/// How often the files are read; they may be renewed at any time.
const READ_EVERY: Duration = Duration::from_secs(60);
/// The place of the validity among the sequences of a TBSCertificate: signature, issuer, validity.
const VALIDITY: usize = 2;
/// The tag of a time with a year of two digits.
const UTC_TIME: u8 = 0x17;

#[derive(Debug, Clone)]
pub struct CertificateFile {
    /// The label of its series, such as `sip`.
    pub name: &'static str,
    pub path: PathBuf,
    /// Whether it lists trusted authorities. During a rotation it has the old and the new one, so the last expiry counts.
    /// Otherwise it is a chain, which fails with its first expiry.
    pub authorities: bool,
}

/// Keeps a gauge for each file current until shutdown. A file that cannot be read keeps its last value, as the process keeps
/// the last certificate that it could load.
pub async fn watch(files: Vec<CertificateFile>, telemetry: Telemetry, shutdown: Shutdown) {
    loop {
        for file in &files {
            let pem = tokio::fs::read(&file.path).await.unwrap_or_default();
            let all = CertificateDer::pem_slice_iter(&pem).filter_map(|it| not_after(&it.ok()?));
            if let Some(at) = if file.authorities { all.max() } else { all.min() } {
                telemetry.gauge(names::CERTIFICATE_EXPIRY, &[("certificate", file.name)]).set(at);
            }
        }
        if tokio::time::timeout(READ_EVERY, shutdown.begun()).await.is_ok() {
            return;
        }
    }
}

/// The end of a certificate's validity as Unix time in seconds (RFC 5280 §4.1.2.5).
fn not_after(certificate: &[u8]) -> Option<i64> {
    let (_, validity) = tbs_fields(certificate).filter(|(tag, _)| *tag == SEQUENCE).nth(VALIDITY)?;
    let (tag, time) = elements(validity).nth(1)?;
    let time = std::str::from_utf8(time).ok()?.strip_suffix('Z')?;
    let century = match tag {
        UTC_TIME if time < "50" => "20",
        UTC_TIME => "19",
        _ => "",
    };
    let digits = format!("{century}{time}");
    let (day, clock) = digits.split_at_checked(8)?;
    let at: jiff::civil::DateTime = format!("{day}T{clock}").parse().ok()?;
    Some(at.duration_since(jiff::civil::date(1970, 1, 1).at(0, 0, 0, 0)).as_secs())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn element(tag: u8, content: &[u8]) -> Vec<u8> {
        [&[tag, u8::try_from(content.len()).unwrap()][..], content].concat()
    }

    #[test]
    fn both_forms_of_time_are_read() {
        for (tag, time, expected) in [
            (UTC_TIME, "270101000000Z", Some(1_798_761_600)),
            (UTC_TIME, "700101000001Z", Some(1)),
            (0x18, "99991231235959Z", Some(253_402_300_799)),
            (UTC_TIME, "271301000000Z", None),
        ] {
            let times = [element(UTC_TIME, b"200101000000Z"), element(tag, time.as_bytes())].concat();
            let (serial, empty) = (element(2, &[1]), element(SEQUENCE, &[]));
            let fields = [serial, empty.clone(), empty, element(SEQUENCE, &times)].concat();
            assert_eq!(not_after(&element(SEQUENCE, &element(SEQUENCE, &fields))), expected, "{time}");
        }
    }
}
