/**
 * Sends every operation as every kind of caller, and compares the statuses and error codes with testdata/access-table.txt.
 *
 * A new operation or caller adds to that file: run this test with `--update`, and review the difference. An existing entry may
 * change only to close a leak.
 */

import { snakeCase } from 'es-toolkit'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { salePermissions } from '../../../protocol/http/permissions.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import type { Command } from '../../../state-cluster/index.ts'
import { AccessServer, type Caller, callers, isStaffCaller, type Sent } from './testing/access-server.ts'
import { type Row, rows } from './testing/requests.ts'
import { Scene } from './testing/scene.ts'

const server = new AccessServer()
beforeAll(() => server.start())
afterAll(() => server.stop())

/** Lists that everyone may request, but that show a caller only what is theirs. The table says who gets an empty one. */
const filteredLists: Readonly<Record<string, string>> = {
  listPurchases: 'purchases',
  listInvoices: 'invoices',
  listBuyerInvoices: 'invoices',
  listDonations: 'donations',
  listItemOrders: 'orders',
  listConsignors: 'consignors',
}

function describeOutcome({ label }: Row, { body, status }: Sent): string {
  if (status >= 400) return `${status} ${body['code']}`
  const list = body[filteredLists[label] ?? '']
  return Array.isArray(list) && list.length === 0 ? `${status} empty` : String(status)
}

/** The state machine repeats many checks, and would hide a check that the dispatcher lacks. */
const isRefusedByDispatcher = ({ allowsOwn, permission, resource }: Operation, caller: Caller): boolean =>
  caller.startsWith('other') && permission in salePermissions && resource !== 'chosen-sale' && !allowsOwn

function checkCommands(
  { label, operation }: Row,
  caller: Caller,
  { status }: Sent,
  commands: readonly Command[],
  isDryRun: boolean,
): void {
  const sent = commands.filter((command) => 'subject' in command && command.subject === caller)
  if (isRefusedByDispatcher(operation, caller)) expect.soft(sent, `${label} as ${caller}`).toEqual([])
  const writer = operation.audit === 'none' ? 'nobody' : operation.audit.by
  if (writer === 'command') return
  // The first request of a caller also issues its token.
  const acts = commands.filter((command) => command.type === 'note_act' && command.act !== 'issue_token')
  const isAct = writer === 'dispatcher' && status < 300 && isStaffCaller(caller) && !isDryRun
  const act = { act: snakeCase(label.split(' ')[0] ?? ''), actor: expect.stringContaining(caller) }
  // An act that spans sales has one event in each.
  const homes = new Set([acts[0], ...acts].map((one) => Object(one).home))
  expect.soft(acts, `${label} as ${caller}`).toMatchObject(isAct ? Array.from(homes, () => act) : [])
}

test('PERMIT1 every operation gives every kind of caller the recorded status and code', {
  timeout: 900_000,
}, async () => {
  const lines: string[] = []
  let scene = new Scene(server)
  for (const row of rows) {
    const { method } = row.operation
    const outcomes = new Map<string, Caller[]>()
    for (const caller of callers) {
      const { body, path } = await row.build(scene)
      server.cluster.applied.length = 0
      const sent = await server.send(caller, method, path, body)
      checkCommands(row, caller, sent, server.cluster.applied, Object(body).dryRun === true)
      const outcome = describeOutcome(row, sent)
      outcomes.getOrInsert(outcome, []).push(caller)
      if (method !== 'GET' && sent.status < 400) scene = new Scene(server)
    }
    const cells = [...outcomes].map(
      ([outcome, some]) => `${outcome}: ${outcomes.size === 1 ? 'all' : some.join(' ')}`,
    )
    lines.push(`${row.label} | ${cells.join(' | ')}\n`)
    scene = new Scene(server)
  }
  await expect(lines.join('')).toMatchFileSnapshot('testdata/access-table.txt')
})
