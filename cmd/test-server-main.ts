/** The process that test-server.ts starts: the `martillo` command, which here deletes its temporary folder when it exits. */
import { rmSync } from 'node:fs'

const folder = process.env['TEST_SERVER_FOLDER']
process.on('exit', (code) => {
  // After a failure, a parent that is still there reads the log, and then deletes the folder itself.
  if (folder !== undefined && (code === 0 || !process.connected))
    rmSync(folder, { recursive: true, force: true })
})

// The address is computed, so that the build keeps main.js as the command's own entry point.
await import(/* @vite-ignore */ new URL('main.js', import.meta.url).href)
