"""MkDocs hook: adds the files outside docs/ to which the manual links, so that the same links work in a checkout and in the site.

They appear below repository/. A Markdown file becomes a page, a directory becomes a list, and any other file is copied as text.
"""
import os
import re
from pathlib import Path

from mkdocs.structure.files import File

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
# The relative path in "[text](path#anchor)" or "[label]: path".
LINK = re.compile(r"(\]\(|^\[[^\]\n]+\]: )([\w.@/-]+)(?=[#)\n])", re.MULTILINE)


def site_path(source):
    if source.is_relative_to(DOCS):
        path = source.relative_to(DOCS)
    else:
        path = "repository" / source.relative_to(ROOT)
    if source.is_dir():
        return f"{path}/files.md"
    return str(path) if source.suffix in (".md", ".png", ".svg") else f"{path}.txt"


def read_markdown(source):
    if source.is_dir():
        items = "".join(f"- [`{entry.name}`]({source.name}/{entry.name})\n" for entry in sorted(source.iterdir()))
        return f"# {source.relative_to(ROOT)}\n\n{items}"
    return source.read_text(encoding="utf-8-sig")


def resolve(source, link):
    """Returns the target of the link, or None if the repository lacks it. MkDocs reports such a link."""
    target = (source.parent / link[2]).resolve()
    return target if target.exists() and ROOT in target.parents else None


def on_files(files, config):
    unread = [Path(page.abs_src_path) for page in files.documentation_pages()]
    while unread:
        source = unread.pop()
        for link in LINK.finditer(read_markdown(source)):
            target = resolve(source, link)
            if target and site_path(target) not in files:
                file = File(site_path(target), config["docs_dir"], config["site_dir"], config["use_directory_urls"])
                file.abs_src_path = str(target)
                files.append(file)
                if file.is_documentation_page():
                    unread.append(target)


def on_page_read_source(page, config):
    source = Path(page.file.abs_src_path)

    def relink(link):
        target = resolve(source, link)
        return link[1] + os.path.relpath(site_path(target), Path(page.file.src_uri).parent) if target else link[0]

    return LINK.sub(relink, read_markdown(source))
