import { hostname } from 'node:os'
import { join } from 'node:path'
import { cached } from '../../core/lib/cached.ts'
import { listDisks } from '../../system/disks/lsblk.ts'
import { readText, readTextNow, replaceFile } from '../../system/files/files.ts'
import { Virsh } from '../../system/libvirt/virsh.ts'
import { readHypervisorCpu } from '../../system/libvirt/virsh-cpu.ts'
import { hasParavirtualClock } from '../../system/machine/kvm-host.ts'
import { readMachineId } from '../../system/machine/machine-id.ts'
import {
  readBootTime,
  readCounters,
  readCpuInfo,
  readKernelRelease,
  readLive,
  readMemoryTotal,
} from '../../system/machine/proc.ts'
import {
  hasKvm,
  interfaceAddresses,
  listHardwareInterfaces,
  readCpuNodes,
  readDmi,
  readHardwareInterfaces,
  readInterface,
} from '../../system/machine/sys.ts'
import { readHypervisorVersions } from '../../system/machine/versions.ts'
import { surroundingHypervisor } from '../../system/systemd/detect-virt.ts'
import { setTransientHostName } from '../../system/systemd/hostnamectl.ts'
import { powerOff, reboot, startUnit } from '../../system/systemd/systemctl.ts'
import type { HostDriver } from './host.driver.ts'
import { hostIdOf } from './host-id.ts'

export interface LinuxHostOptions {
  /** Version of this product. */
  version: string
  /** Bridge with the host's own addresses, when the uplink is a port of it. */
  uplinkBridge: string
  /** Directory that `limiquantix-hostname.service` reads the name from. */
  runDir: string
}

const HOST_NAME = '/etc/hostname'

/** This machine. Facts come from /proc, /sys and `lsblk`; nothing takes user input. */
export function createLinuxHostDriver({ version, uplinkBridge, runDir }: LinuxHostOptions): HostDriver {
  const readSurrounding = cached(surroundingHypervisor, Number.POSITIVE_INFINITY)
  let versions: Promise<string> | undefined
  /** Read once, because the versions only change with the image, which needs a reboot. */
  const hypervisor = () => {
    versions ??= readHypervisorVersions().then(
      ({ qemu, libvirt }) => `QEMU ${qemu ?? 'not found'}, libvirt ${libvirt ?? 'not found'}`,
    )
    return versions
  }

  return {
    async hosts() {
      // Started early: QEMU reports its version while the rest of the service starts.
      void hypervisor()
      const [machineId, surrounding] = await Promise.all([readMachineId(), readSurrounding()])
      // systemd-detect-virt reports `qemu` for emulation, but also for KVM with Hyper-V enlightenments.
      const isEmulated = surrounding === 'qemu' && !(await hasParavirtualClock())
      return [{ id: hostIdOf(machineId), name: hostname(), isEmulated }]
    },

    async facts() {
      const [kernel, virtualisation, live, bootedAt, system, cpu, memoryBytes, disks] = await Promise.all([
        readKernelRelease(),
        hasKvm(),
        readLive(),
        readBootTime(),
        readDmi(),
        readCpuInfo(),
        readMemoryTotal(),
        listDisks(),
      ])
      return {
        version,
        kernel,
        hypervisor: await hypervisor(),
        hardwareVirtualisation: virtualisation,
        live,
        bootedAt: bootedAt === null ? null : new Date(bootedAt).toISOString(),
        system,
        cpu: { ...cpu, nodes: await readCpuNodes() },
        memoryBytes,
        disks,
      }
    },

    guestCpu: async () => ((await hasKvm()) ? await readHypervisorCpu(new Virsh()) : undefined),

    async nics() {
      const addresses = interfaceAddresses()
      const found = [...(await readHardwareInterfaces()), await readInterface(uplinkBridge)]
      return found
        .filter(nic => nic !== undefined)
        .map(nic => ({
          ...nic,
          driver: nic.name === uplinkBridge ? 'bridge' : nic.driver,
          addresses: addresses.get(nic.name) ?? [],
        }))
    },

    async sample() {
      // Only physical interfaces, because traffic of bridges and tap devices also passes one of them.
      return readCounters(new Set(listHardwareInterfaces()))
    },

    async act(_hostId, action) {
      await (action === 'reboot' ? reboot() : powerOff())
    },

    async setHostName(_hostId, name, lasting) {
      if (hostname() !== name) await setTransientHostName(name)
      if (!lasting || (await readText(HOST_NAME))?.trim() === name) return
      await replaceFile(join(runDir, 'hostname'), `${name}\n`)
      await startUnit('limiquantix-hostname.service')
    },

    storedHostName: async () => readTextNow(HOST_NAME)?.trim() || undefined,
  }
}
