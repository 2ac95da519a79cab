import { once } from 'node:events'
import { appendFileSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { waitFor } from '../qemu/until.ts'
import { type HostStatus, hostDirectory, type LabSettings } from './control.ts'
import { ContainerHost } from './host.ts'
import { cpuinfoOf, cpusOfHost, kibibytesOf, meminfoOf, parseCpuList } from './size.rules.ts'

/** After its guests have ended. systemd grants a unit that does not stop 90 seconds. */
const SHUTDOWN_MS = 180_000
/** The unit that shuts the guests down when it stops. */
const GUESTS_UNIT = 'libvirt-guests.service'

/** Empty for the file of a process that has just ended, or one that a host has not written yet. */
function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    return ''
  }
}

/** A host of `make run`: its disks are kept, and it has the CPUs and memory of the settings. */
export class RunHost extends ContainerHost {
  private readonly port: number
  private readonly totalKiB: number
  private readonly meminfo = readFileSync('/proc/meminfo', 'utf8')
  private readonly log: string

  constructor({ name, address }: { name: string; address: string }, index: number, settings: LabSettings) {
    const allowed = /^Cpus_allowed_list:(.*)$/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0'
    const cpus = cpusOfHost(parseCpuList(allowed), settings.cpus, index)
    const disks = hostDirectory(name)
    const nspawnArguments = [`--cpu-affinity=${cpus.join()}`]
    super({ name, address, disks, layers: settings.layers, poolSize: settings.diskSize, nspawnArguments })
    this.port = settings.port + index
    this.totalKiB = settings.memoryMiB * 1024
    this.log = join(disks, 'console.log')
    writeFileSync(this.log, '')
    writeFileSync(join(this.directory, 'own/cpuinfo'), cpuinfoOf(readFileSync('/proc/cpuinfo', 'utf8'), cpus))
    writeFileSync(join(this.directory, 'own/online'), `${cpus.join()}\n`)
    writeFileSync(join(this.directory, 'own/meminfo'), '')
    this.updateMemory()
    // New hosts are found under this name instead of all under the same one.
    const hostName = join(disks, 'var/lib/limiquantix-etc/hostname')
    mkdirSync(join(hostName, '..'), { recursive: true })
    if (textOf(hostName) === '') writeFileSync(hostName, `${name}\n`)
  }

  protected override onOutput(text: string): void {
    try {
      appendFileSync(this.log, text)
    } catch {
      // A full disk must not end the lab, and with it all hosts.
    }
  }

  get status(): HostStatus {
    const screen = textOf(`/proc/${this.init()}/root/run/limiquantix/console.txt`)
    return { name: this.name, port: this.port, hasPower: this.hasPower, screen }
  }

  /** Shows the host the memory that its processes leave free, or what the computer has left if that is less. */
  updateMemory(): void {
    const groups = this.hasPower ? globSync('**/cgroup.procs', { cwd: this.group }) : []
    const pids = groups.flatMap(file => textOf(join(this.group, file)).split('\n').filter(Boolean))
    const usedKiB = pids.reduce((sum, pid) => {
      const status = textOf(`/proc/${pid}/status`)
      return sum + kibibytesOf(status, 'RssAnon') + kibibytesOf(status, 'RssShmem')
    }, 0)
    const freeKiB = Math.min(this.totalKiB - usedKiB, kibibytesOf(textOf('/proc/meminfo'), 'MemAvailable'))
    const text = meminfoOf(this.meminfo, { totalKiB: this.totalKiB, freeKiB })
    writeFileSync(join(this.directory, 'own/meminfo'), text, { flag: 'r+' })
  }

  /** The first step of a shutdown. Passes on what the host would show on its screen meanwhile. */
  async shutDownGuests(onProgress: (line: string) => void): Promise<void> {
    if (this.init() === undefined) return
    const journal = this.spawnInside('journalctl', '--follow', '--lines=0', '--output=cat', `--unit=${GUESTS_UNIT}`)
    createInterface({ input: journal.stdout }).on('line', line => {
      if (/^(Waiting up to|Stopping \d+ virtual) /.test(line)) onProgress(`${this.name}: ${line}`)
    })
    const journalEnded = once(journal, 'exit')
    await once(this.spawnInside('systemctl', 'stop', GUESTS_UNIT), 'close')
    // That ends journalctl. A process from outside would keep the host from powering off.
    journal.stdout.destroy()
    await journalEnded
  }

  /** Shuts it down, or cuts its power when that takes too long. Returns whether it shut down. */
  async shutDown(): Promise<boolean> {
    const isOff = async () => {
      if (!this.hasPower) return true
      // Repeated, because a host that is booting misses it.
      if (this.init() !== undefined) await this.pressPowerButton().catch(() => {})
      return undefined
    }
    const isDown = await waitFor(`${this.name} is off`, isOff, SHUTDOWN_MS, 1000).catch(() => false)
    await this.off()
    return isDown
  }
}
