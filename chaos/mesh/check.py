"""Checks Chaos Mesh manifests against Fabric8's schema of Chaos Mesh: every field exists there and has its type.

check.py SCHEMA MANIFEST...

The schema has no enumerations, and gives some types only as Java types, so a generic validator would accept nearly anything.
"""

import json
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

PREFIX = "github_com_chaos-mesh_chaos-mesh_api_v1alpha1_"
TYPES: dict[str, type] = {"object": dict, "array": list, "string": str, "integer": int, "boolean": bool}


def problems(value: Any, schema: dict[str, Any], definitions: dict[str, Any], path: str) -> Iterator[str]:
    if "$ref" in schema:
        schema = definitions[schema["$ref"].rsplit("/", 1)[1]]
    java = schema.get("existingJavaType", "")
    if java == "java.util.List<java.lang.String>":
        schema = {"type": "array", "items": {"type": "string"}}
    expected = schema.get("type", "object")
    if not isinstance(value, TYPES[expected]):
        yield f"{path}: expected {expected}"
    elif expected == "array":
        for number, item in enumerate(value):
            yield from problems(item, schema["items"], definitions, f"{path}[{number}]")
    elif java == "java.util.Map<String,String>":
        yield from (f"{path}.{key}: expected string" for key, item in value.items() if not isinstance(item, str))
    elif "properties" in schema:
        for key, item in value.items():
            if key in schema["properties"]:
                yield from problems(item, schema["properties"][key], definitions, f"{path}.{key}")
            else:
                yield f"{path}.{key}: no such field"


def main(schema: str, files: list[str]) -> bool:
    definitions = json.loads(Path(schema).read_text(encoding="utf-8"))["definitions"]

    def check(manifest: dict[str, Any]) -> list[str]:
        kind = definitions[PREFIX + manifest["kind"]]
        version = kind["properties"]["apiVersion"]["default"]
        found = list(problems(manifest, kind, definitions, ""))
        return found if manifest["apiVersion"] == version else [*found, f".apiVersion: expected {version}"]

    found = [f"{file}: {problem}" for file in files for problem in check(yaml.safe_load(Path(file).read_text(encoding="utf-8")))]
    planted = {"apiVersion": "v1", "kind": "PodChaos", "spec": {"containerNames": "a", "selector": {"labels": {}}}}
    if len(check(planted)) != 3:
        found.append(f"of three planted mistakes the check finds {check(planted)}")
    print("\n".join([*(f"FAILED: {problem}" for problem in found), f"{len(files)} Chaos Mesh manifests checked"]))
    return bool(found)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], sys.argv[2:]))
