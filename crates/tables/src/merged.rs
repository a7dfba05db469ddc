//! Merged cells. A workbook keeps their value in the first cell only.

use std::collections::BTreeMap;
use std::error::Error;
use std::io::{BufReader, Cursor};

use calamine::{Data, Dimensions, Range, Sheets};
use quick_xml::events::{BytesStart, Event};

/// By the name of the sheet.
pub type Areas = BTreeMap<String, Vec<Dimensions>>;

/// More than any workbook that is made by hand has.
const AREA_COUNT_MAX: usize = 1_000_000;

pub fn areas(
    book: &mut Sheets<Cursor<&[u8]>>,
    bytes: &[u8],
    names: &[String],
) -> Result<Areas, Box<dyn Error>> {
    let mut areas = Areas::new();
    for name in names {
        let found = match book {
            Sheets::Xls(it) => it.merge_cells_by_sheet_name(name)?,
            Sheets::Xlsx(it) => it.merge_cells_by_sheet_name(name)?,
            Sheets::Xlsb(it) => it.merge_cells_by_sheet_name(name)?,
            Sheets::Ods(_) => return ods_areas(bytes),
        };
        areas.insert(name.clone(), found);
    }
    Ok(areas)
}

/// `calamine` does not report the merged cells of this format.
fn ods_areas(bytes: &[u8]) -> Result<Areas, Box<dyn Error>> {
    let mut archive = zip::ZipArchive::new(Cursor::new(bytes))?;
    let mut reader = quick_xml::Reader::from_reader(BufReader::new(archive.by_name("content.xml")?));
    let (mut areas, mut sheet, mut buffer) = (Areas::new(), String::new(), Vec::new());
    let (mut rows, mut column) = (0..0, 0_u32);
    loop {
        buffer.clear();
        let tag = match reader.read_event_into(&mut buffer)? {
            Event::Start(tag) | Event::Empty(tag) => tag,
            Event::Eof => return Ok(areas),
            _ => continue,
        };
        let count = |name: &str| attribute(&tag, name).and_then(|it| it.parse().ok()).unwrap_or(1_u32).max(1);
        match tag.name().0 {
            "table:table" => (sheet, rows) = (attribute(&tag, "table:name").unwrap_or_default(), 0..0_u32),
            "table:table-row" => {
                (rows, column) = (rows.end..rows.end.saturating_add(count("table:number-rows-repeated")), 0);
            }
            "table:table-cell" | "table:covered-table-cell" => {
                let [height, width] =
                    ["table:number-rows-spanned", "table:number-columns-spanned"].map(count);
                if height > 1 || width > 1 {
                    let found = areas.entry(sheet.clone()).or_default();
                    let room = AREA_COUNT_MAX - found.len();
                    found.extend(rows.clone().take(room).map(|row| Dimensions {
                        start: (row, column),
                        end: (row.saturating_add(height - 1), column.saturating_add(width - 1)),
                    }));
                }
                column = column.saturating_add(count("table:number-columns-repeated"));
            }
            _ => {}
        }
    }
}

fn attribute(tag: &BytesStart<'_>, name: &str) -> Option<String> {
    let found = tag.try_get_attribute(name).ok()??;
    Some(quick_xml::escape::unescape(&found.value).ok()?.into_owned())
}

/// Copies the value of each area to those of its cells that are within `cells`.
pub fn fill(cells: &mut Range<Data>, areas: &[Dimensions]) {
    let Some((last_row, last_column)) = cells.end() else { return };
    // The areas of a sound file do not overlap, so they have no more cells than the sheet.
    let mut room = cells.width() * cells.height();
    for Dimensions { start, end } in areas {
        let Some(value) = cells.get_value(*start).cloned() else { continue };
        let rows = start.0..=end.0.min(last_row);
        let places = rows.flat_map(|row| (start.1..=end.1.min(last_column)).map(move |column| (row, column)));
        for place in places.take(room) {
            cells.set_value(place, value.clone());
            room -= 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use crate::workbook::{sheets, unmerged_sheets};

    const FILLED: &str = "a,a,b\nc,d,d\nc,d,d\ne,f,g\n";

    #[test]
    fn a_merged_cell_of_xlsx_fills_its_area_only_on_request() {
        let (mut book, plain) = (rust_xlsxwriter::Workbook::new(), rust_xlsxwriter::Format::new());
        let sheet = book.add_worksheet();
        sheet.merge_range(0, 0, 0, 1, "a", &plain).unwrap().write(0, 2, "b").unwrap();
        sheet.merge_range(1, 0, 2, 0, "c", &plain).unwrap().merge_range(1, 1, 2, 9, "d", &plain).unwrap();
        sheet.write_row(3, 0, ["e", "f", "g"]).unwrap();
        let bytes = book.save_to_buffer().unwrap();
        assert_eq!(unmerged_sheets(&bytes).unwrap()[0].1, FILLED);
        assert_eq!(sheets(&bytes).unwrap()[0].1, "a,,b\nc,d,\n,,\ne,f,g\n");
    }

    #[test]
    fn a_merged_cell_of_ods_fills_its_area() {
        let cell = |text: &str, rows: u32, columns: u32| {
            format!(
                r#"<table:table-cell office:value-type="string" table:number-rows-spanned="{rows}"
                    table:number-columns-spanned="{columns}"><text:p>{text}</text:p></table:table-cell>"#
            )
        };
        let covered =
            |count| format!(r#"<table:covered-table-cell table:number-columns-repeated="{count}"/>"#);
        let rows = [
            [cell("a", 1, 2), covered(1), cell("b", 1, 1)].concat(),
            [cell("c", 2, 1), cell("d", 2, 2), covered(1)].concat(),
            covered(3),
            ["e", "f", "g"].map(|it| cell(it, 1, 1)).concat(),
        ];
        let rows = rows.map(|it| ["<table:table-row>", &it, "</table:table-row>"].concat()).concat();
        let content = format!(r#"<table:table table:name="R &amp; D">{rows}</table:table>"#);
        let mut archive = zip::ZipWriter::new(std::io::Cursor::new(Vec::new()));
        for (name, text) in [
            ("mimetype", "application/vnd.oasis.opendocument.spreadsheet"),
            ("META-INF/manifest.xml", "<manifest:manifest/>"),
            ("content.xml", &content),
        ] {
            archive.start_file(name, zip::write::SimpleFileOptions::default()).unwrap();
            archive.write_all(text.as_bytes()).unwrap();
        }
        assert_eq!(unmerged_sheets(&archive.finish().unwrap().into_inner()).unwrap()[0].1, FILLED);
    }
}
