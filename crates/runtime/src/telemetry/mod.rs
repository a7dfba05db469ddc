//! Log lines, traces and metrics.
//!
//! A contact is one trace from the first ring to the invoice. [`Telemetry::span`] makes a span from the W3C
//! `traceparent` text that arrives with a request ([`extract`]), a log header or a fact; [`inject`] passes it on. All
//! names are in [`names`]. No phone number and no secret is ever an attribute or a field.

mod context;
mod logs;
pub mod metrics;
pub mod names;
pub mod ops;
mod otlp;
mod process;
mod spans;

use std::collections::BTreeMap;
use std::sync::Arc;

use opentelemetry::trace::TracerProvider;
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::resource::EnvResourceDetector;
use opentelemetry_sdk::trace::{SdkTracer, SdkTracerProvider};
use parking_lot::Mutex;
use serde::Deserialize;

use crate::config::within;

pub use context::{TRACEPARENT, Traceparent, extract, inject};
pub use logs::{LogFormat, LogsError, start_logs};
pub use metrics::{Counter, Gauge, Histogram, Registry};
pub use otlp::TelemetryError;
pub use spans::Span;

use otlp::Collector;

/// How log lines are written and where spans go. Section `telemetry`.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct TelemetryConfig {
    /// `text` or `json`.
    pub log_format: LogFormat,
    /// What is logged, as `info,trunkline_media=debug` (the syntax of tracing's EnvFilter).
    pub log_filter: String,
    /// Where spans are sent by OTLP over gRPC, as `http://127.0.0.1:4317` or `https://collector.example:4317`. Empty: where the variable
    /// `OTEL_EXPORTER_OTLP_ENDPOINT` says, or nowhere.
    pub otlp_endpoint: String,
    /// The timeout for flushing spans at shutdown, in ms, 1 to 60,000.
    pub flush_ms_max: u64,
}

impl Default for TelemetryConfig {
    fn default() -> Self {
        Self {
            log_format: LogFormat::Text,
            // openraft logs each failed message, several a second. What the operator needs is returned as an error, which
            // agent-state logs once.
            log_filter: "info,openraft=off".to_owned(),
            otlp_endpoint: String::new(),
            flush_ms_max: 5_000,
        }
    }
}

impl TelemetryConfig {
    pub fn check(&self) -> Result<(), String> {
        logs::check_filter(&self.log_filter).map_err(|why| format!("log_filter: {why}"))?;
        if !self.otlp_endpoint.is_empty() {
            let uri: http::Uri = self.otlp_endpoint.parse().map_err(|why| format!("otlp_endpoint: {why}"))?;
            if !matches!(uri.scheme_str(), Some("http" | "https")) || uri.host().is_none() {
                let expected = "expected an address of the form http://host:port or https://host:port";
                return Err(format!("otlp_endpoint: {expected}"));
            }
        }
        within("flush_ms_max", self.flush_ms_max, 1..=60_000)
    }
}

/// Makes spans under one service's name, and metrics of the process. Cheap to clone.
#[derive(Clone)]
pub struct Telemetry {
    shared: Arc<TelemetryInner>,
    /// Absent when telemetry is off.
    tracer: Option<SdkTracer>,
}

struct TelemetryInner {
    /// Absent when telemetry is off.
    spans: Option<SpanSink>,
    registry: Registry,
}

struct SpanSink {
    /// One a service, because `service.name` is a property of the provider's resource.
    providers: Mutex<BTreeMap<&'static str, SdkTracerProvider>>,
    /// `None` when spans are not exported.
    collector: Option<Collector>,
    instance: String,
}

impl Telemetry {
    /// Starts telemetry for the service `name`. `instance` tells processes apart, as a node id. To be called inside a tokio runtime.
    /// Without an endpoint spans still have ids, so that facts can be correlated, but go nowhere.
    ///
    /// # Errors
    /// When the exporter cannot be built from the endpoint. An unreachable collector is not an error.
    pub fn start(
        config: &TelemetryConfig,
        name: &'static str,
        instance: &str,
    ) -> Result<Self, TelemetryError> {
        Self::start_in(config, name, instance, |variable| std::env::var(variable).ok())
    }

