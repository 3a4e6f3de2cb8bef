// Calls every route through a generated client. A status other than 200 or an invalid response throws.
import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import createClient from 'openapi-fetch';
import type { paths } from './pleach.mjs';
import { uncalledPaths, validation } from './validation.mjs';

const [nodeUrl, hostUrl, token, hostToken] = process.argv.slice(2);

function connect(baseUrl: string) {
  const client = createClient<paths>({ baseUrl, headers: { Authorization: `Bearer ${token}` } });
  client.use(validation);
  return client;
}

const { POST } = connect(nodeUrl);
const host = connect(hostUrl);
const { peerId: peer, listen: [address] } = (await host.POST('/v2/p2p/info', { body: {} })).data!;
const database = 'typescript';
const todos = { database, collection: 'todos' };

async function checkDatabase() {
  await POST('/v2/database/create', { body: { databaseName: 'draft', name: 'Alice', recoverable: true } });
  await POST('/v2/database/rename', { body: { database: 'draft', databaseName: database } });
  await POST('/v2/database/list', { body: {} });
  await POST('/v2/database/address', { body: { database } });
  await POST('/v2/database/share', { body: { database } });
  await POST('/v2/database/keep', { body: { database } });
  await POST('/v2/collection/create', { body: todos });
  await POST('/v2/collection/restore', { body: todos });
  await POST('/v2/collection/list', { body: { database } });
  assert.equal((await POST('/v2/collection/declare-complete', { body: todos })).data?.state, 'here');
  assert.equal((await POST('/v2/database/declare-complete', { body: { database } })).data?.complete, true);
  await POST('/v2/collection/rules', { body: { ...todos, rules: { fields: { price: 'admin' } } } });
}

async function checkDocuments() {
  await POST('/v2/doc/insert', { body: { ...todos, document: { _id: 0, n: 0 } } });
  await POST('/v2/doc/insert', { body: { ...todos, document: [{ _id: 1, n: 0 }, { _id: 2, n: 2 }] } });
  const found = await POST('/v2/doc/find', { body: { ...todos, filter: { n: 0 }, sort: { _id: 1 } } });
  assert.deepEqual(found.data, [{ _id: 0, n: 0 }, { _id: 1, n: 0 }]);
  assert.equal((await POST('/v2/doc/count', { body: todos })).data?.count, 3);
  assert.deepEqual((await POST('/v2/doc/distinct', { body: { ...todos, path: 'n' } })).data, [0, 2]);
  const imported = await POST('/v2/doc/import', { body: { ...todos, documents: [{ _id: 3 }, { _id: 2 }] } });
  assert.equal(imported.data?.refused[0].index, 1);
  await POST('/v2/doc/aggregate', { body: { ...todos, stages: [{ $count: 'all' }] } });
  await POST('/v2/doc/replace', { body: { ...todos, filter: { _id: 4 }, document: { note: 'a' }, upsert: true } });
  await POST('/v2/doc/spans', { body: { ...todos, id: 4, path: 'note' } });
  const five = { ...todos, filter: { _id: 5 } };
  await POST('/v2/doc/bulk-write', { body: { ...todos, operations: [{ insertOne: { document: { _id: 5 } } }] } });
  await POST('/v2/doc/find-one-and-update', { body: { ...five, update: { $set: { n: 5 } } } });
  await POST('/v2/doc/find-one-and-replace', { body: { ...five, document: { n: 6 } } });
  const position = (await POST('/v2/doc/changes', { body: todos })).data!.at(-1)!.position;
  assert.deepEqual((await POST('/v2/doc/find-one-and-delete', { body: five })).data?.document, { _id: 5, n: 6 });
  const changes = await POST('/v2/doc/changes', { body: { ...todos, position, maxAwaitTimeMS: 1000 } });
  assert.deepEqual(changes.data?.map(({ kind, _id }) => [kind, _id]), [['deleted', 5]]);
  await POST('/v2/collection/schema', { body: { ...todos, schema: { required: ['n'] } } });
  assert.equal((await POST('/v2/collection/schema-violations', { body: todos })).data?.length, 2);
  await POST('/v2/collection/schema', { body: { ...todos, schema: {} } });
  const index = { ...todos, paths: ['n'], collation: { locale: 'de' } };
  assert.equal((await POST('/v2/index/create', { body: index })).data?.ready, true);
  await POST('/v2/index/list', { body: todos });
  await POST('/v2/index/drop', { body: index });
  // @ts-expect-error The compiler and the node both reject the misspelled field.
  await assert.rejects(POST('/v2/doc/delete', { body: { ...todos, fitler: {} } }), /400.*did you mean 'filter'/);
}

