import type { Duplex } from 'node:stream'
import { ApiError, notFound } from '../../core/api/errors.ts'
import { el, parseXml, put, writeXml } from '../../core/lib/xml.ts'
import type { VmAction } from '../../model/vms/vm.schema.ts'
import { isReadable } from '../../system/disks/dd.ts'
import { removeUnfinishedRules } from '../../system/libvirt/apparmor.ts'
import { isMarked, mark, removeLog, removeVariables } from '../../system/libvirt/libvirt-files.ts'
import { qemuCounters } from '../../system/libvirt/qemu-counters.ts'
import { runningDomains } from '../../system/libvirt/running-domains.ts'
import { storedIdOf } from '../../system/libvirt/stored-domains.ts'
import { Virsh } from '../../system/libvirt/virsh.ts'
import { isLeaving } from '../../system/libvirt/virsh-error.ts'
import { virshEvents } from '../../system/libvirt/virsh-events.ts'
import { cryptPassword } from '../../system/openssl.ts'
import { libvirtBackups } from '../backup/driver/backup.driver.libvirt.ts'
import { removeSeedOf, writeSeedOf } from '../cloud-init/seed.libvirt.ts'
import { openLibvirtConsole } from '../console/libvirt-console.ts'
import { buildDomain } from '../domain-xml/build.ts'
import { diskElement, takeTarget } from '../domain-xml/devices.ts'
import { keepingClusters, setDiscardGranularity } from '../domain-xml/disk-space.ts'
import { onIoThreads } from '../domain-xml/io-threads.ts'
import { setCaches } from '../domain-xml/metadata-cache.ts'
import { parseDomain } from '../domain-xml/parse.ts'
import { patchDomain } from '../domain-xml/patch.ts'
import { files, uniqueName } from '../domain-xml/spec.ts'
import { targetsOf } from '../domain-xml/targets.ts'
import type { AgentCommand, VmDriver, VmDriverEvent, VmSpec } from '../vm.driver.ts'
import { libvirtBootOnce } from './boot-once.ts'
import { completedWrites } from './completed-writes.ts'
import { stopDomain } from './deadlines.ts'
import { chainOf } from './disk-caches.ts'
import { libvirtMoves } from './disk-migration.ts'
import { domainReader, isActive } from './domain-reader.ts'
import { inheritFirmware } from './former-firmware.ts'
import { releaseHugePages } from './host-nodes.ts'
import { adjustLive } from './live-changes.ts'
import { runningMoves } from './live-migration.ts'
import { changeMedia } from './media.ts'
import { agentError, asApiError, powerOf } from './messages.ts'
import { oomKills } from './oom-kills.ts'
import { checkPciDevices } from './pci.ts'
import { libvirtSamples } from './samples.ts'
import { libvirtSecureBoot } from './secure-boot.ts'
import { slowStops } from './slow-stops.ts'
import { libvirtSnapshots, type SnapshotVerbs } from './snapshots.ts'
import { hostMemory, startDomain } from './start.ts'
import { libvirtWindowsSetup, removeSetupCd, writeSetupCd } from './windows-setup.ts'

/** How long a running guest may take to release a disk. */
const DETACH_MS = 20_000

export function createLibvirtDriver({ detachMs = DETACH_MS } = {}): VmDriver {
  return new LibvirtDriver(new Virsh(), detachMs)
}

/** libvirt's error when it wants to enter the namespace of a QEMU that has just ended. */
const PROCESS_IS_GONE = /does not provide mount namespace|domain is not running/

const UNKNOWN_MACHINE = /does not support machine type/

