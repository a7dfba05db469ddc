//! Opens the WebSocket to a bot (RFC 6455 §4.1), through the client that checks addresses.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use hmac::{Hmac, KeyInit as _, Mac as _};
use http::header::{
    AUTHORIZATION, CONNECTION, SEC_WEBSOCKET_ACCEPT, SEC_WEBSOCKET_KEY, SEC_WEBSOCKET_VERSION, UPGRADE,
};
use http::{Request, Uri};
use sha1::Sha1;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::handshake::client::generate_key;
use tokio_tungstenite::tungstenite::handshake::derive_accept_key;
use tokio_tungstenite::tungstenite::protocol::{Role, WebSocketConfig};
use trunkline_https::{HttpError, Upgraded};
use trunkline_runtime::error_chain;

use super::protocol::MESSAGE_BYTES_MAX;
use crate::integration::hosts::CompanyHosts;

pub(super) type Socket = WebSocketStream<Upgraded>;

/// The library clears its whole buffer before each read, and its default has 128 KiB.
const READ_BUFFER_LEN: usize = 4 << 10;

/// # Errors
/// Why there is no connection, for the contact's story.
pub(super) async fn connect(hosts: &CompanyHosts, url: &str, company_id: &str) -> Result<Socket, String> {
    let uri: Uri = url
        .replacen("ws", "http", 1)
        .parse()
        .map_err(|error| format!("the address cannot be read: {error}"))?;
    let (token, client, key) =
        (hosts.token(company_id, &uri).await?, hosts.client(&uri, true)?, generate_key());
    let mut request = Request::get(uri)
        .header(CONNECTION, "Upgrade")
        .header(UPGRADE, "websocket")
        .header(SEC_WEBSOCKET_VERSION, "13")
        .header(SEC_WEBSOCKET_KEY, &key);
    if let Some(token) = token {
        request = request
            .header("x-twilio-signature", signature(&token.secret, url))
            .header(AUTHORIZATION, token.bearer);
    }
    let request = request.body(Bytes::new()).map_err(|error| error.to_string())?;
    let response = client.upgrade(request).await.map_err(|error| match error {
        HttpError::Request(error) => error_chain(&error),
        error => error.to_string(),
    })?;
    let (head, connection) = response.into_parts();
    let connection = connection.ok_or_else(|| format!("the bot answered {}", head.status))?;
    if head.headers.get(SEC_WEBSOCKET_ACCEPT).is_none_or(|it| *it != derive_accept_key(key.as_bytes())) {
        return Err("the bot's answer has a wrong Sec-WebSocket-Accept".to_owned());
    }
    let config = WebSocketConfig::default()
        .read_buffer_size(READ_BUFFER_LEN)
        .max_message_size(Some(MESSAGE_BYTES_MAX))
        .max_frame_size(Some(MESSAGE_BYTES_MAX));
    Ok(WebSocketStream::from_raw_socket(connection, Role::Client, Some(config)).await)
}

/// Twilio's signature of a request without parameters.
fn signature(token: &str, url: &str) -> String {
    let mac = Hmac::<Sha1>::new_from_slice(token.as_bytes()).expect("HMAC takes a key of any length");
    STANDARD.encode(mac.chain_update(url).finalize().into_bytes())
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_signature_is_the_hmac_of_rfc_2202_in_base64() {
        assert_eq!(super::signature("Jefe", "what do ya want for nothing?"), "7/zfauXrL6LSdBbV8YTfnCWafHk=");
    }
}
