import { expect, it } from 'vitest'
import type { Survey } from '../../state-cluster/index.ts'
import { showAddresses } from './link.ts'
import type { MemberFile } from './member-file.ts'

it('leaves out the servers and monitors of removed members, and of the deployment that a backup came from', () => {
  const present = ['server:member-1', 'monitor:member-1', 'server:orders', 'server:notifier']
  const gone = ['server:member-2', 'monitor:member-2', 'server:member-4', 'server:server-1']
  const clients = [...present, ...gone].map((name) => ({ name, hasFailed: gone.includes(name) }))
  const report = { clients, groups: [], lostPeers: [], failovers: [] }
  const survey: Survey = { groupCount: 1, commits: true, members: [], reports: new Map([[1, report]]) }
  const file = { nextNodeId: 3, members: [{ nodeId: 1, address: '10.0.0.1:7400' }] } as unknown as MemberFile

  const shown = showAddresses(survey, file).reports.get(1)
  expect(shown?.clients.map(({ name }) => name)).toEqual(present)
})
