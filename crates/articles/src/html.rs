//! An HTML file as Markdown.

use htmd::element_handler::{Context, HandlerResult, Handlers};
use htmd::options::Options;
use htmd::{Element, HtmlToMarkdown, node::Node};
use trunkline_connectors::mail::is_simple_html;

use crate::{ArticleFile, ArticleFileError, FILE_BYTES_MAX};

/// The converter recurses for each level.
const DEPTH_MAX: usize = 100;
const TAG_COUNT_MAX: usize = 50_000;
/// Parsing takes quadratic time in the depth, so the depth is checked each time this many more tags are parsed.
const TAG_COUNT_STEP: usize = 2_000;
const COLUMN_COUNT_MAX: usize = 50;
const SKIPPED_TAGS: &str =
    "head title script style noscript template nav footer select textarea svg iframe xml";
/// The tags, with their id or class, that Confluence and Zendesk put around a page.
const SKIPPED_NAMES: &str =
    "div.breadcrumb-section div.page-metadata div.footer a.skip-navigation header.header";

/// The label after the first `charset=`, in either form of `<meta>`.
pub fn charset(content: &[u8]) -> Option<String> {
    let head = String::from_utf8_lossy(&content[..content.len().min(8_192)]).to_ascii_lowercase();
    let label = head.split_once("<meta")?.1.split_once("charset=")?.1.trim_start_matches(['"', '\'', ' ']);
    label.split(['"', '\'', ' ', '\n', '\r', ';', '/', '>']).next().map(str::to_owned)
}

/// The title is set only if the body has no level-1 heading to take it from.
pub fn read(html: &str) -> Result<ArticleFile, ArticleFileError> {
    let converter = HtmlToMarkdown::builder()
        .options(Options {
            ul_bullet_spacing: 1,
            ol_number_spacing: 1,
            bare_pre_as_code_block: true,
            ..Options::default()
        })
        .skip_tags(SKIPPED_TAGS.split(' ').collect())
        .add_handler(vec!["table"], table)
        .add_handler("a b button del div em h1 header i p s strike strong sup".split(' ').collect(), cleaned)
        .build();
    let parse = |html| converter.html_to_tree(html).ok().filter(|it| bounded(it.root()));
    let mut steps = html.match_indices('<').step_by(TAG_COUNT_STEP).skip(1);
    let simple = html.matches('<').count() <= TAG_COUNT_MAX
        && is_simple_html(html)
        && steps.all(|(at, _)| parse(&html[..at]).is_some());
    let tree = simple.then(|| parse(html)).flatten().ok_or(ArticleFileError::TooComplex)?;
    let body = converter.convert(&tree).ok().filter(|it| it.len() <= 4 * FILE_BYTES_MAX);
    let body = body.ok_or(ArticleFileError::TooComplex)?;
    let root = tree.root();
    let find = |tag| root.find(|it| it.tag_name() == Some(tag));
    let title = find("title").filter(|_| !body.lines().any(|it| it.starts_with("# ")));
    let keywords = root
        .find(|it| it.tag_name() == Some("meta") && attribute(it, "name").eq_ignore_ascii_case("keywords"));
    Ok(ArticleFile {
        title: title.and_then(|it| Some(it.first_child()?.text()?.to_string())).unwrap_or_default(),
        language: find("html").map(|it| attribute(&it, "lang")),
        keywords: keywords.map(|it| attribute(&it, "content").trim().to_owned()).unwrap_or_default(),
        body,
        image_count: 0,
    })
}

/// Whether a tree is shallow and small. The parser copies unclosed formatting tags into each later paragraph.
fn bounded(root: Node<'_>) -> bool {
    let (mut pending, mut size) = (vec![(root, 0)], 0);
    while let Some((node, depth)) = pending.pop() {
        size += 8 + node.attrs().iter().map(|(_, value)| 1 + value.len()).sum::<usize>();
        if depth > DEPTH_MAX || size > 4 * FILE_BYTES_MAX {
            return false;
        }
        pending.extend(children(&node).map(|it| (it, depth + 1)));
    }
    true
}

