//! Renders Markdown, and reads the files of articles.
