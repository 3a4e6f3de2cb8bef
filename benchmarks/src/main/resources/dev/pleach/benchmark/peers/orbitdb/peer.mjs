// OrbitDB as one of the programs that are measured: node --expose-gc peer.mjs orbitdb TASK HISTORY.
// PleachPeer.java says what goes over standard input and output; TwoNodes.java does the same work.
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
const say = answer => process.stdout.write(JSON.stringify(answer) + '\n');

const [, task, file] = process.argv.slice(2);
const texts = JSON.parse(fs.readFileSync(file, 'utf8')).txns.map(({ patches }) => patches[0][2]);

// Every part is named, so that none of Helia's own is used: no bootstrap, DHT, mDNS, gateways or
// delegated routing. Blocks, heads and index lie in LevelDB, which OrbitDB does not force to disk.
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

// A log of keys and values: the kind of database that does least for an entry.
async function startGiver(first) {
  const node = await startNode();
  const db = await node.orbitdb.open('notes', { type: 'keyvalue' });
  for (const [i, text] of first.entries()) await db.put('note' + i, { text });
  return { ...node, db };
}

// Returns when the taker has all that the giver has.
async function join(taker, giver) {
  await taker.libp2p.dial(giver.libp2p.getMultiaddrs());
  const db = await taker.orbitdb.open(giver.db.address, { sync: false });
  const joined = once(db.events, 'join');
  await db.sync.start();
  await joined;
  return db;
}

// By task: what is prepared once. It returns what prepares a run, which returns the run and its end.
const tasks = {
  async fill() {
    const giver = await startGiver(texts);
    return async () => {
      const taker = await startNode();
      const run = async () => {
        const all = await (await join(taker, giver)).all();
        const shown = new Map(all.map(({ key, value }) => [key, value.text]));
        return texts.map((_, i) => shown.get('note' + i));
      };
      return { run, end: taker.stop };
    };
  },
  async follow() {
    return async () => {
      const giver = await startGiver(['']);
      const taker = await startNode();
      const db = await join(taker, giver);
      // What is published before the giver knows of the taker reaches nobody.
      const { pubsub } = giver.libp2p.services;
      while (pubsub.getSubscribers(db.address).length === 0) await setTimeout(10);
      const run = async () => {
        const told = [];
        for (const text of texts) {
          const update = once(db.events, 'update');
          await giver.db.put('note0', { text });
          told.push((await update)[0].payload.value.text);
        }
        return told;
      };
      return { run, end: () => giver.stop().then(taker.stop) };
    };
  },
};

// Processor time of this thread, where Node tells it, and of the process, in milliseconds.
const clocks = () =>
  [process.threadCpuUsage?.() ?? process.cpuUsage(), process.cpuUsage()].map(
    ({ user, system }) => (user + system) / 1000,
  );

const prepare = await tasks[task]();
say({});
for await (const _ of readline.createInterface({ input: process.stdin })) {
  const { run, end } = await prepare();
  globalThis.gc?.();
  const [thread, all] = clocks();
  const shown = await run();
  const [threadAfter, allAfter] = clocks();
  say({ ms: threadAfter - thread, all: allAfter - all, bytes: await end(), text: shown.join('\n') });
}
process.exit(0);
