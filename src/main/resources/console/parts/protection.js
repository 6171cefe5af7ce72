/** The overview's disk tiles, the progress of a rebuild or a recode, and the state of backups. */
import { html, nothing } from 'lit';
import { forConsole } from '../advice.js';
import { byMachine, machine, place, sharedDisk } from '../disks.js';
import { date, duration, sentence, size } from '../format.js';
import { badge, bar } from './blocks.js';

/** Returns true if some data node runs on a disk from `flare.disks`. @param {any} status */
export function hasListedDisks(status) {
  return status.nodes.some((/** @type {any} */ node) => node.directory);
}

/** Renders a tile for each data node, grouped by machine. @param {any} status the response of /admin/status */
export function diskTiles(status) {
  const nodes = byMachine(status.nodes);
  const machines = [...new Set(nodes.map(machine))];
  return machines.map((name) => {
    const title = machines.length > 1 ? `Disks of ${name}` : 'Disks';
    const own = nodes.filter((node) => machine(node) === name);
    return html`<section class="card" aria-label=${title}>
      <header><h2>${title}</h2><a href="#/nodes">Manage</a></header>
      <ul class="disks">${own.map((node) => tile(node, nodes, status.nodesWithVoters.includes(node.id)))}</ul>
    </section>`;
  });
}

/** @param {any} node @param {any[]} nodes @param {boolean} voter */
function tile(node, nodes, voter) {
  const name = node.directory ?? `Node ${node.id}`;
  const used = node.totalBytes - node.freeBytes;
  const shared = sharedDisk(
    node,
    nodes.filter((other) => other.readable || other === node),
  );
  return html`<li class=${node.readable ? '' : 'failed'}>
    <h3>${name}</h3>
    <p>${machine(node)}, node ${node.id}</p>
    <div>${state(node, nodes)} ${voter ? badge('Voter') : nothing}</div>
    ${
      node.readable
        ? html`${bar(used, node.totalBytes, `Used space of ${name}`)}
            <p>${shared || `${size(used)} of ${size(node.totalBytes)} used`}</p>`
        : html`<p>${node.failedAt ? `Since ${date(node.failedAt)}` : nothing}</p>`
    }
    <p>${size(node.bytes)} ${node.readable ? 'stored' : 'to rebuild'}</p>
  </li>`;
}

/** @param {any} node @param {any[]} nodes */
function state(node, nodes) {
  if (!node.readable) {
    const replaced = nodes.some((other) => other.readable && other.directory && place(other) === place(node));
    return replaced ? badge('Replaced', 'warn') : badge('Failed', 'bad');
  }
  if (node.state === 'draining') {
    return badge('Draining', 'warn');
  }
  return node.usable ? badge('Healthy', 'good') : badge('Full', 'warn');
}

/** Renders the progress of the current or a recent rebuild. @param {any} rebuild @param {boolean} isPaused */
export function rebuildProgress(rebuild, isPaused) {
  if (!rebuild) {
    return nothing;
  }
  const totals = rebuild.doneBytes ? `: ${size(rebuild.doneBytes)} in ${duration(rebuild.workedSeconds)}` : '';
  const finished = rebuild.state === 'finished';
  const description = finished ? `Finished ${date(rebuild.finishedAt)}${totals}` : progressText(rebuild, isPaused ? 'paused' : 'waiting');
  return progress('Rebuild', rebuild, description);
}

/** Renders the progress of a recode that has not ended. @param {any} recode */
export function recodeProgress(recode) {
  if (!['counting', 'running', 'waiting'].includes(recode?.state)) {
    return nothing;
  }
  const title = recode.coding === 'off' ? 'Recode to copies' : `Recode to ${recode.coding}`;
  return progress(title, recode, progressText(recode, recode.waitingFor ? `waiting: ${forConsole(recode.waitingFor)}` : recode.state));
}

/** Renders the state of whole-store backups, if the store uses them. @param {any} backup */
export function backupState(backup) {
  const { schedule, lastGood, failure, running, rehearsal } = backup ?? {};
  if (!schedule && !lastGood && !running && !rehearsal) {
    return nothing;
  }
  const destination = (lastGood ?? schedule)?.destination;
  return html`<section class="card metric backup" aria-label="Last good backup">
    <h2>Last good backup</h2>
    <strong>${lastGood ? `${duration(lastGood.ageSeconds)} old` : 'None yet'}</strong>
    ${destination ? html`<p>At ${destination}${schedule ? `, every ${duration(schedule.intervalSeconds)}` : ''}</p>` : nothing}
    ${failure ? html`<p>${badge('Failed', 'bad')} ${date(failure.time)}: ${sentence(failure.error)}</p>` : nothing}
    ${rehearsal ? html`<p>${badge('Paused', 'warn')} This store was restored, and makes no backups until it is resumed.</p>` : nothing}
    ${
      running
        ? html`${bar(running.doneBytes, running.totalBytes, 'Backup progress')}
            <p>Backing up to ${running.destination}: ${size(running.doneBytes)} of ${size(running.totalBytes)}</p>`
        : nothing
    }
  </section>`;
}

/** @param {any} work @param {string} withoutEstimate the text to show if the remaining time is unknown */
function progressText(work, withoutEstimate) {
  const rest = work.secondsLeft === null ? withoutEstimate : `${size(work.bytesPerSecond)}/s, about ${duration(work.secondsLeft)} left`;
  return `${size(work.doneBytes)} of ${size(work.totalBytes)}, ${rest}`;
}

/** @param {string} title @param {any} work @param {string} description */
function progress(title, work, description) {
  const label = `${title} progress`;
  return html`<section class="card metric" aria-label=${title}>
    <h2>${title}</h2>
    ${work.state === 'finished' ? bar(1, 1, label) : bar(work.doneBytes, work.totalBytes, label)}
    <p>${description}</p>
  </section>`;
}
