//! Page layout: positioned shapes, and the structure tree for screen readers.

use super::face::Style;

/// Points of a DIN A4 page.
pub(super) const WIDTH: f32 = 595.28;
pub(super) const HEIGHT: f32 = 841.89;

/// Something to be drawn. Positions are in points from the upper left corner.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum Shape {
    /// `y` is the baseline.
    Text { x: f32, y: f32, text: String, style: Style },
    /// Filled rectangles of one colour: left, top, width and height of each.
    Boxes { boxes: Vec<[f32; 4]>, colour: [u8; 3] },
}

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Mark {
    pub shape: Shape,
    /// Its place in the structure; `None` for what is only decoration, or repeated on every page.
    pub leaf: Option<usize>,
}

/// The role of an element in the structure tree.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum Role {
    Section,
    Heading(u16, String),
    Paragraph,
    Table,
    Row,
    ColumnHead,
    RowHead,
    Cell,
    /// A figure with its alt text and bounding box.
    Figure(String, [f32; 4]),
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Child {
    Element(usize),
    Leaf(usize),
}

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Element {
    pub role: Role,
    pub at: Place,
    pub children: Vec<Child>,
}

#[derive(Debug)]
pub(super) struct Sheet {
    pub pages: Vec<Vec<Mark>>,
    /// The first is the whole document.
    pub elements: Vec<Element>,
    pub leaf_count: usize,
    open: Vec<usize>,
    /// Where the next thing goes.
    pub at: Place,
}

/// A page and how far down it, in points.
#[derive(Debug, Clone, Copy, PartialEq, PartialOrd)]
pub(super) struct Place {
    pub page: usize,
    pub y: f32,
}

impl Sheet {
    pub(super) fn new() -> Self {
        let at = Place { page: 0, y: 0.0 };
        let root = Element { role: Role::Section, at, children: Vec::new() };
        Self { pages: vec![Vec::new()], elements: vec![root], leaf_count: 0, open: vec![0], at }
    }

    /// Draws a decoration, outside the structure tree.
    pub(super) fn decorate(&mut self, shape: Shape) {
        self.pages[self.at.page].push(Mark { shape, leaf: None });
    }

    /// Draws part of the innermost open element.
    pub(super) fn draw(&mut self, shape: Shape) {
        let leaf = self.leaf_count;
        self.leaf_count += 1;
        let element = *self.open.last().expect("the root stays open");
        self.elements[element].children.push(Child::Leaf(leaf));
        self.pages[self.at.page].push(Mark { shape, leaf: Some(leaf) });
    }

    /// Everything until the matching [`Sheet::close`] belongs to an element of this role.
    pub(super) fn open(&mut self, role: Role) {
        let element = self.elements.len();
        self.elements.push(Element { role, at: self.at, children: Vec::new() });
        let parent = *self.open.last().expect("the root stays open");
        self.elements[parent].children.push(Child::Element(element));
        self.open.push(element);
    }

    pub(super) fn close(&mut self) {
        self.open.pop();
        debug_assert!(!self.open.is_empty(), "more elements were closed than opened");
    }

    /// Moves to the top of the next page, which another column may have started already. Returns whether the page is new.
    pub(super) fn turn(&mut self, top: f32) -> bool {
        self.at = Place { page: self.at.page + 1, y: top };
        let new = self.at.page == self.pages.len();
        if new {
            self.pages.push(Vec::new());
        }
        new
    }
}
