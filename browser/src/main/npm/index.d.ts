/** What calls fail with. */
export class PleachError extends Error {
  /**
   * - `DuplicateId`: there is a document with this `_id`
   * - `InvalidArgument`, `InvalidQuery`, `InvalidDocument`, `InvalidJson`: the message names the value and what to
   *   write; `InvalidDocument` also says what the schema of the collection refuses
   * - `UnknownCollection`, `UnknownDatabase`: not known here, or not yet
   * - `NotAMember`, `NotAllowed`: of a closed database: this device has no role yet, which
   *   `awaitCollection` waits for, or none that allows it
   * - `BulkWrite`: some of several writes failed; what the others did stays
   * - `Unavailable`: no connected peer has the bytes of an attachment
   * - `Timeout`: others did not answer in time
   * - `Interrupted`: the tab that kept the data was closed during a change: look whether it was made
   * - `Store`: the browser cannot store more, or refuses to
   * - `Unsupported`: the page is served without https, or the browser is too old
   * - `InvalidState`: the call makes no sense now, as the message says
   */
  readonly kind: 'DuplicateId' | 'InvalidArgument' | 'InvalidQuery' | 'InvalidDocument' | 'InvalidJson' |
    'UnknownCollection' | 'UnknownDatabase' | 'NotAMember' | 'NotAllowed' | 'BulkWrite' | 'Unavailable' | 'Timeout' |
    'Interrupted' | 'Store' | 'Unsupported' | 'InvalidState' | (string & {})
}

// ---------------------------------------------------------------- values

/** An ObjectId of MongoDB. */
export class ObjectId {
  constructor (hex: string)
  readonly hex: string
}

/** A number that keeps all its decimal digits, up to 34: `new Decimal('12.50')`. */
export class Decimal {
  constructor (text: string | number)
  readonly text: string
}

/** A UUID: `new Uuid(crypto.randomUUID())`. */
export class Uuid {
  constructor (text: string)
  readonly text: string
}

/** What a document holds of a file: its bytes are stored beside it. */
export class Attachment {
  private constructor ()
  /** Media type, such as `image/jpeg`. */
  readonly type: string
  /** Bytes. */
  readonly length: number
}

export type Id = string | number | bigint | Date | Uuid | ObjectId | Uint8Array

/** A document that is stored: one without an `_id` of its own has got a text of 20 characters. */
export type WithId<T> = T extends { _id: any } ? T : T & { _id: string }

/** A document to insert: fields that are `undefined` are left out. */
export type OptionalId<T> = T extends { _id: any } ? T : T & { _id?: Id }

/** The new fields of a document, which keeps its `_id`. */
export type Replacement<T> = Omit<T, '_id'> & { _id?: WithId<T>['_id'] }

// ---------------------------------------------------------------- filters and updates

type Element<V> = V extends readonly (infer E)[] ? E : V
type Pattern<V> = V extends string ? RegExp : never

/** A path to a part of a field, such as `address.city`. */
type Path = `${string}.${string}`

export interface Operators<V> {
  $eq?: V | null
  $ne?: V | null
  $gt?: V
  $gte?: V
  $lt?: V
  $lte?: V
  $in?: readonly (V | Pattern<V> | null)[]
  $nin?: readonly (V | Pattern<V> | null)[]
  $exists?: boolean
  $type?: string | number | readonly (string | number)[]
  $mod?: [divisor: number, remainder: number]
  /** In the syntax of RE2: no lookahead, no back references. */
  $regex?: string | RegExp
  $options?: string
  $size?: number
  $all?: readonly V[]
  $elemMatch?: Operators<V> | (V extends object ? Filter<V> : never)
  $not?: Operators<V> | RegExp
}

export type Condition<V> = V | Element<V> | Pattern<Element<V>> | Operators<Element<V>> | null

/** Which documents are meant, as in MongoDB. A field that is `undefined` is refused: it would match all. */
export type Filter<T = any> = { [F in keyof T]?: Condition<T[F]> } & { [path: Path]: any } & {
  _id?: Condition<WithId<T>['_id']>
  $and?: readonly Filter<T>[]
  $or?: readonly Filter<T>[]
  $nor?: readonly Filter<T>[]
}

