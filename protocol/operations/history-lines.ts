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

function listMarkLines([id, { audit }]: [string, Operation]): (readonly [key: string, line: string])[] {
  const lines = audit === 'none' ? {} : (audit.mark?.lines ?? {})
  return Object.entries(lines).map(([mark, line]) => [`${snakeCase(id)} ${mark}`, line])
}

/** The English lines, by the name of the audit event, or by that name and its mark. */
export const historyLines: ReadonlyMap<string, string> = new Map([
  ...Object.entries<Operation>(operations).flatMap(listLines),
  ...Object.entries<Operation>(operations).flatMap(listMarkLines),
  [amountsAct, 'Changed amounts'],
])

/** An event's line. An event that names its mark also gives the numbers of its lots. */
export function readHistoryLine(
  act: string,
  [mark, ...lots]: readonly string[] = [],
): { readonly line: string | undefined; readonly lot?: string | undefined } {
  const line = historyLines.get(`${act} ${mark}`)
  return line === undefined ? { line: historyLines.get(act) } : { line, lot: lots.join(', ') || undefined }
}
