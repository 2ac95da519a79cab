"""The conventions of the API: retries, pages, names, tasks and pending changes."""

from __future__ import annotations

import re
import time
import uuid
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Any
from urllib.parse import quote, urlencode

from .connection import Connection, Response
from .model import Failure, Values
from .trust import Trust

RETRY_SECONDS = (0.2, 0.5, 1, 2, 4, 8)
UUID = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")


def segment(text: str) -> str:
    return quote(text, safe="")


class Api:
    def __init__(self, option: Callable[[str], Any]) -> None:
        self.option = option
        trust = Trust(option("api_ca_file"), option("api_fingerprint"))
        urls = option("api_url").replace(",", " ").split() or [""]
        self.connection, *self.spares = [Connection(url, trust) for url in urls]
        self.deadline = time.monotonic() + option("api_timeout")
        self.credentials: dict[str, str] = {}
        self.has_responded = False
        # The kinds of loss that its requests accept.
        self.accepted: list[str] = []

    @contextmanager
    def authenticated(self) -> Iterator[Api]:
        if self.option("api_password"):
            login = {"username": self.option("api_user"), "password": self.option("api_password")}
            self.adopt_session(self.request("POST", "/session", login))
        elif self.option("api_token"):
            self.credentials = {"Authorization": f"Bearer {self.option('api_token').strip()}"}
        else:
            raise Failure("Set api_token or LQX_TOKEN. Create a token under Account, API tokens.")
        try:
            yield self
        finally:
            self.log_out()

    def adopt_session(self, response: Response) -> None:
        cookies = "; ".join(each.split(";")[0] for each in response.headers.get_all("Set-Cookie", []))
        self.credentials = {"Cookie": cookies, "X-CSRF-Token": response.body["csrfToken"]}

    def log_out(self) -> None:
        if "Cookie" in self.credentials:
            # The session expires anyway.
            with suppress(Failure):
                self.connection.send("DELETE", "/session", None, self.credentials)

    def request(
        self, method: str, path: str, body: Any = None, headers: dict[str, str] | None = None, repeat: bool = True
    ) -> Response:
        """Without `repeat`, a request that may have arrived is not sent again."""
        key = {"Idempotency-Key": str(uuid.uuid4())} if method == "POST" else {}
        if self.accepted and method != "GET" and path != "/session":
            path += ("&" if "?" in path else "?") + urlencode({"acceptLoss": ",".join(self.accepted)})
        delays = iter(RETRY_SECONDS if self.has_responded else RETRY_SECONDS[:2])
        passing = {"unreachable", "unavailable", *(["no_response"] if repeat else [])}
        while True:
            try:
                response = self.connection.send(method, path, body, {**self.credentials, **key, **(headers or {})})
                self.has_responded = True
                return response
            except Failure as error:
                if error.code == "locked" and "taskId" in error.details:
                    self.ended(error.details["taskId"])
                    self.pause(str(error))
                    continue
                # Sessions and idempotency keys belong to one host, so a task stays with the first that responds.
                if error.code == "unreachable" and self.spares and not self.has_responded:
                    self.connection = self.spares.pop(0)
                    continue
                delay = next(delays, None)
                if error.code not in passing or delay is None:
                    raise
                time.sleep(delay)

    def get(self, path: str) -> Any:
        return self.request("GET", path).body

    def find(self, path: str) -> Response | None:
        try:
            return self.request("GET", path)
        except Failure as error:
            if error.code == "not_found":
                return None
            raise

    def pages(self, path: str, **query: str) -> Iterator[Values]:
        while True:
            page = self.get(f"{path}?{urlencode({'limit': 500, **query})}")
            yield from page["items"]
            if not page.get("nextPage"):
                return
            query["pageToken"] = page["nextPage"]

    def id_of(self, collection: str, name: str) -> str:
        """An unknown name stays: in check mode, an earlier task may have been about to create it."""
        found = None if not name or UUID.fullmatch(name) else self.find(f"/{collection}/{segment(name)}")
        return str(found.body["id"]) if found else name

    def pause(self, waiting_for: str, seconds: float = 0.25) -> None:
        if time.monotonic() > self.deadline:
            raise Failure(f"api_timeout has passed while waiting: {waiting_for}")
        time.sleep(seconds)

    def ended(self, task_id: str) -> Values:
        while True:
            seconds = max(1, min(30, int(self.deadline - time.monotonic())))
            task: Values = self.get(f"/tasks/{task_id}?wait={seconds}")
            if task["endedAt"]:
                return task
            self.pause(f"{task['title']}. The task {task_id} continues on the host.")

    def _confirm(self, change: Values) -> None:
        path = f"/changes/{change['id']}"
        while change["status"] != "confirmed":
            if change["status"] == "reverted":
                raise Failure(f"{change['title']} was reverted: {change['reason']}")
            self.pause(change["title"])
            # Only a new connection proves that the host can still be reached.
            self.connection.close()
            try:
                if change["status"] == "waiting":
                    self.request("POST", f"{path}/actions/confirm", repeat=False)
            except Failure as error:
                if error.code not in ("new_connection_required", "no_response", "illegal_state"):
                    raise
            change = self.get(path)

    def finish(self, response: Response) -> Any:
        """Waits for the task that a request has started, or confirms its pending change."""
        location = response.headers.get("Location", "")
        if "/changes/" in location:
            self._confirm(response.body)
        elif "/tasks/" in location:
            task = self.ended(location.rsplit("/", 1)[1])
            if task["status"] != "succeeded":
                raise Failure(f"{task['title']}: {(task['error'] or {}).get('message', task['status'])}")
        return response.body

    def run(self, method: str, path: str, body: Any = None) -> Any:
        return self.finish(self.request(method, path, body))

    def change(self, method: str, path: str, body: Any = None, query: str = "", has_etag: bool = True) -> Any:
        """Sends a request with the current ETag."""
        while True:
            current = self.find(path) if has_etag else None
            etag = current.headers.get("ETag") if current else None
            try:
                return self.finish(self.request(method, path + query, body, {"If-Match": etag} if etag else {}))
            except Failure as error:
                if error.code == "not_found" and method == "DELETE":
                    return None
                if error.code != "etag_mismatch":
                    raise
                self.pause(str(error))