class LibvirtDriver implements VmDriver {
  readonly #virsh: Virsh
  readonly #detachMs: number
  readonly list: VmDriver['list']
  readonly get: VmDriver['get']
  readonly backups: VmDriver['backups']
  readonly bootOnce: VmDriver['bootOnce']
  readonly secureBoot = libvirtSecureBoot
  readonly windowsSetup: VmDriver['windowsSetup']
  readonly switchDisks: SnapshotVerbs['switchDisks']
  readonly endSnapshot: SnapshotVerbs['endSnapshot']
  readonly restore: SnapshotVerbs['restore']
  readonly mergeDisk: SnapshotVerbs['mergeDisk']
  readonly moveDisk: VmDriver['moveDisk']
  readonly usedFiles: VmDriver['usedFiles']
  readonly isReadable = isReadable
  readonly hostMemory = hostMemory
  readonly checkPciDevices = checkPciDevices
  readonly saveFirmware: SnapshotVerbs['saveFirmware']
  readonly firmwareVersion: SnapshotVerbs['firmwareVersion']
  readonly restoreFirmware: SnapshotVerbs['restoreFirmware']
  readonly postCopy: VmDriver['postCopy']
  readonly sendVm: VmDriver['sendVm']
  readonly copyState: VmDriver['copyState']
  readonly resumeCopy: VmDriver['resumeCopy']
  readonly stopCopy: VmDriver['stopCopy']
  readonly relayChannel: VmDriver['relayChannel']
  readonly isExpecting: VmDriver['isExpecting']
  readonly endSending: VmDriver['endSending']
  readonly reconnectClipboard: VmDriver['reconnectClipboard']
  readonly expectVm: VmDriver['expectVm']
  readonly openChannel: VmDriver['openChannel']
  readonly endExpecting: VmDriver['endExpecting']
  readonly samples: VmDriver['samples']
  readonly completedWrites: VmDriver['completedWrites']
  /** Ids by name as last read: the events of libvirt identify domains by name. */
  readonly #ids = new Map<string, string>()
  readonly #running = runningDomains()
  readonly #eventWatchers = new Set<() => void>()

