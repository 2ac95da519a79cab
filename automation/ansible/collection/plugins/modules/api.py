#!/usr/bin/python
from __future__ import annotations

from urllib.parse import quote

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.api import Api
from ..module_utils.model import Failure, Values
from ..module_utils.runner import run_module

DOCUMENTATION = """
module: api
short_description: Send any request to the API
description:
  - For actions, such as running a backup job. It sends the ETag, waits for the task, and confirms a pending change.
  - Every method but GET counts as a change, and is not sent in check mode. Use C(no_log) if the body has a secret.
extends_documentation_fragment: [limiquantix.core.connection]
options:
  method: {description: The method., type: str, default: GET, choices: [GET, POST, PUT, PATCH, DELETE]}
  path: {description: "The path below C(/api/v1), with its query.", type: str, required: true}
  body: {description: "The body, with the field names of the API.", type: dict}
  accept_loss: {description: The kinds of loss that the request may cause., type: list, elements: str}
"""

EXAMPLES = """
- name: Run a backup job, and wait for it
  limiquantix.core.api:
    method: POST
    path: /backup-jobs/nightly/actions/run
"""

RETURN = """
response: {description: The body of the response., type: raw, returned: when the request was sent}
"""

OPTIONS = {
    "method": {"default": "GET", "choices": ["GET", "POST", "PUT", "PATCH", "DELETE"]},
    "path": {"required": True},
    "body": {"type": "dict"},
    "accept_loss": {"type": "list", "elements": "str"},
}


def etag_of(api: Api, path: str) -> dict[str, str]:
    return {"If-Match": api.request("GET", path if "hostId=" in path else path.split("?")[0]).headers.get("ETag", "")}


def send(module: AnsibleModule, api: Api) -> Values:
    method, body = module.params["method"], module.params["body"]
    path = quote("/" + module.params["path"].lstrip("/").removeprefix("api/v1/"), safe="/?&=%+:,")
    if method != "GET" and module.check_mode:
        return {"changed": True}
    with api.authenticated():
        try:
            response = api.request(method, path, body, repeat=method != "POST")
        except Failure as error:
            if error.code != "precondition_required":
                raise
            response = api.request(method, path, body, etag_of(api, path))
        return {"changed": method != "GET", "response": api.finish(response)}


if __name__ == "__main__":
    run_module(OPTIONS, send)
