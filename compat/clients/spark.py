"""Writes and reads Parquet with Spark and Hadoop's S3A, by the example in docs/applications.md."""

import json
import os
import re
import shlex
from pathlib import Path
from typing import NamedTuple

import install as packages
import recipe
from context import Context
from steps import equal

NAME = "spark"
PRINT_IDS = "print(sorted(row.id for row in orders.collect()))\n"


class Installed(NamedTuple):
    python: str
    class_path: str


def install() -> Installed:
    """Makes Spark download the matching hadoop-aws and its dependencies, by submitting an empty program."""
    packages.apt("curl")
    python = packages.python("python", "spark")
    (hadoop,) = Path(python).parent.parent.glob("lib/*/site-packages/pyspark/jars/hadoop-client-api-*.jar")
    version = hadoop.stem.removeprefix("hadoop-client-api-")
    target = Path(packages.CACHE, f"hadoop-aws-{version}")
    if not packages.is_stamped(target, version):
        target.mkdir(exist_ok=True)
        (target / "empty.py").touch()
        options = ["--packages", f"org.apache.hadoop:hadoop-aws:{version}", "--conf", f"spark.jars.ivy={target}"]
        packages.run([packages.python("spark-submit", "spark"), *options, str(target / "empty.py")], env=os.environ | variables(python))
        packages.stamp(target, version)
    return Installed(python, f"{target}/jars/*")


def job(c: Context) -> None:
    python, class_path = c.installed
    options = ["--master", "local[1]", "--driver-class-path", class_path, "--conf", "spark.ui.enabled=false"]
    c.environment |= variables(python) | {"PYSPARK_SUBMIT_ARGS": shlex.join([*options, "pyspark-shell"])}
    with recipe.own_server(c):
        (example,) = recipe.code_blocks("Spark with S3A", {"http://127.0.0.1:8000": c.endpoint, "my-bucket": c.bucket})
        Path(c.path("example.py")).write_text(example + PRINT_IDS)
        with c.step("write Parquet, read it back, compare the rows", needed=True):
            equal(json.loads(c.run(python, "example.py").splitlines()[-1]), list(range(1000)), "ids")
        with c.step("the commit leaves no temporary objects"):
            keys = re.findall("<Key>(.+?)</Key>", c.signed(f"{c.endpoint}/{c.bucket}?list-type=2").decode())
            equal([key for key in keys if "_temporary" in key or key.endswith("_SUCCESS")], ["orders/_SUCCESS"], "marker objects")


def variables(python: str) -> dict[str, str]:
    return {"PYSPARK_PYTHON": python, "SPARK_LOCAL_IP": "127.0.0.1"}
