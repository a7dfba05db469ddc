//! Asterisk as a telephone interpreting service: an IVR that checks the access codes, and a tone for the interpreter.

use std::path::{Path, PathBuf};
use std::process::Command;

use super::asterisk::Asterisk;
use crate::support::cluster::told;
use crate::support::{hold, until};

pub const NUMBER: &str = "+493090012345";
/// Long enough not to occur in a log by chance.
pub const ACCOUNT: &str = "7305149286";
pub const CODE: &str = "8642097531";
/// One period of the interpreter's tone in µ-law: the digital milliwatt of ITU-T G.711, table 6.
pub const TONE: [u8; 8] = [0x1e, 0x0b, 0x0b, 0x1e, 0x9e, 0x8b, 0x8b, 0x9e];

/// Set for the process that runs a test in its own network.
const ISOLATED: &str = "TRUNKLINE_TEST_ISOLATED";

/// Runs `body` in a network namespace with only loopback, because Asterisk's DNS resolver binds every address.
/// For that, this program runs the test `name` again.
pub fn isolated(name: &str, body: impl Future<Output = ()>) {
    if std::env::var_os(ISOLATED).is_some() {
        return tokio::runtime::Runtime::new().unwrap().block_on(body);
    }
    let output = Command::new("unshare")
        .args(["--map-root-user", "--net", "sh", "-c", "ip link set lo up && exec \"$@\"", "-"])
        .arg(std::env::current_exe().unwrap())
        .args(["--ignored", name])
        .env(ISOLATED, "1")
        .output()
        .expect("unshare runs");
    let (code, stdout, stderr) = told(&output);
    assert!(code == Some(0) && stdout.contains("ok. 1 passed"), "{stdout}{stderr}");
}

pub struct InterpretingService {
    pub server: Asterisk,
    /// The file with a line for each call that has passed the three prompts.
    entries: PathBuf,
}

impl InterpretingService {
    pub async fn start(dir: &Path) -> Self {
        let root = PathBuf::from(std::env::var_os("TRUNKLINE_ASTERISK").expect("TRUNKLINE_ASTERISK is set"));
        std::fs::create_dir(dir).unwrap();
        let entries = dir.join("entries");
        // A digit interrupts a prompt. The 120 s for each digit only end a test that hangs.
        let dialplan = r#"exten={number},1,Answer(,i)
same=n,Read(account,en_US_f_Allison/agent-user,,,,120)
same=n,Read(language,en_US_f_Allison/vm-enter-num-to-call,,,,120)
same=n,Read(code,en_US_f_Allison/agent-pass,,,,120)
same=n,Set(FILE({entries},,,al,u)=${account} ${language} ${code})
same=n,GotoIf($["${account} ${code}" = "{right}"]?interpreter)
same=n,Hangup()
same=n(interpreter),Milliwatt(o)
"#
        .replace("{number}", NUMBER)
        .replace("{entries}", entries.to_str().unwrap())
        .replace("{right}", &format!("{ACCOUNT} {CODE}"));
        let modules = "require=app_read.so\nrequire=app_milliwatt.so\nrequire=func_env.so\nrequire=format_gsm.so\n\
                       require=codec_gsm.so\n";
        let added = [("modules", modules.to_owned()), ("extensions", dialplan)];
        Self { server: Asterisk::start(&root, dir, &added).await.unwrap(), entries }
    }

    /// Waits for a call to pass the prompts. Gives the account, language and code that Asterisk has read in each call.
    #[track_caller]
    pub fn entries(&self) -> Vec<String> {
        until("the digits at Asterisk", || {
            let entries = std::fs::read_to_string(&self.entries).unwrap_or_default();
            hold(entries.ends_with('\n'), &entries).map(|()| entries.lines().map(str::to_owned).collect())
        })
    }
}