type Fields<T> = { [F in keyof T]?: T[F] } & { [path: Path]: any }
type FieldsOf<T, Kind, Value> = { [F in keyof T as NonNullable<T[F]> extends Kind ? F : never]?: Value } & { [path: Path]: Value }
type Lists<T, More = never> =
  { [F in keyof T as NonNullable<T[F]> extends readonly any[] ? F : never]?: Element<NonNullable<T[F]>> | More } & { [path: Path]: any }

/** What changes, as in MongoDB, and concurrent changes are merged: docs/CONFLICTS.md says how. */
export interface Update<T = any> {
  $set?: Fields<T>
  $setOnInsert?: Fields<T>
  $unset?: { [F in keyof T]?: any } & { [path: Path]: any }
  $rename?: { [F in keyof T]?: string } & { [path: Path]: string }
  $min?: Fields<T>
  $max?: Fields<T>
  $currentDate?: FieldsOf<T, Date, true | { $type: 'date' }>
  /** Increments of several people add up. */
  $inc?: FieldsOf<T, number | bigint, number | bigint>
  $mul?: FieldsOf<T, number, number>
  $push?: Lists<T, { $each: readonly any[], $position?: number, $slice?: number, $sort?: 1 | -1 | object }>
  $addToSet?: Lists<T, { $each: readonly any[] }>
  $pull?: Lists<T, object>
  $pullAll?: { [F in keyof T]?: T[F] } & { [path: Path]: any }
  $pop?: Lists<T, 1 | -1>
  /** Moves an element of a list: `{ $from: 0, $to: 2 }`. */
  $move?: Lists<T, { $from: number, $to: number }>
  /** Changes a text, letter by letter: see {@link Collection.text}. */
  $editText?: FieldsOf<T, string, string | object>
  /** Adds a node to a tree: docs/TREES.md. */
  $addNode?: { [path: string]: object }
  $moveNode?: { [path: string]: object }
}

export type Direction = 1 | -1 | 'asc' | 'desc' | 'ascending' | 'descending'
export type Order = string | { [path: string]: Direction } | Map<string, Direction> | (string | [string, Direction])[]

export interface UpdateOptions {
  /** Insert a document if none matches. */
  upsert?: boolean
  /** Which elements of lists `$[name]` means in the paths of the update. */
  arrayFilters?: object[]
}

export interface FindOneAndOptions extends UpdateOptions {
  sort?: Order
  /** `before`, unless said otherwise, as in MongoDB. */
  returnDocument?: 'before' | 'after'
}

export interface UpdateResult {
  matchedCount: number
  modifiedCount: number
  upsertedCount: number
  upsertedId: Id | null
}

export type Operation<T> =
  { insertOne: { document: OptionalId<T> } } |
  { updateOne: { filter: Filter<T>, update: Update<T> } & UpdateOptions } |
  { updateMany: { filter: Filter<T>, update: Update<T> } & UpdateOptions } |
  { replaceOne: { filter: Filter<T>, replacement: Replacement<T>, upsert?: boolean } } |
  { deleteOne: { filter: Filter<T> } } |
  { deleteMany: { filter: Filter<T> } }

// ---------------------------------------------------------------- collections

/** Ends what was begun. */
export type Stop = () => void

/** A query, which runs when it is awaited. Each method returns a new one. */
export interface Find<T = any> extends PromiseLike<T[]>, AsyncIterable<T> {
  sort (order: Order, direction?: Direction): Find<T>
  skip (count: number): Find<T>
  limit (count: number): Find<T>
  /** `{ title: 1 }` for these fields and the `_id`, `{ photo: 0 }` for all others. */
  project<P = any> (paths: { [path: string]: 0 | 1 | boolean }): Find<P>
  toArray (): Promise<T[]>
  /** How the query is answered: by which index, or by reading everything. */
  explain (): Promise<string>
  /**
   * Calls with the result now and whenever it has changed, here or elsewhere. Documents that are the same are the
   * same objects as before. In a closed database it begins once this device is admitted and has the collection.
   */
  observe (next: (documents: T[]) => void, failed?: (error: PleachError) => void): Stop
  /** The same, for RxJS (`from(find)`) and others that take observables. */
  subscribe (observer: ((documents: T[]) => void) | { next?: (documents: T[]) => void, error?: (error: any) => void }): { unsubscribe: Stop }
}

