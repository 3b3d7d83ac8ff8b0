/**
 * Injects faults at the rates in the options, and later heals each of them.
 *
 * The faults are crashes and restarts, power cuts of all nodes, planned stops, paused processes, partitions
 * (see partition-shapes.ts), broken connections, clock jumps, disk faults and membership changes. Servers
 * also die, pause, leave, or get a duplicate with the same name.
 *
 * Invariant: at most a minority of disks is damaged and at most one node's wall clock is wrong at a time,
 * because no cluster survives more. Source: docs/internals/sim.md, "What is drawn".
 */
import type { Random } from '../../lib/runtime/random.ts'
import type { SimNode } from './node.ts'
import type { FaultName } from './options.ts'
import { cutAs, partitionShapes } from './partition-shapes.ts'
import type { RunParts } from './run-parts.ts'
import type { SimServer } from './server.ts'

export class Faults {
  readonly #context: RunParts
  readonly #random: Random
  #isOver = false

  constructor(context: RunParts, random: Random) {
    this.#context = context
    this.#random = random
  }

  start(): void {
    for (const [name, perMinute] of Object.entries(this.#context.options.rates)) {
      // bugs.ts injects those.
      if (perMinute > 0 && name !== 'bug') this.#again(name as FaultName, 60_000 / perMinute)
    }
  }

  /** Heals all faults and stops injecting new ones. */
  heal(): void {
    this.#isOver = true
    const { network, nodes, servers, monitors, processes } = this.#context
    network.calm()
    for (const node of nodes) {
      node.disk.stallMs = 0
      node.disk.failWith(undefined)
      node.clock.correct()
    }
    for (const { clock } of [...servers, ...monitors]) clock.correct()
    for (const process of processes.values()) if (process.isPaused) process.resume()
    for (const server of servers) if (server.host.endsWith('-double')) server.crash()
    for (const node of nodes) node.start()
    for (const monitor of monitors) monitor.start()
    for (const server of servers) if (!server.host.endsWith('-double')) server.start()
  }

  /** Restarts a node that exited on its own, as a supervisor would. */
  restartLater(node: SimNode): void {
    this.#later(300, 3_000, () => node.start(), true)
  }

  /** Called when a node starts to receive a snapshot. May crash it during the transfer. */
  receivesSnapshot(node: SimNode): void {
    const { options, counts } = this.#context
    if (this.#isOver || !this.#random.chance(options.snapshotCrash)) return
    const { process } = node
    this.#later(0, this.#random.pick([30, 300]), () => {
      if (node.process !== process) return
      counts.add('fault.snapshotCrash')
      node.crash()
      this.#later(20, 1_000, () => node.start())
    })
  }