async function checkHistory() {
  const one = { ...todos, id: 1 };
  const updated = await POST('/v2/doc/update', { body: { ...todos, filter: { _id: 1 }, update: { $set: { n: 1 } } } });
  const { commits } = updated.data!;
  await POST('/v2/doc/revert', { body: { database, commits } });
  await POST('/v2/doc/history', { body: { ...one, path: 'n' } });
  assert.deepEqual((await POST('/v2/doc/at', { body: { ...one, heads: commits } })).data, [{ _id: 1, n: 1 }]);
  await POST('/v2/doc/diff', { body: { ...one, from: commits } });
  await POST('/v2/doc/conflicts', { body: { ...one, path: 'n' } });
  await POST('/v2/doc/delete', { body: { ...todos, filter: { _id: 1 } } });
  await POST('/v2/doc/restore', { body: one });
}

async function checkAttachments() {
  const stored = await POST('/v2/attachment/put', {
    params: { query: { type: 'text/plain' } },
    headers: { 'Content-Type': 'application/octet-stream' },
    body: 'hedge',
    bodySerializer: (content) => content,
  });
  const body = { attachment: stored.data! };
  assert.equal((await POST('/v2/attachment/get', { body, parseAs: 'text' })).data, 'hedge');
  await POST('/v2/attachment/erase', { body });
}

async function checkHosting() {
  await POST('/v2/database/host', { body: { database, address, hostToken } });
  assert.equal((await host.POST('/v2/database/users', { body: {} })).data?.length, 1);
  const { user } = (await host.POST('/v2/user/list', { body: {} })).data![0];
  assert.equal((await host.POST('/v2/user/show', { body: { user } })).data?.addresses.length, 1);
  assert.equal((await host.POST('/v2/user/quota', { body: { user, bytesMax: '2GB' } })).data?.bytesMax, 2e9);
  assert.equal((await host.POST('/v2/user/block', { body: { user: 'other' } })).data?.blocked, true);
  assert.deepEqual((await host.POST('/v2/user/delete', { body: { user: 'other' } })).data?.deleted, []);
  assert.equal((await host.POST('/v2/user/unblock', { body: { user: 'other' } })).data?.blocked, false);
  await POST('/v2/database/unhost', { body: { database, address, hostToken, discardUnsent: true } });
}

async function checkMove() {
  const ann = { user: 'ann', hostToken: 'ann.' + createHmac('sha256', hostToken).update('ann').digest('hex') };
  const { listen: [nodeAddress] } = (await POST('/v2/p2p/info', { body: {} })).data!;
  const created = await POST('/v2/database/create', { body: { databaseName: 'moving', private: false } });
  await POST('/v2/database/host', { body: { database: 'moving', address, hostToken: ann.hostToken } });
  const { data } = await host.POST('/v2/user/move', { body: { ...ann, address: nodeAddress } });
  assert.deepEqual(data?.moved, [created.data!.address]);
}

async function checkPeers() {
  const shared = { database: 'shared', collection: 'notes' };
  const created = await POST('/v2/database/create', { body: { databaseName: shared.database, private: false } });
  await POST('/v2/collection/create', { body: shared });
  await host.POST('/v2/database/join', { body: { address: created.data!.address } });
  await POST('/v2/p2p/connect', { body: { address } });
  await POST('/v2/p2p/replicator/add', { body: { address } });
  await POST('/v2/sync', { body: { timeout: 2 } });
  assert.ok((await POST('/v2/database/sync', { body: { database: shared.database, timeout: 2 } })).data?.outcome);
  assert.equal((await POST('/v2/status', { body: {} })).data?.replicators?.[0].address, address);
  assert.ok((await host.POST('/v2/status', { body: {} })).data?.pools?.length);
  await POST('/v2/p2p/peers', { body: {} });
  await POST('/v2/database/devices', { body: { database: shared.database } });
  await POST('/v2/database/sync-state', { body: { database } });
  await POST('/v2/collection/status', { body: shared });
  assert.ok((await POST('/v2/diagnose', { body: { text: true } })).data?.text);
  await POST('/v2/p2p/storage-peers', { body: { peers: [peer] } });
  await POST('/v2/p2p/pubsub/publish', { body: { topic: 'news', text: 'hello' } });
  await POST('/v2/p2p/replicator/pause', { body: { address } });
  await POST('/v2/p2p/replicator/list', { body: {} });
  await POST('/v2/p2p/replicator/resume', { body: { address } });
  await POST('/v2/p2p/replicator/remove', { body: { address } });
  await POST('/v2/p2p/disconnect', { body: { peer } });
}

