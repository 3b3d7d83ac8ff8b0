/**
 * The domain of intents.
 *
 * save_intent records step 0 of a new intent, or the next step of an open one. Replies: done · state_changed (that step is
 * already recorded, or does not come next) · limit_exceeded. No events.
 * Source: docs/internals/spec.md INTENT1.
 */

import { type ByType, declareCommand } from '../../core/command.ts'
import type { Domain } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import { type Intent, IntentRows, intentKind, intentRecord, intentShape, openIntentsMax } from './intents.ts'

declare module '../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
  interface StateParts {
    readonly intents: IntentRows
  }
}

const saveIntentCommand = declareCommand('save_intent', 704, intentShape).as({
  mayRepeat: true,
  run(context, { id, isDone, kind, state, step }) {
    const { intents } = context.state
    const known = intents.get(id)
    if (known?.isDone || step !== (known?.step ?? -1) + 1) return refuse('state_changed')
    if (known === undefined && intents.open.size >= openIntentsMax) return refuse('limit_exceeded')
    const isTimed = known === undefined && context.state.group.has('agreed_incidents')
    const startedAtMs = isTimed ? context.atMs : known?.startedAtMs
    intents.save({ id, kind, step, state, isDone, ...(startedAtMs !== undefined && { startedAtMs }) })
    return { ok: true, type: 'done' }
  },
})

const commands = [saveIntentCommand] as const

export const intents: Domain = {
  name: 'intents',
  firstCode: 704,
  commands,
  parts: ({ changes }) => ({ intents: new IntentRows(changes) }),
  rowKinds: [intentKind],
  rows: ({ intents: { finished, open } }) => [...open.values(), ...finished.values()],
  loader(state) {
    const loaded: Intent[] = []
    return {
      load({ value }) {
        loaded.push(intentRecord.decode(value))
        return true
      },
      finish() {
        state.intents.load(loaded)
        return []
      },
    }
  },
}
