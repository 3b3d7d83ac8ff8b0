/** Preloaded with `node --import` into the server of the stories. It lets `instrument-hooks.mjs` edit the build as it loads. */
import { existsSync, readFileSync, rmSync } from 'node:fs'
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

register('./instrument-hooks.mjs', import.meta.url)
