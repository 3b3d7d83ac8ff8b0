/**
 * The WebSocket class of our clients on Node. Each socket opens a connection of its own, over HTTP/1.1.
 *
 * Node's built-in class shares its connections with `fetch`, so a reconnection can go into one that has died.
 * Source: docs/internals/spec.md CLIENT82.
 */
import http from 'node:http'
import https from 'node:https'
import { WebSocket } from 'ws'

export class UnsharedWebSocket extends WebSocket {
  constructor(url: string, subprotocols: string[]) {
    // The global agent has the process's proxy settings, which `ws` would otherwise ignore.
    const { Agent, globalAgent } = url.startsWith('wss:') ? https : http
    const agent = new Agent({ ...(globalAgent as https.Agent).options, keepAlive: false })
    super(url, subprotocols, { agent })
  }
}
