/** Loaded with `--import`. Delays each write of the log by the milliseconds in the file `$SLOW_DISKS/PID`, while that file exists. */
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'

const file = join(process.env.SLOW_DISKS, String(process.pid))

function readDelayMs() {
  try {
    return Number(fs.readFileSync(file, 'utf8'))
  } catch {
    return 0
  }
}

// A proxy keeps the properties that `promisify` reads.
fs.write = new Proxy(fs.write, {
  apply(write, _this, args) {
    const sinceMs = performance.now()
    const attempt = () =>
      performance.now() - sinceMs >= readDelayMs() ? write(...args) : setTimeout(attempt, 20)
    attempt()
  },
})
syncBuiltinESMExports()
