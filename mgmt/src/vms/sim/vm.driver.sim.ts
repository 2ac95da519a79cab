import { hash } from 'node:crypto'
import { EventEmitter, on } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import { ApiError, notFound } from '../../core/api/errors.ts'
import { mapInSlices } from '../../core/lib/in-slices.ts'
import type { Size } from '../../model/resource-pools/held-size.rules.ts'
import type { PowerState, VmAction } from '../../model/vms/vm.schema.ts'
import { simBackups } from '../backup/driver/backup.driver.sim.ts'
import { BUSES } from '../devices/devices.rules.ts'
import { alias, type Hardware, hardwareOf, uniqueName } from '../domain-xml/spec.ts'
import { pendingChanges } from '../hardware/hardware.ts'
import type { Layout } from '../layout/layout.schema.ts'
import type { ObservedVm, VmDriver, VmDriverEvent, VmSpec } from '../vm.driver.ts'
import { POWER_CHANGED } from '../vm.rules.ts'
import { createSimAgent, hasAgent, noAgent } from './agent.ts'
import { simFailures } from './failures.ts'
import { simAdjust, withSavedGuest } from './live.ts'
import { simSampler } from './load.ts'
import { simMoves } from './moves.ts'
import { simScreen } from './rfb.ts'
import { simRunningMoves } from './running-moves.ts'
import { encodePng, paintScreen } from './screen.ts'
import { simSerial } from './serial.ts'
import { simSnapshots } from './snapshots.ts'
import { simWindows } from './windows.ts'

export interface SimOptions {
  /** Percent of all steps that fail by chance. */
  chaosPercent?: number
  /** Milliseconds for a start, a shutdown and similar actions; about the time of a fast host. */
  delayMs?: number
  random?: () => number
  /** Awaited in the middle of a live migration. */
  midway?: (signal: AbortSignal) => Promise<void>
  /** Writes the content of the file `upper` of a disk into `lower`; implemented by simulated pools. */
  mergeFiles?: (upper: string, lower: string) => Promise<void>
  growFile?: (path: string, sizeBytes: number) => Promise<void>
  copyFile?: (from: string, to: string) => Promise<void>
}

const SLICE = 250

interface SimVm {
  spec: VmSpec
  power: PowerState
  startedAt: number | null
  /** The definition that it was started with. */
  live: Hardware | null
  /** The CPUs and the memory that it booted with. */
  boot?: Size | undefined
  /** Paths of disks that it was asked to release and has not. */
  leaving: Set<string>
  firmware?: { variables: string; tpm?: string | undefined }
  /** Ends its consoles when it goes off. */
  consoles: AbortController
}

/** As in libvirt, adapters and disks keep their ports, and new ones get the first free ones, adapters first. */
function simLayout({ nics, disks }: VmSpec, before: Layout | undefined): Layout {
  const aliases = [...nics.map(({ id }) => alias.nic(id)), ...disks.map(({ id }) => alias.disk(id))]
  const devices = Object.fromEntries(Object.entries(before?.devices ?? {}).filter(([key]) => aliases.includes(key)))
  const isTaken = (port: number) => Object.values(devices).some(({ pci }) => pci?.[0] === port)
  let port = 1
  for (const key of aliases) {
    while (isTaken(port)) port++
    devices[key] ??= { pci: [port, 0, 0] }
  }
  return { machine: 'pc-q35-10.0', lastPort: aliases.length, controllers: [], devices }
}

