// Runs OrbitDB as one of the measured libraries: node --expose-gc peer.mjs orbitdb TASK HISTORY.
// JavaPeer.java describes the protocol on standard input and output.
// TwoNodeWork.java does the same work with Pleach.
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import readline from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { noise } from '@chainsafe/libp2p-noise';
import { yamux } from '@chainsafe/libp2p-yamux';
import { bitswap } from '@helia/block-brokers';
import { libp2pRouting } from '@helia/routers';
import { gossipsub } from '@libp2p/gossipsub';
import { identify } from '@libp2p/identify';
import { tcp } from '@libp2p/tcp';
import { createOrbitDB } from '@orbitdb/core';
import { LevelBlockstore } from 'blockstore-level';
import { createHelia } from 'helia';
import { createLibp2p } from 'libp2p';

console.log = console.error;
const printLine = response => process.stdout.write(JSON.stringify(response) + '\n');

const [, task, file] = process.argv.slice(2);
const texts = JSON.parse(fs.readFileSync(file, 'utf8')).txns.map(({ patches }) => patches[0][2]);

// Starts a node. Every component is listed, so that none of Helia's defaults is used: no bootstrap,
// DHT, mDNS, gateways or delegated routing. Blocks, heads and the index are stored in LevelDB, which
// OrbitDB does not force to disk.
async function startNode() {
  const folder = fs.mkdtempSync(path.join(path.dirname(file), 'orbitdb-'));
  const libp2p = await createLibp2p({
    addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    connectionGater: { denyDialMultiaddr: address => !`${address}`.startsWith('/ip4/127.0.0.1/') },
    services: { identify: identify(), pubsub: gossipsub({ allowPublishToZeroTopicPeers: true }) },
  });
  const blockstore = new LevelBlockstore(path.join(folder, 'blocks'));
  await blockstore.open();
  const ipfs = await createHelia({
    libp2p,
    blockstore,
    blockBrokers: [bitswap()],
    routers: [libp2pRouting(libp2p)],
  });
  const orbitdb = await createOrbitDB({ ipfs, directory: folder });
  const stop = async () => {
    await orbitdb.stop();
    await ipfs.stop();
    await blockstore.close();
    const files = fs.readdirSync(folder, { recursive: true }).map(f => fs.statSync(path.join(folder, f)));
    return files.reduce((bytes, one) => bytes + (one.isFile() ? one.size : 0), 0);
  };
  return { libp2p, orbitdb, stop };
}

// Starts the sender with a key-value log, the database type that does the least work per entry.
async function startSender(first) {
  const node = await startNode();
  const db = await node.orbitdb.open('notes', { type: 'keyvalue' });
  for (const [i, text] of first.entries()) await db.put('note' + i, { text });
  return { ...node, db };
}

// Opens the sender's database on the receiver, and returns once the receiver has all entries.
async function join(receiver, sender) {
  await receiver.libp2p.dial(sender.libp2p.getMultiaddrs());
  const db = await receiver.orbitdb.open(sender.db.address, { sync: false });
  const joined = once(db.events, 'join');
  await db.sync.start();
  await joined;
  return db;
}

// Each task does its one-time setup and returns a function that prepares one run. That function
// returns the timed work (run) and its cleanup (end).
const tasks = {
  async fill() {
    const sender = await startSender(texts);
    return async () => {
      const receiver = await startNode();
      const run = async () => {
        const all = await (await join(receiver, sender)).all();
        const results = new Map(all.map(({ key, value }) => [key, value.text]));
        return texts.map((_, i) => results.get('note' + i));
      };
      return { run, end: receiver.stop };
    };
  },
  async follow() {
    return async () => {
      const sender = await startSender(['']);
      const receiver = await startNode();
      const db = await join(receiver, sender);
      // Updates that are published before the sender sees the receiver's subscription are lost.
      const { pubsub } = sender.libp2p.services;
      while (pubsub.getSubscribers(db.address).length === 0) await setTimeout(10);
      const run = async () => {
        const received = [];
        for (const text of texts) {
          const update = once(db.events, 'update');
          await sender.db.put('note0', { text });
          received.push((await update)[0].payload.value.text);
        }
        return received;
      };
      return { run, end: () => sender.stop().then(receiver.stop) };
    };
  },
};

// Returns the processor time of this thread (if Node reports it) and of the process, in milliseconds.
const clocks = () =>
  [process.threadCpuUsage?.() ?? process.cpuUsage(), process.cpuUsage()].map(
    ({ user, system }) => (user + system) / 1000,
  );

const prepare = await tasks[task]();
printLine({});
for await (const _ of readline.createInterface({ input: process.stdin })) {
  const { run, end } = await prepare();
  globalThis.gc?.();
  const [thread, all] = clocks();
  const results = await run();
  const [threadAfter, allAfter] = clocks();
  printLine({ ms: threadAfter - thread, all: allAfter - all, bytes: await end(), text: results.join('\n') });
}
process.exit(0);
