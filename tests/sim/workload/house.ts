/** Registers buyers, and changes the deployment's settings and features. */

import type { SubjectId } from '../../../protocol/ids.ts'
import { knownFeatures } from '../../../state-cluster/machine/index.ts'
import { bidderId, type SimClients, tagLists } from './clients.ts'

/** How many buyers register concurrently. */
export const crowdWidth = 1_000

export function registerBidder(clients: SimClients, bidder: number): void {
  const subject = bidderId(bidder)
  clients.submit(subject, {
    type: 'register_buyer',
    subject,
    requestId: clients.nextRequestId(),
    buyerId: subject,
    name: `Buyer ${bidder}`,
    interests: clients.random.pick(tagLists),
    ...(bidder % 3 > 0 && { endpoint: 'https://buyer.example/hook' }),
    serverId: clients.pickServer().id,
  })
}

/** Registers every `crowdWidth`-th buyer, one after another. */
export function registerCrowd(clients: SimClients, number: number): void {
  if (number >= clients.context.options.buyers || clients.isStopped) return
  const subject = `buyer:${number}` as SubjectId
  const requestId = clients.nextRequestId()
  const buyer = {
    buyerId: subject,
    name: `Buyer ${number}`,
    interests: [],
    serverId: clients.pickServer().id,
  }
  clients.submit(subject, { type: 'register_buyer', subject, requestId, ...buyer }, () =>
    registerCrowd(clients, number + crowdWidth),
  )
}

/** The operator changes deployment-wide settings, sometimes to invalid values, and enables features. */
export function configure(clients: SimClients): void {
  const random = clients.random
  const server = clients.pickServer()
  const { auditor, groupId } = random.pick(clients.context.groups)
  server.receive(
    groupId,
    {
      type: 'configure_house',
      settings: {
        ...(auditor.recovery.isOn && { recoveryMs: random.pick([0, 2_000, 6_000, 12_000]) }),
        outageExtensionMinMs: random.pick([0, 1_000, 5_000, 9_000]),
        ...random.pick([
          { outageThresholdMs: 700, increments: { EUR: [{ from: 0, step: 70 }] }, archiveAfterMs: 20_000 },
          { outageThresholdMs: 2_000, archiveAfterMs: 500, historyForMs: 4_000 },
          { outageThresholdMs: 4_000, increments: { EUR: [{ from: 0, step: 130 }] } },
        ]),
      },
      features: random.chance(0.5) ? knownFeatures : [],
      ...(random.chance(0.2) ? { expected: 'none' } : {}),
      ...(groupId === 0 && { by: { subject: 'operator' as SubjectId } }),
    },
    () => clients.context.counts.add('configures'),
  )
}
