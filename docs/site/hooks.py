"""Adapts pages that are written for GitHub to the site. See https://www.mkdocs.org/user-guide/configuration/#hooks"""

import itertools
import logging
import os
import re
from pathlib import Path

from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File

log = logging.getLogger("mkdocs.hooks")

PROJECT = Path(__file__).resolve().parents[2]
JAVADOC = PROJECT / "target/javadoc/apidocs"
MERMAID = "assets/javascripts/mermaid.min.js"

CODE_OR_LINK = re.compile(r"```.*?```|`[^`\n]*`|\]\((?![a-z]+:|#)([^)#\s]+)([^)\s]*)\)", re.DOTALL)


def repository():
    return os.environ.get("REPOSITORY_URL") or re.search(
        "<home>(.*)</home>", (PROJECT / "lock-bom/pom.xml").read_text(encoding="utf-8")
    ).group(1)


def on_config(config):
    if not repository().endswith(".invalid"):
        config.repo_url = repository()
        config.repo_name = "Repository"


def on_files(files, config):
    """Adds what Maven has built or downloaded, so that the site loads no script from another server."""
    mermaid = sorted(PROJECT.glob("target/mermaid/**/mermaid.min.js"))
    if not mermaid or not JAVADOC.is_dir():
        raise PluginError("The Javadoc is missing. Build the site with .ci/site")
    files.append(File.generated(config, MERMAID, abs_src_path=str(mermaid[-1])))
    for path in JAVADOC.rglob("*"):
        if path.is_file() and path.suffix != ".md":
            uri = "api/" + path.relative_to(JAVADOC).as_posix()
            files.append(File.generated(config, uri, abs_src_path=str(path)))


def on_page_markdown(markdown, page, config, files):
    """Points links to files that are not part of the site to the repository."""
    if re.match(r"adr/\d", page.file.src_uri):
        page.meta["search"] = {"exclude": True}  # they would crowd out the pages for users
    elif page.parent and page.parent.title == "Locking":
        page.meta["search"] = {"boost": 2}  # they explain the terms that other pages only use
    docs = Path(config.docs_dir).resolve()
    folder = (docs / page.file.src_uri).parent

    def rewrite(found):
        if found.group(1) is None:
            return found.group()
        target = (folder / found.group(1)).resolve()
        if docs in target.parents:
            file = files.get_file_from_path(target.relative_to(docs).as_posix())
            if file is None or file.inclusion.is_included():
                return found.group()  # MkDocs checks it
        if not target.exists():
            log.warning("%s links to %s, which does not exist", page.file.src_uri, found.group(1))
        return "](%s/blob/main/%s%s)" % (repository(), target.relative_to(PROJECT).as_posix(), found.group(2))

    # GitHub has no Javadoc, so a link to it is a comment there.
    markdown = re.sub(r"<!-- on the site: (.*?) -->", r"\1", markdown)
    return CODE_OR_LINK.sub(rewrite, markdown)


def on_page_content(html, page, config, files):
    """Labels each table cell with the heading of its column, which extra.css shows on a phone."""

    def label_table(table):
        headings = [re.sub("<.*?>", "", text) for text in re.findall("<th>(.*?)</th>", table.group())]
        labels = itertools.cycle(text.replace('"', "&quot;") for text in headings)
        return re.sub("<td>", lambda cell: '<td data-label="%s">' % next(labels), table.group())

    return re.sub("<table>.*?</table>", label_table, html, flags=re.DOTALL)


def on_post_page(output, page, config):
    """Only pages with a diagram load Mermaid, which has 3 MB."""
    if 'class="mermaid"' in output:
        root = "../" * page.url.count("/")
        return output.replace("</head>", '<script src="%s%s"></script></head>' % (root, MERMAID), 1)
    return output
