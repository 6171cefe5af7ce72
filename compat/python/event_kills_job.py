"""Kills Flare under load while a webhook, Kafka, RabbitMQ and NATS receive its events, and kills each of them too (invariant EV2).

The bucket is versioned, so its listing is the full history of every key. At each target, the first arrivals of a key's events must
be exactly that history. COMPAT_KILLS sets the number of kills (default: 50), and STORM_SEED seeds their timing and the writes.
"""

import collections
import concurrent.futures
import contextlib
import json
import os
import random
import subprocess
import threading
import time
import urllib.parse
from collections.abc import Callable

import boto3
import botocore.config
import botocore.exceptions
from event_consumers import AmqpConsumer, Consumer, KafkaConsumer, NatsConsumer, Webhook

from brokers import Broker, Kafka, Nats, RabbitMq
from server import HOME, Server
from steps import Steps, equal, line, true

KILLS = int(os.environ.get("COMPAT_KILLS", "50"))
SEED = int(os.environ.get("STORM_SEED", "1"))
WORK = os.environ["COMPAT_WORK"]
BUCKET = "events"
WRITERS = 6
KEYS_PER_WRITER = 4
WAIT_SECONDS = 180

step = Steps(line)
# The version ids of each key, oldest first.
History = dict[str, list[str]]


class Load:
    """Writers that put and delete their own keys, and record the versions that Flare has acknowledged."""

    def __init__(self, server: Server) -> None:
        config = botocore.config.Config(retries={"total_max_attempts": 1})
        self.s3 = boto3.client("s3", endpoint_url=server.endpoint, config=config)
        self.acknowledged: list[tuple[str, str]] = []
        self.stopped = threading.Event()
        self.pause_seconds = 0.0

    def write(self, writer: int) -> None:
        generator = random.Random(f"{SEED}/{writer}")
        while not self.stopped.wait(self.pause_seconds):
            key = f"writer {writer}/ü+{generator.randrange(KEYS_PER_WRITER)}"
            try:
                if generator.random() < 0.2:
                    response = self.s3.delete_object(Bucket=BUCKET, Key=key)
                else:
                    response = self.s3.put_object(Bucket=BUCKET, Key=key, Body=generator.randbytes(generator.randrange(20_000)))
                self.acknowledged.append((key, response["VersionId"]))
            except botocore.exceptions.BotoCoreError, botocore.exceptions.ClientError:
                self.stopped.wait(0.3)

    def await_writes(self, count: int) -> None:
        goal = len(self.acknowledged) + count
        true(wait_until(lambda: len(self.acknowledged) >= goal), "Flare accepts no writes")

    def list_history(self) -> History:
        history: History = collections.defaultdict(list)
        for page in self.s3.get_paginator("list_object_versions").paginate(Bucket=BUCKET):
            for version in page.get("Versions", []) + page.get("DeleteMarkers", []):
                history[version["Key"]].append(version["VersionId"])
        # boto3 separates versions from delete markers. The ids are log positions, so sorting restores the order.
        return {key: sorted(ids) for key, ids in history.items()}


def wait_until(condition: Callable[[], bool]) -> bool:
    deadline = time.monotonic() + WAIT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.02)
    return True


def subscribe(server: Server, load: Load, targets: list[Broker | Webhook]) -> None:
    for target in targets:
        command = [os.path.join(HOME, "flare"), "target", "add", target.NAME, *target.target_options(), "--admin", server.admin]
        done = subprocess.run(command, env=server.environment, capture_output=True, text=True)
        true(done.returncode == 0, done.stderr)
    load.s3.create_bucket(Bucket=BUCKET)
    load.s3.put_bucket_versioning(Bucket=BUCKET, VersioningConfiguration={"Status": "Enabled"})
    events = ["s3:ObjectCreated:*", "s3:ObjectRemoved:*"]
    queues = [{"QueueArn": f"arn:minio:sqs::{target.NAME}:{target.NAME}", "Events": events} for target in targets]
    load.s3.put_bucket_notification_configuration(Bucket=BUCKET, NotificationConfiguration={"QueueConfigurations": queues})


def kill_flare(server: Server, load: Load) -> None:
    generator = random.Random(SEED)
    for _ in range(KILLS):
        load.await_writes(20)
        time.sleep(generator.uniform(0, 2.5))
        server.kill_and_restart()


def restart_target(target: Broker | Webhook, load: Load) -> None:
    load.await_writes(300)
    target.kill()
    load.await_writes(50)
    # At full speed, the writers would leave a small machine no CPU time to start the brokers.
    load.pause_seconds = 0.3
    target.start()
    load.await_writes(50)


def check_arrivals(consumer: Consumer, history: History) -> str:
    """Checks that every version has an event and that each key's events first arrived in order. Returns a summary."""
    arrivals: History = collections.defaultdict(list)
    versions: dict[str, str] = {}
    received = 0

    def has_everything() -> bool:
        nonlocal received
        for message in consumer.read():
            received += 1
            (record,) = json.loads(message.body)["Records"]
            key, version = urllib.parse.unquote_plus(record["s3"]["object"]["key"]), record["s3"]["object"]["versionId"]
            true(message.kafka_key in (None, f"{BUCKET}/{key}"), f"the message for {key} has the key {message.kafka_key}")
            if message.id not in versions:
                arrivals[key].append(version)
            equal(versions.setdefault(message.id, version), version, f"the version of the repeated event {message.id}")
        return len(versions) >= sum(map(len, history.values()))

    wait_until(has_everything)
    for key in history.keys() | arrivals.keys():
        equal(set(history.get(key, [])) - set(arrivals[key]), set(), f"versions of {key} without an event")
        equal(arrivals[key], history.get(key), f"first arrivals for {key}")
    return f"{len(versions)} events, {received - len(versions)} repeats"


def main(stack: contextlib.ExitStack) -> None:
    with step("start the brokers, and subscribe all four targets", needed=True):
        server = Server(WORK)
        stack.callback(server.stop)
        kafka, rabbitmq, nats = (stack.enter_context(broker(WORK)) for broker in (Kafka, RabbitMq, Nats))
        webhook = Webhook()
        consumers = {webhook: webhook, kafka: KafkaConsumer(kafka), rabbitmq: AmqpConsumer(rabbitmq), nats: NatsConsumer(nats)}
        server.wait()
        load = Load(server)
        subscribe(server, load, list(consumers))
    threads = stack.enter_context(concurrent.futures.ThreadPoolExecutor(WRITERS + len(consumers)))
    stack.callback(load.stopped.set)
    writers = [threads.submit(load.write, writer) for writer in range(WRITERS)]
    with step(f"kill Flare {KILLS} times under load", needed=True):
        kill_flare(server, load)
    # Flare is not restarted after this, so its senders must reconnect by themselves.
    with step("kill and restart each target during delivery", needed=True):
        list(threads.map(lambda target: restart_target(target, load), consumers))
    with step("every acknowledged write is listed, in order", needed=True):
        load.stopped.set()
        for writer in writers:
            writer.result()
        history = load.list_history()
        for key in {key for key, _ in load.acknowledged}:
            written = dict.fromkeys(version for name, version in load.acknowledged if name == key)
            equal([version for version in history[key] if version in written], list(written), f"acknowledged versions of {key}")
        print(f"seed {SEED}: {len(load.acknowledged)} acknowledged writes")
    for target, consumer in consumers.items():
        with step(f"{target.NAME}: every event, in order for each key"):
            print(f"{target.NAME}: {check_arrivals(consumer, history)}")


with contextlib.ExitStack() as resources:
    main(resources)
print("done")
