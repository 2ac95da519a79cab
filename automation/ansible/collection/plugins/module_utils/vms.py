"""VMs have devices, a power state and clones."""

from __future__ import annotations

import ipaddress
from datetime import datetime

from .api import UUID, segment
from .manager import Manager
from .model import Failure, Field, Values
from .pairing import Origin
from .vm_plan import DEVICES, VmPlan, copy_of

OFF = ("off", "crashed")
# Tasks set these to organise or operate a VM that exists. All other settings describe the machine itself.
OPERATIONAL = (
    *("name", "projectId", "description", "tags", "folderId", "resourcePoolId", "hostId", "power", "template"),
    *("protected", "autostart", "startOrder", "restartElsewhere", "cpuPriority", "cpuLimitPercent"),
)


def needs_restart(vm: Values) -> bool:
    state = vm["state"]
    seeded_at = vm["config"].get("cloudInit", {}).get("changedAt", "")
    return state["power"] == "running" and bool(state["restartRequired"] or seeded_at > (state["startedAt"] or "~"))


def is_only_resizing(vm: Values) -> bool:
    pending = vm["state"]["pending"]
    return bool(pending) and all(change.get("underWay") for change in pending)


class Vms(Manager):
    is_new = False
    has_other_user_data = False

    def plan(self, item: Values) -> VmPlan:
        created = 0 if self.is_new else datetime.fromisoformat(item["createdAt"].replace("Z", "+00:00")).timestamp()
        origin = Origin("clone" in self.wanted, self.is_new, round(created * 1000))
        plan = VmPlan(self.settings, self.path_of(item), item["config"], self.wanted, origin)
        self.warn(*plan.warnings)
        return plan

    def differs(self, field: Field, actual: Values) -> bool:
        return field["key"] not in (*DEVICES, "cloudInit") and super().differs(field, actual)

    def resends(self, field: Field) -> bool:
        return super().resends(field) or (field["key"] == "cloudInit" and self.has_other_user_data)

    def compare_user_data(self, item: Values) -> None:
        wanted = (self.wanted.get("cloudInit") or {}).get("userData")
        if wanted is None or not self.compares_secrets:
            return
        try:
            self.has_other_user_data = self.api.get(f"{self.path_of(item)}/cloud-init/user-data")["userData"] != wanted
        except Failure as error:
            if error.code != "forbidden":
                raise
            self.warn("user_data was not compared, because the token may only read.")

    def check_images(self, plan: VmPlan) -> None:
        for disk, image in plan.lists["disks"].other_images:
            name = disk.get("name", "with the volume " + disk["volumeId"])
            origin = disk.get("sourceImageId") and self.api.find(f"/images/{disk['sourceImageId']}")
            if origin:
                self.mismatch(
                    f"The disk {name} was created from {origin.body['name']}, and source_image_id does not change it. "
                    "Delete the VM and create it again, or omit source_image_id."
                )
            # Otherwise it has been deleted since, and may have had this name.
            elif UUID.fullmatch(image):
                self.mismatch(f"The disk {name} was not created from the image in source_image_id, and is not changed.")

    def check_subnet(self) -> None:
        try:
            ipaddress.ip_network(self.wanted.get("waitForSubnet", "0.0.0.0/0"), strict=False)
        except ValueError as error:
            raise Failure("wait_for_subnet must be a subnet, such as 192.0.2.0/24.") from error

    def changes(self, item: Values) -> list[Field]:
        self.check_subnet()
        plan = self.plan(item)
        self.check_images(plan)
        self.compare_user_data(item)
        found = {field["key"] for field in super().changes(item)}
        found.update(key for key in DEVICES if plan.lists[key].steps)
        if plan.changes_cloud_init:
            found.add("cloudInit")
        if self.wanted.get("restartIfRequired") and needs_restart(item):
            found.add("restartIfRequired")
        return [field for field in self.settings if field["key"] in found]

    def predicted(self, item: Values) -> Values:
        plan, values = self.plan(item), super().predicted(item)
        cloud_init = plan.cloud_init and {
            key: value for key, value in plan.cloud_init.items() if value != [] or key != "otherNetworks"
        }
        return {**values, **{key: plan.devices(key) for key in DEVICES}, "cloudInit": cloud_init}

    def describes_machine(self, field: Field) -> bool:
        key = field["key"]
        value = self.wanted.get(key)
        if key in DEVICES and value:
            return any(each.get("state", "present") == "present" for each in value)
        # An empty cdrom_image_id ejects the CD.
        return value not in (None, "") and key not in OPERATIONAL and (key == "placement" or not field.get("option"))

    def check_creation(self) -> None:
        super().check_creation()
        self.check_subnet()
        self.is_new = True
        name = self.wanted["name"]
        # A task with nothing but a name can have no other purpose.
        is_bare = set(self.wanted) <= {"name", "projectId"}
        if not (self.is_declared or is_bare or any(map(self.describes_machine, self.settings))):
            raise Failure(f"There is no VM named {name}. To create it, specify its hardware, clone or state: present.")
        if "clone" in self.wanted:
            self.check_source()
            return
        self.plan({"config": {}})
        if not self.is_declared and not any(key in self.wanted for key in DEVICES):
            self.warn(
                f"There was no VM named {name}, so this task creates one without disks and network adapters. "
                "If that is intended, specify state: present."
            )

    def check_source(self) -> None:
        """Raises before a copy is made in vain. In check mode, an earlier task may be about to create the source."""
        clone = self.wanted["clone"]
        if "vmId" not in clone:
            raise Failure("Specify the source in clone.vm_id.")
        for field in self.settings:
            is_fixed = field.get("create") and not any(field.get(each) for each in ("update", "action", "option"))
            if is_fixed and field["key"] in self.wanted:
                raise Failure(f"{field['name']} cannot be used with clone.")
        path = f"/vms/{segment(clone['vmId'])}"
        source = self.api.find(path)
        if source:
            name = clone.get("snapshotId", "").lower()
            snapshots = self.api.pages(f"{path}/snapshots") if name else ()
            states = [each["state"] for each in snapshots if name in (each["id"], each["name"].lower())]
            devices = states[0].get("devices") if states else None
            self.plan({"config": copy_of(source.body["config"], clone, devices)})

    def creation_body(self) -> Values:
        plan = self.plan({"config": {}})
        body = self.body([field for field in self.settings if field.get("create")], {})
        body.update({key: plan.devices(key) for key in DEVICES})
        return {**body, "cloudInit": plan.cloud_init} if plan.cloud_init else body

    def rehearse(self, item: Values | None, changes: list[Field]) -> None:
        """Asks the host whether the settings fit together, without what refers to names that it does not know yet."""
        left_out = [each["key"] for each in self.settings if "reference" in each or each["key"] in DEVICES]
        try:
            if item:
                apart = (*(left_out if self.unknown else DEVICES), "cloudInit")
                own = [
                    each for each in changes if each.get("create") and each.get("update") and each["key"] not in apart
                ]
                body = self.body(own, item["config"])
                if body:
                    self.api.change("PATCH", self.path_of(item), body, "?dryRun=true")
            elif "clone" not in self.wanted and (not self.unknown or "hostId" not in self.wanted):
                body = {
                    key: each for key, each in self.creation_body().items() if not self.unknown or key not in left_out
                }
                self.api.request("POST", "/vms?dryRun=true", body)
        except Failure as error:
            # Other refusals depend on the moment, or on a token that may only read.
            if error.code in ("invalid_request", "would_lose"):
                raise

    def create(self) -> str:
        self.wanted.setdefault("power", "off" if self.wanted.get("template") else "running")
        if "clone" in self.wanted:
            vm = self.existing(self.clone())
            self.sends_secrets = True
            # A new VM has no backups or availability to lose. It must stay as filtered and encrypted as its source.
            self.api.accepted += ["backup", "failover"]
            self.update(vm, self.changes(vm))
            return self.id_of(vm)
        identifier = self.post("/vms", self.creation_body())
        self.update(self.existing(identifier), [])
        return identifier

    def clone(self) -> str:
        body = {**self.wanted["clone"], **{key: self.wanted[key] for key in ("name", "hostId") if key in self.wanted}}
        path = f"/vms/{segment(body.pop('vmId'))}"
        # A static address of its own follows with its other settings.
        if "cloudInit" in self.api.get(path)["config"]:
            body["addresses"] = "dhcp"
        return self.post(f"{path}/actions/clone", body)

    def set_power(self, path: str, power: str, force: bool = False) -> None:
        current = self.api.get(path)["state"]["power"]
        if power == "running" and current != "running":
            self.api.run("POST", f"{path}/actions/{'resume' if current == 'paused' else 'start'}")
        elif power == "off" and current not in OFF:
            if force or self.wanted.get("forceStop"):
                self.api.run("POST", f"{path}/actions/stop")
            elif current == "shutting-down":
                self.api.pause("the guest is shutting down", 1)
                self.set_power(path, power)
            else:
                if current == "paused":
                    self.api.run("POST", f"{path}/actions/resume")
                self.api.run("POST", f"{path}/actions/shutdown")

    def update(self, item: Values, changes: list[Field]) -> None:
        path, power = self.path_of(item), self.wanted.get("power")
        keys = [field["key"] for field in changes]
        plan = self.plan(item) if changes else None
        if power == "off":
            self.set_power(path, "off")
        apart = (*DEVICES, "cloudInit", "power", "hostId")
        super().update(item, [field for field in changes if field["key"] not in apart])
        if plan:
            self.apply_plan(path, plan, "cloudInit" in keys)
        super().update(item, [field for field in changes if field["key"] == "hostId"])
        while is_only_resizing(self.api.get(path)):
            self.api.pause(f"{item['name']} is resizing its memory", 1)
        if needs_restart(self.api.get(path)):
            if self.wanted.get("restartIfRequired"):
                self.set_power(path, "off")
                power = "running"
            else:
                self.warnings.append(f"{item['name']} needs a restart to apply its changes. See restart_if_required.")
        if power == "running":
            self.set_power(path, "running")
        while self.awaits_address(path):
            self.api.pause(f"{item['name']} has no IP address", 1)

    def apply_plan(self, path: str, plan: VmPlan, sends_cloud_init: bool) -> None:
        for step in (step for key in DEVICES for step in plan.lists[key].steps):
            self.api.change(step.method, step.path, step.body, has_etag=step.path.startswith("/volumes"))
        # Only now, because the host stores the addresses by the positions of the adapters.
        if sends_cloud_init or (plan.lists["nics"].steps and plan.lacks_addresses(self.api.get(path)["config"])):
            self.api.change("PATCH", path, {"cloudInit": plan.cloud_init})

    def awaits_address(self, path: str) -> bool:
        subnet = self.wanted.get("waitForSubnet")
        if not subnet and not self.wanted.get("waitForAddress"):
            return False
        state = self.api.get(path)["state"]
        network = ipaddress.ip_network(subnet, strict=False) if subnet else None
        found = [each for each in state["addresses"] if network is None or ipaddress.ip_address(each) in network]
        return state["power"] == "running" and not found

    def check_deletion(self, item: Values) -> None:
        if item["config"].get("protected"):
            raise Failure(f"{item['name']} is protected. Set protected to false first.")
        # The host would only refuse after the guest has lost its power.
        is_at_risk = item["state"]["power"] not in OFF and not self.wanted.get("keepVolumes")
        relations = self.api.find(f"{self.path_of(item)}/relations") if is_at_risk else None
        if names := relations and ", ".join(each["name"] for each in relations.body["linkedClones"]):
            raise Failure(f"Linked clones depend on the disks of {item['name']}: {names}. Delete them first.")

    def delete(self, item: Values) -> None:
        path, keeps = self.path_of(item), self.wanted.get("keepVolumes")
        disks = [disk for disk in item["config"]["disks"] if "removal" not in disk]
        # A host that has not been updated yet reports neither `protections` nor `attached`.
        is_unknown = "protections" not in item["state"]
        kept = [disk["volumeId"] for disk in disks if keeps or (keeps is None and disk.get("attached", is_unknown))]
        survives = kept or any(disk.get("removal") == "keep-volume" for disk in item["config"]["disks"])
        self.set_power(path, "off", force=not survives)
        self.api.change("DELETE", path, query="?deleteVolumes=false" if kept else "")
        for disk in disks:
            if disk["volumeId"] not in kept:
                self.api.change("DELETE", f"/volumes/{disk['volumeId']}")
        if kept and not keeps:
            self.warn(
                f"Volumes that were attached to {item['name']} have been kept: {', '.join(kept)}. "
                "To delete such volumes with a VM, set keep_volumes: false."
            )
