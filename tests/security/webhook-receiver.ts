/**
 * A webhook of an attack: a real HTTP server on loopback.
 *
 * It keeps what it got, and answers as the case says.
 *
 * Invariant: challenges and notifications are kept apart; every byte of a body that came is counted.
 */
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Scene } from './attack.ts'

export type Answer = (response: ServerResponse, body: string) => void

export const accept: Answer = (response) => {
  response.writeHead(204).end()
}
export const refuse: Answer = (response) => {
  response.writeHead(404).end()
}
/** Headers, and a body that never ends. */
export const dribble: Answer = (response) => {
  response.write('.')
}
export const stall: Answer = () => undefined

export interface WebhookReceiver {
  readonly url: string
  readonly challenges: string[]
  readonly notifications: string[]
}

export async function receiveWebhooks(scene: Scene, answer: Answer): Promise<WebhookReceiver> {
  const challenges: string[] = []
  const notifications: string[] = []
  const server = createServer((request, response) => {
    let body = ''
    request.on('data', (chunk) => {
      body += chunk
    })
    request.on('end', () => {
      const isChallenge = String(request.headers['webhook-id']).startsWith('challenge-')
      ;(isChallenge ? challenges : notifications).push(body)
      answer(response, body)
    })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  scene.onEnd(async () => {
    server.closeAllConnections()
    await new Promise((resolve) => server.close(resolve))
  })
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`, challenges, notifications }
}

/** Bytes that came, with about as many for headers as there were. */
export function bytesAt({ challenges, notifications }: WebhookReceiver): number {
  return [...challenges, ...notifications].reduce((sum, body) => sum + body.length + 500, 0)
}
