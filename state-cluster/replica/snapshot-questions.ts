/**
 * Encodes the questions that a snapshot's sender asks the receiver, to skip data it already has.
 *
 *   [0, offer]  which blocks of these streams do you lack?       (history-offer.ts)
 *   [1]         after which row of the state may I go on?        (empty: from the beginning)
 *   [2]         after which stream of the history may I go on?   (empty: from the beginning)
 *
 * Decoding anything else throws StoreError `corrupt`.
 *
 * Source: docs/internals/spec.md SNAP6, SNAP7.
 */
import { corrupt } from '../storage/layout.ts'
import { pack, unpack } from '../storage/pack.ts'

const offers = 0
const rows = 1
const history = 2

export type Question = { readonly offer: Uint8Array } | 'rows' | 'history'

export function encodeQuestion(question: Question): Uint8Array {
  if (question === 'rows') return pack([rows])
  return pack(question === 'history' ? [history] : [offers, question.offer])
}

export function decodeQuestion(bytes: Uint8Array): Question {
  const fields = unpack(bytes)
  const [kind, offer] = Array.isArray(fields) ? fields : []
  if (kind === rows) return 'rows'
  if (kind === history) return 'history'
  if (kind === offers && offer instanceof Uint8Array) return { offer }
  throw corrupt('question of a snapshot', 'its layout is unknown')
}
