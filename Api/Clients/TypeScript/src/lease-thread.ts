// Pulls jobs and keeps their leases on a thread of its own, so that a handler may block the event loop.
import { parentPort, workerData } from 'node:worker_threads';
import { LeaseKeeper, type Holder, type LeaseOrder } from './leases.js';

const port = parentPort!;
const keeper = new LeaseKeeper(workerData as Holder, (news) => port.postMessage(news));
port.on('message', (order: LeaseOrder) => keeper.take(order));
port.postMessage('ready');