/** A change of a document. */
export interface Revision {
  commit: string
  /** Who wrote it: the key of one device, in hexadecimal. */
  author: string
  /** To the second, or the minute where somebody typed. */
  time?: Date
  /** The commits that it stands on. */
  parents: string[]
  /** False if its author had lost the right to write. */
  counts: boolean
}

/** Documents under a name. Functions are called as in MongoDB's driver for Node; comments say what differs. */
export interface Collection<T = any> {
  readonly collectionName: string
  /** Completes once the document is stored on this device; peers get it when they can be reached. */
  insertOne (document: OptionalId<T>): Promise<{ insertedId: WithId<T>['_id'] }>
  /** All or none. */
  insertMany (documents: readonly OptionalId<T>[]): Promise<{ insertedCount: number, insertedIds: { [place: number]: WithId<T>['_id'] } }>
  /** Unlike a cursor the query can be awaited: `const all = await todos.find()`. */
  find (filter?: Filter<T>, options?: { sort?: Order, skip?: number, limit?: number, projection?: { [path: string]: 0 | 1 | boolean } }): Find<WithId<T>>
  findOne (filter?: Filter<T>, options?: { sort?: Order, skip?: number, projection?: { [path: string]: 0 | 1 | boolean } }): Promise<WithId<T> | null>
  countDocuments (filter?: Filter<T>): Promise<number>
  estimatedDocumentCount (): Promise<number>
  distinct<F extends keyof WithId<T>> (path: F, filter?: Filter<T>): Promise<Element<WithId<T>[F]>[]>
  distinct (path: string, filter?: Filter<T>): Promise<any[]>
  updateOne (filter: Filter<T>, update: Update<T>, options?: UpdateOptions): Promise<UpdateResult>
  /** All documents or none, like `deleteMany`. */
  updateMany (filter: Filter<T>, update: Update<T>, options?: UpdateOptions): Promise<UpdateResult>
  /** Writes only what differs, so concurrent changes of other fields stay. */
  replaceOne (filter: Filter<T>, replacement: Replacement<T>, options?: { upsert?: boolean }): Promise<UpdateResult>
  deleteOne (filter: Filter<T>): Promise<{ deletedCount: number }>
  /** The filter is required: `{}` deletes all. */
  deleteMany (filter: Filter<T>): Promise<{ deletedCount: number }>
  /**
   * Erases the documents that match, and deleted ones that matched last, with their histories: for good, on all
   * devices, with what others have written into them meanwhile. In a closed database it takes an admin.
   */
  erase (filter: Filter<T>): Promise<{ erasedCount: number }>
  /** Erases all that the documents that match were before. They stay as they are; concurrent edits are kept. */
  forgetHistory (filter: Filter<T>): Promise<{ forgottenCount: number }>
  findOneAndUpdate (filter: Filter<T>, update: Update<T>, options?: FindOneAndOptions): Promise<WithId<T> | null>
  findOneAndReplace (filter: Filter<T>, replacement: Replacement<T>, options?: FindOneAndOptions): Promise<WithId<T> | null>
  findOneAndDelete (filter: Filter<T>, options?: { sort?: Order }): Promise<WithId<T> | null>
  bulkWrite (operations: readonly Operation<T>[], options?: { ordered?: boolean }): Promise<{
    insertedCount: number
    matchedCount: number
    modifiedCount: number
    deletedCount: number
    upsertedCount: number
    insertedIds: { [place: number]: any }
    upsertedIds: { [place: number]: any }
  }>

  /** Creates an index on this device, and returns its name. It serves both directions; none is unique. */
  createIndex (index: Order): Promise<string>
  /** All but the one on `_id`. */
  indexes (): Promise<{ name: string, key: { [path: string]: 1 }, isReady: boolean }[]>
  dropIndex (name: string): Promise<void>

  /** The JSON Schema that this device applies to what it writes; `{}` if there is none. */
  schema (): Promise<object>
  /** Sets it, or removes it without one. What comes from others is merged even if it does not fit. */
  setSchema (schema?: object): Promise<void>
  /** The documents that do not fit the schema, and why. */
  misfits (): Promise<{ _id: any, reason: string }[]>

