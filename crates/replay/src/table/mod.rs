//! Reads tables as people save them: encodings, workbooks, rows, numbers and dates.

pub(crate) mod datetime;
pub mod fault;
pub mod notation;
pub(crate) mod rows;
pub mod stream;
pub mod text;
pub(crate) mod values;
pub(crate) mod workbook;
