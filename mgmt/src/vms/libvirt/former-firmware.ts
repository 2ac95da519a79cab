import { readFile } from 'node:fs/promises'
import { basename, dirname } from 'node:path'
import { measure, replaceFile } from '../../system/files/files.ts'
import { formerDefinitions } from '../../system/libvirt/former-domains.ts'
import { type Domain, parseDomain } from '../domain-xml/parse.ts'
import { files, type Hardware, hardwareOf } from '../domain-xml/spec.ts'
import type { VmSpec } from '../vm.driver.ts'
import { makeTpmDirectory } from './snapshots.ts'

/** A pool that is created again has another mount point, but its files keep their names. */
const namesOf = ({ disks }: Hardware) => disks.map(({ path }) => basename(path))

/** A data disk that moves to another guest must not bring the keys of its former one. */
const hasFirstDiskOf = (one: Hardware, other: Hardware) => namesOf(one).includes(namesOf(other)[0] ?? '')

/** A damaged definition must not keep its disks from being used. */
function readable(xml: string): Domain[] {
  try {
    return [parseDomain(xml)]
  } catch {
    return []
  }
}

/**
 * Gives a VM that has no TPM state or UEFI variables yet those of the VM that had its system disk before a factory reset.
 * The originals stay, so that deleting a VM that was set up wrongly loses nothing.
 */
export async function inheritFirmware(spec: VmSpec): Promise<void> {
  const own = hardwareOf(spec)
  if (own.firmware === 'bios' && !own.options.tpm) return
  const [former] = (await formerDefinitions())
    .filter(xml => namesOf(own).some(name => xml.includes(name)))
    .flatMap(readable)
    .filter(({ hardware }) => hasFirstDiskOf(own, hardware) || hasFirstDiskOf(hardware, own))
    // Ids begin with the time, and the newest VM had the disk last.
    .sort((a, b) => b.id.localeCompare(a.id))
  if (former === undefined) return
  const inherit = async (pathOf: (id: string) => string, prepare?: (directory: string) => Promise<void>) => {
    const [from, to] = [pathOf(former.id), pathOf(spec.id)]
    if ((await measure(from)) === undefined || (await measure(to)) !== undefined) return
    await prepare?.(dirname(to))
    await replaceFile(to, await readFile(from), 0o600)
  }
  if (own.options.tpm) await inherit(files.tpmState, makeTpmDirectory)
  // The variables contain the keys of Secure Boot.
  const hasSameKeys = Boolean(own.options.secureBoot) === Boolean(former.hardware.options.secureBoot)
  if (own.firmware !== 'bios' && hasSameKeys) await inherit(files.uefiVariables)
}
