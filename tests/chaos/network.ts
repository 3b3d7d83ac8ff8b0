/**
 * Gives each process its own Linux network namespace, joined by one bridge.
 *
 * Any pair can be cut off in one or both directions. It needs root, `ip` and `iptables`, and reports if they
 * are missing. Outside the namespaces it adds only the bridge, and `close` removes everything.
 */
import { spawnSync } from 'node:child_process'
import { groupBy } from 'es-toolkit'
import type { Network } from '../support/cluster.ts'

function run(command: string, ...args: string[]): boolean {
  return spawnSync(command, args, { stdio: 'ignore' }).status === 0
}

function mustRun(command: string, ...args: string[]): void {
  const { status, stderr } = spawnSync(command, args, { encoding: 'utf8' })
  if (status !== 0) throw new Error(`${command} ${args.join(' ')}: ${stderr}`)
}

/** A private address range that is unlikely to be in use. */
const prefixDefault = '10.213.77.'

export class Namespaces implements Network {
  readonly #tag = `md${process.pid % 100_000}`
  readonly #names: readonly string[]
  readonly #prefix: string

  private constructor(names: readonly string[], prefix: string) {
    this.#prefix = prefix
    this.#names = names
  }

  /**
   * Creates namespaces for these processes, or returns the reason why this machine does not allow it. Networks that exist
   * together need different prefixes.
   */
  static open(names: readonly string[], prefix = prefixDefault): Namespaces | string {
    if (!run('iptables', '--version')) return 'there is no iptables here'
    const network = new Namespaces(names, prefix)
    try {
      network.#make()
      return network
    } catch (error) {
      network.close()
      return (error as Error).message.trim()
    }
  }

  #make(): void {
    const bridge = this.#tag
    mustRun('ip', 'link', 'add', bridge, 'type', 'bridge')
    mustRun('ip', 'addr', 'add', `${this.#prefix}1/24`, 'dev', bridge)
    mustRun('ip', 'link', 'set', bridge, 'up')
    for (const [at, name] of this.#names.entries()) {
      const space = this.#spaceOf(name)
      const outer = `${bridge}-${at}`
      mustRun('ip', 'netns', 'add', space)
      mustRun('ip', 'link', 'add', outer, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', space)
      mustRun('ip', 'link', 'set', outer, 'master', bridge, 'up')
      mustRun('ip', '-n', space, 'addr', 'add', `${this.addressOf(name)}/24`, 'dev', 'eth0')
      mustRun('ip', '-n', space, 'link', 'set', 'eth0', 'up')
      mustRun('ip', '-n', space, 'link', 'set', 'lo', 'up')
      mustRun('ip', 'netns', 'exec', space, 'iptables', '-S')
    }
  }

  #spaceOf(name: string): string {
    return `${this.#tag}-${name}`
  }

  /** Returns a process's address, or the bridge's address for a process outside the namespaces. */
  addressOf(name: string): string {
    const at = this.#names.indexOf(name)
    return `${this.#prefix}${at < 0 ? 1 : at + 10}`
  }

  wrapOf(name: string): readonly string[] {
    return this.#names.includes(name) ? ['ip', 'netns', 'exec', this.#spaceOf(name)] : []
  }

  /** Drops all packets from `from` to `to`. */
  cutOneWay(from: string, to: string): void {
    const space = this.#spaceOf(to)
    mustRun('ip', 'netns', 'exec', space, 'iptables', '-A', 'INPUT', '-s', this.addressOf(from), '-j', 'DROP')
  }

  /** Drops the packets of many links nearly at once. */
  cutAll(links: readonly (readonly [from: string, to: string])[]): void {
    for (const [to, some] of Object.entries(groupBy(links, ([, to]) => to))) {
      const sources = some.map(([from]) => this.addressOf(from)).join(',')
      mustRun(
        'ip',
        'netns',
        'exec',
        this.#spaceOf(to),
        'iptables',
        '-A',
        'INPUT',
        '-s',
        sources,
        '-j',
        'DROP',
      )
    }
  }

  /** Nothing passes between the two. */
  cut(one: string, other: string): void {
    this.cutOneWay(one, other)
    this.cutOneWay(other, one)
  }

  /** Drops all of a process's packets for good, also those to and from the test itself. */
  isolate(name: string): void {
    const space = this.#spaceOf(name)
    mustRun('ip', 'netns', 'exec', space, 'iptables', '-A', 'INPUT', '-i', 'eth0', '-j', 'DROP')
    mustRun('ip', 'netns', 'exec', space, 'iptables', '-A', 'OUTPUT', '-o', 'eth0', '-j', 'DROP')
  }

  heal(): void {
    for (const name of this.#names)
      mustRun('ip', 'netns', 'exec', this.#spaceOf(name), 'iptables', '-F', 'INPUT')
  }

  close(): void {
    for (const name of this.#names) run('ip', 'netns', 'del', this.#spaceOf(name))
    run('ip', 'link', 'del', this.#tag)
  }
}
