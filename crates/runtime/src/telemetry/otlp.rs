//! The OTLP destination of spans: from the settings, or else from OpenTelemetry's standard environment variables.

use std::time::Duration;

use opentelemetry_otlp::{SpanExporter, WithExportConfig, WithTonicConfig};
use tonic::transport::{Certificate, ClientTlsConfig, Identity};

use super::TelemetryConfig;

/// A trace-specific variable overrides the general one.
const PREFIXES: [&str; 2] = ["OTEL_EXPORTER_OTLP_TRACES_", "OTEL_EXPORTER_OTLP_"];

#[derive(Debug, thiserror::Error)]
#[error("could not set up the export of spans to {endpoint}: {reason}")]
pub struct TelemetryError {
    endpoint: String,
    reason: String,
}

/// A collector, and how it is reached. The library reads the variables for headers and compression itself.
pub(super) struct Collector {
    endpoint: String,
    /// The timeout of the settings; an environment variable overrides it.
    time_max: Option<Duration>,
    tls: Option<ClientTlsConfig>,
}

impl Collector {
    /// `None` when spans go nowhere. `variable` reads the environment.
    pub(super) fn choose(
        config: &TelemetryConfig,
        variable: impl Fn(&str) -> Option<String>,
    ) -> Result<Option<Self>, TelemetryError> {
        let variable = |name: &str| variable(name).filter(|value| !value.trim().is_empty());
        let standard = |name: &str| PREFIXES.iter().find_map(|prefix| variable(&format!("{prefix}{name}")));
        let off = |name: &str, value: &str| variable(name).is_some_and(|it| it.eq_ignore_ascii_case(value));
        let endpoint = match config.otlp_endpoint.as_str() {
            "" if off("OTEL_SDK_DISABLED", "true") || off("OTEL_TRACES_EXPORTER", "none") => return Ok(None),
            "" => match standard("ENDPOINT") {
                Some(endpoint) => endpoint,
                None => return Ok(None),
            },
            named => named.to_owned(),
        };
        if let Some(protocol) =
            standard("PROTOCOL").filter(|it| it != "grpc" && config.otlp_endpoint.is_empty())
        {
            tracing::warn!(%protocol, %endpoint, "spans go nowhere: they are sent by grpc alone");
            return Ok(None);
        }
        let refused = |reason: String| TelemetryError { endpoint: endpoint.clone(), reason };
        let file = |name: &str| match standard(name) {
            None => Ok(None),
            Some(path) => std::fs::read(&path)
                .map(Some)
                .map_err(|error| refused(format!("could not read the file {path}: {error}"))),
        };
        let tls = if endpoint.starts_with("https://") {
            // The timeout of a request begins after the handshake, which would otherwise wait for ever.
            let handshake_max = Duration::from_millis(config.flush_ms_max);
            let mut tls = ClientTlsConfig::new().with_enabled_roots().timeout(handshake_max);
            if let Some(authority) = file("CERTIFICATE")? {
                tls = tls.ca_certificate(Certificate::from_pem(authority));
            }
            if let (Some(certificate), Some(key)) = (file("CLIENT_CERTIFICATE")?, file("CLIENT_KEY")?) {
                tls = tls.identity(Identity::from_pem(certificate, key));
            }
            Some(tls)
        } else {
            None
        };
        let time_max = standard("TIMEOUT").is_none().then(|| Duration::from_millis(config.flush_ms_max));
        Ok(Some(Self { endpoint, time_max, tls }))
    }

    pub(super) fn exporter(&self) -> Result<SpanExporter, TelemetryError> {
        let mut builder = SpanExporter::builder().with_tonic().with_endpoint(self.endpoint.clone());
        if let Some(time_max) = self.time_max {
            builder = builder.with_timeout(time_max);
        }
        if let Some(tls) = &self.tls {
            builder = builder.with_tls_config(tls.clone());
        }
        builder
            .build()
            .map_err(|error| TelemetryError { endpoint: self.endpoint.clone(), reason: error.to_string() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn chosen(setting: &str, variables: &[(&str, &str)]) -> Option<(String, Option<Duration>, bool)> {
        let config = TelemetryConfig { otlp_endpoint: setting.to_owned(), ..TelemetryConfig::default() };
        let variable = |name: &str| {
            let found = variables.iter().find(|(it, _)| *it == name)?;
            Some(found.1.to_owned())
        };
        let chosen = Collector::choose(&config, variable).unwrap();
        chosen.map(|it| (it.endpoint, it.time_max, it.tls.is_some()))
    }

    #[test]
    fn the_setting_goes_over_the_variables_and_those_for_traces_over_those_for_all() {
        let usual = Some(Duration::from_secs(5));
        let (all, traces) = ("OTEL_EXPORTER_OTLP_ENDPOINT", "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT");
        let both = [(all, "http://all:4317"), (traces, "https://traces:4317")];
        assert_eq!(chosen("", &[]), None);
        assert_eq!(chosen("", &both[..1]), Some(("http://all:4317".to_owned(), usual, false)));
        assert_eq!(chosen("", &both), Some(("https://traces:4317".to_owned(), usual, true)));
        assert_eq!(chosen("http://set:1", &both), Some(("http://set:1".to_owned(), usual, false)));
        let timed = [both[0], ("OTEL_EXPORTER_OTLP_TIMEOUT", "100")];
        assert_eq!(chosen("", &timed), Some(("http://all:4317".to_owned(), None, false)));
        for off in [
            ("OTEL_SDK_DISABLED", "true"),
            ("OTEL_TRACES_EXPORTER", "none"),
            ("OTEL_EXPORTER_OTLP_PROTOCOL", "http/protobuf"),
        ] {
            assert_eq!(chosen("", &[both[0], off]), None, "{off:?}");
        }
    }

    #[test]
    fn a_certificate_that_cannot_be_read_is_named() {
        let config = TelemetryConfig {
            otlp_endpoint: "https://collector:4317".to_owned(),
            ..TelemetryConfig::default()
        };
        let variable =
            |name: &str| (name == "OTEL_EXPORTER_OTLP_CERTIFICATE").then(|| "/nowhere/ca.crt".to_owned());
        let refused = Collector::choose(&config, variable).err().unwrap().to_string();
        assert!(
            refused.contains("https://collector:4317: could not read the file /nowhere/ca.crt"),
            "{refused}"
        );
    }
}
