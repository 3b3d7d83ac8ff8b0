import { expect, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { Cluster } from '../../../state-cluster/engine.ts'
import type { Call } from '../http/route.ts'
import { ownProofCallsMax, Prover, proofCallsMax } from './prover.ts'

const callOf = (subject: string, role = 'bidder'): Call =>
  ({ identity: { subject, roles: [role] } }) as unknown as Call

test('LEDGER13 one client cannot take all places, and many cannot keep an auditor out', async () => {
  const prover = new Prover({} as Cluster, new ManualClock())
  const hang = prover.admitted(() => new Promise(() => undefined))
  const ask = prover.admitted(async () => ({ status: 200, headers: {}, body: '' }))

  for (let at = 0; at < ownProofCallsMax; at++) void hang(callOf('one'))
  expect((await ask(callOf('one'))).status).toBe(503)
  for (let at = 0; at <= ownProofCallsMax; at++) expect((await ask(callOf('other'))).status).toBe(200)

  for (let at = 0; at < proofCallsMax; at++) void hang(callOf(`stranger-${at}`))
  expect((await ask(callOf('other'))).status).toBe(503)
  expect((await ask(callOf('ada', 'auditor'))).status).toBe(200)
})
