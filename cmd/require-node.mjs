/** Importing this file ends the process if its Node is too old. It is plain JavaScript, so that any Node can run it. */

const nodeMajorMin = 26
const version = process.versions.node

if (Number.parseInt(version, 10) < nodeMajorMin) {
  console.error(`martillo: install Node ${nodeMajorMin} or later, because Node ${version} is too old.`)
  process.exit(1)
}
