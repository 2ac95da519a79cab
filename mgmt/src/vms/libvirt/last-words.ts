import { logTail } from '../../system/libvirt/libvirt-files.ts'

const LOG_BYTES = 16 * 1024
/** QEMU's own errors, failed assertions of the C library, and those of GLib. */
const ERROR = /(?<=^|Z )(?:qemu-[\w-]+: (?!warning:|info:)|ERROR:).*/gm

/** A sentence with the last error of a QEMU that has died, to be appended; empty if it has reported none. */
export async function lastWordsOf(domain: string, logs = '/var/log/libvirt/qemu'): Promise<string> {
  const log = String(await logTail(`${logs}/${domain}.log`, LOG_BYTES))
  const error = log.split('starting up libvirt').at(-1)?.match(ERROR)?.at(-1)
  return error === undefined ? '' : ` The last error of QEMU was "${error.slice(0, 300)}".`
}
