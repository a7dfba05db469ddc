//! Writes XML: elements in order, every text escaped, two spaces a level.

use std::fmt::Write;

use crate::text::clean;

/// An XML document under construction. Empty elements are omitted, as are parents left empty.
pub(crate) struct Xml {
    text: String,
    depth: usize,
}

impl Xml {
    /// Writes the root with its namespaces, and within it what `content` writes.
    pub(crate) fn document(
        root: &str,
        namespaces: &[(&str, &str)],
        content: impl FnOnce(&mut Xml),
    ) -> String {
        let mut xml = Xml { text: "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n".to_owned(), depth: 0 };
        xml.element(root, namespaces, content);
        xml.text
    }

    /// An element with others in it. Left out when `content` writes nothing.
    pub(crate) fn group(&mut self, name: &str, content: impl FnOnce(&mut Xml)) {
        self.element(name, &[], content);
    }

    fn element(&mut self, name: &str, attributes: &[(&str, &str)], content: impl FnOnce(&mut Xml)) {
        let start = self.text.len();
        self.open(name, attributes);
        self.text.push('\n');
        let inside = self.text.len();
        self.depth += 1;
        content(self);
        self.depth -= 1;
        if self.text.len() == inside {
            return self.text.truncate(start);
        }
        self.indent();
        self.close(name);
    }

    pub(crate) fn text(&mut self, name: &str, text: impl AsRef<str>) {
        self.text_with(name, &[], text);
    }

    /// An element with text, when there is one.
    pub(crate) fn optional(&mut self, name: &str, text: Option<impl AsRef<str>>) {
        if let Some(text) = text {
            self.text(name, text);
        }
    }

    pub(crate) fn text_with(&mut self, name: &str, attributes: &[(&str, &str)], text: impl AsRef<str>) {
        let text = clean(text.as_ref());
        if text.trim().is_empty() {
            return;
        }
        self.open(name, attributes);
        self.escape(text.trim());
        self.close(name);
    }

    fn open(&mut self, name: &str, attributes: &[(&str, &str)]) {
        self.indent();
        self.text.push('<');
        self.text.push_str(name);
        for (name, value) in attributes {
            write!(self.text, " {name}=\"").expect("a string takes all that is written");
            self.escape(&clean(value));
            self.text.push('"');
        }
        self.text.push('>');
    }

    fn close(&mut self, name: &str) {
        writeln!(self.text, "</{name}>").expect("a string takes all that is written");
    }

    fn indent(&mut self) {
        self.text.extend(std::iter::repeat_n("  ", self.depth));
    }

    fn escape(&mut self, text: &str) {
        for c in text.chars() {
            match c {
                '&' => self.text.push_str("&amp;"),
                '<' => self.text.push_str("&lt;"),
                '>' => self.text.push_str("&gt;"),
                '"' => self.text.push_str("&quot;"),
                c => self.text.push(c),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_escaped_and_what_is_empty_is_left_out() {
        let xml = Xml::document("a", &[("xmlns", "urn:x\"&")], |xml| {
            xml.text("b", "<script>&amp;\0 ]]> \"\u{fffe}");
            xml.group("c", |xml| xml.group("d", |xml| xml.optional("e", Some(" \t "))));
        });
        let head = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<a xmlns=\"urn:x&quot;&amp;\">\n";
        assert_eq!(xml, format!("{head}  <b>&lt;script&gt;&amp;amp;  ]]&gt; &quot;</b>\n</a>\n"));
    }
}
