/**
 * Keeps lots and pictures on the device until the server has them. All tabs share them through IndexedDB. If that is blocked
 * or full, they last in memory until the page is closed, and `isOnlyInMemory` says so.
 *
 *   draft ──► waiting ──► removed, or `sent` with a note
 *               ▲  └────► refused
 *               └───────────┘
 */
import { computed, effect, signal } from '@preact/signals'
import type { LotImage } from '../../../../../protocol/auctions/lot-details.ts'
import type { HttpRequestOf } from '../../../../../protocol/http/http-bodies.ts'
import type { AuctionId, RequestId, SaleId } from '../../../../../protocol/ids.ts'
import { newId } from '../../../../core/index.ts'
import { saveWaitingCount } from '../../../account/waiting-lots.tsx'
import { localStore } from '../../../base/storage.ts'
import type { ScaledPicture } from '../../picture-upload.ts'
import type { NewLotValues } from '../lot-values.ts'

interface Entry {
  readonly id: string
  /** Only this person's session sends the entry. Other staff must take it over first. */
  readonly ownerId: string
  /** Epoch ms. Entries are sent in this order. */
  readonly savedAt: number
  /** Changes with each write, so that a tab notices another tab's. */
  readonly revision?: string
  readonly state: 'draft' | 'waiting' | 'refused' | 'sent'
  /** Why the entry was refused, or what its owner must know now that it is sent. */
  readonly note?: string | undefined
  readonly lot: string
  readonly title: string
  readonly images: readonly LotImage[]
}

/** Stored before its request leaves, so that a lot whose response was lost is never sent under a second number. */
export interface Attempt {
  readonly number: string
  readonly key: RequestId
  /** The version of the withdrawn lot whose number is reused, or 0. */
  readonly afterVersion: number
}

export interface UnsentLot extends Entry {
  readonly kind: 'lot'
  readonly saleId: SaleId
  /** The currency in which its amounts were typed. Release 0.11.0 stored none. */
  readonly currency?: string
  /** The form's text, for editing. */
  readonly values: Omit<NewLotValues, 'images'>
  /** A number that its owner typed is never replaced. */
  readonly isNumberTyped: boolean
  /** The request without its pictures. A draft has none. */
  readonly request?: HttpRequestOf<'createLot'>
  /** Epoch ms, for a lot with a closing time of its own. */
  readonly closesAt?: number | undefined
  readonly attempt?: Attempt | undefined
  /** Numbers that the server has refused as taken. */
  readonly taken?: readonly string[]
}

/** New pictures for a lot that the server has. */
export interface UnsentPictures extends Entry {
  readonly kind: 'pictures'
  readonly auctionId: AuctionId
  /** The addresses of the lot's pictures before the edit. */
  readonly before: readonly string[]
  readonly reason?: string
}

export type Unsent = UnsentLot | UnsentPictures

/** Deployments under different paths share one origin. */
export const storeName = `martillo.unsent:${location.pathname}`
/** A picture that no entry names may still be in an open form for this long. */
const orphanMs = 7 * 86_400_000

const stored = signal<readonly Unsent[]>([])
/** Writes that the browser refused, by id. `undefined` is a removal. */
const unstored = signal<ReadonlyMap<string, Unsent | undefined>>(new Map())
const unstoredPictures = new Map<string, ScaledPicture>()

/** Everybody's entries, oldest first. */
export const unsentEntries = computed(() =>
  [...stored.value.filter(({ id }) => !unstored.value.has(id)), ...unstored.value.values()]
    .filter((entry) => entry !== undefined)
    .sort((one, other) => one.savedAt - other.savedAt),
)

export const isOnlyInMemory = computed(() =>
  unsentEntries.value.some(
    ({ id, images, state }) =>
      state !== 'sent' && (unstored.value.has(id) || images.some(({ url }) => unstoredPictures.has(url))),
  ),
)

effect(() => {
  if (!isOnlyInMemory.value) return
  const warn = (event: Event): void => event.preventDefault()
  window.addEventListener('beforeunload', warn)
  return () => window.removeEventListener('beforeunload', warn)
})

let database: Promise<IDBDatabase> | undefined

function openDatabase(): Promise<IDBDatabase> {
  return new Promise((resolve, reject) => {
    const request = indexedDB.open(storeName)
    request.onupgradeneeded = (): void => {
      request.result.createObjectStore('entries', { keyPath: 'id' })
      request.result.createObjectStore('pictures')
    }
    request.onsuccess = (): void => resolve(request.result)
    request.onerror = (): void => reject(request.error)
  })
}

