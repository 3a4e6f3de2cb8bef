"""Adapts the pages, which are written for reading in the repository, to the site."""

import posixpath
import re
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import Files
from mkdocs.structure.pages import Page
from mkdocs.utils import get_relative_url

RELATIVE_LINK = re.compile(r"\[([^\]]+)\]\((?![a-z]+:)([\w./-]+)(?:#[^)]*)?\)")


def on_config(config: MkDocsConfig) -> None:
    """Builds the navigation from the sections and links of the index."""
    index = Path(config.docs_dir, "docs/index.md").read_text(encoding="utf-8")
    config.nav = ["README.md", "docs/index.md"]
    for section in index.split("\n## ")[1:]:
        links = RELATIVE_LINK.findall(section)
        pages = [posixpath.normpath(f"docs/{path}") for _, path in links]
        config.nav.append({section.partition("\n")[0]: pages})
    config.nav.append({"Javadoc": "apidocs/index.html"})


def on_page_markdown(markdown: str, page: Page, files: Files, **_: object) -> str:
    """Replaces each link to source code, which the site lacks, with the path."""

    def replace(link: re.Match[str]) -> str:
        path = posixpath.normpath(f"{page.file.src_uri}/../{link[2]}")
        if files.get_file_from_path(path):
            return link[0]
        return link[1] if path in link[1] else f"{link[1]} (`{path}`)"

    return RELATIVE_LINK.sub(replace, markdown)


def on_page_content(html: str, page: Page, **_: object) -> str:
    """Loads Mermaid only on the pages with a diagram, because the script is large."""
    if 'class="mermaid"' not in html:
        return html
    url = get_relative_url("mermaid/dist/mermaid.min.js", page.url)
    return f'{html}<script src="{url}"></script>'