  /** Called when a node grants its vote. May crash it just afterwards. */
  votes(node: SimNode): void {
    const { options, counts } = this.#context
    if (this.#isOver || !this.#random.chance(options.voteCrash)) return
    const { process } = node
    this.#later(0, 3, () => {
      if (node.process !== process) return
      counts.add('fault.voteCrash')
      node.crash()
      this.#later(1, 30, () => node.start())
    })
  }

  #again(name: FaultName, meanMs: number): void {
    this.#context.world.schedule(-Math.log(1 - this.#random.unit()) * meanMs, () => {
      if (this.#isOver) return
      this.#happen(name)
      this.#again(name, meanMs)
    })
  }

  #happen(name: FaultName): void {
    const { nodes, servers } = this.#context
    const random = this.#random
    const up = nodes.filter((node) => node.isUp)
    const leader = up.find(({ isLeader }) => isLeader)
    const node = (random.chance(0.3) ? leader : undefined) ?? (up.length > 0 ? random.pick(up) : undefined)
    const running = servers.filter((server) => server.process !== undefined && !server.process.isPaused)
    const server = running.length > 0 ? random.pick(running) : undefined
    switch (name) {
      case 'partition':
        this.#partition()
        return
      case 'blackout':
        this.#blackout()
        return
      case 'clock':
        this.#jump()
        return
      case 'members':
        this.#context.operator.change()
        return
      case 'reset':
        this.#reset()
        return
      case 'monitorCrash':
      case 'monitorPause':
        this.#hitMonitor(name)
        return
      case 'serverCrash':
      case 'serverPause':
      case 'serverStop':
      case 'doppelganger':
        if (server !== undefined) this.#hitServer(name, server)
        return
      default:
        if (node !== undefined) this.#hitNode(name, node)
    }
  }

  #hitNode(name: FaultName, node: SimNode): void {
    const { counts, founders } = this.#context
    const random = this.#random
    switch (name) {
      case 'crash':
        counts.add('fault.crash')
        node.crash()
        this.#later(50, random.pick([500, 5_000, 20_000]), () => node.start())
        return
      case 'nodeStop':
        counts.add('fault.nodeStop')
        node.stop(() => this.#later(50, 3_000, () => node.start(), true))
        return
      case 'tornWrite':
        if (!this.#mayDamage(node)) return
        node.crash(true)
        this.#later(50, 3_000, () => node.start())
        return
      case 'bitFlip':
        if (!this.#mayDamage(node) || !node.disk.rot()) return
        // Corruption is found only when the data is read, so usually force a restart.
        if (random.chance(0.7))
          this.#later(0, 2_000, () => {
            node.crash()
            this.#later(50, 2_000, () => node.start())
          })
        return
      case 'folderLost':
      case 'dataLost':
        // A sole founder that loses its folder would start a new cluster, which only its operator could
        // detect (IDENT6).
        if (!this.#mayDamage(node) || (name === 'folderLost' && founders.size === 1 && node.id === 1)) return
        node.crash()
        node.disk.lose(name)
        this.#later(50, 3_000, () => node.start())
        // A joining node waits forever (IDENT3), until its operator notices that it has not come back.
        this.#later(5_000, 20_000, () => node.giveUpLost(), true)
        return
      case 'oldCopy':
        this.#goBack(node)
        return
      case 'pause':
        this.#pause(node.process, 'fault.pause', 5_000)
        return
      case 'diskStall':
        counts.add('fault.diskStall')
        node.disk.stallMs = random.pick([20, 200, 1_500])
        this.#later(100, 4_000, () => {
          node.disk.stallMs = 0
        })
        return
      case 'diskFull':
      case 'diskFail':
        counts.add(`fault.${name}`)
        node.disk.failWith(name === 'diskFull' ? 'disk_full' : 'disk_failed')
        this.#later(500, 8_000, () => node.disk.failWith(undefined))
        return
      default:
    }
  }

  /** Copies a node's folder, and later replaces the folder with that old copy. */
  #goBack(node: SimNode): void {
    node.disk.backUp()
    this.#later(300, 8_000, () => {
      if (!node.disk.hasCopy || !this.#mayDamage(node)) return
      node.crash()
      node.disk.goBack()
      this.#later(20, 500, () => node.start(), true)
    })
  }

  #later(leastMs: number, mostMs: number, run: () => void, always = false): void {
    this.#context.world.schedule(leastMs + this.#random.unit() * Math.max(0, mostMs - leastMs), () => {
      if (!this.#isOver || always) run()
    })
  }

  #pause(process: SimNode['process'], name: string, mostMs: number): void {
    if (process === undefined || process.isPaused) return
    this.#context.counts.add(name)
    process.pause()
    this.#later(50, mostMs, () => process.resume())
  }

  /**
   * Whether the cluster can survive damage to this node's disk. Nodes that are not members yet are left
   * alone.
   */
  #mayDamage(node: SimNode): boolean {
    const { operator } = this.#context
    return !node.disk.isDamaged && operator.isMember(node.id) && operator.mayLose(node)
  }

  #blackout(): void {
    this.#context.counts.add('fault.blackout')
    for (const node of this.#context.nodes) {
      if (!node.isUp) continue
      node.crash()
      this.#later(20, 3_000, () => node.start())
    }
  }

  #jump(): void {
    const { nodes, servers, monitors, options, counts } = this.#context
    const hosts = [...nodes, ...servers, ...monitors]
    const { jumpMsMax } = options.clocks
    counts.add('fault.clock')
    const host = this.#random.pick(hosts)
    const node = nodes.find((one) => one === host)
    if (node !== undefined) {
      // Correct the previous wrong clock first. With one or two nodes, no majority can outvote a wrong clock
      // (TIME5).
      for (const { clock } of nodes) if (clock.hasJumped) clock.correct()
      if (!this.#context.operator.mayLose(node)) return
      counts.add('clocks.ofNodes')
    }
    host.clock.jump(Math.round((this.#random.unit() * 2 - 1) * jumpMsMax))
  }

  // ── Network ──────────────────────────────────────────────────────────────────────────────────────────

  #partition(): void {
    const { network, nodes, counts } = this.#context
    const random = this.#random
    const leader = nodes.find(({ isLeader }) => isLeader)
    const node = (random.chance(0.7) ? leader : undefined) ?? random.pick(nodes)
    const shape = random.pick(partitionShapes)
    counts.add('fault.partition')
    counts.add(`partition.${shape}`)
    cutAs[shape]({ context: this.#context, random, node })
    if (shape === 'monitors') this.#delayMonitor()
    // If it is paused during the partition, a stranded leader still believes that it leads when it resumes.
    if (shape === 'stranded' && random.chance(0.5)) this.#pause(node.process, 'fault.pause', 2_000)
    this.#later(100, random.pick([500, 3_000, 10_000, 25_000]), () => network.heal())
  }

  /** The commands of a monitor are held back, often just when a server dies. */
  #delayMonitor(): void {
    const { servers, monitors } = this.#context
    const random = this.#random
    if (monitors.length === 0) return
    this.#holdBack(random.pick(monitors).host)
    const server = servers.find(({ process }) => process !== undefined)
    if (server !== undefined && random.chance(0.5)) this.#hitServer('serverCrash', server)
  }

  /** Delays a host's messages to the nodes for longer than a lease lasts. */
  #holdBack(host: string): void {
    const { network, nodes } = this.#context
    for (const node of nodes) network.cut(host, node.host)
    this.#later(2_000, 6_000, () => network.heal())
  }

  /** Resets connections, although both ends are alive and there is no partition. */
  #reset(): void {
    const { wires, nodes, servers, monitors, counts } = this.#context
    const random = this.#random
    counts.add('fault.reset')
    const { host } = random.pick([...nodes, ...servers, ...monitors])
    const isEndpoint = (name: string): boolean => name === host || name === `${host}:1`
    const part = random.pick([0.3, 1])
    wires.reset((name, remote) => (isEndpoint(name) || isEndpoint(remote)) && random.chance(part))
  }

  // ── Monitors ─────────────────────────────────────────────────────────────────────────────────────────

  #hitMonitor(name: 'monitorCrash' | 'monitorPause'): void {
    const { monitors, counts } = this.#context
    const running = monitors.filter(({ process }) => process !== undefined && !process.isPaused)
    if (running.length === 0) return
    const monitor = this.#random.pick(running)
    if (name === 'monitorPause') {
      const pause = (): void => this.#pause(monitor.process, 'fault.monitorPause', 6_000)
      const server = this.#context.servers.find(({ process }) => process !== undefined)
      if (server === undefined || this.#random.chance(0.5)) {
        pause()
        return
      }
      // Pause or cut off the monitor while it reassigns a dead server's auctions.
      this.#hitServer('serverCrash', server)
      if (this.#random.chance(0.5)) this.#later(0, 100, pause)
      else this.#holdBack(monitor.host)
      return
    }
    counts.add('fault.monitorCrash')
    monitor.crash()
    this.#later(100, this.#random.pick([1_000, 10_000]), () => monitor.start())
  }

  // ── Servers ──────────────────────────────────────────────────────────────────────────────────────────

  #hitServer(name: FaultName, server: SimServer): void {
    const { servers, counts } = this.#context
    if (name === 'serverPause') {
      this.#pause(server.process, 'fault.serverPause', 8_000)
      return
    }
    if (name === 'serverCrash') {
      counts.add('fault.serverCrash')
      server.crash()
      this.#later(100, this.#random.pick([1_000, 10_000]), () => server.start())
      return
    }
    if (name === 'serverStop') {
      counts.add('fault.serverStop')
      server.stop(() => this.#later(100, 5_000, () => server.start(), true))
      return
    }
    // A paused server is taken for dead: a second server starts under its name, and then the first resumes.
    const double = servers.find((other) => other.host === `${server.host}-double`)
    if (double === undefined || double.process !== undefined) return
    counts.add('fault.doppelganger')
    const { process } = server
    process?.pause()
    double.start()
    this.#later(1_000, 6_000, () => process?.resume())
    this.#later(7_000, 12_000, () => double.crash())
  }
}
