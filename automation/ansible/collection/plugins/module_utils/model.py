"""The description of a resource, as automation/resources/model.ts derives it from the OpenAPI document."""

from __future__ import annotations

from typing import Any, TypedDict

Values = dict[str, Any]
Variant = TypedDict("Variant", {"key": str, "values": list[str]})  # noqa: UP013
Reported = TypedDict("Reported", {"from": list[str]}, total=False)


class Action(TypedDict, total=False):
    path: str
    key: str
    body: Values


class Field(Reported, total=False):
    key: str
    name: str
    type: str
    fields: list[Field]
    required: bool
    default: Any
    whenAbsent: str
    nullable: bool
    secret: bool
    computed: bool
    issued: bool
    reference: str
    unordered: bool
    implied: str
    hasColons: bool
    variant: Variant
    limits: Values
    create: bool
    update: bool
    action: Action
    wrapped: bool
    option: bool


class Listing(TypedDict):
    path: str
    key: str
    paged: bool


class Identity(TypedDict, total=False):
    key: str
    property: str
    within: str


class Resource(TypedDict, total=False):
    name: str
    path: str
    parent: str
    createPath: str
    updateMethod: str
    deletable: bool
    emptiedFirst: list[str]
    gettable: bool
    idKey: str
    identity: Identity
    settings: list[Field]
    state: list[Field]
    list: Listing


class Failure(Exception):
    """An error for the user. `code` is that of the API, or `no_response`."""

    def __init__(self, message: str, code: str = "", details: Values | None = None) -> None:
        super().__init__(message)
        self.code = code
        self.details = details or {}