  /**
   * Fields to which several people wrote different values concurrently, with all of them: first the one that shows.
   * The next `$set` of the field resolves it.
   */
  conflicts (filter?: Filter<T>): Promise<{ _id: any, path: string, values: any[] }[]>
  /** All changes of a document, each after those it stands on. */
  history (id: Id): Promise<Revision[]>
  /** A document as it was after this change, or after several that were made concurrently; null if it was not there. */
  at (id: Id, ...commits: string[]): Promise<WithId<T> | null>
  /** Writes what a document was then; without a commit, brings a deleted one back. Returns it. */
  restore (id: Id, ...commits: string[]): Promise<WithId<T>>

  /** A text that several people edit: concurrent changes are merged letter by letter. */
  text (id: Id, path: string): Text
}

// ---------------------------------------------------------------- texts

/** A piece of a text with equal marks. An array of them is a document of Quill's Delta. */
export interface Span {
  insert: string
  attributes?: { [mark: string]: any }
}

/** An edit in the form of Quill's Delta; an array of them goes through the text from its beginning. */
export type TextEdit =
  { insert: string, attributes?: { [mark: string]: any } } |
  { retain: number, attributes?: { [mark: string]: any } } |
  { delete: number }

/** A text in a document. A document or field that is not there is created by the first edit. Places count UTF-16 units. */
export interface Text {
  read (): Promise<string>
  /** With marks, such as `{ bold: true }`. */
  spans (): Promise<Span[]>
  /** Applies what somebody typed over the text that they saw; returns the text, with what others typed meanwhile. */
  merge (seen: string, typed: string): Promise<string>
  insert (at: number, text: string): Promise<Span[]>
  delete (at: number, count: number): Promise<Span[]>
  /** `mark(0, 5, { bold: true })`; null takes a mark away. */
  mark (at: number, count: number, attributes: { [mark: string]: any }): Promise<Span[]>
  edit (edits: readonly TextEdit[]): Promise<Span[]>
  /** The same if the text still is the one that was seen; otherwise changes nothing and returns null. */
  edit (edits: readonly TextEdit[], seen: string): Promise<Span[] | null>
  /** A name for the place behind a letter: it stays there, whatever others type. Share it by `shareValues`. */
  cursor (at: number): Promise<string>
  /** Where a cursor is now; null if its letter has not come here yet, or the history was forgotten since. */
  indexOf (cursor: string): Promise<number | null>
  /** Calls with the text now and after each change, here or elsewhere. */
  observe (next: (text: string, spans: Span[]) => void, failed?: (error: PleachError) => void): Stop
}

// ---------------------------------------------------------------- databases

export type Role = 'relay' | 'read' | 'write' | 'admin' | 'owner'

/** Of a closed database: a person with their devices, or an open invite. */
export interface Member {
  id: string
  name: string
  /** Null if removed. */
  role: Role | null
  /** The only collections that the member may write in; empty for all. */
  collections: string[]
  devices: { peer: string, name: string, isThis: boolean, isRemoved: boolean }[]
  isSelf: boolean
  /** Whether nobody has used the invite yet. */
  isInvited: boolean
  /** Until when the unused invite is valid. */
  expires?: Date
  /** Ids of open invites for further devices: `revoke` takes them. */
  invites: string[]
}

/** Null is for ever; 7 days if nothing is said. */
export interface Validity { expires?: Date | null }

export interface Database {
  /** Of an open database as secret as its contents: whoever has it may read and write. */
  readonly address: string
  readonly isClosed: boolean
  /** The collection of this name. The first call that uses it creates it if there is none. */
  collection<T = any> (name: string): Collection<T>
  createCollection<T = any> (name: string): Promise<Collection<T>>
  /** Those known here. */
  collections (): Promise<Collection[]>
  /** Completes once a collection that others created is known here; fails after the timeout, in ms, usually 30,000. */
  awaitCollection<T = any> (name: string, options?: { timeout?: number }): Promise<Collection<T>>
  /**
   * Takes a collection from this device alone, or from all that have the database; false if there is none. From
   * this device alone, its documents are deleted here: changes that no peer has are lost, the rest comes from peers
   * when it is used again. From all, they stay in the stores, and whoever uses it again gets them back.
   */
  dropCollection (name: string, options?: { everywhere?: boolean }): Promise<boolean>
  /** Ends syncing on this device. */
  leave (): Promise<void>

