"""Adapts the pages, which are written for reading in the repository, to the site."""

import posixpath
import re
from html import escape
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.exceptions import PluginError
from mkdocs.structure.files import Files
from mkdocs.structure.pages import Page
from mkdocs.utils import get_relative_url

RELATIVE_LINK = re.compile(r"\[([^\]]+)\]\((?![a-z]+:)([\w./-]+)(?:#[^)]*)?\)")
PAGE_PATH = re.compile(r"(?<![/\w])(docs/[\w/-]+)\.md(?:#([\w-]+))?")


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


def on_post_build(config: MkDocsConfig) -> None:
    """Links the guides in the Javadoc, whose sources name a guide by its path."""
    for file in Path(config.site_dir, "apidocs").rglob("*.html"):
        link_guides(file, config)


def link_guides(file: Path, config: MkDocsConfig) -> None:
    """Replaces each path with the linked title, and fails if the target is missing."""
    url = file.relative_to(config.site_dir).as_posix()

    def replace(path: re.Match[str]) -> str:
        page, heading = path.groups()
        target = Path(config.site_dir, f"{page}.html")
        if not target.exists() or (
            heading and f'id="{heading}"' not in target.read_text(encoding="utf-8")
        ):
            raise PluginError(f"{url} names {path[0]}, which the site lacks")
        text = Path(config.docs_dir, f"{page}.md").read_text(encoding="utf-8")
        title = text.partition("\n")[0].removeprefix("# ").replace("`", "")
        link = get_relative_url(f"{page}.html", url)
        fragment = f"#{heading}" if heading else ""
        return f'<a href="{link}{fragment}">{escape(title)}</a>'

    html = PAGE_PATH.sub(replace, file.read_text(encoding="utf-8"))
    file.write_text(html, encoding="utf-8")
