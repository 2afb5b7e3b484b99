// The work of Timers/TimeoutMix.cs, on another system.
/** @import { Peer, Run, Timer } from './peer.js' */
import { createHistogram } from 'node:perf_hooks';
import { setTimeout } from 'node:timers/promises';
import { serverMemoryMib } from './servers.mjs';

const dayMs = 86_400_000;
const soonMs = 2_000;
const marginMs = 60_000;
const drainMsMax = 120_000;
const batchJobs = 1_000;
const fillerCount = 2;
const cycle = 10;
const largePrime = 2_654_435_761n;

/**
 * Returns bytes that look random. The first four differ for all numbers.
 * @param {number} number
 * @param {number} count
 */
function bytesOf(number, count) {
  const words = new Uint32Array(Math.ceil(count / 4));
  let hash = number;
  for (let i = 0; i < words.length; i++) {
    hash = (hash + 0x9e3779b9) | 0;
    hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
    hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
    hash ^= hash >>> 16;
    words[i] = hash;
  }
  return Buffer.from(words.buffer);
}

/** @param {number} number */
const idOf = (number) => bytesOf(number, 16).toString('hex');

export class Timeouts {
  firstDueMs = Date.now();
  fromMs = Infinity;
  toMs = Infinity;
  newCount = 0;
  addressedCount = 0;
  latenessUs = createHistogram();
  oldLatenessUs = createHistogram();

  /** @type {Set<number>} */
  awaited = new Set();

  /**
   * @param {Peer} peer
   * @param {Run} run
   */
  constructor(peer, run) {
    if (!peer.timers) throw new Error(`${run.system} has no timers.`);
    this.peer = peer;
    this.timers = peer.timers;
    this.run = run;
  }

  async measure() {
    const ending = new AbortController();
    const worker = this.timers.work((meta) => this.record(meta), ending.signal);
    await this.fill();
    const fillSeconds = (Date.now() - this.firstDueMs) / 1_000;
    await this.repeat(this.run.warmUpSeconds);
    this.fromMs = Date.now();
    const rate = await this.repeat(this.run.seconds);
    this.toMs = Date.now();
    const memoryMib = serverMemoryMib();
    while (this.awaited.size > 0 && Date.now() < this.toMs + drainMsMax) await setTimeout(100);
    ending.abort();
    await worker;
    if (this.awaited.size > 0) throw new Error(`${this.awaited.size} timers have not fired.`);
    return {
      'fill, s': fillSeconds,
      'timers/s': rate,
      'lateness p50, ms': this.latenessUs.percentile(50) / 1_000,
      'lateness p99, ms': this.latenessUs.percentile(99) / 1_000,
      'p99 of old timers, ms': this.oldLatenessUs.count > 0 ? this.oldLatenessUs.percentile(99) / 1_000 : undefined,
      'memory, MiB': memoryMib,
    };
  }

  async fill() {
    await Promise.all(Array.from({ length: fillerCount }, async (_, index) => {
      for (let first = index * batchJobs; first < this.run.backlogJobs; first += fillerCount * batchJobs) {
        const length = Math.min(batchJobs, this.run.backlogJobs - first);
        await this.timers.store(Array.from({ length }, (_, i) => this.timerOf(first + i)));
      }
    }));
    await this.timers.prepare?.();
  }

  /** @param {number} seconds */
  async repeat(seconds) {
    const startMs = performance.now();
    const countBefore = this.newCount;
    await Promise.all(Array.from({ length: this.run.callerCount }, async () => {
      while (performance.now() - startMs < 1_000 * seconds) await this.step();
    }));
    return (1_000 * (this.newCount - countBefore)) / (performance.now() - startMs);
  }

  async step() {
    const number = this.run.backlogJobs + this.newCount++;
    const timer = this.timerOf(number);
    if (this.fires(number)) this.awaited.add(number);
    await this.peer.create(timer, timer.meta.due - Date.now());
    if (this.fires(number)) return;
    const id = idOf(this.nextOld());
    if (number % cycle === 1) await this.timers.move(id, marginMs + this.offsetMsOf(number));
    else await this.timers.cancel(id);
  }

  nextOld() {
    const count = this.run.backlogJobs;
    for (;;) {
      const index = this.addressedCount++;
      const number = index < count ? Number((BigInt(index) * largePrime) % BigInt(count)) : index;
      if (!this.fires(number) && this.firstDueMs + this.offsetMsOf(number) > Date.now() + marginMs) return number;
    }
  }

  /** @param {number} number */
  fires(number) {
    return number >= this.run.backlogJobs && number % cycle === 0;
  }

  /** @param {number} number */
  offsetMsOf(number) {
    return Math.floor((dayMs * bytesOf(number, 20).readUInt32LE(16)) / 2 ** 32);
  }

  /** @param {number} number */
  timerOf(number) {
    let due = this.firstDueMs + this.offsetMsOf(number);
    if (this.fires(number)) due = Date.now() + soonMs;
    else if (due < Date.now() + soonMs) due += dayMs;
    const meta = { n: number, due, text: '' };
    const length = Number(this.run.timeoutMetaBytes) - JSON.stringify(meta).length;
    meta.text = bytesOf(~number, length).toString('base64url').slice(0, length);
    return { id: idOf(number), meta };
  }

  /** @param {Timer['meta']} meta */
  record({ n, due }) {
    this.awaited.delete(n);

    // The meta of a moved timer has its former time, which is nearly always outside the measurement.
    if (due < this.fromMs || due > Math.min(this.toMs, Date.now())) return;
    (this.fires(n) ? this.latenessUs : this.oldLatenessUs).record(Math.max(1, 1_000 * (Date.now() - due)));
  }
}
