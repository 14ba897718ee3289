"""Prints the first page of the Javadoc, which has the types for normal use before the low-level packages.

The arguments are the folders of the modules. docs/library/README.md decides what is for normal use.
"""
import re
import sys
from pathlib import Path


def read(path):
    return path.read_text(encoding="utf-8")


def names_in(text):
    return re.findall(r"`([\w.]+)`", text)


def public_types(folder):
    return sorted(file.stem for file in folder.glob("*.java") if re.search("^public ", read(file), re.M))


def links(names):
    return ", ".join(f"{{@link {name}}}" for name in names)


def main(modules):
    normal, low_level = read(Path("docs/library/README.md")).split("## Low-level packages")
    # The table names the normal types of low-level packages, and the text after it the reverse.
    table, _, exceptions = low_level.rpartition("|")
    types = {}
    for module in modules:
        sources = Path(module, "src/main/java")
        for package in re.findall(r"exports ([\w.]+);", read(sources / "module-info.java")):
            types[package] = public_types(sources / package.replace(".", "/"))

    def qualified(names):
        return [f"{package}.{name}" for name in names for package in types if name in types[package]]

    introduction = normal.split("\n\n")[1]
    print(f"<body><p>Start with {links(qualified(names_in(introduction)))}.")
    print('The <a href="../docs/library/index.html">manual</a> shows them at work.</p>')
    print('<h2>Types for normal use</h2><dl class="notes">')
    for package in filter(types.get, names_in(normal)):
        usual = [f"{package}.{name}" for name in types[package] if name not in names_in(exceptions)]
        print(f"<dt>{links([package])}</dt><dd>{links(usual)}</dd>")
    print(f"<dt>Settings and values from other packages</dt><dd>{links(qualified(names_in(table)))}</dd></dl>")
    print("<h2>Low-level packages</h2><p>You need these only for custom parts and simulations.</p>")
    print(f"<p>{links(sorted(types.keys() - set(names_in(normal))))}</p></body>")


main(sys.argv[1:])