  constructor(virsh: Virsh, detachMs: number) {
    this.#virsh = virsh
    this.#detachMs = detachMs
    const kills = oomKills()
    const reader = domainReader(virsh, this.#ids, undefined, kills)
    this.list = reader.list
    this.get = reader.get
    this.backups = libvirtBackups(virsh)
    this.bootOnce = libvirtBootOnce(virsh)
    this.windowsSetup = libvirtWindowsSetup(virsh)
    const snapshots = libvirtSnapshots(virsh)
    this.switchDisks = snapshots.switchDisks
    this.endSnapshot = snapshots.endSnapshot
    this.restore = snapshots.restore
    this.mergeDisk = snapshots.mergeDisk
    const moves = libvirtMoves(virsh)
    this.moveDisk = moves.moveDisk
    this.usedFiles = moves.usedFiles
    this.saveFirmware = snapshots.saveFirmware
    this.firmwareVersion = snapshots.firmwareVersion
    this.restoreFirmware = snapshots.restoreFirmware
    const running = runningMoves(virsh)
    this.postCopy = running.postCopy
    this.sendVm = running.sendVm
    this.copyState = running.copyState
    this.resumeCopy = running.resumeCopy
    this.stopCopy = running.stopCopy
    this.relayChannel = running.relayChannel
    this.isExpecting = running.isExpecting
    this.endSending = running.endSending
    this.reconnectClipboard = running.reconnectClipboard
    this.expectVm = running.expectVm
    this.openChannel = running.openChannel
    this.endExpecting = running.endExpecting
    void releaseHugePages()
    const counters = qemuCounters()
    this.samples = libvirtSamples(virsh, () => {
      kills.sample()
      return counters(this.#running())
    })
    this.completedWrites = async (id, diskIds) => {
      const [kernel] = counters(this.#running().filter(domain => domain.id === id)).values()
      return kernel?.isBlocked === false ? completedWrites(await virsh.blockStats(id), diskIds) : undefined
    }
  }

  async close(): Promise<void> {
    this.#virsh.close()
  }

  ping(): Promise<void> {
    return this.#virsh.ping()
  }

  async isAutostartDue(): Promise<boolean> {
    return !(await isMarked(files.bootMark))
  }

  autostartDone(): Promise<void> {
    return mark(files.bootMark)
  }

  async define(spec: VmSpec, { isNew = false } = {}): Promise<boolean> {
    await writeSeedOf(spec)
    await writeSetupCd(spec)
    const existing = isNew ? undefined : await this.#virsh.findXml(spec.id, 'inactive')
    const before = existing === undefined ? undefined : parseDomain(existing).name
    const name = await this.#nameFor(spec, before)
    // Registered before libvirt reports it: an unknown name in an event has to be looked up.
    this.#ids.set(name, spec.id)
    try {
      if (before !== undefined && before !== name) await this.#virsh.rename(spec.id, name)
      const named = { ...spec, name }
      if (existing === undefined) await this.#defineNew(named)
      else await this.#virsh.define(patchDomain(existing, named))
    } catch (error) {
      if (name !== before) this.#ids.delete(name)
      throw asApiError(error)
    }
    await inheritFirmware(spec)
    if (spec.removeSeed) await removeSeedOf(spec.id)
    return existing === undefined
  }

  async #defineNew(spec: VmSpec): Promise<void> {
    try {
      await this.#virsh.define(buildDomain(spec))
    } catch (error) {
      if (spec.layout === undefined || !UNKNOWN_MACHINE.test(String(error))) throw error
      // It comes from a host with a newer QEMU.
      await this.#virsh.define(buildDomain({ ...spec, layout: { ...spec.layout, machine: 'q35' } }))
    }
  }

  /**
   * The name that libvirt can give the domain now. It does not rename running domains, so they keep their former names
   * until they are started again, and those are not free for others. `before` is the current name.
   */
  async #nameFor({ id, name }: VmSpec, before: string | undefined): Promise<string> {
    if (before === name) return name
    if (before !== undefined) {
      const [stats] = await this.#virsh.states(id)
      if (stats !== undefined && isActive(stats)) return before
    }
    const holder = this.#ids.get(name)
    if (holder === undefined || holder === id) return name
    const xml = await this.#virsh.findXml(holder, 'inactive')
    const other = xml === undefined ? undefined : parseDomain(xml)
    return other?.managed && other.name === name ? (before ?? uniqueName({ id, name })) : name
  }

  async undefine(id: string): Promise<void> {
    await this.#virsh.unlessGone(id, () => this.#virsh.undefine(id))
    // libvirt leaves them behind after a live migration.
    await removeVariables(files.uefiVariables(id))
    await removeLog(files.serialLog(id))
    await removeSeedOf(id)
    await removeSetupCd(id)
    await removeUnfinishedRules(id)
  }

  async act(id: string, action: VmAction): Promise<void> {
    const verbs: Record<VmAction, () => Promise<void>> = {
      start: () => startDomain(this.#virsh, id),
      shutdown: () => this.#virsh.shutdown(id),
      stop: () => slowStops().noting(id, () => stopDomain(this.#virsh, id)),
      reboot: () => this.#virsh.reboot(id),
      reset: () => this.#virsh.reset(id),
      pause: () => this.#virsh.suspend(id),
      resume: () => this.#virsh.resume(id),
    }
    try {
      await verbs[action]()
    } catch (error) {
      throw asApiError(error)
    }
  }

  adjust(spec: VmSpec): Promise<unknown[]> {
    return adjustLive(this.#virsh, spec)
  }

  async attachDisk(id: string, disk: VmSpec['disks'][number], serial?: string): Promise<void> {
    const live = await this.#virsh.dumpXml(id, 'live')
    if (parseDomain(live).hardware.disks.some(each => each.path === disk.path)) return
    const target = takeTarget(disk.bus, new Set(targetsOf(live).values()))
    const device = setCaches(diskElement(disk, target), await chainOf(disk))
    if (serial !== undefined) put(device, el('serial', {}, serial))
    const root = parseXml(live)
    setDiscardGranularity(root, device)
    try {
      await this.#virsh.attachDevice(id, writeXml(onIoThreads(root, keepingClusters(device))))
    } catch (error) {
      throw asApiError(error)
    }
  }

  async detachDisk(id: string, path: string): Promise<boolean> {
    const live = await this.#virsh.dumpXml(id, 'live')
    const disk = parseDomain(live).hardware.disks.find(each => each.path === path)
    const target = targetsOf(live).get(path)
    if (disk === undefined || target === undefined) return true
    try {
      await this.#virsh.detachDevice(id, writeXml(diskElement(disk, target)))
    } catch (error) {
      if (!isLeaving(error)) throw asApiError(error)
    }
    return await this.#untilGone(id, path)
  }

  async growDisk(id: string, path: string, sizeBytes: number): Promise<void> {
    try {
      await this.#virsh.resizeDisk(id, path, sizeBytes)
    } catch (error) {
      throw asApiError(error)
    }
  }

  async changeMedia(id: string, path: string | null): Promise<void> {
    await changeMedia(this.#virsh, id, path)
  }

  async connectedAgents(): Promise<string[]> {
    return this.#running().flatMap(({ id, isAgentConnected }) => (isAgentConnected ? [id] : []))
  }

  async openConsole(id: string, which: 'vnc' | 'serial', signal: AbortSignal): Promise<Duplex> {
    const xml = await this.#virsh.findXml(id, 'live')
    if (xml === undefined) throw notFound('virtual machine', id)
    return await openLibvirtConsole(id, parseDomain(xml), which, signal)
  }

  async screenshot(id: string): Promise<Buffer> {
    const isOn = async () => {
      const [stats] = await this.#virsh.states(id)
      return stats !== undefined && ['running', 'paused'].includes(powerOf(stats))
    }
    const off = () => new ApiError('illegal_state', 'Not possible: it is off; start it to see its screen')
    if (!(await isOn())) throw off()
    try {
      return await this.#virsh.screenshot(id)
    } catch (error) {
      // It powered off in the meantime. libvirt looks for the process before it notices that it has exited.
      if (PROCESS_IS_GONE.test(String(error)) || !(await isOn())) throw off()
      throw error
    }
  }

  async askAgent(id: string, command: AgentCommand, timeoutSeconds: number): Promise<unknown> {
    try {
      return await this.#virsh.askAgent(id, command, timeoutSeconds)
    } catch (error) {
      throw agentError(error)
    }
  }

  hashPassword(password: string): Promise<string> {
    return cryptPassword(password)
  }

  async *events(signal: AbortSignal): AsyncIterable<VmDriverEvent> {
    for await (const event of virshEvents(this.#virsh.uri, signal)) {
      for (const wake of this.#eventWatchers) wake()
      if (event === 'connected') {
        yield { type: 'all' }
        continue
      }
      // A domain that was never read, and is gone already, changes nothing.
      const id = this.#ids.get(event.domain) ?? (await storedIdOf(event.domain))
      if (id !== undefined) yield { type: 'changed', id }
    }
  }

  /** The guest releases a disk in its own time, and libvirt reports that by an event; without events it is polled. */
  async #untilGone(id: string, path: string): Promise<boolean> {
    const deadline = Date.now() + this.#detachMs
    for (;;) {
      const live = await this.#virsh.findXml(id, 'live')
      if (live === undefined || !parseDomain(live).hardware.disks.some(each => each.path === path)) return true
      if (Date.now() > deadline) return false
      await this.#nextEvent(1000)
    }
  }

  #nextEvent(atMostMs: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    const timer = setTimeout(resolve, atMostMs)
    this.#eventWatchers.add(resolve)
    return promise.finally(() => {
      clearTimeout(timer)
      this.#eventWatchers.delete(resolve)
    })
  }
}
