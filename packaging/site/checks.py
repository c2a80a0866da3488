"""MkDocs hook: warns about pages that the navigation lacks, broken links and anchors, and resources on other hosts.

With --strict, a warning fails the build.
"""
import logging
import os
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

log = logging.getLogger("mkdocs.plugins.checks")


class BuiltPage(HTMLParser):
    def __init__(self, path):
        super().__init__()
        self.anchors = set()
        self.references = set()
        self.feed(path.read_text(encoding="utf-8"))

    def handle_starttag(self, tag, attrs):
        for name, value in attrs:
            if name == "id":
                self.anchors.add(value)
            elif name in ("href", "src"):
                self.references.add((tag, value))


def on_nav(nav, config, files):
    listed = {page.file.src_uri for page in nav.pages}
    for page in files.documentation_pages():
        if page.src_uri not in listed and Path(config["docs_dir"], page.src_uri).exists():
            log.warning("%s is missing from nav in mkdocs.yml", page.src_uri)


def on_post_build(config):
    site = Path(config["site_dir"])
    # Only a web server shows 404.html, whose links are absolute.
    pages = {path: BuiltPage(path) for path in site.rglob("*.html") if path.name != "404.html"}
    for path, page in pages.items():
        for tag, reference in sorted(page.references):
            url = urlsplit(reference)
            if url.scheme or url.netloc:
                if tag != "a":
                    log.warning("%s loads %s from another host", path.relative_to(site), reference)
                continue
            target = Path(os.path.normpath(path.parent / unquote(url.path))) if url.path else path
            anchors = pages[target].anchors if target in pages else ()
            if not target.is_file() or (url.fragment and unquote(url.fragment) not in anchors):
                log.warning("%s links to %s, which does not exist", path.relative_to(site), reference)
