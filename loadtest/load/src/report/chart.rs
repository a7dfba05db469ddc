//! A line chart over the time of a run, as inline SVG.

use std::fmt::Write as _;

use super::Period;
use super::html::escape;
use super::text::number_text;

/// The plot area within the view box of 560 × 190.
const LEFT: f64 = 62.0;
const WIDTH: f64 = 478.0;
const BOTTOM: f64 = 164.0;
const HEIGHT: f64 = 154.0;
/// Distances between the ticks of the time axis, in seconds.
const TIME_STEPS: [u64; 14] = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1_800, 3_600, 14_400, 86_400];
/// A threshold this many times above the highest value would flatten the lines, so only the legend has it.
const THRESHOLD_RATIO_MAX: f64 = 10.0;

pub(super) struct Series {
    pub name: String,
    /// The CSS class with its colour.
    pub class: &'static str,
    /// One for each interval; `None` where nothing was measured.
    pub values: Vec<Option<f64>>,
}

/// What all charts of a report share.
pub(super) struct Frame<'a> {
    /// The length of the time axis; at least 1.
    pub seconds: u64,
    pub shaded: &'a [Period],
}

impl Frame<'_> {
    /// The figure with title, legend and plot; empty when nothing was measured. `label` formats a value of the vertical axis.
    /// Each threshold has its name and its limit.
    pub(super) fn figure(
        &self,
        title: &str,
        label: fn(f64) -> String,
        series: &[Series],
        thresholds: &[(&str, f64)],
    ) -> String {
        let Some(highest) = series.iter().flat_map(|it| &it.values).flatten().copied().reduce(f64::max)
        else {
            return String::new();
        };
        let drawn = |limit: &f64| highest == 0.0 || *limit <= THRESHOLD_RATIO_MAX * highest;
        let limits = || thresholds.iter().map(|it| it.1).filter(drawn);
        let top = limits().fold(highest, f64::max);
        let step = tick_step(top);
        let tick_count = (top / step).ceil().clamp(1.0, 10.0);
        let y = |value: f64| BOTTOM - HEIGHT * value / (tick_count * step);

        // Writing to a String cannot fail.
        let mut svg = format!("<figure><figcaption><h3>{title}</h3>");
        for Series { name, class, .. } in series.iter().filter(|it| it.values.iter().any(Option::is_some)) {
            let _ = write!(svg, "<span class=\"key {class}\">{}</span>", escape(name));
        }
        for (name, limit) in thresholds {
            let (name, remark) = (escape(name), if drawn(limit) { "" } else { ", off the scale" });
            let _ = write!(svg, "<span class=\"key threshold\">{name} ≤ {}{remark}</span>", label(*limit));
        }
        let _ = write!(svg, "</figcaption><svg viewBox=\"0 0 560 190\" role=\"img\" aria-label=\"{title}\">");
        svg += &self.time_axis();
        for value in (0..=tick_count as u32).map(|nth| f64::from(nth) * step) {
            let (y, x, text) = (y(value), LEFT - 8.0, label(value));
            let _ = write!(svg, "<path class=\"grid\" d=\"M{LEFT} {y:.1}h{WIDTH}\"/>");
            let _ = write!(svg, "<text x=\"{x}\" y=\"{y:.1}\" dy=\"4\" text-anchor=\"end\">{text}</text>");
        }
        for y in limits().map(y) {
            let _ = write!(svg, "<path class=\"line threshold\" d=\"M{LEFT} {y:.1}h{WIDTH}\"/>");
        }
        svg.extend(series.iter().rev().map(|it| it.line(y)));
        svg + "</svg></figure>"
    }

    fn time_axis(&self) -> String {
        let (mut svg, seconds) = (String::new(), self.seconds);
        let x = |at: f64| LEFT + WIDTH * (at / seconds as f64).min(1.0);
        for [from, to] in self.shaded.iter().map(|it| it.map(x)) {
            let _ =
                write!(svg, "<path class=\"shade\" d=\"M{from:.1} {BOTTOM}v-{HEIGHT}H{to:.1}v{HEIGHT}\"/>");
        }
        let step = TIME_STEPS.into_iter().find(|it| seconds / it <= 7).unwrap_or(seconds);
        for at in (0..=seconds / step).map(|nth| nth * step) {
            let (x, text) = (x(at as f64), clock_text(at));
            let _ = write!(svg, "<text x=\"{x:.1}\" y=\"184\" text-anchor=\"middle\">{text}</text>");
        }
        svg
    }
}

impl Series {
    /// A value without neighbours becomes a dot.
    fn line(&self, y: impl Fn(f64) -> f64) -> String {
        let Self { class, values, .. } = self;
        let (mut path, mut dots) = (String::new(), String::new());
        let measured = |index: usize| values.get(index).is_some_and(Option::is_some);
        for (index, value) in values.iter().enumerate() {
            let Some(value) = value else { continue };
            let (x, y) = (LEFT + WIDTH * (index as f64 + 0.5) / values.len() as f64, y(*value));
            let _ = match (measured(index.wrapping_sub(1)), measured(index + 1)) {
                (true, _) => write!(path, "L{x:.1} {y:.1}"),
                (false, true) => write!(path, "M{x:.1} {y:.1}"),
                (false, false) => {
                    write!(dots, "<circle class=\"{class}\" cx=\"{x:.1}\" cy=\"{y:.1}\" r=\"2.5\"/>")
                }
            };
        }
        format!("<path class=\"line {class}\" d=\"{path}\"/>{dots}")
    }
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
