import { freemem, totalmem } from 'node:os'
import { daemonsHere } from '../../system/ceph/daemons.ts'
import { runningDomains } from '../../system/libvirt/running-domains.ts'
import { Virsh } from '../../system/libvirt/virsh.ts'
import { readBalloon, setBalloon, setMergeable } from '../../system/libvirt/virsh-memory.ts'
import { readKsm, runKsm } from '../../system/machine/ksm.ts'
import { cephMemoryBytes } from './ceph-memory.rules.ts'
import type { MemoryDriver } from './memory.driver.ts'

const MIB = 1024 ** 2

export function createLinuxMemoryDriver(): MemoryDriver {
  // It starts no process before its first command.
  const virsh = new Virsh()
  const running = runningDomains()
  return {
    load: async () => ({ totalMiB: totalmem() / MIB, availableMiB: freemem() / MIB }),
    cephMiB: async () => Math.ceil(cephMemoryBytes(totalmem(), await daemonsHere()) / MIB),
    guests: async () => running().map(({ id, name, pid, isPrivate }) => ({ id, name, run: `${id} ${pid}`, isPrivate })),
    ksm: readKsm,
    runKsm,
    setMergeable: (id, isMergeable) => setMergeable(virsh, id, isMergeable),
    balloon: id => readBalloon(virsh, id),
    setBalloon: (id, inflatedMiB) => setBalloon(virsh, id, inflatedMiB),
    close: () => virsh.close(),
  }
}
