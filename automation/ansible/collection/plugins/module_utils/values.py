"""Conversions and comparisons of values. They use the keys of the API; a key that is absent is left as it is."""

from __future__ import annotations

import re
from collections.abc import Callable
from datetime import datetime
from typing import Any

from .model import Failure, Field, Values

MOMENT = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d{3})?)?(Z|[+-]\d\d:\d\d)")
HEXADECIMAL = re.compile(r"[0-9a-f]*([:/-][0-9a-f]*){2,}", re.IGNORECASE)
EXPORT = re.compile(r"(?:nfs://)?([^/]+?):?(/.*)")
NUMBERS = re.compile(r"[\d,\s-]+")


def each_of(value: Any, convert: Callable[[Any], Any]) -> Any:
    if isinstance(value, list):
        return [each_of(item, convert) for item in value]
    return None if value is None else convert(value)


def from_options(fields: list[Field], options: Values, id_of: Callable[[str, str], str]) -> Values:
    def converted(field: Field) -> Any:
        value = options[field["name"]]
        if field.get("hasColons") and str(value).isdigit():
            raise Failure(f"{field['name']}: YAML has read this value as the number {value}. Put it in quotes.")
        if "fields" in field:
            return each_of(value, lambda item: from_options(field["fields"], item, id_of))
        return each_of(value, lambda name: id_of(field["reference"], name)) if "reference" in field else value

    values = {field["key"]: converted(field) for field in fields if options.get(field["name"]) is not None}
    # The host stores the parts, and would refuse the whole beside the stored path.
    if values.get("type") == "nfs" and "path" not in values and (export := EXPORT.fullmatch(values.get("server", ""))):
        values["server"], values["path"] = export.groups()
    return values


def to_options(fields: list[Field], values: Values) -> Values:
    """For results and differences, so without secrets."""

    def converted(field: Field) -> Any:
        value = values[field["key"]]
        return each_of(value, lambda item: to_options(field["fields"], item)) if "fields" in field else value

    return {field["name"]: converted(field) for field in fields if field["key"] in values and not field.get("secret")}


def reported(fields: list[Field], item: Values) -> Values:
    values = {}
    for field in fields:
        if "from" in field:
            value: Any = item
            for key in field["from"]:
                value = [each[key] for each in value] if isinstance(value, list) else (value or {}).get(key)
            values[field["key"]] = value
    return values


def _normal(value: Any) -> Any:
    if value is None or value is False or value in ("", []):
        return None
    text = str(int(value) if isinstance(value, float) and value.is_integer() else value).strip()
    if MOMENT.fullmatch(text):
        try:
            return datetime.fromisoformat(text.replace("Z", "+00:00"))
        except ValueError:
            return text
    if NUMBERS.fullmatch(text):
        return re.sub(r"\s*([,-])\s*", r"\1", text)
    return text.lower() if HEXADECIMAL.fullmatch(text) else text


def satisfies(field: Field, actual: Any, wanted: Any) -> bool:
    if field.get("secret"):
        return True
    if isinstance(wanted, list) and isinstance(actual, list):
        if field.get("unordered"):
            ending = field.get("implied", "")
            return {each.removesuffix(ending) for each in wanted} == {each.removesuffix(ending) for each in actual}
        return len(wanted) == len(actual) and all(_is_item(field, *pair) for pair in zip(actual, wanted))
    if isinstance(wanted, dict) and isinstance(actual, dict) and "fields" in field:
        given = [each for each in field["fields"] if each["key"] in wanted]
        return all(satisfies(each, actual.get(each["key"]), wanted[each["key"]]) for each in given)
    return bool(_normal(field.get("whenAbsent") if actual is None else actual) == _normal(wanted))


def _is_item(field: Field, actual: Any, wanted: Any) -> bool:
    """A list is replaced as a whole, so what an item omits has its default."""
    if wanted == {}:
        return actual is None
    defaults = {each["key"]: each["default"] for each in field.get("fields", []) if "default" in each}
    return satisfies(field, actual, {**defaults, **wanted} if isinstance(wanted, dict) else wanted)


def has_secret(field: Field, value: Any) -> bool:
    if isinstance(value, list):
        return any(has_secret(field, item) for item in value)
    if isinstance(value, dict):
        return any(has_secret(each, value.get(each["key"])) for each in field.get("fields", []))
    return value is not None and field.get("secret", False)


def _merged_items(field: Field, actual: list[Any], wanted: list[Any]) -> list[Values | None]:
    """An item that exists keeps its id, and with it its counters."""
    left, items = [each for each in actual if each and "id" in each], []
    for item in wanted:
        name = item.get("name") if item else None
        same = (each for each in left if _is_item(field, each, item) or (name and each.get("name") == name))
        found = next(same, None)
        if found:
            left.remove(found)
        items.append(merged(field["fields"], {"id": found["id"]} if found else {}, item) if item else None)
    return items


def merged(fields: list[Field], actual: Values, wanted: Values) -> Values:
    """`wanted` on top of `actual`, as a request takes it."""
    both, result = {**actual, **wanted}, {}
    for field in fields:
        key, variant = field["key"], field.get("variant")
        value = both.get(key)
        if variant and both.get(variant["key"]) not in variant["values"] and key not in wanted:
            continue
        if value is False and field.get("limits", {}).get("choices") == [True]:
            continue
        if "fields" in field and isinstance(value, dict):
            value = merged(field["fields"], actual.get(key) or {}, wanted.get(key, {}))
        elif "fields" in field and isinstance(value, list):
            value = _merged_items(field, actual.get(key) or [], value)
        if value is not None or (field.get("nullable") and (key in wanted or field.get("default", 0) is None)):
            result[key] = value
    return result
