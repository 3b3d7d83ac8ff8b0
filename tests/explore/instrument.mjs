/** Preloaded with `node --import` into the server of the stories. It lets `instrument-hooks.mjs` edit the build as it loads. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { register } from 'node:module'

/** Holds `exception N` or `kill N` while the Nth event from now is to fail. */
const file = process.env['EXPLORE_FAULT_FILE'] ?? ''
let seen = 0
let armed = ''
/** The event that fails. A bug fails again when the entry is replayed. */
let failing = ''

globalThis.beforeEvent = (atMs, event) => {
  if (!existsSync(file)) return
  const text = readFileSync(file, 'utf8')
  if (text !== armed) [armed, seen, failing] = [text, 0, '']
  const [kind, at] = text.split(' ')
  const name = JSON.stringify([atMs, event])
  if (++seen === Number(at)) failing = name
  if (name !== failing) return
  if (kind === 'exception') throw new TypeError(`injected by the explorer at ${event.type}`)
  rmSync(file)
  process.kill(process.pid, 'SIGKILL')
}

globalThis.hasBug = (name) => existsSync(`${file}.${name}`)

/** Starts a second server on the same replicas. It handles no write, so it learns of each only from the feed. */
globalThis.startReadersServer = async (options, startServer) => {
  const urlFile = process.env['EXPLORE_READERS_FILE']
  if (urlFile === undefined || options.isForReaders) return

  const unreported = () => new Proxy({}, { get: () => () => undefined })
  const { url } = await startServer({
    ...options,
    isForReaders: true,
    config: { ...options.config, port: 0, serverId: 'readers' },
    metrics: { ...options.metrics, counter: unreported, gauge: unreported, histogram: unreported },
  })
  writeFileSync(urlFile, url)
}

register('./instrument-hooks.mjs', import.meta.url)