async function checkSubscriptions() {
  const notes = { database: 'shared', collection: 'notes', wait: 0 };
  await POST('/v2/subscription/add', { body: { ...notes, name: 'new', filter: { n: 0 } } });
  await POST('/v2/subscription/peer', { body: { ...notes, peer, filter: { n: 0 } } });
  await POST('/v2/subscription/cache', { body: { ...notes, documents: 5 } });
  assert.deepEqual((await POST('/v2/subscription/list', { body: notes })).data?.subscriptions, { new: { n: 0 } });
  assert.equal((await POST('/v2/subscription/scan-hosts', { body: { enabled: false } })).data?.enabled, false);
  await POST('/v2/subscription/fetch', { body: { ...notes, id: 1 } });
  await POST('/v2/subscription/query', { body: { ...notes, filter: {} } });
  await POST('/v2/subscription/remove', { body: { ...notes, name: 'new' } });
  await POST('/v2/subscription/sync-all', { body: notes });
}

async function checkMembers() {
  await POST('/v2/database/invite', { body: { database, role: 'read', name: 'Bob' } });
  const members = (await POST('/v2/database/members', { body: { database } })).data!;
  const bob = { database, member: members.find((member) => member.name === 'Bob')!.id };
  await POST('/v2/database/invite-device', { body: { database, member: members.find((member) => member.self)!.id } });
  await POST('/v2/database/grant', { body: { ...bob, role: 'write' } });
  const removal = (await POST('/v2/database/revoke', { body: { ...bob, syncTimeout: 5 } })).data!;
  assert.equal(removal.synced, true);
  await POST('/v2/database/revoked-writes', { body: bob });
  await POST('/v2/database/accept-writes', { body: bob });
  await POST('/v2/database/uncounted', { body: { database } });
}

async function checkRecoveryLink() {
  const late = { database: 'late' };
  await POST('/v2/database/create', { body: { databaseName: late.database, recoverable: false } });
  const { recoveryLink } = (await POST('/v2/database/prepare-recovery-link', { body: late })).data!;
  const added = (await POST('/v2/database/add-recovery-link', { body: { ...late, recoveryLink } })).data!;
  assert.equal(added.recoverable, true);
}

async function checkSignOut() {
  const { link } = (await POST('/v2/database/invite', { body: { database, role: 'write' } })).data!;
  await host.POST('/v2/database/join', { body: { address: link, databaseName: database } });
  const timeout = AbortSignal.timeout(120_000);
  while (!(await host.POST('/v2/database/address', { body: { database } })).data?.role) {
    assert.ok(!timeout.aborted, 'the invited node did not become a member');
    await host.POST('/v2/sync', { body: { timeout: 2 } });
  }
  const signOut = (await host.POST('/v2/database/sign-out', { body: { database, syncTimeout: 0 } })).data!;
  assert.equal(signOut.synced, false);
}

async function checkRemovals() {
  await POST('/v2/collection/retention', { body: { ...todos, period: '30d' } });
  for (const dryRun of [true, false]) {
    await POST('/v2/doc/purge-history', { body: { ...todos, filter: {}, dryRun } });
    await POST('/v2/doc/erase', { body: { ...todos, filter: {}, dryRun } });
    await POST('/v2/collection/erase', { body: { ...todos, dryRun } });
  }
  await POST('/v2/collection/drop', { body: { database: 'shared', collection: 'notes' } });
  await POST('/v2/database/leave', { body: { database: 'shared' } });
  await POST('/v2/database/delete', { body: { database } });
  await POST('/v2/status', { body: { roots: false } });
  await POST('/v2/compact', { body: {} });
}

await checkDatabase();
await checkDocuments();
await checkHistory();
await checkAttachments();
await checkHosting();
await checkPeers();
await checkSubscriptions();
await checkMembers();
await checkRecoveryLink();
await checkSignOut();
await checkRemovals();
await checkMove();
assert.deepEqual([...uncalledPaths], [], `add calls to client.mts for: ${[...uncalledPaths]}`);
