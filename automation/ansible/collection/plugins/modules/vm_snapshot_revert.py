#!/usr/bin/python
from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.api import Api
from ..module_utils.model import Failure, Values
from ..module_utils.runner import run_module
from ..module_utils.vm_actions import find_vm

DOCUMENTATION = """
module: vm_snapshot_revert
short_description: Revert a VM to a snapshot
description:
  - First saves the current state of the VM as a snapshot. This is always a change.
extends_documentation_fragment: [limiquantix.core.connection]
options:
  vm_id: {description: The name or id of the VM., type: str, required: true}
  project_id: {description: The name or id of its project., type: str}
  name: {description: The name or id of the snapshot., type: str, required: true}
  save_as: {description: The name of the snapshot that saves the current state., type: str}
  discard_current_state: {description: Do not save the current state., type: bool, default: false}
  without_memory: {description: Restore only the disks and settings., type: bool, default: false}
  accept_loss: {description: The kinds of loss that the request may cause., type: list, elements: str}
"""

EXAMPLES = """
- name: Undo an update, and keep its result for analysis
  limiquantix.core.vm_snapshot_revert:
    vm_id: web
    name: before-update
    save_as: failed-update
"""

OPTIONS = {
    "vm_id": {"required": True},
    "project_id": {},
    "name": {"required": True},
    "save_as": {},
    "discard_current_state": {"type": "bool", "default": False},
    "without_memory": {"type": "bool", "default": False},
    "accept_loss": {"type": "list", "elements": "str"},
}


def revert(module: AnsibleModule, api: Api) -> Values:
    name = module.params["name"]
    options = {
        "saveAs": module.params["save_as"],
        "discardCurrentState": module.params["discard_current_state"],
        "withoutMemory": module.params["without_memory"],
    }
    with api.authenticated():
        vm = find_vm(api, module.params["vm_id"], module.params["project_id"])
        path = f"/vms/{vm['id']}/snapshots"
        ids = [each["id"] for each in api.get(path)["items"] if name.lower() in (each["id"], each["name"].lower())]
        if not ids:
            raise Failure(f'{vm["name"]} has no snapshot named "{name}".')
        if len(ids) > 1:
            raise Failure(f'{vm["name"]} has several snapshots named "{name}". Specify an id: {", ".join(ids)}.')
        if not module.check_mode:
            api.run("POST", f"{path}/{ids[0]}/actions/revert", {key: value for key, value in options.items() if value})
    return {"changed": True}


if __name__ == "__main__":
    run_module(OPTIONS, revert)
