import { afterAll, afterEach, beforeAll, describe } from 'vitest'
import { FIRST_ADDRESS } from '../../containers/lab/container.ts'
import { addStorageSwitch } from '../../containers/lab/switches.ts'
import { NfsServer } from '../../lib/storage-servers.ts'
import { until } from '../../lib/wait.ts'
import { liftMemoryLimit } from '../../system/context.ts'
import { freePorts, machineDirectory } from '../../system/machine.ts'
import { setUp } from '../../system/saved-host.ts'
import { onAppliance, type Suite } from '../../system/suite.ts'
import { BUSY_MS, DATA_SERIAL, type NfsExport, type Other, soon, ThreeHosts } from '../../system/three-hosts.ts'
import { KernelHost } from './kernel-host.ts'

const DATA_MIB = 4096

type Prepare = (host: KernelHost) => Promise<void>

/** The file of the Ceph extension, which the global setup builds for the tests that name this function. */
export const cephExtension = (): string => process.env.CEPH_EXTENSION ?? ''

/** A host that runs and is set up. `prepare` comes before its first boot. */
export async function emptyHost(name: string, address: string, prepare?: Prepare): Promise<KernelHost> {
  const host = new KernelHost(name, address)
  await prepare?.(host)
  await setUp(await host.boot())
  host.setupCode = ''
  return host
}

/** One host that is set up and empty, and one browser, through all stages. */
export const onKernelHost = (suite: Omit<Suite, 'start'>, prepare?: Prepare): void =>
  onAppliance({ ...suite, start: () => emptyHost(suite.name, FIRST_ADDRESS, prepare) })

/** Up to three hosts, each with a blank disk. */
export class KernelHosts extends ThreeHosts<KernelHost> {
  private readonly options: Options

  constructor(options: Options) {
    super()
    this.options = options
  }

  get all(): KernelHost[] {
    return [...(this.machine ? [this.machine] : []), ...this.others.values()]
  }

  private async newHost(name: string, address: string): Promise<KernelHost> {
    const host = new KernelHost(`${this.options.name}-${name}`, address)
    if (this.options.guestCpuPercent !== undefined) host.limitGuests(this.options.guestCpuPercent)
    await host.plugDisk(DATA_SERIAL, DATA_MIB)
    await this.options.prepare?.(host)
    return host
  }

  /** Those that are named boot beside the first one. */
  async start(others: readonly Other[]): Promise<void> {
    this.machine = await this.newHost('alpha', FIRST_ADDRESS)
    await Promise.all([this.machine.boot(), ...others.map(other => this.boot(other))])
    await setUp(this.machine)
    await this.logIn()
    await liftMemoryLimit(this.api)
  }

  async boot({ name, address }: Other): Promise<KernelHost> {
    const host = this.others.get(name) ?? (await this.newHost(name, address))
    this.others.set(name, host)
    return await host.boot()
  }

  private async restarted(host: KernelHost, boots: number, deadlineMs = BUSY_MS): Promise<void> {
    await until(`${host.name} restarts`, () => host.boots > boots, { deadlineMs })
    await host.started()
  }

  async reboot(other: Other): Promise<void> {
    const host = this.machineOf(other)
    const { boots } = host
    await this.requestReboot(other)
    await this.restarted(host, boots)
    await this.allOnline()
  }

  async followRestarts(): Promise<void> {
    await Promise.all(this.all.map(host => this.restarted(host, host.boots, this.all.length * BUSY_MS)))
    await until('the first host responds', () => this.logIn().then(() => true), soon)
  }

  /** All at the same moment. Resolves when they have booted again. */
  async cutPower(): Promise<void> {
    await Promise.all(this.all.map(host => host.off()))
    await Promise.all(this.all.map(host => host.boot()))
    await until('the first host responds', () => this.logIn().then(() => true), soon)
  }

  async leadTo(other: Other, address: string): Promise<void> {
    this.machineOf(other).address = address
  }

  async startNfs(name: string): Promise<NfsExport> {
    const [port] = await freePorts()
    const server = await NfsServer.start(await machineDirectory(name), port)
    return { source: { type: 'nfs', server: `10.0.2.2:${port}`, path: '/vms' }, stop: () => server.stop() }
  }
}

interface Options {
  /** Begins the names of its hosts and artifacts. */
  name: string
  /** The hosts that boot together with the first one; tests add them to its cluster. */
  others?: readonly Other[]
  hasStorageSwitch?: boolean
  /** For guests whose BIOS polls a stalled or empty disk, which would starve the only processor of their host. */
  guestCpuPercent?: number
  /** Comes before the first boot of each host. */
  prepare?: Prepare
}

export function onKernelHosts(title: string, options: Options, define: (hosts: KernelHosts) => void): void {
  describe(title, () => {
    const hosts = new KernelHosts(options)
    beforeAll(async () => {
      if (options.hasStorageSwitch) addStorageSwitch()
      await hosts.start(options.others ?? [])
    })
    afterEach(async ({ task }) => {
      if (task.result?.state === 'fail') for (const host of hosts.all) await host.saveArtifacts()
    })
    afterAll(async () => void (await Promise.all(hosts.all.map(host => host.off()))))
    define(hosts)
  })
}
