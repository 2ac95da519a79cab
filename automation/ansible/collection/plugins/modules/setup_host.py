#!/usr/bin/python
from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.api import Api
from ..module_utils.model import Failure, Values
from ..module_utils.runner import run_module

DOCUMENTATION = """
module: setup_host
short_description: Set up a newly installed host
description:
  - Gives a new host its name, and C(api_password) as the password of the user C(admin).
  - A host that is set up is left as it is. Hosts that will join a cluster need no setup.
extends_documentation_fragment: [limiquantix.core.connection]
options:
  setup_code: {description: The code on the console of the host., type: str, required: true}
  host_name: {description: The name of the host., type: str, required: true}
"""

EXAMPLES = """
- name: Set up the first host
  limiquantix.core.setup_host:
    api_url: https://192.0.2.10
    api_fingerprint: "{{ fingerprint_on_the_console }}"
    api_password: "{{ vault_admin_password }}"
    setup_code: "{{ code_on_the_console }}"
    host_name: alpha
"""


def set_up(module: AnsibleModule, api: Api) -> Values:
    options = module.params
    if not options["api_password"]:
        raise Failure("Specify the password of the administrator in api_password.")
    required = api.get("/setup")["required"]
    if required and not module.check_mode:
        body = {
            "setupCode": options["setup_code"],
            "hostName": options["host_name"],
            "password": options["api_password"],
        }
        try:
            api.adopt_session(api.request("POST", "/setup", body, repeat=False))
        except Failure as error:
            if error.code != "no_response" or api.get("/setup")["required"]:
                raise
        api.log_out()
    return {"changed": required, "diff": {"before": {"set_up": not required}, "after": {"set_up": True}}}


if __name__ == "__main__":
    run_module({"setup_code": {"required": True, "no_log": True}, "host_name": {"required": True}}, set_up)
