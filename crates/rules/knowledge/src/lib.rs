//! Articles, news and their receipts.
