//! Declares a finished PDF to be Factur-X, in its XMP metadata.
//!
//! Krilla has no way to add XMP properties. It writes the metadata uncompressed and a classic cross-reference table, so this module
//! extends the packet in place and moves the offsets of what follows it.

use std::fmt::Write;
use std::str::from_utf8;

pub(super) const FILE_NAME: &str = "factur-x.xml";

const NAMESPACE: &str = "urn:factur-x:pdfa:CrossIndustryDocument:invoice:1p0#";

/// Name, value and description.
const PROPERTIES: [(&str, &str, &str); 4] = [
    ("DocumentFileName", FILE_NAME, "The name of the embedded XML document"),
    ("DocumentType", "INVOICE", "The type of the hybrid document"),
    ("Version", "1.0", "The version of the standard"),
    ("ConformanceLevel", "EN 16931", "The profile of the embedded XML document"),
];

/// The PDF with the Factur-X properties; `None` when it is not laid out as this module expects.
pub(super) fn declare(pdf: &[u8]) -> Option<Vec<u8>> {
    let (start, end) = (rfind(pdf, b"<?xpacket begin")?, rfind(pdf, b"</rdf:RDF>")?);
    let old = from_utf8(pdf.get(start..end)?).ok()?;
    let new = extend(old)?;
    let length_at = rfind(&pdf[..start], b"/Length ")? + "/Length ".len();
    let (length, length_end) = number_at(pdf, length_at)?;
    let table_at = rfind(pdf, b"startxref\n")?;
    let (table, _) = number_at(pdf, table_at + "startxref\n".len())?;

    let mut out = pdf[..length_at].to_vec();
    out.extend((length + new.len() - old.len()).to_string().bytes());
    out.extend(&pdf[length_end..start]);
    out.extend(new.bytes());
    out.extend(pdf.get(end..table)?);
    let shift = out.len() - table;
    for row in pdf.get(table..table_at)?.split_inclusive(|it| *it == b'\n') {
        // An object in use: ten digits of offset, five of generation, `n` (ISO 32000-1 §7.5.4).
        match number_at(row, 0)
            .filter(|(offset, digits)| *digits == 10 && row.get(17) == Some(&b'n') && *offset > start)
        {
            Some((offset, _)) => {
                out.extend(format!("{:010}", offset + shift).bytes().chain(row[10..].iter().copied()))
            }
            None => out.extend(row),
        }
    }
    out.extend(format!("startxref\n{}\n%%EOF", table + shift).bytes());
    Some(out)
}

/// Adds the properties to a packet that lacks its closing tags, and describes them, as PDF/A requires of those that it does not know.
fn extend(packet: &str) -> Option<String> {
    let (before, after) = packet.split_once("</rdf:Bag></pdfaExtension:schemas>")?;
    let (mut values, mut described) = (String::new(), String::new());
    for (name, value, description) in PROPERTIES {
        write!(values, "<fx:{name}>{value}</fx:{name}>").ok()?;
        write!(
            described,
            "<rdf:li rdf:parseType=\"Resource\"><pdfaProperty:name>{name}</pdfaProperty:name>\
             <pdfaProperty:valueType>Text</pdfaProperty:valueType><pdfaProperty:category>external</pdfaProperty:category>\
             <pdfaProperty:description>{description}</pdfaProperty:description></rdf:li>"
        )
        .ok()?;
    }
    Some(format!(
        "{before}<rdf:li rdf:parseType=\"Resource\"><pdfaSchema:schema>Factur-X PDFA Extension Schema</pdfaSchema:schema>\
         <pdfaSchema:namespaceURI>{NAMESPACE}</pdfaSchema:namespaceURI><pdfaSchema:prefix>fx</pdfaSchema:prefix>\
         <pdfaSchema:property><rdf:Seq>{described}</rdf:Seq></pdfaSchema:property></rdf:li></rdf:Bag></pdfaExtension:schemas>{after}\
         <rdf:Description rdf:about=\"\" xmlns:fx=\"{NAMESPACE}\">{values}</rdf:Description>"
    ))
}

fn rfind(bytes: &[u8], needle: &[u8]) -> Option<usize> {
    bytes.windows(needle.len()).rposition(|it| it == needle)
}

/// The decimal number that begins at `at`, and where it ends.
fn number_at(bytes: &[u8], at: usize) -> Option<(usize, usize)> {
    let end = at + bytes.get(at..)?.iter().take_while(|it| it.is_ascii_digit()).count();
    Some((from_utf8(&bytes[at..end]).ok()?.parse().ok()?, end))
}
