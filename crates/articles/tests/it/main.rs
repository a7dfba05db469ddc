use trunkline_articles::ArticleFileError::*;
use trunkline_articles::{FILE_BYTES_MAX, plain_text, read_file, render_html};

#[test]
fn markdown_becomes_safe_html() {
    for (markdown, html) in [
        (
            "# A\n#### B\nc\n~~d~~\n\n3. e",
            "<h2>A</h2><h4>B</h4><p>c<br><del>d</del></p><ol start=\"3\"><li>e</li></ol>",
        ),
        ("<!-- a\n\nb -->\n\n<script>\nc</script>", "<p>&lt;script&gt;<br>c&lt;/script&gt;</p>"),
        (
            "[a](JavaScript:x) [b](/b) ![c](data:x) [d](<tel:\"1>)",
            "<p>a b c <a href=\"tel:&quot;1\">d</a></p>",
        ),
        (
            "[![a](http://a)](http://b)![](http://c)",
            "<p><a href=\"http://b\">a</a><a href=\"http://c\">http://c</a></p>",
        ),
        (
            "|a|\n|-:|\n|b<br>c|",
            "<table><thead><tr><th>a</th></tr></thead><tbody><tr><td>b<br>c</td></tr></tbody></table>",
        ),
        ("| |\n|-|\n|b|", "<table><tbody><tr><td>b</td></tr></tbody></table>"),
        ("a[^1]\n\n[^1]: b", "<p>a[1]</p>[1]<p>b</p>"),
        ("```x\n<b>\n```", "<pre><code>&lt;b&gt;\n</code></pre>"),
    ] {
        assert_eq!(render_html(markdown), html);
    }
    assert_eq!(plain_text("# A\n- re**fund**<!-- x -->\n  - [b](http://c)"), "A\nrefund\nb");
}

#[test]
fn a_file_is_the_same_article_however_it_was_saved() {
    let word = "<html lang=de-DE><title>T</title><meta name=Keywords content='a, b'><style>p{}</style><nav>n</nav>\
        <p><![if !supportLists]><span>·<span>&nbsp;&nbsp; </span></span><![endif]>x <s>y</s><o:p></o:p><p><o:p>&nbsp;</o:p>";
    let confluence = "<title>S : T</title><div id=breadcrumb-section>S</div><h1 id=title-heading><span> S : T </span></h1>\
        <p>x<img src='data:image/png;base64,AA'></p><div id=footer>Generated</div>";
    let table = "<table><tr><td rowspan=2><p>a<p>b|c<td><h2>d</h2><tr><td>e</table><table><tr><th colspan=2>f|<tr><td>g<td>h</table>";
    for (path, text, expected) in [
        (
            "a.MD",
            "---\ntitle: \"Ä: b\"\nlang: pt_BR\nx:\n  - y\ntags:\n  - c\n  - 'd'\n---\n# E\n",
            "Ä: b;pt-br;c, d;0;# E",
        ),
        ("a.md", "--- \ntags: [c, d]\n---\n# *T*\n\nx![][i]\n\n[i]: <data:AA>\n", "T;;c, d;1;x"),
        ("dir\\Name.txt", "x\ny\n", "Name;;;0;x\ny"),
        ("a.htm", word, "T;de-de;a, b;0;* x ~~y~~"),
        ("a.html", "<header class=header>Logo</header><b>A:</b><u>b</u> <i>c</i><i>d</i>", "a;;;0;A:b *cd*"),
        ("a.html", "<form><button>Fee?</button>5<sup>1</sup> €</form>", "a;;;0;Fee?\n\n5¹ €"),
        ("a.html", confluence, "T;;;1;x"),
        (
            "a.html",
            table,
            "a;;;0;| | |\n| --- | --- |\n| a<br>b\\|c | d |\n| | e |\n\n| f\\| | |\n| --- | --- |\n| g | h |",
        ),
    ] {
        let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
        for bytes in
            [text.into(), windows.encode_utf16().flat_map(u16::to_le_bytes).collect(), windows.into_bytes()]
        {
            let it = read_file(path, &bytes, "").unwrap();
            let language = it.language.unwrap_or_default();
            assert_eq!(
                format!("{};{language};{};{};{}", it.title, it.keywords, it.image_count, it.body),
                expected
            );
        }
    }
}

#[test]
fn a_file_is_decoded_or_refused_with_its_cause() {
    for (path, content, encoding, expected) in [
        ("a.htm", &b"<meta content='text/html; charset=windows-1251'>\xe4\xe0"[..], "", Ok("да".to_owned())),
        ("a.md", b"\xe4", "windows-1252", Ok("ä".to_owned())),
        ("a.md", "да".as_bytes(), "windows-1251", Ok("да".to_owned())),
        ("a.md", b"a\n\xe4", "", Err(NotUtf8(2))),
        ("a.md", b"a", "x", Err(UnknownEncoding("x".to_owned()))),
        ("a.docx", b"a", "", Err(UnknownKind)),
        ("a.md", b"\x1f\x8ba", "", Err(NotText)),
        ("a.md", b"# a", "", Err(Empty)),
        ("a.md", &vec![b'a'; FILE_BYTES_MAX + 1], "", Err(TooLarge)),
    ] {
        assert_eq!(read_file(path, content, encoding).map(|it| it.body), expected);
    }
}

#[test]
fn deep_nesting_fits_a_small_stack_and_a_bounded_page() {
    let check = || {
        let read = |html: String| read_file("a.html", html.as_bytes(), "").err();
        for (tags, depth) in [("<div>", 1), ("<b>", 1), ("<ul><li>", 2), ("<table><td>", 4)] {
            assert_eq!(read(tags.repeat(96 / depth) + "a"), None, "{tags}");
            assert_eq!(read(tags.repeat(20_000)), Some(TooComplex), "{tags}");
        }
        let attributes: String = (0..50_000).map(|it| format!(" a{it}")).collect();
        assert_eq!(read(format!("<p><b{attributes}>{}", "<p>a".repeat(9_000))), Some(TooComplex));
        let wide = format!("{}\n{}\n{}\n", "|a".repeat(500), "|-".repeat(500), "a\n".repeat(500));
        for text in [
            ">".repeat(99_999),
            "- ".repeat(99_999),
            "*".repeat(99_999),
            "![".repeat(50_000),
            wide.repeat(99),
        ] {
            assert!(render_html(&format!("{text}a{text}")).len() < 2 << 20);
        }
        assert_eq!(render_html(&">".repeat(99)).matches("<blockquote>").count(), 24);
    };
    std::thread::Builder::new().stack_size(2 << 20).spawn(check).unwrap().join().unwrap();
}