    /// As [`Telemetry::start`], with an environment of its own.
    pub fn start_in(
        config: &TelemetryConfig,
        name: &'static str,
        instance: &str,
        variable: impl Fn(&str) -> Option<String>,
    ) -> Result<Self, TelemetryError> {
        let collector = Collector::choose(config, variable)?;
        if let Some(collector) = &collector {
            collector.exporter()?;
        }
        let providers = Mutex::new(BTreeMap::new());
        let sink = SpanSink { providers, collector, instance: instance.to_owned() };
        let tracer = sink.tracer(name);
        let shared = TelemetryInner { spans: Some(sink), registry: Registry::new() };
        Ok(Self { shared: Arc::new(shared), tracer: Some(tracer) })
    }

    /// No spans: a span's `traceparent` is its parent's. Metrics are kept all the same. For tests and tools.
    pub fn off() -> Self {
        Self { shared: Arc::new(TelemetryInner { spans: None, registry: Registry::new() }), tracer: None }
    }

    /// The same process, with spans under another service's name.
    pub fn for_service(&self, name: &'static str) -> Self {
        let tracer = self.shared.spans.as_ref().map(|sink| sink.tracer(name));
        Self { shared: Arc::clone(&self.shared), tracer }
    }

    pub fn metrics(&self) -> &Registry {
        &self.shared.registry
    }

    /// The counter of that name and labels, made when first asked for. See [`Registry::counter`].
    pub fn counter(&self, name: &'static str, labels: &[(&'static str, &str)]) -> Counter {
        self.shared.registry.counter(name, labels)
    }

    /// The gauge of that name and labels, made when first asked for.
    pub fn gauge(&self, name: &'static str, labels: &[(&'static str, &str)]) -> Gauge {
        self.shared.registry.gauge(name, labels)
    }

    /// The histogram of that name and labels, made when first asked for.
    pub fn histogram(&self, name: &'static str, labels: &[(&'static str, &str)]) -> Histogram {
        self.shared.registry.histogram(name, labels)
    }

    /// Exports every ended span, waiting at most `time_max` for each service. Later spans are exported as before. Logs when some
    /// could not be sent.
    pub async fn flush(&self) {
        let Some(sink) = &self.shared.spans else { return };
        let providers: Vec<_> = {
            let providers = sink.providers.lock();
            providers.iter().map(|(name, provider)| (*name, provider.clone())).collect()
        };
        for (service, provider) in providers {
            // Blocks until the exporter's thread has answered.
            let flushed = tokio::task::spawn_blocking(move || provider.force_flush()).await;
            match flushed {
                Ok(Ok(())) => {}
                Ok(Err(error)) => tracing::warn!(service, %error, "could not send the last spans"),
                Err(error) => tracing::warn!(service, %error, "could not wait for the last spans"),
            }
        }
    }
}

impl SpanSink {
    fn tracer(&self, name: &'static str) -> SdkTracer {
        let mut providers = self.providers.lock();
        let provider = providers.entry(name).or_insert_with(|| self.provider(name));
        provider.tracer("trunkline")
    }

    fn provider(&self, name: &'static str) -> SdkTracerProvider {
        let resource = Resource::builder_empty()
            // Resource attributes from the environment, such as the cluster; each service has its own name.
            .with_detector(Box::new(EnvResourceDetector::new()))
            .with_service_name(name)
            .with_attributes([
                opentelemetry::KeyValue::new("service.namespace", "trunkline"),
                opentelemetry::KeyValue::new("service.version", env!("CARGO_PKG_VERSION")),
                opentelemetry::KeyValue::new("service.instance.id", self.instance.clone()),
            ])
            .build();
        let builder = SdkTracerProvider::builder().with_resource(resource);
        match self.collector.as_ref().map(Collector::exporter) {
            Some(Ok(exporter)) => builder.with_batch_exporter(exporter).build(),
            None => builder.build(),
            Some(Err(error)) => {
                // It could be built when telemetry started, from the same settings.
                tracing::warn!(service = name, %error, "spans of this service go nowhere");
                builder.build()
            }
        }
    }
}
