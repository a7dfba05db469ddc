//! Writes a document as a PDF for people.
//!
//! The file is PDF/A-3a and PDF/UA-1: it can be kept for decades, read aloud, searched and copied from. When EN 16931 can
//! express the document, the file is also Factur-X/ZUGFeRD: its XML is inside, so that one file serves people and programs.

mod body;
mod composer;
mod face;
mod factur_x;
mod figures;
mod front;
mod render;
mod russian;
mod sheet;

use composer::Composer;
use face::FontSet;
use sheet::Sheet;

use crate::text::printable;
use crate::{Checked, Kind, Language, cii};

#[derive(Debug, Clone, Copy, Default)]
pub struct Settings<'a> {
    /// Of everything that does not come from the contract.
    pub language: Language,
    /// OpenType fonts for letters beyond Latin, Greek and Cyrillic, in the order in which they are tried.
    pub fonts: &'a [&'a [u8]],
}

/// Why the PDF could not be written.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PdfError {
    /// One of the fonts in the settings can't be read.
    #[error("a font for other scripts is not an OpenType font")]
    Font,
    #[error("no font has the letter `{letter}` of `{text}`; add one that does")]
    Letter { letter: char, text: String },
    #[error("could not write the PDF: {0}")]
    Written(String),
}

/// The document as a PDF.
///
/// # Errors
/// When no font has a glyph for some character.
pub fn write(document: Checked<'_>, settings: Settings<'_>) -> Result<Vec<u8>, PdfError> {
    let faces = FontSet::new(settings.fonts).ok_or(PdfError::Font)?;
    let composer = Composer::new(&document, settings.language, &faces);
    let title = format!("{} {}", settings.language.title(document.kind, document.period), composer.number());
    // EN 16931 cannot express amounts with more than two decimal places. Such a PDF has no embedded XML.
    let xml = cii::write(document).ok();
    render::render(document, settings.language, &title, xml, &composer.compose()?, &faces)
}

/// The act of services rendered for an invoice, in Russian. It has no XML: programs would book the invoice twice.
///
/// # Errors
/// When no font has a glyph for some character.
pub fn write_act(invoice: Checked<'_>, fonts: &[&[u8]]) -> Result<Vec<u8>, PdfError> {
    let faces = FontSet::new(fonts).ok_or(PdfError::Font)?;
    let sheet = Composer::new(&invoice, Language::Russian, &faces).act()?;
    render::render(invoice, Language::Russian, &russian::title(russian::ACT, &invoice), None, &sheet, &faces)
}

/// The first character of `text` that neither the built-in fonts nor `fonts` have.
pub fn missing_character(text: &str, fonts: &[&[u8]]) -> Result<Option<char>, PdfError> {
    Ok(FontSet::new(fonts).ok_or(PdfError::Font)?.lacks(&printable(text)))
}

impl Composer<'_> {
    /// All pages, from top to bottom.
    fn compose(mut self) -> Result<Sheet, PdfError> {
        if self.language == Language::Russian && self.document.seller.address.country == "RU" {
            return self.russian_invoice();
        }
        self.front();
        self.lines();
        self.totals();
        if self.document.kind != Kind::Preview {
            self.payment();
        }
        self.explanations();
        self.finish()
    }

    fn finish(mut self) -> Result<Sheet, PdfError> {
        self.feet();
        match self.lacking {
            Some((letter, text)) => Err(PdfError::Letter { letter, text }),
            None => Ok(self.sheet),
        }
    }
}

#[cfg(test)]
mod tests;