/** Resolves with the request's result once the transaction is on disk. */
async function transact<Result>(
  name: 'entries' | 'pictures',
  run: (store: IDBObjectStore) => IDBRequest<Result>,
): Promise<Result> {
  try {
    database ??= openDatabase()
    const transaction = (await database).transaction(name, 'readwrite', { durability: 'strict' })
    const request = run(transaction.objectStore(name))
    return await new Promise((resolve, reject) => {
      transaction.oncomplete = (): void => resolve(request.result)
      transaction.onabort = (): void => reject(transaction.error)
    })
  } catch (error) {
    // A phone may close the connection of a page that is in the background.
    database = undefined
    throw error
  }
}

let lastWork: Promise<unknown> = Promise.resolve()

/** Keeps this tab's reads and writes of entries in order, whether they end on disk or in memory. */
function runInTurn<Result>(work: () => Promise<Result>): Promise<Result> {
  const result = lastWork.then(work)
  lastWork = result.catch(() => undefined)
  return result
}

function setStored(entries: readonly Unsent[]): void {
  stored.value = entries
  saveWaitingCount(entries.filter(({ state }) => state !== 'sent').length)
}

export function reloadEntries(): Promise<void> {
  return runInTurn(async () => {
    await transact<Unsent[]>('entries', (store) => store.getAll()).then(setStored, () => undefined)
  })
}

async function write(id: string, next: Unsent | undefined, seen?: Unsent): Promise<boolean> {
  const isSeen = (found: Unsent | undefined): boolean =>
    seen === undefined || found?.revision === seen.revision
  if (!isSeen(unsentEntries.value.find((entry) => entry.id === id))) return false

  const entry = next && { ...next, revision: newId() }
  const inMemory = new Map(unstored.value)
  const wasInMemory = inMemory.delete(id)
  try {
    const found = await transact<Unsent | undefined>('entries', (store) => {
      const request = store.get(id)
      request.onsuccess = (): void => {
        if (!wasInMemory && !isSeen(request.result)) return
        store.delete(id)
        if (entry) store.put(entry)
      }
      return request
    })
    const isWritten = wasInMemory || isSeen(found)
    setStored(stored.value.filter((one) => one.id !== id).concat((isWritten ? entry : found) ?? []))
    if (!isWritten) return false
    // The other tabs get a `storage` event.
    if (entry?.state !== 'draft' || found?.state !== 'draft') localStore.setItem(storeName, newId())
  } catch {
    inMemory.set(id, undefined).set(entry?.id ?? id, entry)
  }
  unstored.value = inMemory
  return true
}

/** For an entry that no other tab changes, because a form of this tab holds it. `undefined` removes it. */
export async function putEntry(id: string, entry: Unsent | undefined): Promise<void> {
  await runInTurn(() => write(id, entry))
}

/** Replaces or removes an entry. Resolves with `false`, and changes nothing, if it has changed since it was `seen`. */
export const replaceEntry = (seen: Unsent, next: Unsent | undefined): Promise<boolean> =>
  runInTurn(() => write(seen.id, next, seen))

export const isUnsent = ({ url }: LotImage): boolean => url.startsWith('unsent:')

/** Returns the address that stands for the picture until it is uploaded. */
export async function putPicture(picture: ScaledPicture): Promise<string> {
  const url = `unsent:${Date.now()}:${newId()}`
  await transact('pictures', (store) => store.put(picture, url)).catch(() =>
    unstoredPictures.set(url, picture),
  )
  return url
}

/** Resolves with `undefined` if the picture is lost. Rejects if the storage fails, because a later read may still find it. */
export const readPicture = async (url: string): Promise<ScaledPicture | undefined> =>
  unstoredPictures.get(url) ?? (await transact('pictures', (store) => store.get(url)))

/** Deletes those of the pictures that no entry needs. */
export async function releasePictures(images: readonly LotImage[]): Promise<void> {
  const needed = new Set(unsentEntries.value.flatMap((entry) => entry.images.map(({ url }) => url)))
  for (const { url } of images.filter(isUnsent))
    if (!needed.has(url) && !unstoredPictures.delete(url))
      await transact('pictures', (store) => store.delete(url)).catch(() => undefined)
}

/** Deletes old pictures that were removed from a form, or whose form was never saved. */
export async function deleteOrphans(): Promise<void> {
  try {
    const old = IDBKeyRange.upperBound(`unsent:${Date.now() - orphanMs}`)
    const urls = await transact('pictures', (store) => store.getAllKeys(old))
    const entries = await transact<Unsent[]>('entries', (store) => store.getAll())
    if (entries.length === 0) await releasePictures(urls.map((url) => ({ url: String(url) })))
  } catch {
    // A browser without storage has nothing to delete.
  }
}
