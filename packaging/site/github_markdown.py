"""MkDocs hook: renders anchors, titles and tables as GitHub does."""
import re


def anchor(heading, separator):
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", separator)


def on_config(config):
    config["mdx_configs"]["toc"]["slugify"] = anchor


def on_page_markdown(markdown, page, **_):
    # The navigation shows a title as plain text.
    page.title = page.title.replace("`", "")


def on_page_content(html, **_):
    # In a table, GitHub needs a backslash before a bar even in a code span. Python-Markdown would show that backslash.
    return re.sub(r"<td.*?</td>", lambda cell: cell[0].replace("\\|", "|"), html)
