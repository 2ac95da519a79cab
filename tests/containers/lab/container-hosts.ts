import { until } from '../../lib/wait.ts'
import { setUp } from '../../system/saved-host.ts'
import { BUSY_MS, type Other, soon, ThreeHosts } from '../../system/three-hosts.ts'
import { Container, FIRST_ADDRESS } from './container.ts'
import { startNfs } from './nfs.ts'

/** Up to five hosts in containers. */
export class ContainerHosts extends ThreeHosts<Container> {
  private readonly name: string
  private readonly layers: readonly string[]

  constructor(name: string, layers: readonly string[] = []) {
    super()
    this.layers = layers
    this.name = name
  }

  get all(): Container[] {
    return [...(this.machine ? [this.machine] : []), ...this.others.values()]
  }

  async start(): Promise<void> {
    await this.bootFirst()
    await this.setUpFirst()
  }

  /** Without `memoryMiB`, it sees the memory of this computer. */
  async bootFirst(memoryMiB?: number): Promise<void> {
    this.machine = new Container(`${this.name}-alpha`, FIRST_ADDRESS, this.layers)
    if (memoryMiB !== undefined) this.machine.showMemory(memoryMiB)
    await this.machine.boot()
  }

  async setUpFirst(): Promise<void> {
    await setUp(this.first)
    await this.logIn()
  }

  async boot({ name, address }: Other): Promise<Container> {
    const host = this.others.get(name) ?? new Container(`${this.name}-${name}`, address, this.layers)
    this.others.set(name, host)
    return await host.boot()
  }

  /** Puts a new computer, which is off, in the place of one that is off. */
  replace(other: Other): void {
    this.others.set(other.name, new Container(`${this.machineOf(other).name}-new`, other.address, this.layers))
  }

  private async restarted(host: Container, boots: number, deadlineMs = BUSY_MS): Promise<void> {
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

  async leadTo(other: Other, address: string): Promise<void> {
    this.machineOf(other).address = address
  }

  startNfs() {
    return startNfs()
  }
}
