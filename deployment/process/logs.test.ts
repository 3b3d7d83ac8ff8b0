/** Log files, their search across processes, and their export. */
import { once } from 'node:events'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import { expect, onTestFinished, test } from 'vitest'
import { openHealth } from '../../cmd/wiring/health.ts'
import { houseLogs } from '../../cmd/wiring/house-logs.ts'
import { ManualClock, systemClock } from '../../lib/runtime/clock.ts'
import { loadConfig } from '../../lib/runtime/config.ts'
import { linesPerSecondMax, loggedTraces } from '../../lib/runtime/logged-traces.ts'
import { createLogger } from '../../lib/runtime/logger.ts'
import { createMetrics } from '../../lib/runtime/metrics.ts'
import { passingTraces } from '../../lib/runtime/traces.ts'
import { removeFolder, temporaryFolder, until } from '../../tests/support/processes.ts'
import { logsSection, openLogs } from './logs.ts'

function newFolder(): string {
  const folder = temporaryFolder()
  onTestFinished(() => removeFolder(folder))
  return folder
}

const line = (atMs: number, facts: object = {}): string =>
  `${JSON.stringify({ level: 'info', time: new Date(atMs), role: 'server', event: `e${atMs}`, ...facts })}\n`

test('LOG7 a search merges rotated files and peers, skips torn lines, and names a peer that fails', async () => {
  const folder = newFolder()
  const logFolder = newFolder()
  mkdirSync(join(folder, 'server-1'))
  mkdirSync(join(logFolder, 'state-1'))
  writeFileSync(
    join(folder, 'server-1/lines-1-001.jsonl.gz'),
    gzipSync(line(1, { request: 'a"b', trace: 't1' })),
  )
  writeFileSync(join(folder, 'server-1/lines-2-001.jsonl.gz'), gzipSync(line(9)).subarray(0, 20))
  writeFileSync(
    join(folder, 'server-1/lines.jsonl'),
    `\nnull\n{"level":"in${line(3, { request: 'a"bc', trace: 't2' })}${line(5, { level: 'error' })}{"lev`,
  )
  writeFileSync(
    join(logFolder, 'state-1/lines.jsonl'),
    line(2, { role: 'state', trace: 't1' }) + line(4, { trace: 't2' }),
  )
  const metrics = createMetrics({ withProcess: false })
  const health = await openHealth(
    { healthHost: '127.0.0.1', healthPort: 0, healthNames: [] },
    { logFolder, metrics, tokens: () => ['right'], isReady: () => true, status: () => ({}) },
  )
  onTestFinished(() => health?.close())
  const peer = health?.url ?? ''
  const search = houseLogs({ folder, peers: [peer, peer] }, () => 'right')
  for (const [query, events, isTruncated = false] of [
    [{}, 'e1,e2,e3,e4,e5'],
    [{ limit: 2 }, 'e4,e5', true],
    [{ since: 2, until: 4 }, 'e2,e3'],
    [{ request: 'a"b' }, 'e1,e2'],
    [{ request: 'a"b', role: 'state' }, 'e2'],
    [{ request: 't2' }, 'e3,e4'],
    [{ level: 'warn' }, 'e5'],
    [{ text: 'a"b' }, 'e1,e3'],
  ] as const) {
    const found = await search({ limit: 10, ...query })
    expect({ ...found, lines: found.lines.map(({ event }) => event).join() }).toEqual({
      lines: events,
      isTruncated,
      unreachable: [],
    })
  }
  const partial = await houseLogs({ folder, peers: [peer] }, () => 'wrong')({ limit: 10 })
  expect(partial.lines).toHaveLength(3)
  expect(partial.unreachable).toEqual([{ process: peer, reason: expect.stringContaining('status 401') }])
  expect(
    (await fetch(`${peer}/logs?filter={"limit":1e9}`, { headers: { authorization: 'Bearer right' } })).status,
  ).toBe(400)
})

test('LOG5, LOG8 files and the collector get info lines without secrets; a refusal is counted', async () => {
  const received: unknown[] = []
  const collector = createServer(async (request, response) => {
    received.push(await json(request))
    response.writeHead(400).end()
  }).listen(0, '127.0.0.1')
  await once(collector, 'listening')
  const otlpLogsEndpoint = `http://127.0.0.1:${(collector.address() as AddressInfo).port}/v1/logs`
  const metrics = createMetrics({ withProcess: false })
  const { config } = loadConfig(
    { config: logsSection },
    { env: {}, overrides: { logMegabytesMax: 1, otlpLogsEndpoint } },
  )
  const logs = await openLogs({
    config,
    metrics,
    role: 'state',
    process: 'state-1',
    dataDir: newFolder(),
    level: 'silent',
    clock: systemClock,
  })
  logs.logger.debug('hidden')
  logs.logger.info('opened', { token: 'hush' })
  await until('the refusal is counted', async () =>
    /failures_total\{to="otlp"\} [1-9]/.test(await metrics.text()),
  )
  const record = { body: { stringValue: 'opened' }, severityNumber: 9 }
  expect(received[0]).toMatchObject({ resourceLogs: [{ scopeLogs: [{ logRecords: [record] }] }] })
  expect(JSON.stringify(received)).not.toContain('hush')
  expect(existsSync(logs.places.folder)).toBe(false)
  logs.started()
  await expect
    .poll(async () => (await houseLogs(logs.places, () => undefined)({ limit: 10 })).lines, {
      timeout: 60_000,
    })
    .toMatchObject([{ process: 'state-1', event: 'opened', token: '[secret]' }, { event: 'log_lines_lost' }])
  await logs.close()
  collector.close()
})

test('LOG6 a burst of steps is cut off, and the next line says by how much', async () => {
  const lines: string[] = []
  const clock = new ManualClock()
  const logger = createLogger({
    level: 'info',
    role: 'notifier',
    destination: { write: (one) => lines.push(one) },
  })
  const traces = loggedTraces(passingTraces, logger, clock)
  const step = () => traces.begin('webhook', { kind: 'client', isWanted: true })?.end()
  for (let count = 0; count < linesPerSecondMax + 7; count++) step()
  clock.advance(1_000)
  step()
  expect(lines).toHaveLength(linesPerSecondMax + 1)
  expect(lines.at(-1)).toContain('"omitted":7')
})