  /** A link by which others join an open database. */
  invite (): Promise<string>
  /** A link for one device, which becomes a member of a closed database. It is as secret as what it gives. */
  invite (terms: { role: Role, name?: string, collections?: string[] } & Validity): Promise<string>
  /** A link for another device of your own. */
  inviteOwnDevice (validity?: Validity): Promise<string>
  members (): Promise<Member[]>
  observeMembers (next: (members: Member[]) => void, failed?: (error: PleachError) => void): Stop
  /** Gives a member, by its name or id, another role. */
  grant (member: string, role: Role, options?: { collections?: string[] }): Promise<void>
  /** Removes a member with all its devices, or cancels an invite. */
  revoke (member: string): Promise<void>
  /** Removes one device, such as a lost one. */
  removeDevice (peer: string): Promise<void>
  /** Why this device has not become a member yet, though it was invited; null if it has. */
  trouble (): Promise<string | null>
  /**
   * The `_id`s, by collection, of documents with changes of this device that nobody else sees, because it lost the
   * right to write before others had them.
   */
  ownUncounted (): Promise<{ [collection: string]: any[] }>

  /** Sends a message to everybody who listens now, but not to this page. It is not stored, and may get lost. */
  publish (topic: string, message: any): Promise<void>
  /** Listens to messages; the peer that sent one is missing if it is another page of this browser. */
  subscribe (topic: string, next: (message: any, peer?: string) => void, failed?: (error: PleachError) => void): Stop
  /**
   * Shares values, such as a name and a cursor, as long as this page is open, and calls with those of others. Other
   * devices see all pages of a browser as one.
   */
  shareValues<V extends object = any> (topic: string, values: V, next: (others: { peer?: string, values: V }[]) => void,
    failed?: (error: PleachError) => void): { set (values: V): Promise<void>, stop: Stop }
}

export interface Status {
  /** The id of this browser among peers. */
  peer: string
  documents: number
  /** Who is connected; `behind` counts documents that still differ. */
  peers: { peer: string, isInSync: boolean, behind: number }[]
  /** What `addPeer` and invites have named. */
  addresses: { address: string, isConnected: boolean, lastError: string | null }[]
}

/** The peer of this site in this browser. */
export interface Pleach {
  databases (): Promise<Database[]>
  createDatabase (options?: { closed?: false } | { closed: true, owner?: string }): Promise<Database>
  /** Joins by an invite, or by the address of an open database. Joining again returns the database. */
  join (invite: string, options?: { device?: string }): Promise<Database>
  /** Keeps a peer up to date from now on, such as `/dns4/example.org/tcp/443/wss`. */
  addPeer (address: string): Promise<void>
  removePeer (address: string): Promise<boolean>
  status (): Promise<Status>
  /** Completes once what connected peers had is here, and what was here is there; fails after the timeout in ms. */
  awaitInSync (options?: { timeout?: number }): Promise<void>
  /** Stores a file, bytes or a text; documents hold what this returns. */
  putAttachment (data: Blob | ArrayBuffer | ArrayBufferView | string, options?: { type?: string }): Promise<Attachment>
  /**
   * The bytes of an attachment. Those that are not on this device come from connected peers, and stay. While none has
   * them it tries again; no try begins after the timeout in ms, usually 10,000.
   */
  getAttachment (attachment: Attachment, options?: { timeout?: number }): Promise<Blob>
  /** Clears this device's files of what was erased. It happens by itself half a minute after an erasure. */
  compact (): Promise<void>
  close (): void
}

/** Opens the peer of this site, or of a folder in Node. All tabs share one, and each name has its own data. */
export function open (options?: {
  name?: string
  /** In Node: where its files are, by default `pleach/NAME` in the current folder. */
  folder?: string
  /** Addresses as `addPeer` takes them. */
  peers?: string[]
  /** Signalling servers, such as `wss://signal.example.org`: pages that use the same one connect directly. */
  signals?: string[]
  /** False if you call `navigator.storage.persist()` yourself: Firefox asks the person. */
  persist?: boolean
}): Promise<Pleach>
