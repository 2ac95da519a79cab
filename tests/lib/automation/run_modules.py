"""Runs the module that each line of its input names, in a fork, so that Python and Ansible are loaded only once."""

import importlib
import os
import runpy
import sys

PLUGINS = "ansible_collections.limiquantix.core.plugins"
importlib.import_module(f"{PLUGINS}.module_utils.runner")

for line in sys.stdin:
    if os.fork() == 0:
        os.dup2(os.open("result.json", os.O_WRONLY | os.O_CREAT | os.O_TRUNC), 1)
        os.dup2(1, 2)
        sys.argv = ["module", "options.json"]
        runpy.run_module(f"{PLUGINS}.modules.{line.strip()}", run_name="__main__")
        sys.exit(1)
    os.wait()
    print(flush=True)
