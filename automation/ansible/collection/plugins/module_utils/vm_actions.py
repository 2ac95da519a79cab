"""What the modules share that act on an existing VM."""

from __future__ import annotations

from .api import UUID, Api
from .model import Failure, Values
from .projects import in_project


def find_vm(api: Api, name: str, project: str | None) -> Values:
    if UUID.fullmatch(name):
        return dict(api.get(f"/vms/{name}"))
    project_id = api.id_of("projects", project) if project else None
    found = in_project(api, list(api.pages("/vms", exactName=name)), project_id)
    if not found:
        raise Failure(f'There is no VM named "{name}".')
    return found[0]
