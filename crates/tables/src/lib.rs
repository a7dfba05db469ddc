//! Reads tables as people save them: encodings, workbooks, rows, numbers and dates.

pub mod amount;
pub mod datetime;
pub mod duration;
pub mod fault;
mod merged;
pub mod notation;
pub mod rows;
pub mod sheet;
pub mod stream;
pub mod text;
pub mod values;
pub mod workbook;
