/** The office's part of the desk: results from paper, which can replace a purchase. It shares the codes of live sales. */

import type { ByType } from '../../core/command.ts'
import type { Domain } from '../../core/domain.ts'
import { enterPaperResultCommand } from './paper-results.ts'

const commands = [enterPaperResultCommand] as const

declare module '../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
}

export const desk: Domain = {
  name: 'desk',
  firstCode: 320,
  commands,
}
