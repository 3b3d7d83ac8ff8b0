import { expect, it } from 'vitest'
import { nodePrimitives, sha256, signerOf } from '../../lib/runtime/signatures.ts'
import {
  checkpointText,
  cosignedMessage,
  forkBetween,
  readPolicy,
  verifyCheckpoint,
} from '../../protocol/ledger/checkpoint.ts'
import type { LedgerHead } from '../machine/index.ts'
import type { Cosignature } from '../peers/cosignature.ts'
import { Cosigner, type LedgerAlarm } from './cosigner.ts'

const origin = 'martillo/test/0'
const signerFor = (nodeId: number) => signerOf(sha256(`key ${nodeId}`))

function signed(nodeId: number, size: number, root: string, signer = signerFor(nodeId)): Cosignature {
  const checkpoint = { origin, size, root: sha256(root) }
  return {
    ...checkpoint,
    nodeId,
    publicKey: signer.publicKey,
    seconds: 9,
    signature: signer.sign(cosignedMessage(checkpointText(checkpoint), 9)),
  }
}

/** Nodes 1 and 2 of three. The test speaks for node 3. */
function cluster() {
  const mail: [from: number, Cosignature][] = []
  const nodeOf = (nodeId: number) => {
    const alarms: LedgerAlarm[] = []
    const ledger = { size: 5, rootAt: (size: number) => sha256(`root ${size}`), head: {} as LedgerHead }
    const group = { ledger, origin, isLeader: nodeId === 1, voters: [1, 2, 3] }
    const cosigner = new Cosigner({
      nodeId,
      signer: signerFor(nodeId),
      nowMs: () => 9_000,
      broadcast: (sent) => mail.push([nodeId, sent]),
      alarm: (alarm) => alarms.push(alarm),
    })
    return {
      alarms,
      group,
      ledger,
      tick: () => cosigner.tick(group),
      hear: (from: number, sent: Cosignature) => cosigner.receive(group, from, sent),
    }
  }
  const one = nodeOf(1)
  const two = nodeOf(2)
  const round = (): void => {
    one.tick()
    two.tick()
    for (const [from, sent] of mail) (from === 1 ? two : one).hear(from, sent)
    mail.length = 0
  }
  return { one, two, mail, round }
}

const verified = (note: string, ...lines: readonly string[]) =>
  verifyCheckpoint(nodePrimitives, readPolicy(sha256, lines.join('\n')), note)

it('LEDGER5: two of three make a head, once the second has applied so far, also where messages were lost', async () => {
  const { mail, one, round, two } = cluster()
  two.ledger.size = 4
  one.tick()
  mail.length = 0
  for (let at = 0; at < 4; at++) round()
  expect(one.ledger.head.signed).toBeUndefined()
  two.ledger.size = 9
  round()
  for (const { keys, signed: head } of [one.ledger.head, two.ledger.head])
    expect(await verified(head?.note ?? '', ...keys)).toMatchObject({ size: 5, signers: { length: 2 } })
})

it('LEDGER5: other keys, one signature twice, a forged one, and another ledger are refused', async () => {
  const { one, round } = cluster()
  round()
  const { note = '' } = one.ledger.head.signed ?? {}
  one.hear(3, signed(3, 5, 'root 5'))
  const { keys } = one.ledger.head
  const lines = note.split('\n')
  await expect(verified(note, ...keys.slice(2))).rejects.toThrow('signed by 0')
  await expect(verified(lines.with(-2, lines.at(-3) as string).join('\n'), ...keys, ...keys)).rejects.toThrow(
    'signed by 1',
  )
  await expect(verified(note.replace('\n5\n', '\n6\n'), ...keys)).rejects.toThrow('does not match')
  await expect(verified(note, ...keys, 'origin other')).rejects.toThrow('another ledger')
  expect(() => verified(note, ...keys, 'quorum 0')).toThrow('quorum must be')
})

it('LEDGER6: a node that shows each of the others another root is reported by both, with the proof', async () => {
  const { one, round, two } = cluster()
  one.hear(3, signed(3, 5, 'root 5'))
  two.hear(3, signed(3, 5, 'a lie'))
  round()
  for (const { alarms, ledger } of [one, two]) {
    expect(alarms.filter(({ type }) => type === 'ledger_fork')).toMatchObject([{ nodeId: 3 }])
    const [a = '', b = ''] = ledger.head.forks[0]?.checkpoints ?? []
    const key = ledger.head.keys[2] ?? ''
    expect(forkBetween(await verified(a, key), await verified(b, key))).toEqual(['martillo/node-3'])
  }
  expect(two.ledger.head.signed?.note).not.toContain('node-3')
})

it('LEDGER6: no node can frame another, and a flood of sizes stops nobody', () => {
  const { one, round, two } = cluster()
  round()
  const forged = signed(2, 5, 'a lie', signerFor(3))
  one.hear(3, forged)
  one.hear(3, { ...forged, publicKey: signerFor(2).publicKey })
  for (let size = 1_000; size < 1_100; size++) one.hear(3, signed(3, size, 'far ahead'))
  one.ledger.size = two.ledger.size = 6
  round()
  expect([one.alarms, one.ledger.head.signed?.size]).toEqual([[], 6])
})

it('LEDGER5: the signature of a learner counts once it votes, without another event', () => {
  const { one, round, two } = cluster()
  one.group.voters = two.group.voters = [1]
  round()
  expect(two.ledger.head.signed?.note).not.toContain('node-2')
  one.group.voters = two.group.voters = [1, 2]
  round()
  expect(two.ledger.head.signed?.note).toContain('node-2')
})
