/** A server's side of text messages: the account, whom a number signs in, and the texts that do not pass the notifier. */
import type { Drill } from '../../../lib/runtime/drill.ts'
import { parseMobile } from '../../../lib/texts/numbers.ts'
import { type CountedText, sendText, type TextLedger } from '../../../lib/texts/send.ts'
import { findTextAccount, type TextAccount, type TextConfig } from '../../../lib/texts/settings.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { TextCause } from '../../../protocol/office/text-kinds.ts'
import { type Cluster, reads } from '../../../state-cluster/index.ts'
import { firstGroup } from '../../engine/access/revoked.ts'

export const textsNotSetUp = 'Text messages are not set up. Open Settings in the office.'

export function createTextLedger(cluster: Cluster): TextLedger {
  return {
    async reserve(text) {
      const reply = await cluster.propose(firstGroup(cluster), { type: 'reserve_text', ...text })
      return reply.ok ? undefined : ((reply.field ?? 'other') as TextCause)
    },
    async note(text, failure) {
      const { isUncertain: _, ...outcome } = failure ?? {}
      await cluster.propose(firstGroup(cluster), { type: 'note_text', ...text, ...outcome, isLate: false })
    },
    async report({ number, textId }, failure) {
      const named = textId !== '' && { textId }
      await cluster.propose(firstGroup(cluster), {
        type: 'note_text',
        number,
        ...failure,
        isLate: true,
        ...named,
      })
    },
  }
}

interface TextParts {
  /** It can change while the server runs. */
  readonly config: TextConfig
  readonly cluster: Cluster
  readonly drill?: Drill | undefined
  readonly mailLinks: { readonly baseUrl: string }
}

export class Texts {
  readonly #parts: TextParts

  constructor(parts: TextParts) {
    this.#parts = parts
  }

  /** Whether an account is set up. */
  get isOn(): boolean {
    return findTextAccount(this.#parts.config) !== undefined
  }

  /** `undefined` unless an account is set up. */
  readAccount(): Promise<TextAccount | undefined> {
    return Promise.resolve(findTextAccount(this.#parts.config))
  }

  /** The records that a parsed number signs in to, each with the number as it is stored. */
  findOwners(number: string): Promise<Map<SubjectId, string>> {
    return this.#findRecords({ number })
  }

  /** The records that have a parsed number, even if it does not sign in to them. */
  async listHolders(number: string): Promise<SubjectId[]> {
    return [...(await this.#findRecords({ number, withClosed: true })).keys()]
  }

  async #findRecords(query: { number: string; withClosed?: true }): Promise<Map<SubjectId, string>> {
    const { cluster, config } = this.#parts
    const { number } = query
    const owners = new Map<SubjectId, string>()
    for (const { buyerId, stored } of await cluster.read(reads.numberCandidates, query))
      if (stored === number || (await parseMobile(stored, config.textsCountries ?? [])).number === number)
        owners.set(buyerId, stored)
    return owners
  }

  /** Resolves with the cause if the text was not sent. Rejects with `ClusterError`. */
  async send(account: TextAccount, text: Omit<CountedText, 'baseUrl'>): Promise<TextCause | undefined> {
    const { cluster, drill, mailLinks } = this.#parts
    if (drill?.isOn === true || drill?.isInDoubt() === true) return 'unavailable'
    return (await sendText(account, createTextLedger(cluster), { ...text, baseUrl: mailLinks.baseUrl }))
      .failure?.cause
  }
}
