"""The requests that give a VM the disks or network adapters of a task. Others are left alone."""

from __future__ import annotations

from typing import NamedTuple

from .model import Failure, Field, Values
from .values import merged, satisfies

IDENTIFYING = ("volumeId", "mac", "name")
GIB = 1024**3


class Step(NamedTuple):
    method: str
    path: str
    body: Values | None = None


def _pairs(existing: list[Values], wanted: list[Values], is_new: bool) -> list[Values | None]:
    left = list(existing)
    pairs: list[Values | None] = [None] * len(wanted)

    def take(index: int, candidates: list[Values]) -> None:
        if pairs[index] is None and candidates:
            pairs[index] = candidates[0]
            left.remove(candidates[0])

    for key in IDENTIFYING:
        for index, item in enumerate(wanted):
            take(index, [each for each in left if key in item and each.get(key, "").lower() == item[key].lower()])
    for index, item in enumerate(wanted):
        if not any(key in item for key in IDENTIFYING):
            if item.get("state", "present") != "present":
                raise Failure("To remove a device, specify its name, volume_id or mac.")
            take(index, left)
        elif is_new and item.get("state", "present") == "present" and not {"volumeId", "mac"}.intersection(item):
            # A clone gets names for the devices that had none in its source.
            take(index, [each for each in left if "name" not in each])
    return pairs


def _change(field: Field, path: str, device: Values, wanted: Values) -> list[Step]:
    given = [each for each in field["fields"] if each["key"] in wanted and each["key"] != "sourceImageId"]
    differing = [each for each in given if not satisfies(each, device.get(each["key"]), wanted[each["key"]])]
    for each in differing:
        if each["key"] in ("volumeId", "mac", "provisioning"):
            raise Failure(f"{each['name']} of a device cannot be changed. Remove the device, and add another.")
    body, volume, steps = merged(differing, device, wanted), device.get("volumeId"), []
    if size := body.pop("sizeGiB", None):
        if size < device.get("sizeGiB", 0):
            raise Failure(f"size_gib cannot be reduced from {device['sizeGiB']}.")
        steps.append(Step("PATCH", f"/volumes/{volume}", {"sizeBytes": size * GIB}))
    if pool := body.pop("poolId", None):
        steps.append(Step("POST", f"{path}/actions/move-disks", {"poolId": pool, "volumeIds": [volume]}))
    return [*steps, Step("PATCH", f"{path}/{field['key']}/{device['id']}", body)] if body else steps


def plan_devices(
    field: Field, path: str, existing: list[Values], wanted: list[Values], is_new: bool = False
) -> tuple[list[Step], list[Values]]:
    """Returns the requests for the VM at `path`, and its devices after them."""
    existing = [each for each in existing if "removal" not in each]
    steps, result = [], list(existing)
    for item, device in zip(wanted, _pairs(existing, wanted, is_new)):
        state = item.get("state", "present")
        values = {key: value for key, value in item.items() if key != "state"}
        if device and state != "present":
            query = "?deleteVolume=true" if state == "absent" and "volumeId" in device else ""
            steps.append(Step("DELETE", f"{path}/{field['key']}/{device['id']}{query}"))
            result.remove(device)
        elif device:
            steps += _change(field, path, device, values)
            result[result.index(device)] = merged(field["fields"], device, values)
        elif state == "present":
            steps.append(Step("POST", f"{path}/{field['key']}", values))
            result.append(values)
    return steps, result
