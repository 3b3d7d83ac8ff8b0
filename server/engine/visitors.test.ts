import { expect, test } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { type OperationId, operations } from '../../protocol/operations/index.ts'
import { Visitors } from './visitors.ts'

function ask(visitors: Visitors, id: OperationId | 'page', agent = 'Mozilla/5.0'): void {
  const operation = id === 'page' ? undefined : operations[id]
  visitors.noteAnonymous({ method: operation?.method ?? 'GET', header: () => agent }, operation)
}

test.each<[string, boolean, (visitors: Visitors) => void]>([
  ['a page', true, (visitors) => ask(visitors, 'page')],
  ['a public read', true, (visitors) => ask(visitors, 'showSale')],
  ['an anonymous socket', true, (visitors) => visitors.noteArrival(undefined)],
  ['a bidder', true, (visitors) => visitors.noteArrival({ roles: ['bidder'] })],
  ['staff', false, (visitors) => visitors.noteArrival({ roles: ['seller'] })],
  ['an operator who may bid', false, (visitors) => visitors.noteArrival({ roles: ['operator', 'bidder'] })],
  ['an open office', false, (visitors) => visitors.noteFrame({ roles: ['seller'] }, 0)],
  ['a health probe', false, (visitors) => ask(visitors, 'isReady')],
  ['a probe of the home page', false, (visitors) => ask(visitors, 'page', 'kube-probe/1.34')],
  ['metrics', false, (visitors) => ask(visitors, 'readMetrics')],
  ['the doctor', false, (visitors) => ask(visitors, 'showConnection')],
  ['the doctor without a token', false, (visitors) => ask(visitors, 'showReadiness')],
  ['the command line', false, (visitors) => ask(visitors, 'showSale', 'martillo')],
])('FAIR20 %s is a visitor: %s', (_, isVisitor, act) => {
  const visitors = new Visitors(new ManualClock())
  act(visitors)
  expect(visitors.quietMs).toBe(isVisitor ? 0 : Number.POSITIVE_INFINITY)
})

test('FAIR20 a frame counts five seconds earlier, so the last sockets of a failing proxy end no hold', () => {
  const clock = new ManualClock()
  const visitors = new Visitors(clock)
  visitors.noteFrame({ roles: ['bidder'] }, clock.monotonicMs())
  clock.advance(1_000)
  expect(visitors.quietMs).toBe(6_000)
})
