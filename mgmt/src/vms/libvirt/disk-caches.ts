import type { DiskFile } from '../../storage/storage.port.ts'
import { info } from '../../system/disks/qemu-img.ts'
import { readAt } from '../../system/files/files.ts'
import type { Virsh } from '../../system/libvirt/virsh.ts'
import { type ChainFile, cacheElement } from '../domain-xml/metadata-cache.ts'
import { parseDomain } from '../domain-xml/parse.ts'
import { withChains, withoutChains } from '../domain-xml/patch.ts'
import type { DiskCopy } from '../vm.driver.ts'

/** Gives each file that QEMU opens a cache for all of its tables. */

/** No tool creates longer chains; the limit also stops a circular one. */
const LONGEST_CHAIN = 200
/** Where the header of a qcow2 file has the size of its disk. */
const SIZE_AT = 24

/** It takes no process to recognise the many disks that QEMU's default is enough for. */
async function isSmall(file: DiskFile): Promise<boolean> {
  const sizeBytes = Number((await readAt(file.path, SIZE_AT, 8)).readBigUInt64BE())
  return cacheElement({ ...file, sizeBytes, hasSubclusters: true }) === null
}

/** A file and its backing files, as far as they can be read; none for a small disk. libvirt reports what is missing. */
export async function chainOf(top: DiskFile): Promise<ChainFile[]> {
  const chain: ChainFile[] = []
  if (top.format === 'qcow2' && (await isSmall(top).catch(() => true))) return chain
  for (let file: DiskFile | undefined = top; file !== undefined && chain.length < LONGEST_CHAIN;) {
    const found: Awaited<ReturnType<typeof info>> | undefined = await info(file.path, file.format).catch(
      () => undefined,
    )
    if (found === undefined) break
    chain.push({
      path: file.path,
      format: file.format,
      sizeBytes: found.virtualSizeBytes,
      hasSubclusters: found.hasSubclusters,
    })
    file = found.base
  }
  return chain
}

/** The chain that a disk has on the target of a live migration: one file, or the copies of its `layers`. */
export async function copiedChain(
  original: DiskFile,
  copy: DiskFile,
  layers: DiskCopy['layers'],
): Promise<ChainFile[]> {
  const files = layers ?? { [original.path]: copy }
  const copies = (await chainOf(original)).flatMap(({ path, sizeBytes }) => {
    const file = files[path]
    return file === undefined ? [] : [{ path: file.path, format: file.format, sizeBytes }]
  })
  return copies.map((file, index) => ({ ...file, hasSubclusters: index < copies.length - 1 }))
}

/** The definition for a start, with the caches of our disks. */
export async function withCaches(xml: string): Promise<string> {
  const disks = parseDomain(xml).hardware.disks.filter(({ format }) => format === 'qcow2')
  const chains = await Promise.all(disks.map(chainOf))
  return withChains(xml, chains)
}

/** When a running VM switches to another file, libvirt copies the size of its cache into the permanent definition. */
export async function forgetCaches(virsh: Virsh, id: string): Promise<void> {
  try {
    const xml = await virsh.dumpXml(id, 'inactive')
    if (xml.includes('<metadata_cache')) await virsh.define(withoutChains(xml) ?? xml)
  } catch {
    // The switch has succeeded, and the next change or start of the VM removes them too.
  }
}
