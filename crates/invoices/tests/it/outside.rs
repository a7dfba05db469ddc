//! Third-party validators of this crate's output. `tests/validators/ready` installs them.

use std::path::{Path, PathBuf};
use std::process::Command;

/// A folder for the files of one test, empty.
pub fn folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    if folder.exists() {
        std::fs::remove_dir_all(&folder).unwrap();
    }
    std::fs::create_dir_all(&folder).unwrap();
    folder
}

/// The folder that `tests/validators/ready` prints.
fn validators() -> PathBuf {
    let folder = std::env::var_os("TRUNKLINE_INVOICE_VALIDATORS");
    folder
        .expect("set TRUNKLINE_INVOICE_VALIDATORS to what crates/invoices/tests/validators/ready prints")
        .into()
}

fn python() -> Command {
    let mut python = Command::new(validators().join("bin/python"));
    python.env("PYTHONUTF8", "1");
    python
}

/// The errors and warnings of the official rules of `standard` (`peppol`, `xrechnung`, `factur-x`) for each file in `folder`, and
/// then `judged N`.
pub fn findings(standard: &str, folder: &Path) -> Vec<String> {
    let java = validators().join("java");
    let class_path = format!("{0}:{0}/*", java.display());
    // The run is short, so the optimising compiler costs more than it gains.
    let options = [
        "-XX:TieredStopAtLevel=1",
        "-Xmx1g",
        "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
        "-cp",
        &class_path,
    ];
    lines(
        Command::new("java")
            .args(options)
            .args(["Validate", standard])
            .arg(folder)
            .current_dir(env!("CARGO_TARGET_TMPDIR")),
    )
}

/// The file name and the XML that the factur-x library finds in a PDF, after checking it against its schema.
pub fn factur_x(path: &Path) -> Vec<String> {
    let script = r#"
import sys
from facturx import get_facturx_xml_from_pdf
name, xml = get_facturx_xml_from_pdf(open(sys.argv[1], "rb"), check_xsd=True)
print(name, xml.decode(), sep="\n", end="")
"#;
    lines(python().args(["-c", script]).arg(path))
}

/// Which rules of EN 16931 each file in `folder` breaks, by the validator: `file: BR-…` a line, sorted. A file that keeps all
/// has no line.
pub fn broken_rules(folder: &Path, profile: &str) -> Vec<String> {
    let script = r#"
import pathlib, sys
from einvoice.validate import validate_file
for path in sorted(pathlib.Path(sys.argv[1]).glob("*.xml")):
    result = validate_file(str(path), profile=sys.argv[2])
    for found in result.violations:
        print(f"{path.stem}: {found.rule_id}")
print("judged", len(list(pathlib.Path(sys.argv[1]).glob("*.xml"))))
"#;
    lines(python().args(["-c", script]).arg(folder).arg(profile))
}

/// Which files in `folder` the UBL 2.1 schemas refuse, and why.
pub fn against_schemas(folder: &Path) -> Vec<String> {
    let schemas = validators().join("schema/UBL_21/maindoc");
    let script = r#"
import pathlib, sys
from lxml import etree
of = {name: etree.XMLSchema(etree.parse(f"{sys.argv[2]}/UBL-{name}-2.1.xsd")) for name in ("Invoice", "CreditNote")}
for path in sorted(pathlib.Path(sys.argv[1]).glob("*.xml")):
    document = etree.parse(str(path))
    schema = of[etree.QName(document.getroot()).localname]
    if not schema.validate(document):
        print(f"{path.stem}: {schema.error_log[0].message}")
print("judged", len(list(pathlib.Path(sys.argv[1]).glob("*.xml"))))
"#;
    lines(python().args(["-c", script]).arg(folder).arg(schemas))
}

fn lines(command: &mut Command) -> Vec<String> {
    let output = command.output().unwrap();
    assert!(output.status.success(), "the validator failed: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap().lines().map(str::to_owned).collect()
}

/// What another program reads in a PDF.
pub struct Read {
    pub title: String,
    pub language: String,
    /// With plain spaces, and a space for each line break.
    pub text: String,
    /// The attached file; empty when there is none.
    pub attachment: String,
}

pub fn read_pdf(path: &Path) -> Read {
    let script = r#"
import sys
from pypdf import PdfReader
read = PdfReader(sys.argv[1])
text = " ".join(" ".join(page.extract_text().split()) for page in read.pages)
attachment = b"".join(content for contents in read.attachments.values() for content in contents)
print(read.metadata.title.replace("\u00a0", " "), read.trailer["/Root"]["/Lang"], text, attachment.decode(), sep="\0", end="")
"#;
    let output = python().args(["-c", script]).arg(path).output().unwrap();
    assert!(output.status.success(), "the PDF can't be read: {}", String::from_utf8_lossy(&output.stderr));
    let parts: Vec<String> =
        String::from_utf8(output.stdout).unwrap().split('\0').map(str::to_owned).collect();
    let [title, language, text, attachment] = <[String; 4]>::try_from(parts).unwrap();
    Read { title, language, text, attachment }
}
