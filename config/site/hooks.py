"""Lets MkDocs build a site that works offline from pages that are written for GitHub."""
import html
import json
import os
import re
import zipfile
from pathlib import Path

from mkdocs.structure.files import File, InclusionLevel
from mkdocs.utils import get_relative_url

ROOT = Path(__file__).resolve().parents[2]
CODE_BLOCK = r"^ *```(?s:.*?)^ *```"
# Matches a code block, or the start (1) and the path (2) of an inline link or of a link definition.
LINK = re.compile(CODE_BLOCK + r"|(]\(|^\[[^]]+]: )(?!\w+:)([^)#\s]+)", re.M)
TASKS = "| task | pages |"
ITEM = re.compile(r" *([*-]|\d+\.) +")
# The search takes each word of a query as a prefix, so the "a" of "add a member" would find "authentication".
SEARCH_WORKER = """Worker = class extends Worker {
  constructor() { super(URL.createObjectURL(new Blob([%s]))) }
  postMessage({type, data}) {
    if (typeof data === "string") data = data.replace(/(?<=^| )(an?|i|do|in|on|to) (?=.)/gi, "")
    super.postMessage({type, data})
  }
}"""


def read(path):
    return path.read_text(encoding="utf-8")


def navigation(entry):
    """Replaces each folder by its pages."""
    if isinstance(entry, dict):
        return {title: navigation(value) for title, value in entry.items()}
    if isinstance(entry, list):
        return [{title_of(item): navigation(item)} if str(item).endswith("/") else navigation(item) for item in entry]
    if not entry.endswith("/"):
        return entry
    folder = ROOT / entry
    index = next(read(path / "README.md") for path in (folder, folder.parent) if (path / "README.md").exists())
    names = [path.name + "/" * path.is_dir() for path in folder.iterdir()
             if path.suffix == ".md" or any(path.glob("*.md"))]
    names.sort(key=lambda name: (name != "README.md", index.find("(" + name), name))
    if TASKS not in index:
        return navigation([entry + name for name in names])
    menu = [entry + "README.md"]
    for task, links in re.findall(r"^\| (.+?) \| (.+)", index.split(TASKS)[1].split("\n\n")[0], re.M):
        pages = [entry + name for name in names if "(" + name in links]
        menu.append({task: pages if len(pages) > 1 else pages[0]})
    return navigation(menu)


def title_of(folder):
    index = ROOT / folder / "README.md"
    return read(index).splitlines()[0].removeprefix("# ") if index.exists() else index.parent.name.capitalize()


def on_files(files, config):
    def add(name, content):
        if not files.get_file_from_path(name):
            inclusion = InclusionLevel.INCLUDED if (ROOT / name).exists() else InclusionLevel.NOT_IN_NAV
            files.append(File.generated(config, name, content=content, inclusion=inclusion))

    def publish_target(link, page):
        """Adds the image or source file of a link to the site. MkDocs reports the targets that do not exist."""
        target = (page.parent / (link[2] or ".")).resolve()
        if not link[2] or target.suffix == ".md" or not target.exists():
            return link[0]
        name = target.relative_to(ROOT).as_posix()
        if target.suffix == ".png":
            add(name, target.read_bytes())
            return link[0]
        add(name + ".md", source_page(target))
        return link[1] + os.path.relpath(ROOT / (name + ".md"), page.parent)

    patterns = ("*.md", "docs/**/*.md", "examples/README.md", "testing/labs/*.md")
    for page in (path for pattern in patterns for path in ROOT.glob(pattern)):
        text = LINK.sub(lambda link: publish_target(link, page), read(page))
        add(page.relative_to(ROOT).as_posix(), from_github(text))
    with zipfile.ZipFile(ROOT / "target/mermaid.jar") as jar:
        add("assets/mermaid.js", jar.read(next(name for name in jar.namelist() if name.endswith("/mermaid.min.js"))))
    add("assets/site.css", ".md-grid { max-width: 75rem } span:target { scroll-margin-top: 5rem; background: #ff9 }")
    config.nav = navigation(config.nav)


def source_page(target):
    """Returns a page with a file, or with the files of a folder. Lines have GitHub's anchors, such as #L7."""
    text = f"---\nsearch: {{exclude: true}}\nhide: [navigation, toc]\n---\n# {target.name}\n"
    for file in [target] if target.is_file() else sorted(path for path in target.rglob("*") if path.is_file()):
        lines = "".join(f'<span id="L{number}">{html.escape(line)}</span>\n'
                        for number, line in enumerate(read(file).splitlines(), 1))
        text += f"\n`{file.relative_to(ROOT).as_posix()}`\n\n<pre><code>{lines}</code></pre>\n"
    return text


def from_github(text):
    """Python-Markdown needs four spaces for each level of a list, no code in the label of a link, and no escaped |."""
    text = re.sub(r"^\[`(\w+)`]:", r"[\1]:", text, flags=re.M)
    text = re.sub(r"\[`(\w+)`](?!\()", r"\g<0>[\1]", text)
    lines, columns, in_code = [], [0], False
    for line in text.splitlines():
        while not in_code and line and len(line) - len(line.lstrip()) < columns[-1]:
            columns.pop()
        item = not in_code and ITEM.match(line)
        if not in_code and line.lstrip().startswith("|"):
            line = re.sub("`[^`]*`", lambda code: code[0].replace("\\|", "|"), line)
        lines.append("\n" * bool(item) + "    " * (len(columns) - 1) + line[columns[-1]:])
        if item:
            columns.append(item.end())
        in_code ^= line.lstrip().startswith("```")
    return "\n".join(lines)


def on_page_markdown(markdown, page, **_):
    if page.file.src_uri.startswith(("docs/internals/", "testing/labs/", "CHANGELOG", "javadoc/")):
        page.meta.setdefault("search", {"boost": 0.1})  # The pages for users come first.
    if "```mermaid" in markdown:  # Otherwise the theme loads Mermaid from the internet.
        return f'{markdown}\n\n<script src="{get_relative_url("assets/mermaid.js", page.url)}"></script>'


def on_post_build(config):
    """A page from file:// can load scripts, but neither JSON nor a worker. So scripts contain both."""
    site = Path(config.site_dir)
    worker = json.dumps(read(next(site.glob("assets/javascripts/workers/search.*.min.js"))))
    scripts = {
        "search_index.js": "var __index = " + read(site / "search/search_index.json"),
        "offline.js": SEARCH_WORKER % worker,
    }
    for name, script in scripts.items():
        (site / "search" / name).write_text(script, encoding="utf-8")
