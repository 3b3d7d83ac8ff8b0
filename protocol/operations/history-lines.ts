/** Collects the lines in History that the operations declare for their audit events. */
import { snakeCase } from 'es-toolkit'
import { operations } from './index.ts'
import type { Operation } from './operation.ts'

/** The event that adds amounts to the audit event of a command. */
export const amountsAct = 'note_amounts'

function listLines([id, { audit }]: [string, Operation]): (readonly [act: string, line: string])[] {
  if (audit === 'none') return []
  if (audit.by === 'command') return Object.entries(audit.lines ?? {})
  return audit.line === null ? [] : [[snakeCase(id), audit.line]]
}

/** The English lines, by the name of the audit event. */
export const historyLines: ReadonlyMap<string, string> = new Map([
  ...Object.entries<Operation>(operations).flatMap(listLines),
  [amountsAct, 'Changed amounts'],
])
