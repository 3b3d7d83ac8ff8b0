/** Sends a person's waiting lots in order, for as long as their session lasts. */
import { computed, signal } from '@preact/signals'
import type { App } from '../../../base/app.ts'
import { messageOf } from '../../../base/errors.ts'
import { useApp } from '../../../base/ui/app-context.ts'
import { deliver } from './deliver.ts'
import { adoptMergedEntries } from './merged-owners.ts'
import { deleteOrphans, reloadEntries, storeName, unsentEntries } from './store.ts'

const retryMs = 5_000
/** A connection that dies during an upload reports nothing for minutes, so a step this old is started again. */
const stalledMs = 90_000

class Sender {
  readonly ownerId: string
  readonly entries = computed(() => unsentEntries.value.filter(({ ownerId }) => ownerId === this.ownerId))
  /** Why the waiting entries are not leaving. */
  readonly obstacle = signal<string | undefined>(undefined)
  /** The id of the entry in this tab's open form. */
  readonly openId = signal<string | undefined>(undefined)
  readonly #app: App
  #run: Promise<void> | undefined
  #turn = 0
  #timer = 0

  constructor(app: App) {
    this.#app = app
    this.ownerId = app.identity?.id ?? ''

    const ending = new AbortController()
    const options = { signal: ending.signal }
    app.session.on('live', () => {
      this.#resume()
      void this.#followMerges()
    })
    app.session.on('state', ({ name }) => name === 'closed' && ending.abort())
    document.addEventListener('visibilitychange', () => this.#resume(), options)
    window.addEventListener('storage', ({ key }) => key === storeName && this.#followOtherTab(), options)

    void this.send().then(deleteOrphans)
    void this.#followMerges()
  }

  /** Resolves when nothing waits any more, or the server is out of reach. */
  send(): Promise<void> {
    this.#run ??= this.#sendAll(++this.#turn)
    return this.#run
  }

  /** Hidden tabs leave the work to the visible one, which saves a weak connection from repeated uploads. */
  #resume(): void {
    if (!document.hidden) void this.send()
  }

  async #followMerges(): Promise<void> {
    await reloadEntries()
    if (await adoptMergedEntries(this.#app.http, this.ownerId)) this.#resume()
  }

  /** The other tab sends what it has saved. This one takes over if that tab falls silent. */
  #followOtherTab(): void {
    void reloadEntries()
    if (this.#run === undefined) this.#restartAfter(retryMs)
  }

  #restartAfter(delayMs: number): void {
    window.clearTimeout(this.#timer)
    this.#timer = window.setTimeout(() => {
      this.#run = undefined
      this.#resume()
    }, delayMs)
  }

  async #sendAll(turn: number): Promise<void> {
    await reloadEntries()
    try {
      while (turn === this.#turn && this.#app.session.state.name !== 'closed') {
        const entry = this.entries.value.find(({ state }) => state === 'waiting')
        if (entry === undefined) break

        this.#restartAfter(stalledMs)
        await deliver(this.#app, entry)
        this.obstacle.value = undefined
      }
      if (turn === this.#turn) window.clearTimeout(this.#timer)
      this.obstacle.value = undefined
    } catch (error) {
      if (turn !== this.#turn) return
      this.obstacle.value = messageOf(error)
      this.#restartAfter(retryMs)
    } finally {
      if (turn === this.#turn) this.#run = undefined
    }
  }
}

const senders = new WeakMap<App['session'], Sender>()

/** The first use in a session starts sending. */
export function useSender(): Sender {
  const app = useApp()
  const sender = senders.get(app.session) ?? new Sender(app)
  senders.set(app.session, sender)
  return sender
}
