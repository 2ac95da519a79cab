import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { succeeds } from '../../core/lib/succeeds.ts'
import { ExecError, type ExecOptions, exec } from '../exec.ts'
import { failureIn, isNotFound, VirshError } from './virsh-error.ts'
import { type DomainStats, isPausedByMigration, parseDomainList, parseDomainStats } from './virsh-output.ts'
import { VirshPool } from './virsh-pool.ts'
import type { VirshCommand } from './virsh-session.ts'

/** libvirt responds at once, but not about a domain that it is starting on a slow host. */
const SHORT_MS = 60_000
/** For reads whose callers send no second one meanwhile. Ending one would not free the worker that it has in libvirtd. */
const HUNG_MS = 24 * 3_600_000
/** QEMU under emulation needs long until its monitor responds; the first definition queries its capabilities. */
export const START_MS = 120_000
const SCREENSHOT_MS = 60_000
/** The time that a working guest agent needs to respond, with the second that a slow host needs to start virsh. */
const AGENT_SECONDS = 5
const AGENT_MS = 15_000
/** A longer reply counts as none. The output of commands and files are only limited by libvirt, to 4 MiB. */
const MAX_AGENT_REPLY = 512 * 1024
const LARGE_REPLIES = /^{"execute":"guest-(exec-status|file-read)"/
/** libvirt allows an agent a minute to shut down its guest, and then presses the power button. */
const GUEST_MS = 90_000

/**
 * Read-only commands never wait for those that make changes, of which many may take long. Sessions stay open, because
 * starting one takes longer than all that the start of a VM requires of us; questions about a VM that is starting wait
 * in one of them.
 */
const READ_SESSIONS = { max: 4, min: 2, maxStalled: 128 }
const WRITE_SESSIONS = { max: 32, min: 1 }
/** Guests have sessions of their own: those that hang only delay each other. */
const GUEST_SESSIONS = { max: 16, min: 0 }

const escaped = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`

type StartOptions = { newVariables?: boolean; paused?: boolean; timeoutMs?: number }
const startFlags = ({ newVariables, paused }: StartOptions) => [
  ...(newVariables ? ['--reset-nvram'] : []),
  ...(paused ? ['--paused'] : []),
]

/**
 * The virsh commands in use, typed, without any policy. Domains are named by UUID. Errors are `VirshError`. Commands
 * share persistent sessions; a screenshot, and commands that wait for a guest, have a process of their own.
 */
export class Virsh {
  readonly uri: string
  readonly #queries: VirshPool
  readonly #changes: VirshPool
  readonly #guests: VirshPool

  constructor(uri = 'qemu:///system') {
    this.uri = uri
    this.#queries = new VirshPool(uri, READ_SESSIONS)
    this.#changes = new VirshPool(uri, WRITE_SESSIONS)
    this.#guests = new VirshPool(uri, GUEST_SESSIONS)
  }

  close(): void {
    this.#queries.close()
    this.#changes.close()
    this.#guests.close()
  }

  /** Asks libvirtd something that involves no domain. */
  async ping(): Promise<void> {
    await this.#query({ name: 'nodememstats' })
  }

  /** All domains, running or not. */
  async list(timeoutMs = SHORT_MS): Promise<{ id: string; name: string }[]> {
    return parseDomainList(await this.#query({ name: 'list', options: ['--all', '--uuid', '--name'] }, timeoutMs))
  }

  /** Like `list`, but it waits for as long as a domain hangs. */
  listWhenReady(): ReturnType<Virsh['list']> {
    return this.list(HUNG_MS)
  }

  /** Domains that are on, paused ones included. */
  async active(): Promise<{ id: string; name: string; isPaused: boolean }[]> {
    const options = ['--uuid', '--name']
    const all = parseDomainList(await this.#query({ name: 'list', options }))
    const paused = parseDomainList(await this.#query({ name: 'list', options: [...options, '--state-paused'] }))
    return all.map(domain => ({ ...domain, isPaused: paused.some(({ id }) => id === domain.id) }))
  }

  /** Definition as XML: the current one, or with `inactive` the one for the next start. */
  async dumpXml(domain: string, which: 'live' | 'inactive'): Promise<string> {
    return await this.#query({ name: 'dumpxml', options: which === 'inactive' ? ['--inactive'] : [], args: [domain] })
  }

  /** Like `dumpXml`, undefined when there is no such domain. */
  findXml(domain: string, which: 'live' | 'inactive'): Promise<string | undefined> {
    return this.unlessGone(domain, () => this.dumpXml(domain, which))
  }

  /**
   * The result of `read`, undefined when there is no such domain. A failed lookup is no proof: callers define a missing
   * domain again or delete its disks, so it only counts as missing when the list of all domains lacks it too.
   */
  async unlessGone<T>(domain: string, read: () => Promise<T>): Promise<T | undefined> {
    try {
      return await read()
    } catch (error) {
      if (isNotFound(error) && (await this.list()).every(({ id }) => id !== domain)) return undefined
      throw error
    }
  }

  async define(xml: string): Promise<void> {
    await this.withFile(xml, file => this.#run({ name: 'define', args: [file] }, START_MS))
  }

  /** Removes the definition together with the file that holds its UEFI variables. */
  async undefine(domain: string): Promise<void> {
    const options = ['--nvram', '--managed-save', '--snapshots-metadata', '--checkpoints-metadata']
    await this.#run({ name: 'undefine', options, args: [domain] })
  }

  /** With `newVariables`, UEFI firmware starts without its stored variables. */
  async start(domain: string, how: StartOptions = {}): Promise<void> {
    await this.#run({ name: 'start', options: startFlags(how), args: [domain] }, how.timeoutMs ?? START_MS)
  }

  /** Starts a defined domain that is off with `xml` once: its definition is not changed. */
  async startOnce(xml: string, how: StartOptions = {}): Promise<void> {
    const options = startFlags(how)
    await this.withFile(xml, file => this.#run({ name: 'create', options, args: [file] }, how.timeoutMs ?? START_MS))
  }

  /**
   * State and definitions of a domain: that for the next start, and the current one, which is the same while it is off.
   * It waits for as long as the domain hangs.
   */
  async describe(domain: string): Promise<{ stats: DomainStats | undefined; inactive: string; live: string }> {
    const args = [domain]
    const [stats = '', inactive = '', live = ''] = await this.#queryAll(
      [
        { name: 'domstats', options: ['--raw', '--state'], args },
        { name: 'dumpxml', options: ['--inactive'], args },
        { name: 'dumpxml', args },
      ],
      HUNG_MS,
    )
    return { stats: parseDomainStats(stats)[0], inactive, live }
  }

  /** The definition for the next start, and whether that continues from memory that another tool saved. */
  async nextStart(domain: string): Promise<{ xml: string; isSaved: boolean }> {
    const [xml = '', info = ''] = await this.#queryAll([
      { name: 'dumpxml', options: ['--inactive'], args: [domain] },
      { name: 'dominfo', args: [domain] },
    ])
    return { xml, isSaved: /^Managed save: +yes$/m.test(info) }
  }

  /** Asks the guest to shut down; may take as long as the guest needs, see `#askGuest`. */
  async shutdown(domain: string): Promise<void> {
    await this.#askGuest('shutdown', domain)
  }

  async destroy(domain: string): Promise<void> {
    await this.#run({ name: 'destroy', args: [domain] })
  }

  async reboot(domain: string): Promise<void> {
    await this.#askGuest('reboot', domain)
  }

  async reset(domain: string): Promise<void> {
    await this.#run({ name: 'reset', args: [domain] })
  }

  async suspend(domain: string): Promise<void> {
    await this.#run({ name: 'suspend', args: [domain] })
  }

  /** Refuses a domain that a live migration has paused, which libvirt would resume. */
  async resume(domain: string): Promise<void> {
    if ((await this.states(domain)).some(isPausedByMigration))
      throw new VirshError('resume', 'the VM is being migrated, and may be running on another host')
    await this.#run({ name: 'resume', args: [domain] })
  }

  async rename(domain: string, name: string): Promise<void> {
    await this.#run({ name: 'domrename', args: [domain, name] })
  }

  async states(domain: string): Promise<DomainStats[]> {
    const args = [domain]
    return parseDomainStats(await this.#query({ name: 'domstats', options: ['--raw', '--state'], args }))
  }

  /** The disks of a running domain whose last request has failed, one on each line. */
  async diskErrors(domain: string): Promise<string> {
    return await this.#query({ name: 'domblkerror', args: [domain] })
  }

  /**
   * What QEMU counts for the memory and the disks of a domain; undefined when that is gone. It waits for as long as QEMU
   * hangs, and libvirt allows no other operation on the domain meanwhile, except stopping it.
   */
  async stats(domain: string): Promise<DomainStats | undefined> {
    const options = ['--raw', '--nowait', '--balloon', '--block']
    try {
      return parseDomainStats(await this.#query({ name: 'domstats', options, args: [domain] }, HUNG_MS))[0]
    } catch (error) {
      if (isNotFound(error)) return undefined
      throw error
    }
  }

  /** QEMU's reply to `query-blockstats`. Unlike `stats`, it measures no file, so QEMU does not wait for a lost pool. */
  async blockStats(domain: string): Promise<unknown> {
    const args = [domain, '{"execute":"query-blockstats"}']
    return JSON.parse(await this.#query({ name: 'qemu-monitor-command', args }, HUNG_MS))
  }

  /** Adds the device described by `xml` to the running domain. */
  async attachDevice(domain: string, xml: string): Promise<void> {
    await this.withFile(xml, file => this.#run({ name: 'attach-device', options: ['--live'], args: [domain, file] }))
  }

  /** Asks the guest to release the device; an event reports when it is removed. */
  async detachDevice(domain: string, xml: string): Promise<void> {
    await this.withFile(xml, file => this.#run({ name: 'detach-device', options: ['--live'], args: [domain, file] }))
  }

  async updateDevice(domain: string, xml: string): Promise<void> {
    const options = ['--live', '--force']
    await this.withFile(xml, file => this.#run({ name: 'update-device', options, args: [domain, file] }))
  }

  /** Hot-plugs CPUs into the running domain, or asks the guest to release them. */
  async setCpus(domain: string, count: number): Promise<void> {
    await this.#run({ name: 'setvcpus', options: ['--live'], args: [domain, String(count)] })
  }

  /** The same for a single CPU. */
  async setCpu(domain: string, id: number, enable: boolean): Promise<void> {
    const options = ['--live', enable ? '--enable' : '--disable']
    await this.#run({ name: 'setvcpu', options, args: [domain, String(id)] })
  }

  /** Sets parameters of the scheduler (`cpu_shares=100`) for the running domain. */
  async tuneCpus(domain: string, parameters: readonly string[]): Promise<void> {
    await this.#run({ name: 'schedinfo', options: ['--live'], args: [domain, ...parameters] })
  }

  /** Limits a disk of the running domain; `limits` are options of `blkdeviotune` with their values. */
  async limitDisk(domain: string, target: string, limits: readonly string[]): Promise<void> {
    await this.alone('blkdeviotune', [domain, target, '--live', ...limits], { timeoutMs: SHORT_MS })
  }

  /** Asks the guest to use this much of its memory device, or of the one in a NUMA node. */
  async requestMemory(domain: string, mib: number, node?: number): Promise<void> {
    if (node !== undefined) {
      const args = [domain, '--live', '--node', String(node), '--requested-size', `${mib}MiB`]
      return void (await this.alone('update-memory-device', args, { timeoutMs: SHORT_MS }))
    }
    const options = ['--live', '--requested-size']
    await this.#run({ name: 'update-memory-device', options, args: [`${mib}MiB`, domain] })
  }

  /** Enlarges the file of a disk of the running domain, and notifies the guest. */
  async resizeDisk(domain: string, path: string, bytes: number): Promise<void> {
    await this.#run({ name: 'blockresize', args: [domain, path, `${bytes}B`] }, START_MS)
  }

  /** The screen in QEMU's format: a PPM or PNG file. */
  async screenshot(domain: string): Promise<Buffer> {
    return await this.withFile('', async file => {
      await exec('virsh', ['--quiet', '--connect', this.uri, 'screenshot', domain, file], { timeoutMs: SCREENSHOT_MS })
      return await readFile(file)
    })
  }

  /**
   * Sends a command to the agent in a running guest, and returns its reply. The command is never an argument of a
   * process.
   */
  async askAgent(domain: string, command: object, timeoutSeconds: number): Promise<unknown> {
    // In ASCII: readline must find nothing to interpret.
    const text = JSON.stringify(command).replace(/[\u007f-\uffff]/g, escaped)
    const args = [String(timeoutSeconds), domain, text]
    const asked = { name: 'qemu-agent-command', options: ['--timeout'], args }
    const output = await this.#guests.run(asked, timeoutSeconds * 1000 + AGENT_MS)
    if (output.length > MAX_AGENT_REPLY && !LARGE_REPLIES.test(text)) return undefined
    const reply: unknown = JSON.parse(output)
    return typeof reply === 'object' && reply !== null && 'return' in reply ? reply.return : undefined
  }

  #query(command: VirshCommand, timeoutMs = SHORT_MS): Promise<string> {
    return this.#queries.run(command, timeoutMs)
  }

  async #queryAll([first, ...and]: readonly [VirshCommand, ...VirshCommand[]], timeoutMs?: number): Promise<string[]> {
    return (await this.#query({ ...first, and }, timeoutMs)).split('\0')
  }

  #run(command: VirshCommand, timeoutMs = SHORT_MS): Promise<string> {
    return this.#changes.run(command, timeoutMs)
  }

  /**
   * Through the guest agent, if it responds, otherwise by ACPI. With an agent, libvirt returns when the guest has
   * obeyed, and waits a minute for one that hangs: so the agent is tried first.
   */
  async #askGuest(name: 'shutdown' | 'reboot', domain: string): Promise<void> {
    const ping = ['--timeout', String(AGENT_SECONDS), domain, '{"execute":"guest-ping"}']
    const responds = await succeeds(this.alone('qemu-agent-command', ping, { timeoutMs: AGENT_MS }))
    await this.alone(name, responds ? [domain] : [domain, '--mode', 'acpi'], { timeoutMs: GUEST_MS })
  }

  /** Runs a command in one of the sessions for changes. */
  inSession(command: VirshCommand, timeoutMs?: number): Promise<string> {
    return this.#run(command, timeoutMs)
  }

  /** Runs a command in a process of its own. `connection` has virsh's options for that. */
  async alone(
    name: string,
    args: readonly string[],
    options: ExecOptions,
    connection = ['--connect', this.uri],
  ): Promise<string> {
    try {
      return (await exec('virsh', ['--quiet', ...connection, name, ...args], options)).stdout
    } catch (error) {
      if (!(error instanceof ExecError)) throw error
      throw failureIn(error.stderr)?.of(name) ?? new VirshError(name, error.message, error.timedOut, error)
    }
  }

  /**
   * virsh only reads XML from files: one in a directory that only this user can read, on tmpfs where /tmp is one. A new
   * directory each time, because the system removes those that were not used for days.
   */
  async withFile<T>(content: string, use: (file: string) => Promise<T>): Promise<T> {
    const directory = await mkdtemp(join(tmpdir(), 'limiquantix-virsh-'))
    try {
      const file = join(directory, 'file')
      await writeFile(file, content, { mode: 0o600 })
      return await use(file)
    } finally {
      await rm(directory, { recursive: true, force: true })
    }
  }
}
