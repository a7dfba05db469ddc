//! Measures and breaks text, with Golos Text, Noto Sans for Greek and Vietnamese, and what the caller brings for other scripts.

use std::cell::RefCell;

use krilla::text::{Font, GlyphId, KrillaGlyph};
use rustybuzz::ttf_parser::Tag;
use rustybuzz::{Feature, Script, ShapePlan, UnicodeBuffer};

/// By family in order of preference, each regular and then semi-bold.
static BUILT_IN: [&[u8]; 4] = [
    include_bytes!("../../fonts/GolosText-Regular.ttf"),
    include_bytes!("../../fonts/GolosText-SemiBold.ttf"),
    include_bytes!("../../fonts/NotoSans-Regular.ttf"),
    include_bytes!("../../fonts/NotoSans-SemiBold.ttf"),
];

/// From this size on, digits are proportional; below it they are tabular.
const DISPLAY_SIZE: f32 = 14.0;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Weight {
    Regular,
    SemiBold,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Style {
    pub weight: Weight,
    /// In points.
    pub size: f32,
    pub colour: [u8; 3],
}

struct Typeface<'a> {
    shapes: rustybuzz::Face<'a>,
    pdf: Font,
    /// Cached shape plans by script and use of tabular digits. Building a plan takes longer than shaping a line.
    plans: RefCell<Vec<(Script, bool, ShapePlan)>>,
}

impl<'a> Typeface<'a> {
    fn new(file: &'a [u8]) -> Option<Self> {
        Some(Self {
            shapes: rustybuzz::Face::from_slice(file, 0)?,
            pdf: Font::new(file.to_vec().into(), 0)?,
            plans: RefCell::default(),
        })
    }

    fn has(&self, c: char) -> bool {
        self.shapes.glyph_index(c).is_some()
    }
}

/// The fonts of a document: the built-in ones, then those for other scripts.
pub(super) struct FontSet<'a>(Vec<Typeface<'a>>);

/// Glyphs of one font, side by side.
pub(super) struct Run {
    pub font: Font,
    pub glyphs: Vec<KrillaGlyph>,
    /// In points.
    pub width: f32,
}

