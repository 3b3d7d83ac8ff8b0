/** The process that test-server.ts starts: the `martillo` command, which here deletes its temporary folder when it exits. */
import { rmSync } from 'node:fs'

const folder = process.env['TEST_SERVER_FOLDER']
if (folder !== undefined) process.on('exit', () => rmSync(folder, { recursive: true, force: true }))

// The address is computed, so that the build keeps main.js as the command's own entry point.
await import(/* @vite-ignore */ new URL('main.js', import.meta.url).href)
