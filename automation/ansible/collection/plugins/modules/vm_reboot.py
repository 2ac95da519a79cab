#!/usr/bin/python
from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.api import Api
from ..module_utils.model import Values
from ..module_utils.runner import run_module
from ..module_utils.vm_actions import find_vm

DOCUMENTATION = """
module: vm_reboot
short_description: Reboot a VM
description:
  - Asks the guest of a running VM to reboot, which is always a change. It does not wait until the guest is back.
extends_documentation_fragment: [limiquantix.core.connection]
options:
  name: {description: The name or id of the VM., type: str, required: true}
  project_id: {description: The name or id of its project., type: str}
  force: {description: Reset the VM instead of asking its guest., type: bool, default: false}
"""

EXAMPLES = """
- name: Reboot a VM
  limiquantix.core.vm_reboot:
    name: web

- name: Reset a VM that hangs
  limiquantix.core.vm_reboot:
    name: web
    force: true
"""

OPTIONS = {"name": {"required": True}, "project_id": {}, "force": {"type": "bool", "default": False}}


def reboot(module: AnsibleModule, api: Api) -> Values:
    action = "reset" if module.params["force"] else "reboot"
    with api.authenticated():
        vm = find_vm(api, module.params["name"], module.params["project_id"])
        if not module.check_mode:
            api.run("POST", f"/vms/{vm['id']}/actions/{action}")
    return {"changed": True}


if __name__ == "__main__":
    run_module(OPTIONS, reboot)
