/** `npm run tool -- NAME [ARGUMENTS]` runs a development tool that is needed too rarely to have an npm script. */
import { spawnSync } from 'node:child_process'
import { delimiter, join, resolve } from 'node:path'
import '../cmd/require-node.mjs'

/** The command and the description of each tool. npm puts node_modules/.bin on the PATH. */
const tools = {
  audit: [
    'node scripts/dependencies/audit.ts',
    'run npm audit on the packages that ship, bundled ones included',
  ],
  'aws:check': ['node scripts/aws/aws-check.ts', 'apply the AWS module to moto, and run Martillo on it'],
  'bench:report': ['node bench/performance/main.ts', 'regenerate the performance page from bench/results'],
  'client:package': ['node scripts/build/client-package.ts', 'pack the JavaScript client as martillo-client'],
  docs: ['vitepress build docs', 'build the documentation site'],
  'docs:pictures': ['node scripts/web/docs-pictures.ts', 'retake the screenshots in docs/pictures'],
  documents: ['node scripts/documents/documents.ts', 'regenerate the typed calls and the reference pages'],
  download: ['node scripts/download/download.ts', 'build the download that includes Node'],
  'exchange:fuzz': [
    'node scripts/exchange/exchange-fuzz.ts',
    'compare the order book with its reference model',
  ],
  experiments: ['node bench/experiments/main.ts', 'measure how consumers and servers scale'],
  extras: [
    'npm ci --prefix .ci/extras --no-audit --no-fund',
    'install buf, protoc-gen-es and DuckDB, which a few checks need',
  ],
  format: ['biome check --write .', 'format the code and apply safe lint fixes'],
  'interface:fuzz': [
    'node scripts/fuzz/interface-fuzz.ts',
    'check the HTTP API against its OpenAPI document',
  ],
  jmeter: ['node scripts/aws/jmeter.ts', 'run the JMeter plan against a local cluster'],
  lock: [
    'node scripts/dependencies/complete-lock.mjs',
    'check and complete package-lock.json after npm install',
  ],
  'pulsar:fetch': [
    'mvn --batch-mode --quiet --file tests/support/pulsar/pom.xml --global-settings tests/support/pulsar/settings.xml -DoutputDirectory=../../../node_modules/.cache/pulsar org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies',
    'download the Pulsar broker for tests (needs Maven 3.10 and Java 25)',
  ],
  'release:keep': [
    'node scripts/release/release-keep.ts',
    'keep this build as a fixture for upgrade tests, or cut a release',
  ],
  'schemas:check': [
    'node scripts/release/schemas-check.ts',
    'check the Protobuf schemas for breaking changes',
  ],
  'schemas:generate': [
    'node scripts/release/schemas-check.ts --generate',
    'generate the code of the Protobuf schemas, and check them',
  ],
  'sqs:conformance': [
    'node scripts/aws/sqs-conformance.ts',
    'check an SQS endpoint for the behaviour that Martillo needs',
  ],
  unused: ['knip', 'find unused files, exports and packages'],
  'uws:check': [
    'node scripts/download/uws-check-command.ts',
    "compare the binaries of uWebSockets.js with the author's",
  ],
  'web:demo': ['node scripts/web/web-demo.ts', 'run a server with sample data for work on the pages'],
  'web:hot': ['node scripts/web/web-hot.ts', 'measure a lot page under a stream of bids'],
  'web:lighthouse': ['node scripts/web/web-lighthouse.ts', 'run Lighthouse on the pages'],
  'web:scroll': ['node scripts/web/web-scroll.ts', 'measure scrolling in a large catalogue'],
  'web:shots': ['node scripts/web/web-shots.ts', 'take a screenshot of every page'],
  'web:size': ['node scripts/web/web-size.ts', 'measure the first load'],
}

/** Large packages that one tool needs. They are installed when it runs, and not by `npm ci`. */
const ownPackages = {
  'bench:report': 'echarts@6.1.0',
  docs: 'vitepress@1.6.4',
  'web:lighthouse': 'lighthouse@13.9.1',
}

/** Exits if the program fails. */
function run([program, ...args], env = {}) {
  const { status, error } = spawnSync(program, args, {
    env: { ...process.env, ...env },
    stdio: 'inherit',
    shell: process.platform === 'win32',
  })
  if (error !== undefined) console.error(error.message)
  if (status !== 0) process.exit(status ?? 1)
}

/** Returns the environment in which the package's commands, and `require`, find it. */
function installPackage(spec) {
  const folder = join('node_modules/.cache/tools', spec)
  const options = ['--ignore-scripts', '--prefer-offline', '--no-audit', '--no-fund']
  run(['npm', 'install', '--prefix', folder, ...options, spec])

  const modules = resolve(folder, 'node_modules')
  return { NODE_PATH: modules, PATH: join(modules, '.bin') + delimiter + process.env.PATH }
}

const [name = '--help', ...args] = process.argv.slice(2)
if (Object.hasOwn(tools, name)) {
  const env = Object.hasOwn(ownPackages, name) ? installPackage(ownPackages[name]) : {}
  run([...tools[name][0].split(' '), ...args], env)
} else {
  const list = Object.entries(tools).map(([tool, [, description]]) => `  ${tool.padEnd(17)}${description}`)
  const usage = `Usage: npm run tool -- NAME [ARGUMENTS]\n\n${list.join('\n')}`
  if (name === '--help') console.log(usage)
  else {
    console.error(`There is no tool "${name}".\n\n${usage}`)
    process.exitCode = 2
  }
}
