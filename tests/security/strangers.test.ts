/** Clients without the cluster secret learn nothing and can do nothing on the ports of a real cluster. */
import { writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { FrameDecoder, frameParts } from '../../lib/wire/frame.ts'
import { encodeGreeting, helloWithoutNode } from '../../lib/wire/handshake.ts'
import { frameKinds } from '../../lib/wire/kinds.ts'
import { helloOf, plainHandshake } from '../../lib/wire/testing/fixtures.ts'
import { TestCluster } from '../support/cluster.ts'
import {
  clusterEnv,
  collect,
  freePort,
  martillo,
  spawnMartillo,
  succeeded,
  until,
} from '../support/processes.ts'
import type { Station } from '../support/station.ts'

let cluster: TestCluster
const cleanUps: (() => unknown)[] = []

beforeAll(async () => {
  cluster = await TestCluster.open({ nodes: 1, servers: 1, monitors: 1 })
})

afterAll(async () => {
  for (const cleanUp of cleanUps.reverse()) await cleanUp()
  await cluster.close()
})

/** Sends bytes, and returns the frames received before the peer closes. */
async function answersTo(
  port: number,
  bytes: readonly Uint8Array[],
): Promise<{ kinds: number[]; text: string }> {
  const decoder = new FrameDecoder()
  const heard: Buffer[] = []
  await new Promise<void>((resolve) => {
    const socket = connect(port, '127.0.0.1', () => socket.write(Buffer.concat(bytes)))
    socket.on('data', (chunk: Buffer) => {
      heard.push(chunk)
      decoder.push(chunk)
    })
    socket.on('error', () => undefined)
    socket.on('close', () => resolve())
  })
  const kinds: number[] = []
  for (let frame = decoder.next(); frame !== undefined; frame = decoder.next()) kinds.push(frame.kind)
  return { kinds, text: Buffer.concat(heard).toString('latin1') }
}

const none: NodeJS.ProcessEnv = { MARTILLO_CLUSTER_SECRET: '' }
const another: NodeJS.ProcessEnv = { MARTILLO_CLUSTER_SECRET: 'x'.repeat(40) }

describe('strangers', () => {
  test('PEER18: on the link, peer and heartbeat ports nothing is said but greeting and refusal', async () => {
    const [nodePort, monitorPort] = [...cluster.nodes, ...cluster.monitors].map(({ port }) => port) as [
      number,
      number,
    ]
    const hellos = [
      ['link', nodePort, helloWithoutNode('link', { instance: 'x', principal: 'tool:x' })],
      ['peer', nodePort, helloOf('peer', 2)],
      ['heartbeat', monitorPort, helloWithoutNode('heartbeat', { instance: 'x', serverId: 'server-1' })],
    ] as const
    const greeting = frameParts(frameKinds.greeting, [encodeGreeting(new Uint8Array(32), true)])
    const { clusterId } = await clusterFacts()
    for (const [role, port, hello] of hellos) {
      const plain = plainHandshake('dialler', hello)
      const guessed = [...greeting, ...frameParts(frameKinds.proof, [new Uint8Array(32)]), ...plain.slice(4)]
      for (const bytes of [plain, guessed]) {
        const { kinds, text } = await answersTo(port, bytes)
        expect([role, kinds]).toEqual([role, [frameKinds.greeting, frameKinds.refusal]])
        expect(text).not.toContain(clusterId)
      }
    }
  })

  for (const [who, env] of [
    ['without the secret', none],
    ['with another secret', another],
  ] as const) {
    test(`PEER18: a tool and a server ${who} are refused, and learn what to do`, async () => {
      const asked = await martillo(['state', 'members', '--state', cluster.stateNodes], env)
      expect(asked.code).toBe(1)
      expect(asked.stderr).toContain('MARTILLO_CLUSTER_SECRET')
      expect(asked.stderr).not.toContain(clusterEnv.MARTILLO_CLUSTER_SECRET)
      const args = ['server', '--id', 'outsider', '--port', '0', '--state', cluster.stateNodes]
      const server = spawnMartillo([...args, '--data', join(cluster.folder, `outsider ${who}`)], env)
      cleanUps.push(() => server.kill('SIGKILL'))
      const output = collect(server)
      await until('it learns why', () => output.stderr().includes('MARTILLO_CLUSTER_SECRET'))
      expect(output.stdout()).not.toContain('listening')
      server.kill('SIGKILL')
      await output.exit
    })
  }

  test('PEER19: with (another, ours) or (ours, another) a tool still works, with the secret from a file too', async () => {
    const ours = clusterEnv.MARTILLO_CLUSTER_SECRET
    const members = (env: NodeJS.ProcessEnv) =>
      martillo(['state', 'members', '--state', cluster.stateNodes], env)
    succeeded(await members({ MARTILLO_CLUSTER_SECRET: `${ours},${'x'.repeat(40)}` }))
    expect(await members({ MARTILLO_CLUSTER_SECRET: `${'x'.repeat(40)},${ours}` })).toMatchObject({ code: 1 })
    const file = join(cluster.folder, 'new.secret')
    succeeded(await martillo(['cluster-secret', '--file', file]))
    expect(await martillo(['cluster-secret', '--file', file])).toMatchObject({ code: 1 })
    const env = { MARTILLO_CLUSTER_SECRET: '', MARTILLO_CLUSTER_SECRET_FILE: file }
    expect((await members(env)).stderr).toContain('wrong_secret')
  })

  test('PEER24: a secret is changed in its file while every process runs', async () => {
    const secretFile = join(cluster.folder, 'shared.secret')
    const before = 'a'.repeat(40)
    const after = 'b'.repeat(40)
    writeFileSync(secretFile, before)
    const env = { MARTILLO_CLUSTER_SECRET: '', MARTILLO_CLUSTER_SECRET_FILE: secretFile }
    const changing = await TestCluster.open({ nodes: 1, servers: 1, monitors: 1, env })
    cleanUps.push(() => changing.close())
    const membersWith = (secret: string) =>
      martillo(['state', 'members', '--state', changing.stateNodes], { MARTILLO_CLUSTER_SECRET: secret })
    expect((await membersWith(after)).stderr).toContain('wrong_secret')
    // An invalid secret file is ignored.
    writeFileSync(secretFile, 'short')
    const [node] = changing.nodes as [Station]
    await until('it says so', () => node.log.includes('cluster_keys_unusable'))
    expect(await membersWith(before)).toMatchObject({ code: 0 })
    const stations = [...changing.nodes, ...changing.servers, ...changing.monitors]
    const steps = [`${before}\n${after}`, `${after}\n${before}`, after]
    for (const [at, secrets] of steps.entries()) {
      writeFileSync(secretFile, secrets)
      const renewals = ({ log }: Station): number => log.match(/cluster_keys_renewed/g)?.length ?? 0
      await until('all have it', () => stations.every((station) => renewals(station) > at))
      expect(await membersWith(after)).toMatchObject({ code: 0 })
    }
    expect((await membersWith(before)).stderr).toContain('wrong_secret')
    expect((await fetch(`${changing.servers[0]?.url}/readyz`)).status).toBe(200)
  })

  test('PEER22: no process listens where other machines reach it without a secret or certificates', async () => {
    const port = String(await freePort())
    const node = ['state', '--node-id', '1', '--members', `1=127.0.0.1:${port}`]
    const monitor = ['monitor', '--state', cluster.stateNodes]
    for (const args of [node, monitor]) {
      const data = ['--data', join(cluster.folder, `open ${args[0]}`)]
      const ended = await martillo([...args, '--host', '0.0.0.0', '--port', port, ...data], {
        ...none,
      })
      expect([args[0], ended.code]).toEqual([args[0], 1])
      expect(ended.stderr).toMatch(/MARTILLO_CLUSTER_SECRET/)
    }
  })
})

async function clusterFacts(): Promise<{ readonly clusterId: string }> {
  const status = await cluster.statusOf(cluster.nodes[0] as Station)
  return status as unknown as { readonly clusterId: string }
}
