import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { afterEach, expect, test, vi } from 'vitest'
import { openTraces, tracesSection } from '../../cmd/wiring/traces.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import { loadConfig } from '../../lib/runtime/config.ts'
import { createMetrics } from '../../lib/runtime/metrics.ts'
import { logsSection, openLogs } from './logs.ts'

afterEach(() => void vi.unstubAllEnvs())

/** Exports one span and one log line with these variables, and returns what the collector received. */
async function exportWith(variables: Record<string, string>) {
  const received = { traces: { type: '', body: '' }, logs: { type: '', body: '' } }
  const collector = createServer(async (request, response) => {
    const signal = received[request.url === '/v1/logs' ? 'logs' : 'traces']
    const body = await text(request)
    signal.type = request.headers['content-type'] ?? ''
    signal.body += body
    response.end()
  }).listen(0, '127.0.0.1')
  await once(collector, 'listening')
  const url = `http://127.0.0.1:${(collector.address() as AddressInfo).port}`
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value)
  const env = {
    ...variables,
    OTEL_EXPORTER_OTLP_ENDPOINT: url,
    OTEL_EXPORTER_OTLP_LOGS_ENDPOINT: `${url}/v1/logs`,
  }
  const config = loadConfig({ logs: logsSection, traces: tracesSection }, { env })
  const parts = { clock: systemClock, metrics: createMetrics({ withProcess: false }) }
  const logs = await openLogs({
    ...parts,
    config: config.logs,
    role: 'state',
    process: 'state-1',
    dataDir: undefined,
    level: 'silent',
  })
  const traces = await openTraces(config.traces, 'state', { ...parts, logger: logs.logger })
  traces.begin('bid', { kind: 'server', isWanted: true })?.end()
  logs.logger.info('opened')
  await Promise.all([traces.close(), logs.close()])
  collector.close()
  return received
}

const attribute = (key: string, stringValue: string) => JSON.stringify({ key, value: { stringValue } })

test('by default exports are JSON, and the service is named after its role', async () => {
  for (const { type, body } of Object.values(await exportWith({}))) {
    expect(type).toBe('application/json')
    expect(body).toContain(attribute('service.name', 'martillo-state'))
  }
})

test('OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES describe traces and logs', async () => {
  const received = await exportWith({
    OTEL_SERVICE_NAME: 'bids',
    OTEL_RESOURCE_ATTRIBUTES: 'service.name=overridden,team=fine%20art',
  })
  for (const { body } of Object.values(received)) {
    expect(body).toContain(attribute('service.name', 'bids'))
    expect(body).toContain(attribute('team', 'fine art'))
  }
})

test('OTEL_EXPORTER_OTLP_PROTOCOL selects Protobuf, unless a signal overrides it', async () => {
  const protobuf = { OTEL_EXPORTER_OTLP_PROTOCOL: 'http/protobuf' }
  for (const { type, body } of Object.values(await exportWith(protobuf))) {
    expect(type).toBe('application/x-protobuf')
    expect(body).toContain('\x0a\x0emartillo-state')
  }
  const { logs, traces } = await exportWith({ ...protobuf, OTEL_EXPORTER_OTLP_LOGS_PROTOCOL: 'http/json' })
  expect([traces.type, logs.type]).toEqual(['application/x-protobuf', 'application/json'])
})

test('an unsupported protocol gives a warning and JSON', async () => {
  const { logs, traces } = await exportWith({ OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc' })
  expect(traces.type).toBe('application/json')
  expect(logs.body).toContain('otlp_protocol_unsupported')
})
