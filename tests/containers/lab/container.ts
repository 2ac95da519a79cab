import { execFileSync, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ContainerHost } from '../../../image/containers/host.ts'
import { LAYERS } from '../../../image/containers/root.ts'
import { meminfoOf } from '../../../image/containers/size.rules.ts'
import { ROOT } from '../../../image/paths.ts'
import { consoleFacts } from '../../../image/qemu/serial.ts'
import { ApiClient } from '../../lib/api.ts'
import { saveArtifact } from '../../lib/artifacts.ts'
import { until } from '../../lib/wait.ts'
import type { Machine, ShellAnswer } from '../../system/machine.ts'
import type { Terminal } from '../../system/terminal.ts'

export { SHARED } from '../../../image/containers/host.ts'

export const FIRST_ADDRESS = '10.0.2.15'
/** Seconds on an idle computer. */
const BOOT_MS = 300_000

/** A host in a container, with what tests need to watch and disturb it. It has the repository as `/lab/repository`. */
export class Container extends ContainerHost implements Machine {
  readonly accelerator = 'container'
  fingerprint = ''
  setupCode = ''
  private output = ''
  private shown = ''

  /** A host with empty disks, which is off. `address` is one that the lab's DHCP server has for hosts. */
  constructor(name: string, address: string, layers: readonly string[] = []) {
    super({
      name,
      address,
      layers: [...layers, ...LAYERS],
      poolSize: '40G',
      nspawnArguments: [`--bind-ro=${ROOT}:/lab/repository`],
    })
  }

  protected override onOutput(text: string): void {
    this.output += text
  }

  get url(): string {
    return `https://${this.address}`
  }

  get plainUrl(): string {
    return `http://${this.address}`
  }

  /** Powers it on, and waits until it is healthy. */
  async boot(): Promise<this> {
    this.powerOn()
    await this.started()
    return this
  }

  async started(): Promise<void> {
    const isUp = async () => {
      if (!this.hasPower) return true
      const api = await ApiClient.connect(this.url)
      if ((await api.call('GET', '/healthz', { timeoutMs: 10_000 })).status !== 200) return false
      const { fingerprint, setupCode = '' } = consoleFacts(await this.console())
      this.fingerprint ||= fingerprint ?? ''
      this.setupCode ||= setupCode
      return fingerprint !== undefined
    }
    try {
      await until(`${this.name} is healthy`, isUp, { deadlineMs: BOOT_MS, everyMs: 300 })
      if (!this.hasPower) throw new Error(`${this.name} did not boot:\n${this.output.slice(-2000)}`)
    } catch (error) {
      await this.saveArtifacts()
      throw error
    }
  }

  /** A console with the host's menu. It ends with the host. */
  terminal(): Terminal {
    const nsenter = this.spawnInside('script', '-qc', '/usr/lib/limiquantix/console-menu tty1', '/dev/null')
    const { stdin, stdout } = nsenter
    // A shutdown stops all processes for a moment. nsenter then stops itself, and would keep the host from ending.
    const resume = setInterval(() => nsenter.kill('SIGCONT'), 1_000).unref()
    nsenter.on('exit', () => clearInterval(resume))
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
    if (!this.hasPower) return
    for (const cable of ['lan', 'mesh']) {
      const set = ['link', 'set', `${cable}-${this.number}`, up ? 'up' : 'down']
      const { status, stderr } = spawnSync('ip', set, { encoding: 'utf8' })
      // A boot replaces the cable, and then reads the mark.
      if (status !== 0 && !/Cannot find device|No such device/.test(stderr)) throw new Error(stderr)
    }
  }

  /** From its next boot on, it sees this much memory, of which three quarters are always available. */
  showMemory(totalMiB: number): void {
    const memory = { totalKiB: totalMiB * 1024, freeKiB: totalMiB * 768 }
    writeFileSync(join(this.directory, 'own/meminfo'), meminfoOf(readFileSync('/proc/meminfo', 'utf8'), memory))
  }

  /** Moves the state partition of a host that is off to a file system of its own, which a test can fill. */
  limitStatePartition(size: string): void {
    const target = join(this.directory, 'var')
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${size}`, 'tmpfs', target])
    execFileSync('cp', ['--archive', '--no-target-directory', join(this.directory, 'disks/var'), target])
  }

  async isRunning(): Promise<boolean> {
    return this.hasPower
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
    saveArtifact(`${this.name}-console.log`, this.output)
    if (existsSync(join(this.directory, 'var/log/journal')))
      saveArtifact(`${this.name}-journal.log`, this.journal('--output=short-precise'))
  }
}
