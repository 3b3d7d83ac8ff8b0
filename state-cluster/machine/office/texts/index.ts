/** The domain of text messages. It lives in the first group, beside the people. Source: docs/internals/spec.md SMS1 to SMS11. */
import type { ByType } from '../../core/command.ts'
import type { Domain } from '../../core/domain.ts'
import { numberCommands } from './numbers.ts'
import { sendingCommands } from './sending.ts'
import { resendOutboxKinds } from './sent-texts.ts'
import { TextLog, textLogKind } from './text-log.ts'

declare module '../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
  interface StateParts {
    readonly textLog: TextLog
  }
}

const commands = [...numberCommands, ...sendingCommands] as const

export const texts: Domain = {
  name: 'texts',
  firstCode: 800,
  commands,
  outboxKinds: resendOutboxKinds,
  parts: ({ changes }) => ({ textLog: new TextLog(changes) }),
  rowKinds: [textLogKind],
  rows: ({ textLog }) => (textLog.isStored ? [textLog] : []),
  loader: ({ textLog }) => ({
    load({ value }) {
      textLog.load(value)
      return true
    },
    finish: () => [],
  }),
  shiftClock({ atMs, state }, fromMs) {
    state.textLog.shift((ms) => Math.max(0, atMs - Math.max(0, fromMs - ms)))
  },
}
