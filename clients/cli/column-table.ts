/** Tells the user of `martillo sale import` what each column of the file becomes. */
import type { Column } from '../core/catalogue/columns.ts'
import type { PrivateValue } from '../core/catalogue/private-data.ts'
import { clip, plain, table } from './text.ts'

const valueNames: Readonly<Record<PrivateValue, string>> = {
  email: 'an e-mail address',
  phone: 'a phone number',
  bank: 'bank details',
  address: 'a postal address',
  reserve: 'a reserve',
}

function describeUse({ field, found, isMadePublic, reason, use }: Column): string {
  const finding = found && `line ${found.line} seems to contain ${valueNames[found.kind]}`
  if (use === 'secret') return isMadePublic ? `${field}, and a public fact (--public)` : `${field} (secret)`
  if (use === 'field') return `${field} (public)${finding === undefined ? '' : `; warning: ${finding}`}`
  if (use === 'fact') return isMadePublic ? 'public fact (--public)' : 'public fact'
  if (reason === 'private_heading') return 'left out: the heading looks private'
  if (reason === 'private_value') return `left out: ${finding}`
  if (reason === 'no_heading') return 'left out: it has no heading'
  return reason === 'result' ? 'left out: a result of an earlier sale' : 'left out: not a field of a lot'
}

export function formatColumns(columns: readonly Column[]): string {
  const rows = columns.map((column) => [
    clip(plain(column.heading.replace(/\s+/g, ' ')), 40),
    describeUse(column),
  ])
  const text = table([{ title: 'COLUMN' }, { title: 'BECOMES' }], rows)
  return columns.some(({ reason, use }) => use === 'left_out' && reason?.startsWith('private'))
    ? `${text}\nTo publish a column that looks private, add --public COLUMN.`
    : text
}
