"""Which entry of a task describes which disk or network adapter. Devices that no entry describes stay as they are."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from .model import Failure, Field, Values
from .values import satisfies

IDENTIFYING = ("volumeId", "mac", "name")
Rule = Callable[[int, int], bool]


class Origin(NamedTuple):
    """How a VM came to exist."""

    # The task has `clone`, so its entries describe the devices of the source first.
    is_clone: bool = False
    is_new: bool = True
    created_ms: int = 0

    def includes(self, device: Values) -> bool:
        """Whether the VM was created with this device. An id of UUID version 7 begins with its time."""
        return int(device["id"].replace("-", "")[:12], 16) <= self.created_ms


def label_of(device: Values, at: int) -> str:
    detail = f"{device['sizeGiB']} GiB" if "sizeGiB" in device else device.get("mac")
    return f"{device.get('name', at + 1)}" + (f" ({detail})" if detail else "")


class Pairing:
    """`pairs` has, by the index of an entry, the position of its device. An entry without one is a new device."""

    def __init__(self, field: Field, devices: list[Values], entries: list[Values], origin: Origin) -> None:
        self.field, self.devices, self.entries = field, devices, entries
        self.origin = origin
        self.is_disk = field["key"] == "disks"
        self.pairs: dict[int, int] = {}
        self.warnings: list[str] = []
        for key in IDENTIFYING:
            for index, entry in enumerate(entries):
                found = [at for at in self.free() if devices[at].get(key, "").lower() == entry.get(key, "?").lower()]
                if found and index not in self.pairs:
                    self.pairs[index] = found[0]
        self.unnamed = [index for index, entry in enumerate(entries) if not any(key in entry for key in IDENTIFYING)]
        if any(entries[index].get("state", "present") != "present" for index in self.unnamed):
            raise Failure("To remove a device, specify its name, volume_id or mac.")
        positions = self.free()
        without_name = [at for at in positions if "name" not in devices[at]]
        self.in_order = dict(zip(self.unnamed, without_name if len(without_name) == len(self.unnamed) else positions))
        if origin.is_clone and origin.is_new:
            self.pair_copies()
        else:
            self.pair_existing()

    def free(self) -> list[int]:
        return [at for at in range(len(self.devices)) if at not in self.pairs.values()]

    def open(self) -> list[int]:
        return [index for index in self.unnamed if index not in self.pairs]

    def has(self, index: int, at: int, keys: tuple[str, ...] | None = None) -> bool:
        """Whether a device has the values that an entry specifies: all, or those of `keys`."""
        entry, device = self.entries[index], self.devices[at]
        given = [each for each in self.field["fields"] if each["key"] in entry and each["key"] != "state"]
        return all(
            satisfies(each, device.get(each["key"]), entry[each["key"]] if entry[each["key"]] != {} else None)
            for each in given
            if keys is None or each["key"] in keys
        )

    def pair_unchanged(self) -> None:
        """Nothing happens to these devices, so it does not matter which of several equal ones an entry gets."""
        # An empty entry only holds a position, and a vague one must not take the device of a precise one.
        sizes = {index: len(self.entries[index]) or len(self.field["fields"]) for index in self.unnamed}
        for size in sorted(set(sizes.values()), reverse=True):
            for anywhere in (False, True):
                for index in (each for each in self.open() if sizes[each] == size):
                    fitting = [at for at in self.free() if self.has(index, at)]
                    found = [at for at in fitting if anywhere or at == self.in_order.get(index)]
                    if found:
                        self.pairs[index] = min(found, key=lambda at: "name" in self.devices[at])

    def pair_by(self, rule: Rule) -> None:
        """These devices will be changed, so there must be no other candidate."""
        for index in self.open():
            candidates = [at for at in self.free() if rule(index, at)]
            rivals = [other for other in self.open() if any(rule(other, at) for at in candidates)]
            if candidates and len(rivals) == len(candidates):
                self.pairs[index] = candidates[0]

    def has_image(self, index: int, at: int) -> bool:
        return "sourceImageId" in self.entries[index] and self.has(index, at, ("sourceImageId",))

    def has_size(self, index: int, at: int) -> bool:
        # The image may have been uploaded again since, with another id.
        may_be_its_image = "sourceImageId" not in self.entries[index] or "sourceImageId" in self.devices[at]
        is_in_order = at == self.in_order.get(index)
        is_likely = is_in_order or (may_be_its_image and "name" not in self.devices[at])
        return is_likely and self.has(index, at, ("sizeGiB",))

    def pair_existing(self) -> None:
        self.pair_unchanged()
        for rule in (
            [self.has_image, self.has_size] if self.is_disk else [lambda i, at: self.has(i, at, ("networkId",))]
        ):
            self.pair_by(rule)
        left, free = self.open(), self.free()
        follows_new_disk = self.is_disk and 0 in left and any(self.pairs.get(index) == 0 for index in self.unnamed)
        if not (left and free) and not follows_new_disk:
            return
        if not self.is_in_place(left, free):
            raise self.ambiguity(left[0])
        noun, key, name = self.terms()
        for index in left:
            self.pairs[index] = index
            device = self.devices[index]
            self.warnings.append(
                f"{self.field['name']}[{index}] has no name, and is taken for {noun} {label_of(device, index)} by its "
                f"position. Add {name}: {device[key]} and a name to it. A new {noun} needs a name."
            )

    def is_in_place(self, left: list[int], free: list[int]) -> bool:
        """Whether the entries `left` are edits of those that have created the devices at their positions."""
        if not all(self.in_order.get(index) == index and index in free for index in left):
            return False
        devices = [self.devices[at] for at in left]
        # A clone gets its disks after its creation, so only the first is certain to be a copy.
        are_copies = self.origin.is_clone and (left == [0] if self.is_disk else all(map(self.origin.includes, devices)))
        if not are_copies and left != [at for at in free if "name" not in self.devices[at]]:
            return False
        if self.is_disk:
            return not any(device.get("attached") for device in devices)
        # Something else may have added a later adapter, and the entry would then be meant as another one.
        return len(self.devices) == 1 or all(map(self.origin.includes, devices))

    def terms(self) -> tuple[str, str, str]:
        """The noun for a device, and the key and the option that identify one."""
        return ("disk", "volumeId", "volume_id") if self.is_disk else ("network adapter", "mac", "mac")

    def ambiguity(self, index: int) -> Failure:
        noun, key, name = self.terms()
        listing = "; ".join(
            f"name: {device['name']}" if "name" in device else f"{name}: {device[key]}" for device in self.devices
        )
        return Failure(
            f"{self.field['name']}[{index}] could be a new {noun} or a change to an existing one. "
            f"Give a new one a name of its own, or identify the existing one: {listing}."
        )

    def pair_copies(self) -> None:
        """The entries of a new clone describe the devices of its source first, and may name them."""
        before, first = dict(self.pairs), self.free()[:1]
        takers = [
            index
            for index, entry in enumerate(self.entries)
            if index not in self.pairs and entry.get("state", "present") == "present"
            if not {"volumeId", "mac"}.intersection(entry)
        ]
        self.pair_unchanged()
        if self.is_disk and (self.free() or [self.pairs.get(index) for index in takers[:1]] != first):
            self.pairs = before
        for index in (each for each in takers if each not in self.pairs):
            entry = self.entries[index]
            at = next((at for at in self.free() if "name" not in entry or "name" not in self.devices[at]), None)
            if at is None:
                continue
            self.pairs[index] = at
            if self.is_disk and "name" in entry and not self.has(index, at, ("sizeGiB",)):
                self.warnings.append(
                    f"{entry['name']} is not a new disk: it is the copy of disk {label_of(self.devices[at], at)} of "
                    f"the source, with {entry['sizeGiB']} GiB. To add a disk, first list one {{}} for each disk of the "
                    "source. To avoid this warning, name the disks of the source."
                )
