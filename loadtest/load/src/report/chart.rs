//! A line chart over the time of a run, as inline SVG.

use std::fmt::Write as _;

use super::text::number_text;

/// The plot area within the view box of 560 × 190.
const LEFT: f64 = 62.0;
const WIDTH: f64 = 478.0;
const BOTTOM: f64 = 164.0;
const HEIGHT: f64 = 154.0;
/// Distances between the ticks of the time axis, in seconds.
const TIME_STEPS: [u64; 14] = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1_800, 3_600, 14_400, 86_400];

pub(super) struct Series {
    pub name: &'static str,
    /// The CSS class with its colour.
    pub class: &'static str,
    /// One for each interval; `None` where nothing was measured.
    pub values: Vec<Option<f64>>,
}

/// The figure with title, legend and plot; empty when nothing was measured. `label` formats a value of the vertical axis.
pub(super) fn figure(
    title: &str,
    interval_seconds: u64,
    label: fn(f64) -> String,
    series: &[Series],
) -> String {
    let Some(highest) = series.iter().flat_map(|it| &it.values).flatten().copied().reduce(f64::max) else {
        return String::new();
    };
    let count = series.iter().map(|it| it.values.len()).max().unwrap_or(1);
    let step = tick_step(highest);
    let tick_count = (highest / step).ceil().clamp(1.0, 10.0);
    let y = |value: f64| BOTTOM - HEIGHT * value / (tick_count * step);

    // Writing to a String cannot fail.
    let mut svg = format!("<figure><figcaption><h2>{title}</h2>");
    for Series { name, class, .. } in series {
        let _ = write!(svg, "<span class=\"key {class}\">{name}</span>");
    }
    let _ = write!(svg, "</figcaption><svg viewBox=\"0 0 560 190\" role=\"img\" aria-label=\"{title}\">");
    for value in (0..=tick_count as u32).map(|nth| f64::from(nth) * step) {
        let (y, x, text) = (y(value), LEFT - 8.0, label(value));
        let _ = write!(svg, "<path class=\"grid\" d=\"M{LEFT} {y:.1}h{WIDTH}\"/>");
        let _ = write!(svg, "<text x=\"{x}\" y=\"{y:.1}\" dy=\"4\" text-anchor=\"end\">{text}</text>");
    }
    let seconds = (count as u64).saturating_mul(interval_seconds.max(1));
    let time_step = TIME_STEPS.into_iter().find(|it| seconds / it <= 7).unwrap_or(seconds);
    for at in (0..=seconds / time_step).map(|nth| nth * time_step) {
        let (x, text) = (LEFT + WIDTH * at as f64 / seconds as f64, clock_text(at));
        let _ = write!(svg, "<text x=\"{x:.1}\" y=\"184\" text-anchor=\"middle\">{text}</text>");
    }
    for Series { class, values, .. } in series.iter().rev() {
        let (mut path, mut drawing) = (String::new(), false);
        for (index, value) in values.iter().enumerate() {
            if let Some(value) = value {
                let (x, y) = (LEFT + WIDTH * (index as f64 + 0.5) / count as f64, y(*value));
                // A segment without length makes a single point visible.
                let _ =
                    if drawing { write!(path, "L{x:.1} {y:.1}") } else { write!(path, "M{x:.1} {y:.1}h0") };
            }
            drawing = value.is_some();
        }
        let _ = write!(svg, "<path class=\"line {class}\" d=\"{path}\"/>");
    }
    svg + "</svg></figure>"
}

/// The smallest of 1, 2 or 5 times a power of ten of which five steps reach `highest`.
fn tick_step(highest: f64) -> f64 {
    let rough = if highest > 0.0 { highest / 5.0 } else { 1.0 };
    let power = 10_f64.powf(rough.log10().floor());
    [1.0, 2.0, 5.0].into_iter().map(|it| it * power).find(|it| *it >= rough).unwrap_or(10.0 * power)
}

pub(super) fn plain(value: f64) -> String {
    number_text(value, 3)
}

/// `1:05` or `2:00:00`.
pub(super) fn clock_text(seconds: u64) -> String {
    match seconds / 3_600 {
        0 => format!("{}:{:02}", seconds / 60, seconds % 60),
        hours => format!("{hours}:{:02}:{:02}", seconds / 60 % 60, seconds % 60),
    }
}
