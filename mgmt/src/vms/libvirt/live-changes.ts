import { setTimeout as delay } from 'node:timers/promises'
import { pollUntil } from '../../core/lib/retry.ts'
import { find, parseXml, writeXml } from '../../core/lib/xml.ts'
import type { Virsh } from '../../system/libvirt/virsh.ts'
import { isLeaving } from '../../system/libvirt/virsh-error.ts'
import { unplugPort } from '../../system/network/ovs.ts'
import { cpuChanges } from '../domain-xml/cpu-layout.ts'
import { nicElement } from '../domain-xml/devices.ts'
import { limitOptions } from '../domain-xml/disk-limits.ts'
import { memoryDeviceElement, memoryDevices } from '../domain-xml/memory-hotplug.ts'
import { withQueues, withReceiveRing } from '../domain-xml/network-queues.ts'
import { cpuTuning, usbElement } from '../domain-xml/options.ts'
import { hardwareIn } from '../domain-xml/parse.ts'
import { changedNic, tapOf } from '../domain-xml/patch.ts'
import { inFreePort } from '../domain-xml/ports.ts'
import { hardwareOf, type Nic } from '../domain-xml/spec.ts'
import { targetsOf } from '../domain-xml/targets.ts'
import { type LiveChange, planLive } from '../hardware/live.rules.ts'
import type { VmSpec } from '../vm.driver.ts'
import { asApiError } from './messages.ts'
import { cancelPlug, plugWhenReleased } from './replug.ts'

const AGENT_SECONDS = 3
/** How long a guest may take to detect a hot-plugged CPU. */
const CPU_POLLS = 40
const POLL_MS = 500
/** How long a guest may take to release an adapter that is then plugged in again. */
const RELEASE_POLLS = 30

/** Changes a running domain. Refused changes are returned with the reason; they wait for the next start. */
export async function adjustLive(virsh: Virsh, spec: VmSpec): Promise<unknown[]> {
  const { id } = spec
  const xml = await virsh.dumpXml(id, 'live')
  const live = parseXml(xml)
  const targets = targetsOf(xml)

  const setMemory = async (wantedMiB: number) => {
    const devices = memoryDevices(live, wantedMiB)
    for (const device of devices) {
      const { node, requestedMiB, isPlugged } = device
      if (isPlugged) await virsh.requestMemory(id, requestedMiB, devices.length > 1 ? node : undefined)
      else if (requestedMiB > 0) await virsh.attachDevice(id, writeXml(memoryDeviceElement(device)))
    }
  }
  const setCpus = async (count: number) => {
    const changes = cpuChanges(live, count)
    if (changes === undefined) return await virsh.setCpus(id, count)
    for (const change of changes) await virsh.setCpu(id, change.id, change.enable)
  }
  const isReleased = (mac: string) =>
    pollUntil(async () => hardwareIn(parseXml(await virsh.dumpXml(id, 'live'))).nics.every(nic => nic.mac !== mac), {
      everyMs: POLL_MS,
      attempts: RELEASE_POLLS,
    })
  const plugNic = async (nic: Nic) => {
    // Read again: an earlier change may have taken or freed a port.
    const devices = find(parseXml(await virsh.dumpXml(id, 'live')), 'devices')
    await virsh.attachDevice(id, writeXml(inFreePort(devices, withReceiveRing(withQueues(live, nicElement(nic))))))
  }
  const apply = async (change: LiveChange): Promise<void> => {
    switch (change.kind) {
      case 'cpus':
        await setCpus(change.count)
        return void useCpus(virsh, id, change.count).catch(() => {})
      case 'memory':
        return await setMemory(change.memoryMiB)
      case 'plugNic':
        cancelPlug(id, change.nic.mac)
        return await plugNic(change.nic)
      case 'unplugNic':
        cancelPlug(id, change.nic.mac)
        return await virsh.detachDevice(id, writeXml(nicElement(change.nic)))
      case 'changeNic':
        return await virsh.updateDevice(id, writeXml(changedNic(live, change.nic)))
      case 'refilterNic': {
        // libvirt does not always take it off the old bridge. And should libvirt fail, it is cut off instead of open.
        const tap = tapOf(live, change.nic)
        if (tap !== undefined) await unplugPort(tap)
        return await virsh.updateDevice(id, writeXml(changedNic(live, change.nic)))
      }
      case 'replugNic': {
        const device = writeXml(changedNic(live, change.nic))
        const { mac } = change.nic
        await virsh.detachDevice(id, writeXml(nicElement(change.nic))).catch(error => {
          if (!isLeaving(error)) throw error
        })
        // In the same slot, so that the guest finds its settings.
        if (await isReleased(mac)) await virsh.attachDevice(id, device)
        else void plugWhenReleased(virsh, id, mac, { ...change.nic, device }).catch(() => {})
        return
      }
      case 'tuneCpus':
        return await virsh.tuneCpus(id, cpuTuning(change.options))
      case 'limitDisk':
        return await virsh.limitDisk(id, targets.get(change.disk.path) ?? '', limitOptions(change.disk.limits))
      case 'plugUsb':
        return await virsh.attachDevice(id, writeXml(usbElement(change.usb)))
      case 'unplugUsb':
        return await virsh.detachDevice(id, writeXml(usbElement(change.usb)))
    }
  }

  const refused: unknown[] = []
  for (const change of planLive(hardwareIn(live), hardwareOf(spec))) {
    await apply(change).catch(error => isLeaving(error) || refused.push(asApiError(error)))
  }
  return refused
}

/** Linux does not bring hot-plugged CPUs online automatically: the guest agent does that, if there is one. */
async function useCpus(virsh: Virsh, id: string, count: number): Promise<void> {
  for (let poll = 0; poll < CPU_POLLS; poll++) {
    const seen = await virsh.askAgent(id, { execute: 'guest-get-vcpus' }, AGENT_SECONDS).catch(() => undefined)
    const cpus = Array.isArray(seen) ? seen : []
    const unused = cpus.filter(cpu => cpu.online === false && cpu['can-offline'] !== false)
    if (unused.length > 0) {
      const vcpus = unused.map(cpu => ({ 'logical-id': cpu['logical-id'], online: true }))
      const command = { execute: 'guest-set-vcpus', arguments: { vcpus } }
      await virsh.askAgent(id, command, AGENT_SECONDS).catch(() => {})
    } else if (cpus.length >= count) return
    await delay(POLL_MS, undefined, { ref: false })
  }
}
