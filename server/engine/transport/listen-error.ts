/** Tells the operator why the server's port cannot be opened, and which option to change. */
import { createServer } from 'node:net'
import { ListenError } from './socket.ts'

const notOurs = "the address is not this machine's. Choose another with --host"

const reasons: Readonly<Record<string, string>> = {
  EADDRINUSE: 'the port is in use. Stop the program that uses it, or choose another with --port',
  EACCES: 'this user may not open the port. Choose one above 1023 with --port',
  EADDRNOTAVAIL: notOurs,
  ENOTFOUND: notOurs,
}

/** Without a cause, the port is taken to be in use. */
export function toListenError(host: string, port: number, cause?: NodeJS.ErrnoException): ListenError {
  const reason = reasons[cause === undefined ? 'EADDRINUSE' : (cause.code ?? '')] ?? cause?.message
  return new ListenError(`cannot listen on ${host}:${port}: ${reason}`, { cause })
}

/** Tries the port with Node, because uWebSockets.js does not say why it could not listen. */
export function findListenError(host: string, port: number): Promise<ListenError> {
  return new Promise((resolve) => {
    const probe = createServer((socket) => socket.destroy())
    probe.once('error', (cause) => resolve(toListenError(host, port, cause)))
    probe.listen({ host, port, exclusive: true }, () => probe.close(() => resolve(toListenError(host, port))))
  })
}