impl<'a> FontSet<'a> {
    /// `None` when one of `others` is not a valid font.
    pub(super) fn new(others: &[&'a [u8]]) -> Option<Self> {
        BUILT_IN.into_iter().chain(others.iter().copied()).map(Typeface::new).collect::<Option<_>>().map(Self)
    }

    /// The first character that no font has.
    pub(super) fn lacks(&self, text: &str) -> Option<char> {
        text.chars().find(|c| *c != '\n' && !self.0.iter().any(|face| face.has(*c)))
    }

    pub(super) fn width(&self, text: &str, style: Style) -> f32 {
        self.runs(text, style).iter().map(|run| run.width).sum()
    }

    /// The text as glyphs, of as many fonts as it takes.
    pub(super) fn runs(&self, text: &str, style: Style) -> Vec<Run> {
        let preferred = usize::from(style.weight == Weight::SemiBold);
        let candidates = || [preferred, preferred + 2].into_iter().chain(0..self.0.len());
        let mut parts: Vec<(usize, usize)> = Vec::new();
        let mut start = 0;
        for word in text.split_inclusive(' ') {
            // One font for a whole word where one has all of it, so that `Nguyễn` does not change its design at the `ễ`.
            let whole = candidates().find(|it| word.chars().all(|c| self.0[*it].has(c)));
            for (at, c) in word.char_indices() {
                let face = whole.or_else(|| candidates().find(|it| self.0[*it].has(c))).unwrap_or(preferred);
                if parts.last().is_none_or(|(_, last)| *last != face) {
                    parts.push((start + at, face));
                }
            }
            start += word.len();
        }
        let ends = parts.iter().skip(1).map(|(at, _)| *at).chain([text.len()]);
        parts
            .iter()
            .zip(ends)
            .map(|((start, face), end)| self.0[*face].shape(text, *start, end, style.size))
            .collect()
    }

    /// Breaks text into lines at most `width` points wide. A word wider than a line is broken anywhere.
    pub(super) fn lines(&self, text: &str, style: Style, width: f32) -> Vec<String> {
        text.split('\n').flat_map(|paragraph| self.break_up(paragraph, style, width)).collect()
    }

    fn break_up(&self, text: &str, style: Style, width: f32) -> Vec<String> {
        let edges = self.edges(text, style);
        let at = |byte: usize| edges[edges.partition_point(|(edge, _)| *edge < byte).min(edges.len() - 1)].1;
        let chances: Vec<usize> = chances(text).collect();
        let mut lines = Vec::new();
        let mut start = 0;
        loop {
            let fits = |end: usize| at(start + text[start..end].trim_end().len()) - at(start) <= width;
            let later = chances.iter().copied().filter(|end| *end > start);
            let letters = || edges.iter().map(|(edge, _)| *edge).filter(|edge| *edge > start);
            let end = later.take_while(|end| fits(*end)).last();
            let end =
                end.or_else(|| letters().take_while(|end| fits(*end)).last()).or_else(|| letters().next());
            // The space at the end stays: copied text needs it between two words.
            let Some(end) = end else { break };
            lines.push(text[start..end].to_owned());
            start = end + text[end..].len() - text[end..].trim_start_matches(' ').len();
        }
        if lines.is_empty() { vec![String::new()] } else { lines }
    }

    /// Where each letter begins, in bytes and in points from the first; then where the text ends.
    fn edges(&self, text: &str, style: Style) -> Vec<(usize, f32)> {
        let runs = self.runs(text, style);
        let mut letters: Vec<(usize, f32)> = runs
            .iter()
            .flat_map(|run| {
                run.glyphs.iter().map(|glyph| (glyph.text_range.start, glyph.x_advance * style.size))
            })
            .collect();
        letters.sort_by_key(|(start, _)| *start);
        let mut edges: Vec<(usize, f32)> = Vec::with_capacity(letters.len() + 1);
        let mut x = 0.0;
        for (start, advance) in letters {
            if edges.last().is_none_or(|(edge, _)| *edge != start) {
                edges.push((start, x));
            }
            x += advance;
        }
        edges.push((text.len(), x));
        edges
    }
}

/// Line break opportunities: after a space, a hyphen, a dash or a slash, and at the end. Not within `80 %`, `6 seconds` or `-5`.
fn chances(text: &str) -> impl Iterator<Item = usize> {
    let behind = text.char_indices().filter(|(_, c)| matches!(c, ' ' | '-' | '–' | '—' | '/'));
    let apart = behind.filter(|(at, c)| {
        let number = text[..*at].ends_with(|c: char| c.is_ascii_digit());
        match text[at + c.len_utf8()..].chars().next() {
            Some('%') => false,
            Some(next) if *c == ' ' => !(number && next.is_lowercase()),
            Some(next) => !next.is_ascii_digit(),
            None => true,
        }
    });
    apart.map(|(at, c)| at + c.len_utf8()).chain([text.len()])
}

impl Typeface<'_> {
    fn shape(&self, text: &str, start: usize, end: usize, size: f32) -> Run {
        let mut buffer = UnicodeBuffer::new();
        buffer.push_str(&text[start..end]);
        buffer.guess_segment_properties();
        let columns = size < DISPLAY_SIZE;
        let script = buffer.script();
        let mut plans = self.plans.borrow_mut();
        let known = plans.iter().position(|(of, in_columns, _)| *of == script && *in_columns == columns);
        let known = known.unwrap_or_else(|| {
            let digits = Feature::new(Tag::from_bytes(b"tnum"), u32::from(columns), ..);
            let language = buffer.language();
            let plan =
                ShapePlan::new(&self.shapes, buffer.direction(), Some(script), language.as_ref(), &[digits]);
            plans.push((script, columns, plan));
            plans.len() - 1
        });
        let shaped = rustybuzz::shape_with_plan(&self.shapes, &plans[known].2, buffer);
        #[expect(clippy::cast_precision_loss, reason = "fonts have at most 16384 units")]
        let em = |units: i32| units as f32 / self.shapes.units_per_em() as f32;
        let mut clusters: Vec<usize> = shaped.glyph_infos().iter().map(|it| it.cluster as usize).collect();
        clusters.sort_unstable();
        clusters.dedup();
        let mut glyphs = Vec::with_capacity(shaped.len());
        let mut width = 0.0;
        for (info, position) in shaped.glyph_infos().iter().zip(shaped.glyph_positions()) {
            let cluster = info.cluster as usize;
            let next = clusters.iter().copied().find(|it| *it > cluster).unwrap_or(end - start);
            width += em(position.x_advance) * size;
            glyphs.push(KrillaGlyph::new(
                GlyphId::new(info.glyph_id),
                em(position.x_advance),
                em(position.x_offset),
                em(position.y_offset),
                em(position.y_advance),
                start + cluster..start + next,
                None,
            ));
        }
        Run { font: self.pdf.clone(), glyphs, width }
    }
}
