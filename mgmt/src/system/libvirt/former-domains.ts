import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { listNames, makeDirectory, move, readText } from '../files/files.ts'

/** The definitions of VMs whose records were lost. They tell which firmware state belongs to which disks. */

/** The initrd does the same during a factory reset (persist.sh). */
const [CURRENT, FORMER] = ['/var/lib/limiquantix-etc/libvirt/qemu', '/var/lib/libvirt/former']

/** libvirt forgets these domains at its next start. */
export async function retireDefinitions(): Promise<void> {
  await makeDirectory(FORMER, 0o700)
  for (const name of (await listNames(CURRENT)).filter(each => each.endsWith('.xml')))
    await move(join(CURRENT, name), join(FORMER, `${randomUUID()}.xml`))
}

export async function formerDefinitions(): Promise<string[]> {
  return await Promise.all((await listNames(FORMER)).map(async name => (await readText(join(FORMER, name))) ?? ''))
}
