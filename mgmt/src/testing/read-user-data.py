"""Reads user data with cloud-init's own code, without applying it.

usage: read-user-data.py UNPACKED <list of texts as JSON >list of results as JSON
"""
import json
import logging
import sys
import tempfile
from pathlib import Path
from types import SimpleNamespace

root = Path(sys.argv[1])
sys.path.insert(0, str(root / "usr/lib/python3/dist-packages"))

from cloudinit import handlers, user_data, util
from cloudinit.distros import ug_util
from cloudinit.handlers.boot_hook import BootHookPartHandler
from cloudinit.handlers.cloud_config import CloudConfigPartHandler
from cloudinit.handlers.jinja_template import JinjaTemplatePartHandler
from cloudinit.handlers.shell_script import ShellScriptPartHandler
from cloudinit.helpers import ContentHandlers

warnings = []
logger = logging.Handler(logging.WARNING)
logger.emit = lambda record: warnings.append(record.getMessage())
logger.addFilter(lambda record: "is deprecated" not in record.getMessage())
logging.getLogger().addHandler(logger)
image = util.read_conf(str(root / "etc/cloud/cloud.cfg"))


def read(text, directory):
    def path(name=""):
        return str(directory / name)

    paths = SimpleNamespace(get_ipath=path, get_ipath_cur=path, get_cpath=path, get_runpath=path)
    (directory / "instance_data_sensitive").write_text(json.dumps({"v1": {"local_hostname": "web-1"}}))
    # Boot hooks are stored like the other scripts instead of being run.
    hooks = ShellScriptPartHandler(paths, script_path="hooks")
    hooks.prefixes = BootHookPartHandler.prefixes
    plain = [CloudConfigPartHandler(paths), ShellScriptPartHandler(paths), hooks]
    known = ContentHandlers()
    for handler in [*plain, JinjaTemplatePartHandler(paths, sub_handlers=plain)]:
        known.register(handler)
    state = {"handlers": known, "data": None, "frequency": "once-per-instance", "excluded": []}
    handlers.walk(user_data.UserDataProcessor(paths).process(text), handlers.walker_callback, state)
    handlers.call_end(plain[0], None, "once-per-instance")

    config = util.mergemanydict([util.read_conf(path("cloud_config")), image])
    distro = SimpleNamespace(get_default_user=lambda: config["system_info"]["default_user"])
    users, _ = ug_util.normalize_users_groups(json.loads(json.dumps(config, default=str)), distro)
    return {
        "config": config,
        "users": users,
        "defaultUser": ug_util.extract_default(users)[0],
        "commands": util.shellify(config.get("runcmd", [])),
        "scripts": [file.read_text() for name in ("hooks", "scripts") for file in sorted((directory / name).glob("*"))],
    }


def attempt(text):
    warnings.clear()
    with tempfile.TemporaryDirectory() as directory:
        try:
            return {**read(text, Path(directory)), "warnings": list(warnings)}
        except Exception as error:
            return {"warnings": [*warnings, repr(error)]}


json.dump([attempt(text) for text in json.load(sys.stdin)], sys.stdout, default=str)
