"""Turns the samples of Flare, a baseline and the peers into rows of the result table."""

from __future__ import annotations

import math
import statistics
from collections.abc import Iterable
from typing import Any

from bench_load import KIB, MIB, Row, Sample
from bench_servers import BASELINE, FLARE, MINIO

# The samples of each server, one per round.
Samples = dict[str, list[Sample]]


def report_rates(table: Any, title: str, row: Row, by_client: dict[str, Samples], goal: float | None) -> None:
    """Adds the lowest ratio of any client to the best peer, followed by the results of each client."""
    ratios = {}
    for client, samples in by_client.items():
        if peers := [rounds for name, rounds in samples.items() if name not in (FLARE, BASELINE)]:
            best = [max(sample.rate for sample in one_round) for one_round in zip(*peers, strict=True)]
            ratios[client] = divide((sample.rate for sample in samples[FLARE]), best)
    add_summary(table, title, by_client, ratios, goal, is_latency=False)
    for client, samples in by_client.items():
        for name, rounds in samples.items():
            own = (sample.rate for sample in samples[FLARE])
            compared = ratios.get(client) if name == FLARE else divide(own, (sample.rate for sample in rounds))
            add_detail(table, client, name, row, rounds, compared)


def report_latency(table: Any, title: str, row: Row, by_client: dict[str, Samples], goal: float) -> None:
    """Adds the highest ratio of any client to MinIO's median latency, followed by the results of each client."""

    def compare(samples: Samples, name: str) -> list[float]:
        return divide((sample.median for sample in samples[FLARE]), (sample.median for sample in samples[name]))

    ratios = {client: compare(samples, MINIO) for client, samples in by_client.items() if MINIO in samples}
    add_summary(table, title, by_client, ratios, goal, is_latency=True)
    for client, samples in by_client.items():
        for name, rounds in samples.items():
            add_detail(table, client, name, row, rounds, None if name == FLARE else compare(samples, name))


def report_costs(table: Any, title: str, values: dict[str, float], unit: str, limit: float | None = None) -> None:
    """Adds one value per server, of which the lowest is the best."""
    digits = 0 if unit == "MiB" else 2
    for name, value in values.items():
        figure = f"{value:,.{digits}f} {unit}"
        if name == FLARE:
            wanted = "" if limit is None else f"≤ {limit} {unit}" + ("" if value <= limit else "  MISSED")
            table.rows.append((f"{title}: {name}", figure, "", "", wanted))
        else:
            table.rows.append((f"  {name}", figure, f"Flare has {values[FLARE] / value:.2f} of this" if value else "", "", ""))


def add_summary(
    table: Any, title: str, by_client: dict[str, Samples], ratios: dict[str, list[float]], goal: float | None, is_latency: bool
) -> None:
    failed = sum(sample.refused for samples in by_client.values() for rounds in samples.values() for sample in rounds)
    summary = wanted = ""
    if ratios:
        medians = {client: statistics.median(values) for client, values in ratios.items()}
        client = (max if is_latency else min)(medians, key=medians.__getitem__)
        summary = f"{medians[client]:.2f} of {'MinIO' if is_latency else 'the best peer'} ({client})"
        if goal is not None:
            reached = medians[client] <= goal if is_latency else medians[client] >= goal
            wanted = f"{'≤' if is_latency else '≥'} {goal}{'' if reached else '  MISSED'}"
    table.rows.append((title, f"{failed:,} requests FAILED" if failed else "", summary, "", wanted))


def add_detail(table: Any, client: str, name: str, row: Row, rounds: list[Sample], ratios: list[float] | None) -> None:
    rate, p50, p99 = (statistics.median(getattr(sample, field) for sample in rounds) for field in ("rate", "median", "slow"))
    failed = sum(sample.refused for sample in rounds)
    figure = f"{rate:,.0f} {row.unit[0]}; p50 {p50 * 1000:,.1f} ms, p99 {p99 * 1000:,.0f} ms" + (f"; {failed:,} FAILED" if failed else "")
    ratio = ""
    if ratios:
        median, spread = statistics.median(ratios), f" ({min(ratios):.2f} to {max(ratios):.2f})" if len(ratios) > 1 else ""
        ratio = (f"{median:.2f} of the best peer" if name == FLARE else f"Flare has {median:.2f} of this") + spread
    cpu_per_unit = statistics.median(divide((sample.cpu for sample in rounds), (sample.rate for sample in rounds)))
    cpu = (
        f"{cpu_per_unit * KIB:.2f} s/GiB"
        if row.size >= MIB and not row.range_bytes
        else f"{cpu_per_unit * row.unit[1] * 1000:.2f} ms/request"
    )
    table.rows.append((f"  {client}: {name}" if name == FLARE else f"    {name}", figure, ratio, cpu, ""))


def divide(dividends: Iterable[float], divisors: Iterable[float]) -> list[float]:
    """Divides round by round, so that a slow minute affects both sides of a ratio."""
    return [dividend / divisor if divisor else math.inf for dividend, divisor in zip(dividends, divisors, strict=True)]
