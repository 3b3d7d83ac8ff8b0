/**
 * Runs etcd for comparison: three nodes with default settings, and puts that etcd's own client sends to the leader.
 * Go builds both from etcd/, because the packaged releases are years older and much slower.
 */
import { type ChildProcess, type ChildProcessByStdio, execFileSync, spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'
import { once } from 'es-toolkit'
import { freePort, removeFolder, temporaryFolder, until } from '../../tests/support/processes.ts'
import type { Contender, Peer } from '../contender.ts'
import { spreadOf } from '../report.ts'
import { cpuMsOf } from '../usage.ts'

const nodeCount = 3

/** Returns the path of the program. The first build on a machine takes a few minutes. */
const buildProgram = once((): string => {
  const program = join(import.meta.dirname, '../../node_modules/.cache/etcd')
  const cwd = new URL('etcd', import.meta.url)
  execFileSync('go', ['build', '-buildvcs=false', '-o', program, '.'], { cwd })
  return program
})

type Load = ChildProcessByStdio<Writable, Readable, null>

interface Node {
  readonly child: ChildProcess
  readonly url: string
}

export const etcd: Peer = {
  name: 'etcd',
  programs: ['go'],
  readVersion() {
    const output = execFileSync(buildProgram(), ['--version'], { encoding: 'utf8' })
    return /\d+(\.\d+)+/.exec(output)?.[0] ?? 'of an unknown version'
  },
  async open() {
    const folder = temporaryFolder()
    const nodes = await startNodes(folder)
    let load: Load | undefined
    const close = async (): Promise<void> => {
      load?.kill('SIGKILL')
      for (const { child } of nodes) child.kill('SIGKILL')
      removeFolder(folder)
    }
    try {
      load = spawn(buildProgram(), ['load', await leaderOf(nodes)], { stdio: ['pipe', 'pipe', 'inherit'] })
      return [contenderOf(load, nodes, close)]
    } catch (error) {
      await close()
      throw error
    }
  },
}

function contenderOf(load: Load, nodes: readonly Node[], close: () => Promise<void>): Contender {
  const lines = createInterface(load.stdout)[Symbol.asyncIterator]()
  return {
    name: 'etcd',
    async run(inFlight, ms) {
      const pids = nodes.map(({ child }) => child.pid)
      const before = cpuMsOf(pids)
      load.stdin.write(`${JSON.stringify({ inFlight, ms })}\n`)
      const line = await lines.next()
      const after = cpuMsOf(pids)
      if (line.done === true) throw new Error("etcd's client exited")

      const waitsMs: number[] = JSON.parse(line.value) ?? []
      return {
        committed: waitsMs.length,
        seconds: ms / 1_000,
        waits: spreadOf(waitsMs),
        cpuMs: before === undefined || after === undefined ? undefined : after - before,
      }
    },
    close,
  }
}

async function startNodes(folder: string): Promise<readonly Node[]> {
  const ports = await Promise.all(
    Array.from({ length: nodeCount }, async () => [await freePort(), await freePort()]),
  )
  const all = ports.map(([, peerPort], at) => `node-${at}=http://127.0.0.1:${peerPort}`).join(',')
  return ports.map(([port, peerPort], at) => {
    const url = `http://127.0.0.1:${port}`
    const peerUrl = `http://127.0.0.1:${peerPort}`
    const options = {
      name: `node-${at}`,
      'data-dir': join(folder, `node-${at}`),
      'listen-client-urls': url,
      'advertise-client-urls': url,
      'listen-peer-urls': peerUrl,
      'initial-advertise-peer-urls': peerUrl,
      'initial-cluster': all,
    }
    const argv = Object.entries(options).flatMap(([option, value]) => [`--${option}`, value])
    return { child: spawn(buildProgram(), argv, { stdio: 'ignore' }), url }
  })
}

async function leaderOf(nodes: readonly Node[]): Promise<string> {
  let leader: string | undefined
  await until('etcd has a leader', async () => {
    for (const { url } of nodes) {
      const metrics = await fetch(`${url}/metrics`).then(
        (answer) => answer.text(),
        () => '',
      )
      if (/^etcd_server_is_leader 1$/m.test(metrics)) leader = url
    }
    return leader !== undefined
  })
  return leader as string
}
