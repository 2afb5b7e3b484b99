"""Sends the steps of operations.json through the Python client. EveryOperationTests describes them."""
import inspect
import json
import re
import sys
import time
from pathlib import Path
from string import Template

from time_machine_client import TimeMachine

values = {"url": sys.argv[1], "db": "python"}


def send(step):
    client = TimeMachine(values["url"], step.get("key"), try_timeout=300, retry_for=300)
    method = getattr(client.api, re.sub("(?<=[a-z])(?=[A-Z])", "_", step["operation"]).lower())
    given = {"db": values["db"], "collection": "things", "id": step.get("id"), "key": step.get("id"),
             "body": step.get("body")}
    parameters = inspect.signature(method).parameters.values()
    result = method(*(given[p.name] for p in parameters if p.kind != p.KEYWORD_ONLY), **step.get("query", {}))
    assert result
    return result


for template in json.loads(Path(__file__).with_name("operations.json").read_text("utf-8")):
    step = json.loads(Template(json.dumps(template)).substitute(values))
    result = send(step)
    while any(result[field] != value for field, value in step.get("until", {}).items()):
        time.sleep(0.02)
        result = send(step)
    values.update({name: result[field] for field, name in step.get("save", {}).items()})
    print("succeeded:", step["operation"])
