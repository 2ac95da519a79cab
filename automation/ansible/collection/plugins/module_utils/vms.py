"""VMs have devices, a power state and clones."""

from __future__ import annotations

from .api import segment
from .devices import plan_devices
from .manager import Manager
from .model import Failure, Field, Values

DEVICES = ("disks", "nics")
OFF = ("off", "crashed")


def needs_restart(vm: Values) -> bool:
    state = vm["state"]
    seeded_at = vm["config"].get("cloudInit", {}).get("changedAt", "")
    return state["power"] == "running" and bool(state["restartRequired"] or seeded_at > (state["startedAt"] or "~"))


class Vms(Manager):
    is_new = False

    def differs(self, field: Field, actual: Values) -> bool:
        key = field["key"]
        if key in DEVICES:
            return bool(plan_devices(field, "", actual[key], self.wanted[key], self.is_new)[0])
        return super().differs(field, actual)

    def changes(self, item: Values) -> list[Field]:
        restarts = self.wanted.get("restartIfRequired") and needs_restart(item)
        return super().changes(item) + [
            each for each in self.settings if restarts and each["key"] == "restartIfRequired"
        ]

    def predicted(self, item: Values) -> Values:
        values = super().predicted(item)
        for field in self.settings:
            if (key := field["key"]) in DEVICES:
                values[key] = plan_devices(field, "", item["config"][key], self.wanted.get(key, []))[1]
        return values

    def create(self) -> str:
        self.wanted.setdefault("power", "off" if self.wanted.get("template") else "running")
        self.is_new = True
        if "clone" in self.wanted:
            vm = self.existing(self.clone())
            self.sends_secrets = True
            self.update(vm, self.changes(vm))
            return self.id_of(vm)
        body = self.body([field for field in self.settings if field.get("create")], {})
        for field in self.settings:
            if (key := field["key"]) in DEVICES:
                body[key] = plan_devices(field, "", [], self.wanted.get(key, []))[1]
        identifier = self.post("/vms", body)
        self.update(self.existing(identifier), [])
        return identifier

    def clone(self) -> str:
        body = {**self.wanted["clone"], **{key: self.wanted[key] for key in ("name", "hostId") if key in self.wanted}}
        if "vmId" not in body:
            raise Failure("Specify the source in clone.vm_id.")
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
            self.api.run("POST", f"{path}/actions/{'stop' if force or self.wanted.get('forceStop') else 'shutdown'}")

    def update(self, item: Values, changes: list[Field]) -> None:
        path, power = self.path_of(item), self.wanted.get("power")
        if power == "off":
            self.set_power(path, "off")
        super().update(item, [field for field in changes if field["key"] not in (*DEVICES, "power", "hostId")])
        for field in changes:
            if (key := field["key"]) in DEVICES:
                for step in plan_devices(field, path, item["config"][key], self.wanted[key], self.is_new)[0]:
                    self.api.change(step.method, step.path, step.body, has_etag=step.path.startswith("/volumes"))
        super().update(item, [field for field in changes if field["key"] == "hostId"])
        if needs_restart(self.api.get(path)):
            if self.wanted.get("restartIfRequired"):
                self.set_power(path, "off")
                power = "running"
            else:
                self.warnings.append(f"{item['name']} needs a restart to apply its changes. See restart_if_required.")
        if power == "running":
            self.set_power(path, "running")
        while self.wanted.get("waitForAddress"):
            state = self.api.get(path)["state"]
            if state["addresses"] or state["power"] != "running":
                break
            self.api.pause(f"{item['name']} has no IP address", 1)

    def check_deletion(self, item: Values) -> None:
        if item["config"].get("protected"):
            raise Failure(f"{item['name']} is protected. Set protected to false first.")

    def delete(self, item: Values) -> None:
        keeps = self.wanted.get("keepVolumes", False)
        self.set_power(self.path_of(item), "off", force=not keeps)
        self.api.change("DELETE", self.path_of(item), query="?deleteVolumes=false" if keeps else "")
