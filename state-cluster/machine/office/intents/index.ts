/**
 * The domain of intents.
 *
 * save_intent records step 0 of a new intent, or the next step of an open one. Replies: done · state_changed (that step is
 * already recorded, or does not come next) · limit_exceeded. No events.
 * Source: docs/reference/spec.md INTENT1.
 */
import { type VariantOf, variant } from '../../../../lib/wire/codec.ts'
import type { ApplyContext, Domain, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import { type Intent, IntentRows, intentKind, intentRecord, intentShape, openIntentsMax } from './intents.ts'

const command = variant('save_intent', 704, intentShape)

declare module '../../core/domain.ts' {
  interface StateParts {
    readonly intents: IntentRows
  }
  interface CommandTypes {
    readonly save_intent: VariantOf<typeof command>
  }
}

function saveIntent(
  context: ApplyContext,
  { id, isDone, kind, state, step }: VariantOf<typeof command>,
): Reply {
  const { intents } = context.state
  const known = intents.get(id)
  if (known?.isDone || step !== (known?.step ?? -1) + 1) return refuse('state_changed')
  if (known === undefined && intents.open.size >= openIntentsMax) return refuse('limit_exceeded')
  intents.save({ id, kind, step, state, isDone })
  return { ok: true, type: 'done' }
}

export const intents: Domain = {
  name: 'intents',
  firstCode: 704,
  commands: [{ ...command, run: saveIntent, feature: () => 'one_account', mayRepeat: true }],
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
