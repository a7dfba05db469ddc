//! The operator's key with which a command asks a cluster on another machine.

use std::path::PathBuf;

use clap::Args;
use tonic::metadata::{Ascii, MetadataValue};
use tonic::service::Interceptor;
use tonic::{Request, Status};

use crate::Failure;

const KEY: &str = "TRUNKLINE_KEY";

#[derive(Args, Default)]
pub(crate) struct KeyArgs {
    /// A file with an operator's API key, which changes from another machine need. Default: the key in the environment
    /// variable `TRUNKLINE_KEY`, if there is one.
    #[arg(long, value_name = "FILE", env = "TRUNKLINE_KEY_FILE")]
    key_file: Option<PathBuf>,
}

/// Adds the key to each request, if there is one.
#[derive(Clone, Default)]
pub(crate) struct Key(Option<MetadataValue<Ascii>>);

impl KeyArgs {
    pub(crate) fn read(&self) -> Result<Key, Failure> {
        let (text, origin) = match &self.key_file {
            Some(file) => {
                let text = std::fs::read_to_string(file).map_err(|error| {
                    Failure::usage(format!("could not read the key in {}: {error}", file.display()))
                })?;
                (text, file.display().to_string())
            }
            None => match std::env::var(KEY) {
                Ok(text) => (text, KEY.to_owned()),
                Err(_) => return Ok(Key::default()),
            },
        };
        let key = text.trim_start_matches('\u{feff}').trim();
        let one = !key.is_empty() && key.bytes().all(|byte| byte.is_ascii_graphic());
        match MetadataValue::try_from(format!("Bearer {key}")) {
            Ok(value) if one => Ok(Key(Some(value))),
            _ => Err(Failure::usage(format!("{origin} does not hold an API key: expected one word"))),
        }
    }
}

impl Key {
    /// The key itself, for a client that is no gRPC client.
    pub(crate) fn text(&self) -> Option<&str> {
        self.0.as_ref()?.to_str().ok()?.strip_prefix("Bearer ")
    }
}

impl Interceptor for Key {
    fn call(&mut self, mut request: Request<()>) -> Result<Request<()>, Status> {
        if let Some(value) = &self.0 {
            request.metadata_mut().insert("authorization", value.clone());
        }
        Ok(request)
    }
}
