"""What the modules run: options in, result and difference out."""

from __future__ import annotations

import json
from collections.abc import Callable
from functools import partial

from ansible.module_utils.basic import AnsibleModule, env_fallback

from .api import Api
from .kinds import Certificates, Images, Members
from .limits import check_limits
from .manager import Manager
from .model import Failure, Field, Resource, Values
from .projects import id_in
from .values import from_options, reported, to_options
from .vms import Vms

MANAGERS: dict[str, type[Manager]] = {
    "vm": Vms,
    "image": Images,
    "certificate": Certificates,
    "cluster_member": Members,
}

CONNECTION_OPTIONS = {
    "api_url": {"required": True, "fallback": (env_fallback, ["LQX_URL"])},
    "api_token": {"no_log": True, "fallback": (env_fallback, ["LQX_TOKEN"])},
    "api_ca_file": {"type": "path", "fallback": (env_fallback, ["LQX_CA_FILE"])},
    "api_fingerprint": {"fallback": (env_fallback, ["LQX_FINGERPRINT"])},
    "api_user": {"default": "admin"},
    "api_password": {"no_log": True},
    "api_timeout": {"type": "int", "default": 3600},
}


def _message(error: Failure) -> str:
    if error.code != "would_lose":
        return str(error)
    losses = error.details["losses"]
    unlisted = error.details["total"] - len(losses)
    accepted = [error.details["ticket"]] if unlisted else dict.fromkeys(each["kind"] for each in losses)
    lines = [each["message"] for each in losses] + ([f"Losses that are not listed: {unlisted}."] if unlisted else [])
    return " ".join([*lines, f"To accept this, set accept_loss: [{', '.join(accepted)}]."])


def run_module(options: Values, act: Callable[[AnsibleModule, Api], Values]) -> None:
    module = AnsibleModule({**CONNECTION_OPTIONS, **options}, supports_check_mode=True)
    try:
        api = Api(module.params.get)
        api.accepted += module.params.get("accept_loss") or []
        module.exit_json(**act(module, api))
    except Failure as error:
        module.fail_json(msg=_message(error), code=error.code, details=error.details)
    except OSError as error:
        module.fail_json(msg=str(error))


def _manager(module: AnsibleModule, api: Api, resource: Resource) -> Manager:
    unknown: list[str] = []
    id_of = partial(id_in, api, module.params.get("project_id"), unknown)
    wanted = from_options(resource["settings"], module.params, id_of)
    for field in resource["settings"]:
        if field["name"] in (module.params.get("reset") or []):
            if field["key"] in wanted:
                raise Failure(f"{field['name']} cannot be both set and reset.")
            wanted[field["key"]] = None
    update_secrets = module.params.get("update_secrets")
    manager = MANAGERS.get(resource["name"], Manager)(api, resource, wanted, update_secrets == "always")
    manager.compares_secrets, manager.unknown = update_secrets is None, unknown
    manager.is_declared = module.params.get("state") == "present"
    manager.fails_on_mismatch = module.params.get("on_mismatch") == "fail"
    return manager


def _rehearse(manager: Manager, item: Values | None, changes: list[Field]) -> None:
    check_limits(changes if item else manager.settings, manager.wanted)
    manager.rehearse(item, changes)
    for each in manager.unknown if changes or not item else []:
        manager.warn(f"There is no {each}. This task fails unless an earlier one creates it.")


def _current(module: AnsibleModule, manager: Manager) -> Values | None:
    identifier = module.params.get("id")
    try:
        return manager.existing(identifier) if identifier else manager.find()
    except Failure as error:
        may_be_missing = module.params.get("state") == "absent" or (module.check_mode and not identifier)
        if error.code == "not_found" and may_be_missing:
            return None
        raise


def _converge(module: AnsibleModule, manager: Manager) -> Values:
    settings, item = manager.settings, _current(module, manager)
    before = to_options(settings, reported(settings, item)) if item else {}
    if module.params.get("state") == "absent":
        if item:
            manager.check_deletion(item)
        if item and not module.check_mode:
            manager.delete(item)
        return {"changed": item is not None, "diff": {"before": before, "after": {}}}

    if item is None:
        manager.check_creation()
    changes = manager.changes(item) if item else []
    if module.check_mode:
        _rehearse(manager, item, changes)
        after = to_options(settings, manager.predicted(item) if item else manager.wanted)
        changed, shown = item is None or bool(changes), {**(manager.shown(item) if item else {}), **after}
    else:
        if item:
            manager.update(item, changes)
        result = manager.existing(manager.id_of(item) if item else manager.create())
        after, shown = to_options(settings, reported(settings, result)), manager.shown(result)
        # The host may have stored what it already had, in its own spelling.
        changed = after != before or any(manager.resends(field) or field.get("option") for field in changes)
    return {"changed": changed, "diff": {"before": before, "after": after}, manager.resource["name"]: shown}


def _report(module: AnsibleModule, manager: Manager) -> Values:
    resource = manager.resource
    if "identity" in resource and resource["identity"]["key"] in manager.wanted:
        items = manager.matching()
    elif "identity" in resource or ("list" in resource and not manager.parent):
        items = manager.listed()
    else:
        items = [item] if (item := manager.find()) else []
    return {"changed": False, "resources": [manager.shown(item) for item in items]}


def run_resource(description: str) -> None:
    """`description` is the JSON that the generator has put into the module."""
    parsed = json.loads(description)

    def act(module: AnsibleModule, api: Api) -> Values:
        with api.authenticated():
            manager = _manager(module, api, parsed["resource"])
            try:
                return (_report if parsed["isInfo"] else _converge)(module, manager)
            finally:
                for warning in manager.warnings:
                    module.warn(warning)

    run_module(parsed["options"], act)
