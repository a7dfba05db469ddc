//! Real speech, and a real whisper.cpp server, which `tests/peers/ready` installs.

use std::net::TcpListener;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

use trunkline_quality_api::v1::TranscriptState;
use trunkline_runtime_host::cell_host::testing::until;

use super::cell::{World, call};
use super::{SpeechConfig, aurora};

/// Debian's asterisk-core-sounds-en-wav: 8,000 Hz, 16 bits.
const SOUNDS: &str = "/usr/share/asterisk/sounds/en";

struct Server(Child);

impl Drop for Server {
    fn drop(&mut self) {
        self.0.kill().unwrap();
        self.0.wait().unwrap();
    }
}

/// A prompt in µ-law (ITU-T G.711).
fn prompt(name: &str) -> Vec<u8> {
    let ulaw = |bytes: &[u8; 2]| {
        let sample = i32::from(i16::from_le_bytes(*bytes));
        let biased = sample.abs().min(32_635) + 0x84;
        let exponent = biased.ilog2() - 7;
        !((u8::from(sample < 0) << 7) | ((exponent as u8) << 4) | ((biased >> (exponent + 3)) as u8 & 0x0f))
    };
    std::fs::read(format!("{SOUNDS}/{name}.wav")).unwrap()[44..].as_chunks().0.iter().map(ulaw).collect()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs TRUNKLINE_WHISPER"]
async fn whisper_finds_a_phrase_in_real_speech_and_a_spoken_card_number_is_masked() {
    let place = PathBuf::from(
        std::env::var_os("TRUNKLINE_WHISPER").expect("the folder that tests/peers/ready prints"),
    );
    let address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    // `-ac` halves Whisper's window of 30 s, and with it the time.
    let flags = "-m ggml-tiny-q8.bin -t 1 -nlp -ac 768 --host 127.0.0.1 --inference-path /v1/audio/transcriptions --port";
    let mut command = Command::new(place.join("whisper-server"));
    command.current_dir(&place).args(flags.split(' ')).arg(address.port().to_string());
    let _server = Server(command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap());

    // The agent thanks the customer, who then reads 13 digits, from second 3 on.
    let digits = "4613186091390".chars().flat_map(|digit| prompt(&format!("digits/{digit}")));
    let customer: Vec<u8> = std::iter::repeat_n(0xff, 24_000).chain(digits).collect();
    let agent = prompt("queue-thankyou").into_iter().chain(std::iter::repeat(0xff));
    let stereo: Vec<u8> = customer.iter().zip(agent).flat_map(|(left, right)| [*left, right]).collect();
    let (mut world, call) = (World::new(vec![aurora()]), call(1));
    world.record(&call, &stereo, Vec::new(), &call);
    until(async || std::net::TcpStream::connect(address).ok()).await;
    let config =
        SpeechConfig { url: format!("http://{address}/v1/audio/transcriptions"), ..SpeechConfig::default() };
    let process = world.start(config).await;

    let report = process.report((1, 1)).await;
    let speech = process.speech(&call, TranscriptState::Ready).await;
    let lines = speech.transcript.unwrap().lines;
    let found: Vec<_> = report.phrases.iter().map(|it| (it.phrase.as_str(), it.found_count)).collect();
    assert_eq!(found, [("Promise", 0), ("Thanks", 1)], "{lines:?}");
    let said: String = lines.iter().filter(|it| it.by_customer).map(|it| it.text.as_str()).collect();
    assert!(said.contains("****") && !said.contains(char::is_alphanumeric), "{lines:?}");
    let silenced = world.media.redactions.lock()[0].spans.clone();
    for spoken in speech.analysis.unwrap().customer_speech {
        assert!(
            silenced.iter().any(|it| it.from_ms <= spoken.from_ms && spoken.to_ms <= it.to_ms),
            "{spoken:?} in {silenced:?}"
        );
    }
    assert!(silenced[0].from_ms >= 2_000, "the agent's words stay: {silenced:?}");
    assert_eq!(process.search("cmp_aurora", "patience", "").await.hits.len(), 1);
}
