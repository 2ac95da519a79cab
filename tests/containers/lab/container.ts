import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { constants, existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { Socket } from 'node:net'
import { uptime } from 'node:os'
import { join } from 'node:path'
import { consoleFacts } from '../../../image/qemu/serial.ts'
import { ApiClient } from '../../lib/api.ts'
import { saveArtifact } from '../../lib/artifacts.ts'
import { toolsTree } from '../../lib/image-root.ts'
import { inRepo } from '../../lib/paths.ts'
import { until } from '../../lib/wait.ts'
import type { Machine, ShellAnswer } from '../../system/machine.ts'
import type { Terminal } from '../../system/terminal.ts'
import { LAYERS } from './root.ts'
import { WATCHDOG_SECONDS, writeStandIns } from './stand-ins.ts'

const LAB = '/run/lab'
/** `/lab/shared` in every host. */
export const SHARED = join(LAB, 'shared')
export const FIRST_ADDRESS = '10.0.2.15'
const STAND_INS = join(LAB, 'stand-ins')
const POOL_SIZE = '40G'
/** Seconds on an idle computer. */
const BOOT_MS = 300_000
/** Exit code of systemd-nspawn. */
const WANTS_REBOOT = 133
const ENVIRONMENT = { PATH: '/usr/sbin:/usr/bin', LANG: 'C.UTF-8', HOME: '/root', SYSTEMD_PAGER: '' }

function prepareLab(): void {
  if (!existsSync(LAB)) throw new Error('a container needs a lab: its test belongs in tests/containers/')
  if (existsSync(STAND_INS)) return
  writeStandIns(STAND_INS)
  mkdirSync(SHARED)
  // What the test mounts there later appears in the hosts.
  execFileSync('mount', ['--bind', '--make-shared', SHARED, SHARED])
}

/** An empty local pool, formatted by the image's own tool. */
function mountNewPool(directory: string): void {
  const [file, root] = [`${directory}.xfs`, LAYERS.at(-1) ?? '']
  const libraries = ['--library-path', join(root, 'usr/lib/x86_64-linux-gnu')]
  const loader = join(root, 'usr/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2')
  execFileSync('truncate', ['--size', POOL_SIZE, file])
  execFileSync(loader, [...libraries, join(root, 'usr/sbin/mkfs.xfs'), '-q', file])
  mkdirSync(directory)
  execFileSync('mount', ['-o', 'loop,noatime,nosuid,nodev,noexec,discard', file, directory])
}

/** The built image, booted with its own systemd under systemd-nspawn, on the network of a lab. */
export class Container implements Machine {
  readonly accelerator = 'container'
  readonly name: string
  /** Of its system, as its firmware reports it. */
  readonly uuid = randomUUID()
  address: string
  fingerprint = ''
  setupCode = ''
  /** What has reset it, each time. */
  readonly resets: ('guard' | 'watchdog')[] = []
  /** How often it was powered on, reboots and resets included. */
  boots = 0
  private readonly number: string
  private readonly directory: string
  private nspawn: ChildProcess | undefined
  private watchdog: NodeJS.Timeout | undefined
  /** Output of systemd-nspawn, and of the product on its console. */
  private said = ''
  private shown = ''

  /** A host with empty disks, which is off. `address` is one that the lab's DHCP server has for hosts. */
  constructor(name: string, address: string) {
    this.name = name
    this.address = address
    this.number = address.split('.')[3] ?? ''
    this.directory = join(LAB, 'hosts', name)
    prepareLab()
    mkdirSync(join(this.directory, 'own'), { recursive: true })
    writeFileSync(join(this.directory, 'own/product_uuid'), this.uuid)
    mountNewPool(join(this.directory, 'local'))
    this.watchResets()
  }

  get url(): string {
    return `https://${this.address}`
  }

  get plainUrl(): string {
    return `http://${this.address}`
  }

  private listen(name: string, received: (text: string) => void): void {
    const pipe = join(this.directory, 'own', name)
    execFileSync('mkfifo', [pipe])
    const socket = new Socket({ fd: openSync(pipe, constants.O_RDWR | constants.O_NONBLOCK), writable: false })
    socket.unref().on('data', chunk => received(String(chunk)))
  }

  private disarm(): void {
    clearTimeout(this.watchdog)
    this.watchdog = undefined
  }

  private watchResets(): void {
    let isResetting = false
    const reset = async (cause: Container['resets'][number]) => {
      if (isResetting || this.nspawn === undefined) return
      isResetting = true
      this.resets.push(cause)
      await this.off()
      this.powerOn()
      isResetting = false
    }
    this.listen('sysrq', () => void reset('guard'))
    this.listen('watchdog', text => {
      this.disarm()
      if (text.endsWith('V') || this.nspawn === undefined) return
      // The test may have been too busy to read the pipe, which it does before the next immediate.
      const expire = () => setImmediate(() => this.watchdog === timer && void reset('watchdog'))
      const timer: NodeJS.Timeout = setTimeout(expire, WATCHDOG_SECONDS * 1000).unref()
      this.watchdog = timer
    })
  }

  get hasPower(): boolean {
    return this.nspawn !== undefined
  }

  powerOn(): void {
    const [script, tools] = [inRepo('tests/containers/lab/boot.sh'), toolsTree()]
    // Its time since the boot begins now, as a kernel's does.
    const monotonic = process.hrtime.bigint() / 1_000_000_000n
    const clocks = ['--time', `--boottime=-${Math.floor(uptime())}`, `--monotonic=-${monotonic}`]
    const binds = [`--bind=${SHARED}:/lab/shared`, `--bind=${join(this.directory, 'own')}:/lab/host`]
    const boot = [script, this.name, this.number, tools, [STAND_INS, ...LAYERS].join(':'), ...binds]
    const nspawn = spawn('unshare', ['--mount', '--propagation=slave', ...clocks, ...boot], {
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    for (const stream of [nspawn.stdout, nspawn.stderr])
      stream.on('data', chunk => {
        this.said += chunk
      })
    nspawn.on('exit', code => {
      this.nspawn = undefined
      this.disarm()
      if (code === WANTS_REBOOT) this.powerOn()
    })
    this.nspawn = nspawn
    this.boots += 1
  }

  /** Powers it on, and waits until it is healthy. */
  async boot(): Promise<this> {
    this.powerOn()
    await this.started()
    return this
  }

  async started(): Promise<void> {
    const isUp = async () => {
      if (this.nspawn === undefined) return true
      const api = await ApiClient.connect(this.url)
      if ((await api.call('GET', '/healthz', { timeoutMs: 10_000 })).status !== 200) return false
      const { fingerprint, setupCode = '' } = consoleFacts(await this.console())
      this.fingerprint ||= fingerprint ?? ''
      this.setupCode ||= setupCode
      return fingerprint !== undefined
    }
    try {
      await until(`${this.name} is healthy`, isUp, { deadlineMs: BOOT_MS, everyMs: 300 })
      if (this.nspawn === undefined) throw new Error(`${this.name} did not boot:\n${this.said.slice(-2000)}`)
    } catch (error) {
      await this.saveArtifacts()
      throw error
    }
  }

  /** Its systemd, as the test sees it. */
  private init(): number | undefined {
    const pid = this.nspawn?.pid
    const file = `/sys/fs/cgroup/${this.name}/${pid}/payload/init.scope/cgroup.procs`
    const pids = existsSync(file) ? readFileSync(file, 'utf8').split('\n').filter(Boolean) : []
    // Units begin as children of systemd, in its group.
    return pids.length === 0 ? undefined : Math.min(...pids.map(Number))
  }

  private spawnInside(...command: readonly string[]) {
    const init = this.init()
    if (init === undefined) throw new Error(`${this.name} is off`)
    const enter = [`--target=${init}`, '--mount', '--pid', '--net', '--uts', '--ipc', '--time', '--root', '--wd']
    return spawn('/usr/bin/nsenter', [...enter, ...command], { env: ENVIRONMENT })
  }

  /** A console with the host's menu. It ends with the host. */
  terminal(): Terminal {
    const { stdin, stdout } = this.spawnInside('script', '-qc', '/usr/lib/limiquantix/console-menu tty1', '/dev/null')
    let shown = ''
    stdout.setEncoding('utf8').on('data', chunk => {
      shown += chunk.replaceAll('\r', '')
    })
    return {
      shown: async () => shown,
      type: async keys => {
        shown = ''
        stdin.write(keys)
      },
    }
  }

  async sh(command: string, deadlineMs = 60_000): Promise<ShellAnswer> {
    // As standard input, so that the command is not among the processes that it may look for.
    const shell = this.spawnInside('bash', '-c', 'eval "$(cat)" 2>&1')
    let output = ''
    for (const stream of [shell.stdout, shell.stderr])
      stream.setEncoding('utf8').on('data', chunk => {
        output += chunk
      })
    shell.stdin.on('error', () => {}).end(command)
    try {
      const [code] = await once(shell, 'close', { signal: AbortSignal.timeout(deadlineMs) })
      return { code: code ?? 255, output }
    } catch (cause) {
      shell.kill('SIGKILL')
      throw new Error(`on ${this.name}, not within ${deadlineMs / 1000} s: ${command}\n${output}`, { cause })
    }
  }

  async console(): Promise<string> {
    this.shown = `${this.shown}${(await this.sh('cat /run/limiquantix/console.txt')).output}`
    return this.shown
  }

  async setLink(up: boolean): Promise<void> {
    // It stays pulled over a reboot.
    const mark = join(this.directory, 'unplugged')
    if (up) rmSync(mark, { force: true })
    else writeFileSync(mark, '')
    if (this.nspawn === undefined) return
    for (const cable of ['lan', 'mesh']) {
      const set = ['link', 'set', `${cable}-${this.number}`, up ? 'up' : 'down']
      const { status, stderr } = spawnSync('ip', set, { encoding: 'utf8' })
      // A boot replaces the cable, and then reads the mark.
      if (status !== 0 && !/Cannot find device|No such device/.test(stderr)) throw new Error(stderr)
    }
  }

  async pressPowerButton(): Promise<void> {
    execFileSync('kill', ['-s', 'RTMIN+4', String(this.init())])
  }

  async isRunning(): Promise<boolean> {
    return this.nspawn !== undefined
  }

  async off(): Promise<void> {
    const { nspawn } = this
    if (nspawn === undefined) return
    const group = `/sys/fs/cgroup/${this.name}/${nspawn.pid}`
    const ended = once(nspawn, 'exit')
    // All at the same moment: nothing gets to react to the end of something else.
    if (existsSync(group)) writeFileSync(join(group, 'cgroup.kill'), '1')
    nspawn.kill('SIGKILL')
    await ended
    const isEmpty = () =>
      !existsSync(group) || readFileSync(join(group, 'cgroup.events'), 'utf8').includes('populated 0')
    await until(`${this.name} has no process left`, isEmpty, { deadlineMs: 60_000, everyMs: 20 })
  }

  /** Reads its journal of all boots from its disk, so that it may be off. */
  journal(...options: readonly string[]): string {
    const root = LAYERS.at(-1) ?? ''
    const libraries = join(root, 'usr/lib/x86_64-linux-gnu')
    const journalctl = ['--library-path', `${libraries}:${libraries}/systemd`, join(root, 'usr/bin/journalctl')]
    const from = [`--directory=${join(this.directory, 'var/log/journal')}`, '--no-pager', '--quiet']
    const loader = join(libraries, 'ld-linux-x86-64.so.2')
    return execFileSync(loader, [...journalctl, ...from, ...options], {
      encoding: 'utf8',
      maxBuffer: 2 ** 30,
      stdio: 'pipe',
    })
  }

  async saveArtifacts(): Promise<void> {
    saveArtifact(`${this.name}-console.log`, this.said)
    if (existsSync(join(this.directory, 'var/log/journal')))
      saveArtifact(`${this.name}-journal.log`, this.journal('--output=short-precise'))
  }
}
