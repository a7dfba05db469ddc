//! The folders, buckets and the mail server that the settings name.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use trunkline_exports::{
    Bucket, Email, ExportFile, Failure, Key, MailServer, Security, Target, Translation, deliver,
};
use trunkline_model::vocabulary::CompanyId;
use trunkline_runtime::error_chain;

use super::TRANSLATIONS;
use super::config::ExportsConfig;
use super::record::{Destination, ExportRecord, ExportRequest, Outcome};
use super::source::Source;

/// Where files can go.
pub(super) struct Targets {
    places: BTreeMap<String, Place>,
    pub mail: Option<MailServer>,
}

enum Place {
    Folder(PathBuf),
    Bucket(Box<Bucket>),
}

impl Targets {
    /// Reads the settings.
    ///
    /// # Errors
    /// A sentence that begins with the name of the invalid setting.
    pub(super) fn new(config: &ExportsConfig) -> Result<Self, String> {
        let place = |(name, address): (&String, &String)| {
            let plain = |it: char| it.is_ascii_lowercase() || it.is_ascii_digit() || it == '-';
            if name.is_empty() || !name.chars().all(plain) {
                return Err(format!("targets: the name {name:?} has other characters than a-z, 0-9 and -"));
            }
            let place = place(config, address).map_err(|reason| format!("targets: {name}: {reason}"))?;
            Ok((name.clone(), place))
        };
        let places = config.targets.iter().map(place).collect::<Result<_, String>>()?;
        let mail = (!config.mail_host.is_empty()).then(|| mail_server(config)).transpose()?;
        Ok(Self { places, mail })
    }

    /// Whether schedules can name recipients.
    pub(super) fn mails(&self) -> bool {
        self.mail.is_some()
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.places.contains_key(name)
    }

    /// Tries once to bring the file of an export to one of its destinations.
    pub(super) async fn deliver(
        &self,
        source: &dyn Source,
        record: &ExportRecord,
        place: usize,
        path: &Path,
    ) -> Result<(), Failure> {
        let gone =
            |what: &str| Failure { reason: format!("{what} is not in the settings any more"), passing: true };
        let wrong = |error: &dyn std::error::Error| Failure { reason: error_chain(error), passing: false };
        trunkline_runtime::rehearsal::check().map_err(|error| wrong(&error))?;
        let Some(delivery) = record.deliveries.get(place) else { return Ok(()) };
        let order = &record.order;
        let (name, media_type) = (order.file_name(), order.format().media_type());
        let parcel = |key| ExportFile { path: path.to_owned(), key, media_type };
        let delivered = match &delivery.to {
            Destination::Mail(address) => {
                let server = self.mail.as_ref().ok_or_else(|| gone("the mail server"))?;
                let Outcome::Ready { row_count, .. } = record.outcome else { return Ok(()) };
                let company_id = CompanyId::parse(&order.company_id).map_err(|error| wrong(&error))?;
                let company_name = source.names(&company_id).by_id.remove(&order.company_id);
                let (subject, text) = mail_texts(order, company_name.as_deref(), row_count);
                let id = format!("{}.{place}", record.export_id);
                let letter = Email::new(address, &subject, &text, &id).map_err(|error| wrong(&error))?;
                let key = Key::new([name.as_str()]).map_err(|error| wrong(&error))?;
                deliver(Target::Mail(server, &letter), &parcel(key)).await
            }
            Destination::Target(target) => {
                let found = self.places.get(target).ok_or_else(|| gone(&format!("the target {target}")))?;
                let key = key(record).map_err(|error| wrong(&error))?;
                let target = match found {
                    Place::Folder(root) => Target::Folder(root),
                    Place::Bucket(bucket) => Target::Bucket(bucket),
                };
                deliver(target, &parcel(key)).await
            }
        };
        let failure = match delivered {
            Ok(()) => return Ok(()),
            Err(error) => error.failure(),
        };
        // A mail server's reply is meant for the sender, but clients must not see the locations of the operator's folders and
        // buckets.
        Err(match &delivery.to {
            Destination::Mail(_) => failure,
            Destination::Target(target) => {
                tracing::warn!(place = target, reason = failure.reason, "target did not take a file");
                let reason = format!("{target} did not take the file; the log of reporting says why");
                Failure { reason, ..failure }
            }
        })
    }
}

