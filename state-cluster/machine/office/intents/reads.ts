/** The reads of intents. Source: docs/internals/spec.md INTENT1. */
import { added, count, id, list, message, optional, record } from '../../../../lib/wire/codec.ts'
import { keys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import { intentRecord } from './intents.ts'

const intent = readOfGroup({
  code: 704,
  args: record('intent', { id: id() }),
  answer: optional(intentRecord),
  scope: () => 'first',
  dependsOn: () => [keys.intents],
  run: ({ state }, args) => state.intents.get(args.id),
})

/** Leaves out their states, which can be large. */
const openIntents = readOfGroup({
  code: 705,
  args: record('open intents', {}),
  answer: list(message('open intent', { id: id(), kind: id(), order: count, startedAtMs: added(count) })),
  scope: () => 'first',
  dependsOn: () => [keys.intents],
  run: ({ state }) =>
    [...state.intents.open.values()].map(({ intent: { id, kind, order, startedAtMs } }) => ({
      id,
      kind,
      order,
      ...(startedAtMs !== undefined && { startedAtMs }),
    })),
})

export const intentReads = { intent, openIntents }
