/** What a provider over HTTP may answer, and how it is understood. */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { HttpClient } from './http-client.ts'
import { httpParty } from './http-party.ts'

interface Heard {
  readonly key: string | undefined
  readonly token: string | undefined
  readonly body: { readonly want: string; readonly orderId: string }
}

test('AFTER13 a provider over HTTP is asked with a key, and only a clear answer counts', async () => {
  const answers: Readonly<Record<string, readonly [status: number, body: string]>> = {
    done: [200, '{"paymentId":"p-1","order":{"total":1},"reason":5}'],
    plain: [201, 'thank you'],
    later: [202, '{"paymentId":"p-2"}'],
    refused: [402, '{"reason":"no funds\\u0000"}'],
    gone: [410, ''],
    broken: [500, '{}'],
    long: [200, 'x'.repeat(100_000)],
    moved: [302, ''],
  }
  const heard: Heard[] = []
  const server = createServer(async (request, response) => {
    let text = ''
    for await (const chunk of request) text += chunk
    const body = JSON.parse(text) as Heard['body']
    heard.push({
      key: request.headers['idempotency-key'] as string,
      token: request.headers.authorization,
      body,
    })
    const [status, answer] = answers[body.orderId] ?? [404, '']
    response.writeHead(status, { location: '/' }).end(answer)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close())
  const { port } = server.address() as AddressInfo
  const ask = (names: readonly string[], at = port) =>
    httpParty(new HttpClient({ url: `http://127.0.0.1:${at}/`, token: 'secret' })).ask(
      names.map((orderId) => ({ key: `${orderId}/taking`, orderId, state: 'taking', facts: {} })),
    )
  expect(await ask(Object.keys(answers))).toEqual([
    { answer: 'done', facts: { paymentId: 'p-1' } },
    { answer: 'done', facts: {} },
    { answer: 'unknown' },
    { answer: 'refused', reason: 'no funds' },
    { answer: 'refused', reason: 'status 410' },
    { answer: 'unknown' },
    { answer: 'unknown' },
    { answer: 'unknown' },
  ])
  expect(heard).toHaveLength(8)
  expect(heard).toContainEqual({
    key: 'done/taking',
    token: 'Bearer secret',
    body: { want: 'taking', orderId: 'done' },
  })
  await expect(ask(['done'], 1)).rejects.toThrow('ECONNREFUSED')
})