/// The subject and the text of an export's mail, in the language of its file.
fn mail_texts(order: &ExportRequest, company_name: Option<&str>, row_count: u64) -> (String, String) {
    let ExportRequest { company_id, period, time_zone, .. } = order;
    let (name, company, what) =
        (order.file_name(), company_id.trim_start_matches("cmp_"), order.what.as_str());
    let translation = Translation::of(TRANSLATIONS, &order.language);
    let Some((what, text)) = translation.and_then(|it| it.code("table", what).zip(it.code("mail", "text")))
    else {
        let text =
            format!("{name} has the {what} of {company} in {period} ({time_zone}): {row_count} rows.\r\n");
        return (format!("{company}: {what} {period}"), text);
    };
    // A subject is one short line.
    let company: String =
        company_name.unwrap_or(company).chars().filter(|it| !it.is_control()).take(100).collect();
    let text = text.replace("{zone}", time_zone).replace("{rows}", &row_count.to_string());
    (format!("{company}: {what}, {period}"), text + "\r\n")
}

/// `contacts/company=cmp_aurora/day=2026-12-24/contacts.parquet`: DuckDB, Spark and others turn such folders into columns. The
/// same export always has the same key, and companies never share one.
fn key(record: &ExportRecord) -> Result<Key, trunkline_exports::KeyError> {
    let order = &record.order;
    let unit = if order.period.len() == "2026-12-24".len() { "day" } else { "period" };
    let what = order.what.as_str();
    let language = if order.language.is_empty() { String::new() } else { format!("-{}", order.language) };
    Key::new([
        what,
        &format!("company={}", order.company_id),
        &format!("{unit}={}", order.period),
        &format!("{what}{language}.{}", order.format().extension()),
    ])
}

fn place(config: &ExportsConfig, address: &str) -> Result<Place, String> {
    if let Some(path) = address.strip_prefix("file://") {
        let path = PathBuf::from(path);
        return if path.is_absolute() {
            Ok(Place::Folder(path))
        } else {
            Err("expected file:///FOLDER".to_owned())
        };
    }
    let bucket = address.strip_prefix("s3://").ok_or("expected file:///FOLDER or s3://BUCKET/FOLDER")?;
    let (name, folder) = bucket.split_once('/').unwrap_or((bucket, ""));
    let bucket = Bucket::new(trunkline_exports::BucketSettings {
        name,
        folder,
        endpoint: &config.s3_endpoint,
        region: &config.s3_region,
        access_key_id: &config.s3_access_key_id,
        secret_access_key: config.s3_secret_access_key.reveal(),
    });
    Ok(Place::Bucket(Box::new(bucket.map_err(|error| error_chain(&error))?)))
}

fn mail_server(config: &ExportsConfig) -> Result<MailServer, String> {
    let security = match config.mail_security.as_str() {
        "tls" => Security::Tls,
        "starttls" => Security::StartTls,
        "none" => Security::None,
        _ => return Err("mail_security: expected tls, starttls or none".to_owned()),
    };
    let certificate = |path: &PathBuf| {
        std::fs::read(path)
            .map_err(|error| format!("mail_certificate: could not read {}: {error}", path.display()))
    };
    let password = config.mail_password.reveal().to_owned();
    let server = MailServer {
        host: config.mail_host.clone(),
        port: config.mail_port,
        security,
        credentials: (!config.mail_user.is_empty()).then(|| (config.mail_user.clone(), password)),
        root_certificate: config.mail_certificate.as_ref().map(certificate).transpose()?,
        from: config.mail_from.clone(),
    };
    server.check().map_err(|error| match error {
        trunkline_exports::MailError::Sender(_) => "mail_from: expected a mail address".to_owned(),
        other => format!("mail_host: {}", error_chain(&other)),
    })?;
    Ok(server)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mail_has_the_language_of_its_file_and_the_name_of_the_company() {
        let order = r#"{"company_id": "cmp_a", "what": "contacts", "period": "2027-03", "time_zone": "UTC",
            "format": "xlsx", "language": "ru"}"#;
        let (subject, text) = mail_texts(&serde_json::from_str(order).unwrap(), Some("АО «Луч»\n"), 7);
        assert_eq!(subject, "АО «Луч»: Обращения, 2027-03");
        assert_eq!(text, "Выгрузка во вложении. Строк: 7. Часовой пояс: UTC.\r\n");
    }
}
