/**
 * Stands in for the package `uws-node22`, under which stored releases up to 0.13.0 load uWebSockets.js. They get the same
 * binary as the current build, so that both sides of a comparison have the same transport.
 */
import { createRequire } from 'node:module'

const require = createRequire(import.meta.url)

function load() {
  try {
    return require('@uwsjs/core')
  } catch {
    return require('../../../dist/uws-glibc-2.36.node')
  }
}

export const { App, LIBUS_LISTEN_EXCLUSIVE_PORT, SSLApp, us_listen_socket_close, us_socket_local_port } =
  load()
