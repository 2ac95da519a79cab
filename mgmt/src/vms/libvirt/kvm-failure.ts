import { logTail } from '../../system/libvirt/libvirt-files.ts'
import type { DomainStats } from '../../system/libvirt/virsh-output.ts'
import { isPausedWithoutReason } from './messages.ts'

/** Each CPU that fails adds a dump of its registers, of about 2 KiB. */
const LOG_BYTES = 64 * 1024

/** Why KVM has stopped a guest. libvirt knows no reason for that pause: only QEMU's log has it. */
export async function kvmFailureOf(stats: DomainStats, logs = '/var/log/libvirt/qemu'): Promise<string | null> {
  if (!isPausedWithoutReason(stats)) return null
  const log = String(await logTail(`${logs}/${stats.name}.log`, LOG_BYTES))
  const thisRun = log.split('starting up libvirt').at(-1) ?? ''
  const [error] = /^KVM(: entry failed| internal error).*/m.exec(thisRun) ?? []
  if (error === undefined) return null
  const remedy = thisRun.includes('SMM=1')
    ? 'Its firmware was in System Management Mode, which can fail when the host is itself a VM. Stop the VM, and disable Secure Boot for it.'
    : 'Stop the VM and start it again. If this recurs, update the firmware of the host, or choose another CPU model.'
  return `Paused because the host could not run its CPU ("${error}"). ${remedy}`
}
