//! Renders laid-out pages to PDF bytes.

use std::num::NonZeroU16;

use krilla::color::rgb;
use krilla::configure::{Accessibility, Archival, ConfigurationBuilder};
use krilla::destination::XyzDestination;
use krilla::embed::{AssociationKind, EmbeddedFile, MimeType};
use krilla::geom::{PathBuilder, Point, Rect};
use krilla::metadata::{DateTime, Metadata};
use krilla::num::NormalizedF32;
use krilla::outline::{Outline, OutlineNode};
use krilla::page::PageSettings;
use krilla::paint::{Fill, FillRule};
use krilla::surface::Surface;
use krilla::tagging::{
    Artifact, ArtifactType, BBox, ContentTag, Identifier, SpanTag, TableHeaderScope, Tag, TagGroup, TagTree,
};
use krilla::{SerializeSettings, tagging};

use super::PdfError;
use super::face::FontSet;
use super::factur_x;
use super::sheet::{Child, HEIGHT, Role, Shape, Sheet, WIDTH};
use crate::text::clean_line;
use crate::{Checked, Language};

pub(super) fn render(
    document: Checked<'_>,
    language: Language,
    title: &str,
    xml: Option<String>,
    sheet: &Sheet,
    faces: &FontSet<'_>,
) -> Result<Vec<u8>, PdfError> {
    let standards = ConfigurationBuilder::new()
        .with_archival_validator(Archival::A3_A)
        .with_accessibility_validator(Accessibility::UA1);
    let configuration = standards.finish().map_err(|error| PdfError::Written(format!("{error:?}")))?;
    let mut pdf =
        krilla::Document::new_with(SerializeSettings { configuration, ..SerializeSettings::default() });

    // A leaf may be drawn in several pieces, so it may have several identifiers.
    let mut identifiers: Vec<Vec<Identifier>> = vec![Vec::new(); sheet.leaf_count];
    for marks in &sheet.pages {
        let size = PageSettings::from_wh(WIDTH, HEIGHT).expect("A4 has a size");
        let mut page = pdf.start_page_with(size);
        let mut surface = page.surface();
        for mark in marks {
            match mark.leaf {
                Some(leaf) => {
                    identifiers[leaf].push(surface.start_tagged(ContentTag::Span(SpanTag::empty())))
                }
                None => {
                    surface.start_tagged(ContentTag::Artifact(Artifact::with_kind(ArtifactType::Layout)));
                }
            }
            draw(&mut surface, &mark.shape, faces);
            surface.end_tagged();
        }
        surface.finish();
        page.finish();
    }

    let issued_on = document.issued_on;
    let date = DateTime::new(issued_on.year().unsigned_abs())
        .month(issued_on.month().unsigned_abs())
        .day(issued_on.day().unsigned_abs());
    let words = language.words();
    let metadata = Metadata::new()
        .title(clean_line(title).into_owned())
        .authors(vec![clean_line(&document.seller.name).into_owned()])
        .language(words.tag.to_owned())
        .creation_date(date)
        .producer("Trunkline".to_owned());
    pdf.set_metadata(metadata);
    pdf.set_outline(outline(sheet));
    pdf.set_tag_tree(tree(sheet, &identifiers, words.tag));

    let hybrid = xml.is_some();
    if let Some(xml) = xml {
        let file = EmbeddedFile {
            path: factur_x::FILE_NAME.to_owned(),
            mime_type: MimeType::new("text/xml"),
            description: Some("Factur-X/ZUGFeRD invoice, profile EN 16931".to_owned()),
            association_kind: AssociationKind::Alternative,
            data: xml.into_bytes().into(),
            modification_date: Some(date),
            compress: Some(true),
            location: None,
        };
        pdf.embed_file(file);
    }
    let bytes = pdf.finish().map_err(|error| PdfError::Written(format!("{error:?}")))?;
    if !hybrid {
        return Ok(bytes);
    }
    factur_x::declare(&bytes).ok_or_else(|| PdfError::Written("its XMP metadata was not found".to_owned()))
}

fn draw(surface: &mut Surface<'_>, shape: &Shape, faces: &FontSet<'_>) {
    let fill = |[red, green, blue]: [u8; 3]| {
        Some(Fill {
            paint: rgb::Color::new(red, green, blue).into(),
            opacity: NormalizedF32::ONE,
            rule: FillRule::NonZero,
        })
    };
    match shape {
        Shape::Text { x, y, text, style } => {
            surface.set_fill(fill(style.colour));
            let mut x = *x;
            for run in faces.runs(text, *style) {
                surface.draw_glyphs(Point::from_xy(x, *y), &run.glyphs, run.font, text, style.size, false);
                x += run.width;
            }
        }
        Shape::Boxes { boxes, colour } => {
            let mut path = PathBuilder::new();
            for [x, y, width, height] in boxes {
                if let Some(edges) = Rect::from_xywh(*x, *y, *width, *height) {
                    path.push_rect(edges);
                }
            }
            if let Some(path) = path.finish() {
                surface.set_fill(fill(*colour));
                surface.draw_path(&path);
            }
        }
    }
}

fn outline(sheet: &Sheet) -> Outline {
    let mut outline = Outline::new();
    for element in &sheet.elements {
        if let Role::Heading(_, title) = &element.role {
            let destination = XyzDestination::new(element.at.page, Point::from_xy(0.0, element.at.y));
            outline.push_child(OutlineNode::new(clean_line(title).into_owned(), destination));
        }
    }
    outline
}

fn tree(sheet: &Sheet, identifiers: &[Vec<Identifier>], language: &str) -> TagTree {
    let mut tree = TagTree::new().with_lang(Some(language.to_owned()));
    tree.push(group(sheet, 0, identifiers));
    tree
}

fn group(sheet: &Sheet, element: usize, identifiers: &[Vec<Identifier>]) -> TagGroup {
    let element = &sheet.elements[element];
    let tag: tagging::TagKind = match &element.role {
        Role::Section => Tag::Section.into(),
        Role::Heading(level, title) => {
            let level = NonZeroU16::new(*level).unwrap_or(NonZeroU16::MIN);
            Tag::Hn(level, Some(clean_line(title).into_owned())).into()
        }
        Role::Paragraph => Tag::P.into(),
        Role::Table => Tag::Table.into(),
        Role::Row => Tag::TR.into(),
        Role::ColumnHead => Tag::TH(TableHeaderScope::Column).into(),
        Role::RowHead => Tag::TH(TableHeaderScope::Row).into(),
        Role::Cell => Tag::TD.into(),
        Role::Figure(alternative, [left, top, right, bottom]) => {
            let place =
                Rect::from_ltrb(*left, *top, *right, *bottom).map(|edges| BBox::new(element.at.page, edges));
            Tag::Figure(Some(alternative.clone())).with_bbox(place).into()
        }
    };
    let mut group = TagGroup::new(tag);
    for child in &element.children {
        match child {
            Child::Element(child) => group.push(self::group(sheet, *child, identifiers)),
            Child::Leaf(leaf) => identifiers[*leaf].iter().for_each(|it| group.push(*it)),
        }
    }
    group
}