fn cleaned(handlers: &dyn Handlers, element: &Element) -> Option<HandlerResult> {
    let named = |name| attribute(element.node, "id") == name || attribute(element.node, "class") == name;
    if SKIPPED_NAMES.split(' ').filter_map(|it| it.strip_prefix(element.tag)?.strip_prefix('.')).any(named) {
        return None;
    }
    let content = handlers.fallback(element)?.content;
    let text = content.trim();
    Some(HandlerResult::from(match (element.tag, text.split_once('\u{a0}'), text.split_once(" : ")) {
        _ if element.context.literal => content,
        // Word makes space with empty paragraphs, and writes a list as paragraphs that begin with a bullet.
        ("p", ..) if text.is_empty() => return None,
        ("p", Some(("·" | "•" | "§" | "o", item)), _) if item.starts_with('\u{a0}') => {
            format!("\n\n* {}\n\n", item.trim())
        }
        // Confluence writes the name of the space before the title.
        ("h1", _, Some((_, title))) if named("title-heading") => format!("\n\n# {title}\n\n"),
        ("s" | "del" | "strike", ..) if !text.is_empty() => content.replacen(text, &format!("~~{text}~~"), 1),
        // A page of questions shows each on a button.
        ("button", ..) => format!("\n\n{text}\n\n"),
        // The mark of a footnote must not become a digit of a price.
        ("sup", ..) if !text.contains(char::is_alphabetic) => text
            .chars()
            .map(|it| it.to_digit(10).and_then(|at| "⁰¹²³⁴⁵⁶⁷⁸⁹".chars().nth(at as usize)).unwrap_or(it))
            .collect(),
        // Markdown would show the asterisks of `**Note:**text`.
        ("b" | "strong" | "i" | "em", ..) if touches_word(element.node, &content) => {
            content.trim_matches('*').into()
        }
        _ => content,
    }))
}

/// Whether emphasis ends with punctuation directly before a word.
fn touches_word(node: &Node<'_>, markdown: &str) -> bool {
    let next = node.next_sibling().and_then(|it| it.find(|it| it.text().is_some()));
    markdown.trim_end_matches('*').ends_with(|it: char| !it.is_alphanumeric() && !it.is_whitespace())
        && next.is_some_and(|it| it.text().is_some_and(|it| it.starts_with(char::is_alphanumeric)))
}

/// The converter's own handler drops a table without a header row, and shifts the cells after a merged one.
fn table(handlers: &dyn Handlers, element: &Element) -> Option<HandlerResult> {
    let tagged = |node: &Node<'_>, tags: &[&str]| node.tag_name().is_some_and(|it| tags.contains(&it));
    let content = |node: &Node<'_>| handlers.walk_children_content(node, Context::BLOCK);
    let rows = children(element.node).flat_map(|it| children(&it)).filter(|it| tagged(it, &["tr"]));
    let rows =
        Vec::from_iter(rows.map(|it| Vec::from_iter(children(&it).filter(|it| tagged(it, &["td", "th"])))));
    let caption = String::from_iter(
        children(element.node).filter(|it| tagged(it, &["caption"])).map(|it| content(&it)),
    );
    // A table of one cell, or around another table, is layout.
    let cells = rows.concat();
    if cells.len() <= 1 || cells.iter().any(|cell| cell.find(|it| tagged(it, &["table"])).is_some()) {
        return Some(
            cells.iter().fold(format!("\n\n{caption}\n\n"), |all, it| all + &content(it) + "\n\n").into(),
        );
    }
    // For each column, the first row that no cell above it covers.
    let (mut free_from, mut lines) = (Vec::new(), Vec::new());
    for (row, cells) in rows.iter().enumerate() {
        let (mut line, mut column) = (String::from("|"), 0);
        for cell in cells {
            let span = |name| attribute(cell, name).parse().unwrap_or(1_u16).max(1) as usize;
            let skipped =
                free_from.iter().skip(column).take(COLUMN_COUNT_MAX).take_while(|it| **it > row).count();
            let (start, width) = (column + skipped, span("colspan").min(COLUMN_COUNT_MAX));
            column = start + width;
            free_from.resize(free_from.len().max(column), 0);
            free_from[start..column].fill(row + span("rowspan"));
            let text = content(cell).replace('|', "\\|");
            // A cell holds no blocks, so headings and code fences lose their markers.
            let text = text.lines().map(|it| it.trim_start_matches('#').trim());
            let text =
                Vec::from_iter(text.filter(|it| !it.is_empty() && !it.starts_with("```"))).join("<br>");
            line += &format!("{} {text}{}", " |".repeat(skipped), " |".repeat(width));
        }
        lines.push((line, column));
    }
    let (head, width) =
        if rows[0].iter().all(|it| tagged(it, &["th"])) { lines.remove(0) } else { ("|".into(), 0) };
    let (padding, rule) = (" |".repeat(free_from.len() - width), " --- |".repeat(free_from.len()));
    let body = String::from_iter(lines.into_iter().map(|(line, _)| line + "\n"));
    Some(format!("\n\n{caption}\n\n{head}{padding}\n|{rule}\n{body}\n").into())
}

fn children<'a>(node: &Node<'a>) -> impl Iterator<Item = Node<'a>> + use<'a> {
    std::iter::successors(node.first_child(), Node::next_sibling)
}

fn attribute(node: &Node<'_>, name: &str) -> String {
    node.attr(name).map(|it| it.to_string()).unwrap_or_default()
}
