"""MkDocs hook: makes the search work without a web server.

A page that was opened as a file may neither fetch the index nor start a worker from another file, but it may load a script. This hook
puts both into a script, which theme/main.html loads. Material for MkDocs 8 takes them from the variable __search.
"""
import json
from pathlib import Path


def on_post_build(config):
    site = Path(config["site_dir"])
    index = (site / "search/search_index.json").read_text(encoding="utf-8")
    (worker,) = site.glob("assets/javascripts/workers/search.*.js")
    program = json.dumps(worker.read_text(encoding="utf-8"))
    (site / "search/offline.js").write_text(
        f"var __search = {{index: Promise.resolve({index}),\n"
        f"  worker: URL.createObjectURL(new Blob([{program}], {{type: 'text/javascript'}}))}};\n",
        encoding="utf-8")