/** A simulated hypervisor with the states, delays, errors, counters and consoles of a real one. */
export function createSimVmDriver(options: SimOptions = {}): VmDriver & { simulate: SimControls } {
  const { chaosPercent = 0, delayMs = 300, random = Math.random } = options
  const vms = new Map<string, SimVm>()
  const bus = new EventEmitter({ captureRejections: false }).setMaxListeners(0)
  const closing = new AbortController()
  const agent = createSimAgent()
  const sample = simSampler()
  let isAutostartDue = true
  const fail = simFailures(chaosPercent, random)
  const changed = (id: string) => bus.emit('event', { type: 'changed', id } satisfies VmDriverEvent)
  const wait = (factor = 1) => delay(delayMs * factor, undefined, { signal: closing.signal })

  const need = (id: string): SimVm => {
    const vm = vms.get(id)
    if (vm === undefined) throw notFound('virtual machine', id)
    return vm
  }
  const isOn = (vm: SimVm) => vm.power !== 'off' && vm.power !== 'crashed'
  /** As in libvirt: a running VM keeps its former name, which is not free for others. */
  const nameFor = ({ id, name }: VmSpec, existing: SimVm | undefined): string => {
    if (existing !== undefined && isOn(existing)) return existing.spec.name
    const isTaken = [...vms.values()].some(vm => vm.spec.name === name && vm.spec.id !== id)
    return isTaken ? (existing?.spec.name ?? uniqueName({ id, name })) : name
  }
  const requireRunning = (id: string): SimVm => {
    const vm = need(id)
    if (!isOn(vm)) throw new ApiError('illegal_state', POWER_CHANGED)
    return vm
  }
  const setPower = (vm: SimVm, power: PowerState) => {
    const on = power !== 'off' && power !== 'crashed'
    vm.startedAt = on ? (vm.startedAt ?? Date.now()) : null
    vm.live = on ? (vm.live ?? hardwareOf(vm.spec)) : null
    vm.boot = vm.live ? (vm.boot ?? { cpus: vm.live.cpus, memoryMiB: vm.live.memoryMiB }) : undefined
    vm.power = power
    if (!on) {
      vm.leaving.clear()
      vm.consoles.abort()
      vm.consoles = new AbortController()
    }
    changed(vm.spec.id)
  }
  /** A machine that is restarted releases the disks that its guest kept. */
  const restart = (vm: SimVm) => {
    if (vm.live !== null) vm.live.disks = vm.live.disks.filter(disk => !vm.leaving.has(disk.path))
    vm.leaving.clear()
    changed(vm.spec.id)
  }
  const observe = (vm: SimVm): ObservedVm => ({
    id: vm.spec.id,
    name: vm.spec.name,
    power: vm.power,
    startedAt: vm.startedAt,
    managed: true,
    hardware: hardwareOf(vm.spec),
    live: vm.live === null ? null : structuredClone(vm.live),
    restartRequired: vm.live !== null && pendingChanges(vm.live, hardwareOf(vm.spec)).length > 0,
    problem: vm.power === 'crashed' ? 'It stopped unexpectedly. Start it again.' : null,
    layout: vm.spec.layout,
  })

  /** Replaces the file of a disk, in the guest and in its definition. */
  const moveDisk = (id: string, diskId: string, path: string, format?: 'qcow2' | 'raw') => {
    const vm = need(id)
    const move = (disks: VmSpec['disks']) =>
      disks.map(disk => (disk.id === diskId ? { ...disk, path, format: format ?? disk.format } : disk))
    vm.spec.disks = move(vm.spec.disks)
    if (vm.live !== null) vm.live = { ...vm.live, disks: move(vm.live.disks) }
    changed(id)
  }

  /** The memory of each guest at the last sample. */
  let resident = new Map<string, number>()
  const usedMiB = () => [...resident].reduce((sum, [id, mib]) => sum + (vms.get(id)?.live ? mib : 0), 0)

  const actions: Record<VmAction, (vm: SimVm) => Promise<void> | void> = {
    async start(vm) {
      if (isOn(vm)) throw new ApiError('illegal_state', 'Not possible: it is already running')
      fail(vm.spec.name, 'start')
      await wait()
      setPower(vm, 'running')
    },
    shutdown(vm) {
      fail(vm.spec.name, 'shutdown')
      // A guest without a system ignores the power button; others obey after a while.
      if (vm.spec.name.endsWith('ignores-shutdown')) return
      void wait(3).then(
        () => vms.get(vm.spec.id) === vm && isOn(vm) && setPower(vm, 'off'),
        () => {},
      )
    },
    stop: vm => setPower(vm, 'off'),
    reboot: restart,
    reset: restart,
    pause: vm => setPower(vm, 'paused'),
    resume: vm => setPower(vm, 'running'),
  }

  return {
    list: () => mapInSlices(vms.values(), SLICE, observe),
    ping: async () => {},
    isReadable: async () => true,
    hostMemory: async () => ({ totalMiB: 128 * 1024, availableMiB: 64 * 1024 - usedMiB() }),
    checkPciDevices: async () => {},
    async get(id) {
      const vm = vms.get(id)
      return vm === undefined ? undefined : observe(vm)
    },
    async define(spec) {
      fail(spec.name, 'define')
      const existing = vms.get(spec.id)
      const layout = simLayout(spec, (existing?.spec ?? spec).layout)
      const named = { ...structuredClone(spec), name: nameFor(spec, existing), layout }
      if (existing !== undefined) existing.spec = named
      else {
        const fresh = { power: 'off', startedAt: null, live: null, leaving: new Set<string>() } as const
        vms.set(spec.id, { spec: named, ...fresh, consoles: new AbortController() })
      }
      changed(spec.id)
      return existing === undefined
    },
    async undefine(id) {
      const vm = vms.get(id)
      if (vm === undefined) return
      fail(vm.spec.name, 'undefine')
      vm.consoles.abort()
      vms.delete(id)
      changed(id)
    },
    bootOnce: async id => await actions.start(need(id)),
    async act(id, action) {
      if (action === 'start') return await actions.start(need(id))
      const vm = need(id)
      if (action === 'stop' && !isOn(vm)) return
      await actions[action](requireRunning(id))
    },
    async adjust(spec) {
      const vm = requireRunning(spec.id)
      if (vm.live === null) return []
      vm.live = simAdjust({ live: vm.live, boot: vm.boot ?? vm.live }, hardwareOf(spec))
      changed(spec.id)
      return []
    },
    async attachDisk(id, disk) {
      const vm = requireRunning(id)
      fail(vm.spec.name, 'attach')
      if (!BUSES[disk.bus].hotPlug)
        throw new ApiError('illegal_state', 'This cannot be added while the VM is running. Shut it down first.')
      if (vm.live?.disks.every(each => each.id !== disk.id)) vm.live.disks = [...vm.live.disks, disk]
      changed(id)
    },
    async detachDisk(id, path) {
      const vm = requireRunning(id)
      await wait()
      if (vm.live?.disks.every(disk => disk.path !== path)) return true
      vm.leaving.add(path)
      // A guest without a system, or one that uses the disk, does not react.
      if (vm.spec.name.includes('keeps-disks')) return false
      restart(vm)
      return true
    },
    async growDisk(id, path, sizeBytes) {
      fail(requireRunning(id).spec.name, 'grow')
      await options.growFile?.(path, sizeBytes)
    },
    async changeMedia(id, path) {
      const vm = requireRunning(id)
      if (vm.live !== null) vm.live.cdromPath = path
      changed(id)
    },
    backups: simBackups({ wait, isOn: id => vms.get(id)?.live != null, start: id => setPower(need(id), 'running') }),
    ...simWindows(id => vms.get(id)),
    ...simSnapshots({
      wait,
      fail: (id, step) => fail(need(id).spec.name, step),
      isOn: id => isOn(requireRunning(id)),
      defined: id => need(id).spec.disks,
      firmware(id) {
        const vm = vms.get(id)
        if (vm === undefined) return { variables: 'variables' }
        vm.firmware ??= { variables: 'variables' }
        vm.firmware.tpm = hardwareOf(vm.spec).options.tpm ? (vm.firmware.tpm ?? crypto.randomUUID()) : undefined
        return vm.firmware
      },
      guest(id) {
        const { live, boot } = need(id)
        return live && boot ? { live, boot } : undefined
      },
      start(id, saved) {
        const vm = need(id)
        if (saved) Object.assign(vm, withSavedGuest(hardwareOf(vm.spec), saved))
        setPower(vm, 'running')
      },
      moveDisk,
      mergeFiles: options.mergeFiles ?? (async () => {}),
    }),
    ...simMoves({
      wait,
      fail: id => fail(need(id).spec.name, 'move'),
      disks: id => vms.get(id)?.live?.disks ?? vms.get(id)?.spec.disks ?? [],
      isOn: id => isOn(requireRunning(id)),
      moveDisk,
      copyFile: options.copyFile ?? (async () => {}),
    }),
    ...simRunningMoves({
      wait,
      midway: options.midway,
      fail: id => fail(need(id).spec.name, 'migrate'),
      running: id => {
        const { spec, startedAt, live, boot } = requireRunning(id)
        return { spec, startedAt, live, boot }
      },
      power: id => vms.get(id)?.power,
      stop: id => setPower(need(id), 'off'),
      freeName: spec => nameFor(spec, undefined),
      pause: id => setPower(requireRunning(id), 'paused'),
      resume: id => setPower(requireRunning(id), 'running'),
      remove(id) {
        vms.get(id)?.consoles.abort()
        vms.delete(id)
        changed(id)
      },
      arrive(vm) {
        vms.set(vm.spec.id, { ...vm, power: 'paused', leaving: new Set(), consoles: new AbortController() })
        changed(vm.spec.id)
      },
      copyFile: options.copyFile ?? (async () => {}),
    }),
    async samples() {
      const running = [...vms.values()].filter(vm => vm.power === 'running')
      const samples = await mapInSlices(running, SLICE, vm =>
        sample(vm, vm.spec.id, vm.live ?? hardwareOf(vm.spec), vm.startedAt ?? 0),
      )
      resident = new Map(samples.map(each => [each.id, each.residentMiB ?? 0]))
      return samples
    },
    // The load of simulated guests reaches no pool.
    completedWrites: async () => 0,
    async openConsole(id, which, signal) {
      const vm = requireRunning(id)
      const either = AbortSignal.any([signal, vm.consoles.signal, closing.signal])
      return which === 'vnc' ? simScreen(vm.spec.name, either) : simSerial(vm.spec.name, either)
    },
    async screenshot(id) {
      const vm = requireRunning(id)
      fail(vm.spec.name, 'screenshot')
      return encodePng(paintScreen(vm.spec.name, Math.floor(Date.now() / 200)))
    },
    async askAgent(id, command) {
      const vm = need(id)
      if (vm.power !== 'running') throw noAgent()
      return agent(vm.spec, command)
    },
    connectedAgents: async () =>
      [...vms].flatMap(([id, vm]) => (vm.power === 'running' && hasAgent(vm.spec) ? [id] : [])),
    hashPassword: async password => `$6$simulated$${hash('sha512', password)}`,
    async *events(signal) {
      const either = AbortSignal.any([signal, closing.signal])
      const stream = on(bus, 'event', { signal: either })
      yield { type: 'all' }
      try {
        for await (const [event] of stream) yield event
      } catch (error) {
        if (!either.aborted) throw error
      }
    },
    isAutostartDue: async () => isAutostartDue,
    async autostartDone() {
      isAutostartDue = false
    },
    async close() {
      closing.abort()
    },
    simulate: {
      guests: () =>
        [...vms.values()].flatMap(({ spec: { id, name }, power, startedAt, live }) =>
          live ? { id, name, power, startedAt, memoryMiB: live.memoryMiB } : [],
        ),
      power(id, power, startedAt) {
        const vm = need(id)
        setPower(vm, power)
        if (startedAt !== undefined) vm.startedAt = startedAt
      },
      snapshot: moveDisk,
      vanish(id) {
        vms.delete(id)
        changed(id)
      },
    },
  }
}

/** Access from outside the service. */
export interface SimControls {
  /** The VMs that are on, as the kernel of their host sees them. */
  guests(): { id: string; name: string; power: PowerState; startedAt: number | null; memoryMiB: number }[]
  /** Puts a VM into a power state, as other tools would. */
  power(id: string, power: PowerState, startedAt?: number): void
  /** Switches a disk to the file `path` on top of its current one. */
  snapshot(id: string, diskId: string, path: string): void
  /** Removes its definition. */
  vanish(id: string): void
}
